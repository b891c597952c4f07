/** Simulates a server of Apache ZooKeeper: writes the same files as its release to a simulated disk, in the same order. */
import { type Disk, diskOver } from "../../../../src/server/disk/file-steps.ts"
import { snapshotName } from "../../../../src/store/storage/directory.ts"
import { create, type FileStep, inData, writeAt } from "../../../../src/store/storage/file-step.ts"
import { append, flush, type LogPlan, logWriter, roll } from "../../../../src/store/storage/log-writer.ts"
import { numberBytes, writeEpoch } from "../../../../src/store/storage/number-file.ts"
import { purge, retainedMin } from "../../../../src/store/storage/purge.ts"
import type { ReplayedTree } from "../../../../src/store/storage/replica.ts"
import { lastZxidSection, snapshotHeader, type SnapshotSum, snapshotTrailer, summed } from "../../../../src/store/storage/snapshot-frame.ts"
import { digestOf, lastZxid } from "../../../../src/store/tree/apply.ts"
import { beginSnapshot } from "../../../../src/store/tree/snapshot.ts"
import { digestVersion } from "../../../../src/store/tree/txn.ts"
import { directoriesOf } from "../../../worlds/disk/images.ts"
import { applyTo } from "../../../worlds/disk/judging.ts"
import { folders } from "../../../worlds/disk/server.ts"
import { readableSnapshots } from "./directory.ts"
import { type Release, usesDigests } from "./histories.ts"
import type { Task } from "./run.ts"

/** The size of the zxid that release 3.9 writes after the digest, before another checksum. */
const zxidBytes = 8

/** Writes a snapshot directly to its final name, one node in each step. Release 3.9 adds the last zxid at the end. */
async function* snapshotOf(disk: Disk, release: Release, { tree }: ReplayedTree): AsyncGenerator<undefined, void, undefined> {
  const { zxid: label, chunks } = beginSnapshot(tree, 1)
  const file = inData(snapshotName(label))
  const header = snapshotHeader()
  let written: SnapshotSum = summed(undefined, header)
  const write = async (bytes: Uint8Array): Promise<void> => {
    await disk.run([writeAt(file, written.length, bytes)])
    written = summed(written, bytes)
  }
  await disk.run([create(file), writeAt(file, 0, header)])
  yield
  for (const chunk of chunks) {
    await write(chunk)
    yield
  }
  const zxid = lastZxid(tree)
  const digest = usesDigests(release) ? { zxid, version: digestVersion, value: digestOf(tree) } : undefined
  await write(snapshotTrailer(written, digest))
  if (release !== "3.9") return
  const section = lastZxidSection(written, zxid)
  await write(section.subarray(0, zxidBytes))
  await write(section.subarray(zxidBytes))
}

/** The steps that write the epoch files. ZooKeeper 3.4 empties the file first, so a full disk can leave an empty one. */
const epochSteps = (release: Release, epoch: number): readonly FileStep[] =>
  (["acceptedEpoch", "currentEpoch"] as const).flatMap((file) =>
    release === "3.4" ? [create(inData(file)), writeAt(inData(file), 0, numberBytes(epoch))] : writeEpoch(file, epoch),
  )

/** Executes a task. `applied` is the server's own tree, which can be behind its log. */
export const apacheRun = async (
  { system, run, recovered, root, epoch, next, acknowledged }: Task,
  applied: ReplayedTree,
): Promise<void> => {
  const { release, isMember, writes, lag, nodesAtOnce } = run
  const disk = diskOver(folders, system)
  const waiting: Uint8Array[] = []
  let log = logWriter(recovered.last, { preallocBytes: 1024, marks: false })
  let snapshot: ReturnType<typeof snapshotOf> | undefined

  const continueLog = async ({ writer, steps }: LogPlan): Promise<void> => {
    await disk.run(steps)
    log = writer
  }
  const applyAll = (but: number): void => {
    while (waiting.length > but) applyTo(applied, waiting.shift() ?? new Uint8Array())
  }
  const begin = async (): Promise<void> => {
    await continueLog(roll(log))
    snapshot = snapshotOf(disk, release, applied)
    await snapshot.next()
  }
  const write = async (nodes: number): Promise<void> => {
    for (let count = 0; snapshot !== undefined && count < nodes; count += 1) if ((await snapshot.next()).done === true) snapshot = undefined
  }

  if (isMember) await disk.run(epochSteps(release, epoch))
  // A standalone server of ZooKeeper 3.4 writes no first snapshot.
  if ((release !== "3.4" || isMember) && readableSnapshots(root).length === 0) await begin()
  await write(Number.POSITIVE_INFINITY)
  for (let count = 0; count < writes; count += 1) {
    if (snapshot === undefined && run.snapshots.includes(count)) await begin()
    const { zxid, payload } = next()
    await continueLog(flush(append(log, payload)))
    acknowledged.push(zxid)
    waiting.push(payload)
    applyAll(snapshot === undefined ? lag : 0)
    await write(nodesAtOnce)
  }
  applyAll(0)
  if (!run.purges) return
  const { data, log: logs } = directoriesOf(root)
  const usable = new Set(readableSnapshots(root).map(({ name }) => name))
  await disk.run(purge({ data: data.names, log: logs.names }, retainedMin, (name) => usable.has(name)))
}
