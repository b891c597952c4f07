/** Finds the expressions in the changed lines of a specification, and observes which of them a search evaluates, and which actions it takes. */
import { children } from "../src/compile/children.ts"
import { Probes } from "../src/compile/probes.ts"
import type { SourceLocation } from "../src/error.ts"
import { Model } from "../src/model/model.ts"
import { withoutParentheses } from "../src/resolve/nodes.ts"
import { modelOf, Spec } from "../src/spec.ts"
import type { Expr, Source, Unit } from "../src/syntax/ast.ts"
import { sourceText } from "../src/syntax/print.ts"
import { bodyOf, syntaxDigest, usedBodies } from "./check-digests.ts"

/** Ranges of lines by module name. If lines were only removed, `first` is the line after them, `last` the line before them, and `column` their start. */
export type ChangedLines = Readonly<Record<string, readonly { readonly first: number; readonly last: number; readonly column?: number }[]>>

export type ChangedExpression = { readonly at: SourceLocation; readonly text: string; readonly isEvaluated: boolean }

/** A condition `WF_v(A)` or `SF_v(A)`, with a digest of `A` and `v`. */
export type Fairness = { readonly at: SourceLocation; readonly operands: string }

/** A part of an action that refers to the next state. `isTaken` is true if it occurs in a step. The effect of an assignment is a part of its own. */
export type ActionPart = {
  readonly at: SourceLocation
  readonly definition: string
  readonly text: string
  /** True for a disjunct. */
  readonly isBranch: boolean
  readonly isChanged: boolean
  readonly isTaken: boolean
}

/** The facts that the probes have recorded. Outer expressions come first. */
export type Probed = {
  readonly expressions: readonly ChangedExpression[]
  readonly actionParts: readonly ActionPart[]
  readonly fairness: readonly Fairness[]
}

const expressionsIn = (unit: Unit): readonly Expr[] => {
  if (unit.kind === "module") return unit.module.units.flatMap(expressionsIn)
  if (unit.kind === "instance") return unit.substitutions.map(({ value }) => (value.kind === "lambda" ? value.body : value))
  return unit.kind === "operator" || unit.kind === "function" || unit.kind === "assume" ? [unit.body] : []
}

const fairnessIn = (expr: Expr): readonly Fairness[] =>
  expr.kind === "fairness"
    ? [{ at: expr.at, operands: syntaxDigest(children(expr)) }]
    : [...(expr.kind === "let" ? expr.units.flatMap(expressionsIn) : []), ...children(expr)].flatMap(fairnessIn)

/** The operand of `[]`, or the action of `[A]_v`. */
const actionIn = (expr: Expr): Expr | undefined =>
  expr.kind === "actionSubscript" && expr.stutter
    ? expr.action
    : expr.kind === "apply" && expr.name === "[]"
      ? children(expr)[0]
      : undefined

/** A copy of a specification with probes in the changed lines and in all actions. Call `probed` after its search. */
export const withProbes = (plain: Spec, changed: ChangedLines): { readonly spec: Spec; readonly probed: () => Probed } => {
  const model = modelOf(plain)
  const modules = [...new Set([model.spec.root.module, ...Array.from(model.spec.modules.values(), ({ module }) => module)])]
  const ranges = new Map(modules.map(({ name, source }) => [source.file, changed[name] ?? []]))
  // The first or last item of a list lay outside of the remaining list, but in its column.
  const isChanged = ({ at, kind }: Expr): boolean =>
    ranges
      .get(at.file)
      ?.some(({ first, last, column }) =>
        (kind === "and" || kind === "or") && column === at.column
          ? at.line <= first && last <= at.endLine
          : at.line <= last && first <= at.endLine,
      ) === true
  const probes = new Probes(isChanged)
  const spec = new Spec(new Model(model.spec, model.config, {}, undefined, model.context.host, probes))
  const { specification, init, next, invariants, properties } = model.config
  const used = usedBodies(model, [specification, init, next, ...invariants, ...properties])

  // The search evaluates the conjuncts of a check one by one, so the code of the conjunctions around them never runs.
  const split = new Set<Expr>()
  const isSplit = (expr: Expr | undefined): boolean => {
    if (expr === undefined) return false
    const node = withoutParentheses(expr)
    if (node.kind === "and") node.items.forEach(isSplit)
    else if (node.kind === "name" ? !isSplit(bodyOf(model.spec.resolution.reference(node)?.symbol)) : !isSplit(actionIn(node))) return false
    split.add(expr).add(node)
    return true
  }
  for (const { name } of [...invariants, ...properties]) isSplit(bodyOf(model.spec.root.entries.get(name)?.reference.symbol))

  // An expression without code of its own, such as a temporal formula, counts as evaluated together with its context.
  const list = (expr: Expr, source: Source, isContextEvaluated: boolean): readonly ChangedExpression[] => {
    if (!isChanged(expr)) return []
    const hasRun = split.has(expr) || (probes.hasRun(expr) ?? isContextEvaluated)
    const parts = [
      ...(expr.kind === "let" ? expr.units.flatMap(expressionsIn) : []).flatMap((body) => list(body, source, hasRun && used.has(body))),
      ...children(expr).flatMap((child) => list(child, source, hasRun)),
    ]
    return [{ at: expr.at, text: sourceText(expr, source), isEvaluated: hasRun || parts.some((part) => part.isEvaluated) }, ...parts]
  }
  const partsIn = (expr: Expr, source: Source, definition: string, isBranch = false): readonly ActionPart[] => {
    const isTaken = probes.isTaken(expr)
    const inner = [...(expr.kind === "let" ? expr.units.flatMap(expressionsIn) : []), ...children(expr)]
    const own =
      isTaken === undefined
        ? []
        : [{ at: expr.at, definition, text: sourceText(expr, source), isBranch, isChanged: isChanged(expr), isTaken }]
    const hasEffect = probes.hasEffect(expr) ?? (expr.kind === "apply" && expr.name === "=" ? false : undefined)
    const effects =
      hasEffect === undefined
        ? []
        : own.map((part) => ({ ...part, text: `the effect of ${part.text}`, isBranch: false, isChanged: false, isTaken: hasEffect }))
    return [...own, ...effects, ...inner.flatMap((child) => partsIn(child, source, definition, expr.kind === "or" && child.kind !== "or"))]
  }
  const bodies = modules.flatMap(({ name, units, source }) =>
    units.flatMap((unit) =>
      expressionsIn(unit).map((body) => ({ body, unit, source, definition: unit.kind === "operator" ? unit.name.name : name })),
    ),
  )
  const probed = (): Probed => ({
    expressions: bodies.flatMap(({ body, unit, source }) => list(body, source, unit.kind === "instance" || used.has(body))),
    actionParts: bodies.flatMap(({ body, source, definition }) => partsIn(body, source, definition)),
    fairness: bodies.flatMap(({ body }) => fairnessIn(body)),
  })
  return { spec, probed }
}
