/**
 * Random walks: runs that choose random events of an explored world, and check each state. fast-check generates, shrinks and repeats them. A campaign
 * describes its world by a `Walk`. The other files of this folder play, shorten, store, compare and report the runs, in the same way for each world.
 *
 * The search has no coverage feedback, because only a few hundred runs fit into a minute, and a variation of an earlier run must first
 * repeat its prefix.
 *
 * A walk shares the engine of campaign.ts with a `Definition`, but is not built on one. It also tests other implementations, writes traces and
 * shrinks single events, and the authors of simple campaigns would otherwise meet all those fields.
 */
import * as fc from "fast-check"
import { Random } from "../../../src/base/random.ts"
import type { Run as Picture } from "../../../packages/viewer/run.ts"
import { shortenedCrash } from "./crash.ts"
import { LatestSteps, SubjectCrash } from "../subject/subject-error.ts"
import type { CampaignOptions, Summary } from "../campaign.ts"
import { anySafety, type Comparison } from "../conformance.ts"
import { type Counters, countersOf } from "../counters.ts"
import type { Effort } from "../falsify.ts"
import type { RunFeatures } from "../features.ts"
import type { Tested } from "../replay.ts"
import type { View } from "../report/state-deviation.ts"
import { type Draw, eventsOf, type Scenario } from "./scenarios.ts"
import type { Explained } from "../../../src/cli/spec/cause.ts"
import type { Story } from "../../../src/cli/report/story.ts"

export type Step<World, Event> = { readonly before: World; readonly event: Event; readonly action: string; readonly after: World }

/** The steps of these events, without events that change nothing. */
export const stepsFrom = <World, Event>(
  apply: (world: World, event: Event) => { readonly world: World; readonly action: string },
  first: World,
  events: readonly Event[],
): readonly Step<World, Event>[] => {
  let before = first
  return events.flatMap((event) => {
    const { world: after, action } = apply(before, event)
    const step = { before, event, action, after }
    before = after
    return step.before === after ? [] : [step]
  })
}

/** Returns the property that a state, or the step to it, violates. Gets all states of a run, one after the other. */
export type Judge<World> = (world: World) => string | undefined

/** The phase without faults at the end of a run. */
export type FaultFreePhase<World, Event> = {
  /** The present state, and the number of steps since the last fault. */
  readonly world: World
  readonly steps: number
  /** Takes a step. Returns false if the run is over, because the step violates a property. */
  readonly take: (event: Event) => boolean
  /** Takes random steps until the condition holds. Returns false if it does not hold after `most` steps, or if no event is possible. */
  readonly until: (holds: (world: World) => boolean, most: number) => boolean
}

/** The options that affect single runs. */
export type RunOptions = Tested &
  Pick<CampaignOptions, "only" | "validate"> &
  Partial<Pick<CampaignOptions, "trace">> & {
    /** True if a step of another implementation fails when it differs from the specification. */
    readonly equalSteps?: boolean
    /** The file of `--accepted`, and the supporting rules and differing steps that it has for this walk. */
    readonly accepted?: string | undefined
    readonly acceptedNames?: readonly string[]
    /** Limit of the time for shortening a run. */
    readonly shrinkSeconds?: number | undefined
  }

/** The counters of all campaigns. `slowest` is the greatest number of steps in a phase without faults that has settled. */
const sums = ["runs", "steps", "validatedRuns", "validatedSteps", "cpuMs"] as const
const maxima = ["slowest"] as const

export type WalkTally = Record<(typeof sums)[number] | (typeof maxima)[number], number>

/** The counters of a campaign, with tables of its own. */
export const walkCounters = <const Tables extends Readonly<Record<string, readonly string[]>>>(tables: Tables) =>
  countersOf(sums, maxima, tables)

/**
 * An explored world, and the random choices that lead through it. `Constants` describes the ensemble of a run, and is stored as JSON. `Options` has
 * the options of the campaign.
 */
export type Walk<World, Event, Constants, Options extends RunOptions, Tally extends WalkTally> = {
  /** The name of the campaign, for commands that repeat a run. */
  readonly nameOf: (options: Options) => string
  /** Further options that a repeated run needs, as on the command line. */
  readonly argumentsOf?: (options: Options) => readonly string[]
  /** The folder of violating runs in properties/corpus. */
  readonly folder: string
  /** The guarantees that judge each step, for the report. */
  readonly guarantees?: readonly string[]

  /** The ensembles and schedules of the runs of a seed. An implementation must be open in this thread. */
  readonly scenarios: (options: Options, seed: number) => fc.Arbitrary<Scenario<World, Event, Constants>>
  /** The number of runs that a campaign takes from each seed, if it is not the usual one. */
  readonly runsOfSeed?: (options: Options) => number
  /** The state before the first event. An implementation must be open in this thread. */
  readonly beginning: (constants: Constants, tested: Tested) => World
  /** The choices without faults. */
  readonly faultFree: (first: World) => Draw<World, Event>
  /** Applies a possible event. An event that changes nothing returns the same state. */
  readonly step: (world: World, event: Event) => { readonly world: World; readonly action: string }

  /** Returns a function that starts a judge at the first state. With `only`, all other properties are ignored. So are the `accepted` ones, which must not hide another violation in the same step. */
  readonly judges: (
    first: World,
    only: string | undefined,
    accepted?: readonly string[],
  ) => (() => Judge<World>) | Promise<() => Judge<World>>
  /** Continues a run without faults, and returns the violated ones of the properties `liveness`. */
  readonly settle: (phase: FaultFreePhase<World, Event>) => readonly string[]
  readonly liveness: readonly string[]
  /** True if liveness is lost for good. The run then ends at this step, and is shrunk like a violation of safety. */
  readonly isDead?: (world: World) => boolean
  /** The steps within which this phase usually settles, if a stall takes far more. The engine stops there where it needs no verdict. */
  readonly usualSettlingSteps?: (first: World) => number

  /** Applies an event of a changed run. Returns undefined if it is impossible or changes nothing. */
  readonly take: (world: World, event: Event) => World | undefined
  /** The servers that an event concerns. */
  readonly placesOf: (event: Event) => readonly number[]
  /** The kind of an event, such as the arrival of a heartbeat. Shortening tries to omit all events of a kind at once. */
  readonly kindOf?: (event: Event) => string
  /** A variant of an event that makes later ones unnecessary, or else the event itself. */
  readonly simplified?: (event: Event) => Event
  /** Limit of the changed runs that are tried to shorten a run, if it is not the usual one. */
  readonly attemptsMax?: number
  /** The work of fast-check before that, if it is not the usual one. */
  readonly effort?: Effort

  /** Compares a run with the specification's Next. With `server`, only the steps of this server. */
  readonly compare: (first: World, events: readonly Event[], tested: Tested, server?: number) => Promise<Comparison<Event>>

  readonly counters: Counters<Tally>
  readonly count: (tally: Tally, step: Step<World, Event>) => void
  /** Adds the features of a step. */
  readonly observe: (features: RunFeatures, step: Step<World, Event>) => void
  /** The coverage points of a step, if they are not those that `count` counts. */
  readonly pointsIn?: (step: Step<World, Event>) => readonly string[]
  readonly lines: (steps: readonly Step<World, Event>[]) => readonly string[]
  readonly report: {
    /** Describes the ensemble of a run. */
    readonly about: (constants: Constants) => string
    /** The part of a property that is false after a step. Null if the specification does not define the property. */
    readonly causeOf?: (property: string, before: World, after: World) => Promise<Explained | null>
    /** The servers and the values that violate a property without a formula. `steps` is the whole run. */
    readonly violators?: (property: string, first: World, steps: readonly Step<World, Event>[]) => Promise<readonly string[]>
    /** True for a request of a client or an operator. Like a fault, it is never folded if shrinking has kept it. */
    readonly isCommand?: (event: Event) => boolean
    /** A part of the title of the section in spec/properties.md that explains the properties, because names occur in several. */
    readonly section?: string
    /** The decisive steps of a phase without faults that does not settle, numbered after `earlier`. Without it, the report only names the last steps. */
    readonly repetitions?: (steps: readonly Step<World, Event>[], earlier: number) => readonly string[]
    /** Runs the phase without faults like `settle`, and describes the goal that it misses. */
    readonly missedGoal?: (phase: FaultFreePhase<World, Event>) => string | undefined
    readonly view: (world: World) => View
    /** The steps that a diagram shows, if an event consists of several. */
    readonly moments?: (steps: readonly Step<World, Event>[]) => readonly Step<World, Event>[]
    /** The diagram, with a row for each of `moments`, if it is not that of the picture. */
    readonly story?: (first: World, steps: readonly Step<World, Event>[]) => Story
    readonly picture: (first: World, steps: readonly Step<World, Event>[]) => Pick<Picture, "lanes" | "initial" | "steps" | "messages">
    /** The trace of a run as text, for `--trace`. */
    readonly trace?: (first: World, events: readonly Event[], about: { readonly seed: string; readonly mutant?: string }) => string
    /** Further lines, and the tables with the counters. */
    readonly summary: (tally: Tally, options: Options) => Pick<Summary, "lines" | "tables">
  }
}

type Optional = "faultFree" | "settle" | "liveness" | "take" | "compare" | "observe" | "count"

/** Adds the defaults: a walk without liveness, specification, features and counters of its own, in which every event is always possible. */
export const defineWalk = <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Omit<Walk<World, Event, Constants, Options, Tally>, Optional> &
    Partial<Pick<Walk<World, Event, Constants, Options, Tally>, Optional>>,
): Walk<World, Event, Constants, Options, Tally> => ({
  faultFree: () => () => undefined,
  settle: () => [],
  liveness: [],
  take: (before, event) => {
    const { world } = walk.step(before, event)
    return world === before ? undefined : world
  },
  compare: () => Promise.resolve({ steps: 0 }),
  observe: () => undefined,
  count: () => undefined,
  ...walk,
})

export type Run<Event, Constants> = {
  readonly constants: Constants
  /** All events, up to the one that violates a property. */
  readonly events: readonly Event[]
  readonly violated: string | undefined
  /** The number of events before the last phase without faults. */
  readonly faulty: number
  /** The number of steps in the longest phase without faults that has settled. */
  readonly slowest: number
}

/** Runs the phase without faults. `take` returns the next state, or undefined to end the run. After `stepsMax` steps, it counts as stalled. */
export const runFaultFreePhase = <World, Event>(
  walk: Pick<Walk<World, Event, never, never, never>, "faultFree" | "settle">,
  first: World,
  random: Random,
  take: (world: World, event: Event) => World | undefined,
  stepsMax = Number.POSITIVE_INFINITY,
): { readonly violated: readonly string[]; readonly steps: number; readonly isSettled: boolean } => {
  const draw = walk.faultFree(first)
  let [isSettled, isOver] = [true, false]
  const phase = {
    world: first,
    steps: 0,
    take: (event: Event): boolean => {
      if (isOver || phase.steps >= stepsMax) return false
      const after = take(phase.world, event)
      phase.steps += 1
      phase.world = after ?? phase.world
      isOver = after === undefined
      return !isOver
    },
    until: (holds: (world: World) => boolean, most: number): boolean => {
      for (let left = most; !holds(phase.world); left--) {
        const event = left > 0 ? draw(random.fraction(), phase.world) : undefined
        if (event === undefined || !phase.take(event)) return (isSettled = false)
      }
      return true
    },
  }
  const violated = walk.settle(phase)
  return { violated, steps: phase.steps, isSettled: isSettled && violated.length === 0 }
}

/** Simulates a run, and checks every state. `watch` gets each step. */
export const runScenario = async <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  options: Options,
  { constants, phases, seed }: Scenario<World, Event, Constants>,
  watch?: (step: Step<World, Event>) => void,
): Promise<Run<Event, Constants>> => {
  const { only, subject } = options
  const random = new Random(seed)
  const first = walk.beginning(constants, options)
  let world = first
  const judge = (await walk.judges(world, only === anySafety ? undefined : only, options.acceptedNames))()
  const latest = new LatestSteps<Step<World, Event>>(subject !== undefined, walk.lines)
  const events: Event[] = []
  /** The event that is being applied. */
  let next: Event | undefined
  let violated: string | undefined
  const needsVerdict = only === undefined || walk.liveness.includes(only)
  let [faulty, slowest] = [0, 0]
  const take = (before: World, event: Event): World | undefined => {
    next = event
    const { world: after, action } = walk.step(before, event)
    next = undefined
    if (after === before) return before
    world = after
    events.push(event)
    const step = { before, event, action, after }
    latest.add(step)
    watch?.(step)
    violated = judge(after)
    if (violated === undefined && needsVerdict && walk.isDead?.(after) === true)
      [violated, faulty] = [only ?? walk.liveness[0], events.length]
    return violated === undefined ? after : undefined
  }
  const play = (): void => {
    for (const stretches of phases) {
      for (const stretch of stretches) {
        for (const event of eventsOf(stretch, () => world, constants)) if (take(world, event) === undefined) break
        if (violated !== undefined) break
      }
      faulty = events.length
      if (violated !== undefined) return
      const end = runFaultFreePhase(walk, world, random, take, needsVerdict ? undefined : walk.usualSettlingSteps?.(first))
      if (end.isSettled) slowest = Math.max(slowest, end.steps)
      violated ??= end.violated.find((name) => only === undefined || name === only)
      if (violated !== undefined) return
    }
  }
  try {
    latest.explaining(play)
  } catch (error) {
    if (!(error instanceof SubjectCrash) || next === undefined) throw error
    throw (await shortenedCrash(walk, first, [...events, next], options.shrinkSeconds)) ?? error
  }
  return { constants, events, violated, faulty, slowest }
}

/** The scenario of a seed, by default the first one. */
export const scenarioOf = <World, Event, Constants, Options extends RunOptions>(
  walk: Pick<Walk<World, Event, Constants, Options, never>, "scenarios">,
  options: Options,
  seed: number,
  path = "0",
): Scenario<World, Event, Constants> => fc.sample(walk.scenarios(options, seed), { seed, path, numRuns: 1, unbiased: true })[0]!

/** Simulates the first run of a seed, without shrinking it. */
export const runSeed = <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  options: Options,
  seed: number,
  watch?: (step: Step<World, Event>) => void,
): Promise<Run<Event, Constants>> => runScenario(walk, options, scenarioOf(walk, options, seed), watch)
