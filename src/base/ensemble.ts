/**
 * The members of an ensemble, and their quorums. (Spec: module Quorums. Apache: QuorumMaj, QuorumHierarchical.) All quorums are
 * hierarchical. A simple majority is a hierarchical quorum with one group, in which every participant has weight 1.
 */

/** A server's id: the N of `server.N`, from 0 to 2^53 - 1. */
export type ServerId = number

/** The leader's id in a vote that names no leader: Java's Long.MIN_VALUE, which a JavaScript number represents exactly. */
export const nobody: ServerId = -(2 ** 63)

export type Member = {
  readonly id: ServerId
  /** A participant votes. An observer follows the leader without a vote. */
  readonly role: "participant" | "observer"
  /** The weight of a participant's vote. A participant with weight 0 never leads. */
  readonly weight: number
  /** The group of a participant. A quorum needs a majority of the weight in a majority of the groups. */
  readonly group: number
}

/** An ensemble. A member's position is its index in `members`. Other arrays with data about the members use the same index. */
export type Ensemble = {
  /** Sorted by id. */
  readonly members: readonly Member[]
  /** The position of each member, by id. */
  readonly positions: ReadonlyMap<ServerId, number>
  /** The groups with a total weight above 0, with the positions of their participants. */
  readonly groups: readonly { readonly positions: readonly number[]; readonly weight: number }[]
  /** The positions of the participants. */
  readonly voters: readonly number[]
  /**
   * The id of this server if it is a guest: it uses the configuration of another server, and takes part in elections without a vote; see
   * `withGuest`. A guest does not propose itself.
   */
  readonly guest?: ServerId
}

/**
 * Creates an ensemble. The caller must check the members: their ids differ, no weight is negative, and at least one participant has a
 * positive weight.
 */
export const ensembleOf = (given: readonly Member[]): Ensemble => {
  const members = [...given].sort((a, b) => a.id - b.id)
  const voters = members.flatMap((member, position) => (member.role === "participant" ? [position] : []))
  const byGroup = new Map<number, number[]>()
  for (const position of voters) {
    const group = members[position]?.group ?? 0
    byGroup.set(group, [...(byGroup.get(group) ?? []), position])
  }
  const groups = [...byGroup.values()]
    .map((positions) => ({ positions, weight: positions.reduce((sum, position) => sum + (members[position]?.weight ?? 0), 0) }))
    .filter(({ weight }) => weight > 0)
  return { members, positions: new Map(members.map(({ id }, position) => [id, position])), groups, voters }
}

/** Creates an ensemble whose quorums are majorities of the participants. */
export const majority = (participants: readonly ServerId[], observers: readonly ServerId[] = []): Ensemble =>
  ensembleOf([
    ...participants.map((id): Member => ({ id, role: "participant", weight: 1, group: 0 })),
    ...observers.map((id): Member => ({ id, role: "observer", weight: 0, group: 0 })),
  ])

/** The position of a member; undefined for a server that is not a member. */
export const positionOf = (ensemble: Ensemble, id: ServerId): number | undefined => ensemble.positions.get(id)

/** True for the id of a participant. */
export const isVoter = (ensemble: Ensemble, id: ServerId): boolean => {
  const position = ensemble.positions.get(id)
  return position !== undefined && ensemble.members[position]?.role === "participant"
}

/** The weight of a participant; 0 for all other servers (QuorumVerifier.getWeight). */
export const weightOf = (ensemble: Ensemble, id: ServerId): number => {
  const position = ensemble.positions.get(id)
  const member = position === undefined ? undefined : ensemble.members[position]
  return member?.role === "participant" ? member.weight : 0
}

/**
 * True if the members for which `has` returns true are a quorum: they have a majority of the weight in a majority of the groups. (Spec:
 * IsQuorum. Apache: containsQuorum, SyncedLearnerTracker.addAck.)
 */
export const isQuorum = (ensemble: Ensemble, has: (position: number) => boolean): boolean => {
  let groupsWithMajority = 0
  for (const group of ensemble.groups) {
    let weight = 0
    for (const position of group.positions) if (has(position)) weight += ensemble.members[position]?.weight ?? 0
    if (2 * weight > group.weight) groupsWithMajority += 1
  }
  return 2 * groupsWithMajority > ensemble.groups.length
}

/** True if the members whose ids pass the test are a quorum. */
export const isQuorumOf = (ensemble: Ensemble, has: (id: ServerId) => boolean): boolean =>
  isQuorum(ensemble, (position) => has(ensemble.members[position]?.id ?? nobody))

/** True if each quorum has a member whose id passes the test. Of an even number of voters, half are enough for this, but no quorum. */
export const meetsEveryQuorum = (ensemble: Ensemble, has: (id: ServerId) => boolean): boolean => !isQuorumOf(ensemble, (id) => !has(id))

/**
 * Changes the roles of members. Adds the servers in `roles` that are not members yet, with weight 0. A leader uses this during a
 * reconfiguration, when learners are still connected in their previous roles. The quorums stay the same: a participant that becomes an
 * observer keeps its weight, because its ACKEPOCH still counts.
 */
export const withRoles = (ensemble: Ensemble, roles: ReadonlyMap<ServerId, Member["role"]>): Ensemble => {
  const hasRole = ([id, role]: readonly [ServerId, Member["role"]]): boolean =>
    ensemble.members[ensemble.positions.get(id) ?? -1]?.role === role
  if ([...roles].every(hasRole)) return ensemble
  const added = [...roles].flatMap(([id, role]): readonly Member[] =>
    ensemble.positions.has(id) ? [] : [{ id, role, weight: 0, group: 0 }],
  )
  const members = [...ensemble.members.map((member) => ({ ...member, role: roles.get(member.id) ?? member.role })), ...added].sort(
    (a, b) => a.id - b.id,
  )
  const positions = new Map(members.map(({ id }, position) => [id, position]))
  const newPosition = (position: number): number => positions.get(ensemble.members[position]?.id ?? nobody) ?? -1
  return {
    members,
    positions,
    groups: ensemble.groups.map((group) => ({ ...group, positions: group.positions.map(newPosition) })),
    voters: members.flatMap(({ role }, position) => (role === "participant" ? [position] : [])),
  }
}

/**
 * Makes a server a guest of the ensemble: the server can follow a leader, but never lead. If the ensemble contains the guest as a
 * participant, the other participants may need its vote for a quorum. So their votes count as a quorum if they would be a quorum together
 * with the guest's vote.
 */
export const withGuest = (ensemble: Ensemble, id: ServerId, role: Member["role"]): Ensemble => {
  const { members, groups, ...joined } = withRoles(ensemble, new Map([[id, role]]))
  const position = joined.positions.get(id) ?? -1
  const guestWeight = members[position]?.weight ?? 0
  // The guest alone can be the majority of a group, but never a quorum.
  const weightMin = groups.length > 1 ? -1 : 0
  return {
    ...joined,
    guest: id,
    members: members.map((member) => (member.id === id ? { ...member, weight: 0 } : member)),
    groups: groups.map((group) =>
      // With the guest's vote, the others are a quorum if 2 * (others + guest) > total, that is, 2 * others > total - 2 * guest.
      group.positions.includes(position) ? { ...group, weight: Math.max(group.weight - 2 * guestWeight, weightMin) } : group,
    ),
  }
}

/** The participants of an ensemble whose quorums are simple majorities; undefined if it has several groups or other weights than 1. */
const majorityVoters = ({ groups, members }: Ensemble): readonly ServerId[] | undefined => {
  const [group] = groups
  if (group === undefined || groups.length > 1) return undefined
  const voters = group.positions.flatMap((position) => members[position] ?? [])
  return voters.every(({ weight }) => weight === 1) ? voters.map(({ id }) => id) : undefined
}

/** The positive weights in one group, by participant. */
type Weights = ReadonlyMap<ServerId, number>

const weightsByGroup = ({ groups, members }: Ensemble): readonly Weights[] =>
  groups.map(({ positions }) => {
    const weighted = positions.flatMap((position) => members[position] ?? []).filter(({ weight }) => weight > 0)
    return new Map(weighted.map(({ id, weight }) => [id, weight]))
  })

const hasSameWeights = (one: Weights, other: Weights): boolean =>
  one.size === other.size && [...one].every(([id, weight]) => other.get(id) === weight)

/** The greatest common divisor of the numbers. */
export const commonDivisor = (numbers: readonly number[]): number => {
  const ofTwo = (one: number, other: number): number => (other === 0 ? one : ofTwo(other, one % other))
  return numbers.reduce(ofTwo, 0)
}

/**
 * True if exactly one weight differs between the two versions of a group, and the difference is the greatest common divisor of all weights.
 * Then every majority of one version shares a member with every majority of the other, because the weights of two disjoint majorities would
 * add up to more than the total weight.
 */
const differByUnit = (one: Weights, other: Weights): boolean => {
  const differences = [...new Set([...one.keys(), ...other.keys()])]
    .map((id) => Math.abs((one.get(id) ?? 0) - (other.get(id) ?? 0)))
    .filter((difference) => difference > 0)
  return differences.length === 1 && differences[0] === commonDivisor([...one.values(), ...other.values()])
}

/** True if the groups are equal, or if one group was added, removed, or changed as `differByUnit` allows. */
const groupQuorumsMeet = (before: readonly Weights[], after: readonly Weights[]): boolean => {
  const without = (groups: readonly Weights[], excluded: readonly Weights[]): readonly Weights[] =>
    groups.filter((group) => !excluded.some((other) => hasSameWeights(group, other)))
  const [removed, ...moreRemoved] = without(before, after)
  const [added, ...moreAdded] = without(after, before)
  if (moreRemoved.length + moreAdded.length > 0) return false
  return removed === undefined || added === undefined || differByUnit(removed, added)
}

/**
 * True if every quorum of one ensemble shares a member with every quorum of the other. Then a reconfiguration from one to the other is
 * safe. Otherwise, two disjoint quorums could elect two leaders. Adding or removing one participant of a majority ensemble is always safe.
 * With groups or weights, this function is conservative: it returns false for some ensembles whose quorums do meet. (Spec: Successors in
 * module Reconfiguration.)
 */
export const quorumsMeet = (one: Ensemble, other: Ensemble): boolean => {
  const [voters, otherVoters] = [majorityVoters(one), majorityVoters(other)]
  if (voters === undefined || otherVoters === undefined) return groupQuorumsMeet(weightsByGroup(one), weightsByGroup(other))
  const majorityOf = ({ length }: readonly ServerId[]): number => Math.floor(length / 2) + 1
  return majorityOf(voters) + majorityOf(otherVoters) > new Set([...voters, ...otherVoters]).size
}

/** The participants whose votes have a weight. */
export const votersOf = ({ groups, members }: Ensemble): readonly ServerId[] =>
  members.flatMap(({ id, weight }, position) => (weight > 0 && groups.some(({ positions }) => positions.includes(position)) ? id : []))

/** The weight and the group of each voter, as in `1x3x0-2x1x0`; undefined if the quorums are majorities of the voters. */
export const weightsOf = ({ groups, members }: Ensemble): string | undefined => {
  if (groups.length === 1 && members.every(({ weight }) => weight <= 1)) return undefined
  const entries = members.flatMap(({ id, weight }, position) => {
    const group = groups.findIndex(({ positions }) => positions.includes(position))
    return weight > 0 && group >= 0 ? `${id}x${weight}x${group}` : []
  })
  return entries.join("-")
}

/** The ensemble of these voters. `weights` is a result of `weightsOf`, and counts only if it describes the same voters. */
export const weighted = (voters: readonly ServerId[], weights: string | undefined): Ensemble => {
  const members = (weights?.split("-") ?? []).map((entry): Member => {
    const [id = nobody, weight = 0, group = 0] = entry.split("x").map(Number)
    return { id, role: "participant", weight, group }
  })
  return members.map(({ id }) => id).join() === voters.join() ? ensembleOf(members) : majority(voters)
}
