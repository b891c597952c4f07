// The modules that are built into this engine, as scopes whose names refer to operators of the library.
import { library } from "../library/library.ts"
import { direct } from "./scope.ts"
import type { ModuleScope, Reference } from "./symbol.ts"

/**
 * Known modules that are not built into this engine. If there is no file for such a module, the error message says that the module is not
 * supported.
 */
export const unsupportedModules: ReadonlySet<string> = new Set([
  "RealTime",
  "Apalache",
  "Variants",
  "Option",
  "Toolbox",
  "HTML",
  "ShiViz",
  "DifferentialEquations",
])

/** The scope of a built-in module, which is added to `modules`; null if there is no built-in module of this name. */
export const standardScope = (name: string, modules: Map<string, ModuleScope>): ModuleScope | null => {
  const known = modules.get(name)
  if (known !== undefined) return known
  const standard = library.get(name)
  if (standard === undefined) return null
  const source = { file: `${name}.tla`, text: "" }
  const at = { file: source.file, line: 1, column: 1, endLine: 1, endColumn: 1 }
  const entries: ModuleScope["entries"] = new Map()
  const module = { name, extends: [], units: [], source, at }
  for (const included of standard.includes)
    for (const [key, entry] of standardScope(included, modules)?.entries ?? []) entries.set(key, { ...entry, isDefault: true })
  for (const extended of standard.extends)
    for (const [key, entry] of standardScope(extended, modules)?.entries ?? [])
      if (!entry.isDefault || !entries.has(key)) entries.set(key, entry)
  for (const [key, operator] of standard.operators) {
    const symbol = { kind: "library", name: key, arity: operator.params.length, module: name, operator } as const
    entries.set(key, { reference: direct(symbol), local: false, at: null, isDefault: false, isIncluded: false })
  }
  const scope: ModuleScope = { name, source, module, entries, constants: [], variables: [], assumptions: [] }
  modules.set(name, scope)
  return scope
}

/** The operator that TLC implements in Java, and therefore uses in place of a definition in the file of this module. */
export const javaOperator = (module: string, name: string, arities: readonly number[]): Reference | null => {
  const standard = library.get(module)
  const operator = standard?.java.has(name) === true ? standard.operators.get(name) : undefined
  if (operator === undefined || operator.params.length !== arities.length) return null
  if (operator.params.some((arity, i) => arity !== arities[i])) return null
  return direct({ kind: "library", name, arity: arities.length, module, operator })
}
