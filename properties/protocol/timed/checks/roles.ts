/** The costly decisions within a role: its end, a hand-over, the loss of a follower, and a snapshot. Each needs a true reason. */
import { isVoter, weightOf } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { extensionOf } from "../../../../src/protocol/machine/extensions.ts"
import { isBroken, linkOf, statusOf, toldStatus } from "../../../../src/protocol/machine/heartbeats.ts"
import { hasEnded, participantsBehind } from "../../../../src/protocol/machine/roles.ts"
import type { State, Step } from "../../../../src/protocol/machine/state.ts"
import { lookingBeatsMax } from "../../../../src/protocol/machine/times.ts"
import { peerOf } from "../../../../src/protocol/machine/voting.ts"
import { lastKnown } from "../../../../src/protocol/zab/state.ts"
import { isConnected } from "../due.ts"
import { isIntact, learnersOf } from "../situation.ts"
import { alarms, isApache, type Moment, processAt, serverAt, surroundingsOf } from "../world.ts"
import { beatsInState, heardBy, leads } from "./heartbeats.ts"
import { allHold, isQuorumWith, learnerOf, outputsOf, packetsOf, type Properties, type Property } from "./property.ts"

// The end of a role

/** The state in which a role has ended, the step, and the first number in the reason. */
type Ending = { readonly ended: State; readonly step: Step; readonly moment: Moment; readonly id: number }

const isSynchronized = (state: State, id: number): boolean => ["SYNCED", "SERVING"].includes(learnerOf(state, id)?.progress ?? "")

const hasQuorum = (state: State, passes: (id: number) => boolean): boolean => isQuorumWith(state.zab.settings, passes)

/** True for a voter that is on its way to a new leader. */
const isComing = ({ ended, step: { state } }: Pick<Ending, "ended" | "step">, id: number): boolean => {
  const { last, connection } = peerOf(state.peers, id)
  if (learnerOf(ended, id) !== undefined && peerOf(ended.peers, id).isLearner && last === peerOf(ended.peers, id).last) return true
  if (last === undefined || connection === "gone" || isBroken(state, id) || last.zxid.epoch < 0) return false
  const { clock, settings } = ended.election
  return last.state !== "LOOKING" || last.electionEpoch < clock || (last.electionEpoch === clock && last.leader === settings.self)
}

const reasons: readonly (readonly [RegExp, (ending: Ending) => boolean])[] = [
  [/^lost its leader/, ({ ended }) => ended.zab.role === "FOLLOWING"],
  [/^lost its quorum|^resigned|^handed over|too few followers/, ({ ended }) => ended.zab.role === "LEADING"],
  [/is in a later epoch/, ({ ended, id }) => (statusOf(ended, id)?.epoch ?? 0) > ended.zab.epoch],
  [/does not answer/, ({ ended, id }) => id === ended.zab.leader && isBroken(ended, id)],
  [
    /reaches too few servers/,
    ({ ended, id }) =>
      id === ended.zab.leader && statusOf(ended, id) !== undefined && !(leads(statusOf(ended, id)) && statusOf(ended, id)!.isElectable),
  ],
  [
    /a quorum agrees/,
    ({ ended }) =>
      heardBy(ended).some((one) => one.hasPreVoteQuorum) || hasQuorum(ended, (id) => statusOf(ended, id)?.isLeaderless === true),
  ],
  [
    /too few followers are connected/,
    ({ ended, step: { input } }) =>
      ended.rolePhase._tag !== "HandingOver" &&
      (ended.zab.phase === "BROADCAST" || (input?._tag === "HalfTick" && ended.end.lackedQuorum)) &&
      !hasQuorum(ended, (id) => isSynchronized(ended, id) && !(input?._tag === "ConnectionLost" && input.other === id)),
  ],
  [/too few followers are synchronized/, ({ ended }) => ended.stalls.quorumMs > 0 && !hasQuorum(ended, (id) => isSynchronized(ended, id))],
  [
    /too few voters are intact/,
    ({ ended }) => ended.zab.phase !== "BROADCAST" && !hasQuorum(ended, (id) => statusOf(ended, id)?.isIntact !== false),
  ],
  [
    /look for a leader again/,
    (ending) =>
      ending.ended.zab.phase === "DISCOVERY" && !ending.ended.isSuccessor && !hasQuorum(ending.ended, (id) => isComing(ending, id)),
  ],
  [
    /within initLimit/,
    ({ ended: { zab }, moment: { before } }) =>
      zab.phase !== "BROADCAST" &&
      surroundingsOf(before).nowMs - processAt(before, zab.settings.self - 1).roleSinceMs >= before.stage.role.initLimitMs,
  ],
  [/nothing was committed/, ({ ended, id }) => ended.zab.pending.length > 0 && ended.stalls.commits.ms >= id],
  [
    /bytes wait for its disk/,
    ({ ended, id, moment }) => id > moment.after.stage.role.unloggedBytesMax && ended.stalls.log.ms >= moment.after.stage.role.syncLimitMs,
  ],
  [/has no zxid left/, ({ ended: { zab } }) => lastKnown(zab).counter >= zab.settings.lastCounter - 1],
]

const rolesEndRightly: Property = {
  ofOutput: {
    RoleEnds: ({ output: { why }, step }, moment, course) => {
      const { before, moves } = step
      if (before!.zab.role === "LOOKING" || before!.members !== undefined || outputsOf(step, "RoleEnds").length > 1) return true
      const ended = moves?.find(({ action }) => action === "LeaveRole")?.state ?? before!
      const ending = { ended, step, moment, id: Number(/\d+/.exec(why)?.[0]) }
      return allHold(course, { [why]: reasons.every(([text, holds]) => !text.test(why) || holds(ending)) })
    },
  },
  ofStep: (step, { after }, course) => {
    const { before, state, input } = step
    const { zab, rolePhase, trial, stop } = state
    if (zab.role === "LOOKING" || input?._tag === "HeartbeatReceived" || input?._tag === "Received") return true
    const own = input?._tag === "Beat" && before?.election === state.election ? toldStatus(state) : undefined
    const isActive = !hasEnded(state) && rolePhase._tag !== "HandingOver" && stop !== "ready"
    const isLeader = zab.role === "LEADING" && isActive
    const isHeard = input?._tag === "Notified" && step.moves !== undefined && before?.zab === zab && state.members === undefined
    const mayCome = (id: number): boolean =>
      peerOf(state.peers, id).isLearner || isComing({ ended: state, step }, id) || peerOf(state.peers, id).last?.zxid.epoch === -1
    const waits =
      trial !== undefined ||
      stop === "requested" ||
      (isLeader && zab.phase !== "BROADCAST") ||
      !["Active", "AwaitingDisk"].includes(rolePhase._tag)
    return allHold(course, {
      "a leaderless server leaves when an election can succeed":
        !isActive || own?.isLeaderless !== true || ![own, ...heardBy(state)].some((one) => one.hasPreVoteQuorum),
      "an established leader resigns with the loss of its quorum":
        input?._tag !== "ConnectionLost" ||
        input.isReplaced ||
        !isLeader ||
        zab.phase !== "BROADCAST" ||
        hasQuorum(state, (id) => learnerOf(state, id) !== undefined),
      "an elected leader resigns when its voters have gone on":
        !isHeard || !isLeader || zab.phase !== "DISCOVERY" || state.isSuccessor || hasQuorum(state, mayCome),
      "a leader without a synchronized quorum resigns after a tick":
        input?._tag !== "HalfTick" || !isLeader || state.stalls.quorumMs <= after.stage.role.tickMs,
      "a new leader does not wait for voters under repair":
        own === undefined ||
        !isLeader ||
        zab.phase === "BROADCAST" ||
        state.members !== undefined ||
        (beatsInState(state) < lookingBeatsMax && !(state.isSuccessor && zab.epoch === 0)) ||
        hasQuorum(state, (id) => statusOf(state, id)?.isIntact !== false || statusOf(state, id)?.state !== "LOOKING"),
      "a server that can stop at once sets no timer":
        input?._tag !== "StopRequested" || stop !== "ready" || step.moves !== undefined || outputsOf(step, "SetTimer").length === 0,
      "each wait in a role has a time limit":
        !waits || Number.isFinite(processAt(after, zab.settings.self - 1).deadlines[alarms.indexOf("role")]),
    })
  },
}

const pausesHaveGrounds: Property = {
  ofStep: (step, { after }, course) => {
    const { before, state } = step
    if (before === undefined || (before.end === state.end && before.zab.role === state.zab.role)) return true
    const { firstPauseMs, longestPauseMs, observerDelayMs, settledMs } = after.stage.role
    const timer = outputsOf(step, "SetTimer").findLast((one) => one.timer === "role")
    const { zab, end } = before
    if (zab.role === "LOOKING" && state.zab.role === "FOLLOWING" && !hasEnded(state))
      return allHold(course, { "a role that lasts ends the pauses": end.pauseMs === 0 || timer?.afterMs === settledMs })
    if (zab.role !== "FOLLOWING" || outputsOf(step, "RoleEnds").length !== 1 || hasEnded(before)) return true
    const [votes, pauses] = [isVoter(zab.settings.ensemble, zab.settings.self), state.rolePhase._tag === "Pausing"]
    if (votes && end.successor === zab.leader) return allHold(course, { "a voter returns for a snapshot at once": !pauses })
    const randomMs = votes ? 0 : observerDelayMs
    return allHold(course, {
      "a learner pauses exactly for its delays":
        pauses === end.pauseMs + randomMs > 0 && (!pauses || (timer?.afterMs === end.pauseMs && timer.randomMs === randomMs)),
      "the next pause is longer, up to the limit": state.end.pauseMs === longestPauseMs || state.end.pauseMs >= end.pauseMs + firstPauseMs,
    })
  },
}

const hasProposed = ({ zab }: State): boolean => Zxid.compare(lastKnown(zab), { epoch: zab.epoch, counter: 0 }) > 0

const stallsAreReal: Property = {
  whenQuiet: ({ world, leader }, course) =>
    leader === undefined ||
    // A follower does not acknowledge a write that was committed during its synchronization.
    (course.writtenMs <= course.joinedMs && hasProposed(serverAt(world, leader).peer!)) ||
    allHold(course, {
      "a healthy follower that has nothing to do is not behind": participantsBehind(serverAt(world, leader).peer!).every(
        (id) => !learnersOf(world, leader).includes(id - 1) || !isIntact(world, id - 1),
      ),
    }),
  ofStep: (step, { after }, course) => {
    const { before, state, input } = step
    const { zab, stalls } = state
    if (before?.zab.role !== "LEADING" || zab.phase !== "BROADCAST" || hasEnded(state)) return true
    if (input?._tag === "LearnerConnected")
      return allHold(course, { "a new connection has no stall": stalls.followers[input.learner] === undefined })
    if (input?._tag !== "HalfTick") return true
    const { tickMs, syncLimitMs } = after.stage.role
    const counts = (kind: "commits" | "log", reached: Zxid.Zxid, waits: boolean): boolean =>
      stalls[kind].ms === (waits && Zxid.compare(reached, before.stalls[kind].zxid) <= 0 ? before.stalls[kind].ms + tickMs / 2 : 0)
    const owes = (id: number): boolean =>
      isVoter(zab.settings.ensemble, id) &&
      (learnerOf(state, id)?.progress === "SERVING"
        ? Zxid.compare(learnerOf(state, id)!.told, lastKnown(zab)) < 0
        : before.rolePhase._tag === "Draining")
    const stalled = Object.entries(stalls.followers).filter(([, { ms }]) => ms > 0)
    return allHold(course, {
      "the time without progress counts exactly while work waits":
        counts("commits", zab.processed, zab.pending.length > 0) && counts("log", zab.lastLogged, state.unfinishedTasks > 0),
      "the time without a synchronized quorum counts": stalls.quorumMs > 0 !== hasQuorum(state, (id) => isSynchronized(state, id)),
      "only a follower that owes an acknowledgement stalls": stalled.every(([id]) => owes(Number(id))),
      "a follower is dropped after syncLimit":
        outputsOf(step, "DropFollower")
          .map(({ follower }) => follower)
          .join() === stalled.flatMap(([id, { ms }]) => (ms > syncLimitMs ? id : [])).join(),
    })
  },
}

// The hand-over

const receiversOf = (step: Step, name: string): readonly number[] =>
  packetsOf(step).flatMap(({ to, packet }) => (packet._tag === "PING" && extensionOf(packet.zxid)?._tag === name ? to : []))

/** (Spec: HandOver in module Partitions.) */
const successorIsReady: Property = {
  ofOutput: {
    Zab: ({ output: { output, isCommitted }, step }, _, course) => {
      const leader = step.before
      const next = output._tag === "Deliver" && isCommitted ? output.txn.members : undefined
      if (output._tag !== "Deliver" || next === undefined || leader?.zab.role !== "LEADING" || step.action === "HearNewLeaderAck")
        return true
      const stays = isVoter(next.ensemble, leader.zab.settings.self) && next.needsRestart !== true
      const able = next.ensemble.members.filter(
        ({ id }) => weightOf(next.ensemble, id) > 0 && learnerOf(leader, id)?.progress === "SERVING",
      )
      return allHold(course, {
        "exactly a leader that a change removes or moves names a successor, which may lead":
          output.successor === undefined ? stays || able.length === 0 : !stays && able.some(({ id }) => id === output.successor),
      })
    },
  },
  ofStep: (step, { after }, course) => {
    const { before, state, moves, input } = step
    const { rolePhase } = state
    const isComplete = rolePhase._tag === "Draining" && state.zab.pending.length === 0 && participantsBehind(state).length === 0
    if (isComplete && (rolePhase.wanted === undefined || before?.trial !== undefined))
      return allHold(course, { "a leader hands over as soon as all have its log": false })
    if (input?._tag === "SuccessorTried" && state.zab.role === "FOLLOWING" && state.zab.phase === "BROADCAST" && !hasEnded(state))
      return allHold(course, {
        "a learner reports the true result of its trial": receiversOf(step, input.why === undefined ? "Trial" : "TrialFailed").includes(
          state.zab.leader,
        ),
      })
    const named = moves?.find(({ action }) => action === "HandOver")?.state
    if (before?.zab.role !== "LEADING" || (named === undefined && before.trial === state.trial && before.stop === state.stop)) return true
    const leader = named ?? state
    const { ensemble, self } = leader.zab.settings
    const serving = ensemble.members.flatMap(({ id }) => (learnerOf(leader, id)?.progress === "SERVING" ? id : []))
    const reached = serving.filter((id) => !isApache(after.stage, id - 1) && !isBroken(leader, id))
    const intact = reached.filter((id) => linkOf(leader.heartbeats, id).last?.isIntact === true)
    const [asked, told] = [receiversOf(step, "Trial"), receiversOf(step, "HandOver")]
    const successor = named?.end.successor ?? state.trial?.successor
    const isJoining = ensemble.members.some(
      ({ id, role }) => role === "participant" && learnerOf(state, id) !== undefined && !serving.includes(id),
    )
    const hasLog = (id: number): boolean =>
      !isConnected(after, self - 1, id - 1) || Zxid.compare(serverAt(after, id - 1).peer!.zab.lastLogged, lastKnown(leader.zab)) >= 0
    const [tried, from] = [before.trial, input?._tag === "Received" ? input.from : self]
    const mayChoose = input?._tag === "HandOverRequested" && input.to === undefined && successor !== undefined
    const isBehind = (id: number): boolean => participantsBehind(leader).includes(id)
    const isStalled = (id: number): boolean => (leader.stalls.followers[id]?.ms ?? 0) > 0
    const hasPassed = tried !== undefined && state.trial === undefined && outputsOf(step, "HandOverRefused").length === 0
    return allHold(course, {
      "a successor is intact, and may lead": successor === undefined || (intact.includes(successor) && weightOf(ensemble, successor) > 0),
      "a successor has a quorum that knows of it":
        successor === undefined || isQuorumWith({ ensemble, self: leader.stop === "none" ? self : successor }, (id) => intact.includes(id)),
      "a leader prefers a successor that needs no pause of the writes":
        !mayChoose || !isBehind(successor) || intact.every((id) => isBehind(id) || weightOf(ensemble, id) === 0 || isStalled(id)),
      "of equal candidates, a leader chooses the one that an election would":
        !mayChoose || intact.every((id) => id <= successor || isBehind(id) || weightOf(ensemble, id) === 0 || isStalled(id)),
      "a stalled follower gets no trial": (state.stalls.followers[state.trial?.successor ?? self]?.ms ?? 0) < after.stage.role.tickMs,
      "a named successor has the whole log": named === undefined || hasLog(successor!),
      "the learners that understand it hear the name":
        named === undefined || (told.every((id) => reached.includes(id)) && intact.every((id) => told.includes(id))),
      "each other learner is asked for one trial": asked.every(
        (id) => id !== successor && intact.includes(id) && (input?._tag === "HandOverRequested" || !tried?.asked.includes(id)),
      ),
      "a trial ends when all have passed":
        !hasPassed || [self, ...intact].every((id) => [tried.successor, from, ...tried.passed].includes(id)),
      "a stopped leader goes on exactly for a participant that joins":
        input?._tag !== "StopRequested" ||
        before.rolePhase._tag !== "Active" ||
        (state.stop === "requested") === (isJoining && before.zab.phase === "BROADCAST"),
    })
  },
}

// The synchronization

const syncIsCheap: Property = {
  ofStep: (step, { after }, course) => {
    const { before, state, input, action } = step
    if (before === undefined) return true
    if (before.zab.role !== "FOLLOWING" && state.zab.role === "FOLLOWING" && state.identity !== undefined) {
      const hasServed = state.repair === undefined && state.knownCommit !== undefined
      return allHold(course, {
        "exactly a learner that has had clients asks for transactions": packetsOf(step).every(
          ({ packet }) => !("acceptedEpoch" in packet) || (packet.wantsTxns === true) === hasServed,
        ),
      })
    }
    if (action === "HearFollowerInfo" && input?._tag === "Received" && "acceptedEpoch" in input.packet && state.zab.role === "LEADING")
      return allHold(course, {
        "a leader notes the wish for transactions": learnerOf(state, input.from)?.wantsTxns === input.packet.wantsTxns,
      })
    if (action === "RefuseTrunc" && input?._tag === "Received")
      return allHold(course, {
        "a learner insists on a snapshot only for unknown files, or for its own snapshot":
          input.packet._tag === "TRUNC" ||
          (before.repair?._tag === "UnderRepair" && before.identity?.id === 0 && before.zab.processed.counter > 0),
      })
    if ((input?._tag !== "Received" && input?._tag !== "LogRead") || input.packet._tag !== "ACKEPOCH" || state.zab.role !== "LEADING")
      return true
    const [id, read] = input._tag === "LogRead" ? [input.learner, input.txns ?? []] : [input.from, []]
    const { lastZxid } = input.packet
    const { processed, window, phase } = before.zab
    const isIn = (txns: Iterable<{ readonly zxid: Zxid.Zxid }>, zxid: Zxid.Zxid): boolean =>
      [...txns].some((txn) => Zxid.equal(txn.zxid, zxid))
    const isCovered = Zxid.compare(lastZxid, window.at(0)?.zxid ?? processed) >= 0
    const isKnown = Zxid.equal(lastZxid, processed) || isIn(window, lastZxid) || (isIn(read, lastZxid) && isIn(read, processed))
    const sendsTree = outputsOf(step, "Zab").some(({ output }) => output._tag === "SendSnapshot")
    const needsTree = isApache(after.stage, id - 1) && phase !== "BROADCAST"
    return allHold(course, {
      "the log is read exactly for a learner behind the window":
        input._tag === "LogRead" || hasEnded(before) || outputsOf(step, "ReadLog").length > 0 === (!isCovered && lastZxid.epoch > 0),
      "a learner gets no snapshot if its missing transactions are at hand": !sendsTree || needsTree || !isKnown,
      "a learner with clients gets none if a truncation is enough":
        !sendsTree || !isCovered || learnerOf(before, id)?.wantsTxns !== true || lastZxid.counter === 0,
    })
  },
}

export const ofRoles: Properties = {
  RolesEndRightly: rolesEndRightly,
  PausesHaveGrounds: pausesHaveGrounds,
  StallsAreReal: stallsAreReal,
  SuccessorIsReady: successorIsReady,
  SyncIsCheap: syncIsCheap,
}
