/**
 * Loads the simulation from the archive of an installed package, which has no source files; see tools/build/rolldown.simulation.ts. The archive contains the
 * modules of the simulation in the format of CommonJS.
 */
import { readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { posix } from "node:path"
import { compileFunction } from "node:vm"
import { brotliDecompressSync } from "node:zlib"

type Archive = {
  /** The modules that can be loaded first, by the name that their source file has in the package. */
  readonly entries: Readonly<Record<string, string>>
  /** The code of each module. */
  readonly modules: Readonly<Record<string, string>>
  /** For each mutant, the modules that replace others. */
  readonly mutants: Readonly<Record<string, Readonly<Record<string, string>>>>
}

type Module = { exports: unknown }

/**
 * Opens the archive. The result loads a module and returns its exports. If `mutant` is defined, the server has this mutant.
 */
export const openArchive = (mutant: string | undefined): ((entry: string) => unknown) => {
  const file = new URL("../../../../dist/simulation.json.br", import.meta.url)
  const { entries, modules, mutants } = JSON.parse(brotliDecompressSync(readFileSync(file)).toString()) as Archive
  const replaced = mutant === undefined ? {} : mutants[mutant]
  if (replaced === undefined) throw new Error(`${mutant} is missing in the archive of the simulation`)
  const requireInstalled = createRequire(file)
  const loaded = new Map<string, Module>()
  const load = (name: string): unknown => {
    const code = modules[name]
    if (code === undefined) throw new Error(`${name} is missing in the archive of the simulation`)
    const known = loaded.get(name)
    if (known !== undefined) return known.exports
    const module: Module = { exports: {} }
    loaded.set(name, module)
    const requireFrom = (path: string): unknown => {
      if (!path.startsWith(".")) return requireInstalled(path)
      const wanted = posix.join(posix.dirname(name), path)
      return load(replaced[wanted] ?? wanted)
    }
    const run = compileFunction(code, ["exports", "require", "module", "__filename"], { filename: name }) as (...values: unknown[]) => void
    run(module.exports, requireFrom, module, process.argv[1])
    return module.exports
  }
  return (entry) => load(entries[entry] ?? entry)
}
