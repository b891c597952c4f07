// Combines a specification with its configuration: finds the values of constants, and the definitions that replace other names (`name <-
// definition`).
import type { Binding } from "../compile/references.ts"
import type { Config, ConfigValue, Warning } from "../config.ts"
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import { counted } from "../plural.ts"
import type { ResolvedSpec } from "../resolve/resolution.ts"
import { nearest } from "../resolve/nearest.ts"
import type { ConstantSymbol, DefinitionSymbol, ParameterSymbol, Reference, Symbol } from "../resolve/symbol.ts"
import type { Expr, Identifier } from "../syntax/ast.ts"
import type { ValueTable } from "../value/value-table.ts"
import { fromPlain, PlainDataError } from "../value/plain.ts"
import type { PlainData } from "../value/plain.ts"
import { makeSet } from "../value/runtime.ts"
import { EvaluationFailure } from "../value/failure.ts"
import type { Value } from "../value/value.ts"

/** Values of constants as plain data, by name, for values that are too large for a configuration file or cannot be written there. */
export type ConstantValues = { readonly [name: string]: PlainData }

/** Resolves the CONSTANT section of a configuration, and determines the value of every constant. */
export const bindConstants = (
  spec: ResolvedSpec,
  config: Config,
  valueTable: ValueTable,
  given: ConstantValues,
): Binding & { readonly warnings: readonly Warning[] } => {
  const values = new Map<Symbol, Value>()
  const overrides = new Map<Symbol, DefinitionSymbol>()
  const moduleOverrides = new Map<Symbol, DefinitionSymbol>()
  const moduleValues = new Set<Symbol>()
  const warnings: Warning[] = []
  for (const { name, at, value, module } of config.constants) {
    // Like TLC, allows values for names that the module does not declare. Such a line only creates the model values in it.
    if (module === null && !spec.root.entries.has(name)) {
      createAtoms(value, valueTable)
      const guess = nearest(name, spec.root.entries.keys())
      const isModelValue = value.kind === "modelValue" && value.name === name
      if (!isModelValue)
        warnings.push({
          at,
          text: `no module declares '${name}', so its value is not used${guess === null ? "" : `; did you mean '${guess}'?`}`,
        })
      continue
    }
    const symbol = symbolNamed(spec, name, module, at)
    if (module !== null) moduleValues.add(symbol)
    if (symbol.kind === "constant" && symbol.arity > 0) {
      throw new TlaError("config", `the constant '${name}' is an operator and cannot be given a value`, at, `Write ${name} <- Definition.`)
    }
    values.set(symbol, configValue(value, valueTable))
  }
  for (const { name, at, definition, module } of config.overrides) {
    const symbol = symbolNamed(spec, name, module, at)
    if (module === null && config.overrides.some((other) => other.module === null && other.name === definition))
      throw new TlaError("config", `'${definition}' replaces '${name}', but is replaced itself`, at, "Name the final definition here.")
    const replacement = replacementNamed(spec, { name: definition, at })
    if (arityOf(symbol) !== replacement.arity) {
      throw new TlaError(
        "config",
        `'${name}' takes ${argumentCount(arityOf(symbol))} but its replacement '${definition}' takes ${argumentCount(replacement.arity)}`,
        at,
      )
    }
    ;(module === null ? overrides : moduleOverrides).set(symbol, replacement)
  }
  for (const name of Object.keys(given)) {
    const constant = spec.root.constants.find((candidate) => candidate.name === name)
    if (constant === undefined) throw new TlaError("config", `module '${spec.root.name}' declares no constant '${name}'`, null)
    if (constant.arity > 0) throw new TlaError("config", `the constant '${name}' is an operator and cannot be given a value`, constant.at)
    if (values.has(constant) || overrides.has(constant))
      throw new TlaError("config", `the constant '${name}' already has a value in the configuration`, constant.at)
    values.set(constant, givenValue(name, given[name], valueTable))
  }
  for (const constant of spec.root.constants) {
    // Modules that are extended together can declare the same constant, each with a symbol of its own.
    const named = spec.root.entries.get(constant.name)?.reference.symbol ?? constant
    const [value, override] = [values.get(named), overrides.get(named)]
    if (value !== undefined) values.set(constant, value)
    else if (override !== undefined) overrides.set(constant, override)
    else throw missing(constant, spec, config)
  }
  const named = new Map<Symbol, Reference>()
  for (const { name } of [...config.constants, ...config.overrides]) {
    const reference = spec.root.entries.get(name)?.reference
    if (reference !== undefined) named.set(reference.symbol, reference)
  }
  return { values, overrides, moduleOverrides, named, moduleValues, warnings }
}

const missing = ({ name, arity, at }: ConstantSymbol, spec: ResolvedSpec, config: Config): TlaError => {
  const unknown = [...config.constants, ...config.overrides].filter((given) => !spec.root.entries.has(given.name))
  const similar = unknown.find((given) => nearest(given.name, [name]) !== null)
  const advice = `Add CONSTANT ${name} ${arity > 0 ? "<- Definition" : "= value"} to the configuration`
  const instead = similar === undefined ? "" : `, where line ${similar.at.line} gives a value to '${similar.name}'`
  return new TlaError("config", `the constant '${name}' has no value`, at, `${advice}${instead}.`)
}

const argumentCount = (n: number): string => (n === 0 ? "no arguments" : counted(n, "argument"))

const arityOf = (symbol: Symbol): number => ("arity" in symbol ? symbol.arity : 0)

const symbolNamed = (
  spec: ResolvedSpec,
  name: string,
  module: string | null,
  at: SourceLocation,
  what = "declares or defines",
  wanted: (symbol: Symbol) => boolean = () => true,
): Symbol => {
  const scope = module === null ? spec.root : spec.modules.get(module)
  if (scope === undefined) throw new TlaError("config", `there is no module '${module}' in this specification`, at)
  const entry = scope.entries.get(name)
  if (entry !== undefined) return entry.reference.symbol
  // Suggestions exclude the operators of standard modules, because a configuration rarely replaces them.
  const candidates = [...scope.entries].flatMap(([candidate, { reference }]) =>
    reference.symbol.kind === "library" || !wanted(reference.symbol) ? [] : [candidate],
  )
  const guess = nearest(name, candidates)
  const hint =
    guess !== null
      ? `Did you mean '${guess}'?`
      : candidates.length === 0 || candidates.length > namesMax
        ? null
        : `It has ${candidates.join(", ")}.`
  throw new TlaError("config", `module '${scope.name}' ${what} no '${name}'`, at, hint)
}

/** The maximum number of names to list in a message. */
const namesMax = 12

/** The definition with this name in the root module. */
export const definitionNamed = (spec: ResolvedSpec, { name, at }: Identifier): DefinitionSymbol => {
  const symbol = symbolNamed(spec, name, null, at, "defines", ({ kind }) => kind === "definition")
  if (symbol.kind === "definition") return symbol
  throw new TlaError(
    "config",
    `'${name}' is not a definition of the specification; it ${symbol.kind === "library" ? "belongs to a standard module" : `is a ${symbol.kind}`}`,
    at,
  )
}

/**
 * The definition that replaces another one. For a constant or an operator of a standard module, creates a definition whose body is the use of
 * this constant or operator.
 */
export const replacementNamed = (spec: ResolvedSpec, identifier: Identifier): DefinitionSymbol => {
  const { name, at } = identifier
  const reference = spec.root.entries.get(name)?.reference
  if (reference?.symbol.kind !== "constant" && reference?.symbol.kind !== "library") return definitionNamed(spec, identifier)
  const arities =
    reference.symbol.kind === "library" ? reference.symbol.operator.params : Array.from({ length: reference.symbol.arity }, () => 0)
  const params = arities.map((arity, i): ParameterSymbol => ({ kind: "parameter", name: `a${i}`, arity, at }))
  const args = params.map((param): Expr => {
    const node: Expr = { kind: "name", name: param.name, path: [], at }
    spec.resolution.setReference(node, { through: [], symbol: param })
    return node
  })
  const expr: Expr =
    args.length === 0 ? { kind: "name", name, path: [], at } : { kind: "apply", name, path: [], args, fixity: "call", nameAt: at, at }
  spec.resolution.setReference(expr, reference)
  const body = { kind: "expression", expr } as const
  return { kind: "definition", name, params, arity: params.length, at, module: spec.root, inLet: false, recursive: false, body }
}

/** The definition with this name in the root module. Fails if it does not take this number of arguments. */
export const definitionTaking = (spec: ResolvedSpec, { name, at }: Identifier, count: number): DefinitionSymbol => {
  const symbol = definitionNamed(spec, { name, at })
  if (symbol.arity === count) return symbol
  throw new TlaError(
    "semantic",
    `'${name}' takes ${argumentCount(symbol.arity)}, but ${count} ${count === 1 ? "is" : "are"} given`,
    symbol.at,
  )
}

const givenValue = (name: string, data: unknown, valueTable: ValueTable): Value => {
  try {
    return fromPlain(data, valueTable)
  } catch (error) {
    if (error instanceof PlainDataError)
      throw new TlaError("config", `the constant ${name}${error.path.slice(1)}: ${error.detail}`.trim(), null)
    throw error
  }
}

const configValue = (value: ConfigValue, valueTable: ValueTable): Value => {
  switch (value.kind) {
    case "number":
    case "boolean":
      return value.value
    case "string":
      return valueTable.string(value.value)
    case "modelValue":
      return valueTable.modelValue(value.name)
    case "set":
      return setOf(value, valueTable)
  }
}

/** Creates the strings and model values in a value that no constant has. */
const createAtoms = (value: ConfigValue, valueTable: ValueTable): void => {
  if (value.kind === "set") for (const element of value.elements) createAtoms(element, valueTable)
  else configValue(value, valueTable)
}

/** The beginning of the message for a set such as `{1, "a"}`. */
export const differentTypes = "this set has elements of different types"

const setOf = (value: Extract<ConfigValue, { kind: "set" }>, valueTable: ValueTable): Value => {
  const elements = value.elements.map((element) => configValue(element, valueTable))
  try {
    return makeSet(elements)
  } catch (error) {
    if (!(error instanceof EvaluationFailure)) throw error
    throw new TlaError("config", `${differentTypes}: ${error.message}`, value.at, "Use model values instead of strings.")
  }
}
