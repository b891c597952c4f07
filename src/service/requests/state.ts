/** The state of the unanswered requests. The queue of each connection is its `pending`. */
import type { Sizes } from "../../base/sizes.ts"
import { dequeued } from "../admission.ts"
import type { Connection, Pending } from "../connection.ts"
import type { Connections } from "../connections.ts"
import type { ServiceDependencies, Settings } from "../dependencies.ts"
import type { Guard } from "../guard.ts"
import type { Ordering } from "../ordering/ordering.ts"
import type { Output } from "../output.ts"
import type { SessionRegistry } from "../registry/session-registry.ts"
import type { Role } from "../role.ts"
import type { Counters } from "../statistics/counters.ts"
import type { Statistics } from "../statistics/statistics.ts"
import type { Watching } from "../watches/watching.ts"
import type { CopyRequest } from "./request-copies.ts"

export type Requests = {
  readonly copyRequest: CopyRequest
  /** The number of unanswered requests, with the abandoned ones. */
  outstanding: number
  /**
   * Writes whose connection closed before their transactions were applied, by session, oldest
   * first. Without this record, the service could mistake such a transaction for the result of a
   * later write, if the session's next connection uses the same xid.
   */
  readonly abandoned: Map<bigint, Pending[]>
  /**
   * Syncs that were sent to the leader and are not answered yet, oldest first. Each function is
   * called with true when the leader has answered, and with false if the role ends before.
   */
  readonly syncs: ((isAnswered: boolean) => void)[]
  /** The unfinished request of this server itself. */
  ordered: { readonly cxid: number; readonly done: (outcome: OrderOutcome) => void } | undefined

  readonly settings: Settings
  readonly sizes: Sizes["service"]
  readonly dependencies: ServiceDependencies
  readonly role: Readonly<Role>
  readonly guard: Guard
  readonly counters: Counters
  readonly statistics: Readonly<Statistics>
  readonly output: Readonly<Output>
  readonly connections: Readonly<Connections>
  readonly registry: SessionRegistry
  readonly watching: Readonly<Watching>
  readonly ordering: Readonly<Ordering>
}

/**
 * The end of a request of the server itself. `decided`: its transaction is applied, which can be an
 * error. `unsupported`: the leader does not know such requests. `ended`: this server no longer has
 * the same role.
 */
export type OrderOutcome = "decided" | "unsupported" | "ended"

/** Ends the count of a request that is answered or dropped. */
export const removeOutstanding = (requests: Requests, { ticket, cost }: Pending, isAnswered = false): void => {
  requests.outstanding -= 1
  if (ticket !== undefined) dequeued(ticket, cost, isAnswered)
}

/**
 * Drops the requests of a closed connection. Its writes still count as unanswered until their
 * transactions are applied.
 */
export const abandon = (requests: Requests, { session, pending, pendingFrom }: Connection): void => {
  const left = pending.slice(pendingFrom)
  const writes = left.filter(({ awaits }) => awaits === "commit")
  if (writes.length > 0) requests.abandoned.set(session, [...(requests.abandoned.get(session) ?? []), ...writes])
  for (const one of left) if (one.awaits !== "commit") removeOutstanding(requests, one)
}

/**
 * Returns true if the transaction with this session and xid is the result of a write whose
 * connection has closed. In this case, also removes the write from `abandoned`.
 * (Apache: CommitProcessor, whose queues outlive connections.)
 */
export const isAbandoned = (requests: Requests, session: bigint, xid: number): boolean => {
  const writes = requests.abandoned.get(session)
  const oldest = writes?.[0]
  if (writes === undefined || oldest?.xid !== xid) return false
  writes.shift()
  if (writes.length === 0) requests.abandoned.delete(session)
  removeOutstanding(requests, oldest)
  return true
}

/**
 * Removes the record of an ended session's abandoned writes, and no longer counts them as
 * unanswered. The record is only needed while the session can have another connection.
 */
export const forgetAbandoned = (requests: Requests, session: bigint): void => {
  for (const write of requests.abandoned.get(session) ?? []) removeOutstanding(requests, write)
  requests.abandoned.delete(session)
}
