// Generates uses of names: variables, constants, parameters, definitions with arguments, standard operators, LET.
import { TlaError } from "../error.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { DefinitionSymbol, Reference } from "../resolve/symbol.ts"
import type { Argument, Expr, ExprOf } from "../syntax/ast.ts"
import { anyCode, Block, appendBlock } from "./block.ts"
import type { Code } from "./block.ts"
import { definitionCode } from "./definitions.ts"
import type { Environment, Local, CodeScope } from "./environment.ts"
import type { Generator } from "./generator.ts"
import { libraryCode, primitiveCode } from "./library-calls.ts"
import { binaryCode, unaryCode } from "./operators.ts"
import { bindOperand, isVolatile, localScope, operandCode, variableName } from "./operands.ts"
import type { Operand } from "./operands.ts"
import type { Target } from "./references.ts"
import { sharedOperatorCode } from "./shared-operators.ts"

/** Generates the use of a name without arguments. */
export const nameCode = (g: Generator, expr: ExprOf<"name">, env: Environment, block: Block): Code => {
  const reference = g.linker.resolution.reference(expr)
  if (reference === null) throw new TlaError("semantic", `the operator '${expr.name}' is used where a value is expected`, expr.at)
  return referenceCode(g, expr, reference, [], env, block)
}

/** Generates the use of a name with arguments. */
export const applyReference = (g: Generator, expr: ExprOf<"apply">, env: Environment, block: Block): Code => {
  const reference = g.linker.resolution.reference(expr)
  if (reference === null) throw new TlaError("semantic", `unknown operator '${expr.name}'`, expr.at)
  return referenceCode(
    g,
    expr,
    reference,
    expr.args.map((argument) => ({ kind: "argument", argument, env })),
    env,
    block,
  )
}

const referenceCode = (
  g: Generator,
  expr: Expr,
  reference: Reference,
  operands: readonly Operand[],
  env: Environment,
  block: Block,
): Code => targetCode(g, expr, g.linker.target(reference, env), operands, env, block)

const targetCode = (g: Generator, expr: Expr, target: Target, operands: readonly Operand[], env: Environment, block: Block): Code => {
  switch (target.kind) {
    case "variable":
      return variableCode(g, expr, target.index, target.symbol.name, env)
    case "constant": {
      const value = g.constantValues.get(target.symbol)
      if (value === undefined)
        throw new TlaError(
          "config",
          `the constant '${target.symbol.name}' has no value`,
          expr.at,
          `Add CONSTANT ${target.symbol.name} = … to the configuration.`,
        )
      return anyCode(typeof value === "object" ? g.declaredConstant(target.symbol, value) : `(${String(value)})`)
    }
    case "local":
      return localCode(g, expr, target.local, operands, env, block)
    case "definition":
      return definitionCode(g, expr, target, operands, block)
    case "other": {
      const { symbol } = target
      if (symbol.kind === "primitive") return primitiveCode(symbol.name)
      if (symbol.kind === "library") return libraryCode(g, expr, symbol, operands, env, block)
      if (symbol.kind === "fact" && symbol.expr !== null) return g.expression(symbol.expr, target.env, block)
      throw new TlaError("semantic", `'${symbol.name}' has no value here`, expr.at)
    }
  }
}

const variableCode = (g: Generator, expr: Expr, index: number, name: string, env: Environment): Code => {
  const family = env.mode.current
  const js = variableName(family, index)
  if (g.suppliesVariables && (family === "v" || family === "n")) return anyCode(`(${js} ??= supply(${family === "n"}, ${index}))`)
  if (env.assigned === null || env.mode.building !== family) return anyCode(js)
  if (env.assigned === "checked") return anyCode(`(${js} ?? ${g.mark(expr)}rt.unassigned(${JSON.stringify(name)}))`)
  return env.assigned.has(index) ? anyCode(js) : anyCode(`${g.mark(expr)}rt.unassigned(${JSON.stringify(name)})`)
}

const localCode = (g: Generator, expr: Expr, local: Local, operands: readonly Operand[], env: Environment, block: Block): Code => {
  switch (local.kind) {
    case "value":
      return operands.length === 0 ? { js: local.js, type: local.type } : unexpectedArguments(expr)
    case "thunk":
      return anyCode(`${g.mark(expr)}${local.js}()`)
    case "name":
      return g.expression(local.expr, local.env.usedIn(env), block)
    case "need":
      return needCode(g, local, env, block)
    case "operator":
      return anyCode(`${g.mark(expr)}${local.js}(${operandValues(g, operands, block)})`)
    case "operatorArgument":
      return (
        sharedOperatorCode(g, expr, local, operands, env, block) ??
        applyArgument(g, expr, local.argument, local.env.usedIn(env), operands, env, block)
      )
    case "reference":
      return targetCode(g, expr, g.linker.target(local.reference, local.env.usedIn(env)), operands, env, block)
    case "let":
      throw new Error("a LET definition cannot be used as a plain value")
  }
}

const unexpectedArguments = (expr: Expr): never => {
  throw new TlaError("semantic", "a value is applied like an operator", expr.at)
}

/** Generates the values of the operands, separated by commas. */
const operandValues = (g: Generator, operands: readonly Operand[], block: Block): string =>
  operands.map((operand) => operandCode(g, operand, block).js).join(", ")

/** Applies an operator that was passed as an argument. */
export const applyArgument = (
  g: Generator,
  expr: Expr,
  argument: Argument,
  env: Environment,
  operands: readonly Operand[],
  use: Environment,
  block: Block,
): Code => {
  if (argument.kind === "lambda") {
    const params = g.linker.resolution.lambda(argument)
    const strict = g.strictness.of(argument.body)
    const primed = g.usage.passed.primesArgument(argument, env)
    const inner = params.reduce((result, param, i) => bindOperand(g, result, param, operands[i], block, strict.has(param), primed), env)
    return g.expression(argument.body, inner, block)
  }
  const name = withoutParentheses(argument)
  if (name.kind !== "name") return unexpectedArguments(expr)
  const reference = g.linker.resolution.reference(name)
  if (reference !== null) return targetCode(g, expr, g.linker.target(reference, env), operands, use, block)
  const [left, right] = operands
  if (left !== undefined && right !== undefined)
    return binaryCode(g, name, name.name, operandCode(g, left, block), operandCode(g, right, block))
  if (left !== undefined) return unaryCode(g, name, name.name, operandCode(g, left, block))
  return unexpectedArguments(expr)
}

/** The generated code for values that are computed at their first use. The inner key names the states that the code reads. */
const needs = new WeakMap<Local, Map<string, Code>>()

/** Generates a value that is computed at its first use. If it is also used under a prime, it is computed again for the next state. */
const needCode = (g: Generator, local: Extract<Local, { kind: "need" }>, env: Environment, block: Block): Code => {
  const inner = local.env.usedIn(env)
  if (isVolatile(g, local.expr, inner)) return g.expression(local.expr, inner, block)
  const compiled = needs.get(local) ?? new Map<string, Code>()
  needs.set(local, compiled)
  const key = `${env.mode.current}/${env.mode.next}`
  const known = compiled.get(key)
  if (known !== undefined) return known
  const body = new Block()
  const code = g.expression(local.expr, inner, body)
  const memo = g.fresh("m")
  local.scope.block.push(`let ${memo};`)
  let js = `(${memo} ??= ${code.js})`
  if (!body.isEmpty || code.js.length > 200) {
    const compute = g.fresh("compute")
    local.scope.block.push(`function ${compute}() {`)
    appendBlock(local.scope.block, body)
    local.scope.block.push(`return ${memo} = (${code.js}); }`)
    js = `(${memo} ?? ${g.mark(local.expr)}${compute}())`
  }
  const result = { js, type: code.type }
  compiled.set(key, result)
  return result
}

/** Binds the definitions of a LET. Values that the body always needs are computed immediately, others at their first use. */
export const bindLetDefinitions = (g: Generator, expr: ExprOf<"let">, env: Environment, block: Block): Environment => {
  const scope = localScope(g, block)
  const strict = g.strictness.of(expr.body)
  let result = env
  for (const symbol of g.linker.resolution.let(expr)) {
    if (symbol.kind === "instance") {
      result = result.bindInstance(symbol.instance, scope)
      continue
    }
    result = result.bind(
      symbol,
      isPlainValue(symbol) ? letValue(g, symbol.body.expr, result, scope, block, strict.has(symbol)) : { kind: "let", env: result, scope },
    )
  }
  return result
}

const isPlainValue = (
  symbol: DefinitionSymbol,
): symbol is DefinitionSymbol & { readonly body: { readonly kind: "expression"; readonly expr: Expr } } =>
  symbol.params.length === 0 && symbol.body?.kind === "expression" && !symbol.recursive

const letValue = (g: Generator, expr: Expr, env: Environment, scope: CodeScope, block: Block, strict: boolean): Local => {
  const need: Local = { kind: "need", expr, env, scope }
  if (!strict || isVolatile(g, expr, env) || g.usage.of(expr, env).temporal) return need
  const code = g.expression(expr, env, block)
  const js = g.fresh("v")
  block.push(`const ${js} = ${code.js};`)
  needs.set(need, new Map([[`${env.mode.current}/${env.mode.next}`, { js, type: code.type }]]))
  return need
}
