/** Server 1 of three keeps failing as leader, although its heartbeats pass. */
import { expect, it } from "vitest"
import { type Heartbeat, heartbeatVersion } from "../../../src/protocol/extensions/messages.ts"
import type { Input, State } from "../../../src/protocol/server/state.ts"
import { says, voteFor } from "../zookeeper/election/conversation.ts"
import { at, heartbeat, joins, looking, lookingWith, type Run, run, tags } from "./leading.ts"

const beat: Input = { _tag: "Beat", busyMs: 0 }
const initLimit: Input = { _tag: "TimePassed", timer: "role" }
const both = (fields: Partial<Heartbeat>): readonly Input[] => [2, 3].map((from) => heartbeat(from, fields))
const beats = (count: number, fields: Partial<Heartbeat>): readonly Input[] =>
  Array.from({ length: count }, () => [beat, ...both(fields)]).flat()

const elected = (state: State, fields: Partial<Heartbeat> = {}, version = heartbeatVersion): State => {
  const votes = [2, 3].flatMap((from): readonly Input[] => [
    { _tag: "PeerConnected", peer: from },
    {
      _tag: "Notified",
      notification: { _tag: "Received", from, notification: { ...says("FOLLOWING", voteFor(1), state.election.clock), version } },
    },
  ])
  return run(state, beat, ...votes, ...(version === heartbeatVersion ? both(fields) : [])).state
}
const failsTwice = (fields: Partial<Heartbeat>, version?: number): Run =>
  run(elected(run(elected(looking, fields, version), initLimit).state, fields, version), initLimit)

const sendsVotes = ({ outputs }: Run): boolean => outputs.some((one) => one._tag === "Election" && one.output._tag === "Send")
const status = ({ outputs }: Run) => outputs.findLast((output) => output._tag === "Heartbeat")?.heartbeat

const aside = failsTwice({ failedTerms: 0 })

it("a server stands again after one failed term", () => {
  const failed = run(elected(looking), initLimit)
  expect([sendsVotes(failed), status(failed)]).toMatchObject([true, { failedTerms: 1, isFit: true, isAside: false }])
})

it("after the second one it sends no votes, is not electable, and names the likely cause", () => {
  expect([sendsVotes(aside), status(aside)]).toMatchObject([false, { failedTerms: 2, isFit: false, isAside: true }])
  expect(aside.lines.at(-1)).toBe(
    "fails again as leader, and steps aside: too few followers have reached it; check firewalls and addresses for its quorum port",
  )
})

it.each([
  ["are not electable", { failedTerms: 0, isFit: false }],
  ["are under repair", { failedTerms: 0, isIntact: false }],
])("it keeps standing if the others %s", (_, fields) => {
  expect(sendsVotes(failsTwice(fields))).toBe(true)
})

it.each([
  ["steps aside for new servers if it has no data either", at(0, 0), true],
  ["keeps standing beside new servers if it has the data of a standalone server", at(0, 7), false],
])("a new server %s", (_, lastZxid, isAside) => {
  const fields = { failedTerms: 0, isIntact: false, availability: "new" } as const
  const first = lookingWith({ currentEpoch: 0, acceptedEpoch: 0, lastZxid, base: lastZxid, loss: "possible" })
  const fails = (state: State): Run => {
    const notification = { ...says("LOOKING", state.election.own, state.election.clock), version: heartbeatVersion }
    const votes = [2, 3].map((from): Input => ({ _tag: "Notified", notification: { _tag: "Received", from, notification } }))
    const leading = run(state, beat, ...votes, ...both(fields), { _tag: "TimePassed", timer: "founding" }, { _tag: "TimerEnded" }).state
    expect(leading.zab.role).toBe("LEADING")
    return run(leading, initLimit)
  }
  expect(status(fails(fails(first).state))).toMatchObject({ failedTerms: 2, isAside, availability: "new" })
})

it("it catches up with the counts of the others, so that these stand again", () => {
  expect(status(run(elected(looking, { failedTerms: 40 }), initLimit))).toMatchObject({ failedTerms: 40, isAside: false })
})

it("a term does not count if heartbeats explain its end", () => {
  expect(status(run(elected(looking, { silentBeats: 3 }), initLimit))).toMatchObject({ failedTerms: 0 })
})

it.each([
  ["have failed as often", { failedTerms: 2 }],
  ["turn out not to be electable", { failedTerms: 0, isFit: false }],
])("it returns as soon as the others %s", (_, fields) => {
  const returned = run(aside.state, ...both({ state: "LOOKING", ...fields }))
  expect([sendsVotes(returned), status(returned)]).toMatchObject([true, { isFit: true, isAside: false }])
})

it("it returns after 3 s in which no rival has tried to lead", () => {
  const waiting = { state: "LOOKING", failedTerms: 0 } as const
  expect([14, 15].map((count) => sendsVotes(run(aside.state, ...beats(count, waiting))))).toEqual([false, true])
})

it("it waits for the attempt of a rival, and joins its epoch", () => {
  const attempt = Array.from({ length: 50 }, () => [beat, heartbeat(2, {}), heartbeat(3, { state: "LEADING", failedTerms: 0 })]).flat()
  const waited = run(aside.state, ...attempt)
  expect(sendsVotes(waited)).toBe(false)
  const established = heartbeat(3, { state: "LEADING", epoch: 4, failedTerms: 0 })
  expect(run(waited.state, established).outputs).toContainEqual({ _tag: "Connect", leader: 3 })
})

it("beside Apache's servers, it steps aside only while they are a quorum without it", () => {
  const failed = failsTwice({}, 2)
  expect(sendsVotes(failed)).toBe(false)
  expect(sendsVotes(run(failed.state, { _tag: "PeerDisconnected", peer: 2 }))).toBe(true)
})

it("it does not leave the election to a quorum with an Apache server that has lost its files", () => {
  const notification = { ...says("LOOKING", { leader: 2, peerEpoch: 0, zxid: at(0, 0) }, 1), version: 2 }
  const emptied = run(looking, { _tag: "Notified", notification: { _tag: "Received", from: 2, notification } }).state
  const failed = run(elected(run(elected(emptied, {}, 2), initLimit).state, {}, 2), initLimit)
  expect(sendsVotes(failed)).toBe(true)
})

it("beside Apache's servers, a term does not count if their connections end after it", () => {
  const failed = run(elected(looking, {}, 2), initLimit).state
  const failsAfter = (...gone: readonly number[]): readonly string[] => {
    const alone = run(failed, ...gone.map((peer): Input => ({ _tag: "PeerDisconnected", peer })), beat).state
    return run(elected(alone, {}, 2), initLimit).lines.filter((line) => line.startsWith("fails again"))
  }
  expect([failsAfter(2).length, failsAfter(2, 3).length]).toEqual([1, 0])
})

const synchronizing = (state: State): State => {
  const [connected, info, promise] = joins(2) as readonly [Input, Input, Input]
  return run(elected(state), connected, info, { _tag: "AcceptedEpochWritten", epoch: 3 }, promise, {
    _tag: "CurrentEpochWritten",
    epoch: 3,
  }).state
}
const second = synchronizing(run(elected(looking), initLimit).state)
const ends = (state: State, ...inputs: readonly Input[]): boolean => tags(run(state, ...inputs)).includes("RoleEnds")

it("only after a failed term does a running synchronization get twice initLimit", () => {
  const limitBeats = (2 * second.end.settings.initLimitMs) / 200
  expect(ends(synchronizing(looking), initLimit)).toBe(true)
  expect([limitBeats - 1, limitBeats].map((count) => ends(second, initLimit, ...beats(count, {})))).toEqual([false, true])
})

it("a transfer that had to start again gets no more time", () => {
  expect(ends(second, { _tag: "ConnectionLost", other: 2, why: "silent", isReplaced: false }, ...joins(2), initLimit)).toBe(true)
})
