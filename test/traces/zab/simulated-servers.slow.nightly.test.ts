// Each server of a simulated ensemble records its own steps, as server processes do. The specification must allow these traces.
import { describe, expect, it } from "vitest"
import { checkEmbedded } from "../../../properties/worlds/traces/embedded.ts"
import { wrongStepIn } from "../../../properties/worlds/traces/zab/core.ts"
import { openServerTrace } from "../../../properties/worlds/traces/zab/server-trace.ts"
import { isNightly } from "../../deep.ts"
import { recordedIn, type Traces } from "../../properties/protocol/machine/recorded.ts"
import { seedsWithLosses, serverRun } from "../../properties/protocol/machine/runs.ts"
import { check, textOf } from "../traces.ts"

const expectAllowed = async (id: number, { zab }: Traces): Promise<void> => {
  const trace = openServerTrace("server.ndjson", new TextEncoder().encode(textOf(zab)))
  const outcome = await checkEmbedded(trace)
  const found = outcome._tag === "Allowed" ? outcome : { id, ...outcome, states: undefined }
  expect(found).toEqual({ _tag: "Allowed", events: zab.length - 1 })
  expect(wrongStepIn(trace.events())).toBeUndefined()
}

describe("the trace of one server", () => {
  it.each(Array.from({ length: isNightly ? 12 : 3 }, (_, index) => index + 1))("is allowed for all servers of run %i", async (seed) => {
    for (const [id, traces] of recordedIn(await serverRun(seed))) await expectAllowed(id, traces)
  })

  it("is allowed, also that of its elections, if servers lose their files", async () => {
    const actions = new Set<unknown>()
    // The specification of elections does not let a leader resign whose own weight is a quorum.
    for (const seed of seedsWithLosses(4, ({ weighting }) => weighting === "even"))
      for (const [id, traces] of recordedIn(await serverRun(seed))) {
        await expectAllowed(id, traces)
        const outcome = await check(textOf(traces.election))
        expect([seed, id, outcome._tag === "Allowed" || outcome.event.text]).toEqual([seed, id, true])
        for (const { action } of traces.zab) actions.add(action)
      }
    expect([...actions]).toEqual(expect.arrayContaining(["BeginRepair", "Return"]))
  })
})
