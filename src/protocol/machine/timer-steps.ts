/** The steps at each half tick, and at the end of each timer. */
import { isSynchronized, lastKnown } from "../zookeeper/zab/state.ts"
import * as Confirmation from "./confirmation.ts"
import { add, type Draft, enter, update } from "./draft.ts"
import { handOverTimerEnded } from "./hand-over.ts"
import * as Ids from "./identity-steps.ts"
import * as Membership from "./membership.ts"
import { poll } from "./repair-steps.ts"
import { awaitsBootstrap } from "./reach.ts"
import * as Repair from "./repair.ts"
import * as Roles from "./roles.ts"
import * as Stalls from "./stalls.ts"
import { electionTimer, sendPacket, type TimerName } from "./state.ts"
import { beginRepair, changeMembers, checkQuorum, elect, leaveWhenDiskIsIdle, startRound } from "./steps.ts"
import * as Voting from "./voting.ts"

/** Counts half a tick of an abstention. At its end, the server sends its vote at once. */
const continueAbstention = (step: Draft): void => {
  update(step, { abstainsMs: Math.max(0, step.state.abstainsMs - Roles.limitsOf(step.state.end.settings).tickMs / 2) })
  if (step.state.abstainsMs === 0) step.outputs.push(electionTimer(0))
}

/**
 * Lets the other servers continue as if this one were down. This waits for a half tick, so that a
 * healthy disk's last ACKs and COMMITs go out.
 */
const withdraw = (step: Draft): void => {
  if (Roles.isWithdrawn(step.state)) return
  enter(step, { _tag: "AwaitingDisk", isWithdrawn: true })
  step.outputs.push({ _tag: "Disconnect", wasEstablished: false })
}

/**
 * Lets a leader send PING to its synchronized learners, so that both sides notice a dead
 * connection. It then checks its quorum, and drops the followers that make no progress.
 */
export const halfTick = (step: Draft, unloggedBytes: number): void => {
  if (step.state.abstainsMs > 0) return continueAbstention(step)
  if (Roles.awaitsDisk(step.state)) return withdraw(step)
  if (Voting.overlooksOwnQuorum(step.state.election) && !Repair.isUnderRepair(step.state.repair))
    return startRound(step, "LookForLeader")
  // A reconfiguration can have changed the voters, so a leader stores them again.
  Ids.spreadId(step)
  const { zab } = step.state
  for (const [position, { id }] of zab.settings.ensemble.members.entries())
    if (isSynchronized(zab.learners[position]?.progress))
      step.outputs.push(sendPacket(id, { _tag: "PING", zxid: lastKnown(zab) }))
  if (Roles.leads(step.state)) {
    step.outputs.push(...Confirmation.pingsOf(step.state))
    update(step, { stalls: Stalls.afterHalfTick(step.state) })
  }
  checkQuorum(step, { _tag: "HalfTick", unloggedBytes })
  if (Roles.hasEnded(step.state)) return
  const { end } = step.state
  const lackedQuorum = Roles.lacksQuorum(step.state.zab)
  if (lackedQuorum !== end.lackedQuorum) update(step, { end: { ...end, lackedQuorum } })
  const why = `the follower has acknowledged nothing for ${Roles.limitsOf(end.settings).syncLimitMs} ms; check its disk`
  for (const follower of Stalls.stalledFollowers(step.state)) step.outputs.push({ _tag: "DropFollower", follower, why })
}

/**
 * Handles the end of the election's timer. Before the first role, other checks may have to end
 * first.
 */
export const electionTimerEnded = (step: Draft): void => {
  // Polls repeat the vote of a server under repair, and the intact servers make the checks before
  // the first role. So here the timer only ends the wait for a better vote.
  if (Repair.isUnderRepair(step.state.repair))
    return step.state.election.waiting ? elect(step, { _tag: "TimerEnded" }) : undefined
  if (Repair.wouldLoseHistory(step.state)) return beginRepair(step)
  return Voting.isDeciding(step.state) ? add(step, Voting.decisionDue(step.state)) : elect(step, { _tag: "TimerEnded" })
}

/** Continues the first election with the zxids of the standalone members. */
export const standaloneFound = (step: Draft, zxids: Voting.Bootstrap["newer"]): void => {
  const lacksVotes = awaitsBootstrap(step.state)
  // A notification has arrived in the meantime, and the timer of the election runs again. Its end
  // repeats the checks.
  if (!step.state.founding.isDue && !lacksVotes) return
  const waits = Voting.answered(step.state, zxids)
  if (waits !== undefined) return add(step, waits)
  elect(step, lacksVotes ? { _tag: "Appointed", leader: step.state.election.settings.self } : { _tag: "TimerEnded" })
}

const roleTimerEnded = (step: Draft): void => {
  const { end, zab, rolePhase } = step.state
  if (rolePhase._tag === "AwaitingDisk") return
  if (rolePhase._tag === "Pausing") leaveWhenDiskIsIdle(step)
  // The role has become stable, so it will end without a pause.
  else if (zab.role === "FOLLOWING") update(step, { end: { ...end, pauseMs: 0 } })
  else if (Roles.leads(step.state)) handOverTimerEnded(step)
  else checkQuorum(step, { _tag: "TimerEnded" })
}

/** Handles the end of a timer other than that of the election. */
export const timePassed = (step: Draft, timer: TimerName): void => {
  const { founding, members, election, zab } = step.state
  switch (timer) {
    case "role":
      return roleTimerEnded(step)
    case "founding":
      update(step, { founding: { ...founding, starting: "over" } })
      return founding.isDue ? electionTimerEnded(step) : undefined
    case "calls":
      return add(step, Voting.callsDue(step.state))
    case "members":
      return members && Membership.phaseMs(members) !== undefined
        ? changeMembers(step, { _tag: "TimerEnded" })
        : undefined
    case "readOnly":
      if (election.state !== "LOOKING") return
      // The tree may be empty, or lack changes that clients have seen, so it must not be read.
      if (Repair.isUnderRepair(step.state.repair)) return
      update(step, { isReadOnly: true })
      return void step.outputs.push({ _tag: "Serve", mode: "read-only", epoch: zab.currentEpoch })
    case "repair":
      return poll(step)
  }
}
