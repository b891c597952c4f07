// Finds the theorems to prove in a module: `THEOREM Spec => []Inv`, and `THEOREM Inv => Safety`.
import { children } from "../compile/children.ts"
import { formatLocation } from "../error.ts"
import { withoutParentheses } from "../resolve/nodes.ts"
import type { ResolvedSpec, Resolution } from "../resolve/resolution.ts"
import type { Expr, ExprOf, Module, Unit } from "../syntax/ast.ts"
import { conjunctsOf, definedAs } from "./types.ts"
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

const temporalOperators: ReadonlySet<string> = new Set(["[]", "<>", "~>", "-+->"])

/** True if a formula, or a definition that it uses, is about behaviours. */
const isTemporal = (resolution: Resolution, expr: Expr, seen: Set<object> = new Set()): boolean => {
  if (expr.kind === "fairness" || expr.kind === "temporalQuantifier") return true
  if (expr.kind === "apply" && temporalOperators.has(expr.name)) return true
  const symbol = resolution.reference(expr)?.symbol
  const body = symbol?.kind === "definition" && !seen.has(symbol) ? symbol.body : null
  if (symbol !== undefined) seen.add(symbol)
  return [...(body === null ? [] : [body.expr]), ...children(expr)].some((part) => isTemporal(resolution, part, seen))
}

/** The conjuncts of a specification. Those about single states stay whole. */
const partsOf = (resolution: Resolution, expr: Expr): readonly Expr[] => {
  const node = withoutParentheses(expr)
  if (!isTemporal(resolution, node)) return [node]
  if (node.kind === "and") return node.items.flatMap((item) => partsOf(resolution, item))
  const body = resolution.reference(node)?.through.length === 0 ? definedAs(resolution, node) : null
  return body === null ? [node] : partsOf(resolution, body)
}

type Behaviour = { readonly init: readonly [Expr, ...Expr[]]; readonly step: ExprOf<"actionSubscript"> }

/** Reads `Init /\ [][Next]_vars`. Other temporal conjuncts, such as fairness, only remove behaviours, so an invariant holds with them, too. */
const behaviourOf = (resolution: Resolution, expr: Expr): Behaviour | null => {
  const parts = partsOf(resolution, expr)
  const [first, ...others] = parts.filter((part) => !isTemporal(resolution, part))
  const step = parts
    .flatMap((part) => operandsOf(part, "[]"))
    .map(withoutParentheses)
    .find((part) => part.kind === "actionSubscript")
  return first === undefined || step === undefined ? null : { init: [first, ...others], step }
}

type Theorem = Extract<Unit, { readonly kind: "theorem" }>

/** The modules that a module extends, also indirectly, and then the module itself. */
const withExtended = (spec: ResolvedSpec, module: Module): readonly Module[] => [
  ...new Set(
    module.extends.flatMap(({ name }) => {
      const extended = spec.modules.get(name)
      return extended === undefined ? [] : withExtended(spec, extended.module)
    }),
  ),
  module,
]

const theoremsIn = ({ units }: Module): readonly Theorem[] => units.filter((unit) => unit.kind === "theorem")

/** The number of assumptions on which the theorems of a module can rely. */
const assumptionCount = (spec: ResolvedSpec, module: Module): number =>
  withExtended(spec, module).flatMap(({ units }) => units.filter(({ kind }) => kind === "assume")).length

/** The theorems of inner modules, which have their own constants and variables. */
const innerTheorems = ({ units }: Module): readonly Theorem[] =>
  units.flatMap((unit) => (unit.kind === "module" ? [...theoremsIn(unit.module), ...innerTheorems(unit.module)] : []))

/** Finds the theorems of the root module, and of the modules that it extends. */
export const findTheorems = (spec: ResolvedSpec): Theorems => {
  const { root, resolution } = spec
  const invariants: Expr[] = []
  const implications: { readonly theorem: Theorem; readonly left: Expr; readonly right: Expr }[] = []
  const modules = withExtended(spec, root.module)
  // The proof uses all assumptions of the root module, so it says nothing about a theorem that has fewer.
  const hasAll = (module: Module): boolean => assumptionCount(spec, module) === assumptionCount(spec, root.module)
  const skipped = modules.flatMap((module) => [...innerTheorems(module), ...(hasAll(module) ? [] : theoremsIn(module))])
  let behaviour: Behaviour | null = null
  for (const theorem of modules.filter(hasAll).flatMap(theoremsIn)) {
    const [left, right] = theorem.body === null ? [] : operandsOf(theorem.body, "=>")
    const [always] = right === undefined ? [] : operandsOf(right, "[]")
    const found = left === undefined || always === undefined ? null : behaviourOf(resolution, left)
    behaviour ??= found
    const isSame = found !== null && found.step === behaviour?.step && behaviour.init.every((part) => found.init.includes(part))
    if (isSame && always !== undefined && !isTemporal(resolution, always)) invariants.push(always)
    else if (left !== undefined && right !== undefined && ![left, right].some((side) => isTemporal(resolution, side)))
      implications.push({ theorem, left, right })
    else skipped.push(theorem)
  }
  if (behaviour === null || invariants.length === 0)
    throw wrong(
      root.module.at,
      `module ${root.name} has no theorem that the prover can prove`,
      "Write THEOREM Spec => []Inv at its end, where Spec is Init /\\ [][Next]_vars.",
    )
  // The proof of a consequence uses all invariants, so its left side must contain all their conjuncts, and nothing else.
  const used = new Set(invariants.flatMap((invariant) => conjunctsOf(resolution, invariant)))
  const consequences: Expr[] = []
  for (const { theorem, left, right } of implications) {
    const given = new Set(conjunctsOf(resolution, left))
    if (given.size === used.size && [...given].every((conjunct) => used.has(conjunct))) consequences.push(right)
    else skipped.push(theorem)
  }
  const { init, step } = behaviour
  return {
    init: { kind: "and", items: init, bulleted: false, at: init[0].at },
    next: step.action,
    subscript: step.subscript,
    invariants,
    consequences,
    skipped: skipped.map(({ at }) => formatLocation(at)),
  }
}
