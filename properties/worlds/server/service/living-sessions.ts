/** The property `LivingSessionsStay`: no session ends while no server and no client has a fault. */
import type { Entry, History } from "../../../../src/audit/live/clients/history.ts"
import { type Violation, violation } from "../../../engine/violation.ts"
import { reach } from "../points.ts"

export type LivingSessions = {
  readonly faultsEnd: (nowMs: number) => void
  /** Sets the sessions that must not end until faults begin again. */
  readonly protect: (sessions: readonly string[]) => void
  readonly faultsBegin: () => void
  /** Checks the latest entry of a history. */
  readonly check: (history: History, entry: Entry, nowMs: number) => void
  readonly wrong: readonly Violation[]
}

/** For `staleMs` after the last fault, a server that has lost its leader or its quorum can still answer clients. */
export const livingSessions = (staleMs: number): LivingSessions => {
  const wrong: Violation[] = []
  let safe = new Set<string>()
  let staleUntilMs = 0
  let hasFaults = true
  return {
    faultsEnd: (nowMs) => {
      hasFaults = false
      staleUntilMs = nowMs + staleMs
    },
    protect: (sessions) => void (safe = new Set(sessions)),
    faultsBegin: () => {
      hasFaults = true
      safe = new Set()
    },
    check: ({ client, entries }, entry, nowMs) => {
      if (entry._tag !== "lost" && entry._tag !== "expired") return
      const { session = "", timeoutMs = 0 } = entries.findLast((one) => one._tag === "opened") ?? {}
      if (entry._tag === "lost") {
        // A stale server has not renewed its sessions, so they can end although their clients were never silent.
        if (nowMs < staleUntilMs && safe.delete(session)) reach("clients that lose a stale server after the faults")
      } else if ((entry.silentMs ?? 0) >= timeoutMs) {
        // A client that was silent during the faults can lose its session after them.
        if (!hasFaults) reach("sessions of silent clients that end after the faults")
      } else if (safe.has(session))
        wrong.push(violation("LivingSessionsStay", `the session of ${client} has ended without a fault`, { clients: [client] }))
    },
    wrong,
  }
}
