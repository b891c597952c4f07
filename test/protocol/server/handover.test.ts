/** The trial before a handover. Server 1 of three leads, and both others follow it. */
import { expect, it } from "vitest"
import { heartbeatVersion } from "../../../src/protocol/extensions/messages.ts"
import type { Input, State } from "../../../src/protocol/server/state.ts"
import { says, voteFor } from "../zookeeper/election/conversation.ts"
import { ack, at, heartbeat, joins, leading, logged, propose, received, type Run, run, tags } from "./leading.ts"

const announces = (from: number): Input => {
  const notification = { ...says("FOLLOWING", voteFor(1), 1), version: heartbeatVersion }
  return { _tag: "Notified", notification: { _tag: "Received", from, notification } }
}
const beat: Input = { _tag: "Beat", busyMs: 0 }
const healthy = run(leading, ...joins(3), ack(3, at(3, 0)), beat, ...[2, 3].flatMap((id) => [announces(id), heartbeat(id, {})])).state

const requested = (to?: number): Input => ({ _tag: "HandOverRequested", to })
const tried = (why?: string): Input => ({ _tag: "SuccessorTried", successor: 3, why })
const result = (epoch: number, successor = 3): Input => received(2, { _tag: "PING", zxid: at(epoch, successor), body: [] })
const trying = run(healthy, requested(3)).state

const refusals = ({ outputs }: Run): readonly string[] => outputs.flatMap((output) => (output._tag === "HandOverRefused" ? output.why : []))
const proposes = (state: State): boolean => tags(run(state, propose)).includes("PROPOSAL")

it("the leader and its other follower try the successor, while writes continue", () => {
  expect(run(healthy, requested(3)).outputs.slice(1)).toEqual([
    { _tag: "TrySuccessor", successor: 3 },
    { _tag: "Zab", output: { _tag: "Send", to: 2, packet: { _tag: "PING", zxid: at(-4, 3) } } },
  ])
  expect([[tried()], [result(-4)], [tried(), result(-4, 2)]].map((inputs) => proposes(run(trying, ...inputs).state))).toEqual([
    true,
    true,
    true,
  ])
  expect(run(trying, tried(), result(-4)).lines).toEqual(["hands over to server 3"])
})

it.each<[Input, string]>([
  [tried("no KDC"), "server 1 cannot connect or log in to server 3: no KDC"],
  [result(-5), "server 2 cannot connect or log in to server 3: the log of server 2 has the reason"],
  [{ _tag: "TimePassed", timer: "handOver" }, "server 1 cannot connect or log in to server 3: no result within 7000 ms"],
  [
    { _tag: "ConnectionLost", other: 3, why: "ended", isReplaced: false },
    "server 3 is not up to date, or cannot take over; name server 2, or none",
  ],
])("a failed trial changes nothing, also if results arrive later: %#", (input, why) => {
  const after = run(trying, input, tried(), result(-4))
  expect([refusals(after), proposes(after.state)]).toEqual([[why], true])
})

it("a follower that has left is not awaited", () => {
  const lost: Input = { _tag: "ConnectionLost", other: 2, why: "ended", isReplaced: false }
  expect(run(trying, tried(), lost).lines).toEqual(["hands over to server 3"])
})

const stop: Input = { _tag: "StopRequested" }
const timeOver: Input = { _tag: "TimePassed", timer: "handOver" }
/** The result of server 3 about server 2. */
const otherResult = (epoch: number): Input => received(3, { _tag: "PING", zxid: at(epoch, 2), body: [] })

it("a stop ends the trial", () => {
  const stopped = run(trying, stop, result(-4))
  expect([refusals(stopped), stopped.lines]).toEqual([["this server does not lead any more"], ["hands over to server 3"]])
})

it("during a stop, the followers try the best candidate, and later the other one, while writes continue", () => {
  const pingsIn = ({ outputs }: Run) => outputs.filter(({ _tag }) => _tag === "Zab")
  const trial = (to: number, successor: number) => [
    { _tag: "Zab", output: { _tag: "Send", to, packet: { _tag: "PING", zxid: at(-4, successor) } } },
  ]
  const first = run(healthy, stop)
  const later = run(first.state, timeOver)
  expect([pingsIn(first), pingsIn(later), pingsIn(run(first.state, result(-5)))]).toEqual([trial(2, 3), trial(3, 2), trial(3, 2)])
  expect([proposes(first.state), proposes(later.state)]).toEqual([true, true])
})

it.each<[string, Input[], number | undefined]>([
  ["the best one is reached", [result(-4)], 3],
  ["the best one cannot be reached", [result(-5), otherResult(-4)], 2],
  ["the address of the best one is silent", [timeOver, otherResult(-4)], 2],
  ["the links are slow", [timeOver, result(-4)], 3],
  ["neither can be reached", [result(-5), otherResult(-5)], undefined],
  ["both addresses are silent", [timeOver, timeOver], undefined],
])("a stopped leader names only a successor that a quorum has reached: %s", (_, inputs, successor) => {
  const after = run(healthy, stop, ...inputs)
  expect([after.state.end.successor, proposes(after.state)]).toEqual([successor, false])
  expect(tags(after).includes("ReadyToStop")).toBe(successor === undefined)
})

it("a successor that has fallen behind is not replaced by one that nobody has tried", () => {
  const behind = run(trying, propose, logged(at(3, 1)), ack(2, at(3, 1)), tried(), result(-4), timeOver)
  expect([behind.state.end.successor, behind.state.zab.role]).toEqual([undefined, "LOOKING"])
})

it("without a name, the successor is the follower that has acknowledged the most, or has the highest id", () => {
  const ahead = run(healthy, propose, propose, logged(at(3, 1)), ack(2, at(3, 1))).state
  expect([healthy, ahead].map((state) => run(state, requested()).state.handOver)).toMatchObject([{ successor: 3 }, { successor: 2 }])
})
