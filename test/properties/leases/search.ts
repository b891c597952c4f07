/** Searches generated runs of the campaign `leases` for a violation. */
import { expect, onTestFinished } from "vitest"
import { falsify } from "../../../properties/engine/falsify.ts"
import { type Failure, leasesProperty, program } from "../../../properties/campaigns/leases/property.ts"
import { situations } from "../../../properties/campaigns/leases/report.ts"
import type { Recording, Runs } from "../../../properties/campaigns/leases/run.ts"
import type { Scenario } from "../../../properties/campaigns/leases/scenarios.ts"
import { simulationThreads } from "../../../properties/worlds/server/loading/threads.ts"

export const correct = simulationThreads<Runs>(program, 1)

export const searchOf = async (mutant: string | undefined, options: Parameters<typeof leasesProperty>[1]) => {
  const threads = mutant === undefined ? correct : simulationThreads<Runs>(program, 1, mutant)
  if (threads !== correct) onTestFinished(threads.close)
  const property = await leasesProperty(threads, options)
  return (runs: number) =>
    falsify<[Scenario], Failure>(
      () => property,
      { seed: 1, runs },
      () => ({ others: 0, attempts: 0 }),
    )
}

export const expectAllowed = async (runs: number, expected: readonly string[]): Promise<void> => {
  const recordings: Recording[] = []
  const search = await searchOf(undefined, { played: (recording) => void recordings.push(recording) })
  const found = await search(runs)
  expect(found && [found.path, found.property, ...found.run.explain()]).toBeUndefined()
  expect(expected.filter((name) => !recordings.some(situations[name]!))).toEqual([])
  await search(1)
  expect(recordings.at(-1)).toEqual(recordings[0])
}
