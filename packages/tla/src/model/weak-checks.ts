// Warns about formulas of a configuration that check less than people expect, because a check that finds no error would mislead them.
import type { Formula } from "../compile/program.ts"
import type { Config, Warning } from "../config.ts"
import type { Part } from "../explore/properties.ts"
import type { Identifier } from "../syntax/ast.ts"
import type { FormulaBuilder } from "./formulas.ts"

/** A list of names for a message. */
const listed = (names: readonly string[]): string => names.join(", ").replace(/, ([^,]*)$/, " and $1")

/** Warns if a property is only checked in the initial states, if it is constant, or if the SPECIFICATION already assumes it. */
export const weakProperty = (
  { name, at }: Identifier,
  parts: readonly Part[],
  fairness: readonly Formula[],
  { usage }: FormulaBuilder,
): readonly Warning[] => {
  const warn = (text: string): readonly Warning[] => [{ at, text: `the property '${name}' ${text}` }]
  const readsState = parts.some(({ formula: { expr, env } }) => usage.of(expr, env).current !== 0n)
  if (readsState && parts.every(({ kind }) => kind === "initially"))
    return warn(`has no temporal operator, so it is only checked in the initial states. To check all states, give it under INVARIANT`)
  const isConstant = ({ kind, formula: { expr, env } }: Part): boolean =>
    (kind === "initially" || kind === "always") && !usage.of(expr, env).impure
  if (!readsState && parts.every(isConstant)) return warn("refers to no variable. To check constants, use ASSUME")
  if (parts.length > 0 && parts.every(({ formula }) => fairness.some(({ expr }) => expr === formula.expr)))
    return warn("is a part of the SPECIFICATION, so it is assumed, and no behaviour can violate it")
  return []
}

/** Warns about variables that are missing in the subscript of `[][Next]_vars`. */
export const weakSubscript = (config: Config, { expr, env }: Formula, { linker, usage }: FormulaBuilder): readonly Warning[] => {
  if (expr.kind !== "actionSubscript" || config.specification === null) return []
  const { current } = usage.of(expr.subscript, env)
  const missing = new Set([...linker.variables].flatMap(([{ name }, i]) => (((current >> BigInt(i)) & 1n) === 0n ? [name] : [])))
  if (missing.size === 0) return []
  const { name } = config.specification
  const changes = missing.size === 1 ? "this variable" : "these variables"
  const text = `the subscript in '${name}' lacks ${listed([...missing])}, so '${name}' also allows steps that only change ${changes}. They are not checked`
  return [{ at: expr.subscript.at, text }]
}

/** Warns about an invariant that is the same in all states. */
export const weakInvariant = ({ name, at }: Identifier, { expr, env }: Formula, { usage }: FormulaBuilder): readonly Warning[] => {
  const { current, impure } = usage.of(expr, env)
  return current !== 0n || impure ? [] : [{ at, text: `the invariant '${name}' refers to no variable. To check constants, use ASSUME` }]
}

/** Warns that constraints can hide the behaviours that violate a temporal property. */
export const weakLiveness = ({ constraints, actionConstraints }: Config): readonly Warning[] => {
  const [first, ...others] = [...constraints, ...actionConstraints]
  if (first === undefined) return []
  const names = listed([first, ...others].map(({ name }) => name))
  return [{ at: first.at, text: `the temporal properties are only checked for behaviours within ${names}. Others can violate them` }]
}
