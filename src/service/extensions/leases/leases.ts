/**
 * The extension *leases*. It concerns safety.
 *
 * Purpose: no client believes in a session that has expired, so a lock has one holder; and a sync
 * shows all writes that were answered before it.
 *
 * Apache instead: a server answers pings and reads until it notices that its role is over, and a
 * leader answers a sync without asking anybody.
 *
 * Modules: Leases and Confirmation.
 *
 *     probing.ts     each server renews its lease
 *     gate.ts        and withholds its output while the lease is too old
 *     granting.ts    a leader expires no session that a lease may cover
 *     confirming.ts  and asks a quorum whether it still leads
 */
import { gateOf } from "./gate.ts"
import { endProbes } from "./probing.ts"
import { type LeaseDependencies, type Leases, noConfirmations, noGrants, noLease } from "./state.ts"

/** The state of a new process. */
export const leasesOf = (
  parts: Leases["parts"],
  server: LeaseDependencies,
  listeners: Pick<Leases, "checkAnswered" | "quorumEchoed">,
): Leases => {
  const lease = noLease(parts.dependencies.wallClockMs())
  const gate = gateOf(parts, lease)
  return { parts, server, ...listeners, lease, gate, grants: noGrants(), confirmations: noConfirmations() }
}

/** Forgets everything that belongs to the role. */
export const endLeaseRole = (leases: Leases): void => {
  leases.grants = noGrants()
  leases.confirmations = noConfirmations()
  endProbes(leases)
}
