// Splits invariants and properties into conjuncts. Most new states differ from known ones in few variables, and most conjuncts read few
// variables, so the search evaluates a conjunct only for new values of the variables that it reads.
import type { Entries, Formula } from "../compile/program.ts"
import type { Usage } from "../compile/usage-flags.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { DefinitionSymbol } from "../resolve/symbol.ts"
import type { SelectedFormulas, FormulaBuilder } from "./formulas.ts"

/** A conjunct: its key in the program, and the indexes of the variables that it reads in the current and the next state. */
export type Conjunct = { readonly key: string; readonly current: readonly number[]; readonly next: readonly number[] }

/**
 * The conjuncts of each invariant and property, by the key of the whole formula. If all conjuncts are true, the whole formula is true.
 * Formulas whose conjuncts all read every variable are not included, because splitting them saves no evaluations.
 */
export type Conjuncts = ReadonlyMap<string, readonly Conjunct[]>

/** Adds the conjuncts of the invariants and properties to the formulas that are compiled. */
export const withConjuncts = (
  selected: SelectedFormulas,
  builder: FormulaBuilder,
): SelectedFormulas & { readonly conjuncts: Conjuncts } => {
  const { entries, roles } = selected
  const values = new Map(entries.values)
  const conjuncts = new Map<string, readonly Conjunct[]>()
  const split = (key: string, isStep: boolean): void => {
    const whole = entries.values.get(key)
    if (whole === undefined) return
    const formulas = isStep ? stepConjuncts(whole, builder) : conjunctsOf(whole, builder)
    const usages = formulas.map(({ expr, env }) => builder.usage.of(expr, env))
    // Does not split a formula that prints, uses TLCGet or TLCSet, or makes random choices, because it must be evaluated exactly once for
    // each state.
    if (usages.some(({ impure, random }) => impure || random)) return
    const size = builder.linker.variableCount
    if (usages.every((usage) => readsAll(usage, size, isStep))) return
    conjuncts.set(
      key,
      formulas.map((formula, i) => {
        const name = `${key}#${i}`
        values.set(name, formula)
        const { current, next } = usages[i] ?? { current: 0n, next: 0n }
        // A predicate of one state is evaluated in the next state, which the search has just generated.
        return isStep
          ? { key: name, current: numbersIn(current, size), next: numbersIn(next, size) }
          : { key: name, current: [], next: numbersIn(current, size) }
      }),
    )
  }
  for (const key of [...roles.invariants, ...roles.always]) split(key, false)
  for (const key of roles.steps) split(key, true)
  const all: Entries = { actions: entries.actions, values }
  return { ...selected, entries: all, conjuncts }
}

const numbersIn = (set: bigint, size: number): readonly number[] =>
  Array.from({ length: size }, (_, i) => i).filter((i) => ((set >> BigInt(i)) & 1n) === 1n)

const readsAll = ({ current, next }: Usage, size: number, isStep: boolean): boolean => {
  const all = (1n << BigInt(size)) - 1n
  return current === all && (!isStep || next === all)
}

/**
 * Returns a definition and its body if the formula is only the name of this definition. If the name leads through an INSTANCE, the
 * environment of the body has the substitutions of this INSTANCE.
 */
export const namedDefinition = (
  { expr, env }: Formula,
  { linker }: Pick<FormulaBuilder, "linker">,
): { readonly symbol: DefinitionSymbol; readonly body: Formula } | undefined => {
  const node = withoutParentheses(expr)
  const reference = node.kind === "name" ? linker.resolution.reference(node) : null
  const target = reference === null ? undefined : linker.target(reference, env)
  if (target?.kind !== "definition" || target.symbol.body?.kind !== "expression") return undefined
  return { symbol: target.symbol, body: { expr: target.symbol.body.expr, env: target.env } }
}

/**
 * The conjuncts of a formula. If a conjunct is the name of a definition that is itself a conjunction, returns the conjuncts of that
 * definition instead.
 */
const conjunctsOf = ({ expr, env }: Formula, builder: FormulaBuilder): readonly Formula[] => {
  const node = withoutParentheses(expr)
  if (node.kind === "and") return node.items.flatMap((item) => conjunctsOf({ expr: item, env }, builder))
  const definition = namedDefinition({ expr, env }, builder)
  if (definition === undefined || definition.symbol.recursive) return [{ expr, env }]
  const inner = conjunctsOf(definition.body, builder)
  // Keeps the call of a definition that is not a conjunction, so that its body is not compiled a second time.
  return inner.length > 1 ? inner : [{ expr, env }]
}

/**
 * The conjuncts of a step property. `[A]_v` is true if A is true. So if `[A]_v` reads every variable, this function returns the conjuncts
 * of A instead, which usually read fewer variables.
 */
const stepConjuncts = (whole: Formula, builder: FormulaBuilder): readonly Formula[] => {
  const node = withoutParentheses(whole.expr)
  const usage = builder.usage.of(whole.expr, whole.env)
  if (node.kind !== "actionSubscript" || !node.stutter || !readsAll(usage, builder.linker.variableCount, true)) return [whole]
  return conjunctsOf({ expr: node.action, env: whole.env }, builder)
}
