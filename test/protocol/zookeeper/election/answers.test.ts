/** Replies to notifications, which do not depend on the own election (Apache: FastLeaderElection.Messenger.WorkerReceiver), and votes after an election. */
import { describe, expect, it } from "vitest"
import { nobody, withGuest } from "../../../../src/base/ensemble.ts"
import { standing, type State } from "../../../../src/protocol/zookeeper/election/election.ts"
import { noVote } from "../../../../src/protocol/zookeeper/election/vote.ts"
import { after, hear, look, looking, says, sent, step, three, timer, voteFor, waitingForThree } from "./conversation.ts"

const following = (): State => after(looking(1), [2, says("FOLLOWING", voteFor(3), 7)], [3, says("LEADING", voteFor(3), 7)])
const leading = (): State => after(looking(1), [2, says("FOLLOWING", voteFor(1), 1)], [3, says("FOLLOWING", voteFor(1), 1)])
const observing = (): State => after(looking(4), [2, says("FOLLOWING", voteFor(3), 7)], [3, says("LEADING", voteFor(3), 7)])

describe("a server that is not LOOKING", () => {
  it("answers a LOOKING voter with its vote, its state and the round of its election", () => {
    for (const state of [following(), leading(), observing()]) {
      const result = hear(state, 2, says("LOOKING", voteFor(2), 9))
      expect(result.action).toBe("AnswerAsDecided")
      expect(result.state).toBe(state)
      expect(result.outputs).toEqual([{ _tag: "Send", to: 2, notification: standing(state) }])
    }
    expect(standing(following())).toMatchObject({ state: "FOLLOWING", leader: 3, electionEpoch: 7 })
    expect(standing(leading())).toMatchObject({ state: "LEADING", leader: 1, electionEpoch: 1 })
    expect(standing(observing())).toMatchObject({ state: "OBSERVING", leader: 3, electionEpoch: 7 })
  })

  it("answers a LOOKING voter that votes for an unknown server", () => {
    expect(sent(hear(leading(), 2, says("LOOKING", voteFor(17), 1)).outputs)).toHaveLength(1)
  })

  it("does not answer a voter that is not LOOKING", () => {
    for (const said of ["FOLLOWING", "LEADING", "OBSERVING"] as const) {
      const state = following()
      expect(hear(state, 2, says(said, voteFor(2), 9))).toEqual({ state, outputs: [], action: "AnswerAsDecided" })
    }
  })
})

describe("an observer or an unknown server", () => {
  const looks = says("LOOKING", voteFor(3), 9)
  const answer = (state: State, from: number) => ({
    state,
    outputs: [{ _tag: "Send", to: from, notification: standing(state) }],
    action: "AnswerObserver",
  })
  const silence = (state: State) => ({ state, outputs: [], action: "AnswerObserver" })

  it("gets the vote, the state and the round of a server that is not LOOKING", () => {
    for (const state of [following(), leading(), observing()])
      for (const from of [4, 99]) expect(hear(state, from, looks)).toEqual(answer(state, from))
  })

  it("gets the vote of a LOOKING voter in the same round if it is a member", () => {
    for (const state of [looking(1), waitingForThree()]) {
      expect(hear(state, 4, { ...looks, electionEpoch: 1 })).toEqual(answer(state, 4))
      expect(hear(state, 4, looks)).toEqual(silence(state))
      expect(hear(state, 99, { ...looks, electionEpoch: 1 })).toEqual(silence(state))
    }
  })

  it("gets no reply if it is not LOOKING, because the servers would otherwise reply to each other endlessly", () => {
    for (const state of [looking(1), following(), observing()])
      for (const said of ["OBSERVING", "LEADING"] as const)
        for (const from of [4, 99]) expect(hear(state, from, says(said, voteFor(3), 1))).toEqual(silence(state))
  })
})

describe("a voter that does not know yet that it may vote", () => {
  const asks = (round: number) => says("LOOKING", voteFor(nobody), round)

  it("gets the vote of other servers, whose state does not change", () => {
    const state = looking(1)
    expect(hear(state, 2, asks(1))).toMatchObject({ state, action: "AnswerObserver" })
    expect(sent(hear(state, 2, asks(1)).outputs)).toEqual([[2, standing(state)]])
  })

  it("makes other servers join its later round", () => {
    const { state, outputs } = hear(looking(1), 2, asks(8))
    expect(standing(state)).toMatchObject({ leader: 1, electionEpoch: 8 })
    expect(sent(outputs)).toEqual([2, 3].map((to) => [to, standing(state)]))
  })

  it("does not answer the vote of a server that it takes for an observer, because that server would answer again", () => {
    const guest = looking(1, undefined, withGuest(three, 1, "participant"))
    expect(sent(hear(guest, 4, says("LOOKING", voteFor(4), 1)).outputs)).toEqual([])
    expect(sent(hear(guest, 4, asks(1)).outputs)).toEqual([])
    const convinced = after(guest, [2, says("LOOKING", voteFor(2), 1)])
    expect(sent(hear(convinced, 4, says("LOOKING", voteFor(4), 1)).outputs)).toEqual([])
    expect(sent(hear(guest, 4, says("LOOKING", noVote, 1)).outputs)).toEqual([[4, standing(guest)]])
  })

  it("gets no reply from another such server", () => {
    const guest = looking(1, undefined, withGuest(three, 1, "participant"))
    expect(standing(guest).leader).toBe(nobody)
    expect(sent(hear(guest, 2, asks(1)).outputs)).toEqual([])
  })

  it("reports its history, and accepts a vote for a server with an older one", () => {
    const history = { zxid: "0x200000007", peerEpoch: 2 }
    const guest = looking(1, history, withGuest(three, 1, "participant"))
    expect(standing(guest)).toMatchObject(voteFor(nobody, history))
    expect(standing(after(guest, [2, says("LOOKING", voteFor(2), 1)]))).toMatchObject(voteFor(2))
  })

  it("never elects nobody, although another guest has the same vote", () => {
    const guest = looking(1, undefined, withGuest(three, 1, "participant"))
    const urged = after(guest, [2, says("LOOKING", noVote, 5)])
    expect(urged).toMatchObject({ clock: 5, waiting: false })
    expect(step(urged, { _tag: "TimerEnded" }).state.state).toBe("LOOKING")
  })

  it("follows a server that lacks only its vote, and never leads", () => {
    const guest = looking(1, undefined, withGuest(three, 1, "participant"))
    const convinced = after(guest, [2, says("LOOKING", voteFor(2), 1)])
    expect([convinced.waiting, standing(convinced).leader]).toEqual([true, 2])
    const urged = after(guest, [2, says("LOOKING", voteFor(1), 1)], [3, says("LOOKING", voteFor(1), 1)])
    expect([urged.waiting, standing(urged).leader]).toEqual([false, nobody])
  })
})

describe("a LOOKING server", () => {
  it("answers a LOOKING voter of an earlier round with its vote", () => {
    const state = look(looking(1)).state
    expect(sent(hear(state, 2, says("LOOKING", voteFor(2), 1)).outputs)).toEqual([[2, standing(state)]])
    expect(standing(state)).toMatchObject({ state: "LOOKING", leader: 1, electionEpoch: 2 })
  })

  it("does not answer a server that decided in an earlier round", () => {
    const state = look(looking(1)).state
    expect(sent(hear(state, 2, says("FOLLOWING", voteFor(3), 1)).outputs)).toEqual([])
  })
})

describe("a server that was told the next leader by the last one", () => {
  it("takes its role without an election", () => {
    const { state } = look(looking(1))
    const leads = step(state, { _tag: "Appointed", leader: 1 })
    expect(leads).toMatchObject({ state: { state: "LEADING", vote: { leader: 1 }, clock: state.clock }, outputs: [{ _tag: "StopTimer" }] })
    expect(step(state, { _tag: "Appointed", leader: 2 }).state).toMatchObject({ state: "FOLLOWING", vote: { leader: 2 } })
  })

  it("ignores a leader that is not a voter, and keeps an existing role", () => {
    const { state } = look(looking(1))
    expect(step(state, { _tag: "Appointed", leader: 99 })).toEqual({ state, outputs: [], action: "Ignore" })
    const decided = following()
    expect(step(decided, { _tag: "Appointed", leader: 2 })).toEqual({ state: decided, outputs: [], action: "Ignore" })
  })
})

describe("the vote after the establishment of an epoch (Apache: QuorumPeer.updateElectionVote)", () => {
  it("has the new peerEpoch, and keeps the zxid and the round of the election", () => {
    const state = following()
    const result = step(state, { _tag: "EpochRaised", peerEpoch: 5 })
    expect(result).toEqual({ state: { ...state, vote: { ...voteFor(3), peerEpoch: 5 } }, outputs: [], action: "RaiseEpoch" })
    expect(standing(result.state)).toMatchObject({ leader: 3, peerEpoch: 5, electionEpoch: 7, zxid: { epoch: 0, counter: 0 } })
  })

  it("keeps its peerEpoch while the server is LOOKING", () => {
    const state = waitingForThree()
    expect(step(state, { _tag: "EpochRaised", peerEpoch: 5 })).toEqual({ state, outputs: [], action: "Ignore" })
  })

  it("is replaced at the next election", () => {
    const raised = step(following(), { _tag: "EpochRaised", peerEpoch: 5 }).state
    expect(look(raised, { zxid: "0x0", peerEpoch: 4 }).state.vote).toEqual(voteFor(1, { zxid: "0x0", peerEpoch: 4 }))
  })
})

describe("replies to notifications", () => {
  it("do not change the timer of the election", () => {
    expect(timer(hear(looking(1), 4, says("LOOKING", voteFor(3), 1)).outputs)).toBeUndefined()
    expect(timer(hear(following(), 2, says("LOOKING", voteFor(3), 1)).outputs)).toBeUndefined()
  })
})
