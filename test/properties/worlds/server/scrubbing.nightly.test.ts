/** Simulated servers repair flipped bytes, and report no other damage. */
import { expect, it, onTestFinished } from "vitest"
import { playerOf } from "./player.ts"
import { seedsFrom } from "./seeds.ts"

it("runs with the condition scrubbing reach the repair of a snapshot and of a log", async () => {
  const player = playerOf(undefined)
  onTestFinished(() => player.close())
  let awaited = [/WARN \S+\/snapshot\.\w+: the checksum/, /INFO renamed log\.\w+ to damaged-1-/, /INFO the next start needs no damaged/]
  for (const seed of seedsFrom([5, 7])) {
    const { wrong, log } = await player.play({
      seed,
      seconds: 40,
      leftOut: [],
      skipsSyncs: false,
      conditions: ["scrubbing"],
      isRecorded: true,
    })
    expect(wrong).toEqual([])
    awaited = awaited.filter((pattern) => !log.some((line) => pattern.test(line)))
    if (awaited.length === 0) break
  }
  expect(awaited).toEqual([])
})
