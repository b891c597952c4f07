// The compiled invariants, properties and constraints that a search evaluates for each state or step.
import { TlaError } from "../error.ts"
import type { CheckOutcome } from "./result.ts"
import { Model } from "../model/model.ts"
import { toText } from "../value/text.ts"
import type { Value } from "../value/value.ts"
import { TruthCache } from "./truth-cache.ts"

/**
 * A compiled formula; `name` is its key in the model. The search first evaluates the conjuncts, whose results are cached. If all conjuncts
 * are true, the formula is true. If there are no conjuncts, or if a conjunct is not true, the search evaluates the whole formula.
 */
export type Check = { readonly name: string; readonly run: () => Value; readonly conjuncts: readonly TruthCache[] }

/** The check with this key. */
export const checkFor = (model: Model, key: string): Check => ({
  name: key,
  run: compiledValue(model, key),
  conjuncts: (model.conjuncts.get(key) ?? []).map(
    ({ key: part, current, next }) => new TruthCache(compiledValue(model, part), current, next),
  ),
})

/** The compiled function for a key. */
export const compiledValue = (model: Model, key: string): (() => Value) => {
  const run = model.program.evaluate.get(key)
  if (run === undefined) throw new Error(`${key} was not compiled`)
  return run
}

/**
 * True if a check has conjuncts, and all of them are known to be true. `current` and `next` contain the numbers of all variables' values
 * (see `ValueTable`) in the two states that the program has loaded.
 */
export const isKnown = ({ conjuncts }: Check, current: Int32Array, next: Int32Array): boolean => {
  if (conjuncts.length === 0) return false
  for (const conjunct of conjuncts) if (!conjunct.isTrue(current, next)) return false
  return true
}

/** Evaluates a formula in the states that the program has loaded. A value that is not a boolean is an evaluation error. */
export const holds = (model: Model, check: Check): boolean => {
  const value = check.run()
  if (typeof value === "boolean") return value
  const [what] = check.name.split(":")
  const name = Model.nameOf(check.name)
  const symbol = model.spec.root.entries.get(name)?.reference.symbol
  throw new TlaError(
    "evaluation",
    `the ${what} '${name}' is not a boolean but ${toText(value)}`,
    symbol?.kind === "definition" ? symbol.at : null,
  )
}

/** The outcome for a check that does not hold. */
export const violationOf = ({ roles }: Model, { name: key }: Check): CheckOutcome => {
  const name = Model.nameOf(key)
  if (key.startsWith("invariant:")) return { _tag: "InvariantViolated", name }
  return { _tag: "PropertyViolated", name, ...(roles.always.includes(key) ? { isAboutStates: true } : {}) }
}
