/**
 * The four guarantees of zoocheck, as properties for fast-check. Each one runs an ensemble of the state machines of src/protocol/server, which
 * real processes also run. fast-check draws the ensemble (one to seven servers, observers, weights, servers that behave as Apache's) and the
 * schedule (writes, crashes, power losses, pauses, one-way cuts, stops, handovers, lost files, restores, changes of members).
 *
 * A wrong decision rarely gets as far as two leaders. So `ensemble.run` also judges each step by the specification's supporting invariants, and
 * by the conditions of its actions. These fail at the cause.
 *
 * `npm test` runs the properties briefly, and one with a mutant. `npm run campaign -- invariants --seconds 600` runs them for longer.
 */
import * as fc from "fast-check"
import { Violated } from "./engine/falsify.ts"
import { countJudged } from "./engine/exemptions.ts"
import { type AnyScenario, type Ensemble, type EnsembleRun, formulaIn, scenarios, violatedAt } from "./campaigns/invariants/ensemble.ts"
import { diskPlans, operationsOf, type Storage } from "./campaigns/invariants/storage.ts"

/**
 * Formulas of spec/zab/SyncProperties.tla hold after every step of every run, apart from exemptions.ts. packages/tla evaluates them. A run costs
 * more than its checks, so all guarantees of the ensemble judge it, unless `--property` names one.
 */
const judgedRun = async (ensemble: Ensemble, scenario: AnyScenario, formulas: readonly string[] = []): Promise<EnsembleRun> => {
  const run = await ensemble.run(scenario)
  for (const name of new Set([...formulas, ...ensemble.sharedFormulas])) {
    const holds = await formulaIn(run.first, name)
    const broken = run.steps.find(({ after }) => !holds(after))
    if (broken !== undefined) throw violatedAt(name, run, broken)
    countJudged(name, run.steps.length)
  }
  return run
}

const inAllRuns = (drawn: fc.Arbitrary<AnyScenario>, formulas: readonly string[]) => (ensemble: Ensemble) =>
  fc.asyncProperty(drawn, async (scenario) => void (await judgedRun(ensemble, scenario, formulas)))

const always = (name: string) => inAllRuns(scenarios.any, [name])

/** One leader: no epoch is established twice, neither by two leaders nor by the same one. */
const oneLeaderPerEpoch = always("OneLeaderPerEpoch")

/** Prefix agreement: the committed transactions of every server are the beginning of one common history. */
const prefixAgreement = always("PrefixAgreement")

/**
 * Recovery: snapshot and log restore exactly the tree after a prefix of the history (spec/recovery/RecoveryProperties.tla).
 *
 * The real storage code repeats all that one server of the run has done with its disk: appends, flushes, epochs, truncations and received snapshots.
 * It also writes its own snapshots, and purges old files. Between any two changes of its files, the server is killed or loses power, and another one
 * recovers from the rest. A server could keep the guarantee by recovering nothing, so `Restartable` and `AckedIsDurable` must hold as well.
 */
const recoveryIsPrefix = (ensemble: Ensemble, storage: Storage) =>
  fc.asyncProperty(scenarios.intact, diskPlans, async (scenario, plan) => {
    const run = await judgedRun(ensemble, scenario)
    const operations = operationsOf(run, plan)
    const failure = await storage.crashEverywhere(operations, plan.seed)
    if (failure !== undefined) throw new Violated(failure.property, { ...run, plan }, run.events.length)
  })

/**
 * Progress: when the faults stop changing and a quorum can communicate, a leader is established and commits. When they end, all servers serve.
 *
 * These runs have a clock, so *eventually* is a time limit. `Progress` in worlds/timed/checks/failover.ts judges each moment at which the clock advances.
 */
const progress = inAllRuns(scenarios.timedWithReturns, [])

export const invariants = {
  OneLeaderPerEpoch: oneLeaderPerEpoch,
  PrefixAgreement: prefixAgreement,
  Progress: progress,
  RecoveryIsPrefix: recoveryIsPrefix,
}

export type InvariantName = keyof typeof invariants
