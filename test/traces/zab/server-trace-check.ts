/** Checks the traces of simulated servers against the specification. */
import { expect } from "vitest"
import { checkEmbedded } from "../../../properties/traces/embedded.ts"
import { wrongStepIn } from "../../../properties/worlds/zab/checks/recorded-core.ts"
import { openServerTrace } from "../../../properties/traces/zab/server-trace.ts"
import { recordedIn, type Traces } from "../../properties/worlds/machine/recorded.ts"
import { serverRun } from "../../properties/worlds/machine/runs.ts"
import { textOf } from "../traces.ts"

export const expectAllowed = async (id: number, { zab }: Traces): Promise<void> => {
  const trace = openServerTrace("server.ndjson", new TextEncoder().encode(textOf(zab)))
  const outcome = await checkEmbedded(trace)
  const found = outcome._tag === "Allowed" ? outcome : { id, ...outcome, states: undefined }
  expect(found).toEqual({ _tag: "Allowed", events: zab.length - 1 })
  expect(wrongStepIn(trace.events())).toBeUndefined()
}

export const expectRunAllowed = async (seed: number): Promise<void> => {
  for (const [id, traces] of recordedIn(await serverRun(seed))) await expectAllowed(id, traces)
}
