// Clients of a healthy simulated ensemble hear one lie that no correct server tells. The audit must name the violated guarantee.
import { afterAll, describe, expect, it } from "vitest"
import { lieNames, lies, lyingThreads, tell } from "../../../properties/campaigns/audit/lies/lies.ts"
import { silenceMs } from "../../../properties/campaigns/audit/lies/run.ts"
import { judge } from "../../../src/audit/live/judging/verdict.ts"
import { linesOf, reduce } from "../../../src/audit/live/short-history.ts"
import { deep, isNightly, nightly, sampled } from "../../deep.ts"

describe("the live audit of a simulated ensemble", () => {
  const threads = lyingThreads(1)
  afterAll(threads.close)

  it.each([1, ...deep(2, 3, 4, 5, 6, 7, 8, 9, 10)])("finds nothing if the proxies tell the truth, with seed %i", async (seed) => {
    const { violations, undecided, totals, hasLied } = await threads.call("play", { seed })
    expect({ violations, undecided, hasLied }).toEqual({ violations: [], undecided: [], hasLied: false })
    expect(totals.acknowledged).toBeGreaterThan(100)
  })

  it.each([891454255, ...nightly(3), ...deep(4, 5, 6, 7, 8, 9, 10)])(
    "finds nothing if connections end between the events of one transaction, with seed %i",
    async (seed) => {
      const { violations, undecided, histories } = await threads.call("play", { seed, isInterrupted: true })
      expect({ violations, undecided }).toEqual({ violations: [], undecided: [] })
      expect(histories.flatMap(({ entries }) => entries.filter(({ _tag }) => _tag === "lost")).length).toBeGreaterThan(20)
    },
  )

  it.each(sampled(lieNames, isNightly ? 6 : 18))("finds the lie %s, and shows it in at most 20 lines", async (name) => {
    const heard = (await tell(threads, name, 1))?.heard
    const violation = heard?.violations[0]
    expect(violation?.guarantee).toBe(lies[name].violates)
    if (heard === undefined || violation === undefined) throw new Error("there is a violation")
    const recorded = violation.shown ?? { histories: heard.histories, last: heard.last, living: heard.last?.sessions }
    const short = reduce(recorded, heard, violation, { silenceMs })
    expect(linesOf(short)).toBeLessThanOrEqual(20)
    const found = judge(short.histories, short.last, { living: short.living, silenceMs }).violations
    expect(found.map(({ guarantee }) => guarantee)).toContain(lies[name].violates)
  })
})
