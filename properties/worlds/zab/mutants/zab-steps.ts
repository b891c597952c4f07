/** Wrong steps of Zab, for mutants that differ from the protocol in more than one decision. Each function wraps the correct steps. */
import * as Zxid from "../../../../src/base/zxid.ts"
import { type Packet, protocolVersion, type Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { above, type State, withoutRole } from "../../../../src/protocol/zookeeper/zab/state.ts"
import type { Input, Machine, Output, StepResult, Task } from "../world/machine.ts"

type Step = (correct: Machine) => Machine

const hears = (input: Input, packet: Packet["_tag"]): boolean => input._tag === "Received" && input.packet._tag === packet

/** True for the input with which a learner has written currentEpoch. */
const adopts = ({ role }: State, input: Input): boolean => input._tag === "CurrentEpochWritten" && role === "FOLLOWING"

const task = (asked: Task): Output => ({ _tag: "Do", task: asked })

const isTask = (output: Output, tag: Task["_tag"]): boolean => output._tag === "Do" && output.task._tag === tag

const without = (outputs: readonly Output[], packet: "ACK" | "LEADERINFO"): readonly Output[] =>
  outputs.filter((output) => output._tag !== "Send" || output.packet._tag !== packet)

/** Takes a step in a state with other values. Afterwards, the state has its own values again. */
const stepAs = (correct: Machine, state: State, input: Input, values: Partial<State>): StepResult => {
  const result = correct({ ...state, ...values }, input)
  if (result.action === "Ignore") return { ...result, state }
  const old = Object.fromEntries(Object.keys(values).map((name) => [name, state[name as keyof State]]))
  return { ...result, state: { ...result.state, ...old } }
}

export const leaderInfoAtOnce: Step = (correct) => (state, input) => {
  if (state.role === "LEADING" && hears(input, "ACKEPOCH")) return stepAs(correct, state, input, { acceptedEpoch: state.epoch })
  const result = correct(state, input)
  if (result.state.role !== "LEADING") return result
  if (input._tag === "AcceptedEpochWritten") return { ...result, outputs: without(result.outputs, "LEADERINFO") }
  if (!result.outputs.some((output) => isTask(output, "WriteAcceptedEpoch"))) return result
  const { epoch, learners, settings } = result.state
  const early = settings.ensemble.members.flatMap(({ id: to }, position): readonly Output[] =>
    learners[position]?.progress === "INFO" ? [{ _tag: "Send", to, packet: { _tag: "LEADERINFO", epoch, protocolVersion } }] : [],
  )
  return { ...result, outputs: [...result.outputs, ...early] }
}

export const onlyNewestProposal: Step = (correct) => (state, input) =>
  state.role === "LEADING" && (hears(input, "ACKEPOCH") || input._tag === "CurrentEpochWritten")
    ? stepAs(correct, state, input, { pending: state.pending.slice(-1) })
    : correct(state, input)

export const headerAdvances: Step = (correct) => (state, input) => {
  const result = correct(state, input)
  if (input._tag !== "Received" || input.packet._tag !== "DIFF" || result.action !== "HearDiff" || result.outputs.length > 0) return result
  return { ...result, state: { ...result.state, processed: input.packet.zxid } }
}

/** A state with a received snapshot that is not written to disk. */
type WithSnapshot = State & { readonly snapshot?: { readonly zxid: Zxid.Zxid; readonly content: unknown } }

export const snapshotInMemory: Step = (correct) => (state: WithSnapshot, input) => {
  const result = correct(state, input)
  if (input._tag === "Received" && input.packet._tag === "SNAP" && result.action === "HearSnap") {
    const { zxid, content } = input.packet
    const holding: WithSnapshot = { ...result.state, processed: zxid, window: [], snapshot: { zxid, content } }
    return { ...result, state: holding, outputs: [{ _tag: "Load", tree: content as readonly Txn[] }] }
  }
  const { snapshot, ...rest } = state
  if (snapshot === undefined) return result
  if (result.action === "LeaveLeader") return { ...result, state: { ...rest, ...withoutRole(state.settings) }, outputs: [] }
  if (result.action !== "HearNewLeader") return result
  const { snapshot: _written, ...after }: WithSnapshot = result.state
  return { ...result, state: after, outputs: [task({ _tag: "InstallSnapshot", ...snapshot }), ...result.outputs] }
}

/** NEWLEADER is acknowledged after the task `Flush`, and not after currentEpoch is written. */
const ackAfterFlush: Step = (correct) => (state, input) => {
  if (input._tag === "Flushed") {
    if (state.role !== "FOLLOWING") return { state, outputs: [], action: "Ignore" }
    return { ...correct(state, { _tag: "CurrentEpochWritten", epoch: state.currentEpoch }), action: "Flush" }
  }
  if (input._tag !== "CurrentEpochWritten" || !adopts(state, input)) return correct(state, input)
  return { state: { ...state, currentEpoch: input.epoch }, outputs: [], action: "WriteCurrentEpoch" }
}

const flush = task({ _tag: "Flush" })

export const epochFirst: Step = (correct) => (state, input) => {
  const result = ackAfterFlush(correct)(state, input)
  return result.action === "HearNewLeader"
    ? { ...result, outputs: [...result.outputs.toReversed().slice(0, 1), ...result.outputs.slice(0, -1), flush] }
    : result
}

export const epochAtUptodate: Step = (correct) => (state, input) => {
  if (hears(input, "UPTODATE")) {
    const result = stepAs(correct, state, input, { currentEpoch: state.epoch })
    if (result.action !== "HearUptodate") return result
    return { ...result, outputs: [...result.outputs, task({ _tag: "WriteCurrentEpoch", epoch: state.epoch })] }
  }
  const result = ackAfterFlush(correct)(state, input)
  return result.action === "HearNewLeader" ? { ...result, outputs: [...result.outputs.slice(0, -1), flush] } : result
}

export const logAtUptodate: Step = (correct) => (state, input) => {
  const result = correct(state, input)
  if (result.action === "HearNewLeader") return { ...result, outputs: result.outputs.filter((output) => !isTask(output, "Append")) }
  if (result.action !== "HearUptodate") return result
  const late = above([...state.commitQueue, ...state.pending], state.lastLogged)
  return { ...result, outputs: [...result.outputs, ...late.map((txn) => task({ _tag: "Append", txn }))] }
}

export const ackAtOnce: Step = (correct) => (state, input) => {
  if (hears(input, "UPTODATE")) return stepAs(correct, state, input, { currentEpoch: state.epoch })
  const result = correct(state, input)
  if (adopts(state, input)) return { ...result, outputs: without(result.outputs, "ACK") }
  if (result.action !== "HearNewLeader") return result
  const zxid = { epoch: state.epoch, counter: 0 }
  return { ...result, outputs: [{ _tag: "Send", to: state.leader, packet: { _tag: "ACK", zxid } }, ...result.outputs] }
}

/** The history is applied at UPTODATE. If the role ends before, the server has its history in the log, but not in its tree. */
export const applyAfterAck: Step = (correct) => (state, input) => {
  if (adopts(state, input)) return stepAs(correct, state, input, { commitQueue: [] })
  const isEarlyEnd = input._tag === "LeaveLeader" && state.mode === "LOG"
  return correct(isEarlyEnd ? { ...state, commitQueue: [], pending: [] } : state, input)
}

export const applyInSync: Step = (correct) => (state, input) =>
  hears(input, "COMMIT") && state.mode === "LOG" ? stepAs(correct, state, input, { phase: "BROADCAST" }) : correct(state, input)

export const pendingDiscarded: Step = (correct) => (state, input) => {
  const result = correct(state, input)
  return result.action === "HearNewLeader" ? { ...result, state: { ...result.state, pending: [] } } : result
}

export const acksInSync: Step = (correct) => (state, input) =>
  input._tag === "Logged" && state.mode === "LOG" ? stepAs(correct, state, input, { phase: "BROADCAST" }) : correct(state, input)

export const windowWithoutSync: Step = (correct) => (state, input) =>
  adopts(state, input) ? stepAs(correct, state, input, { window: state.window }) : correct(state, input)

export const acksKept: Step = (correct) => (state, input) => {
  const result = correct(state, input)
  if (result.action !== "Connect") return result
  const learners = result.state.learners.map((learner, position) => {
    const earlier = state.learners[position]
    return learner === earlier ? learner : learner && { ...learner, told: earlier?.told ?? Zxid.zero }
  })
  return { ...result, state: { ...result.state, learners } }
}
