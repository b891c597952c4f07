/** The limit on messages between two beats. Server 1 of three is the sender. */
import { expect, it } from "vitest"
import { burstMax } from "../../../src/protocol/extensions/heartbeats/pacing.ts"
import { heartbeatVersion } from "../../../src/protocol/extensions/messages.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { says, voteFor } from "../zookeeper/election/conversation.ts"
import { heartbeat, leading, looking, type Run, run } from "./leading.ts"

const beat: Input = { _tag: "Beat", busyMs: 0 }
const hundred = (inputOf: (count: number) => Input): readonly Input[] => Array.from({ length: 100 }, (_, index) => inputOf(index + 1))

const notified = (from: number, notification: Notification): Input => ({
  _tag: "Notified",
  notification: { _tag: "Received", from, notification: { ...notification, version: heartbeatVersion } },
})
const looks = (from: number, round = 1): Input => notified(from, says("LOOKING", voteFor(from), round))

const roundsTo = (to: number, { outputs }: Run): readonly number[] =>
  outputs.flatMap((one) =>
    one._tag === "Election" && one.output._tag === "Send" && one.output.to === to ? one.output.notification.electionEpoch : [],
  )

it.each([3, 9])("server %i gets a limited number of equal answers, and delays no other server", (id) => {
  const burst = run(leading, beat, ...hundred(() => looks(id)))
  expect(roundsTo(id, burst)).toHaveLength(burstMax)
  expect(roundsTo(8, run(burst.state, looks(8)))).toHaveLength(1)
  expect(roundsTo(id, run(burst.state, beat))).toEqual([])
  expect(roundsTo(id, run(burst.state, beat, looks(id)))).toHaveLength(1)
})

it("after too many rounds, the next beat sends only the last vote", () => {
  const burst = run(looking, beat, heartbeat(2, {}), ...hundred((count) => looks(2, count + 1)))
  expect(roundsTo(3, burst)).toHaveLength(burstMax)
  expect(roundsTo(3, run(burst.state, beat, beat))).toEqual([101])
})

it("after too many statuses, the next beat sends only the last one", () => {
  const freeTo2 = ({ outputs }: Run) => outputs.flatMap((one) => (one._tag === "Heartbeat" && one.to === 2 ? one.heartbeat.isFree : []))
  const { state } = run(looking, notified(2, says("FOLLOWING", voteFor(3), 1)), notified(3, says("LEADING", voteFor(3), 1)), beat, beat)
  const burst = run(state, ...hundred((count) => heartbeat(3, { state: "LEADING", isIntact: false, isFree: count % 2 === 1 })))
  expect(freeTo2(burst)).toHaveLength(burstMax)
  expect(freeTo2(run(burst.state, beat, beat))).toEqual([false])
})
