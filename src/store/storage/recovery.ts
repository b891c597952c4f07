/**
 * Recovers a server's state from disk: the newest usable snapshot, the transactions after it, and the epochs. (Spec: Start in
 * module Recovery. Apache: FileTxnSnapLog.restore, QuorumPeer.loadDataBase.)
 *
 * Accepts everything that a crash can leave (property Restartable), and backups. Refuses files that lack acknowledged transactions, and
 * reports the position of the first defect:
 *
 * - An invalid entry at the end of a log is skipped if a crash explains it (`isTorn`), because it was never acknowledged. Everywhere else it is
 *   damage, and refused. So are missing transactions, and two different transactions with the same zxid.
 * - A newest log without transactions or a complete header is skipped: a crash has interrupted its creation.
 * - Transactions that occur twice are applied once, and logs whose names are out of order in the order of their transactions (log-order.ts).
 * - A damaged snapshot is skipped if an older one and the logs certainly contain all its transactions (recovery-base.ts).
 * - If epoch files are damaged, missing or contradictory, the epochs follow from the other files (recovery-rules.ts). A standalone server
 *   corrects the files. A member leaves them as they are, and reports a loss (loss.ts).
 * - If the newest log is missing (log-record.ts), a standalone server is refused, and a member reports a loss.
 * - A gap in the logs that the snapshot covers is accepted in a backup. A member whose folder still has its records has lost a log, and is refused.
 * - An empty server of an ensemble whose epoch files show that it had data is refused. It could become leader, and the others would delete their data.
 *
 * Some losses leave files that look correct, so no server can detect them alone:
 *
 * - a newest log that is missing together with its record, and a lost or zeroed last batch, unless `last-commit` has them (commit-record.ts);
 * - a gap that the snapshot covers, if the records of the log and of the epochs are missing as well;
 * - a missing snapshot that is ahead of all logs, if an older one exists;
 * - a currentEpoch that has changed to a higher number, up to acceptedEpoch;
 * - in ZooKeeper's logs, damage that looks like an interrupted write;
 * - missing logs between a snapshot from the beginning of an epoch and a log of a later epoch;
 * - in files of ZooKeeper 3.4 and 3.5, a missing log before the first transaction of an epoch;
 * - without digests, a first log that a misdirected write has overwritten with the next epoch's log, if that log is missing as well.
 */
import { usualSizes } from "../../base/sizes.ts"
import * as Zxid from "../../base/zxid.ts"
import {
  type Directories,
  fileInput,
  type FileNames,
  type FileReading,
  type Gunzip,
  Inaccessible,
  isTemporary,
  type LogName,
  logsIn,
  readFiles,
  type Refusal,
  restoreAdvice,
  snapshotName,
  snapshotsIn,
  temporaryName,
  unfinishedReplacements,
  Unreadable,
} from "./directory.ts"
import { epochRecordsIn, loweredEpoch } from "./epoch-record.ts"
import { type FileStep, inData, inLog } from "./file-step.ts"
import { missingLog, newestLogOf, recordName, recordsIn } from "./log-record.ts"
import { scanEntries } from "./log-scan.ts"
import { numberBytesMax, readEpoch } from "./number-file.ts"
import { isPartial, newestBase, refused, tornSnapshot } from "./recovery-base.ts"
import { type Epochs, type EpochsOnDisk, type RecoveryRules, recoveryRules } from "./recovery-rules.ts"
import { recoverySteps } from "./recovery-steps.ts"
import type { Note } from "./replay.ts"
import type { Replica } from "./replica.ts"
import type { LoggedTxn } from "./window.ts"

/**
 * The maximum number of logs to read. Without purging, logs accumulate forever, and reading all of them would delay the start. With
 * default settings, ten logs contain up to a million transactions.
 */
const logsMax = 10

/**
 * Reads the newest logs up to `label`, the zxid of the snapshot, if the state needs them. Skips unreadable logs. Their transactions contain
 * facts about nodes that the snapshot does not store. For example, a snapshot stores the ephemeral nodes of session 0 like persistent
 * nodes.
 */
function* readEarlierLogs<S>(
  logs: readonly LogName[],
  label: Zxid.Zxid,
  replica: Pick<Replica<S>, "readEarlier">,
  state: S,
): FileReading<void> {
  const readEarlier = replica.readEarlier?.(state)
  if (readEarlier === undefined) return
  for (const { name } of logs.filter(({ zxid }) => Zxid.compare(zxid, label) <= 0).slice(-logsMax)) {
    try {
      yield* scanEntries(fileInput(inLog(name)), (high, low, from, to, bytes) => {
        if (high > label.epoch || (high === label.epoch && low > label.counter)) return false
        readEarlier(bytes, from, to)
        return true
      })
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error
    }
  }
}

export type RecoverySettings = {
  readonly gunzip: Gunzip
  /** The number of recent transactions to keep. */
  readonly window: number
  /** The limit for their size. */
  readonly windowBytesMax?: number | undefined
  /** True for a standalone server: it does not use its epoch files, and no other server has the transactions that it lacks. */
  readonly alone: boolean
  readonly rules: RecoveryRules
}

/** The default settings. They contain no function that decompresses .gz snapshots. */
export const defaultRecovery: RecoverySettings = {
  gunzip: () => undefined,
  window: usualSizes.protocol.windowSize,
  alone: false,
  rules: recoveryRules,
}

/** The signs that a member may lack data or promises, although it can use its files. */
export type LossSigns = {
  /** The refusal for the newest log, if this log is missing. The loss is then certain. */
  readonly missing: Refusal | undefined
  /** The defects of the epoch files, as a clause. Undefined if both are missing, or show that the server has never promised an epoch. */
  readonly epochDefect: string | undefined
  readonly hasEpochFiles: boolean
  /** A clause if the log has lost its end; see commit-record.ts. */
  readonly lostEnd?: string
}

/** The recovered data of a server. */
export type Recovered<S> = {
  readonly _tag: "Recovered"
  readonly state: S
  /** The zxid of the last transaction in the state, or of the snapshot if no transaction follows it. */
  readonly last: Zxid.Zxid
  /** The last transaction of which the state can contain changes. It is after `last` if the snapshot is ahead of the log. */
  readonly reach: Zxid.Zxid
  /**
   * The zxid of the snapshot from which the state was loaded; undefined if there was none. If the log of a standalone server lacks changes
   * of this snapshot, this is the zxid of the new snapshot that `steps` write.
   */
  readonly snapshot: Zxid.Zxid | undefined
  /** The most recent transactions up to `last`, without a gap. They come from the logs after the snapshot. */
  readonly recent: readonly LoggedTxn[]
  readonly epochs: Epochs
  /** The first zxid of the newest log; undefined if no log has transactions. */
  readonly newestLog: Zxid.Zxid | undefined
  /** Undefined for a standalone server, and for a member whose files prove that it has forgotten nothing. */
  readonly loss: LossSigns | undefined
  /** The refusal for a backup that has parts of transactions, and no logs that complete them. An operator can accept it. */
  readonly torn?: Refusal | undefined
  /** Problems that did not prevent the recovery. */
  readonly notes: readonly Note[]
  /**
   * Disk steps that must be complete before the server contacts other servers or clients. They flush the data of a killed process, and
   * complete or remove its unfinished files. After a crash during these steps, the next recovery gives the same state.
   */
  readonly steps: Iterable<FileStep>
}

/** Refuses a log in dataDir or a snapshot in dataLogDir if these are different folders. */
export const misplacedFile = ({ data, log }: FileNames): Refusal | undefined => {
  if (data === log) return undefined
  const [misplacedLog] = logsIn(data.names)
  if (misplacedLog !== undefined)
    return refused(
      inData(misplacedLog.name),
      "a transaction log is in dataDir, but dataLogDir is another folder",
      "move it to version-2 of dataLogDir",
    )
  const [misplacedSnapshot] = snapshotsIn(log.names)
  if (misplacedSnapshot === undefined) return undefined
  return refused(
    inLog(misplacedSnapshot.name),
    "a snapshot is in dataLogDir, but dataDir is another folder",
    "move it to version-2 of dataDir",
  )
}

/** The epoch in a file, which is undefined for a missing or invalid file. An invalid file also gives a defect. */
function* epochIn({ data }: FileNames, file: string): FileReading<{ readonly epoch: number | undefined; readonly defect?: string }> {
  if (!data.names.includes(file)) return { epoch: undefined }
  const input = fileInput(inData(file))
  try {
    yield* input.load(0, numberBytesMax + 1)
  } catch (error) {
    if (error instanceof Unreadable) return { epoch: undefined, defect: `${file}: ${error.message}` }
    throw error
  }
  const read = readEpoch(input.bytes)
  return read._tag === "Number" ? { epoch: read.value } : { epoch: undefined, defect: `${file}: ${read.what}` }
}

/** The epochs in the files, the epochs to continue with, and a clause if the files are damaged or inconsistent. */
type FoundEpochs = { readonly onDisk: EpochsOnDisk; readonly epochs: Epochs; readonly defect: string | undefined }

/** The note for defects of the epoch files. */
const epochsNote = (defect: string, { accepted, current }: Epochs, alone: boolean): Note => {
  const next = alone ? "" : "; the server may have forgotten a promise, so it needs a repair if the ensemble has had a leader"
  const what = `${defect}: continuing with acceptedEpoch ${accepted} and currentEpoch ${current}${next}`
  return { file: "the epochs", offset: undefined, what, isAssumption: true }
}

/**
 * Reads the epochs of a server whose last transaction is of `lastEpoch`. `isLost` is true for a standalone server that has neither
 * snapshots nor transactions.
 */
function* epochsFrom(directories: FileNames, rules: RecoveryRules, lastEpoch: number, isLost: boolean): FileReading<FoundEpochs | Refusal> {
  const [accepted, current] = [yield* epochIn(directories, "acceptedEpoch"), yield* epochIn(directories, "currentEpoch")]
  const temporary = {
    accepted: (yield* epochIn(directories, temporaryName("acceptedEpoch"))).epoch,
    current: (yield* epochIn(directories, temporaryName("currentEpoch"))).epoch,
  }
  const onDisk: EpochsOnDisk = { accepted: accepted.epoch, current: current.epoch, temporary }
  // A server without snapshots and transactions starts with an empty tree, which is not the history of its currentEpoch.
  const decided = rules.epochs(isLost ? { ...onDisk, current: undefined } : onDisk, Math.max(0, lastEpoch))
  if (decided._tag === "Wrong") return refused(inData("currentEpoch"), decided.what, decided.remedy)
  const defects = [accepted.defect, current.defect, decided.defect].filter((defect) => defect !== undefined)
  return { onDisk, epochs: decided.epochs, defect: defects.length === 0 ? undefined : defects.join("; ") }
}

/** True once a received snapshot has its final name. Until then a file of that name is an older snapshot. */
const isInstalled = (names: readonly string[], name: string): boolean => names.includes(name) && !names.includes(temporaryName(name))

/**
 * Refuses a marker file whose snapshot exists under neither name. The snapshot is durable before the marker file is created, so it was lost
 * afterwards, when the server may already have removed some of the files that it replaces.
 */
const lostReplacement = (names: readonly string[]): Refusal | undefined => {
  const lost = unfinishedReplacements(names)
    .map(snapshotName)
    .find((name) => ![name, temporaryName(name)].some((one) => names.includes(one)))
  return lost === undefined
    ? undefined
    : refused(inData(lost), "this snapshot was replacing all other files, and is missing", restoreAdvice)
}

/** The names of the records of the newest log and of the epochs. Backups, and the folders of Apache ZooKeeper, have none. */
export const recordNamesIn = (names: readonly string[]): readonly string[] => [
  ...recordsIn(names).map(recordName),
  ...epochRecordsIn(names),
]

/** The defect of a member that has lost a log whose changes to nodes are in the snapshot. */
export const coveredGap = "the log after this snapshot is missing, so sessions can be lost"

/** Recovers a server from files that are in the right folders. */
function* fromFiles<S>(
  directories: FileNames,
  replica: Replica<S>,
  settings: Omit<RecoverySettings, "gunzip">,
): FileReading<Recovered<S> | Refusal> {
  const { data, log } = directories
  const { rules } = settings
  const lost = lostReplacement(data.names)
  if (lost !== undefined) return lost
  const present = snapshotsIn(data.names)
  // Once a received snapshot has its final name, it is the only valid file: the others belong to another history.
  const replacing = unfinishedReplacements(data.names).find((label) => isInstalled(data.names, snapshotName(label)))
  const replacement = replacing !== undefined && rules.completesInstallation ? snapshotName(replacing) : undefined
  const snapshots = replacement === undefined ? present : present.filter(({ name }) => name === replacement)
  const logs = replacement === undefined ? logsIn(log.names) : []
  const base = yield* newestBase({ snapshots, logs, replica, rules, window: settings.window, windowBytesMax: settings.windowBytesMax })
  if (base._tag === "Refused") return base
  const { state, snapshot, reach } = base
  const records = recordNamesIn(data.names)
  if (base.hasGap === true && snapshot !== undefined && records.length > 0 && !settings.alone) {
    const remedy = `bring the log back; if you have restored a backup on purpose, delete ${records.join(" and ")} in version-2 of dataDir`
    return refused(inData(snapshot.name), coveredGap, remedy)
  }
  const newestLog = newestLogOf(logs, base.read, base.last)
  const missing = replacement === undefined ? missingLog(data.names, newestLog, base.last) : undefined
  if (missing !== undefined && settings.alone) return missing
  const isEmpty = snapshot === undefined && base.replayed === 0 && present.length === 0
  if (isEmpty && !settings.alone) {
    // With the epoch of its lost data, an empty server could win an election, and the others would remove their data.
    for (const file of ["acceptedEpoch", "currentEpoch"]) {
      const { epoch } = yield* epochIn(directories, file)
      if (!rules.isNew(epoch)) return refused(inData("version-2"), `there is no snapshot, though ${file} is ${epoch}`, restoreAdvice)
    }
  }
  // An ensemble member gets missing transactions from its leader. A standalone server continues after the newest change in its
  // tree.
  const isRelabelled = settings.alone && isPartial(base)
  if (isRelabelled) replica.relabel(state, reach)
  const last = isRelabelled ? reach : base.last
  const found = yield* epochsFrom(directories, rules, last.epoch, isEmpty && settings.alone)
  if ("_tag" in found) return found
  const { onDisk, epochs } = found
  // A temporary file is no proof: it can also exist beside an epoch file that was lost.
  const hasEpochFiles = onDisk.accepted !== undefined && onDisk.current !== undefined
  const defect = found.defect ?? (hasEpochFiles && !settings.alone ? loweredEpoch(data.names, epochs) : undefined)
  const isIntact = settings.alone || (missing === undefined && hasEpochFiles && defect === undefined && epochs.accepted > 0)
  // Valid epoch files would hide the loss from the next start, unless they contain no promise.
  const writesEpochs = isIntact || (defect === undefined && epochs.accepted === 0)

  if (snapshot !== undefined) yield* readEarlierLogs(logs, snapshot.zxid, replica, state)
  const messages = replica.finish(state)
  const leftOver = data.names.filter((name) => isTemporary(name) || unfinishedReplacements([name]).length > 0)
  // If the logs are not in the order of their names, write a snapshot, so that later starts need not search for the order again. After this
  // server has written new logs, a search might no longer find the order. After a gap, the records would make the next start see a loss.
  const isOutdated =
    (base.isReordered || base.hasGap === true) && snapshot !== undefined && !isPartial(base) && !Zxid.equal(last, snapshot.zxid)
  const checkpoint = isOutdated ? { label: last, save: () => replica.save(state) } : undefined
  const first = snapshot === undefined ? { label: Zxid.zero, save: () => replica.save(replica.empty()) } : undefined
  return {
    _tag: "Recovered",
    state,
    last,
    reach,
    snapshot: isRelabelled ? reach : snapshot?.zxid,
    recent: isRelabelled ? [] : base.recent,
    // Without its newest log, the server may lack the history of its currentEpoch. If an operator lets it vote, it must not win with that epoch.
    epochs: missing === undefined ? epochs : { ...epochs, current: Math.min(epochs.current, Math.max(0, last.epoch)) },
    newestLog,
    loss: isIntact ? undefined : { missing, epochDefect: defect, hasEpochFiles },
    torn: tornSnapshot(base),
    notes: [
      ...base.notes,
      ...(defect === undefined ? [] : [epochsNote(defect, epochs, settings.alone)]),
      ...messages.map((what) => ({ file: "the tree", offset: undefined, what })),
      ...leftOver.map((file) => ({ file, offset: undefined, what: "was left by a write that a crash interrupted" })),
    ],
    steps: recoverySteps({
      directories,
      read: base.read,
      snapshot,
      checkpoint,
      invalid: base.invalid,
      replacement,
      onDisk,
      epochs: writesEpochs ? epochs : undefined,
      record: missing === undefined ? newestLog : undefined,
      written: isRelabelled ? { label: reach, save: () => replica.save(state) } : first,
      leftOver,
    }),
  }
}

/**
 * Recovers a server from its data folders. Yields requests for the content of files.
 * (Spec: Start in module Recovery, Restart in module Sessions.)
 */
export function* recovery<S>(
  directories: FileNames,
  replica: Replica<S>,
  settings: Omit<RecoverySettings, "gunzip">,
): FileReading<Recovered<S> | Refusal> {
  const misplaced = misplacedFile(directories)
  if (misplaced !== undefined) return { ...misplaced, isMistake: true }
  // A refusal can name another file than the inaccessible one that has caused it. So this loop watches all answers.
  const reading = fromFiles(directories, replica, settings)
  let isMistake = false
  let step = reading.next()
  while (step.done !== true) {
    let bytes
    try {
      bytes = yield step.value
    } catch (error) {
      isMistake ||= error instanceof Inaccessible
      step = reading.throw(error)
      continue
    }
    step = reading.next(bytes)
  }
  return isMistake && step.value._tag === "Refused" ? { ...step.value, isMistake } : step.value
}

/** Recovers a server from files in memory. */
export const recover = <S>(
  directories: Directories,
  replica: Replica<S>,
  settings: RecoverySettings = defaultRecovery,
): Recovered<S> | Refusal => readFiles(directories, recovery(directories, replica, settings), settings.gunzip)
