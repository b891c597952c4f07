/**
 * `zoocheck audit rescue`: writes a new data directory with the longest history that can be assembled from the files of several servers.
 */
import { chmodSync, copyFileSync, existsSync, readdirSync } from "node:fs"
import { join } from "node:path"
import * as Zxid from "../base/zxid.ts"
import { type Disk, diskOver } from "../server/disk/file-steps.ts"
import { foldersOf, makeFolder } from "../server/disk/folders.ts"
import { fileInput, type FileReading, type LogName, logsIn, Unreadable } from "../store/storage/directory.ts"
import { inData, inLog, replaceFile } from "../store/storage/file-step.ts"
import { adjacent, entryFrameBytes, isNextInEpoch, zxidOf } from "../store/storage/log-entry.ts"
import { entriesAfter } from "../store/storage/log-scan.ts"
import { appendAll, flush, type LogWriter, logWriter, roll } from "../store/storage/log-writer.ts"
import { createEpochFiles } from "../store/storage/number-file.ts"
import { recoveryRules } from "../store/storage/recovery-rules.ts"
import { replay } from "../store/storage/replay.ts"
import { type Replica, treeReplica } from "../store/storage/replica.ts"
import { snapshotBytes } from "../store/storage/snapshot-frame.ts"
import { RecentTxns } from "../store/storage/window.ts"
import { collect } from "./collect.ts"
import { auditData } from "./data.ts"
import { attempt, findServers, type Server } from "./data-folders.ts"
import type { Facts } from "./facts.ts"
import { areReadableAfter, endsBefore, historyOf } from "./history-comparison.ts"
import type { LogFacts } from "./log-facts.ts"
import { NotAudited } from "./not-audited.ts"
import type { Report } from "./report.ts"
import { counted } from "./rule.ts"
import { diverging } from "./rules/ensemble.ts"
import { isCut } from "./rules/logs.ts"
import type { ServerFacts } from "./server-facts.ts"

/** The beginning of the new history: a snapshot, or the empty tree before the first transaction. */
type Base = {
  /** The zxid of the snapshot. */
  readonly label: Zxid.Zxid
  /**
   * The last transaction whose changes the snapshot can contain. The snapshot can lack other changes between `label` and this transaction,
   * so the tree is complete only after the logs up to this transaction were applied.
   */
  readonly reach: Zxid.Zxid
  /** Undefined for the empty tree. */
  readonly snapshot: { readonly server: Server; readonly name: string } | undefined
}

/** All possible bases: the snapshots of the first server, newest first, then those of the other servers, then the empty tree. */
const basesOf = (servers: readonly Server[]): readonly Base[] => [
  ...servers.flatMap((server) =>
    server.facts.snapshots
      .filter(({ state, difference }) => state === "usable" && difference === undefined)
      .map(({ label, reach, name }): Base => ({ label, reach, snapshot: { server, name } })),
  ),
  { label: Zxid.zero, reach: Zxid.zero, snapshot: undefined },
]

/** Sorts the servers: those whose history agrees with the others come first, and among these the ones with the newest transactions. */
const ordered = (facts: Facts): readonly Server[] => {
  const wrong = new Set(diverging(facts).map(({ server }) => server))
  return facts.servers
    .map((server, position) => ({ server, isWrong: wrong.has(position), last: historyOf(server).last }))
    .sort((a, b) => Number(a.isWrong) - Number(b.isWrong) || Zxid.compare(b.last, a.last))
    .map(({ server }) => server)
}

/** The history that results from a base. `isWhole` is true if its tree is complete. */
type Candidate = { readonly base: Base; readonly last: Zxid.Zxid; readonly isWhole: boolean }

const isBetter = (one: Candidate, other: Candidate | undefined): boolean =>
  other === undefined || (one.isWhole === other.isWhole ? Zxid.compare(one.last, other.last) > 0 : one.isWhole)

/**
 * True if no transaction is missing before `first`, the first copied transaction: its zxid is 0x1, or one of the servers can recover its
 * tree without a snapshot.
 */
const isFirstOfAll = (servers: readonly Server[], first: Zxid.Zxid): boolean =>
  recoveryRules.beginsHistory(first) ||
  servers.some(
    ({ facts: { state, logs, snapshots } }) =>
      state !== undefined && logs.segments.length > 0 && snapshots.every((one) => one.state !== "usable"),
  )

/** Finds the base after which the logs continue furthest without a gap. */
const bestBase = async (servers: readonly Server[]): Promise<Base | undefined> => {
  let best: Candidate | undefined
  const goal = servers[0] === undefined ? Zxid.zero : historyOf(servers[0]).last
  for (const base of basesOf(servers)) {
    if (best?.isWhole === true && Zxid.compare(best.last, goal) >= 0) break
    let first: Zxid.Zxid | undefined
    const copy: Copy = { last: base.label, add: (txn) => (first ??= zxidOf(txn)) }
    await copyHistory(servers, copy, () => Promise.resolve())
    if (base.snapshot === undefined && (first === undefined || !isFirstOfAll(servers, first))) continue
    const found = { base, last: copy.last, isWhole: Zxid.compare(copy.last, base.reach) >= 0 }
    if (isBetter(found, best)) best = found
  }
  return best?.base
}

/** The size at which a new log begins, in bytes. */
const logBytesMax = 64 * 1024 * 1024

/** Writes transactions to logs. */
const logOn = (disk: Disk, label: Zxid.Zxid): { readonly add: (txn: Uint8Array) => void; readonly flush: () => Promise<void> } => {
  let writer: LogWriter = logWriter(label, { preallocBytes: 0, marks: true })
  let waiting: Uint8Array[] = []
  return {
    add: (txn) => void waiting.push(txn),
    flush: async () => {
      if (waiting.length === 0) return
      const plan = flush(appendAll(writer, waiting))
      waiting = []
      await disk.run(plan.steps)
      writer = plan.writer
      if ((writer.open?.end ?? 0) < logBytesMax) return
      const rolled = roll(writer)
      await disk.run(rolled.steps)
      writer = rolled.writer
    },
  }
}

/** The result of a rescue: the format of `--json`. */
export type RescueReport = {
  readonly version: 1
  readonly folder: string
  /** The last transaction in the new directory. */
  readonly last: string
  /** Descriptions of the transactions that exist in the files but could not be saved, and of unreadable logs that may contain such transactions. */
  readonly missing: readonly string[]
  /** The audit of the new directory. */
  readonly audit: Report
  readonly summary: string
}

/**
 * Writes the longest possible history to the folder `to`, which must be empty or missing. Does not change the other folders. Calls
 * `progress` often, with a description of the current step.
 * @throws NotAudited if there is nothing to save, or the new folder is not empty
 */
export const rescue = async (
  paths: readonly string[],
  to: string,
  logPaths: readonly string[] = [],
  progress: (step: string) => void = () => undefined,
): Promise<RescueReport> => {
  if (existsSync(to) && attempt(to, () => readdirSync(to)).length > 0)
    throw new NotAudited(`${to}: the folder is not empty; choose a new one`)
  const facts = await collect(findServers(paths, logPaths, progress).map(({ source }) => source))
  const servers = ordered(facts)
  const base = await bestBase(servers)
  if (base === undefined)
    throw new NotAudited("no snapshot is usable, and no log begins with the first transaction: there is nothing to save")

  const folders = foldersOf(to, to)
  attempt(to, () => makeFolder(folders.data))
  const disk = diskOver(folders)
  try {
    if (base.snapshot === undefined) {
      const { body, digest } = treeReplica().save(treeReplica().empty())
      await disk.run(replaceFile(inData("snapshot.0"), "snapshot-0.tmp", snapshotBytes(body, digest)))
    } else {
      const file = join(folders.data, base.snapshot.name)
      copyFileSync(base.snapshot.server.source.pathOf(base.snapshot.name), file)
      chmodSync(file, 0o644)
    }
    const log = logOn(disk, base.label)
    const copy: Copy = { last: base.label, add: log.add }
    await copyHistory(servers, copy, log.flush)
    const accepted = facts.servers.flatMap(({ facts: { epochs } }) => (epochs.accepted?._tag === "Number" ? [epochs.accepted.value] : []))
    await disk.run(createEpochFiles(copy.last.epoch, Math.max(copy.last.epoch, ...accepted)))
    const audit = await auditData([to], { progress })
    const { lost, possible } = lostAfter(facts, copy.last)
    const missing = [...lost, ...possible]
    const last = Zxid.format(copy.last)
    const later =
      missing.length === 0
        ? "the files contain no later transactions"
        : `later transactions ${lost.length === 0 ? "may be" : "are"} lost: ${missing.join("; ")}`
    return { version: 1, folder: to, last, missing, audit, summary: `${to} has the history up to ${last}; ${later}.` }
  } finally {
    await disk.close()
  }
}

// Assembles one history from the logs of several servers: copies each transaction from a server that has it.

/** The last copied transaction, and a function that receives each transaction in order. */
type Copy = { last: Zxid.Zxid; readonly add: (txn: Uint8Array) => void }

/** A state machine that copies transactions instead of applying them. */
const copying: Pick<Replica<Copy>, "apply"> = {
  apply: (copy, bytes, from, to) => {
    const txn = bytes.subarray(from, to)
    copy.last = zxidOf(txn)
    copy.add(txn)
    return undefined
  },
}

/** The highest zxid that is lower than another one. */
const highestBefore = ({ epoch, counter }: Zxid.Zxid): Zxid.Zxid =>
  counter > Zxid.firstCounter ? { epoch, counter: counter - 1 } : { epoch: epoch - 1, counter: 0xffff_ffff }

/** Logs of a server that can contain the next transactions. They are read up to `until`. */
type LogSource = { readonly server: Server; readonly logs: readonly LogName[]; readonly until: Zxid.Zxid | undefined }

/**
 * Lists the logs that can contain the transactions after `last`, in this order:
 *
 * 1. All logs of the first server. If some are unreadable, the readable ones alone are the next source, up to the first gap.
 * 2. If transactions are missing there, the logs of the other servers, but only up to the next transaction that the first server has. So if
 *    servers have different transactions, those of the first server are used.
 * 3. The logs of the first server, starting with the one that begins directly after `last`. So damage in earlier logs does not stop the copying,
 *    unless they can contain more transactions of the same epoch.
 * 4. The logs of the other servers, without a limit.
 */
const sourcesAfter = (servers: readonly Server[], last: Zxid.Zxid): readonly LogSource[] => {
  const [first, ...others] = servers
  if (first === undefined) return []
  const namesOf = ({ facts }: Server): readonly LogName[] => logsIn(facts.names.log.names)
  /** The readable logs before the first unreadable one that can contain transactions after `last`. Empty if all logs are readable. */
  const withoutUnreadable = (server: Server): readonly LogName[] => {
    const { logs } = server.facts.logs
    const unreadable = new Set(logs.flatMap((log) => (log.unreadable === undefined ? [] : [log.name])))
    const end = logs.findIndex(({ name }, index) => unreadable.has(name) && !endsBefore(last, logs[index + 1]))
    const before = namesOf(server).slice(0, end < 0 ? undefined : end)
    return unreadable.size === 0 ? [] : before.filter(({ name }) => !unreadable.has(name))
  }
  /** The logs, starting with the one that begins directly after `last`. */
  const withoutEarlier = (server: Server): readonly LogName[] => {
    const { logs } = server.facts.logs
    const begin = logs.findIndex(({ label }) => adjacent(last, label))
    const isWhole = begin >= 0 && areReadableAfter(last, logs.slice(0, begin), logs[begin])
    return isWhole ? namesOf(server).slice(begin) : []
  }
  const next = first.facts.logs.segments.find((segment) => Zxid.compare(segment.first, last) > 0)?.first
  return [
    { server: first, logs: namesOf(first), until: undefined },
    { server: first, logs: withoutUnreadable(first), until: undefined },
    ...(next === undefined ? [] : others).flatMap((server) =>
      [namesOf(server), withoutUnreadable(server)].map((logs) => ({ server, logs, until: next && highestBefore(next) })),
    ),
    { server: first, logs: withoutEarlier(first), until: undefined },
    ...others.flatMap((server) =>
      [namesOf(server), withoutUnreadable(server), withoutEarlier(server)].map((logs) => ({ server, logs, until: undefined })),
    ),
  ]
}

/**
 * Continues the copy with the valid transactions after damage in a log. The first transaction after a damaged part must have the next
 * counter of the same epoch. Otherwise, transactions from the damaged part can be missing.
 */
function* copyAfterDamage({ name, end }: LogFacts, copy: Copy): FileReading<void> {
  const input = fileInput(inLog(name))
  /** The offset at which the transaction directly after `copy.last` begins. */
  let next = 0
  try {
    yield* entriesAfter(input, end.offset + 1, (epoch, counter, from, to, bytes) => {
      const zxid = { epoch, counter }
      const order = Zxid.compare(zxid, copy.last)
      if (order < 0) return true
      if (order > 0) {
        if (!(input.offset + from === next ? adjacent : isNextInEpoch)(copy.last, zxid)) return false
        copying.apply(copy, bytes, from, to)
      }
      next = input.offset + to + entryFrameBytes
      return true
    })
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error
  }
}

/** Copies the transactions after `copy.last` from one of the servers. */
const copyNext = async (servers: readonly Server[], copy: Copy, pause: () => Promise<void>): Promise<void> => {
  const from = copy.last
  const isCopied = (): boolean => !Zxid.equal(copy.last, from)
  for (const { server, logs, until } of sourcesAfter(servers, from)) {
    const settings = { logs, replica: copying, rules: recoveryRules, recent: new RecentTxns(0) }
    await server.source.read(replay({ ...settings, ...(until === undefined ? {} : { until }) }, copy, from), pause)
    await pause()
    if (isCopied()) return
  }
  for (const { source, facts } of servers)
    for (const log of facts.logs.logs) {
      if (!log.afterDamage.some(({ last }) => Zxid.compare(last, from) > 0)) continue
      await source.read(copyAfterDamage(log, copy), pause)
      await pause()
      if (isCopied()) return
    }
}

/** Copies the transactions after `copy.last`, until no server has the next one. `pause` is called after each part. */
const copyHistory = async (servers: readonly Server[], copy: Copy, pause: () => Promise<void>): Promise<void> => {
  let from: Zxid.Zxid
  do {
    from = copy.last
    await copyNext(servers, copy, pause)
  } while (!Zxid.equal(from, copy.last))
}

// Lists the transactions that a rescue could not save.

/**
 * Clauses for the report: `lost` describes transactions that existed and are lost, `possible` names files that may have contained more
 * transactions.
 */
type Lost = { readonly lost: readonly string[]; readonly possible: readonly string[] }

/** Describes the transactions after `last` in a log with damage; undefined if there are none. */
const afterDamage = ({ name, end, last: lastInLog, label, afterDamage: runs }: LogFacts, last: Zxid.Zxid): string | undefined => {
  if (end.why._tag !== "Damaged") return undefined
  const records = runs.filter((run) => Zxid.compare(run.last, last) > 0).reduce((sum, run) => sum + run.records, 0)
  if (records > 0) return `${counted(records, "transaction")} after the damage in ${name}`
  // The damaged transaction itself comes after the last readable one. If the log has none, the damaged one is the first.
  const isLost = lastInLog === undefined ? Zxid.compare(label, last) > 0 : Zxid.compare(lastInLog.zxid, last) >= 0
  return isLost ? `a damaged transaction after ${Zxid.format(last)} in ${name}` : undefined
}

/** The snapshots after `last`. They are unusable: otherwise, the history would begin with one of them. */
const laterSnapshots = (snapshots: ServerFacts["snapshots"], last: Zxid.Zxid) =>
  snapshots
    .filter(({ label }) => Zxid.compare(label, last) > 0)
    .map(({ name, label }) => ({ label, text: `${name}, a later snapshot that cannot be used` }))

const missingText = ({ refusal }: NonNullable<ServerFacts["missingLog"]>): string => `lost its newest log, ${refusal.file.name}`

/** Describes the transactions after `last` in the files of one server. */
const lostIn = ({ logs, snapshots, missingLog }: ServerFacts, last: Zxid.Zxid): readonly string[] => {
  const isLater = (zxid: Zxid.Zxid): boolean => Zxid.compare(zxid, last) > 0
  return [
    ...logs.segments
      .filter((segment) => isLater(segment.last))
      .map((segment) =>
        isLater(segment.first)
          ? `the transactions from ${Zxid.format(segment.first)} to ${Zxid.format(segment.last)}, but no server has the transactions directly before them`
          : `the transactions after ${Zxid.format(last)} up to ${Zxid.format(segment.last)}, but its logs contradict each other there`,
      ),
    ...logs.logs.flatMap((log) => afterDamage(log, last) ?? []),
    ...laterSnapshots(snapshots, last).flatMap(({ label, text }) => (Zxid.isMarker(label) ? [] : [text])),
    ...(missingLog !== undefined && isLater(missingLog.first) ? [missingText(missingLog)] : []),
  ]
}

/** Lists the files of one server that may have contained transactions after `last`, and the reasons why this is unknown. */
const unknownIn = ({ logs, snapshots, missingLog }: ServerFacts, last: Zxid.Zxid): readonly string[] => [
  ...logs.logs.flatMap((log, index) => {
    if (endsBefore(last, logs.logs[index + 1])) return []
    if (log.unreadable !== undefined) return [`${log.name}, but ${log.unreadable}`]
    const isAtEnd = log.last === undefined || Zxid.compare(log.last.zxid, last) >= 0
    return isCut(log, logs) && isAtEnd ? [`${log.name}, but the file ends in the middle of a transaction`] : []
  }),
  // A server takes such a snapshot at the beginning of an epoch, before the first transaction.
  ...laterSnapshots(snapshots, last).flatMap(({ label, text }) => (Zxid.isMarker(label) ? [text] : [])),
  ...(missingLog !== undefined && Zxid.compare(missingLog.first, last) <= 0 ? [missingText(missingLog)] : []),
]

/** Describes the transactions after `last` that exist in the files, but could not be saved. */
const lostAfter = ({ servers, ids }: Facts, last: Zxid.Zxid): Lost => {
  const forAll = (find: (facts: ServerFacts, last: Zxid.Zxid) => readonly string[]): readonly string[] =>
    servers.flatMap(({ facts }, position) => find(facts, last).map((text) => `server ${ids[position] ?? position + 1} has ${text}`))
  return { lost: forAll(lostIn), possible: forAll(unknownIn) }
}
