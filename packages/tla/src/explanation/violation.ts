// Finds the cause of the violation that a check has found.
import { partsOf } from "../explore/properties.ts"
import type { CheckResult, TraceStep } from "../explore/result.ts"
import { definitionNamed } from "../model/binding.ts"
import { referenceTo, type FormulaBuilder, type ModeName } from "../model/formulas.ts"
import type { Model } from "../model/model.ts"
import type { Formula } from "../compile/program.ts"
import type { Identifier } from "../syntax/ast.ts"
import { fromPlain } from "../value/plain.ts"
import type { Value } from "../value/value.ts"
import { CauseFinder, type Cause } from "./cause.ts"

/** Creates a formula in the program of a `CauseFinder`. */
type Maker = (builder: FormulaBuilder) => Formula

/** The parts of a property that an initial state can violate, or a later state or step. */
const partsOfProperty = (model: Model, property: Identifier, isInitial: boolean): readonly Maker[] => {
  const { spec } = model
  const formulas = (builder: FormulaBuilder): readonly Formula[] => {
    const whole = builder.formula(referenceTo(definitionNamed(spec, property), spec), "step")
    const { mode } = builder.formula(whole.expr, "state").env
    return partsOf(whole, builder.linker, builder.usage).flatMap((part) => {
      if (part.kind === "temporal" || part.kind === (isInitial ? "step" : "initially")) return []
      return [{ expr: part.formula.expr, env: part.kind === "step" ? part.formula.env : part.formula.env.withMode(mode) }]
    })
  }
  let count = 0
  const truth = { kind: "boolean", value: true, at: property.at } as const
  model.compileFormula((builder) => {
    count = formulas(builder).length
    return builder.formula(truth, "constant")
  }, [])
  return Array.from({ length: count }, (_, index) => (builder) => formulas(builder)[index] ?? builder.formula(truth, "constant"))
}

const makersFor = (model: Model, { outcome, trace }: Violated): readonly Maker[] => {
  const { spec, config } = model
  const named = (identifier: Identifier | null | undefined, mode: ModeName): readonly Maker[] =>
    identifier === null || identifier === undefined
      ? []
      : [(builder) => builder.formula(referenceTo(definitionNamed(spec, identifier), spec), mode)]
  switch (outcome._tag) {
    case "InvariantViolated":
      return named(
        config.invariants.find(({ name }) => name === outcome.name),
        "state",
      )
    case "PostconditionViolated":
      return named(
        config.postconditions.find(({ name }) => name === outcome.name),
        "constant",
      )
    case "AssumptionViolated": {
      const assumption = spec.root.assumptions.find(({ expr }) => expr.at === outcome.at)
      return assumption === undefined ? [] : [(builder) => builder.formula(assumption.expr, "constant")]
    }
    case "PropertyViolated": {
      const property = config.properties.find(({ name }) => name === outcome.name)
      return property === undefined ? [] : partsOfProperty(model, property, trace.length === 1)
    }
    default:
      return []
  }
}

/** A violation, and the states that lead to it. */
export type Violated = Pick<CheckResult, "outcome" | "loopsTo"> & { readonly trace: readonly Pick<TraceStep, "values">[] }

/** The cause of a violation, with the finder that knows the way to it. */
export const searchCause = (model: Model, result: Violated): { readonly cause: Cause; readonly finder: CauseFinder } | null => {
  // A violation of liveness belongs to the whole behaviour, not to its last state.
  if (result.loopsTo !== null) return null
  const states = result.trace
    .slice(-2)
    .map(({ values }): readonly Value[] => model.variables.map((name) => fromPlain(values[name], model.valueTable)))
  const next = states.at(-1) ?? model.variables.map(() => false)
  for (const make of makersFor(model, result)) {
    const finder = new CauseFinder(model, { current: states[0] ?? next, next })
    const cause = finder.find(make)
    if (cause !== null) return { cause, finder }
  }
  return null
}

/** The part of the violated formula that is false in the last state or step of the counterexample. Null if it is unknown. */
export const causeOf = (model: Model, result: Violated): Cause | null => searchCause(model, result)?.cause ?? null
