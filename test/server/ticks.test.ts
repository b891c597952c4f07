import { expect, it } from "vitest"
import { pauseAwareTick } from "../../src/server/clients.ts"

it("the first tick after a pause of the process is skipped, but never two in a row", () => {
  let now = 0
  const ticked: number[] = []
  const tick = pauseAwareTick(
    () => ticked.push(now),
    1000,
    () => now,
  )
  for (const at of [1000, 2200, 3600, 4000, 20_000, 21_000, 30_000, 40_000, 50_000]) {
    now = at
    tick()
  }
  expect(ticked).toEqual([1000, 2200, 4000, 21_000, 40_000])
})
