/** `npm run campaign -- members`: ensembles pass while their members change, and the command keeps its options. */
import { afterAll, afterEach, describe, expect, it, vi } from "vitest"
import { endlessProblem, notificationCount } from "../../../../properties/worlds/server/checks/judging.ts"
import { campaigns } from "../../../../properties/commands/campaign/campaigns.ts"
import { textOf } from "../../../../properties/engine/violation.ts"
import { expectCorrect, player } from "./member-runs.ts"

describe("an ensemble with changing members", () => {
  afterAll(player.close)

  it("loses no transaction, and elects a leader after the faults", () => expectCorrect([1, 2, 3, 4, 5]))
})

describe("npm run campaign -- members", () => {
  afterEach(() => void vi.restoreAllMocks())

  it("accepts the options of earlier versions", async () => {
    const log = vi.spyOn(console, "log").mockReturnValue(undefined)
    expect(await campaigns["members"]!.run(["--storm", "--singly", "--replay", "1"])).toBe(0)
    expect(String(log.mock.calls.at(-1))).toMatch(/^no violation in .*run 1$/)
  })

  it("replays a run with the conditions of --with, as with those in its argument", async () => {
    const log = vi.spyOn(console, "log").mockReturnValue(undefined)
    for (const args of [["1:0", "--with", "tls"], ["1:0:tls"]]) await campaigns["members"]!.run(["--json", "--replay", ...args])
    const [byOption, byArgument] = log.mock.calls.map(([text]): unknown => JSON.parse(String(text)))
    expect(byOption).toMatchObject({ plan: { conditions: ["tls"] } })
    expect(byOption).toMatchObject({ fingerprint: (byArgument as { fingerprint: string }).fingerprint })
  })

  it.each([
    ["--replay", "1:0:tls", "--with", "none"],
    ["--mutant", "Nobody"],
    ["--runs", "0"],
    ["--steps", "1"],
  ])("refuses %s %s", async (...args) => {
    vi.spyOn(console, "error").mockReturnValue(undefined)
    expect(await campaigns["members"]!.run(args)).toBe(2)
  })
})

describe("servers that answer each other endlessly", () => {
  const after = (count: number, betweenMs: number): readonly string[] => {
    const { sent, wrong } = notificationCount()
    for (let at = 0; at < count; at += 1) sent(at * betweenMs)
    return wrong().map(textOf)
  }

  it("are reported, but many notifications in a long time are not", () => {
    expect(after(3000, 0.4)).toEqual(["FallsSilent: the servers have sent 2500 notifications in one second"])
    expect(after(3000, 1)).toEqual([])
  })
})

it("a run without an end names the fault that still waits", () => {
  const fault = (number: number, name: string, untilMs = Infinity) => ({ number, name, fromMs: 0, untilMs })
  const ended = fault(2, "stop one", 5)
  expect(textOf(endlessProblem([fault(1, "change to TLS"), ended, fault(3, "kill all")], 1200))).toBe(
    'EverybodyIsServed: "fault 1: change to TLS" or "fault 3: kill all" still waits for its servers after 1200 s',
  )
  expect(textOf(endlessProblem([ended], 1200))).toBe("EverybodyIsServed: a client still waits for its servers after 1200 s")
})
