/** The timer of an election: repeated notifications with growing intervals. (Apache: FastLeaderElection.lookForLeader) */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { standing, type State } from "../../../../src/protocol/zookeeper/election/election.ts"
import { notifications } from "./arbitrary-notifications.ts"
import { after, hear, look, looking, says, sent, timer, timerEnds, voteFor, waitingForThree } from "./conversation.ts"

/** The intervals of a number of consecutive timers. */
const intervals = (start: State, count: number): readonly (number | "stopped" | undefined)[] => {
  const found: (number | "stopped" | undefined)[] = []
  let state = start
  for (let silence = 0; silence < count; silence++) {
    const result = timerEnds(state)
    found.push(timer(result.outputs))
    state = result.state
  }
  return found
}

describe("a timer of a LOOKING server", () => {
  it("repeats its vote to all other voters", () => {
    const state = looking(1)
    const result = timerEnds(state)
    expect(result.action).toBe("Resend")
    expect(sent(result.outputs)).toEqual([2, 3].map((to) => [to, standing(state)]))
  })

  it("changes only the interval", () => {
    const state = looking(1)
    expect(timerEnds(state).state).toEqual({ ...state, notificationIntervalMs: 200 })
  })

  it("doubles the interval, up to its limit", () => {
    expect(intervals(looking(1), 5)).toEqual([200, 400, 700, 700, 700])
  })

  it("keeps the interval after a notification", () => {
    const patient = timerEnds(timerEnds(looking(3)).state).state
    expect(hear(patient, 1, says("LOOKING", voteFor(1), 1)).state.notificationIntervalMs).toBe(400)
    expect(hear(patient, 1, says("LOOKING", voteFor(1), 6)).state.notificationIntervalMs).toBe(400)
  })
})

describe("a notification during an election", () => {
  it("restarts the timer with the same interval", () => {
    const patient = timerEnds(looking(3)).state
    for (const heard of [
      says("LOOKING", voteFor(1), 1),
      says("LOOKING", voteFor(1), 0),
      says("LOOKING", voteFor(1), 5),
      says("FOLLOWING", voteFor(1), 5),
      says("OBSERVING", voteFor(1), 5),
      says("LOOKING", voteFor(9), 1),
    ])
      expect(timer(hear(patient, 1, heard).outputs)).toBe(200)
  })

  it("restarts the timer only if it comes from a voter", () => {
    const patient = timerEnds(looking(1)).state
    fc.assert(
      fc.property(fc.constantFrom(patient, waitingForThree()), fc.constantFrom(2, 3, 4, 8), notifications, (state, from, heard) => {
        const result = hear(state, from, heard)
        const expected =
          from > 3 ? undefined : result.state.state !== "LOOKING" ? "stopped" : result.state.waiting ? 200 : state.notificationIntervalMs
        expect(timer(result.outputs)).toBe(expected)
      }),
    )
  })
})

describe("the timer", () => {
  it("has the time finalizeWait while the server waits for a better vote, and then the interval again", () => {
    const waiting = waitingForThree()
    expect(timer(hear(waiting, 2, says("LOOKING", voteFor(1), 1)).outputs)).toBe(200)
    const better = says("LOOKING", voteFor(2, { zxid: "0x1", peerEpoch: 0 }), 1)
    expect(timer(hear(waiting, 2, better).outputs)).toBe(100)
  })

  it("stops when the round ends", () => {
    expect(timer(timerEnds(waitingForThree()).outputs)).toBe("stopped")
    const joined = hear(after(looking(1), [2, says("FOLLOWING", voteFor(3), 1)]), 3, says("LEADING", voteFor(3), 1))
    expect(timer(joined.outputs)).toBe("stopped")
  })

  it("has no effect in a server that is not LOOKING", () => {
    const state = timerEnds(waitingForThree()).state
    expect(timerEnds(state)).toEqual({ state, outputs: [], action: "Ignore" })
  })

  it("has the shortest interval in the next round", () => {
    expect(timer(look(timerEnds(looking(1)).state).outputs)).toBe(100)
  })
})
