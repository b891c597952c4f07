/** The steps of a server under repair, until it counts again. repair.ts has the decisions. */
import type { Packet } from "../zookeeper/zab/packet.ts"
import { clearLoss, type Draft, taskFinished, update } from "./draft.ts"
import * as Membership from "./membership.ts"
import { hearsReadyCandidate } from "./reach.ts"
import * as Repair from "./repair.ts"
import * as Roles from "./roles.ts"
import { setTimer } from "./state.ts"
import {
  addZabOutputs,
  elect,
  isKeptFromClients,
  leaveWhenDiskIsIdle,
  startReadOnlyTimer,
  startRound,
} from "./steps.ts"
import { pollMs, settledPolls } from "./times.ts"
import * as Voting from "./voting.ts"

/** The rules of the repair, which a mutant can replace. */
export const repairRulesOf = ({ parts }: Pick<Draft, "parts">): Repair.RepairRules =>
  parts.rules.repair ?? Repair.repairRules

/** Lets a server vote although no quorum of intact servers exists. */
const stopWaiting = (step: Draft): void => {
  update(step, { repair: Repair.possiblyNew(Repair.shortageOf(step.state)) })
  startRound(step, "LookForLeader")
  startReadOnlyTimer(step)
}

/** Asks the others for their leader again, unless there is nobody left to wait for. */
export const poll = (step: Draft): void => {
  const { repair: before, election } = step.state
  if (!Repair.isUnderRepair(before) || election.state !== "LOOKING" || before.clearing !== undefined) return
  const shortage = Repair.shortageOf(step.state)
  const repair = Repair.polled(before, shortage)
  if (repair.hopelessPolls >= settledPolls) return stopWaiting(step)
  update(step, { repair })
  // The leader may be among the members of a later reconfiguration, so an operator must not give
  // up data before this server has asked them.
  const postponed = step.state.members?.postponed
  const knowsLaterMembers = postponed !== undefined && !Membership.isInitial(postponed)
  if (repair.shortPolls > settledPolls && !knowsLaterMembers) step.outputs.push({ _tag: "AwaitIntact" })
  const { self } = election.settings
  // Only a filler follows when its timer ends. Any other server must go on asking for the leader.
  if (repair.fills === true && Voting.nextLeader(election) !== undefined)
    return void step.outputs.push(setTimer("repair", pollMs))
  // The vote of a needless filler could keep the voters of a ready candidate with another one.
  const fills = (shortage?.fillers.includes(self) ?? false) && !hearsReadyCandidate(step.state)
  if (fills !== (repair.fills ?? false)) {
    update(step, { repair: { ...repair, fills } })
    return startRound(step, "LookForLeader")
  }
  // A server whose own weight is a quorum cannot send its vote again within a round, so it begins a
  // new one.
  if (election.waiting) return startRound(step, "LookForLeader")
  elect(step, { _tag: "TimerEnded" })
  step.outputs.push(setTimer("repair", pollMs))
}

/**
 * Gives up the missing servers. The server votes after it has promised an epoch that they cannot
 * have used.
 */
export const continueRequested = (step: Draft): void => {
  const { repair, zab, unfinishedTasks } = step.state
  const shortage = Repair.shortageOf(step.state)
  if (!Repair.isUnderRepair(repair) || repair.clearing !== undefined || shortage?.fillers.length !== 0) return
  update(step, { repair: { ...repair, clearing: "operator" }, unfinishedTasks: unfinishedTasks + 1 })
  // In this order, a crash leaves either a server under repair, or one that has skipped the epochs.
  addZabOutputs(
    step,
    [{ _tag: "Do", task: { _tag: "WriteAcceptedEpoch", epoch: Repair.epochToContinue(zab, shortage) } }],
    false,
  )
  clearLoss(step)
}

/**
 * Handles a packet after Zab has done so: finds the first fresh transaction, and returns after its
 * commit.
 */
export const continueRepair = (step: Draft, packet: Packet): void => {
  const { repair: before, zab } = step.state
  if (!Repair.isUnderRepair(before) || before.clearing !== undefined || zab.role !== "FOLLOWING") return
  const repair = { ...before, freshAfter: before.freshAfter ?? Repair.lastProposalIn(zab, packet) }
  const mayReturn = repairRulesOf(step).mayReturn(zab, repair.freshAfter)
  update(step, { repair: mayReturn ? { ...repair, clearing: "return" } : repair })
  if (mayReturn) clearLoss(step)
  // A leader can drop a request, so each PING repeats it.
  else if ((packet._tag === "UPTODATE" || packet._tag === "PING") && Repair.needsTransaction(repair, zab))
    step.outputs.push({ _tag: "RequestTransaction" })
}

/**
 * Lets a filler return when it has its leader's history. The leader has sent it only after the
 * intact servers had it. (Spec: ReturnAsFiller.)
 */
export const returnAsFiller = (step: Draft): void => {
  const { repair, zab } = step.state
  if (
    !Repair.isUnderRepair(repair) ||
    repair.fills !== true ||
    zab.role !== "FOLLOWING" ||
    Roles.awaitsDisk(step.state)
  )
    return
  update(step, { repair: { ...repair, clearing: "return" } })
  clearLoss(step)
}

/**
 * Lets a learner count again. Apache's leader drops a follower that skips an ACK, so all of them
 * follow now.
 */
const finishRepair = (step: Draft, { withheld }: Repair.UnderRepair): void => {
  const { zab } = step.state
  const hasServed = !isKeptFromClients(step.state)
  update(step, { repair: undefined })
  for (const zxid of withheld)
    addZabOutputs(step, [{ _tag: "Send", to: zab.leader, packet: { _tag: "ACK", zxid } }], true)
  if (!hasServed && Roles.servesInRole(step.state))
    step.outputs.push({ _tag: "Serve", mode: Roles.servingMode(zab), epoch: zab.epoch })
}

/** Handles the end of the task `ClearLoss`. */
export const lossCleared = (step: Draft): void => {
  const { repair } = step.state
  taskFinished(step)
  if (Repair.isUnderRepair(repair)) {
    if (repair.clearing === "operator") stopWaiting(step)
    else finishRepair(step, repair)
  }
  if (Roles.awaitsDisk(step.state)) leaveWhenDiskIsIdle(step)
}
