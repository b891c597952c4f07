/** Searches runs of Zab for a step that ZabCore does not allow. */
import { expect } from "vitest"
import { runSeed } from "../../../../properties/engine/walk/walk.ts"
import { runSeedOf } from "../../../../properties/engine/run-seed.ts"
import { zabMutantNamed, zabMutantNames } from "../../../../properties/worlds/zab/mutants/zab.ts"
import { type Options, zabWalk } from "../../../../properties/campaigns/zab/walk.ts"
import { CoreRun } from "../../../../properties/worlds/zab/checks/core.ts"

export const options = (mutant?: string): Options => ({ about: "zab", mutant, only: "none", validate: 0 })

/** The rule that a run breaks. */
export const brokenBy = async (seed: number, mutant?: string): Promise<string | undefined> => {
  let run: CoreRun | undefined
  let broken: string | undefined
  await runSeed(zabWalk, options(mutant), seed, ({ before, after }) => {
    run ??= new CoreRun(before)
    broken ??= run.broken(after)
  })
  return broken
}

/** Mutants that break rules for packets, epoch files and starts, and take only steps of ZabCore. */
const otherMutants = [
  "FollowsEarlierEpoch",
  "OnlyNewestProposal",
  "ProposeToAckedOnly",
  "SnapSkipsQueue",
  "LoggerAcksInSync",
  "StrictEpochCheck",
]

/** DiffFromHoleyLog, the rarest of the mutants, needs 206 runs. */
const runsMax = 300
export const mutants = zabMutantNames.filter((name) => zabMutantNamed(name).breaks !== undefined && !otherMutants.includes(name))

export const expectWrongStep = async (name: string): Promise<void> => {
  let rule: string | undefined
  for (let run = 0; run < runsMax && rule === undefined; run++) rule = await brokenBy(runSeedOf(1, run), name)
  expect(rule).toBeDefined()
}
