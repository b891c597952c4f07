/** Plays generated runs of the campaign `leases`. */
import * as fc from "fast-check"
import { expect } from "vitest"
import { campaign } from "../../../properties/campaigns/leases/campaign.ts"
import { scenarios } from "../../../properties/campaigns/leases/scenarios.ts"
import { withPlayer } from "../../../properties/engine/scenarios/player.ts"

export const expectAllowed = (numRuns: number, expected: readonly string[]): Promise<void> =>
  withPlayer(campaign, {}, async ({ play }) => {
    const all = fc.sample(scenarios, { seed: 1, numRuns, unbiased: true })
    const results = []
    for (const scenario of all) results.push(await play(scenario))
    expect(results.flatMap(({ violations }) => violations)).toEqual([])
    expect(results.flatMap(({ reached }) => Object.keys(reached))).toEqual(expect.arrayContaining([...expected]))
    expect(await play(JSON.parse(JSON.stringify(all[0])))).toEqual(results[0])
  })
