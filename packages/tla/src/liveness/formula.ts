// Temporal formulas without quantifiers, in negation normal form. They are created from templates when a check begins.
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import type { Program } from "../compile/program.ts"
import { elements, toText, tupleComponent } from "../value/runtime.ts"
import type { Value } from "../value/value.ts"
import type { BindingTemplate, Call, PredicateTemplate, Template } from "./template.ts"

/** A compiled predicate with its arguments. `index` identifies it. See `PredicateTemplate` for the other fields. */
export type Atom = {
  readonly index: number
  readonly run: () => Value
  readonly isAction: boolean
  readonly changes: boolean
  readonly at: SourceLocation
}

export type Literal = { readonly kind: "literal"; readonly atom: Atom; readonly negated: boolean }

export type TemporalFormula =
  | { readonly kind: "constant"; readonly value: boolean }
  | Literal
  | { readonly kind: "and" | "or"; readonly items: readonly TemporalFormula[] }
  | { readonly kind: "always" | "eventually"; readonly body: TemporalFormula }

/** The limit of nested calls of recursive operators. */
const callsMax = 200

/** Creates formulas from templates. Equal predicates with equal arguments become the same atom. */
export class Instantiation {
  readonly #program: Program
  readonly #encode: (value: Value) => number
  readonly #atoms = new Map<string, Atom>()
  #calls = 0

  /** `encode` returns a number for each different value. */
  constructor(program: Program, encode: (value: Value) => number) {
    this.#program = program
    this.#encode = encode
  }

  get atoms(): readonly Atom[] {
    return [...this.#atoms.values()]
  }

  /** The formula of a template, or its negation. */
  formula(template: Template, isNegated: boolean): TemporalFormula {
    return this.#formula(template, [], isNegated)
  }

  #formula(template: Template, args: readonly Value[], isNegated: boolean): TemporalFormula {
    switch (template.kind) {
      case "predicate":
        return this.#literal(template, args, isNegated)
      case "constant": {
        const value = this.#function(template.key)(...args)
        if (typeof value !== "boolean")
          throw new TlaError("evaluation", `a part of a temporal formula is not a boolean but ${toText(value)}`, null)
        return { kind: "constant", value: value !== isNegated }
      }
      case "fairness":
        return this.#fairness(template, args, isNegated)
      case "not":
        return this.#formula(template.body, args, !isNegated)
      case "and":
      case "or":
        return this.#junction((template.kind === "and") === isNegated ? "or" : "and", template.items, args, isNegated)
      case "always":
      case "eventually":
        return modal((template.kind === "always") === isNegated ? "eventually" : "always", this.#formula(template.body, args, isNegated))
      case "forall":
      case "exists": {
        if (template.call !== undefined) return this.#call(template, template.call, args, isNegated)
        const tuples = elements(this.#function(template.key)(...args))
        return joined(
          (template.kind === "forall") === isNegated ? "or" : "and",
          tuples.map((tuple) => {
            const bound = Array.from({ length: template.count }, (_, i) => tupleComponent(tuple, i, template.count))
            return this.#formula(template.body, [...args, ...bound], isNegated)
          }),
        )
      }
    }
  }

  /** Skips the parts after a constant that decides the result. That ends a recursion. */
  #junction(kind: "and" | "or", templates: readonly Template[], args: readonly Value[], isNegated: boolean): TemporalFormula {
    const items: TemporalFormula[] = []
    for (const template of templates) {
      const item = this.#formula(template, args, isNegated)
      if (item.kind === "constant" && item.value === (kind === "or")) return item
      items.push(item)
    }
    return joined(kind, items)
  }

  #call({ key, count, body }: BindingTemplate, { name, outer, at }: Call, args: readonly Value[], isNegated: boolean): TemporalFormula {
    if (this.#calls === callsMax) {
      throw new TlaError(
        "evaluation",
        `the recursion of the temporal operator ${name} does not end within ${callsMax} calls`,
        at,
        "End it with a condition on the arguments. A condition on the state cannot end it.",
      )
    }
    const tuple = this.#function(key)(...args)
    const values = Array.from({ length: count }, (_, i) => tupleComponent(tuple, i, count))
    this.#calls += 1
    const formula = this.#formula(body, [...args.slice(0, outer), ...values], isNegated)
    this.#calls -= 1
    return formula
  }

  /**
   * Weak fairness is `[]<>(~ENABLED <<A>>_v \/ <<A>>_v)`, strong fairness `<>[]~ENABLED <<A>>_v \/ []<><<A>>_v`.
   */
  #fairness(template: Extract<Template, { kind: "fairness" }>, args: readonly Value[], isNegated: boolean): TemporalFormula {
    const disabled = this.#literal(template.enabled, args, !isNegated)
    const taken = this.#literal(template.taken, args, isNegated)
    const [outer, inner, junction] = isNegated ? (["eventually", "always", "and"] as const) : (["always", "eventually", "or"] as const)
    if (!template.strong) return modal(outer, modal(inner, joined(junction, [disabled, taken])))
    return joined(junction, [modal(inner, modal(outer, disabled)), modal(outer, modal(inner, taken))])
  }

  #literal({ key, isAction, changes, at }: PredicateTemplate, args: readonly Value[], negated: boolean): Literal {
    const name = [key, ...args.map((arg) => this.#encode(arg))].join(" ")
    const known = this.#atoms.get(name)
    if (known !== undefined) return { kind: "literal", atom: known, negated }
    const compiled = this.#function(key)
    const run = args.length === 0 ? compiled : () => compiled(...args)
    const atom = { index: this.#atoms.size, run, isAction, changes, at }
    this.#atoms.set(name, atom)
    return { kind: "literal", atom, negated }
  }

  #function(key: string): (...args: readonly Value[]) => Value {
    const found = this.#program.evaluate.get(key)
    if (found === undefined) throw new Error(`${key} was not compiled`)
    return found
  }
}

/** A conjunction or disjunction without constants, and without parts of the same kind. */
export const joined = (kind: "and" | "or", items: readonly TemporalFormula[]): TemporalFormula => {
  const flat = items.flatMap((item) => (item.kind === kind ? item.items : [item]))
  const neutral = kind === "and"
  if (flat.some((item) => item.kind === "constant" && item.value !== neutral)) return { kind: "constant", value: !neutral }
  const rest = flat.filter((item) => item.kind !== "constant")
  const [only] = rest
  if (only === undefined) return { kind: "constant", value: neutral }
  return rest.length === 1 ? only : { kind, items: rest }
}

/** `[]` or `<>` applied to a formula. */
export const modal = (kind: "always" | "eventually", body: TemporalFormula): TemporalFormula =>
  body.kind === "constant" || body.kind === kind ? body : { kind, body }
