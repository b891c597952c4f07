/** Random runs of Zab, for tests. */
import type { Origin } from "../../../../properties/engine/falsify.ts"
import { findingsOf } from "../../../../properties/engine/walk/finding.ts"
import { playRun, playRuns } from "../../../../properties/engine/walk/play.ts"
import { type Run, runScenario, scenarioOf, type Step } from "../../../../properties/engine/walk/walk.ts"
import { type Constants, type Options, zabWalk } from "../../../../properties/campaigns/zab/walk.ts"
import type { Event } from "../../../../properties/worlds/zab/world/step.ts"
import type { World } from "../../../../properties/worlds/zab/world/world.ts"

const usual: Options = { about: "zab", mutant: undefined, only: undefined, validate: 0 }

/** The run of a seed, with its first state. */
export const zabRun = async (
  seed: number,
  options: Partial<Options> = {},
  watch?: (step: Step<World, Event>) => void,
  path?: string,
): Promise<Run<Event, Constants> & { readonly first: World }> => {
  const given = { ...usual, ...options }
  const run = await runScenario(zabWalk, given, scenarioOf(zabWalk, given, seed, path), watch)
  return { ...run, first: zabWalk.beginning(run.constants, given) }
}

export const findings = findingsOf(zabWalk)

export const playZab = (seed: number, options: Partial<Options> = {}) =>
  playRun(zabWalk, { ...usual, ...options }, seed, zabWalk.counters.empty())

/** Repeats a run, and shortens its violation. */
export const repeatZab = (origin: Origin, options: Partial<Options>) =>
  playRuns(zabWalk, { ...usual, ...options }, { ...origin, runs: 1 }, zabWalk.counters.empty)

/** The first seed from 1 on whose run has a feature. The limit is far beyond the usual number of runs, so that a change of the runs does no harm. */
export const firstSeed = async (has: (seed: number) => Promise<boolean>, most = 10_000): Promise<number | undefined> => {
  for (let seed = 1; seed <= most; seed++) if (await has(seed)) return seed
  return undefined
}
