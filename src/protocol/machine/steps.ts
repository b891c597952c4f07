/**
 * The circle of a server's life: an election gives it a role, Zab runs in the role, and the end of
 * the role begins the next election. A change of members can interrupt each part. These steps call
 * each other, and the other files of steps call them. Each function adds its outputs in their final
 * form and order.
 */
import { assert } from "../../base/assert.ts"
import { isVoter, nobody, type ServerId } from "../../base/ensemble.ts"
import type { Input as ElectionInput } from "../zookeeper/election/election.ts"
import type { Notification } from "../zookeeper/election/notification.ts"
import {
  type Action as ZabAction,
  type Input as ZabInput,
  isEstablished,
  type Output as ZabOutput,
} from "../zookeeper/zab/state.ts"
import * as Abstention from "./abstention.ts"
import { add, clearLoss, type Draft, enter, isRemembered, nameStep, notify, record, remember, update } from "./draft.ts"
import { isBroken } from "./heartbeats.ts"
import * as Membership from "./membership.ts"
import { isForUnelectable, reachesQuorum } from "./reach.ts"
import * as Repair from "./repair.ts"
import { type Occasion, reasonToResign } from "./resignation.ts"
import * as Roles from "./roles.ts"
import * as Stalls from "./stalls.ts"
import { type Action, electionTimer, setTimer, type State } from "./state.ts"
import { handOverMs, pollMs } from "./times.ts"
import * as Voting from "./voting.ts"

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

/** Takes a step of the election. `renamed` is the name of a step that begins a round. */
export const elect = (step: Draft, input: ElectionInput, renamed?: Action): void => {
  const { election: before, repair } = step.state
  if (Repair.isUnderRepair(repair) && Repair.ignores(repair, before, input)) return
  const { state: election, outputs, action: own } = step.parts.election(before, input)
  const action = renamed ?? own
  const isDecided = before.state === "LOOKING" && election.state !== "LOOKING"
  if (election !== before) update(step, { election })
  if (election !== before) reviewAbstention(step, before, input)
  nameStep(step, action)
  if (isDecided && step.state.isReadOnly) step.outputs.push({ _tag: "StopServing" })
  const isPoll = election === before && input._tag === "Received" && Repair.isWithoutVote(input.notification)
  let isPutBack = false
  for (const output of outputs) {
    if (output._tag === "SetTimer") startElectionTimer(step, output.afterMs, isPoll)
    else if (output._tag === "PutBack") isPutBack = true
    else if (output._tag !== "Send") step.outputs.push({ _tag: "Election", output })
    else if (step.state.abstainsMs === 0) notify(step, output)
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
  if (Repair.isUnderRepair(repair)) step.outputs.push(setTimer("repair", pollMs))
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
 * answer the other's answers. The sender can vote although its configuration lists it as an
 * observer, because it keeps its role until that configuration is committed.
 */
const isIgnoredBySender = ({ election, reader }: State, from: ServerId, notification: Notification): boolean => {
  const { ensemble, self } = election.settings
  if (election.state !== "LOOKING" || notification.electionEpoch !== election.clock || isVoter(ensemble, from))
    return false
  const senders = reader?.inText(notification.configuration)
  return senders !== undefined && notification.leader !== nobody && !isVoter(senders.ensemble, self)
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
  // The sender can have been removed while its vote waited.
  else if (Voting.peerOf(state.peers, from).isWaiting)
    update(step, { peers: Voting.withPeer(state.peers, from, { isWaiting: false }) })
  if (isIgnoredBySender(state, from, notification)) return
  // A withdrawn server stays silent: an answer would name a leader, and other servers would wait
  // for it until initLimit.
  if (Roles.isWithdrawn(state)) return
  elect(step, { _tag: "Received", from, notification })
  checkQuorum(step, { _tag: "Vote" })
}

// The repair after a loss of files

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

/**
 * True for a participant under repair. It serves no clients, because tools take a server that does
 * as the sign that the next one may be stopped.
 */
export const isKeptFromClients = ({ repair, zab: { settings } }: State): boolean =>
  Repair.isUnderRepair(repair) && isVoter(settings.ensemble, settings.self)

// Roles

/** Starts the role that the election has decided. */
const takeRole = (step: Draft, isAppointed: boolean): void => {
  const { election, zab, peers, identity, repair } = step.state
  assert(
    zab.role === "LOOKING" && step.state.rolePhase._tag === "Active",
    "a server takes a role only after it has left the last one",
  )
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
  update(step, {
    zab: result.state,
    rolePhase: Roles.active,
    end: { ...end, lackedQuorum: false, successor: undefined },
    next: undefined,
    held: undefined,
    isSuccessor: false,
    peers: Voting.withoutLearners(peers),
    stalls: Stalls.noStalls,
    ...(confirmation && { confirmation: { ...confirmation, echoed: undefined } }),
  })
  if (isEstablished(before))
    update(step, { knownCommit: { zxid: before.processed, epoch: before.epoch, leader: before.leader } })
  if (Repair.isUnderRepair(step.state.repair)) update(step, { repair: Repair.underRepair(step.state.repair.loss) })
  if (next !== undefined) step.state = Membership.withConfiguration(step.state, next)
  startRound(step, result.action)
  for (const event of applied) changeMembers(step, event)
  if (end.successor !== undefined) elect(step, { _tag: "Appointed", leader: end.successor })
  else if (step.state.heartbeats !== undefined)
    for (const [from, vote] of Voting.earlyVotes(step.state.peers, step.state.election)) notified(step, from, vote)
}

/** Leaves a role that has ended, now or after the last task of the disk. */
export const leaveWhenDiskIsIdle = (step: Draft): void => {
  if (step.parts.rules.mayLeave(step.state.unfinishedTasks)) leave(step)
  else if (!Roles.awaitsDisk(step.state)) enter(step, { _tag: "AwaitingDisk", isWithdrawn: false })
}

/** Ends the role of a leader. */
export const resign = (step: Draft, why: string): void => {
  if (step.state.zab.role !== "LEADING" || Roles.hasEnded(step.state)) return
  endRole(step, why)
  leaveWhenDiskIsIdle(step)
}

/** Ends the role of a learner, possibly after a pause. */
export const leaveLeader = (step: Draft, why: string): void => {
  const { zab, end } = step.state
  if (zab.role !== "FOLLOWING" || Roles.hasEnded(step.state)) return
  const lost = Roles.afterLoss(end, zab)
  update(step, { end: lost.end })
  endRole(step, why)
  if (lost.pause === undefined) return leaveWhenDiskIsIdle(step)
  enter(step, { _tag: "Pausing" })
  step.outputs.push(lost.pause)
}

/** Makes a leader resign if it has a reason. */
export const checkQuorum = (step: Draft, occasion: Occasion): void => {
  const why = reasonToResign(step.state, occasion)
  if (why !== undefined) resign(step, why)
}

/**
 * Lets a leader that has named its successor lead for another moment, because the reset of its
 * connections could discard its last packets.
 */
export const awaitLastPackets = (step: Draft, why: string): void => {
  enter(step, { _tag: "HandingOver", why })
  step.outputs.push(setTimer("role", handOverMs))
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

/** Adds the outputs of Zab, except those that wait for the end of a repair. */
export const addZabOutputs = (step: Draft, outputs: readonly ZabOutput[], isCommitted: boolean): void => {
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
  record(step, "RaiseEpoch")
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
  const leaves = Roles.awaitsDisk(state) && rules.mayLeave(unfinishedTasks)
  const isServing = isEstablished(after) && !leaves
  const establishes = isServing && !isEstablished(before)
  if (!leaves) nameStep(step, action)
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
    stalls: action === "HearNewLeaderAck" ? Stalls.withNewFollowers(state.stalls, after) : state.stalls,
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
  nameStep(step, "Configure")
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
  const { zab, next } = step.state
  const { self } = zab.settings
  if (zab.role === "FOLLOWING" && Membership.hasOtherRole(configuration, zab))
    return leaveLeader(step, `lost its leader: this server is ${Membership.roleNameIn(configuration, self)}`)
  // From now on, a learner needs a quorum of these members to give up a silent leader.
  if (zab.role === "FOLLOWING" && next?.ensemble.positions.has(zab.leader) === true)
    update(step, { election: Membership.withConfiguration(step.state, next).election })
  if (zab.role === "LEADING" && !Roles.hasEnded(step.state) && !isVoter(configuration.ensemble, self))
    awaitLastPackets(step, "lost its quorum: no longer a participant")
}
