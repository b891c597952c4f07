/** Finds the expressions in the changed lines of a specification, and observes which of them a search evaluates. */
import { children } from "../src/compile/children.ts"
import { Probes } from "../src/compile/probes.ts"
import type { SourceLocation } from "../src/error.ts"
import { Model } from "../src/model/model.ts"
import type { Symbol } from "../src/resolve/symbol.ts"
import { modelOf, Spec } from "../src/spec.ts"
import type { Expr, Source, Unit } from "../src/syntax/ast.ts"
import { sourceText } from "../src/syntax/print.ts"

/** Ranges of lines by module name. If lines were only removed, `first` is the line after them and `last` the line before them. */
export type ChangedLines = Readonly<Record<string, readonly { readonly first: number; readonly last: number }[]>>

export type ChangedExpression = { readonly at: SourceLocation; readonly text: string; readonly isEvaluated: boolean }

const expressionsIn = (unit: Unit): readonly Expr[] => {
  if (unit.kind === "module") return unit.module.units.flatMap(expressionsIn)
  if (unit.kind === "instance") return unit.substitutions.map(({ value }) => (value.kind === "lambda" ? value.body : value))
  return unit.kind === "operator" || unit.kind === "function" || unit.kind === "assume" ? [unit.body] : []
}

/** The bodies of the definitions that the behaviour and the checks of a model refer to, directly or not. */
const usedBodies = ({ spec, config }: Model): ReadonlySet<Expr> => {
  const used = new Set<Expr>()
  const named = (name: string): Symbol | undefined => spec.root.entries.get(name)?.reference.symbol
  const replacements = new Map(config.overrides.map(({ name, definition }) => [named(name), named(definition)]))
  const use = (given: Symbol | undefined): void => {
    const symbol = replacements.get(given) ?? given
    if (symbol?.kind !== "definition" || symbol.body === null || used.has(symbol.body.expr)) return
    used.add(symbol.body.expr)
    visit(symbol.body.expr)
  }
  const visit = (expr: Expr): void => {
    use(spec.resolution.reference(expr)?.symbol)
    children(expr).forEach(visit)
  }
  for (const root of [config.specification, config.init, config.next, ...config.invariants, ...config.properties])
    if (root !== null) use(named(root.name))
  return used
}

/** A copy of a specification with probes in the changed lines. After its search, `expressions` lists them, outer ones first. */
export const withProbes = (
  plain: Spec,
  changed: ChangedLines,
): { readonly spec: Spec; readonly expressions: () => readonly ChangedExpression[] } => {
  const model = modelOf(plain)
  const modules = [...new Set([model.spec.root.module, ...Array.from(model.spec.modules.values(), ({ module }) => module)])]
  const ranges = new Map(modules.map(({ name, source }) => [source.file, changed[name] ?? []]))
  const isChanged = ({ at }: Expr): boolean =>
    ranges.get(at.file)?.some(({ first, last }) => at.line <= last && first <= at.endLine) === true
  const probes = new Probes(isChanged)
  const spec = new Spec(new Model(model.spec, model.config, {}, undefined, model.context.host, probes))
  const used = usedBodies(model)

  // An expression without code of its own, such as a temporal formula, counts as evaluated together with its context.
  const list = (expr: Expr, source: Source, isContextEvaluated: boolean): readonly ChangedExpression[] => {
    if (!isChanged(expr)) return []
    const hasRun = probes.hasRun(expr) ?? isContextEvaluated
    const parts = [
      ...(expr.kind === "let" ? expr.units.flatMap(expressionsIn) : []).flatMap((body) => list(body, source, hasRun && used.has(body))),
      ...children(expr).flatMap((child) => list(child, source, hasRun)),
    ]
    return [{ at: expr.at, text: sourceText(expr, source), isEvaluated: hasRun || parts.some((part) => part.isEvaluated) }, ...parts]
  }
  const expressions = (): readonly ChangedExpression[] =>
    modules.flatMap(({ units, source }) =>
      units.flatMap((unit) => expressionsIn(unit).flatMap((body) => list(body, source, unit.kind === "instance" || used.has(body)))),
    )
  return { spec, expressions }
}
