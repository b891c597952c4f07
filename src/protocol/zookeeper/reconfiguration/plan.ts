/**
 * Decides if a leader may propose a reconfiguration, and splits a large one into several steps. A
 * step is safe only if every quorum of the old configuration shares a server with every quorum of
 * the new one. So this module searches for a chain of configurations in which each one can safely
 * follow the one before. The leader proposes the last configuration of the chain that it can reach
 * in one step. When that is committed, the leader plans the rest again. (Spec: module
 * Reconfiguration, action Reconfigure for each step.)
 *
 * These are Raft's single-server changes, and a departure from ZooKeeper, which makes any change in
 * one step with the old and the new quorum.
 */
import {
  commonDivisor,
  type Ensemble,
  ensembleOf,
  isQuorumOf,
  isVoter,
  type Member,
  positionOf,
  quorumsMeet,
  type ServerId,
} from "../../../base/ensemble.ts"
import type { Txn } from "../zab/packet.ts"
import type { State as ZabState } from "../zab/state.ts"
import { arrayOf } from "../zab/txn-list.ts"

/**
 * A reconfiguration that needs several transactions. `version` is that of its last configuration so
 * far.
 */
export type Unfinished = { readonly request: unknown; readonly version: bigint }

/**
 * Compares a request with the reconfigurations before it. It is the `first` transaction for this
 * request, or the `next` one after a step, or it is `blocked`, because another reconfiguration is
 * not committed or not complete. `version` is that of the last configuration.
 */
export const turnOf = (
  request: unknown,
  { pending, epoch }: Pick<ZabState, "pending" | "epoch">,
  version: bigint,
  unfinished: Unfinished | undefined,
  changesMembers: (txn: Txn) => boolean,
): "first" | "next" | "blocked" => {
  // After a change of the leader, the request is not continued.
  const isBetweenSteps = unfinished !== undefined && unfinished.version === version && Number(version >> 32n) === epoch
  if (arrayOf(pending).some(changesMembers) || (isBetweenSteps && unfinished.request !== request)) return "blocked"
  return isBetweenSteps ? "next" : "first"
}

/** Reasons why a leader must not propose a configuration. */
export type ReconfigurationError =
  /** The new configuration has fewer participants than required. */
  | "too few"
  /**
   * A quorum of the new configuration may share no server with a quorum of the current
   * configuration.
   */
  | "disjoint quorums"
  /**
   * The leader and the servers that acknowledge its proposals are no quorum of the new
   * configuration.
   */
  | "no quorum"

/**
 * True for a server that acknowledges proposals: the leader and its followers. Observers receive
 * transactions after the commit.
 */
const acknowledges = ({ settings: { ensemble, self }, learners }: Leading, id: ServerId): boolean =>
  id === self || (isVoter(ensemble, id) && learners[positionOf(ensemble, id) ?? -1]?.progress === "SERVING")

/**
 * The observers among the participants of a new configuration. They follow the leader, but cannot
 * acknowledge the change.
 */
export const observersAmong = ({ settings: { ensemble }, learners }: Leading, after: Ensemble): readonly ServerId[] =>
  after.members
    .filter(({ id, role }) => {
      const position = positionOf(ensemble, id) ?? -1
      return role === "participant" && learners[position]?.progress === "SERVING" && !isVoter(ensemble, id)
    })
    .map(({ id }) => id)

/** A leader with its learners. */
export type Leading = Pick<ZabState, "settings" | "learners">

/** A requested reconfiguration. */
export type Change = {
  readonly before: Ensemble
  readonly after: Ensemble
  /** The minimum number of participants in `after`. */
  readonly participantsMin: number
}

/** The reason why the leader must not propose `after`; undefined if it may. */
export const reconfigurationError = (
  leading: Leading,
  { before, after, participantsMin }: Change,
): ReconfigurationError | undefined => {
  if (after.voters.length < participantsMin || after.groups.length === 0) return "too few"
  if (!quorumsMeet(before, after)) return "disjoint quorums"
  return isQuorumOf(after, (id) => acknowledges(leading, id)) ? undefined : "no quorum"
}

/** The participants with a weight above 0, by id. */
type WeightedVoters = ReadonlyMap<ServerId, Member>

/**
 * The maximum number of weight changes in a chain, which limits the number of transactions for one
 * request.
 */
const stepsMax = 200

/** The maximum number of configurations that a search examines. */
const triesMax = 2000

const hasWeight = ({ role, weight }: Member): boolean => role === "participant" && weight > 0

const weightedVotersOf = ({ members }: Ensemble): WeightedVoters =>
  new Map(members.filter(hasWeight).map((member) => [member.id, member]))

/** The numbers of the groups in ascending order. */
const groupsIn = (voters: WeightedVoters): number[] =>
  [...new Set([...voters.values()].map(({ group }) => group))].sort((a, b) => a - b)

/**
 * Renumbers the groups of `voters`, so that corresponding groups have the same number as in
 * `later`. Two groups correspond if both contain the leader. Otherwise, a group corresponds to the
 * one with which it shares the most members, and the groups in `order` choose first. The numbers
 * themselves have no meaning.
 */
const withMatchingGroups = (
  voters: WeightedVoters,
  later: WeightedVoters,
  leader: ServerId,
  order: readonly number[],
): WeightedVoters => {
  const free = new Set(groupsIn(later))
  // If each configuration has only one group, these correspond even without common members.
  const isOnly = free.size === 1 && groupsIn(voters).length === 1
  const unused = Math.max(-1, ...groupsIn(voters), ...free) + 1
  const numbers = new Map<number, number>()
  for (const [at, group] of order.entries()) {
    const shared = (number: number): number => {
      const both = [...voters.values()].filter(
        (member) => member.group === group && later.get(member.id)?.group === number,
      )
      return both.some(({ id }) => id === leader) ? Number.POSITIVE_INFINITY : both.length
    }
    const [best] = [...free].filter((number) => isOnly || shared(number) > 0).sort((a, b) => shared(b) - shared(a))
    if (best !== undefined) free.delete(best)
    numbers.set(group, best ?? unused + at)
  }
  return new Map(
    [...voters].map(([id, member]) => [id, { ...member, group: numbers.get(member.group) ?? member.group }]),
  )
}

/**
 * Moves one participant from its current weight and group towards `goal`, by one unit of weight. To
 * change its group, a participant first loses all weight in the old group. Returns undefined if the
 * participant has reached the goal.
 */
const nextMove = (
  now: Member | undefined,
  goal: Member | undefined,
  unit: number,
): { readonly member: Member; readonly rises: boolean } | undefined => {
  if (now === undefined) return goal && { member: { ...goal, weight: unit }, rises: true }
  if (now.weight === goal?.weight && now.group === goal.group) return undefined
  const rises = now.group === goal?.group && now.weight < goal.weight
  return { member: { ...now, weight: now.weight + (rises ? unit : -unit) }, rises }
}

/** The number of calls of `nextMove` that lead from `first` to `last`. */
const distance = (first: WeightedVoters, last: WeightedVoters, unit: number): number => {
  const between = (now: Member | undefined, goal: Member | undefined): number =>
    now !== undefined && goal !== undefined && now.group === goal.group
      ? Math.abs(now.weight - goal.weight)
      : (now?.weight ?? 0) + (goal?.weight ?? 0)
  return [...new Set([...first.keys(), ...last.keys()])].reduce(
    (sum, id) => sum + between(first.get(id), last.get(id)) / unit,
    0,
  )
}

/**
 * The orders in which groups can choose their corresponding groups; see `withMatchingGroups`. The
 * group of the leader is always the first. In the best order, groups with reachable servers follow,
 * because the other groups must be removed or refilled. A chain may exist only for another order,
 * so each of the other groups is also the first of one order.
 */
const ordersOf = (leading: Leading, voters: WeightedVoters): readonly (readonly number[])[] => {
  const leaders = voters.get(leading.settings.self)?.group
  const reachable = (group: number): number =>
    [...voters.values()].filter((member) => member.group === group && acknowledges(leading, member.id)).length
  const best = groupsIn(voters).sort(
    (a, b) => Number(b === leaders) - Number(a === leaders) || reachable(b) - reachable(a),
  )
  const fixed = best.filter((group) => group === leaders)
  const others = best.slice(fixed.length)
  return others.length < 2
    ? [best]
    : others.map((group) => [...fixed, group, ...others.filter((other) => other !== group)])
}

/** Searches for a chain from `before` to `after`, and returns the configurations between these two. */
const chainOf = (leading: Leading, change: Change): readonly Ensemble[] | "disjoint quorums" | "no quorum" => {
  const voters = weightedVotersOf(change.before)
  let result: ReturnType<typeof chainOf> = "no quorum"
  for (const order of ordersOf(leading, voters)) {
    result = chainFrom(
      leading,
      change,
      withMatchingGroups(voters, weightedVotersOf(change.after), leading.settings.self, order),
    )
    if (typeof result !== "string") return result
  }
  return result
}

/**
 * Searches for a chain. `first` are the voters of `before`, with the group numbers of `after`.
 * Unreachable servers leave first, and reachable servers join before other reachable servers leave.
 * In this order, the leader has a quorum in every step if it has one in `after`. The leader itself
 * can leave only in the last step, because it must propose all steps.
 */
const chainFrom = (
  leading: Leading,
  { before, after, participantsMin }: Change,
  first: WeightedVoters,
): readonly Ensemble[] | "disjoint quorums" | "no quorum" => {
  const { self } = leading.settings
  const last = weightedVotersOf(after)
  const unit = commonDivisor([...first.values(), ...last.values()].map(({ weight }) => weight))
  if (distance(first, last, unit) > stepsMax) return "disjoint quorums"
  const ids = [...new Set([...first.keys(), ...last.keys()])]
  // Observers, and participants with weight 0, change only in the last step.
  const others = before.members.filter((member) => !hasWeight(member))
  /**
   * Sorts the moves: first unreachable servers leave, then reachable ones join, reachable ones
   * leave, and unreachable ones join.
   */
  const rankOf = (id: ServerId, rises: boolean): number => (acknowledges(leading, id) ? (rises ? 1 : 2) : rises ? 3 : 0)
  const movesFrom = (now: WeightedVoters): readonly Member[] =>
    ids
      .flatMap((id) => {
        const move = nextMove(now.get(id), last.get(id), unit)
        return move === undefined ? [] : [{ ...move, rank: rankOf(id, move.rises) }]
      })
      .sort((a, b) => a.rank - b.rank)
      .map(({ member }) => member)

  const tried = new Set<string>()
  const search = (now: WeightedVoters, ensemble: Ensemble): readonly Ensemble[] | undefined => {
    if (reconfigurationError(leading, { before: ensemble, after, participantsMin }) === undefined) return []
    for (const moved of movesFrom(now)) {
      if (moved.id === self && moved.weight === 0) continue
      const voters = new Map([...now].filter(([id]) => id !== moved.id))
      if (moved.weight > 0) voters.set(moved.id, moved)
      // A server on its way to another group stays a participant if too few others remain.
      const stays = moved.weight === 0 && last.has(moved.id) && ensemble.voters.length <= participantsMin
      const kept = others.filter(({ id }) => !voters.has(id))
      const step = ensembleOf([...voters.values(), ...kept, ...(stays ? [moved] : [])])
      const text = JSON.stringify(step.members)
      if (tried.has(text) || tried.size === triesMax) continue
      tried.add(text)
      if (reconfigurationError(leading, { before: ensemble, after: step, participantsMin }) !== undefined) continue
      const rest = search(voters, step)
      if (rest !== undefined) return [step, ...rest]
    }
    return undefined
  }
  return search(first, before) ?? "no quorum"
}

/**
 * Returns the next configuration to propose, or the reason why the leader must refuse the
 * reconfiguration. For the last step, returns the object `change.after` itself.
 */
export const nextMembers = (leading: Leading, change: Change): Ensemble | ReconfigurationError => {
  const { after } = change
  const error = reconfigurationError(leading, change)
  if (error !== "disjoint quorums") return error ?? after
  // Without a quorum of the final configuration, the leader could not complete the chain.
  const finalError = reconfigurationError(leading, { ...change, before: after })
  if (finalError !== undefined) return finalError
  const chain = chainOf(leading, change)
  if (typeof chain === "string") return chain
  return (
    chain.findLast((step) => reconfigurationError(leading, { ...change, after: step }) === undefined) ?? "no quorum"
  )
}
