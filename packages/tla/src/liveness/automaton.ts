// Translates a temporal formula without actions into an automaton that accepts the behaviours with this formula. A state of the automaton is
// a set of formulas that the rest of the behaviour must satisfy. (Method: Gastin and Oddoux, "Fast LTL to Büchi automata translation".)
import { TlaError } from "../error.ts"
import type { TemporalFormula } from "./formula.ts"
import type { Clause } from "./pattern.ts"

/**
 * A transition that reads one state of a behaviour. It is possible if the state satisfies all clauses of `guard`. `kept` are the promises
 * that it keeps, as a set of bits.
 */
export type Transition = { readonly guard: readonly Clause[]; readonly next: number; readonly kept: number }

/**
 * The automaton begins in state 0. Each formula `<>F` is a promise. A behaviour is accepted if it has infinitely many transitions that keep
 * each promise.
 */
export type Automaton = { readonly transitions: readonly (readonly Transition[])[]; readonly promises: number }

const statesMax = 10_000
const promisesMax = 30

type Ids = ReadonlySet<number>

/** One way to satisfy a formula: the clauses that the current state satisfies, and the formulas that the rest of the behaviour satisfies. */
type Alternative = { readonly guard: Ids; readonly next: Ids }

const none: Ids = new Set()
const union = (a: Ids, b: Ids): Ids => (a.size === 0 ? b : b.size === 0 ? a : new Set([...a, ...b]))
const contains = (all: Ids, some: Ids): boolean => [...some].every((id) => all.has(id))

const combined = (a: readonly Alternative[], b: readonly Alternative[]): readonly Alternative[] =>
  a.flatMap((one) => b.map((other) => ({ guard: union(one.guard, other.guard), next: union(one.next, other.next) })))

/** Creates the automaton of a formula. */
export const automatonOf = (formula: TemporalFormula): Automaton => new Construction().run(formula)

class Construction {
  readonly #formulas: TemporalFormula[] = []
  readonly #clauses: Clause[] = []
  readonly #ids = new Map<string, number>()
  readonly #promises: number[] = []

  run(formula: TemporalFormula): Automaton {
    const states = new Map<string, number>()
    const sets: Ids[] = []
    const stateOf = (formulas: Ids): number => {
      const key = [...formulas].sort((a, b) => a - b).join(" ")
      const known = states.get(key)
      if (known !== undefined) return known
      if (sets.length >= statesMax) throw tooComplex()
      states.set(key, sets.length)
      return sets.push(formulas) - 1
    }
    const items = formula.kind === "and" ? formula.items : [formula]
    stateOf(new Set(items.map((item) => this.#id(item))))
    const choices: (readonly Alternative[])[] = []
    for (let state = 0; state < sets.length; state++) {
      const choice = this.#choices(sets[state] ?? none)
      choices.push(choice)
      for (const { next } of choice) stateOf(next)
    }
    // All promises are known only now.
    const transitions = choices.map((choice) =>
      withoutWeaker(choice.map((each) => ({ ...each, kept: this.#kept(each) }))).map(({ guard, next, kept }) => ({
        guard: [...guard].map((id) => this.#clauses[id] ?? []),
        next: stateOf(next),
        kept,
      })),
    )
    return { transitions, promises: this.#promises.length }
  }

  /** The number of a formula. Equal formulas have the same number. */
  #id(formula: TemporalFormula): number {
    const key = keyOf(formula)
    const known = this.#ids.get(key)
    if (known !== undefined) return known
    const id = this.#formulas.push(formula) - 1
    this.#ids.set(key, id)
    if (formula.kind === "eventually" && this.#promises.push(id) > promisesMax) throw tooComplex()
    return id
  }

  #clause(clause: Clause): number {
    const key = `clause ${clause.map(keyOf).join(" ")}`
    const known = this.#ids.get(key)
    if (known !== undefined) return known
    const id = this.#clauses.push(clause) - 1
    this.#ids.set(key, id)
    return id
  }

  #choices(formulas: Ids): readonly Alternative[] {
    return [...formulas]
      .reduce<readonly Alternative[]>((all, id) => combined(all, this.#alternatives(this.#formulas[id]!)), [{ guard: none, next: none }])
      .filter(({ guard }) => !this.#isContradiction(guard))
  }

  #alternatives(formula: TemporalFormula): readonly Alternative[] {
    switch (formula.kind) {
      case "constant":
        return formula.value ? [{ guard: none, next: none }] : []
      case "literal":
        return [{ guard: new Set([this.#clause([formula])]), next: none }]
      case "and":
        return formula.items.map((item) => this.#alternatives(item)).reduce<readonly Alternative[]>(combined, [{ guard: none, next: none }])
      case "or": {
        const literals = formula.items.filter((item) => item.kind === "literal")
        const others = formula.items.filter((item) => item.kind !== "literal").flatMap((item) => this.#alternatives(item))
        return literals.length === 0 ? others : [{ guard: new Set([this.#clause(literals)]), next: none }, ...others]
      }
      case "always": {
        const again = new Set([this.#id(formula)])
        return this.#alternatives(formula.body).map(({ guard, next }) => ({ guard, next: union(next, again) }))
      }
      case "eventually":
        return [...this.#alternatives(formula.body), { guard: none, next: new Set([this.#id(formula)]) }]
    }
  }

  /** True if a literal and its negation are both necessary. */
  #isContradiction(guard: Ids): boolean {
    const literals = [...guard].flatMap((id) => (this.#clauses[id]!.length === 1 ? this.#clauses[id]! : []))
    return literals.some((one) => literals.some((other) => one.atom === other.atom && one.negated !== other.negated))
  }

  /**
   * The promises that a transition keeps. It keeps `<>F` if the rest of the behaviour need not satisfy `<>F`, or if the transition satisfies
   * F, and `<>F` is necessary only because of another formula.
   */
  #kept({ guard, next }: Alternative): number {
    let kept = 0
    this.#promises.forEach((id, bit) => {
      const formula = this.#formulas[id]!
      const isKept =
        !next.has(id) ||
        (formula.kind === "eventually" &&
          this.#alternatives(formula.body).some((each) => contains(guard, each.guard) && !each.next.has(id) && contains(next, each.next)))
      if (isKept) kept |= 1 << bit
    })
    return kept
  }
}

/** Removes each transition that is possible only if another one is, and that has no advantage over the other one. */
const withoutWeaker = <T extends Alternative & { readonly kept: number }>(transitions: readonly T[]): readonly T[] =>
  transitions.filter(
    (one, i) =>
      !transitions.some(
        (other, j) =>
          i !== j &&
          contains(one.guard, other.guard) &&
          contains(one.next, other.next) &&
          (one.kept & other.kept) === one.kept &&
          // Of two equal transitions, the first one remains.
          (j < i || !(contains(other.guard, one.guard) && contains(other.next, one.next) && one.kept === other.kept)),
      ),
  )

const keyOf = (formula: TemporalFormula): string => {
  switch (formula.kind) {
    case "constant":
      return String(formula.value)
    case "literal":
      return `${formula.negated ? "~" : ""}${formula.atom.index}`
    case "and":
    case "or":
      return `(${formula.items.map(keyOf).join(formula.kind === "and" ? " & " : " | ")})`
    case "always":
    case "eventually":
      return `${formula.kind === "always" ? "[]" : "<>"}${keyOf(formula.body)}`
  }
}

const tooComplex = (): TlaError =>
  new TlaError("semantic", "a temporal property is too complex to be checked", null, "Check its parts as separate properties.")
