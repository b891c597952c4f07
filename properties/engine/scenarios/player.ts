/** Plays the scenarios of a campaign one after the other, with one mutant. */
import { unlessAborted } from "../../../src/client/clock.ts"
import { addCoverage, type ExemptionName } from "../exemptions.ts"
import { isTlaError, UsageError } from "../options.ts"
import { violation } from "../violation.ts"
import { closeCode, type Code, openCode } from "./code.ts"
import type { AnyCampaign, Configured, Played } from "./definition.ts"

/** The property of a run that has thrown an error. */
export const simulationWorks = "SimulationWorks"

export type Tested = {
  /** The campaign with its own options; by default, with their defaults. */
  readonly own?: Configured
  readonly mutant?: Code["mutant"]
  readonly only?: string | undefined
  readonly without?: ExemptionName | undefined
}

export type Player = {
  /** Never rejects for a fault of the run. `hasThrown` is true after an error of the simulation itself. */
  readonly play: (scenario: unknown) => Promise<Played & { readonly hasThrown?: true }>
  readonly close: () => Promise<void>
}

/** Creates the players of several campaigns, which share their threads. The `close` of each player ends all threads. */
export const createPlayers = ({ own, mutant, only, without }: Tested = {}) => {
  const code = openCode(mutant)
  const close = (): Promise<void> => closeCode(code)
  const playerOf = (campaign: AnyCampaign): Player => {
    const { play } = own ?? campaign.configured([], {})
    return {
      close,
      play: async (scenario) => {
        try {
          const result = await play(scenario, { code, only, without })
          if (result.coverage !== undefined) addCoverage(result.coverage)
          return only === undefined ? result : { ...result, violations: result.violations.filter(({ property }) => property === only) }
        } catch (error) {
          if (error instanceof UsageError || isTlaError(error)) throw error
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

/** A player whose runs reject with the reason of the signal, without waiting for their end. */
export const untilAborted = ({ play, close }: Player, signal: AbortSignal | undefined): Player => ({
  close,
  // The rest of an abandoned run can start a new thread.
  play: (scenario) =>
    unlessAborted(
      signal,
      play(scenario).finally(() => (signal?.aborted === true ? close() : undefined)),
    ),
})

/** Runs a function with a player, and closes it. */
export const withPlayer = <Result>(campaign: AnyCampaign, tested: Tested, use: (player: Player) => Promise<Result>): Promise<Result> => {
  const player = createPlayer(campaign, tested)
  return use(player).finally(player.close)
}
