/** Removes snapshots and logs that recovery does not need. (Apache: PurgeTxnLog.) */
import * as Zxid from "../../base/zxid.ts"
import { assert } from "../../base/assert.ts"
import { type FileReading, logsAfter, logsIn, snapshotsIn } from "./directory.ts"
import { type FileStep, inData, inLog, syncDirectory, unlink } from "./file-step.ts"
import { exceeds, isOrdered, searchedMax } from "./log-order.ts"

/** ZooKeeper's minimum of autopurge.snapRetainCount. */
export const retainedMin = 3

/**
 * Operators' scripts often keep only the three newest logs, and each start of a server adds one. Returns the transaction that a new snapshot
 * must contain, so that two logs are enough; undefined if they are. `logs` are the first zxids of the logs, the oldest first.
 */
export const neededInSnapshot = (logs: readonly Zxid.Zxid[], snapshot = Zxid.zero): Zxid.Zxid | undefined => {
  const first = logs.length < retainedMin ? undefined : logs.at(1 - retainedMin)
  return first !== undefined && Zxid.compare({ ...snapshot, counter: snapshot.counter + 1 }, first) < 0 ? first : undefined
}

/** The names of the files in dataDir and dataLogDir. */
export type PurgedNames = { readonly data: readonly string[]; readonly log: readonly string[] }

/**
 * Finds the logs that a purge must keep: all logs that `steps` do not remove, and those that contain transactions after the oldest remaining
 * snapshot. `steps` are the steps of a purge that considers only the names of the logs. Of the logs that `steps` remove, reads only the
 * `searchedMax` newest, as recovery does: Apache's servers can leave thousands of logs, and other disk operations wait during a purge.
 */
export function* neededLogs({ data, log }: PurgedNames, steps: readonly FileStep[]): FileReading<ReadonlySet<string>> {
  const removed = new Set(steps.flatMap((step) => (step._tag === "Unlink" ? [step.file.name] : [])))
  const oldest = snapshotsIn(data).findLast(({ name }) => !removed.has(name))?.zxid ?? Zxid.zero
  const logs = logsIn(log)
  const candidates = logs.filter(({ name }) => removed.has(name))
  const needed = new Set(logs.filter(({ name }) => !removed.has(name)).map(({ name }) => name))
  for (const one of candidates.slice(-searchedMax)) {
    if (yield* isOrdered(one)) continue
    if (yield* exceeds(one, Zxid.zero, { ...oldest, counter: oldest.counter + 1 })) needed.add(one.name)
  }
  return needed
}

/**
 * The steps that remove old snapshots and logs. The newest `retained` usable snapshots remain, and the logs that can contain transactions
 * after the oldest of them. Snapshots are removed before logs, because a snapshot is useless without the logs after it. The logs in `kept`
 * remain as well. (Spec: Purge in module Recovery.)
 */
export const purge = (
  names: PurgedNames,
  retained: number,
  isUsable: (name: string) => boolean,
  kept: ReadonlySet<string> = new Set(),
): readonly FileStep[] => {
  assert(retained >= 1, "a purge keeps at least one snapshot")
  const snapshots = snapshotsIn(names.data)
  const usable = snapshots.filter(({ name }) => isUsable(name)).slice(0, retained)
  const oldest = usable.at(-1)
  if (oldest === undefined || usable.length < retained) return []
  const old = snapshots.filter(({ zxid }) => Zxid.compare(zxid, oldest.zxid) < 0)
  const logs = logsIn(names.log)
  const needed = new Set(logsAfter(oldest.zxid, logs).map(({ name }) => name))
  const unneeded = logs.filter(({ name }) => !needed.has(name) && !kept.has(name))
  return [
    ...old.map(({ name }) => unlink(inData(name))),
    ...(old.length > 0 ? [syncDirectory("data")] : []),
    ...unneeded.map(({ name }) => unlink(inLog(name))),
    ...(unneeded.length > 0 ? [syncDirectory("log")] : []),
  ]
}
