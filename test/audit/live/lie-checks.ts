/** Audits a simulated ensemble through proxies that can lie. */
import { expect } from "vitest"
import { guaranteesOf, type lieNames, lyingThreads, tell } from "../../../properties/campaigns/audit/lies/lies.ts"
import { silenceMs } from "../../../properties/campaigns/audit/lies/run.ts"
import { judge } from "../../../src/audit/live/judging/verdict.ts"
import { linesOf, reduce } from "../../../src/audit/live/short-history.ts"

export const threads = lyingThreads(1)

export const expectNothingFound = async (seed: number): Promise<void> => {
  const { violations, undecided, totals, hasLied } = await threads.call("play", { seed })
  expect({ violations, undecided, hasLied }).toEqual({ violations: [], undecided: [], hasLied: false })
  expect(totals.acknowledged).toBeGreaterThan(100)
}

export const expectNothingFoundIfInterrupted = async (seed: number): Promise<void> => {
  const { violations, undecided, histories } = await threads.call("play", { seed, isInterrupted: true })
  expect({ violations, undecided }).toEqual({ violations: [], undecided: [] })
  expect(histories.flatMap(({ entries }) => entries.filter(({ _tag }) => _tag === "lost")).length).toBeGreaterThan(20)
}

export const expectLieFound = async (name: (typeof lieNames)[number]): Promise<void> => {
  const heard = (await tell(threads, name, 1))?.heard
  const violation = heard?.violations[0]
  expect(guaranteesOf(name)).toContain(violation?.guarantee)
  if (heard === undefined || violation === undefined) throw new Error("there is a violation")
  const recorded = violation.shown ?? { histories: heard.histories, last: heard.last, living: heard.last?.sessions }
  const short = reduce(recorded, heard, violation, { silenceMs })
  expect(linesOf(short)).toBeLessThanOrEqual(20)
  const found = judge(short.histories, short.last, { living: short.living, silenceMs }).violations
  expect(found.map(({ guarantee }) => guarantee)).toContain(violation.guarantee)
}
