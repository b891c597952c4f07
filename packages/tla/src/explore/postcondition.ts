// Evaluates the POSTCONDITION at the end of a search or simulation.
import { TlaError } from "../error.ts"
import { Model } from "../model/model.ts"
import { checkFor, holds } from "./checks.ts"
import type { CheckOutcome } from "./result.ts"

/** The outcome of a search without violations. */
export const checkPostcondition = (model: Model): CheckOutcome => {
  model.context.onCounterExample = null
  const violated = model.roles.postconditions.find((key) => !isTrue(model, key))
  return violated === undefined ? { _tag: "Holds" } : { _tag: "PostconditionViolated", name: Model.nameOf(violated) }
}

/**
 * Evaluates the POSTCONDITION after a violation, because it can write the counterexample to a file. If it is false or fails, `warnings` gets a
 * new entry. As in TLC, the outcome remains the violation.
 */
export const evaluatePostcondition = (model: Model, { _tag }: CheckOutcome, warnings: string[]): void => {
  if (_tag !== "InvariantViolated" && _tag !== "PropertyViolated" && _tag !== "Deadlock") return
  for (const key of model.roles.postconditions) {
    const name = Model.nameOf(key)
    try {
      if (!isTrue(model, key)) warnings.push(`the POSTCONDITION ${name} is false`)
    } catch (error) {
      const explained = model.program.explain(error)
      if (!(explained instanceof TlaError)) throw explained
      warnings.push(`the POSTCONDITION ${name} cannot be evaluated: ${explained.message}`)
    }
  }
}

const isTrue = (model: Model, key: string): boolean => {
  model.context.level = 0
  return holds(model, checkFor(model, key))
}
