/** Each exemption is a limit that users are told, and a stored run needs it. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { readFinding } from "../../../properties/engine/corpus.ts"
import { findingsOf } from "../../../properties/engine/walk/finding.ts"
import { coverageLines, type ExemptionName, exemptions, takeCoverage, withoutExemption } from "../../../properties/engine/exemptions.ts"
import { electionWalk } from "../../../properties/campaigns/elections/walk.ts"
import { timedWalk } from "../../../properties/campaigns/invariants/timed/walk.ts"

const all = Object.entries(exemptions).map(([name, exemption]) => ({ name: name as ExemptionName, ...exemption }))

const sections = new Map(
  readFileSync("docs/limits.md", "utf8")
    .split("\n## ")
    .map((text) => [text.slice(0, text.indexOf("\n")).toLowerCase().replaceAll(" ", "-"), text]),
)

it.each(all)("$name has a line in the known limits, and a stored run", ({ limit: [anchor, words], run }) => {
  expect(sections.get(anchor)).toContain(words)
  expect(readFinding(run)).toBeDefined()
})

// corpus.test.ts shows that these runs pass with their exemptions. The runs of full servers need a thread, and have their own test.
it.each(all.filter(({ run }) => !run.startsWith("server/")))("$run violates its property without $name", async ({ name, run }) => {
  const { violatesAgain } = run.startsWith("elections/") ? findingsOf(electionWalk) : findingsOf(timedWalk)
  expect(await withoutExemption(name, () => violatesAgain(JSON.parse(readFinding(run)!) as never))).toBe(true)
})

it("a report counts the judged and the exempt steps", async () => {
  takeCoverage()
  await findingsOf(timedWalk).violatesAgain(JSON.parse(readFinding(exemptions.TooFewIntact.run)!) as never)
  expect(coverageLines(takeCoverage())).toEqual([expect.stringMatching(/^judged steps: Progress \d+; exempt: TooFewIntact \d+$/)])
})
