/** The bounds of the exploration of the service. Each is a list of scenarios, and contains all orders of their events. */
import { holds } from "./scenarios/holds.ts"
import { leases } from "./scenarios/leases.ts"
import { moves } from "./scenarios/moves.ts"
import { reads } from "./scenarios/reads.ts"
import { syncs } from "./scenarios/syncs.ts"
import { atOnce, elect, oneOf, prompt, rejoin, type Scenario } from "./script.ts"

export type Bound = { readonly scenarios: readonly Scenario[]; readonly isQuick: boolean }

const quick = (scenarios: readonly Scenario[]): Bound => ({ scenarios, isQuick: true })

/** The links are prompt afterwards, or the probes of the new roles would multiply the orders. */
const failover = atOnce(oneOf(rejoin(2), atOnce(elect(2, 3), rejoin(1))), prompt("1>2", "2>1", "1>3", "3>1", "3>2"))

/** Adds the end of a role at any moment. It can cost a connection, and begins the timeouts again, so only safety is left. */
const withFailover = (scenarios: readonly Scenario[]): Bound => ({
  scenarios: scenarios.map((scenario) => ({
    ...scenario,
    scripts: [...scenario.scripts, [failover]],
    kept: [],
    sentAway: [],
    expired: [],
  })),
  isQuick: false,
})

export const bounds = {
  reads: quick(reads),
  syncs: quick(syncs),
  leases: quick(leases),
  holds: quick(holds),
  moves: quick(moves),
  "reads-failover": withFailover(reads),
  "syncs-failover": withFailover(syncs),
  "leases-failover": withFailover(leases),
  "holds-failover": withFailover(holds),
  "moves-failover": withFailover(moves),
} as const satisfies Readonly<Record<string, Bound>>

export type BoundName = keyof typeof bounds

export const boundNames = Object.keys(bounds) as readonly BoundName[]

/** The counted actions that the quick bounds must take together. Each of them needs a decision of the real service. */
export const requiredActions: readonly string[] = [
  "SendNotice",
  "CommitEarly",
  "DelayRead",
  "StopWaiting",
  "AnswerDue",
  "DelayConnection",
  "ConfirmLead",
  "ExtendLease",
  "WithholdOutput",
  "SendPoll",
  "ProposeEnd",
  "BeginHold",
  "WithholdInHold",
  "AwaitBarrier",
  "RepeatWrite",
  "EndHold",
  "GiveUpHold",
  "RecordMove",
]
