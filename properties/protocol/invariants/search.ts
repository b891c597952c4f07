/** Checks the properties of properties/invariants.ts, counts their runs, and shortens their violations. */
import { countersOf } from "../../campaign/counters.ts"
import { type Batch, type Counterexample, falsify } from "../../campaign/falsify.ts"
import { played, shorten } from "../../campaign/shrinking.ts"
import { type Finding as WalkFinding, findingsOf } from "../../campaign/walk/finding.ts"
import { stepsFrom } from "../../campaign/walk/walk.ts"
import { type InvariantName, invariants } from "../../invariants.ts"
import { type Operation, operationText } from "../../store/disk/script.ts"
import type { Bound } from "../machine/bounds.ts"
import { machineWalk } from "../machine/campaign/walk.ts"
import type { Event } from "../machine/events.ts"
import { partOf } from "../machine/world.ts"
import { type EnsembleRun, ensembleWith, formulaIn } from "./ensemble.ts"
import { type DiskPlan, operationsOf, storageWith } from "./storage.ts"

export const invariantNames = Object.keys(invariants) as readonly InvariantName[]

const ghostsOf = ({ first, steps }: EnsembleRun) => partOf(steps.at(-1)?.after ?? first, first.stage.layout.ghosts)

const has = (tag: Event["_tag"]) => (run: EnsembleRun) => run.events.some(({ _tag }) => _tag === tag)

/** Situations without which the properties would show little, by the runs of ensembles that have them. */
const ofEnsembles: Readonly<Record<string, (run: EnsembleRun) => boolean>> = {
  "one server": ({ first }) => first.stage.count === 1,
  "seven servers": ({ first }) => first.stage.count === 7,
  observers: ({ constants }) => constants.observers > 0,
  weights: ({ constants }) => constants.weighting !== "even",
  crash: has("Crash"),
  "power loss": has("PowerLoss"),
  partition: has("Cut"),
  "several leaders": (run) => new Set(ghostsOf(run).initial.map(({ leader }) => leader)).size > 1,
  "commits in several epochs": (run) => new Set(ghostsOf(run).committed.map(({ zxid }) => zxid.epoch)).size > 2,
}

/** The same for the operations of the storage. */
const ofStorage: Readonly<Record<string, Operation["_tag"]>> = {
  "own snapshot": "Begin",
  "received snapshot": "Install",
  truncation: "Truncate",
  purge: "Purge",
}

export const counters = countersOf(["runs", "steps", "images", "cpuMs"], [], {
  properties: invariantNames,
  sometimes: [...Object.keys(ofEnsembles), ...Object.keys(ofStorage)],
})

export type Tally = ReturnType<typeof counters.empty>

/** A violation of `invariant`. For recovery, `property` can be a formula that belongs to it, and `disk` describes the operations and the crash. */
export type Finding = WalkFinding<Event, Bound> & {
  readonly invariant: InvariantName
  readonly disk?: readonly string[]
}

/** The storage needs about a hundred times as long as the ensemble, so its runs get fewer attempts to shorten them. */
const storageEffort = { others: 3, attempts: 8 }

/** Limit of the different lists of operations that the last pass tries. Most omitted events do not change the list. */
const storageTrialsMax = 30

/** Prepares the properties for the correct code, or for a mutant: one of the storage for recovery, and otherwise one of the state machine. */
export const openInvariants = (mutant: string | undefined, tallyOf: () => Tally) => {
  /** The property whose runs count; undefined while a run is shortened. */
  let counted: InvariantName | undefined
  const countRun = (run: EnsembleRun): void => {
    if (counted === undefined) return
    const tally = tallyOf()
    tally.runs += 1
    tally.properties[counted] += 1
    tally.steps += run.events.length
    for (const [name, isIn] of Object.entries(ofEnsembles)) if (isIn(run)) tally.sometimes[name]! += 1
  }
  let storageMs = 0
  const storage = storageWith(mutant, (operations, images) => {
    const tally = tallyOf()
    tally.cpuMs += storage.processorMs() - storageMs
    storageMs = storage.processorMs()
    if (counted === undefined) return
    tally.images += images
    for (const [name, tag] of Object.entries(ofStorage)) if (operations.some(({ _tag }) => _tag === tag)) tally.sometimes[name]! += 1
  })

  /** Omits events as long as the formula is violated. */
  const shortenedByFormula = (found: Counterexample<EnsembleRun>) => {
    const judges = async () => {
      const holds = await formulaIn(found.run.first, found.property)
      return () => (world: Parameters<typeof holds>[0]) => (holds(world) ? undefined : found.property)
    }
    return findingsOf({ ...machineWalk, judges }).findingOf(found, { mutant })
  }

  /** Omits snapshots and events as long as a recovery violates the property. */
  const shortenedByStorage = async ({ run, ...found }: Counterexample<EnsembleRun & { readonly plan: DiskPlan }>) => {
    const { first, plan } = run
    const lists = new Set<string>()
    const tried = async (some: readonly Event[], maintenance: DiskPlan["maintenance"]) => {
      const { events } = played(machineWalk.take, first, some)
      const operations = operationsOf({ first, steps: stepsFrom(machineWalk.step, first, events) }, { ...plan, maintenance })
      const list = JSON.stringify(operations)
      if (lists.size === storageTrialsMax && !lists.has(list)) return undefined
      lists.add(list)
      const failure = await storage.crashEverywhere(operations, plan.seed)
      return failure?.property === found.property ? { events, operations, failure } : undefined
    }
    const maintenance = (await tried(run.events, [])) === undefined ? plan.maintenance : []
    const extent = { serversOf: machineWalk.placesOf, attemptsMax: 300 }
    const events = await shorten(run.events, async (some) => (await tried(some, maintenance))?.events, extent)
    const { operations, failure } = (await tried(events, maintenance))!
    const lines = [`operations of the storage: ${operations.map(operationText).join(", ")}`, ...failure.lines]
    return { ...found, mutant, constants: run.constants, found: run.events.length, events, disk: lines }
  }

  return {
    /** Lets fast-check play these runs. Returns the first violation. */
    check: async (invariant: InvariantName, given: Batch): Promise<Finding | undefined> => {
      counted = invariant
      const onViolation = (property: string, seed: number): void => {
        counted = undefined
        given.onViolation?.(property, seed)
      }
      const batch = { ...given, onViolation }
      if (invariant === "RecoveryIsPrefix") {
        const property = invariants[invariant](ensembleWith(undefined, countRun), storage)
        const found = await falsify<Parameters<typeof property.run>[0], Parameters<typeof shortenedByStorage>[0]["run"]>(
          () => property,
          batch,
          () => storageEffort,
        )
        return found && { ...(await shortenedByStorage(found)), invariant }
      }
      const property = invariants[invariant](ensembleWith(mutant, countRun))
      const found = await falsify<Parameters<typeof property.run>[0], EnsembleRun>(() => property, batch)
      return found && { ...(await shortenedByFormula(found)), invariant }
    },
    close: storage.close,
  }
}
