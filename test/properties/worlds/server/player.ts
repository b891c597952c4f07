/** Plays the generated runs of full servers by their seeds, with their violations as text. */
import { simulator } from "../../../../properties/campaigns/server/campaign.ts"
import { type Plan, scenarioOf } from "../../../../properties/campaigns/server/scenarios.ts"
import { textOf } from "../../../../properties/engine/violation.ts"
import { violationsOf } from "../../../../properties/worlds/server/checks/properties.ts"
import type { Observation } from "../../../../properties/worlds/server/outcome.ts"
import type { Scenario } from "../../../../properties/worlds/server/scenario.ts"
import { withSignsOfLife } from "../../../../properties/worlds/server/watchdog.ts"

export type ObservedPlan = Plan & Observation

export const playerOf = (mutant: string | undefined, property?: string) => {
  const thread = simulator(mutant)
  const playScenario = (scenario: Scenario, observation: Observation = {}) =>
    withSignsOfLife((signs) => thread.call("play", { ...observation, scenario, signs }))
  return {
    playScenario,
    play: async (plan: ObservedPlan) => {
      const outcome = await playScenario(scenarioOf(plan), plan)
      return { ...outcome, wrong: (property === undefined ? outcome.wrong : violationsOf(property, outcome.wrong)).map(textOf) }
    },
    close: () => void thread.close(),
  }
}
