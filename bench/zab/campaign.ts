/** Measures the failovers that a thread simulates in an hour of processor time, including all checks of a campaign. */
import { releasedUnit } from "../../properties/engine/former-names.ts"
import { runSeedOf } from "../../properties/engine/run-seed.ts"
import { playRun } from "../../properties/engine/walk/play.ts"
import { type Options, type Tally, zabWalk } from "../../properties/campaigns/zab/walk.ts"

/** The target: a million failovers per hour on two processors. */
const target = 500_000

const campaignSeed = 20240601

export type CampaignRate = {
  readonly what: string
  readonly runs: number
  readonly steps: number
  readonly failovers: number
  readonly stepsPerSecond: number
  readonly failoversPerHour: number
  readonly target: number
}

/** Measures `runs` runs of each campaign in one thread. */
export const campaignRates = async (runs: number): Promise<readonly CampaignRate[]> => {
  const rates: CampaignRate[] = []
  for (const about of ["zab", "failover", "catch-up", "recovery", "soak"] as const) {
    const campaign: Options = { about, mutant: undefined, only: undefined, validate: 500 }
    // Warm-up, in which the code is compiled.
    await play(campaign, 20, 1)
    const begun = process.cpuUsage()
    const tally = await play(campaign, runs, 0)
    const { user, system } = process.cpuUsage(begun)
    const seconds = (user + system) / 1e6
    rates.push({
      what: about,
      runs: tally.runs,
      steps: tally.steps,
      failovers: tally.points["failover"],
      stepsPerSecond: Math.round(tally.steps / seconds),
      failoversPerHour: Math.round((3600 * tally.points["failover"]) / seconds),
      target,
    })
  }
  return rates
}

const play = async (campaign: Options, runs: number, first: number): Promise<Tally> => {
  const tally = zabWalk.counters.empty()
  for (let index = first; index < first + runs; index++) {
    const seed = runSeedOf(campaignSeed, index)
    const finding = await playRun(zabWalk, campaign, seed, tally)
    if (finding !== undefined) throw new Error(`the run ${seed} of ${campaign.about} violates ${finding.property}`)
  }
  return tally
}

/**
 * Runs the benchmark, and prints a table or a JSON object. A missed target does not fail the benchmark, because the machine may be slow.
 */
export const benchCampaigns = async ({ runs, json }: { readonly runs: number; readonly json: boolean }): Promise<number> => {
  const rates = await campaignRates(runs)
  if (json) process.stdout.write(`${JSON.stringify({ campaigns: rates }, undefined, 2)}\n`)
  else
    for (const { what, steps, failovers, stepsPerSecond, failoversPerHour } of rates)
      process.stdout.write(
        `${what.padEnd(9)}  ${stepsPerSecond.toLocaleString("en-US").padStart(8)} steps/s  ${failoversPerHour.toLocaleString("en-US").padStart(10)} ${releasedUnit} per hour and thread (${steps.toLocaleString("en-US")} steps, ${failovers.toLocaleString("en-US")} ${releasedUnit})\n`,
      )
  return 0
}
