// Finds the part of a formula that makes it false: the first false conjunct, the element for which a \A is false, and so on, through
// definitions down to a comparison with its values.
import type { SourceLocation } from "../error.ts"
import type { Environment } from "../compile/environment.ts"
import type { Formula, Program } from "../compile/program.ts"
import type { FormulaBuilder } from "../model/formulas.ts"
import type { Model } from "../model/model.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { Symbol } from "../resolve/symbol.ts"
import type { Bound, Expr, ExprOf, Source } from "../syntax/ast.ts"
import { type DividedText, dividedText, sourceText } from "../syntax/print.ts"
import { elements, toText } from "../value/runtime.ts"
import { FunctionLike, SetValue } from "../value/value.ts"
import type { Value } from "../value/value.ts"
import { outsiderOf, strayElement } from "./membership.ts"

/** A name or an expression with its value, as TLA+ text. */
export type NamedValue = { readonly text: string; readonly value: string }

/** A formula on the way to the cause, divided at the part that decides its value. `name` is that of the definition, if it has one. */
export type Passage = DividedText & { readonly name: string | null }

/** The part of a formula that decides its value. */
export type Cause = {
  readonly at: SourceLocation
  readonly text: string
  /** True for a part that should be false, such as A in `~A`. */
  readonly isTrue: boolean
  /** The names that are bound around the part, with the values for which the formula is false. */
  readonly bindings: readonly NamedValue[]
  /** The values of the operands. */
  readonly values: readonly NamedValue[]
  /** The violated formula, and the definitions in it that lead to the part, from the outside to the inside. */
  readonly within: readonly Passage[]
}

/** The two states in which a formula is evaluated. A formula about one state reads `next`. */
export type States = { readonly current: readonly Value[]; readonly next: readonly Value[] }

/** Creates the environment of an expression in a new program. */
type Place = (builder: FormulaBuilder) => Environment

/** An expression that has the value `isTrue`, and the names around it. `wrap` puts it into the LETs that surround it. */
export type Subject = {
  readonly expr: Expr
  readonly place: Place
  readonly wrap: (expr: Expr) => Expr
  readonly isTrue: boolean
  readonly bindings: readonly NamedValue[]
  /** The definitions around the one that contains the expression. */
  readonly within: readonly Passage[]
  readonly definition: { readonly name: string | null; readonly at: SourceLocation }
}

/** The maximum number of definitions and operators through which the search goes. */
const maxSteps = 60

const comparisons = new Set(["=", "/=", "<", ">", "<=", ">=", "\\in", "\\notin", "\\subseteq", "<=>", "\\leq", "\\geq"])

export const unwrapped = (expr: Expr): Expr => expr

/** Finds the cause for the value of a formula. */
export class CauseFinder {
  readonly model: Model
  readonly states: States
  /** The values of bound names. All compiled programs read this array. */
  readonly bound: Value[] = [false]
  /** The expressions through which `find` has gone, from the formula to its cause. */
  readonly path: Subject[] = []

  constructor(model: Model, states: States) {
    this.model = model
    this.states = states
  }

  /** The cause for a false formula. Null if the formula is not false, or cannot be evaluated again. */
  find(make: (builder: FormulaBuilder) => Formula): Cause | null {
    try {
      let formula: Formula | null = null
      const program = this.model.compileFormula((builder) => (formula = make(builder)), [])
      // The compiler does not see the assignment inside the function.
      const made = formula as Formula | null
      if (made === null || this.run(program) !== false) return null
      const { expr } = made
      const definition = { name: null, at: expr.at }
      const place: Place = (builder) => make(builder).env
      return this.#explain({ expr, place, wrap: unwrapped, isTrue: false, bindings: [], within: [], definition })
    } catch {
      // Without an explanation, the violation is still reported.
      return null
    }
  }

  program({ expr, place, wrap }: Subject): Program {
    return this.model.compileFormula((builder) => ({ expr: wrap(expr), env: place(builder) }), this.bound)
  }

  run(program: Program, current = this.states.current): Value {
    program.load(current)
    program.loadNext(this.states.next)
    return program.evaluate.get("value")?.() ?? false
  }

  value(subject: Subject): Value {
    return this.run(this.program(subject))
  }

  #explain(subject: Subject): Cause {
    if (this.path.push(subject) > maxSteps) return this.leaf(subject)
    const inner = this.attempt(() => this.inner({ ...subject, expr: withoutParentheses(subject.expr) }), null)
    return inner === null ? this.leaf(subject) : this.#explain(inner)
  }

  /** A part can fail although the whole formula has a value, and some environments cannot be created again. */
  attempt<T>(run: () => T, otherwise: T): T {
    try {
      return run()
    } catch {
      return otherwise
    }
  }

  /** The part that decides the value of an expression. Null if the expression itself is the cause. */
  inner(subject: Subject): Subject | null {
    const { expr, isTrue, wrap } = subject
    const part = (inner: Expr, value = isTrue): Subject => ({ ...subject, expr: inner, isTrue: value })
    switch (expr.kind) {
      case "label":
        return part(expr.body)
      case "and":
        return isTrue ? null : this.#first(expr.items.map((item) => part(item)))
      case "or":
        return isTrue || expr.items.length === 1 ? this.#first(expr.items.map((item) => part(item))) : null
      case "if":
        return part(this.value(part(expr.condition)) === true ? expr.then : expr.else)
      case "let": {
        const { resolution } = this.model.spec
        const surround = (inner: Expr): Expr => {
          const node: ExprOf<"let"> = { ...expr, body: inner }
          resolution.setLet(node, resolution.let(expr))
          return wrap(node)
        }
        return { ...subject, expr: expr.body, wrap: surround }
      }
      case "quantifier":
        return (expr.quantifier === "exists") === isTrue ? this.witness(subject, expr) : null
      case "actionSubscript":
        return expr.stutter && !isTrue ? part(expr.action) : null
      case "name":
      case "apply":
        return this.#application(subject, expr)
      default:
        return null
    }
  }

  /** The first subject that has its value. */
  #first(subjects: readonly Subject[]): Subject | null {
    return subjects.find((subject) => this.value(subject) === subject.isTrue) ?? null
  }

  #application(subject: Subject, expr: ExprOf<"name" | "apply">): Subject | null {
    const { isTrue, place, wrap } = subject
    const args = expr.kind === "apply" ? expr.args.flatMap((arg) => (arg.kind === "lambda" ? [] : [arg])) : []
    const [first, second] = args
    const part = (inner: Expr, value: boolean): Subject => ({ ...subject, expr: inner, isTrue: value })
    const reference = this.model.spec.resolution.reference(expr)
    if (reference === null) {
      if (expr.name === "~" && first !== undefined) return part(first, !isTrue)
      if (expr.name !== "=>" || first === undefined || second === undefined) return null
      return isTrue ? this.#first([part(first, false), part(second, true)]) : part(second, false)
    }
    const { symbol } = reference
    // A definition in a LET, or one that takes an operator, is not entered, because its environment cannot be created again.
    if (symbol.kind !== "definition" || symbol.inLet || symbol.body?.kind !== "expression") return null
    if (reference.through.length > 0 && wrap !== unwrapped) return null
    if (symbol.params.some(({ arity }) => arity > 0) || symbol.params.length !== args.length) return null
    const { body, params } = symbol
    const values = args.map((arg) => this.#bind(this.value({ ...subject, expr: arg })))
    const inner: Place = (builder) => {
      const env = place(builder)
      const target = builder.linker.target(reference, env)
      if (target.kind !== "definition" || target.symbol !== symbol) throw new Error(`the configuration replaces ${symbol.name}`)
      return params.reduce((result, param, i) => result.bindValue(param, values[i]?.js ?? "false"), target.env)
    }
    const bindings = params.map(({ name }, i) => ({ text: name, value: toText(values[i]?.value ?? false) }))
    const definition = { name: symbol.name, at: body.expr.at }
    return { expr: body.expr, place: inner, wrap: unwrapped, isTrue, bindings, within: this.#passages(subject, expr.at), definition }
  }

  /** Stores a value for the compiled programs. `js` is the expression with which they read it. */
  #bind(value: Value): { readonly js: string; readonly value: Value } {
    this.bound.push(value)
    return { js: `values_[${this.bound.length - 1}]`, value }
  }

  /** The body of a quantifier. `some` gives its names each of their values, until a test is true. */
  quantified(subject: Subject, expr: ExprOf<"quantifier">) {
    const slots = expr.bounds.flatMap((bound) => this.#slots(subject, bound))
    const names = slots.flatMap(({ symbols }) => symbols)
    const start = this.bound.length
    for (const _ of names) this.bound.push(false)
    const place: Place = (builder) =>
      names.reduce((env, symbol, i) => env.bindValue(symbol, `values_[${start + i}]`), subject.place(builder))
    const some = (test: () => boolean, index = 0, at = start): boolean => {
      const slot = slots[index]
      if (slot === undefined) return test()
      return elements(this.run(slot.set)).some((element) => {
        const parts = slot.isTuple && element instanceof FunctionLike ? element.force().values : [element]
        parts.forEach((part, i) => (this.bound[at + i] = part))
        return some(test, index + 1, at + slot.symbols.length)
      })
    }
    const bindings = (): readonly NamedValue[] =>
      names.map((symbol, i) => ({ text: "name" in symbol ? symbol.name : "", value: toText(this.bound[start + i] ?? false) }))
    return { body: { ...subject, expr: expr.body, place }, some, bindings }
  }

  /** The body of a quantifier for the first elements that decide its value. */
  witness(subject: Subject, expr: ExprOf<"quantifier">): Subject | null {
    const { body, some, bindings } = this.quantified(subject, expr)
    // The compiled body reads the current elements from the array.
    const program = this.program(body)
    return some(() => this.run(program) === subject.isTrue) ? { ...body, bindings: [...subject.bindings, ...bindings()] } : null
  }

  #slots(
    subject: Subject,
    bound: Bound,
  ): readonly { readonly symbols: readonly Symbol[]; readonly set: Program; readonly isTuple: boolean }[] {
    if (bound.set === null) throw new Error("a quantifier without a set")
    const set = this.program({ ...subject, expr: bound.set })
    const symbols = this.model.spec.resolution.bound(bound)
    if (bound.pattern === "tuple") return [{ symbols, set, isTuple: true }]
    return symbols.map((symbol) => ({ symbols: [symbol], set, isTuple: false }))
  }

  leaf(subject: Subject): Cause {
    const expr = withoutParentheses(subject.expr)
    const { isTrue, bindings } = subject
    const values = this.attempt(() => this.#operands(subject, expr), [])
    return {
      at: expr.at,
      text: this.text(expr),
      isTrue,
      bindings,
      values: values.filter(({ text }) => bindings.every((known) => known.text !== text)),
      within: this.#passages(subject, expr.at),
    }
  }

  /** The definitions around a part. A definition that consists of this part only explains nothing. */
  #passages({ within, definition: { name, at } }: Subject, part: SourceLocation): readonly Passage[] {
    const passage = { name, ...dividedText(at, part, this.sourceAt(part)) }
    return at.file !== part.file || `${passage.before}${passage.after}`.trim() === "" ? within : [...within, passage]
  }

  sourceAt({ file }: SourceLocation): Source {
    const { spec } = this.model
    return [...spec.modules.values()].find((module) => module.source.file === file)?.source ?? spec.root.source
  }

  text(expr: Expr): string {
    return sourceText(expr, this.sourceAt(expr.at))
  }

  /** The operands of a comparison, or the sets of a quantifier, with their values. Omits literals. */
  #operands(subject: Subject, expr: Expr): readonly NamedValue[] {
    const valued = (exprs: readonly Expr[]) =>
      exprs.map((each) => ({ text: this.text(each), value: this.value({ ...subject, expr: each }) }))
    if (expr.kind === "quantifier") return this.#shown(valued(expr.bounds.flatMap(({ set }) => set ?? [])))
    if (expr.kind !== "apply" || !comparisons.has(expr.name)) return []
    const operands = valued(expr.args.flatMap((arg) => (arg.kind === "lambda" ? [] : [arg])))
    const [left, right] = operands
    if (left === undefined || !(right?.value instanceof SetValue) || subject.isTrue) return this.#shown(operands)
    const outsider =
      expr.name === "\\in"
        ? outsiderOf(left.text, left.value, right.value)
        : expr.name === "\\subseteq" && left.value instanceof SetValue
          ? strayElement(left.text, left.value, right.value)
          : null
    if (outsider === null) return this.#shown(operands)
    const within = outsider.set === right.value ? right.text : outsider.set.symbolicText(toText)
    return [{ text: outsider.text, value: `${toText(outsider.value)}, which is not in ${within}` }]
  }

  #shown(operands: readonly { readonly text: string; readonly value: Value }[]): readonly NamedValue[] {
    return operands.map(({ text, value }) => ({ text, value: toText(value) })).filter(({ text, value }) => text !== value)
  }
}
