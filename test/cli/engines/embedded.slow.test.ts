import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import type { Progress, RunResult } from "../../../packages/tla/report/run-result.ts"
import { embeddedEngine } from "../../../src/cli/engines/embedded.ts"
import type { Limits } from "../../../src/cli/engines/engine.ts"
import { runPlan } from "../../../src/cli/check-model/run.ts"
import { job, model } from "../outcomes.ts"

const engine = embeddedEngine(() => "again", new URL("../fixtures/evaluators/fixed-outcomes.ts", import.meta.url).href)

const run = (name: string, limits: Partial<Limits> = {}): Promise<RunResult & { readonly reported: readonly Progress[] }> => {
  const reported: Progress[] = []
  const limited = { ...job(model({ spec: `${name}.tla` })), limits: { ...job().limits, ...limits } }
  return Effect.runPromise(
    Effect.map(
      engine.run(limited, (progress) => reported.push(progress)),
      (result) => ({ ...result, reported }),
    ),
  )
}

describe("the embedded engine", () => {
  it("returns the counts, and reports its progress", async () => {
    expect(await run("Holds")).toEqual({
      verdict: "holds",
      property: null,
      detail: null,
      distinct: 171,
      generated: 561,
      diameter: 11,
      seconds: 0.25,
      warnings: ["unused"],
      trace: [],
      reported: [{ generated: 9, distinct: 5, queue: 2, depth: 2 }],
    })
  })

  it.each([
    ["Invariant", "Small"],
    ["Property", "Grows"],
    ["Postcondition", "Covered"],
    ["Assumption", "Assumption"],
    ["Deadlock", "Deadlock"],
  ])("names the violated property: %s", async (name, property) => {
    expect(await run(name)).toMatchObject({ verdict: "violated", property })
  })

  it("returns the length of a counterexample and the parameters of its actions", async () => {
    expect(await run("Invariant")).toMatchObject({
      diameter: 1,
      trace: [{ action: "Lead", parameters: [{ name: "s", value: "s1" }], state: [["x", "2"]] }],
    })
  })

  it("returns the endless repetition at the end of a counterexample", async () => {
    const { diameter, trace } = await run("Loop")
    expect(diameter).toBe(2)
    expect(trace.at(-1)).toEqual({ action: null, parameters: [], state: [], loop: "back to step 0" })
    expect((await run("Stuttering")).trace.at(-1)).toMatchObject({ loop: "stutters for ever" })
  })

  it.each(["Failed", "Throws"])("returns the message of an evaluation error: %s", async (name) => {
    const result = await run(name)
    expect(result).toMatchObject({ verdict: "error", detail: "Roles.tla:3:16: unknown operator Hed" })
  })

  it("reports a search that reached a limit as not finished", async () => {
    expect(await run("NotFinished")).toMatchObject({ verdict: "not finished", detail: "more than 10 states" })
  })

  it("reports a crashed thread as an error, with the last known counts", async () => {
    expect(await run("Dies")).toMatchObject({ verdict: "error", distinct: 5, diameter: 2 })
  })

  it("reports a thread out of memory as not finished", async () => {
    expect(await run("Hungry", { maxMemoryMiB: 64 })).toMatchObject({
      verdict: "not finished",
      detail: "out of memory; raise --max-memory",
      distinct: 5,
    })
  })

  it("checks the next model in the same thread, and in a new one after a thread has crashed", async () => {
    const limits = { maxMemoryMiB: 1000 }
    const count = async (): Promise<readonly string[]> => (await run("Counts", limits)).warnings
    expect(await count()).toEqual(["model 1 of this thread"])
    expect(await count()).toEqual(["model 2 of this thread"])
    await run("Dies", limits)
    expect(await count()).toEqual(["model 1 of this thread"])
  })

  it("starts a new thread if the last model leaves much memory in use", async () => {
    const limits = { maxMemoryMiB: 8 }
    expect((await run("Counts", limits)).warnings).toEqual((await run("Counts", limits)).warnings)
  })

  it("ends a thread that exceeds the time limit", async () => {
    const endless = { ...job(model({ spec: "Endless.tla" })), limits: { ...job().limits, maxSeconds: 0.1 } }
    const plan = {
      jobs: [endless],
      engines: new Map([["embedded" as const, engine]]),
      workers: 1,
      order: [],
      stopsEarly: false,
      show: () => [],
    }
    const outcomes = await Effect.runPromise(runPlan(plan, { write: () => {}, live: false, columns: 80 }))
    expect(outcomes[0]?.result).toMatchObject({ verdict: "not finished", distinct: 5, diameter: 2 })
  })
})
