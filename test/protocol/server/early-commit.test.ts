/** Notices and early commits among three servers. The campaign `machine` checks their safety; these tests check that they happen. */
import { describe, expect, it } from "vitest"
import type { Zxid } from "../../../src/base/zxid.ts"
import { extendedPing, noticeVersion } from "../../../src/protocol/extensions/messages.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import { sendPacket } from "../../../src/protocol/zookeeper/peer/state.ts"
import { ack, at, halfTicks, leading, logged, looking, propose, received, run, tags, vote } from "./leading.ts"

const [old, first] = [at(1, 7), at(3, 1)]
const notice = extendedPing("Notice", 1)
const requested: Input = { _tag: "NoticeRequested" }

describe("a leader", () => {
  const returns = (learner: number, lastZxid: Zxid, protocolVersion = noticeVersion): readonly Input[] => [
    { _tag: "LearnerConnected", learner },
    received(learner, { _tag: "FOLLOWERINFO", acceptedEpoch: 3, serverId: learner, protocolVersion, configVersion: at(0, 0) }),
    received(learner, { _tag: "ACKEPOCH", epoch: -1, lastZxid }),
  ]
  const pair = run(leading, ...returns(2, old), ack(2, at(3, 0))).state
  const withThird = (version: number) => run(pair, ...returns(3, old, version), ack(3, at(3, 0)), propose).state
  const announced = run(withThird(noticeVersion), logged(first), requested)

  it("notifies both followers once, after its own flush", () => {
    expect(run(withThird(noticeVersion), requested).outputs).toEqual([])
    expect(announced.outputs).toEqual([sendPacket(2, notice), sendPacket(3, notice)])
    expect(run(announced.state, requested).outputs).toEqual([])
  })

  it.each([0x10000, 0x10001])("notifies nobody beside a follower of version %i", (version) => {
    expect(run(withThird(version), logged(first), requested).outputs).toEqual([])
  })

  it("notifies nobody while a follower lags by a heartbeat interval", () => {
    const beat: Input = { _tag: "Beat", busyMs: 0 }
    const noticesAfter = (...inputs: readonly Input[]): number =>
      run(run(announced.state, ack(2, first), ...inputs, propose, logged(at(3, 2))).state, requested).outputs.length
    expect([noticesAfter(beat), noticesAfter(beat, beat), noticesAfter(beat, beat, ack(3, first))]).toEqual([2, 0, 2])
  })

  it.each([
    [first, "DIFF"],
    [at(0, 0), "SNAP"],
  ])("lets a follower that returns with %o wait for the ACK of the other one", (reported, header) => {
    const waiting = run(announced.state, ...returns(2, reported))
    expect(tags(waiting)).toEqual(["LEADERINFO"])
    expect(tags(run(waiting.state, ack(3, first)))).toEqual(["COMMIT", "Deliver", header === "SNAP" ? "SendSnapshot" : header, "NEWLEADER"])
  })

  it("synchronizes a follower at once that has not logged the transaction", () => {
    expect(tags(run(announced.state, ...returns(2, old)))).toEqual(["LEADERINFO", "DIFF", "PROPOSAL", "NEWLEADER"])
  })

  it("resigns after a tick without that ACK, unless the follower has left again", () => {
    const { state } = run(announced.state, ...returns(2, first))
    const leaves: Input = { _tag: "ConnectionLost", other: 2, why: "closed", isReplaced: false }
    const roles = [halfTicks(1), halfTicks(2), [leaves, ...halfTicks(2)]].map((inputs) => run(state, ...inputs).state.zab.role)
    expect(roles).toEqual(["LEADING", "LOOKING", "LEADING"])
  })

  it("resigns at once if there is no other follower", () => {
    expect(run(pair, propose, logged(first), requested, ...returns(2, first)).lines.join()).toContain("server 2 has reconnected")
  })
})

describe("a follower", () => {
  const { state } = run(
    looking,
    vote(2, 2),
    vote(3, 2),
    received(2, { _tag: "LEADERINFO", epoch: 3, protocolVersion: 0x10000 }),
    { _tag: "AcceptedEpochWritten", epoch: 3 },
    received(2, { _tag: "DIFF", zxid: old }),
    received(2, { _tag: "NEWLEADER", epoch: 3, config: "" }),
    { _tag: "CurrentEpochWritten", epoch: 3 },
    received(2, { _tag: "UPTODATE" }),
    received(2, { _tag: "PROPOSAL", txn: { zxid: first, payload: "a write" } }),
  )

  it("delivers after its ACK and the notice, in either order", () => {
    expect(tags(run(state, received(2, notice), logged(first)))).toEqual(["ACK", "Deliver"])
    expect(tags(run(state, logged(first), received(2, notice)))).toEqual(["ACK", "Deliver"])
  })

  it("does not deliver again at COMMIT, or at the end of its role", () => {
    const early = run(state, received(2, notice), logged(first)).state
    const lost: Input = { _tag: "ConnectionLost", other: 2, why: "closed", isReplaced: false }
    for (const input of [received(2, { _tag: "COMMIT", zxid: first }), lost]) {
      const next = run(early, input)
      expect([tags(next).includes("Deliver"), next.state.zab.processed]).toEqual([false, first])
    }
  })
})
