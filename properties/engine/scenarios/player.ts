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

/**
 * Creates the players of several campaigns. Those with the same simulator share a thread, because a new one loads and compiles the server
 * for as long as some runs take. The `close` of each player ends all threads.
 */
export const createPlayers = ({ mutant, only, without, ...tested }: Tested = {}) => {
  const threads = new Map<AnyCampaign["simulator"], Threads<Functions>>()
  const close = async (): Promise<void> => {
    const closing = [...threads.values()].map((thread) => thread.close())
    threads.clear()
    await Promise.all(closing)
  }
  const playerOf = (campaign: AnyCampaign): Player => {
    const { simulator } = campaign
    const options = tested.options ?? readOptions([], campaign.options ?? {})
    const call: Threads<Functions>["call"] = (name, argument) => {
      if (simulator === undefined) throw new Error(`the campaign ${campaign.name} has no simulator`)
      const thread = threads.get(simulator) ?? simulator(mutant)
      threads.set(simulator, thread)
      return thread.call(name, argument)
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
  return { playerOf, close }
}

export const createPlayer = (campaign: AnyCampaign, tested?: Tested): Player => createPlayers(tested).playerOf(campaign)

/** Runs a function with a player, and closes it. */
export const withPlayer = <Result>(campaign: AnyCampaign, tested: Tested, use: (player: Player) => Promise<Result>): Promise<Result> => {
  const player = createPlayer(campaign, tested)
  return use(player).finally(player.close)
}
