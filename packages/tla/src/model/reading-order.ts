// The order in which SANY, the parser of the TLA+ tools, reads the modules of a specification.
import { standardWords } from "../library/module-words.ts"
import type { ResolvedSpec } from "../resolve/resolution.ts"
import type { Module } from "../syntax/ast.ts"
import { neededByUnit } from "./load.ts"

/** The names of the modules that a module extends and instantiates, and the same for its inner modules. */
type References = { readonly extended: readonly string[]; readonly instantiated: readonly string[]; readonly inner: readonly References[] }

const referencesOf = ({ extends: extended, units }: Module): References => ({
  extended: extended.map(({ name }) => name),
  instantiated: units.flatMap((unit) => (unit.kind === "module" ? [] : neededByUnit(unit))),
  inner: units.flatMap((unit) => (unit.kind === "module" ? [referencesOf(unit.module)] : [])),
})

/**
 * The names of all modules in the order in which SANY reads them, beginning with the root module. SANY reads an instantiated module only
 * when no extended module is left to read. For each of these two kinds, SANY first reads all modules that a module names directly, and then
 * the modules that those modules name.
 */
export const readingOrder = (spec: ResolvedSpec): readonly string[] => {
  const references = new Map<string, References>()
  for (const [name, { extended, instantiated }] of standardWords) references.set(name, { extended, instantiated, inner: [] })
  for (const [name, { module, source }] of spec.modules) if (source.text !== "") references.set(name, referencesOf(module))
  const read = new Set([spec.root.name])

  const nextFrom = (from: References, kind: "extended" | "instantiated", visited: Set<References>): string | null => {
    if (visited.has(from)) return null
    visited.add(from)
    // Inner modules are not in `references`, because they are read with the module that contains them.
    const unread = from[kind].find((name) => references.has(name) && !read.has(name))
    if (unread !== undefined) return unread
    const below = [...from.extended, ...from.instantiated].flatMap((name) => (read.has(name) ? (references.get(name) ?? []) : []))
    for (const each of [...below, ...from.inner]) {
      const found = nextFrom(each, kind, visited)
      if (found !== null) return found
    }
    return null
  }
  const root = referencesOf(spec.root.module)
  const next = (): string | null => nextFrom(root, "extended", new Set()) ?? nextFrom(root, "instantiated", new Set())
  for (let name = next(); name !== null; name = next()) read.add(name)
  return [...read]
}
