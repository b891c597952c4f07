/** The duties of the state machine towards its process: answers to its requests, and outputs in their order. */
import { hasAnnounced } from "../../../../src/protocol/extensions/heartbeats/links.ts"
import { isVoter } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Output, Step } from "../../../../src/protocol/server/state.ts"
import { isWithdrawn } from "../../../../src/protocol/zookeeper/peer/roles.ts"
import { sameTxn } from "../../zab/world/world.ts"
import type { Conduct } from "../course.ts"
import * as Is from "../predicates.ts"
import { connectMs, ghostsOf, has, isApache, type Position, positionsOf, serverAt, surroundingsOf } from "../world.ts"
import { allHold, type Properties, type Property } from "./property.ts"

// Requests of the process

const requestsAreAnswered: Property = {
  whenQuiet: ({ world, untilMs, calmMs, leader }, { stops, handOvers, confirmations, failure, joinedMs }) => {
    const { shutdownMs, tickMs } = world.stage.role
    const runs = (at: Position): boolean => !has(surroundingsOf(world).paused, at)
    const stopMs = failure?.event._tag === "Stop" ? 60 : 2 * shutdownMs + 100
    const handOverMs = failure?.event._tag === "HandOver" ? 60 : connectMs + 2000 + tickMs + 100
    return (
      (calmMs <= stopMs || ![...stops].some(runs)) &&
      (calmMs <= handOverMs || ![...handOvers].some(runs)) &&
      (leader === undefined || Math.min(calmMs, untilMs - joinedMs) <= tickMs / 2 || !confirmations.has(leader))
    )
  },
}

const stopLosesNothing: Property = {
  whenQuiet: ({ world, calmMs }, course) => {
    // After a new connection, the leader needs the next heartbeat of its successor.
    if (calmMs <= 450) return true
    const all = positionsOf(world.stage)
    const leader = all.find((at) => serverAt(world, at).peer?.handOver?._tag === "Draining")
    if (leader === undefined || Is.hasFaults(world)) return true
    const isHealthy = (at: Position): boolean =>
      Is.isIntact(world, at) && serverAt(world, at).peer?.stop === "none" && Is.learnersOf(world, leader).includes(at)
    return allHold(course, {
      "a leader does not wait for followers that have nothing left to do": !all.every((at) => at === leader || isHealthy(at)),
    })
  },
  ofOutput: {
    ReadyToStop: ({ at, step }, { after }, { failure }) => {
      if (failure?.event._tag !== "Stop" || at !== failure.leader || step.state.zab.role !== "LEADING") return true
      const { pending, processed } = step.state.zab
      const hasAll = (one: Position): boolean => Zxid.compare(serverAt(after, one).peer!.zab.lastLogged, processed) >= 0
      return (
        pending.length === 0 && Is.membersOf(after).members.every(({ id, role }) => role === "observer" || id - 1 === at || hasAll(id - 1))
      )
    },
    Zab: ({ output, step: { before } }) =>
      output.output._tag !== "Proposed" ||
      (before?.rolePhase._tag === "Active" &&
        before.handOver?._tag !== "Draining" &&
        (before.stop === "none" || before.stop === "requested")),
  },
}

const confirmsOnlyLatest: Property = {
  ofOutput: {
    LeadConfirmed: ({ at, step: { state } }, { after }, { confirmations }) =>
      confirmations.has(at) && (Is.isGivenUp(after) || confirmations.get(at)! <= state.zab.epoch),
  },
}

// Outputs

const modeOf = ({ state: { zab } }: Step): string =>
  zab.role === "LOOKING"
    ? "read-only"
    : zab.role === "LEADING"
      ? "leader"
      : isVoter(zab.settings.ensemble, zab.settings.self)
        ? "follower"
        : "observer"

const servesInItsMode: Property = {
  ofOutput: {
    Serve: ({ output, step, at }, { after }) => {
      if (output.mode === "read-only")
        return after.stage.role.readOnlyAfterMs !== null && serverAt(after, at).peer?.repair?._tag !== "UnderRepair"
      const { zab, repair } = step.state
      if (zab.phase !== "BROADCAST") return true
      return output.mode === modeOf(step) && output.epoch === zab.epoch && (repair === undefined || output.mode === "observer")
    },
  },
  whenQuiet: ({ world, calmMs }, { lookingSinceMs }) => {
    const { readOnlyAfterMs } = world.stage.role
    if (readOnlyAfterMs === null || calmMs === 0) return true
    const { nowMs, paused } = surroundingsOf(world)
    return positionsOf(world.stage).every((at) => {
      const { peer, serving, loss } = serverAt(world, at)
      if (peer?.zab.role !== "LOOKING" || peer.repair !== undefined || loss !== undefined || has(paused, at)) return true
      return (serving === "read-only") === nowMs - lookingSinceMs[at]! >= readOnlyAfterMs
    })
  },
}

/** The reasons for which a correct server closes the connection to another correct one. */
const expectedViolations = /is already promised|cannot truncate the log|has the data of ensemble/

const peersKeepProtocol: Property = {
  ofOutput: { Zab: ({ output: { output } }) => output._tag !== "Violation" || expectedViolations.test(output.violation) },
}

const deliversCommitted: Property = {
  ofOutput: {
    Zab: ({ output: { output, isCommitted }, step: { before, state, input } }, { after }) => {
      if (output._tag !== "Deliver") return true
      const isInEpoch = state.zab.phase === "BROADCAST"
      if (output.isCommitted !== true) return output.isCommitted === false && isCommitted !== true && !isInEpoch
      // `committed` lacks the commits of the step in which a leader leaves. In the world of Zab, these are two steps.
      if (isCommitted !== true) return !isInEpoch && before?.zab.role === "LEADING" && input?._tag === "Logged"
      return Is.isGivenUp(after) || ghostsOf(after).committed.some((txn) => sameTxn(txn, output.txn))
    },
  },
}

/** The stages of a stop. */
const [requested, readsNothing, ready] = [1, 2, 3]

/** Returns false if an output is out of order. Otherwise it changes the conduct. */
const follows = (own: Conduct, output: Output, { before, state, input }: Step): boolean => {
  const { self } = state.zab.settings
  const then = (isAllowed: boolean, changed: Partial<Conduct>): boolean => isAllowed && Boolean(Object.assign(own, changed))
  switch (output._tag) {
    case "AcceptLearners":
    case "Connect":
      return then(own.role === "none" && !own.serves, { role: "active" })
    case "Established":
      return then(own.role !== "none" && !own.isEstablished, { isEstablished: true, wasEstablished: true })
    case "Serve":
      return then(!own.serves && own.role === (output.mode === "read-only" ? "none" : "active"), { serves: true })
    case "StopServing":
      return then(own.serves || own.isEstablished, { serves: false })
    case "RoleEnds":
      return then(own.role === "active", { role: "ended" })
    case "Disconnect":
      if (own.role !== "ended" || own.serves) return false
      if (isWithdrawn(state) && !isWithdrawn(before!)) return !output.wasEstablished
      // The disk can complete the epoch of a role that has ended. The process then only learns it here.
      if (input?._tag === "CurrentEpochWritten") own.isEstablished ||= output.wasEstablished
      return then(output.wasEstablished === own.isEstablished, { role: "none", isEstablished: false })
    case "StopReading":
      return then(own.stop === requested, { stop: readsNothing })
    case "ReadyToStop":
      return then(own.stop === (state.heartbeats === undefined ? requested : readsNothing), { stop: ready })
    case "AskStandalone":
    case "AwaitStandalone":
      return !own.wasEstablished && own.role === "none"
    case "RequestTransaction":
      return state.repair?._tag === "UnderRepair" || before?.repair?._tag === "UnderRepair" || state.handOver !== undefined
    case "AwaitIntact":
      return state.repair?._tag === "UnderRepair" || before?.repair?._tag === "UnderRepair"
    case "Repair":
      return output.task._tag !== "ClearLoss" || before?.repair !== undefined
    case "SetTimer":
      return output.afterMs >= 0 && output.afterMs <= 64_000
    case "Election":
      return output.output._tag !== "Send" || output.output.to !== self
    case "Heartbeat":
      return output.to !== self && output.heartbeat.silentBeats >= 0
    case "Call":
      return output.peer !== self
    case "Zab":
      return output.output._tag !== "Send" || own.role !== "none"
    default:
      return true
  }
}

const outputsAreInOrder: Property = {
  ofStep: (step, _, { conducts }) => {
    const { self } = step.state.zab.settings
    if (step.before === undefined) conducts.set(self, { role: "none", isEstablished: false, serves: false, wasEstablished: false, stop: 0 })
    const own = conducts.get(self)!
    if (step.input?._tag === "StopRequested") own.stop = requested
    return step.outputs.every((output) => follows(own, output, step))
  },
}

/** True for the outputs of an ensemble at rest. Only the links of the leader have a heartbeat at each beat. */
const isRoutine = (output: Output, { state, input }: Step, leader: number): boolean => {
  if (output._tag === "Zab")
    return output.output._tag === "Send" && output.output.packet._tag === "PING" && output.output.packet.zxid.epoch >= 0
  // Two learners can have missed each other at their start.
  if (output._tag === "Call")
    return (
      input?._tag === "Beat" &&
      (state.heartbeats?.beats ?? 0) % 10 === 0 &&
      state.peers[output.peer]?.connection !== "open" &&
      hasAnnounced(state, output.peer) === undefined
    )
  if (output._tag !== "Heartbeat") return false
  const leads = state.zab.role === "LEADING"
  if (input?._tag === "HeartbeatReceived") return !leads && input.from === leader && output.to === leader && !output.heartbeat.asks
  return input?._tag === "Beat" && output.heartbeat.asks === leads && (leads || (state.heartbeats?.beats ?? 0) % 10 === 0)
}

/** The receiver of an output. */
const receiverOf = (output: Output): number | undefined => {
  if (output._tag === "Election" || output._tag === "Zab") return "to" in output.output ? output.output.to : undefined
  return output._tag === "Heartbeat" ? output.to : output._tag === "Call" ? output.peer : undefined
}

/** The server whose packet or connection has caused an input. */
const senderOf = (input: Step["input"]): number | undefined => {
  if (input?._tag === "LearnerConnected") return input.learner
  return input?._tag === "Received" ? input.from : undefined
}

/**
 * Only members are at rest. Any other server can still join, which can change the leader's status, or connect again because no learner
 * answers its heartbeats.
 */
const restIsQuiet: Property = {
  ofStep: (step, { after }, { rests, leader, requestedMs }) => {
    if (!rests || requestedMs === surroundingsOf(after).nowMs) return true
    const isMember = (id = step.state.zab.settings.self): boolean => Is.membersOf(after).positions.has(id)
    const { input, outputs } = step
    if (!isMember() || !isMember(senderOf(input))) return true
    // The call to a member that was never heard can reach one of Apache's observers, which then repeats its last vote.
    const voter = input?._tag === "Notified" ? input.notification.from : undefined
    if (voter !== undefined && isApache(after.stage, voter - 1) && step.before?.peers[voter]?.last === undefined) return true
    return outputs.every((output) => isRoutine(output, step, leader! + 1) || !isMember(receiverOf(output)))
  },
}

export const ofOutputs: Properties = {
  RequestsAreAnswered: requestsAreAnswered,
  StopLosesNothing: stopLosesNothing,
  ConfirmsOnlyLatest: confirmsOnlyLatest,
  ServesInItsMode: servesInItsMode,
  PeersKeepProtocol: peersKeepProtocol,
  DeliversCommitted: deliversCommitted,
  OutputsAreInOrder: outputsAreInOrder,
  RestIsQuiet: restIsQuiet,
}
