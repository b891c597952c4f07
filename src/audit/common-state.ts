/** Compares the trees of several servers after the last transaction that they have in common. */
import * as Zxid from "../base/zxid.ts"
import { type FileReading, logsIn, snapshotsIn } from "../store/storage/directory.ts"
import { type ReplayedTree, treeReplica } from "../store/storage/replica.ts"
import { readSnapshotFile } from "../store/storage/snapshot-file.ts"
import { differencesOf } from "../store/tree/difference.ts"
import { fingerprintOf } from "./tree-fingerprint.ts"
import { causesOf, earliestOf } from "./causes.ts"
import type { Server } from "./data-folders.ts"
import { advance, type Difference, differenceOf } from "./snapshot-facts.ts"

/** A server that is not in the largest group of servers with equal trees. `server` and `other` are positions in `Facts.servers`. */
export type DifferentTree = {
  readonly server: number
  /** A server of the largest group. */
  readonly other: number
  /** The first tree is that of `other`, the second that of `server`. */
  readonly difference: Difference
  /** The earliest transaction that caused a difference between the trees; undefined if the cause of any difference is unknown. */
  readonly since: Zxid.Zxid | undefined
}

/** The comparison of the trees. The numbers are positions in `Facts.servers`. */
export type CommonState = {
  /** The transaction after which the trees differ. If they are equal, a transaction that all compared servers have reached. */
  readonly at: Zxid.Zxid
  readonly compared: readonly number[]
  /**
   * Servers that cannot be compared: either they lack the transaction `at`, or they have only newer snapshots, so the tree that they had after
   * `at` cannot be recovered.
   */
  readonly skipped: readonly number[]
  readonly different: readonly DifferentTree[]
}

/** True if the tree of a server was recovered from its logs alone. */
const hasAllLogs = ({ facts: { state, snapshots } }: Server): boolean =>
  state !== undefined && snapshots.every((one) => one.state !== "usable")

/** True if the tree that the server had after a transaction can be recovered from a usable snapshot, or from the logs alone. */
export const canRecover = (server: Server, at: Zxid.Zxid): boolean =>
  hasAllLogs(server) || server.facts.snapshots.some(({ state, reach }) => state === "usable" && Zxid.compare(reach, at) <= 0)

/** Recovers the tree that a server had after a transaction. */
export function* treeAt(server: Server, at: Zxid.Zxid): FileReading<ReplayedTree | undefined> {
  const { names, snapshots } = server.facts
  const replica = treeReplica()
  const logs = logsIn(names.log.names)
  if (hasAllLogs(server)) return (yield* advance(logs, replica, { state: replica.empty(), at: Zxid.zero }, at))?.state
  const base = snapshots.find(({ state, reach }) => state === "usable" && Zxid.compare(reach, at) <= 0)
  const name = snapshotsIn(names.data.names).find((one) => one.name === base?.name)
  if (name === undefined) return undefined
  const read = yield* readSnapshotFile(name, replica.load)
  if (read._tag === "Unusable") return undefined
  if (read.digest !== undefined) replica.expect(read.state, read.digest)
  return (yield* advance(logs, replica, { state: read.state, at: name.zxid }, at))?.state
}

/** A server, and its position in `Facts.servers`. */
type ComparedServer = { readonly server: Server; readonly position: number }

/** The last transaction that two servers, given by their positions, have in common. */
export type Shared = (one: number, other: number) => Zxid.Zxid

/** Servers whose trees can be compared after the transaction `at`. */
type Comparable = { readonly at: Zxid.Zxid; readonly servers: readonly ComparedServer[] }

/** The servers that the groups compare with a server, directly or through other servers. */
const linkedWith = (server: ComparedServer, groups: readonly Comparable[]): ReadonlySet<ComparedServer> => {
  const linked = new Set([server])
  for (const one of linked) for (const { servers } of groups) if (servers.includes(one)) for (const other of servers) linked.add(other)
  return linked
}

/**
 * Finds the groups of servers to compare, each after the last transaction for which this is possible. The first group is the largest one.
 * It does not contain a server that is far behind if the others have only newer snapshots. If it contains such a server, a second group can
 * compare the others after a newer transaction. Further groups link the remaining servers, for example through the only old snapshot.
 */
const groupsOf = (servers: readonly ComparedServer[], shared: Shared): readonly Comparable[] => {
  const groups = servers
    .flatMap((one) =>
      servers.map((other): Comparable => {
        const at = shared(one.position, other.position)
        const isIn = ({ server, position }: ComparedServer): boolean =>
          Zxid.compare(shared(one.position, position), at) >= 0 && canRecover(server, at)
        return { at, servers: servers.filter(isIn) }
      }),
    )
    .filter((group) => group.servers.length > 1 && !Zxid.equal(group.at, Zxid.zero))
  const largest = groups.toSorted((a, b) => b.servers.length - a.servers.length || Zxid.compare(b.at, a.at))[0]
  const newestFirst = groups.toSorted((a, b) => Zxid.compare(b.at, a.at) || b.servers.length - a.servers.length)
  const [newest] = newestFirst
  if (largest === undefined || newest === undefined) return []
  // Equal trees stay equal if the same transactions are applied to them. So a second comparison is useful only if a server has a newer
  // snapshot.
  const isLater = newest.servers.some(({ server }) =>
    server.facts.snapshots.some(({ state, label }) => state === "usable" && Zxid.compare(label, largest.at) > 0),
  )
  const chosen = isLater && newest !== largest ? [largest, newest] : [largest]
  for (const group of newestFirst) {
    const sizeOf = (one: ComparedServer): number => linkedWith(one, chosen).size
    // In a tie, the first server counts as right, so it must be the one that agrees with the most others.
    const ordered = group.servers.toSorted((a, b) => sizeOf(b) - sizeOf(a))
    const linked = linkedWith(ordered[0]!, chosen)
    if (ordered.some((one) => !linked.has(one))) chosen.push({ at: group.at, servers: ordered })
  }
  return chosen
}

/** The fingerprint of a server's tree after a transaction; undefined if the tree cannot be recovered. */
const fingerprintAt = async ({ server }: ComparedServer, at: Zxid.Zxid): Promise<string | undefined> => {
  const { state } = server.facts
  if (state !== undefined && Zxid.equal(state.last, at)) return state.fingerprint
  const found = await server.source.read(treeAt(server, at))
  return found === undefined ? undefined : fingerprintOf(found.tree)
}

/** Compares the trees of two servers node by node. */
const compareTrees = async (one: ComparedServer, other: ComparedServer, at: Zxid.Zxid): Promise<readonly DifferentTree[]> => {
  const expected = await other.server.source.read(treeAt(other.server, at))
  const found = await one.server.source.read(treeAt(one.server, at))
  const difference = expected === undefined || found === undefined ? undefined : differenceOf(expected, found)
  if (expected === undefined || found === undefined || difference === undefined) return []
  const causes = await causesOf(
    [...differencesOf(expected.tree, found.tree)],
    { tree: expected.tree, at, source: other.server.source },
    { tree: found.tree, at, source: one.server.source },
  )
  return [{ server: one.position, other: other.position, difference, since: earliestOf(causes.values()) }]
}

/** Finds the servers of a group whose trees differ from those of most others. */
const differencesIn = async ({ at, servers }: Comparable): Promise<readonly DifferentTree[]> => {
  const groups = new Map<string, ComparedServer[]>()
  for (const one of servers) {
    const fingerprint = await fingerprintAt(one, at)
    if (fingerprint !== undefined) groups.set(fingerprint, [...(groups.get(fingerprint) ?? []), one])
  }
  const [largest = [], ...others] = [...groups.values()].sort((a, b) => b.length - a.length)
  const different: DifferentTree[] = []
  for (const one of others.flat()) if (largest[0] !== undefined) different.push(...(await compareTrees(one, largest[0], at)))
  return different
}

/**
 * Compares the trees after the last transaction that the servers have in common. Skips servers that cannot be compared. At most two trees are
 * in memory.
 */
export const compareStates = async (servers: readonly Server[], shared: Shared): Promise<CommonState | undefined> => {
  const readable = servers.map((server, position) => ({ server, position })).filter(({ server }) => server.facts.state !== undefined)
  // A new server without transactions has nothing to compare.
  const groups = groupsOf(
    readable.filter(({ position }) => !Zxid.equal(shared(position, position), Zxid.zero)),
    shared,
  )
  const first = groups[0]?.servers[0]
  if (first === undefined) return undefined
  const linked = linkedWith(first, groups)
  const compared = readable.filter((one) => linked.has(one)).map(({ position }) => position)
  const skipped = readable.filter((one) => !linked.has(one)).map(({ position }) => position)
  for (const group of groups) {
    const different = await differencesIn(group)
    if (different.length > 0) return { at: group.at, compared, skipped, different }
  }
  const reached = groups.filter((group) => group.servers.some((one) => linked.has(one))).map(({ at }) => at)
  return { at: reached.toSorted(Zxid.compare)[0]!, compared, skipped, different: [] }
}
