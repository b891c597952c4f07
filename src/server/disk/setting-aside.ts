/**
 * Keeps a server's files before its leader truncates or replaces its history. They get second names, which no recovery reads and no purge
 * removes. The original files stay untouched until these names are durable, so a crash at any step loses nothing.
 *
 * - `discarded-*`: the server loses more than an uncommitted tail. It also saves its tree, and only an operator deletes these files.
 * - `replaced-*`: nothing shows such a loss, but nothing excludes it either. Only the files of the last synchronization are kept, and
 *   only until the disk is full. A truncation keeps only what it removes.
 */
import { join } from "node:path"
import * as Zxid from "../../base/zxid.ts"
import { nextTurn } from "../../platform/batching.ts"
import { type FileNames, logName, logsAfter, logsIn, snapshotsIn } from "../../store/storage/directory.ts"
import { create, datasync, type FileName, inData, inLog, syncDirectory, unlink, writeAt, writePart } from "../../store/storage/file-step.ts"
import { headerBytes, linkOf, logHeader } from "../../store/storage/log-entry.ts"
import { discardedName, discardedPrefix, discardedSnapshot, replacedPrefix } from "../../store/storage/loss.ts"
import {
  compareWithPrefix,
  type Comparison,
  comparisonWith,
  outlineOf,
  type Pausing,
  reasonToKeep,
  type Summary,
  summaryOf,
} from "../../store/storage/lost-changes.ts"
import { saveAs } from "../../store/storage/snapshot-writing.ts"
import { lastUsed } from "../../store/storage/torn-tail.ts"
import type { LogTail, Removal } from "../../store/storage/truncation.ts"
import { digestOf, lastZxid } from "../../store/tree/apply.ts"
import { freeze } from "../../store/tree/snapshot.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { digestVersion } from "../../store/tree/txn.ts"
import type { System } from "../system/system.ts"
import { type Disk, type Folders, type FreeSpace, isFull } from "./file-steps.ts"
import type { FileWaits } from "./file-waits.ts"

/** The number of discarded trees that a server keeps. Later ones count as replaced, until an operator deletes some. */
const discardedTreesMax = 5

/** Files that were set aside. */
export type SetAside = {
  /** The reason why acknowledged writes may be lost, as a clause; undefined in an ordinary synchronization. */
  readonly why: string | undefined
  /** The path of the saved tree; undefined if the files are only kept until the next synchronization. */
  readonly tree: string | undefined
  /** The paths of the snapshots and logs, as a pattern for each folder. */
  readonly patterns: readonly string[]
  /** The zxid after which the files continue the server's remaining history; undefined if they contain a whole tree. */
  readonly after?: Zxid.Zxid
}

/** The lines for the server's log. */
export const linesFor = ({ why, tree, patterns, after }: SetAside): readonly (readonly ["INFO" | "WARN" | "ERROR", string])[] => {
  const content = after === undefined ? "the former snapshots and logs" : `the removed transactions after ${Zxid.format(after)}`
  const kept = `${content} are kept as ${patterns.join(" and ")}`
  const shortly = `${kept}, until the leader's data replaces them again`
  if (why === undefined) return [["INFO", shortly]]
  const lost = `acknowledged writes may be lost: ${why}`
  if (tree === undefined) return [["ERROR", `${lost}; ${shortly}; copy them now, and delete the files discarded-* that you no longer need`]]
  return [
    ["ERROR", `${lost}; its tree is saved in ${tree}, and the leader's data replaces it`],
    ["WARN", `${kept}; delete them and the saved tree when you no longer need them`],
  ]
}

export type KeeperOptions = {
  readonly system: System
  readonly folders: Folders
  readonly waits: FileWaits
  readonly disk: Disk
  readonly names: () => Promise<FileNames>
  readonly setAside?: (kept: SetAside) => void
}

const isReplaced = (name: string): boolean => name.startsWith(replacedPrefix)

/** Creates the function that removes the files which are only a precaution. `freed` gets their paths. */
export const spaceFreerOf = (
  { system, folders, waits, names }: Pick<KeeperOptions, "system" | "folders" | "waits" | "names">,
  freed?: (paths: readonly string[]) => void,
): FreeSpace => {
  const remove = async (): Promise<boolean> => {
    const files = await names()
    // Beyond this limit, the replaced files can be the only evidence of a real loss.
    if (files.data.names.filter(discardedSnapshot).length >= discardedTreesMax) return false
    const pathsIn = (folder: keyof Folders): string[] => files[folder].names.filter(isReplaced).map((name) => join(folders[folder], name))
    const paths = [...new Set([...pathsIn("data"), ...pathsIn("log")])]
    for (const path of paths) await waits.during("removal", path, system.files.promises.rm(path, { force: true }))
    if (paths.length > 0) freed?.(paths)
    return paths.length > 0
  }
  /** The log and a snapshot can run out of space together. */
  let removal: Promise<boolean> | undefined
  return async (file) => {
    // A set that is being written must not continue without its first files.
    if (file !== undefined && isReplaced(file.name)) return false
    removal ??= remove()
      // The caller then reports the full disk.
      .catch(() => false)
      .finally(() => {
        removal = undefined
      })
    return removal
  }
}

/** The data that a server is about to lose. The tree contains all logged transactions, except perhaps an uncommitted tail. */
type Present = {
  readonly tree: Tree
  readonly last: Zxid.Zxid
  /** The zxid of the last snapshot that the server has loaded or written. */
  readonly snapshot: Zxid.Zxid | undefined
  /** The epoch of the leader. */
  readonly epoch: number
}

/** The remains of the server's tree, if it was freed before the leader's tree was read. */
type FreedTree = {
  readonly summary: Summary
  readonly outline: AsyncIterable<Int32Array>
  /** Frees the leader's tree, and reads the server's own from its files. */
  readonly readAgain: () => Promise<Tree>
}

/** The leader's tree, or the plan of a truncation. */
export type Change = { readonly tree: Tree; readonly freed?: FreedTree } | Removal

export type Keeper = {
  /** Notes that the history up to this transaction is committed. */
  readonly committed: (zxid: Zxid.Zxid) => void
  /** Makes the next call of `keep` treat the history as lost, if the leader still has this epoch then. */
  readonly demand: (why: string, epoch: number) => void
  /** True if `demand` was called for this epoch. */
  readonly isDemanded: (epoch: number) => boolean
  readonly summarize: (tree: Tree) => Promise<Summary>
  /** Sets all snapshots and logs aside, before a snapshot of the same tree replaces them. */
  readonly keepAll: () => Promise<void>
  /** Sets the files aside, if necessary, before the history is truncated after `zxid`, or replaced by a tree. */
  readonly keep: (present: Present, zxid: Zxid.Zxid, change: Change) => Promise<void>
}

const lower = (one: Zxid.Zxid, other: Zxid.Zxid): Zxid.Zxid => (Zxid.compare(one, other) < 0 ? one : other)

/** The snapshots and logs that a truncation removes as a whole. */
const removedFiles = ({ steps }: Removal): readonly FileName[] =>
  steps
    .flatMap((step) => (step._tag === "Unlink" ? step.file : []))
    .filter(({ name }) => logsIn([name]).length + snapshotsIn([name]).length > 0)

/** Creates the keeper of a server. `restoredAtStart` is the end of the data that the server has found without valid epoch files. */
export const keeperOf = ({ system, folders, waits, disk, names, setAside }: KeeperOptions, restoredAtStart: Zxid.Zxid): Keeper => {
  const { promises } = system.files
  const sizes = system.sizes.store.storage
  const pathOf = ({ folder, name }: FileName): string => join(folders[folder], name)
  const distinct = folders.log === folders.data ? (["data"] as const) : (["data", "log"] as const)
  let [committed, restored] = [Zxid.zero, restoredAtStart]
  let demanded: { readonly why: string; readonly epoch: number } | undefined

  const inTurns = async <A>(work: Pausing<A>): Promise<A> => {
    for (let step = work.next(); ; step = work.next()) {
      if (step.done === true) return step.value
      await nextTurn(system.clock)
    }
  }

  const summarize = (tree: Tree): Promise<Summary> => inTurns(summaryOf(tree, sizes))

  const compare = async (tree: Tree, next: Tree, freed: FreedTree | undefined): Promise<Comparison> => {
    const comparison = comparisonWith(freed?.summary ?? (await summarize(tree)), next, sizes)
    for await (const part of freed?.outline ?? outlineOf(tree, sizes)) await inTurns(comparison.take(part))
    return inTurns(comparison.end())
  }

  /** Reads a file from `start` to `end`. Leaves out all parts but the last that are only zeros: most of a log is preallocated. */
  const readParts = async (
    file: FileName,
    start: number,
    end: number,
    visit: (offset: number, bytes: Uint8Array) => Promise<void>,
  ): Promise<void> => {
    const path = pathOf(file)
    const handle = await waits.during("read", path, promises.open(path, "r"))
    try {
      const size = Math.min(end, (await waits.during("stat", path, handle.stat())).size)
      const [part, zeros] = [Buffer.alloc(sizes.snapshotPartBytes), Buffer.alloc(sizes.snapshotPartBytes)]
      for (let offset = start; offset < size;) {
        const { bytesRead } = await waits.during("read", path, handle.read(part, 0, Math.min(part.length, size - offset), offset))
        if (bytesRead === 0) throw new Error(`${path} has become shorter while it was copied`)
        const isHole = offset + bytesRead < size && part.equals(zeros)
        if (!isHole) await visit(offset, part.subarray(0, bytesRead))
        offset += bytesRead
      }
    } finally {
      await handle.close()
    }
  }

  const copy = async (from: FileName, to: FileName): Promise<void> => {
    await disk.run([create(to)])
    await readParts(from, 0, Infinity, (offset, bytes) => disk.run(writePart(to, offset, bytes, sizes)))
    await disk.run([datasync(to)])
  }

  /** Copies the end of a log to a log of its own, without the preallocated space. */
  const copyTail = async (tail: LogTail, after: Zxid.Zxid): Promise<void> => {
    const to = inLog(replacedPrefix + logName(tail.first))
    await disk.run([create(to), writeAt(to, 0, logHeader(linkOf(after)))])
    await readParts(inLog(tail.name), tail.offset, tail.end, async (offset, bytes) => {
      const used = bytes.subarray(0, lastUsed(bytes) + 1)
      if (used.length > 0) await disk.run(writePart(to, headerBytes + offset - tail.offset, used, sizes))
    })
    await disk.run([datasync(to)])
  }

  /** Gives a file a second name, which takes neither time nor space. Some file systems have no hard links. */
  const link = (from: FileName, to: FileName): Promise<void> =>
    waits.during("linking", pathOf(from), promises.link(pathOf(from), pathOf(to))).catch(() => copy(from, to))

  /** Makes the new names durable, and returns their patterns. */
  const finish = async (prefix: string): Promise<string[]> => {
    await disk.run(distinct.map(syncDirectory))
    return distinct.map((folder) => pathOf({ folder, name: `${prefix}*` }))
  }

  /** Keeps the snapshots from `base` on, and their logs. The logs up to `cut` stay in use, and a truncation would also cut a link. */
  const keepAs = async (prefix: string, { data, log }: FileNames, base: Zxid.Zxid, cut: Zxid.Zxid | undefined): Promise<string[]> => {
    for (const { name, zxid } of snapshotsIn(data.names)) if (Zxid.compare(zxid, base) >= 0) await link(inData(name), inData(prefix + name))
    for (const { name, zxid } of logsAfter(base, logsIn(log.names)))
      await (cut !== undefined && Zxid.compare(zxid, cut) <= 0 ? copy : link)(inLog(name), inLog(prefix + name))
    return finish(prefix)
  }

  /** Keeps only what a truncation removes. The history up to `after` stays in the server's own files. */
  const keepRemoved = async (removal: Removal, after: Zxid.Zxid): Promise<string[]> => {
    for (const file of removedFiles(removal)) await link(file, { ...file, name: replacedPrefix + file.name })
    if (removal.tail !== undefined) await copyTail(removal.tail, after)
    return finish(replacedPrefix)
  }

  const removeAll = (isRemoved: (name: string) => boolean, files: FileNames): Promise<void> =>
    disk.run(
      distinct.flatMap((folder) => {
        const removal = files[folder].names.filter(isRemoved).map((name) => unlink({ folder, name }))
        return removal.length === 0 ? [] : [...removal, syncDirectory(folder)]
      }),
    )

  /** Saves a tree under an unused name, which it returns. */
  const saveTree = async (tree: Tree, { data, log }: FileNames): Promise<string> => {
    const frozen = freeze(tree, sizes.snapshotPartBytes)
    const name = discardedName([...data.names, ...log.names], frozen.zxid)
    try {
      await disk.run(saveAs(name, frozen, { zxid: frozen.zxid, version: digestVersion, value: digestOf(tree) }, sizes))
    } finally {
      frozen.return()
    }
    return name
  }

  const keep: Keeper["keep"] = async ({ tree, last, snapshot = Zxid.zero, epoch }, zxid, change) => {
    const [next, freed] = "tree" in change ? [change.tree, change.freed] : []
    const comparison = await (next === undefined ? inTurns(compareWithPrefix(tree, zxid, sizes)) : compare(tree, next, freed))
    const why = demanded?.epoch === epoch ? demanded.why : reasonToKeep(comparison, { last, committed, restored, epoch })
    demanded = undefined
    ;[committed, restored] = [lower(committed, zxid), next === undefined ? lower(restored, zxid) : Zxid.zero]
    // The comparison sees only the tree, which lacks a tail that was held back.
    const hasHeldTail = next === undefined && Zxid.compare(lastZxid(tree), last) < 0
    if (why === undefined && !comparison.mayLose && !hasHeldTail) return
    const files = await names()
    const cut = next === undefined ? zxid : undefined
    // The oldest trees stay, because the first loss is usually the one that matters.
    if (why !== undefined && files.data.names.filter(discardedSnapshot).length < discardedTreesMax) {
      const name = await saveTree((await freed?.readAgain()) ?? tree, files)
      const base = cut && snapshotsIn(files.data.names).find((one) => Zxid.compare(one.zxid, lower(cut, snapshot)) <= 0)
      const patterns = await keepAs(discardedPrefix(name), files, base?.zxid ?? Zxid.zero, cut)
      return setAside?.({ why, tree: pathOf(inData(name)), patterns })
    }
    await removeAll(isReplaced, files)
    try {
      const kept =
        why === undefined && "steps" in change
          ? { patterns: await keepRemoved(change, zxid), after: zxid }
          : { patterns: await keepAs(replacedPrefix, files, snapshot, cut) }
      setAside?.({ why, tree: undefined, ...kept })
    } catch (error) {
      // A precaution must not keep a server from its leader.
      if (why !== undefined || !isFull(error)) throw error
      await removeAll(isReplaced, await names())
    }
  }

  return {
    committed: (zxid) => {
      committed = zxid
    },
    demand: (why, epoch) => {
      demanded = { why, epoch }
    },
    isDemanded: (epoch) => demanded?.epoch === epoch,
    summarize,
    keepAll: async () => {
      const files = await names()
      await removeAll(isReplaced, files)
      setAside?.({ why: undefined, tree: undefined, patterns: await keepAs(replacedPrefix, files, Zxid.zero, undefined) })
    },
    keep,
  }
}
