/** The values that violate a property. A `Cause` names the innermost false part, while this names the part that still speaks of the state. */
import type { SourceLocation } from "../src/error.ts"
import type { CauseFinder, NamedValue, Passage, Subject } from "../src/explanation/cause.ts"
import { type Disabled, disabledIn, type FalseFormula, missedGoalIn } from "../src/explanation/disabled.ts"
import { definitionNamed } from "../src/model/binding.ts"
import type { NativeState, PlainState } from "../src/oracle.ts"
import { type Refinement, refinementOf } from "../src/explanation/refinement.ts"
import { operandsOf, termsOf, variablesIn } from "../src/explanation/terms.ts"
import { searchCause, type Violated } from "../src/explanation/violation.ts"
import { withoutParentheses } from "../src/resolve/expressions.ts"
import { modelOf, type Spec } from "../src/spec.ts"
import { dividedText } from "../src/syntax/print.ts"
import { toText } from "../src/value/runtime.ts"

export type { Disabled, FalseFormula, Refinement }

export type Evidence = {
  readonly at: SourceLocation
  /** The false part in its definition. */
  readonly passage: Passage
  /** True for a part that should be false. */
  readonly isTrue: boolean
  /** The bound names, and the terms of the part. */
  readonly values: readonly NamedValue[]
  /** The variables that the part reads, in the last state. */
  readonly variables: readonly NamedValue[]
  /** True if `values` alone shows that the part is false. */
  readonly isComplete: boolean
  readonly refinement: Refinement | null
}

const depthMax = 60

/** Continues a path through `\E x \in {e}`, with which a module names a value. */
const continued = (finder: CauseFinder): readonly Subject[] => {
  const path = [...finder.path]
  while (path.length < depthMax) {
    const expr = withoutParentheses(path.at(-1)!.expr)
    const subject = { ...path.at(-1)!, expr }
    const isNaming =
      expr.kind === "quantifier" && expr.bounds.every(({ set }) => set?.kind === "setEnumeration" && set.elements.length === 1)
    const inner = finder.attempt(() => (isNaming ? finder.witness(subject, expr) : finder.inner(subject)), null)
    if (inner === null) break
    path.push(inner)
  }
  return path
}

/** Null if no single state or step violates the property, or if its formula cannot be evaluated again. */
export const evidenceOf = (spec: Spec, violated: Violated): Evidence | null => {
  const { finder } = searchCause(modelOf(spec), violated) ?? {}
  if (finder === undefined) return null
  const path = continued(finder)
  const readBy = (subject: Subject): readonly string[] => finder.attempt(() => variablesIn(finder, subject), [])
  // A helper such as IsPrefix reads only its arguments, so its call says more than its body.
  const reading = path.findLast((subject) => readBy(subject).length > 0) ?? path.at(-1)!
  const part = path.findLast(({ definition }) => definition === reading.definition)!
  const { expr, definition, bindings, isTrue } = part
  const outsiders = finder.leaf(part).values.filter(({ value }) => value.includes(", which is not in "))
  const { values, isComplete } = outsiders.length > 0 ? { values: outsiders, isComplete: true } : termsOf(finder, part)
  // In `A => i = j`, only the premise says what i and j are.
  const implication = path.findLast(
    (one) => one !== part && one.definition === definition && one.expr.kind === "apply" && one.expr.name === "=>",
  )
  const premise = implication === undefined ? [] : termsOf(finder, implication, operandsOf(implication.expr).slice(0, 1)).values
  const terms = [...bindings, ...values, ...premise.filter(({ value }) => value !== "TRUE")]
  return {
    at: expr.at,
    passage: { name: definition.name, ...dividedText(definition.at, expr.at, finder.sourceAt(expr.at)) },
    isTrue,
    values: terms.filter(({ text }, at) => terms.findIndex((first) => first.text === text) === at),
    variables: readBy(reading).map((text) => ({ text, value: toText(finder.states.next[finder.model.variables.indexOf(text)]!) })),
    isComplete,
    refinement: finder.attempt(() => refinementOf(finder), null),
  }
}

/** The actions that a false condition disables in a state. Those with the most true conditions come first. */
export const disabledOf = (spec: Spec, state: PlainState): readonly Disabled[] =>
  disabledIn(modelOf(spec), spec.oracle.state(state)).toSorted((one, other) => other.passed - one.passed)

/** The goal of a temporal property that is false in a state, followed by its false part in each definition that it uses. */
export const missedGoalOf = (spec: Spec, property: string, state: PlainState): readonly FalseFormula[] =>
  missedGoalIn(modelOf(spec), property, spec.oracle.state(state))

/** The values of all quantified names and parameters on the way to the false part of a property, from the outside to the inside. */
export const witnessesOf = (spec: Spec, violated: Violated): readonly NamedValue[] => {
  const { finder } = searchCause(modelOf(spec), violated) ?? {}
  return finder === undefined ? [] : [...new Set(continued(finder).flatMap(({ bindings }) => bindings))]
}

/** The file that contains a definition of the specification. */
export const fileOfDefinition = (spec: Spec, name: Parameters<typeof definitionNamed>[1]): string =>
  definitionNamed(modelOf(spec).spec, name).at.file

/** The values of a state as TLA+ text, in the order of the variables. */
export const textsOf = (state: NativeState): readonly string[] => state.map((value) => toText(value))
