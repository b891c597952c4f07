/** The mutants of a protocol with their stored results: models, explorations and campaigns. */
import { readFileSync } from "node:fs"
import type { MutantRecords } from "../../engine/walk/mutants.ts"
import type { Found, SearchCallbacks } from "../../engine/explorer/search.ts"
import { readResults, type Results } from "../../engine/mutants/results.ts"

export type Killed<Event = unknown> = {
  readonly properties: readonly string[]
  readonly bound: string
  /** The number of steps of the shortest counterexample. */
  readonly steps: number
  /** The number of distinct states until the violation, and the time in seconds. */
  readonly distinct: number
  readonly seconds?: number
  readonly trace: readonly { readonly event: Event; readonly action: string }[]
  /** The first step that the specification does not allow, counted from 1; null if all are allowed. */
  readonly rejected: { readonly step: number; readonly action: string } | null
}

/** The result for a mutant that violates no property within its bound, as only controls may do. */
type Survived = { readonly bound: string; readonly distinct: number; readonly diameter: number; readonly seconds?: number }

export type MutantResult<Event = unknown> = { readonly killed: Killed<Event> } | { readonly survived: Survived }

/** Thrown if a limit is reached before the result for a mutant is known. */
export class Undecided extends Error {}

/** The result of an exploration. `replay` repeats the path to a violation. @throws Undecided if a limit was reached */
export const resultIn = async <Event>(
  { outcome, distinct, diameter, seconds }: Found,
  bound: string,
  replay: (path: readonly number[]) => Promise<Pick<Killed<Event>, "trace" | "rejected">>,
): Promise<MutantResult<Event>> => {
  const rounded = Math.round(seconds * 10) / 10
  if (outcome._tag === "Limit") throw new Undecided(`not decided: the bound ${bound} has more than ${distinct} states`)
  if (outcome._tag === "Holds") return { survived: { bound, distinct, diameter, seconds: rounded } }
  const { trace, rejected } = await replay(outcome.path)
  return { killed: { properties: outcome.properties, bound, steps: trace.length, distinct, seconds: rounded, trace, rejected } }
}

/** The fields of a model in the manifest that the table needs. */
export type Model = {
  readonly module: string
  readonly model: string
  readonly mutant: string | null
  readonly expected: { readonly verdict: string; readonly property: string | null; readonly diameter: number | null }
}

export type MutatedProtocol<Name extends string, Event = unknown> = {
  readonly names: readonly Name[]
  readonly mutantNamed: (name: Name) => {
    readonly issues: readonly number[]
    readonly description: string
    /** The property that the mutant violates; undefined for a control. */
    readonly breaks?: string | undefined
  }
  /** The models of a mutant that the table names. */
  readonly modelsOf: (name: Name, models: readonly Model[]) => readonly Model[]
  /** Explores a mutant within its bound. @throws Undecided if a limit is reached */
  readonly resultOf: (name: Name, callbacks: SearchCallbacks) => Promise<MutantResult<Event>>
  /** The files with the results of explorations and campaigns, in properties/corpus/mutants. */
  readonly explorations: string
  readonly campaigns: string
  /** The changed part of the protocol, as the title of a list. */
  readonly about: string
}

/** All stored results of a protocol's mutants. */
export type Stored<Name extends string, Event = unknown> = {
  readonly models: readonly Model[]
  readonly exploration: Results<MutantResult<Event>, Name>
  readonly campaign: MutantRecords<Name>
}

const manifest = new URL("../../../spec/manifest.json", import.meta.url)

/** Reads the stored results. Those of explorations and campaigns may be missing. */
export const stored = <Name extends string, Event>({ explorations, campaigns }: MutatedProtocol<Name, Event>): Stored<Name, Event> => ({
  models: (JSON.parse(readFileSync(manifest, "utf8")) as { readonly models: readonly Model[] }).models,
  exploration: readResults(explorations),
  campaign: readResults(campaigns),
})
