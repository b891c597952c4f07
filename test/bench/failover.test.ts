/** The benchmark `failover`: its measurement with real servers, and its table. */
import { expect, it } from "vitest"
import { measure, type Result } from "../../bench/failover/measurement.ts"
import { rows } from "../../bench/failover/rows.ts"
import { tableOf } from "../../bench/failover/table.ts"

it("counts the election after a kill of the leader, and finds all writes", async () => {
  const { elections, writes, lostWrites } = await measure(rows.kill, { others: new Map(), holdMs: 0, logFile: undefined })
  expect(elections).toBeGreaterThanOrEqual(1)
  expect(writes).toBeGreaterThan(0)
  expect(lostWrites).toBe(0)
})

it("prints the range of the rounds, with the clients of the failing server in brackets", () => {
  const quiet = { pauseMs: 123, disconnected: 0, failed: 0, expired: 0 }
  const moved = { pauseMs: 2720, disconnected: 2, failed: 3, expired: 1 }
  const result: Result = { healthy: quiet, others: moved, neededRepair: false, writes: 100, lostWrites: 0, elections: 1 }
  const stuck: Result = { ...result, healthy: { ...moved, pauseMs: 40_400 }, neededRepair: true, lostWrites: 5, elections: 2 }
  const table = tableOf([
    { row: "deaf", server: "zoocheck", results: [result, stuck] },
    { row: "rolling", server: "Apache", results: [{ ...result, healthy: null }] },
  ])
  expect(table.rows).toEqual([
    ["deaf", "zoocheck", "0.12 to 40 (2.7), until the repair", "0 to 2 (2)", "0 to 3 (3)", "0 to 1 (1)", "0 to 5", "1 to 2"],
    ["rolling", "Apache", "– (2.7)", "– (2)", "– (3)", "– (1)", "0", "1"],
  ])
})
