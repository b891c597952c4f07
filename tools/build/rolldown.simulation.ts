/**
 * Builds the archive of the simulation: all of its modules, and a variant of each module that a mutant changes. An installed package has no
 * source files in which it could plant the mutants. properties/worlds/server/loading/archive.ts loads the modules.
 */
import { readFileSync } from "node:fs"
import { relative } from "node:path"
import { brotliCompressSync, constants } from "node:zlib"
import type { Plugin, RolldownOptions } from "rolldown"
import { planted } from "../../properties/engine/mutants/loader.ts"
import { sourceMutants } from "../../properties/worlds/server/mutants/sources.ts"

/** The modules that the simulation loads first: the full server, the world of a thread, and the programs of threads that run mutants. */
const entries = [
  "campaigns/leases/run",
  "worlds/server/runs",
  "worlds/server/system/install",
  "worlds/server/system/world",
  "worlds/disk/damage",
  "campaigns/audit/lies/run",
  "campaigns/audit/directory-histories/run",
].map((name) => `properties/${name}.ts`)

/** Separates the path of a module from the name of its mutant. */
const mark = "?mutant="

type Variant = { readonly name: string; readonly file: string; readonly entry: string }

/**
 * The files of the sources that a mutant changes, as entry points with the suffix `?mutant=NAME`. If the sources do not contain a passage of
 * a mutant, a test fails, but the build succeeds without this mutant.
 */
const variantsIn = (root: string): readonly Variant[] =>
  Object.entries(sourceMutants).flatMap(([name, { edits }]) => {
    const isPossible = edits.every(({ file, from }) => readFileSync(`${root}/src/${file}`, "utf8").split(from).length === 2)
    const files = isPossible ? new Set(edits.map(({ file }) => file)) : []
    return [...files].map((file) => ({ name, file, entry: `src/${file}${mark}${name}` }))
  })

const mutants = (root: string): Plugin => ({
  name: "mutants",
  async resolveId(source, importer) {
    if (source.includes(mark)) return `${root}/${source}`
    // The imports of a variant are those of the original module.
    return importer?.includes(mark) === true ? this.resolve(source, importer.slice(0, importer.indexOf(mark)), { skipSelf: true }) : null
  },
  load: {
    filter: { id: /\/src\// },
    handler(id) {
      const [path = "", name = ""] = id.split(mark)
      const sources = `${root}/src/`
      if (!path.startsWith(sources)) return null
      const source = readFileSync(path, "utf8")
      const code = planted(path.slice(sources.length), source, sourceMutants[name]?.edits ?? [])
      return code === source ? null : { code, moduleType: "ts" }
    },
  },
})

/** Replaces all files of the output by one compressed file. */
const archive = (root: string, variants: readonly Variant[]): Plugin => ({
  name: "archive",
  generateBundle(_options, bundle) {
    const modules: Record<string, string> = {}
    const fileOf = new Map<string, string>()
    for (const file of Object.values(bundle)) {
      if (file.type === "chunk") {
        modules[file.fileName] = file.code
        for (const id of file.moduleIds) fileOf.set(relative(root, id), file.fileName)
      }
      delete bundle[file.fileName]
    }
    const changed: Record<string, Record<string, string>> = {}
    for (const { name, file, entry } of variants) {
      const [original, variant] = [fileOf.get(`src/${file}`), fileOf.get(entry)]
      if (original !== undefined && variant !== undefined) (changed[name] ??= {})[original] = variant
    }
    // The same names as those of the package's other files; see `references`.
    const nameOf = (file: string): string => file.replace(/\.ts$/, "").replaceAll("/", "-")
    const first = Object.fromEntries(entries.map((file) => [nameOf(file), fileOf.get(file)]))
    // The best quality would take longer than the rest of the build. The large window lets a variant refer to its original.
    const params = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 }
    const source = brotliCompressSync(JSON.stringify({ entries: first, modules, mutants: changed }), { params })
    this.emitFile({ type: "asset", fileName: "simulation.json.br", source })
  },
})

/** The configuration for the archive. `root` is the folder of the repository. */
export const simulation = (root: string, plugins: readonly Plugin[], variants = variantsIn(root)): RolldownOptions => ({
  input: [...entries, ...variants.map(({ entry }) => entry)],
  platform: "node",
  external: ["node-forge"],
  transform: { target: "node20" },
  // The archive takes most of the time, as expected.
  checks: { bundlerTimings: false },
  plugins: [mutants(root), ...plugins, archive(root, variants)],
  output: { dir: "dist", format: "cjs", exports: "named", preserveModules: true, preserveModulesRoot: root },
})
