// Proves that the invariant of a specification holds for constant sets of any size.
import type { ResolvedSpec } from "../resolve/resolution.ts"
import { counterexampleTo, interpret, type Example } from "./counterexample.ts"
import { Instance } from "./instance.ts"
import { problemOf, readTheory, type Obligation, type Theory } from "./obligations.ts"
import { ask, type Solver } from "./solver.ts"

/** A conjunct that is not proved for a step. `example` is null if there is no small state that shows the reason. */
export type Gap = Pick<Obligation, "step" | "conjunct"> & { readonly example: Example | null }

export type Proof = {
  readonly theory: Theory
  /** The number of formulas that the solver has confirmed. */
  readonly proved: number
  readonly gaps: readonly Gap[]
  /** False if no small instance satisfies the assumptions and Init. They probably contradict each other, and then everything follows from them. */
  readonly isPossible: boolean
}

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

/** The obligations of a theory, and those that the solver cannot confirm. */
export const openObligations = async (
  theory: Theory,
  solver: Solver,
): Promise<{ readonly all: readonly Obligation[]; readonly open: readonly Obligation[] }> => {
  const problem = problemOf(theory, true)
  const all = problem.obligations
  let open = all
  for (const { hasRelations, hasPatterns, steps } of attempts) {
    if (open.length === 0) break
    const { text } = hasRelations ? problem : problemOf(theory, false)
    const lines = await ask(solver, { text: text(open, all.length === open.length ? [] : lemmasFor(open, all)), steps, hasPatterns })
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

/** The sizes of the constant sets in which the prover looks for counterexamples. */
const smallSizes = [2, 3]

const exampleFor = async (theory: Theory, obligation: Obligation, solver: Solver): Promise<Example | null> => {
  for (const size of smallSizes) {
    const sizes = new Map([...theory.translator.constants.sorts.keys()].map((sort) => [sort, size]))
    const example = await counterexampleTo(theory, obligation, sizes, solver)
    if (example !== null) return example
  }
  return null
}

/** True if the assumptions and Init are true for constant sets with up to three elements. */
const isPossible = async (theory: Theory, solver: Solver): Promise<boolean> => {
  for (const size of [1, ...smallSizes]) {
    const instance = new Instance(theory, new Map([...theory.translator.constants.sorts.keys()].map((sort) => [sort, size])))
    for (const { condition } of theory.initial)
      if ((await interpret(instance, [instance.ground(condition)], [], solver)) !== null) return true
  }
  return false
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
  return { theory, proved, gaps, isPossible: gaps.length > 0 || (await isPossible(theory, solver)) }
}
