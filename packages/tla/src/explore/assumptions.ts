// Evaluates what a search needs before its first state.
import { TlaError, type SourceLocation } from "../error.ts"
import type { Model } from "../model/model.ts"
import { toText } from "../value/text.ts"
import { compiledValue } from "./checks.ts"
import type { CheckOutcome } from "./result.ts"

/** Evaluates the assumptions; null if all are true. `begin` is called with the place of each one. */
export const checkAssumptions = (model: Model, begin: (at: SourceLocation) => void): CheckOutcome | null => {
  for (const { name, at } of model.roles.assumptions) {
    begin(at)
    const assumed = compiledValue(model, name)()
    if (typeof assumed !== "boolean") throw new TlaError("evaluation", `the assumption is not a boolean but ${toText(assumed)}`, at)
    if (!assumed) return { _tag: "AssumptionViolated", at }
  }
  return null
}

/** The error for a module with variables whose configuration names no behaviour. */
export const missingBehaviour = ({ spec }: Model): TlaError =>
  new TlaError(
    "config",
    "the configuration names no behaviour of this module",
    spec.root.module.at,
    "Give SPECIFICATION, or INIT and NEXT.",
  )
