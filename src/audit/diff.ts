/** `zoocheck audit diff`: compares two trees, and names the transactions that caused their differences. */
import { existsSync, realpathSync } from "node:fs"
import { type Verdict, verdictOf } from "../base/verdict.ts"
import { counted } from "../base/plural.ts"
import * as Zxid from "../base/zxid.ts"
import { maskedAcl } from "../request/prepare/access.ts"
import { logsIn, snapshotsIn } from "../store/storage/directory.ts"
import { recordsIn } from "../store/storage/log-record.ts"
import { clientStat, nodeCount, type Znode, znodeAt } from "../store/tree/content.ts"
import {
  type AclComparison,
  differencesOf,
  isEqualAcl,
  type NodeDifference,
  type NodeField,
  sessionDifferences,
} from "../store/tree/difference.ts"
import { formatAddress } from "../wire/address.ts"
import { type Cause, causesOf, earliestOf } from "./causes.ts"
import { laterSnapshotCount, mayLackLogs, nameLogFolder, type Source } from "./data-folders.ts"
import { checkLogPaths, realFolder, refuseSharedLogs } from "./find-servers.ts"
import { findTree, type FoundTree, isEnsemble, isServer, type TreeOptions } from "./found-tree.ts"
import { namedServers, refuseAliases } from "./named-servers.ts"
import { NotAudited } from "./not-audited.ts"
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
  /** `holds` for equal trees, `violated` for different ones, and `undecided` if only `hidden` or `unknownAcls` can differ. */
  readonly verdict: Verdict
  readonly first: Side
  readonly second: Side
  readonly differences: readonly SubtreeDifference[]
  /** The number of nodes that differ. */
  readonly nodes: number
  /** Sessions that only one of the trees has, or that have different timeouts in the two trees. */
  readonly sessions: readonly string[]
  /** Paths that were not compared, because the client has no permission to read them. */
  readonly hidden: readonly string[]
  /** Paths whose access control lists were not compared, because a snapshot uses a list without defining it. */
  readonly unknownAcls: readonly string[]
  readonly summary: string
}

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf("/")) || "/"

/** The fields of a parent that change whenever a child is created or deleted. */
const childFields: ReadonlySet<NodeField> = new Set(["pzxid", "cversion", "children"])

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
  readonly unknownAcls?: readonly string[]
  readonly nodes: readonly NodeDifference[]
  readonly causes: ReadonlyMap<string, Cause | null>
}

/** Creates the report of a comparison. */
export const diffReportOf = (first: Side, second: Side, { nodes, causes, sessions, hidden, unknownAcls = [] }: Differences): DiffReport => {
  const differences = grouped(nodes).map(({ path, kind, fields, below }): SubtreeDifference => ({
    path,
    kind: kind === "removed" ? "only first" : kind === "added" ? "only second" : kind,
    fields,
    below,
    cause: causes.get(path) ?? null,
  }))
  const earliest = earliestOf(causes.values())
  const since = earliest === undefined ? "" : `, since ${Zxid.format(earliest)}`
  const gaps = [...hidden, ...unknownAcls]
  const verdict = verdictOf({ violations: nodes.length + sessions.length, gaps })
  return {
    version: 1,
    verdict,
    first,
    second,
    differences,
    nodes: nodes.length,
    sessions,
    hidden,
    unknownAcls,
    summary: {
      holds: "The trees are equal.",
      violated: `The trees differ in ${counted(nodes.length, "node")} and ${counted(sessions.length, "session")}${since}.`,
      undecided: `Undecided: the readable nodes are equal, but ${counted(gaps.length, "path")} could not be compared.`,
    }[verdict],
  }
}

/** Compares access control lists from a client and from files. A client without ADMIN permission gets `user:x` instead of a password hash. */
export const isSameToClients: AclComparison = (one, other) =>
  isEqualAcl(one, other) || isEqualAcl(maskedAcl(one), other) || isEqualAcl(one, maskedAcl(other))

/** True if a server can report this ephemeralOwner for a node: the stored one, or 0 for a container or TTL node. */
export const isOwnerOf = (node: Znode, reported: bigint): boolean =>
  reported === node.stat.ephemeralOwner || reported === clientStat(node).ephemeralOwner

/** True if `live` is a running ensemble that reports the ephemeralOwner that the node has in `other`. */
const reportsOwner = (live: FoundTree, other: FoundTree, path: string): boolean => {
  const [reported, node] = [znodeAt(live.tree, path), znodeAt(other.tree, path)]
  return live.isLive && reported !== undefined && node !== undefined && isOwnerOf(node, reported.stat.ephemeralOwner)
}

/** Compares two trees. */
export const compareFound = async (first: FoundTree, second: FoundTree): Promise<DiffReport> => {
  const isLive = first.isLive || second.isLive
  const unreadable = [...first.hidden, ...second.hidden]
  const hidden = [...new Set([...unreadable, ...(first.masked ?? []), ...(second.masked ?? [])])]
  const isHidden = (path: string): boolean => unreadable.some((one) => path === one || path.startsWith(`${one}/`))
  const unknownAcls: string[] = []
  const options = { isSameList: isLive ? isSameToClients : isEqualAcl, onUnknownAcl: (path: string) => void unknownAcls.push(path) }
  const nodes = [...differencesOf(first.tree, second.tree, options)].flatMap((node): readonly NodeDifference[] => {
    const fields = node.fields.filter(
      (field) => field !== "ephemeralOwner" || !(reportsOwner(first, second, node.path) || reportsOwner(second, first, node.path)),
    )
    return isHidden(node.path) || (node.kind === "changed" && fields.length === 0) ? [] : [{ ...node, fields }]
  })
  const sessions = isLive ? [] : sessionDifferences(first.tree, second.tree).map(sessionText)
  const side = ({ name, tree, at }: FoundTree): Side => ({ name, at: Zxid.format(at), nodes: nodeCount(tree) })
  return diffReportOf(side(first), side(second), { nodes, causes: await causesOf(nodes, first, second), sessions, hidden, unknownAcls })
}

export type DiffOptions = {
  /** Compares data directories as they were after this transaction. By default, after the last transaction of each directory. */
  readonly at?: Zxid.Zxid
  /** The dataLogDir of each compared data directory, in their order. By default, the data directories also contain the logs. */
  readonly logPaths?: readonly string[]
  /** Called often, with a description of the current step. */
  readonly progress?: (step: string) => void
}

/** @throws NotAudited if a directory has no logs, although they may contain a part of its tree after `at` */
const checkLogs = (source: Source, all: readonly Source[], at: Zxid.Zxid | undefined): void => {
  const { data, log } = source.list()
  const labels = snapshotsIn(data.names).map(({ zxid }) => zxid)
  if (logsIn(log.names).length > 0 || (at !== undefined && labels.some((label) => Zxid.equal(label, at)))) return
  if (recordsIn(data.names).length > 0 || laterSnapshotCount(data.names) > 1 || mayLackLogs(source, all))
    throw new NotAudited(
      `${source.name}: there are no logs, so the tree may lack transactions. ${nameLogFolder} Otherwise name the zoo.cfg or a snapshot instead of the directory.`,
    )
}

const resolveWithinMs = 10_000

/** @throws NotAudited if a server can answer for both connect strings, so that its tree would be compared with itself */
const refuseSharedServers = async (first: string, second: string): Promise<void> => {
  const [one, other] = [namedServers(first), namedServers(second)]
  if (one.chroot === other.chroot) await refuseAliases([...one.servers, ...other.servers], resolveWithinMs)
}

/** The data directory or the snapshot of a tree. */
const placeOf = ({ name, source }: FoundTree): string =>
  source === undefined ? (existsSync(name) ? realpathSync(name) : name) : realFolder(source, "data")

/** Splits a connect string into one for each server, because a session reads only one server. Other targets stay as they are. */
const eachServer = (target: string): readonly string[] => {
  if (!isEnsemble(target)) return [target]
  const { servers, chroot } = namedServers(target)
  return servers.length === 1 ? [target] : servers.map((server) => `${formatAddress(server)}${chroot}`)
}

/**
 * Compares the trees of two data directories, snapshots or running ensembles. Reads every server of a connect string, and reports the first
 * one that differs.
 * @throws NotAudited if a tree cannot be read
 */
export const auditDiff = async (first: string, second: string, { at, logPaths = [], progress }: DiffOptions = {}): Promise<DiffReport> => {
  const servers = [first, second].filter(isServer)
  checkLogPaths(servers, logPaths)
  if (isEnsemble(first) && isEnsemble(second)) await refuseSharedServers(first, second)
  const optionsFor = (target: string, index: number): TreeOptions => ({
    at,
    logPath: isServer(target) ? logPaths[index] : undefined,
    progress,
  })
  const [[one = first, ...moreFirst], [other = second, ...moreSecond]] = [eachServer(first), eachServer(second)]
  const trees = [await findTree(one, optionsFor(first, 0)), await findTree(other, optionsFor(second, servers.length - 1))] as const
  const sources = trees.flatMap(({ source }) => source ?? [])
  if (at !== undefined && sources.length === 0)
    throw new NotAudited("--at needs a data directory or a zoo.cfg, whose logs lead to that tree")
  if (placeOf(trees[0]) === placeOf(trees[1])) throw new NotAudited(`${first} and ${second} name the same data: name two different trees`)
  refuseSharedLogs(sources)
  for (const source of sources) checkLogs(source, sources, at)

  let report = await compareFound(...trees)
  for (const server of [...moreFirst, ...moreSecond]) {
    if (report.verdict === "violated") break
    const tree = await findTree(server, { progress })
    const next = await (moreFirst.includes(server) ? compareFound(tree, trees[1]) : compareFound(trees[0], tree))
    if (next.verdict !== "holds") report = next
  }
  return report.verdict === "holds"
    ? { ...report, first: { ...report.first, name: first }, second: { ...report.second, name: second } }
    : report
}
