/** A member serves clients in an established epoch, and read-only clients if it has no leader for some time. */
import { expect, it } from "vitest"
import { zero } from "../../../src/base/zxid.ts"
import { server as protocolServer } from "../../../src/protocol/server/server.ts"
import type { Input, Output, State, StepResult } from "../../../src/protocol/server/state.ts"
import { says, settingsOf, voteFor } from "../zookeeper/election/conversation.ts"
import { lost, roleSettings } from "./role-settings.ts"

const { start, step } = protocolServer

const election = settingsOf(2)
const common = { ensemble: election.ensemble, self: 2, configuration: "" }
const started = (readOnlyAfterMs: number | null): StepResult =>
  start(
    {
      election,
      zab: { ...common, windowSize: 5, lastCounter: 9, lastEpoch: 9 },
      role: { ...roleSettings, readOnlyAfterMs },
    },
    { currentEpoch: 0, acceptedEpoch: 0, lastZxid: zero, base: zero, window: [] },
  )

/** The outputs that concern clients. */
const served = (outputs: readonly Output[]): readonly Output[] =>
  outputs.filter(({ _tag }) => ["Serve", "StopServing", "Established", "SetTimer"].includes(_tag))

const take = (first: State, inputs: readonly Input[]): { readonly state: State; readonly outputs: readonly Output[] } =>
  inputs.reduce<{ state: State; outputs: readonly Output[] }>(
    ({ state, outputs }, input) => {
      const next = step(state, input)
      return { state: next.state, outputs: [...outputs, ...next.outputs] }
    },
    { state: first, outputs: [] },
  )

/** Follows server 3 in epoch 1. */
const following = (round: number): readonly Input[] => [
  ...[1, 3].map((from): Input => {
    const notification = says(from === 3 ? "LEADING" : "FOLLOWING", voteFor(3), round)
    return { _tag: "Notified", notification: { _tag: "Received", from, notification } }
  }),
  { _tag: "Received", from: 3, packet: { _tag: "LEADERINFO", epoch: 1, protocolVersion: 0x1_0000 } },
  { _tag: "AcceptedEpochWritten", epoch: 1 },
  { _tag: "Received", from: 3, packet: { _tag: "DIFF", zxid: zero } },
  { _tag: "Received", from: 3, packet: { _tag: "NEWLEADER", epoch: 1, config: "" } },
  { _tag: "CurrentEpochWritten", epoch: 1 },
  { _tag: "Received", from: 3, packet: { _tag: "UPTODATE" } },
]

const readOnlyTimer: Output = { _tag: "SetTimer", timer: "readOnly", afterMs: 2000, randomMs: 0 }
const timePassed: Input = { _tag: "TimePassed", timer: "readOnly" }

it("serves clients from the moment in which the epoch is established, and stops when it loses its leader", () => {
  const follower = take(started(null).state, following(1))
  expect(served(follower.outputs)).toEqual([{ _tag: "Serve", mode: "follower", epoch: 1 }, { _tag: "Established" }])
  const left = take(follower.state, [lost(3)])
  expect(served(left.outputs)).toEqual([{ _tag: "StopServing" }])
  expect(left.outputs).toContainEqual({ _tag: "Disconnect", wasEstablished: true })
})

it("does not begin to serve during the pause after its role has ended", () => {
  const again = take(started(null).state, [...following(1), lost(3), ...following(2).slice(0, 2)]).state
  const synchronized = take(again, [
    { _tag: "Received", from: 3, packet: { _tag: "LEADERINFO", epoch: 1, protocolVersion: 0x1_0000 } },
    ...following(2).slice(4, -1),
  ])
  const { state, outputs } = take(synchronized.state, [lost(3), ...following(2).slice(-1)])
  expect([state.rolePhase._tag === "Pausing", state.zab.phase]).toEqual([true, "BROADCAST"])
  expect(outputs.map(({ _tag }) => _tag)).not.toContain("Serve")
})

it("serves read-only clients only while it has no leader", () => {
  const { state, outputs } = started(2000)
  expect(served(outputs)).toEqual([readOnlyTimer])
  const readOnly = take(state, [timePassed])
  expect(readOnly.outputs).toEqual([{ _tag: "Serve", mode: "read-only", epoch: 0 }])
  const follower = take(readOnly.state, following(1))
  expect(served(follower.outputs).map(({ _tag }) => _tag)).toEqual(["StopServing", "Serve", "Established"])
  expect(take(follower.state, [timePassed]).outputs).toEqual([])
  expect(served(take(follower.state, [lost(3)]).outputs)).toEqual([{ _tag: "StopServing" }, readOnlyTimer])
})
