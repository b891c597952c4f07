/** The models and proofs that an edit of the specification concerns. */
import { basename } from "node:path"
import { changesSince } from "../../src/cli/check-model/changes.ts"
import { isOrdinary, type Model } from "../../src/cli/check-model/manifest.ts"
import { modulesOf } from "../../src/cli/spec/dependencies.ts"
import { moduleFiles, specFolder, specManifest, specSearchPath } from "../../src/cli/spec/files.ts"
import type { Check } from "./checks.ts"
import { type Edit, withoutTlaComments } from "./edits.ts"

const definitionsIn = (text: string): ReadonlyMap<string, string> =>
  new Map(
    withoutTlaComments(text)
      .split(/^(?=\w+(?:\(.*\))? *==)/m)
      .map((definition) => [/^\w*/.exec(definition)![0], definition]),
  )

/** The edited definitions of a module, and those in it that use them. */
export const changedDefinitions = ({ before, after }: Pick<Edit, "before" | "after">): readonly string[] => {
  const former = definitionsIn(before)
  const changed: string[] = []
  // A definition can only use earlier ones.
  for (const [name, text] of definitionsIn(after))
    if (name !== "" && (former.get(name) !== text || text.split(/\W+/).some((word) => changed.includes(word)))) changed.push(name)
  return changed
}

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
  const engine = ["--engine", "embedded"]
  const checks: Check[] = []
  if (quick.some(isOrdinary))
    checks.push({
      kind: "models",
      args: ["--changed", "--since", commit.slice(0, 12), ...engine],
      seconds: secondsOf(quick.filter(isOrdinary)),
    })

  // A weakened property holds in every ordinary model, so only the mutants that violated it can show the fault.
  const definitions = edits.flatMap(changedDefinitions)
  const mutants = quick.filter(
    (model) => !isOrdinary(model) && (!quick.some(isOrdinary) || definitions.includes(model.expected.property ?? "")),
  )
  if (mutants.length > 0)
    checks.push({ kind: "models", args: ["--model", mutants.map(({ model }) => model).join(), ...engine], seconds: secondsOf(mutants) })

  for (const proof of proofs) checks.push({ kind: "proof", args: ["-DTLA-Library=spec/proofs", "-prove", `spec/${proof}`], seconds: 60 })

  const edited = edits.map(({ file }) => basename(file, ".tla"))
  const searchPath = specSearchPath()
  const dependents = moduleFiles().filter((file) => [...modulesOf(file, searchPath).keys()].some((name) => edited.includes(name)))
  // The name of a model is often a common word, such as "sync", so it only counts if no module has changed, or if it has several words.
  const modelNames = concerned.map(({ model }) => model).filter((name) => name.includes("-") || dependents.length === 0)
  return { checks, names: [...edited, ...dependents.map((file) => basename(file, ".tla")), ...modelNames] }
}
