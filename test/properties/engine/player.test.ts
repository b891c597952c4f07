/** An error during a run is a violation, which is shrunk and stored, unless the specification has it. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { TlaError } from "../../../packages/tla/src/index.ts"
import { defineCampaign } from "../../../properties/engine/scenarios/definition.ts"
import { createPlayer, simulationWorks } from "../../../properties/engine/scenarios/player.ts"

const playThrowing = (error: Error) =>
  createPlayer(
    defineCampaign({
      name: "throws",
      about: "",
      expected: {},
      scenarios: () => fc.constant(0),
      read: () => 0,
      play: () => Promise.reject(error),
    }),
  ).play(0)

it("an error of the simulation is a violation", async () => {
  expect((await playThrowing(new Error("broken"))).violations).toMatchObject([{ property: simulationWorks }])
})

it("an error in the specification ends the campaign", async () => {
  const error = new TlaError("semantic", "unknown name 'X'", null, "define it")
  await expect(playThrowing(error)).rejects.toBe(error)
})
