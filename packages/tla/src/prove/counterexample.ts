// Finds a small state that satisfies the invariant, and a step from it that breaks a conjunct.
import type { TraceStep } from "../explore/result.ts"
import { dataText } from "../formats/data-text.ts"
import type { PlainData } from "../value/plain.ts"
import type { Step } from "./actions.ts"
import { Instance, type Interpretation, type Sizes } from "./instance.ts"
import { not, textOf, type Call, type Formula } from "./logic.ts"
import { formulaIn, type Obligation, type Theory } from "./obligations.ts"
import { ask, valuesIn, type Solver } from "./solver.ts"
import type { Type } from "./types.ts"
import { symbolic, type State } from "./value.ts"

/** States for a person to look at, and the values of the constants in them. */
export type Example = {
  readonly trace: readonly TraceStep[]
  readonly constants: { readonly [name: string]: PlainData }
}

/** The name that the specification gives to a bound name. */
const nameOf = ({ name }: Call): string => name.replace(/!.*$/, "")

/** A state for display. `step` led to it, and is null for the first state. */
export const traceStep = (
  instance: Instance,
  state: State,
  step: Step | null,
  interpretation: Interpretation,
  before?: TraceStep,
): TraceStep => {
  const values = instance.state(state, interpretation)
  const shown = new Map(Object.entries(values).map(([name, data]) => [name, { text: dataText(data) }]))
  const parameters = (step?.parameters ?? [])
    .filter(({ args, sort }) => args.length === 0 && sort !== "")
    .map((parameter) => {
      const data = instance.data(
        { kind: "element", term: parameter, sort: parameter.sort },
        { kind: "element", sort: parameter.sort },
        interpretation,
      )
      return { name: nameOf(parameter), value: dataText(data), data }
    })
  const changed =
    before === undefined ? [] : [...shown].flatMap(([name, { text }]) => (before.state.get(name)?.text === text ? [] : [name]))
  return { action: step?.name ?? null, parameters, at: step?.at ?? null, state: shown, values, changed }
}

/** The constants of an instance, with operators such as `Past(_)` as functions. */
export const constantsOf = ({ translator }: Theory, instance: Instance, interpretation: Interpretation): Example["constants"] => {
  const { sorts, signatures } = translator.constants
  const element = (sort: string): Type => ({ kind: "element", sort })
  return Object.fromEntries([
    ...[...sorts.keys()].map((sort) => {
      const elements = instance
        .elements(sort)
        .map((one) => instance.data({ kind: "element", term: one, sort }, element(sort), interpretation))
      return [sort, { "#set": elements }] as const
    }),
    // The elements of constant sets have the names of such constants.
    ...[...signatures].flatMap(([name, { args, range }]) => {
      if (args.length === 0 && range.kind === "element") return []
      const type = args.reduceRight<Type>((result, domain) => ({ kind: "function", domain, range: result }), range)
      return [[name, instance.data(symbolic(name, type), type, interpretation)] as const]
    }),
  ])
}

/** The solver finds small counterexamples with a tenth of these steps. */
const stepsMax = 20_000_000

/** Asks for an interpretation in which all formulas are true. Returns null if there is none, or if it is not found soon. */
export const interpret = async (
  instance: Instance,
  formulas: readonly Formula[],
  terms: readonly Call[],
  solver: Solver,
): Promise<Interpretation | null> => {
  // Sets such as quorums are easier to understand if each of them lacks one element. If there is no such example, the solver chooses the sets.
  for (const preferred of instance.preferred.length === 0 ? [[]] : [instance.preferred, []]) {
    const text = instance.text([...instance.facts, ...preferred, ...formulas], terms)
    const [verdict, ...answer] = await ask(solver, { text, steps: stepsMax, hasPatterns: false })
    if (verdict !== "sat") continue
    const values = valuesIn(answer.join(" "))
    return new Map(terms.map((term, index) => [textOf(term), values[index] ?? ""]))
  }
  return null
}

/** Finds a small state from which a step breaks a conjunct, although the state satisfies the invariant. */
export const counterexampleTo = async (
  theory: Theory,
  { step, conjunct }: Pick<Obligation, "step" | "conjunct">,
  sizes: Sizes,
  solver: Solver,
): Promise<Example | null> => {
  const { state, types, invariant, initial } = theory
  const instance = new Instance(theory, sizes)
  const isInitial = step !== null && initial.includes(step)
  const known = isInitial ? [] : invariant.map((each) => formulaIn(theory, each, state))
  const broken = not(formulaIn(theory, conjunct, step?.next ?? state))
  const formulas = [...known, ...(step === null ? [] : [step.condition]), broken].map((formula) => instance.ground(formula))
  const variables = isInitial ? [] : [...types].flatMap(([name, type]) => instance.points(name, type))
  const choices = (step?.choices ?? []).flatMap(({ name, type }) => instance.points(name, type))
  const terms = [...instance.constants, ...(step?.parameters ?? []), ...choices, ...variables]
  const interpretation = await interpret(instance, formulas, terms, solver)
  if (interpretation === null) return null
  const constants = constantsOf(theory, instance, interpretation)
  if (isInitial) return { constants, trace: [traceStep(instance, step.next, null, interpretation)] }
  const first = traceStep(instance, state, null, interpretation)
  return { constants, trace: step === null ? [first] : [first, traceStep(instance, step.next, step, interpretation, first)] }
}
