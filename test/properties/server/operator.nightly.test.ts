/** Every procedure of the simulated operator ends well, and the checks find its mutants. */
import { afterAll, expect, it, onTestFinished } from "vitest"
import { procedures } from "../../../properties/worlds/server/operator/procedures.ts"
import type { Plan } from "../../../properties/worlds/server/plan.ts"
import { playerOf } from "../../../properties/worlds/server/player.ts"
import { seedsFrom } from "./seeds.ts"

const player = playerOf(undefined)
afterAll(() => player.close())

const planOf = (seed: number, seconds = 0): Plan => ({ seed, seconds, leftOut: [], skipsSyncs: false, conditions: ["operator"] })

it("every procedure ends with an ensemble that serves the right tree", async () => {
  let missing = Object.keys(procedures)
  for (const seed of seedsFrom([2, 3, 4, 8, 12, 13])) {
    const { wrong, counts } = await player.play(planOf(seed, 20))
    expect(wrong).toEqual([])
    missing = missing.filter((name) => counts[name] === undefined)
    if (missing.length === 0) break
  }
  expect(missing).toEqual([])
})

it.each([
  ["ForeignEpochDeposes", 25, /^LeaderStays: .*address of a dead member/],
  ["ForeignVolumeVotes", 22, /^NoForeignNodes: .*files of another ensemble\)/],
  ["EmptyTreeWins", 4, /^WritesAreServed: .*new installation/],
  ["ReplacedFilesDeleted", 68, /^WritesAreTraceable: /],
])("the mutant %s is found", async (mutant, first, violation) => {
  const faulty = playerOf(mutant)
  onTestFinished(() => faulty.close())
  // Each change of the server can change what happens in a run, so the fault can need a later seed.
  let found: string | undefined
  for (let seed = first; seed < first + 200 && found === undefined; seed += 1)
    found = (await faulty.play(planOf(seed))).wrong.find((what) => violation.test(what))
  expect(found).toBeDefined()
})
