/** The models and proofs that an edit of the specification concerns. */
import { basename, join } from "node:path"
import { isDeepStrictEqual } from "node:util"
import * as Result from "effect/Result"
import { moduleCode } from "../../packages/tla/report/module-code.ts"
import { changesSince } from "../../src/cli/check-model/changes.ts"
import { isOrdinary, type Model, parseManifest } from "../../src/cli/check-model/manifest.ts"
import { modulesOf, modulesUsedIn } from "../../src/cli/spec/dependencies.ts"
import { moduleFiles, specFolder, specManifest, specSearchPath } from "../../src/cli/spec/files.ts"
import type { Check } from "./checks.ts"
import type { Edit } from "./edits.ts"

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

/** The statements of a module that begin with these keywords, without their layout. */
const statementsOf = (text: string, keyword: RegExp): readonly string[] =>
  moduleCode(text)
    .split(/^(?=\S)/m)
    .flatMap((unit) => (keyword.test(unit) ? unit.replaceAll(/\s+/g, " ").trim() : []))

/** The text of a module and of all modules below it. */
const wholeText = (root: string, textOf: (name: string) => string): string => {
  const names = new Set([root])
  for (const name of names) for (const used of modulesUsedIn(textOf(name))) names.add(used)
  return Array.from(names, textOf).join("\n")
}

/** A proof succeeds more easily with fewer theorems or more assumptions. The texts are those of all its modules. */
export const weakenedProof = (file: string, before: string, after: string): readonly string[] => {
  const missing = (from: string, to: string, keyword: RegExp): readonly string[] =>
    statementsOf(from, keyword).filter((one) => !statementsOf(to, keyword).includes(one))
  return [
    ...missing(before, after, /^(?:THEOREM|LEMMA|PROPOSITION|COROLLARY)\b/).map((one) => `${file}: no longer proves ${one}`),
    ...(before === "" ? [] : missing(after, before, /^(?:ASSUME|ASSUMPTION|AXIOM)\b/)).map((one) => `${file}: now assumes ${one}`),
  ]
}

/** The definitions of a module by their names, without their layout. */
const definitionsIn = (text: string): readonly (readonly [name: string, text: string])[] =>
  statementsOf(text, /^(?:LOCAL\s+)?\w+[^=\n]*==/).map((unit) => [/^(?:LOCAL )?(\w+)/.exec(unit)![1]!, unit])

/**
 * The changed definitions on which the statement of a proof depends. `modules` are its texts before the edit, with the proof first. An
 * inductive invariant is only a means, because one theorem concludes it and the next one assumes it.
 */
export const changedStatements = ({ file, before, after }: Edit, modules: readonly string[]): readonly string[] => {
  const theorems = statementsOf(modules[0] ?? "", /^THEOREM\b/).join("\n")
  const means = Array.from(theorems.matchAll(/^THEOREM (\w+) =>/gm), ([, name]) => name).filter((name) =>
    theorems.includes(`=> []${name}\n`),
  )
  const definitions = modules.flatMap(definitionsIn)
  const used = new Set(theorems.match(/\w+/g)?.filter((word) => !means.includes(word)))
  for (const name of used)
    for (const [, text] of definitions.filter(([one]) => one === name)) for (const [word] of text.matchAll(/\w+/g)) used.add(word)
  const kept = new Set(definitionsIn(after).map(([, text]) => text))
  return definitionsIn(before).flatMap(([name, text]) =>
    used.has(name) && !kept.has(text) ? `${file}: ${name} is a part of a theorem, which may now say less, and no model compares it` : [],
  )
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

const concernedByModules = (edits: readonly Edit[], commit: string): Concerned => {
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
  const gaps = edits.flatMap((edit) => {
    const users = proved.filter((modules) => modules.has(basename(edit.file, ".tla")))
    const changed = modelled.has(edit.file) ? [] : users.flatMap((modules) => changedStatements(edit, Array.from(modules, formerText)))
    if (users.length > 0) return [...new Set(changed)]
    if (/^THEOREM\b/m.test(edit.before)) return weakenedProof(edit.file, edit.before, edit.after)
    return modelled.has(edit.file)
      ? []
      : `${edit.file}: no quick model uses this file, so no check measures which of its formulas it evaluates`
  })

  for (const [at, modules] of proved.entries()) {
    const root = basename(proofs[at]!, ".tla")
    const former = wholeText(root, (name) => formerText([name, modules.get(name) ?? ""]))
    gaps.push(...weakenedProof(`spec/${proofs[at]}`, former, [...modules.values()].join("\n")))
  }

  const edited = edits.map(({ file }) => basename(file, ".tla"))
  const dependents = moduleFiles().filter((file) => [...modulesOf(file, searchPath).keys()].some((name) => edited.includes(name)))
  // The name of a model is often a common word, such as "sync", so it only counts if no module has changed, or if it has several words.
  const modelNames = concerned.map(({ model }) => model).filter((name) => name.includes("-") || dependents.length === 0)
  return { checks, names: [...edited, ...dependents.map((file) => basename(file, ".tla")), ...modelNames], gaps }
}

export const concernedBy = (edits: readonly Edit[], commit: string): Concerned => {
  const modules = edits.filter(({ kind }) => kind === "specification")
  const parts = [
    ...edits.filter(({ file }) => file === "spec/manifest.json").map(concernedByManifest),
    ...(modules.length === 0 ? [] : [concernedByModules(modules, commit)]),
  ]
  return {
    checks: parts.flatMap(({ checks }) => checks),
    names: parts.flatMap(({ names }) => names),
    gaps: parts.flatMap(({ gaps }) => gaps),
  }
}
