/**
 * Executes the history of a data directory: runs servers on a simulated disk until they are killed or the disk is full, restores backups, and
 * checks a start of a server after each part. Runs in threads in which functions of Node.js are simulated.
 */
import type * as Zxid from "../../../../src/base/zxid.ts"
import { openDatabase } from "../../../../src/server/disk/database.ts"
import type { System } from "../../../../src/server/system/system.ts"
import { retainedMin } from "../../../../src/store/storage/purge.ts"
import type { ReplayedTree } from "../../../../src/store/storage/replica.ts"
import { openAcl } from "../../../../src/store/tree/acl.ts"
import { digestOf } from "../../../../src/store/tree/apply.ts"
import { znodeAt } from "../../../../src/store/tree/content.ts"
import { encodeTxn } from "../../../../src/store/tree/txn-codec.ts"
import { digestVersion } from "../../../../src/store/tree/txn.ts"
import { applyTo, type History } from "../../../worlds/disk/judging.ts"
import { copyOf, filesIn, type Image } from "../../../worlds/disk/images.ts"
import { type Machine, machineOf } from "../../../worlds/disk/machine.ts"
import { conditionsOf, nextZxid } from "../../../worlds/disk/server.ts"
import type { EnterWorld } from "../../../worlds/server/system/install.ts"
import { apacheRun } from "./apache.ts"
import { databaseOptions, type Directory, pathOf, type Started, startOn } from "./directory.ts"
import { type DirectoryHistory, type Release, type Run, usesDigests } from "./histories.ts"
import { restored } from "./restoring.ts"

export type Task = {
  readonly system: System
  readonly run: Run
  /** The state from which the server starts. */
  readonly recovered: Started
  readonly root: Image
  readonly epoch: number
  /** Creates the next transaction. */
  readonly next: () => History[number]
  /** The zxid of each transaction is added when it is logged. */
  readonly acknowledged: Zxid.Zxid[]
}

/** Creates a node in the tree, and returns the encoded transaction. */
const createNode = (state: ReplayedTree, release: Release, zxid: Zxid.Zxid): Uint8Array => {
  const parentCVersion = (znodeAt(state.tree, "/")?.stat.cversion ?? 0) + 1
  const txn = { _tag: "create", path: pathOf(zxid), data: new Uint8Array(3), acl: openAcl, ephemeral: false, parentCVersion } as const
  const record = { header: { clientId: 1n, cxid: 1, zxid, time: 5n }, txn, digest: null, rest: new Uint8Array() }
  const plain = encodeTxn(record)
  applyTo(state, plain)
  return usesDigests(release) ? encodeTxn({ ...record, digest: { version: digestVersion, treeDigest: digestOf(state.tree) } }) : plain
}

/** Runs the database of zoocheck. */
const ownRun = async ({ system, run, recovered, epoch, next, acknowledged }: Task): Promise<void> => {
  const { isMember, writes, purges } = run
  const { until, changed, fail } = conditionsOf()
  // zoocheck begins a snapshot only after a transaction, so it cannot begin one before the first write.
  const places = run.snapshots.filter((place) => place > 0)
  let logged = 0
  let tasks = 0
  const database = await openDatabase({
    ...databaseOptions,
    system,
    alone: !isMember,
    trustsEmpty: recovered.trustsEmpty,
    snapshotPartBytes: 1,
    snapshotInterval: () => ({ txns: (places.shift() ?? Number.POSITIVE_INFINITY) - logged, bytes: Number.POSITIVE_INFINITY }),
    done: (result) => {
      if (result._tag === "Logged") logged += result.zxids.length
      tasks += 1
      changed()
    },
    failed: (why) => fail(new Error(why)),
  })
  if (isMember) {
    database.submit({ _tag: "ClearLoss" })
    database.submit({ _tag: "WriteAcceptedEpoch", epoch })
    database.submit({ _tag: "WriteCurrentEpoch", epoch })
    await until(() => tasks === 2)
  }
  for (let count = 1; count <= writes; count += 1) {
    const txn = next()
    database.submit({ _tag: "Append", txn })
    await until(() => logged === count)
    acknowledged.push(txn.zxid)
    database.deliver(txn, true)
  }
  if (purges) await database.purge(retainedMin)
}

/** The assumed number of bytes that one system call writes. It converts the space on a disk to a number of calls. */
const callBytes = 50

/** Runs a server on a directory, unless it refuses to start. Returns the directory after the run. */
const runOn = async (machine: Machine, directory: Directory, run: Run): Promise<Directory> => {
  const { release, isMember, space } = run
  const isOwn = release === "zoocheck"
  const start = (): ReturnType<typeof startOn> => startOn(machine, directory, isOwn && !isMember)
  const recovered = await start()
  if (typeof recovered === "string") return directory
  const again = isOwn ? recovered : await start()
  const applied = typeof again === "string" ? recovered.state : again.state
  const acknowledged = [...directory.acknowledged]
  const { disk, root } = machine
  const epoch = isMember ? recovered.acceptedEpoch + 1 : recovered.last.epoch
  let { last } = recovered
  const next: Task["next"] = () => {
    last = nextZxid(last, epoch)
    return { zxid: last, payload: createNode(recovered.state, release, last) }
  }
  const task: Task = { system: machine.system, run, recovered, root, epoch, next, acknowledged }
  // The disk is full when one file reaches `space` bytes, or after the corresponding number of system calls.
  disk.fileBytesMax = space ?? Number.POSITIVE_INFINITY
  if (space !== undefined)
    disk.fault = { code: "ENOSPC", concerns: /./, calls: /./, callsLeft: Math.floor(space / callBytes), isLasting: true }
  try {
    await machine.run(directory.disk, () => (isOwn ? ownRun(task) : apacheRun(task, applied)))
  } catch (error) {
    if (!(error instanceof Error && error.message.startsWith("ENOSPC"))) throw error
  }
  disk.fileBytesMax = Number.POSITIVE_INFINITY
  disk.fault = undefined
  return { ...directory, disk: copyOf(root), acknowledged }
}

const emptyOn = ({ root }: Machine): Directory => ({ disk: copyOf(root), acknowledged: [], hasRemains: false })

/** Executes a history up to its end, or up to the first start that is refused. @throws Error if a start is wrong */
const execute = async (enterWorld: EnterWorld, history: DirectoryHistory) => {
  const machine = machineOf(enterWorld, 1)
  let directory = emptyOn(machine)
  /** The reason why a server rightly refused to start, which ends the history early. */
  let refusal: string | undefined
  for (const part of history) {
    directory = await (part._tag === "Run" ? runOn(machine, directory, part) : restored(machine, directory, part))
    const starts = [await startOn(machine, directory, true), await startOn(machine, directory, false)]
    refusal = starts.find((start) => typeof start === "string")
    if (refusal !== undefined) break
  }
  return { refusal, acknowledged: directory.acknowledged.length }
}

/** Returns the files in the data directory after these runs, by name. */
const filesAfter = async (enterWorld: EnterWorld, runs: readonly Run[]): Promise<ReadonlyMap<string, Uint8Array>> => {
  const machine = machineOf(enterWorld, 1)
  let directory = emptyOn(machine)
  for (const run of runs) directory = await runOn(machine, directory, run)
  return new Map(filesIn(directory.disk).map(({ name, bytes }) => [name, bytes.slice()]))
}

export const functionsOf = (enterWorld: EnterWorld) => ({
  execute: (history: DirectoryHistory) => execute(enterWorld, history),
  filesAfter: (runs: readonly Run[]) => filesAfter(enterWorld, runs),
})

export type HistoryRunner = ReturnType<typeof functionsOf>
