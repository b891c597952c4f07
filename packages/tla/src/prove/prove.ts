// Proves that the invariant of a specification holds for constant sets of any size.
import type { ResolvedSpec } from "../resolve/resolution.ts"
import type { Part, Step } from "./actions.ts"
import { counterexampleTo, interpret, type Example } from "./counterexample.ts"
import { Instance, type Sizes } from "./instance.ts"
import { all as forAll, and, equal, equivalent, call, implies, no, not, type Formula } from "./logic.ts"
import { problemOf, readTheory, type Conjunct, type Obligation, type Theory } from "./obligations.ts"
import { ask, type Solver } from "./solver.ts"
import { membershipIn } from "./value.ts"

/** A conjunct that is not proved for a step. `example` is null if there is no small state that shows the reason. */
export type Gap = Pick<Obligation, "step" | "conjunct"> & { readonly example: Example | null }

export type Proof = {
  readonly theory: Theory
  /** The number of formulas that the solver has confirmed. */
  readonly proved: number
  readonly gaps: readonly Gap[]
  /** False if there is no gap, and no small instance was found that satisfies the assumptions and Init. */
  readonly isPossible: boolean
  /** True if the solver has confirmed that the assumptions and Init contradict each other. Everything follows from them. */
  readonly isContradictory: boolean
  /** The actions for which no example of a step was found. Empty if there is a gap or a contradiction. */
  readonly idle: readonly IdleAction[]
}

/** Such an action preserves every invariant, even if it is wrong. `isDisabled` is true if the solver has confirmed that it takes no step. */
export type IdleAction = Part & { readonly isDisabled: boolean }

/** A way to use the solver. */
type Attempt = {
  /** True if the solver gets definitions as relations with a name, and false if it gets their bodies. */
  readonly hasRelations: boolean
  readonly hasPatterns: boolean
  readonly steps: number
}

/** The attempts to prove an obligation, the fastest one first. Most obligations need few steps of the solver. */
const attempts: readonly Attempt[] = [
  { hasRelations: true, hasPatterns: true, steps: 200_000 },
  { hasRelations: true, hasPatterns: true, steps: 1_000_000 },
  { hasRelations: false, hasPatterns: true, steps: 1_000_000 },
  { hasRelations: false, hasPatterns: false, steps: 1_000_000 },
]

/** The obligations of a theory, or the `given` ones, and those that the solver cannot confirm. */
export const openObligations = async (
  theory: Theory,
  solver: Solver,
  given?: readonly Obligation[],
): Promise<{ readonly all: readonly Obligation[]; readonly open: readonly Obligation[] }> => {
  const problem = problemOf(theory, true)
  const all = given ?? problem.obligations
  let open = all
  for (const { hasRelations, hasPatterns, steps } of attempts) {
    if (open.length === 0) break
    const { text } = hasRelations ? problem : problemOf(theory, false)
    const lines = await ask(solver, { text: text(open, all.length === open.length ? [] : lemmasFor(open, all)), steps, hasPatterns })
    // With one more line, an answer would count for the wrong formula.
    if (lines.length !== open.length)
      throw new Error(`the solver has ${lines.length} answers to ${open.length} questions: ${lines.join(" ")}`)
    open = open.filter((_, index) => lines[index] !== "unsat")
  }
  return { all, open }
}

/** Proved formulas about a step help to prove the rest about the same step. The consequences of the invariant help as well: they are proved, or reported. */
const lemmasFor = (open: readonly Obligation[], all: readonly Obligation[]): readonly Obligation[] => {
  const isOpen = new Set(open)
  return all.filter((each) => each.step === null || !isOpen.has(each))
}

/** The steps of the solver for an obligation without a small counterexample. It is probably true, so a long search is worthwhile. */
const longSearch = 20_000_000

/** Constant sets of this size. A set is larger if more constants name its elements, because these usually differ. */
const sizesOf = ({ translator: { constants } }: Theory, size: number): Sizes => {
  const named = [...constants.signatures.values()].flatMap(({ args, range }) =>
    args.length === 0 && range.kind === "element" ? [range.sort] : [],
  )
  return new Map([...constants.sorts.keys()].map((sort) => [sort, Math.max(size, named.filter((each) => each === sort).length)]))
}

const exampleFor = async (theory: Theory, obligation: Obligation, solver: Solver): Promise<Example | null> => {
  for (const size of [2, 3, 1]) {
    const example = await counterexampleTo(theory, obligation, sizesOf(theory, size), solver)
    if (example !== null) return example
  }
  return null
}

/** True if the assumptions and Init are true for some small constant sets. */
const hasInstance = async (theory: Theory, solver: Solver): Promise<boolean> => {
  for (const size of [1, 2, 3]) {
    const instance = new Instance(theory, sizesOf(theory, size))
    for (const { condition } of theory.initial)
      if ((await interpret(instance, [instance.ground(condition)], [], solver)) !== null) return true
  }
  return false
}

/** Two elements of a set of sets are equal if they have the same members. */
const extensionality = ({ translator }: Theory, sort: string, elements: string): Formula => {
  const [a, b] = [translator.variable("a", sort), translator.variable("b", sort)]
  const isIn = (one: Formula, set: Formula): Formula => call(membershipIn(sort), [one, set], "Bool")
  const haveSameMembers = translator.forEach(elements, (one) => equivalent(isIn(one, a), isIn(one, b)))
  return forAll([a, b], implies(haveSameMembers, equal(a, b)))
}

const falsity = ({
  theorems: {
    init: { at },
  },
}: Theory): Conjunct => ({ name: "FALSE", at, expr: { kind: "boolean", value: false, at } })

/** True if the solver proves that FALSE holds in all initial states. */
const isContradictory = async (theory: Theory, solver: Solver): Promise<boolean> => {
  const { translator } = theory
  const sorts = [...translator.constants.sorts]
  // The solver uses an assumption only for objects that it knows.
  const objects = sorts.map(([sort]) => translator.variable("one", sort))
  const denial: Theory = {
    ...theory,
    assumptions: [
      ...theory.assumptions,
      ...sorts.flatMap(([sort, { elements }]) => (elements === null ? [] : [extensionality(theory, sort, elements)])),
    ],
    initial: theory.initial.map((step) => ({ ...step, parameters: [...step.parameters, ...objects] })),
    steps: [],
    invariant: [falsity(theory)],
    consequences: [],
  }
  return (await openObligations(denial, solver)).open.length === 0
}

/** The claim that a step never happens. If the step gives new values to variables, it must change one of them to count. */
const neverHappens = (theory: Theory, step: Step): Obligation => {
  const same = [...theory.state].flatMap(([name, value]) => {
    const next = step.next.get(name)
    return next === undefined || next === value ? [] : [theory.translator.equal(next, value, step.at)]
  })
  const condition = same.length === 0 ? step.condition : and([step.condition, not(and(same))])
  return { step: { ...step, condition }, conjunct: falsity(theory), goal: no }
}

/** The first of these steps that happens in a small state. */
const enabledAmong = async (theory: Theory, steps: readonly Step[], solver: Solver): Promise<Step | undefined> => {
  for (const size of [2, 3, 1])
    for (const step of steps)
      if ((await counterexampleTo(theory, neverHappens(theory, step), sizesOf(theory, size), solver)) !== null) return step
  return undefined
}

/** The actions and branches that take no step from a small state that satisfies the invariant. */
const idleActions = async (theory: Theory, solver: Solver): Promise<readonly IdleAction[]> => {
  const idle: IdleAction[] = []
  const [enabled, disabled, examined] = [new Set<Step>(), new Set<Step>(), new Set<string>()]
  // Definitions come before branches, because their names tell more. A part that several actions use needs a step in only one of them.
  const parts = new Map(theory.steps.flatMap((step) => step.parts).map((part) => [part.at, part]))
  for (const part of [...parts.values()].sort((a, b) => Number(a.isBranch) - Number(b.isBranch))) {
    const steps = theory.steps.filter((step) => !disabled.has(step) && step.parts.some(({ at }) => at === part.at))
    const key = steps.map((step) => theory.steps.indexOf(step)).join()
    if (steps.length === 0 || examined.has(key) || steps.some((step) => enabled.has(step))) continue
    examined.add(key)
    const example = await enabledAmong(theory, steps, solver)
    if (example !== undefined) {
      enabled.add(example)
      continue
    }
    const claims = steps.map((step) => neverHappens(theory, step))
    const isDisabled = (await openObligations(theory, solver, claims)).open.length === 0
    // An action whose example is only too large can still have a disabled part.
    if (isDisabled) for (const step of steps) disabled.add(step)
    idle.push({ ...part, isDisabled })
  }
  return idle
}

/** Proves the theorems of the root module, or finds out which step breaks which conjunct. */
export const prove = async (spec: ResolvedSpec, solver: Solver): Promise<Proof> => {
  const theory = readTheory(spec)
  const { all, open } = await openObligations(theory, solver)
  const gaps: Gap[] = []
  let proved = all.length - open.length
  for (const obligation of open) {
    const { step, conjunct } = obligation
    if (gaps.some((gap) => gap.step === step && gap.conjunct === conjunct)) continue
    const example = await exampleFor(theory, obligation, solver)
    if (example === null) {
      const text = problemOf(theory, true).text([obligation], lemmasFor(open, all))
      const [answer] = await ask(solver, { text, steps: longSearch, hasPatterns: true })
      if (answer === "unsat") {
        proved += 1
        continue
      }
    }
    gaps.push({ step, conjunct, example })
  }
  const isPossible = gaps.length > 0 || (await hasInstance(theory, solver))
  const isVoid = !isPossible && (await isContradictory(theory, solver))
  const idle = gaps.length > 0 || isVoid ? [] : await idleActions(theory, solver)
  return { theory, proved, gaps, isPossible, isContradictory: isVoid, idle }
}
