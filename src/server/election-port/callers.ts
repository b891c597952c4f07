/**
 * Reads the handshakes of incoming connections. Closes a connection if its handshake takes too long, or if too many handshakes are
 * incomplete. (Apache: QuorumCnxManager.Listener, receiveConnection.)
 */
import { type Handshake, takeHandshake } from "../../wire/handshake.ts"
import type { AcceptedLogins } from "../config/login-keys.ts"
import { accepted as isAccepted, type LoginAnswer, loginExchange } from "../peer-security/login.ts"
import type { Connection } from "./connection.ts"
import type { Settings } from "./election-port.ts"
import type { Rejection } from "./events.ts"

export type CallersOptions = {
  readonly settings: Settings
  /** Called when a handshake is complete. */
  readonly introduced: (connection: Connection, handshake: Handshake) => void
  /** Closes the connection and counts the reason. */
  readonly reject: (connection: Connection, reason: Rejection, detail: string) => void
}

/** Creates the function that handles new connections. */
export const callers = ({ settings, introduced, reject }: CallersOptions): ((connection: Connection) => void) => {
  const { clock, randomness } = settings.system
  /** The connections without a complete handshake, in order of arrival, with their timeouts. */
  const waiting = new Map<Connection, NodeJS.Timeout>()

  const stopWaiting = (connection: Connection): void => {
    clock.clearTimeout(waiting.get(connection))
    waiting.delete(connection)
  }

  const rejectWaiting = (connection: Connection, reason: Rejection, detail: string): void => {
    stopWaiting(connection)
    reject(connection, reason, detail)
  }

  const logins = settings.security?.logins ?? null

  /** Lets the caller log in after its handshake. If no login is required, a caller without one may also remain silent, or end the connection. */
  const acceptLogin = (connection: Connection, handshake: Handshake, accepted: AcceptedLogins): void => {
    const next = loginExchange(accepted, randomness)
    const admit = (): void => {
      stopWaiting(connection)
      introduced(connection, handshake)
    }
    let hasBegun = false
    const missing = (why: string): void => {
      if (accepted.isRequired || hasBegun) rejectWaiting(connection, "security", why)
      else admit()
    }
    const answer = ({ reply, outcome }: LoginAnswer): void => {
      if (reply !== undefined) connection.write(reply, () => undefined)
      if (outcome === isAccepted) admit()
      else if (outcome !== undefined) rejectWaiting(connection, "security", outcome)
    }
    clock.clearTimeout(waiting.get(connection))
    waiting.set(
      connection,
      clock.setTimeout(() => missing(`no SASL login within ${settings.handshakeTimeoutMs} ms`), settings.handshakeTimeoutMs),
    )
    connection.enter({
      take: (bytes) => {
        if (bytes.length === 0) return 0
        const { taken, later, ...now } = next(bytes)
        hasBegun ||= taken > 0
        answer(now)
        void later?.then((then) => (waiting.has(connection) ? answer(then) : undefined))
        return taken
      },
      closed: (_left, byPeer) => {
        if (byPeer) missing("the connection ended without a SASL login")
        else stopWaiting(connection)
      },
    })
  }

  return (connection) => {
    const [oldest] = waiting.keys()
    // Closes the oldest connection, which has had the most time. If the newest one were closed, silent connections could lock out all
    // servers.
    if (oldest !== undefined && waiting.size >= settings.handshakesMax) {
      rejectWaiting(oldest, "handshake-flood", `${settings.handshakesMax} newer connections have not completed their handshake either`)
    }
    const expire = (): void =>
      rejectWaiting(connection, "handshake-timeout", `no complete handshake within ${settings.handshakeTimeoutMs} ms`)
    waiting.set(connection, clock.setTimeout(expire, settings.handshakeTimeoutMs))
    connection.enter({
      take: (bytes) => {
        const taking = takeHandshake(bytes)
        if (taking._tag === "Incomplete") return 0
        if (taking._tag === "Refused") {
          rejectWaiting(connection, taking.reason, taking.detail)
          return 0
        }
        if (logins !== null) acceptLogin(connection, taking.value, logins)
        else {
          stopWaiting(connection)
          introduced(connection, taking.value)
        }
        return taking.taken
      },
      closed: (left, byPeer) => {
        stopWaiting(connection)
        if (!byPeer) return
        if (left === 0) reject(connection, "handshake-missing", "the connection ended without a byte")
        else reject(connection, "handshake-truncated", `the connection ended after ${left} bytes of its handshake`)
      },
    })
  }
}
