/** A campaign passes, fails, or reports that it ran too briefly for a result. */
import { describe, expect, it } from "vitest"
import { judgementOf as judgementWith, minCpuSeconds } from "../../../properties/engine/judgement.ts"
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

const judgementOf = (tally: Tally, restriction: typeof any, violations: number, mutant: string | undefined) =>
  judgementWith(missingIn(tally, restriction), tally, violations, mutant)

describe("a campaign", () => {
  it("passes without violations if everything expected occurred", () => {
    expect(judgementOf(everything(1), any, 0, undefined).exitCode).toBe(0)
    expect(judgementOf(everything(1), any, 1, undefined).exitCode).toBe(1)
  })

  it("fails if an expected coverage point never occurred", () => {
    const tally = everything(minCpuSeconds + 1)
    tally.points["two leaders"] = 0
    expect(judgementOf(tally, any, 0, undefined)).toMatchObject({ exitCode: 1, missing: [{ kind: "coverage point", name: "two leaders" }] })
  })

  it("reports that the time was too short to decide", () => {
    const tally = everything(minCpuSeconds - 1)
    tally.actions.Reconsider = 0
    const judgement = judgementOf(tally, any, 0, undefined)
    expect(judgement).toMatchObject({ exitCode: 2, missing: [{ kind: "action", name: "Reconsider" }] })
    expect(judgement.sentence).toContain("not enough time")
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
    expect(read()).toMatchObject({ seconds: 60, threads: 1, ...any, courses: 48, json: false })
    expect(read("--minutes", "2", "--seed", "5", "--servers", "3-5")).toMatchObject({
      seconds: 120,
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

  it.each(["1:0:5:5", "1:0:2", "1:0", "1:3:plain"])("search from the seed of %s, a value of an earlier version", (value) => {
    expect(read("--replay", value).replay).toEqual({ earlierSeed: 1 })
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
