/** Lists the properties that hold in each module, and the bounds within which they were checked. */
import { wrapped } from "../../../packages/viewer/lines.ts"
import { differencesInCounts, type Outcome } from "./judge.ts"
import { type Model, withoutDescription } from "./manifest.ts"

/** Without a commit to compare with, other counts are the only sign that the manifest describes other bounds. */
export const withCheckedBounds = (outcomes: readonly Outcome[]): readonly Outcome[] => {
  const recounted = outcomes.filter((one) => differencesInCounts(one).length > 0)
  const described = new Map(recounted.map(({ model }) => [model, withoutDescription(model)]))
  return outcomes.map((one) => ({ ...one, model: described.get(one.model) ?? one.model }))
}

/** The shortest text for the difference between the properties of a model and those that its module lists. */
const deviation = (own: readonly string[], usual: readonly string[]): string => {
  const [more, fewer] = [own.filter((name) => !usual.includes(name)), usual.filter((name) => !own.includes(name))]
  const listed = (word: string, names: readonly string[]): string => (names.length === 0 ? "" : `; ${word} ${names.join(", ")}`)
  if (own.length === 0) return "; no properties"
  return own.length < more.length + fewer.length ? listed("only", own) : listed("also", more) + listed("without", fewer)
}

export const guaranteeLines = (
  outcomes: readonly Outcome[],
  propertiesOf: (model: Model) => readonly string[],
  width: number,
): readonly string[] => {
  const held = new Set(outcomes.flatMap(({ model, result }) => (model.mutant === null && result.verdict === "holds" ? [model] : [])))
  return [...new Set(Array.from(held, ({ module }) => module))].flatMap((module) => {
    const models = [...held].filter((model) => model.module === module)
    const lists = models.map(propertiesOf)
    const frequency = (list: readonly string[]): number => lists.filter((other) => other.join() === list.join()).length
    const [usual = []] = lists.toSorted((a, b) => frequency(b) - frequency(a))
    const nameWidth = Math.max(...models.map(({ model }) => model.length))
    return [
      ...wrapped(`${module} keeps `, `${usual.join(", ") || "its assumptions"} within these bounds:`, width, 4),
      ...models.flatMap(({ model, bounds }, at) =>
        wrapped(`  ${model.padEnd(nameWidth)}  `, bounds + deviation(lists[at] ?? [], usual), width),
      ),
      "",
    ]
  })
}
