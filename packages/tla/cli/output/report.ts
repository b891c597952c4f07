/** Prints the result of a check. */
import { TlaError, type SourceLocation } from "../../src/error.ts"
import type { ActionCoverage, CheckOutcome, CheckProgress, CheckResult, TraceStep } from "../../src/explore/result.ts"
import type { Cause } from "../../src/explanation/cause.ts"
import { evaluationFailure, exitCodeOf, exitCodes, type EvaluationPlace } from "../exit-code.ts"
import { causeLines } from "../../src/explanation/cause-text.ts"
import { durationText, grouped, timeText } from "./clock.ts"
import { codes, severities, type Printer } from "./message.ts"
import { linkText, locationText, printTrace, stateText, type Finding } from "./trace-text.ts"

/** Facts about a check that its result does not contain. */
export type ReportContext = {
  readonly invariants: ReadonlySet<string>
  readonly showsDifferences: boolean
  /** True once all initial states are known. */
  readonly hasInitialStates: boolean
  readonly cause: Cause | null
}

/** The description of an error with its remedy and the surrounding expressions, without the state. */
export const errorText = (error: TlaError, isTool: boolean): string => {
  const lines = [isTool ? error.detail : error.message]
  if (isTool && error.at !== null) lines.push(linkText(error.at))
  if (error.hint !== null) lines.push(`  ${error.hint}`)
  for (const { at, text, definition } of isTool ? [] : error.frames)
    lines.push(`  while evaluating ${at.file}:${at.line}:${at.column}${definition === null ? "" : ` (in ${definition})`}: ${text}`)
  return lines.join("\n")
}

const printError = (printer: Printer, code: number, text: string): void => printer.message(code, text, severities.error)

const printBehaviour = (result: Finding, context: ReportContext, printer: Printer): void => {
  if (result.trace.length === 0) return
  if (result.loopsTo === null) printError(printer, codes.behaviour, "The behavior up to this point is:")
  else printError(printer, codes.counterexample, "The following behavior constitutes a counter-example:\n")
  printTrace(result, printer, context)
}

/** A violation in an initial state. The message contains the state, and there is no behaviour. */
const printInitial = (printer: Printer, code: number, what: string, [step]: readonly TraceStep[], cause: readonly string[]): void => {
  const state = [...(step?.state ?? [])].map(([name, { text }]) => [name, text] as const)
  printError(printer, code, [`${what} is violated by the initial state:`, stateText(state, printer), ...cause, ""].join("\n"))
}

const printFailure = (
  { error, assumption }: Extract<CheckOutcome, { readonly _tag: "Failed" }>,
  result: Finding,
  context: ReportContext,
  printer: Printer,
): number => {
  if (assumption !== undefined) {
    const text = `Evaluating assumption ${locationText(assumption)} failed.\n${errorText(error, printer.isTool)}`
    printError(printer, codes.assumptionFailed, text)
    return exitCodes.assumption
  }
  const owner = error.frames.at(-1)?.definition ?? null
  const place: EvaluationPlace = !context.hasInitialStates
    ? "initial"
    : owner !== null && context.invariants.has(owner)
      ? "invariant"
      : "next"
  const { code, exitCode } = evaluationFailure(error, place)
  const text = errorText(error, printer.isTool)
  printError(printer, code, place === "invariant" && printer.isTool ? `Evaluating invariant ${owner ?? ""} failed.\n${text}` : text)
  printBehaviour(result, context, printer)
  if (printer.isTool && error.frames.length > 0) {
    const frames = error.frames.toReversed().map(({ at }, index) => `${index}. ${linkText(at).replace("line", "Line")}`)
    printError(printer, codes.nestedExpression, `The error occurred in these nested expressions:\n${frames.join("\n")}\n`)
  }
  return exitCode
}

/** Prints the outcome of a search, and the counterexample if there is one. Returns the exit code. */
export const printOutcome = (result: Finding, context: ReportContext, printer: Printer): number => {
  const { outcome, trace } = result
  const cause = causeLines(context.cause, printer.isTool ? linkText : undefined)
  const because = cause.map((line) => `\n${line}`).join("")
  const violated = (code: number, initialCode: number, what: string): void => {
    if (trace.length === 1 && result.loopsTo === null) return printInitial(printer, initialCode, what, trace, cause)
    printError(printer, code, `${what} is violated.${because}`)
    printBehaviour(result, context, printer)
  }
  switch (outcome._tag) {
    case "Holds":
      printer.message(codes.success, printer.strong("Model checking completed. No error has been found."))
      break
    case "InvariantViolated":
      violated(codes.invariantViolated, codes.invariantViolatedInitially, `Invariant ${outcome.name}`)
      break
    case "PropertyViolated":
      if (outcome.isAboutStates === true) violated(codes.invariantViolated, codes.invariantViolatedInitially, `Invariant ${outcome.name}`)
      else if (result.loopsTo === null) violated(codes.stepPropertyViolated, codes.propertyViolatedInitially, propertyText(outcome, trace))
      else {
        printError(printer, codes.temporalPropertyViolated, `Temporal property ${outcome.name} was violated.\n`)
        printBehaviour(result, context, printer)
      }
      break
    case "Deadlock":
      printError(printer, codes.deadlock, "Deadlock reached.")
      printBehaviour(result, context, printer)
      break
    case "AssumptionViolated":
      printError(printer, codes.assumptionFalse, `Assumption ${locationText(outcome.at)} is false.${because}`)
      break
    case "PostconditionViolated":
      printError(printer, codes.assumptionFalse, `Postcondition ${outcome.name} is false.${because}`)
      break
    case "NotFinished":
      printError(printer, codes.general, `The search is not finished: ${outcome.reason}.`)
      break
    case "Failed":
      return printFailure(outcome, result, context, printer)
  }
  return exitCodeOf(outcome)
}

const propertyText = ({ name }: Extract<CheckOutcome, { readonly _tag: "PropertyViolated" }>, trace: readonly TraceStep[]): string =>
  trace.length === 1 ? `Property ${name}` : `Action property ${name}`

/** One line with the counts of a search. */
export const progressText = ({ depth, generated, distinct, queue, seconds }: Omit<CheckProgress, "livenessStates">): string => {
  const perMinute = (count: number): string => grouped(seconds > 0 ? (count * 60) / seconds : count)
  return `Progress(${depth}) at ${timeText()}: ${grouped(generated)} states generated (${perMinute(generated)} s/min), ${grouped(distinct)} distinct states found (${perMinute(distinct)} ds/min), ${grouped(queue)} states left on queue.`
}

const placeText = ({ at, definedAt }: ActionCoverage): string => locationText(definedAt ?? at)

const sameAt = (a: SourceLocation, b: SourceLocation): boolean => a.file === b.file && a.line === b.line && a.column === b.column

/** Prints how many states each action created, and how many of them were new. */
export const printCoverage = (coverage: readonly ActionCoverage[], printer: Printer): void => {
  printer.message(codes.coverageStart, `The coverage statistics at ${timeText()}: new states and all states of each action`)
  for (const action of coverage) {
    const { at, name, isInitial, distinct, generated } = action
    const hasOthers = coverage.some((other) => other !== action && other.name === name && !sameAt(other.at, at))
    const part = hasOthers ? ` (${at.line} ${at.column} ${at.endLine} ${at.endColumn - 1})` : ""
    printer.message(
      isInitial ? codes.initialCoverage : codes.actionCoverage,
      `<${name} ${placeText(action)}${part}>: ${distinct}:${generated}`,
    )
  }
  printer.message(codes.coverageEnd, "End of statistics.")
}

/** Prints the counts at the end of a search. */
export const printCounts = ({ generated, distinct, queue, diameter }: CheckResult, printer: Printer): void => {
  printer.message(codes.counts, `${generated} states generated, ${distinct} distinct states found, ${queue} states left on queue.`)
  printer.message(codes.depth, `The depth of the complete state graph search is ${diameter}.`)
}

/** Prints the duration of the command. */
export const printEnd = (seconds: number, printer: Printer): void =>
  printer.message(
    codes.finished,
    `Finished in ${printer.isTool ? `${Math.round(seconds * 1000)}ms` : durationText(seconds)} at (${timeText()})`,
  )
