/**
 * The interface for the author of a campaign whose runs are plain data. It has no command line, threads or output: the engine searches, shrinks,
 * stores, replays and reports. docs/contributing.md has an example.
 */
import type * as fc from "fast-check"
import type { Run } from "../../../packages/viewer/run.ts"
import type { Report } from "../../../src/cli/report/layout.ts"
import type { Coverage, ExemptionName } from "../exemptions.ts"
import type { Feature } from "../features.ts"
import { type Options, readOwnOptions, type Values } from "../options.ts"
import { count } from "../report/table.ts"
import type { Violation } from "../violation.ts"
import type { Code } from "./code.ts"

/** A campaign needs these six fields. All of `Extras` are optional. */
export type Definition<Scenario, Own extends Options> = Partial<Extras<Scenario, Own>> & {
  readonly name: string
  /** The text of `--help`. */
  readonly about: string
  /** The coverage points that a search must reach to pass, with their meanings. */
  readonly expected: Readonly<Record<string, string>>
  /** Generates scenarios, which must survive JSON. With undefined, the campaign ends after its directed ones. */
  readonly scenarios: (options: Values<Own>, common: Common) => fc.Arbitrary<Scenario> | undefined
  /** Validates a scenario, which can come from a user's file. @throws UsageError if it is invalid */
  readonly read: (scenario: unknown) => Scenario
  /** The same scenario must have the same result. */
  readonly play: (scenario: Scenario, context: Context, options: Values<Own>) => Played | Promise<Played>
}

/** The result of one run. */
export type Played = {
  readonly violations: readonly Violation[]
  /** The coverage points that the run has reached, and how often. */
  readonly reached: Readonly<Record<string, number>>

  /** The features that the run has reached; by default, its coverage points. */
  readonly features?: ReadonlySet<Feature>
  /** The witness of its regression case; by default, all its coverage points. Null if the run must not be stored. */
  readonly witness?: readonly string[] | null | undefined
  /** Sums for the summary, such as `steps`. */
  readonly amounts?: Readonly<Record<string, number>>
  /** The counts of judged and exempt steps, if the run was in another thread. */
  readonly coverage?: Coverage
  /** Lines for the report, even if nothing is violated. */
  readonly notes?: readonly string[]
  /** Explains the run; by default, the report prints its scenario. `correct` is the code without the mutant, if there is one. */
  readonly explain?: (correct: Code | undefined) => Explanation | Promise<Explanation>
  /** Further fields of each violation in the JSON result. */
  readonly details?: object
  /** Further fields of the JSON result, if this is the violating or the replayed run. `replayed` is as `given` in `former`. */
  readonly json?: (replayed: string | object | undefined) => object
}

export type Context = {
  /** The code under test, for `threadsOf`. */
  readonly code: Code
  /** The value of `--property`. The engine drops all other violations, so `play` need not check them. */
  readonly only: string | undefined
  /** An exemption that does not apply. */
  readonly without: ExemptionName | undefined
}

export type Explanation = {
  /** The ensemble and its faults. */
  readonly lines: readonly string[]
  /** The violated property in one sentence, if spec/properties.md does not have it. */
  readonly sentence?: string | undefined
  /** Further lines about the values that violate the property. */
  readonly values?: readonly string[]
  /** The way to the violation. */
  readonly diagram?: Report["diagram"]
  readonly picture?: () => Pick<Run, "lanes" | "initial" | "steps" | "messages">
  /** Further fields of the JSON result. */
  readonly json?: object
}

/** The optional parts of a campaign. `defineCampaign` has their defaults. */
export type Extras<Scenario, Own extends Options> = {
  /** The required points, if the options change them. */
  readonly requiredWith: (options: Values<Own>) => readonly string[] | undefined
  /** Scenarios by name that run before the generated ones. A pass needs all of them. */
  readonly directed: (options: Values<Own>, common: Common) => Readonly<Record<string, Scenario>>
  readonly limits: Partial<Limits>

  /** The names for `--property` and `--mutant`. */
  readonly properties: readonly string[]
  readonly mutants: readonly string[]
  /** Further options. They replace those of the engine with the same names. */
  readonly options: Own
  /** Further text for `--help`. */
  readonly notes: string
  /** Handles options that replace the simulated search, and returns the exit code. Returns undefined if there are none. */
  readonly instead: (options: Values<Own>, common: CommandLine) => Promise<number> | undefined

  /** The folder of its regression cases in the corpus. */
  readonly folder: string
  /** The same scenario with another timing, for a regression case that misses its witness. */
  readonly reseeded: (scenario: Scenario, seed: number) => Scenario
  /** Reads the argument of `--replay`, or the content of its file, in the form of an earlier version. Returns undefined for any other. */
  readonly former: (given: string | object, options: Values<Own>) => Scenario | undefined

  /** The lines of the summary, and further fields of the JSON result. */
  readonly summary: (totals: Totals) => readonly string[]
  readonly json: (totals: Totals) => object
  /** Releases what the runs have shared. */
  readonly close: () => Promise<void>
}

/** The values of the engine's options without which some defaults cannot be chosen. */
export type Common = { readonly seed: number; readonly mutant: string | undefined }

/** `givenSeed` is undefined without `--seed`. */
export type CommandLine = Common & { readonly givenSeed: number | undefined; readonly seconds: number; readonly json: boolean }

/** The sums of all runs. `processorSeconds` is the time of all threads. */
export type Totals = {
  readonly runs: number
  readonly processorSeconds: number
  readonly amounts: Readonly<Record<string, number>>
  readonly reached: Readonly<Record<string, number>>
}

export type Limits = {
  /** The defaults of the options. Without `seed`, it is random. */
  readonly threads: number
  readonly seed: number | undefined
  /** The default seed with a mutant, if a fixed one always finds it. */
  readonly mutantSeed: number | undefined
  /** The number of generated scenarios that a pass needs. */
  readonly runsMin: number
  /** The number of runs for shrinking. It is no time, so that all machines get the same result. */
  readonly attempts: number
}

const usualLimits: Limits = {
  threads: 2,
  seed: undefined,
  mutantSeed: undefined,
  runsMin: 10,
  attempts: 200,
}

/** Adds the defaults, and hides the types of the scenarios and options, so that the engine can keep campaigns in one table. */
export const defineCampaign = <Scenario, Own extends Options = {}>(definition: Definition<Scenario, Own>): AnyCampaign => {
  const { name, about, notes, folder = name, expected, properties, mutants, options, limits, reseeded } = definition
  const { requiredWith, directed, instead, former, summary, json, close } = definition
  // Each scenario takes the way of a stored one, so that a file replays the run that the search has found.
  const typed = (scenario: unknown): Scenario => definition.read(JSON.parse(JSON.stringify(scenario)))
  return {
    name,
    about,
    notes,
    folder,
    expected,
    properties,
    mutants,
    options: options ?? {},
    limits: { ...usualLimits, ...limits },
    read: definition.read,
    reseeded: reseeded && ((scenario: unknown, seed: number) => reseeded(typed(scenario), seed)),
    summary: summary ?? (({ runs }) => [`${count(runs)} runs`]),
    json: json ?? (() => ({})),
    close: close ?? (async () => undefined),
    configured: (args, others) => {
      const own = readOwnOptions(args, options, others)
      return {
        values: own,
        required: () => requiredWith?.(own) ?? Object.keys(expected),
        scenarios: (common) => definition.scenarios(own, common),
        directed: (common) => directed?.(own, common) ?? {},
        former: (given) => former?.(given, own),
        instead: (common) => instead?.(own, common),
        play: async (scenario, context) => definition.play(typed(scenario), context, own),
      }
    },
  }
}

/** A campaign as the engine sees it. */
export type AnyCampaign = Pick<Extras<unknown, Options>, "folder" | "options" | "summary" | "json" | "close"> & {
  readonly name: string
  readonly about: string
  readonly notes: string | undefined
  readonly expected: Readonly<Record<string, string>>
  readonly properties: readonly string[] | undefined
  readonly mutants: readonly string[] | undefined
  readonly limits: Limits
  readonly read: (scenario: unknown) => unknown
  readonly reseeded: Extras<unknown, Options>["reseeded"] | undefined
  /** Reads the campaign's own options from a command line, which may also have the `others`. */
  readonly configured: (args: readonly string[], others: Options) => Configured
}

/** The parts of a campaign that depend on its own options. */
export type Configured = {
  readonly values: Readonly<Record<string, unknown>>
  /** The coverage points that the search must reach. @throws UsageError if the options exclude that */
  readonly required: () => readonly string[]
  readonly scenarios: (common: Common) => fc.Arbitrary<unknown> | undefined
  readonly directed: (common: Common) => Readonly<Record<string, unknown>>
  readonly former: (given: string | object) => unknown
  readonly instead: (common: CommandLine) => Promise<number> | undefined
  readonly play: (scenario: unknown, context: Context) => Promise<Played>
}

/** The coverage point of a campaign in which only some runs check the property of `--property`. */
export const checkPointOf = (only: string): string => `runs that check ${only}`
