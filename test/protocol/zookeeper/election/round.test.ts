/** The beginning of an election round. (Apache: FastLeaderElection.lookForLeader) */
import { describe, expect, it } from "vitest"
import { ensembleOf, majority, nobody } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { initial, standing, type State, times } from "../../../../src/protocol/zookeeper/election/election.ts"
import { after, five, hear, look, looking, says, sent, settingsOf, step, three, timer, timerEnds, voteFor, zxid } from "./conversation.ts"

const history = { zxid: "0x100000007", peerEpoch: 1 }

const heardNothing = ({ settings: { ensemble, self }, received }: State): boolean =>
  received.every((entry, position) => entry === undefined || ensemble.members[position]?.id === self)

describe("the initial vote", () => {
  it("of a voter has its own id, its last zxid and its currentEpoch", () => {
    expect(looking(2, history).vote).toEqual({ leader: 2, zxid: zxid("0x100000007"), peerEpoch: 1 })
  })

  it("of an observer has Long.MIN_VALUE in all three fields", () => {
    expect(looking(4, history).vote).toEqual({ leader: nobody, zxid: Zxid.none, peerEpoch: -(2 ** 63) })
  })

  it("has round 0 at the start of the process (Apache: logicalclock)", () => {
    expect(initial(settingsOf(1)).clock).toBe(0)
  })

  it("is repeated after 200 ms to one minute, like Apache's", () => {
    expect(times).toEqual({ finalizeWaitMs: 200, minNotificationIntervalMs: 200, maxNotificationIntervalMs: 60_000 })
  })
})

describe("an election begins", () => {
  it("with the next round, which is 1 after the start", () => {
    const first = look(initial(settingsOf(1)))
    expect(first).toMatchObject({ action: "LookForLeader", state: { state: "LOOKING", clock: 1 } })
    expect(look(first.state).state.clock).toBe(2)
  })

  it("with the round after one that was adopted from other servers", () => {
    const joined = after(looking(1), [2, says("FOLLOWING", voteFor(3), 7)], [3, says("LEADING", voteFor(3), 7)])
    expect(joined).toMatchObject({ state: "FOLLOWING", clock: 7 })
    expect(look(joined).state.clock).toBe(8)
  })

  it("with the server's present history, not with its last vote", () => {
    expect(look(looking(1), history).state.vote).toEqual(voteFor(1, history))
  })

  it("with only its own vote in recvset", () => {
    const before = after(looking(1, history, five), [2, says("LOOKING", voteFor(2), 1)])
    const { state } = look(before)
    expect(heardNothing(before)).toBe(false)
    expect(heardNothing(state)).toBe(true)
    expect(state.received[0]).toEqual(standing(state))
  })

  it("with an empty outofelection", () => {
    const before = after(looking(1, history, five), [2, says("FOLLOWING", voteFor(3), 9)])
    expect(before.outside[1]).toBeDefined()
    expect(look(before).state.outside.every((entry) => entry === undefined)).toBe(true)
  })

  it("without waiting for a better vote", () => {
    const waiting = after(looking(1), [3, says("LOOKING", voteFor(3), 1)])
    expect(waiting.waiting).toBe(true)
    expect(look(waiting).state.waiting).toBe(false)
  })

  it("with notifications to all other voters, but not to observers", () => {
    const { state, outputs } = look(initial(settingsOf(2)), history)
    expect(sent(outputs)).toEqual([1, 3].map((to) => [to, standing(state)]))
    expect(standing(state)).toEqual({
      ...voteFor(2, history),
      state: "LOOKING",
      electionEpoch: 1,
      version: 2,
      configuration: "version=0",
    })
  })

  it("with notifications of an observer to all voters", () => {
    expect(sent(look(initial(settingsOf(4))).outputs).map(([to]) => to)).toEqual([1, 2, 3])
  })

  it("without the own vote of an observer in recvset", () => {
    expect(looking(4).received.every((entry) => entry === undefined)).toBe(true)
  })

  it("with the shortest notification interval", () => {
    const patient = timerEnds(timerEnds(looking(1)).state).state
    const { state, outputs } = look(patient)
    expect(patient.notificationIntervalMs).toBe(400)
    expect(state.notificationIntervalMs).toBe(100)
    expect(timer(outputs)).toBe(100)
  })

  it("with a valid round after the greatest one", () => {
    const lied = after(looking(1), [2, says("LOOKING", voteFor(2), Number.MAX_SAFE_INTEGER)])
    expect(look(lied).state.clock).toBe(Number.MAX_SAFE_INTEGER)
  })
})

describe("an ensemble of one voter", () => {
  const alone = majority([1])

  // Apache's server sends its vote to itself. Here it is in recvset at once, so no notification arrives.
  it("becomes leader after its first timer", () => {
    const { state, action } = timerEnds(looking(1, history, alone))
    expect({ state: state.state, action }).toEqual({ state: "LEADING", action: "Finalize" })
  })

  it("waits for finalizeWait first", () => {
    const { state, outputs } = look(initial(settingsOf(1, alone)), history)
    expect(state.waiting).toBe(true)
    expect(timer(outputs)).toBe(200)
  })
})

describe("a voter that weighs more than half of its ensemble", () => {
  const heavy = ensembleOf([1, 2, 3].map((id) => ({ id, role: "participant", weight: id === 2 ? 3 : 1, group: 0 })))

  it("has a quorum by itself, and waits for a better vote at once", () => {
    expect(looking(2, history, heavy).waiting).toBe(true)
    expect(looking(1, history, heavy).waiting).toBe(false)
  })
})

describe("a LOOKING server ignores", () => {
  it("votes for servers that are not voters, but restarts its timer", () => {
    for (const leader of [4, 9]) {
      const state = looking(1)
      const result = hear(state, 2, says("LOOKING", voteFor(leader, { zxid: "0x900000000", peerEpoch: 9 }), 1))
      expect(result).toEqual({ state, outputs: [{ _tag: "SetTimer", afterMs: 100 }], action: "Discard" })
    }
  })

  it("votes for servers that are not voters, also while it waits for a better vote", () => {
    const state = after(looking(1), [3, says("LOOKING", voteFor(3), 1)])
    const result = hear(state, 2, says("LEADING", voteFor(4, { zxid: "0x0", peerEpoch: 9 }), 1))
    expect(result).toEqual({ state, outputs: [{ _tag: "SetTimer", afterMs: 200 }], action: "Discard" })
  })

  it("votes for servers that are not voters, but answers an earlier round", () => {
    const state = step(looking(1), { _tag: "LookForLeader", zxid: zxid("0x0"), peerEpoch: 0 }).state
    const result = hear(state, 2, says("LOOKING", voteFor(4), 1))
    expect(sent(result.outputs)).toEqual([[2, standing(state)]])
    expect({ same: result.state === state, action: result.action }).toEqual({ same: true, action: "Discard" })
  })

  it("votes of observers and unknown servers, but answers observers", () => {
    const state = looking(1, history, three)
    for (const from of [4, 17, -1]) {
      const result = hear(state, from, says("LOOKING", voteFor(3, { zxid: "0x900000000", peerEpoch: 9 }), 1))
      const answer = from === 4 ? [{ _tag: "Send", to: from, notification: standing(state) }] : []
      expect(result).toEqual({ state, outputs: answer, action: "AnswerObserver" })
    }
  })
})
