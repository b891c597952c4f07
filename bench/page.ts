/** Tables of measured figures, and their places in docs/performance.md, docs/failover.md and docs/benchmarks.md. */
import { readFileSync, writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"

/** A table in Markdown. The first cell names the row. */
export type Table = { readonly head: readonly string[]; readonly rows: readonly (readonly string[])[] }

const lineOf = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`

export const linesOf = ({ head, rows }: Table): readonly string[] => [lineOf(head), `|${"---|".repeat(head.length)}`, ...rows.map(lineOf)]

/** A figure with three significant digits, or as a whole number. */
export const shown = (value: number): string =>
  value >= 100 ? Math.round(value).toLocaleString("en-US") : value.toLocaleString("en-US", { maximumSignificantDigits: 3 })

/**
 * Replaces a table in the text of a page, between the comments `figures NAME` and `end`. Rows for which `isKept` returns true remain, unless
 * the new table has them. If the heads differ, no row remains, because a head can name another version. @throws an error if the page has no place for this table
 */
export const withTable = (page: string, name: string, table: Table, caption: string, isKept: (row: string) => boolean): string => {
  const start = `<!-- figures ${name} -->\n`
  const from = page.indexOf(start) + start.length
  const to = page.indexOf("<!-- end -->", from)
  if (from < start.length || to < 0) throw new Error(`the page has no "${start.trim()}" that is followed by "<!-- end -->"`)
  const cellsOf = (line: string): readonly string[] => line.slice(2, -2).split(" | ")
  const [head, ...old] = page
    .slice(from, to)
    .split("\n")
    .filter((line) => line.startsWith("| "))
    .map(cellsOf)
  const names = new Set(table.rows.map(([row]) => row))
  const hasSameHead = lineOf(head ?? []) === lineOf(table.head)
  const kept = old.filter(([row = ""]) => hasSameHead && isKept(row) && !names.has(row))
  const lines = linesOf({ head: table.head, rows: [...kept, ...table.rows] })
  return `${page.slice(0, from)}${[...lines, "", caption, ""].join("\n")}${page.slice(to)}`
}

/** The tables that are not in docs/performance.md. */
const otherPages: Readonly<Record<string, string>> = { failover: "failover", limit: "benchmarks" }

/** The page with a table. */
export const pageWith = (name: string): string => fileURLToPath(new URL(`../docs/${otherPages[name] ?? "performance"}.md`, import.meta.url))

/** Replaces a table on its page. */
export const writeTable = (name: string, table: Table, caption: string, isKept: (row: string) => boolean = () => false): void => {
  const file = pageWith(name)
  writeFileSync(file, withTable(readFileSync(file, "utf8"), name, table, caption, isKept))
}
