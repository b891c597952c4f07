/**
 * The four guarantees of zoocheck, as properties for fast-check. Each one runs an ensemble of the state machines of src/protocol/server, which
 * real processes also run. fast-check draws the ensemble (one to seven servers, observers, weights, servers that behave as Apache's) and the
 * schedule (writes, crashes, power losses, pauses, one-way cuts, stops, handovers, lost files, restores, changes of members).
 *
 * `ensemble.run` judges each step by the TLA+ text of all invariants that the models list. A wrong decision rarely gets as far as two leaders, so the
 * supporting ones usually fail first, at the cause. test/guarantees.test.ts shows the same idea without this machinery.
 *
 * `npm test` runs the properties briefly, and one with a mutant. `npm run campaign -- invariants --seconds 600` runs them for longer.
 */
import * as fc from "fast-check"
import { Violated } from "./engine/falsify.ts"
import { type AnyScenario, type Ensemble, scenarios } from "./campaigns/invariants/ensemble.ts"
import { diskPlans, operationsOf, type Storage } from "./campaigns/invariants/storage.ts"

const inAllRuns = (drawn: fc.Arbitrary<AnyScenario>) => (ensemble: Ensemble) =>
  fc.asyncProperty(drawn, async (scenario) => void (await ensemble.run(scenario)))

/** One leader: no epoch is established twice, neither by two leaders nor by the same one. */
const oneLeaderPerEpoch = inAllRuns(scenarios.any)

/** Prefix agreement: the committed transactions of every server are the beginning of one common history. */
const prefixAgreement = inAllRuns(scenarios.any)

/**
 * Recovery: snapshot and log restore exactly the tree after a prefix of the history (spec/recovery/RecoveryProperties.tla).
 *
 * The real storage code repeats all that one server of the run has done with its disk: appends, flushes, epochs, truncations and received snapshots.
 * It also writes its own snapshots, and purges old files. Between any two changes of its files, the server is killed or loses power, and another one
 * recovers from the rest. A server could keep the guarantee by recovering nothing, so `Restartable` and `AckedIsDurable` must hold as well.
 */
const recoveryIsPrefix = (ensemble: Ensemble, storage: Storage) =>
  fc.asyncProperty(scenarios.intact, diskPlans, async (scenario, plan) => {
    const run = await ensemble.run(scenario)
    const operations = operationsOf(run, plan)
    const failure = await storage.crashEverywhere(operations, plan.seed)
    if (failure !== undefined) throw new Violated(failure.property, { ...run, plan }, run.events.length)
  })

/**
 * Progress: when the faults stop changing and a quorum can communicate, a leader is established and commits. When they end, all servers serve.
 *
 * These runs have a clock, so *eventually* is a time limit. `Progress` in worlds/timed/checks/failover.ts judges each moment at which the clock advances.
 */
const progress = inAllRuns(scenarios.timedWithReturns)

export const invariants = {
  OneLeaderPerEpoch: oneLeaderPerEpoch,
  PrefixAgreement: prefixAgreement,
  Progress: progress,
  RecoveryIsPrefix: recoveryIsPrefix,
}

export type InvariantName = keyof typeof invariants
