/**
 * Finds the changes that a server loses when its leader truncates or replaces its history. Zab only removes an uncommitted tail. After an
 * operator's mistake, such as a restore on one server or a volume of another ensemble, the same packets remove acknowledged writes.
 *
 * Zxids alone cannot show this, because other histories use the same ones. The stats of the nodes can: they contain the zxids and times of
 * transactions, and count the changes. All functions yield regularly, so that a large tree does not block the server.
 */
import type { Sizes } from "../../base/sizes.ts"
import * as Zxid from "../../base/zxid.ts"
import { findByHash } from "../tree/node-table.ts"
import { kind } from "../tree/owner.ts"
import * as Row from "../tree/row.ts"
import type { Tree } from "../tree/tree.ts"

export type Pausing<A> = Generator<void, A, undefined>

/** A transaction that has changed a node. A stat has no time for the deletion of a child. */
type Change = { readonly zxid: Zxid.Zxid; readonly timeMs: number }

/** The result of a comparison with the leader's history. The nodes below /zookeeper are ignored. */
export type Comparison = {
  /** False if the new history certainly contains all persistent nodes in their present state. */
  readonly mayLose: boolean
  /** The oldest change that the new history certainly lacks. */
  readonly lost: Change | undefined
  /** True if the old tree has persistent nodes, and nothing shows that the two histories have the same origin. */
  readonly isUnrelated: boolean
  /** The highest zxid and the latest time in the old tree. */
  readonly newest: Change
}

/** The time of a change whose time is unknown. Such a change never counts as old. */
const unknownMs = Number.POSITIVE_INFINITY

/** A tree, or a part of an outline. Both have zxids, times and versions at the same places of a row. */
type Stats = { readonly table: { readonly rows: Int32Array } }

const fieldOf = ({ table }: Stats, row: number, field: number): number => table.rows[row + field] as number

const zxidOf = (tree: Stats, row: number, field: number): Zxid.Zxid => ({
  epoch: fieldOf(tree, row, field),
  counter: fieldOf(tree, row, field + 1) >>> 0,
})

const timeOf = (tree: Stats, row: number, field: number): number =>
  fieldOf(tree, row, field) * 2 ** 32 + (fieldOf(tree, row, field + 1) >>> 0)

const creationOf = (tree: Stats, row: number): Change => ({ zxid: zxidOf(tree, row, Row.czxid), timeMs: timeOf(tree, row, Row.ctime) })
const updateOf = (tree: Stats, row: number): Change => ({ zxid: zxidOf(tree, row, Row.mzxid), timeMs: timeOf(tree, row, Row.mtime) })
const childChangeOf = (tree: Stats, row: number): Change => ({ zxid: zxidOf(tree, row, Row.pzxid), timeMs: unknownMs })

const isAfter = (change: Change, zxid: Zxid.Zxid): boolean => Zxid.compare(change.zxid, zxid) > 0

/** True if a zxid in a stat is higher than `zxid`. Creates no object, because it runs for every node. */
const exceeds = (tree: Tree, row: number, field: number, { epoch, counter }: Zxid.Zxid): boolean =>
  (fieldOf(tree, row, field) - epoch || (fieldOf(tree, row, field + 1) >>> 0) - counter) > 0

/** The lower zxid and the earlier time of two changes. */
const older = (one: Change | undefined, other: Change): Change =>
  one === undefined ? other : { zxid: (isAfter(one, other.zxid) ? other : one).zxid, timeMs: Math.min(one.timeMs, other.timeMs) }

const isPersistent = (tree: Tree, row: number): boolean => fieldOf(tree, row, Row.kind) !== kind.ephemeral

/** True for /zookeeper, the only child that no transaction has created. Servers change its nodes on their own. */
const isSystem = (tree: Tree, row: number): boolean => Zxid.equal(zxidOf(tree, row, Row.czxid), Zxid.zero)

/** Calls `visit` for each child, and pauses after every `comparedRowsMax` calls for all parents together. */
const childVisitor = ({ comparedRowsMax }: Sizes["storage"]) => {
  let visited = 0
  return function* (tree: Tree, parent: number, visit: (row: number) => void): Pausing<void> {
    for (let row = fieldOf(tree, parent, Row.firstChild); row !== Row.none; row = fieldOf(tree, row, Row.nextSibling)) {
      if (parent !== tree.root || !isSystem(tree, row)) visit(row)
      visited += 1
      if (visited % comparedRowsMax === 0) yield
    }
  }
}

/** Calls `visit` for all nodes. Returns the highest zxid and the latest time in them. */
function* surveyed(tree: Tree, sizes: Sizes["storage"], visit: (row: number) => void = () => undefined): Pausing<Change> {
  const visitChildren = childVisitor(sizes)
  const parents: number[] = []
  let [zxid, timeMs] = [Zxid.zero, 0]
  const note = (row: number): void => {
    if (exceeds(tree, row, Row.mzxid, zxid)) zxid = zxidOf(tree, row, Row.mzxid)
    if (exceeds(tree, row, Row.pzxid, zxid)) zxid = zxidOf(tree, row, Row.pzxid)
    if (timeOf(tree, row, Row.mtime) > timeMs) timeMs = timeOf(tree, row, Row.mtime)
    if (fieldOf(tree, row, Row.childCount) > 0) parents.push(row)
    visit(row)
  }
  note(tree.root)
  for (let parent = parents.pop(); parent !== undefined; parent = parents.pop()) yield* visitChildren(tree, parent, note)
  return { zxid, timeMs }
}

/** Compares a tree with its own history up to `zxid` (TRUNC). */
export function* compareWithPrefix(old: Tree, zxid: Zxid.Zxid, sizes: Sizes["storage"]): Pausing<Comparison> {
  let lost: Change | undefined
  let [hasData, isRelated] = [false, false]
  const newest = yield* surveyed(old, sizes, (row) => {
    const isLost = exceeds(old, row, Row.czxid, zxid)
    if (exceeds(old, row, Row.mzxid, zxid)) lost = older(lost, (isLost ? creationOf : updateOf)(old, row))
    if (exceeds(old, row, Row.pzxid, zxid)) lost = older(lost, childChangeOf(old, row))
    if (row === old.root) return
    hasData ||= isPersistent(old, row)
    isRelated ||= !isLost
  })
  // A change of an access control list leaves no zxid in the stat.
  return { mayLose: hasData || lost !== undefined, lost, isUnrelated: hasData && !isRelated, newest }
}

/** The fields of a node in an outline, after those that it shares with a row of the tree. */
const outlined = { pathCrc: Row.owner, depth: Row.owner + 1, isPersistent: Row.owner + 2 } as const

/** The size of a node in an outline, in 32-bit numbers. */
export const outlineWidth = Row.owner + 3

/**
 * The *outline* of a tree: the fields of its nodes that a comparison needs, so that the tree itself can be freed first. Each node is followed
 * by its descendants. A part is valid until the next one is requested.
 */
export function* outlineOf(tree: Tree, { comparedRowsMax }: Sizes["storage"]): Generator<Int32Array, void, undefined> {
  const part = new Int32Array(Math.min(comparedRowsMax, tree.table.count) * outlineWidth)
  let [row, depth, at] = [tree.root, 0, 0]
  do {
    const isIgnored = depth === 1 && isSystem(tree, row)
    if (!isIgnored) {
      if (at === part.length) yield part
      at %= part.length
      for (let field = 0; field < Row.owner; field += 1) part[at + field] = fieldOf(tree, row, field)
      part[at + outlined.pathCrc] = fieldOf(tree, row, Row.pathCrc)
      part[at + outlined.depth] = depth
      part[at + outlined.isPersistent] = Number(isPersistent(tree, row))
      at += outlineWidth
    }
    if (!isIgnored && fieldOf(tree, row, Row.childCount) > 0) {
      row = fieldOf(tree, row, Row.firstChild)
      depth += 1
    } else {
      for (; depth > 0 && fieldOf(tree, row, Row.nextSibling) === Row.none; depth -= 1) row = fieldOf(tree, row, Row.parent)
      row = fieldOf(tree, row, Row.nextSibling)
    }
  } while (depth > 0)
  yield part.subarray(0, at)
}

/** The facts about a whole tree that a comparison needs beside its outline. */
export type Summary = { readonly newest: Change; readonly sessions: BigInt64Array }

export function* summaryOf(tree: Tree, sizes: Sizes["storage"]): Pausing<Summary> {
  return { newest: yield* surveyed(tree, sizes), sessions: BigInt64Array.from(tree.sessions.keys()) }
}

/** A node of both trees, while its old children are compared. */
type Parent = {
  readonly twin: number
  /** The old node's last change of children; undefined if the new node has the same. */
  readonly childChange: Change | undefined
  /** The growth of its cversion. */
  readonly created: number
  /** The oldest persistent child that the new tree lacks, and the number of those that it has. */
  missing: Change | undefined
  shared: number
  /** The twin of the last child that has one. */
  neighbour: number
}

/**
 * Compares a tree with the leader's (SNAP). If the leader's history continues the old one, it has the same transactions up to the newest
 * change of the old tree. So each difference needs a later transaction, which leaves its zxid in a stat and raises a counter.
 * `take` must get all parts of the old tree's outline, in order.
 */
export const comparisonWith = ({ newest, sessions }: Summary, next: Tree, sizes: Sizes["storage"]) => {
  const visitChildren = childVisitor(sizes)
  const old: { table: { rows: Int32Array } } = { table: { rows: new Int32Array(0) } }
  /** The ancestors of the next node, as far as they have twins. */
  const parents: Parent[] = []
  let lost: Change | undefined
  let [mayLose, isMissing] = [false, false]
  // The id of a session contains the time at which its server has started.
  let isRelated = sessions.some((session) => next.sessions.has(session))
  const isLater = (twin: number, field: number): boolean => exceeds(next, twin, field, newest.zxid)
  /** The growth of a counter, which can wrap around. */
  const growthOf = (row: number, twin: number, field: number): number => (fieldOf(next, twin, field) - fieldOf(old, row, field)) | 0
  const isSame = (row: number, twin: number, field: number): boolean =>
    growthOf(row, twin, field) === 0 && growthOf(row, twin, field + 1) === 0
  const wasPersistent = (row: number): boolean => fieldOf(old, row, outlined.isPersistent) === 1

  const isTwin = (row: number, twin: number): boolean =>
    twin !== Row.none &&
    fieldOf(next, twin, Row.pathCrc) === fieldOf(old, row, outlined.pathCrc) &&
    isSame(row, twin, Row.czxid) &&
    isSame(row, twin, Row.ctime)

  /** The same node in the new tree, or `none`. Siblings mostly keep or reverse their order, which saves the slow search. */
  const twinOf = (row: number, { twin: parent, neighbour }: Parent): number => {
    if (neighbour !== Row.none) {
      if (isTwin(row, fieldOf(next, neighbour, Row.nextSibling))) return fieldOf(next, neighbour, Row.nextSibling)
      if (isTwin(row, fieldOf(next, neighbour, Row.previousSibling))) return fieldOf(next, neighbour, Row.previousSibling)
    }
    const accepts = (twin: number): boolean => fieldOf(next, twin, Row.parent) === parent && isTwin(row, twin)
    return findByHash(next.table, fieldOf(old, row, outlined.pathCrc), accepts)
  }

  const compareNodes = (row: number, twin: number): void => {
    if (wasPersistent(row) && !(isSame(row, twin, Row.mzxid) && isSame(row, twin, Row.mtime))) {
      mayLose = true
      if (!isLater(twin, Row.mzxid) || growthOf(row, twin, Row.version) <= 0) lost = older(lost, updateOf(old, row))
    }
    mayLose ||= growthOf(row, twin, Row.aversion) !== 0
    const childChange = isSame(row, twin, Row.pzxid) ? undefined : childChangeOf(old, row)
    parents.push({ twin, childChange, created: growthOf(row, twin, Row.cversion), missing: undefined, shared: 0, neighbour: Row.none })
  }

  const compareChild = (row: number, parent: Parent): void => {
    const twin = twinOf(row, parent)
    if (twin !== Row.none) {
      parent.neighbour = twin
      isRelated = true
      if (wasPersistent(row)) parent.shared += 1
      compareNodes(row, twin)
    } else if (wasPersistent(row)) parent.missing = older(parent.missing, creationOf(old, row))
  }

  const hasChanged = ({ missing, childChange }: Parent): boolean => missing !== undefined || childChange !== undefined

  function* compareChildren({ twin: parent, childChange, created, missing, shared }: Parent): Pausing<void> {
    /** The children that later transactions have created, and the persistent ones that the old tree must have seen. */
    let [added, earlier] = [0, 0]
    yield* visitChildren(next, parent, (twin) => {
      if (isLater(twin, Row.czxid)) added += 1
      else if (isPersistent(next, twin)) earlier += 1
    })
    if (missing === undefined && earlier === shared) return
    mayLose = true
    isMissing ||= missing !== undefined
    if (missing !== undefined && !isLater(parent, Row.pzxid)) lost = older(lost, missing)
    // A deleted child is back, or too few children were created. The lost change is unknown, but not newer than the last one.
    else if (childChange !== undefined && (earlier > shared || created < added)) lost = older(lost, childChange)
  }

  return {
    *take(part: Int32Array): Pausing<void> {
      if (parents.length > 0) yield
      old.table.rows = part
      for (let row = 0; row < part.length; row += outlineWidth) {
        const depth = fieldOf(old, row, outlined.depth)
        while (parents.length > depth) {
          const parent = parents.pop() as Parent
          if (hasChanged(parent)) yield* compareChildren(parent)
        }
        if (depth === 0) compareNodes(row, next.root)
        else if (depth === parents.length) compareChild(row, parents[depth - 1] as Parent)
      }
    },
    *end(): Pausing<Comparison> {
      for (const parent of parents.filter(hasChanged)) yield* compareChildren(parent)
      return { mayLose, lost, isUnrelated: isMissing && !isRelated, newest }
    },
  }
}

/** The longest time between the first and the last transaction of an uncommitted tail. A leader that commits nothing soon resigns. */
const tailMsMax = 60_000

/** The facts about a server's history that its tree does not show. */
export type Knowledge = {
  /** The last transaction, or the zxid of the snapshot if no transaction follows it. */
  readonly last: Zxid.Zxid
  /** The last transaction that this server knows as committed. */
  readonly committed: Zxid.Zxid
  /** The end of the data that the server has found without valid epoch files, as in a restored backup. */
  readonly restored: Zxid.Zxid
  /** The epoch of the present leader. */
  readonly epoch: number
}

/** The reason why a comparison shows more than the loss of an uncommitted tail, as a clause; undefined if it does not. */
export const reasonToKeep = (
  { lost, isUnrelated, newest }: Comparison,
  { last, committed, restored, epoch }: Knowledge,
): string | undefined => {
  if (isUnrelated) return "the leader's history has none of this server's nodes"
  if (lost === undefined) return undefined
  const lacks = `the leader's history lacks ${Zxid.format(lost.zxid)}`
  if (!isAfter(lost, restored)) return `${lacks}, which this server has from a backup or from the time before its repair`
  // A leader proposes only when all earlier epochs are committed. Epoch 0 is that of a standalone server.
  const isOfEndedEpoch = lost.zxid.epoch < Math.max(1, (Zxid.isMarker(last) ? newest.zxid : last).epoch)
  // A leader can take back its own last commits, and then sends them again.
  if (isOfEndedEpoch || (!isAfter(lost, committed) && lost.zxid.epoch !== epoch)) return `${lacks}, which was committed`
  return newest.timeMs - lost.timeMs > tailMsMax ? `${lacks}, which is too old to be uncommitted` : undefined
}
