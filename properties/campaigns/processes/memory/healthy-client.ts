/**
 * A client that keeps sending and reading, with the pings and timeouts of Apache's Java client. It keeps no answers and no watches, so one
 * process can run thousands.
 */
import { connect, type Socket } from "node:net"
import { setTimeout as pause } from "node:timers/promises"
import { connect as connectSecurely, type SecureContext } from "node:tls"
import { eventXid, handshakeFrame, pingXid, requestFrame } from "../../../../src/testing/frames.ts"
import { loopback } from "../../../../src/testing/ports.ts"
import { beginSession, type Session } from "../tools/connection.ts"
import type { Zxid } from "../../../../src/base/zxid.ts"
import type { ConnectRequest } from "../../../../src/request/connect.ts"
import { errorCode } from "../../../../src/request/error-code.ts"

export type Answer = {
  readonly code: number
  readonly zxid: Zxid
  /** The first integer of the body: the length of a value, the number of children, or the type of a multi's first result. */
  readonly first: number | undefined
}

export type HealthyClient = {
  /** Opens the session, or moves it to this port. */
  readonly connect: (port: number) => Promise<void>
  readonly call: (frame: Uint8Array) => Promise<Answer>
  /** Sends a request in even pieces, as over a slow link. No other call may begin meanwhile. */
  readonly callSlowly: (frame: Uint8Array, durationMs: number) => Promise<Answer>
  readonly nextEvent: () => Promise<void>
  /** Closes the connection, but not the session. */
  readonly disconnect: () => void
}

export type ClientOptions = {
  readonly timeoutMs?: number | undefined
  readonly secureContext?: SecureContext | undefined
  /** Gets the reason why the client has lost its connection. Its promises then never settle. */
  readonly onLoss: (reason: string) => void
}

export const ping = requestFrame(pingXid, { _tag: "ping" })
const pieceMs = 200

/** The name of an error code, as ZooKeeper's tools print it. */
export const errorName = (code: number): string =>
  Object.entries(errorCode)
    .find(([, known]) => known === code)?.[0]
    .toUpperCase() ?? `error ${code}`

export const healthyClient = ({ timeoutMs = 30_000, secureContext, onLoss }: ClientOptions): HealthyClient => {
  const silenceMs = (timeoutMs * 2) / 3
  let identity: Partial<ConnectRequest> = {}
  let session: Session | undefined
  let pinging: NodeJS.Timeout | undefined
  let silence: NodeJS.Timeout | undefined
  let waiting: ((answer: Answer) => void)[] = []
  let onEvent: (() => void) | undefined
  let isInRequest = false

  const disconnect = (): void => {
    clearInterval(pinging)
    clearTimeout(silence)
    session?.close()
    session = pinging = silence = undefined
    waiting = []
  }
  const lose = (reason: string): void => {
    disconnect()
    onLoss(reason)
  }
  const send = (bytes: Uint8Array): void => {
    pinging?.refresh()
    session?.send(bytes)
  }
  const nextAnswer = (): Promise<Answer> => new Promise((resolve) => void waiting.push(resolve))
  const take: Session["onAnswer"] = (xid, code, bytes, from) => {
    const frame = bytes.subarray(from)
    silence?.refresh()
    if (xid === eventXid) onEvent?.()
    else if (xid !== pingXid)
      waiting.shift()?.({
        zxid: { epoch: frame.readInt32BE(8), counter: frame.readUInt32BE(12) },
        code,
        first: frame.readInt32BE(0) >= 20 ? frame.readInt32BE(20) : undefined,
      })
  }

  return {
    connect: (port) =>
      new Promise((resolve) => {
        disconnect()
        const target = { host: loopback, port }
        const socket: Socket = secureContext ? connectSecurely({ ...target, secureContext, servername: "localhost" }) : connect(target)
        silence = setTimeout(lose, silenceMs, `a client gets no answer for ${Math.round(silenceMs / 1000)} s`)
        const own = beginSession(socket.setNoDelay(true), handshakeFrame({ timeOut: timeoutMs, ...identity }), (response) => {
          if (response === undefined) return lose("a session has expired")
          identity = { sessionId: response.sessionId, passwd: Uint8Array.from(response.passwd) }
          silence?.refresh()
          pinging = setInterval(() => isInRequest || send(ping), silenceMs / 2)
          resolve()
        })
        session = own
        own.onAnswer = take
        own.onEnd = () => void (session === own && lose(pinging === undefined ? "a connection is refused" : "a client is disconnected"))
      }),
    call: (frame) => {
      send(frame)
      return nextAnswer()
    },
    callSlowly: async (frame, durationMs) => {
      const answer = nextAnswer()
      const beganMs = performance.now()
      isInRequest = true
      for (let sent = 0; sent < frame.length;) {
        await pause(pieceMs)
        const due = Math.ceil((frame.length * (performance.now() - beganMs)) / durationMs)
        send(frame.subarray(sent, due))
        sent = due
      }
      isInRequest = false
      return answer
    },
    nextEvent: () => new Promise((resolve) => void (onEvent = resolve)),
    disconnect,
  }
}
