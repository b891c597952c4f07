// The steps of Zab that follow from the inputs and outputs of a server state machine are those that its state machine takes.
import { expect, it } from "vitest"
import { settingOf } from "../../../../properties/worlds/machine/bounds.ts"
import { observedTracesOf } from "../../../../properties/campaigns/machine/observed-traces.ts"
import { first, protocol, stageOf } from "../../../../properties/worlds/machine/world.ts"
import { recordedIn } from "./recorded.ts"
import { rareSteps, seedWith, serverRun } from "./runs.ts"

/** Repeats a run, and returns the steps that the state machine of Zab reports, by server. */
const reportedIn = (run: Awaited<ReturnType<typeof serverRun>>): ReadonlyMap<number, readonly object[]> =>
  new Map(
    [...recordedIn(run)].map(([server, { zab }]) => [server, zab.filter(({ action }) => action !== undefined && action !== "Configure")]),
  )

it("has the same events in the traces of random runs", async () => {
  const rare = await Promise.all(Object.values(rareSteps).map(seedWith))
  for (const seed of [...Array.from({ length: 60 }, (_, at) => at + 1), ...rare]) {
    const run = await serverRun(seed)
    const { apacheLeaders = false, identities = false, losses, notices = 0 } = run.constants
    // The runs of other implementations have none of these.
    if (apacheLeaders || identities || losses !== undefined || notices !== 0) continue
    const traces = observedTracesOf(first(stageOf(settingOf(run.constants), protocol)), run.events)
    const observed = traces.map(({ server, zab }) => [server, zab.lines.slice(1)] as const)
    expect([seed, new Map(observed)]).toEqual([seed, reportedIn(run)])
  }
})
