/** Explains properties and actions in the words of the manual. */
import { readFileSync } from "node:fs"
import type { Run, Step, Violation } from "../../packages/viewer/run.ts"
import { effects } from "./effects.ts"

/** Removes the marks of Markdown from a cell of a table. */
const plain = (cell: string): string =>
  cell
    .trim()
    .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1")
    .replaceAll(/[`*]/g, "")

const cellsOf = (line: string): readonly string[] => line.split(/(?<!\\)\|/).slice(1, -1)

/**
 * The guarantees in spec/properties.md, by the names of the properties. If a name occurs more than once, the text in the section counts, and otherwise the
 * first one. `section` is a part of the title of a section.
 */
const guaranteesIn = (section = ""): ReadonlyMap<string, string> => {
  const texts = new Map<string, string>()
  const ownTexts = new Map<string, string>()
  let column = -1
  let isOwn = false
  for (const line of readFileSync(new URL("../../spec/properties.md", import.meta.url), "utf8").split("\n")) {
    if (line.startsWith("## ")) isOwn = section !== "" && line.toLowerCase().includes(section.toLowerCase())
    if (!line.startsWith("|")) column = -1
    else if (column < 0) column = cellsOf(line).findIndex((cell) => cell.trim() === "guarantee")
    else {
      const [names = "", ...others] = cellsOf(line)
      const text = plain(others[column - 1] ?? "")
      const known = isOwn ? ownTexts : texts
      for (const [, name = ""] of names.matchAll(/`(\w+)`/g)) if (!known.has(name) && text !== "") known.set(name, text)
    }
  }
  return new Map([...texts, ...ownTexts])
}

/** Describes violated properties. `section` is a part of the title of the section that has the properties, because some names occur twice. */
export const violationsOf = (properties: readonly string[], section?: string): readonly Violation[] => {
  const guarantees = guaranteesIn(section)
  return properties.map((property) => {
    const guarantee = guarantees.get(property)
    return guarantee === undefined ? { property } : { property, guarantee }
  })
}

/** Explains the actions of a run of ZooKeeper's protocol. */
export const explanationsOf = (steps: readonly Step[]): NonNullable<Run["explanations"]> =>
  Object.fromEntries(
    [...new Set(steps.map(({ action }) => action.replace(/\(.*$/s, "")))].flatMap((action) => {
      const effect = effects[action]
      return effect === undefined ? [] : [[action, effect]]
    }),
  )
