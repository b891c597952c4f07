/** `npm run mutants`: explores every mutant within its bound, and prints the property that it violates. */
import { writeFileSync } from "node:fs"
import { flag, helpOf, known, readWords, runWithHelp } from "../options.ts"
import { election } from "./election.ts"
import { type MutantResult, type MutatedProtocol, resultsFile, stored, Undecided } from "./mutated-protocol.ts"
import { zab } from "./zab.ts"

const options = { write: flag("also stores the results, which npm run campaign -- faults prints") }

const help = helpOf({
  usage: `npm run mutants -- [election] [NAME ...] [--write]    all mutants of the election, or those with these names
npm run mutants -- zab [NAME ...] [--write]           the same for Zab
npm run mutants -- generated [--help]                 the share of generated mutants that fast-check finds`,
  about: "Explores the code with each mutant until a run violates a property. The specification must reject the trace of that run.",
  options,
  notes: "Exit codes: 0 every mutant is found, except the controls, which must not violate a property; 1 otherwise; 2 invalid usage.",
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
const isExpected = (breaks: string | undefined, result: MutantResult | undefined): boolean => {
  if (result === undefined || breaks === undefined) return result !== undefined && "survived" in result
  return "killed" in result && result.killed.properties.includes(breaks) && result.killed.rejected !== null
}

/** Explores the mutants with these names, or all, and returns the exit code. `write` stores the results. */
const run = async <Name extends string>(protocol: MutatedProtocol<Name>, names: readonly string[], write: boolean): Promise<number> => {
  for (const name of names) known("mutant", name, protocol.names)
  const chosen = names.length === 0 ? protocol.names : protocol.names.filter((name) => names.includes(name))
  const results: Partial<Record<Name, MutantResult>> = names.length === 0 ? {} : { ...stored(protocol).exploration }
  let code = 0
  for (const name of chosen) {
    delete results[name]
    const callbacks = { nowMs: () => performance.now(), pause: async () => undefined, report: () => undefined, isInterrupted: () => false }
    try {
      const result = await protocol.resultOf(name, callbacks)
      results[name] = result
      process.stdout.write(`${name} ${lineOf(result)}\n`)
    } catch (error) {
      if (!(error instanceof Undecided)) throw error
      process.stdout.write(`${name} is ${error.message}\n`)
    }
    if (!isExpected(protocol.mutantNamed(name).breaks, results[name])) code = 1
  }
  if (write) {
    const inOrder = protocol.names.flatMap((name) => (results[name] === undefined ? [] : [[name, results[name]]]))
    writeFileSync(resultsFile(protocol.explorations), `${JSON.stringify(Object.fromEntries(inOrder))}\n`)
    process.stdout.write("Stored; run npm run format.\n")
  }
  return code
}

const args = process.argv.slice(2)

const named = (): Promise<number> =>
  runWithHelp(args, help, () => {
    const { values, words } = readWords(args, options)
    const [first, ...others] = words
    if (first === "zab") return run(zab, others, values.write)
    return run(election, first === "election" ? others : words, values.write)
  })

process.exitCode = await (args[0] === "generated" ? (await import("./generated.ts")).generatedCommand(args.slice(1)) : named())
