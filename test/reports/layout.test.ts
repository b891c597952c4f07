import { expect, it } from "vitest"
import { evidenceOf } from "../../packages/tla/report/evidence.ts"
import { loadWith } from "../../properties/worlds/elections/checks/specification.ts"
import { evidenceLines, formulaText } from "../../src/cli/report/evidence.ts"
import { reportLines } from "../../src/cli/report/layout.ts"
import { focused, type StoryRow } from "../../src/cli/report/story.ts"
import { plainText } from "../../src/cli/report/words.ts"
import { violatedIn } from "../../src/cli/spec/cause.ts"

const values = ["one = [1.1, 2.1]", "other = [1.1]"]
const rows = Array.from({ length: 500 }, (_, at): StoryRow => ({ label: String(at + 1), action: "Ping", lanes: [at % 2], text: "" }))
const early = rows.with(7, { ...rows[7]!, action: "Propose", touches: ["2.1"] }).with(99, { ...rows[99]!, action: "Crash", isFault: true })
const diagram = focused({ lanes: ["1", "2"], unit: "step", start: [], rows: early }, values)
const report = { property: "Agreement", sentence: "both logs agree", values, about: [], diagram, command: "again" }

it("folds a long run, but keeps the origin of the disputed zxid, the faults and the last step", () => {
  const lines = reportLines(report, { verbose: false })
  expect(lines.length).toBeLessThanOrEqual(70)
  expect(lines.join("\n")).toMatch(/⋮.* 7 steps: Ping\n +8 +Propose.*\n.*⋮.*\n +100 +Crash +│ +✗\n[^]* 500 +Ping/)
})

it("folds no fault, however many there are, and still has space for the steps before the violation", () => {
  const faulty = rows.map((row, at) => (at % 5 === 0 ? { ...row, action: "Crash", isFault: true } : row))
  const lines = reportLines({ ...report, diagram: focused({ ...diagram, rows: faulty }, values) }, { verbose: false })
  expect(lines.filter((line) => /\d {2}Crash/.test(line))).toHaveLength(100)
  expect(lines.join("\n")).toMatch(/ 498 +Ping/)
})

it("keeps the step that sends the message with which a disputed zxid arrives", () => {
  const relayed = early.with(200, { ...rows[200]!, action: "Relay" }).with(300, { ...rows[300]!, touches: ["2.1"], sentIn: 200 })
  const lines = reportLines({ ...report, diagram: focused({ ...diagram, rows: relayed }, values) }, { verbose: false })
  expect(lines.join("\n")).toMatch(/ 201 +Relay/)
})

it("shows each step with --verbose", () => {
  expect(reportLines(report, { verbose: true }).filter((line) => /^ *\d+ {2}[A-Z]/.test(line))).toHaveLength(500)
})

it("shortens zxids, but no session IDs", () => {
  expect(plainText('{"type":"ACK","zxid":"0x20000001f"} of 0x39b76daa8220000')).toBe("{ACK, zxid 2.31} of 0x39b76daa8220000")
})

it("keeps the structure of bulleted formulas", () => {
  expect(formulaText("/\\ \\/ a\n   \\/ ~b \\* why\n/\\ c # d")).toBe("(a; or not b); and c ≠ d")
})

const text = String.raw`---- MODULE Abstract ----
EXTENDS Naturals
VARIABLES epoch, votes
Vote(n) == votes' = votes + n /\ epoch' = epoch
Elect == votes > 1 /\ epoch' = epoch + 1 /\ UNCHANGED votes
Init == epoch = 0 /\ votes = 0
Next == (\E n \in {1} : Vote(n)) \/ Elect
Refines == [][Next]_<<epoch, votes>>
====`

it.each([
  [{ epoch: 0, votes: 1 }, { epoch: 1, votes: 1 }, "Elect", "votes > 1, while votes = 1"],
  [{ epoch: 0, votes: 2 }, { epoch: 5, votes: 2 }, "Elect", "epoch = 1 after the step, not 5"],
  [{ epoch: 0, votes: 0 }, { epoch: 0, votes: 2 }, "Vote(1)", "votes = 1 after the step, not 2"],
])("finds the action that is closest to the step from %j to %j", async (before, after, action, miss) => {
  const spec = await loadWith(
    { root: { file: "Abstract.tla", text }, config: "INIT Init NEXT Next", checks: { invariants: [], properties: ["Refines"] } },
    {},
  )
  const lines = evidenceLines(evidenceOf(spec, violatedIn(spec, "Refines", [before, after]))!, String)
  expect(lines.slice(-2)).toEqual([`The closest action is ${action}, but it requires:`, `  ${miss}`])
})

const long = `x \\notin {${Array.from({ length: 150 }, (_, at) => at + 10).join(", ")}}`

it.each([
  ["its own LET, not a nested one", "LET b == 1 IN b \\* IN a comment", "LET a == LET b == 1 IN b IN x > a"],
  ["no LET that is too long", `IF ${long} THEN 1 ELSE 2`, "x > a"],
])("shows a false body with %s", async (_, definition, shown) => {
  const module = String.raw`---- MODULE Nested ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x' = x
Large == /\ ${long}
         /\ LET a == ${definition}
            IN x > a
====`
  const spec = await loadWith(
    { root: { file: "Nested.tla", text: module }, config: "INIT Init NEXT Next", checks: { invariants: ["Large"], properties: [] } },
    {},
  )
  const [formula] = evidenceLines(evidenceOf(spec, violatedIn(spec, "Large", [{ x: 0 }]))!, String)
  expect(formula).toBe(`Formula Large (Nested.tla:8): ${shown}`)
})
