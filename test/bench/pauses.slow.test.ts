/** The observer that reports pauses of the event loop, in a process of its own. */
import { execFileSync } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { pauseTable } from "../../bench/service/comparison.ts"
import { readPauses, reasonOf, writeObserver } from "../../properties/campaigns/processes/tools/pauses.ts"

const folder = mkdtempSync(join(tmpdir(), "zoocheck-pauses-"))
afterAll(() => rmSync(folder, { recursive: true }))

/** Computes for 200 ms of CPU time, between two waits. */
const busy = `
  const compute = () => {
    const begun = process.cpuUsage().user
    while (process.cpuUsage().user < begun + 200_000);
    setTimeout(() => undefined, 300)
  }
  setTimeout(compute, 50)`

/** Waits for 200 ms without a processor. */
const blocked = `
  const wait = () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200)
    setTimeout(() => undefined, 300)
  }
  setTimeout(wait, 50)`

it.each([
  { program: busy, reason: "computation", functions: expect.stringContaining("compute") },
  { program: blocked, reason: "waiting", functions: expect.any(String) },
])("reports a pause with its reason: $reason", async ({ program, reason, functions }) => {
  const { module, output } = writeObserver(folder, reason.slice(0, 4), true)
  execFileSync(process.execPath, ["--require", module, "--eval", program])
  const pauses = await readPauses(output)
  const longest = pauses.reduce((most, pause) => (pause.ms > most.ms ? pause : most))
  expect(reasonOf(longest)).toBe(reason)
  expect(longest.functions).toEqual(functions)
})

it("reports nothing for a process without pauses", async () => {
  const { module, output } = writeObserver(folder, "none", false)
  execFileSync(process.execPath, ["--require", module, "--eval", ""])
  expect(await readPauses(output)).toEqual([])
})

it("names the reason of the longest pause of each load, and the parts without pauses", () => {
  const pause = { part: "tree", load: "snapshot", server: 1, at: 0, garbageMs: 0 } as const
  const { rows } = pauseTable(
    ["tree", "pings"],
    [
      { ...pause, ms: 70, processorMs: 70 },
      { ...pause, ms: 90, processorMs: 10 },
    ],
  )
  expect(rows).toEqual([
    ["tree: snapshot", "2", "90", "1", "waiting"],
    ["pings", "0", "–", "–", "–"],
  ])
})
