/** Module PartitionsContract judges the runs with a clock. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { runScenario } from "../../../../properties/engine/walk/walk.ts"
import { allScenarios, returnScenarios } from "../../../../properties/campaigns/invariants/timed/scenarios.ts"
import { timedWalk } from "../../../../properties/campaigns/invariants/timed/walk.ts"
import type { State } from "../../../../src/protocol/server/state.ts"

/** The first violation of servers whose states are changed after each step. */
const violationWith = async (
  only: string,
  changed: (state: State) => State,
  scenarios = allScenarios,
  numRuns = 20,
): Promise<string | undefined> => {
  const beginning: typeof timedWalk.beginning = (constants, tested) => {
    const { stage, parts } = timedWalk.beginning(constants, tested)
    const step: typeof stage.machine.step = (state, input) => {
      const result = stage.machine.step(state, input)
      return { ...result, state: changed(result.state) }
    }
    return { stage: { ...stage, machine: { ...stage.machine, step } }, parts }
  }
  for (const scenario of fc.sample(scenarios, { seed: 1, numRuns, unbiased: true })) {
    const { violated } = await runScenario({ ...timedWalk, beginning }, { only, mutant: undefined, validate: 0 }, scenario)
    if (violated !== undefined) return violated
  }
  return undefined
}

it.each(["isFree", "isReady", "isFit"] as const)("the module refuses a server that never reports %s", async (flag) => {
  const without = ({ heartbeats, ...state }: State): State => ({
    ...state,
    heartbeats: heartbeats?.told && { ...heartbeats, told: { ...heartbeats.told, [flag]: false } },
  })
  expect(await violationWith("StatusIsTrue", without)).toBe("StatusIsTrue")
})

it("the module refuses a server that always reports itself as its choice", async () => {
  const selfish = ({ heartbeats, ...state }: State): State => ({
    ...state,
    heartbeats: heartbeats?.told && { ...heartbeats, told: { ...heartbeats.told, choice: state.zab.settings.self } },
  })
  expect(await violationWith("VotesCount", selfish)).toBe("VotesCount")
})

it("the runs find a stopped leader that waits for a follower in vain", async () => {
  expect(await violationWith("StopLosesNothing", (state) => ({ ...state, unasked: [] }), returnScenarios, 1000)).toBe("StopLosesNothing")
})
