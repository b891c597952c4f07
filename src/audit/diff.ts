/** `zoocheck audit diff`: compares two trees, and names the transactions that caused their differences. */
import { statSync } from "node:fs"
import { basename, dirname } from "node:path"
import * as Zxid from "../base/zxid.ts"
import { maskedAcl } from "../store/prepare/access.ts"
import { readInParts } from "../server/disk/file-reading.ts"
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
import { nodeCount } from "../store/tree/content.ts"
import {
  type AclComparison,
  differencesOf,
  isEqualAcl,
  newestZxid,
  type NodeDifference,
  type NodeField,
  sessionDifferences,
} from "../store/tree/difference.ts"
import type { Tree } from "../store/tree/tree.ts"
import { type Cause, causesOf, earliestOf } from "./causes.ts"
import { checkLogPaths, findServer, type Source } from "./data-folders.ts"
import { readLiveTree } from "./live-tree.ts"
import { NotAudited } from "./not-audited.ts"
import { counted } from "./rule.ts"
import { advance } from "./snapshot-facts.ts"
import { sessionText } from "./transactions.ts"

/** The difference of a node and of the nodes below it. */
export type SubtreeDifference = {
  readonly path: string
  readonly kind: "only first" | "only second" | "changed"
  readonly fields: readonly NodeField[]
  /** The number of nodes below this one that differ in the same way. */
  readonly below: number
  /** Null if the cause is unknown, for example because the logs with a deletion are missing. */
  readonly cause: Cause | null
}

/** One of the compared trees. */
type Side = { readonly name: string; readonly at: string; readonly nodes: number }

/** The comparison of two trees: the format of `--json`. */
export type DiffReport = {
  readonly version: 1
  readonly first: Side
  readonly second: Side
  readonly differences: readonly SubtreeDifference[]
  /** The number of nodes that differ. */
  readonly nodes: number
  /** Sessions that only one of the trees has, or that have different timeouts in the two trees. */
  readonly sessions: readonly string[]
  /** Paths that were not compared, because the client has no permission to read them. */
  readonly hidden: readonly string[]
  readonly summary: string
}

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf("/")) || "/"

/** The fields of a parent that change whenever a child is created or deleted. */
const childFields: ReadonlySet<NodeField> = new Set(["pzxid", "cversion"])

/**
 * Combines the nodes of a subtree that only one tree has into one difference. Omits parents that differ only because a child was created or
 * deleted.
 */
const grouped = (nodes: readonly NodeDifference[]): readonly (NodeDifference & { readonly below: number })[] => {
  const byPath = new Map(nodes.map((node) => [node.path, node]))
  const below = new Map<string, number>()
  const parents = new Set(nodes.filter(({ kind }) => kind !== "changed").map(({ path }) => parentOf(path)))
  const tops: NodeDifference[] = []
  for (const node of nodes) {
    if (node.kind === "changed" && parents.has(node.path) && node.fields.every((field) => childFields.has(field))) continue
    let top = node
    while (node.kind !== "changed") {
      const parent = byPath.get(parentOf(top.path))
      if (parent?.kind !== node.kind || parent === top) break
      top = parent
    }
    if (top === node) tops.push(node)
    else below.set(top.path, (below.get(top.path) ?? 0) + 1)
  }
  return tops.sort((a, b) => (a.path < b.path ? -1 : 1)).map((node) => ({ ...node, below: below.get(node.path) ?? 0 }))
}

/** The differences between two trees. The keys of `causes` are paths. */
type Differences = Pick<DiffReport, "sessions" | "hidden"> & {
  readonly nodes: readonly NodeDifference[]
  readonly causes: ReadonlyMap<string, Cause | null>
}

/** Creates the report of a comparison. */
export const diffReportOf = (first: Side, second: Side, { nodes, causes, sessions, hidden }: Differences): DiffReport => {
  const differences = grouped(nodes).map(({ path, kind, fields, below }): SubtreeDifference => ({
    path,
    kind: kind === "removed" ? "only first" : kind === "added" ? "only second" : kind,
    fields,
    below,
    cause: causes.get(path) ?? null,
  }))
  const earliest = earliestOf(causes.values())
  const since = earliest === undefined ? "" : `, since ${Zxid.format(earliest)}`
  return {
    version: 1,
    first,
    second,
    differences,
    nodes: nodes.length,
    sessions,
    hidden,
    summary:
      nodes.length + sessions.length === 0
        ? "The trees are equal."
        : `The trees differ in ${counted(nodes.length, "node")} and ${counted(sessions.length, "session")}${since}.`,
  }
}

/** Compares access control lists from a client and from files. A client without ADMIN permission gets `user:x` instead of a password hash. */
export const isSameToClients: AclComparison = (one, other) =>
  isEqualAcl(one, other) || isEqualAcl(maskedAcl(one), other) || isEqualAcl(one, maskedAcl(other))

/** Compares two trees. */
export const compareFound = async (first: FoundTree, second: FoundTree): Promise<DiffReport> => {
  const isLive = first.isLive || second.isLive
  const hidden = [...first.hidden, ...second.hidden]
  const isHidden = (path: string): boolean => hidden.some((one) => path === one || path.startsWith(`${one}/`))
  const nodes = [...differencesOf(first.tree, second.tree, isLive ? isSameToClients : isEqualAcl)].flatMap(
    (node): readonly NodeDifference[] => {
      const fields = isLive ? node.fields.filter((field) => field !== "ephemeralOwner") : node.fields
      return isHidden(node.path) || (node.kind === "changed" && fields.length === 0) ? [] : [{ ...node, fields }]
    },
  )
  const sessions = isLive ? [] : sessionDifferences(first.tree, second.tree).map(sessionText)
  const side = ({ name, tree, at }: FoundTree): Side => ({ name, at: Zxid.format(at), nodes: nodeCount(tree) })
  return diffReportOf(side(first), side(second), { nodes, causes: await causesOf(nodes, first, second), sessions, hidden })
}

export type DiffOptions = {
  /** Compares data directories as they were after this transaction. By default, after the last transaction of each directory. */
  readonly at?: Zxid.Zxid
  /** The dataLogDir of each compared data directory, in their order. By default, the data directories also contain the logs. */
  readonly logPaths?: readonly string[]
  /** Called often, with a description of the current step. */
  readonly progress?: (step: string) => void
}

/**
 * Compares the trees of two data directories, snapshots or running ensembles.
 * @throws NotAudited if a tree cannot be read
 */
export const auditDiff = async (first: string, second: string, { at, logPaths = [], progress }: DiffOptions = {}): Promise<DiffReport> => {
  const servers = [first, second].filter(isServer)
  checkLogPaths(servers, logPaths)
  const optionsFor = (target: string, index: number): TreeOptions => ({
    at,
    logPath: isServer(target) ? logPaths[index] : undefined,
    progress,
  })
  return compareFound(await findTree(first, optionsFor(first, 0)), await findTree(second, optionsFor(second, servers.length - 1)))
}

// Reads a tree for a comparison: from a data directory, a snapshot or a running ensemble.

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
  const read = await readInParts({ data: folder, log: folder }, readSnapshotFile(name, treeReplica().load))
  if (read._tag === "Unusable") throw new NotAudited(`${path}: ${read.what}`)
  return { name: path, tree: read.state.tree, at: name.zxid, source: undefined, isLive: false, hidden: [] }
}

const kindOf = (path: string): "folder" | "file" | undefined => {
  const stat = statSync(path, { throwIfNoEntry: false })
  return stat?.isDirectory() === true ? "folder" : stat === undefined ? undefined : "file"
}

const isSnapshot = (path: string): boolean => kindOf(path) === "file" && /^(?:discarded-)?snapshot/.test(basename(path))

/** True for the path of a data directory or a zoo.cfg. */
const isServer = (target: string): boolean => kindOf(target) !== undefined && !isSnapshot(target)

type TreeOptions = {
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
  if (kindOf(target) === undefined && /:\d+/.test(target)) {
    options.progress?.(`reading ${target}`)
    const { tree, hidden } = await readLiveTree(target)
    return { name: target, tree, at: newestZxid(tree), source: undefined, isLive: true, hidden }
  }
  if (isSnapshot(target)) return inSnapshot(target)
  return inDirectory(target, options)
}
