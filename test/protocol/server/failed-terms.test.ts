/** Server 1 of three keeps failing as leader, although its heartbeats pass. */
import { expect, it } from "vitest"
import type { Heartbeat } from "../../../src/protocol/extensions/messages.ts"
import type { Input, State } from "../../../src/protocol/server/state.ts"
import { says, voteFor } from "../zookeeper/election/conversation.ts"
import { beat, chooses, connects, lastStatus } from "./choosing.ts"
import { heartbeat, joins, looking, type Run, run, tags } from "./leading.ts"

const initLimit: Input = { _tag: "TimePassed", timer: "role" }
const followers = (fields: Partial<Heartbeat> = {}): readonly Input[] => [2, 3].map((from) => heartbeat(from, { choice: 1, ...fields }))
const beats = (count: number): readonly Input[] => Array.from({ length: count }, () => [beat, ...followers()]).flat()

const elected = (state: State): State =>
  run(state, beat, ...connects(2), ...connects(3), ...[2, 3].map((from) => chooses(from, 1, { isFit: false })), ...followers()).state

const electedByApache = (state: State): State =>
  run(state, beat, ...[2, 3].flatMap((from) => connects(from, { ...says("FOLLOWING", voteFor(1), state.election.clock), version: 2 })))
    .state

const once = run(elected(looking), initLimit)
const twice = run(elected(once.state), initLimit)

it("a server has a handicap from its second failed term on, and names the likely cause", () => {
  expect([once, twice].map(lastStatus)).toMatchObject([
    { failedTerms: 1, handicap: 0 },
    { failedTerms: 2, handicap: 2 },
  ])
  expect(twice.lines.at(-1)).toBe(
    "fails again as leader: too few followers have reached it; check firewalls and addresses for its quorum port",
  )
})

it.each<[string, Partial<Heartbeat>, number]>([
  ["a rival that has failed less often", { handicap: 0 }, 3],
  ["itself if the others are not electable", { isFit: false }, 1],
  ["itself if the others have failed more often", { handicap: 3 }, 1],
])("it then chooses %s", (_, fields, choice) => {
  const { state }: Run = run(twice.state, ...[2, 3].map((from) => chooses(from, 0, fields)))
  expect(state.heartbeats?.told?.choice).toBe(choice)
})

it("it catches up with the counts of the others, so that these have their turn again", () => {
  expect(lastStatus(run(elected(looking), ...followers({ failedTerms: 40 }), initLimit))).toMatchObject({ failedTerms: 40 })
})

it("a term does not count if heartbeats explain its end", () => {
  expect(lastStatus(run(elected(looking), ...followers({ silentBeats: 3 }), initLimit))).toMatchObject({ failedTerms: 0 })
})

it("beside Apache's servers, a term does not count if their connections end after it", () => {
  const failed = run(electedByApache(looking), initLimit).state
  const failsAfter = (...gone: readonly number[]): readonly string[] => {
    const alone = run(failed, ...gone.map((peer): Input => ({ _tag: "PeerDisconnected", peer })), beat).state
    return run(electedByApache(alone), initLimit).lines.filter((line) => line.startsWith("fails again"))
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
const second = synchronizing(once.state)
const ends = (state: State, ...inputs: readonly Input[]): boolean => tags(run(state, ...inputs)).includes("RoleEnds")

it("only after a failed term does a running synchronization get twice initLimit", () => {
  const limitBeats = (2 * second.end.settings.initLimitMs) / 200
  expect(ends(synchronizing(looking), initLimit)).toBe(true)
  expect([limitBeats - 1, limitBeats].map((count) => ends(second, initLimit, ...beats(count)))).toEqual([false, true])
})

it("a transfer that had to start again gets no more time", () => {
  expect(ends(second, { _tag: "ConnectionLost", other: 2, why: "silent", isReplaced: false }, ...joins(2), initLimit)).toBe(true)
})
