/** The exit codes of TLC. */
import type { TlaError } from "../src/error.ts"
import { endedEarly } from "../report/early-end.ts"
import type { CheckOutcome } from "../src/explore/result.ts"
import { differentTypes } from "../src/model/binding.ts"
import { codes } from "./output/message.ts"

export const exitCodes = {
  success: 0,
  wrongArguments: 1,
  /** TLC has no such code, and ends with 0. */
  undecided: 2,
  assumption: 10,
  deadlock: 11,
  safety: 12,
  liveness: 13,
  assertion: 14,
  evaluation: 75,
  invariantEvaluation: 76,
  parsing: 150,
  configuration: 151,
  general: 255,
  interrupted: 130,
} as const

/** The outcome for a specification with variables but without an initial state, in which every property holds. */
export const noState: CheckOutcome = { _tag: "NotFinished", reason: "there is no state to check" }

/** An evaluation error: TLC's number for its message, and the exit code. */
export type EvaluationFailure = { readonly code: number; readonly exitCode: number }

/**
 * Errors for which TLC's operators in Java have numbers of their own. TLC then ends with its general exit code, except in an initial state or
 * in an invariant.
 */
const ownNumbers: readonly (readonly [pattern: RegExp, code: number])[] = [
  [/^TLCGet\(.*\) is read before/, 2145],
  [/^The argument of (?:Head|Tail|Len) should/, 2283],
  [/^Overflow when computing/, 2178],
  [/^The second argument of .*\\div.* is 0/, 2179],
  [/cardinality/i, 2181],
  [/empty sequence/, 2184],
  [/^The \w+ argument of SubSeq must be/, 2183],
  // The operators of arithmetic that return integers or sets of them have no number.
  [/^The (?:first|second|third) argument of (?!(?:[-+*^%]|\\div|\.\.) should).* should be/, 2169],
  [/nested too deeply/, codes.stackOverflow],
]

/** The place of an evaluation: an initial state, an invariant, or the next-state relation. */
export type EvaluationPlace = "initial" | "invariant" | "next"

/** Classifies an evaluation error as TLC does. */
export const evaluationFailure = (error: TlaError, place: EvaluationPlace): EvaluationFailure => {
  if (place === "invariant") return { code: codes.invariantFailed, exitCode: exitCodes.invariantEvaluation }
  const isIncomplete = / does not assign the variable/.test(error.detail)
  if (place === "initial")
    return isIncomplete
      ? { code: codes.incompleteInitialState, exitCode: exitCodes.general }
      : { code: codes.general, exitCode: exitCodes.evaluation }
  if (error.detail.startsWith("The first argument of Assert")) return { code: codes.assertionFailed, exitCode: exitCodes.assertion }
  if (isIncomplete) return { code: codes.unassignedVariable, exitCode: exitCodes.evaluation }
  const own = ownNumbers.find(([pattern]) => pattern.test(error.detail))
  return own === undefined ? { code: codes.general, exitCode: exitCodes.evaluation } : { code: own[1], exitCode: exitCodes.general }
}

/** The exit code for a specification that cannot be loaded or evaluated without states. */
export const loadingExitCode = (error: TlaError): number => {
  // TLC compares the elements of a configured set when it first uses them, and then ends with its general exit code.
  if (error.detail.startsWith(differentTypes)) return exitCodes.general
  return error.kind === "config" ? exitCodes.configuration : error.kind === "evaluation" ? exitCodes.evaluation : exitCodes.parsing
}

/** The exit code for an outcome without an evaluation error. */
export const exitCodeOf = (outcome: Exclude<CheckOutcome, { readonly _tag: "Failed" }>): number => {
  switch (outcome._tag) {
    case "Holds":
      return exitCodes.success
    case "InvariantViolated":
      return exitCodes.safety
    case "PropertyViolated":
      return outcome.isAboutStates === true ? exitCodes.safety : exitCodes.liveness
    case "AssumptionViolated":
    case "PostconditionViolated":
      return exitCodes.assumption
    case "Deadlock":
      return exitCodes.deadlock
    case "NotFinished":
      return outcome === noState || outcome === endedEarly ? exitCodes.undecided : exitCodes.general
  }
}
