/** The tables of figures in the manual. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { findComparedApache } from "../../properties/campaigns/processes/tools/compared-apache.ts"
import { barChart } from "../../bench/chart.ts"
import { tableIn, withTable } from "../../bench/page.ts"
import { chartsOf, pageFile } from "../../bench/publishing.ts"
import { nameOf, pageTableOf, publishedRows, rowsOf, serviceParts } from "../../bench/service/rows.ts"
import { skipWithout } from "../needs.ts"

const page = `# Page
<!-- figures one -->
|  | a |
|---|---|
| old, ms | 1 |
| kept, ms | 2 |

machine
<!-- end -->
text
`

it("replaces the rows of a table, and keeps those that were not measured", () => {
  const table = { head: ["", "a"], rows: [["new, ms", "3"]] }
  expect(withTable(page, "one", table, "another machine", (row) => row.startsWith("kept"))).toBe(`# Page
<!-- figures one -->
|  | a |
|---|---|
| kept, ms | 2 |
| new, ms | 3 |

another machine
<!-- end -->
text
`)
})

it("keeps no row under another head, such as that of another version", () => {
  const table = { head: ["", "b"], rows: [["new, ms", "3"]] }
  expect(withTable(page, "one", table, "machine", () => true)).not.toContain("kept")
})

it("names the version of Apache ZooKeeper that it compares with", (context) => {
  const found = findComparedApache()
  if (typeof found === "string") skipWithout(context, "apache", found)
  else expect(found.name).toMatch(/^Apache 3\.\d+\.\d+$/)
})

it("refuses a page without a place for the table", () => {
  expect(() => withTable(page, "two", { head: [], rows: [] }, "", () => false)).toThrow('no "<!-- figures two -->"')
})

const manual = readFileSync(pageFile, "utf8")

it("finds each published row in the table of its part", () => {
  const found = serviceParts.flatMap((part) =>
    rowsOf[part].filter((row) => tableIn(manual, pageTableOf(part)).rows.some(([name]) => name === nameOf(row))),
  )
  expect(new Set(found.map(({ name }) => name))).toEqual(publishedRows)
})

it("has charts with the figures of the tables", () => {
  for (const { file, svg } of chartsOf(manual)) expect(readFileSync(file, "utf8")).toBe(svg)
})

it("draws bars in proportion to their figures, and the upper end of a range", () => {
  const svg = barChart({ title: "", series: ["a", "b"], groups: [{ label: "", figures: ["1,000", "0.5 to 500, the whole fault"] }] })
  const [long = 0, short] = Array.from(svg.matchAll(/width="(\d+)" height/g), ([, length]) => Number(length)).slice(-2)
  expect(short).toBe(long / 2)
})
