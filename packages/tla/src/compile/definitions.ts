// Generates calls of user definitions. A definition can become several JavaScript functions: one for each combination of the state that it
// reads, its instance, and the arguments that are evaluated lazily.
import { TlaError } from "../error.ts"
import type { DefinitionSymbol, ParameterSymbol } from "../resolve/symbol.ts"
import type { Expr } from "../syntax/ast.ts"
import { anyCode, Block, appendBlock } from "./block.ts"
import type { Code } from "./block.ts"
import type { Environment } from "./environment.ts"
import { recursiveFunctionCode } from "./functions.ts"
import type { Generator } from "./generator.ts"
import { bindOperand, isVolatile, operandCode, operatorFunction, variableName } from "./operands.ts"
import type { Operand } from "./operands.ts"
import { inline } from "./references.ts"
import type { Target } from "./references.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import { isEvaluatedOnce } from "./usage-flags.ts"
import type { Usage } from "./usage-flags.ts"

type DefinitionTarget = Extract<Target, { kind: "definition" }>

/** The current depth of inlining for each definition. A limit is necessary, because inlining a recursive definition would not end. */
const inlineDepth = new Map<DefinitionSymbol, number>()
const maxInlineDepth = 40

/** The number of copies of a definition in one program, for definitions that take an operator as an argument. */
const copies = new WeakMap<Generator, Map<DefinitionSymbol, number>>()
const maxCopies = 100
/** The number of copies that can contain each other, as in `F(Op, F(Op, x))`. */
const maxNestedCopies = 4

/**
 * True if a definition that takes an operator is generated inline. The passed operator can then evaluate its own arguments lazily. After many
 * copies, the definition becomes a function, because the number of copies can grow exponentially in a chain of such definitions.
 */
const isCopied = (g: Generator, symbol: DefinitionSymbol): boolean => {
  if (symbol.recursive || symbol.params.every((param) => param.arity === 0)) return false
  const counts = copies.get(g) ?? new Map<DefinitionSymbol, number>()
  copies.set(g, counts)
  const count = counts.get(symbol) ?? 0
  counts.set(symbol, count + 1)
  return count < maxCopies && (inlineDepth.get(symbol) ?? 0) < maxNestedCopies
}

/** Runs `generate`, which generates the body of `symbol` inline. Fails if the definition is recursive and inlined too often. */
export const inlined = <T>(g: Generator, symbol: DefinitionSymbol, at: Expr, generate: () => T): T => {
  const depth = inlineDepth.get(symbol) ?? 0
  if (symbol.recursive && depth >= maxInlineDepth) {
    throw new TlaError(
      "semantic",
      `the recursive operator '${symbol.name}' is used as an action, primes a parameter, or comes from an INSTANCE in a LET or with parameters`,
      at.at,
      "This is not supported; write it without recursion.",
    )
  }
  inlineDepth.set(symbol, depth + 1)
  try {
    return g.inside(symbol, generate)
  } finally {
    inlineDepth.set(symbol, depth)
  }
}

/** Generates the use of a definition: a call of its JavaScript function, or the code of its body if the definition cannot be a function. */
export const definitionCode = (g: Generator, expr: Expr, target: DefinitionTarget, operands: readonly Operand[], block: Block): Code => {
  const { symbol } = target
  const { body } = symbol
  if (body === null) throw new TlaError("semantic", `'${symbol.name}' is used before it is defined`, expr.at)
  const primed = g.usage.passed.primesOperand(symbol, operands, target.env)
  if (target.scope === inline || primed || isCopied(g, symbol)) {
    return inlined(g, symbol, expr, () => {
      if (body.kind === "function") return recursiveFunctionCode(g, symbol, body, target.env, block)
      const strict = g.strictness.ofDefinition(symbol)
      const inner = symbol.params.reduce(
        (result, param, i) => bindOperand(g, result, param, operands[i], block, strict.has(param), primed),
        target.env,
      )
      return g.expression(body.expr, inner, block)
    })
  }
  const usage = g.usage.of(body.expr, target.env)
  const checked = prepareChecked(usage, target.env, block)
  const inner = checked ? target.env.withAssigned("checked") : target.env.withAssigned(null)
  if (symbol.params.length === 0) return nullaryCode(g, expr, target, inner, usage)
  const strict = g.strictness.ofDefinition(symbol)
  const lazy = symbol.params.map((param, i) => isLazyArgument(g, strict, param, operands[i]))
  const { js, type } = definitionFunction(g, target, inner, usage, lazy)
  const args = symbol.params.map((param, i) => argumentText(g, param, operands[i], lazy[i] === true, block, expr))
  return { js: `${g.mark(expr)}${js}(${args.join(", ")})`, type }
}

/**
 * Normally, the function of a definition reads variables without testing that they have a value. If the body reads variables of the new
 * state that are not assigned yet, `prepareChecked` generates code that clears them, and returns true. The caller must then use the variant
 * of the function that tests each variable.
 */
const prepareChecked = (usage: Usage, env: Environment, block: Block): boolean => {
  const { building } = env.mode
  if (env.assigned === null || building === null) return false
  if (env.assigned === "checked") return true
  const read = (building === env.mode.current ? usage.current : 0n) | (building === env.mode.next ? usage.next : 0n)
  let checked = false
  for (let index = 0, bits = read; bits !== 0n; index++, bits >>= 1n) {
    if ((bits & 1n) === 0n || env.assigned.has(index)) continue
    block.push(`${variableName(building, index)} = undefined;`)
    checked = true
  }
  return checked
}

/** True if an argument must be evaluated lazily. `strict` contains the parameters that the operator always evaluates. */
export const isLazyArgument = (
  g: Generator,
  strict: ReadonlySet<object>,
  param: ParameterSymbol,
  operand: Operand | undefined,
): boolean => {
  if (operand === undefined || operand.kind === "code" || param.arity > 0 || operand.argument.kind === "lambda") return false
  return !strict.has(param) && !g.isSafe(operand.argument, operand.env)
}

/** The JavaScript text of an argument. A lazy argument becomes a function that evaluates it at its first use. */
export const argumentText = (
  g: Generator,
  param: ParameterSymbol,
  operand: Operand | undefined,
  lazy: boolean,
  block: Block,
  at: Expr,
): string => {
  if (operand === undefined) throw new Error(`no argument for ${param.name}`)
  if (operand.kind === "argument" && param.arity > 0) return operatorFunction(g, operand.argument, param.arity, operand.env, at)
  if (!lazy || operand.kind === "code" || operand.argument.kind === "lambda") return operandCode(g, operand, block).js
  const passed = thunkOf(g, operand.argument, operand.env)
  if (passed !== null) return passed
  const body = new Block()
  const code = g.expression(operand.argument, operand.env, body)
  const name = g.fresh("lazy")
  const memo = isVolatile(g, operand.argument, operand.env) ? "" : `${name}m ??= `
  if (memo !== "") block.push(`let ${name}m;`)
  if (body.isEmpty) {
    block.push(`const ${name} = () => (${memo}${code.js});`)
  } else {
    block.push(`const ${name} = () => {${memo === "" ? "" : ` if (${name}m !== undefined) return ${name}m;`}`)
    appendBlock(block, body)
    block.push(`return (${memo}${code.js}); };`)
  }
  return name
}

/** The JavaScript function of a lazy parameter that is passed on unchanged, as in recursive operators. Null for other arguments. */
const thunkOf = (g: Generator, argument: Expr, env: Environment): string | null => {
  const node = withoutParentheses(argument)
  const reference = node.kind === "name" ? g.linker.resolution.reference(node) : null
  const local = reference === null || reference.through.length > 0 ? null : env.lookup(reference.symbol)
  return local?.kind === "thunk" ? local.js : null
}

const keyOf = (symbol: DefinitionSymbol, env: Environment, usage: Usage, suffix: string, ids: SymbolIds): string => {
  const mode = isEvaluatedOnce(usage)
    ? "constant"
    : `${env.mode.current}/${env.mode.next}/${env.assigned === "checked" ? env.mode.building : ""}`
  return `${ids.of(symbol)}|${env.frame.id}|${mode}|${env.eager ? "eager" : ""}|${suffix}`
}

class SymbolIds {
  readonly #ids = new WeakMap<DefinitionSymbol, number>()
  #next = 0

  of(symbol: DefinitionSymbol): number {
    const known = this.#ids.get(symbol)
    if (known !== undefined) return known
    this.#ids.set(symbol, this.#next)
    return this.#next++
  }
}

const symbolIds = new SymbolIds()

/**
 * The program variable that changes with each state of the family that a definition reads. Null if the definition reads several states, or a
 * state whose variables change while it is read.
 */
const stateNumber = (g: Generator, { mode }: Environment, usage: Usage): string | null => {
  if (g.suppliesVariables || usage.impure || usage.random || usage.temporal || usage.next !== 0n) return null
  if (mode.current === "v") return "currentState"
  return mode.current === "n" && mode.building === null ? "nextState" : null
}

/** True if the code has a loop, or calls a function that has one. Other code is as fast as the look-up of a stored value. */
const isCostly = (g: Generator, code: string): boolean =>
  /\bfor \(|=>/.test(code) || (code.match(/[\w$]+(?=\()/g) ?? []).some((name) => g.costlyFunctions.has(name))

/**
 * Generates the use of a definition without parameters. Its value is computed once per program if it is constant, once per state if it is costly,
 * and otherwise at each use.
 */
const nullaryCode = (g: Generator, expr: Expr, target: DefinitionTarget, env: Environment, usage: Usage): Code => {
  const { symbol, scope } = target
  const literal = symbol.body?.kind === "expression" ? withoutParentheses(symbol.body.expr) : null
  if (literal?.kind === "string" || literal?.kind === "number" || literal?.kind === "boolean")
    return g.expression(literal, env, scope.block)
  const once = isEvaluatedOnce(usage)
  const number = once ? null : stateNumber(g, env, usage)
  const use = ({ js, type }: Code): Code => {
    const call = `${g.mark(expr)}${js}()`
    if (once) return { js: `(${js}m ?? ${call})`, type }
    return { js: number !== null && g.storedPerState.has(js) ? `(${js}s === ${number} ? ${js}m : ${call})` : call, type }
  }
  const key = keyOf(symbol, env, usage, "value", symbolIds)
  const known = scope.compiled.get(key)
  if (known !== undefined) return use(known)
  const name = g.fresh(symbol.name)
  scope.compiled.set(key, anyCode(name))
  const declaration = scope.block.nested()
  const body = new Block()
  const code = g.inside(symbol, () => bodyCode(g, symbol, env, body))
  const text = body.toString()
  if (!once && isCostly(g, text + code.js)) g.costlyFunctions.add(name)
  const isStored = number !== null && g.costlyFunctions.has(name)
  if (isStored) g.storedPerState.add(name)
  declaration.push(once ? `let ${name}m;` : isStored ? `let ${name}m, ${name}s = -1;` : "", `function ${name}() {`, text)
  if (isStored) declaration.push(`${name}m = ${code.js};`, `${name}s = ${number};`, `return ${name}m; }`)
  else declaration.push(`return ${once ? `${name}m = ` : ""}(${code.js}); }`)
  const compiled = { js: name, type: code.type }
  scope.compiled.set(key, compiled)
  return use(compiled)
}

const bodyCode = (g: Generator, symbol: DefinitionSymbol, env: Environment, block: Block): Code => {
  if (symbol.body === null) throw new Error(`${symbol.name} has no body`)
  return symbol.body.kind === "function"
    ? recursiveFunctionCode(g, symbol, symbol.body, env, block)
    : g.expression(symbol.body.expr, env, block)
}

const definitionFunction = (g: Generator, target: DefinitionTarget, env: Environment, usage: Usage, lazy: readonly boolean[]): Code => {
  const { symbol, scope } = target
  const key = keyOf(symbol, env, usage, lazy.map((isLazy) => (isLazy ? "l" : "v")).join(""), symbolIds)
  const known = scope.compiled.get(key)
  if (known !== undefined) return known
  const name = g.fresh(symbol.name)
  // The result type of a recursive operator is unknown until its body is generated.
  scope.compiled.set(key, anyCode(name))
  const code = declareFunction(g, name, { params: symbol.params, lazy, env, block: scope.block }, (inner, body) =>
    g.inside(symbol, () => bodyCode(g, symbol, inner, body)),
  )
  scope.compiled.set(key, code)
  return code
}

/** The parameters of a JavaScript function, the environment around it, and the block in which it is declared. */
type Declaration = {
  readonly params: readonly ParameterSymbol[]
  /** True for each parameter that gets a function, which evaluates the argument at its first use. */
  readonly lazy: readonly boolean[]
  readonly env: Environment
  readonly block: Block
}

/** Declares a JavaScript function for the body of an operator, which `generate` adds to a block. Returns the name and the type of the result. */
export const declareFunction = (
  g: Generator,
  name: string,
  { params, lazy, env, block }: Declaration,
  generate: (inner: Environment, body: Block) => Code,
): Code => {
  const declaration = block.nested()
  const names = params.map((param) => g.fresh(param.name))
  const inner = params.reduce((result, param, i) => {
    const js = names[i] ?? ""
    if (param.arity > 0) return result.bind(param, { kind: "operator", js })
    return lazy[i] === true ? result.bind(param, { kind: "thunk", js }) : result.bindValue(param, js)
  }, env)
  const body = new Block()
  const code = generate(inner, body)
  declaration.push(`function ${name}(${names.join(", ")}) {`)
  if (isCostly(g, body.toString() + code.js)) g.costlyFunctions.add(name)
  appendBlock(declaration, body)
  declaration.push(`return (${code.js}); }`)
  return { js: name, type: code.type }
}
