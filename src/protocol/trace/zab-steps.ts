/** Converts the steps of Zab on one server to trace events. (Format: event.ts.) */
import type { Ensemble, ServerId } from "../../base/ensemble.ts"
import { compare, format, uninitialized } from "../../base/zxid.ts"
import { fillerVersion, intactVersion, noticeIn } from "../extensions/messages.ts"
import { epochOf } from "../extensions/heartbeats/links.ts"
import { peerOf } from "../extensions/peers.ts"
import { acknowledgedBy } from "../extensions/repair/learner.ts"
import { isUnderRepair } from "../extensions/repair/state.ts"
import type { Recovered, Step } from "../server/state.ts"
import { sendsOf } from "../zookeeper/zab/leader.ts"
import type { Packet } from "../zookeeper/zab/packet.ts"
import type { Input, Output, State, StepResult } from "../zookeeper/zab/state.ts"
import {
  type EarlyCommitEvent,
  type RepairEvent,
  type TracedMember,
  type TracedZabPacket,
  type TracedZabServer,
  traceFormat,
  type ZabEvent,
  type ZabTraceHeader,
} from "./event.ts"

/** The packet as the specification has it; undefined for packets that it does not have. */
const tracedPacket = (packet: Packet): TracedZabPacket | undefined => {
  const type = packet._tag
  switch (packet._tag) {
    case "FOLLOWERINFO":
    case "OBSERVERINFO":
      return {
        type,
        epoch: packet.acceptedEpoch,
        ...(packet.fills && { fills: true }),
        ...(packet.protocolVersion >= intactVersion && { intact: true }),
      }
    case "LEADERINFO":
      return { type, epoch: packet.epoch, ...(packet.protocolVersion === fillerVersion && { fills: true }) }
    case "NEWLEADER":
      return { type, epoch: packet.epoch }
    case "ACKEPOCH":
      return { type, epoch: packet.epoch, zxid: format(packet.lastZxid) }
    case "PROPOSAL":
    case "INFORM":
      return { type, zxid: format(packet.txn.zxid) }
    case "INFORMANDACTIVATE":
      return { type: "INFORM", zxid: format(packet.txn.zxid) }
    case "COMMITANDACTIVATE":
      return { type: "COMMIT", zxid: format(packet.zxid) }
    case "DIFF":
    case "TRUNC":
    case "SNAP":
    case "COMMIT":
    case "ACK":
      return { type, zxid: format(packet.zxid) }
    case "UPTODATE":
      return { type }
    case "REQUEST":
    case "PING":
    case "REVALIDATE":
    case "SYNC":
      return undefined
  }
}

const withHistory = (output: Output): readonly Output[] =>
  output._tag === "Send" && output.history !== undefined ? [output, ...sendsOf(output.to, output.history)] : [output]

const tracedSends = (outputs: readonly Output[]): Readonly<Record<string, readonly TracedZabPacket[]>> => {
  const sent: Record<string, TracedZabPacket[]> = {}
  for (const output of outputs.flatMap(withHistory)) {
    const packet =
      output._tag === "Send"
        ? tracedPacket(output.packet)
        : output._tag === "SendSnapshot"
          ? { type: "SNAP", zxid: format(output.zxid) }
          : undefined
    if (packet !== undefined && "to" in output) (sent[output.to] ??= []).push(packet)
  }
  return sent
}

/**
 * The members with the weights that count for quorums. A learner that changes its role keeps the
 * earlier one until it reconnects.
 */
export const tracedMembers = ({ members, groups }: Ensemble): readonly TracedMember[] =>
  members.map(({ id, role, weight, group }, position) => ({
    id,
    role,
    weight: groups.some(({ positions }) => positions.includes(position)) ? weight : 0,
    group,
  }))

const tracedServer = (state: State): TracedZabServer => ({
  acceptedEpoch: state.acceptedEpoch,
  currentEpoch: state.currentEpoch,
  logged: format(state.lastLogged),
  role: state.role,
  phase: state.phase,
  epoch: state.epoch,
  mode: state.mode,
  processed: format(state.processed),
  pending: state.pending.length,
  queue: state.commitQueue.length,
})

/** The first line of the trace of this server. */
export const zabHeader = (self: ServerId): ZabTraceHeader => ({ trace: traceFormat, protocol: "zab", observed: [self] })

/** The event for a start with this disk. */
export const zabStart = (
  self: ServerId,
  ensemble: Ensemble,
  { acceptedEpoch, currentEpoch, lastZxid, base, loss }: Recovered,
): ZabEvent => ({
  action: "Start",
  server: self,
  members: tracedMembers(ensemble),
  disk: { acceptedEpoch, currentEpoch, logged: format(lastZxid), base: format(base) },
  ...(loss === undefined ? {} : { loss }),
})

/** The fields that describe an input. */
const causeOf = (
  input: Input,
): Pick<Extract<ZabEvent, { after: unknown }>, "from" | "packet" | "leader" | "learner" | "txns"> => {
  switch (input._tag) {
    case "Received": {
      const packet = tracedPacket(input.packet)
      return { from: input.from, ...(packet === undefined ? {} : { packet }) }
    }
    // The specification refuses only truncations below a snapshot. This zxid is below every
    // snapshot, so the specification refuses it, too.
    case "TruncationImpossible":
      return { from: input.from, packet: { type: "TRUNC", zxid: format(uninitialized) } }
    case "Follow":
      return { leader: input.leader }
    case "LearnerConnected":
    case "LearnerLost":
      return { learner: input.learner }
    case "Logged":
      return { txns: input.zxids.length }
    default:
      return {}
  }
}

/** The field for a proposal that changes the members. */
const changeIn = ([first]: readonly Output[]): Pick<Extract<ZabEvent, { after: unknown }>, "change"> =>
  first?._tag === "Proposed" && first.txn.members !== undefined
    ? { change: { zxid: format(first.txn.zxid), members: tracedMembers(first.txn.members.ensemble) } }
    : {}

/** The action of the specification; undefined if the step changes nothing that it has. */
const actionOf = (before: State, input: Input, { state, action }: StepResult): string | undefined => {
  // The log thread writes and flushes transactions together.
  if (action === "AppendTxn") return "Flush"
  if (input._tag === "Received" && input.commitsUpTo !== undefined) return "CommitNoticed"
  if (action !== "Ignore") return action
  // The leader remembers an early acknowledgement.
  return input._tag === "Received" && state !== before ? "EarlyAck" : undefined
}

/** The event of a step; undefined if the specification has no such step. */
export const zabEvent = (before: State, input: Input, result: StepResult): ZabEvent | undefined => {
  const action = actionOf(before, input, result)
  if (action === undefined) return undefined
  const sent = tracedSends(result.outputs)
  const synchronizes = Object.values(sent).some((packets) => packets.some(({ type }) => type === "NEWLEADER"))
  const learnersThat = (flag: "appliesLate" | "wantsTxns"): readonly number[] =>
    before.settings.ensemble.members.flatMap(({ id }, position) => (before.learners[position]?.[flag] ? [id] : []))
  const late = learnersThat("appliesLate")
  const wantTxns = learnersThat("wantsTxns")
  return {
    action,
    server: before.settings.self,
    ...causeOf(input),
    ...changeIn(result.outputs),
    ...(synchronizes
      ? {
          window: Array.from(before.window, ({ zxid }) => format(zxid)),
          ...(late.length > 0 ? { late } : {}),
          ...(wantTxns.length > 0 ? { wantTxns } : {}),
        }
      : {}),
    sent,
    after: tracedServer(result.state),
  }
}

/** A step of Zab within a step of the server. */
export type ZabStep = { readonly before: State; readonly input: Input; readonly result: StepResult }

const zabOutputsOf = ({ outputs }: Step): readonly Output[] =>
  outputs.flatMap((output) => (output._tag === "Zab" ? [output.output] : []))

/** The change of the repair in a step of a server. It comes before the steps of Zab. */
export const repairEvent = (step: Step): RepairEvent | undefined => {
  const { before, state } = step
  if (before === undefined) return undefined
  const server = state.zab.settings.self
  if (!isUnderRepair(before.repair)) return isUnderRepair(state.repair) ? { action: "BeginRepair", server } : undefined
  if (state.repair === undefined)
    return {
      action: "Return",
      server,
      sent: tracedSends(zabOutputsOf(step).filter((output) => acknowledgedBy(before.repair, output) !== undefined)),
    }
  if (!isUnderRepair(state.repair)) return { action: "StopWaiting", server }
  const [asked] = step.input?._tag === "ContinueRequested" ? zabOutputsOf(step) : []
  return asked?._tag === "Do" && asked.task._tag === "WriteAcceptedEpoch"
    ? { action: "SkipEpochs", server, epoch: asked.task.epoch }
    : undefined
}

/** The notices and early commits in the input and the outputs of a step. They follow the steps of Zab. */
export const earlyCommitEvents = (step: Step): readonly EarlyCommitEvent[] => {
  const { input, state } = step
  const { epoch, processed, settings } = state.zab
  const server = settings.self
  const outputs = zabOutputsOf(step)
  const events: EarlyCommitEvent[] = []
  const heard = input?._tag === "Received" && input.from === state.zab.leader ? noticeIn(input.packet) : undefined
  if (heard !== undefined) events.push({ action: "HearNotice", server, zxid: format({ epoch, counter: heard }) })
  for (const output of outputs) {
    if (output._tag !== "Send") continue
    const counter = noticeIn(output.packet)
    if (counter !== undefined)
      events.push({ action: "Announce", server, zxid: format({ epoch, counter }), learner: output.to })
  }
  const last = outputs.findLast((output) => output._tag === "Deliver")?.txn.zxid
  if (last !== undefined && compare(last, processed) > 0)
    events.push({ action: "CommitEarly", server, zxid: format(last) })
  return events
}

/**
 * Adds the epoch that the leader or a follower has reported as established to the event in which a server under
 * repair accepts an epoch.
 */
const withEstablished = ({ before }: Step, event: ZabEvent): ZabEvent => {
  if (event.action !== "HearLeaderInfo" || before === undefined || !isUnderRepair(before.repair)) return event
  const { last } = peerOf(before.peers, before.zab.leader)
  const established = Math.max(epochOf(before, before.zab.leader), last?.state === "LEADING" ? last.peerEpoch : 0)
  return established > 0 ? { ...event, established } : event
}

/**
 * The event of a step of Zab, with only those acknowledgements that the server has really sent in
 * `step`.
 */
export const zabEventIn = (step: Step, { before, input, result }: ZabStep): ZabEvent | undefined => {
  const repair = step.before?.repair
  if (repair === undefined) return zabEvent(before, input, result)
  const sent = zabOutputsOf(step)
  const outputs = result.outputs.filter(
    (output) => acknowledgedBy(repair, output) === undefined || sent.includes(output),
  )
  const event = zabEvent(before, input, { ...result, outputs })
  return event && withEstablished(step, event)
}
