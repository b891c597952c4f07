/** `npm run mutants`: explores every mutant within its bound, and prints the property that it violates. */
import { hasEditedCopies } from "../edited-copies.ts"
import { runMutants, type Searched } from "../../engine/mutants/results.ts"
import { flag, helpOf, known, readWords, runWithHelp } from "../../engine/options.ts"
import { election } from "./election.ts"
import { type MutantResult, type MutatedProtocol, Undecided } from "./mutated-protocol.ts"
import { zab } from "./zab.ts"

const options = { write: flag("also stores the results, which npm run campaign -- faults prints") }

const help = helpOf({
  usage: `npm run mutants -- [election] [NAME ...] [--write]    all mutants of the election, or those with these names
npm run mutants -- zab [NAME ...] [--write]           the same for Zab
npm run mutants -- generated [--help]                 the share of generated mutants that fast-check finds`,
  about: "Explores the code with each mutant until a run violates a property. The specification must reject the trace of that run.",
  options,
  notes:
    "Exit codes: 0 every mutant is found, except the controls, which must not violate a property; 1 otherwise; 2 an exploration is undecided, or invalid usage.",
})

const lineOf = (result: MutantResult): string => {
  if ("survived" in result) return `survives ${result.survived.distinct} states of ${result.survived.bound}`
  const { properties, steps, distinct, bound, rejected } = result.killed
  const trace =
    rejected === null
      ? "the specification allows its run"
      : `the specification rejects its run at step ${rejected.step}, ${rejected.action}`
  return `violates ${properties.join(", ")} after ${steps} steps, among ${distinct} states of ${bound}; ${trace}`
}

/** True if the mutant violates its property, or, for a control, none. */
const isExpected = (breaks: string | undefined, result: MutantResult): boolean => {
  if (breaks === undefined) return "survived" in result
  return "killed" in result && result.killed.properties.includes(breaks) && result.killed.rejected !== null
}

/** Explores the mutants with these names, or all, and returns the exit code. `write` stores the results. */
const run = async <Name extends string>(protocol: MutatedProtocol<Name>, names: readonly string[], write: boolean): Promise<number> => {
  for (const name of names) known("mutant", name, protocol.names)
  const chosen = names.length === 0 ? protocol.names : protocol.names.filter((name) => names.includes(name))
  const callbacks = { nowMs: () => performance.now(), pause: async () => undefined, report: () => undefined, isInterrupted: () => false }
  const search = async (name: Name): Promise<Searched<MutantResult>> => {
    try {
      const result = await protocol.resultOf(name, callbacks)
      return { result, text: `${name} ${lineOf(result)}`, isExpected: isExpected(protocol.mutantNamed(name).breaks, result) }
    } catch (error) {
      if (!(error instanceof Undecided)) throw error
      return { text: `${name} is ${error.message}` }
    }
  }
  return runMutants(chosen, search, write ? protocol.explorations : undefined)
}

if (hasEditedCopies()) process.exit(2)

const args = process.argv.slice(2)

const named = (): Promise<number> =>
  runWithHelp(args, help, () => {
    const { values, words } = readWords(args, options)
    const [first, ...others] = words
    if (first === "zab") return run(zab, others, values.write)
    return run(election, first === "election" ? others : words, values.write)
  })

process.exitCode = await (args[0] === "generated" ? (await import("./generated.ts")).generatedCommand(args.slice(1)) : named())
