/** The state of the session that the application sees. */
import type { Identity } from "./identity.ts"
import { type Liveness, never } from "./liveness.ts"
import type { SessionDependencies, SessionState } from "./session-types.ts"

export type ReportedState = {
  readonly current: () => SessionState
  /** Notifies the application if the state changes. Its listener can call the session. */
  readonly set: (next: SessionState) => void
  /** Reports that a server has accepted the session. */
  readonly connected: () => void
  /** Reports a lost connection. The state "doubtful" stays. */
  readonly disconnected: () => void
  /** The time at which the state becomes "doubtful". */
  readonly doubtfulAtMs: () => number
  /** Changes the state to "doubtful" if the session may have expired. */
  readonly checkClock: () => void
  /** Ends the state "doubtful" after a reply which shows that the session has not expired. */
  readonly confirmAlive: () => void
}

/** Creates the state "connecting". */
export const reportedStateOf = (identity: Identity, liveness: Liveness, dependencies: SessionDependencies): ReportedState => {
  let state: SessionState = "connecting"
  const set = (next: SessionState): void => {
    if (state === next) return
    state = next
    dependencies.changed(next)
  }
  const connected = (): void => set(identity.isReadOnly() ? "read-only" : "connected")

  return {
    current: () => state,
    set,
    connected,
    disconnected: () => {
      if (state !== "doubtful") set("connecting")
    },
    doubtfulAtMs: () => (state === "doubtful" ? never : liveness.aliveUntilMs()),
    checkClock: () => {
      if (dependencies.elapsedMs() >= liveness.aliveUntilMs()) set("doubtful")
    },
    confirmAlive: () => {
      if (state === "doubtful" && dependencies.elapsedMs() < liveness.aliveUntilMs()) connected()
    },
  }
}
