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
import type { SessionTimeout } from "../../../wire/quorum-packet-data.ts"
import type { ServiceContext } from "../../service-context.ts"
import { type Confirmations, noConfirmations } from "./confirming.ts"
import { type Gate, gateOf } from "./gate.ts"
import { type Grants, noGrants } from "./granting.ts"
import { endProbes, type Lease, noLease } from "./probing.ts"

/** The functions of the surrounding server. */
export type LeaseDependencies = {
  /**
   * On a leader: begins to confirm that this server still leads. The answer is the service's
   * `leadConfirmed`.
   */
  readonly confirmLead: () => void
  /** On a leader: true if this server and the one that has sent a request are a quorum. */
  readonly isQuorumWith: (server: number) => boolean
  /** On a learner: reports active sessions without waiting for the leader's PING. */
  readonly report: (sessions: readonly SessionTimeout[]) => void
  /** On a leader: asks a learner for its active sessions. The answer is the service's `polled`. */
  readonly poll: (learner: number) => void
}

/** The state of the extension. */
export type Leases = {
  readonly context: Readonly<ServiceContext>
  readonly server: LeaseDependencies
  /** Gets the answer to each check. Only a leader with this extension answers "valid". */
  readonly checkAnswered: (isValid: boolean) => void
  readonly lease: Lease
  readonly gate: Gate
  grants: Grants
  confirmations: Confirmations
}

/** The state of a new process. */
export const leasesOf = (
  context: ServiceContext,
  server: LeaseDependencies,
  checkAnswered: Leases["checkAnswered"],
): Leases => {
  const lease = noLease(context.dependencies.wallClockMs())
  const gate = gateOf(context, lease)
  return { context, server, checkAnswered, lease, gate, grants: noGrants(), confirmations: noConfirmations() }
}

/** Forgets everything that belongs to the role. */
export const endLeaseRole = (leases: Leases): void => {
  leases.grants = noGrants()
  leases.confirmations = noConfirmations()
  endProbes(leases)
}
