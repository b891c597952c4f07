/** Simulated servers lose files and repair themselves, also when too few of them are intact. */
import { afterAll, expect, it } from "vitest"
import { expectRepairs, missingWith, player } from "./loss-checks.ts"

afterAll(() => player.close())

it.each([["three", 3]] as const)("%s servers repair the losses of a minority", expectRepairs)

it("servers continue after the loss of a majority, and after the operator's command", async () => {
  const points = ["losses of a majority that need no operator", "writes given up by an operator", "trees saved"]
  expect(await missingWith(["shortages"], points)).toEqual([])
})

it("a repair does not excuse a disk that loses what it has flushed", async () => {
  let found: string | undefined
  for (let seed = 1; seed <= 100 && found === undefined; seed += 1) {
    const { wrong } = await player.play({ seed, seconds: 10, leftOut: [], skipsSyncs: true })
    found = wrong.find((line) => line.startsWith("CrashIsNoLoss"))
  }
  expect(found).toMatch(/^CrashIsNoLoss: server \d begins a repair/)
})
