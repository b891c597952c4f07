// Finds the parts of definitions that names such as `Inv!2` refer to.
import { TlaError } from "../error.ts"
import type { Bound, Expr, ExprOf, PartStep } from "../syntax/ast.ts"
import { withoutParentheses } from "./nodes.ts"
import type { Resolution } from "./resolution.ts"
import type { BoundSymbol, DefinitionSymbol, FactSymbol, ParameterSymbol } from "./symbol.ts"

/** A part of an expression: the bound names that need arguments, and the LETs that contain the part. */
type Part = { readonly expr: Expr; readonly params: readonly BoundSymbol[]; readonly lets: readonly ExprOf<"let">[] }

/** The definitions that stand for parts of other definitions. */
export class Parts {
  readonly #resolution: Resolution
  readonly #known = new Map<DefinitionSymbol | FactSymbol, Map<string, DefinitionSymbol>>()

  constructor(resolution: Resolution) {
    this.#resolution = resolution
  }

  /**
   * A definition whose body is a part of `symbol`. Its parameters are those of `symbol`, and the names that the steps give a value.
   *
   * @throws TlaError if there is no such part
   */
  definition(symbol: DefinitionSymbol | FactSymbol, steps: readonly PartStep[], module: DefinitionSymbol["module"]): DefinitionSymbol {
    const key = steps.map((step) => JSON.stringify({ ...step, at: 0 })).join()
    const known = this.#known.get(symbol) ?? new Map<string, DefinitionSymbol>()
    this.#known.set(symbol, known)
    const found = known.get(key) ?? this.#create(symbol, steps, module)
    known.set(key, found)
    return found
  }

  #create(symbol: DefinitionSymbol | FactSymbol, steps: readonly PartStep[], module: DefinitionSymbol["module"]): DefinitionSymbol {
    const whole = symbol.kind === "fact" ? symbol.expr : symbol.body?.kind === "expression" ? symbol.body.expr : null
    const [first] = steps
    if (whole === null || (symbol.kind === "definition" && symbol.inLet))
      throw new TlaError(
        "semantic",
        `parts of '${symbol.name}' cannot be named`,
        first?.at ?? symbol.at,
        "Give that part a definition of its own.",
      )
    let part: Part = { expr: whole, params: [], lets: [] }
    for (const step of steps) part = this.#step(part, step, symbol.name)
    const expr = part.lets.reduceRight((body, node) => this.#letAround(node, body), part.expr)
    const params: readonly ParameterSymbol[] = [...(symbol.kind === "definition" ? symbol.params : []), ...part.params]
    return {
      kind: "definition",
      name: symbol.name,
      params,
      arity: params.length,
      at: part.expr.at,
      module: symbol.kind === "definition" ? symbol.module : module,
      inLet: false,
      recursive: false,
      body: { kind: "expression", expr },
    }
  }

  /** The same LET with another body. */
  #letAround(node: ExprOf<"let">, body: Expr): Expr {
    const copy: ExprOf<"let"> = { ...node, body }
    this.#resolution.setLet(copy, this.#resolution.let(node))
    return copy
  }

  #step(part: Part, step: PartStep, whole: string): Part {
    if (step.kind === "whole") return part
    if (step.kind === "label") return this.#labelled(part, step.name) ?? missing(step, `no part of '${whole}' has the label '${step.name}'`)
    const expr = withoutParentheses(part.expr)
    if (expr.kind === "let" && step.kind === "child" && step.index === 1) return { ...part, expr: expr.body, lets: [...part.lets, expr] }
    if (step.kind === "arguments") {
      const inner = boundBy(expr)
      if (inner === null) return missing(step, "the part before these arguments binds no names")
      const symbols = inner.bounds.flatMap((bound) => this.#resolution.bound(bound))
      if (symbols.length !== step.count) return missing(step, `the part before these arguments binds ${symbols.length} names`)
      return { ...part, expr: inner.body, params: [...part.params, ...symbols] }
    }
    const child = operandsOf(expr)[step.index - 1]
    return child === undefined
      ? missing(step, `the expression at ${expr.at.line}:${expr.at.column} has no part ${step.index}`)
      : { ...part, expr: child }
  }

  /** The part with a label, inside of `part`. The names that are bound around it need arguments. */
  #labelled(part: Part, name: string): Part | null {
    const { expr } = part
    if (expr.kind === "label") return expr.name === name ? { ...part, expr: expr.body } : null
    if (expr.kind === "let") return this.#labelled({ ...part, expr: expr.body, lets: [...part.lets, expr] }, name)
    const inner = boundBy(expr)
    if (inner !== null) {
      const symbols = inner.bounds.flatMap((bound) => this.#resolution.bound(bound))
      return this.#labelled({ ...part, expr: inner.body, params: [...part.params, ...symbols] }, name)
    }
    const children = expr.kind === "parentheses" ? [expr.body] : operandsOf(expr)
    for (const child of children) {
      const found = this.#labelled({ ...part, expr: child }, name)
      if (found !== null) return found
    }
    return null
  }
}

const missing = (step: PartStep, detail: string): never => {
  throw new TlaError("semantic", detail, step.at, "Give the part that you mean a definition of its own.")
}

const boundBy = (expr: Expr): { readonly bounds: readonly Bound[]; readonly body: Expr } | null => {
  if (expr.kind === "quantifier" || expr.kind === "setMap" || expr.kind === "functionLiteral") return expr
  if (expr.kind === "choose") return { bounds: [expr.bound], body: expr.body }
  return expr.kind === "setFilter" ? { bounds: [expr.bound], body: expr.predicate } : null
}

/** The parts of an expression, in the order of their numbers. */
const operandsOf = (expr: Expr): readonly Expr[] => {
  const setsOf = (bounds: readonly Bound[]): readonly Expr[] => bounds.flatMap((bound) => (bound.set === null ? [] : [bound.set]))
  switch (expr.kind) {
    case "and":
    case "or": {
      // Without bullets, `A /\ B /\ C` has two parts: `A /\ B` and `C`.
      const [last, ...others] = expr.items.toReversed()
      if (expr.bulleted || last === undefined || others.length < 2) return expr.items
      return [{ ...expr, items: others.toReversed() }, last]
    }
    case "apply":
      return expr.args.flatMap((arg) => (arg.kind === "lambda" ? [] : [arg]))
    case "if":
      return [expr.condition, expr.then, expr.else]
    case "setEnumeration":
    case "tuple":
      return expr.elements
    case "product":
      return expr.factors
    case "functionSet":
      return [expr.domain, expr.range]
    case "functionApplication":
      return [expr.function, ...expr.args]
    case "record":
    case "recordSet":
      return expr.fields.map((field) => field.value)
    case "field":
      return [expr.record]
    case "actionSubscript":
      return [expr.action, expr.subscript]
    case "fairness":
      return [expr.subscript, expr.action]
    case "quantifier":
    case "setMap":
    case "functionLiteral":
      return setsOf(expr.bounds)
    case "choose":
    case "setFilter":
      return setsOf([expr.bound])
    default:
      return []
  }
}
