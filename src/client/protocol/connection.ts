/**
 * The connection of a session: connects to one server after the other, creates or resumes the session, logs in, and sends pings.
 * (Apache: ClientCnxn.SendThread.)
 *
 *     dialing ─→ handshake ─→ login ─→ open          a lost connection leads back to dialing
 *                    └──────────┴────────┴──→ over   the session has ended
 */
import type { Zxid } from "../../base/zxid.ts"
import { readConnectResponse } from "../../request/connect.ts"
import type { Request } from "../../request/request.ts"
import type { Address } from "../../wire/address.ts"
import * as Jute from "../../wire/jute.ts"
import { saslLoginOf } from "./authentication.ts"
import { dialerOf } from "./dialer.ts"
import type { HostProvider } from "./host-provider.ts"
import type { Identity } from "./identity.ts"
import { type Liveness, never } from "./liveness.ts"
import { special } from "./reply-handler.ts"
import type { requestFrames } from "./requests.ts"
import type { Session, SessionDependencies, SessionFacts, SessionSettings } from "./session-types.ts"
import { writableSearchOf } from "./writable-search.ts"

type Phase = "dialing" | "handshake" | "login" | "open" | "over"

/** The functions of the session that its connection calls. */
export type ConnectionOwner = {
  readonly send: (frame: Uint8Array) => void
  /** The highest zxid that a server has sent. */
  readonly lastZxid: () => Zxid
  /** True if a sent request has no reply yet. */
  readonly awaitsReplies: () => boolean
  /** Called when `nextMs` may have changed. */
  readonly scheduleWake: () => void
  /** Called when the session was created or resumed, and the client is logged in. */
  readonly opened: () => void
  /** Called for each frame in the phase "open". */
  readonly received: (reader: Jute.Reader) => void
  /** Called when a connection or an attempt has ended. `reconnect` opens another one. `invalidReply` is the reason, if a reply has caused the end. */
  readonly lost: (reconnect: () => void, invalidReply: string | undefined) => void
  /** Called when a server replies that the session has expired. */
  readonly expired: () => void
  /** Called when the login by SASL has failed for good. */
  readonly refused: () => void
}

export type Connection = Pick<Session, "received" | "replaceServers"> & {
  /** The functions of the session that concern only its connection. */
  readonly inputs: Pick<Session, "start" | "resolved" | "opened" | "ended" | "foundWritable">
  readonly facts: () => Pick<SessionFacts, "server" | "failures" | "refusal">
  readonly phase: () => Phase
  /** True if the connection is open, and the client does not intend to leave the server. */
  readonly takesRequests: () => boolean
  /** Keeps an open connection, although the list of servers has changed. Returns true if the client intended to leave. */
  readonly cancelLeaving: () => boolean
  /** The time of the next deadline. */
  readonly nextMs: () => number
  /** Handles a deadline in the phase "open": sends pings, and disconnects from a silent server. */
  readonly keepAlive: (now: number) => void
  /** Handles a deadline in the phases before. */
  readonly wakeOpening: (now: number) => void
  /** Connects to another server. `invalidReply` is the reason for the unanswered requests, if a reply has caused this. */
  readonly disconnect: (reason: string, invalidReply?: string) => void
  /** Ends the connection of an expired session. `start` opens the next one. */
  readonly drop: () => void
  /** Ends the connection for good. */
  readonly close: () => void
}

type ConnectionOptions = {
  readonly settings: SessionSettings
  readonly dependencies: SessionDependencies
  readonly hosts: HostProvider
  readonly identity: Identity
  readonly liveness: Liveness
  readonly frames: ReturnType<typeof requestFrames>
}

/**
 * Returns the last frame for a server that has created a session after the client has given up the attempt. The frame closes the session.
 * Before a login, the server would refuse this frame, so another connection closes the session.
 */
const closeUnused = ({ settings, dependencies, frames }: ConnectionOptions, connectResponse: Uint8Array): Uint8Array | undefined => {
  if (settings.login === undefined) return frames.request(1, { _tag: "closeSession" }).slice()
  const response = readConnectResponse(Jute.readerOf(connectResponse))
  if (!Jute.isMalformed(response) && response.timeOut > 0) dependencies.orphaned({ id: response.sessionId, password: response.passwd })
  return undefined
}

/** Creates a connection. `start` begins to connect. */
export const connectionOf = (options: ConnectionOptions, owner: ConnectionOwner): Connection => {
  const { settings, dependencies, hosts, identity, liveness, frames } = options
  const { send, scheduleWake } = owner
  const writableSearch = writableSearchOf(hosts, dependencies)
  let phase: Phase = "dialing"
  /** Deadline for the server's next reply during the handshake and the login. */
  let replyByMs = never
  /**
   * Deadline for the replies to the sent requests, after which the client leaves the server because the list of servers has changed. Later
   * requests wait for the next server. During a handshake, the client leaves as soon as it is complete.
   */
  let leaveByMs = never
  /** The reason for the failure of the login by SASL. */
  let refusal: string | undefined

  const hangUp = (): void =>
    dependencies.hangUp(phase === "handshake" && !identity.isGlobal() ? (response) => closeUnused(options, response) : undefined)

  const dial = (begin: () => void): void => {
    phase = "dialing"
    begin()
    scheduleWake()
  }
  const dialNext = (): void => dial(dialer.next)

  /** Handles the end of a connection. `next` opens another one. */
  const lost = (reason: string, invalidReply?: string, next = dialNext): void => {
    if (phase === "over" || (phase === "dialing" && !dialer.isDialing())) return
    dialer.fail(reason)
    login?.disconnect()
    owner.lost(() => {
      leaveByMs = never
      next()
    }, invalidReply)
  }

  const disconnect = (reason: string, invalidReply?: string, next = dialNext): void => {
    hangUp()
    lost(reason, invalidReply, next)
  }
  const leave = (): void => disconnect("the list of servers has changed")
  const dialer = dialerOf(hosts, dependencies, disconnect)

  const handleConnectResponse = (reader: Jute.Reader): void => {
    const response = readConnectResponse(reader)
    if (Jute.isMalformed(response)) return disconnect("invalid reply to the connect request")
    if (response.timeOut <= 0) return identity.isGlobal() ? owner.expired() : disconnect("the server refused to create a session")
    // Some servers answer with a new session instead of reporting the end of the old one, whose ephemeral nodes and watches are gone.
    if (identity.isGlobal() && response.sessionId !== identity.key().id) return owner.expired()
    identity.accepted(response)
    liveness.begin(response.timeOut)
    if (login === undefined) return open()
    phase = "login"
    login.begin(dialer.server() as Address)
  }

  const open = (): void => {
    phase = "open"
    if (leaveByMs !== never) return leave()
    writableSearch.restart()
    dialer.failures.clear()
    owner.opened()
  }

  const sendToken = (request: Request): void => send(frames.request(special.sasl, request))
  const refused = (reason: string): void => {
    refusal = reason
    owner.refused()
  }
  const login = settings.login && saslLoginOf(settings.login, special.sasl, sendToken, { accepted: open, refused, invalid: disconnect })

  return {
    phase: () => phase,
    inputs: {
      start: dialNext,
      resolved: (...found) => {
        if (phase !== "dialing") return
        dialer.resolved(...found)
        scheduleWake()
      },
      opened: () => {
        if (phase !== "dialing" || !dialer.isDialing()) return
        phase = "handshake"
        replyByMs = dependencies.elapsedMs() + dialer.opened()
        const { readOnly, timeoutMs: timeOut } = settings
        send(frames.connect({ protocolVersion: 0, lastZxidSeen: owner.lastZxid(), timeOut, readOnly, ...identity.connectFields() }))
      },
      ended: (reason, isInvalidReply = false) => lost(reason, isInvalidReply ? reason : undefined),
      foundWritable: (endpoint) => {
        if (phase !== "open" || !identity.isReadOnly()) return
        disconnect("another server accepts writes", undefined, () => dial(() => dialer.connect(endpoint)))
      },
    },
    facts: () => ({ server: dialer.server(), failures: dialer.failures, refusal }),
    takesRequests: () => phase === "open" && leaveByMs === never,
    cancelLeaving: () => {
      if (phase !== "open" || leaveByMs === never) return false
      leaveByMs = never
      return true
    },
    nextMs: () => {
      if (phase !== "open") return phase === "dialing" ? dialer.endsMs() : replyByMs
      return Math.min(liveness.pingMs(), liveness.silentUntilMs(), identity.isReadOnly() ? writableSearch.nextMs() : never, leaveByMs)
    },
    received: (frame) => {
      const reader = Jute.readerOf(frame, 0, frame.length, frame.length)
      if (phase === "handshake") handleConnectResponse(reader)
      else if (phase === "login") login?.handleReply(reader)
      else {
        owner.received(reader)
        if (leaveByMs !== never && !owner.awaitsReplies()) leave()
      }
    },
    keepAlive: (now) => {
      if (now >= leaveByMs) return leave()
      if (now >= liveness.silentUntilMs()) return disconnect(`no reply for ${Math.round(liveness.silenceMs())} ms`)
      if (now >= liveness.pingMs()) {
        liveness.pingSent()
        send(frames.request(special.ping, { _tag: "ping" }))
      }
      if (identity.isReadOnly()) writableSearch.wake(now)
      scheduleWake()
    },
    wakeOpening: (now) => {
      if (phase === "dialing") dialer.wake(now)
      else if (now >= replyByMs)
        return disconnect(login?.isPending() === true ? "no Kerberos ticket in time; check the KDC" : "no reply in time")
      scheduleWake()
    },
    replaceServers: (servers) => {
      if (!hosts.replace(servers, dialer.server())) return
      if (phase === "dialing" && !dialer.isDialing()) return dialNext()
      // A handshake is completed first. Otherwise, its request could reach the server after the client has connected to the next one, and
      // take the session back.
      if (phase === "dialing" || (phase === "open" && !owner.awaitsReplies())) return leave()
      leaveByMs = dependencies.elapsedMs() + hosts.limits().replyMs
      scheduleWake()
    },
    disconnect,
    drop: () => {
      hangUp()
      phase = "dialing"
    },
    close: () => {
      hangUp()
      login?.disconnect()
      phase = "over"
    },
  }
}
