/** `npm run campaign -- members`: ensembles pass while their members change, and the command keeps its options. */
import { readFileSync } from "node:fs"
import { afterAll, afterEach, describe, expect, it, vi } from "vitest"
import { edited } from "../../../properties/worlds/mutants/edit.ts"
import { membersMutants } from "../../../properties/worlds/mutants/members.ts"
import { endlessProblem, notificationCount } from "../../../properties/worlds/server/checks/judging.ts"
import { simulationCampaign } from "../../../properties/campaigns/server/main.ts"
import { expectCorrect, player } from "./member-runs.ts"

describe("an ensemble with changing members", () => {
  afterAll(player.close)

  it("loses no transaction, and elects a leader after the faults", () => expectCorrect([1, 2, 3, 4, 5]))

  it("logs a change that only a later epoch commits, and that removes its leader", async () => {
    const plan = { seed: 40315566, seconds: 0, leftOut: [5, 4], skipsSyncs: false, conditions: ["acknowledgements", "amounts"] } as const
    expect((await player.play({ ...plan, subject: "members" })).wrong).toEqual([])
  })
})

describe("npm run campaign -- members", () => {
  afterEach(() => void vi.restoreAllMocks())

  it("accepts the options of earlier versions", async () => {
    const log = vi.spyOn(console, "log").mockReturnValue(undefined)
    expect(await simulationCampaign("members", ["--seed", "1", "--runs", "1", "--storm", "--singly", "--no-keep"])).toBe(0)
    expect(String(log.mock.calls[0])).toMatch(/^1 runs, .*no violation \(seed 1\)$/ms)
  })

  it("replays a run with the conditions of --with, as with those in its argument", async () => {
    const log = vi.spyOn(console, "log").mockReturnValue(undefined)
    for (const args of [["1:0", "--with", "tls"], ["1:0:tls"]]) await simulationCampaign("members", ["--json", "--replay", ...args])
    const [byOption, byArgument] = log.mock.calls.map(([text]): unknown => JSON.parse(String(text)))
    expect(byOption).toMatchObject({ plan: { conditions: ["tls"] } })
    expect(byOption).toEqual(byArgument)
  })

  it.each([
    ["--replay", "1:0:tls", "--with", "none"],
    ["--mutant", "Nobody"],
    ["--runs", "0"],
    ["--steps", "1"],
  ])("refuses %s %s", async (...args) => {
    vi.spyOn(console, "error").mockReturnValue(undefined)
    expect(await simulationCampaign("members", args)).toBe(2)
  })
})

describe("the mutants of reconfiguration", () => {
  it.each(Object.entries(membersMutants))("%s changes passages of the source", (_, { edits }) => {
    for (const edit of edits) {
      const source = readFileSync(new URL(`../../../src/${edit.file}`, import.meta.url), "utf8")
      expect(edited(edit, source)).not.toBe(source)
    }
  })
})

describe("servers that answer each other endlessly", () => {
  const after = (count: number, betweenMs: number): readonly string[] => {
    const { sent, wrong } = notificationCount()
    for (let at = 0; at < count; at += 1) sent(at * betweenMs)
    return wrong()
  }

  it("are reported, but many notifications in a long time are not", () => {
    expect(after(3000, 0.4)).toEqual(["FallsSilent: the servers have sent 2500 notifications in one second"])
    expect(after(3000, 1)).toEqual([])
  })
})

it("a run without an end names the fault that still waits", () => {
  const fault = (number: number, name: string, untilMs = Infinity) => ({ number, name, fromMs: 0, untilMs })
  const ended = fault(2, "stop one", 5)
  expect(endlessProblem([fault(1, "change to TLS"), ended, fault(3, "kill all")], 1200)).toBe(
    'EverybodyIsServed: "fault 1: change to TLS" or "fault 3: kill all" still waits for its servers after 1200 s',
  )
  expect(endlessProblem([ended], 1200)).toBe("EverybodyIsServed: a client still waits for its servers after 1200 s")
})
