/** Lets fast-check generate the scenario of a seed, and shrink it if it fails. */
import * as fc from "fast-check"
import { type Batch, falsify, type Origin, Violated } from "../falsify.ts"
import type { Played } from "./definition.ts"
import type { Player } from "./player.ts"
import { UsageError } from "../options.ts"

export type Failure = { readonly scenario: unknown; readonly result: Played & { readonly hasThrown?: true }; readonly property: string }

export type Attempt = Pick<Batch, "seed"> & {
  readonly scenarios: fc.Arbitrary<unknown>
  /** The number of runs for shrinking. */
  readonly attempts: number
  /** Gets the generated run, but none of those for shrinking. */
  readonly played?: (result: Played) => void
  /** Called for a violation, before it is shrunk. With false, it is ignored. */
  readonly claims?: (failure: Failure) => boolean
}

/** Returns the smallest scenario found that violates the same property; undefined if the run passes. */
export const playSeed = async (
  player: Player,
  { scenarios, attempts, played, claims, ...origin }: Attempt,
): Promise<(Failure & Origin) | undefined> => {
  let property: string | undefined
  const passes = fc.asyncProperty(scenarios, async (scenario) => {
    const result = await player.play(scenario)
    if (property === undefined) {
      played?.(result)
      const [first] = result.violations
      if (first === undefined || claims?.({ scenario, result, property: first.property }) === false) return
      ;({ property } = first)
    }
    if (result.violations.some((one) => one.property === property)) throw new Violated<Failure>(property, { scenario, result, property }, 0)
  })
  const found = await falsify<[unknown], Failure>(
    () => passes,
    { ...origin, runs: 1 },
    () => ({ others: 0, attempts }),
  )
  return found && { ...found.run, seed: found.seed, path: found.path }
}

/** The scenario of a seed, after these steps of shrinking. @throws UsageError if there is none */
export const scenarioAt = async (scenarios: fc.Arbitrary<unknown> | undefined, origin: Origin): Promise<unknown> => {
  if (scenarios === undefined)
    throw new UsageError("--replay: this campaign generates no runs with these options; use the command from its report")
  const stops = fc.asyncProperty(scenarios, (scenario) => Promise.reject(new Violated("", scenario, 0)))
  return (await falsify<[unknown], unknown>(() => stops, { ...origin, runs: 1 }))?.run
}
