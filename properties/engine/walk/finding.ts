/** The violating runs of random walks: shortened, stored, and repeated. */
import { Random } from "../../../src/base/random.ts"
import { anySafety, notNext, shortenedDifference } from "../conformance.ts"
import { mustBeEqual } from "./results.ts"
import { fileOfRun, keepLongRun, keepRun, type Kept, readFindings } from "../corpus.ts"
import type { Counterexample } from "../falsify.ts"
import type { Tested } from "../replay.ts"
import { type Attempt, played, shorten, shortenByEstimate, type Timekeeper } from "../shrinking.ts"
import { explanationOf } from "./explanation.ts"
import { type Run, runFaultFreePhase, type RunOptions, type Step, stepsFrom, type Walk, type WalkTally } from "./walk.ts"

/** A violating run as data, with everything that is necessary to repeat it. */
export type Finding<Event, Constants> = {
  readonly property: string
  readonly mutant: string | undefined
  /** The file of the tested implementation; undefined for the protocol and its mutants. */
  readonly subject?: string | undefined
  /** The values for `--replay` and `--path`. Runs that earlier versions have stored have no path. */
  readonly seed: number
  readonly path?: string
  readonly constants: Constants
  /** Usually none of the events can be omitted. */
  readonly events: readonly Event[]
  /** The number of events that fast-check has left. */
  readonly found: number
  /** If the specification does not allow the last step: its name, and the difference as text. */
  readonly action?: string
  readonly difference?: readonly string[]
  /** For a stored run without a mutant: the coverage points that it must still reach. Otherwise it could pass without testing anything. */
  readonly reaches?: readonly string[]
}

/** The phase without faults gives the same result for the same events. */
const phaseSeed = 1

const firstStepsMax = 20

/** The functions for the violating runs of a walk. */
export const findingsOf = <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
) => {
  type Found = Finding<Event, Constants>
  const { take, placesOf, kindOf, simplified, compare, liveness, folder } = walk

  const extent = { serversOf: placesOf, kindOf, simplified, attemptsMax: walk.attemptsMax ?? 40_000, pairsLengthMax: 90 }

  const beginningOf = ({ constants, ...tested }: Pick<Found, "constants"> & Tested): World => walk.beginning(constants, tested)

  /** Returns a function that tries events. If they violate the property, it returns the possible ones, and otherwise undefined. */
  const attemptFor = async (first: World, property: string, stepsMax?: number): Promise<Attempt<Event>> => {
    if (liveness.includes(property))
      return (events) => {
        const run = played(take, first, events)
        const end = runFaultFreePhase(walk, run.world, new Random(phaseSeed), (world, event) => walk.step(world, event).world, stepsMax)
        return end.violated.includes(property) ? run.events : undefined
      }
    const judges = await walk.judges(first, property)
    return (events) => {
      const judge = judges()
      const run = played(take, first, events, (_, world) => judge(world) === property)
      return run.hasFailed ? run.events : undefined
    }
  }

  /** Shortens a run up to its first step that the specification does not allow, and explains this step. Returns undefined if it allows all steps. */
  const shortenedRejection = async ({ events, ...about }: Pick<Found, "constants" | "events"> & Tested, timekeeper?: Timekeeper) => {
    const first = beginningOf(about)
    const { rejected } = await compare(first, events, about)
    const rejectionIn = async (some: readonly Event[]) =>
      (await compare(first, played(take, first, some).events, about, rejected?.server)).rejected
    if (rejected === undefined) return undefined
    const found = await shortenedDifference(rejected.events, rejectionIn, placesOf, timekeeper)
    return found && { ...found, action: rejected.action }
  }

  /** The steps of the phase without faults that follows a state, and the goal that it misses. */
  const faultFreeAfter = (start: World, stepsMax?: number) => {
    const { missedGoal } = walk.report
    const steps: Step<World, Event>[] = []
    let goal: string | undefined
    const settle: typeof walk.settle = (phase) => {
      if (missedGoal === undefined) return walk.settle(phase)
      goal = missedGoal(phase)
      return []
    }
    const record = (before: World, event: Event): World => {
      const { world: after, action } = walk.step(before, event)
      if (after !== before) steps.push({ before, event, action, after })
      return after
    }
    runFaultFreePhase({ ...walk, settle }, start, new Random(phaseSeed), record, stepsMax)
    return { steps, goal }
  }

  /** The first steps without faults, for a run that needs no other events to violate a liveness property. */
  const firstSteps = (first: World): readonly Event[] => faultFreeAfter(first, firstStepsMax).steps.map(({ event }) => event)

  /** Shortens a violating run. A phase without faults is not stored, because `attemptFor` repeats it. */
  const shortened = async (
    property: string,
    { constants, events, faulty }: Run<Event, Constants>,
    tested: Tested,
    timekeeper?: Timekeeper,
  ) => {
    const first = beginningOf({ constants, ...tested })
    const attempt = await attemptFor(first, property)
    if (!liveness.includes(property)) return { constants, events: await shorten(events, attempt, { ...extent, timekeeper }) }
    const dies: Attempt<Event> = (some) => {
      const run = played(take, first, some, (_, world) => walk.isDead?.(world) === true)
      return run.hasFailed ? run.events : undefined
    }
    if (faulty === events.length && (await dies(events)) !== undefined)
      return { constants, events: await shorten(events, dies, { ...extent, timekeeper }) }
    // Each attempt can take many steps, so the shortest run is tried first.
    const stepsMax = walk.usualSettlingSteps?.(first)
    // The stall can depend on the order of the steps without faults. They then belong to the run.
    const faults = (await attempt(events.slice(0, faulty))) === undefined ? events : events.slice(0, faulty)
    const shorter =
      (await attempt([])) ??
      (await (stepsMax === undefined
        ? shorten(faults, attempt, { kindOf, timekeeper })
        : shortenByEstimate(faults, await attemptFor(first, property, stepsMax), attempt, {
            serversOf: placesOf,
            kindOf,
            simplified,
            timekeeper,
          })))
    return { constants, events: shorter.length === 0 ? firstSteps(first) : shorter }
  }

  /**
   * Shortens the run that fast-check has shrunk. Without one choice of a schedule, the later ones mean other events, so fast-check stops long before
   * the shortest run. This pass omits the events themselves.
   */
  const findingOf = async (
    { property, seed, path, run }: Counterexample<Run<Event, Constants>>,
    tested: Tested,
    timekeeper?: Timekeeper,
  ): Promise<Found> => {
    const about = { property, ...tested, seed, path, constants: run.constants, found: run.events.length }
    if (property === notNext)
      return { ...about, events: run.events, ...(await shortenedRejection({ ...about, events: run.events }, timekeeper)) }
    return { ...about, ...(await shortened(property, run, tested, timekeeper)) }
  }

  /** True if a stored run still violates its property. Returns false for `Next`. */
  const violatesAgain = async (finding: Found): Promise<boolean> =>
    finding.property !== notNext && (await (await attemptFor(beginningOf(finding), finding.property))(finding.events)) !== undefined

  /** The first violation of any safety property in a stored run, apart from the `accepted` ones. */
  const anyViolation = async (finding: Found, accepted: readonly string[] | undefined): Promise<Found | undefined> => {
    const first = beginningOf(finding)
    const judge = (await walk.judges(first, undefined, accepted))()
    let property: string | undefined
    const { events } = played(take, first, finding.events, (_, world) => (property = judge(world)) !== undefined)
    return property === undefined ? undefined : { ...finding, property, events }
  }

  /** Repeats a stored run. Returns undefined if it violates neither its property, nor one that the options select, nor another one. */
  const repeated = async (finding: Found, timekeeper?: Timekeeper, options?: RunOptions): Promise<Found | undefined> => {
    const { only, equalSteps, acceptedNames } = options ?? {}
    const violating = async (property: string): Promise<Found | undefined> => {
      const run = { ...finding, property }
      if (property !== notNext) return (await violatesAgain(run)) ? run : undefined
      const rejection = await shortenedRejection(run, timekeeper)
      return rejection && { ...run, ...rejection }
    }
    if (only !== undefined && only !== anySafety) return violating(only)
    const found = (await violating(finding.property)) ?? (await anyViolation(finding, acceptedNames))
    if (found !== undefined || equalSteps !== true) return found
    const different = await violating(notNext)
    return different !== undefined && mustBeEqual(options!, different.action!) ? different : undefined
  }

  /** The actions, faults and coverage points of a run, as the report counts them. */
  const pointsOf = (finding: Found): readonly string[] => {
    const tally = walk.counters.empty()
    const first = beginningOf(finding)
    const steps = stepsFrom(walk.step, first, played(take, first, finding.events).events)
    for (const step of steps) walk.count(tally, step)
    const counted = Object.values<unknown>(tally).flatMap((table) =>
      typeof table === "object" && table !== null ? Object.entries(table).flatMap(([name, times]) => (times > 0 ? name : [])) : [],
    )
    return [...new Set(walk.pointsIn === undefined ? counted : steps.flatMap(walk.pointsIn))]
  }

  /** The number of events of a stored run that are still possible, and the parts of its witness that it misses. */
  const extentOf = (stored: Found & { readonly reaches?: readonly string[] }) => {
    const steps = played(take, beginningOf(stored), stored.events).events.length
    const { reaches = [] } = stored
    const reached = reaches.length === 0 ? [] : pointsOf(stored)
    return { steps, missing: steps === 0 ? ["an event of the run"] : reaches.filter((point) => !reached.includes(point)) }
  }

  const fileOf = (finding: Found): string => fileOfRun(finding, [finding.constants])

  /** Adds a run to the corpus. Steps of a mutant that the specification does not allow are not added, because `violatesAgain` cannot repeat them. */
  const keep = (finding: Found): string | undefined =>
    finding.mutant !== undefined && finding.property === notNext
      ? undefined
      : keepRun(`${folder}/${fileOf(finding)}`, {
          ...finding,
          ...((finding.mutant ?? finding.subject) === undefined && { reaches: pointsOf(finding) }),
        })

  const keepLong = (finding: Found): string => keepLongRun(`${folder}/${fileOf(finding)}`, finding)

  const readCorpus = (): readonly Kept<Found>[] => readFindings(folder)

  /** The steps of a violating run. The violation of a liveness property shows only after the phase without faults, which is not stored. */
  const runOf = (finding: Found) => {
    const first = beginningOf(finding)
    const steps = stepsFrom(walk.step, first, finding.events)
    const last = steps.at(-1)?.after ?? first
    const { steps: faultFree = [], goal } = liveness.includes(finding.property) ? faultFreeAfter(last) : {}
    const correct = finding.mutant === undefined ? undefined : beginningOf({ ...finding, mutant: undefined })
    return { first, steps, faultFree, goal, correct }
  }

  /** Explains the way to a violation, for pages and `--json`. */
  const explain = (finding: Found, { steps, faultFree, goal, correct } = runOf(finding)): readonly string[] => {
    return [
      ...(goal === undefined ? [] : [`missed goal: ${goal}`]),
      ...explanationOf(
        { steps, faultFree, correct, repetitions: walk.report.repetitions?.(faultFree, steps.length) },
        walk.report.view,
        take,
      ),
    ]
  }

  return { beginningOf, runOf, explain, findingOf, violatesAgain, repeated, pointsOf, extentOf, fileOf, keep, keepLong, readCorpus }
}
