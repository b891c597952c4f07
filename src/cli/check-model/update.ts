/** `--update`: writes new counts into the manifest, and into the tables beside it. It never changes a verdict. */
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join, relative } from "node:path"
import { differencesInCounts, isFailed, type Outcome } from "./judge.ts"
import { type Manifest, manifestText, type Model } from "./manifest.ts"

export const tablePages = ["models.md", "mutants.md"]

const countInColumn = new Map<string, "distinct" | "diameter">([
  ["distinct states", "distinct"],
  ["diameter", "diameter"],
  ["states", "diameter"],
])

/** A page in which each row of one of these models has its counts. */
export const withCounts = (page: string, models: readonly Model[]): string =>
  page.replaceAll(/(?:^\|.*\r?\n?)+/gm, (table) => {
    const rows = table.split("\n").map((row) => row.split("|"))
    const titles = rows[0]?.map((title) => title.trim()) ?? []
    const renewed = rows.map((cells) => {
      const expected = models.find(({ model }) => `\`${model}\`` === cells[titles.indexOf("model")]?.trim())?.expected
      return cells.map((cell, at) => {
        const key = countInColumn.get(titles[at] ?? "")
        const value = key === undefined ? null : (expected?.[key] ?? null)
        return value === null ? cell : ` ${value.toLocaleString("en-US")} `
      })
    })
    return renewed.map((cells) => cells.join("|")).join("\n")
  })

/** Stores the counts of these outcomes, and returns the files that have changed. @throws Error if a file cannot be written */
const storeCounts = (manifestPath: string, outcomes: readonly Outcome[]): readonly string[] => {
  // The file is read again, because the user may have edited it during the check.
  const manifest = JSON.parse(readFileSync(manifestPath, "utf8")) as Manifest
  const models = manifest.models.map((entry) => {
    const result = outcomes.find(({ model }) => model.module === entry.module && model.model === entry.model)?.result
    if (result === undefined) return entry
    const distinct = result.verdict === "holds" ? result.distinct : entry.expected.distinct
    return { ...entry, expected: { ...entry.expected, distinct, diameter: result.diameter } }
  })
  const pages = tablePages.map((name) => join(dirname(manifestPath), name)).filter((file) => existsSync(file))
  const texts = [
    ...(outcomes.length === 0 ? [] : [[manifestPath, manifestText({ ...manifest, models })] as const]),
    ...pages.map((file) => [file, withCounts(readFileSync(file, "utf8"), models)] as const),
  ].filter(([file, text]) => text !== readFileSync(file, "utf8"))
  for (const [file, text] of texts) writeFileSync(file, text)
  return texts.map(([file]) => file)
}

/** Renews the counts of the models that every engine has finished, and returns lines for the report. All verdicts must be as expected. */
export const renewCounts = (manifestPath: string, outcomes: readonly Outcome[]): readonly string[] => {
  const failed = outcomes.filter(isFailed).map(({ model }) => model)
  const changed = outcomes.filter((outcome) => differencesInCounts(outcome).length > 0 && !failed.includes(outcome.model))
  const files = storeCounts(manifestPath, changed).map((file) => relative(process.cwd(), file))
  const ofTlc = changed.filter(({ engine }) => engine !== "embedded").map(({ model }) => model)
  const unconfirmed = changed.filter(({ model }) => model.engines.includes("tlc") && !ofTlc.includes(model)).map(({ model }) => model.model)
  return [
    files.length === 0 ? "No count was renewed." : `Renewed the counts in ${files.join(", ")}.`,
    ...(unconfirmed.length === 0 ? [] : [`TLC has not confirmed them; check them with --engine tlc --model ${unconfirmed.join()}`]),
  ]
}
