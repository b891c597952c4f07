// Gives equal keys to arguments that mean the same, so that an analysis need not be repeated for them.
import { withoutParentheses } from "../resolve/expressions.ts"
import type { Argument } from "../syntax/ast.ts"
import type { Environment } from "./environment.ts"
import type { Linker } from "./references.ts"

const ids = new WeakMap<object, number>()
let count = 0

/** A number that belongs to this object. */
export const idOf = (object: object): number => {
  const known = ids.get(object) ?? count++
  ids.set(object, known)
  return known
}

/** A key for the meaning of `argument` in `env`. Different keys can still have the same meaning. */
export const argumentKey = (linker: Linker, argument: Argument, env: Environment): string => {
  const node = argument.kind === "lambda" ? argument : withoutParentheses(argument)
  if (node.kind === "number" || node.kind === "string" || node.kind === "boolean") return "value"
  const reference = node.kind === "name" ? linker.resolution.reference(node) : null
  if (reference !== null && reference.through.length === 0) {
    const local = env.lookup(reference.symbol)
    if (local !== null) return `local ${idOf(local)}`
    if (reference.symbol.kind !== "definition" || !reference.symbol.inLet) return `global ${idOf(reference.symbol)} ${env.frame.id}`
  }
  return `${idOf(node)} ${idOf(env)}`
}
