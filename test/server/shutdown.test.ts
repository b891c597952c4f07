/** The end of a server that must stop. Server 1 of three leads epoch 3, and server 2 follows it. */
import { describe, expect, it } from "vitest"
import type { Zxid } from "../../src/base/zxid.ts"
import { server as protocolServer } from "../../src/server/server.ts"
import { proposalOf } from "../../src/server/server.ts"
import type { Input, Output, Settings, State, Step } from "../../src/server/state.ts"
import { stepText } from "../../src/server/step-text.ts"
import type { Packet } from "../../src/zab/packet.ts"
import { says, settingsOf, three, voteFor } from "../election/conversation.ts"
import { roleSettings } from "./role-settings.ts"

const { start, step } = protocolServer

const shutdownMs = 10_000
const settings: Settings = {
  election: settingsOf(1),
  zab: { ensemble: three, configuration: "", self: 1, windowSize: 5, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff },
  role: { ...roleSettings, shutdownMs },
}
const at = (epoch: number, counter: number): Zxid => ({ epoch, counter })
const lastZxid = at(1, 7)
const recovered = { currentEpoch: 1, acceptedEpoch: 2, lastZxid, base: at(0, 0), window: [] }

const received = (from: number, packet: Packet): Input => ({ _tag: "Received", from, packet })
const ack = (from: number, zxid: Zxid): Input => received(from, { _tag: "ACK", zxid })
/** The vote of a server that follows `leader`, or leads itself. */
const vote = (from: number, leader: number): Input => ({
  _tag: "Notified",
  notification: { _tag: "Received", from, notification: says(from === leader ? "LEADING" : "FOLLOWING", voteFor(leader), 1) },
})
const logged = (...zxids: readonly Zxid[]): Input => ({ _tag: "Logged", zxids })
const propose: Input = { _tag: "Propose", payload: "a write" }
const stop: Input = { _tag: "StopRequested" }
const timeOver: Input = { _tag: "TimePassed", timer: "shutdown" }

/** The packets of a learner until it has received NEWLEADER. */
const joins = (learner: number, last = lastZxid): readonly Input[] => [
  { _tag: "LearnerConnected", learner },
  received(learner, { _tag: "FOLLOWERINFO", acceptedEpoch: 2, serverId: learner, protocolVersion: 0x1_0000, configVersion: at(0, 0) }),
  received(learner, { _tag: "ACKEPOCH", epoch: 1, lastZxid: last }),
]

type Run = { readonly state: State; readonly outputs: readonly Output[]; readonly lines: readonly string[] }

const run = (first: State, ...inputs: readonly Input[]): Run => {
  let state = first
  const outputs: Output[] = []
  const lines: string[] = []
  const queue = [...inputs]
  for (let input = queue.shift(); input !== undefined; input = queue.shift()) {
    const result = step(state, input)
    const taken: Step = { ...result, before: state, input }
    lines.push(...stepText(taken, undefined).lines)
    state = result.state
    for (const output of result.outputs)
      if (output._tag === "ReadLog") queue.unshift({ _tag: "LogRead", learner: output.learner, packet: output.packet, txns: undefined })
      else outputs.push(output)
  }
  return { state, outputs, lines }
}

const looking = start(settings, recovered).state
const [connected, info, promise] = joins(2) as readonly [Input, Input, Input]
const leading = run(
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
const tags = ({ outputs }: Run): readonly string[] =>
  outputs.map((output) => {
    if (output._tag !== "Zab") return output._tag
    return output.output._tag === "Send" ? output.output.packet._tag : output.output._tag
  })
const isReady = (result: Run): boolean => tags(result).includes("ReadyToStop")

describe("a server that must stop", () => {
  it("can end at once if it does not lead, or if no write is on its way", () => {
    expect(leading.zab.phase).toBe("BROADCAST")
    const following = run(looking, vote(2, 3), vote(3, 3)).state
    expect(following.zab.role).toBe("FOLLOWING")
    for (const state of [looking, following, leading]) expect(tags(run(state, stop))).toEqual(["ReadyToStop"])
  })

  it("accepts no more writes while it leads", () => {
    const { state } = run(leading, propose, stop)
    expect(proposalOf(state, () => "a write")).toBeUndefined()
    const refused = run(state, propose)
    expect([refused.outputs, refused.state]).toEqual([[], state])
  })

  it("waits until its followers have acknowledged the last transaction, and commits it first", () => {
    const waiting = run(leading, propose, propose, logged(at(3, 1), at(3, 2)), ack(2, at(3, 1)), stop)
    expect(waiting.outputs.at(-1)).toEqual({ _tag: "SetTimer", timer: "shutdown", afterMs: shutdownMs, randomMs: 0 })
    expect(waiting.lines.at(-1)).toBe("accepts no more writes, and waits until server 2 can continue without this leader")
    expect(tags(run(waiting.state, ack(2, at(3, 2))))).toEqual(["COMMIT", "Deliver", "ReadyToStop"])
  })

  it("waits for a follower that the quorum does not need", () => {
    const both = run(leading, ...joins(3), ack(3, at(3, 0)), propose, logged(at(3, 1)), ack(2, at(3, 1)))
    expect(both.state.zab.pending).toHaveLength(0)
    const waiting = run(both.state, stop)
    expect(tags(waiting)).toEqual(["SetTimer"])
    expect(tags(run(waiting.state, ack(3, at(3, 1))))).toEqual(["ReadyToStop"])
    expect(isReady(run(waiting.state, { _tag: "LearnerLost", learner: 3 }))).toBe(true)
  })

  it("waits for a follower that is being synchronized, which then needs no further acknowledgement", () => {
    const written = run(leading, propose, logged(at(3, 1)), ack(2, at(3, 1))).state
    const waiting = run(written, ...joins(3), stop)
    expect(isReady(waiting)).toBe(false)
    expect(tags(run(waiting.state, ack(3, at(3, 0))))).toEqual(["UPTODATE", "ReadyToStop"])
    const quiet = run(written, ...joins(3), ack(3, at(3, 0))).state
    expect(isReady(run(quiet, stop))).toBe(true)
    const busy = run(quiet, propose, logged(at(3, 2)), ack(2, at(3, 2))).state
    expect(isReady(run(busy, stop))).toBe(false)
  })

  it("waits for a limited time, which a second request does not extend", () => {
    const waiting = run(leading, propose, logged(at(3, 1)), stop)
    expect(run(waiting.state, stop)).toEqual({ state: waiting.state, outputs: [], lines: [] })
    const over = run(waiting.state, timeOver)
    expect([tags(over), over.lines]).toEqual([["ReadyToStop"], ["stops, although the last transactions are missing on server 2"]])
    for (const later of [timeOver, stop, ack(2, at(3, 1))]) expect(isReady(run(over.state, later))).toBe(false)
  })

  it("does not wait once it has lost its role", () => {
    const waiting = run(leading, propose, logged(at(3, 1)), stop)
    const lost = run(waiting.state, { _tag: "LearnerLost", learner: 2 })
    expect(lost.state.zab.role).toBe("LOOKING")
    expect(isReady(lost)).toBe(true)
  })
})
