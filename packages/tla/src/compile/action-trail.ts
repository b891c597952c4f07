// Records the named actions through which a step is generated. Only explanations compile such a program, so searches pay nothing.
import type { DefinitionSymbol } from "../resolve/symbol.ts"
import type { Value } from "../value/value.ts"
import type { Continuation } from "./continuation.ts"
import type { Environment } from "./environment.ts"
import type { Generator } from "./generator.ts"
import { type Operand, operandCode } from "./operands.ts"

/** A use of a named action. `assigned` is the number of variables that it has assigned. */
export type ActionCall = { readonly symbol: DefinitionSymbol; readonly assigned: number; readonly args: () => readonly Value[] }

/** While `next` runs, the trail has this call, if the call has assigned the first variable. So the trail goes from the inside to the outside. */
export const withTrail = (
  g: Generator,
  symbol: DefinitionSymbol,
  operands: readonly Operand[],
  env: Environment,
  next: Continuation,
): Continuation => {
  const { trail } = g
  if (trail === undefined || env.mode.building !== "n" || !(env.assigned instanceof Set) || env.assigned.size > 0) return next
  const hasValues = operands.every(
    (one, at) =>
      symbol.params[at]?.arity === 0 &&
      (one.kind === "code" || (one.argument.kind !== "lambda" && g.usage.of(one.argument, one.env).next === 0n)),
  )
  return {
    isShort: next.isShort,
    run: (assigned, block) => {
      if (assigned.size === 0) return next.run(assigned, block)
      block.push(`${g.constant(trail)}.push({ symbol: ${g.constant(symbol)}, assigned: ${assigned.size}, args: () => {`)
      const body = block.nested()
      block.push(`return [${(hasValues ? operands : []).map((one) => operandCode(g, one, body).js).join(", ")}]; } });`)
      next.run(assigned, block.nested())
      block.push(`${g.constant(trail)}.pop();`)
    },
  }
}
