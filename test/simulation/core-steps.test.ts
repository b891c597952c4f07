/** The steps of simulated server processes are compared with module ZabCore. */
import { expect, it, onTestFinished } from "vitest"
import { playerOf } from "../../properties/simulation/player.ts"

it("finds a server whose disk loses what it has flushed", async () => {
  const player = playerOf(undefined)
  onTestFinished(() => player.close())
  let found: string | undefined
  // Only multiples of three are samples, and only some runs have a power loss.
  for (let seed = 3; seed <= 60 && found === undefined; seed += 3) {
    const { wrong } = await player.play({ seed, seconds: 10, leftOut: [], skipsSyncs: true })
    found = wrong.find((line) => line.includes("ZabCore"))
  }
  expect(found).toMatch(/^(?:PromisesLaterEpoch|KeepsWhatCounts): ZabCore does not allow the step of server \d at .*"action":"Start"/)
})
