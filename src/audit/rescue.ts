/**
 * `zoocheck audit rescue`: writes a new data directory with the longest history that can be assembled from the files of several servers.
 */
import { chmodSync, copyFileSync, existsSync, readdirSync } from "node:fs"
import { join } from "node:path"
import * as Zxid from "../base/zxid.ts"
import { type Disk, diskOver } from "../server/disk/file-steps.ts"
import { foldersOf, makeFolder } from "../server/disk/folders.ts"
import { inData, replaceFile } from "../store/storage/file-step.ts"
import { zxidOf } from "../store/storage/log-entry.ts"
import { appendAll, flush, type LogWriter, logWriter, roll } from "../store/storage/log-writer.ts"
import { createEpochFiles } from "../store/storage/number-file.ts"
import { recoveryRules } from "../store/storage/recovery-rules.ts"
import { treeReplica } from "../store/storage/replica.ts"
import { snapshotBytes } from "../store/storage/snapshot-frame.ts"
import { collect } from "./collect.ts"
import { auditData } from "./data.ts"
import type { Server } from "./data-folders.ts"
import type { Facts } from "./facts.ts"
import { attempt, findServers } from "./find-servers.ts"
import { historyOf } from "./history-comparison.ts"
import { NotAudited } from "./not-audited.ts"
import type { Report } from "./report.ts"
import { type Copy, copyHistory } from "./rescue-history.ts"
import { lostAfter } from "./rescue-losses.ts"
import { diverging } from "./rules/ensemble.ts"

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
