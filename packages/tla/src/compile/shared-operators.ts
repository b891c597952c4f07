// Generates a LAMBDA that was copied very often as a JavaScript function. Normally, the body of a LAMBDA is copied to each use, which is faster.
// If each LAMBDA in a chain uses the previous one twice, the number of copies would double with each of them.
import type { Argument, Expr } from "../syntax/ast.ts"
import type { Block, Code } from "./block.ts"
import { argumentText, declareFunction, isLazyArgument } from "./definitions.ts"
import type { Environment, Local } from "./environment.ts"
import type { Generator } from "./generator.ts"
import { type Operand, readsNewState } from "./operands.ts"

/** The number of copies of a LAMBDA in one program. */
const copies = new WeakMap<Generator, Map<Argument, number>>()
const maxCopies = 100

/** The functions of a passed LAMBDA. The key names the states that the function reads and the parameters that it evaluates lazily. */
const functions = new WeakMap<Local, Map<string, Code>>()

/** Generates the use of a passed LAMBDA as a call of a function. Returns null if the body must be copied. */
export const sharedOperatorCode = (
  g: Generator,
  expr: Expr,
  local: Extract<Local, { kind: "operatorArgument" }>,
  operands: readonly Operand[],
  env: Environment,
  block: Block,
): Code | null => {
  const { argument, scope } = local
  if (argument.kind !== "lambda" || scope === undefined) return null
  const counts = copies.get(g) ?? new Map<Argument, number>()
  copies.set(g, counts)
  const count = counts.get(argument) ?? 0
  counts.set(argument, count + 1)
  if (count < maxCopies || g.usage.passed.primesArgument(argument, local.env)) return null
  const home = local.env.usedIn(env)
  // A function would not know which variables of the new state have a value.
  if (readsNewState(g.usage.argument(argument, home), home)) return null
  const params = g.linker.resolution.lambda(argument)
  const strict = g.strictness.of(argument.body)
  const lazy = params.map((param, i) => isLazyArgument(g, strict, param, operands[i]))
  const args = params.map((param, i) => argumentText(g, param, operands[i], lazy[i] === true, block, expr))
  const known = functions.get(local) ?? new Map<string, Code>()
  functions.set(local, known)
  const key = `${env.mode.current}/${env.mode.next}/${lazy.join()}`
  const compiled =
    known.get(key) ??
    declareFunction(g, g.fresh("operator"), { params, lazy, env: home.withAssigned(null), block: scope.block }, (inner, body) =>
      g.expression(argument.body, inner, body),
    )
  known.set(key, compiled)
  return { js: `${g.mark(expr)}${compiled.js}(${args.join(", ")})`, type: compiled.type }
}
