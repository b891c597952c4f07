/** Searches for a run that has a witness: for a mutant, or to renew a stored run. */
import * as fc from "fast-check"
import { processCpuMs } from "../processor-time.ts"
import { runSeedOf } from "../run-seed.ts"
import { textOf } from "../violation.ts"
import type { AnyCampaign } from "./definition.ts"
import { createPlayers, simulationWorks } from "./player.ts"
import { type Failure, playSeed } from "./runs.ts"
import { fileOfFinding, missingIn, type StoredRun, storeRun, type Wanted } from "./stored.ts"

/** A source of runs. A search takes its sources in turn. */
export type Source = { readonly campaign: AnyCampaign; readonly scenarios: fc.Arbitrary<unknown> }

/** `seconds` is CPU time. */
export type Effort = { readonly seed: number; readonly seconds: number; readonly runs: number }

/** The same scenario with other timings, if the campaign can vary them. */
export const variantsOf = (campaign: AnyCampaign, scenario: unknown): readonly Source[] => {
  const { reseeded } = campaign
  return reseeded === undefined ? [] : [{ campaign, scenarios: fc.noShrink(fc.nat()).map((seed) => reseeded(scenario, seed)) }]
}

/** The search ends after this number of runs that fail even with the unchanged code. */
const wrongRunsMax = 5

/** Opens a series of searches. They share the threads with the unchanged code. `say` reports the runs that fail with this code. */
export const openWitnessSearch = (say: (line: string) => void) => {
  const { playerOf: correctOf, close } = createPlayers()
  let wrongRuns = 0

  const keepWrong = (campaign: AnyCampaign, { scenario, result, property }: Failure): void => {
    wrongRuns += 1
    const about = textOf(result.violations[0]!)
    const witness = { reaches: result.witness ?? Object.keys(result.reached) }
    const file = storeRun(campaign, fileOfFinding(scenario, property), { campaign: campaign.name, about, witness, scenario })
    say(`a run has a violation even with the unchanged code: ${about}\nkept as ${file}`)
  }

  /** Returns the result of the unchanged code; undefined if it fails. */
  const passing = async (campaign: AnyCampaign, scenario: unknown) => {
    const result = await correctOf(campaign).play(scenario)
    const [first] = result.violations
    if (first === undefined) return result
    keepWrong(campaign, { scenario, result, property: first.property })
    return undefined
  }

  const find = async (sources: readonly Source[], wanted: Wanted, { seed, seconds, runs }: Effort) => {
    const begunMs = processCpuMs()
    const used = (): number => Math.round((processCpuMs() - begunMs) / 100) / 10
    const changed = createPlayers("reaches" in wanted ? {} : { ...wanted, only: wanted.property })
    try {
      for (let run = 0; run < runs && used() < seconds && sources.length > 0; run += 1) {
        if (wrongRuns >= wrongRunsMax) break
        const { campaign, scenarios } = sources[run % sources.length]!
        const runSeed = runSeedOf(seed, run)
        let search = { runs: run + 1, seconds: 0 }
        if ("reaches" in wanted) {
          // A shrunk run would keep the coverage points, but lose the rest of its story.
          const [scenario] = fc.sample(scenarios, { seed: runSeed, numRuns: 1, unbiased: true })
          const result = await passing(campaign, scenario)
          if (result === undefined || missingIn(wanted.reaches, result).length > 0) continue
          return { campaign, run: { campaign: campaign.name, about: "", witness: wanted, scenario } satisfies StoredRun }
        }
        let first: Failure | undefined
        const claims = (failure: Failure): boolean => {
          if (failure.property === simulationWorks) throw new Error(`the run itself fails: ${failure.result.violations[0]?.message}`)
          search = { ...search, seconds: used() }
          first = failure
          return true
        }
        const shrunk = await playSeed(changed.playerOf(campaign), {
          seed: runSeed,
          scenarios,
          attempts: campaign.limits.attempts,
          claims,
        })
        if (shrunk === undefined) continue
        // The shrunk run can have a violation that the mutant does not cause.
        const isOwn = async ({ scenario }: Failure): Promise<boolean> => (await passing(campaign, scenario)) !== undefined
        const failure = (await isOwn(shrunk)) ? shrunk : shrunk.path !== "0" && (await isOwn(first!)) ? first : undefined
        if (failure === undefined) continue
        const { scenario, result, property } = failure
        const about = textOf(result.violations.find((one) => one.property === property)!)
        return { campaign, run: { campaign: campaign.name, about, witness: { ...wanted, property }, search, scenario } satisfies StoredRun }
      }
      return undefined
    } finally {
      await changed.close()
    }
  }

  return {
    correctOf,
    /** Returns the first run that has the witness, and that the unchanged code passes. */
    find,
    hasWrongRuns: (): boolean => wrongRuns > 0,
    close,
  }
}

export type WitnessSearch = ReturnType<typeof openWitnessSearch>
