/** The end of a search: by default when it is decided, and with a duration also in the middle of a run. */
import * as fc from "fast-check"
import { afterEach, beforeEach, expect, it, vi } from "vitest"
import { runScenarios } from "../../../properties/engine/scenarios/command.ts"
import { defineCampaign } from "../../../properties/engine/scenarios/definition.ts"

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance", "setInterval", "clearInterval"] }))
afterEach(() => void vi.useRealTimers())

/** Searches with runs of ten seconds. `play` gets the number of a run, and returns true if it reaches the coverage point. */
const search = async (play: (run: number) => boolean | Promise<boolean>, ...args: readonly string[]) => {
  let runs = 0
  const campaign = defineCampaign({
    name: "durations",
    about: "",
    expected: { rare: "" },
    limits: { threads: 1, runsMin: 1 },
    scenarios: () => fc.constant(0),
    read: () => 0,
    play: async () => {
      const isReached = await play((runs += 1))
      vi.advanceTimersByTime(10_000)
      return { violations: [], reached: { rare: Number(isReached) } }
    },
  })
  using log = vi.spyOn(console, "log").mockReturnValue()
  using _ = vi.spyOn(process.stderr, "write").mockReturnValue(true)
  const code = await runScenarios(campaign, ["--json", ...args])
  return { code, ...(JSON.parse(String(log.mock.calls[0]?.[0])) as object) }
}

it("runs for a minute by default, and then until it is decided", async () => {
  expect(await search(() => true)).toMatchObject({ code: 0, verdict: "holds", seconds: 70 })
  expect(await search((run) => run === 30)).toMatchObject({ code: 0, verdict: "holds", seconds: 300 })
})

it("gives up after 15 minutes, and names the missing point", async () => {
  expect(await search(() => false)).toMatchObject({ code: 2, verdict: "undecided", seconds: 910, missing: ["rare"] })
})

it("does not wait for a run after its time, if it cannot pass", async () => {
  const endless = (): Promise<boolean> => new Promise(() => vi.advanceTimersByTime(5000))
  expect(await search(endless, "--seconds", "1")).toMatchObject({ code: 2, runs: 0 })
})

it("does not pass after Ctrl+C", async () => {
  const interrupting = (run: number): boolean => run < 3 || (process.listeners("SIGINT").at(-1)!("SIGINT"), true)
  expect(await search(interrupting)).toMatchObject({ code: 2, gaps: ["the campaign was interrupted"], missing: [] })
})
