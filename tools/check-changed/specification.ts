/** The models and proofs that an edit of the specification concerns. */
import { basename } from "node:path"
import { changesSince } from "../../src/cli/check-model/changes.ts"
import { isOrdinary, type Model } from "../../src/cli/check-model/manifest.ts"
import { modulesOf } from "../../src/cli/spec/dependencies.ts"
import { moduleFiles, specFolder, specManifest, specSearchPath } from "../../src/cli/spec/files.ts"
import type { Check } from "./checks.ts"
import type { Edit } from "./edits.ts"

/** One core needs this share of the time in the manifest, which is that of TLC. */
const secondsOf = (models: readonly Model[]): number => Math.round(models.reduce((sum, { seconds }) => sum + seconds / 2, 5))

export type Concerned = {
  readonly checks: readonly Check[]
  /** The names of the modules and models that depend on the edits. TypeScript refers to them by these names. */
  readonly names: readonly string[]
}

export const concernedBy = (edits: readonly Edit[], commit: string): Concerned => {
  if (edits.length === 0) return { checks: [], names: [] }
  const { models, library } = specManifest()
  const { concerned, proofs } = changesSince(commit, models, specFolder, library)
  const quick = concerned.filter(({ profile }) => profile === "quick")
  const ordinary = quick.filter(isOrdinary)
  // `--changed` starts with the ordinary models, so an edit of the mutants alone needs their names.
  const selection =
    ordinary.length > 0 ? ["--changed", "--since", commit.slice(0, 12)] : ["--model", quick.map(({ model }) => model).join()]
  const seconds = secondsOf(quick)
  const checks: Check[] = quick.length === 0 ? [] : [{ kind: "models", args: [...selection, "--engine", "embedded"], seconds }]
  // No quick model stands for a deep one whose own configuration has changed.
  for (const model of concerned)
    if (model.profile === "deep" && edits.some(({ file }) => file === `spec/${model.config}`))
      checks.push({ kind: "models", args: ["--model", model.model, "--engine", "embedded"], seconds: secondsOf([model]) })
  for (const proof of proofs) checks.push({ kind: "proof", args: ["-DTLA-Library=spec/proofs", "-prove", `spec/${proof}`], seconds: 60 })

  const edited = edits.map(({ file }) => basename(file, ".tla"))
  const searchPath = specSearchPath()
  const dependents = moduleFiles().filter((file) => [...modulesOf(file, searchPath).keys()].some((name) => edited.includes(name)))
  // The name of a model is often a common word, such as "sync", so it only counts if no module has changed, or if it has several words.
  const modelNames = concerned.map(({ model }) => model).filter((name) => name.includes("-") || dependents.length === 0)
  return { checks, names: [...edited, ...dependents.map((file) => basename(file, ".tla")), ...modelNames] }
}
