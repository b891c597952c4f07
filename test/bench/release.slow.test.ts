/** The comparison of measured figures with those of the last release. */
import { expect, it } from "vitest"
import { compared } from "../../bench/release/bench.ts"

const rate = (value: number) => ({ value, isRate: true })
const time = (value: number) => ({ value, isRate: false })

it("compares the medians of the figures that both versions have", () => {
  const released = [100, 300, 200].map((speed) => new Map([["campaign zab", rate(speed)]]))
  const now = [90, 110, 100].map(
    (speed) =>
      new Map([
        ["campaign zab", rate(speed)],
        ["a new campaign", rate(speed)],
      ]),
  )
  expect(compared(released, now)).toEqual([{ what: "campaign zab", released: 200, now: 100, ratio: 0.5 }])
})

it("returns a ratio above 1 if a time is shorter than in the last release", () => {
  expect(compared([new Map([["start", time(300)]])], [new Map([["start", time(200)]])])).toMatchObject([{ ratio: 1.5 }])
})
