/** Checks a specification: the command `zoocheck tla Spec.tla`. */
import { randomInt } from "node:crypto"
import { availableParallelism } from "node:os"
import type { Cause } from "../src/explanation/cause.ts"
import { reportedOutcome } from "../report/early-end.ts"
import { actionUses } from "../report/action-uses.ts"
import type { CheckOutcome, CheckResult } from "../src/explore/result.ts"
import { formatLocation } from "../src/error.ts"
import { counted } from "../src/plural.ts"
import { modelOf, type Spec } from "../src/spec.ts"
import { readArguments } from "./arguments.ts"
import { exitCodes, noState } from "./exit-code.ts"
import { loadArguments, LoadingError } from "./loading.ts"
import type { CheckArguments } from "./options.ts"
import { UsageError } from "./option-table.ts"
import { timeText } from "./output/clock.ts"
import { errorJson, resultJson, simulationJson } from "./output/json.ts"
import { resultPage } from "./output/page.ts"
import { checkFolder } from "./output/files.ts"
import { codes, printerTo, severities, silentPrinter, type Printer } from "./output/message.ts"
import { printModuleError, printModules, withParserMessages } from "./output/parsing.ts"
import { errorText, printCounts, printCoverage, printEnd, printOutcome, progressText } from "./output/report.ts"
import { standardError, standardOutput } from "./output/stream.ts"
import { writeTrace } from "./output/trace-file.ts"
import { runProof } from "./prove.ts"
import { searchStates, type SearchRun } from "./searching.ts"
import { simulateStates, simulationText, type SimulationRun } from "./simulating.ts"
import { version } from "./version.ts"

/** Loads the specification between the messages of TLC's parser, which editors read. */
const loadForTool = (given: CheckArguments, module: string, printer: Printer): Promise<Spec> =>
  withParserMessages(printer, async () => {
    try {
      const spec = await loadArguments(given, module)
      printModules(spec.sources, printer)
      return spec
    } catch (error) {
      if (error instanceof LoadingError && error.reason.kind !== "config") printModuleError(error.reason, printer)
      throw error
    }
  })

/** Prints an error before the search. Returns the exit code. */
const printLoadingError = ({ reason, exitCode }: LoadingError, given: CheckArguments, printer: Printer): number => {
  const isParsing = reason.kind === "syntax" || reason.kind === "semantic"
  if (printer.isTool && isParsing) printer.message(codes.parsingFailed, "Parsing or semantic analysis failed.", severities.error)
  else printer.message(codes.configuration, errorText(reason, printer.isTool), severities.error)
  if (given.isJson) standardOutput().write(`${JSON.stringify({ ...errorJson(reason), exitCode })}\n`)
  return exitCode
}

const printWarnings = (warnings: readonly string[], given: CheckArguments, printer: Printer): void => {
  if (given.hasWarnings) for (const warning of warnings) printer.message(codes.general, warning, severities.warning)
}

/** Prints the outcome with its counterexample, and writes the files with it. Returns the exit code. */
const reportOutcome = (
  run: SearchRun | SimulationRun,
  cause: Cause | null,
  spec: Spec,
  given: CheckArguments,
  printer: Printer,
): number => {
  const { result, isInterrupted, hasInitialStates } = run
  printWarnings(result.warnings, given, printer)
  const invariants = new Set(spec.config.invariants.map(({ name }) => name))
  const exitCode = printOutcome(result, { invariants, showsDifferences: given.showsDifferences, hasInitialStates, cause }, printer)
  if (result.trace.length > 0)
    for (const file of given.traceFiles) {
      writeTrace(file, result, spec.sources[0]?.file ?? "")
      printer.line(`"CounterExample written: ${file.file}"`)
    }
  return isInterrupted ? exitCodes.interrupted : exitCode
}

/** A module without a behaviour has only assumptions, so it needs no state. */
const outcomeFor = (spec: Spec, outcome: CheckOutcome, states: number): CheckOutcome =>
  outcome._tag === "Holds" && states === 0 && modelOf(spec).hasBehavior ? noState : outcome

/** Checks random behaviours, and prints the result. Returns the exit code. */
const simulateSpec = (spec: Spec, given: CheckArguments, printer: Printer): number => {
  const seed = given.seed ?? String(randomInt(2 ** 47))
  const simulated = simulateStates(spec, given, seed, printer)
  const result = { ...simulated.result, outcome: outcomeFor(spec, simulated.result.outcome, simulated.initialCount) }
  const run = { ...simulated, result }
  const cause = spec.causeOf(result)
  const isSuccess = result.outcome._tag === "Holds"
  const exitCode = isSuccess ? exitCodes.success : reportOutcome(run, cause, spec, given, printer)
  if (isSuccess) {
    printWarnings(result.warnings, given, printer)
    if (!printer.isTool) printer.line(printer.strong("No error was found in the random behaviours."))
  }
  printer.message(codes.simulationProgress, simulationText(result))
  printer.message(codes.simulationCounts, `The number of states generated: ${result.states}\nSimulation using seed ${seed} and aril 0`)
  if (given.isJson) standardOutput().write(`${JSON.stringify({ ...simulationJson(result, cause, exitCode), seed })}\n`)
  if (given.isHtml)
    standardOutput().write(resultPage(given.module ?? "", { ...result, actions: new Map(), distinct: null, diameter: null }, cause))
  return exitCode
}

/** Prints all violations of a search that continued after the first one. Returns the exit code for the first. */
const reportAll = (run: SearchRun, spec: Spec, given: CheckArguments, printer: Printer): number => {
  const { violations, outcome } = run.result
  const [exitCode = exitCodes.general] = violations.map((violation, index) => {
    const result = { ...run.result, ...violation, loopsTo: null, loopStep: null }
    // The files contain the first counterexample.
    const options = index === 0 ? given : { ...given, traceFiles: [] }
    return reportOutcome({ ...run, result }, spec.causeOf(result), spec, options, printer)
  })
  if (outcome._tag !== "Holds") reportOutcome(run, null, spec, given, printer)
  else printer.message(codes.general, `Model checking completed. ${violations.length} violations were found.`)
  return run.isInterrupted ? exitCodes.interrupted : exitCode
}

/** The properties hold for an action that never happens, even if it is wrong. The exit code stays that of TLC. */
const withIdleActions = (result: CheckResult): CheckResult => {
  const isComplete = result.outcome._tag === "Holds" && result.distinct > 0 && result.queue === 0
  const idle = isComplete ? actionUses(result.coverage).filter(({ isTaken }) => !isTaken) : []
  return {
    ...result,
    warnings: [...result.warnings, ...idle.map(({ name, at }) => `${formatLocation(at)}: the action ${name} is never enabled`)],
  }
}

/** Searches all states, and prints the result. Returns the exit code. */
const checkSpec = (spec: Spec, given: CheckArguments, printer: Printer): number => {
  const searched = searchStates(spec, given, printer)
  const { distinct, violations } = searched.result
  const outcome = reportedOutcome(searched.result)
  const run = { ...searched, result: { ...withIdleActions(searched.result), outcome: outcomeFor(spec, outcome, distinct) } }
  const { hasInitialStates } = run
  // With -continue, the outcome only tells how the search has ended, and the first violation is the verdict.
  const result = violations.length === 0 ? run.result : { ...run.result, ...violations[0], loopsTo: null, loopStep: null }
  const cause = spec.causeOf(result)
  const exitCode = violations.length === 0 ? reportOutcome(run, cause, spec, given, printer) : reportAll(run, spec, given, printer)
  if (given.coverageMinutes !== null) printCoverage(result.coverage, printer)
  if (printer.isTool) printer.message(codes.progress, progressText({ ...result, depth: result.diameter }))
  if (hasInitialStates || outcome._tag === "Holds") printCounts(result, printer)
  if (run.folder !== null) printer.line(`Continue this search with -recover ${run.folder}`)
  const checkpoint = run.folder === null ? {} : { checkpoint: run.folder }
  if (given.isJson) standardOutput().write(`${JSON.stringify({ ...resultJson(result, cause, exitCode), ...checkpoint })}\n`)
  if (given.isHtml) standardOutput().write(resultPage(given.module ?? "", result, cause))
  return exitCode
}

/** Reads the command line. Prints its mistakes, and returns null for a wrong one. */
const argumentsOf = (words: readonly string[]): (CheckArguments & { readonly module: string }) | null => {
  try {
    const given = readArguments(words)
    if (given.module === null) throw new UsageError("a specification is missing: zoocheck tla Spec.tla")
    return { ...given, module: given.module }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    if (words.includes("-tool")) printerTo(standardOutput(), true).message(codes.wrongArguments, error.message, severities.error)
    else standardError().write(`${error.message}\nSee zoocheck tla -help\n`)
    return null
  }
}

/** Runs the command with the words after `zoocheck tla`. Returns the exit code. */
export const runCheck = async (words: readonly string[]): Promise<number> => {
  const started = performance.now()
  const given = argumentsOf(words)
  if (given === null) return exitCodes.wrongArguments
  if (given.isProof) return runProof(given, given.module)
  const printer = given.isJson || given.isHtml ? silentPrinter(standardError()) : printerTo(standardOutput(), given.isTool)
  if (!given.isTool && given.hasWarnings)
    for (const [reason, options] of given.ignored) standardError().write(`${options.join(" and ")}: no effect, because ${reason}\n`)
  printer.message(codes.version, version)
  const workers = counted(given.workers, "worker")
  printer.message(
    codes.searching,
    `Running breadth-first search with ${workers} on ${availableParallelism()} cores (${version}, Node.js ${process.version}).`,
  )
  const end = (exitCode: number): number => {
    printEnd((performance.now() - started) / 1000, printer)
    return exitCode
  }
  try {
    for (const { file } of given.traceFiles) checkFolder(file)
    const spec = await (given.isTool ? loadForTool(given, given.module, printer) : loadArguments(given, given.module))
    printer.message(codes.starting, `Starting... (${timeText()})`)
    printer.message(codes.computingInitialStates, "Computing initial states...")
    return end((given.simulation === null ? checkSpec : simulateSpec)(spec, given, printer))
  } catch (error) {
    if (!(error instanceof LoadingError)) throw error
    // There is no page that could show this error.
    return end(printLoadingError(error, given, given.isHtml ? printerTo(standardError(), false) : printer))
  }
}
