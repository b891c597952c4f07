// Finds the theorems to prove in a module: `THEOREM Spec => []Inv`, and `THEOREM Inv => Safety`.
import { formatLocation, type SourceLocation } from "../error.ts"
import { withoutParentheses } from "../resolve/nodes.ts"
import type { ResolvedSpec, Resolution } from "../resolve/resolution.ts"
import type { Expr } from "../syntax/ast.ts"
import { symbolOf } from "./types.ts"
import { wrong } from "./unsupported.ts"

/** The specification `Init /\ [][Next]_vars`, and the invariants and consequences that its theorems name. */
export type Theorems = {
  readonly init: Expr
  readonly next: Expr
  /** The variables in `[][Next]_vars`. */
  readonly subscript: Expr
  readonly invariants: readonly Expr[]
  /** Formulas that follow from the invariants. */
  readonly consequences: readonly Expr[]
  /** Other theorems, as `file:line:column`. */
  readonly skipped: readonly string[]
}

const operandsOf = (expr: Expr, operator: string): readonly Expr[] => {
  const node = withoutParentheses(expr)
  return node.kind === "apply" && node.name === operator ? node.args.flatMap((arg) => (arg.kind === "lambda" ? [] : [arg])) : []
}

type Behaviour = Pick<Theorems, "init" | "next" | "subscript">

/** Reads `Init /\ [][Next]_vars`, or a definition of it. Fairness does not matter for invariants. */
const behaviourOf = (resolution: Resolution, expr: Expr): Behaviour | null => {
  const node = withoutParentheses(expr)
  const symbol = symbolOf(resolution, node)
  if (symbol?.kind === "definition" && symbol.body?.kind === "expression") return behaviourOf(resolution, symbol.body.expr)
  const [init, ...rest] = node.kind === "and" ? node.items : []
  const next = rest
    .flatMap((part) => operandsOf(part, "[]"))
    .map(withoutParentheses)
    .find((part) => part.kind === "actionSubscript")
  return init === undefined || next?.kind !== "actionSubscript" ? null : { init, next: next.action, subscript: next.subscript }
}

/** Finds the theorems of the root module. */
export const findTheorems = ({ root, resolution }: ResolvedSpec): Theorems => {
  const invariants: Expr[] = []
  const consequences: { readonly expr: Expr; readonly at: SourceLocation }[] = []
  const skipped: string[] = []
  let behaviour: Behaviour | null = null
  const proved = new Set<unknown>()
  for (const unit of root.module.units) {
    if (unit.kind !== "theorem") continue
    const [left, right] = unit.body === null ? [] : operandsOf(unit.body, "=>")
    const [always] = right === undefined ? [] : operandsOf(right, "[]")
    const found = left === undefined || always === undefined ? null : behaviourOf(resolution, left)
    const isSame = behaviour === null || (found?.init === behaviour.init && found.next === behaviour.next)
    const isPlain = left !== undefined && withoutParentheses(left).kind === "name"
    if (always !== undefined && found !== null && isSame) {
      behaviour ??= found
      invariants.push(always)
      proved.add(symbolOf(resolution, always) ?? always)
    } else if (isPlain && right !== undefined && proved.has(symbolOf(resolution, left))) consequences.push({ expr: right, at: unit.at })
    else skipped.push(formatLocation(unit.at))
  }
  if (behaviour === null)
    throw wrong(
      root.module.at,
      `module ${root.name} has no theorem that the prover can prove`,
      "Write THEOREM Spec => []Inv at its end, where Spec is Init /\\ [][Next]_vars.",
    )
  // The proof of a consequence uses all invariants, so there must be no other one than the invariant that the theorem names.
  if (invariants.length > 1) skipped.push(...consequences.splice(0).map(({ at }) => formatLocation(at)))
  return { ...behaviour, invariants, consequences: consequences.map(({ expr }) => expr), skipped }
}
