/** Lists the situations of a bound. */
import { idsWith, type Mark, type Server, serverText, type Situation, type Start, type State, textOf, votersOf } from "./situation.ts"

export type Bound = {
  readonly start: Start
  /** The marks of the servers. The first of `states` is the usual one. */
  readonly marks: readonly (Mark | undefined)[]
  readonly states: readonly State[]
  /** The most servers in other states than the usual one, and the most broken links; undefined for no limit. */
  readonly unusualMax?: number
  readonly cutsMax?: number
  /** True if the broken links block only the election ports. */
  readonly isMuted?: boolean
  /** True if a further fault is tried at each stage of each recovery. */
  readonly isDisturbed?: boolean
  /** The number of orders in which simultaneous steps are taken; usually one. */
  readonly orders?: number
}

const permutationsOf = (items: readonly number[]): readonly (readonly number[])[] =>
  items.length === 0 ? [[]] : items.flatMap((item, at) => permutationsOf(items.toSpliced(at, 1)).map((rest) => [item, ...rest]))

/** All assignments of states. Of those that differ only in the order of servers with the same mark, there is one. */
const assignmentsOf = ({ marks, states, unusualMax = marks.length }: Bound): readonly (readonly Server[])[] =>
  marks
    .reduce<readonly (readonly Server[])[]>(
      (all, mark, at) =>
        all.flatMap((some) =>
          states
            .slice(at > 0 && marks[at - 1] === mark ? states.indexOf(some[at - 1]!.state) : 0)
            .map((state) => [...some, { state, mark }]),
        ),
      [[]],
    )
    .filter((servers) => servers.filter(({ state }) => state !== states[0]).length <= unusualMax)

/** All sets of broken links between running servers. Of those that differ only by an exchange of equal servers, there is one. */
const cutsOf = (servers: readonly Server[], cutsMax = Number.POSITIVE_INFINITY): readonly Situation["cuts"][] => {
  const running = servers.flatMap(({ state }, at) => (state === "down" ? [] : at))
  const pairs = running.flatMap((one) => running.flatMap((other) => (one < other ? [[one, other] as const] : [])))
  const exchanges = permutationsOf([...servers.keys()])
    .filter((order) => order.every((to, at) => serverText(servers[to]!) === serverText(servers[at]!)))
    .map((order) => pairs.map(([one, other]) => pairs.findIndex((pair) => pair.includes(order[one]!) && pair.includes(order[other]!))))
  return Array.from({ length: 2 ** pairs.length }, (_, bits) => bits).flatMap((bits) => {
    const broken = [...pairs.keys()].filter((at) => (bits >> at) & 1)
    const isFirst = broken.length <= cutsMax && exchanges.every((to) => broken.reduce((sum, at) => sum + (1 << to[at]!), 0) >= bits)
    return isFirst ? [broken.map((at) => [pairs[at]![0] + 1, pairs[at]![1] + 1] as const)] : []
  })
}

/** Ids decide between equal histories. Up to three voters get them in each order, and more in ascending and in descending order. */
const numberingsOf = (situation: Situation): readonly Situation[] => {
  const { before } = votersOf(situation)
  const others = idsWith(situation, () => true).slice(before.length)
  return (before.length <= 3 ? permutationsOf(before) : [before, before.toReversed()]).map((order) => {
    const ids = [...order, ...others]
    const cuts = situation.cuts
      .map((cut) => cut.map((id) => ids.indexOf(id) + 1))
      .map((cut) => [Math.min(...cut), Math.max(...cut)] as const)
      .toSorted((one, other) => one[0] - other[0] || one[1] - other[1])
    return { ...situation, servers: ids.map((id) => situation.servers[id - 1]!), cuts }
  })
}

/** False if no run of Zab leaves these disks. A server that is down or has lost its files can have had any disk. */
const isReachable = (situation: Situation): boolean => {
  const { start, servers } = situation
  const { before, after } = votersOf(situation)
  const having = (...states: readonly State[]): readonly number[] => idsWith(situation, ({ state }) => states.includes(state))
  const isQuorum = (voters: readonly number[], ids: readonly number[]): boolean =>
    2 * voters.filter((id) => ids.includes(id)).length > voters.length
  const leaves = (states: readonly State[]): boolean =>
    isQuorum(
      before,
      idsWith(situation, ({ state }) => !states.includes(state)),
    )
  if (start === "first") return having("standalone").length <= 1
  if (start === "failure") return !servers.some(({ state, mark }) => mark === "leader" && state === "behind")
  const mayHaveChange = having("changed", "applied", "down", "emptied", "damaged")
  return (
    // The last epoch was established.
    leaves(["outdated", "misled"]) &&
    // Observers and new servers have only committed writes.
    servers.every(({ state, mark }) => mark !== "observer" || !["ahead", "outdated"].includes(state)) &&
    // A leader proposes one change at a time, and commits it with a quorum of the voters before and after it.
    (having("misled").length === 0 || having("changed", "applied").length === 0) &&
    (having("applied").length === 0 || (isQuorum(before, mayHaveChange) && isQuorum(after, mayHaveChange)))
  )
}

export function* situationsOf(bound: Bound): Generator<Situation> {
  for (const servers of assignmentsOf(bound)) {
    const { start, isMuted } = bound
    if (!isReachable({ start, servers, cuts: [] })) continue
    for (const cuts of cutsOf(servers, bound.cutsMax))
      for (let order = 0; order < (bound.orders ?? 1); order++)
        yield* new Map(
          numberingsOf({ start, servers, cuts, ...(isMuted && cuts.length > 0 && { isMuted }), order }).map((one) => [textOf(one), one]),
        ).values()
  }
}
