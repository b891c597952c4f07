/** Checks the properties of properties/invariants.ts, counts their runs, and shortens their violations. */
import type * as fc from "fast-check"
import { notNext } from "../../engine/conformance.ts"
import { countersOf } from "../../engine/counters.ts"
import { type Batch, type Counterexample, falsify, type Origin } from "../../engine/falsify.ts"
import { countFeatures } from "../../engine/features.ts"
import { replayCommandOf } from "../../engine/replay.ts"
import { runSeedOf } from "../../engine/run-seed.ts"
import type { Share } from "../../engine/search.ts"
import { played, shorten } from "../../engine/shrinking.ts"
import { type Finding as WalkFinding, findingsOf } from "../../engine/walk/finding.ts"
import { type RunOptions, type Step, stepsFrom, type Walk, type WalkTally } from "../../engine/walk/walk.ts"
import { countJudged } from "../../engine/exemptions.ts"
import { type InvariantName, invariants } from "../../invariants.ts"
import { operationText } from "../../worlds/disk/script.ts"
import type { Bound } from "../../worlds/machine/bounds.ts"
import type { Event as UntimedEvent } from "../../worlds/machine/events.ts"
import { machineWalk } from "../machine/walk.ts"
import type { World } from "../../worlds/machine/world.ts"
import { loadContract } from "../../worlds/timed/contract.ts"
import { momentJudge, propertyNames } from "./timed/judge.ts"
import { endingAtViolation, timedWalk } from "./timed/walk.ts"
import type { Event as TimedEvent } from "../../worlds/timed/events.ts"
import type { Constants } from "../../worlds/timed/world.ts"
import { type AnyRun, type AnyScenario, type EnsembleRun, ensembleWith, hasClock, momentsTo, type RunOf } from "./ensemble.ts"
import { riskNames, risksIn } from "./risks.ts"
import { type SiblingFinding, siblingNames, siblings } from "./siblings.ts"
import { ofEnsembles, ofLongRuns, ofStorage } from "./coverage-points.ts"
import { type DiskPlan, operationsOf, storageWith } from "./storage.ts"

export const invariantNames = Object.keys(invariants) as readonly InvariantName[]

const recovery = "RecoveryIsPrefix"

/** The coverage points that the runs of these properties must reach. */
export const pointsOf = (names: readonly InvariantName[]): readonly string[] =>
  Object.keys({ ...ofEnsembles, ...(names.some((name) => name !== recovery) && ofLongRuns), ...(names.includes(recovery) && ofStorage) })

export const counters = countersOf(["runs", "steps", "actions", "validatedSteps", "images", "cpuMs"], [], {
  properties: invariantNames,
  siblings: siblingNames,
  judged: riskNames,
  points: pointsOf(invariantNames),
})

export type Tally = ReturnType<typeof counters.empty>

type TimedFinding = WalkFinding<TimedEvent, Constants>
type RunFinding = TimedFinding | WalkFinding<UntimedEvent, Bound>

/**
 * A violation in a run of `invariant`. `property` can be a supporting one. For recovery, it can be a formula that belongs
 * to it, and `disk` describes the operations and the crash.
 */
export type Finding = RunFinding & {
  /** Undefined for a stored run of another campaign. */
  readonly invariant: InvariantName | undefined
  readonly disk?: readonly string[]
}

/** The storage needs about a hundred times as long as the ensemble, so its runs get fewer attempts to shorten them. */
const storageEffort = { others: 3, attempts: 8 }
const ensembleEffort = { others: 30, attempts: 60 }

/** Limit of the different lists of operations that the last pass tries. Most omitted events do not change the list. */
const storageTrialsMax = 30

/** Gives a violating run the reason that the judge has for today's code. A stored run has that of the code that it was found with. */
export const withPresentReason = async (finding: TimedFinding): Promise<TimedFinding> => {
  if (!propertyNames.includes(finding.property)) return finding
  const { judge, course } = momentJudge(await loadContract(), findingsOf(timedWalk).beginningOf(finding), finding.property)
  const { difference: _, ...ended } = endingAtViolation(finding, judge)
  return course.remark === undefined ? ended : { ...ended, difference: course.remark.split("\n") }
}

/** Omits events as long as the property is violated. */
const shortenedByEnsemble = async ({ run, ...found }: Counterexample<EnsembleRun>, mutant: string | undefined): Promise<RunFinding> =>
  hasClock(run)
    ? withPresentReason(await findingsOf(timedWalk).findingOf({ ...found, run }, { mutant }))
    : findingsOf(machineWalk).findingOf({ ...found, run }, { mutant })

/** The tested code: the correct one, or a mutant. With `only`, the supporting invariants are not judged, so that a run gets as far as this guarantee. */
export type Tested = { readonly mutant: string | undefined; readonly only: string | undefined }

/** The command that repeats a run of `invariant`. */
export const commandOf = (invariant: InvariantName | undefined, origin: Origin, tested: Tested): string =>
  `${replayCommandOf("invariants", origin, tested, tested.only)}${tested.only === undefined ? ` --of ${invariant}` : ""}`

/** Prepares the properties. The mutant is one of the storage for recovery, and otherwise one of the state machine. */
export const openInvariants = ({ mutant, only }: Tested, tallyOf: () => Tally) => {
  /** The property whose runs count; undefined while a run is shortened. */
  let counted: InvariantName | undefined
  const countRun = (run: AnyRun, validated: number): void => {
    if (counted === undefined) return
    const tally = tallyOf()
    tally.runs += 1
    countFeatures(run.features)
    tally.properties[counted] += 1
    tally.steps += run.steps.length
    if (counted !== recovery || (only ?? mutant) === undefined) {
      const risks = risksIn(run.steps)
      for (const name of riskNames) tally.judged[name] += risks[name]
    }
    tally.actions += run.actions
    tally.validatedSteps += validated
    for (const [name, isIn] of Object.entries({ ...ofEnsembles, ...ofLongRuns })) if (isIn(run)) tally.points[name]! += 1
  }
  let storageMs = 0
  const unseen = new Set(Object.values(ofStorage))
  const storage = storageWith(mutant, (operations, images) => {
    const tally = tallyOf()
    tally.cpuMs += storage.processorMs() - storageMs
    storageMs = storage.processorMs()
    if (counted === undefined) return
    tally.images += images
    countJudged(recovery, images)
    for (const { _tag } of operations) unseen.delete(_tag)
    for (const [name, tag] of Object.entries(ofStorage)) if (operations.some(({ _tag }) => _tag === tag)) tally.points[name]! += 1
  })

  /** Omits snapshots and events as long as a recovery violates the property. */
  const shortenedByStorage = async <State extends World, Event, Given, Counts extends WalkTally>(
    walk: Walk<State, Event, Given, RunOptions, Counts>,
    { run, ...found }: Counterexample<RunOf<State, Event, Given>>,
    plan: DiskPlan,
  ) => {
    const { first } = run
    const lists = new Set<string>()
    const tried = async (some: readonly Event[], maintenance: DiskPlan["maintenance"]) => {
      const { events } = played(walk.take, first, some)
      const steps = stepsFrom(walk.step, first, events).flatMap<Step<World, unknown>>((step) => momentsTo(step.after) ?? step)
      const operations = operationsOf({ first, steps }, { ...plan, maintenance })
      const list = JSON.stringify(operations)
      if (lists.size === storageTrialsMax && !lists.has(list)) return undefined
      lists.add(list)
      const failure = await storage.crashEverywhere(operations, plan.seed)
      return failure?.property === found.property ? { events, operations, failure } : undefined
    }
    const maintenance = (await tried(run.events, [])) === undefined ? plan.maintenance : []
    const extent = { serversOf: walk.placesOf, attemptsMax: 300 }
    const events = await shorten(run.events, async (some) => (await tried(some, maintenance))?.events, extent)
    const { operations, failure } = (await tried(events, maintenance))!
    const lines = [`operations of the storage: ${operations.map(operationText).join(", ")}`, ...failure.lines]
    return { ...found, mutant, constants: run.constants, found: run.events.length, events, disk: lines }
  }

  return {
    /** Lets fast-check play these runs. Returns the first violation. */
    check: async (invariant: InvariantName, given: Batch): Promise<Finding | undefined> => {
      counted = invariant
      const onViolation = (property: string, origin: Origin): void => {
        counted = undefined
        given.onViolation?.(property, origin)
      }
      const isRecovery = invariant === recovery
      // A mutant of the storage leaves nothing to check in the ensemble.
      const judged = isRecovery && (mutant ?? only) !== undefined ? "none" : only
      const ensemble = ensembleWith({ mutant: isRecovery ? undefined : mutant, only: judged }, countRun)
      const property = invariants[invariant](ensemble, storage) as fc.IAsyncProperty<[AnyScenario]>
      const effortFor = (name: string) => (isRecovery ? storageEffort : name === notNext ? { others: 0, attempts: 0 } : ensembleEffort)
      const found = await falsify<[AnyScenario], EnsembleRun & { readonly plan?: DiskPlan }>(
        () => property,
        { ...given, onViolation },
        effortFor,
      )
      if (found === undefined) return undefined
      const { run } = found
      if (run.plan === undefined) return { ...(await shortenedByEnsemble(found, mutant)), invariant }
      const shortened = hasClock(run)
        ? shortenedByStorage(timedWalk, { ...found, run }, run.plan)
        : shortenedByStorage(machineWalk, { ...found, run }, run.plan)
      return { ...(await shortened), invariant }
    },
    /** True until the storage has had each kind of operation that a verdict needs. */
    lacksOperations: (): boolean => unseen.size > 0,
    close: storage.close,
  }
}

/** The runs that a property takes from a seed. Those of recovery take longest. */
export const runsOfSeed: Readonly<Record<InvariantName, number>> = {
  OneLeaderPerEpoch: 16,
  PrefixAgreement: 16,
  Progress: 94,
  RecoveryIsPrefix: 3,
}

/** The further runs of recovery in a turn, while an operation is missing. They cost less than a wait for the next turn. */
const furtherRunsMax = 6

/** Plays one turn of the short runs. Their seeds follow each other, because `machine` chooses the kind of its runs by the seed. */
const searchSiblings = async (
  batch: Omit<Batch, "runs">,
  { tally: tallyOf, violated }: Pick<Share<unknown, Tally>, "tally" | "violated">,
): Promise<SiblingFinding | undefined> => {
  for (const sibling of siblingNames) {
    const { seeds, runs, play, commandOf: againOf } = siblings[sibling]
    const onViolation: Batch["onViolation"] = (property, origin) => violated(property, againOf(origin))
    for (let at = 0; at < seeds; at++) {
      const { finding, tally: own } = await play({ ...batch, seed: batch.seed + at, runs, onViolation })
      const tally = tallyOf()
      for (const name of ["runs", "steps", "validatedSteps"] as const) tally[name] += own[name]
      tally.actions += own.steps
      tally.siblings[sibling] += own.runs
      if (finding !== undefined) return { ...finding, sibling }
    }
  }
  return undefined
}

/** True if a search also has the short runs. Their campaigns have properties and mutants of their own. */
export const hasSiblings = ({ mutant, only }: Tested): boolean => mutant === undefined && only === undefined

/** Checks the properties `names` and the short runs in turns, until the time is over or a property is violated. */
export const searchInvariants = async ({
  options,
  numbers,
  tally,
  isOver,
  violated,
}: Share<Tested & { readonly seed: number; readonly names: readonly InvariantName[] }, Tally>): Promise<
  Finding | SiblingFinding | undefined
> => {
  const { check, lacksOperations, close } = openInvariants(options, tally)
  const batchOf = (index: number) => ({ seed: runSeedOf(options.seed, index), isOver })
  try {
    for (const number of numbers) {
      const first = number * options.names.length
      for (const [at, name] of options.names.entries()) {
        const onViolation: Batch["onViolation"] = (property, origin) => violated(property, commandOf(name, origin, options))
        const batch = { ...batchOf(first + at), onViolation }
        let finding = await check(name, { ...batch, runs: runsOfSeed[name] })
        const further = name === recovery ? furtherRunsMax : 0
        for (let more = 1; more <= further && finding === undefined && lacksOperations(); more++)
          finding = await check(name, { ...batch, seed: batch.seed + more, runs: 1 })
        if (finding !== undefined) return finding
      }
      const finding = hasSiblings(options) ? await searchSiblings(batchOf(first), { tally, violated }) : undefined
      if (finding !== undefined) return finding
    }
    return undefined
  } finally {
    await close()
  }
}
