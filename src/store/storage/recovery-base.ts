/**
 * Recovers the newest state from snapshots and logs, and refuses files that lack acknowledged transactions. (Apache:
 * FileTxnSnapLog.restore, which accepts everything that it can read.)
 */
import * as Zxid from "../../base/zxid.ts"
import { type FileReading, type LogName, type Refusal, restoreAdvice, type SnapshotName, unusedName } from "./directory.ts"
import { type FileName, inData, inLog } from "./file-step.ts"
import type { RecoveryRules } from "./recovery-rules.ts"
import type { Replica } from "./replica.ts"
import { type Note, replay, type Replayed } from "./replay.ts"
import { readSnapshotFile, type Unusable } from "./snapshot-file.ts"
import { type LoggedTxn, RecentTxns } from "./window.ts"

/** The snapshots and logs of a recovery, and the state machine that reads them. */
export type Sources<S> = {
  /** The newest first. */
  readonly snapshots: readonly SnapshotName[]
  /** The oldest first. */
  readonly logs: readonly LogName[]
  readonly replica: Replica<S>
  readonly rules: RecoveryRules
  /** The number of recent transactions to keep. */
  readonly window: number
  /** The limit for their size. */
  readonly windowBytesMax?: number | undefined
}

/** A recovered state and its origin. */
export type Base<S> = Replayed & {
  readonly state: S
  /** Undefined if the state was recovered from logs alone. */
  readonly snapshot: SnapshotName | undefined
  /**
   * The newest transaction whose changes the state can contain. Equals `last`, unless the snapshot contains changes that are newer than the
   * end of the log.
   */
  readonly reach: Zxid.Zxid
  /** The most recent transactions, without a gap. */
  readonly recent: readonly LoggedTxn[]
  /**
   * Snapshots with changes of transactions that are neither in the state nor in the logs. They must be renamed before the server logs other
   * transactions with the same zxids. Otherwise, a later recovery could not distinguish these snapshots from valid ones.
   */
  readonly invalid: readonly SnapshotName[]
  /** True if the logs lack transactions between the snapshot and `last`. The state can then lack sessions. */
  readonly hasGap?: true
}

/** A refusal that concerns a whole file. */
export const refused = (file: FileName, what: string, remedy: string): Refusal => ({
  _tag: "Refused",
  file,
  offset: undefined,
  record: undefined,
  what,
  remedy,
})

/** The last transactions of `recent` that have no gap between them. */
const withoutGap = (recent: readonly LoggedTxn[], { follows }: RecoveryRules): readonly LoggedTxn[] =>
  recent.slice(recent.findLastIndex(({ zxid }, at) => at === 0 || !follows(recent[at - 1]?.zxid ?? zxid, zxid)))

const copyAdvice = "copy the newest snapshot into version-2 of dataDir"

/** A log that contains transactions, and the zxid of the first transaction. The name of the file can contain another zxid. */
type Beginning = { readonly name: string; readonly zxid: Zxid.Zxid }

/** The logs that contain transactions, in the order in which they were read. */
const beginnings = ({ read }: Replayed): readonly Beginning[] =>
  read.flatMap(({ name, first }) => (first === undefined ? [] : [{ name, zxid: first }]))

/**
 * Refuses a log if the digest of its first transaction shows that earlier transactions are missing. This check is for the beginning of
 * an epoch, where counters cannot reveal a gap.
 *
 * A wrong digest is a proof only if the state before the transaction was certainly correct. That is certain if an earlier digest has
 * matched, or if the state was empty. After a link that fits, nothing is missing: the leader has had another tree, which must not replace
 * this one in a repair.
 */
const lostBefore = <S>({ replica, rules }: Sources<S>, state: S, replayed: Replayed, isEmpty: boolean): Refusal | undefined => {
  const differing = replica.differing(state)
  const logs = beginnings(replayed)
  const log = differing?.counter === rules.firstCounter ? logs.find(({ zxid }) => Zxid.equal(zxid, differing)) : undefined
  const isFirst = isEmpty && log === logs[0]
  if (log === undefined || !(isFirst || (rules.usesDigests && replica.hasMatched(state)))) return undefined
  if (replayed.read.some(({ name, isLinked }) => isLinked && name === log.name)) return undefined
  const what = `the digest of its first transaction, ${Zxid.format(log.zxid)}, shows that the transactions before it are missing`
  return refused(
    inLog(log.name),
    what,
    isFirst
      ? copyAdvice
      : "copy the previous log into the same folder, or set snapshot.trust.empty=true to start without these transactions",
  )
}

/** The rules, except that transactions up to `reach` may be missing in the logs. */
const bridging = (rules: RecoveryRules, reach: Zxid.Zxid): RecoveryRules => ({
  ...rules,
  follows: (before, after) =>
    rules.follows(before, after) || (Zxid.compare(before, after) < 0 && (Zxid.compare(after, reach) <= 0 || rules.follows(reach, after))),
  isLinked: (link, last) => rules.isLinked(link, last) || Zxid.compare(last, reach) <= 0,
})

const incomplete = "no digest proves that the snapshot contains the transactions that the log lacks"

/**
 * Loads a snapshot and replays the logs after it. If `bridges` is true, the logs may lack transactions whose changes the snapshot can
 * contain. If the logs also contain later transactions, digests must then show that no change is missing. `appliesSkipped` has the same
 * meaning as in `Logs`; without it, the digests decide.
 */
function* fromSnapshot<S>(
  sources: Sources<S>,
  name: SnapshotName,
  bridges: boolean,
  appliesSkipped?: boolean,
): FileReading<Base<S> | Refusal | Unusable> {
  const { logs, replica, rules, window } = sources
  replica.beginAttempt?.()
  const read = yield* readSnapshotFile(name, replica.load)
  if (read._tag === "Unusable") return read
  const { state, digest } = read
  const isChecked = digest !== undefined && replica.expect(state, digest)
  const reach = digest === undefined || Zxid.compare(digest.zxid, name.zxid) < 0 ? name.zxid : digest.zxid
  const recent = new RecentTxns(window, sources.windowBytesMax)
  const replayed = yield* replay(
    { logs, replica, rules: bridges ? bridging(rules, reach) : rules, recent, appliesSkipped: appliesSkipped === true },
    state,
    name.zxid,
  )
  if (replayed._tag === "Refused") return replayed
  const { skipped } = replayed
  // Apache's servers can leave the last transactions of an epoch in a log whose name is lower than the names of earlier logs. The first
  // replay skips these transactions. They are needed if the digests of the next epoch differ without them.
  const needsSkipped = skipped !== undefined && appliesSkipped === undefined && replica.differing(state) !== undefined
  if (needsSkipped) {
    const whole = yield* fromSnapshot(sources, name, bridges, true)
    if (whole._tag === "Replayed" && replica.differing(whole.state) === undefined) return whole
    return yield* fromSnapshot(sources, name, bridges, false)
  }
  const lost = lostBefore(sources, state, replayed, Zxid.equal(reach, Zxid.zero))
  if (lost !== undefined) return lost
  const notes = [...replayed.notes]
  if (skipped !== undefined && appliesSkipped !== true && !replica.hasMatched(state))
    notes.push({
      file: "the logs",
      offset: undefined,
      what: `the transactions from ${Zxid.format(skipped)} to the end of this epoch are ignored: they are only in a log whose name is out of order, and are assumed to be left over from a truncation`,
      isAssumption: true,
    })
  const isBehind = !Zxid.isMarker(reach) && Zxid.compare(reach, replayed.last) > 0
  if (bridges && !isBehind && !(isChecked && replica.differing(state) === undefined))
    return refused(inData(name.name), incomplete, restoreAdvice)
  return {
    ...replayed,
    notes,
    state,
    snapshot: name,
    reach: isBehind ? reach : replayed.last,
    recent: withoutGap(recent.taken(), rules),
    invalid: [],
  }
}

/** True if the state can contain parts of transactions that are not in the log. */
export const isPartial = ({ reach, last }: Pick<Base<never>, "reach" | "last">): boolean => Zxid.compare(reach, last) > 0

/** Refuses such a state, because it may never have existed. */
export const tornSnapshot = (base: Pick<Base<never>, "reach" | "last" | "snapshot">): Refusal | undefined =>
  base.snapshot === undefined || !isPartial(base)
    ? undefined
    : refused(
        inData(base.snapshot.name),
        `the snapshot contains only some of the changes up to ${Zxid.format(base.reach)}, and the logs end with ${Zxid.format(base.last)}`,
        "copy the later logs too, or set snapshot.trust.empty=true for one start to accept incomplete transactions",
      )

/**
 * The reason why a recovered state may lack transactions of a snapshot that was not used, as a clause; undefined if the state contains them
 * all. `label` is the zxid in the name of this snapshot.
 */
const lackOf = <S>({ replica, rules }: Sources<S>, { state, ends, last, snapshot }: Base<S>, label: Zxid.Zxid): string | undefined => {
  const files = snapshot === undefined ? "the logs" : `the older ${snapshot.name} and the logs`
  if (!rules.replacesSnapshot(ends, label)) return `${files} contain only transactions up to ${Zxid.format(last)}`
  // Counters reveal no gap before the beginning of an epoch.
  const needsDigests = rules.usesDigests && Zxid.isMarker(label) && !Zxid.equal(label, snapshot?.zxid ?? Zxid.zero)
  if (!needsDigests || (replica.hasMatched(state) && replica.differing(state) === undefined)) return undefined
  return `no digest proves that ${files} contain all transactions up to ${Zxid.format(label)}`
}

/** The newest readable snapshot, which is tried again with weaker requirements if no other recovery succeeds. */
type Readable = { readonly readable: SnapshotName | undefined }

/** Recovers from the newest snapshot for which the logs contain all later transactions. */
function* fromSnapshots<S>(sources: Sources<S>): FileReading<Base<S> | (Refusal & Readable)> {
  const { snapshots } = sources
  const notes: Note[] = []
  const ignored: { readonly name: SnapshotName; readonly what: string }[] = []
  const invalid: SnapshotName[] = []
  let readable: SnapshotName | undefined
  const ignore = (name: SnapshotName, what: string, offset?: number): void => {
    ignored.push({ name, what })
    const reaction = invalid.includes(name)
      ? `the server ignores the snapshot, and renames it to ${unusedName(name)}`
      : "the snapshot is ignored"
    notes.push({ file: name.name, offset, what: `${what}: ${reaction}` })
  }
  for (const name of snapshots) {
    const found = yield* fromSnapshot(sources, name, false)
    if (found._tag === "Unusable") {
      ignore(name, found.what, found.offset)
      continue
    }
    readable ??= name
    if (found._tag === "Refused") return { ...found, readable }
    if (isPartial(found)) {
      // Some nodes of the snapshot are newer than the end of the log, so this state never existed.
      invalid.push(name)
      ignore(name, `it contains changes up to ${Zxid.format(found.reach)}, but the log ends with ${Zxid.format(found.last)}`)
      continue
    }
    for (const newer of ignored) {
      const lack = lackOf(sources, found, newer.name.zxid)
      if (lack !== undefined) return { ...refused(inData(newer.name.name), `${newer.what}; ${lack}`, restoreAdvice), readable }
    }
    return { ...found, invalid, notes: [...notes, ...found.notes] }
  }
  const [newest] = ignored
  const what = `${newest?.what ?? "there is no snapshot"}, and no older snapshot can be used`
  return { ...refused(inData(newest?.name.name ?? "version-2"), what, restoreAdvice), readable }
}

/**
 * Recovers from a snapshot if the logs lack transactions after it, as in some backups. The snapshot was written while these
 * transactions were applied, so it contains some or all of their changes. If the logs contain later transactions, their digests must show
 * that no change is missing. If the logs contain no later transactions, changes can be missing, but the backup contains no better state.
 */
function* fromBackup<S>(sources: Sources<S>, name: SnapshotName): FileReading<Base<S> | undefined> {
  const found = yield* fromSnapshot(sources, name, true)
  if (found._tag !== "Replayed") return undefined
  const newer = sources.snapshots.slice(0, sources.snapshots.indexOf(name))
  if (newer.some(({ zxid }) => lackOf(sources, found, zxid) !== undefined)) return undefined
  const [label, last, reach] = [name.zxid, found.last, found.reach].map(Zxid.format)
  if (isPartial(found)) {
    const what = `the log ends with ${last}; the snapshot contains some later changes, up to ${reach}, but others can be missing`
    return { ...found, notes: [{ file: name.name, offset: undefined, what, isAssumption: true }, ...found.notes] }
  }
  // Digests cover nodes, not sessions.
  const what = `the log lacks transactions after ${label}; digests show that the snapshot contains their changes to nodes, but sessions that they created can be missing`
  return { ...found, hasGap: true, notes: [{ file: name.name, offset: undefined, what, isAssumption: true }, ...found.notes] }
}

/** Recovers from logs alone: for a server that is new or has no snapshot yet. */
function* fromLogs<S>(sources: Sources<S>): FileReading<Base<S> | Refusal> {
  const { logs, replica, rules, window } = sources
  replica.beginAttempt?.()
  const state = replica.empty()
  const recent = new RecentTxns(window, sources.windowBytesMax)
  const replayed = yield* replay({ logs, replica, rules, recent }, state, Zxid.zero)
  if (replayed._tag === "Refused") return replayed
  const found: Base<S> = { ...replayed, state, snapshot: undefined, reach: replayed.last, recent: recent.taken(), invalid: [] }
  const [first] = beginnings(replayed)
  if (first === undefined) return found
  const begins = `there is no snapshot, and the log begins with ${Zxid.format(first.zxid)}`
  const lost = lostBefore(sources, state, replayed, true)
  if (lost !== undefined) return lost
  if (!rules.beginsHistory(first.zxid) && !replica.hasMatched(state)) {
    const remedy = `${copyAdvice}; if there never was a snapshot, set snapshot.trust.empty=true`
    return refused(inLog(first.name), `${begins}, so earlier transactions may be missing`, remedy)
  }
  const note = { file: first.name, offset: undefined, what: `${begins}, which is assumed to be the first transaction of all` }
  return { ...found, notes: [note, ...replayed.notes] }
}

/** Recovers the newest state that the files allow. */
export function* newestBase<S>(sources: Sources<S>): FileReading<Base<S> | Refusal> {
  const { snapshots, logs } = sources
  const [newest] = snapshots
  if (newest === undefined) return yield* fromLogs(sources)
  const found = yield* fromSnapshots(sources)
  if (found._tag === "Replayed") return found
  const { readable, ...refusal } = found
  if (readable !== undefined) return (yield* fromBackup(sources, readable)) ?? refusal
  // A full disk can leave a new server with an empty file as its first snapshot. Its logs alone are then complete.
  const [oldest] = logs
  const isBefore = ({ zxid }: SnapshotName): boolean =>
    !Zxid.equal(zxid, Zxid.zero) && (oldest === undefined || Zxid.compare(zxid, oldest.zxid) < 0)
  if (snapshots.some(isBefore)) return refusal
  // A snapshot with the zxid 0 in its name shows that the logs are complete, even if they begin in a later epoch.
  const isNew = snapshots.some(({ zxid }) => Zxid.equal(zxid, Zxid.zero))
  const whole = yield* fromLogs(isNew ? { ...sources, rules: { ...sources.rules, beginsHistory: () => true } } : sources)
  if (whole._tag === "Refused") return { ...refusal, remedy: whole.remedy }
  if (lackOf(sources, whole, newest.zxid) !== undefined) return refusal
  return { ...whole, notes: [{ file: newest.name, offset: undefined, what: refusal.what }, ...whole.notes] }
}
