/** The tables of figures in the manual. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { findComparedApache } from "../../bench/apache.ts"
import { pageWith, withTable } from "../../bench/page.ts"
import { pageTableOf, serviceParts } from "../../bench/service/rows.ts"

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

it("names the version of Apache ZooKeeper that it compares with", ({ skip }) => {
  const found = findComparedApache()
  if (typeof found === "string") skip(found)
  else expect(found.name).toMatch(/^Apache 3\.\d+\.\d+$/)
})

it("refuses a page without a place for the table", () => {
  expect(() => withTable(page, "two", { head: [], rows: [] }, "", () => false)).toThrow('no "<!-- figures two -->"')
})

it("finds a place for each part on its page", () => {
  for (const name of ["failover", "limit", ...serviceParts.map(pageTableOf)])
    expect(readFileSync(pageWith(name), "utf8")).toContain(`<!-- figures ${name} -->\n`)
})
