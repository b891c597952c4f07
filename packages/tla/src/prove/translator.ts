// Translates expressions of TLA+ to first-order logic.
import { withoutParentheses } from "../resolve/nodes.ts"
import type { ResolvedSpec } from "../resolve/resolution.ts"
import type { DefinitionSymbol, Symbol } from "../resolve/symbol.ts"
import type { Argument, Bound, Expr, ExprOf } from "../syntax/ast.ts"
import { all, and, call, choose, equal, equivalent, implies, no, not, or, partsOf, some, yes, type Call, type Formula } from "./logic.ts"
import { symbolOf, typeOf, type Constants, type Type } from "./types.ts"
import { unsupported, wrong } from "./unsupported.ts"
import { membershipIn, orderOf, symbolic, zeroOf, type Scope, type Value } from "./value.ts"

const truth = (formula: Formula): Value => ({ kind: "truth", formula })

/** Translates the expressions of one specification. */
export class Translator {
  readonly spec: ResolvedSpec
  readonly constants: Constants
  #variables = 0

  constructor(spec: ResolvedSpec, constants: Constants) {
    this.spec = spec
    this.constants = constants
  }

  /** A new bound name. Its text begins with `name`, followed by `!`. */
  variable(name: string, sort: string): Call {
    this.#variables += 1
    return call(`${name}!${this.#variables}`, [], sort)
  }

  formula(expr: Argument, scope: Scope): Formula {
    const value = this.value(expr, scope)
    if (value.kind !== "truth") throw wrong(expr.at, "a formula is expected here")
    return value.formula
  }

  set(expr: Argument, scope: Scope): Extract<Value, { readonly kind: "set" }> {
    const value = this.value(expr, scope)
    if (value.kind === "set") return value
    const elements = value.kind === "element" ? this.constants.sorts.get(value.sort)?.elements : null
    if (value.kind !== "element" || elements === null || elements === undefined) throw wrong(expr.at, "a set is expected here")
    return { kind: "set", element: elements, has: (element) => call(membershipIn(value.sort), [element, value.term], "Bool") }
  }

  /** Declares the names of quantifiers. `guard` says that they are in their sets. */
  bounds(bounds: readonly Bound[], scope: Scope): { readonly scope: Scope; readonly variables: readonly Call[]; readonly guard: Formula } {
    const names = new Map(scope.names)
    const variables: Call[] = []
    const guards: Formula[] = []
    for (const bound of bounds) {
      if (bound.set === null) throw wrong(bound.at, "the prover needs a set for this name", "Write \\in S after the name.")
      if (bound.pattern === "tuple") throw unsupported({ kind: "tuple", elements: [], at: bound.at })
      const set = this.set(bound.set, scope)
      for (const symbol of this.spec.resolution.bound(bound)) {
        const variable = this.variable(symbol.name, this.#elementSort(set, bound.set))
        names.set(symbol, { kind: "element", term: variable, sort: variable.sort })
        variables.push(variable)
        guards.push(set.has(variable))
      }
    }
    return { scope: { ...scope, names }, variables, guard: and(guards) }
  }

  /** True for two equal values. `at` is the place of the comparison. */
  equal(left: Value, right: Value, at: Expr["at"]): Formula {
    if (left.kind === "truth" && right.kind === "truth") return equivalent(left.formula, right.formula)
    if (left.kind === "element" && right.kind === "element" && left.sort === right.sort) return equal(left.term, right.term)
    if (left.kind === "function" && right.kind === "function" && left.domain === right.domain) {
      const argument = this.variable("i", left.domain)
      return all([argument], this.equal(left.at(argument), right.at(argument), at))
    }
    if (left.kind === "set" && right.kind === "set") {
      const sort = left.element ?? right.element
      if (sort === null) return yes
      if ((right.element ?? sort) === sort) {
        const element = this.variable("x", sort)
        return all([element], equivalent(left.has(element), right.has(element)))
      }
    }
    throw wrong(at, "these values have different types, or types that the prover cannot compare")
  }

  /** The value as an element of a type, which also gives a type to `{}`. Null if the type does not contain the value. */
  typed(value: Value, type: Type): Value | null {
    if (type.kind === "element") return value.kind === "element" && value.sort === type.sort ? value : null
    if (type.kind === "truth") return value.kind === "truth" ? value : null
    if (type.kind === "set")
      return value.kind === "set" && (value.element ?? type.element) === type.element ? { ...value, element: type.element } : null
    if (value.kind !== "function" || value.domain !== type.domain) return null
    if (this.typed(value.at(this.variable("i", type.domain)), type.range) === null) return null
    return { ...value, at: (argument) => this.typed(value.at(argument), type.range) ?? value.at(argument) }
  }

  value(expr: Argument, scope: Scope): Value {
    if (expr.kind === "lambda") throw unsupported(expr)
    const node = withoutParentheses(expr)
    const formulas = (items: readonly Expr[]): readonly Formula[] => items.map((item) => this.formula(item, scope))
    switch (node.kind) {
      case "boolean":
        return truth(node.value ? yes : no)
      case "number":
        return this.#zero(node)
      case "and":
        return truth(and(formulas(node.items)))
      case "or":
        return truth(or(formulas(node.items)))
      case "if":
        return this.#choose(this.formula(node.condition, scope), this.value(node.then, scope), this.value(node.else, scope), node)
      case "case":
        return this.#case(node, scope)
      case "quantifier": {
        const { scope: inner, variables, guard } = this.bounds(node.bounds, scope)
        const body = this.formula(node.body, inner)
        return truth(node.quantifier === "forall" ? all(variables, implies(guard, body)) : some(variables, and([guard, body])))
      }
      case "functionLiteral":
        return this.#function(node, scope)
      case "functionApplication":
        return node.args.reduce((value, arg) => this.#apply(value, arg, scope, node), this.value(node.function, scope))
      case "setEnumeration": {
        const elements = node.elements.map((element) => this.#element(element, scope))
        const other = elements.find(({ sort }) => sort !== elements[0]?.sort)
        if (other !== undefined) throw wrong(node.at, "the elements of this set have different types")
        return { kind: "set", element: elements[0]?.sort ?? null, has: (one) => or(elements.map(({ term }) => equal(one, term))) }
      }
      case "setFilter": {
        const set = this.set(node.bound.set ?? node, scope)
        const [symbol] = this.spec.resolution.bound(node.bound)
        const sort = this.#elementSort(set, node)
        if (symbol === undefined || node.bound.pattern === "tuple") throw unsupported(node)
        const has = (one: Formula): Formula =>
          and([set.has(one), this.formula(node.predicate, this.#with(scope, [symbol], [{ kind: "element", term: one, sort }]))])
        return { kind: "set", element: sort, has }
      }
      case "setMap": {
        const { scope: inner, variables, guard } = this.bounds(node.bounds, scope)
        const { term, sort } = this.#element(node.body, inner)
        return { kind: "set", element: sort, has: (one) => some(variables, and([guard, equal(one, term)])) }
      }
      case "except":
        return node.updates.reduce(
          (base, update) => {
            const path = update.path.flatMap((step) => {
              if (step.kind === "field") throw unsupported({ kind: "field", record: node.base, name: step.name, at: step.at })
              return step.args
            })
            return this.#updated(base, path, (previous) => this.value(update.value, { ...scope, previous }), scope, node)
          },
          this.value(node.base, scope),
        )
      case "previous":
        if (scope.previous === undefined) throw wrong(node.at, "@ has no value here")
        return scope.previous
      case "let":
        return this.value(node.body, scope)
      case "name":
      case "apply":
        return this.#named(node, scope)
      default:
        throw unsupported(node)
    }
  }

  /** The scope for the body of a definition. */
  #with(scope: Scope, symbols: readonly Symbol[], values: readonly Value[]): Scope {
    const names = new Map(scope.names)
    symbols.forEach((symbol, index) => {
      const value = values[index]
      if (value !== undefined) names.set(symbol, value)
    })
    return { ...scope, names }
  }

  /** Reads the arguments of a definition, and returns the scope for its body. */
  called(
    node: ExprOf<"name"> | ExprOf<"apply">,
    definition: DefinitionSymbol,
    scope: Scope,
  ): { readonly body: Expr; readonly scope: Scope } {
    if (definition.recursive || definition.body?.kind !== "expression")
      throw wrong(node.at, `the prover does not support the ${definition.recursive ? "recursive definition" : "function"} ${node.name}`)
    const values = node.kind === "name" ? [] : node.args.map((arg) => this.value(arg, scope))
    return { body: definition.body.expr, scope: this.#with(scope, definition.params, values) }
  }

  #named(node: ExprOf<"name"> | ExprOf<"apply">, scope: Scope): Value {
    const symbol = symbolOf(this.spec.resolution, node)
    const args = node.kind === "apply" ? node.args : []
    const known = symbol === null ? undefined : scope.names.get(symbol)
    if (known !== undefined) {
      // In `Op(x) == x' = x`, the parameter is an expression, and not its current value.
      if (symbol !== null && scope.outside?.get(symbol) === known && !this.#isConstant(known))
        throw wrong(node.at, `the prover does not support ${node.name}' for a parameter that is not constant`, "Write the variable itself.")
      return known
    }
    if (symbol?.kind === "variable") {
      const value = scope.state.get(symbol.name)
      if (value === undefined) throw wrong(node.at, `${symbol.name} has no value here yet`, `Write ${symbol.name}' = … before this line.`)
      return value
    }
    if (symbol?.kind === "constant") {
      const signature = this.constants.signatures.get(symbol.name)
      if (signature === undefined) return { kind: "set", element: symbol.name, has: () => yes }
      const terms = args.map((arg, index) => {
        const { term, sort } = this.#element(arg, scope)
        if (sort !== signature.args[index]) throw wrong(arg.at, `${symbol.name} needs an element of ${signature.args[index] ?? ""} here`)
        return term
      })
      return symbolic(symbol.name, signature.range, terms)
    }
    if (symbol?.kind === "definition") {
      const { body, scope: inner } = this.called(node, symbol, scope)
      const values = symbol.params.flatMap((param) => inner.names.get(param) ?? [])
      const formula = scope.named?.(symbol, values, () => this.formula(body, inner)) ?? null
      return formula === null ? this.value(body, inner) : truth(formula)
    }
    const [left, right] = args
    if (left === undefined) throw unsupported(node)
    return right === undefined ? this.#prefix(node, left, scope) : this.#infix(node, left, right, scope)
  }

  #prefix(node: Expr & { readonly name: string }, operand: Argument, scope: Scope): Value {
    if (node.name === "~") return truth(not(this.formula(operand, scope)))
    if (node.name !== "'") throw unsupported({ ...node, kind: "name", path: [] })
    if (scope.next === null) throw wrong(node.at, "there is no next state here")
    return this.value(operand, { ...scope, state: scope.next, next: null, outside: scope.names })
  }

  /** True if the value is certainly the same in all states. */
  #isConstant(value: Value): boolean {
    const reads = (formula: Formula): boolean =>
      (formula.kind === "call" && this.spec.root.variables.some(({ name }) => name === formula.name)) || partsOf(formula).some(reads)
    return value.kind === "element" && !reads(value.term)
  }

  #infix(node: ExprOf<"name"> | ExprOf<"apply">, left: Argument, right: Argument, scope: Scope): Value {
    const both = (): readonly [Value, Value] => [this.value(left, scope), this.value(right, scope)]
    const sets = (join: (a: Formula, b: Formula) => Formula): Value => {
      const [a, b] = [this.set(left, scope), this.set(right, scope)]
      if (a.element !== null && b.element !== null && a.element !== b.element) throw wrong(node.at, "these sets have different types")
      return { kind: "set", element: a.element ?? b.element, has: (one) => join(a.has(one), b.has(one)) }
    }
    const atMost = (least: Argument, greatest: Argument): Formula => {
      const [a, b] = [this.#element(least, scope), this.#element(greatest, scope)]
      if (a.sort !== b.sort || this.constants.sorts.get(a.sort)?.isOrdered !== true)
        throw wrong(node.at, `${a.sort} has no order`, `Add ASSUME ${a.sort} \\subseteq Nat, if its elements are numbers.`)
      return call(orderOf(a.sort), [a.term, b.term], "Bool")
    }
    switch (node.name) {
      case "=>":
        return truth(implies(this.formula(left, scope), this.formula(right, scope)))
      case "<=>":
      case "=":
        return truth(this.equal(...both(), node.at))
      case "/=":
      case "#":
        return truth(not(this.equal(...both(), node.at)))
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
        const [a, b] = [this.set(left, scope), this.set(right, scope)]
        if (a.element !== null && b.element !== null && a.element !== b.element) throw wrong(node.at, "these sets have different types")
        const one = this.variable("x", a.element ?? this.#elementSort(b, right))
        return truth(all([one], implies(a.has(one), b.has(one))))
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

  /** `a \in S`. The set can also be a type, such as `[Server -> SUBSET Epoch]`. */
  #isIn(left: Argument, right: Argument, scope: Scope): Formula {
    const type = right.kind === "lambda" ? null : typeOf(this.spec.resolution, (name) => this.constants.sorts.has(name), right)
    if (type !== null) {
      if (this.typed(this.value(left, scope), type) !== null) return yes
      throw wrong(left.at, "this value has another type")
    }
    const set = this.set(right, scope)
    const { term, sort } = this.#element(left, scope)
    if ((set.element ?? sort) !== sort) throw wrong(left.at, `an element of ${set.element ?? ""} is expected here`)
    return set.has(term)
  }

  #element(expr: Argument, scope: Scope): Extract<Value, { readonly kind: "element" }> {
    const value = this.value(expr, scope)
    if (value.kind !== "element") throw wrong(expr.at, "an element of a constant set is expected here")
    return value
  }

  #elementSort({ element }: Extract<Value, { readonly kind: "set" }>, { at }: Argument): string {
    if (element === null) throw wrong(at, "this set is always empty")
    return element
  }

  #zero(node: ExprOf<"number">): Value {
    const [sort, another] = [...this.constants.sorts].flatMap(([name, { hasZero }]) => (hasZero ? [name] : []))
    if (node.value !== 0 || sort === undefined) throw unsupported(node)
    if (another !== undefined)
      throw wrong(node.at, `0 can be an element of ${sort} or of ${another}`, "Declare a constant for one of them.")
    return { kind: "element", term: zeroOf(sort), sort }
  }

  #function(node: ExprOf<"functionLiteral">, scope: Scope): Value {
    const [bound] = node.bounds
    const symbols = node.bounds.flatMap((each) => this.spec.resolution.bound(each))
    if (bound === undefined || bound.set === null || symbols.length !== 1)
      throw wrong(node.at, "the prover supports functions with one argument", "Write [a \\in A |-> [b \\in B |-> e]].")
    const domain = this.#elementSort(this.set(bound.set, scope), bound.set)
    if (symbolOf(this.spec.resolution, bound.set)?.kind !== "constant")
      throw wrong(bound.set.at, "the domain of a function must be a constant set")
    return {
      kind: "function",
      domain,
      at: (argument) => this.value(node.body, this.#with(scope, symbols, [{ kind: "element", term: argument, sort: domain }])),
    }
  }

  #apply(value: Value, arg: Expr, scope: Scope, node: Expr): Value {
    if (value.kind !== "function") throw wrong(node.at, "this value is no function")
    const { term, sort } = this.#element(arg, scope)
    if (sort !== value.domain) throw wrong(arg.at, `an element of ${value.domain} is expected here`)
    return value.at(term)
  }

  /** The value with another value at the end of the path. */
  #updated(base: Value, path: readonly Expr[], change: (previous: Value) => Value, scope: Scope, node: Expr): Value {
    const [first, ...rest] = path
    if (first === undefined) return change(base)
    if (base.kind !== "function") throw wrong(node.at, "EXCEPT needs a function")
    const { term, sort } = this.#element(first, scope)
    if (sort !== base.domain) throw wrong(first.at, `an element of ${base.domain} is expected here`)
    const changed = this.#updated(base.at(term), rest, change, scope, node)
    return { ...base, at: (argument) => this.#choose(equal(argument, term), changed, base.at(argument), node) }
  }

  #case(node: ExprOf<"case">, scope: Scope): Value {
    if (node.other === null) throw wrong(node.at, "the prover supports CASE only with OTHER")
    return node.arms.reduceRight(
      (other, { condition, value }) => this.#choose(this.formula(condition, scope), this.value(value, scope), other, node),
      this.value(node.other, scope),
    )
  }

  #choose(condition: Formula, then: Value, otherwise: Value, node: Expr): Value {
    if (then.kind === "truth" && otherwise.kind === "truth") return truth(choose(condition, then.formula, otherwise.formula))
    if (then.kind === "element" && otherwise.kind === "element" && then.sort === otherwise.sort)
      return { ...then, term: choose(condition, then.term, otherwise.term) }
    if (then.kind === "function" && otherwise.kind === "function" && then.domain === otherwise.domain)
      return { ...then, at: (argument) => this.#choose(condition, then.at(argument), otherwise.at(argument), node) }
    if (then.kind === "set" && otherwise.kind === "set" && (then.element ?? otherwise.element) === (otherwise.element ?? then.element))
      return { kind: "set", element: then.element ?? otherwise.element, has: (one) => choose(condition, then.has(one), otherwise.has(one)) }
    throw wrong(node.at, "the two values have different types")
  }
}
