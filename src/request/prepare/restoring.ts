/**
 * Restores a backup in a running ensemble: computes the requests that give the tree the nodes of the backup. They become ordinary transactions,
 * so that all servers, also those of Apache ZooKeeper, get the same tree. (Apache: ZooKeeperServer.restoreFromSnapshot replaces the tree of one
 * server.)
 */
import { type Sizes, usualSizes } from "../../base/sizes.ts"
import { opCode, type Operation } from "../request.ts"
import type { RestoringRequest } from "../restoring.ts"
import { type AclComparison, isEqualAcl, isSameBytes } from "../../store/tree/difference.ts"
import { kind, ttlOf } from "../../store/tree/owner.ts"
import { aclAt, findText, nextBelow, pathTextAt } from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import { Unvisited } from "../../store/tree/snapshot.ts"
import { dataView, type Tree } from "../../store/tree/tree.ts"
import { unique } from "./access.ts"
import { isBuiltIn, parentPath } from "./path.ts"

/** The limits of one transaction. `txnBytesMax` is that of the servers. */
export type RestoringLimits = { readonly txnBytesMax: number; readonly sizes?: Sizes["prepare"]; readonly operationsMax?: number }

/** An upper bound for the bytes of a change in a transaction. A character takes at most three. */
const bytesOf = (change: Exclude<RestoringRequest, { readonly _tag: "multi" }> | Operation): number => {
  const acl = ("acl" in change ? change.acl : null) ?? []
  const characters = acl.reduce((sum, { scheme, id }) => sum + scheme.length + id.length, change.path.length)
  return 100 + 3 * characters + 12 * acl.length + ("data" in change ? (change.data?.length ?? 0) : 0)
}

/** The list of a node that exists only for a moment, or gets its own list next. */
const closedAcl = [{ perms: 0, scheme: "world", id: "anyone" }]

type Change = Parameters<typeof bytesOf>[0]

/** True for the usage of a quota, which every server computes for itself. */
const isUsage = (path: string): boolean => path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_stats")

/** The name of a child that is created and deleted at once, so that its parent continues to count sequential nodes where the backup ends. */
const counterName = "zoocheck-restore"

const kindAt = ({ table: { rows } }: Tree, row: number): number => rows[row + Row.kind] as number
const cversionAt = ({ table: { rows } }: Tree, row: number): number => rows[row + Row.cversion] as number
const ttlAt = ({ table: { rows } }: Tree, row: number): number =>
  ttlOf(rows[row + Row.owner] as number, rows[row + Row.owner + 1] as number)

/** True if a node can be changed instead of replaced. */
const isSameKind = (current: Tree, row: number, backup: Tree, other: number): boolean => {
  const one = kindAt(current, row)
  return one === kindAt(backup, other) && (one !== kind.timed || ttlAt(current, row) === ttlAt(backup, other))
}

/** The data that one step compares. */
const stepBytes = 4096

const isSameData = (current: Tree, row: number, backup: Tree, other: number): boolean =>
  current.table.rows[row + Row.version] === backup.table.rows[other + Row.version] &&
  isSameBytes(dataView(current, row), dataView(backup, other))

/** A stored list can have an entry twice, but no request can set such a list. */
const isSameList: AclComparison = (one, other) => isEqualAcl(one, other) || isEqualAcl(unique(one), unique(other))

const child = (parent: string, name: string): string => (parent === "/" ? `/${name}` : `${parent}/${name}`)

/** Work that yields undefined for each node that it visits. The current tree may change at each of these points. */
type Stepwise<Yielded, Result = void> = Generator<Yielded | undefined, Result, undefined>

/** Finds the nodes that the backup does not have, or only as another kind of node. Parents come first. `replaced` has those that return. */
function* removedPaths(current: Tree, backup: Tree): Stepwise<never, { removed: string[]; replaced: ReadonlySet<string> }> {
  const removed: string[] = []
  const replaced = new Set<string>()
  for (const unvisited = new Unvisited(current); unvisited.length > 0; yield) {
    const row = unvisited.next()
    if (row === Row.none) continue
    const path = pathTextAt(current, row)
    if (isBuiltIn(path)) continue
    const other = findText(backup, path)
    if (other !== Row.none && !replaced.has(parentPath(path) ?? "") && isSameKind(current, row, backup, other)) continue
    removed.push(path)
    if (other !== Row.none) replaced.add(path)
  }
  return { removed, replaced }
}

const creation = (backup: Tree, row: number, path: string): Extract<Operation, { readonly flags: number }> => {
  const [_tag, flags, ttl] =
    {
      [kind.container]: ["createContainer", 4, -1n] as const,
      [kind.timed]: ["createTTL", 5, BigInt(ttlAt(backup, row))] as const,
    }[kindAt(backup, row)] ?? (["create", 0, -1n] as const)
  const above = findText(backup, parentPath(path) ?? "/")
  return { _tag, path, data: dataView(backup, row), acl: aclAt(backup, row), flags, ttl, parentCVersionMin: cversionAt(backup, above) }
}

/** The changes of one node. `present` is its row in the current tree, or none. */
function* changesOf(current: Tree, present: number, backup: Tree, row: number, path: string, txnBytesMax: number): Generator<Change> {
  const newVersion = backup.table.rows[row + Row.version] as number
  const setData = { _tag: "setData", path, data: dataView(backup, row), version: -1, newVersion } as const
  const setAcl = { _tag: "setACL", path, acl: aclAt(backup, row), version: -1 } as const
  if (present !== Row.none) {
    if (!isSameData(current, present, backup, row)) yield setData
    if (!isSameList(aclAt(current, present), setAcl.acl)) yield setAcl
    return
  }
  const whole = creation(backup, row, path)
  // Clients can write the path, the list and the data with a request each, so that they do not fit into one transaction together.
  if (bytesOf(whole) > txnBytesMax) yield* [{ ...whole, data: null, acl: closedAcl }, setAcl, setData]
  else yield* newVersion === 0 ? [whole] : [whole, setData]
}

/** The restored nodes that can stay away if the servers have removed them, because no node below them has to be restored. */
function* dispensablePaths(backup: Tree, restored: ReadonlySet<string>): Stepwise<never, ReadonlySet<string>> {
  const dispensable = new Set(restored)
  for (let row = backup.root; row !== Row.none && dispensable.size > 0; row = nextBelow(backup.table.rows, backup.root, row)) {
    yield
    const path = pathTextAt(backup, row)
    if (restored.has(path) || kindAt(backup, row) === kind.ephemeral) continue
    let above = parentPath(path)
    while (above !== undefined && dispensable.delete(above)) above = parentPath(above)
  }
  return dispensable
}

function* changes(current: Tree, backup: Tree, restored: Set<string>, txnBytesMax: number): Stepwise<Change> {
  const { removed, replaced } = yield* removedPaths(current, backup)
  for (const path of replaced) restored.delete(path)
  const dispensable = yield* dispensablePaths(backup, restored)
  for (let path = removed.pop(); path !== undefined; path = removed.pop()) yield { _tag: "delete", path, version: -1 }
  /** The parents whose cversion is already restored, because a child was created. */
  const raised = new Set<string>()
  for (let row = backup.root; row !== Row.none; row = nextBelow(backup.table.rows, backup.root, row)) {
    yield
    const path = pathTextAt(backup, row)
    // The sessions of the backup have ended, and with them their ephemeral nodes.
    if (path === "/zookeeper/config" || kindAt(backup, row) === kind.ephemeral) continue
    const present = replaced.has(path) ? Row.none : findText(current, path)
    if (present === Row.none ? dispensable.has(path) : isUsage(path)) continue
    // The comparison of large data takes as long as many nodes, so it must end a turn sooner.
    for (let left = backup.table.rows[row + Row.dataLength] as number; left > stepBytes; left -= stepBytes) yield
    const needed = [...changesOf(current, present, backup, row, path, txnBytesMax)]
    if (needed.length === 0 && (kindAt(backup, row) === kind.container || kindAt(backup, row) === kind.timed)) restored.add(path)
    yield* needed
    if (present === Row.none) raised.add(parentPath(path) ?? "/")
  }
  for (let row = backup.root; row !== Row.none; row = nextBelow(backup.table.rows, backup.root, row)) {
    yield
    const path = pathTextAt(backup, row)
    const present = replaced.has(path) ? Row.none : findText(current, path)
    if (raised.has(path) || kindAt(backup, row) === kind.ephemeral || `${path}/`.startsWith("/zookeeper/")) continue
    if (present === Row.none && dispensable.has(path)) continue
    if (cversionAt(backup, row) <= (present === Row.none ? 0 : cversionAt(current, present))) continue
    let counter = child(path, counterName)
    while (findText(backup, counter) !== Row.none) counter += "-"
    yield {
      _tag: "create",
      path: counter,
      data: null,
      acl: closedAcl,
      flags: 0,
      ttl: -1n,
      parentCVersionMin: cversionAt(backup, row),
    }
    yield { _tag: "delete", path: counter, version: -1 }
  }
}

const isPartOfMulti = (change: Change): change is Operation => change._tag in opCode && change._tag !== "setACL"

/**
 * The requests that restore the nodes of a backup. Ephemeral nodes of the backup are not restored. While clients change nodes, some requests can
 * fail. The caller must then call this function again, until it returns no request. All these calls share `restored`: the containers and TTL nodes
 * that were restored. Without it, a restore would create them again whenever the servers have removed them, and might never end.
 */
export function* restoringSteps(
  current: Tree,
  backup: Tree,
  restored = new Set<string>(),
  { txnBytesMax, sizes = usualSizes.prepare, operationsMax = sizes.restoredOperationsMax }: RestoringLimits = { txnBytesMax: 2 * 0xf_ffff },
): Stepwise<RestoringRequest> {
  let operations: Operation[] = []
  let bytes = 0
  const bytesMax = Math.min(sizes.restoredBytesMax, txnBytesMax)
  const exists = (path: string): boolean => findText(current, path) !== Row.none
  function* send(): Generator<RestoringRequest> {
    const [only] = operations
    // If the transaction fails, a node that it should replace still exists.
    const missing = operations.filter(({ _tag, path }) => (_tag === "createContainer" || _tag === "createTTL") && !exists(path))
    yield operations.length === 1 && only !== undefined && only._tag !== "check" ? only : { _tag: "multi", operations }
    for (const { path } of missing) if (exists(path)) restored.add(path)
    operations = []
    bytes = 0
  }
  for (const change of changes(current, backup, restored, txnBytesMax)) {
    if (change === undefined) {
      yield
      continue
    }
    const length = bytesOf(change)
    const isPart = isPartOfMulti(change)
    if (operations.length > 0 && (!isPart || operations.length >= operationsMax || bytes + length > bytesMax)) yield* send()
    if (isPart) {
      operations.push(change)
      bytes += length
    } else yield change
  }
  if (operations.length > 0) yield* send()
}
