/** Conversations with a leader. Server 1 of three leads epoch 3, and server 2 follows it. */
import type { Zxid } from "../../../src/base/zxid.ts"
import type { Heartbeat } from "../../../src/protocol/extensions/messages.ts"
import { server as protocolServer } from "../../../src/protocol/server/server.ts"
import type { Input, Output, Settings, State, Step } from "../../../src/protocol/server/state.ts"
import { stepText, stepWarnings } from "../../../src/protocol/server/step-text.ts"
import type { Packet } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { says, settingsOf, three, voteFor } from "../zookeeper/election/conversation.ts"
import { roleSettings } from "./role-settings.ts"

const { start, step } = protocolServer

export const shutdownMs = 10_000
const settings: Settings = {
  election: settingsOf(1),
  zab: { ensemble: three, configuration: "", self: 1, windowSize: 5, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff },
  role: { ...roleSettings, shutdownMs, tickMs: 2000, syncLimitMs: 10_000 },
}
export const at = (epoch: number, counter: number): Zxid => ({ epoch, counter })
const lastZxid = at(1, 7)
const recovered = { currentEpoch: 1, acceptedEpoch: 2, lastZxid, base: at(0, 0), window: [] }

export const received = (from: number, packet: Packet): Extract<Input, { _tag: "Received" }> => ({ _tag: "Received", from, packet })
export const ack = (from: number, zxid: Zxid): Input => received(from, { _tag: "ACK", zxid })
/** The vote of a server that follows `leader`, or leads itself. */
export const vote = (from: number, leader: number): Extract<Input, { _tag: "Notified" }> => ({
  _tag: "Notified",
  notification: { _tag: "Received", from, notification: says(from === leader ? "LEADING" : "FOLLOWING", voteFor(leader), 1) },
})
export const logged = (...zxids: readonly Zxid[]): Input => ({ _tag: "Logged", zxids })
export const propose: Input = { _tag: "Propose", payload: "a write" }
export const halfTicks = (count: number): readonly Input[] => Array.from({ length: count }, () => ({ _tag: "HalfTick" }))

/** The packets of a learner until it has received NEWLEADER. */
export const joins = (learner: number, last = lastZxid): readonly Input[] => [
  { _tag: "LearnerConnected", learner },
  received(learner, { _tag: "FOLLOWERINFO", acceptedEpoch: 2, serverId: learner, protocolVersion: 0x1_0000, configVersion: at(0, 0) }),
  received(learner, { _tag: "ACKEPOCH", epoch: 1, lastZxid: last }),
]

export type Run = { readonly state: State; readonly outputs: readonly Output[]; readonly lines: readonly string[] }

export const run = (first: State, ...inputs: readonly Input[]): Run => {
  let state = first
  const outputs: Output[] = []
  const lines: string[] = []
  const queue = [...inputs]
  let reason: string | undefined
  for (let input = queue.shift(); input !== undefined; input = queue.shift()) {
    const result = step(state, input)
    const taken: Step = { ...result, before: state, input }
    const text = stepText(taken, reason)
    reason = text.reason
    lines.push(...text.lines, ...stepWarnings(taken))
    state = result.state
    for (const output of result.outputs)
      if (output._tag === "ReadLog") queue.unshift({ _tag: "LogRead", learner: output.learner, packet: output.packet, txns: undefined })
      else outputs.push(output)
  }
  return { state, outputs, lines }
}

export const lookingWith = (files: Partial<Parameters<typeof start>[1]>, ensemble = three): State =>
  start({ ...settings, election: { ...settings.election, ensemble }, zab: { ...settings.zab, ensemble } }, { ...recovered, ...files }).state

export const looking = lookingWith({})
const [connected, info, promise] = joins(2) as readonly [Input, Input, Input]
export const leading = run(
  looking,
  vote(2, 1),
  vote(3, 1),
  connected,
  info,
  { _tag: "AcceptedEpochWritten", epoch: 3 },
  promise,
  { _tag: "CurrentEpochWritten", epoch: 3 },
  ack(2, at(3, 0)),
).state

/** The tags of the outputs, with those of packets and disk tasks. */
export const tags = ({ outputs }: Run): readonly string[] =>
  outputs.map((output) => {
    if (output._tag !== "Zab") return output._tag
    return output.output._tag === "Send" ? output.output.packet._tag : output.output._tag
  })

/** The heartbeat of a healthy follower, with some other fields. */
export const heartbeat = (from: number, fields: Partial<Heartbeat>): Input => {
  const flags = { asks: false, isIntact: true, doubts: false, isFree: false, isReady: false, isFit: true, isAppointed: false }
  const usual = { ...flags, state: "FOLLOWING", epoch: 0, peerEpoch: 0, zxid: at(0, 0), silentBeats: 0, busyMs: 0 } as const
  return { _tag: "HeartbeatReceived", from, heartbeat: { ...usual, ...fields } }
}
