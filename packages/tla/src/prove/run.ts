// Finds a run from Init to a state that violates a formula. The actions of the run are given, and the solver finds their parameters.
import type { TraceStep } from "../explore/result.ts"
import type { Step } from "./actions.ts"
import { constantsOf, interpret, traceStep, type Example } from "./counterexample.ts"
import { Instance, valueAt, type Interpretation, type Sizes } from "./instance.ts"
import { equivalent, not, textOf, withParts, type Call, type Formula } from "./logic.ts"
import { formulaIn, type Conjunct, type Theory } from "./obligations.ts"
import type { Solver } from "./solver.ts"

/** The variables of one state. A variable keeps its name until a step changes it, so the solver has fewer of them. */
type Names = ReadonlyMap<string, string>

/** Finds a run with these steps after which the conjunct is false. Returns null if there is none of this size. */
export const runTo = async (
  theory: Theory,
  script: readonly Step[],
  conjunct: Conjunct,
  sizes: Sizes,
  solver: Solver,
): Promise<Example | null> => {
  const instance = new Instance(theory, sizes)
  const [start] = theory.initial
  if (start === undefined) throw new Error("there is no initial state")
  const formulas: Formula[] = []
  const terms = new Map<string, Call>(instance.constants.map((term) => [textOf(term), term]))

  /** The formula in the state with these names, with the parameters of the step number `index`. */
  const renamed = (formula: Formula, names: Names, index: number): Formula => {
    const parts = withParts(formula, (part) => renamed(part, names, index))
    if (parts.kind !== "call") return parts
    const name = names.get(parts.name) ?? (parts.name.includes("!") ? `${parts.name}@${index}` : parts.name)
    return { ...parts, name }
  }
  const take = ({ condition, next }: Step, before: Names, index: number): Names => {
    formulas.push(renamed(instance.ground(condition), before, index))
    const after = new Map(before)
    for (const [name, type] of theory.types) {
      const value = next.get(name)
      if (value === theory.state.get(name)) continue
      after.set(name, `${name}@${index}`)
      for (const point of instance.points(name, type)) {
        const changed = { ...point, name: `${name}@${index}` }
        const now = renamed(instance.ground(valueAt(value, point.args)), before, index)
        formulas.push(point.sort === "Bool" ? equivalent(changed, now) : { kind: "equal", left: changed, right: now })
        terms.set(textOf(changed), changed)
      }
    }
    return after
  }
  const states = script.reduce<readonly Names[]>(
    (all, step, index) => [...all, take(step, all.at(-1) ?? new Map(), index + 1)],
    [take(start, new Map(), 0)],
  )
  for (const [index, { parameters }] of script.entries())
    for (const parameter of parameters) {
      const own = { ...parameter, name: `${parameter.name}@${index + 1}` }
      terms.set(textOf(own), own)
    }
  formulas.push(renamed(instance.ground(not(formulaIn(theory, conjunct, theory.state))), states.at(-1) ?? new Map(), script.length))

  const found = await interpret(instance, formulas, [...terms.values()], solver)
  if (found === null) return null
  /** The values of the constants, and those of the variables and parameters under their own names. */
  const interpretationOf = (names: Names, step: Step | undefined, index: number): Interpretation => {
    const own = [...theory.types].flatMap(([name, type]) =>
      instance
        .points(name, type)
        .map((point) => [textOf(point), found.get(textOf({ ...point, name: names.get(name) ?? name })) ?? ""] as const),
    )
    const parameters = (step?.parameters ?? []).map(
      (parameter) => [textOf(parameter), found.get(textOf({ ...parameter, name: `${parameter.name}@${index}` })) ?? ""] as const,
    )
    return new Map([...found, ...own, ...parameters])
  }
  const trace = states.reduce<readonly TraceStep[]>((shown, names, index) => {
    const step = script[index - 1]
    return [...shown, traceStep(instance, theory.state, step ?? null, interpretationOf(names, step, index), shown.at(-1))]
  }, [])
  return { constants: constantsOf(theory, instance, found), trace }
}
