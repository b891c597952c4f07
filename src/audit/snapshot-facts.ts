/** Reads the snapshots of a server. Compares each one with the tree that results from the previous snapshot and the logs after it. */
import * as Zxid from "../base/zxid.ts"
import { fileInput, type FileReading, type LogName, type SnapshotName, Unreadable } from "../store/storage/directory.ts"
import { inData } from "../store/storage/file-step.ts"
import { recoveryRules } from "../store/storage/recovery-rules.ts"
import { replay } from "../store/storage/replay.ts"
import { type ReplayedTree, type Replica, treeReplica } from "../store/storage/replica.ts"
import { readSnapshotFile } from "../store/storage/snapshot-file.ts"
import { RecentTxns } from "../store/storage/window.ts"
import { nodeCount } from "../store/tree/content.ts"
import { differencesOf, newestZxid, type NodeDifference, type NodeField, sessionDifferences } from "../store/tree/difference.ts"
import { type WrongUsage, wrongUsages } from "../store/tree/quota.ts"
import { nextBelow, pathTextAt } from "../store/tree/reading.ts"
import * as Row from "../store/tree/row.ts"
import type { Tree } from "../store/tree/tree.ts"

/** A node, and the length of its data. */
type NodeSize = { readonly path: string; readonly bytes: number }

/** The node with the most data. */
const largestNode = (tree: Tree): NodeSize => {
  const { rows } = tree.table
  let largest = tree.root
  for (let row = tree.root; row !== Row.none; row = nextBelow(rows, tree.root, row))
    if ((rows[row + Row.dataLength] as number) > (rows[largest + Row.dataLength] as number)) largest = row
  return { path: pathTextAt(tree, largest), bytes: Math.max(0, rows[largest + Row.dataLength] as number) }
}

/** The differences between two trees that should be equal. */
export type Difference = {
  /** The first `listedMax` nodes that differ. */
  readonly nodes: readonly NodeDifference[]
  /** The number of all nodes that differ. */
  readonly nodeCount: number
  /** The ids of the first `listedMax` sessions that differ. */
  readonly sessions: readonly string[]
  /** The number of all sessions that differ. */
  readonly sessionCount: number
}

/** One snapshot file. */
export type SnapshotFacts = {
  readonly name: string
  /** The zxid in the name of the file. */
  readonly label: Zxid.Zxid
  /** `incomplete`: the file ends too early, as after a crash during the write. */
  readonly state: "usable" | "incomplete" | "damaged" | "unreadable"
  /** The defect of an unusable snapshot, and its offset in the decompressed content. */
  readonly what: string | undefined
  readonly offset: number | undefined
  /**
   * True if Apache's servers try to load the file. They ignore an uncompressed file that does not end like a snapshot
   * (SnapStream.isValidSnapshot).
   */
  readonly isTried: boolean
  /**
   * The last transaction whose changes the snapshot can contain. It can be later than `label`, because the server applies transactions
   * while it writes a snapshot.
   */
  readonly reach: Zxid.Zxid
  readonly nodes: number
  /** The node with the most data; undefined for an unusable snapshot. */
  readonly largest: NodeSize | undefined
  /** Quotas whose stored usage is wrong. Empty if `reach` is later than `label`, because then the usage cannot be checked. */
  readonly wrongUsages: readonly WrongUsage[]
  /**
   * The differences from the tree that results from the previous snapshot and the logs. Undefined if there are none, or if no comparison
   * was possible.
   */
  readonly difference: Difference | undefined
}

const listedMax = 20

/** Compares two trees. Returns undefined if they are equal. A node that differs only in `ignored` fields counts as equal. */
export const differenceOf = (
  one: ReplayedTree,
  other: ReplayedTree,
  ignored: ReadonlySet<NodeField> = new Set(),
): Difference | undefined => {
  const nodes: NodeDifference[] = []
  let count = 0
  for (const node of differencesOf(one.tree, other.tree)) {
    if (node.kind === "changed" && node.fields.every((field) => ignored.has(field))) continue
    count += 1
    if (nodes.length < listedMax) nodes.push(node)
  }
  const sessions = sessionDifferences(one.tree, other.tree).map((id) => `0x${BigInt.asUintN(64, id).toString(16)}`)
  if (count + sessions.length === 0) return undefined
  return { nodes, nodeCount: count, sessions: sessions.slice(0, listedMax), sessionCount: sessions.length }
}

/** The last bytes of an uncompressed snapshot: the text "/" with its length. */
const ending = [0, 0, 0, 1, 0x2f] as const

/** Reads the size of an uncompressed snapshot. `isWhole` is true if the file has the last bytes of a snapshot. */
function* endOf({ name }: SnapshotName): FileReading<{ readonly bytes: number; readonly isWhole: boolean }> {
  const input = fileInput(inData(name))
  yield* input.load(0, ending.length)
  while (!input.isLast) yield* input.load(Math.max(0, input.bytes.length - ending.length), ending.length + 1)
  const { bytes } = input
  const isWhole = ending.every((byte, index) => byte === bytes[bytes.length - ending.length + index])
  return { bytes: input.offset + bytes.length, isWhole }
}

/** A tree, and the last transaction that was applied to it. */
type Position = { readonly state: ReplayedTree; readonly at: Zxid.Zxid }

/** Transactions after which the digest of the tree differs from the leader's digest: the first one, and their number. */
export type DigestFacts = { readonly first: Zxid.Zxid; readonly count: number }

/** All snapshots of a server. */
type SnapshotsFacts = {
  /** The newest first. */
  readonly snapshots: readonly SnapshotFacts[]
  /** Wrong digests before the newest snapshot. */
  readonly digests: readonly DigestFacts[]
}

/** Applies the logs to a tree up to a transaction. Returns undefined if transactions are missing or unreadable. */
export function* advance(
  logs: readonly LogName[],
  replica: Replica<ReplayedTree>,
  { state, at }: Position,
  until: Zxid.Zxid,
): FileReading<Position | undefined> {
  if (Zxid.compare(at, until) >= 0) return { state, at }
  const replayed = yield* replay({ logs, replica, rules: recoveryRules, recent: new RecentTxns(0), until }, state, at)
  if (replayed._tag === "Refused") return undefined
  // No transaction has a zxid with counter 0, so the tree does not change at such a zxid.
  const isThere = Zxid.equal(replayed.last, until) || Zxid.isMarker(until)
  return isThere ? { state, at: until } : undefined
}

const wrongDigests = (position: Position | undefined): readonly DigestFacts[] => {
  const { count, first } = position?.state.differing ?? { count: 0, first: undefined }
  return first === undefined ? [] : [{ first, count }]
}

/** Reads one snapshot, and applies the logs up to `reach`: the snapshot may lack some of the changes up to `reach`. */
function* readSnapshot(
  name: SnapshotName,
  logs: readonly LogName[],
  replica: Replica<ReplayedTree>,
): FileReading<{
  readonly facts: SnapshotFacts
  readonly position: Position | undefined
  /** True if the snapshot does not store `reach`, as before ZooKeeper 3.6. Then `reach` is the newest zxid of its nodes. */
  readonly isReachEstimated: boolean
}> {
  const none = {
    name: name.name,
    label: name.zxid,
    reach: name.zxid,
    nodes: 0,
    largest: undefined,
    wrongUsages: [],
    difference: undefined,
    isTried: true,
  }
  const unusable = (facts: Pick<SnapshotFacts, "state" | "what" | "offset"> & Partial<SnapshotFacts>) => ({
    facts: { ...none, ...facts },
    position: undefined,
    isReachEstimated: false,
  })
  let usages: readonly WrongUsage[] = []
  const { load } = treeReplica({ inspect: (tree) => (usages = wrongUsages(tree)) })
  const read = yield* readSnapshotFile(name, load)
  if (read._tag === "Unusable") {
    const { what, offset, isCut = false } = read
    if (name.compression !== "none") return unusable({ state: isCut ? "incomplete" : "damaged", what, offset })
    try {
      const { bytes, isWhole } = yield* endOf(name)
      // The list of nodes ends with the same bytes as a complete file, so a snapshot that was cut after this list seems to be whole. It is
      // incomplete if its defect is at the end of the file.
      return unusable({ state: isWhole && offset !== bytes ? "damaged" : "incomplete", what, offset, isTried: isWhole })
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error
      return unusable({ state: "unreadable", what: error.message, offset: undefined, isTried: false })
    }
  }
  const { state, digest } = read
  if (digest !== undefined) replica.expect(state, digest)
  const newest = digest?.zxid ?? newestZxid(state.tree)
  const reach = Zxid.compare(newest, name.zxid) < 0 ? name.zxid : newest
  const facts: SnapshotFacts = {
    ...none,
    state: "usable",
    what: undefined,
    offset: undefined,
    reach,
    nodes: nodeCount(state.tree),
    largest: largestNode(state.tree),
    wrongUsages: Zxid.equal(reach, name.zxid) ? usages : [],
  }
  return { facts, position: yield* advance(logs, replica, { state, at: name.zxid }, reach), isReachEstimated: digest === undefined }
}

/** Fields that can differ if `reach` is estimated: a setACL changes no zxid of the node, so the estimate can be too low. */
const fieldsWithoutZxid: ReadonlySet<NodeField> = new Set(["acl", "aversion"])

/**
 * Compares the tree of a snapshot (`read`) with the tree that the logs lead to (`replayed`). Apache's servers apply a transaction before
 * they update their last zxid, so a snapshot can already contain a part of the next transaction. Therefore, if the trees differ, the next
 * transaction is applied to both, and they are compared again.
 */
function* compareWithLogs(
  logs: readonly LogName[],
  replica: Replica<ReplayedTree>,
  [replayed, read]: readonly [Position, Position],
  ignored: ReadonlySet<NodeField> | undefined,
): FileReading<{ readonly difference: Difference | undefined; readonly position: Position }> {
  const difference = differenceOf(replayed.state, read.state, ignored)
  if (difference === undefined) return { difference, position: read }
  const next = { epoch: read.at.epoch, counter: read.at.counter + 1 }
  const later = yield* advance(logs, replica, replayed, next)
  const position = yield* advance(logs, replica, read, next)
  if (later === undefined || position === undefined) return { difference, position: read }
  return { difference: differenceOf(later.state, position.state, ignored), position }
}

/**
 * Compares a snapshot with logs that do not reach it. `logged` is the tree after the last transaction that could be applied. A snapshot has
 * all earlier changes of its own epoch, so it is wrong if its newest change is older than such a change.
 */
const missedChanges = (logged: ReplayedTree, { state, at }: Position): Difference | undefined => {
  const newest = newestZxid(logged.tree)
  const isMissed = newest.epoch === at.epoch && Zxid.compare(newest, at) <= 0 && Zxid.compare(newestZxid(state.tree), newest) < 0
  return isMissed ? differenceOf(logged, state) : undefined
}

/**
 * Reads all snapshots. `names` begins with the newest snapshot, `logs` with the oldest log. At most two trees are in memory.
 *
 * A snapshot whose zxid is the beginning of an epoch is not compared: if the leader has sent it, it lacks transactions that only this
 * server had logged.
 */
export function* readSnapshots(
  names: readonly SnapshotName[],
  logs: readonly LogName[],
  replica: Replica<ReplayedTree>,
): FileReading<SnapshotsFacts> {
  const snapshots: SnapshotFacts[] = []
  const digests: DigestFacts[] = []
  let before: Position | undefined
  for (const name of names.toReversed()) {
    const { facts, position, isReachEstimated } = yield* readSnapshot(name, logs, replica)
    if (position === undefined) {
      snapshots.unshift(facts)
      continue
    }
    const isComparable = before !== undefined && Zxid.compare(before.at, position.at) <= 0 && !Zxid.isMarker(position.at)
    const replayed = before !== undefined && isComparable ? yield* advance(logs, replica, before, position.at) : undefined
    digests.push(...wrongDigests(before))
    if (replayed === undefined) {
      snapshots.unshift({ ...facts, difference: before !== undefined && isComparable ? missedChanges(before.state, position) : undefined })
      before = position
      continue
    }
    const compared = yield* compareWithLogs(logs, replica, [replayed, position], isReachEstimated ? fieldsWithoutZxid : undefined)
    snapshots.unshift({ ...facts, difference: compared.difference })
    before = compared.position
  }
  return { snapshots, digests }
}
