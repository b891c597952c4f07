/** The end of a server that must stop. */
import { describe, expect, it } from "vitest"
import { proposalOf } from "../../../src/protocol/server/server.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import { ack, at, halfTicks, joins, leading, logged, looking, propose, type Run, run, shutdownMs, tags, vote } from "./leading.ts"
import { lost } from "./role-settings.ts"

const stop: Input = { _tag: "StopRequested" }
const timeOver: Input = { _tag: "TimePassed", timer: "handOver" }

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
    expect(waiting.outputs.at(-1)).toEqual({ _tag: "SetTimer", timer: "handOver", afterMs: shutdownMs, randomMs: 0 })
    expect(waiting.lines.at(-1)).toBe("accepts no more writes, and waits until server 2 can continue without this leader")
    expect(tags(run(waiting.state, ack(2, at(3, 2))))).toEqual(["COMMIT", "Deliver", "ReadyToStop"])
  })

  it("waits for a follower that the quorum does not need", () => {
    const both = run(leading, ...joins(3), ack(3, at(3, 0)), propose, logged(at(3, 1)), ack(2, at(3, 1)))
    expect(both.state.zab.pending).toHaveLength(0)
    const waiting = run(both.state, stop)
    expect(tags(waiting)).toEqual(["SetTimer"])
    expect(tags(run(waiting.state, ack(3, at(3, 1))))).toEqual(["ReadyToStop"])
    expect(isReady(run(waiting.state, lost(3)))).toBe(true)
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

  it("asks for an empty transaction if the last write was committed while a follower was being synchronized", () => {
    const unasked = run(leading, ...joins(3), propose, logged(at(3, 1)), ack(2, at(3, 1)), ack(3, at(3, 0))).state
    const marking = run(unasked, stop, ack(3, at(3, 0)))
    expect(tags(marking)).toEqual(["RequestTransaction", "SetTimer"])
    const marked = run(marking.state, propose, logged(at(3, 2)), ack(2, at(3, 2)))
    expect([isReady(marked), isReady(run(marked.state, ack(3, at(3, 2))))]).toEqual([false, true])
    expect(isReady(run(marking.state, timeOver, ...halfTicks(2)))).toBe(true)
  })

  it("accepts writes while it waits for the synchronization of a follower, but not beyond a limit", () => {
    const waiting = run(leading, ...joins(3), stop)
    expect(waiting.lines.at(-1)).toBe("continues to lead until server 3 can follow")
    const written = run(waiting.state, propose, logged(at(3, 1)), ack(2, at(3, 1)), ...halfTicks(9))
    expect([written.state.zab.processed, isReady(written)]).toEqual([at(3, 1), false])
    const over = run(written.state, timeOver, ...halfTicks(1))
    expect([proposalOf(over.state, () => "a write"), isReady(over)]).toEqual([undefined, false])
    expect(isReady(run(over.state, ...halfTicks(1)))).toBe(true)
  })

  it("waits for a follower only while that follower makes progress", () => {
    const both = run(leading, ...joins(3), ack(3, at(3, 0)), ...halfTicks(1)).state
    const behind = run(both, propose, propose, propose, logged(at(3, 3)), ack(2, at(3, 3))).state
    const slow = run(behind, stop, ...halfTicks(1), ack(3, at(3, 1)), ...halfTicks(2), ack(3, at(3, 2)), ...halfTicks(2))
    expect(isReady(slow)).toBe(false)
    expect(run(slow.state, ...halfTicks(1)).lines).toEqual(["stops, although the last transactions are missing on server 3"])
    expect(tags(run(run(behind, ...halfTicks(2)).state, stop))).toEqual(["ReadyToStop"])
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
    const left = run(waiting.state, lost(2))
    expect(left.state.zab.role).toBe("LOOKING")
    expect(isReady(left)).toBe(true)
  })
})
