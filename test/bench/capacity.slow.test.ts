/** The search and the table of `bench capacity`, and the verdicts of its trials. */
import { describe, expect, it } from "vitest"
import { search } from "../../bench/capacity/search.ts"
import { tableOf } from "../../bench/capacity/table.ts"
import { UsageError } from "../../properties/engine/options.ts"
import { runTrial, type Trial, type TrialResult } from "../../properties/campaigns/processes/memory/trial.ts"
import { ownProgram, type Program } from "../../src/testing/programs.ts"
import { skipWithout } from "../needs.ts"

const ceilings = [
  { amount: 5000, reason: "high" },
  { amount: 1000, reason: "low" },
]

/** Searches the capacity of servers that fail above `limit`. */
const searchWith = (limit: number) =>
  search({ first: 100, stepsPerDoubling: 2, ceilings }, async (amounts): Promise<TrialResult> => {
    const amount = amounts.find((one) => one > limit)
    const result = { served: amounts.findLast((one) => one <= limit) ?? 0, baseMib: 1, peakMib: 2 }
    return amount === undefined ? result : { ...result, failure: { amount, reason: "full", peakMib: 3 } }
  })

it.each([
  [300, 283, "full"],
  [90, 71, "full"],
  [60, 50, "full"],
  [0, 0, "full"],
  [9000, 1000, "low"],
])("servers with the limit %i have the capacity %i", async (limit, served, reason) => {
  expect(await searchWith(limit)).toMatchObject({ served, reason })
})

it.each([
  [400, 200, ["400 (full)", "200 (full)", "2"]],
  [9000, 200, ["at least 1,000 (low)", "200 (full)", "at least 5"]],
  [200, 9000, ["200 (full)", "at least 1,000 (low)", "at most 0.2"]],
  [9000, 9000, ["at least 1,000 (low)", "at least 1,000 (low)", "both reach the ceiling"]],
])("the table claims only bounds at a ceiling: limits %i and %i", async (own, other, cells) => {
  const measured = { row: "tree", memoryMib: 384, zoocheck: await searchWith(own), apache: await searchWith(other) } as const
  expect(tableOf([measured], "Apache").rows[0]?.slice(1)).toEqual(cells)
})

/** The server with a further line in its `zoo.cfg`. */
const serverWith = (line: string): Program => ({
  command: "sh",
  arguments: ["-c", `echo ${line} >>"$3"; exec "$0" "$@"`, ownProgram.command, ...ownProgram.arguments],
})

describe("a trial", () => {
  it("reports the last amount before a client fails", async (context) => {
    const trial: Trial = { load: "batches", program: serverWith("maxClientCnxns=20"), size: 1, memoryMib: 1024, amounts: [2, 4, 40, 80] }
    const result = await runTrial(trial).catch((error: unknown) =>
      error instanceof UsageError ? skipWithout(context, "namespaces", error.message) : error,
    )
    expect(result).toMatchObject({ served: 4, failure: { amount: 40, reason: "a connection is refused" } })
  })

  it("notices a server that exceeds its memory", async (context) => {
    const program = { command: process.execPath, arguments: ["-e", "const kept = Buffer.alloc(2 ** 27, 1); setInterval(() => kept, 1000)"] }
    const error = await runTrial({ load: "tree", program, size: 1, memoryMib: 100, amounts: [1] }).catch((thrown: unknown) => thrown)
    if (error instanceof UsageError) skipWithout(context, "namespaces", error.message)
    expect(String(error)).toContain("the memory is exceeded")
  })
})
