// Each stage of Progress fails for the fault that it is about, and passes without it.
import { describe, expect, it } from "vitest"
import { repetitions } from "../../../../properties/campaigns/log/report.ts"
import { story } from "../../../../properties/campaigns/log/story.ts"
import { logWalk } from "../../../../properties/campaigns/log/walk.ts"
import { checkedPart, type RawPart } from "../../../../properties/engine/subject/checked-part.ts"
import { declaredIn } from "../../../../properties/engine/subject/declared.ts"
import { shortenedCrash } from "../../../../properties/engine/walk/crash.ts"
import { runFaultFreePhase, type Step } from "../../../../properties/engine/walk/walk.ts"
import { firstWorld, take } from "../../../../properties/worlds/log/step.ts"
import type { Event, World } from "../../../../properties/worlds/log/world.ts"
import { Random } from "../../../../src/base/random.ts"
import { weights } from "../../../../src/cli/report/story.ts"
import type { LogInput, LogOutput } from "../../../../src/protocol/log-part.ts"

type Fault = "no repetition" | "endless refusals" | "needs server 2" | "crash" | "ignored request" | "alone"

/** Server 1 always leads, and sends all its values with each proposal and each tick. */
const worldOf = (fault?: Fault): World => {
  const tick: LogOutput = { _tag: "SetTimer", timer: "tick", afterMs: fault === "ignored request" ? 200 : 500 }
  const copy = (values: readonly number[], to: number): LogOutput => ({ _tag: "Send", to, message: JSON.stringify(values), text: "Copy" })
  const lead = (values: readonly number[], input: LogInput) => {
    if (input._tag === "TimerEnded")
      return { state: values, outputs: [tick, ...(fault === "no repetition" ? [] : [copy(values, 2), copy(values, 3)])] }
    if (input._tag === "Received") return { state: values, outputs: [copy(values, input.from)] }
    if (input._tag !== "Propose") return { state: values, outputs: [] }
    if (fault === "crash" && values.length === 2) throw new Error("the log is full")
    const state = [...values, input.value]
    if (fault === "alone")
      return {
        state,
        outputs: [
          { _tag: "Voters", voters: [1] },
          { _tag: "Deliver", value: input.value },
        ],
      }
    const copies = fault === "needs server 2" ? [copy(state, 2)] : [copy(state, 2), copy(state, 3)]
    const request: readonly LogOutput[] = fault === "ignored request" ? [{ _tag: "Send", to: 3, message: "Vote" }] : []
    return { state, outputs: [{ _tag: "Deliver", value: input.value }, ...copies, ...request] }
  }
  const follow = (self: number, input: LogInput): readonly LogOutput[] => {
    if (input._tag !== "Received" || fault === "alone" || (fault === "ignored request" && self === 3)) return []
    if (fault === "endless refusals" && self === 3) return [{ _tag: "Send", to: 1, message: "Refused" }]
    const restore: LogOutput = { _tag: "Restore", values: JSON.parse(input.message) as number[] }
    if (fault !== "needs server 2") return [restore]
    return self === 2 ? [restore, copy(restore.values, 3)] : input.from === 2 ? [restore] : []
  }
  const raw: RawPart = {
    start: ({ self }) => ({ state: [], outputs: self === 1 ? [{ _tag: "Lead", epoch: 1 }, tick] : [] }),
    step: ({ self }, state, input) =>
      self === 1 ? lead(state as number[], input as LogInput) : { state, outputs: follow(self, input as LogInput) },
  }
  const part = checkedPart("subject", "log", raw, declaredIn({}, expect.unreachable))
  return firstWorld("subject", part, { servers: 3, variant: 0, progressMs: 10_000 })
}

const settled = (fault: Fault | undefined, events: readonly Event[]) => {
  const steps: Step<World, Event>[] = []
  const first = events.reduce((world, event) => take(world, event)!, worldOf(fault))
  const { violated } = runFaultFreePhase(logWalk, first, new Random(1), (before, event) => {
    const { world: after, action } = logWalk.step(before, event)
    steps.push({ before, event, action, after })
    return after
  })
  return { violated, steps }
}

describe("Progress", () => {
  it("is violated by a leader that reports fewer voters without a command", () => {
    expect(settled("alone", []).violated).toEqual(["Progress"])
  })

  it.each<[Fault, readonly Event[]]>([
    ["no repetition", [{ _tag: "PowerLoss", server: 3, seed: 0 }]],
    ["needs server 2", [{ _tag: "Cut", server: 1, from: 2 }]],
  ])("is violated by the fault: %s", (fault, events) => {
    expect([settled(fault, events), settled(fault, []), settled(undefined, events)].map(({ violated }) => violated)).toEqual([
      ["Progress"],
      [],
      [],
    ])
  })

  it("is violated by an ignored request, which the diagram does not fold although it is rare", () => {
    const { violated, steps } = settled("ignored request", [])
    const { rows } = story(steps[0]!.before, steps)
    expect([violated, rows.some(({ weight }) => weight === 0)]).toEqual([["Progress"], true])
    expect(rows.findLast(({ text }) => text === "gets Vote")?.weight).toBe(weights.decisive)
  })

  it("is violated by endless messages, which the report shows", () => {
    const { violated, steps } = settled("endless refusals", [])
    expect(violated).toEqual(["Progress"])
    expect(repetitions(steps, 0)).toContainEqual(expect.stringMatching(/^ *\d+× +Receive +3 from 1: Copy +⇒ sends Refused to 1$/))
  })
})

it("a run that ends with a crash is shortened", async () => {
  const events = [1, 2, 3].flatMap((): readonly Event[] => [
    { _tag: "Timeout", server: 1 },
    { _tag: "Propose", server: 1 },
  ])
  const error = await shortenedCrash(logWalk, worldOf("crash"), events, undefined)
  expect(error?.message).toMatch(/the log is full[^]*shortened from 6 steps to 3; the steps before this call:\n1 +Propose.*\n2 +Propose.*$/)
})
