/**
 * The three promises of zoocheck, as properties for fast-check. Each one runs an ensemble of the state machines of src/protocol/machine,
 * which real processes also run. fast-check draws the ensemble (one to seven servers, observers, weights) and the schedule (writes, packets,
 * timeouts, flushes, crashes, power losses, partitions). The judge is the formula with the same name in spec/SyncProperties.tla or
 * spec/RecoveryProperties.tla, which packages/tla evaluates.
 *
 * `npm test` runs them briefly, also with mutants (test/properties/invariants.test.ts). `npm run campaign -- invariants --seconds 600` runs them for longer.
 */
import * as fc from "fast-check"
import { Violated } from "./campaign/falsify.ts"
import { type Ensemble, formulaIn, scenarios } from "./protocol/invariants/ensemble.ts"
import { diskPlans, operationsOf, type Storage } from "./protocol/invariants/storage.ts"

/** A formula of spec/SyncProperties.tla holds after every step of every run. */
const always = (name: string) => (ensemble: Ensemble) =>
  fc.asyncProperty(scenarios, async (scenario) => {
    const run = await ensemble.run(scenario)
    const holds = await formulaIn(run.first, name)
    const last = run.steps.findIndex(({ after }) => !holds(after))
    if (last >= 0) throw new Violated(name, { ...run, events: run.events.slice(0, last + 1) }, last + 1)
  })

/** One leader: no epoch is established twice, neither by two leaders nor by the same one. */
const oneLeaderPerEpoch = always("OneLeaderPerEpoch")

/** Prefix agreement: the committed transactions of every server are the beginning of one common history. */
const prefixAgreement = always("PrefixAgreement")

/**
 * Recovery: snapshot and log restore exactly the tree after a prefix of the history (spec/RecoveryProperties.tla).
 *
 * The real storage code repeats all that one server of the run has done with its disk: appends, flushes, epochs, truncations and received snapshots.
 * It also writes its own snapshots, and purges old files. Between any two changes of its files, the server is killed or loses power, and another one
 * recovers from the rest. A server could keep the promise by recovering nothing, so `Restartable` and `AckedIsDurable` must hold as well.
 */
const recoveryIsPrefix = (ensemble: Ensemble, storage: Storage) =>
  fc.asyncProperty(scenarios, diskPlans, async (scenario, plan) => {
    const run = await ensemble.run(scenario)
    const operations = operationsOf(run, plan)
    const failure = await storage.crashEverywhere(operations, plan.seed)
    if (failure !== undefined) throw new Violated(failure.property, { ...run, plan }, run.events.length)
  })

export const invariants = { OneLeaderPerEpoch: oneLeaderPerEpoch, PrefixAgreement: prefixAgreement, RecoveryIsPrefix: recoveryIsPrefix }

export type InvariantName = keyof typeof invariants
