/** Searches for a mutant's violation of a property, and repeats it with the printed command. */
import { expect } from "vitest"
import type { InvariantName } from "../../../../properties/invariants.ts"
import { optionsIn } from "../../../../properties/campaigns/invariants/options.ts"
import { check } from "./invariant-check.ts"

export type Row = [guarantee: InvariantName, mutant: string, reason: RegExp]

export const expectBroken = async (name: InvariantName, mutant: string, reason: RegExp): Promise<void> => {
  // The search ends at the first violation. The limit is at least twenty times the usual number of runs.
  const { finding, report = "" } = await check(name, { seed: 1, runs: 2000 }, mutant, name)
  expect(report).toMatch(reason)
  expect(report, "has a diagram").toContain("●")
  expect(finding?.events.length).toBeLessThan(150)

  const [, args = ""] = /Repeat with: npm run campaign -- invariants (.*)/.exec(report) ?? []
  const { replay, path, ...options } = optionsIn(args.split(" "))
  const seed = Number(replay)
  expect(options).toMatchObject({ names: [name], mutant })
  expect((await check(name, { seed, path, runs: 1 }, mutant, name)).finding).toEqual(finding)
  expect((await check(name, { seed, path, runs: 1 })).report).toBeUndefined()
}
