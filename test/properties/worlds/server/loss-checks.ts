/** Plays runs in which simulated servers lose files. */
import { expect } from "vitest"
import { playerOf } from "./player.ts"
import { drawRun } from "../../../../properties/worlds/server/drawing.ts"
import type { Condition } from "../../../../properties/worlds/server/campaigns.ts"
import { seedsFrom } from "./seeds.ts"
import { scenarioOf } from "../../../../properties/campaigns/server/scenarios.ts"

export const player = playerOf(undefined)

/** Plays runs until all these coverage points have occurred, and returns the others. */
export const missingWith = async (
  conditions: readonly Condition[],
  points: readonly string[],
  known: readonly number[] = [],
): Promise<readonly string[]> => {
  let missing = points
  for (const seed of seedsFrom(known)) {
    const { wrong, counts } = await player.play({ seed, seconds: 0, leftOut: [], skipsSyncs: false, conditions })
    expect(wrong).toEqual([])
    missing = missing.filter((name) => counts[name] === undefined)
    if (missing.length === 0) break
  }
  return missing
}

export const expectRepairs = async (size: Condition, participants: number): Promise<void> => {
  expect(drawRun(scenarioOf({ seed: 1, seconds: 0, conditions: ["losses", size] })).shape).toMatchObject({ participants })
  const points = [
    "repairs completed",
    "starts with damaged files",
    "starts without the newest log",
    "losses during a repair",
    "lose files beside lagging followers, while the leader is away",
  ]
  expect(await missingWith(["losses", size], points, [17])).toEqual([])
}
