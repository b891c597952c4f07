/** Describes the checks of a configuration by the definitions that they use, so that two versions of a specification can be compared. */
import { children } from "../src/compile/children.ts"
import type { Config, ConfigValue } from "../src/config.ts"
import type { Model } from "../src/model/model.ts"
import { withoutParentheses } from "../src/resolve/nodes.ts"
import type { ConstantSymbol, Instance, Reference, Substituted, Symbol, VariableSymbol } from "../src/resolve/symbol.ts"
import { modelOf, type Spec } from "../src/spec.ts"
import type { Argument, Expr, Identifier } from "../src/syntax/ast.ts"
import { sourceText } from "../src/syntax/print.ts"
import { digestOf } from "./graph-digest.ts"

export const bodyOf = (symbol: Symbol | undefined): Expr | undefined => (symbol?.kind === "definition" ? symbol.body?.expr : undefined)

type Loaded = Pick<Model, "spec" | "config">

/** The meaning of a name of the configuration. `module` is the one in `name <- [module] definition`. */
const referenceIn = ({ spec }: Loaded, name: string, module: string | null = null): Reference | undefined =>
  (module === null ? spec.root : spec.modules.get(module))?.entries.get(name)?.reference

/** The parameters in their order, and the bounds of a function. An edit of them changes the meaning of an unchanged body. */
const headerOf = (symbol: Symbol | undefined): readonly unknown[] =>
  symbol?.kind === "definition" ? [...namesOf(symbol.params), ...(symbol.body?.kind === "function" ? symbol.body.bounds : [])] : []

const namesOf = (params: readonly { readonly name: string }[]): readonly string[] => params.map(({ name }) => name)

/**
 * The bodies of the definitions that these formulas of a model refer to, directly or not, with their headers, and the expressions that
 * instances substitute.
 * `onUse` gets each symbol before the configuration replaces it.
 */
export const usedBodies = (
  model: Loaded,
  roots: readonly (Identifier | Expr | null)[],
  onUse?: (symbol: Symbol) => void,
): ReadonlyMap<Expr, readonly unknown[]> => {
  const { spec, config } = model
  const used = new Map<Expr, readonly unknown[]>()
  const named = (name: string): Reference | undefined => referenceIn(model, name)
  const replacements = new Map(
    config.overrides.map(({ name, module, definition }) => [referenceIn(model, name, module)?.symbol, named(definition)]),
  )
  const add = (given: Argument, header: readonly unknown[] = []): void => {
    const body = given.kind === "lambda" ? given.body : given
    if (used.has(body)) return
    used.set(body, given.kind === "lambda" ? [...header, ...namesOf(given.params)] : header)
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
      for (const argument of args) add(argument, namesOf(instance.params))
      if (instances.has(instance)) continue
      instances.add(instance)
      for (const name of declared) substitute(instance.substitutions.get(name))
    }
    if (symbol.kind === "definition" && symbol.body !== null) {
      add(symbol.body.expr, headerOf(symbol))
      if (symbol.body.kind === "function") for (const { set } of symbol.body.bounds) if (set !== null) add(set)
    }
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
export const syntaxDigest = (syntax: readonly unknown[]): string =>
  digestOf(JSON.stringify(syntax, (key, value: unknown) => (key === "at" || key === "nameAt" ? undefined : value)))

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

/** A conjunct of a check, or a definition that the configuration replaces in it. `digest` covers the definitions that it uses. */
export type Claim = { readonly check: string; readonly text: string; readonly digest: string }

/** The name of the check that evaluates all assumptions. It is a keyword, so no property has it. */
export const assumptionsCheck = "ASSUME"

/**
 * The conjuncts of the checks and assumptions, also behind names and in `\A`. A check that keeps all of its former conjuncts is at least as
 * strong as before.
 */
export const claimsIn = (spec: Spec, { invariants, properties }: Config): readonly Claim[] => {
  const { spec: loaded, config } = modelOf(spec)
  const model = { spec: loaded, config: { ...config, overrides: [] } }
  const sources = new Map([loaded.root, ...loaded.modules.values()].map(({ module: { source } }) => [source.file, source]))
  const digest = (...roots: readonly (Identifier | Expr)[]): string => syntaxDigest([...usedBodies(model, roots)])
  /** The definition of an instance has another meaning than its body. */
  const plainBody = (reference: Reference | null | undefined): Expr | undefined =>
    reference?.through.length === 0 ? bodyOf(reference.symbol) : undefined
  /** `context` has the ranges of the quantifiers around the expression. */
  const conjuncts = (expr: Expr, context: readonly Expr[]): readonly Omit<Claim, "check">[] => {
    const node = withoutParentheses(expr)
    if (node.kind === "and") return node.items.flatMap((item) => conjuncts(item, context))
    if (node.kind === "quantifier" && node.quantifier === "forall")
      return conjuncts(node.body, [...context, ...children(node).filter((child) => child !== node.body)])
    const body = node.kind === "name" ? plainBody(loaded.resolution.reference(node)) : undefined
    if (body !== undefined) return conjuncts(body, context)
    return [{ text: sourceText(node, sources.get(node.at.file)!), digest: digest(node, ...context) }]
  }
  const assumed = loaded.root.assumptions.flatMap(({ expr, isAxiom }) => (isAxiom ? [] : conjuncts(expr, [])))
  const listed = [...invariants, ...properties].flatMap((check) => {
    const body = plainBody(referenceIn(model, check.name))
    const used = new Set<Symbol | undefined>()
    usedBodies(modelOf(spec), [check], (symbol) => used.add(symbol))
    // The value of a declared constant is a bound, and no part of a claim.
    const replacements = config.overrides.flatMap(({ name, module, definition }) => {
      const [symbol, other] = [referenceIn(model, name, module)?.symbol, referenceIn(model, definition)?.symbol]
      const replacement = bodyOf(other)
      const isClaim = symbol?.kind === "definition" && used.has(symbol) && replacement !== undefined
      return isClaim ? { text: `${name} <- ${definition}`, digest: digest(replacement) + syntaxDigest(headerOf(other)) } : []
    })
    const parts = body === undefined ? [{ text: check.name, digest: digest(check) }] : conjuncts(body, [])
    return [...parts, ...replacements].map((part) => ({ ...part, check: check.name }))
  })
  return [...listed, ...assumed.map((part) => ({ ...part, check: assumptionsCheck }))]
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
  const digest = (...symbols: readonly (Symbol | undefined)[]): string =>
    syntaxDigest(symbols.map((symbol) => [bodyOf(symbol), headerOf(symbol)]))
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
    const isAssumed = assumed.has(symbol) && [...usedBodies(model, [bodyOf(replacement) ?? null]).keys()].some(isTemporal)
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
