/** Selects models and engines by the flags of the command line. */
import { nearest } from "../../base/typos.ts"
import type { EngineName } from "../engines/engine.ts"
import { isOrdinary, type Model } from "./manifest.ts"

/** The flags that select models. An empty list does not restrict the selection. */
type Selection = {
  readonly modules: readonly string[]
  readonly models: readonly string[]
  readonly deep: boolean
}

/** The error message for the first unknown name, with a suggestion; null if all names are known. */
export const unknownNames = (kind: string, requested: readonly string[], known: readonly string[]): string | null => {
  const missing = requested.find((name) => !known.includes(name))
  if (missing === undefined) return null
  const guess = nearest(missing, known)
  const hint = guess === null ? `there are: ${[...new Set(known)].join(", ") || "none"}` : `did you mean "${guess}"?`
  return `no ${kind} is called "${missing}"; ${hint}`
}

/**
 * The selected models, in the order of the manifest. A deep model is selected by `--deep` or by its name. The error is set if a name is
 * unknown or no model is selected.
 */
export const selectModels = (
  models: readonly Model[],
  selection: Selection,
): { readonly chosen: readonly Model[]; readonly error: string | null } => {
  const error =
    unknownNames(
      "module",
      selection.modules,
      models.map((model) => model.module),
    ) ??
    unknownNames(
      "model",
      selection.models,
      models.filter((model) => selection.modules.length === 0 || selection.modules.includes(model.module)).map((model) => model.model),
    )
  if (error !== null) return { chosen: [], error }
  if (models.length === 0) return { chosen: [], error: "the manifest lists no models" }
  const chosen = models.filter((model) => {
    if (selection.modules.length > 0 && !selection.modules.includes(model.module)) return false
    if (selection.models.length > 0) return selection.models.includes(model.model)
    return selection.deep || model.profile === "quick"
  })
  return {
    chosen,
    error: chosen.length > 0 ? null : "only deep models are selected; add --deep to check them",
  }
}

/**
 * The ordinary models come first, by `rankOf` and then the smallest first, because they find a wrong change soonest. Of the others, the
 * longest come first, so that all cores are busy until the end.
 */
export const inOrder = (models: readonly Model[], rankOf: (model: Model) => number = () => 0): readonly Model[] => [
  ...models.filter(isOrdinary).sort((a, b) => rankOf(a) - rankOf(b) || (a.expected.distinct ?? 0) - (b.expected.distinct ?? 0)),
  ...models.filter((model) => !isOrdinary(model)).sort((a, b) => b.seconds - a.seconds),
]

/** True if the manifest assigns this model to this engine. The engine `docker` runs the models that are assigned to `tlc`. */
export const isAssigned = (model: Model, engine: EngineName): boolean => model.engines.includes(engine === "docker" ? "tlc" : engine)

/** The shortest command that repeats the check of this model on this engine. */
export const reproduceCommand = (model: Model, engine: EngineName, all: readonly Model[]): string => {
  const ambiguous = all.some((other) => other.model === model.model && other.module !== model.module)
  const name = (text: string): string => (/^[\w.,:@%+-]+$/.test(text) ? text : `'${text}'`)
  return `npm run check:model -- ${ambiguous ? `--module ${name(model.module)} ` : ""}--model ${name(model.model)} --engine ${engine}`
}
