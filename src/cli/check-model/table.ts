/** Formats outcomes as a table, or as one JSON object per line. */
import type { EditEffect } from "./effect.ts"
import { differencesFromManifest, type Judgement, type Outcome } from "./judge.ts"

const count = (value: number): string => value.toLocaleString("en-US")

const verdictText = ({ result }: Outcome): string => {
  switch (result.verdict) {
    case "holds":
      return "holds"
    case "violated":
      return result.property === null ? "violated" : `violated: ${result.property}`
    case "not checked":
      return "not checked by this engine"
    case "not finished":
    case "error":
      return result.verdict
  }
}

const expectedText = (outcome: Outcome): string => {
  const { expected } = outcome.model
  const mark = differencesFromManifest(outcome).length > 0 ? "  <- differs" : ""
  if (expected.verdict === "violated") {
    const length = expected.diameter === null ? "" : `, ${expected.diameter} ${expected.diameter === 1 ? "state" : "states"}`
    return `violated: ${expected.property ?? "?"}${length}${mark}`
  }
  return expected.distinct === null ? `holds${mark}` : `holds, ${count(expected.distinct)}, ${expected.diameter ?? 0}${mark}`
}

/** Returns null for a count of 0, which means that the count is unknown: every search finds at least one state. */
const known = (value: number): number | null => (value > 0 ? value : null)

type Column = { readonly title: string; readonly right?: true; readonly cell: (outcome: Outcome) => string }

const columns: readonly Column[] = [
  { title: "module", cell: ({ model }) => model.module },
  { title: "model", cell: ({ model }) => model.model },
  { title: "bounds", cell: ({ model }) => model.bounds },
  { title: "engine", cell: ({ engine }) => engine },
  { title: "verdict", cell: verdictText },
  { title: "distinct", right: true, cell: ({ result }) => (result.distinct > 0 ? count(result.distinct) : "-") },
  { title: "diameter", right: true, cell: ({ result }) => (result.diameter > 0 ? count(result.diameter) : "-") },
  { title: "seconds", right: true, cell: ({ result }) => (result.seconds > 0 ? result.seconds.toFixed(1) : "-") },
  { title: "expected", cell: expectedText },
]

const boundsWidthMin = 12

const shortened = (text: string, width: number): string => (text.length <= width ? text : `${text.slice(0, width - 1)}…`)

/** The heading and the cells of the table. */
export const cellsOf = (outcomes: readonly Outcome[]): readonly (readonly string[])[] => [
  columns.map((column) => column.title),
  ...outcomes.map((outcome) => columns.map((column) => column.cell(outcome))),
]

/**
 * The lines of the table: a heading, a line of hyphens, and one line for each outcome. If the table is wider than `width` characters, the
 * column "bounds" is shortened.
 */
export const table = (outcomes: readonly Outcome[], width = Number.POSITIVE_INFINITY): readonly string[] => {
  const rows = cellsOf(outcomes)
  const widthsOf = (all: readonly (readonly string[])[]): readonly number[] =>
    columns.map((_, at) => Math.max(...all.map((row) => row[at]?.length ?? 0)))
  const whole = widthsOf(rows)
  const excess = whole.reduce((sum, size) => sum + size + 2, -2) - width
  const bounds = columns.findIndex((column) => column.title === "bounds")
  const boundsWidth = Math.max(boundsWidthMin, (whole[bounds] ?? 0) - Math.max(0, excess))
  const fitted = rows.map((row) => row.map((cell, at) => (at === bounds ? shortened(cell, boundsWidth) : cell)))
  const widths = widthsOf(fitted)
  const line = (row: readonly string[]): string =>
    row
      .map((cell, at) => (columns[at]?.right ? cell.padStart(widths[at] ?? 0) : cell.padEnd(widths[at] ?? 0)))
      .join("  ")
      .trimEnd()
  const rule = widths.map((size) => "-".repeat(size)).join("  ")
  return [line(fitted[0] ?? []), rule, ...fitted.slice(1).map(line)]
}

/**
 * Formats an outcome as a line of JSON. The first ten keys must not change, because scripts outside this repository may read them. The
 * other keys are details. Unknown counts are null. `run` and `edit` describe the whole run, so they are the same in all lines.
 */
export const jsonLine = (outcome: Outcome, { verdict, unchecked, gaps }: Judgement, edit?: EditEffect): string => {
  const { model, engine, result } = outcome
  return JSON.stringify({
    module: model.module,
    model: model.model,
    engine,
    verdict: result.verdict,
    distinct: known(result.distinct),
    generated: known(result.generated),
    diameter: known(result.diameter),
    seconds: Math.round(result.seconds * 1000) / 1000,
    expectedDistinct: model.expected.distinct,
    mutant: model.mutant,
    property: result.property,
    // Every engine checks all properties. The key remains for scripts that read it.
    notChecked: [],
    detail: result.detail,
    unexpected: differencesFromManifest(outcome),
    run: { verdict, gaps: [...unchecked, ...gaps] },
    edit,
  })
}
