// Each invariant exists as a TypeScript function and as a formula of the specification. Compares their results for the states of correct
// runs and for wrong states. The functions are also compared with themselves: they must report the same violations for a complete state as
// for the parts that the last step changed.
import { describe, expect, it } from "vitest"
import { type ZabMutantName, zabMutantNames } from "../../../../properties/worlds/zab/mutants/zab.ts"
import { readZabRecords } from "../../../../properties/campaigns/zab/mutants.ts"
import { type Options, unlikeFormulas } from "../../../../properties/campaigns/zab/walk.ts"
import { allViolated, firstViolated, invariantNames, stepNames } from "../../../../properties/worlds/zab/checks/invariants.ts"
import { judgeOf } from "../../../../properties/worlds/zab/checks/specification.ts"
import { type Step, stepsOf } from "../../../../properties/worlds/zab/report/lines.ts"
import { firstSeed, zabRun } from "../../worlds/zab/runs.ts"
import { damages, placesIn } from "./bad-states.ts"

/** Compares one of this number of states. */
const everySo = 7

const statesOf = async (seed: number, about: Options["about"]) => {
  const run = await zabRun(seed, { about })
  return { ...run, steps: stepsOf(run.first, run.events).filter((_, at) => at % everySo === 0) }
}

describe("for the states of correct runs", () => {
  it.each([
    ["elections", 1],
    ["failover", 2],
    ["catch-up", 9],
    ["recovery", 5],
    ["zab", 9],
  ] as const)("%s, seed %i: neither the functions nor the formulas report a violation", async (about, seed) => {
    const { first, violated, steps } = await statesOf(seed, about)
    expect(violated).toBeUndefined()
    expect(steps.length).toBeGreaterThan(20)
    const judge = await judgeOf(first.stage)
    for (const { before, after } of steps) {
      expect(judge.violated(before, after)).toEqual([])
      expect(allViolated(undefined, after)).toEqual([])
    }
    expect(judge.statistics.evaluated).toBeGreaterThan(invariantNames.length)
  })
})

const records = readZabRecords()

/** The first step of the run with this seed in which this mutant violates an invariant. */
const badStep = async (mutant: ZabMutantName, seed: number, path: string): Promise<Step | undefined> => {
  const { first, events } = await zabRun(seed, { mutant, only: "none" }, undefined, path)
  return stepsOf(first, events).find(({ before, after }) => firstViolated(before, after) !== undefined)
}

describe("for the states of runs with mutants", () => {
  it("the functions and the formulas report the same violations", async () => {
    const seen = new Set<string>()
    let compared = 0
    const seeds = zabMutantNames.flatMap((mutant) => {
      const record = records[mutant]
      return record === undefined || "survives" in record || unlikeFormulas.has(mutant)
        ? []
        : [{ mutant, seed: record.replay, path: record.path }, ...[1, 2, 3, 4].map((seed) => ({ mutant, seed, path: "0" }))]
    })
    for (const { mutant, seed, path } of seeds) {
      const bad = await badStep(mutant, seed, path)
      if (bad === undefined) continue
      const formulas = (await judgeOf(bad.after.stage)).violated(bad.before, bad.after)
      const step = allViolated(bad.before, bad.after)
      const afresh = allViolated(undefined, bad.after)
      expect([mutant, step.toSorted()]).toEqual([mutant, formulas.toSorted()])
      expect([mutant, afresh.toSorted()]).toEqual([mutant, formulas.filter((name) => !stepNames.includes(name)).toSorted()])
      for (const name of formulas) seen.add(name)
      compared += 1
    }
    expect(compared).toBeGreaterThan(18)
    expect(seen.size).toBeGreaterThan(10)
  })
})

describe("for correct states with one change", async () => {
  const isChosen = ({ after }: Step): boolean => placesIn(after) !== undefined && after.initial.length > 1
  const seed = await firstSeed(async (one) => {
    const { constants, steps } = await statesOf(one, "catch-up")
    const isPlain = constants.members.length === 3 && constants.members.every(({ weight, group }) => weight === 1 && group === 0)
    return isPlain && steps.some(isChosen)
  })
  const { first, steps } = await statesOf(seed ?? 1, "catch-up")
  const judge = judgeOf(first.stage)
  const chosen = steps.find(isChosen)

  it.each(damages)("the functions and the formulas both report %s, and the same other violations", async (violated, damage) => {
    const world = chosen?.after
    const places = world === undefined ? undefined : placesIn(world)
    if (world === undefined || places === undefined) throw new Error("no state of the run serves")
    const bad = damage(world, places.leader, places.learner)
    const afresh = allViolated(undefined, bad)
    expect(afresh).toContain(violated)
    // The state was correct before the damage. A check of the changed parts must therefore find the same violations as a check of the
    // complete state.
    expect(allViolated(world, bad).filter((name) => !stepNames.includes(name))).toEqual(afresh)
    const formulas = (await judge).violated(undefined, bad)
    expect(afresh.toSorted()).toEqual(formulas.toSorted())
    expect(allViolated(world, bad).toSorted()).toEqual((await judge).violated(world, bad).toSorted())
  })

  it("every invariant and step property is violated once", () => {
    const { leader, learner } = placesIn(chosen!.after)!
    const ofSteps = damages.flatMap(([, damage]) => allViolated(chosen!.after, damage(chosen!.after, leader, learner)))
    const covered = new Set([...damages.map(([violated]) => violated), ...ofSteps.filter((name) => stepNames.includes(name))])
    expect(invariantNames.filter((name) => !covered.has(name))).toEqual([])
  })
})
