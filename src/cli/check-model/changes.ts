/** `--changed`: finds the models that depend on the files which differ from a commit. */
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs"
import { basename, join, normalize, relative } from "node:path"
import { counted } from "../../base/plural.ts"
import { configurationFiles } from "../spec/configuration.ts"
import { modulesOf } from "../spec/dependencies.ts"
import { changedFiles } from "./git.ts"
import { isOrdinary, type Model } from "./manifest.ts"
import { inOrder } from "./selection.ts"

/** The modules in these folders that are among these files, or depend on one. */
const dependentsOf = (files: readonly string[], folders: readonly string[]): readonly string[] =>
  [...new Set(folders)]
    .flatMap((folder) => (existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : []))
    // The build copies modules to their released paths in the first folder.
    .filter((module, _, all) => module === all.findLast((other) => basename(other) === basename(module)))
    .filter((module) => {
      const below = module.endsWith(".tla") ? modulesOf(module, folders) : undefined
      return files.some((file) => below?.has(basename(file, ".tla")))
    })

const isProof = (module: string): boolean => /^THEOREM\b/m.test(readFileSync(module, "utf8"))

export type Changes = {
  /** The changed files that models use, and the others in the specification, relative to its folder. */
  readonly used: readonly string[]
  readonly unused: readonly string[]
  /** The proofs that depend on the changes, and the other such modules without a model, such as those for traces. */
  readonly proofs: readonly string[]
  readonly affected: readonly string[]
  /** Those with the fewest modules come first, because they examine the changed module most closely. */
  readonly concerned: readonly Model[]
  /** The changed files that a model uses. */
  readonly usedBy: (model: Model) => readonly string[]
}

/** @throws Error if Git fails, or if a file of a model is unreadable */
export const changesSince = (commit: string, models: readonly Model[], directory: string, library: readonly string[]): Changes => {
  // Git reports paths from the real folder.
  const specDirectory = realpathSync(directory)
  const files = changedFiles(specDirectory, commit)
  const folders = library.map((folder) => join(specDirectory, folder))
  const roots = new Set(models.map(({ spec }) => spec))
  const modules = new Map(Array.from(roots, (spec) => [spec, modulesOf(join(specDirectory, spec), folders)]))
  const usedBy = ({ spec, config }: Model): readonly string[] => {
    const configurations = configurationFiles(join(specDirectory, config))
    return files.filter((file) => configurations.includes(file) || modules.get(spec)?.has(basename(file, ".tla")) === true)
  }
  const concerned = models.filter((model) => usedBy(model).length > 0)
  const used = new Set(concerned.flatMap(usedBy))
  const named = (some: readonly string[]): readonly string[] => some.map((file) => relative(specDirectory, file))
  const unused = named(files.filter((file) => !used.has(file))).filter((file) => !file.startsWith(".."))
  const dependents = dependentsOf(files, [specDirectory, ...folders])
  const proofs = named(dependents.filter(isProof))
  const hasModel = (module: string): boolean => [...modules.values()].some((names) => names.has(basename(module, ".tla")))
  const affected = named(dependents.filter((module) => !files.includes(module) && !isProof(module) && !hasModel(module)))
  return {
    usedBy: (model) => named(usedBy(model)),
    used: named([...used]),
    unused,
    proofs,
    affected,
    concerned: inOrder(concerned, ({ spec }) => modules.get(spec)?.size ?? 0),
  }
}

/**
 * The selected models that the changes concern, and notes about everything that stays unchecked. Without `hasMutants`, a model that is not
 * ordinary is only chosen if its own configuration has changed.
 *
 * @throws Error if no model remains
 */
export const concernedAmong = (
  selected: readonly Model[],
  { used, unused, proofs, affected, concerned }: Changes,
  hasMutants: boolean,
): { readonly chosen: readonly Model[]; readonly notes: readonly string[] } => {
  if (used.length + unused.length === 0)
    throw new Error("no module or configuration has changed; --since COMMIT compares with an earlier commit")
  const candidates = concerned.filter((model) => selected.includes(model))
  const chosen = candidates.filter((model) => hasMutants || isOrdinary(model) || used.includes(normalize(model.config)))
  const deep = concerned.filter((model) => model.profile === "deep" && !selected.includes(model)).length
  const controls = candidates.filter((model) => !chosen.includes(model) && model.expected.property === null).length
  const notes = [
    `Changed: ${[...used, ...unused].join(", ")}.`,
    ...(unused.length === 0 ? [] : [`Not checked: ${unused.join(", ")}, which no model uses.`]),
    ...(affected.length === 0 ? [] : [`Also affected, but used by no model: ${affected.join(", ")}; run the tests.`]),
    ...(proofs.length === 0 ? [] : [`Not proved again: ${proofs.join(", ")}; run npm run check:proof, or zoocheck tla -prove FILE.`]),
    ...(deep === 0 ? [] : [`Not checked: ${counted(deep, "deep model")}; add --deep.`]),
    ...(controls === 0 ? [] : [`Not checked: ${counted(controls, "harmless mutant")}; add --update, which also renews the counts.`]),
  ]
  if (chosen.length === 0) throw new Error(["the changes concern none of the selected models", ...notes].join("\n"))
  return { chosen, notes }
}
