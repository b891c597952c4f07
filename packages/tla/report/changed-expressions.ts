/** Finds the expressions in the changed lines of a specification, and observes which of them a search evaluates, and which actions it takes. */
import { children } from "../src/compile/children.ts"
import { Probes } from "../src/compile/probes.ts"
import type { Config, ConfigValue } from "../src/config.ts"
import type { SourceLocation } from "../src/error.ts"
import { Model } from "../src/model/model.ts"
import { withoutParentheses } from "../src/resolve/nodes.ts"
import type { ConstantSymbol, Instance, Reference, Substituted, Symbol, VariableSymbol } from "../src/resolve/symbol.ts"
import { modelOf, Spec } from "../src/spec.ts"
import type { Argument, Expr, Identifier, Source, Unit } from "../src/syntax/ast.ts"
import { sourceText } from "../src/syntax/print.ts"
import { digestOf } from "./graph-digest.ts"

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

const bodyOf = (symbol: Symbol | undefined): Expr | undefined => (symbol?.kind === "definition" ? symbol.body?.expr : undefined)

/** The operand of `[]`, or the action of `[A]_v`. */
const actionIn = (expr: Expr): Expr | undefined =>
  expr.kind === "actionSubscript" && expr.stutter
    ? expr.action
    : expr.kind === "apply" && expr.name === "[]"
      ? children(expr)[0]
      : undefined

/** The meaning of a name of the configuration. `module` is the one in `name <- [module] definition`. */
const referenceIn = ({ spec }: Model, name: string, module: string | null = null): Reference | undefined =>
  (module === null ? spec.root : spec.modules.get(module))?.entries.get(name)?.reference

/**
 * The bodies of the definitions that these formulas of a model refer to, directly or not, and the expressions that instances substitute.
 * `onUse` gets each symbol before the configuration replaces it.
 */
const usedBodies = (model: Model, roots: readonly (Identifier | Expr | null)[], onUse?: (symbol: Symbol) => void): ReadonlySet<Expr> => {
  const { spec, config } = model
  const used = new Set<Expr>()
  const named = (name: string): Reference | undefined => referenceIn(model, name)
  const replacements = new Map(
    config.overrides.map(({ name, module, definition }) => [referenceIn(model, name, module)?.symbol, named(definition)]),
  )
  const add = (given: Argument): void => {
    const body = given.kind === "lambda" ? given.body : given
    if (used.has(body)) return
    used.add(body)
    visit(body)
  }
  // A body is visited only once, so a later instance of its module must also meet the names that are known already.
  const [instances, declared] = [new Set<Instance>(), new Set<ConstantSymbol | VariableSymbol>()]
  const substitute = (by: Substituted | undefined): void => (by?.kind === "argument" ? add(by.value) : by && use(by.reference))
  const use = (given: Reference | undefined): void => {
    if (given === undefined) return
    onUse?.(given.symbol)
    const { through, symbol } = replacements.get(given.symbol) ?? given
    for (const { instance, args } of through) {
      args.forEach(add)
      if (instances.has(instance)) continue
      instances.add(instance)
      for (const name of declared) substitute(instance.substitutions.get(name))
    }
    if (symbol.kind === "definition" && symbol.body !== null) add(symbol.body.expr)
    if ((symbol.kind !== "constant" && symbol.kind !== "variable") || declared.has(symbol)) return
    declared.add(symbol)
    for (const { substitutions } of instances) substitute(substitutions.get(symbol))
  }
  const visit = (expr: Expr): void => {
    use(spec.resolution.reference(expr) ?? undefined)
    children(expr).forEach(visit)
  }
  for (const root of roots.filter((one) => one !== null))
    if ("kind" in root) add(root)
    else use(named(root.name))
  return used
}

/** A digest that ignores the layout. */
const syntaxDigest = (exprs: readonly Expr[]): string =>
  digestOf(JSON.stringify(exprs, (key, value: unknown) => (key === "at" || key === "nameAt" ? undefined : value)))

/**
 * A digest of each check of a configuration, which covers all definitions that the check uses, but not their layout. Changed lines cannot
 * replace it, because a removed conjunct or a replacement in the configuration leaves none in the formula.
 */
export const checkDigests = (spec: Spec, { invariants, properties, checkDeadlock }: Config): Readonly<Record<string, string>> => {
  const digests = Object.fromEntries(
    [...invariants, ...properties].map((check) => [check.name, syntaxDigest([...usedBodies(modelOf(spec), [check])])]),
  )
  return checkDeadlock === false ? digests : { ...digests, Deadlock: "" }
}

/** A line of a configuration that gives `checks` another meaning than they have in other models. A renaming keeps the digest. */
export type Replacement = { readonly text: string; readonly digest: string; readonly checks: readonly string[] }

const isTemporal = (expr: Expr): boolean =>
  expr.kind === "fairness" || (expr.kind === "apply" && ["[]", "<>", "~>", "-+->"].includes(expr.name)) || children(expr).some(isTemporal)

const valueText = (value: ConfigValue): string =>
  value.kind === "set"
    ? `{${value.elements.map(valueText).join(", ")}}`
    : value.kind === "modelValue"
      ? value.name
      : value.kind === "boolean"
        ? String(value.value).toUpperCase()
        : JSON.stringify(value.value)

/** The replaced definitions of a configuration, and its SPECIFICATION. A declared constant is a bound, so its value does not count. */
export const replacementsIn = (
  spec: Spec,
  { constants, overrides, invariants, properties, specification, init, next }: Config,
): readonly Replacement[] => {
  const model = modelOf(spec)
  const symbolsOf = (...roots: readonly (Identifier | Expr | null)[]): ReadonlySet<Symbol> => {
    const symbols = new Set<Symbol>()
    usedBodies(model, roots, (symbol) => symbols.add(symbol))
    return symbols
  }
  const uses = [...invariants, ...properties].map((check) => ({ name: check.name, symbols: symbolsOf(check) }))
  const digest = (...symbols: readonly (Symbol | undefined)[]): string => syntaxDigest(symbols.flatMap((symbol) => bodyOf(symbol) ?? []))
  // A liveness property also depends on the temporal formulas that the SPECIFICATION assumes.
  const { temporal } = model.roles
  const liveness = temporal?.fairness.length ? temporal.properties.map(({ name }) => name) : []
  const assumed = symbolsOf(specification, init, next)

  const replaced = [...constants, ...overrides].flatMap((line) => {
    const { name, module } = line
    const symbol = referenceIn(model, name, module)?.symbol
    if (symbol === undefined || (symbol.kind === "constant" && module === null)) return []
    const [sign, target] = "value" in line ? ["=", valueText(line.value)] : ["<-", line.definition]
    // `None = None` only makes a model value.
    if (target === name) return []
    const replacement = "value" in line ? undefined : referenceIn(model, target)?.symbol
    // A definition without variables that the behaviour uses too, such as an initial log, is a bound like a declared constant.
    const hasVariables = [...symbolsOf(bodyOf(symbol) ?? null, bodyOf(replacement) ?? null)].some(({ kind }) => kind === "variable")
    if (assumed.has(symbol) && !hasVariables) return []
    const isAssumed = assumed.has(symbol) && [...usedBodies(model, [bodyOf(replacement) ?? null])].some(isTemporal)
    return {
      text: `${name} ${sign} ${module === null ? "" : `[${module}] `}${target}`,
      digest: "value" in line ? digest(symbol) + target : digest(symbol, replacement),
      checks: uses.filter((check) => check.symbols.has(symbol) || (isAssumed && liveness.includes(check.name))).map((check) => check.name),
    }
  })
  if (specification === null) return replaced
  const { name } = specification
  return [...replaced, { text: `SPECIFICATION ${name}`, digest: digest(referenceIn(model, name)?.symbol), checks: liveness }]
}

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
