/** `npm run explore -- service`: the client service, with leases, holds and early commits. */
import type { Exploration } from "../../engine/explorer/command.ts"
import { missedActions, missedProperties } from "../../engine/explorer/gaps.ts"
import { plant, runsFromSources } from "../../engine/mutants/loader.ts"
import { UsageError } from "../../engine/options.ts"
import { startThreads } from "../../engine/threads.ts"
import { leasesMutants } from "../../worlds/server/mutants/leases.ts"
import { serviceMutants } from "../../worlds/server/mutants/service.ts"
import { appliesTo, type BoundName, boundNames, bounds } from "../../worlds/service/bounds.ts"
import type { Path, reactionsOf } from "../../worlds/service/deviation.ts"
import type { Replayed } from "../../worlds/service/exploration.ts"
import { boundsOfMutants } from "../../worlds/service/mutants.ts"
import { runOf } from "../../worlds/service/picture.ts"

/** The mutants of the files that this exploration runs. */
const mutants = Object.fromEntries(
  Object.entries({ ...serviceMutants, ...leasesMutants }).filter(([, { edits }]) =>
    edits.every(({ file }) => /^(?:service|request|server\/extensions\/holds)\//.test(file)),
  ),
)

/** A mutant changes the modules of its thread, so another thread runs the correct service. */
const compare = async (path: Path) => {
  const worker = new URL("../../worlds/service/worker.ts", import.meta.url)
  const thread = startThreads<{ reactionsOf: typeof reactionsOf }>(worker, 1, undefined)
  const correct = await thread.call("reactionsOf", path).finally(thread.close)
  return (await import("../../worlds/service/deviation.ts")).deviationOf(path, correct)
}

let isLoaded = false

/** A mutant changes the sources while they are loaded, so no static import may lead from this file to the service. */
const load = async (mutant: string | undefined) => {
  if (mutant !== undefined) {
    if (!runsFromSources) throw new UsageError("--mutant needs the source files, so it only works with the npm script explore of a clone")
    if (isLoaded) throw new UsageError("--mutant needs a process that has not explored the service yet")
    plant(mutants[mutant]!.edits)
  }
  isLoaded = true
  return import("../../worlds/service/exploration.ts")
}

/** Repeats a path of the last search. */
let replayLast: (path: readonly number[]) => Replayed

export const serviceExploration: Exploration<BoundName, string> = {
  name: "service",
  section: "Failover",
  about: `Runs the client services of an ensemble, with leases, holds and early commits, through every order of the events of short
scenarios. Checks each step of a server against module FailOverTrace, and what clients observe against the formulas of Holding,
Leases, Confirmation and EarlyReads.`,
  aboutBounds: "their names describe the scenarios, and with `failover` a role also ends at any moment",
  bounds: boundNames,
  defaultBound: "holds",
  mutants: Object.keys(mutants),
  boundOf: (mutant) => boundsOfMutants.get(mutant) ?? "holds",
  properties: [
    "ServersKeepRunning",
    "FailOverTrace",
    "AnswersAreCommitted",
    "RepliesKeepOrder",
    "EventsShowLog",
    "WritesHappenOnce",
    "WritesKeepOrder",
    "NoLateWrite",
    "SyncIsLatest",
    "ReadPrecedesWrite",
    "BeliefIsTrue",
    "RefusalIsTrue",
    "ReadIsFresh",
    "ClientSeesNoPast",
    "NoticedClientIsAccepted",
    "HoldKeepsClient",
    "RequestsAreAnswered",
    "DeadSessionsEnd",
    "ClientsMoveInTime",
  ],
  gaps: ({ bound, properties }, actions) => [
    ...missedActions(actions, bounds[bound].actions),
    ...missedProperties(properties, (name) => appliesTo(bounds[bound], name)),
  ],
  explore: async ({ bound, more, mutant, properties }, limits, callbacks) => {
    if (more !== undefined)
      throw new UsageError(`--more: the bounds of the service are scripts without budgets; try --bound holds-failover`)
    const { explore, loadChecks, replay } = await load(mutant)
    const [{ scenarios }, checks] = [bounds[bound], await loadChecks(properties)]
    replayLast = (path) => replay(scenarios, checks, path)
    return explore(scenarios, checks, limits, callbacks)
  },
  replay: ({ bound }, path) => ({
    ...runOf(replayLast(path)),
    compare: () => compare({ bound, path }),
  }),
}
