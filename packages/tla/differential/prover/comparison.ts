/** Compares the prover with the checker on one random module. */
import { exitCodeOf } from "../../cli/prove.ts"
import { TlaError } from "../../src/error.ts"
import { dataText } from "../../src/formats/data-text.ts"
import { loadGrammar, loadSpec, type Spec } from "../../src/index.ts"
import { loadModules } from "../../src/model/load.ts"
import type { NativeState } from "../../src/oracle.ts"
import type { Step } from "../../src/prove/actions.ts"
import { problemOf, readTheory, type Theory } from "../../src/prove/obligations.ts"
import { prove } from "../../src/prove/prove.ts"
import type { Solver } from "../../src/prove/solver.ts"
import type { ResolvedSpec } from "../../src/resolve/resolution.ts"
import { canonical, Meaning } from "./meaning.ts"
import { probes, specimenText, type Specimen } from "./specimen.ts"

/** The result for a module without a difference. Only the last three come from the solver. */
export type Agreement = "refused" | "assumptions false" | "same values" | "proved" | "refuted" | "not proved"

const agree = (what: string, prover: string | boolean, checker: string | boolean): void => {
  if (prover !== checker) throw new Error(`${what}\n  prover:  ${prover}\n  checker: ${checker}`)
}

/** Returns null if the prover refuses the text. */
const accepted = <T>(translate: () => T): T | null => {
  try {
    return translate()
  } catch (error) {
    if (error instanceof TlaError) return null
    throw error
  }
}

const statesText = (states: Iterable<string>): string => [...new Set(states)].toSorted().join("; ")

/** All states to which the steps lead from the state in the table. */
const resultsOf = ({ types }: Theory, steps: readonly Step[], meaning: Meaning): string => {
  const found: string[] = []
  for (const { parameters, choices, condition, next } of steps) {
    const readers = [...types.keys()].toSorted().flatMap((name) => {
      const value = next.get(name)
      return value === undefined ? [] : [meaning.reader(value)]
    })
    meaning.some([...parameters, ...choices.flatMap(({ name, type }) => meaning.points(name, type))], () => {
      if (meaning.holds(condition)) found.push(readers.map((read) => read()).join(", "))
      return false
    })
  }
  return statesText(found)
}

/** Compares the probes, the initial states, and the steps. */
const compareValues = (specimen: Specimen, spec: ResolvedSpec, theory: Theory, meaning: Meaning, { oracle }: Spec): void => {
  const textOf = (state: NativeState): string =>
    Object.entries(oracle.plain(state))
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([, data]) => canonical(data))
      .join(", ")
  const readers = probes.flatMap((name) => {
    const symbol = spec.root.entries.get(name)?.reference.symbol
    if (symbol?.kind !== "definition" || symbol.body === null) throw new Error(`there is no ${name}`)
    const { expr } = symbol.body
    const read = accepted(() => meaning.reader(theory.translator.value(expr, { state: theory.state, next: null, names: new Map() })))
    return read === null ? [] : [[name, read] as const]
  })
  agree("the initial states differ", resultsOf(theory, theory.initial, meaning), statesText(oracle.initialStates().map(textOf)))
  for (const plain of specimen.states) {
    const state = oracle.state(plain)
    const where = `in the state ${dataText(plain)}`
    for (const [name, type] of theory.types) agree(`${name} has its type ${where}`, meaning.define(name, type, plain[name] ?? ""), true)
    for (const [name, read] of readers) agree(`${name} differs ${where}`, read(), canonical(oracle.evaluate(name, state)))
    const successors = oracle.successors(state).map((step) => textOf(step.state))
    agree(`the next states differ ${where}`, resultsOf(theory, theory.steps, meaning), statesText(successors))
  }
}

/** Random formulas are small. A false one would use all steps that the solver gets. */
const stepsMax = 50_000

const compareModule = async (specimen: Specimen, solver: Solver): Promise<Agreement> => {
  const { modules, config, nearMiss, hasProof } = specimen
  const sourceOf = (name: string) => ({ file: `${name}.tla`, text: modules.get(name) ?? "" })
  await loadGrammar()
  const spec = await loadModules(sourceOf("Random"), (name) => (modules.has(name) ? sourceOf(name) : null))
  const theory = accepted(() => readTheory(spec))
  if (theory === null || accepted(() => problemOf(theory, true)) === null) return "refused"
  const verdict = async () => {
    const proof = await prove(spec, (question) => solver({ ...question, steps: Math.min(question.steps, stepsMax) }))
    // Random actions are often disabled, but the invariant of such a module must still hold.
    const steps = proof.theory.steps.map((step) => ({ ...step, frozen: [] }))
    return {
      isProved: exitCodeOf({ ...proof, idle: [], theory: { ...proof.theory, steps } }) === 0,
      isContradictory: proof.isContradictory,
    }
  }
  if (nearMiss === "contradiction" && (await verdict()).isProved) throw new Error("the exit code is 0, with contradictory assumptions")

  const checker = await loadSpec({ modules, root: "Finite", config })
  const isAssumed = checker.evaluate("Assumed") === true
  const meaning = new Meaning(theory.translator.constants, specimen.constants)
  if (meaning.mistyped.length > 0 && isAssumed) throw new Error(`the assumptions do not imply the type of ${meaning.mistyped.join(", ")}`)
  const isTranslated = meaning.mistyped.length === 0 && theory.assumptions.every((formula) => meaning.holds(formula))
  agree("the assumptions differ", isTranslated, isAssumed)
  if (!isAssumed) return "assumptions false"
  compareValues(specimen, spec, theory, meaning, checker)
  if (!hasProof) return "same values"

  const { isProved, isContradictory } = await verdict()
  const { outcome, distinct } = checker.check()
  if (outcome._tag === "Failed") throw outcome.error
  if (isContradictory && distinct > 0) throw new Error("the prover finds a contradiction, but the checker finds an initial state")
  if (isProved && outcome._tag !== "Holds") throw new Error(`the exit code is 0, but the checker finds ${JSON.stringify(outcome)}`)
  return isProved ? "proved" : outcome._tag === "Holds" ? "not proved" : "refuted"
}

/** @throws Error with the module, if prover and checker differ, or if one of them fails */
export const compareProver = (specimen: Specimen, solver: Solver): Promise<Agreement> =>
  compareModule(specimen, solver).catch((cause: unknown) => {
    const reason = cause instanceof TlaError ? cause.format() : cause instanceof Error ? cause.message : String(cause)
    throw new Error(`${reason}\n\n${specimenText(specimen)}`, { cause })
  })
