// Translates expressions of TLA+ to first-order logic, with one rule for each construct. Anything without a rule is refused.
//
// Each rule keeps this true: if the constant sets are not empty, and constants and variables have their types, then the result has the
// value of the expression. The comment at a rule gives the reason. `value.ts` describes the values.
import { withoutParentheses } from "../resolve/nodes.ts"
import type { ResolvedSpec } from "../resolve/resolution.ts"
import type { DefinitionSymbol, Symbol } from "../resolve/symbol.ts"
import type { Argument, Bound, Expr, ExprOf, UpdateStep } from "../syntax/ast.ts"
import { all, and, call, equal, equivalent, implies, no, not, or, some, yes, type Call, type Formula } from "./logic.ts"
import { symbolOf, typeOf, type Constants, type Type } from "./types.ts"
import { unsupported, wrong } from "./unsupported.ts"
import { anyOf, chooseValue, commonSort, element, functionOn, hasType, symbolic, truth } from "./value.ts"
import { membershipIn, orderOf, zeroOf, type State, type Value, type ValueOf } from "./value.ts"

/** The meaning of a name, or of `@`, in the states of the place where it is used. */
type Meaning = (use: Scope) => Value

/** The meanings of bound names, parameters and `@`. A definition in a LET has the names that are valid at its own place. */
export type Names = ReadonlyMap<Symbol | "@", Meaning | Names>

export type Scope = {
  readonly state: State
  /** The variables that already have a value in the next state. Null outside of actions, and inside of `(…)'`. */
  readonly next: State | null
  readonly names: Names
  /** Replaces calls of definitions, so that the solver knows them by name. Returns null to use the body of the definition. */
  readonly named?: (definition: DefinitionSymbol, args: readonly Value[], body: () => Formula) => Formula | null
}

type Named = ExprOf<"name" | "apply">

/** The scope with one more name. Its value is the same in all states. */
export const withName = (scope: Scope, symbol: Symbol, value: Value): Scope => ({
  ...scope,
  names: new Map(scope.names).set(symbol, () => value),
})

/** Translates the expressions of one specification. */
export class Translator {
  readonly spec: ResolvedSpec
  readonly constants: Constants
  #variables = 0

  constructor(spec: ResolvedSpec, constants: Constants) {
    this.spec = spec
    this.constants = constants
  }

  /** The rules for the constructs with their own syntax. */
  value(expr: Argument, scope: Scope): Value {
    const node = expr.kind === "lambda" ? expr : withoutParentheses(expr)
    switch (node.kind) {
      // The operands are formulas, so they are TRUE or FALSE.
      case "boolean":
        return truth(node.value ? yes : no)
      case "and":
      case "or":
        return truth((node.kind === "and" ? and : or)(node.items.map((item) => this.formula(item, scope))))
      // A set contains only elements of its sort, so the quantifier can range over the sort.
      case "quantifier": {
        const { scope: inner, variables, guard } = this.bounds(node.bounds, scope)
        const body = this.formula(node.body, inner)
        return truth(node.quantifier === "forall" ? all(variables, implies(guard, body)) : some(variables, and([guard, body])))
      }
      // All branches have a value, so it does not matter that the logic has no order of evaluation.
      case "if":
        return chooseValue(this.formula(node.condition, scope), this.value(node.then, scope), this.value(node.else, scope), node.at)
      // With OTHER, one arm always applies. As in TLC, the first true condition counts.
      case "case":
        if (node.other === null) throw wrong(node.at, "the prover supports CASE only with OTHER")
        return node.arms.reduceRight(
          (other, { condition, value }) => chooseValue(this.formula(condition, scope), this.value(value, scope), other, node.at),
          this.value(node.other, scope),
        )
      // An assumption says that 0 is in this sort.
      case "number": {
        const [sort, another] = [...this.constants.sorts].flatMap(([name, { hasZero }]) => (hasZero ? [name] : []))
        if (node.value !== 0 || sort === undefined) throw unsupported(node)
        if (another !== undefined)
          throw wrong(node.at, `0 can be an element of ${sort} or of ${another}`, "Declare a constant for one of them.")
        return element(zeroOf(sort), sort)
      }
      // The three forms of sets get the definition of their membership in TLA+.
      case "setEnumeration": {
        const [first] = node.elements
        const sort = first === undefined ? null : this.#expect("element", first, scope).sort
        const terms = node.elements.map((each) => this.#term(each, sort, scope))
        return { kind: "set", element: sort, has: (one) => or(terms.map((term) => equal(one, term))) }
      }
      case "setFilter": {
        const { set, sort, symbol } = this.#singleBound([node.bound], node, scope)
        const has = (one: Formula): Formula =>
          and([set.has(one), this.formula(node.predicate, withName(scope, symbol, element(one, sort)))])
        // Refuses a wrong predicate even if the set is never used.
        has(anyOf(sort))
        return { kind: "set", element: sort, has }
      }
      case "setMap": {
        const { sort } = this.#expect("element", node.body, this.bounds(node.bounds, scope).scope)
        // Each test gets its own bound names, so two tests in one formula stay independent.
        const has = (one: Formula): Formula => {
          const { scope: inner, variables, guard } = this.bounds(node.bounds, scope)
          return some(variables, and([guard, equal(one, this.#term(node.body, sort, inner))]))
        }
        return { kind: "set", element: sort, has }
      }
      // The domain is a whole sort, so every argument of that sort is in it. A function on a subset would be undefined for some.
      case "functionLiteral": {
        const { sort, symbol, expr: domain } = this.#singleBound(node.bounds, node, scope)
        if (this.type(domain)?.kind !== "element")
          throw wrong(
            domain.at,
            `the domain of a function must be all of ${sort}, by its name`,
            `Write [${symbol.name} \\in ${sort} |-> …], with any value for the other elements.`,
          )
        return functionOn(sort, (argument) => this.value(node.body, withName(scope, symbol, element(argument, sort))))
      }
      case "functionApplication": {
        const { domain, at } = this.#expect("function", node.function, scope)
        return at(this.#key(node, domain, scope))
      }
      // Each update changes the result of the one before it.
      case "except":
        return node.updates.reduce((base, { path, value }) => this.#updated(base, path, value, scope), this.value(node.base, scope))
      case "previous": {
        const meaning = scope.names.get("@")
        if (typeof meaning !== "function") throw wrong(node.at, "@ has no value here")
        return meaning(scope)
      }
      case "let":
        return this.value(node.body, this.inLet(node, scope))
      case "name":
      case "apply":
        return this.#named(node, scope)
      default:
        throw unsupported(node)
    }
  }

  /** The rules for names. */
  #named(node: Named, scope: Scope): Value {
    const symbol = symbolOf(this.spec.resolution, node)
    const args = node.kind === "apply" ? node.args : []
    switch (symbol?.kind) {
      // `called` refuses operators as parameters, so these names have no arguments.
      case "bound":
      case "parameter": {
        const meaning = scope.names.get(symbol)
        if (typeof meaning !== "function") throw unsupported(node)
        return meaning(scope)
      }
      case "variable": {
        const value = scope.state.get(symbol.name)
        if (value !== undefined) return value
        throw wrong(node.at, `${symbol.name} has no value here yet`, `Give ${symbol.name} its value with = or \\in before this line.`)
      }
      // A constant set is its whole sort. Any other constant has its type for all arguments of its sorts.
      case "constant": {
        const signature = this.constants.signatures.get(symbol.name)
        if (args.length !== (signature?.args.length ?? 0)) throw wrong(node.at, `${symbol.name} is declared with other arguments, too`)
        if (signature === undefined) return { kind: "set", element: symbol.name, has: () => yes }
        const terms = args.map((arg, index) => this.#term(arg, signature.args[index] ?? null, scope))
        return symbolic(symbol.name, signature.range, terms)
      }
      // A call means the body of the definition.
      case "definition": {
        const { body, scope: inner } = this.called(node, symbol, scope)
        const values = (): readonly Value[] => args.map((arg) => this.value(arg, scope))
        const formula = scope.named?.(symbol, values(), () => this.formula(body, inner)) ?? null
        return formula === null ? this.value(body, inner) : truth(formula)
      }
      // No module can define the operators of the language, and only the standard modules for numbers have `<=` and `<`.
      case undefined:
      case "library": {
        const [left, right] = args
        if (left === undefined) throw unsupported(node)
        return right === undefined ? this.#prefix(node, left, scope) : this.#infix(node, left, right, scope)
      }
      default:
        throw unsupported(node)
    }
  }

  #prefix(node: Named, operand: Argument, scope: Scope): Value {
    if (node.name === "~") return truth(not(this.formula(operand, scope)))
    if (node.name !== "'") throw unsupported(node)
    // `e'` is `e` in the next state.
    if (scope.next === null) throw wrong(node.at, "there is no next state here")
    return this.value(operand, { ...scope, state: scope.next, next: null })
  }

  #infix(node: Named, left: Argument, right: Argument, scope: Scope): Value {
    // The sort contains only natural numbers, whose order is total.
    const atMost = (least: Argument, greatest: Argument): Formula => {
      const { term, sort } = this.#expect("element", least, scope)
      if (this.constants.sorts.get(sort)?.isOrdered !== true)
        throw wrong(node.at, `${sort} has no order`, `Add ASSUME ${sort} \\subseteq Nat, if its elements are numbers.`)
      return call(orderOf(sort), [term, this.#term(greatest, sort, scope)], "Bool")
    }
    // The operators on sets get the definition of their membership in TLA+.
    const sets = (join: (a: Formula, b: Formula) => Formula): ValueOf<"set"> => {
      const [a, b] = [this.set(left, scope), this.set(right, scope)]
      return { kind: "set", element: commonSort(a, b, node.at), has: (one) => join(a.has(one), b.has(one)) }
    }
    switch (node.name) {
      case "=>":
        return truth(implies(this.formula(left, scope), this.formula(right, scope)))
      case "<=>":
        return truth(equivalent(this.formula(left, scope), this.formula(right, scope)))
      case "=":
        return truth(this.equal(this.value(left, scope), this.value(right, scope), node.at))
      case "/=":
        return truth(not(this.equal(this.value(left, scope), this.value(right, scope), node.at)))
      case "<=":
        return truth(atMost(left, right))
      case ">=":
        return truth(atMost(right, left))
      case "<":
        return truth(not(atMost(right, left)))
      case ">":
        return truth(not(atMost(left, right)))
      case "\\in":
        return truth(this.#isIn(left, right, scope))
      case "\\notin":
        return truth(not(this.#isIn(left, right, scope)))
      case "\\subseteq": {
        const { element: sort, has } = sets(implies)
        return truth(this.forEach(sort, has))
      }
      case "\\cup":
        return sets((a, b) => or([a, b]))
      case "\\cap":
        return sets((a, b) => and([a, b]))
      case "\\":
        return sets((a, b) => and([a, not(b)]))
      default:
        throw unsupported(node)
    }
  }

  /** `left = right`. Sets are equal if they have the same elements, and functions on one domain if they have the same results. */
  equal(left: Value, right: Value, at: Expr["at"]): Formula {
    if (left.kind === "truth" && right.kind === "truth") return equivalent(left.formula, right.formula)
    if (left.kind === "element" && right.kind === "element" && left.sort === right.sort) return equal(left.term, right.term)
    if (left.kind === "function" && right.kind === "function" && left.domain === right.domain)
      return this.forEach(left.domain, (one) => this.equal(left.at(one), right.at(one), at))
    if (left.kind === "set" && right.kind === "set")
      return this.forEach(commonSort(left, right, at), (one) => equivalent(left.has(one), right.has(one)))
    throw wrong(at, "these values have different types, or types that the prover cannot compare")
  }

  /** `a \in S`. A value is in its own type, such as `[Server -> SUBSET Epoch]`. It may or may not be in another type. */
  #isIn(left: Argument, right: Argument, scope: Scope): Formula {
    const type = this.type(right)
    if (type === null) {
      const set = this.set(right, scope)
      return set.has(this.#term(left, set.element, scope))
    }
    if (!hasType(this.value(left, scope), type)) throw wrong(left.at, "this value has another type")
    return yes
  }

  /** One update of EXCEPT. Each key is in the domain, so the update takes effect, and `@` has a value. */
  #updated(base: Value, [step, ...rest]: readonly UpdateStep[], value: Expr, scope: Scope): Value {
    if (step === undefined) {
      const previous: Meaning = (use) => {
        if (use.state !== scope.state) throw wrong(value.at, "the prover does not support @ in the next state")
        return base
      }
      return this.value(value, { ...scope, names: new Map(scope.names).set("@", previous) })
    }
    if (step.kind === "field") throw unsupported({ kind: "field", record: value, name: step.name, at: step.at })
    if (base.kind !== "function") throw wrong(step.at, "EXCEPT needs a function")
    const key = this.#key(step, base.domain, scope)
    const changed = this.#updated(base.at(key), rest, value, scope)
    return functionOn(base.domain, (argument) => chooseValue(equal(argument, key), changed, base.at(argument), value.at))
  }

  /** The argument in `f[a]` or `![a]`. `[a, b]` is the single key `<<a, b>>`, and not `[a][b]`. */
  #key({ args: [key, another], at }: Pick<ExprOf<"functionApplication">, "args" | "at">, domain: string, scope: Scope): Formula {
    if (key === undefined || another !== undefined) throw wrong(at, "the prover supports functions with one argument", "Write [a][b].")
    return this.#term(key, domain, scope)
  }

  /** The scope for the body of a LET. */
  inLet(node: ExprOf<"let">, scope: Scope): Scope {
    // Each definition can use those before it, so all share this map. None can use itself, because recursion is refused.
    const names = new Map(scope.names)
    for (const symbol of this.spec.resolution.let(node)) names.set(symbol, names)
    return { ...scope, names }
  }

  /**
   * The body of a definition, with the names of the place where it is written. A parameter stands for the text of its argument, with the
   * names of the call. So in `Op(v) == v' = v`, the argument is read once in each state.
   */
  called(node: Named, definition: DefinitionSymbol, scope: Scope): { readonly body: Expr; readonly scope: Scope } {
    if (definition.recursive || definition.body?.kind !== "expression")
      throw wrong(node.at, `the prover does not support recursive definitions and definitions of functions, such as ${node.name}`)
    const around = scope.names.get(definition)
    const names = new Map(typeof around === "object" ? around : [])
    for (const [index, param] of definition.params.entries()) {
      const arg = node.kind === "apply" ? node.args[index] : undefined
      if (arg === undefined || param.arity > 0)
        throw wrong(node.at, "the prover does not support operators as arguments", `Write one ${node.name} for each operator.`)
      names.set(param, (use) => this.value(arg, { ...use, names: scope.names }))
    }
    return { body: definition.body.expr, scope: { ...scope, names } }
  }

  /** Declares the names of quantifiers as new variables of the logic. `guard` says that they are in their sets. */
  bounds(bounds: readonly Bound[], scope: Scope): { readonly scope: Scope; readonly variables: readonly Call[]; readonly guard: Formula } {
    const declared = bounds
      .flatMap((bound) => this.#namesOf(bound, scope))
      .map((name) => ({ ...name, term: this.variable(name.symbol.name, name.sort) }))
    return {
      scope: declared.reduce((inner, { symbol, term, sort }) => withName(inner, symbol, element(term, sort)), scope),
      variables: declared.map(({ term }) => term),
      guard: and(declared.map(({ set, term }) => set.has(term))),
    }
  }

  #namesOf(bound: Bound, scope: Scope): readonly BoundName[] {
    const { set: expr, pattern, at } = bound
    if (expr === null) throw wrong(at, "the prover needs a set for this name", "Write \\in S after the name.")
    if (pattern === "tuple") throw unsupported({ kind: "tuple", elements: [], at })
    const set = this.set(expr, scope)
    const sort = set.element
    if (sort === null) throw wrong(expr.at, "this set is always empty")
    return this.spec.resolution.bound(bound).map((symbol) => ({ symbol, expr, set, sort }))
  }

  #singleBound(bounds: readonly Bound[], node: Expr, scope: Scope): BoundName {
    const [name, another] = bounds.flatMap((bound) => this.#namesOf(bound, scope))
    if (name !== undefined && another === undefined) return name
    throw wrong(node.at, "the prover supports functions with one argument", "Write [a \\in A |-> [b \\in B |-> e]].")
  }

  /** A new bound name. Its text begins with `name`, followed by `!`. */
  variable(name: string, sort: string): Call {
    this.#variables += 1
    return call(`${name}!${this.#variables}`, [], sort)
  }

  /** A formula about each element of a sort. Without a sort, it is about the elements of `{}`. */
  forEach(sort: string | null, body: (one: Call) => Formula): Formula {
    if (sort === null) return yes
    const one = this.variable("x", sort)
    return all([one], body(one))
  }

  /** The type that an expression names, or null. */
  type(expr: Argument): Type | null {
    return expr.kind === "lambda" ? null : typeOf(this.spec.resolution, this.constants.sorts, expr)
  }

  formula(expr: Argument, scope: Scope): Formula {
    return this.#expect("truth", expr, scope).formula
  }

  /** A set. An element of a constant set of sets, such as a quorum, is one as well. */
  set(expr: Argument, scope: Scope): ValueOf<"set"> {
    const value = this.value(expr, scope)
    if (value.kind === "set") return value
    const elements = value.kind === "element" ? (this.constants.sorts.get(value.sort)?.elements ?? null) : null
    if (value.kind !== "element" || elements === null) throw wrong(expr.at, "a set is expected here")
    return { kind: "set", element: elements, has: (one) => call(membershipIn(value.sort), [one, value.term], "Bool") }
  }

  /** An element of this sort, or of any sort for null. */
  #term(expr: Argument, sort: string | null, scope: Scope): Formula {
    const value = this.#expect("element", expr, scope)
    if (value.sort !== (sort ?? value.sort)) throw wrong(expr.at, `an element of ${sort ?? ""} is expected here`)
    return value.term
  }

  #expect<Kind extends keyof typeof expected>(kind: Kind, expr: Argument, scope: Scope): ValueOf<Kind> {
    const value = this.value(expr, scope)
    if (value.kind !== kind) throw wrong(expr.at, `${expected[kind]} is expected here`)
    return value as ValueOf<Kind>
  }
}

/** A bound name with its set. */
type BoundName = { readonly symbol: Symbol; readonly expr: Expr; readonly set: ValueOf<"set">; readonly sort: string }

const expected = { truth: "a formula", element: "an element of a constant set", function: "a function" }
