/** Server 5 of five has the best vote, but hears only server 1. */
import { expect, it } from "vitest"
import { majority } from "../../../src/base/ensemble.ts"
import { zero } from "../../../src/base/zxid.ts"
import { server } from "../../../src/protocol/server/server.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import { membersAtStart } from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { says, settingsOf, voteFor } from "../zookeeper/election/conversation.ts"
import { halfTicks, heartbeat, type Run, run } from "./leading.ts"
import { readerOf, roleSettings } from "./role-settings.ts"

const ensemble = majority([1, 2, 3, 4, 5], [])
const { state: looking } = server.start(
  {
    election: { ...settingsOf(1), ensemble, self: 5 },
    zab: { ensemble, configuration: "", self: 5, windowSize: 5, lastCounter: 100, lastEpoch: 100 },
    role: { ...roleSettings, tickMs: 2000, initLimitMs: 20_000 },
  },
  { currentEpoch: 9, acceptedEpoch: 9, lastZxid: zero, base: zero, window: [] },
)
const notified = (from: number, vote: Parameters<typeof says>[1], round: number): Input => ({
  _tag: "Notified",
  notification: { _tag: "Received", from, notification: says("LOOKING", vote, round) },
})
const timerEnded: Input = { _tag: "TimerEnded" }
const receivers = ({ outputs }: Run): readonly number[] =>
  outputs.flatMap((one) => (one._tag === "Election" && one.output._tag === "Send" ? [one.output.to] : []))

const supported = run(looking, notified(1, looking.election.vote, 1)).state
const abstaining = run(supported, notified(1, voteFor(1), 2), timerEnded)

it("a server that was elected in vain sends nothing in the next round", () => {
  expect([receivers(abstaining), abstaining.lines]).toEqual([
    [],
    ["hears too few voters to lead, and abstains; check the links to the others"],
  ])
})

it("the beginning of a repair ends an abstention, which would hide it from the others", () => {
  const { state } = run(
    { ...abstaining.state, repair: { _tag: "Unproven", atLeast: undefined } },
    notified(2, { ...voteFor(2), peerEpoch: 3 }, 1),
  )
  expect([abstaining.state.abstainsMs > 0, state.repair?._tag, state.abstainsMs]).toEqual([true, "UnderRepair", 0])
})

it("a server that nobody has voted for joins a later round as usual", () => {
  expect(receivers(run(looking, notified(1, voteFor(1), 2)))).toEqual([1, 2, 3, 4])
})

it("a server whose heartbeats reach a quorum does not abstain", () => {
  const linked = run(supported, { _tag: "Beat", busyMs: 0 }, ...[1, 2].map((from) => heartbeat(from, { state: "LOOKING" }))).state
  expect(receivers(run(linked, notified(1, voteFor(1), 2)))).toEqual([1, 2, 3, 4])
})

it("a server does not abstain for the rounds of a connected server with other members", () => {
  const receiversBeside = (voters: readonly number[]): readonly number[] => {
    const other = { version: 0n, text: says("LOOKING", voteFor(1), 1).configuration, ensemble: majority(voters) }
    const last = { version: 5n, text: "five", ensemble }
    const members = membersAtStart({ id: 5, role: "participant" }, other, last)
    return receivers(run({ ...supported, members, reader: readerOf([other, last]) }, notified(1, voteFor(1), 2)))
  }
  expect([receiversBeside([1, 2, 3]), receiversBeside([1, 2, 3, 4, 5])]).toEqual([[1, 2, 3, 4], []])
})

it("a server that is no voter in its last configuration does not abstain, because the voters ignore it anyway", () => {
  const last = { version: 5n, text: says("LOOKING", voteFor(1), 1).configuration, ensemble: majority([1, 2, 3, 4]) }
  const members = membersAtStart({ id: 5, role: "participant" }, { version: 0n, text: "files", ensemble }, last)
  expect(receivers(run({ ...supported, members, reader: readerOf([last]) }, notified(1, voteFor(1), 2)))).toEqual([1, 2, 3, 4])
})

it("an abstention ends when the server hears from a quorum", () => {
  const heard = run(abstaining.state, notified(2, voteFor(2), 2))
  expect(heard.outputs.at(-1)).toEqual({ _tag: "Election", output: { _tag: "SetTimer", afterMs: 20 } })
  expect(receivers(run(heard.state, timerEnded))).toEqual([1, 2, 3, 4])
})

it("an abstention ends one and a half initLimit after the last new round", () => {
  const waiting = run(abstaining.state, ...halfTicks(20), notified(1, voteFor(1), 3), ...halfTicks(29), timerEnded)
  expect(receivers(waiting)).toEqual([])
  const over = run(waiting.state, ...halfTicks(1))
  expect(over.outputs).toEqual([{ _tag: "Election", output: { _tag: "SetTimer", afterMs: 0 } }])
  expect(receivers(run(over.state, timerEnded))).toEqual([1, 2, 3, 4])
})
