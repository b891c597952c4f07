// Quantifiers whose bodies are compiled separately: `\A x \in S : F`, where F leads through definitions or contains temporal operators.
import type { Resolution } from "../resolve/resolution.ts"
import { direct } from "../resolve/scope.ts"
import type { Bound, Expr } from "../syntax/ast.ts"
import type { Block, Code } from "./block.ts"
import { booleanCode } from "./block.ts"
import type { Environment } from "./environment.ts"
import type { Generator } from "./generator.ts"

/**
 * The bounds of a quantifier. `values` is the set of the tuples that the quantifier ranges over. `names` are the JavaScript variables from
 * which the body reads the components of a tuple.
 */
export type Quantifier = { readonly values: { readonly expr: Expr; readonly env: Environment }; readonly names: readonly string[] }

/**
 * Creates the quantifier of `bounds`, and the environment of its body. `outer` is the number of JavaScript variables that the surrounding
 * quantifiers use.
 */
export const quantify = (
  resolution: Resolution,
  bounds: readonly Bound[],
  env: Environment,
  outer: number,
): { readonly quantifier: Quantifier; readonly inner: Environment } => {
  const symbols = bounds.flatMap((bound) => resolution.bound(bound))
  const names = symbols.map((_, i) => `q${outer + i}`)
  const at = bounds[0]?.at ?? { file: "", line: 1, column: 1, endLine: 1, endColumn: 1 }
  const elements = symbols.map((symbol): Expr => {
    const node: Expr = { kind: "name", name: symbol.name, path: [], at: symbol.at }
    resolution.setReference(node, direct(symbol))
    return node
  })
  const expr: Expr = { kind: "setMap", body: { kind: "tuple", elements, at }, bounds, at }
  const inner = symbols.reduce((result, symbol, i) => result.bindValue(symbol, names[i] ?? ""), env)
  return { quantifier: { values: { expr, env }, names }, inner }
}

/** Generates a function body that returns true if `body` is true for all values of the quantifiers. */
export const forAllCode = (
  g: Generator,
  [quantifier, ...others]: readonly Quantifier[],
  block: Block,
  body: (block: Block) => string,
): Code => {
  if (quantifier === undefined) return booleanCode(body(block))
  const { values, names } = quantifier
  const tuple = g.fresh("tuple")
  const set = g.value(values.expr, values.env, block)
  block.push(
    `for (const ${tuple} of ${g.mark(values.expr)}rt.elements(${set})) {`,
    ...names.map((name, i) => `const ${name} = rt.tupleComponent(${tuple}, ${i}, ${names.length});`),
  )
  const inner = block.nested()
  const { js } = forAllCode(g, others, inner, body)
  inner.push(`if (!(${js})) return false;`)
  block.push("}")
  return booleanCode("true")
}
