/** A leader confirms that it still leads. Server 1 of three leads, and server 2 follows it. */
import { expect, it } from "vitest"
import type { Input } from "../../../src/protocol/server/state.ts"
import { at, halfTicks, leading, looking, received, run, tags } from "./leading.ts"

const requested: Input = { _tag: "ConfirmationRequested" }
const echo = (counter: number): Input => received(2, { _tag: "PING", zxid: at(-2, counter), body: [] })

it("needs the echo of a quorum, and confirms once", () => {
  const asked = run(leading, requested)
  expect(asked.outputs).toEqual([{ _tag: "Zab", output: { _tag: "Send", to: 2, packet: { _tag: "PING", zxid: at(-2, 1) } } }])
  expect(tags(run(asked.state, echo(1), echo(1)))).toEqual(["LeadConfirmed"])
})

it("does not count the echo of an earlier confirmation, or the answer to an ordinary PING", () => {
  const { state } = run(leading, requested, echo(1), requested)
  expect(tags(run(state, echo(1), received(2, { _tag: "PING", zxid: at(3, 2), body: [] })))).toEqual([])
})

it("asks again at each half tick until it has the echo", () => {
  const { state } = run(leading, requested)
  expect([tags(run(state, ...halfTicks(1))), tags(run(run(state, echo(1)).state, ...halfTicks(1)))]).toEqual([["PING", "PING"], ["PING"]])
})

it("is impossible without a role", () => {
  expect(run(looking, requested).outputs).toEqual([])
})
