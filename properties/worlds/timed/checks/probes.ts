/**
 * The reactions of a server to inputs that correct peers do not cause, or only rarely. The state machine is pure, so a run can try such an input
 * in one of its states, and continue as if it had never come.
 */
import { isVoter } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { choiceOf } from "../../../../src/protocol/extensions/handover/state.ts"
import { isBroken } from "../../../../src/protocol/extensions/heartbeats/links.ts"
import { type Input, type Server as StateMachine, type State, timerNames } from "../../../../src/protocol/server/state.ts"
import { standing } from "../../../../src/protocol/zookeeper/election/election.ts"
import { awaitsDisk } from "../../../../src/protocol/zookeeper/peer/roles.ts"
import { learnerVersion, type Packet, protocolVersion } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import type { LearnerProgress } from "../../../../src/protocol/zookeeper/zab/state.ts"
import type { Course } from "../course.ts"
import type { Properties, Property } from "./property.ts"

const txnAt = (epoch: number, counter: number) => ({ zxid: { epoch, counter }, payload: 1 })

export const introduction = (_tag: "FOLLOWERINFO" | "OBSERVERINFO", serverId: number, acceptedEpoch = 0): Packet => ({
  _tag,
  acceptedEpoch,
  serverId,
  protocolVersion: learnerVersion,
  configVersion: Zxid.zero,
})

const unless = (isAllowed: boolean, ...packets: readonly Packet[]): readonly Packet[] => (isAllowed ? [] : packets)

/** Packets that no correct leader sends to a learner in this state. (Spec: the conditions of the actions of module Following.) */
const wrongForLearner = ({ zab, held }: State): readonly Packet[] => {
  const { phase, mode, epoch, acceptedEpoch, currentEpoch, processed, settings } = zab
  const heard = held?.proposed.at(-1)?.zxid ?? held?.committed.at(-1)?.zxid ?? held?.label ?? zab.heard
  const next = heard.epoch === epoch ? txnAt(epoch, heard.counter + 1) : txnAt(epoch, 1)
  const afterGap = txnAt(epoch, next.zxid.counter + 1)
  const receivesHistory = phase !== "DISCOVERY" || held !== undefined
  const awaitsHeader = !receivesHistory && epoch !== 0 && acceptedEpoch === epoch
  const awaitsNewLeader = receivesHistory && phase !== "BROADCAST" && mode !== "LOG"
  const votes = isVoter(settings.ensemble, settings.self)
  return [
    ...unless(epoch === 0, { _tag: "LEADERINFO", epoch: acceptedEpoch + 1, protocolVersion }),
    ...unless(acceptedEpoch < 2, { _tag: "LEADERINFO", epoch: acceptedEpoch - 1, protocolVersion }),
    ...unless(
      awaitsHeader,
      { _tag: "DIFF", zxid: processed },
      { _tag: "TRUNC", zxid: processed },
      { _tag: "SNAP", zxid: Zxid.zero, content: [] },
    ),
    ...unless(awaitsHeader, { _tag: "SNAP", zxid: Zxid.zero, content: [], isFuzzy: true }),
    ...unless(receivesHistory, { _tag: "PROPOSAL", txn: next }),
    ...unless(receivesHistory && !votes, { _tag: "INFORM", txn: next }),
    ...unless(awaitsNewLeader, { _tag: "NEWLEADER", epoch, config: settings.configuration }),
    ...unless(held !== undefined, { _tag: "NEWLEADER", epoch: epoch + 1, config: settings.configuration }),
    ...unless(mode === "LOG" && currentEpoch === epoch, { _tag: "UPTODATE" }),
    { _tag: "SNAP", zxid: { epoch: epoch + 1, counter: 1 }, content: [] },
    { _tag: "PROPOSAL", txn: txnAt(epoch + 1, 1) },
    { _tag: "PROPOSAL", txn: afterGap },
    { _tag: "INFORM", txn: txnAt(epoch + 1, 1) },
    { _tag: "INFORM", txn: afterGap },
    { _tag: "COMMIT", zxid: afterGap.zxid },
    { _tag: "ACK", zxid: processed },
  ]
}

/** The same for a leader, from a learner with this progress. (Spec: module Leading.) */
const wrongForLeader = ({ zab }: State, from: number, progress: LearnerProgress): readonly Packet[] => {
  const { epoch, acceptedEpoch, processed, settings } = zab
  const [own, other] = isVoter(settings.ensemble, from)
    ? (["FOLLOWERINFO", "OBSERVERINFO"] as const)
    : (["OBSERVERINFO", "FOLLOWERINFO"] as const)
  const isSynchronizing = progress === "SYNCING" || progress === "SYNCED" || progress === "SERVING"
  const last = zab.pending.at(-1)?.zxid ?? processed
  return [
    ...unless(progress === "CONNECTED", introduction(own, from)),
    ...unless(progress === "INFO" && epoch !== 0 && acceptedEpoch === epoch, { _tag: "ACKEPOCH", epoch: 0, lastZxid: processed }),
    ...unless(isSynchronizing, { _tag: "ACK", zxid: { epoch, counter: 0 } }),
    ...unless(progress !== "SYNCING", { _tag: "ACK", zxid: { epoch: epoch - 1, counter: 0 } }),
    introduction(other, from),
    introduction(own, from, Zxid.epochMax),
    { _tag: "ACK", zxid: { epoch, counter: last.epoch === epoch ? last.counter + 1 : 1 } },
    { _tag: "UPTODATE" },
  ]
}

export const learnersOf = ({ zab: { settings, learners } }: State) =>
  settings.ensemble.members.flatMap(({ id }, position) =>
    learners[position] === undefined ? [] : [[id, learners[position].progress] as const],
  )

const wrongPackets = (state: State): readonly Input[] => {
  const received = (from: number, packets: readonly Packet[]): readonly Input[] =>
    packets.map((packet) => ({ _tag: "Received", from, packet }))
  if (awaitsDisk(state) || state.repair !== undefined || state.identity?.startsAnew === true) return []
  if (state.zab.role === "FOLLOWING") return received(state.zab.leader, wrongForLearner(state))
  return learnersOf(state).flatMap(([id, progress]) => received(id, wrongForLeader(state, id, progress)))
}

const refuses = (machine: StateMachine, state: State, input: Input): boolean => {
  const { state: after, outputs } = machine.step(state, input)
  const ofZab = outputs.flatMap((output) => (output._tag === "Zab" ? [output.output._tag] : []))
  return after.zab === state.zab && ofZab.join() === "Violation"
}

/** The id of a server that is in no configuration. */
export const stranger = 99

/** Inputs that belong to another role, or to no member. A process can have them in its queue when the role changes. */
const staleInputs = (state: State): readonly Input[] => {
  const { zab, election, rolePhase, repair, handOver } = state
  const leaving = awaitsDisk(state)
  const when = (holds: boolean, ...inputs: readonly Input[]): readonly Input[] => (holds ? inputs : [])
  const ofPort = (from: number): readonly Input[] => [
    { _tag: "Received", from, packet: { _tag: "UPTODATE" } },
    { _tag: "TruncationImpossible", from, zxid: Zxid.zero, why: "a gap" },
    { _tag: "ConnectionLost", other: from, why: "closed", isReplaced: false },
  ]
  const [learner] = learnersOf(state)[0] ?? []
  const leads = zab.role === "LEADING" && zab.phase === "BROADCAST" && !leaving
  const timer = (name: (typeof timerNames)[number]): Input => ({ _tag: "TimePassed", timer: name })
  const answer = { _tag: "Received", from: stranger, notification: { ...standing(election), state: "FOLLOWING" } } as const
  return [
    ...when(zab.role !== "LEADING", ...ofPort(stranger)),
    ...when(leaving, ...ofPort(learner ?? zab.leader), timer("role"), { _tag: "LearnerConnected", learner: learner ?? stranger }),
    ...when(rolePhase._tag === "Pausing", { _tag: "ConnectionLost", other: zab.leader, why: "closed", isReplaced: false }),
    ...when(learner !== undefined, { _tag: "ConnectionLost", other: learner!, why: "closed", isReplaced: true }),
    ...when(!leads, { _tag: "ConfirmationRequested" }, { _tag: "NoticeRequested" }, { _tag: "Propose", payload: 1 }),
    ...when(zab.role !== "LOOKING", timer("readOnly"), timer("repair"), { _tag: "ContinueRequested" }),
    ...when(zab.role !== "LOOKING", { _tag: "Appointed", leader: zab.settings.self }, { _tag: "StandaloneFound", zxids: {} }),
    ...when(zab.phase === "BROADCAST", timer("calls")),
    ...when(state.stop !== "none", { _tag: "StopRequested" }),
    ...when(zab.role === "LEADING", { _tag: "Received", from: stranger, packet: { _tag: "ACK", zxid: zab.processed } }),
    ...when(repair?._tag === "UnderRepair", { _tag: "Appointed", leader: zab.settings.self }, timer("readOnly")),
    ...when(repair?._tag === "UnderRepair" && repair.clearing !== undefined, timer("repair"), { _tag: "ContinueRequested" }),
    ...when(repair === undefined, timer("repair"), { _tag: "ContinueRequested" }),
    ...when(leads && rolePhase._tag === "Active", timer("role")),
    ...when(handOver === undefined || !leads, timer("handOver")),
    ...when(handOver?._tag !== "Trial" && choiceOf(state) === undefined && (zab.role !== "FOLLOWING" || leaving), {
      _tag: "SuccessorTried",
      successor: 1,
      why: "late",
    }),
    ...when(state.members?.borrowed === undefined && state.members?.isPausing !== true, timer("members")),
    ...when(state.members === undefined && zab.phase !== "DISCOVERY", { _tag: "Notified", notification: answer }),
    ...(["PeerConnected", "PeerDisconnected", "PeerUnreachable"] as const).map((_tag) => ({ _tag, peer: stranger })),
  ]
}

const ignores = (machine: StateMachine, state: State, input: Input): boolean => {
  const { state: next, outputs } = machine.step(state, input)
  // A stranger is remembered as long as it is connected.
  const after = input._tag === "PeerConnected" ? machine.step(next, { _tag: "PeerDisconnected", peer: input.peer }).state : next
  // Any packet is a sign of life, which can change the heartbeats.
  const isSilent = outputs.every(({ _tag }) => _tag === "Heartbeat" || _tag === "CutOff")
  return after.zab === state.zab && after.election === state.election && !(stranger in after.peers) && isSilent
}

/** The parts of a state on which these reactions depend. A run tries each combination once. */
const stageOf = (state: State): string => {
  const { role, phase, mode, epoch, acceptedEpoch, currentEpoch, pending, settings } = state.zab
  const flags = [
    epoch === 0,
    acceptedEpoch === epoch,
    currentEpoch === epoch,
    pending.length === 0,
    state.handOver?._tag,
    isVoter(settings.ensemble, settings.self),
  ]
  const ends = [
    state.rolePhase._tag,
    state.stop,
    state.repair?._tag,
    state.repair?._tag === "UnderRepair" && state.repair.clearing,
    state.held?.proposed.length,
  ]
  return [
    role,
    phase,
    mode,
    ...flags,
    ...ends,
    ...new Set(
      learnersOf(state)
        .map(([, progress]) => progress)
        .toSorted(),
    ),
  ].join()
}

/** The last result, which all probes of a state share. */
let last: { readonly state: State; readonly stage: string } | undefined

/** A property that judges the first state of each stage in a run. */
export const inEachStage = (name: string, holds: (machine: StateMachine, state: State, course: Course) => boolean): Property => ({
  ofStep: ({ before, state, action }, { after }, course) => {
    const isSame = before?.rolePhase === state.rolePhase && before.held === state.held && before.end === state.end
    if (action === "Ignore" && isSame && before.handOver === state.handOver && before.stop === state.stop && before.repair === state.repair)
      return true
    if (last?.state !== state) last = { state, stage: stageOf(state) }
    const names = course.probed.get(last.stage) ?? []
    if (names.includes(name)) return true
    // Any message ends a silence, which has consequences of its own.
    if (isBroken(state, state.zab.leader) || learnersOf(state).some(([id]) => isBroken(state, id))) return true
    course.probed.set(last.stage, [...names, name])
    return holds(after.stage.machine, state, course)
  },
})

const probing = (name: string, inputsOf: (state: State) => readonly Input[], reacts: typeof refuses): Property =>
  inEachStage(name, (machine, state, course) => {
    const input = inputsOf(state).find((one) => !reacts(machine, state, one))
    if (input !== undefined)
      course.remark = `the input to which server ${state.zab.settings.self} would react wrongly: ${JSON.stringify(input)}`
    return input === undefined
  })

export const ofProbes: Properties = {
  RefusesWrongPackets: probing("wrong", wrongPackets, refuses),
  IgnoresStaleInputs: probing("stale", staleInputs, ignores),
}
