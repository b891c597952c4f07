// Loads a specification: parses the root module and all modules that it needs, and resolves their names.
import type { Module, Source, Unit } from "../syntax/ast.ts"
import { children } from "../compile/children.ts"
import type { Expr } from "../syntax/ast.ts"
import { isFixed } from "../library/library.ts"
import { laterModule } from "../syntax/module-text.ts"
import { parseModule } from "../syntax/parse.ts"
import { translationWarning } from "../pluscal/translate.ts"
import { resolveSpec } from "../resolve/modules.ts"
import type { Warning } from "../config.ts"
import type { ResolvedSpec } from "../resolve/resolution.ts"
import { TlaError } from "../error.ts"

/** Returns the text of a module by its name, or null if there is no such file. */
export type SourceFinder = (module: string) => Source | null

/** The maximum number of parsed modules in the cache. Each specification in `spec/` has fewer than twenty modules. */
const cachedModulesMax = 64
const cache = new Map<string, Module>()

/** Parses a text, or returns its module from the cache. A specification is often loaded again with other constants or checks. */
const parse = async (source: Source): Promise<Module> => {
  const key = `${source.file}\n${source.text}`
  const module = cache.get(key) ?? (await parseModule(source))
  cache.delete(key)
  cache.set(key, module)
  const [oldest] = cache.keys()
  if (cache.size > cachedModulesMax && oldest !== undefined) cache.delete(oldest)
  return module
}

/** Parses and resolves the specification with this root module. */
export const loadModules = async (root: Source, find: SourceFinder): Promise<ResolvedSpec> => {
  const parsed = new Map<string, Module>()
  const rootModule = await parse(root)
  checkName(rootModule, stemOf(root.file))
  parsed.set(rootModule.name, rootModule)
  const pending = [...neededBy(rootModule)]
  for (let name = pending.pop(); name !== undefined; name = pending.pop()) {
    // Like TLC, uses the built-in modules of the language even if there are copies beside the specification.
    if (parsed.has(name) || isFixed(name)) continue
    const source = find(name) ?? laterModule(root, name)
    if (source === null) continue
    const module = await parse(source)
    checkName(module, name)
    parsed.set(name, module)
    pending.push(...neededBy(module))
  }
  const resolved = resolveSpec(rootModule, (name) => parsed.get(name) ?? null)
  const sources = new Set([...parsed.values()].map(({ source }) => source))
  const warnings = [...sources].flatMap((source) => [translationWarning(source) ?? [], javaWarning(source)].flat())
  return { ...resolved, warnings: [...resolved.warnings, ...warnings] }
}

/** Warns about a Java class, whose methods replace definitions of the module in TLC. */
const javaWarning = ({ file, javaClass }: Source): readonly Warning[] => {
  if (javaClass === undefined) return []
  const text = `${javaClass} is ignored, because this checker runs no Java. It evaluates the definitions in this module instead`
  return [{ at: { file, line: 1, column: 1, endLine: 1, endColumn: 1 }, text }]
}

/** Converts `folder/M.tla` to `M`. */
const stemOf = (file: string): string => file.replace(/^.*[\\/]/, "").replace(/\.tla$/, "")

const checkName = (module: Module, name: string): void => {
  if (module.name === name) return
  throw new TlaError(
    "semantic",
    `the file contains module '${module.name}', not '${name}'`,
    module.at,
    "Rename the module or the file; they must agree.",
  )
}

/** The module names in EXTENDS and INSTANCE. Some can be the names of inner modules, which have no file. */
const neededBy = (module: Module): readonly string[] => [
  ...module.extends.map((identifier) => identifier.name),
  ...module.units.flatMap(neededByUnit),
]

/** The module names in the INSTANCE statements of a unit, and for an inner module also those in its EXTENDS. */
export const neededByUnit = (unit: Unit): readonly string[] => {
  switch (unit.kind) {
    case "instance":
      return [unit.module.name]
    case "module":
      return neededBy(unit.module)
    case "operator":
    case "function":
    case "assume":
      return neededByExpr(unit.body)
    case "theorem":
      return unit.body === null ? [] : neededByExpr(unit.body)
    default:
      return []
  }
}

const neededByExpr = (expr: Expr): readonly string[] => [
  ...(expr.kind === "let" ? expr.units.flatMap(neededByUnit) : []),
  ...children(expr).flatMap(neededByExpr),
]
