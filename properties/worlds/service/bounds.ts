/** The bounds of the exploration of the service. Each is a list of scenarios, and contains all orders of their events. */
import { holds } from "./scenarios/holds.ts"
import { leases } from "./scenarios/leases.ts"
import { moves } from "./scenarios/moves.ts"
import { reads } from "./scenarios/reads.ts"
import { syncs } from "./scenarios/syncs.ts"
import { atOnce, elect, oneOf, prompt, rejoin, type Scenario } from "./script.ts"

/** `actions` are those that the bound exists for. */
export type Bound = { readonly scenarios: readonly Scenario[]; readonly actions: readonly string[]; readonly isQuick: boolean }

const quick = (scenarios: readonly Scenario[], ...actions: readonly string[]): Bound => ({ scenarios, actions, isQuick: true })

/** The links are prompt afterwards, or the probes of the new roles would multiply the orders. */
const failover = atOnce(oneOf(rejoin(2), atOnce(elect(2, 3), rejoin(1))), prompt("1>2", "2>1", "1>3", "3>1", "3>2"))

/** Adds the end of a role at any moment. It can cost a connection, and begins the timeouts again, so only safety is left. */
const withFailover = ({ scenarios, actions }: Bound): Bound => ({
  scenarios: scenarios.map((scenario) => ({
    ...scenario,
    scripts: [...scenario.scripts, [failover]],
    kept: [],
    sentAway: [],
    expired: [],
  })),
  actions: [...actions, "Elect"],
  isQuick: false,
})

const quickBounds = {
  reads: quick(reads, "DelayRead"),
  syncs: quick(syncs, "ConfirmLead"),
  leases: quick(leases, "ExtendLease", "WithholdOutput"),
  holds: quick(holds, "BeginHold", "EndHold"),
  moves: quick(moves, "RecordMove"),
}

export const bounds = {
  ...quickBounds,
  "reads-failover": withFailover(quickBounds.reads),
  "syncs-failover": withFailover(quickBounds.syncs),
  "leases-failover": withFailover(quickBounds.leases),
  "holds-failover": withFailover(quickBounds.holds),
  "moves-failover": withFailover(quickBounds.moves),
} as const satisfies Readonly<Record<string, Bound>>

/** These properties are about the connections that a scenario lists. */
const lists: Readonly<Record<string, "kept" | "sentAway" | "expired">> = {
  HoldKeepsClient: "kept",
  ClientsMoveInTime: "sentAway",
  DeadSessionsEnd: "expired",
}

export const appliesTo = ({ scenarios }: Bound, property: string): boolean => {
  const list = lists[property]
  return list === undefined || scenarios.some((scenario) => (scenario[list] ?? []).length > 0)
}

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
