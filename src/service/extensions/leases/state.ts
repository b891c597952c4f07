/** The state of the extension *leases*. */
import type * as Zxid from "../../../base/zxid.ts"
import type { SessionTimeout } from "../../../wire/quorum-packet-data.ts"
import type { Connection } from "../../connection.ts"
import type { Parts } from "../../parts.ts"
import type { Gate, GateParts } from "./gate.ts"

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
  readonly parts: GateParts & Pick<Parts, "dependencies" | "role" | "registry" | "ordering" | "sessions">
  readonly server: LeaseDependencies
  /** Gets the answer to each check. Only a leader with this extension answers "valid". */
  readonly checkAnswered: (isValid: boolean) => void
  /** On a leader: gets the duration of each of its own probes, which wait for no disk. */
  readonly quorumEchoed: (afterMs: number) => void
  readonly lease: Lease
  readonly gate: Gate
  grants: Grants
  confirmations: Confirmations
}

export type Report = readonly SessionTimeout[]

type Probe = {
  readonly sentAtMs: number
  /** The reports since the probe before. Only the answer shows that they have arrived. */
  readonly reports: readonly Report[]
  readonly checked: Connection | undefined
}

/** The lease outlasts a role, because a new leader begins all timeouts again. */
export type Lease = {
  /** A positive number that tells this process from earlier ones of the same server. */
  readonly process: number
  /** The time at which the newest answered probe was sent. */
  beganAtMs: number
  /** The time at which the last probe was sent. */
  probedAtMs: number
  /** No connection with a global session has a shorter timeout. */
  shortestTimeoutMs: number
  /** The unanswered probes of each kind, oldest first. */
  readonly probes: Probe[]
  readonly checks: Probe[]
  /** The reports that no unanswered probe follows, and that may not have arrived. */
  reports: Report[]
  /** True if the leader does not know `leaseSession`. It may still confirm its lead for a check. */
  needsChecks: boolean
  /** The time of the last sign that a leader works with this server. */
  contactAtMs: number
  /** The time until which heartbeats have shown no working leader; infinite while they do so. */
  cutOffUntilMs: number
}

/** The state of a process that has never had a lease. */
export const noLease = (wallClockMs: number): Lease => ({
  process: 1 + (Math.floor(wallClockMs) % 0x7fff_ffff),
  beganAtMs: Number.MIN_SAFE_INTEGER,
  probedAtMs: Number.MIN_SAFE_INTEGER,
  shortestTimeoutMs: Number.POSITIVE_INFINITY,
  probes: [],
  checks: [],
  reports: [],
  needsChecks: false,
  contactAtMs: 0,
  cutOffUntilMs: Number.NEGATIVE_INFINITY,
})

/** One process of a learner. The next process does not know which clients this one has answered. */
export type Holder = {
  readonly learner: number
  /** The number in its probes; undefined before the first one. */
  process: number | undefined
  /** The open sessions that it has created, resumed or reported, and their longest timeout. */
  readonly sessions: Set<bigint>
  longestTimeoutMs: number
  /** The arrival of its last probe. None of its leases has begun later. */
  grantedAtMs: number
  /** True if the learner's present connection is known to lead to this process. */
  isConnected: boolean
  /** The time of the unanswered poll. */
  polledAtMs: number | undefined
  /** The process has reported all clients that it has heard before this time. */
  reportedUntilMs: number
}

/** The state of one role as leader. */
export type Grants = {
  /** The last entry of a learner is its present process. */
  holders: Holder[]
  /** The checks that wait until the ends of all expired sessions are committed. */
  readonly checks: (() => void)[]
}

/** The state at the beginning of a role. */
export const noGrants = (): Grants => ({ holders: [], checks: [] })

/** The state of one role as leader. */
export type Confirmations = {
  /** The functions that wait for the open confirmation, and for the next one. */
  open: readonly (() => void)[] | undefined
  readonly next: (() => void)[]
  /** The calls of `whenCurrent` that wait, oldest first, each with the last proposal before it. */
  readonly answers: { readonly after: Zxid.Zxid; readonly done: () => void }[]
}

/** The state at the beginning of a role. */
export const noConfirmations = (): Confirmations => ({ open: undefined, next: [], answers: [] })
