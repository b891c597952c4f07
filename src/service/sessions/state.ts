/** The state of sessions that begin, move or expire. The registry has those that exist. */
import type { Sizes } from "../../base/sizes.ts"
import type { Connection } from "../connection.ts"
import type { Connections } from "../connections.ts"
import type { ServiceDependencies, Settings } from "../dependencies.ts"
import type { Guard } from "../guard.ts"
import type { Ordering } from "../ordering/ordering.ts"
import type { Output } from "../output.ts"
import type { Passwords } from "../registry/password.ts"
import type { SessionRegistry } from "../registry/session-registry.ts"
import type { Role } from "../role.ts"
import type { Counters } from "../statistics/counters.ts"
import type { Throttle } from "../throttle.ts"
import type { Time } from "../time.ts"

export type Sessions = {
  readonly throttle: Throttle
  /**
   * Sessions that the leader has not confirmed yet, each with its newest connection. `unanswered`
   * is the number of REVALIDATE requests for the session that the leader has not answered.
   */
  readonly revalidating: Map<bigint, { readonly connection: Connection; readonly unanswered: number }>
  expiry: Expiry
  /** On a learner: the time of the leader's last PING, or of the role's beginning. */
  pingedAtMs: number
  readonly passwords: Passwords
  /** The last epoch in which this server has waited for its leader's decision about the session key. */
  keyAwaitedIn?: number
  /** Calls `done` when the tree has all earlier commits, or with false when the role ends. */
  readonly sync: (done: (isSynced: boolean) => void) => void

  readonly settings: Settings
  readonly sizes: Sizes["service"]
  readonly dependencies: ServiceDependencies
  readonly role: Readonly<Role>
  readonly time: Readonly<Time>
  readonly guard: Guard
  readonly counters: Counters
  readonly output: Readonly<Output>
  readonly connections: Readonly<Connections>
  readonly registry: SessionRegistry
  readonly ordering: Readonly<Ordering>
}

/** The state of one role. */
export type Expiry = {
  /** The time of the last tick. Sessions expire only up to it; see `startTicks` for the reason. */
  tickedAtMs: number
  /** The expired sessions whose end is not committed yet. */
  readonly ending: Set<bigint>
}

/** The state at the beginning of a role. */
export const noExpiry = (): Expiry => ({ tickedAtMs: Number.NEGATIVE_INFINITY, ending: new Set() })

/** Forgets the expiries and moves of a role that ends. */
export const endSessionRole = (sessions: Sessions): void => {
  sessions.expiry = noExpiry()
  sessions.revalidating.clear()
}
