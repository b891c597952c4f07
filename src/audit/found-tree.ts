/** Reads a tree for a comparison: from a data directory, a snapshot or a running ensemble. */
import { statSync } from "node:fs"
import { basename, dirname } from "node:path"
import * as Zxid from "../base/zxid.ts"
import { readInParts } from "../server/disk/file-reading.ts"
import { nodeSystem } from "../server/system/system.ts"
import {
  type FileNames,
  type FileReading,
  type LogName,
  logsIn,
  refusalText,
  type SnapshotName,
  snapshotsIn,
} from "../store/storage/directory.ts"
import { discardedSnapshot } from "../store/storage/loss.ts"
import { recovery } from "../store/storage/recovery.ts"
import { newestBase } from "../store/storage/recovery-base.ts"
import { recoveryRules } from "../store/storage/recovery-rules.ts"
import { treeReplica } from "../store/storage/replica.ts"
import { readSnapshotFile } from "../store/storage/snapshot-file.ts"
import { newestZxid } from "../store/tree/difference.ts"
import type { Tree } from "../store/tree/tree.ts"
import type { Source } from "./data-folders.ts"
import { findServer } from "./find-servers.ts"
import { readLiveTree } from "./live-tree.ts"
import { NotAudited } from "./not-audited.ts"
import { advance } from "./snapshot-facts.ts"

/** A tree, and the files with the transactions that created it. */
export type FoundTree = {
  readonly name: string
  readonly tree: Tree
  /** The last transaction in the tree. For a single snapshot, the zxid in its name. */
  readonly at: Zxid.Zxid
  /** Undefined for a running ensemble, and for a single snapshot. */
  readonly source: Source | undefined
  /**
   * True if a client has read the tree from a running ensemble. Clients can read neither the sessions nor the ephemeralOwner of containers
   * and TTL nodes.
   */
  readonly isLive: boolean
  /** Paths that the client has no permission to read. */
  readonly hidden: readonly string[]
  /** Paths whose ACLs a running ensemble has reported without their password hashes. */
  readonly masked?: readonly string[]
}

type TreeAt = Pick<FoundTree, "tree" | "at">

/** True if no transaction is missing before the first one in the logs. They then lead to the tree without a snapshot. */
function* areComplete(logs: readonly LogName[]): FileReading<boolean> {
  return (yield* newestBase({ snapshots: [], logs, replica: treeReplica(), rules: recoveryRules, window: 0 }))._tag === "Replayed"
}

/**
 * Recovers a server's tree as it was after the transaction `at`, from the newest usable snapshot without later changes. If there is none,
 * recovers the tree from the logs alone.
 */
function* stateAt(snapshots: readonly SnapshotName[], logs: readonly LogName[], at: Zxid.Zxid): FileReading<TreeAt | undefined> {
  const replica = treeReplica()
  for (const name of snapshots) {
    if (Zxid.compare(name.zxid, at) > 0) continue
    const read = yield* readSnapshotFile(name, replica.load)
    if (read._tag === "Unusable" || Zxid.compare(read.digest?.zxid ?? newestZxid(read.state.tree), at) > 0) continue
    if (read.digest !== undefined) replica.expect(read.state, read.digest)
    const found = yield* advance(logs, replica, { state: read.state, at: name.zxid }, at)
    if (found !== undefined) return { tree: found.state.tree, at }
  }
  const earlier = logs.filter(({ zxid }) => Zxid.compare(zxid, at) <= 0)
  if (earlier.length === 0 || !(yield* areComplete(earlier))) return undefined
  const found = yield* advance(earlier, replica, { state: replica.empty(), at: Zxid.zero }, at)
  return found && { tree: found.state.tree, at }
}

/** Recovers the tree with which a server would start. Returns a text with the reason if the server would refuse to start. */
function* lastState(names: FileNames): FileReading<TreeAt | string> {
  const found = yield* recovery(names, treeReplica(), { window: 0, alone: false, rules: recoveryRules })
  return found._tag === "Refused" ? refusalText(found) : { tree: found.state.tree, at: found.last }
}

const inDirectory = async (path: string, { at, logPath, progress }: TreeOptions): Promise<FoundTree> => {
  const { source } = findServer(path, logPath, progress)
  const names = source.list()
  const found =
    at === undefined
      ? await source.read(lastState(names))
      : ((await source.read(stateAt(snapshotsIn(names.data.names), logsIn(names.log.names), at))) ??
        `the tree after ${Zxid.format(at)} cannot be recovered from these snapshots and logs`)
  if (typeof found === "string") throw new NotAudited(`${path}: ${found}`)
  return { name: path, ...found, source, isLive: false, hidden: [] }
}

const inSnapshot = async (path: string): Promise<FoundTree> => {
  const folder = dirname(path)
  const name = snapshotsIn([basename(path)])[0] ?? discardedSnapshot(basename(path))
  if (name === undefined)
    throw new NotAudited(`${path}: the name of a snapshot is snapshot.<zxid>, with .gz or .snappy if it is compressed`)
  const read = await readInParts({ data: folder, log: folder }, readSnapshotFile(name, treeReplica().load), { system: nodeSystem })
  if (read._tag === "Unusable") throw new NotAudited(`${path}: ${read.what}`)
  return { name: path, tree: read.state.tree, at: name.zxid, source: undefined, isLive: false, hidden: [] }
}

const kindOf = (path: string): "folder" | "file" | undefined => {
  const stat = statSync(path, { throwIfNoEntry: false })
  return stat?.isDirectory() === true ? "folder" : stat === undefined ? undefined : "file"
}

const isSnapshot = (path: string): boolean => kindOf(path) === "file" && /^(?:discarded-)?snapshot/.test(basename(path))

/** True for the path of a data directory or a zoo.cfg. */
export const isServer = (target: string): boolean => kindOf(target) !== undefined && !isSnapshot(target)

/** True for a connect string. */
export const isEnsemble = (target: string): boolean => kindOf(target) === undefined && /:\d+/.test(target)

export type TreeOptions = {
  /** Recovers the tree of a data directory as it was after this transaction. By default, after the last transaction in the directory. */
  readonly at?: Zxid.Zxid | undefined
  /** The dataLogDir, if it differs from dataDir. */
  readonly logPath?: string | undefined
  /** Called often, with a description of the current step. */
  readonly progress?: ((step: string) => void) | undefined
}

/**
 * Reads a tree. `target` is the path of a data directory, a zoo.cfg or a snapshot, or a connect string such as `zk1:2181,zk2:2181`.
 * @throws NotAudited if the tree cannot be read
 */
export const findTree = async (target: string, options: TreeOptions = {}): Promise<FoundTree> => {
  if (isEnsemble(target)) {
    options.progress?.(`reading ${target}`)
    const { tree, ...unread } = await readLiveTree(target)
    return { name: target, tree, at: newestZxid(tree), source: undefined, isLive: true, ...unread }
  }
  if (isSnapshot(target)) return inSnapshot(target)
  return inDirectory(target, options)
}
