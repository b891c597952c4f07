/** A data directory with the transactions that its servers have acknowledged. Starts a server on the directory, and checks the result. */
import { usualSizes } from "../../../../src/base/sizes.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { type DatabaseOptions, openDatabase } from "../../../../src/server/disk/database.ts"
import { FilesRefused } from "../../../../src/server/disk/recovered-files.ts"
import { type LogName, logsIn, readFiles, type SnapshotName, snapshotsIn } from "../../../../src/store/storage/directory.ts"
import { headerBytes, readMark, zxidOf } from "../../../../src/store/storage/log-entry.ts"
import type { ReplayedTree } from "../../../../src/store/storage/replica.ts"
import { reachOf } from "../../../../src/store/storage/snapshot-file.ts"
import { findText } from "../../../../src/store/tree/reading.ts"
import * as Row from "../../../../src/store/tree/row.ts"
import { decodeTxn } from "../../../../src/store/tree/txn-codec.ts"
import { logs } from "../../../worlds/disk/files.ts"
import { directoriesOf, filesIn, type Image } from "../../../worlds/disk/images.ts"
import type { Machine } from "../../../worlds/disk/machine.ts"
import { folders } from "../../../worlds/disk/server.ts"

/** A data directory between two runs of servers. */
export type Directory = {
  readonly disk: Image
  /** The acknowledged transactions, in order. Transactions that a restored backup lacks are removed. */
  readonly acknowledged: readonly Zxid.Zxid[]
  /** True if a restored snapshot has some changes of later transactions, because ZooKeeper writes it while the tree changes. */
  readonly hasRemains: boolean
}

/** The node that the transaction with this zxid creates. */
export const pathOf = (zxid: Zxid.Zxid): string => `/${Zxid.format(zxid).slice(2)}`

/** The snapshots that can be read, the newest first. */
export const readableSnapshots = (disk: Image): readonly SnapshotName[] => {
  const directories = directoriesOf(disk)
  return snapshotsIn(directories.data.names).filter((name) => readFiles(directories, reachOf(name)) !== undefined)
}

/** The transactions in the logs, in order. */
const logged = (disk: Image): readonly Uint8Array[] =>
  logs(new Map(filesIn(disk).map(({ name, bytes }) => [name, bytes]))).flatMap(({ entries }) => entries.map(({ txn }) => txn))

const zxidsIn = (disk: Image): ReadonlySet<string> => new Set(logged(disk).map((txn) => Zxid.format(zxidOf(txn))))

/** True if the files cannot show that this transaction is missing, because the next one begins an epoch and has no digest. */
const isUnseeable = (disk: Image, lost: Zxid.Zxid): boolean => {
  const next = logged(disk).find((txn) => Zxid.compare(zxidOf(txn), lost) > 0)
  if (next === undefined || zxidOf(next).counter !== 1) return false
  const decoded = decodeTxn(next)
  return !("txn" in decoded) || decoded.digest === null
}

/** The newest log whose header has a link to the transaction before it. Only zoocheck writes it, also into logs without transactions. */
const linkedLog = (disk: Image): LogName | undefined => {
  const { log } = directoriesOf(disk)
  return logsIn(log.names).findLast(({ name }) => {
    const bytes = log.read(name)
    return bytes instanceof Uint8Array && bytes.length >= headerBytes && readMark(new DataView(bytes.buffer, bytes.byteOffset)).link !== 0
  })
}

/** The acknowledged transactions up to the last one that a log contains, or that the name of a file proves. */
export const provable = ({ disk, acknowledged }: Directory): readonly Zxid.Zxid[] => {
  const inLogs = zxidsIn(disk)
  // The name of a damaged snapshot still shows which transactions there were.
  const [newest] = snapshotsIn(directoriesOf(disk).data.names)
  const linked = linkedLog(disk)
  const isShown = (zxid: Zxid.Zxid): boolean =>
    inLogs.has(Zxid.format(zxid)) ||
    (newest !== undefined && Zxid.compare(zxid, newest.zxid) <= 0) ||
    (linked !== undefined && Zxid.compare(zxid, linked.zxid) < 0)
  return acknowledged.slice(0, acknowledged.findLastIndex(isShown) + 1)
}

/** The proven transactions that a server cannot recover, even from the snapshot with which it loses the fewest. */
const missing = (directory: Directory): readonly Zxid.Zxid[] => {
  const inLogs = zxidsIn(directory.disk)
  const all = provable(directory)
  const after = (label: Zxid.Zxid): readonly Zxid.Zxid[] =>
    all.filter((zxid) => Zxid.compare(zxid, label) > 0 && !inLogs.has(Zxid.format(zxid)))
  return (
    [...readableSnapshots(directory.disk).map(({ zxid }) => zxid), Zxid.zero].map(after).toSorted((a, b) => a.length - b.length)[0] ?? []
  )
}

/** The zxids in a message, including those in file names. */
const namedIn = (text: string): readonly Zxid.Zxid[] =>
  [...text.matchAll(/(?:0x|snapshot\.|log\.)([0-9a-f]{1,16})\b/g)].flatMap(([, digits]) => Zxid.parse(`0x${digits}`) ?? [])

/** The result of a successful start. */
export type Started = {
  readonly state: ReplayedTree
  readonly last: Zxid.Zxid
  readonly acceptedEpoch: number
  readonly notes: readonly string[]
  /** True if the operator had to set `snapshot.trust.empty`. */
  readonly trustsEmpty: boolean
}

/** The options of a database in the simulated folders. */
export const databaseOptions = {
  folders,
  windowSize: usualSizes.protocol.windowSize,
  logSettings: { preallocBytes: 1024, marks: true },
  done: () => undefined,
  failed: () => undefined,
} as const satisfies Omit<DatabaseOptions, "system">

/** Opens the database on a copy of a disk. If the database refuses the files, returns the error message. */
const opened = (machine: Machine, disk: Image, alone: boolean, trustsEmpty: boolean): Promise<Started | string> =>
  machine.run(disk, () =>
    openDatabase({ ...databaseOptions, system: machine.system, alone, trustsEmpty }).then(
      ({ state, recovered: { lastZxid: last, acceptedEpoch }, notes }) => ({ state: state(), last, acceptedEpoch, notes, trustsEmpty }),
      (error: unknown) => {
        if (error instanceof FilesRefused) return error.message
        throw error
      },
    ),
  )

/**
 * Starts a server on a copy of a directory. Returns the recovered state, or the reason of a justified refusal.
 *
 * @throws Error if the server has lost a transaction, has refused complete files, or has not named the missing transaction
 */
export const startOn = async (machine: Machine, directory: Directory, alone: boolean, trustsEmpty = false): Promise<Started | string> => {
  const found = await opened(machine, directory.disk, alone, trustsEmpty)
  const wrong = (what: string): Error => new Error(`start ${alone ? "alone" : "as a member"}: ${what}`)
  if (typeof found !== "string") {
    const { tree } = found.state
    const lost = provable(directory).find((zxid) => findText(tree, pathOf(zxid)) === Row.none && !isUnseeable(directory.disk, zxid))
    if (lost === undefined) return found
    throw wrong(`${Zxid.format(lost)} is lost, though the server starts: ${JSON.stringify(found.notes)}`)
  }
  const [first] = missing(directory)
  if (first !== undefined) {
    if (namedIn(found).some((zxid) => Zxid.compare(first, zxid) <= 0)) return found
    throw wrong(`${Zxid.format(first)} is missing, but the refusal does not name it: ${found}`)
  }
  // Logs without digests do not show that they are complete, so the operator must confirm it with `snapshot.trust.empty`.
  if (!trustsEmpty && found.includes("set snapshot.trust.empty=true")) return startOn(machine, directory, alone, true)
  // A server that has accepted an epoch had a snapshot. Without snapshots and logs, it could help to elect a leader that lacks
  // transactions. So the refusal is justified.
  const { data } = directoriesOf(directory.disk)
  const hasNothing = snapshotsIn(data.names).length === 0 && logged(directory.disk).length === 0
  if (directory.hasRemains || (!alone && hasNothing && /acceptedEpoch is \d+/.test(found))) return found
  throw wrong(`nothing is missing, but the server does not start: ${found}`)
}
