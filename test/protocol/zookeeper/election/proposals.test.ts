/** Votes between LOOKING servers, and the end of a round. (Apache: FastLeaderElection.lookForLeader) */
import { describe, expect, it } from "vitest"
import { standing } from "../../../../src/protocol/zookeeper/election/election.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { after, five, hear, look, looking, says, sent, timer, timerEnds, voteFor, waitingForThree } from "./conversation.ts"

const behind = { zxid: "0x100000001", peerEpoch: 1 }
const level = { zxid: "0x100000005", peerEpoch: 1 }
const ahead = { zxid: "0x100000009", peerEpoch: 1 }

describe("a vote of a later round", () => {
  it("sets the server's round to its own", () => {
    expect(hear(looking(1), 2, says("LOOKING", voteFor(2), 6)).state.clock).toBe(6)
  })

  it("clears recvset, except for this vote and the own one", () => {
    const before = after(looking(1, level, five), [2, says("LOOKING", voteFor(2), 1)], [3, says("LOOKING", voteFor(3), 1)])
    const { received } = hear(before, 4, says("LOOKING", voteFor(4, level), 2)).state
    expect(received.map((entry) => entry?.electionEpoch)).toEqual([2, undefined, undefined, 2, undefined])
  })

  it("keeps outofelection, which does not belong to a round", () => {
    const before = after(looking(1, level, five), [2, says("FOLLOWING", voteFor(3), 4)])
    expect(hear(before, 4, says("LOOKING", voteFor(4), 2)).state.outside[1]).toEqual(says("FOLLOWING", voteFor(3), 4))
  })

  it("is adopted if it is better than the server's initial vote, although its current vote may be better", () => {
    const before = after(looking(1, level), [3, says("LOOKING", voteFor(3, ahead), 1)])
    const { state } = hear({ ...before, waiting: false }, 2, says("LOOKING", voteFor(2, level), 2))
    expect(before.vote).toEqual(voteFor(3, ahead))
    expect(state.vote).toEqual(voteFor(2, level))
  })

  it("makes the server return to its initial vote if that is better", () => {
    const before = after(looking(1, level, five), [3, says("LOOKING", voteFor(3, ahead), 1)])
    const { state } = hear(before, 2, says("LOOKING", voteFor(2, behind), 2))
    expect(before.vote).toEqual(voteFor(3, ahead))
    expect(state.vote).toEqual(voteFor(1, level))
  })

  it("is always followed by notifications to all other voters", () => {
    for (const history of [behind, ahead]) {
      const { state, outputs, action } = hear(looking(1, level), 2, says("LOOKING", voteFor(2, history), 2))
      expect(sent(outputs)).toEqual([2, 3].map((to) => [to, standing(state)]))
      expect(action).toBe("HearProposal")
    }
  })
})

describe("a vote of an earlier round", () => {
  it("is ignored, but answered with the own vote and round", () => {
    const state = look(looking(1)).state
    const result = hear(state, 2, says("LOOKING", voteFor(2, ahead), 1))
    expect(result.action).toBe("HearOldProposal")
    expect(result.state).toBe(state)
    expect(sent(result.outputs)).toEqual([[2, standing(state)]])
  })
})

describe("a vote of the same round", () => {
  it("is adopted and sent to all other voters if it is better than the current one", () => {
    const { state, outputs } = hear(looking(1, level), 2, says("LOOKING", voteFor(3, ahead), 1))
    expect(state.vote).toEqual(voteFor(3, ahead))
    expect(sent(outputs)).toEqual([2, 3].map((to) => [to, standing(state)]))
  })

  it("is only recorded if it is not better", () => {
    const { state, outputs } = hear(looking(3, level), 1, says("LOOKING", voteFor(1, level), 1))
    expect(state.vote).toEqual(voteFor(3, level))
    expect(state.received[0]).toEqual(says("LOOKING", voteFor(1, level), 1))
    expect(sent(outputs)).toEqual([])
  })

  it("replaces the earlier vote of the same sender", () => {
    const state = after(looking(3, ahead, five), [1, says("LOOKING", voteFor(1), 1)], [1, says("LOOKING", voteFor(2), 1)])
    expect(state.received[0]).toEqual(says("LOOKING", voteFor(2), 1))
  })

  it("counts for the server that it names, not for its sender", () => {
    const state = after(looking(1, level), [2, says("LOOKING", voteFor(3, ahead), 1)])
    expect(state.waiting).toBe(true)
    expect(timerEnds(state).state).toMatchObject({ state: "FOLLOWING", vote: voteFor(3, ahead) })
  })
})

describe("the zxid -1 of a database that was not loaded yet", () => {
  const unread = "0xffffffffffffffff"

  it("of the sender makes the receiver ignore the vote", () => {
    const state = looking(1)
    const result = hear(state, 2, says("LOOKING", { leader: 2, zxid: Zxid.uninitialized, peerEpoch: 5 }, 9))
    expect(result).toEqual({ state, outputs: [{ _tag: "SetTimer", afterMs: 100 }], action: "Ignore" })
  })

  it("of the server itself makes it ignore all votes", () => {
    const state = looking(1, { zxid: unread, peerEpoch: 0 })
    const result = hear(state, 2, says("LOOKING", voteFor(2, ahead), 9))
    expect(result).toEqual({ state, outputs: [{ _tag: "SetTimer", afterMs: 100 }], action: "Ignore" })
  })

  it("does not prevent replies to an earlier round", () => {
    for (const [state, zxid] of [
      [look(looking(1)).state, Zxid.uninitialized],
      [look(looking(1), { zxid: unread, peerEpoch: 0 }).state, Zxid.zero],
    ] as const)
      expect(sent(hear(state, 2, says("LOOKING", { leader: 2, zxid, peerEpoch: 0 }, 1)).outputs)).toEqual([[2, standing(state)]])
  })

  it("does not prevent the server from joining a running ensemble", () => {
    const state = after(
      looking(1, { zxid: unread, peerEpoch: 0 }),
      [2, says("FOLLOWING", voteFor(3), 5)],
      [3, says("LEADING", voteFor(3), 5)],
    )
    expect(state.state).toBe("FOLLOWING")
  })
})

describe("a quorum of equal votes", () => {
  it("starts the wait for a better vote, for finalizeWait", () => {
    const { state, outputs } = hear(looking(1), 3, says("LOOKING", voteFor(3), 1))
    expect(state.waiting).toBe(true)
    expect(timer(outputs)).toBe(200)
  })

  it("needs equal zxids, peerEpochs and rounds", () => {
    for (const other of [
      says("LOOKING", { ...voteFor(3, level), zxid: Zxid.zero }, 1),
      says("LOOKING", { ...voteFor(3, level), peerEpoch: 0 }, 1),
    ])
      expect(after(looking(3, level), [1, other]).waiting).toBe(false)
    expect(after(looking(3, level), [1, says("LOOKING", voteFor(3, level), 1)]).waiting).toBe(true)
  })

  it("needs three of five voters", () => {
    const two = after(looking(1, level, five), [5, says("LOOKING", voteFor(5, level), 1)])
    expect(two.waiting).toBe(false)
    expect(after(two, [4, says("LOOKING", voteFor(5, level), 1)]).waiting).toBe(true)
  })

  it("does not exist for an observer if one of two voters disagrees", () => {
    const one = after(looking(4), [3, says("LOOKING", voteFor(3), 1)])
    expect(one.waiting).toBe(false)
    expect(after(one, [2, says("LOOKING", voteFor(3), 1)]).waiting).toBe(true)
  })

  it("can include a server that has already decided in this round", () => {
    const state = after(looking(1, level, five), [4, says("FOLLOWING", voteFor(5, level), 1)], [5, says("LOOKING", voteFor(5, level), 1)])
    expect(state.waiting).toBe(true)
  })
})

describe("the wait for a better vote", () => {
  it("discards votes that are not better, and starts again", () => {
    const state = waitingForThree()
    const result = hear(state, 2, says("LOOKING", voteFor(2), 1))
    expect(result).toEqual({ state, outputs: [{ _tag: "SetTimer", afterMs: 200 }], action: "Discard" })
  })

  it("also discards final votes that are not better", () => {
    const state = waitingForThree()
    expect(hear(state, 2, says("LEADING", voteFor(2), 9))).toMatchObject({ state, action: "Discard" })
  })

  it("does not prevent replies to an earlier round", () => {
    const state = after(look(looking(1)).state, [3, says("LOOKING", voteFor(3), 2)])
    const result = hear(state, 2, says("LOOKING", voteFor(2), 1))
    expect(state.waiting).toBe(true)
    expect(sent(result.outputs)).toEqual([[2, standing(state)]])
    expect(timer(result.outputs)).toBe(200)
  })

  it("ends at a better vote, which is handled next", () => {
    const better = says("LOOKING", voteFor(2, ahead), 1)
    const result = hear(waitingForThree(), 2, better)
    expect(result.action).toBe("Reconsider")
    expect(result.outputs).toEqual([
      { _tag: "PutBack", from: 2, notification: better },
      { _tag: "SetTimer", afterMs: 100 },
    ])
    expect(result.state).toEqual({ ...waitingForThree(), waiting: false })
    expect(hear(result.state, 2, better).state).toMatchObject({ vote: voteFor(2, ahead), waiting: true })
  })

  it("ends in LEADING if the server votes for itself", () => {
    const { state, outputs, action } = timerEnds(after(looking(3), [1, says("LOOKING", voteFor(3), 1)]))
    expect(state).toMatchObject({ state: "LEADING", vote: voteFor(3), clock: 1 })
    expect({ outputs, action }).toEqual({ outputs: [{ _tag: "StopTimer" }], action: "Finalize" })
  })

  it("ends in FOLLOWING if a voter votes for another server, and in OBSERVING for an observer", () => {
    expect(timerEnds(waitingForThree()).state).toMatchObject({ state: "FOLLOWING", vote: voteFor(3) })
    const observer = after(looking(4), [2, says("LOOKING", voteFor(3), 1)], [3, says("LOOKING", voteFor(3), 1)])
    expect(timerEnds(observer).state).toMatchObject({ state: "OBSERVING", vote: voteFor(3) })
  })

  it("clears the tables at its end (Apache: leaveInstance)", () => {
    const { received, outside, waiting } = timerEnds(waitingForThree()).state
    expect([...received, ...outside].every((entry) => entry === undefined)).toBe(true)
    expect(waiting).toBe(false)
  })
})

describe("a notification of an OBSERVING server", () => {
  it("is ignored", () => {
    const state = looking(1)
    expect(hear(state, 2, says("OBSERVING", voteFor(3, ahead), 5))).toMatchObject({ state, action: "Ignore" })
  })
})
