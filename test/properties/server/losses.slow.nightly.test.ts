/** Simulated servers lose files and repair themselves, also when too few of them are intact. */
import { afterAll, expect, it, onTestFinished } from "vitest"
import { playerOf } from "../../../properties/worlds/server/player.ts"
import { drawRun } from "../../../properties/worlds/server/drawing.ts"
import type { Condition } from "../../../properties/worlds/server/campaigns.ts"
import { nightly } from "../../deep.ts"
import { seedsFrom } from "./seeds.ts"

const player = playerOf(undefined)
afterAll(() => player.close())

/** Plays runs until all these situations have occurred, and returns the others. */
const missingWith = async (
  conditions: readonly Condition[],
  situations: readonly string[],
  known: readonly number[] = [],
): Promise<readonly string[]> => {
  let missing = situations
  for (const seed of seedsFrom(known)) {
    const { wrong, counts } = await player.play({ seed, seconds: 0, leftOut: [], skipsSyncs: false, conditions })
    expect(wrong).toEqual([])
    missing = missing.filter((name) => counts[name] === undefined)
    if (missing.length === 0) break
  }
  return missing
}

it.each([["three", 3], ...nightly(["four", 4], ["five", 5])] as const)(
  "%s servers repair the losses of a minority",
  async (size, participants) => {
    expect(drawRun({ seed: 1, conditions: ["losses", size] }).shape).toMatchObject({ participants })
    const situations = [
      "repairs completed",
      "starts with damaged files",
      "starts without the newest log",
      "losses during a repair",
      "lose files beside lagging followers, while the leader is away",
    ]
    expect(await missingWith(["losses", size], situations, [17])).toEqual([])
  },
)

it("servers continue after the loss of a majority, and after the operator's command", async () => {
  const situations = ["losses of a majority that need no operator", "writes given up by an operator", "trees saved"]
  expect(await missingWith(["shortages"], situations)).toEqual([])
})

it.each(nightly(["DamagedLogsDeleted", "DamagedFilesStay"], ["NewestLogUnrecorded", "KeepsWhatCounts"]))(
  "the mutant %s violates %s",
  async (mutant, property) => {
    const faulty = playerOf(mutant, property)
    onTestFinished(() => faulty.close())
    let wrong: readonly string[] = []
    for (let seed = 1; seed <= 100 && wrong.length === 0; seed += 1)
      ({ wrong } = await faulty.play({ seed, seconds: 40, leftOut: [], skipsSyncs: false, conditions: ["losses"] }))
    expect(wrong).not.toEqual([])
  },
)

it("a repair does not excuse a disk that loses what it has flushed", async () => {
  let found: string | undefined
  for (let seed = 1; seed <= 100 && found === undefined; seed += 1) {
    const { wrong } = await player.play({ seed, seconds: 10, leftOut: [], skipsSyncs: true })
    found = wrong.find((line) => line.startsWith("CrashIsNoLoss"))
  }
  expect(found).toMatch(/^CrashIsNoLoss: server \d begins a repair/)
})
