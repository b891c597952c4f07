/** Generates and shrinks the scenarios of full servers. */
import * as fc from "fast-check"
import { Random } from "../../../src/base/random.ts"
import { drawCycle, groupsOf, type ScheduledFault } from "../../rounds/schedule.ts"
import { type CampaignName, type Condition, drawConditions, runSecondsOf } from "../../worlds/server/campaigns.ts"
import { catalogOf } from "../../worlds/server/catalog.ts"
import { drawProcedure } from "../../worlds/server/operator/procedures.ts"
import { conditionsIn, type Scenario, type Setup } from "../../worlds/server/scenario.ts"

/** The arguments from which a scenario is generated. Another version can generate another one from them. */
export type Plan = {
  readonly seed: number
  /** The simulated time after which no further cycle of faults begins. A run has at least one cycle. */
  readonly seconds: number
  /** The faults that are left out, as their numbers in the run, counted from 1. */
  readonly leftOut?: readonly number[]
  readonly skipsSyncs?: boolean
  /** The campaign; `server` if omitted. `--json` has it under this key, which has nothing to do with `--subject`. */
  readonly subject?: CampaignName
  readonly conditions?: readonly Condition[]
  readonly tickTimeMs?: number
}

/** Estimates of the time that clients work before a fault, that servers need to converge, and that a script or a procedure takes, in ms. */
const [workMs, convergenceMs, scriptMs] = [1500, 1500, 10_000]

const drawSchedule = (random: Random, { names, maxMs, hasScripts }: ReturnType<typeof catalogOf>, untilMs: number) => {
  const faults: ScheduledFault[] = []
  let atMs = convergenceMs
  do {
    const cycle = drawCycle(random, names, maxMs)
    faults.push(...cycle)
    for (const [{ ms, pauseMs }] of groupsOf(cycle)) atMs += workMs + ms + pauseMs + (hasScripts ? scriptMs : 0)
    atMs += convergenceMs
  } while (atMs < untilMs)
  return faults
}

/** An operator's procedure takes the time that it needs. */
const drawProcedures = (random: Random, untilMs: number): readonly ScheduledFault[] =>
  Array.from({ length: 1 + Math.floor(untilMs / scriptMs) }, () => ({
    name: drawProcedure(random),
    seed: random.bits() >>> 1,
    begins: "after work",
    ms: 0,
    pauseMs: 0,
    thenConverges: true,
  }))

export const scenarioOf = ({
  seed,
  seconds,
  leftOut = [],
  subject = "server",
  conditions = [],
  skipsSyncs,
  tickTimeMs,
}: Plan): Scenario => {
  const setup: Setup = {
    campaign: subject,
    seed,
    shapeSeed: seed,
    conditions: Object.fromEntries(conditions.map((name) => [name, seed])),
    earlyCommit: true,
    ...(skipsSyncs === true && { skipsSyncs }),
    ...(tickTimeMs !== undefined && { tickTimeMs }),
  }
  const [possible, random] = [catalogOf(setup), new Random(seed * 10_000 + 1)]
  const faults = "operator" in setup.conditions ? drawProcedures(random, 1000 * seconds) : drawSchedule(random, possible, 1000 * seconds)
  return { ...setup, catalog: possible.catalog, faults: faults.filter((_, at) => !leftOut.includes(at + 1)) }
}

const withoutCondition = (scenario: Scenario, condition: Condition): Scenario => {
  const { [condition]: _, ...conditions } = scenario.conditions
  const { catalog: present } = catalogOf({ ...scenario, conditions })
  const catalog = Object.fromEntries(
    Object.keys(present).flatMap((name) => (name in scenario.catalog ? [[name, scenario.catalog[name]!]] : [])),
  )
  return { ...scenario, conditions, catalog, faults: scenario.faults.filter(({ name }) => name in present) }
}

/**
 * The place in the series of attempts, so that a success does not begin it again. First, parts of `size` faults are removed, the next of which
 * ends at `end`. Then single conditions, from the one at the position `condition` on.
 */
type Progress = { readonly size: number; readonly end: number; readonly condition: number }

/** A schedule with more faults is hard to read, and worth further attempts. */
const readableFaults = 3
const otherTimings = 3

function* smaller(scenario: Scenario, from: Progress): Generator<readonly [Scenario, Progress]> {
  const { faults } = scenario
  for (let { size, end } = from; size > 0; [size, end] = [size === 1 ? 0 : Math.ceil(size / 2), faults.length])
    for (; end > 0; end -= size) {
      const begin = Math.max(0, end - size)
      // The first attempt has shown that some fault is needed.
      if (end - begin === faults.length && size !== from.size) continue
      yield [
        { ...scenario, faults: faults.toSpliced(begin, end - begin) },
        { ...from, size, end: begin },
      ]
    }
  for (const [at, name] of conditionsIn(scenario).entries())
    if (at >= from.condition) yield [withoutCondition(scenario, name), { size: 0, end: 0, condition: at }]
  // A fault may be needed only because it shifts the times of the others.
  for (let timing = 1; timing <= otherTimings && faults.length > readableFaults; timing += 1)
    for (const at of faults.keys()) {
      const shorter = { ...scenario, seed: scenario.seed + timing, faults: faults.toSpliced(at, 1) }
      yield [shorter, { size: 1, end: faults.length - 1, condition: Number.POSITIVE_INFINITY }]
    }
}

class Scenarios extends fc.Arbitrary<Scenario> {
  readonly #planOf: (seed: number) => Plan

  constructor(planOf: (seed: number) => Plan) {
    super()
    this.#planOf = planOf
  }

  generate(random: fc.Random): fc.Value<Scenario> {
    return new fc.Value(scenarioOf(this.#planOf(random.nextInt(0, 2 ** 31 - 1))), undefined)
  }

  canShrinkWithoutContext(_value: unknown): _value is Scenario {
    return false
  }

  shrink(scenario: Scenario, progress: unknown): fc.Stream<fc.Value<Scenario>> {
    const { length } = scenario.faults
    const from = (progress as Progress | undefined) ?? { size: length, end: length, condition: 0 }
    return fc.stream(smaller(scenario, from)).map(([value, next]) => new fc.Value(value, next))
  }
}

/**
 * In `server`, one run in this number has the campaign's full time, and the others have one cycle of faults. The full time of `service` and
 * `members` seldom exceeds one cycle.
 */
const runsPerLongRun = 4

/** The plan that a search generates from a seed. Without `conditions`, each run draws its own. */
export const drawPlan = (subject: CampaignName, seed: number, conditions?: readonly Condition[], skipsSyncs = false): Plan => ({
  seed,
  seconds: subject !== "server" || seed % runsPerLongRun === 0 ? runSecondsOf(subject) : 0,
  leftOut: [],
  skipsSyncs,
  subject,
  conditions: conditions ?? drawConditions(subject, seed),
})

export const scenariosOf = (subject: CampaignName, conditions?: readonly Condition[], skipsSyncs = false): fc.Arbitrary<Scenario> =>
  new Scenarios((seed) => drawPlan(subject, seed, conditions, skipsSyncs))
