// Splits invariants and step properties into small formulas for `Inspector`, which reports the variables that each formula reads.
import type { Config } from "../config.ts"
import type { Entries, Formula } from "../compile/program.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { ResolvedSpec } from "../resolve/resolution.ts"
import { selectFormulas, type FormulaBuilder } from "./formulas.ts"
import { namedDefinition } from "./conjuncts.ts"

/** A formula that is evaluated separately. */
export type Inspection = {
  /** The name of the invariant or property that contains the formula, as in the configuration. */
  readonly check: string
  /** The kind of the formula: a predicate of one state, or of a step. */
  readonly kind: "state" | "step"
  /** The key of the formula in the program. */
  readonly key: string
}

/** Changes `[A]_v` to `A \/ [A]_v`, so that v is read only if A is false. Usually, v contains every variable. */
const actionFirst = ({ expr, env }: Formula): Formula => {
  const node = withoutParentheses(expr)
  return node.kind === "actionSubscript"
    ? { expr: { kind: "or", items: [node.action, node], bulleted: false, at: node.at }, env }
    : { expr, env }
}

/** Selects the formulas to compile: the invariants of a configuration, and the parts `[]P` and `[][A]_v` of its properties. */
export const inspectionsOf = (
  spec: ResolvedSpec,
  config: Config,
  builder: FormulaBuilder,
): { readonly entries: Entries; readonly inspections: readonly Inspection[] } => {
  const { entries, roles } = selectFormulas(spec, config, builder)
  const values = new Map<string, Formula>()
  const inspections: Inspection[] = []
  const add = (check: string, kind: Inspection["kind"], formula: Formula): void => {
    const key = `${inspections.length}`
    values.set(key, formula)
    inspections.push({ check, kind, key })
  }
  for (const identifier of config.invariants) {
    const whole = entries.values.get(`invariant:${identifier.name}`)
    if (whole === undefined) continue
    const { expr, env } = namedDefinition(whole, builder)?.body ?? whole
    const node = withoutParentheses(expr)
    if (node.kind === "and") for (const item of node.items) add(identifier.name, "state", { expr: item, env })
    else add(identifier.name, "state", whole)
  }
  for (const [keys, kind] of [
    [roles.always, "state"],
    [roles.steps, "step"],
  ] as const) {
    for (const key of keys) {
      const formula = entries.values.get(key)
      if (formula !== undefined) add(key.split(":")[1] ?? key, kind, actionFirst(formula))
    }
  }
  return { entries: { actions: new Map(), values }, inspections }
}
