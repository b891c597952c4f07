/** The log lines for expired sessions, refused requests and closed connections. Clients cause them, so their rate is limited. */
import type { Clock } from "../../platform/clock.ts"
import type { Log, LogLevel } from "./log.ts"

export type ClientLog = {
  readonly expired: (session: bigint, timeoutMs: number) => void
  readonly refused: (why: string) => void
  /** `address` and `why` may be empty, and `session` is 0 if it is unknown. */
  readonly closed: (address: string, reason: string, why: string, session: bigint) => void
}

/** Each kind of event gets `burst` lines at once, and then one in each interval. */
type Rate = { readonly burst: number; readonly intervalMs: number }

const usualRate: Rate = { burst: 10, intervalMs: 10_000 }

/** Operators search the log for the id of a session, and for the address of a client with a trusted certificate. */
const highRate: Rate = { burst: 200, intervalMs: 200 }

/** The client itself has ended the connection. */
const byClient: ReadonlySet<string> = new Set(["client_closed_session", "client_left", "left_without_session"])

/** Reasons that also occur on healthy servers, or that another warning explains. */
const harmless: ReadonlySet<string> = new Set([
  "not_serving",
  "server_stops_serving",
  "leader_silent",
  "session_expired",
  "session_moved",
  "client_reconnect",
  "client_zxid_ahead",
  "not_read_only_client",
  "global_session_in_read_only_mode",
])

/** The log has one name for these reasons, for which operators search. */
const ofAuthentication: ReadonlySet<string> = new Set(["auth_failed", "login_interrupted"])

/** Above this number of kinds, different details count as one, because clients can choose some of their words. */
const kindsMax = 100

const idText = (session: bigint): string => `0x${BigInt.asUintN(64, session).toString(16)}`

/** Creates the functions. A line tells the number of similar ones that were left out before it. */
export const clientLogOf = (log: Log, { lastReading }: Pick<Clock, "lastReading">): ClientLog => {
  const kinds = new Map<string, { dueAtMs: number; omitted: number }>()
  const write = (level: LogLevel, reason: string, detail: string, { burst, intervalMs }: Rate, text: string): void => {
    const exact = `${reason} ${detail.slice(0, 60).replaceAll(/\d\w*/g, "").slice(0, 30)}`
    const name = kinds.has(exact) || kinds.size < kindsMax ? exact : reason
    const nowMs = lastReading()
    const kind = kinds.get(name) ?? { dueAtMs: nowMs, omitted: 0 }
    kinds.set(name, kind)
    if (kind.dueAtMs - nowMs > (burst - 1) * intervalMs) return void (kind.omitted += 1)
    log(level, kind.omitted === 0 ? text : `${text}; similar lines that were left out: ${kind.omitted}`, "Clients")
    kind.dueAtMs = Math.max(kind.dueAtMs, nowMs) + intervalMs
    kind.omitted = 0
  }
  return {
    expired: (session, timeoutMs) =>
      write("INFO", "expired", "", highRate, `Expiring session ${idText(session)}, because its client was silent for ${timeoutMs} ms`),
    refused: (why) => write("WARN", "refused", why, { ...usualRate, burst: 1 }, `refused a request: ${why}`),
    closed: (address, reason, why, session) => {
      if (byClient.has(reason)) return
      // A client that disconnects during the TLS handshake has no address any more.
      const caller = address === "" ? "an unknown address" : address
      const cause = `${ofAuthentication.has(reason) ? "authentication" : reason}${why === "" ? "" : `: ${why}`}`
      const text = `client port: closed a connection from ${caller}: ${cause}${session === 0n ? "" : ` (session ${idText(session)})`}`
      write(harmless.has(reason) ? "INFO" : "WARN", reason, why, reason === "certificate_name" ? highRate : usualRate, text)
    },
  }
}
