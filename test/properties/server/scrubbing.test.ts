/** Simulated servers repair flipped bytes, and report no other damage. */
import { expect, it, onTestFinished } from "vitest"
import { playerOf } from "../../../properties/server/player.ts"
import { falseAlarms } from "../../../properties/server/faults/scrubbing.ts"

it("runs with the condition scrubbing reach the repair of a snapshot and of a log", async () => {
  const player = playerOf(undefined)
  onTestFinished(() => player.close())
  let awaited = [/WARN \S+\/snapshot\.\w+: the checksum/, /INFO renamed log\.\w+ to damaged-1-/, /INFO the next start needs no damaged/]
  for (let seed = 1; seed <= 100 && awaited.length > 0; seed += 1) {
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
  }
  expect(awaited).toEqual([])
})

it("NoFalseAlarm accepts only the report of a file with a flipped byte", () => {
  const report = (path: string) => ({
    atMs: 1,
    server: 1,
    text: `12:00 - WARN  [Database] - ${path}, offset 16: wrong; replacing the damaged data by a snapshot from memory`,
  })
  const flip = { atMs: 0, server: undefined, text: "a byte of /a/log.1 flips" }
  expect(falseAlarms([flip, report("/a/log.1"), report("/a/log.2")])).toEqual([
    "server 1 reports damage in intact files: /a/log.2, offset 16: wrong",
  ])
})
