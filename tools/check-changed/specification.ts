/** The models and proofs that an edit of the specification concerns. */
import { basename, join } from "node:path"
import { isDeepStrictEqual } from "node:util"
import * as Result from "effect/Result"
import { changesSince } from "../../src/cli/check-model/changes.ts"
import { isOrdinary, type Model, parseManifest } from "../../src/cli/check-model/manifest.ts"
import { modulesOf, modulesUsedIn } from "../../src/cli/spec/dependencies.ts"
import { moduleFiles, specFolder, specManifest, specSearchPath } from "../../src/cli/spec/files.ts"
import type { Check } from "./checks.ts"
import type { Edit } from "./edits.ts"
import { changedStatements, hasTheorem, weakenedProof } from "./proofs.ts"

/** One core needs this share of the time in the manifest, which is that of TLC. */
const secondsOf = (models: readonly Model[]): number => Math.round(models.reduce((sum, { seconds }) => sum + seconds / 2, 5))

const named = (models: readonly Model[]): readonly string[] => ["--model", models.map(({ model }) => model).join()]

const checkOf = (selection: readonly string[], models: readonly Model[]): readonly Check[] =>
  models.length === 0 ? [] : [{ kind: "models", args: [...selection, "--engine", "embedded"], seconds: secondsOf(models) }]

export type Concerned = {
  readonly checks: readonly Check[]
  /** The names of the modules and models that depend on the edits. TypeScript refers to them by these names. */
  readonly names: readonly string[]
  /** The parts of the edits about which these checks say nothing. */
  readonly gaps: readonly string[]
}

/** The texts of a module and of all modules below it. */
const textsBelow = (root: string, textOf: (name: string) => string): readonly string[] => {
  const names = new Set([root])
  for (const name of names) for (const used of modulesUsedIn(textOf(name))) names.add(used)
  return Array.from(names, textOf)
}

/** Checks the models whose entries have changed. */
export const concernedByManifest = ({ file, before, after }: Edit): Concerned => {
  const [former, current] = [parseManifest(file, before), parseManifest(file, after)]
  if (Result.isFailure(current)) return { checks: [], names: [], gaps: [current.failure.message] }
  const { models, library } = current.success
  const { models: old, library: oldLibrary } = Result.getOrElse(former, () => ({ models: [], library }))
  const changed = models.filter((model) => !old.some((one) => isDeepStrictEqual({ ...one, seconds: 0 }, { ...model, seconds: 0 })))
  const isKept = (one: Model): boolean =>
    models.some(
      ({ model, config, expected }) => (model === one.model || config === one.config) && expected.verdict === one.expected.verdict,
    )
  return {
    checks: checkOf(named(changed), changed),
    names: [],
    gaps: [
      ...old.flatMap((one) => (isKept(one) ? [] : `${file}: no longer expects "${one.expected.verdict}" of the model ${one.model}`)),
      ...(isDeepStrictEqual(library, oldLibrary) ? [] : [`${file}: the library concerns all models; run npm run check:model`]),
    ],
  }
}

const concernedByModules = async (edits: readonly Edit[], commit: string): Promise<Concerned> => {
  const { models, library } = specManifest()
  const { concerned, proofs, usedBy } = changesSince(commit, models, specFolder, library)
  const hasOwnEdit = ({ config }: Model): boolean => edits.some(({ file }) => file === `spec/${config}`)
  // No quick model stands for a deep one whose own configuration has changed.
  const checked = concerned.filter((model) => model.profile === "quick" || hasOwnEdit(model))
  const ordinary = checked.filter(isOrdinary)
  // `--changed` alone starts with the quick ordinary models, and adds their mutants.
  const isUsual = ordinary.length > 0 && checked.every(({ profile }) => profile === "quick")
  const first = ordinary.length > 0 ? checked.filter((model) => isOrdinary(model) || hasOwnEdit(model)) : checked
  const checks = [
    ...checkOf(["--changed", "--since", commit.slice(0, 12), ...(isUsual ? [] : named(first))], checked),
    ...proofs.map((proof): Check => ({ kind: "proof", args: ["-DTLA-Library=spec/proofs", "-prove", `spec/${proof}`], seconds: 60 })),
  ]

  const searchPath = specSearchPath()
  const proved = proofs.map((proof) => modulesOf(join(specFolder, proof), searchPath))
  const formerText = ([name, text]: readonly [string, string]): string =>
    edits.find(({ file }) => basename(file) === `${name}.tla`)?.before ?? text
  const modelled = new Set(checked.flatMap(usedBy).map((file) => `spec/${file}`))
  const gapsOf = async (edit: Edit): Promise<readonly string[]> => {
    const users = proved.filter((modules) => modules.has(basename(edit.file, ".tla")))
    const unmodelled = modelled.has(edit.file) ? [] : users
    const changed = await Promise.all(unmodelled.map((modules) => changedStatements(edit, Array.from(modules, formerText))))
    if (users.length > 0) return [...new Set(changed.flat())]
    if (await hasTheorem(edit.before)) return weakenedProof(edit.file, [edit.before], [edit.after])
    return modelled.has(edit.file)
      ? []
      : [`${edit.file}: no quick model uses this file, so no check measures which of its formulas it evaluates`]
  }
  const gaps = (await Promise.all(edits.map(gapsOf))).flat()

  for (const [at, modules] of proved.entries()) {
    const former = textsBelow(basename(proofs[at]!, ".tla"), (name) => formerText([name, modules.get(name) ?? ""]))
    gaps.push(...(await weakenedProof(`spec/${proofs[at]}`, former, [...modules.values()])))
  }

  const edited = edits.map(({ file }) => basename(file, ".tla"))
  const dependents = moduleFiles().filter((file) => [...modulesOf(file, searchPath).keys()].some((name) => edited.includes(name)))
  // The name of a model is often a common word, such as "sync", so it only counts if no module has changed, or if it has several words.
  const modelNames = concerned.map(({ model }) => model).filter((name) => name.includes("-") || dependents.length === 0)
  return { checks, names: [...edited, ...dependents.map((file) => basename(file, ".tla")), ...modelNames], gaps }
}

export const concernedBy = async (edits: readonly Edit[], commit: string): Promise<Concerned> => {
  const modules = edits.filter(({ kind }) => kind === "specification")
  const parts = [
    ...edits.filter(({ file }) => file === "spec/manifest.json").map(concernedByManifest),
    ...(modules.length === 0 ? [] : [await concernedByModules(modules, commit)]),
  ]
  return {
    checks: parts.flatMap(({ checks }) => checks),
    names: parts.flatMap(({ names }) => names),
    gaps: parts.flatMap(({ gaps }) => gaps),
  }
}
