// Finite instances: each constant set has a few elements, so a formula with quantifiers becomes one without. The solver then always gives an answer,
// but only for these sizes.
import type { PlainData } from "../value/plain.ts"
import { and, call, declarations, equivalent, no, not, or, replace, textOf, withParts, yes, type Call, type Formula } from "./logic.ts"
import type { Theory } from "./obligations.ts"
import type { Type } from "./types.ts"
import { membershipIn, orderOf, zeroOf, type State, type Value } from "./value.ts"

/** The number of elements of each constant set. */
export type Sizes = ReadonlyMap<string, number>

/** The value of each function of the logic, by its text with arguments: the name of an element, `true` or `false`. */
export type Interpretation = ReadonlyMap<string, string>

/** The value of a variable at the end of a path of arguments. */
export const valueAt = (value: Value | undefined, path: readonly Formula[]): Formula => {
  const end = path.reduce<Value | undefined>(
    (each, argument) =>
      each?.kind === "function" ? each.at(argument) : each?.kind === "set" ? { kind: "truth", formula: each.has(argument) } : each,
    value,
  )
  if (end?.kind === "element") return end.term
  if (end?.kind === "truth") return end.formula
  throw new Error("a value has fewer arguments than its type")
}

/** A theory with constant sets of these sizes. */
export class Instance {
  readonly #theory: Theory
  readonly #elements: ReadonlyMap<string, readonly Call[]>
  readonly #names: ReadonlySet<string>
  /** The assumptions of the module. */
  readonly facts: readonly Formula[]
  /** If there are as many sets as elements, each set lacks one element. With three servers, the quorums are then the pairs. */
  readonly preferred: readonly Formula[]
  /** The values of all constants. */
  readonly constants: readonly Call[]

  constructor(theory: Theory, sizes: Sizes) {
    this.#theory = theory
    const { sorts, signatures } = theory.translator.constants
    this.#elements = new Map(
      // No name of a specification contains a space.
      [...sorts.keys()].map((sort) => [
        sort,
        Array.from({ length: sizes.get(sort) ?? 1 }, (_, index) => call(`${sort} ${index}`, [], sort)),
      ]),
    )
    this.#names = new Set([...this.#elements.values()].flat().map(({ name }) => name))
    const ordered = [...sorts].flatMap(([sort, { isOrdered }]) => {
      const elements = isOrdered ? this.elements(sort) : []
      return elements.flatMap((a, i) =>
        elements.map((b, j) => {
          const atMost = call(orderOf(sort), [a, b], "Bool")
          return i <= j ? atMost : not(atMost)
        }),
      )
    })
    // Two elements of a set of sets differ in a member.
    const different = [...sorts].flatMap(([sort, { elements }]) => {
      if (elements === null) return []
      const isIn = (one: Call, set: Call): Call => call(membershipIn(sort), [one, set], "Bool")
      const differ = (a: Call, b: Call): Formula => or(this.elements(elements).map((one) => not(equivalent(isIn(one, a), isIn(one, b)))))
      return this.elements(sort).flatMap((a, index, sets) => sets.slice(0, index).map((b) => differ(a, b)))
    })
    this.facts = [...theory.assumptions.map((formula) => this.ground(formula)), ...ordered, ...different]
    this.preferred = [...sorts].flatMap(([sort, { elements }]) => {
      const [sets, members] = [this.elements(sort), elements === null ? [] : this.elements(elements)]
      if (sets.length !== members.length || sets.length < 3) return []
      return sets.flatMap((set, i) =>
        members.map((one, j) => {
          const isIn = call(membershipIn(sort), [one, set], "Bool")
          return i === j ? not(isIn) : isIn
        }),
      )
    })
    this.constants = [
      ...[...signatures].flatMap(([name, { args, range }]) =>
        this.points(
          name,
          args.reduceRight<Type>((type, domain) => ({ kind: "function", domain, range: type }), range),
        ),
      ),
      ...[...sorts].flatMap(([sort, { elements }]) =>
        elements === null
          ? []
          : this.elements(sort).flatMap((set) => this.elements(elements).map((one) => call(membershipIn(sort), [one, set], "Bool"))),
      ),
    ]
  }

  elements(sort: string): readonly Call[] {
    return this.#elements.get(sort) ?? []
  }

  /** All values of a function of the logic that has this type. */
  points(name: string, type: Type, args: readonly Call[] = []): readonly Call[] {
    if (type.kind === "function")
      return this.elements(type.domain).flatMap((argument) => this.points(name, type.range, [...args, argument]))
    if (type.kind === "set") return this.elements(type.element).map((element) => call(name, [...args, element], "Bool"))
    return [call(name, args, type.kind === "element" ? type.sort : "Bool")]
  }

  /** Replaces each quantifier by a list of formulas, one for each element. */
  ground(formula: Formula): Formula {
    if (formula.kind === "all" || formula.kind === "some") {
      const choices = formula.variables.reduce<readonly ReadonlyMap<string, Formula>[]>(
        (maps, { name, sort }) => maps.flatMap((map) => this.elements(sort).map((element) => new Map(map).set(name, element))),
        [new Map()],
      )
      return (formula.kind === "all" ? and : or)(choices.map((choice) => this.ground(replace(formula.body, choice))))
    }
    return this.#simplified(withParts(formula, (part) => this.ground(part)))
  }

  /** Decides equations and comparisons of elements, and replaces 0 by the first element. */
  #simplified(formula: Formula): Formula {
    const [left, right] = formula.kind === "equal" ? [formula.left, formula.right] : formula.kind === "call" ? formula.args : []
    if (formula.kind === "call" && formula.args.length === 0)
      return formula.name === zeroOf(formula.sort).name ? (this.elements(formula.sort)[0] ?? formula) : formula
    if (left?.kind !== "call" || right?.kind !== "call" || !this.#names.has(left.name) || !this.#names.has(right.name)) return formula
    // Two elements with different names are different.
    if (formula.kind === "equal") return no
    if (formula.kind !== "call" || formula.name !== orderOf(left.sort)) return formula
    const names = this.elements(left.sort).map(({ name }) => name)
    return names.indexOf(left.name) <= names.indexOf(right.name) ? yes : no
  }

  /** Asks for an interpretation in which all formulas are true, and for the values of `terms` in it. */
  text(formulas: readonly Formula[], terms: readonly Call[]): string {
    const sorts = [...this.#elements].map(
      ([sort, elements]) => `(declare-datatypes ((|.${sort}| 0)) ((${elements.map((element) => `(${textOf(element)})`).join(" ")})))`,
    )
    return [
      ...sorts,
      ...declarations([...formulas, ...terms], this.#names),
      ...formulas.map((formula) => `(assert ${textOf(formula)})`),
      "(check-sat)",
      ...(terms.length === 0 ? [] : [`(get-value (${terms.map(textOf).join(" ")}))`]),
    ].join("\n")
  }

  /** Evaluates a formula or a term. */
  evaluate(formula: Formula, interpretation: Interpretation): string {
    const interpreted = (part: Formula): Formula => {
      const simple = this.#simplified(withParts(part, interpreted))
      const value = simple.kind === "call" ? interpretation.get(textOf(simple)) : undefined
      if (value === undefined || simple.kind !== "call") return simple
      return simple.sort === "Bool" ? (value === "true" ? yes : no) : call(value, [], simple.sort)
    }
    const result = interpreted(this.ground(formula))
    if (result.kind === "call" && this.#names.has(result.name)) return result.name
    if (result.kind === "true" || result.kind === "false") return result.kind
    throw new Error(`no value for ${textOf(result)}`)
  }

  /** The value of a variable as plain data: numbers for ordered sets, and model values for all others. */
  data(value: Value, type: Type, interpretation: Interpretation): PlainData {
    const element = (one: Call): PlainData => this.#elementData(one, interpretation)
    switch (type.kind) {
      case "truth":
        return this.evaluate(valueAt(value, []), interpretation) === "true"
      case "element": {
        const name = this.evaluate(valueAt(value, []), interpretation)
        return element(call(name, [], type.sort))
      }
      case "set":
        return {
          "#set": this.elements(type.element)
            .filter((one) => this.evaluate(valueAt(value, [one]), interpretation) === "true")
            .map(element),
        }
      case "function":
        return {
          "#fn": this.elements(type.domain).map((one) => {
            if (value.kind !== "function") throw new Error("a function is expected")
            return [element(one), this.data(value.at(one), type.range, interpretation)] as const
          }),
        }
    }
  }

  /** The constant that has this element as its value, such as `Empty`. */
  #constantFor(element: string, sort: string, interpretation: Interpretation): string | undefined {
    const { signatures } = this.#theory.translator.constants
    return [...signatures.keys()].find((name) => interpretation.get(textOf(call(name, [], sort))) === element)
  }

  /** The beginning of the names of a sort's elements: its first letter, or its whole name if the letter is ambiguous. */
  #prefixOf(sort: string): string {
    const { sorts, signatures } = this.#theory.translator.constants
    const letterOf = (name: string): string => name.charAt(0).toLowerCase()
    const letter = letterOf(sort)
    const isShared = [...sorts].some(
      ([other, { isOrdered, elements }]) => other !== sort && !isOrdered && elements === null && letterOf(other) === letter,
    )
    return isShared || [...signatures.keys()].some((name) => name.replace(/\d+$/, "") === letter) ? `${sort}_` : letter
  }

  #elementData({ name, sort }: Call, interpretation: Interpretation): PlainData {
    const kind = this.#theory.translator.constants.sorts.get(sort)
    const index = Number(name.slice(sort.length + 1))
    if (kind?.isOrdered === true) return index
    const inner = kind?.elements ?? null
    if (inner === null) return { "#model": this.#constantFor(name, sort, interpretation) ?? `${this.#prefixOf(sort)}${index + 1}` }
    const members = this.elements(inner).filter(
      (one) => interpretation.get(textOf(call(membershipIn(sort), [one, call(name, [], sort)], "Bool"))) === "true",
    )
    return { "#set": members.map((one) => this.#elementData(one, interpretation)) }
  }

  /** The variables of a state as plain data. */
  state(state: State, interpretation: Interpretation): { readonly [variable: string]: PlainData } {
    return Object.fromEntries([...this.#theory.types].map(([name, type]) => [name, this.data(state.get(name)!, type, interpretation)]))
  }
}
