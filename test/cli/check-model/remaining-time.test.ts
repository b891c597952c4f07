import { expect, it } from "vitest"
import { remainingSeconds } from "../../../src/cli/check-model/remaining-time.ts"
import type { Job } from "../../../src/cli/engines/engine.ts"
import { job, model } from "../outcomes.ts"

const ofTlc = (): Job => ({ ...job(model({ seconds: 59 })), engine: "tlc" })
const [first, second, third, fourth] = [ofTlc(), ofTlc(), ofTlc(), ofTlc()]
const all = [first, second, third, fourth]
const seconds = (...entries: readonly (readonly [Job, number])[]) => new Map(entries)

it("divides the rest among the running searches", () =>
  expect(remainingSeconds(all, seconds(), seconds([first, 10], [second, 10]))).toBe(110))

it("adapts to a slow machine", () => expect(remainingSeconds(all, seconds([first, 180]), seconds([second, 0]))).toBe(360))

it("is at least the rest of the longest search", () =>
  expect(remainingSeconds([first, second], seconds(), seconds([first, 0], [second, 100]))).toBe(60))

it("takes no speed from another engine", () => {
  const embedded = job()
  expect(remainingSeconds([embedded, first], seconds([embedded, 1000]), seconds([first, 0]))).toBe(60)
})
