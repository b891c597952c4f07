/** Tables of measured figures, and their places in docs/performance.md. */

/** A table in Markdown. The first cell names the row. */
export type Table = { readonly head: readonly string[]; readonly rows: readonly (readonly string[])[] }

const lineOf = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`

export const linesOf = ({ head, rows }: Table): readonly string[] => [lineOf(head), `|${"---|".repeat(head.length)}`, ...rows.map(lineOf)]

/** A figure with three significant digits, or as a whole number. */
export const shown = (value: number): string =>
  value >= 100 ? Math.round(value).toLocaleString("en-US") : value.toLocaleString("en-US", { maximumSignificantDigits: 3 })

/** The offsets between the comments `figures NAME` and `end`. @throws an error if the page has no place for this table */
const placeOf = (page: string, name: string): readonly [from: number, to: number] => {
  const start = `<!-- figures ${name} -->\n`
  const from = page.indexOf(start) + start.length
  const to = page.indexOf("<!-- end -->", from)
  if (from < start.length || to < 0) throw new Error(`the page has no "${start.trim()}" that is followed by "<!-- end -->"`)
  return [from, to]
}

/** Reads a table from the text of a page. */
export const tableIn = (page: string, name: string): Table => {
  const [head = [], ...rows] = page
    .slice(...placeOf(page, name))
    .split("\n")
    .filter((line) => line.startsWith("| "))
    .map((line) => line.slice(2, -2).split(" | "))
  return { head, rows }
}

/**
 * Replaces a table in the text of a page. Rows for which `isKept` returns true remain, unless the new table has them. If the heads differ,
 * no row remains, because a head can name another version.
 */
export const withTable = (page: string, name: string, table: Table, caption: string, isKept: (row: string) => boolean): string => {
  const [from, to] = placeOf(page, name)
  const old = tableIn(page, name)
  const names = new Set(table.rows.map(([row]) => row))
  const hasSameHead = lineOf(old.head) === lineOf(table.head)
  const kept = old.rows.filter(([row = ""]) => hasSameHead && isKept(row) && !names.has(row))
  const lines = linesOf({ head: table.head, rows: [...kept, ...table.rows] })
  return `${page.slice(0, from)}${[...lines, "", caption, ""].join("\n")}${page.slice(to)}`
}
