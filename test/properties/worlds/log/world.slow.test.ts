// The simulated disk, network and clock keep the rules of docs/replicated-logs.md, and each guarantee can fail.
import { readFileSync } from "node:fs"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { played, shorten } from "../../../../properties/engine/shrinking.ts"
import { playRun } from "../../../../properties/engine/walk/play.ts"
import { eventsOf } from "../../../../properties/engine/walk/scenarios.ts"
import { runFaultFreePhase } from "../../../../properties/engine/walk/walk.ts"
import { judges } from "../../../../properties/worlds/log/guarantees.ts"
import { logScenarios } from "../../../../properties/campaigns/log/scenarios.ts"
import { take } from "../../../../properties/worlds/log/step.ts"
import { logWalk } from "../../../../properties/campaigns/log/walk.ts"
import type { Event, World } from "../../../../properties/worlds/log/world.ts"
import { Random } from "../../../../src/base/random.ts"
import { moduleFile } from "../../../../src/cli/spec/files.ts"
import type { LogOutput } from "../../../../src/protocol/log-part.ts"
import { after, append, constants, filesOf, type Input, inputsOf, onPropose, propose, reboot, slowly, worldOf } from "./scripted.ts"

const flush: Event = { _tag: "Flush", server: 1 }

describe("the disk", () => {
  it("keeps any first changes of each file at a power loss", () => {
    const written = after(worldOf(onPropose(append("a", "1"), append("a", "2"), append("b", "3"))), propose(1))
    const images = Array.from({ length: 60 }, (_, seed) => Object.values(filesOf(after(written, reboot(seed)))).join(""))
    expect(new Set(images)).toEqual(new Set(["", "1", "12", "3", "13", "123"]))
  })

  it("flushes only earlier changes of the named file", () => {
    const first = worldOf(onPropose(append("a", "1"), append("b", "2"), { _tag: "Flush", file: "a" }, { _tag: "Delete", file: "a" }))
    expect(filesOf(after(first, propose(1), reboot()))).toEqual({ a: "1" })
  })

  it("holds outputs and inputs back during Sync", () => {
    const first = worldOf(onPropose({ _tag: "Flush" }, { _tag: "Sync" }, { _tag: "Deliver", value: 1 }))
    const blocked = after(first, slowly(propose(1)), slowly(flush))
    expect([inputsOf(blocked, 1).length, take(blocked, propose(1)), after(blocked, reboot()).committed]).toEqual([1, undefined, []])
    const done = after(blocked, flush)
    expect([done.committed, inputsOf(done, 1).map(({ _tag }) => _tag)]).toEqual([[1], ["Propose", "Flushed"]])
  })
})

it("shrinking replaces slow flushes that a violation does not need", async () => {
  const first = worldOf(onPropose({ _tag: "Sync" }, { _tag: "Sync" }, { _tag: "Lead", epoch: 1 }))
  const attempt = (events: readonly Event[]) => {
    const run = played(take, first, events)
    return run.world.leaders.length > 0 ? run.events : undefined
  }
  const extent = { kindOf: logWalk.kindOf, simplified: logWalk.simplified }
  expect(await shorten([slowly(propose(1)), slowly(flush), flush], attempt, extent)).toEqual([propose(1)])
})

it("a run ends where a server fails, and shrinks to the cause", async () => {
  const first = worldOf((input, earlier) =>
    [...earlier, input].filter(({ _tag }) => _tag === "Propose").length === 3 ? [{ _tag: "Fail", why: "full" }] : [],
  )
  const options = { mutant: undefined, only: undefined, validate: 0, servers: 3, progressMs: 30_000 }
  const finding = await playRun({ ...logWalk, beginning: () => first }, options, 1, logWalk.counters.empty())
  expect([finding?.property, finding?.events.map(({ _tag }) => _tag)]).toEqual(["Progress", ["Propose", "Propose", "Propose"]])
})

describe("the network", () => {
  /** Each message has its number within the connection, as the sender counts. Returns true if a receiver counts differently. */
  const hasGap = (needsOrderedLinks: boolean): boolean => {
    const since = (inputs: readonly Input[], other: number) =>
      inputs.slice(1 + inputs.findLastIndex((one) => one._tag === "Disconnected" && one.from === other))
    let isFound = false
    const step = (input: Input, earlier: readonly Input[]): readonly LogOutput[] => {
      if (input._tag === "Received")
        isFound ||= Number(input.message) !== since(earlier, input.from).filter((one) => "from" in one && one.from === input.from).length
      if (input._tag !== "Propose") return []
      return [1, 2, 3].map((to) => ({
        _tag: "Send",
        to,
        message: String(since(earlier, to).filter(({ _tag }) => _tag === "Propose").length),
      }))
    }
    for (const { phases } of fc.sample(logScenarios(3, 1, 1), { seed: 1, numRuns: 40, unbiased: true })) {
      let world = worldOf(step, undefined, { needsOrderedLinks })
      for (const part of phases.flat()) for (const event of eventsOf(part, () => world, constants)) world = take(world, event) ?? world
    }
    return isFound
  }

  it("keeps a server's messages to itself in order, until it loses power", () => {
    const sent = after(worldOf(onPropose({ _tag: "Send", to: 1, message: "a" }, { _tag: "Send", to: 1, message: "b" })), propose(1))
    expect(after(sent, { _tag: "Receive", server: 1, from: 1, text: "b", newer: 0 }).packets).toMatchObject([{ message: "b" }])
    expect(after(sent, reboot()).packets).toEqual([])
  })

  it("loses or reorders messages within a connection only without needsOrderedLinks", () => {
    expect([hasGap(true), hasGap(false)]).toEqual([false, true])
  })
})

describe("the clock", () => {
  it("passes idle ticks in one event", () => {
    const tick: LogOutput = { _tag: "SetTimer", timer: "tick", afterMs: 10 }
    const first = worldOf(
      ({ nowMs }) => (nowMs < 30 ? [tick] : [tick, append("a", "")]),
      () => [tick],
    )
    expect(inputsOf(after(first, { _tag: "Timeout", server: 1 }), 1).map(({ nowMs }) => nowMs)).toEqual([10, 20, 30])
  })
})

describe("the guarantees", () => {
  const leading = worldOf(onPropose({ _tag: "Lead", epoch: 7 }))
  const delivering = (...more: readonly LogOutput[]) =>
    worldOf((input) => ("value" in input ? [{ _tag: "Deliver", value: input.value }, ...more] : []))
  const recovering = (output: LogOutput) =>
    worldOf(onPropose(append("a", ""), { _tag: "Sync" }, { _tag: "Deliver", value: 1 }), ({ files }) => ("a" in files ? [output] : []))
  const settle = (first: World) => runFaultFreePhase(logWalk, first, new Random(1), (world, event) => logWalk.step(world, event).world)

  it.each([
    ["two leaders", "OneLeaderPerEpoch", leading, [propose(1), propose(2)]],
    ["a leader that resumes its epoch", undefined, leading, [propose(1), reboot(), propose(1)]],
    ["a lost value", "PrefixAgreement", delivering(), [propose(1), reboot(), propose(1)]],
    ["a wrong value before a snapshot", "PrefixAgreement", delivering({ _tag: "Restore", values: [] }), [propose(1), propose(2)]],
    ["a recovery with a gap", "RecoveryIsPrefix", recovering({ _tag: "Restore", values: [2] }), [propose(1), propose(2), reboot()]],
    ["a recovery of more values", undefined, recovering({ _tag: "Restore", values: [1, 2] }), [propose(1), propose(2), reboot()]],
    ["a refused start", "RecoveryIsPrefix", recovering({ _tag: "Fail", why: "" }), [propose(1), reboot()]],
  ])("judge %s: %s", async (_, expected, first, events) => {
    expect((await judges(first, undefined))()(after(first, ...events))).toBe(expected)
  })

  it("demand both a leader and new values for Progress", () => {
    const worlds = [leading, delivering(), delivering({ _tag: "Lead", epoch: 1 })]
    expect(worlds.map((world) => settle(world).violated)).toEqual([["Progress"], ["Progress"], []])
  })

  it("give no verdict for invented values, or for a failure without files", () => {
    expect(() => after(worldOf(onPropose({ _tag: "Deliver", value: 0 })), propose(1))).toThrow("delivers 0, which nobody has proposed")
    expect(() => worldOf(onPropose(), () => [{ _tag: "Fail", why: "no id" }])).toThrow("fails at its first start, without files: no id")
  })

  it("give no verdict if timers keep the time from passing", () => {
    const again = (): readonly LogOutput[] => [{ _tag: "SetTimer", timer: "now", afterMs: 0 }]
    expect(() => settle(worldOf(again, again))).toThrow("the timer now ends again and again")
  })

  it.each(["OneLeaderPerEpoch", "PrefixAgreement"])("have the formula %s of Zab", (name) => {
    const formula = new RegExp(`^${name} ==\\s+.*`, "m").exec(readFileSync(moduleFile("SyncProperties"), "utf8"))![0]
    expect(readFileSync(moduleFile("LogOutcomes"), "utf8")).toContain(formula)
  })
})
