/** Checks the guarantees of the client's recipes after a run. */
import type { LastTree } from "../../../../src/audit/live/judging/evidence.ts"
import { type Violation, violation } from "../../../engine/violation.ts"

/** All properties of recipes by name. */
export const properties = {
  LeasesExclude: "locks, leaderships, shards and permits are never held by more clients than allowed, as long as their sessions exist",
  LostInTime: "while servers have no faults, the signal of a lease is aborted before another client gets the lease",
  ElementsGoOnce: "each element of a queue goes to exactly one client",
  CounterIsExact: "each addition to a counter is made once, and its result is correct",
  CachesCatchUp: "when nothing changes any more, each cache is equal to the tree of the servers",
  CachesOnlyAdvance: "the changes that a cache reports lead to its nodes, and never to an earlier state or to a deleted node",
  CallsKeepResults: "calls that share a transaction are made once and in order, unless they fail or are aborted before they are sent",
  PartsStayTogether: "the parts of recipes in one transaction take effect together",
  WatchesEndAlone: "an ended watch reports nothing and leaves the server, and the other watches of the node continue",
  NothingRemains: "clients delete the nodes of calls that have ended, and the empty parents that recipes have created disappear",
  ChangedParentsStay: "a node that a recipe has created stays after a change of its data, or after ensurePath",
  MembersStay: "after the faults, the node of each member of a group exists",
  RecipesSucceed: "recipes only fail if the session has ended or there was no connection",
  RecipesFinish: "after the faults, every recipe returns",
} as const

export type PropertyName = keyof typeof properties

/**
 * The use of a lease. While a client has a lease, it writes to a node. `from` and `to` are the zxids of the first and the last of these writes. The
 * servers have accepted both in the session that owns the lease.
 */
export type Use = {
  readonly client: string
  readonly resource: string
  /** The part of the resource that belongs to the client. The shares of simultaneous leases add up to 1 at most. */
  readonly share: number
  readonly from: bigint
  readonly to: bigint
}

/** An addition to the counter, and the number that the client got as the result; undefined if the result is unknown. */
export type Addition = { readonly client: string; readonly number: bigint; readonly after: bigint | undefined }

/** The elements of a queue, identified by their data. */
export type Elements = {
  /** The elements that were put, with true if `put` has confirmed it. */
  readonly put: Map<string, boolean>
  /** The elements that clients have removed, in order. */
  readonly removed: string[]
  /** The elements that clients may have removed. Undefined stands for an element of unknown data. */
  readonly unclear: (string | undefined)[]
}

/** A call that can share its transaction with other calls. */
export type SharedCall = {
  /** The data of an element, or the position of the digit that an addition increases by 1. */
  readonly change: string | number
  /** The effect that the client has promised. It is unknown after `mayBeDone`, and if the call was aborted after it was sent. */
  promised: "made" | "not made" | "unknown"
  /** The reason for the guarantee, for messages. */
  because: string
  /** The result of an addition. */
  result?: { readonly before: bigint; readonly after: bigint }
}

/** Calls of one client at a queue or a counter, in their order. */
export type Burst = { readonly client: string; readonly path: string; readonly calls: readonly SharedCall[] }

/** The results of all recipes of a run. `holders` has the last holder of each resource. `orders` are the confirmed elements of the queue `paths.orders`. */
export type Results = {
  readonly uses: Use[]
  readonly holders: Map<string, string>
  readonly additions: Addition[]
  readonly elements: Elements
  readonly bursts: Burst[]
  readonly orders: string[]
  /** The nodes of recipes that clients have changed, so that they must stay. */
  readonly stored: string[]
}

export const noResults = (): Results => ({
  uses: [],
  holders: new Map(),
  additions: [],
  elements: { put: new Map(), removed: [], unclear: [] },
  bursts: [],
  orders: [],
  stored: [],
})

/** The nodes that the judges read in the last tree. */
export const paths = {
  counter: "/recipes/counter",
  queue: "/recipes/queue",
  /** One transaction moves an element from the orders to the parcels, and counts it. */
  orders: "/recipes/orders",
  parcels: "/recipes/parcels",
  packed: "/recipes/packed",
  /** All nodes below this one are ephemeral, or containers. */
  users: "/recipes/users",
  /** The parent of locks for single users. */
  locks: "/recipes/locks",
} as const

/** A digit of a counter. Position 0 is the last one. */
export const digitOf = (value: bigint, position: number): number => Number((value / 10n ** BigInt(position)) % 10n)

type Nodes = LastTree["nodes"]

const wrong = violation<PropertyName>

const usesProblems = (uses: readonly Use[]): readonly Violation[] =>
  uses.flatMap((use) => {
    const together = uses.filter(({ resource, from, to }) => resource === use.resource && from <= use.from && use.from <= to)
    if (together.reduce((sum, { share }) => sum + share, 0) <= 1) return []
    const clients = together.map(({ client }) => client)
    return [wrong("LeasesExclude", `${clients.join(" and ")} use ${use.resource} at the same time`, { clients, paths: [use.resource] })]
  })

const counterProblems = (additions: readonly Addition[], last: bigint): readonly Violation[] => {
  const sum = (some: readonly Addition[]): bigint => some.reduce((total, { number }) => total + number, 0n)
  const known = additions.flatMap(({ after, ...addition }) => (after === undefined ? [] : [{ ...addition, after }]))
  const [least, most] = [sum(known), sum(additions)]
  // All added numbers are positive, so no two additions can pass the same value.
  const overlapping = known
    .toSorted((one, other) => Number(one.after - other.after))
    .filter(({ number, after }, index, sorted) => after - number < (sorted[index - 1]?.after ?? 0n))
  return [
    ...(last < least || last > most ? [wrong("CounterIsExact", `the counter is ${last}, not between ${least} and ${most}`)] : []),
    ...overlapping.map(({ client, number, after }) =>
      wrong("CounterIsExact", `${client} has added ${number} and got ${after}, but another client has passed this value`, {
        clients: [client],
      }),
    ),
  ]
}

const elementProblems = ({ put, removed, unclear }: Elements, left: ReadonlySet<string>): readonly Violation[] => {
  const seen = new Set<string>()
  const twice = removed.filter((element) => seen.has(element) || !seen.add(element))
  const lost = [...put].flatMap(([element, isKnown]) =>
    isKnown && !seen.has(element) && !left.has(element) && !unclear.includes(element) ? [element] : [],
  )
  const unnamed = unclear.filter((element) => element === undefined).length
  return [
    ...twice.map((element) => wrong("ElementsGoOnce", `the element ${element} was removed twice`)),
    ...removed
      .filter((element) => left.has(element))
      .map((element) => wrong("ElementsGoOnce", `the removed element ${element} is still there`)),
    ...(lost.length > unnamed ? [wrong("ElementsGoOnce", `no client has got the elements ${lost.join(", ")}`)] : []),
  ]
}

/** The data of the nodes below a node, in the order of their names. */
const dataBelow = (nodes: Nodes, parent: string): readonly string[] =>
  [...nodes.keys()]
    .filter((path) => path.startsWith(`${parent}/`))
    .toSorted()
    .map((path) => nodes.get(path)?.data ?? "")

const burstProblems = ({ client, path, calls }: Burst, nodes: Nodes): readonly Violation[] => {
  const elements = dataBelow(nodes, path).map((data) => data.trimEnd())
  const timesOf = ({ change }: SharedCall): number =>
    typeof change === "string" ? elements.filter((one) => one === change).length : digitOf(BigInt(nodes.get(path)?.data ?? 0), change)
  const nameOf = ({ change }: SharedCall): string => (typeof change === "string" ? `the put of ${change}` : `the addition of 10^${change}`)
  const isAfter = ({ change, result }: SharedCall, earlier: SharedCall): boolean =>
    typeof change === "string"
      ? elements.indexOf(change) > elements.indexOf(String(earlier.change))
      : (result?.before ?? 0n) >= (earlier.result?.after ?? 0n)
  const problemOf = (call: SharedCall, index: number): string | undefined => {
    const { change, promised, because, result } = call
    const times = timesOf(call)
    if (times > (promised === "not made" ? 0 : 1) || (times === 0 && promised === "made"))
      return `${because}, but is made ${times === 1 ? "once" : `${times} times`}`
    if (result !== undefined && result.after - result.before !== 10n ** BigInt(change))
      return `has the result of another call: from ${result.before} to ${result.after}`
    const earlier = calls.slice(0, index).findLast((one) => one.promised === "made")
    return promised !== "made" || earlier === undefined || isAfter(call, earlier) ? undefined : `has overtaken ${nameOf(earlier)}`
  }
  return calls.flatMap((call, index) => {
    const problem = problemOf(call, index)
    return problem === undefined
      ? []
      : [wrong("CallsKeepResults", `${nameOf(call)} by ${client} at ${path} ${problem}`, { clients: [client], paths: [path] })]
  })
}

const partProblems = (orders: readonly string[], nodes: Nodes): readonly Violation[] => {
  const parcels = dataBelow(nodes, paths.parcels)
  const all = [...dataBelow(nodes, paths.orders), ...parcels]
  const packed = Number(nodes.get(paths.packed)?.data ?? 0)
  return [
    ...(packed === parcels.length ? [] : [`${paths.packed} is ${packed}, but ${paths.parcels} has ${parcels.length} elements`]),
    ...orders.flatMap((order) => {
      const times = all.filter((one) => one === order).length
      return times === 1 ? [] : [`${paths.orders} and ${paths.parcels} have the element ${order} ${times} times`]
    }),
  ].map((what) => wrong("PartsStayTogether", what, { paths: [paths.packed, paths.orders, paths.parcels] }))
}

/** Finds broken guarantees. `nodes` are the last nodes of the servers. */
export const problemsOf = (
  { uses, additions, elements, bursts, orders, stored }: Results,
  { nodes }: Pick<LastTree, "nodes">,
): readonly Violation[] => {
  // All calls have ended, but the sessions still exist. So clients must have deleted their claims and places in lines themselves.
  const remaining = [...nodes.keys()]
    .filter(
      (path) => `${path}/`.startsWith(`${paths.users}/`) || path.startsWith(`${paths.locks}/`) || /\/(?:proof-|claim-|_c_)/.test(path),
    )
    .toSorted()
  return [
    ...usesProblems(uses),
    ...counterProblems(additions, BigInt(nodes.get(paths.counter)?.data ?? 0)),
    ...elementProblems(elements, new Set(dataBelow(nodes, paths.queue).filter((data) => elements.put.has(data)))),
    ...bursts.flatMap((burst) => burstProblems(burst, nodes)),
    ...partProblems(orders, nodes),
    ...stored.filter((path) => !nodes.has(path)).map((path) => wrong("ChangedParentsStay", `${path} is gone`, { paths: [path] })),
    ...remaining.slice(-1).map((path) => wrong("NothingRemains", `${path} still exists`, { paths: [path] })),
  ]
}
