// Generates and compiles the program for a specification: the functions that the checker calls.
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { Expr } from "../syntax/ast.ts"
import type { Value } from "../value/value.ts"
import { actionCode } from "./actions.ts"
import type { AssignedSet, Continuation } from "./continuation.ts"
import { Block } from "./block.ts"
import { bindLetDefinitions } from "./calls.ts"
import { inlined } from "./definitions.ts"
import type { Environment } from "./environment.ts"
import type { Generator } from "./generator.ts"
import { loopOver } from "./loops.ts"
import { bindOperand, operandCode, variableName } from "./operands.ts"
import type { Operand } from "./operands.ts"
import { forAllCode } from "./quantifier.ts"
import type { Quantifier } from "./quantifier.ts"
import { runtime } from "./runtime.ts"

/**
 * A part of the next-state relation or of the initial predicate that creates states. Its name is that of the innermost operator that
 * contains it, such as `Receive` in `Next == \E s \in Server : Receive(s)`. An operator with several alternatives (`\/`) has one subaction for
 * each of them. Counterexamples and statistics show the names and locations.
 */
export type Subaction = {
  readonly name: string
  readonly at: SourceLocation
  /** The location of the operator's definition; null for a part of the configured formula itself. */
  readonly definedAt: SourceLocation | null
  readonly parameters: readonly string[]
  /** True if the action itself creates states. False if it only selects one of several other actions. */
  isTaken: boolean
  /** True if it creates initial states. */
  readonly isInitial: boolean
}

/** An expression, and the environment that defines its names. */
export type Formula = {
  readonly expr: Expr
  readonly env: Environment
  /** The formula is evaluated for all values of these quantifiers, and all results must be true. */
  readonly forAll?: readonly Quantifier[]
  /** The names of the arguments that the compiled function takes. */
  readonly params?: readonly string[]
}

/**
 * The compiled functions. The generated variables `v_0`, `v_1`, … hold the current state. `n_0`, `n_1`, … hold the next state while it is
 * built or checked.
 */
export type Program = {
  /** Sets the current state. */
  readonly load: (values: readonly Value[]) => void
  /** Sets the next state. */
  readonly loadNext: (values: readonly Value[]) => void
  /**
   * Clears both states. Each variable is then loaded with `fetch` when it is first read; `isNext` is true for the next state. Works only if
   * the generator has `suppliesVariables`.
   */
  readonly supply: (fetch: (isNext: boolean, index: number) => Value) => void
  readonly next: () => readonly Value[]
  /**
   * Writes the number of each value of the next state into `row` (see `ValueTable`). Copies the numbers of unchanged variables from
   * `current`.
   */
  readonly encodeNext: (row: Int32Array, current: Int32Array) => void
  /**
   * The functions `Init` and `Next`. They call `emit` for each initial state, or for each successor of the current state, with the index of
   * the subaction that created it.
   */
  readonly generate: ReadonlyMap<string, () => void>
  readonly setEmit: (emit: (subaction: number) => void) => void
  /** The functions that evaluate the formulas in `Entries.values`, by key. */
  readonly evaluate: ReadonlyMap<string, (...args: readonly Value[]) => Value>
  readonly subactions: readonly Subaction[]
  /** The values of a subaction's parameters at the last call of `emit`. */
  readonly parameters: (subaction: number) => readonly Value[]
  /** Converts an error from one of these functions into a TlaError with its location in the specification. */
  readonly explain: (error: unknown) => unknown
  /**
   * The same program with other values of declared constants. It reuses the compiled functions, but not their stored results. Numbers and
   * booleans are part of the generated code, so they cannot change.
   */
  readonly withConstants: (values: ReadonlyMap<object, Value>) => Program
}

/** The formulas to compile: actions that create states, and expressions to evaluate. */
export type Entries = { readonly actions: ReadonlyMap<string, Formula>; readonly values: ReadonlyMap<string, Formula> }

/** Generates and compiles a program with the given entry points. */
export const compileProgram = (g: Generator, variables: readonly string[], entries: Entries): Program => {
  const subactions: Subaction[] = []
  const parameterSlots: string[][] = []
  const exported: string[] = []
  for (const [name, formula] of entries.actions) {
    const builder: ActionBuilder = {
      g,
      variables,
      subactions,
      parameterSlots,
      isInitial: name === "Init",
      formula: withoutParentheses(formula.expr),
      roots: new Set(),
    }
    const js = g.fresh(name)
    const body = new Block()
    const root = addSubaction(builder, name, null, [])
    builder.roots.add(root)
    const { expr } = formula
    const env = formula.env.withAssigned(new Set())
    if (g.trail === undefined) splitAction(builder, expr, env, body, root)
    else actionCode(g, expr, env, body, { isShort: true, run: (assigned, b) => emitCode(builder, root, expr, assigned, b) })
    g.top.block.push(`function ${js}() {`, body.toString(), "}")
    exported.push(`[${JSON.stringify(name)}, ${js}]`)
  }
  const values: string[] = []
  for (const [name, formula] of entries.values) {
    const js = g.fresh("entry")
    const body = new Block()
    const { forAll = [], params = [] } = formula
    const code =
      forAll.length === 0
        ? g.expression(formula.expr, formula.env, body)
        : forAllCode(g, forAll, body, (b) => g.boolean(formula.expr, formula.env, b))
    g.top.block.push(`function ${js}(${params.join(", ")}) {`, body.toString(), `return (${code.js}); }`)
    values.push(`[${JSON.stringify(name)}, ${js}]`)
  }
  const text = programText(g, variables, exported, values, parameterSlots)
  g.marks.indexLines(text)
  const factory = new Function("rt", "K", "valueTable", text) as (
    rt: unknown,
    constants: readonly unknown[],
    valueTable: unknown,
  ) => RawProgram
  const programWith = (constants: readonly unknown[]): Program => {
    const raw = factory(runtime, constants, g.valueTable)
    return {
      ...raw,
      generate: new Map(raw.generate),
      evaluate: new Map(raw.evaluate),
      subactions,
      explain: (error) => explain(g, error),
      withConstants: (declared) => {
        const changed = [...constants]
        for (const [symbol, position] of g.constantPositions) changed[position] = declared.get(symbol)
        return programWith(changed)
      },
    }
  }
  return programWith(g.constants)
}

type RawProgram = Omit<Program, "generate" | "evaluate" | "subactions" | "explain" | "withConstants"> & {
  readonly generate: readonly (readonly [string, () => void])[]
  readonly evaluate: readonly (readonly [string, (...args: readonly Value[]) => Value])[]
}

const programText = (
  g: Generator,
  variables: readonly string[],
  actions: readonly string[],
  values: readonly string[],
  slots: readonly (readonly string[])[],
): string => {
  const family = (name: string): readonly string[] => variables.map((_, i) => variableName(name, i))
  const declare = (names: readonly string[]): string => (names.length === 0 ? "" : `let ${names.join(", ")};`)
  const assign = (names: readonly string[]): string => names.map((name, i) => `${name} = values[${i}];`).join(" ")
  const [current, next] = [family("v"), family("n")]
  return [
    '"use strict";',
    ...g.constants.map((_, i) => `const k${i} = K[${i}];`),
    "let emit = () => {};",
    "let currentState = 0;",
    "let nextState = 0;",
    "let supply;",
    declare(current),
    declare(next),
    ...g.extraFamilies.map((name) => declare(Array.from({ length: g.linker.slotCount }, (_, i) => variableName(name, i)))),
    declare([...new Set(slots.flat())]),
    g.top.block.toString(),
    "return {",
    `load(values) { currentState++; ${assign(current)} },`,
    `loadNext(values) { nextState++; ${assign(next)} },`,
    `supply(fetch) { supply = fetch; ${[...current, ...next].map((name) => `${name} = undefined;`).join(" ")} },`,
    `next() { return [${next.join(", ")}]; },`,
    `encodeNext(row, old) { ${next.map((name, i) => `row[${i}] = ${name} === ${current[i]} ? old[${i}] : valueTable.encode(${name});`).join(" ")} },`,
    "setEmit(f) { emit = f; },",
    `generate: [${actions.join(", ")}],`,
    `evaluate: [${values.join(", ")}],`,
    `parameters(subaction) { switch (subaction) { ${slots.map((names, i) => `case ${i}: return [${names.join(", ")}];`).join(" ")} default: return []; } },`,
    "};",
    `//# sourceURL=${g.marks.scriptName}`,
  ].join("\n")
}

const explain = (g: Generator, error: unknown): unknown => {
  if (!(error instanceof Error) || error instanceof TlaError) return error
  const frames = g.marks.frames(error)
  const tooDeep = error instanceof RangeError && error.message.includes("call stack")
  const tooLarge = error instanceof RangeError && error.message.includes("array length")
  if (error.name !== "EvaluationFailure" && !tooDeep && !tooLarge) return error
  const message = tooDeep
    ? "the evaluation is nested too deeply; a recursive definition probably does not end"
    : tooLarge
      ? "a set or function here has too many elements to be built"
      : error.message
  const explained = new TlaError("evaluation", message, frames[0]?.at ?? null)
  // Expressions that are compiled outside of a definition have no text: names in the configuration, assumptions, and parts of properties.
  explained.frames = frames.filter((frame) => frame.text !== "").slice(0, 12)
  return explained
}

type ActionBuilder = {
  readonly g: Generator
  readonly variables: readonly string[]
  readonly subactions: Subaction[]
  readonly parameterSlots: string[][]
  readonly isInitial: boolean
  /** The formula of the entry point, such as the next-state relation. */
  readonly formula: Expr
  /** The subactions that represent the whole formula: the entry point, and `D` if the formula is only the name `D`. */
  readonly roots: Set<number>
}

const addSubaction = (builder: ActionBuilder, name: string, definedAt: SourceLocation | null, parameters: readonly string[]): number => {
  const at = definedAt ?? builder.formula.at
  builder.subactions.push({ name, at, definedAt, parameters, isTaken: false, isInitial: builder.isInitial })
  builder.parameterSlots.push(parameters.map((parameter) => builder.g.fresh(`P_${parameter}`)))
  return builder.subactions.length - 1
}

/** Adds one alternative of a subaction. It has the same parameters, and its own location and counts. */
const addAlternative = (builder: ActionBuilder, subaction: number, at: SourceLocation): number => {
  const whole = builder.subactions[subaction]
  if (whole === undefined) throw new Error(`there is no subaction ${subaction}`)
  builder.subactions.push({ ...whole, at })
  builder.parameterSlots.push(builder.parameterSlots[subaction] ?? [])
  return builder.subactions.length - 1
}

/**
 * Splits an action into its subactions. Follows `\/`, `\E`, LET and named operators, and the last conjunct of the next-state relation.
 * Generates any other expression as a whole. The states that this expression creates belong to the innermost named operator that contains
 * it. `at` is their location: that of the expression, or of the conjunction that ends with it.
 */
const splitAction = (builder: ActionBuilder, expr: Expr, env: Environment, block: Block, subaction: number, at = expr.at): void => {
  const endProbe = builder.g.probe(expr, env, block)
  splitPlainAction(builder, expr, env, block, subaction, at)
  endProbe?.()
}

const splitPlainAction = (
  builder: ActionBuilder,
  expr: Expr,
  env: Environment,
  block: Block,
  subaction: number,
  at: SourceLocation,
): void => {
  const { g } = builder
  const scoped = (generate: (b: Block) => void): void => {
    block.push("{")
    generate(block.nested())
    block.push("}")
  }
  switch (expr.kind) {
    case "parentheses":
    case "label":
      return splitAction(builder, expr.body, env, block, subaction, at)
    case "or":
      for (const item of expr.items) scoped((b) => splitAction(builder, item, env, b, subaction))
      return
    case "and": {
      const last = expr.items.at(-1)
      const guards = expr.items.slice(0, -1)
      // In the next-state relation, the steps of `Guard /\ A` are reported as A. In a named action `A == Guard /\ B`, the steps are
      // reported as A, not as B.
      if (
        last === undefined ||
        builder.isInitial ||
        !builder.roots.has(subaction) ||
        !guards.every((guard) => g.usage.of(guard, env).next === 0n)
      )
        break
      const rest: Continuation = { isShort: false, run: (_, b) => splitAction(builder, last, env, b, subaction, at) }
      const [first, ...others] = guards
      if (first === undefined) return splitAction(builder, last, env, block, subaction, at)
      const condition: Expr = others.length === 0 ? first : { ...expr, items: guards }
      return scoped((b) => actionCode(g, condition, env, b, rest))
    }
    case "quantifier":
      if (expr.quantifier === "forall") break
      return scoped((b) => loopOver(g, expr.bounds, env, b, (bound, inner) => splitAction(builder, expr.body, bound, inner, subaction)))
    case "let":
      return scoped((b) => splitAction(builder, expr.body, bindLetDefinitions(g, expr, env, b), b, subaction))
    case "name":
    case "apply": {
      const reference = g.linker.resolution.reference(expr)
      const target = reference === null ? null : g.linker.target(reference, env)
      if (target?.kind !== "definition" || target.symbol.body?.kind !== "expression") break
      if (g.usage.of(expr, env).next === 0n && env.mode.building === env.mode.next) break
      if (target.symbol.recursive) {
        const recursive = addSubaction(builder, target.symbol.name, target.symbol.at, [])
        return actionCode(g, expr, env, block, { isShort: true, run: (assigned, b) => emitCode(builder, recursive, expr, assigned, b) })
      }
      return scoped((b) => namedAction(builder, expr, target, env, b))
    }
    default:
      break
  }
  const alternative = addAlternative(builder, subaction, at)
  actionCode(g, expr, env, block, { isShort: true, run: (assigned, b) => emitCode(builder, alternative, expr, assigned, b) })
}

type DefinitionTarget = Extract<ReturnType<Generator["linker"]["target"]>, { kind: "definition" }>

/** Generates a named action: a separate JavaScript function if its arguments are plain values, and inline code otherwise. */
const namedAction = (
  builder: ActionBuilder,
  expr: Extract<Expr, { kind: "name" | "apply" }>,
  target: DefinitionTarget,
  env: Environment,
  block: Block,
): void => {
  const { g } = builder
  const { symbol } = target
  const body = symbol.body
  if (body === null) throw new TlaError("semantic", `'${symbol.name}' is used before it is defined`, expr.at)
  const operands = expr.kind === "name" ? [] : expr.args.map((argument): Operand => ({ kind: "argument", argument, env }))
  const subaction = addSubaction(
    builder,
    symbol.name,
    symbol.at,
    symbol.params.filter((param) => param.arity === 0).map((param) => param.name),
  )
  if (expr === builder.formula) builder.roots.add(subaction)
  const slots = builder.parameterSlots[subaction] ?? []
  const primed = g.usage.primesParameter(symbol)
  const strict = g.strictness.ofDefinition(symbol)
  const asValues =
    target.scope.isTop && !primed && expr.kind === "apply"
      ? expr.args.every((argument, i) => {
          const param = symbol.params[i]
          if (param === undefined || param.arity > 0 || argument.kind === "lambda") return false
          return (g.isSafe(argument, env) || strict.has(param)) && g.usage.of(argument, env).next === 0n
        })
      : target.scope.isTop && symbol.params.length === 0
  if (asValues) {
    const js = g.fresh(symbol.name)
    const params = symbol.params.map((param) => g.fresh(param.name))
    const inner = symbol.params.reduce((result, param, i) => result.bindValue(param, params[i] ?? ""), target.env).withAssigned(new Set())
    const function_ = new Block()
    inlined(g, symbol, expr, () => splitAction(builder, body.expr, inner, function_, subaction))
    g.top.block.push(
      `function ${js}(${params.join(", ")}) {`,
      ...slots.map((slot, i) => `${slot} = ${params[i]};`),
      function_.toString(),
      "}",
    )
    block.push(`${g.mark(expr)}${js}(${operands.map((operand) => operandCode(g, operand, block).js).join(", ")});`)
    return
  }
  inlined(g, symbol, expr, () => {
    const inner = symbol.params.reduce(
      (result, param, i) => bindOperand(g, result, param, operands[i], block, strict.has(param), primed),
      target.env,
    )
    let slot = 0
    for (const param of symbol.params) {
      if (param.arity > 0) continue
      const local = inner.lookup(param)
      block.push(`${slots[slot++]} = ${local?.kind === "value" ? local.js : "undefined"};`)
    }
    splitAction(builder, body.expr, inner.withAssigned(new Set()), block, subaction)
  })
}

const emitCode = (builder: ActionBuilder, subaction: number, expr: Expr, assigned: AssignedSet, block: Block): void => {
  const missing = builder.variables.filter((_, i) => !assigned.has(i))
  const taken = builder.subactions[subaction]
  if (taken !== undefined) taken.isTaken = true
  if (missing.length === 0) return block.push("nextState++;", `emit(${subaction});`)
  const { g } = builder
  const name = builder.subactions[subaction]?.name ?? "the action"
  const throwUnassigned = g.constant(() => {
    const some = missing.length === 1 ? `the variable ${missing[0]}` : `the variables ${missing.join(", ")}`
    throw new TlaError(
      "evaluation",
      `${name} does not assign ${some}`,
      withoutParentheses(expr).at,
      "Give each variable a value, or list it under UNCHANGED.",
    )
  })
  block.push(`${g.mark(expr)}${throwUnassigned}();`)
}
