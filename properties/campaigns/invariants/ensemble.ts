/** Runs the state machines of an ensemble for properties/invariants.ts. */
import * as fc from "fast-check"
import { actions } from "../../../src/protocol/zookeeper/peer/state.ts"
import { countComparison, isChosen, notNext } from "../../engine/conformance.ts"
import { countJudged } from "../../engine/exemptions.ts"
import { Violated } from "../../engine/falsify.ts"
import { type Feature, RunFeatures } from "../../engine/features.ts"
import type { Scenario } from "../../engine/walk/scenarios.ts"
import { type Run, type RunOptions, runScenario, type Step, type Walk, type WalkTally } from "../../engine/walk/walk.ts"
import type { Bound } from "../../worlds/machine/bounds.ts"
import { machineWalk, untimedScenarios } from "../machine/walk.ts"
import type { Event as UntimedEvent } from "../../worlds/machine/events.ts"
import type { World } from "../../worlds/machine/world.ts"
import {
  allScenarios,
  briefScenarios,
  denseScenarios,
  extremeScenarios,
  operatorScenarios,
  returnScenarios,
  singleScenarios,
  timedScenarios,
} from "./timed/scenarios.ts"
import { isGivenUp } from "../../worlds/timed/predicates.ts"
import { timedWalk, walkWithoutProbes } from "./timed/walk.ts"
import type { Event as TimedEvent } from "../../worlds/timed/events.ts"
import { type Constants, type Moment, type World as TimedWorld } from "../../worlds/timed/world.ts"

export type AnyScenario = Scenario<TimedWorld, TimedEvent, Constants> | Scenario<World, UntimedEvent, Bound>

/** True for the scenarios, runs and findings of `timedWalk`. The others belong to `machineWalk`. */
export const hasClock = <Played extends { readonly constants: Bound }>(
  played: Played,
): played is Extract<Played, { readonly constants: Constants }> => "tickMs" in played.constants

/** The steps of the last event; undefined without a clock, where each event is one step. */
export const momentsTo = ({ through }: World & Pick<TimedWorld, "through">): readonly Moment[] | undefined => through

const { usual, losses, identities, adapted, early } = untimedScenarios

/** Draws from each of these with its weight. */
const mixed = (...parts: readonly (readonly [weight: number, arbitrary: fc.Arbitrary<unknown>])[]) =>
  fc.oneof(...parts.map(([weight, arbitrary]) => ({ weight, arbitrary }))) as fc.Arbitrary<AnyScenario>

const withClock = mixed([30, allScenarios], [15, denseScenarios], [2, extremeScenarios], [2, singleScenarios])

/**
 * Ensembles with schedules. Those without a clock let any timer end at any time, and so reach orders of events that are rare in time. They are
 * ten times shorter, so there are more of them.
 */
export const scenarios = {
  any: mixed(
    [8, denseScenarios],
    [2, timedScenarios],
    [2, operatorScenarios],
    [4, usual],
    [2, losses],
    [2, identities],
    [1, adapted],
    [2, early],
  ),
  timed: withClock,
  timedWithReturns: mixed([3, withClock], [1, returnScenarios]),
  /** Short runs in which no server loses files. */
  intact: mixed([6, briefScenarios], [2, usual], [1, extremeScenarios]),
}

export type RunOf<State, Event, Given> = Run<Event, Given> & {
  readonly first: State
  /** The steps of the servers, except those between a loss of data and the next history. */
  readonly steps: readonly Pick<Step<World, unknown>, "before" | "after">[]
  /** The number of steps in which a server takes an action of the specification. */
  readonly actions: number
  /** All steps of a run with a clock, for each of its events. */
  readonly moments: readonly (readonly Moment[])[]
  readonly features: ReadonlySet<Feature>
}

export type EnsembleRun = RunOf<TimedWorld, TimedEvent, Constants> | RunOf<World, UntimedEvent, Bound>

/** A run of either kind, for code that does not repeat it. */
export type AnyRun = RunOf<World, TimedEvent | UntimedEvent, Bound>

export type Ensemble = {
  /**
   * Plays the schedule, and continues without faults until all servers serve. The invariants, the rules of the proofs and the
   * properties in time judge each step, and the specification's Next those of some runs.
   * @throws Violated for the first one that fails
   */
  readonly run: (scenario: AnyScenario) => Promise<EnsembleRun>
}

/** One of this number of runs is compared with Next. A run with a clock has the trace of only one server, and three servers are cheapest. */
const validateShare = (run: { readonly first: World; readonly constants: Bound }): number => {
  const [ofThree, ofOthers] = hasClock(run) ? [3, 8] : [20, 96]
  return run.first.stage.count === 3 ? ofThree : ofOthers
}

/** One of this number of runs has probes. Most runs pass the same stages, in which the probes only repeat themselves. */
const probeShare = 4

const actionNames: ReadonlySet<string> = new Set(actions.filter((name) => name !== "Ignore"))

const actionsIn = (taken: readonly Step<World, unknown>[]): number => {
  let count = 0
  for (const { after, action } of taken) {
    const through = momentsTo(after)
    if (through === undefined) count += Number(actionNames.has(action))
    else
      for (const moment of through) for (const step of moment.taken) count += Number(step.action !== "Ignore" || step.moves !== undefined)
  }
  return count
}

const judgedSteps = (taken: readonly Step<World, unknown>[]): EnsembleRun["steps"] =>
  taken.flatMap<EnsembleRun["steps"][number]>((step) => momentsTo(step.after)?.filter(({ after }) => !isGivenUp(after)) ?? step)

/**
 * Servers with the correct state machine, or with a mutant of it. With `only`, no other property judges the runs. `onRun` gets each run, and the
 * number of its steps that were compared with Next.
 */
export const ensembleWith = (
  { mutant, only }: Pick<RunOptions, "mutant" | "only">,
  onRun: (run: AnyRun, validated: number) => void,
): Ensemble => {
  const play = async <State extends World, Event extends TimedEvent | UntimedEvent, Given extends Bound, Tally extends WalkTally>(
    walk: Walk<State, Event, Given, RunOptions, Tally>,
    scenario: Scenario<State, Event, Given>,
  ): Promise<RunOf<State, Event, Given>> => {
    const options = { mutant, only, validate: 0 }
    const taken: Step<State, Event>[] = []
    const played = await runScenario(walk, options, scenario, (step) => taken.push(step))
    const first = taken[0]?.before ?? walk.beginning(played.constants, options)
    const moments = taken.map(({ after }) => momentsTo(after) ?? [])
    const features = new RunFeatures()
    for (const step of taken) walk.observe(features, step)
    const run = { ...played, first, steps: judgedSteps(taken), actions: actionsIn(taken), moments, features: features.reached }
    const isCompared =
      played.violated === undefined && only === undefined && mutant === undefined && isChosen(scenario.seed, validateShare(run))
    const comparison = isCompared ? await walk.compare(first, played.events, options) : undefined
    countComparison(run.steps.length, comparison)
    onRun(run, comparison?.steps ?? 0)
    const violated = played.violated ?? (comparison?.rejected && notNext)
    if (violated !== undefined) throw new Violated(violated, run, walk.liveness.includes(violated) ? run.faulty : run.events.length)
    for (const name of machineWalk.guarantees!) if ((only ?? name) === name) countJudged(name, run.steps.length)
    return run
  }
  return {
    run: (scenario) =>
      hasClock(scenario) ? play(scenario.seed % probeShare === 0 ? timedWalk : walkWithoutProbes, scenario) : play(machineWalk, scenario),
  }
}
