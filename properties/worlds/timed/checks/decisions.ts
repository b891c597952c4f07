/** The decisions that module PartitionsContract judges. This file only finds the steps in which a server takes them. */
import { mustAsk } from "../../../../src/protocol/extensions/bootstrap/bootstrap.ts"
import { usesVotes } from "../../../../src/protocol/extensions/heartbeats/electing.ts"
import { isPossiblyNew, isUnderRepair } from "../../../../src/protocol/extensions/repair/state.ts"
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import type { State, Step } from "../../../../src/protocol/server/state.ts"
import { type Decision, decisionOf } from "../contract.ts"
import type { Course } from "../course.ts"
import { isApache } from "../world.ts"
import type { Properties, Property } from "./property.ts"

const allows = (course: Course, decision: Decision, state: State, other = 0): boolean => {
  if (state.heartbeats?.told === undefined) return true
  const objection = course.contract.objection(decision, state, other)
  if (objection !== undefined) course.remark = objection
  return objection === undefined
}

/** True for a beat at which a server keeps its role and its vote. */
const isIdleBeat = ({ input, before, state }: Step): boolean => input?._tag === "Beat" && before?.election === state.election

const statusIsTrue: Property = {
  ofStep: ({ before, state, input }, _, course) =>
    (before?.heartbeats?.told === state.heartbeats?.told && (input?._tag !== "Beat" || course.rests)) || allows(course, "Reports", state),
}

const votesCount: Property = {
  ofStep: (step, { after }, course) => {
    const { before, state, input } = step
    const { election, peers, repair } = state
    const isNew = before?.heartbeats?.told !== state.heartbeats?.told
    if ((isNew || (election.state === "LOOKING" && input?._tag === "Beat")) && !allows(course, "ReportsChoice", state)) return false
    // During the finalize wait, MustWait of module CompositionPeers delays further votes.
    if (election.state !== "LOOKING" || election.waiting || repair !== undefined || input?._tag !== "Beat" || !usesVotes(state)) return true
    const { self } = election.settings
    const mayHold = (from: number, last: Notification): boolean => {
      const decision = decisionOf(state, from, last, isApache(after.stage, from - 1))
      return (
        state.founding.isActive && course.contract.bootstrap("MayHold", self, (name) => (name === "own" ? self : decision)) === undefined
      )
    }
    return Object.entries(peers).every(([from, { isWaiting, last }]) => !isWaiting || mayHold(Number(from), last!))
  },
}

/** True if a guard of data can keep a server from its role. The properties of bootstrap and repair check these guards. */
const isGuarded = (state: State): boolean =>
  isUnderRepair(state.repair) ? state.repair.clearing !== undefined : state.repair !== undefined || mustAsk(state)

/** The inputs that can end the wait for a better candidate. */
const endsOfWait: ReadonlySet<string | undefined> = new Set(["TimerEnded", "TimePassed", "StandaloneFound"])

const rolesHaveGrounds: Property = {
  ofStep: (step, _, course) => {
    const { before, state, input, moves } = step
    if (before === undefined) return true
    if (moves === undefined)
      return (
        state.zab.role !== "LOOKING" ||
        !isIdleBeat(step) ||
        isGuarded(state) ||
        allows(course, state.nominee?.isChecked === false ? "Waits" : "Looks", state)
      )
    return moves.every(({ action, state: taken }, at) => {
      const { zab, election, members, nominee, repair } = moves[at - 1]?.state ?? before
      if (election.state !== "LOOKING" || taken.election.state === "LOOKING" || taken.isAppointed) return true
      // A new server that is a quorum alone promises its epoch in this move, and so ends its doubts after the decision.
      const wasNew = isPossiblyNew(repair) && taken.zab.epoch !== 0
      const looking = { ...taken, zab, election, members, ...(wasNew && { repair }) }
      if (action !== "Appoint") return allows(course, "CountsVotes", looking)
      const { leader } = taken.election.vote
      const mayHaveWaited = leader !== election.settings.self || nominee?.isChecked === true || endsOfWait.has(input?._tag)
      return allows(course, "TakesRole", looking, leader) && (mayHaveWaited || allows(course, "SkipsWait", looking, leader))
    })
  },
}

const rolesEndRightly: Property = {
  ofStep: (step, _, course) => {
    const { state, moves } = step
    if (moves?.some((move) => move.action === "LeaveRole" && !allows(course, "Leaves", move.state)) === true) return false
    const isOver = state.zab.role === "LOOKING" || state.rolePhase._tag === "HandingOver" || state.stop === "ready"
    // Most beats are in a working role, for which MustEnd is false by its first conditions.
    const works = state.zab.phase === "BROADCAST" && state.heartbeats?.told?.isFree === false
    return isOver || works || !isIdleBeat(step) || allows(course, "Stays", state)
  },
}

const successorIsReady: Property = {
  ofStep: ({ moves }, _, course) =>
    moves?.every(({ action, state }) => action !== "HandOver" || allows(course, "Names", state, state.end.successor)) ?? true,
}

export const ofDecisions: Properties = {
  StatusIsTrue: statusIsTrue,
  VotesCount: votesCount,
  RolesHaveGrounds: rolesHaveGrounds,
  RolesEndRightly: rolesEndRightly,
  SuccessorIsReady: successorIsReady,
}
