/**
 * The steps of a server: of its election, its repair, its roles, Zab and its members. Each function
 * adds outputs in their final form and order, and asks voting.ts, roles.ts, stalls.ts, repair.ts
 * and membership.ts for decisions. server.ts selects the step for each input.
 */
import { assert } from "../../base/assert.ts"
import { isVoter, type Member, nobody, type ServerId } from "../../base/ensemble.ts"
import type { createElection, Input as ElectionInput } from "../election/election.ts"
import type { Notification } from "../election/notification.ts"
import { nextZxid } from "../zab/leader.ts"
import { arrival } from "../zab/arrival.ts"
import { awaitsSynchronization, isFollowing } from "../zab/learner.ts"
import { fillerVersion, type Packet } from "../zab/packet.ts"
import {
  type Action as ZabAction,
  type Input as ZabInput,
  isEstablished,
  isSynchronized,
  lastKnown,
  type Output as ZabOutput,
} from "../zab/state.ts"
import { isBeforeWindow } from "../zab/sync-decision.ts"
import type { Zab } from "../zab/zab.ts"
import * as Abstention from "./abstention.ts"
import * as Confirmation from "./confirmation.ts"
import { isBroken } from "./heartbeats.ts"
import { needsSnapshot, originOfPeer } from "./identity.ts"
import * as Membership from "./membership.ts"
import { isForUnelectable, reachesQuorum } from "./reach.ts"
import * as Repair from "./repair.ts"
import * as Roles from "./roles.ts"
import type { Rules } from "./rules.ts"
import * as Stalls from "./stalls.ts"
import {
  type Action,
  type Change,
  type ElectionMove,
  electionTimer,
  type Output,
  setTimer,
  type State,
} from "./state.ts"
import * as Voting from "./voting.ts"

/** The decisions of the protocol, and the state machines of the election and of Zab. */
export type Parts = { readonly rules: Rules; readonly election: ReturnType<typeof createElection>; readonly zab: Zab }

/** A step while it is taken. `state` is replaced, and never changed in place. */
export type Draft = {
  readonly parts: Parts
  state: State
  readonly outputs: Output[]
  action: Action
  moves: ElectionMove[] | undefined
}

/** Replaces parts of the state. */
export const update = (step: Draft, changed: Partial<State>): void => {
  step.state = { ...step.state, ...changed }
}

/** Adopts the result of a decision. */
export const add = (step: Draft, { state, outputs }: Change): void => {
  step.state = state
  step.outputs.push(...outputs)
}

/** Gives the step the name of its first action. */
const name = (step: Draft, action: Action): void => {
  if (step.action === "Ignore") step.action = action
}

/**
 * True for a server whose notifications and connections are remembered. Only members are, because
 * strangers can connect with any number of ids, and would fill the memory.
 */
export const isRemembered = (state: State, id: ServerId): boolean =>
  (state.next ?? state.zab.settings).ensemble.positions.has(id)

/** Notes something about another server. */
export const remember = (step: Draft, id: ServerId, change: Partial<Voting.Peer>): void => {
  if (isRemembered(step.state, id)) update(step, { peers: Voting.withPeer(step.state.peers, id, change) })
}

// The election

/**
 * Starts the timer of the election. It is shorter than `usualMs` if there is nothing to wait for.
 * The poll of a server under repair can only shorten it: polls never stop, so the timer would never
 * end.
 */
const startElectionTimer = (step: Draft, usualMs: number, isPoll = false): void => {
  const { peers, afterMs } = Voting.timerLength(step.state.peers, step.state.election, usualMs, (id) =>
    isBroken(step.state, id),
  )
  if (isPoll && afterMs === usualMs) return
  const { election } = step.state
  // Each repetition of the vote doubles its interval. Early ones would raise it to a minute within
  // seconds, so they begin again with the shortest one.
  if (peers !== step.state.peers)
    update(step, {
      peers,
      election: { ...election, notificationIntervalMs: election.settings.minNotificationIntervalMs },
    })
  step.outputs.push(electionTimer(afterMs))
  add(step, Voting.electionTimerSet(step.state))
}

/**
 * Begins or ends an abstention after a step of the election. At its end, the worse votes of the
 * others make this server send its own again.
 */
const reviewAbstention = (step: Draft, before: State["election"], { _tag }: ElectionInput): void => {
  const { election, abstainsMs, end } = step.state
  if (!Abstention.isOutOfReach(election)) return abstainsMs === 0 ? undefined : update(step, { abstainsMs: 0 })
  if (
    _tag === "Received" &&
    Abstention.wasElectedInVain(before, election, abstainsMs > 0) &&
    !reachesQuorum(step.state)
  )
    update(step, { abstainsMs: Abstention.abstentionMs(end.settings.initLimitMs) })
}

/** Counts half a tick of an abstention. At its end, the server sends its vote at once. */
export const continueAbstention = (step: Draft): void => {
  update(step, { abstainsMs: Math.max(0, step.state.abstainsMs - Roles.limitsOf(step.state.end.settings).tickMs / 2) })
  if (step.state.abstainsMs === 0) step.outputs.push(electionTimer(0))
}

/** Takes a step of the election. `renamed` is the name of a step that begins a round. */
export const elect = (step: Draft, input: ElectionInput, renamed?: Action): void => {
  const { election: before, repair } = step.state
  if (Repair.isUnderRepair(repair) && Repair.ignores(repair, before, input)) return
  const { state: election, outputs, action: own } = step.parts.election(before, input)
  const action = renamed ?? own
  const isDecided = before.state === "LOOKING" && election.state !== "LOOKING"
  if (election !== before) update(step, { election })
  if (election !== before) reviewAbstention(step, before, input)
  name(step, action)
  if (isDecided && step.state.isReadOnly) step.outputs.push({ _tag: "StopServing" })
  const isPoll = election === before && input._tag === "Received" && Repair.isWithoutVote(input.notification)
  let isPutBack = false
  for (const output of outputs) {
    if (output._tag === "SetTimer") startElectionTimer(step, output.afterMs, isPoll)
    else if (output._tag === "PutBack") isPutBack = true
    else if (output._tag !== "Send" || step.state.abstainsMs === 0) step.outputs.push({ _tag: "Election", output })
  }
  if (isDecided) takeRole(step, action === "Appoint")
  if (action !== "Ignore")
    (step.moves ??= []).push({
      action,
      state: step.state,
      received: input._tag === "Received" ? input : undefined,
      outputs,
    })
  // A better vote has ended the finalize wait, so the election gets it again, and counts it.
  if (isPutBack) elect(step, input)
  if (Voting.nextLeader(before) !== Voting.nextLeader(election)) releaseVotes(step)
}

/** Starts an election round, in which the server first proposes itself with its last processed zxid. */
export const startRound = (step: Draft, action: Action): void => {
  assert(step.state.zab.role === "LOOKING", "a server votes only without a role")
  const { repair, zab } = step.state
  elect(step, { _tag: "LookForLeader", ...Repair.votedHistory(repair, step.parts.rules.votedHistory(zab)) }, action)
  if (Repair.isUnderRepair(repair)) step.outputs.push(setTimer("repair", Repair.pollMs))
}

/** Passes the waiting votes to the election. */
export const releaseVotes = (step: Draft): void => {
  for (const [from, notification] of Voting.waitingVotes(step.state.peers)) notified(step, from, notification)
}

/** Handles the configuration in a notification. */
export const hearConfiguration = (step: Draft, from: ServerId, notification: Notification): void => {
  const { members, reader, election } = step.state
  if (members === undefined || election.state !== "LOOKING" || notification.configuration === members.last.text) return
  const configuration = reader?.inText(notification.configuration)
  if (configuration !== undefined)
    changeMembers(step, { _tag: "NotificationReceived", from, state: notification.state, configuration })
}

/**
 * True if this server and the sender take each other for observers. Within a round, each would
 * answer the other's answers.
 */
const isIgnoredBySender = ({ election, reader }: State, from: ServerId, notification: Notification): boolean => {
  const { ensemble, self } = election.settings
  if (election.state !== "LOOKING" || notification.electionEpoch !== election.clock || isVoter(ensemble, from))
    return false
  const senders = reader?.inText(notification.configuration)
  return senders !== undefined && isVoter(senders.ensemble, from) && !isVoter(senders.ensemble, self)
}

/**
 * Lets a vote for an unelectable candidate wait. Its round counts at once, because the sender
 * ignores the votes of earlier rounds.
 */
const setAside = (step: Draft, from: ServerId, notification: Notification): void => {
  remember(step, from, { isWaiting: true })
  if (notification.electionEpoch > step.state.election.clock)
    elect(step, { _tag: "Received", from, notification: { ...notification, leader: nobody } })
}

/** Handles a notification: first the configuration in it, and then the vote. */
export const notified = (step: Draft, from: ServerId, notification: Notification): void => {
  hearConfiguration(step, from, notification)
  if (step.state.repair !== undefined && isRemembered(step.state, from)) hearOfHistory(step, from, notification)
  const { state } = step
  if (isRemembered(state, from)) {
    update(step, { peers: Voting.withNotification(state.peers, from, notification) })
    if (isForUnelectable(step.state, notification)) return setAside(step, from, notification)
    if (Voting.mustWait(state.peers, state.election, from, notification)) {
      remember(step, from, { isWaiting: true })
      // The proposed leader gets the usual time to accept the vote.
      return startElectionTimer(step, state.election.settings.finalizeWaitMs)
    }
  }
  if (isIgnoredBySender(state, from, notification)) return
  // A withdrawn server stays silent: an answer would name a leader, and other servers would wait
  // for it until initLimit.
  if (state.isWithdrawn) return
  elect(step, { _tag: "Received", from, notification })
  const { zab, isSuccessor, peers } = step.state
  // The followers of a successor still look for a leader, and follow it then without another
  // notification. So a successor does not resign for their votes.
  const awaitsVoters = zab.role === "LEADING" && zab.phase === "DISCOVERY" && !isSuccessor
  if (awaitsVoters && Voting.isAbandoned(peers, step.state.election, (id) => isBroken(step.state, id)))
    resign(step, "lost its quorum: other voters look for a leader again")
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
  // A notification has arrived in the meantime, and the timer of the election runs again. Its end
  // repeats the checks.
  if (!step.state.founding.isDue) return
  const waits = Voting.answered(step.state, zxids)
  return waits === undefined ? elect(step, { _tag: "TimerEnded" }) : add(step, waits)
}

// The repair after a loss of files

/** The rules of the repair, which a mutant can replace. */
export const repairRulesOf = ({ parts }: Pick<Draft, "parts">): Repair.RepairRules =>
  parts.rules.repair ?? Repair.repairRules

/** Gives the disk a task for which the end of a role waits. */
export const submit = (step: Draft, task: Repair.RepairTask): void => {
  update(step, { unfinishedTasks: step.state.unfinishedTasks + 1 })
  step.outputs.push({ _tag: "Repair", task })
}

/** Counts the end of such a task. */
export const taskFinished = (step: Draft): void => {
  assert(step.state.unfinishedTasks > 0, "the disk finishes only tasks that it was given")
  update(step, { unfinishedTasks: step.state.unfinishedTasks - 1 })
}

const clearLoss = (step: Draft): void => submit(step, { _tag: "ClearLoss" })

/**
 * Takes back the vote of a server that has seemed to be new. It may have a role already: Apache's
 * servers repeat their last notifications on a new connection, and these can be the votes that have
 * founded the ensemble.
 */
export const beginRepair = (step: Draft): void => {
  if (step.state.isReadOnly) step.outputs.push({ _tag: "StopServing" })
  // An abstention ends, because it would hide the repair from the others.
  update(step, { repair: Repair.underRepair("possible"), isReadOnly: false, abstainsMs: 0 })
  if (step.state.zab.role === "LOOKING") startRound(step, "LookForLeader")
  else resign(step, "resigned: another member has a history that this server lacks")
}

const hearOfHistory = (step: Draft, from: ServerId, notification: Notification): void => {
  if (Repair.revealsLoss(step.state.repair, notification) || Repair.revealsBackup(step.state, from)) beginRepair(step)
  const { repair } = step.state
  if (Repair.isUnderRepair(repair)) update(step, { repair: Repair.heardFrom(repair, from) })
}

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
  if (repair.hopelessPolls >= Repair.settledPolls) return stopWaiting(step)
  update(step, { repair })
  // The leader may be among the members of a later reconfiguration, so an operator must not give
  // up data before this server has asked them.
  const postponed = step.state.members?.postponed
  const knowsLaterMembers = postponed !== undefined && !Membership.isInitial(postponed)
  if (repair.shortPolls > Repair.settledPolls && !knowsLaterMembers) step.outputs.push({ _tag: "AwaitIntact" })
  const { self } = election.settings
  // Only a filler follows when its timer ends. Any other server must go on asking for the leader.
  if (repair.fills === true && Voting.nextLeader(election) !== undefined)
    return void step.outputs.push(setTimer("repair", Repair.pollMs))
  const fills = shortage?.fillers.includes(self) ?? false
  if (fills !== (repair.fills ?? false)) {
    update(step, { repair: { ...repair, fills } })
    return startRound(step, "LookForLeader")
  }
  // A server whose own weight is a quorum cannot send its vote again within a round, so it begins a
  // new one.
  if (election.waiting) return startRound(step, "LookForLeader")
  elect(step, { _tag: "TimerEnded" })
  step.outputs.push(setTimer("repair", Repair.pollMs))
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
const continueRepair = (step: Draft, packet: Packet): void => {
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
  const { repair, zab, leaving } = step.state
  if (!Repair.isUnderRepair(repair) || repair.fills !== true || zab.role !== "FOLLOWING" || leaving) return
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

/**
 * True for a participant under repair. It serves no clients, because tools take a server that does
 * as the sign that the next one may be stopped.
 */
const isKeptFromClients = ({ repair, zab: { settings } }: State): boolean =>
  Repair.isUnderRepair(repair) && isVoter(settings.ensemble, settings.self)

/** Handles the end of the task `ClearLoss`. */
export const lossCleared = (step: Draft): void => {
  const { repair, leaving } = step.state
  taskFinished(step)
  if (Repair.isUnderRepair(repair)) {
    if (repair.clearing === "operator") stopWaiting(step)
    else finishRepair(step, repair)
  }
  if (leaving) leaveWhenDiskIsIdle(step)
}

// Roles

/** Starts the role that the election has decided. */
const takeRole = (step: Draft, isAppointed: boolean): void => {
  const { election, zab, peers, identity, repair } = step.state
  assert(zab.role === "LOOKING" && !step.state.leaving, "a server takes a role only after it has left the last one")
  const { leader } = election.vote
  const leads = election.state === "LEADING"
  assert(leads === (leader === election.settings.self), "a server leads exactly if it has voted for itself")
  assert(!leads || !Repair.isUnderRepair(step.state.repair), "a server under repair does not lead")
  update(step, { peers: Voting.withoutLearners(peers), isSuccessor: isAppointed, isReadOnly: false })
  step.outputs.push(leads ? { _tag: "AcceptLearners" } : { _tag: "Connect", leader })
  const info = identity && {
    ensembleId: identity.id,
    ...(Repair.isUnderRepair(repair) && repair.fills === true && { fills: repair.fills }),
    ...(repair === undefined && step.state.knownCommit !== undefined && { wantsTxns: true as const }),
  }
  runZab(step, leads ? { _tag: "Lead" } : { _tag: "Follow", leader, ...(info && { info }) })
  changeMembers(step, { _tag: "LeaderFound" })
}

/**
 * Starts the time after which a server without a leader serves read-only clients.
 * (Apache: ReadOnlyZooKeeperServer.)
 */
export const startReadOnlyTimer = (step: Draft): void => {
  const { readOnlyAfterMs } = step.state.end.settings
  if (readOnlyAfterMs !== null) step.outputs.push(setTimer("readOnly", readOnlyAfterMs))
}

/**
 * Stops serving clients as soon as the role ends, without waiting for the disk. The disk may hang,
 * while the others elect a leader that expires the sessions of these clients.
 */
const endRole = (step: Draft, why: string): void => {
  step.outputs.push({ _tag: "RoleEnds", why })
  if (isEstablished(step.state.zab)) step.outputs.push({ _tag: "StopServing" })
}

/**
 * Leaves the role: applies all logged transactions to the tree, and starts an election round. The
 * round ends at once if the next leader is known.
 */
const leave = (step: Draft): void => {
  const { zab: before, end, next, peers, confirmation } = step.state
  assert(before.role !== "LOOKING", "a server leaves only a role that it has")
  const input: ZabInput = { _tag: before.role === "LEADING" ? "LeaveOffice" : "LeaveLeader" }
  const result = step.parts.zab(before, input)
  assert(
    result.state.role === "LOOKING" && result.state.pending.length === 0,
    "a server without a role has no proposals",
  )
  const { members, reader } = step.state
  const applied = members && reader ? Membership.eventsOfZab(reader, members, input, result, false) : []
  startReadOnlyTimer(step)
  step.outputs.push({ _tag: "Disconnect", wasEstablished: isEstablished(before) })
  addZabOutputs(step, result.outputs, false)
  const looking = {
    zab: result.state,
    leaving: false,
    end: Roles.afterRole(end),
    next: undefined,
    held: undefined,
    isSuccessor: false,
  }
  update(step, { ...looking, peers: Voting.withoutLearners(peers), isWithdrawn: false, stalls: Stalls.noStalls })
  if (isEstablished(before))
    update(step, { knownCommit: { zxid: before.processed, epoch: before.epoch, leader: before.leader } })
  if (step.state.transfer !== undefined) update(step, { transfer: undefined, shutdown: "none" })
  if (confirmation !== undefined) update(step, { confirmation: { ...confirmation, echoed: undefined } })
  if (Repair.isUnderRepair(step.state.repair)) update(step, { repair: Repair.underRepair(step.state.repair.loss) })
  if (next !== undefined) step.state = Membership.withConfiguration(step.state, next)
  startRound(step, result.action)
  for (const event of applied) changeMembers(step, event)
  if (end.successor !== undefined) elect(step, { _tag: "Appointed", leader: end.successor })
  else if (step.state.heartbeats !== undefined)
    for (const [from, vote] of Voting.earlyVotes(step.state.peers, step.state.election)) notified(step, from, vote)
}

/** Leaves a role that has ended, now or after the last task of the disk. */
export const leaveWhenDiskIsIdle = (step: Draft): void =>
  step.parts.rules.mayLeave(step.state.unfinishedTasks) ? leave(step) : update(step, { leaving: true })

/**
 * Lets the other servers continue as if this one were down. This waits for a half tick, so that a
 * healthy disk's last ACKs and COMMITs go out.
 */
export const withdraw = (step: Draft): void => {
  if (step.state.isWithdrawn) return
  update(step, { isWithdrawn: true })
  step.outputs.push({ _tag: "Disconnect", wasEstablished: false })
}

/** Ends the role of a leader. */
export const resign = (step: Draft, why: string): void => {
  const { zab, leaving } = step.state
  if (zab.role !== "LEADING" || leaving) return
  endRole(step, why)
  leaveWhenDiskIsIdle(step)
}

/** Ends the role of a learner, possibly after a pause. */
export const leaveLeader = (step: Draft, why: string): void => {
  const { zab, leaving, end } = step.state
  if (zab.role !== "FOLLOWING" || leaving || end.isPausing) return
  const lost = Roles.afterLoss(end, zab)
  update(step, { end: lost.end })
  endRole(step, why)
  if (lost.pause === undefined) leaveWhenDiskIsIdle(step)
  else step.outputs.push(lost.pause)
}

/** Makes a leader resign if it has no quorum. The check is regular if no learner was lost. */
const checkQuorum = (step: Draft, isRegular: boolean): void => {
  const { zab: leader, end, shutdown } = step.state
  // The followers leave for the successor. The leader does not resign for that, because a stopped
  // server must not send votes.
  if (shutdown === "handingOver") return
  if (Roles.mustResign(end, leader, isRegular))
    return resign(
      step,
      `lost its quorum: ${end.isHandingOver ? "no longer a participant" : "too few followers are connected"}`,
    )
  const lackedQuorum = Roles.lacksQuorum(leader)
  if (isRegular && lackedQuorum !== end.lackedQuorum) update(step, { end: { ...end, lackedQuorum } })
}

/** Makes a leader drop followers without progress, or resign if it makes none itself. */
const checkProgress = (step: Draft, unloggedBytes: number): void => {
  update(step, { stalls: Stalls.afterHalfTick(step.state) })
  const reason = Stalls.reasonToResign(step.state, unloggedBytes)
  if (reason !== undefined) return resign(step, reason)
  const why = `the follower has acknowledged nothing for ${Roles.limitsOf(step.state.end.settings).syncLimitMs} ms; check its disk`
  for (const follower of Stalls.stalledFollowers(step.state)) step.outputs.push({ _tag: "DropFollower", follower, why })
}

/**
 * Sends PING to all synchronized learners of a leader, so that both sides notice when a connection
 * is dead.
 */
export const halfTick = (step: Draft, unloggedBytes: number): void => {
  const { zab: leader } = step.state
  for (const [position, { id }] of leader.settings.ensemble.members.entries())
    if (isSynchronized(leader.learners[position]?.progress))
      step.outputs.push({
        _tag: "Zab",
        output: { _tag: "Send", to: id, packet: { _tag: "PING", zxid: lastKnown(leader) } },
      })
  if (Roles.leads(step.state)) step.outputs.push(...Confirmation.pingsOf(step.state))
  checkQuorum(step, true)
  if (Roles.leads(step.state)) checkProgress(step, unloggedBytes)
}

/** Ends a learner's pause, or a leader's wait for its quorum. */
export const roleTimerEnded = (step: Draft): void => {
  const { end, zab } = step.state
  if (zab.role === "FOLLOWING")
    return end.isPausing ? leaveWhenDiskIsIdle(step) : update(step, { end: { ...end, pauseMs: 0 } })
  if (end.isHandingOver) resign(step, "lost its quorum: no longer a participant")
  else if (!isEstablished(zab)) resign(step, "lost its quorum: no quorum formed within initLimit")
}

// Zab

/**
 * Handles an output of a server that is not known to be intact. Returns true if the output must
 * wait.
 */
const isWithheld = (step: Draft, repair: Repair.Repair, output: ZabOutput): boolean => {
  if (Repair.isPossiblyNew(repair) && output._tag === "Do") {
    update(step, { repair: undefined })
    clearLoss(step)
  }
  const zxid = Repair.acknowledgedBy(repair, output)
  if (Repair.isPossiblyNew(repair) || zxid === undefined) return false
  update(step, { repair: { ...repair, withheld: [...repair.withheld, zxid] } })
  return true
}

const addZabOutputs = (step: Draft, outputs: readonly ZabOutput[], isCommitted: boolean): void => {
  for (const output of outputs) {
    if (step.state.repair !== undefined && isWithheld(step, step.state.repair, output)) continue
    step.outputs.push({ _tag: "Zab", output, isCommitted })
    if (output._tag === "Deliver" && output.successor !== undefined) nameSuccessor(step, output.successor)
  }
}

/** Makes this server take `successor` as its next leader, without an election. */
export const nameSuccessor = (step: Draft, successor: ServerId): void =>
  update(step, { end: { ...step.state.end, successor } })

/** Begins to serve clients in an established epoch. */
const serve = (step: Draft, members: Membership.Members | undefined): void => {
  const { zab, founding } = step.state
  assert(isEstablished(zab), "a server serves clients only in an established epoch")
  if (founding.isActive) update(step, { founding: { ...founding, isActive: false } })
  ;(step.moves ??= []).push({ action: "RaiseEpoch", state: step.state, received: undefined, outputs: [] })
  if (!Roles.hasEnded(step.state) && !isKeptFromClients(step.state))
    step.outputs.push({ _tag: "Serve", mode: Roles.servingMode(zab), epoch: zab.epoch })
  step.outputs.push({ _tag: "Established", members })
}

const noEvents: Membership.MembersInput[] = []

/**
 * Takes a step of Zab, and returns its action. A server that waits for its disk leaves its role
 * after the last task.
 */
export const runZab = (step: Draft, input: ZabInput): ZabAction => {
  const { rules, zab, election: raise } = step.parts
  const { state } = step
  const { zab: before, members, reader } = state
  const result = zab(before, input)
  const { state: after, outputs, action } = result
  let unfinishedTasks = state.unfinishedTasks - rules.finishedTaskCount(input)
  assert(unfinishedTasks >= 0, "the disk finishes only tasks that it was given")
  for (const { _tag } of outputs) if (_tag === "Do") unfinishedTasks += 1
  const leaves = state.leaving && rules.mayLeave(unfinishedTasks)
  const isServing = isEstablished(after) && !leaves
  const establishes = isServing && !isEstablished(before)
  if (!leaves) name(step, action)
  step.state = {
    ...state,
    zab: after,
    election: establishes
      ? raise(state.election, {
          _tag: "EpochRaised",
          peerEpoch: rules.raisedEpoch(state.election.vote.peerEpoch, after.epoch),
        }).state
      : state.election,
    unfinishedTasks,
    end: Roles.afterStep(state.end, before, after, action),
    synchronizedLast: Roles.synchronizedLast(state.synchronizedLast, before, after, action),
  }
  const events = members && reader ? Membership.eventsOfZab(reader, members, input, result, isServing) : noEvents
  const known =
    members &&
    (establishes ? [...events, { _tag: "LeaderServes" } as const] : events).reduce(Membership.membersStep, members)
  if (establishes) serve(step, known)
  addZabOutputs(step, outputs, isServing)
  const timer = Roles.timerOfPhase(state.end, before, after)
  if (timer !== undefined) step.outputs.push(timer)
  if (known !== undefined) {
    adoptMembers(step, known)
    if (establishes || (isServing && events.some(({ _tag }) => _tag === "Applied")))
      committed(step, Membership.committedConfiguration(known))
  }
  if (leaves) leave(step)
  return action
}

/**
 * Proposes a transaction. If the leader's epoch has no zxid left, the leader resigns instead,
 * because only a new epoch provides more zxids. (Apache: Leader.propose, XidRolloverException,
 * ZOOKEEPER-1277.)
 */
export const propose = (step: Draft, payload: unknown): void => {
  const { rules } = step.parts
  const { zab, members, reader } = step.state
  if (!Roles.acceptsWrites(step.state)) return
  const zxid = nextZxid(rules.zab, zab)
  if (zxid !== undefined)
    return void runZab(step, { _tag: "Propose", payload, members: members && reader?.inTxn({ zxid, payload }) })
  endRole(step, `epoch ${zab.epoch} has no zxid left`)
  leaveWhenDiskIsIdle(step)
}

/**
 * Accepts a learner in the role in which it connects. The learner may not know yet that a
 * reconfiguration has changed its role.
 */
export const learnerConnected = (step: Draft, learner: ServerId, role: Member["role"] | undefined): void => {
  remember(step, learner, { isLearner: true })
  update(step, { stalls: Stalls.withoutFollower(step.state.stalls, learner) })
  const { state } = step
  if (role !== undefined && state.zab.role === "LEADING") {
    const next = state.next ?? Membership.configurationOf(state)
    const adapted = Membership.leaderWithConfiguration(state, next, { id: learner, role })
    if (adapted.zab.settings.ensemble !== state.zab.settings.ensemble) step.state = { ...adapted, next }
  }
  runZab(step, { _tag: "LearnerConnected", learner })
}

/** Handles the end of a learner's connection. */
export const learnerLost = (step: Draft, learner: ServerId): void => {
  remember(step, learner, { isLearner: false })
  runZab(step, { _tag: "LearnerLost", learner })
  checkQuorum(step, false)
}

/** True if the leader resigns, because a learner has promised a later epoch. */
const resignsFor = (step: Draft, learner: ServerId, acceptedEpoch: number): boolean => {
  const { zab, peers, next, members } = step.state
  // The vote of a restored server hides that its history is ahead, and so belongs to another
  // ensemble. Such a server must not cause an election.
  if (acceptedEpoch <= zab.epoch || (originOfPeer(step.state, learner)?.restored?.peerEpoch ?? 0) > zab.epoch)
    return false
  const { ensemble } = next ?? zab.settings
  const isNeeded = Voting.needsElection(
    peers,
    zab,
    { configured: ensemble, former: members?.inFiles.ensemble ?? ensemble },
    learner,
    acceptedEpoch,
  )
  // Each report of a history counts only once, because the files of the server can be replaced
  // afterwards.
  if (Voting.peerOf(peers, learner).history !== undefined)
    update(step, { peers: Voting.withPeer(peers, learner, { history: undefined }) })
  if (isNeeded)
    resign(step, `resigned: server ${learner} has promised epoch ${acceptedEpoch}, and can only follow a later leader`)
  return isNeeded
}

/** Handles a packet in the form of the specification, and returns the action of Zab. */
const hear = (step: Draft, from: ServerId, packet: Packet): ZabAction => {
  const { zab, repair } = step.state
  if ("acceptedEpoch" in packet && resignsFor(step, from, packet.acceptedEpoch)) return "Ignore"
  if (
    packet._tag === "LEADERINFO" &&
    Repair.isUnderRepair(repair) &&
    !(repair.fills === true && packet.protocolVersion === fillerVersion)
  ) {
    if (repair.fills === true) update(step, { repair: { ...repair, fills: false } })
    if (!Repair.isKnownAsEstablished(step.state, from, packet.epoch)) {
      leaveLeader(step, `waits until the others have established epoch ${packet.epoch}`)
      return "Ignore"
    }
  }
  if ((packet._tag === "DIFF" || packet._tag === "TRUNC") && awaitsSynchronization(zab) && needsSnapshot(step.state)) {
    runZab(step, {
      _tag: "TruncationImpossible",
      from,
      zxid: zab.processed,
      why: "the files may belong to another ensemble",
    })
    return "Ignore"
  }
  if ((packet._tag === "TRUNC" || packet._tag === "SNAP") && awaitsSynchronization(zab)) {
    const why = Repair.reasonToSave(step.state, packet.zxid)
    if (why !== undefined) step.outputs.push({ _tag: "Repair", task: { _tag: "SaveTree", why } })
  }
  if (packet._tag === "ACKEPOCH" && zab.role === "LEADING" && isBeforeWindow(zab, packet.lastZxid)) {
    step.outputs.push({ _tag: "ReadLog", learner: from, packet })
    return "Ignore"
  }
  if (!("designatedLeader" in packet) || packet.designatedLeader === from || zab.role !== "FOLLOWING")
    return runZab(step, { _tag: "Received", from, packet })
  // The learner does not wait until the leader resigns: an Apache leader commits nothing until its
  // learners leave.
  nameSuccessor(step, packet.designatedLeader)
  const action = runZab(step, { _tag: "Received", from, packet })
  if (isFollowing(step.state.zab, from))
    leaveLeader(step, `lost its leader: the leader hands over to server ${packet.designatedLeader}`)
  return action
}

/** Handles a packet of the quorum port. */
export const received = (step: Draft, from: ServerId, packet: Packet): void => {
  const { zab, held } = step.state
  if (zab.role !== "LEADING" && !isFollowing(zab, from)) return
  if (packet._tag === "PING" && Confirmation.isNumbered(packet.zxid)) {
    if (zab.role === "LEADING")
      return Roles.leads(step.state) ? add(step, Confirmation.echoed(step.state, from, packet.zxid)) : undefined
    // This server may have helped to establish a later epoch before it lost its files, so it must
    // not confirm this leader.
    if (Repair.isUnderRepair(step.state.repair)) return
  }
  if (packet._tag === "PING" && packet.zxid.epoch === Roles.successorEpoch && zab.role === "FOLLOWING") {
    nameSuccessor(step, packet.zxid.counter)
    return leaveLeader(step, `lost its leader: the leader hands over to server ${packet.zxid.counter}`)
  }
  const arrived = arrival(zab, held, packet)
  if ("wrong" in arrived) return addZabOutputs(step, [{ _tag: "Violation", from, violation: arrived.wrong }], false)
  if (arrived.held !== held) update(step, { held: arrived.held })
  // After a refused packet, the connection ends, so the later packets are dropped.
  for (const one of arrived.packets) if (hear(step, from, one) === "Ignore") break
  if (step.state.repair !== undefined) continueRepair(step, packet)
}

// Members

/**
 * Adopts a new configuration. A server that is LOOKING restarts its election with it. A leader uses
 * it immediately, also for outstanding proposals. A learner uses it in the next election. All
 * servers send it in their notifications from now on.
 */
export const configure = (step: Draft, next: Membership.Configuration): void => {
  const { state } = step
  if (state.zab.role === "LOOKING") {
    step.state = Membership.withConfiguration({ ...state, next: undefined }, next)
    startRound(step, "Configure")
    return Voting.nextLeader(state.election) === undefined ? undefined : releaseVotes(step)
  }
  const { settings } = state.election
  update(step, { next, election: { ...state.election, settings: { ...settings, configuration: next.text } } })
  if (state.zab.role === "LEADING") step.state = Membership.leaderWithConfiguration(step.state, next)
  name(step, "Configure")
}

/** Replaces the known configurations, and uses another one if that is necessary. */
const adoptMembers = (step: Draft, after: Membership.Members): void => {
  const before = step.state.members
  assert(before !== undefined, "members change only with reconfigEnabled")
  if (after === before) return
  update(step, { members: after })
  const afterMs =
    after.borrowed !== before.borrowed || after.isPausing !== before.isPausing ? Membership.phaseMs(after) : undefined
  if (afterMs !== undefined) step.outputs.push(setTimer("members", afterMs))
  if (!Membership.changesConfiguration(before, after)) return
  step.outputs.push({ _tag: "MembersChanged" })
  configure(step, Membership.effectiveConfiguration(after))
}

/** Passes an event to the known configurations. */
export const changeMembers = (step: Draft, event: Membership.MembersInput): void => {
  const { members } = step.state
  if (members !== undefined) adoptMembers(step, Membership.membersStep(members, event))
}

/** Ends the role of this server if a committed configuration gives it a different one, or none. */
export const committed = (
  step: Draft,
  configuration: Pick<Membership.VersionedConfiguration, "ensemble" | "version">,
): void => {
  const { zab, end, leaving, next } = step.state
  const { self } = zab.settings
  if (zab.role === "FOLLOWING" && Membership.hasOtherRole(configuration, zab))
    return leaveLeader(step, `lost its leader: this server is ${Membership.roleNameIn(configuration, self)}`)
  // From now on, a learner needs a quorum of these members to give up a silent leader.
  if (zab.role === "FOLLOWING" && next?.ensemble.positions.has(zab.leader) === true)
    update(step, { election: Membership.withConfiguration(step.state, next).election })
  if (zab.role !== "LEADING" || leaving || isVoter(configuration.ensemble, self)) return
  const removed = Roles.afterRemoval(end)
  update(step, { end: removed.end })
  step.outputs.push(removed.pause)
}
