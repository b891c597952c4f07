/** The commands that run every mutant, a copy of the protocol with one injected bug, until it violates its property. */
import { type Results, runMutants, type Searched } from "../mutants/results.ts"
import { type Command, flag, integer, oneOf, runCommand } from "../options.ts"
import { anySafety } from "../conformance.ts"
import { findingsOf } from "./finding.ts"
import { searchRuns } from "./play.ts"
import type { RunOptions, Walk, WalkTally } from "./walk.ts"

/** The number of runs and steps until the violation. `seconds` is their CPU time, and `seed` is the seed of the campaign. */
type Effort = { readonly seed: number; readonly runs: number; readonly steps: number; readonly seconds: number }

/** The stored result of a mutant. Only controls, which are mutants that violate no safety property, survive all runs. */
export type MutantRecord =
  | (Effort & {
      readonly property: string
      readonly found: number
      /** The values of `--replay` and `--path`, and the number of events in the shortened run. */
      readonly replay: number
      readonly path: string
      readonly length: number
      /** The first action of the shortened run that the specification does not allow; null if it allows all. */
      readonly rejected: string | null
      readonly file: string
    })
  | { readonly survives: Effort }

export type MutantRecords<Name extends string> = Results<MutantRecord, Name>

export const walkMutants =
  <Name extends string, World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
    walk: Walk<World, Event, Constants, Options, Tally>,
    {
      command,
      names,
      options: usual,
      limit: [limitName, usualLimit],
      breaksOf,
      runsIn,
      results,
    }: {
      readonly command: Pick<Command, "usage" | "about" | "notes">
      readonly names: readonly Name[]
      /** The options of all runs. */
      readonly options: Options
      /** The option that limits the runs of each mutant, and its default. */
      readonly limit: readonly [option: "runs" | "batches", usual: number]
      /** The property that a mutant must violate; undefined for a control, which must violate no safety property. */
      readonly breaksOf: (name: Name) => string | undefined
      /** The number of runs for a value of the option that limits them. */
      readonly runsIn: (limit: number, name: Name) => number
      /** The file for the results. */
      readonly results: string
    },
  ) =>
  (args: readonly string[]): Promise<number> => {
    const { beginningOf, fileOf, keep } = findingsOf(walk)

    const play = async (mutant: Name, seed: number, limit: number) => {
      const tally = walk.counters.empty()
      const only = breaksOf(mutant) ?? anySafety
      const begun = process.cpuUsage()
      let seconds = 0
      const measure = (): void => {
        const { user, system } = process.cpuUsage(begun)
        seconds = Math.round((user + system) / 1e4) / 100
      }
      const batch = { seed, runs: runsIn(limit, mutant), onViolation: measure }
      const finding = await searchRuns(walk, { ...usual, mutant, only }, batch, tally)
      if (finding === undefined) measure()
      return { finding, effort: { seed, runs: tally.runs, steps: tally.steps, seconds } }
    }

    const options = {
      seed: integer("seed of the first run", 0, 1),
      [limitName]: integer(`limit of ${limitName} for each mutant`, 1, usualLimit),
      only: oneOf("runs only this mutant", names),
      record: flag("stores the results in properties/corpus/mutants, and the shortened runs in the corpus"),
    }
    return runCommand(args, { ...command, options }, async ({ seed, only, record, ...rest }) => {
      const limit = Number((rest as Readonly<Record<string, unknown>>)[limitName])
      const search = async (name: Name): Promise<Searched<MutantRecord>> => {
        const { finding, effort } = await play(name, seed, limit)
        const { runs, steps, seconds } = effort
        const isControl = breaksOf(name) === undefined
        if (finding === undefined) {
          const text = `${name.padEnd(20)} survives ${runs} runs, ${steps} steps${isControl ? " (a control)" : ""}`
          return { result: { survives: effort }, text, isExpected: isControl }
        }
        const { property, found, seed: replay, path = "0", events } = finding
        const { rejected } = await walk.compare(beginningOf(finding), events, finding)
        if (record) keep(finding)
        const action = rejected?.action ?? null
        const result = { property, ...effort, found, replay, path, length: events.length, rejected: action, file: fileOf(finding) }
        const trace = `the specification ${action === null ? "allows the shortened run" : `rejects the shortened run at ${action}`}`
        const text = `${name.padEnd(20)} ${property.padEnd(24)} after ${runs} runs, ${steps} steps, ${seconds} s; ${found} events shortened to ${events.length} steps; ${trace}`
        return { result, text, isExpected: !isControl }
      }
      return runMutants(only === undefined ? names : [only], search, record ? results : undefined)
    })
  }
