/** Plays the scenarios of a campaign one after the other, with one mutant. */
import { addCoverage, type ExemptionName } from "../exemptions.ts"
import type { Mutation } from "../mutants/loader.ts"
import { type Options, readOptions, UsageError, type Values } from "../options.ts"
import type { Functions, Threads } from "../threads.ts"
import { violation } from "../violation.ts"
import type { AnyCampaign, Played } from "./definition.ts"

/** The property of a run that has thrown an error. */
export const simulationWorks = "SimulationWorks"

export type Tested = {
  /** The campaign's own options; by default, their defaults. */
  readonly options?: Values<Options> | undefined
  readonly mutant?: string | Mutation | undefined
  readonly only?: string | undefined
  readonly without?: ExemptionName | undefined
}

export type Player = {
  /** Never rejects for a fault of the run. `hasThrown` is true if the result has none of the campaign's own fields. */
  readonly play: (scenario: unknown, isRecorded?: boolean) => Promise<Played & { readonly hasThrown?: true }>
  readonly close: () => Promise<void>
}

export const createPlayer = (campaign: AnyCampaign, { mutant, only, without, ...tested }: Tested = {}): Player => {
  const options = tested.options ?? readOptions([], campaign.options ?? {})
  let thread: Threads<Functions> | undefined
  const call: Threads<Functions>["call"] = (name, argument) => {
    if (campaign.simulator === undefined) throw new Error(`the campaign ${campaign.name} has no simulator`)
    return (thread ??= campaign.simulator(mutant)).call(name, argument)
  }
  const close = async (): Promise<void> => {
    const closing = thread?.close()
    thread = undefined
    await closing
  }
  return {
    close,
    play: async (scenario, isRecorded = false) => {
      try {
        const result = await campaign.play(scenario, { options, call, only, without, isRecorded })
        if (result.coverage !== undefined) addCoverage(result.coverage)
        return only === undefined ? result : { ...result, violations: result.violations.filter(({ property }) => property === only) }
      } catch (error) {
        if (error instanceof UsageError) throw error
        // The thread may be in any state.
        await close()
        const message = error instanceof Error ? (error.stack ?? error.message) : String(error)
        return { violations: [violation(simulationWorks, message)], reached: {}, hasThrown: true }
      }
    },
  }
}

/** Runs a function with a player, and closes it. */
export const withPlayer = <Result>(campaign: AnyCampaign, tested: Tested, use: (player: Player) => Promise<Result>): Promise<Result> => {
  const player = createPlayer(campaign, tested)
  return use(player).finally(player.close)
}
