/** The time until which a client knows that its session exists. */
import { expect, it } from "vitest"
import { livenessOf } from "../../src/client/protocol/liveness.ts"

/** The end of that time after replies to the requests of these times. The session has begun at 0, with a timeout of 3 s. */
const aliveUntilMs = (...sentMs: readonly number[]): number => {
  const liveness = livenessOf(() => 0)
  liveness.begin(3000)
  for (const ms of sentMs) liveness.confirm(ms)
  return liveness.aliveUntilMs()
}

it("a reply shows that the session lasts for two thirds of the timeout after the request", () => {
  expect([aliveUntilMs(), aliveUntilMs(1000), aliveUntilMs(1000, 3000)]).toEqual([2000, 3000, 5000])
})

it("after a pause, replies count only after a third of the timeout, because the leader may be ending the session", () => {
  expect([aliveUntilMs(5000), aliveUntilMs(5000, 5999), aliveUntilMs(5000, 6000)]).toEqual([2000, 2000, 8000])
})
