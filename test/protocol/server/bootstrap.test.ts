/** Before its first role, a server waits for missing members, and for standalone members with newer data. */
import { describe, expect, it } from "vitest"
import { majority } from "../../../src/base/ensemble.ts"
import { zero, type Zxid } from "../../../src/base/zxid.ts"
import { noId } from "../../../src/protocol/extensions/messages.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import { server as protocolServer } from "../../../src/protocol/server/server.ts"
import type { Input, Output, Recovered, State, StepResult } from "../../../src/protocol/server/state.ts"
import { missingVotersText } from "../../../src/protocol/server/waits.ts"
import { says, settingsOf, voteFor } from "../zookeeper/election/conversation.ts"
import { roleSettings } from "./role-settings.ts"

const { start, step } = protocolServer

const five: Zxid = { epoch: 0, counter: 5 }

/** Server 2 of three. Server 3 agrees with it that server 3 leads, and server 1 is missing. */
const deciding = (lastZxid = zero, files: Partial<Recovered> = {}): StepResult => {
  const election = settingsOf(2)
  const common = { ensemble: election.ensemble, self: 2, configuration: "" }
  const { state } = start(
    {
      election,
      zab: { ...common, windowSize: 5, lastCounter: 9, lastEpoch: 9 },
      role: { ...roleSettings, asksStandalone: true },
    },
    { currentEpoch: 0, acceptedEpoch: 0, lastZxid, base: zero, window: [], ...files },
  )
  return step(state, {
    _tag: "Notified",
    notification: { _tag: "Received", from: 3, notification: says("LOOKING", { ...voteFor(3), zxid: lastZxid }, 1) },
  })
}

const timerEnded: Input = { _tag: "TimerEnded" }
const found = (zxids: Readonly<Record<number, Zxid>>): Input => ({ _tag: "StandaloneFound", zxids })

const take = (first: State, ...inputs: readonly Input[]): { readonly state: State; readonly outputs: readonly Output[] } =>
  inputs.reduce<StepResult>((result, input) => step(result.state, input), { state: first, outputs: [], action: "Ignore" })

const ask = (withinMs: number): Output => ({ _tag: "AskStandalone", servers: [1], withinMs })
const awaitOne = (zxid: Zxid): Output => ({ _tag: "AwaitStandalone", server: 1, zxid })
const again: Output = { _tag: "Election", output: { _tag: "SetTimer", afterMs: 1000 } }

describe("a server that agrees on its first leader", () => {
  const waiting = (lastZxid: Zxid, files: Partial<Recovered> = {}) =>
    take(deciding(lastZxid, { loss: "possible", ...files }).state, timerEnded, found({}))

  it.each([zero, { epoch: 3, counter: 1 }])("waits for the missing voter if it is empty or restored, and votes again: %o", (lastZxid) => {
    const { state, outputs } = waiting(lastZxid)
    expect(outputs).toEqual([again])
    expect(take(state, timerEnded).state.election).toMatchObject({ state: "LOOKING", clock: 2 })
    expect(missingVotersText(viewOf(state))).toMatch(/needs all its voters.*; start server 1, or .* `zkServer.sh continue`/)
  })

  it("does not wait with the data of a standalone server, or with the file initialize", () => {
    expect(waiting(five).state.election.state).toBe("FOLLOWING")
    expect(waiting(zero, { isInitialized: true }).state.election.state).toBe("FOLLOWING")
  })

  it("skips epochs after an operator's consent, and then waits no longer", () => {
    const asked = take(waiting(zero).state, { _tag: "ContinueRequested" })
    expect(asked.outputs).toContainEqual(
      expect.objectContaining({ output: { _tag: "Do", task: { _tag: "WriteAcceptedEpoch", epoch: 8 } } }),
    )
    const { state } = take(asked.state, { _tag: "AcceptedEpochWritten", epoch: 8 }, { _tag: "LossCleared" })
    const vote = says("LOOKING", voteFor(3), state.election.clock)
    const agreed = take(state, { _tag: "Notified", notification: { _tag: "Received", from: 3, notification: vote } }, timerEnded)
    expect(take(agreed.state, found({})).state.election.state).toBe("FOLLOWING")
  })

  it("does not follow a leader that has the consent, but no quorum without it", () => {
    const leads = { _tag: "Received", from: 3, notification: says("LEADING", voteFor(3), 1) } as const
    const after = (files: Partial<Recovered>) => {
      const { state } = deciding(zero, files)
      const fresh = { ...state, election: { ...state.election, waiting: false } }
      return take(fresh, { _tag: "Notified", notification: leads }).state.election.state
    }
    expect([after({ loss: "possible" }), after({})]).toEqual(["LOOKING", "FOLLOWING"])
  })

  it("asks at once, and only briefly, if the leader has data", () => {
    expect(take(deciding(five).state, timerEnded).outputs).toEqual([ask(500)])
  })

  it("waits for a standalone member as long as that member has newer data than the leader", () => {
    const { state } = deciding(five)
    const newer = { epoch: 0, counter: 6 }
    const waits = take(state, timerEnded, found({ 1: newer }))
    expect(waits.outputs).toEqual([awaitOne(newer), again])
    expect(take(waits.state, timerEnded).outputs).toEqual([awaitOne(newer), again])
    expect(take(state, timerEnded, found({ 1: five })).state.election.state).toBe("FOLLOWING")
  })

  describe("and has heard the vote of a former standalone member that is no longer proposed", () => {
    const answer = { epoch: 0, counter: 6 }
    const hears = (from: number, zxid: Zxid, round: number): Input => ({
      _tag: "Notified",
      notification: { _tag: "Received", from, notification: says("LOOKING", { ...voteFor(from), zxid }, round) },
    })
    const heard = (zxid: Zxid): State => take(deciding(five).state, timerEnded, found({ 1: answer }), hears(1, zxid, 1), timerEnded).state
    /** Server 1 is elected, and fails. In round 2, the others agree on server 3 again. */
    const after = (zxid: Zxid): ReturnType<typeof take> =>
      take(heard(zxid), { _tag: "ConnectionLost", other: 1, why: "closed", isReplaced: false }, hears(3, five, 2), timerEnded)

    it("still waits, because that member has failed before any other one had its data", () => {
      const last = { epoch: 0, counter: 8 }
      expect(after(last).outputs).toEqual([awaitOne(last), again])
    })

    it("does not wait if that member no longer has newer data", () => {
      expect(heard(five).election).toMatchObject({ state: "FOLLOWING", vote: { leader: 3 } })
    })

    it("does not wait for transactions of a later epoch, which no quorum needs to have", () => {
      expect(after({ epoch: 1, counter: 1 }).state.election).toMatchObject({ state: "FOLLOWING", vote: { leader: 3 } })
    })
  })

  it("ignores an answer if a notification has arrived in the meantime", () => {
    const asked = take(deciding(five).state, timerEnded)
    const heard = take(asked.state, {
      _tag: "Notified",
      notification: { _tag: "Received", from: 3, notification: says("LOOKING", { ...voteFor(3), zxid: five }, 1) },
    })
    expect(take(heard.state, found({}))).toMatchObject({ outputs: [], state: { election: { state: "LOOKING" } } })
  })

  it("does not wait once it has heard from all members", () => {
    const { state } = deciding(zero, { loss: "possible" })
    const notification = says("LOOKING", voteFor(3), 1)
    const all = take(state, { _tag: "Notified", notification: { _tag: "Received", from: 1, notification } })
    expect(take(all.state, timerEnded).state.election.state).toBe("FOLLOWING")
  })
})

describe("a server of five that hears decisions of Apache in its round, but not of server 1", () => {
  const hears = (from: number, state: Parameters<typeof says>[0], leader = 5): Input => ({
    _tag: "Notified",
    notification: { _tag: "Received", from, notification: says(state, voteFor(leader), 1) },
  })
  const joins: Input = {
    _tag: "Notified",
    notification: { _tag: "Received", from: 1, notification: says("LOOKING", { ...voteFor(1), zxid: five }, 1) },
  }
  const after = (asksStandalone: boolean, ...inputs: readonly Input[]): string => {
    const election = { ...settingsOf(2), ensemble: majority([1, 2, 3, 4, 5]) }
    const zab = { ensemble: election.ensemble, self: 2, configuration: "", windowSize: 5, lastCounter: 9, lastEpoch: 9 }
    const identity = { id: noId, voters: [], newId: 7, mayBeRestored: false }
    const recovered = { currentEpoch: 0, acceptedEpoch: 0, lastZxid: zero, base: zero, window: [], identity }
    return take(start({ election, zab, role: { ...roleSettings, asksStandalone } }, recovered).state, ...inputs).state.election.state
  }

  it.each([
    ["server 1 has joined with newer data", [hears(3, "LOOKING"), hears(4, "FOLLOWING"), joins, hears(5, "LEADING")]],
    ["the leader is heard last", [hears(3, "LOOKING"), hears(4, "FOLLOWING"), hears(5, "LEADING")]],
    ["they follow its former process", [hears(4, "FOLLOWING", 2), hears(5, "FOLLOWING", 2)]],
    ["the leader is heard before its follower", [hears(3, "LOOKING"), hears(5, "LEADING"), hears(4, "FOLLOWING")]],
  ])("takes no role if %s", (_, inputs) => {
    expect(after(true, ...inputs)).toBe("LOOKING")
    expect(after(false, ...inputs)).not.toBe("LOOKING")
  })

  it("follows as soon as the others are a quorum", () => {
    expect(after(true, hears(5, "LEADING"), hears(4, "FOLLOWING"), hears(3, "FOLLOWING"))).toBe("FOLLOWING")
  })
})
