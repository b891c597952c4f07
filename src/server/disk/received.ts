/**
 * Installs the leader's snapshot. Two large trees must not be in memory together, so a server with a large tree stores the snapshot in a
 * file first, and keeps its tree until that file is durable. A transfer that fails then changes nothing.
 * Recovery ignores and removes the files of this module.
 */
import { join } from "node:path"
import { crc32 } from "node:zlib"
import type { Zxid } from "../../base/zxid.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import { type FileNames, temporaryName } from "../../store/storage/directory.ts"
import { create, datasync, type FileStep, inData, writePart } from "../../store/storage/file-step.ts"
import { outlineOf, outlineWidth } from "../../store/storage/lost-changes.ts"
import { completed, type ReplayedTree, treeReplica } from "../../store/storage/replica.ts"
import { readSnapshotFile } from "../../store/storage/snapshot-file.ts"
import { snapshotHeader, snapshotTrailer, summed } from "../../store/storage/snapshot-frame.ts"
import { install } from "../../store/storage/snapshot-writing.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { joined } from "../../wire/input.ts"
import type { System } from "../system/system.ts"
import { readInParts } from "./file-reading.ts"
import type { Disk, Folders } from "./file-steps.ts"
import type { FileWaits } from "./file-waits.ts"
import type { Change, Keeper } from "./setting-aside.ts"
import { freeTree } from "./tree-memory.ts"

const receivedFile = inData(temporaryName("received"))
const outlineFile = inData(temporaryName("outline"))

/** The number of parts that may wait for the disk. */
const waitingParts = 8

/** The content of a task InstallSnapshot whose tree is in `receivedFile`. */
export class StoredSnapshot {
  /** The zxid in the SNAP packet. */
  readonly label: Zxid
  /** The Adler-32 of the received bytes. The file's own checksum also fits if a misdirected write has put another snapshot there. */
  readonly sum: number

  constructor(label: Zxid, sum: number) {
    this.label = label
    this.sum = sum
  }
}

/** A file of this module is invalid. The server's own snapshots and logs are unchanged, but its tree is no longer in memory. */
export class SnapshotRefused extends Error {}

/** A snapshot on its way to the file. */
export type Reception = {
  /** Adds bytes, which must not change afterwards. Returns a promise if the caller must wait for the disk. */
  readonly take: (piece: Uint8Array) => Promise<void> | undefined
  /** Completes the file before all later disk tasks. */
  readonly end: () => StoredSnapshot
  /** Removes the file, unless an earlier task installs it. */
  readonly discard: () => void
}

/** The data that a snapshot replaces. */
type OwnData = Pick<Keeper, "summarize"> & {
  readonly tree: Tree
  readonly dropTree: () => void
  /** Sets the files aside, if necessary. */
  readonly keepFiles: (zxid: Zxid, change: Change) => Promise<void>
  readonly names: () => Promise<FileNames>
  readonly read: () => Promise<{ readonly state: ReplayedTree }>
}

type Options = {
  readonly system: System
  readonly folders: Folders
  readonly waits: FileWaits
  readonly disk: Disk
  /** Adds work to the queue of disk tasks. Its failure is that of the database. */
  readonly enqueue: (work: () => Promise<void>) => void
}

/** Creates the functions for the received snapshots of one server. */
export const receiverOf = ({ system, folders, waits, disk, enqueue }: Options) => {
  const { promises } = system.files
  const sizes = system.sizes.store.storage
  const replica = treeReplica({ sizes: system.sizes.store })
  let hasFiles = false

  const removeFiles = async (): Promise<void> => {
    if (!hasFiles) return
    hasFiles = false
    for (const file of [receivedFile, outlineFile]) await disk.remove(file)
  }

  /** Begins the file. The last `endingBytes` that arrive do not belong to the snapshot. */
  const begin = (label: Zxid, endingBytes: number): Reception => {
    let pieces = [snapshotHeader()]
    let length = snapshotHeader().length
    let written = summed(undefined, new Uint8Array(0))
    let waiting = 0
    let wake = (): void => undefined
    const run = (steps: readonly FileStep[]): void => {
      waiting += 1
      enqueue(async () => {
        hasFiles = true
        await disk.run(steps)
        waiting -= 1
        if (waiting <= waitingParts / 2) wake()
      })
    }
    const writePieces = (): void => {
      const bytes = joined(pieces, length)
      const part = bytes.subarray(0, length - endingBytes)
      run(writePart(receivedFile, written.length, part, sizes))
      written = summed(written, part)
      pieces = [bytes.slice(part.length)]
      length = endingBytes
    }
    run([create(receivedFile)])
    return {
      take: (piece) => {
        pieces.push(piece)
        length += piece.length
        if (length - endingBytes >= sizes.snapshotPartBytes) writePieces()
        return waiting < waitingParts ? undefined : new Promise((resolve) => void (wake = resolve))
      },
      end: () => {
        writePieces()
        run([...writePart(receivedFile, written.length, snapshotTrailer(written, undefined), sizes), datasync(receivedFile)])
        return new StoredSnapshot(label, written.sum)
      },
      discard: () => enqueue(removeFiles),
    }
  }

  /** Reads the received tree, and applies the transactions that have followed it. */
  const load = async ({ label, sum }: StoredSnapshot, later: readonly Txn[]): Promise<ReplayedTree> => {
    const name = { name: receivedFile.name, zxid: label, compression: "none" } as const
    const read = await readInParts(folders, readSnapshotFile(name, replica.load), { waits, system })
    if (read._tag === "Snapshot" && read.sum === sum) return completed(read.state, later)
    const { offset, what } = read._tag === "Snapshot" ? { offset: undefined, what: "the file does not contain the received bytes" } : read
    const place = `${join(folders.data, name.name)}${offset === undefined ? "" : `, offset ${offset}`}`
    throw new SnapshotRefused(`the leader's snapshot cannot be used: ${place}: ${what}`)
  }

  /** `sums` has the checksum of each part. A damaged outline could hide a loss. */
  async function* readOutline(size: number, sums: readonly number[]): AsyncGenerator<Int32Array> {
    const path = join(folders.data, outlineFile.name)
    const handle = await waits.during("read", path, promises.open(path, "r"))
    try {
      const part = new Uint8Array(Math.min(size, 4 * outlineWidth * sizes.comparedRowsMax))
      for (let offset = 0; offset < size; offset += part.length) {
        const length = Math.min(part.length, size - offset)
        for (let at = 0; at < length;) {
          const { bytesRead } = await waits.during("read", path, handle.read(part, at, length - at, offset + at))
          if (bytesRead === 0) throw new Error(`${path} has become shorter while it was read`)
          at += bytesRead
        }
        if (crc32(part.subarray(0, length)) !== sums[offset / part.length])
          throw new SnapshotRefused(`${path}, offset ${offset}: the file does not contain the written bytes`)
        yield new Int32Array(part.buffer, 0, length / 4)
      }
    } finally {
      await handle.close()
    }
  }

  /** Writes the outline of the server's own tree to a file, and returns its reader. With small nodes, it has a third of the tree's size. */
  const storeOutline = async (tree: Tree): Promise<AsyncIterable<Int32Array>> => {
    const sums: number[] = []
    let size = 0
    await disk.run([create(outlineFile)])
    for (const { buffer, byteLength } of outlineOf(tree, sizes)) {
      const part = new Uint8Array(buffer, 0, byteLength)
      sums.push(crc32(part))
      await disk.run(writePart(outlineFile, size, part, sizes))
      size += byteLength
    }
    return readOutline(size, sums)
  }

  const installTree = async ({ keepFiles, names }: OwnData, zxid: Zxid, received: ReplayedTree): Promise<ReplayedTree> => {
    await keepFiles(zxid, received)
    await disk.run(install(await names(), zxid, replica.save(received).body, sizes))
    return received
  }

  const installStored = async (
    { tree, summarize, keepFiles, dropTree, names, read }: OwnData,
    zxid: Zxid,
    stored: StoredSnapshot,
    later: readonly Txn[],
  ): Promise<ReplayedTree> => {
    const remains = { summary: await summarize(tree), outline: await storeOutline(tree) }
    dropTree()
    let received = await load(stored, later)
    let own = undefined as Tree | undefined
    const readAgain = async (): Promise<Tree> => {
      freeTree(received.tree, system)
      return (own = (await read()).state.tree)
    }
    await keepFiles(zxid, { tree: received.tree, freed: { ...remains, readAgain } })
    if (own !== undefined) {
      freeTree(own, system)
      received = await load(stored, later)
    }
    // The file lacks the later transactions, so it makes room for a complete one.
    if (later.length > 0) await removeFiles()
    await disk.run(install(await names(), zxid, later.length > 0 ? replica.save(received).body : receivedFile, sizes))
    await removeFiles()
    return received
  }

  return {
    begin,
    removeFiles,
    /** Replaces the server's files by the content of a task InstallSnapshot, and returns the new tree. */
    install: (own: OwnData, zxid: Zxid, content: unknown, later: readonly Txn[]): Promise<ReplayedTree> =>
      content instanceof StoredSnapshot ? installStored(own, zxid, content, later) : installTree(own, zxid, content as ReplayedTree),
  }
}
