/** Draws the requests of clients. They use few paths, so that their writes conflict, and mostly valid versions. */
import { pick } from "../../../../engine/ensembles.ts"
import type { Random } from "../../../../../src/base/random.ts"
import type { Operation, Request } from "../../../../../src/request/request.ts"
import { openAcl } from "../../../../../src/store/tree/acl.ts"
import { encodeUtf8 } from "../../../../../src/wire/utf8.ts"
import type { KnownNodes } from "./known-nodes.ts"
import { aclIn } from "./users.ts"

type View = KnownNodes["find"]

/**
 * The share of reads among all requests, and the share of reads that set a watch. `restricts` is true for clients that use access control
 * lists.
 */
export type Habits = {
  readonly reads: number
  readonly watches: number
  readonly restricts: boolean
  /** True for clients that create containers and TTL nodes. */
  readonly hasRemovableNodes: boolean
}

const parents = ["/a", "/b", "/c"] as const
const names = ["x", "y", "z"] as const

/** Draws a path. In most cases, the node exists. */
const pathIn = (random: Random, view: View): string => {
  const parent = pick(random, parents)
  if (random.chance(0.3)) return parent
  const children = view(parent)?.children ?? []
  return `${parent}/${children.length > 0 && random.chance(0.6) ? pick(random, children) : pick(random, names)}`
}

const versionIn = (random: Random, view: View, path: string): number => {
  const there = view(path)?.version ?? 0
  return random.chance(0.5) ? -1 : random.chance(0.8) ? there : there + 1
}

const dataIn = (random: Random): Uint8Array => encodeUtf8(random.between(0, 999).toString(36))

/** Persistent nodes have the flags 0, ephemeral ones 1, and sequential ones 2 or 3. */
const creation = (path: string, data: Uint8Array, flags: number): Operation => ({
  _tag: "create",
  path,
  data,
  acl: openAcl,
  flags,
  ttl: -1n,
})

const createIn = (random: Random, view: View): Operation => {
  const missing = parents.filter((parent) => view(parent) === undefined)
  if (missing.length > 0 && random.chance(0.7)) return creation(pick(random, missing), encodeUtf8(""), 0)
  const flags = pick(random, [0, 1, 1, 2, 3])
  const name = flags > 1 ? `${pick(random, ["s", "t"])}-` : pick(random, names)
  return creation(`${pick(random, parents)}/${name}`, dataIn(random), flags)
}

const partIn = (random: Random, view: View): Operation => {
  const path = pathIn(random, view)
  const version = versionIn(random, view, path)
  const kind = random.fraction()
  if (kind < 0.45) return createIn(random, view)
  if (kind < 0.75) return { _tag: "setData", path, data: dataIn(random), version }
  return { _tag: kind < 0.9 ? "delete" : "check", path, version }
}

const dataOf = (operation: Operation): string => ("data" in operation ? String(operation.data) : "")

/** Leaves out operations that write the data of an earlier one, because the checks find the result of an operation by its data. */
const withoutRepetition = (operations: readonly Operation[]): readonly Operation[] =>
  operations.filter((one, at) => dataOf(one) === "" || operations.findIndex((other) => dataOf(other) === dataOf(one)) === at)

const writeIn = (random: Random, view: View): Request => {
  if (random.chance(0.15)) {
    const operations = Array.from({ length: random.between(1, 4) }, () => partIn(random, view))
    return { _tag: "multi", operations: withoutRepetition(operations) }
  }
  const part = partIn(random, view)
  if (part._tag === "check") return { _tag: "multi", operations: [part] }
  return part._tag === "create" && random.chance(0.3) ? { ...part, _tag: "create2" } : part
}

/** Changes a request, or each operation of a multi. */
const changed = (request: Request, change: <One extends Operation | Request>(one: One) => One): Request =>
  request._tag === "multi" ? { ...request, operations: request.operations.map((one) => change(one)) } : change(request)

/** Gives an access control list to each node that the request creates. */
const restricted = (random: Random, request: Request): Request =>
  changed(request, (one) => ("flags" in one ? { ...one, acl: aclIn(random) } : one))

/** Draws a request about access control lists. */
const aclRequestIn = (random: Random, view: View): Request => {
  const path = pathIn(random, view)
  return random.chance(0.5)
    ? { _tag: "getACL", path }
    : { _tag: "setACL", path, acl: aclIn(random), version: random.chance(0.8) ? -1 : random.between(0, 2) }
}

/** The longest time to live, in milliseconds. */
export const ttlMaxMs = 2000

/** The share of persistent nodes that become containers or TTL nodes, which the servers remove themselves. */
const removableShare = 0.4

const persistent = 0
const sequential = 2

/** Lets a request create containers and TTL nodes instead of some persistent nodes. */
const withRemovable = (random: Random, request: Request): Request =>
  changed(request, (one) => {
    if (!("flags" in one) || (one.flags !== persistent && one.flags !== sequential) || !random.chance(removableShare)) return one
    if (one.flags === persistent && random.chance(0.5)) return { ...one, _tag: "createContainer", flags: 4 }
    return { ...one, _tag: "createTTL", flags: one.flags === persistent ? 5 : 6, ttl: BigInt(random.between(1, ttlMaxMs)) }
  })

const usualRequestIn = (random: Random, { reads, watches, hasRemovableNodes }: Habits, view: View): Request => {
  if (random.chance(0.01)) return { _tag: "closeSession" }
  if (!random.chance(reads)) return hasRemovableNodes ? withRemovable(random, writeIn(random, view)) : writeIn(random, view)
  const path = pathIn(random, view)
  const kind = random.fraction()
  if (kind < 0.12) return { _tag: "sync", path }
  if (kind < 0.17) return { _tag: "getEphemerals", path: "/" }
  if (kind < 0.17 + 0.1 * watches)
    return { _tag: "addWatch", path: random.chance(0.5) ? path : pick(random, parents), mode: random.between(0, 1) }
  const _tag = pick(random, ["getData", "getData", "exists", "getChildren", "getChildren2"] as const)
  return { _tag, path: _tag.startsWith("getChildren") ? pick(random, parents) : path, watch: random.chance(watches) }
}

/** Draws a request. `view` finds the nodes that clients know. */
export const requestIn = (random: Random, habits: Habits, view: View): Request => {
  if (!habits.restricts) return usualRequestIn(random, habits, view)
  return random.chance(0.15) ? aclRequestIn(random, view) : restricted(random, usualRequestIn(random, habits, view))
}
