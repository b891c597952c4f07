/** Larger simulated ensembles repair lost files, and the checks find the mutants of the repair. */
import { afterAll, expect, it, onTestFinished } from "vitest"
import { playerOf } from "../../../properties/worlds/server/player.ts"
import { expectRepairs, player } from "./loss-checks.ts"

afterAll(() => player.close())

it.each([
  ["four", 4],
  ["five", 5],
] as const)("%s servers repair the losses of a minority", expectRepairs)

it.each([
  ["DamagedLogsDeleted", "DamagedFilesStay"],
  ["NewestLogUnrecorded", "KeepsWhatCounts"],
] as const)("the mutant %s violates %s", async (mutant, property) => {
  const faulty = playerOf(mutant, property)
  onTestFinished(() => faulty.close())
  let wrong: readonly string[] = []
  for (let seed = 1; seed <= 100 && wrong.length === 0; seed += 1)
    ({ wrong } = await faulty.play({ seed, seconds: 40, leftOut: [], skipsSyncs: false, conditions: ["losses"] }))
  expect(wrong).not.toEqual([])
})
