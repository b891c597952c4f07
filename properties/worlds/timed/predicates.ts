/** Facts about a state: the servers that can work together, and those that do. They come from the faults and the outputs, not from heartbeats. */
import { type Ensemble, isQuorumOf, isVoter, meetsEveryQuorum, type Member, weightOf } from "../../../src/base/ensemble.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import { isRetiring } from "../../../src/protocol/extensions/handover/state.ts"
import { lastZxidOf } from "../../../src/protocol/zookeeper/zab/state.ts"
import type { ExemptionName } from "../../engine/exemptions.ts"
import { foreignId } from "../machine/replacements.ts"
import { historyOf } from "../zab/world/world.ts"
import { isConnected } from "./due.ts"
import {
  ghostsOf,
  has,
  isApache,
  isLinked,
  isMuted,
  type Position,
  positionsOf,
  processAt,
  serverAt,
  type Surroundings,
  surroundingsOf,
  type World,
} from "./world.ts"

/** Remembers the last result, because many properties ask for it in the same state. */
const remembered = <T>(factOf: (world: World) => T): ((world: World) => T) => {
  let last: { readonly world: World; readonly fact: T } | undefined
  return (world) => (last?.world === world ? last : (last = { world, fact: factOf(world) })).fact
}

/** The committed members. */
export const membersOf = remembered((world): Ensemble => world.stage.configurations.membersAfter(ghostsOf(world).committed))

export const isQuorumIn = (ensemble: Ensemble, servers: readonly Position[]): boolean =>
  isQuorumOf(ensemble, (id) => servers.includes(id - 1))

export const isForeign = (world: World, at: Position): boolean => serverAt(world, at).identity?.id === foreignId

/** True if a server runs, and neither it nor its disk has a fault. */
export const isHealthy = (world: World, at: Position): boolean => {
  const { paused, hung } = surroundingsOf(world)
  return (
    serverAt(world, at).peer !== undefined && !has(paused | hung, at) && processAt(world, at).end === undefined && !isForeign(world, at)
  )
}

const hasBadLinks = ({ unheard, muted }: Surroundings): boolean => unheard.some((bits, at) => (bits | muted[at]!) !== 0)

export const hasFaults = remembered(
  (world): boolean => hasBadLinks(surroundingsOf(world)) || positionsOf(world.stage).some((at) => !isHealthy(world, at)),
)

export const haveAllHeartbeats = ({ stage }: World): boolean => stage.constants.apache.length === 0

/** The learners that serve clients with this leader, and reach it. */
export const learnersOf = (world: World, leader: Position): readonly Position[] =>
  positionsOf(world.stage).filter(
    (at) =>
      isConnected(world, leader, at) &&
      serverAt(world, at).serving !== undefined &&
      isHealthy(world, at) &&
      isLinked(surroundingsOf(world), leader, at),
  )

/** The leader that has a healthy quorum of followers; undefined if there is none. Its own disk may hang. */
export const workingLeader = remembered((world): Position | undefined =>
  positionsOf(world.stage).find((at) => {
    const { serving, peer } = serverAt(world, at)
    if (serving !== "leader" || has(surroundingsOf(world).paused, at) || isForeign(world, at) || isRetiring(peer!)) return false
    const followers = learnersOf(world, at).filter((one) => serverAt(world, one).serving === "follower")
    return isQuorumIn(peer!.zab.settings.ensemble, isHealthy(world, at) ? [at, ...followers] : followers)
  }),
)

export const isAvailable = (world: World): boolean => workingLeader(world) !== undefined

/** True from a step that gives up data until the next history begins. */
export const isGivenUp = (world: World): boolean => surroundingsOf(world).givenUp !== undefined

/** True while the log of a running server has other members than the committed ones. */
export const isChanging = remembered(
  (world): boolean =>
    world.stage.constants.spares !== undefined &&
    positionsOf(world.stage).some((at) => {
      const { peer, disk, todo } = serverAt(world, at)
      const log = [...historyOf(disk), ...todo.flatMap((task) => (task._tag === "Append" ? task.txn : []))]
      return peer !== undefined && world.stage.configurations.membersAfter(log) !== membersOf(world)
    }),
)

/**
 * True if a server has promised a later epoch than its leader's, and may have to wait for the next election: it has a newer history, or an epoch
 * that the members cannot have reached by failed attempts. A backup has no such promise.
 */
const isAhead = (world: World, at: Position, leader: Position): boolean => {
  const [{ disk }, { disk: leaders }] = [serverAt(world, at), serverAt(world, leader)]
  const isFar = disk.current > leaders.current || disk.accepted - leaders.current > membersOf(world).members.length
  return isFar && serverAt(world, at).loss?.verdict !== "possible"
}

/** True if no fault lasts, and all members serve with one leader. */
export const isSettled = remembered((world): boolean => {
  const leader = hasFaults(world) ? undefined : workingLeader(world)
  if (leader === undefined) return false
  const learners = learnersOf(world, leader)
  return membersOf(world).members.every(({ id }) => id - 1 === leader || learners.includes(id - 1) || isAhead(world, id - 1, leader))
})

/** True if all members serve with this leader. */
export const serveAll = (world: World, leader: Position): boolean => {
  const learners = learnersOf(world, leader)
  return membersOf(world).members.every(({ id }) => id - 1 === leader || learners.includes(id - 1))
}

/** True if all members serve, and those with heartbeats have opened the connections of their election ports again. */
export const isComplete = (world: World): boolean => {
  const { members } = membersOf(world)
  const beating = members.filter(({ id }) => !isApache(world.stage, id - 1))
  const areConnected = (one: Member, other: Member): boolean =>
    one === other ||
    (one.role === "observer" && other.role === "observer") ||
    processAt(world, one.id - 1).links[other.id - 1]!.state === "open"
  return (
    isSettled(world) &&
    members.every(({ id }) => serverAt(world, id - 1).serving !== undefined) &&
    beating.every((one) => beating.every((other) => areConnected(one, other)))
  )
}

/** True if a server answers clients as a part of the ensemble. */
export const servesClients = (world: World, at: Position): boolean => {
  const { serving } = serverAt(world, at)
  return serving !== undefined && serving !== "read-only" && !processAt(world, at).isCutOff && !has(surroundingsOf(world).paused, at)
}

/** True if a server has told its operator that too few servers are intact. */
export const awaitsOperator = (world: World): boolean => positionsOf(world.stage).some((at) => processAt(world, at).awaitsOperator)

export const isIntact = (world: World, at: Position): boolean =>
  serverAt(world, at).loss === undefined && serverAt(world, at).peer?.repair === undefined

/** True if a server has damaged files, or lacks logs. Only an operator may give these up. */
export const hasCertainLoss = (world: World): boolean =>
  positionsOf(world.stage).some((at) => serverAt(world, at).loss?.verdict === "certain")

/** True if the intact servers have every committed write, and can continue without an operator. */
export const needsNoOperator = (world: World, among = positionsOf(world.stage)): boolean => {
  const intact = among.filter((at) => isIntact(world, at) && !isForeign(world, at))
  const canFill = haveAllHeartbeats(world) && world.stage.constants.spares === undefined
  return canFill ? meetsEveryQuorum(membersOf(world), (id) => intact.includes(id - 1)) : isQuorumIn(membersOf(world), intact)
}

const isNewer = (world: World, one: Position, other: Position): boolean => {
  const [first, second] = [serverAt(world, one).disk, serverAt(world, other).disk]
  return (first.current - second.current || Zxid.compare(lastZxidOf(historyOf(first)), lastZxidOf(historyOf(second)))) > 0
}

/**
 * True if ZooKeeper's election finds a leader: a quorum of healthy, intact voters reach each other in both directions. None of them may hear a
 * voter that reaches no such quorum, because its vote would be passed on, and could win every round.
 */
const canVote = (world: World): boolean => {
  const [members, surroundings] = [membersOf(world), surroundingsOf(world)]
  const voters = positionsOf(world.stage).filter((at) => isVoter(members, at + 1) && isHealthy(world, at) && isIntact(world, at))
  const neighboursOf = (at: Position): readonly Position[] => voters.filter((other) => isLinked(surroundings, at, other))
  const misleading = voters.filter((at) => !isQuorumIn(members, neighboursOf(at)))
  const isWhole = (group: readonly Position[]): boolean =>
    group.every(
      (one) => group.every((other) => isLinked(surroundings, one, other)) && !misleading.some((at) => isLinked(surroundings, one, at)),
    )
  return voters.map(neighboursOf).some((group) => isQuorumIn(members, group) && isWhole(group))
}

/**
 * The reason why no leader need work while the present faults last: no healthy server reaches a healthy quorum, or a known limit applies. With
 * heartbeats, it is enough that one server reaches a quorum whose histories are not newer than its own. (Spec: CanLead in module Partitions.)
 */
export const obstacleIn = (world: World): "no quorum" | ExemptionName | undefined => {
  const [members, surroundings] = [membersOf(world), surroundingsOf(world)]
  const canOneLead = (servers: readonly Position[], supports: (one: Position, leader: Position) => boolean = () => true): boolean =>
    servers.some(
      (at) =>
        weightOf(members, at + 1) > 0 &&
        isQuorumIn(
          members,
          servers.filter((one) => isLinked(surroundings, at, one) && !isMuted(surroundings, at, one) && supports(one, at)),
        ),
    )
  const healthy = positionsOf(world.stage).filter((at) => isHealthy(world, at))
  const intact = healthy.filter((at) => isIntact(world, at))
  if (!canOneLead(healthy)) return "no quorum"
  if (!canOneLead(intact)) {
    const isWhole = (surroundings.paused | surroundings.hung) === 0 && !hasBadLinks(surroundings)
    return isWhole && needsNoOperator(world, healthy) ? undefined : "TooFewIntact"
  }
  if (isChanging(world)) return "ChangeInProgress"
  if (!haveAllHeartbeats(world)) return canVote(world) ? undefined : "BesideApache"
  return canOneLead(intact, (one, leader) => !isNewer(world, one, leader)) ? undefined : "PartialPartition"
}

export const canCommunicate = (world: World): boolean => obstacleIn(world) === undefined
