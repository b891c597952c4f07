/** `--more`: raises budgets of a model. A budget is a field of the record `Budget`, or a number constant whose name begins with `Max`. */
import { readFileSync } from "node:fs"
import { basename, join } from "node:path"
import { loadFiles } from "../../../packages/tla/src/index.ts"
import { counted } from "../../base/plural.ts"
import type { Job } from "../engines/engine.ts"
import { configurationText, withoutComments } from "../spec/configuration.ts"
import type { Model } from "./manifest.ts"

/** `source` is the name of the constant or field. */
export type Budget = { readonly name: string; readonly source: string; readonly isField: boolean }

/** The modules have several words for the same budget. These are the names of `npm run explore`. */
const commonNames: Readonly<Record<string, string>> = {
  kill: "crash",
  soft: "leave",
  leaves: "leave",
  txn: "txns",
  writes: "txns",
  epoch: "epochs",
  round: "rounds",
}

const budget = (source: string, isField: boolean): Budget => {
  const word = (isField ? source : source.slice("Max".length)).replaceAll(/\B(?=[A-Z])/g, "-").toLowerCase()
  return { name: commonNames[word] ?? word, source, isField }
}

const recordLine = /\bBudget\s*<-\s*(\w+)/
const numberLines = /\b(Max[A-Z]\w*)\s*=\s*(\d+)/g

/** Returns a function that lists the budgets of a model. It throws a TlaError if the model cannot be loaded. */
export const budgetReader = (specDirectory: string, library: readonly string[]): ((model: Model) => Promise<readonly Budget[]>) => {
  // Loading takes time, and all records of one module have the same fields.
  const fields = new Map<string, readonly string[]>()
  return async ({ spec, config }) => {
    const configText = withoutComments(configurationText(join(specDirectory, config)))
    const numbers = Array.from(configText.matchAll(numberLines), ([, name = ""]) => budget(name, false))
    const record = recordLine.exec(configText)?.[1]
    if (record === undefined) return numbers
    if (!fields.has(spec)) {
      const searchPath = library.map((folder) => join(specDirectory, folder))
      const loaded = await loadFiles({ module: join(specDirectory, spec), config: join(specDirectory, config), configText, searchPath })
      const value = loaded.evaluate(record)
      fields.set(spec, typeof value === "object" && value !== null ? Object.keys(value) : [])
    }
    return [...(fields.get(spec) ?? []).map((field) => budget(field, true)), ...numbers]
  }
}

export const namesOf = (budgets: readonly Budget[]): readonly string[] => [...new Set(budgets.map(({ name }) => name))]

/** The message for a model that lacks one of the budgets; null if it has them all. */
const missingBudget = ({ model }: Model, budgets: readonly Budget[], more: readonly string[]): string | null => {
  const missing = more.find((name) => !namesOf(budgets).includes(name))
  if (missing === undefined) return null
  const others = budgets.length === 0 ? "it has no budgets" : `its budgets are: ${namesOf(budgets).join(", ")}`
  return `the model ${model} has no budget "${missing}"; ${others}`
}

/** The counts of the manifest do not apply to a model with higher bounds. */
const raisedModel = (model: Model, more: readonly string[]): Model => ({
  ...model,
  bounds: `${model.bounds}; --more ${more.join()}`,
  expected: { ...model.expected, distinct: null, diameter: null },
})

/**
 * The models that have the budgets `more`, with raised bounds, and a note about the others.
 *
 * @throws Error if no model has them, or if one lacks them and `isNamed` is true
 */
export const raisedAmong = async (
  models: readonly Model[],
  more: readonly string[],
  budgetsOf: (model: Model) => Promise<readonly Budget[]>,
  isNamed: boolean,
): Promise<{ readonly raised: ReadonlyMap<Model, Model>; readonly notes: readonly string[] }> => {
  const raised = new Map<Model, Model>()
  const all: Budget[] = []
  for (const model of models) {
    const budgets = await budgetsOf(model)
    const missing = missingBudget(model, budgets, more)
    if (missing === null) raised.set(model, raisedModel(model, more))
    else if (isNamed) throw new Error(missing)
    all.push(...budgets)
  }
  const wanted = [...new Set(more)].map((name) => `"${name}"`).join(" and ")
  if (raised.size === 0)
    throw new Error(`no selected model has the budget ${wanted}; their budgets are: ${namesOf(all).join(", ") || "none"}`)
  const others = models.length - raised.size
  return { raised, notes: others === 0 ? [] : [`Not checked: ${counted(others, "model")} without the budget ${wanted}.`] }
}

/** Raises each budget by one for each occurrence of its name. A configuration cannot contain a record, so the root module gets a definition. */
export const raisedJob = (job: Job, budgets: readonly Budget[], more: readonly string[]): Job => {
  const rise = (source: string): number => more.filter((name) => budgets.some((one) => one.source === source && one.name === name)).length
  const configText = withoutComments(job.configText ?? configurationText(join(job.specDirectory, job.model.config))).replaceAll(
    numberLines,
    (_, name: string, value: string) => `${name} = ${Number(value) + rise(name)}`,
  )
  const updates = budgets.flatMap(({ source, isField }) => (isField && rise(source) > 0 ? [`!.${source} = @ + ${rise(source)}`] : []))
  if (updates.length === 0) return { ...job, configText }
  const root = basename(job.model.spec, ".tla")
  const text = job.moduleTexts?.[root] ?? readFileSync(join(job.specDirectory, job.model.spec), "utf8")
  const definition = `RaisedBudget == [${recordLine.exec(configText)?.[1]} EXCEPT ${updates.join(", ")}]\n`
  const end = text.lastIndexOf("\n====") + 1
  return {
    ...job,
    configText: configText.replace(recordLine, "Budget <- RaisedBudget"),
    moduleTexts: { ...job.moduleTexts, [root]: text.slice(0, end) + definition + text.slice(end) },
  }
}
