import { expect, it } from "vitest"
import { noThrottle, type Throttle, throttleOf } from "../../src/service/throttle.ts"
import { alone } from "./alone.ts"
import { connecting } from "./talking.ts"

const accepted = (count: number, take: () => boolean): number => Array.from({ length: count }, take).filter(Boolean).length

it("accepts a burst, and then connections at the configured rate", () => {
  const take = throttleOf({ ...noThrottle, tokens: 10, fillMs: 100, fillCount: 1 }, 1)
  expect(accepted(50, () => take("global", 0))).toBe(10)
  expect(accepted(50, () => take("global", 100))).toBe(0)
  expect(accepted(50, () => take("global", 500))).toBe(5)
  expect(accepted(50, () => take("global", 1_000_000))).toBe(10)
})

it("takes more tokens for sessions that cost more", () => {
  const settings = { ...noThrottle, tokens: 12, fillMs: 1_000_000, weights: { global: 3, local: 1, renewed: 2 } }
  for (const [kind, count] of [
    ["global", 4],
    ["renewed", 6],
    ["local", 12],
  ] as const) {
    const take = throttleOf(settings, 1)
    expect(accepted(50, () => take(kind, 0))).toBe(count)
  }
})

it("refuses a growing share while the bucket is empty, and a smaller one afterwards", () => {
  const settings = { ...noThrottle, tokens: 1, fillMs: 10, fillCount: 1, dropIncrease: 0.1, dropDecrease: 0.1 }
  const [plain, random] = [-1, 1].map((freezeMs) => throttleOf({ ...settings, freezeMs }, 1)) as [Throttle, Throttle]
  const every = (count: number, stepMs: number, from: number, take: Throttle): number => {
    let now = from
    return accepted(count, () => take("global", (now += stepMs)))
  }
  expect(every(2000, 2, 0, random)).toBeLessThan(every(2000, 2, 0, plain))
  every(100, 1000, 10_000, random)
  expect(every(100, 1000, 200_000, random)).toBe(100)
})

it("closes refused connections, and no others", () => {
  const { connect } = alone({ settings: { throttle: { ...noThrottle, tokens: 2, fillMs: 60_000 } } })
  const clients = [1, 2, 3].map(() => connect())
  for (const client of clients) client.say(connecting())
  expect(clients.map(({ closed }) => closed())).toEqual([undefined, undefined, "connection_throttled"])
})
