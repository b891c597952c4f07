/** Notifications of FOLLOWING and LEADING servers to a LOOKING one. (Apache: FastLeaderElection.lookForLeader, checkLeader) */
import { describe, expect, it } from "vitest"
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import { after, five, hear, look, looking, says, sent, timer, voteFor } from "./conversation.ts"

const level = { zxid: "0x100000005", peerEpoch: 1 }
const raised = { zxid: "0x100000005", peerEpoch: 2 }

const follows = (leader: number, round: number, changes: Partial<Notification> = {}): Notification => ({
  ...says("FOLLOWING", voteFor(leader, raised), round),
  ...changes,
})

const leads = (leader: number, round: number, changes: Partial<Notification> = {}): Notification => ({
  ...says("LEADING", voteFor(leader, raised), round),
  ...changes,
})

describe("a final vote of the same round", () => {
  it("is recorded in recvset and in outofelection, with the sender's state", () => {
    const { state, outputs, action } = hear(looking(1, level, five), 2, follows(5, 1))
    expect(state.received[1]).toEqual(follows(5, 1))
    expect(state.outside[1]).toEqual(follows(5, 1))
    expect({ sent: sent(outputs), timer: timer(outputs), action }).toEqual({ sent: [], timer: 100, action: "HearDecision" })
  })

  it("is adopted with a quorum in recvset and the leader's confirmation; peerEpochs may differ", () => {
    const one = after(looking(1, level), [2, follows(3, 1, { peerEpoch: 1 })])
    expect(one.state).toBe("LOOKING")
    expect(after(one, [3, leads(3, 1)])).toMatchObject({ state: "FOLLOWING", vote: voteFor(3, raised), clock: 1 })
  })

  it("counts together with a LOOKING server's vote only if all fields are equal", () => {
    const agreeing = after(looking(1, level, five), [2, says("LOOKING", voteFor(5, raised), 1)], [4, follows(5, 1)])
    expect(after(agreeing, [5, leads(5, 1)]).state).toBe("FOLLOWING")
    const differing = after(looking(1, raised, five), [2, says("LOOKING", voteFor(5, level), 1)], [4, follows(5, 1)])
    expect(after(differing, [5, leads(5, 1)]).state).toBe("LOOKING")
  })

  it("does not count together with final votes of another round", () => {
    const old = (leader: number, round: number, peerEpoch: number): Notification => follows(leader, round, { version: 0, peerEpoch })
    const inside = after(looking(1, level, five), [2, old(5, 1, 1)], [3, old(5, 1, 3)], [5, leads(5, 1, { version: 0, peerEpoch: 7 })])
    const moved = after(inside, [2, old(4, 9, 1)], [3, old(4, 9, 3)])
    expect(after(moved, [4, follows(5, 9)]).state).toBe("LOOKING")
    expect(after(moved, [4, follows(5, 1)]).state).toBe("FOLLOWING")
  })

  it("of the oldest version is adopted only if the peerEpochs are equal", () => {
    const differing = after(looking(1, level), [2, follows(3, 1, { peerEpoch: 1 })], [3, leads(3, 1, { version: 0, peerEpoch: 7 })])
    // In outofelection exactly one of the two has version 0, so there the leader is sufficient.
    expect(differing.state).toBe("FOLLOWING")
    const oldAll = after(
      looking(1, level),
      [2, follows(3, 1, { version: 0, peerEpoch: 1 })],
      [3, leads(3, 1, { version: 0, peerEpoch: 7 })],
    )
    expect(oldAll.state).toBe("LOOKING")
  })
})

describe("a final vote of another round", () => {
  it("is recorded only in outofelection", () => {
    const state = after(looking(1, level, five), [2, follows(5, 7)])
    expect(state.received[1]).toBeUndefined()
    expect(state.outside[1]).toEqual(follows(5, 7))
  })

  it("is adopted with a quorum of equal votes and the leader's confirmation, together with its round", () => {
    const { state, outputs, action } = hear(after(looking(1, level), [2, follows(3, 7)]), 3, leads(3, 7))
    expect(state).toMatchObject({ state: "FOLLOWING", vote: voteFor(3, raised), clock: 7 })
    expect({ outputs, action }).toEqual({ outputs: [{ _tag: "StopTimer" }], action: "HearDecision" })
  })

  it("is adopted for any order of the replies", () => {
    expect(after(looking(1, level), [3, leads(3, 7)], [2, follows(3, 7)]).state).toBe("FOLLOWING")
  })

  it("is adopted although its round is earlier than the own one", () => {
    const state = after(look(look(looking(1)).state).state, [2, follows(3, 1)], [3, leads(3, 1)])
    expect(state).toMatchObject({ state: "FOLLOWING", clock: 1 })
  })

  it("is adopted although rounds and zxids differ between the replies", () => {
    const state = after(looking(1, level), [2, follows(3, 4, { zxid: { epoch: 0, counter: 3 } })], [3, leads(3, 7)])
    expect(state).toMatchObject({ state: "FOLLOWING", clock: 7 })
  })

  it("is not adopted while the peerEpochs differ", () => {
    expect(after(looking(1, level), [2, follows(3, 7, { peerEpoch: 1 })], [3, leads(3, 7)]).state).toBe("LOOKING")
  })

  it("is adopted with different peerEpochs if exactly one of the two has the oldest version", () => {
    const state = after(looking(1, level), [2, follows(3, 7, { peerEpoch: 1, version: 0 })], [3, leads(3, 7)])
    expect(state.state).toBe("FOLLOWING")
  })

  it("does not count together with votes of LOOKING servers", () => {
    const state = after(looking(1, level, five), [2, says("LOOKING", voteFor(5, raised), 1)], [4, follows(5, 7)], [5, leads(5, 7)])
    expect(state.state).toBe("LOOKING")
    expect(after(state, [3, follows(5, 7)]).state).toBe("FOLLOWING")
  })

  it("gives an observer the state OBSERVING", () => {
    expect(after(looking(4), [2, follows(3, 7)], [3, leads(3, 7)]).state).toBe("OBSERVING")
  })

  it("is discarded when the server has taken its role", () => {
    const { received, outside } = after(looking(1, level), [2, follows(3, 7)], [3, leads(3, 7)])
    expect([...received, ...outside].every((entry) => entry === undefined)).toBe(true)
  })
})

describe("the leader's confirmation (Apache: checkLeader)", () => {
  it("is required in addition to a quorum of followers", () => {
    const state = after(looking(1, level, five), [2, follows(5, 7)], [3, follows(5, 7)], [4, follows(5, 7)])
    expect(state.state).toBe("LOOKING")
    expect(after(state, [5, leads(5, 7)]).state).toBe("FOLLOWING")
  })

  it("is missing if that server says that it follows another one", () => {
    expect(after(looking(1, level), [2, follows(3, 7)], [3, follows(3, 7)]).state).toBe("LOOKING")
  })

  it("is taken from the leader's last notification", () => {
    const state = after(looking(1, level, five), [5, leads(5, 7)], [5, follows(4, 8)], [2, follows(5, 7)], [3, follows(5, 7)])
    expect(after(state, [4, follows(5, 7)]).state).toBe("LOOKING")
  })

  it("must be in recvset for a final vote of the same round", () => {
    // The peerEpochs differ, so only recvset, which does not compare them, has a quorum.
    const followers = after(looking(1, level, five), [2, follows(5, 1, { peerEpoch: 3 })], [3, follows(5, 1, { peerEpoch: 4 })])
    expect(after(followers, [5, leads(5, 7)], [4, follows(5, 1)]).state).toBe("LOOKING")
    expect(after(followers, [5, leads(5, 1)], [4, follows(5, 1)]).state).toBe("FOLLOWING")
  })

  it("is not needed by a server that others vote for in its own round", () => {
    const state = after(looking(1, level), [2, follows(1, 1)], [3, follows(1, 1)])
    expect(state).toMatchObject({ state: "LEADING", vote: voteFor(1, raised), clock: 1 })
  })

  it("is not replaced by votes for the server in another round", () => {
    expect(after(looking(1, level), [2, follows(1, 7)], [3, follows(1, 7)]).state).toBe("LOOKING")
    expect(after(look(looking(1)).state, [2, follows(1, 1)], [3, follows(1, 1)]).state).toBe("LOOKING")
  })
})
