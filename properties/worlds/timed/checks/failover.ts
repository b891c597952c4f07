/** Progress, and the times of a failover. */
import { weightOf } from "../../../../src/base/ensemble.ts"
import { statusIn } from "../../../../src/protocol/extensions/heartbeats/status.ts"
import { countJudged, type ExemptionName, isExempt } from "../../../engine/exemptions.ts"
import { isPrefix } from "../../zab/world/world.ts"
import type { Course, Failure } from "../course.ts"
import { isConnected } from "../due.ts"
import * as Is from "../predicates.ts"
import {
  connectMs,
  arrives,
  ghostsOf,
  has,
  isApache,
  isLinked,
  type Position,
  positionsOf,
  processAt,
  serverAt,
  type Stage,
  surroundingsOf,
  type World,
} from "../world.ts"
import type { Properties, Property, Quiet } from "./property.ts"

// Progress

/**
 * The longest time from the last disturbance to a working leader. Leader and learners each need up to `syncLimit` to give up a silent link. Each
 * server that is out of reach can win an election in vain, which costs `initLimit`.
 */
const electingMs = ({ role, count }: Stage): number => 2 * role.syncLimitMs + count * role.initLimitMs + 2 * connectMs

/** The same while members change. A candidate can take a minute to offer its configuration again, and attempts of random length follow. */
export const progressMs = (stage: Stage): number => electingMs(stage) + (stage.constants.spares === undefined ? 0 : 66_000)

/** The reason why an ensemble may lack its leader, or without faults a member. */
const excuseIn = ({ world, calmMs, leader }: Quiet): "no quorum" | ExemptionName | undefined => {
  if (Is.hasFaults(world)) return Is.obstacleIn(world)
  if (leader !== undefined && Is.isSettled(world)) return "FarLaterEpoch"
  if (Is.awaitsOperator(world) && !Is.needsNoOperator(world) && Is.hasCertainLoss(world)) return "TooFewIntact"
  return Is.isChanging(world) && calmMs <= progressMs(world.stage) ? "ChangeInProgress" : undefined
}

const progress: Property = {
  whenQuiet: (quiet, course) => {
    const { world, untilMs, calmMs, leader } = quiet
    const works = leader !== undefined && (Is.hasFaults(world) || Is.serveAll(world, leader))
    const excuse = works ? undefined : excuseIn(quiet)
    if (excuse !== undefined && excuse !== "no quorum" && isExempt(excuse)) {
      if (excuse === "ChangeInProgress") course.changingMs = untilMs
      return true
    }
    countJudged("Progress")
    return works || excuse === "no quorum" || Math.min(calmMs, untilMs - course.changingMs) <= electingMs(world.stage)
  },
}

/** True if the short times of heartbeats do not apply. */
export const isBesideApache = (world: World): boolean => !Is.haveAllHeartbeats(world) && isExempt("BesideApache")

/** The time in which the only failure is forgotten after its end: a server dials again at each tenth beat, or polls for its repair. */
const recoveryMs = 2500

const recoveryIsBrief: Property = {
  whenQuiet: ({ world, calmMs }, { hasOneFailure }) => {
    if (!hasOneFailure || calmMs <= recoveryMs || Is.hasFaults(world) || isBesideApache(world)) return true
    if (!Is.isSettled(world)) return !Is.needsNoOperator(world) && isExempt("TooFewIntact")
    return calmMs <= recoveryMs + connectMs || Is.isComplete(world)
  },
}

const quorumCommits: Property = {
  whenQuiet: ({ world, leader }) => {
    if (leader === undefined) return true
    const { peer, tree } = serverAt(world, leader)
    return peer!.zab.pending.length === 0 && Is.learnersOf(world, leader).every((at) => serverAt(world, at).tree.length === tree.length)
  },
}

const historyStays: Property = {
  whenQuiet: ({ world, leader }, { required }) => {
    if (leader === undefined || !Is.isSettled(world)) return true
    const { tree } = serverAt(world, leader)
    return isPrefix(required, tree) && Is.learnersOf(world, leader).every((at) => isPrefix(serverAt(world, at).tree, tree))
  },
}

// Failover

/** True if no disturbance has concerned the leader and a quorum since the ensemble was at rest. */
const keepsQuorum = (world: World, { leader, troubled }: Course): boolean =>
  leader !== undefined &&
  !has(troubled, leader) &&
  Is.isQuorumIn(
    Is.membersOf(world),
    positionsOf(world.stage).filter((at) => !has(troubled, at)),
  )

const isSilence = ({ event }: Failure): boolean => event._tag === "Block" || event._tag === "Pause"

/** The silence that ends no role: two beats. */
const toleratedMs = 400

/** True if a handover must take place, false if it must be refused, and undefined for any other failure. */
const mustHandOver = ({ event, before, leader }: Failure): boolean | undefined => {
  if (event._tag !== "HandOver") return undefined
  const { server, other, untrusted } = event
  const members = Is.membersOf(before)
  const mayLead = (at: Position): boolean => at !== leader && weightOf(members, at + 1) > 0 && !isApache(before.stage, at)
  if (server !== leader || isApache(before.stage, leader) || !(other < 0 ? positionsOf(before.stage).some(mayLead) : mayLead(other)))
    return false
  if (isBesideApache(before)) return undefined
  return has(untrusted, leader) ? false : untrusted === 0 ? true : undefined
}

const leaderStays: Property = {
  ofOutput: {
    RoleEnds: ({ at }, { after }, course) => {
      const { failure, troubled } = course
      const passedMs = surroundingsOf(after).nowMs - (failure?.atMs ?? 0)
      // A server that joins after the silence has begun can still miss the heartbeats from before an earlier one.
      const isEarly = ({ before }: Failure): boolean => passedMs < toleratedMs && serverAt(before, at).peer?.zab.role !== "LOOKING"
      if (failure !== undefined && (mustHandOver(failure) === false || (isSilence(failure) && isEarly(failure)))) return false
      if (!keepsQuorum(after, course) || !Is.membersOf(after).positions.has(at + 1)) return true
      // A follower that has lost only its own link waits for it until syncLimit.
      const { syncLimitMs, tickMs } = after.stage.role
      return has(troubled, at) && (failure === undefined || !isSilence(failure) || passedMs >= syncLimitMs - tickMs / 2)
    },
  },
}

/** True if no packet passes between a server and any other one, in at least one direction. */
const isIsolated = (world: World, at: Position): boolean =>
  positionsOf(world.stage).every((other) => other === at || !isLinked(surroundingsOf(world), at, other))

/** True if a failure concerns the leader alone, and all other servers still reach each other. */
const endsOnlyLeader = ({ event, leader }: Failure, world: World): boolean => {
  if (event._tag === "Block") return isIsolated(world, leader) && event.links.every((link) => link.includes(leader))
  return ["Crash", "PowerLoss", "LoseDisk", "Stop", "Pause"].includes(event._tag) && "server" in event && event.server === leader
}

/** True if an election needs no timeout: all voters can lead, and begin the same round. */
const haveEqualVotes = (world: World): boolean => {
  const voters = Is.membersOf(world).members.filter(({ role }) => role === "participant")
  return (
    voters.every(({ weight }) => weight > 0) && new Set(voters.map(({ id }) => serverAt(world, id - 1).peer?.election.clock)).size === 1
  )
}

/** The longest time without a working leader after a failure; undefined if only the limit of `Progress` applies. */
const failOverMs = (failure: Failure, world: World, { addedMs }: Course): number | undefined => {
  const { event } = failure
  const silenceMs = addedMs + world.stage.constants.busyMs
  if (event._tag === "HandOver") return mustHandOver(failure) === true ? 60 : undefined
  if (!Is.canCommunicate(world)) return undefined
  if (isBesideApache(world)) return !isSilence(failure) && endsOnlyLeader(failure, world) ? 700 : undefined
  if (!endsOnlyLeader(failure, world)) return event._tag === "Block" ? 3000 + silenceMs : undefined
  return (isSilence(failure) ? 1100 + silenceMs : 0) + (haveEqualVotes(failure.before) ? 100 : 700)
}

const failOverIsBrief: Property = {
  whenQuiet: ({ world, calmMs, leader }, course) => {
    const { failure } = course
    if (failure === undefined) return true
    const { event, before } = failure
    const limitMs = failOverMs(failure, world, course)
    if (limitMs === undefined || calmMs <= limitMs) return true
    if (leader === undefined) return false
    const epochs = ghostsOf(world).initial.filter((one) => !ghostsOf(before).initial.includes(one)).length
    if (event._tag === "HandOver") return epochs === 1 && leader !== failure.leader && (event.other < 0 || leader === event.other)
    const needsNobody = event._tag === "Block" && Is.isQuorumIn(Is.membersOf(world), [failure.leader])
    return !endsOnlyLeader(failure, world) || epochs === (needsNobody ? 0 : 1)
  },
}

const clientsStay: Property = {
  ofOutput: {
    CutOff: ({ output, at }, { after }, course) => {
      const { failure, troubled } = course
      if (!output.isCutOff || !Is.membersOf(after).positions.has(at + 1)) return true
      if ((serverAt(after, at).serving ?? "read-only") === "read-only") return false
      if (failure !== undefined && isSilence(failure) && surroundingsOf(after).nowMs - failure.atMs < toleratedMs) return false
      return !keepsQuorum(after, course) || has(troubled, at)
    },
  },
  whenQuiet: ({ world, calmMs, leader }, { addedMs }) =>
    leader === undefined ||
    calmMs <= 2 * connectMs + addedMs ||
    [leader, ...Is.learnersOf(world, leader)].every((at) => Is.servesClients(world, at)),
}

const servesOnlyWithQuorum: Property = {
  whenQuiet: ({ world, calmMs, leader }, { failure, addedMs }) => {
    const { role, constants } = world.stage
    const surroundings = surroundingsOf(world)
    const serving = positionsOf(world.stage).filter((at) => Is.servesClients(world, at) && !Is.isForeign(world, at))
    if (failure?.event._tag === "Block" && leader !== undefined && calmMs > 2000 + addedMs + constants.busyMs)
      if (serving.some((at) => at !== leader && isIsolated(world, at)) && !isBesideApache(world)) return false
    if (calmMs <= 2 * role.syncLimitMs + 2 * role.tickMs) return true
    return serving.every((at) => {
      const { zab } = serverAt(world, at).peer!
      const own = zab.role === "LEADING" ? at : zab.leader - 1
      const isHeard = (one: Position): boolean => one === own || (isConnected(world, own, one) && isLinked(surroundings, own, one))
      const its = serverAt(world, own).peer?.zab.settings.ensemble
      return its !== undefined && isHeard(at) && Is.isQuorumIn(its, positionsOf(world.stage).filter(isHeard))
    })
  },
}

const stalledServersLeave: Property = {
  whenQuiet: ({ world, untilMs }, { calmSinceMs, writtenMs }) => {
    const { role } = world.stage
    if (untilMs - Math.max(calmSinceMs, writtenMs) <= role.syncLimitMs + 2 * role.tickMs) return true
    return positionsOf(world.stage).every((at) => {
      const { serving, todo, peer } = serverAt(world, at)
      if (has(surroundingsOf(world).paused, at)) return true
      const unlogged = todo.filter(({ _tag }) => _tag === "Append").length
      if (serving === "follower") return unlogged === 0 || !arrives(surroundingsOf(world), peer!.zab.leader - 1, at)
      return serving !== "leader" || (peer!.zab.pending.length === 0 && unlogged <= role.unloggedBytesMax)
    })
  },
}

/**
 * The heartbeats of a server tell the truth about its leader, once a failure has lasted for some time. (Spec: Free in module Partitions.) Those
 * of a server without a leader also tell if it reaches a quorum. (Spec: ReachesQuorum.)
 */
const heartbeatsAreTrue: Property = {
  ofOutput: {
    Heartbeat: ({ output: { heartbeat }, at, step: { state } }, { after: world }, course) => {
      const { failure, addedMs, rests } = course
      const status = statusIn(heartbeat)
      const isIntact = state.repair === undefined && (processAt(world, at).end ?? "anew") === "anew"
      const mayHang = state.rolePhase._tag === "AwaitingDisk" && status.availability === "hung"
      if (heartbeat.isIntact !== isIntact && state.stop !== "ready" && !mayHang) return false
      const blamesFiles = ["new", "repairing", "filling"].includes(status.availability)
      if (blamesFiles ? state.repair === undefined : status.availability === "hung" && !mayHang) return false
      if (!Is.membersOf(world).positions.has(at + 1)) return true
      if (rests)
        return (
          !status.suspectsLeader &&
          !status.isLeaderless &&
          !status.hasPreVoteQuorum &&
          status.isElectable &&
          status.epoch === state.zab.epoch
        )
      const passedMs = surroundingsOf(world).nowMs - (failure?.atMs ?? 0)
      if (failure?.event._tag !== "Block" || passedMs <= 3000 + addedMs + world.stage.constants.busyMs || isBesideApache(world)) return true
      // A follower does not watch its links to other learners, so only the servers that this one does not hear are certain.
      const linked = positionsOf(world.stage).filter((other) => arrives(surroundingsOf(world), other, at))
      if (status.state === "LOOKING" && status.isElectable && !Is.isQuorumIn(Is.membersOf(world), linked)) return false
      const leader = Is.workingLeader(world)
      const hasLeader = leader !== undefined && (leader === at || Is.learnersOf(world, leader).includes(at))
      return hasLeader ? !status.isLeaderless : status.isLeaderless || state.zab.phase !== "BROADCAST"
    },
  },
}

export const ofFailOver: Properties = {
  Progress: progress,
  RecoveryIsBrief: recoveryIsBrief,
  QuorumCommits: quorumCommits,
  HistoryStays: historyStays,
  LeaderStays: leaderStays,
  FailOverIsBrief: failOverIsBrief,
  ClientsStay: clientsStay,
  ServesOnlyWithQuorum: servesOnlyWithQuorum,
  StalledServersLeave: stalledServersLeave,
  HeartbeatsAreTrue: heartbeatsAreTrue,
}
