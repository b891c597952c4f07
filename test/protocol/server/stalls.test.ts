/** Servers whose disks hang, and leaders whose followers make no progress. A tick lasts 2 s, and syncLimit is ten half ticks. */
import { describe, expect, it } from "vitest"
import { awaitsDisk, senderOfClientTraffic } from "../../../src/protocol/zookeeper/peer/roles.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import { says, voteFor } from "../zookeeper/election/conversation.ts"
import { ack, at, halfTicks, joins, leading, logged, propose, type Run, run, tags } from "./leading.ts"

const withBoth = run(leading, ...joins(3), ack(3, at(3, 0)), ...halfTicks(1)).state
const withoutPings = (result: Run): readonly string[] => tags(result).filter((tag) => tag !== "PING")
const reasons = ({ outputs }: Run): readonly string[] => outputs.flatMap((output) => ("why" in output ? [output.why] : []))
const lost = (other: number): Input => ({ _tag: "ConnectionLost", other, why: "closed", isReplaced: false })

describe("a server whose role ends while its disk is busy", () => {
  const ended = run(run(leading, propose).state, lost(2))
  const asks: Input = { _tag: "Notified", notification: { _tag: "Received", from: 3, notification: says("LOOKING", voteFor(3), 2) } }

  it("stops serving at once, and only once", () => {
    expect(tags(ended)).toEqual(["RoleEnds", "StopServing"])
    const left = run(ended.state, logged(at(3, 1)))
    expect([left.state.zab.role, tags(left).includes("StopServing")]).toEqual(["LOOKING", false])
  })

  it("tells no learner that a session has expired", () => {
    const resigned = run(withBoth, propose, ...halfTicks(1), ack(2, at(3, 0)), ack(3, at(3, 0)))
    expect(senderOfClientTraffic(resigned.state, 2)).toBe("learner")
    const { state } = run(resigned.state, ...halfTicks(10))
    expect([awaitsDisk(state), state.zab.learners[1]?.progress, senderOfClientTraffic(state, 2)]).toEqual([true, "SERVING", undefined])
  })

  it("closes its connections at the next half tick, and names no leader until the disk has finished", () => {
    const withdrawn = run(leading, propose, lost(2), ...halfTicks(3))
    expect(tags(withdrawn).slice(-3)).toEqual(["RoleEnds", "StopServing", "Disconnect"])
    expect(withdrawn.lines).toEqual([
      "lost its quorum: too few followers are connected; neither serves nor votes until its disk has finished",
    ])
    expect(tags(run(withdrawn.state, asks))).toEqual([])
    const back = run(withdrawn.state, logged(at(3, 1)), asks).state
    expect(back.election).toMatchObject({ state: "LOOKING", vote: { leader: 1, zxid: at(3, 1) } })
    expect(back.election.received.filter((one) => one !== undefined)).toHaveLength(2)
  })
})

describe("a leader", () => {
  it("drops a follower that acknowledges nothing for longer than syncLimit", () => {
    const waiting = run(run(withBoth, propose, logged(at(3, 1)), ack(2, at(3, 1))).state, ...halfTicks(10))
    expect(withoutPings(waiting)).toEqual([])
    expect(run(waiting.state, ...halfTicks(1)).outputs.at(-1)).toMatchObject({ _tag: "DropFollower", follower: 3 })
    expect(withoutPings(run(waiting.state, ack(3, at(3, 1)), ...halfTicks(30)))).toEqual([])
  })

  it("also waits for a proposal that follows a synchronization before the next half tick", () => {
    const { state } = run(leading, ...joins(3), ack(3, at(3, 0)), propose, logged(at(3, 1)), ack(2, at(3, 1)))
    expect(withoutPings(run(state, ...halfTicks(10)))).toEqual([])
    expect(run(state, ...halfTicks(11)).outputs.at(-1)).toMatchObject({ _tag: "DropFollower", follower: 3 })
  })

  it("keeps a follower that is behind, but makes progress", () => {
    const behind = run(withBoth, propose, propose, propose, logged(at(3, 3)), ack(2, at(3, 3))).state
    const slow = run(behind, ...[1, 2, 3].flatMap((counter) => [...halfTicks(9), ack(3, at(3, counter))]))
    expect(withoutPings(slow)).toEqual([])
  })

  it("keeps a follower that has not acknowledged what was committed during its synchronization", () => {
    const { state } = run(leading, ...joins(3), propose, logged(at(3, 1)), ack(2, at(3, 1)), ack(3, at(3, 0)))
    expect(withoutPings(run(state, ...halfTicks(30)))).toEqual([])
  })

  it("continues while its own disk hangs and its followers are a quorum, until too much waits in memory", () => {
    const hanging = run(run(withBoth, propose, ack(2, at(3, 1)), ack(3, at(3, 1))).state, ...halfTicks(30))
    expect(withoutPings(hanging)).toEqual([])
    const full: Input = { _tag: "HalfTick", unloggedBytes: 2 ** 28 + 1 }
    expect(reasons(run(hanging.state, full))).toEqual(["resigned: 268435457 bytes wait for its disk"])
    expect(reasons(run(withBoth, propose, full))).toEqual([])
  })

  it("resigns if it commits nothing for longer than syncLimit", () => {
    const waiting = run(leading, ...halfTicks(1), propose, ack(2, at(3, 1)), ...halfTicks(10))
    expect(reasons(waiting)).toEqual([])
    expect(reasons(run(waiting.state, ...halfTicks(1)))).toEqual(["lost its quorum: nothing was committed for 10000 ms"])
  })

  it("resigns if its quorum depends for more than a tick on a follower that is not synchronized", () => {
    const waiting = run(leading, ...joins(3), lost(2), ...halfTicks(2))
    expect(reasons(waiting)).toEqual([])
    expect(reasons(run(waiting.state, ...halfTicks(1)))).toEqual(["lost its quorum: too few followers are synchronized"])
    expect(reasons(run(waiting.state, ack(3, at(3, 0)), ...halfTicks(30)))).toEqual([])
  })
})
