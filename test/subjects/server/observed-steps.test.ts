// The steps of Zab that follow from the inputs and outputs of a complete server are those that its state machine takes.
import { expect, it } from "vitest"
import { settingOf } from "../../../properties/subjects/server/bounds.ts"
import { tracesOf } from "../../../properties/subjects/server/campaign/traces.ts"
import { after } from "../../../properties/subjects/server/running.ts"
import { first, protocol, stageOf } from "../../../properties/subjects/server/world.ts"
import { zabEvent, zabStart } from "../../../src/trace/zab-steps.ts"
import type { Input, StepResult } from "../../../src/zab/state.ts"
import { rareSteps, seedWith, serverRun } from "./runs.ts"

/** Repeats a run, and returns the steps that the state machine of Zab reports, by server. */
const reportedIn = ({ constants, events }: Awaited<ReturnType<typeof serverRun>>): ReadonlyMap<number, readonly object[]> => {
  const steps = new Map<number, object[]>()
  const add = (self: number, event: object | undefined): void => {
    const own = steps.get(self) ?? []
    steps.set(self, own)
    if (event !== undefined) own.push({ n: own.length + 1, ...event })
  }
  const stage = stageOf(settingOf(constants), {
    ...protocol,
    around: (machine) => ({
      ...machine,
      start: (settings, recovered) => {
        const { self, ensemble } = settings.zab
        add(self, zabStart(self, ensemble, recovered))
        return machine.start(settings, recovered)
      },
    }),
    aroundZab: (zab) => (state, input) => {
      const result = zab(state, input)
      add(state.settings.self, zabEvent(state, input as Input, result as StepResult))
      return result
    },
  })
  let world = first(stage)
  for (const event of events) ({ world } = after(world, event))
  return steps
}

it("has the same events in the traces of random runs", async () => {
  const rare = await Promise.all(Object.values(rareSteps).map(seedWith))
  for (const seed of [...Array.from({ length: 60 }, (_, at) => at + 1), ...rare]) {
    const run = await serverRun(seed)
    // Inputs and outputs do not show the packets that a learner holds back.
    if (run.constants.apacheLeaders === true) continue
    const traces = tracesOf(first(stageOf(settingOf(run.constants), protocol)), run.events)
    const observed = traces.map(
      ({ server, trace }) => [server, Array.from(trace.events(), ({ text }) => JSON.parse(text) as object)] as const,
    )
    expect([seed, new Map(observed)]).toEqual([seed, reportedIn(run)])
  }
})
