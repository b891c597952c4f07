import * as Effect from "effect/Effect"
import { describe, expect, it } from "@effect/vitest"
import type { Progress } from "../../../packages/tla/report/run-result.ts"
import { embeddedEngine } from "../../../src/cli/engines/embedded.ts"
import type { Limits } from "../../../src/cli/engines/engine.ts"
import { runPlan } from "../../../src/cli/check-model/run.ts"
import { job, model } from "../outcomes.ts"

const engine = embeddedEngine(() => "again", new URL("../fixtures/evaluators/fixed-outcomes.ts", import.meta.url).href)

const run = (name: string, limits: Partial<Limits> = {}) =>
  Effect.gen(function* () {
    const reported: Progress[] = []
    const limited = { ...job(model({ spec: `${name}.tla` })), limits: { ...job().limits, ...limits } }
    const result = yield* engine.run(limited, (progress) => reported.push(progress))
    return { ...result, reported }
  })

describe("the embedded engine", () => {
  it.live("returns the counts, and reports its progress", () =>
    Effect.gen(function* () {
      expect(yield* run("Holds")).toEqual({
        verdict: "holds",
        property: null,
        detail: null,
        distinct: 171,
        generated: 561,
        diameter: 11,
        seconds: 0.25,
        warnings: ["unused"],
        trace: [],
        actions: [],
        reported: [{ generated: 9, distinct: 5, queue: 2, depth: 2 }],
      })
    }),
  )

  it.live.each([
    ["Invariant", "Small"],
    ["Property", "Grows"],
    ["Postcondition", "Covered"],
    ["Assumption", "Assumption"],
    ["Deadlock", "Deadlock"],
  ] as const)("names the violated property: %s", ([name, property]) =>
    Effect.gen(function* () {
      expect(yield* run(name)).toMatchObject({ verdict: "violated", property })
    }),
  )

  it.live("returns the length of a counterexample and the parameters of its actions", () =>
    Effect.gen(function* () {
      expect(yield* run("Invariant")).toMatchObject({
        diameter: 1,
        trace: [{ action: "Lead", parameters: [{ name: "s", value: "s1" }], state: [["x", "2"]] }],
      })
    }),
  )

  it.live("returns the endless repetition at the end of a counterexample", () =>
    Effect.gen(function* () {
      const { diameter, trace } = yield* run("Loop")
      expect(diameter).toBe(2)
      expect(trace.at(-1)).toEqual({ action: null, parameters: [], state: [], loop: "back to step 0" })
      expect((yield* run("Stuttering")).trace.at(-1)).toMatchObject({ loop: "stutters for ever" })
    }),
  )

  it.live.each(["Failed", "Throws"])("returns the message of an evaluation error: %s", (name) =>
    Effect.gen(function* () {
      const result = yield* run(name)
      expect(result).toMatchObject({ verdict: "error", detail: "Roles.tla:3:16: unknown operator Hed" })
    }),
  )

  it.live("reports a search that reached a limit as not finished", () =>
    Effect.gen(function* () {
      expect(yield* run("NotFinished")).toMatchObject({ verdict: "not finished", detail: "more than 10 states" })
    }),
  )

  it.live("reports a crashed thread as an error, with the last known counts", () =>
    Effect.gen(function* () {
      expect(yield* run("Dies")).toMatchObject({ verdict: "error", distinct: 5, diameter: 2 })
    }),
  )

  it.live("reports a thread out of memory as not finished", () =>
    Effect.gen(function* () {
      expect(yield* run("Hungry", { maxMemoryMiB: 64 })).toMatchObject({
        verdict: "not finished",
        detail: "out of memory; raise --max-memory",
        distinct: 5,
      })
    }),
  )

  it.live("checks the next model in the same thread, and in a new one after a thread has crashed", () =>
    Effect.gen(function* () {
      const limits = { maxMemoryMiB: 1000 }
      const count = Effect.map(run("Counts", limits), ({ warnings }) => warnings)
      expect(yield* count).toEqual(["model 1 of this thread"])
      expect(yield* count).toEqual(["model 2 of this thread"])
      yield* run("Dies", limits)
      expect(yield* count).toEqual(["model 1 of this thread"])
    }),
  )

  it.live("starts a new thread if the last model leaves much memory in use", () =>
    Effect.gen(function* () {
      const limits = { maxMemoryMiB: 8 }
      expect((yield* run("Counts", limits)).warnings).toEqual((yield* run("Counts", limits)).warnings)
    }),
  )

  it.live("ends a thread that exceeds the time limit", () =>
    Effect.gen(function* () {
      const endless = { ...job(model({ spec: "Endless.tla" })), limits: { ...job().limits, maxSeconds: 0.1 } }
      const plan = {
        jobs: [endless],
        engines: new Map([["embedded" as const, engine]]),
        workers: 1,
        order: [],
        stopsEarly: false,
        show: () => [],
      }
      const outcomes = yield* runPlan(plan, { write: () => {}, live: false, columns: 80 })
      expect(outcomes[0]?.result).toMatchObject({ verdict: "not finished", distinct: 5, diameter: 2 })
    }),
  )
})
