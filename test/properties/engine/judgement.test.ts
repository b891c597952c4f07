/** A campaign holds, is violated, or names the gaps that leave it undecided. */
import { describe, expect, it } from "vitest"
import { judgementOf, sentenceOf } from "../../../properties/engine/judgement.ts"
import { UsageError } from "../../../properties/engine/options.ts"
import { readOptions } from "../../../properties/campaigns/elections/main.ts"
import { missingIn } from "../../../properties/campaigns/elections/coverage-points.ts"
import { electionWalk, type Tally } from "../../../properties/campaigns/elections/walk.ts"
import { commandOf } from "../../../properties/engine/walk/play.ts"

const any = { minServers: 1, maxServers: 7 }
const { counters } = electionWalk

const everything = (cpuSeconds: number): Tally => {
  const tally = counters.empty()
  for (const table of [tally.events, tally.actions, tally.points] as Record<string, number>[])
    for (const name of Object.keys(table)) table[name] = 1
  tally.cpuMs = 1000 * cpuSeconds
  return tally
}

const complete = { violations: 0, runs: 1, steps: 1, missing: [] }

describe("a campaign", () => {
  it("holds without violations and gaps", () => {
    expect(judgementOf({ ...complete, missing: missingIn(everything(1), any) })).toEqual({ verdict: "holds", gaps: [], missing: [] })
  })

  it.each([
    [{ missing: ["two leaders"] }, "it misses 1 required coverage point"],
    [{ runs: 0 }, "it has 0 of 1 necessary runs"],
    [{ runs: 999, neededRuns: 1000 }, "it has 999 of 1,000 necessary runs"],
    [{ steps: 99, neededSteps: 100 }, "it has 99 of 100 necessary steps"],
    [{ mutant: "IgnoreRound", missing: ["two leaders"] }, "the mutant IgnoreRound survives"],
    [{ isInterrupted: true }, "the campaign was interrupted"],
  ])("is undecided with %j, unless it has a violation", (lack, gap) => {
    expect(sentenceOf(judgementOf({ ...complete, ...lack }), "no violation")).toBe(`undecided: no violation, but ${gap}`)
    expect(judgementOf({ ...complete, ...lack, violations: 1 }).verdict).toBe("violated")
  })

  it("expects only what is possible with its options", () => {
    const tally = everything(100)
    tally.points["two leaders"] = 0
    tally.actions.Reconsider = 0
    expect(missingIn(tally, { ...any, maxServers: 2 })).toEqual([])
    expect(missingIn(tally, { ...any, maxServers: 3 })).toHaveLength(2)
  })

  it.each([
    ["Resend", "second election", 2],
    ["AnswerObserver", "observer finds its place", 4],
  ] as const)("requires %s and '%s' from %i servers on", (action, point, maxServers) => {
    const tally = everything(100)
    tally.actions[action] = tally.points[point] = 0
    expect(missingIn(tally, { maxServers: maxServers - 1 })).toEqual([])
    expect(missingIn(tally, { maxServers })).toHaveLength(2)
  })
})

describe("the options", () => {
  const read = (...args: readonly string[]) => readOptions(args)

  it("have defaults, and a random seed", () => {
    expect(read().seed).not.toBe(read().seed)
    expect(read()).toMatchObject({ seconds: 60, awaitsDecision: true, threads: 1, ...any, courses: 48, json: false })
    expect(read("--minutes", "2", "--seed", "5", "--servers", "3-5")).toMatchObject({
      seconds: 120,
      awaitsDecision: false,
      seed: 5,
      minServers: 3,
      maxServers: 5,
    })
  })

  it.each([
    [["--seconds", "0"], /--seconds must be an integer from 1, not "0"/],
    [["--servers", "8"], /--servers must be a number from 1 to 7 or a range like 3-5, not "8"/],
    [["--servers", "5-3"], /the first number must not be greater/],
    [["--mutant", "Nobody"], /unknown --mutant "Nobody"; choose from VoteOrderNotTotal/],
    [["--property", "Nothing"], /unknown --property "Nothing"; choose from safety, TypeOK/],
    [["--replay", "1", "--path", "0:x"], /--path must be numbers with colons between them/],
    [["--path", "0"], /--path needs the seed of the run/],
    [["--replay", "first"], /--replay must be an integer from 0, not "first"/],
    [["--seconds", "1", "--minutes", "1"], /--seconds and --minutes exclude each other/],
  ] as const)("refuse %j", (args, message) => {
    expect(() => read(...args)).toThrow(UsageError)
    expect(() => read(...args)).toThrow(message)
  })

  it("are part of the command that repeats a violation", () => {
    const options = read("--seed", "7", "--mutant", "IgnoreRound", "--servers", "3-4", "--property", "OfficesInOwnRound")
    const [, args] = commandOf(electionWalk, options, { seed: 5, path: "17:0:3" }).split("elections ")
    expect(read("--seed", "7", ...(args ?? "").split(" "))).toEqual({ ...options, replay: 5, path: "17:0:3" })
  })
})

describe("the counters", () => {
  it("add up over threads", () => {
    const sum = everything(1)
    counters.add(sum, everything(2))
    expect(sum).toMatchObject({ cpuMs: 3000, actions: { Cut: 2 }, events: { Lose: 2 }, points: { "round jump": 2 } })
  })
})
