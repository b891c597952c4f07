/** Tests the page of a rejected trace. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "vitest"
import { recordedRun } from "../../properties/commands/check-trace/page.ts"
import { verdictOf } from "../../properties/traces/verdict.ts"

const lines = [
  { trace: "zoocheck/1", protocol: "election", members: [{ id: 1 }, { id: 2 }] },
  { server: 1, action: "Start" },
  { server: 2, action: "HearProposal", from: 1, notification: { state: "LOOKING", leader: 2 } },
  { server: 2, action: "Finalize", after: { state: "FOLLOWING" } },
]

it("shows the messages of a trace, and the difference from the allowed step", () => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-trace-page-"))
  try {
    const file = join(folder, "run.ndjson")
    writeFileSync(file, lines.map((line) => JSON.stringify(line)).join("\r\n"))
    const differences = [{ field: "after.state", spec: "LEADING", recorded: "FOLLOWING" }]
    const allowed = [{ action: "Finalize", from: null, differences }]
    const diagnosis = { server: 2, before: { state: "LOOKING" }, underWay: {}, states: 1, allowed }
    const event = JSON.stringify(lines[3])
    const run = recordedRun(verdictOf({ file, engine: "embedded", verdict: "rejected", seconds: 1, line: 4, event, diagnosis }))
    expect(run.messages).toMatchObject([{ from: 0, to: 1, sent: 1, ended: 1, label: "looking 2" }])
    expect(run.steps.at(-1)).toMatchObject({
      action: "Finalize",
      kind: "violation",
      differences: [{ what: "after.state", here: '"FOLLOWING"', correct: '"LEADING"' }],
    })
    expect(run.tables?.map(({ rows }) => rows[1])).toEqual([
      ["Finalize", "after.state", '"LEADING"', '"FOLLOWING"'],
      ["state", '"LOOKING"'],
    ])
  } finally {
    rmSync(folder, { recursive: true })
  }
})
