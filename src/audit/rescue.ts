/**
 * `zoocheck audit rescue`: writes a new data directory with the longest history that can be assembled from the files of several servers.
 */
import { createReadStream, createWriteStream, existsSync, readdirSync, rmSync } from "node:fs"
import { join } from "node:path"
import { pipeline } from "node:stream/promises"
import { counted } from "../base/plural.ts"
import { usualSizes } from "../base/sizes.ts"
import * as Zxid from "../base/zxid.ts"
import { nodeFiles, privateMode } from "../platform/files.ts"
import { type Disk, diskOver } from "../server/disk/file-steps.ts"
import { foldersOf, makeFolder } from "../server/disk/folders.ts"
import { nodeSystem } from "../server/system/system.ts"
import { snapshotName } from "../store/storage/directory.ts"
import { inData, replaceFile } from "../store/storage/file-step.ts"
import { zxidOf } from "../store/storage/log-entry.ts"
import { appendAll, flush, type LogWriter, logWriter, roll } from "../store/storage/log-writer.ts"
import { createEpochFiles } from "../store/storage/number-file.ts"
import { recoveryRules } from "../store/storage/recovery-rules.ts"
import { treeReplica } from "../store/storage/replica.ts"
import { snapshotBytes } from "../store/storage/snapshot-frame.ts"
import { saveAs } from "../store/storage/snapshot-writing.ts"
import { freeze } from "../store/tree/snapshot.ts"
import { digestOf } from "../store/tree/apply.ts"
import { digestVersion } from "../store/tree/txn.ts"
import { collect } from "./collect.ts"
import { auditData } from "./data.ts"
import type { Server } from "./data-folders.ts"
import type { Facts } from "./facts.ts"
import { attempt, findServers } from "./find-servers.ts"
import { findTree } from "./found-tree.ts"
import { historyOf } from "./history-comparison.ts"
import { NotAudited } from "./not-audited.ts"
import type { Report } from "./report.ts"
import { type Copy, copyHistory } from "./rescue-history.ts"
import { lostAfter } from "./rescue-losses.ts"
import { diverging, isForeign, uncompared } from "./rules/ensemble.ts"
import { timeText } from "./transactions.ts"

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

const noPause = (): Promise<void> => Promise.resolve()

/** The offset of the time in the header of a transaction. */
const timeAt = 20

const timeOf = (txn: Uint8Array): number => Number(new DataView(txn.buffer, txn.byteOffset).getBigInt64(timeAt))

/**
 * The transaction before the first one with a later time. The clocks of two leaders can differ, so further ones can have earlier times again.
 * @throws NotAudited if the logs have no such transaction
 */
const lastAtTime = async (servers: readonly Server[], timeMs: number): Promise<Zxid.Zxid> => {
  const found: { last?: Zxid.Zxid; laterMs?: number } = {}
  let reached = Zxid.uninitialized
  const add = (txn: Uint8Array): void => {
    if (timeOf(txn) > timeMs) found.laterMs ??= timeOf(txn)
    if (found.laterMs === undefined) found.last = zxidOf(txn)
  }
  // After a gap in the logs, the search continues at the next snapshot.
  for (const { label } of basesOf(servers).toSorted((one, other) => Zxid.compare(one.label, other.label))) {
    if (found.laterMs !== undefined || Zxid.compare(label, reached) <= 0) continue
    const copy: Copy = { last: label, add }
    await copyHistory(servers, copy, noPause)
    reached = copy.last
  }
  if (found.last !== undefined) return found.last
  const first = found.laterMs === undefined ? "the logs have no transactions" : `the first one has the time ${timeText(found.laterMs)}`
  throw new NotAudited(`no transaction after a snapshot is as old as ${timeText(timeMs)}: ${first}; use an older backup`)
}

/**
 * Refuses a zxid that the history skips or has not reached. With a digit too few, the result would be an empty tree.
 * @throws NotAudited
 */
const checkZxid = async (facts: Facts, { label }: Base, until: Zxid.Zxid): Promise<void> => {
  const found: { last: Zxid.Zxid; next?: Zxid.Zxid } = { last: label }
  const add = (txn: Uint8Array): void => {
    if (Zxid.compare(zxidOf(txn), until) > 0) found.next ??= zxidOf(txn)
    else found.last = zxidOf(txn)
  }
  await copyHistory(ordered(facts), { last: label, add }, noPause)
  // The counter 0 stands for the time before the first transaction of its epoch.
  if (Zxid.equal(found.last, until) || (until.counter === 0 && found.next?.epoch === until.epoch)) return
  // Damage can hide the transaction. The report names that loss.
  if (found.next === undefined && Object.values(lostAfter(facts, found.last)).flat().length > 0) return
  throw new NotAudited(
    `the history has no transaction ${Zxid.format(until)}, and the last one before it is ${Zxid.format(found.last)}; \`audit history\` shows the zxids`,
  )
}

/**
 * The bases without changes after `until`. A snapshot of Apache's can contain a part of the transaction after its `reach`, so one that ends
 * exactly there is the last choice.
 */
const basesUntil = (servers: readonly Server[], until: Zxid.Zxid | undefined): readonly Base[] => {
  const bases = basesOf(servers)
  if (until === undefined) return bases
  return [...bases.filter(({ reach }) => Zxid.compare(reach, until) < 0), ...bases.filter(({ reach }) => Zxid.equal(reach, until))]
}

/** Finds the base after which the logs continue furthest without a gap, or at least up to `until`. */
const bestBase = async (servers: readonly Server[], until: Zxid.Zxid | undefined): Promise<Base | undefined> => {
  let best: Candidate | undefined
  const newest = servers[0] === undefined ? Zxid.zero : historyOf(servers[0]).last
  const goal = until !== undefined && Zxid.compare(until, newest) < 0 ? until : newest
  for (const base of basesUntil(servers, until)) {
    if (best?.isWhole === true && Zxid.compare(best.last, goal) >= 0) break
    let first: Zxid.Zxid | undefined
    const copy: Copy = { last: base.label, add: (txn) => (first ??= zxidOf(txn)) }
    await copyHistory(servers, copy, noPause)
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

/** Writes the tree of a data directory into it as one snapshot, which needs no log. Returns the file. */
const saveTree = async (to: string, disk: Disk): Promise<string> => {
  const { tree, at } = await findTree(to)
  const name = snapshotName(at)
  await disk.run(
    saveAs(name, freeze(tree, usualSizes.storage.snapshotPartBytes), { zxid: at, version: digestVersion, value: digestOf(tree) }),
  )
  return join(foldersOf(to, to).data, name)
}

/** The result of a rescue: the format of `--json`. */
export type RescueReport = {
  readonly version: 1
  readonly folder: string
  /** The last transaction in the new directory. */
  readonly last: string
  /** Only with `until`: the file with the tree after `last`, which `zoocheck admin` can restore, and the number of later transactions. */
  readonly until?: { readonly snapshot: string; readonly leftOut: number }
  /** Descriptions of the transactions that exist in the files but could not be saved, and of unreadable logs that may contain such transactions. */
  readonly missing: readonly string[]
  /** The audit of the new directory. */
  readonly audit: Report
  readonly summary: string
}

/**
 * Writes the longest possible history to the folder `to`, which must be empty or missing. Does not change the other folders. Calls
 * `progress` often, with a description of the current step. With `until`, the history ends with this transaction, or with the last one at this time.
 * @throws NotAudited if there is nothing to save, or the new folder is not empty
 */
export const rescue = async (
  paths: readonly string[],
  to: string,
  logPaths: readonly string[] = [],
  progress: (step: string) => void = () => undefined,
  until?: Zxid.Zxid | Date,
): Promise<RescueReport> => {
  if (existsSync(to) && attempt(to, () => readdirSync(to)).length > 0)
    throw new NotAudited(`${to}: the folder is not empty; choose a new one`)
  const facts = await collect(findServers(paths, logPaths, progress).map(({ source }) => source))
  const foreign = facts.servers.find((_, position) => isForeign(facts, position))
  if (foreign !== undefined)
    throw new NotAudited(`${foreign.source.name} has the data of another ensemble than the other directories; name those of one ensemble`)
  const apart = facts.servers[uncompared(facts)[0] ?? -1]
  if (apart !== undefined)
    throw new NotAudited(
      `${apart.source.name} has no state in common with the other directories, so it may belong to another ensemble; name either it or them`,
    )
  const servers = ordered(facts)
  const end = until instanceof Date ? await lastAtTime(servers, until.getTime()) : until
  const base = await bestBase(servers, end)
  if (base === undefined && end !== undefined)
    throw new NotAudited(
      `no usable snapshot is as old as ${Zxid.format(end)}, and no log begins with the first transaction; use an older backup`,
    )
  if (base === undefined)
    throw new NotAudited("no snapshot is usable, and no log begins with the first transaction: there is nothing to save")
  if (until !== undefined && !(until instanceof Date)) await checkZxid(facts, base, until)

  const folders = foldersOf(to, to)
  attempt(to, () => makeFolder(folders.data, nodeFiles))
  const disk = diskOver(folders, nodeSystem)
  try {
    if (base.snapshot === undefined) {
      const { body, digest } = treeReplica().save(treeReplica().empty())
      await disk.run(replaceFile(inData("snapshot.0"), "snapshot-0.tmp", snapshotBytes(body, digest)))
    } else {
      const file = join(folders.data, base.snapshot.name)
      // `copyFile` would keep the mode of the original.
      await pipeline(
        createReadStream(base.snapshot.server.source.pathOf(base.snapshot.name)),
        createWriteStream(file, { mode: privateMode }),
      )
    }
    const log = logOn(disk, base.label)
    const kept: { last: Zxid.Zxid; timeMs?: number; leftOut: number } = { last: base.label, leftOut: 0 }
    const add = (txn: Uint8Array): void => {
      const zxid = zxidOf(txn)
      if (end !== undefined && Zxid.compare(zxid, end) > 0) return void (kept.leftOut += 1)
      kept.last = zxid
      kept.timeMs = timeOf(txn)
      log.add(txn)
    }
    await copyHistory(servers, { last: base.label, add }, log.flush)
    const accepted = facts.servers.flatMap(({ facts: { epochs } }) => (epochs.accepted?._tag === "Number" ? [epochs.accepted.value] : []))
    await disk.run(createEpochFiles(kept.last.epoch, Math.max(kept.last.epoch, ...accepted)))
    const snapshot = until === undefined ? undefined : await saveTree(to, disk)
    const audit = await auditData([to], { logPaths: [to], progress })
    // The audit needs the first snapshot to check the digests in the logs. An operator could restore it by mistake.
    const first = join(folders.data, base.snapshot?.name ?? "snapshot.0")
    if (snapshot !== undefined && snapshot !== first) rmSync(first)
    // Damage after the end does not matter. Before it, and at a time that no later transaction confirms, it can hide wanted ones.
    const isComplete = kept.leftOut > 0 || (until !== undefined && !(until instanceof Date) && Zxid.equal(kept.last, until))
    const { lost, possible } = isComplete ? { lost: [], possible: [] } : lostAfter(facts, kept.last)
    const missing = [...lost, ...possible]
    const last = Zxid.format(kept.last)
    const later =
      missing.length === 0
        ? "the files contain no later transactions"
        : `later transactions ${lost.length === 0 ? "may be" : "are"} lost: ${missing.join("; ")}`
    const report = { version: 1, folder: to, last, missing, audit, summary: `${to} has the history up to ${last}; ${later}.` } as const
    if (snapshot === undefined) return report
    const time = kept.timeMs === undefined ? "" : ` of ${timeText(kept.timeMs)}`
    const rest = isComplete ? `it leaves out ${counted(kept.leftOut, "later transaction")}` : later
    return { ...report, until: { snapshot, leftOut: kept.leftOut }, summary: `${snapshot} has the tree after ${last}${time}; ${rest}.` }
  } finally {
    await disk.close()
  }
}
