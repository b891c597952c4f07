// Splits a temporal formula into parts: predicates for initial states, for all states and for steps, and the temporal formulas that only the
// liveness checker decides.
import { TlaError } from "../error.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { Bound, Expr } from "../syntax/ast.ts"
import type { Formula } from "../compile/program.ts"
import type { Environment } from "../compile/environment.ts"
import type { Linker } from "../compile/references.ts"
import { argumentLocal, bindLet } from "../compile/references.ts"
import { quantify } from "../compile/quantifier.ts"
import type { Quantifier } from "../compile/quantifier.ts"
import { isConstant } from "../compile/usage-flags.ts"
import type { UsageAnalysis } from "../compile/usage.ts"

/**
 * A part of a temporal formula:
 *
 * - `initially`: a state predicate that holds in the initial states
 * - `always`: P in `[]P`, a state predicate that holds in every state
 * - `step`: `[A]_v` in `[][A]_v`, which every step satisfies
 * - `temporal`: any other temporal formula, such as fairness, `<>P` and `P ~> Q`
 */
export type Part = { readonly kind: "initially" | "always" | "step" | "temporal"; readonly formula: Formula }

/**
 * Quantifiers around a part, outermost first: `forAll` in the environments outside of that of the part, then `bounds` in the environment of
 * the part.
 */
type Around = { readonly forAll: readonly Quantifier[]; readonly bounds: readonly (readonly Bound[])[] }

/** The parts of a temporal formula, in order. */
export const partsOf = (formula: Formula, linker: Linker, usage: UsageAnalysis): readonly Part[] => {
  const part = (kind: Part["kind"], expr: Expr, env: Environment, { bounds, forAll }: Around): readonly Part[] => {
    const quantified = bounds.reduceRight<Expr>(
      (body, each) => ({ kind: "quantifier", quantifier: "forall", bounds: each, body, at: expr.at }),
      expr,
    )
    return [{ kind, formula: { expr: quantified, env, ...(forAll.length === 0 ? {} : { forAll }) } }]
  }

  /** Moves `bounds` to `forAll`. This is necessary where the environment changes, because the bounds are valid only in the outer one. */
  const outside = (env: Environment, { bounds, forAll }: Around): { readonly env: Environment; readonly around: Around } => {
    const [first, ...rest] = bounds
    if (first === undefined) return { env, around: { forAll, bounds } }
    const { quantifier, inner } = quantify(linker.resolution, first, env, forAll.flatMap(({ names }) => names).length)
    return outside(inner, { forAll: [...forAll, quantifier], bounds: rest })
  }

  const temporal = (expr: Expr, env: Environment, around: Around): readonly Part[] => {
    const moved = outside(env, around)
    return part("temporal", expr, moved.env, moved.around)
  }

  const walk = (given: Expr, env: Environment, around: Around): readonly Part[] => {
    const expr = withoutParentheses(given)
    if (!usage.of(expr, env).temporal) return part("initially", expr, env, around)
    switch (expr.kind) {
      case "temporalQuantifier":
        throw new TlaError(
          "semantic",
          "a formula that hides variables is not supported",
          expr.at,
          "Check it without \\EE and \\AA, with a refinement mapping: INSTANCE … WITH variable <- expression.",
        )
      case "and":
        return expr.items.flatMap((item) => walk(item, env, around))
      case "let": {
        const moved = outside(env, around)
        return walk(expr.body, bindLet(linker.resolution, expr, moved.env), moved.around)
      }
      case "quantifier": {
        // The quantifier uses the value that the set has in the initial state, and this value is unknown in later states.
        const isFixed = expr.bounds.every(({ set }) => set !== null && isConstant(usage.of(set, env)))
        if (expr.quantifier === "exists" || !isFixed) return temporal(expr, env, around)
        return walk(expr.body, env, { ...around, bounds: [...around.bounds, expr.bounds] })
      }
      case "name":
      case "apply": {
        const reference = linker.resolution.reference(expr)
        if (reference !== null) return named(expr, outside(env, around))
        const [operand] = expr.kind === "apply" ? expr.args : []
        return expr.name === "[]" && operand !== undefined && operand.kind !== "lambda"
          ? always(expr, withoutParentheses(operand), env, around)
          : temporal(expr, env, around)
      }
      default:
        return temporal(expr, env, around)
    }
  }

  const named = (
    expr: Extract<Expr, { kind: "name" | "apply" }>,
    { env, around }: { readonly env: Environment; readonly around: Around },
  ): readonly Part[] => {
    const reference = linker.resolution.reference(expr)
    const target = reference === null ? null : linker.target(reference, env)
    if (target?.kind === "definition" && target.symbol.body?.kind === "expression" && !target.symbol.recursive) {
      const inner = target.symbol.params.reduce((result, param, i) => {
        const argument = expr.kind === "apply" ? expr.args[i] : undefined
        return argument === undefined ? result : result.bind(param, argumentLocal(param, argument, env))
      }, target.env)
      return walk(target.symbol.body.expr, inner, around)
    }
    if (target?.kind === "local" && (target.local.kind === "name" || target.local.kind === "need"))
      return walk(target.local.expr, target.local.env.usedIn(env), around)
    return temporal(expr, env, around)
  }

  const always = (whole: Expr, operand: Expr, env: Environment, around: Around): readonly Part[] => {
    if (operand.kind === "actionSubscript" && operand.stutter) return part("step", operand, env, around)
    const { temporal: isTemporal, next } = usage.of(operand, env)
    if (!isTemporal && next === 0n) return part("always", operand, env, around)
    return temporal(whole, env, around)
  }

  return walk(formula.expr, formula.env, { bounds: [], forAll: [] })
}
