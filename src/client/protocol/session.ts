/**
 * The client's side of a session, as a deterministic state machine: it connects to one server after the other, creates or resumes its
 * session, sends requests and matches the replies. It changes its state in place, and gets network and clock as callbacks. (Apache: ClientCnxn.)
 *
 *     dialing ─→ handshake ─→ login ─→ open          a lost connection leads back to dialing
 *                    └──────────┴────────┴──→ over   expired, authentication refused, closed
 *
 * With `renews`, an expired session also leads back to dialing, and the next server creates a new one.
 */
import { readConnectResponse } from "../../request/connect.ts"
import type { Request } from "../../request/request.ts"
import type { Address } from "../../wire/address.ts"
import * as Jute from "../../wire/jute.ts"
import { credentialsOf, saslLoginOf } from "./authentication.ts"
import { dialerOf } from "./dialer.ts"
import { hostProviderOf } from "./host-provider.ts"
import { livenessOf, never } from "./liveness.ts"
import { replyHandlerOf, special } from "./reply-handler.ts"
import { type Ending, type Exchange, type Outcome, requestFrames, requestsOf } from "./requests.ts"
import type { Session, SessionDependencies, SessionSettings, SessionState } from "./session-types.ts"
import { watchesAt, watchRegistrationsOf } from "./watch-registrations.ts"
import type { Watches } from "./watches.ts"

const noPassword: Uint8Array = new Uint8Array(16)
/** Interval at which a client of a read-only server checks the next server of its list, to find one that accepts writes. */
const checkWritableEveryMs = 2000
/** If `close` has no time limit, the client waits at most this long for the next message of the server. */
const closeSilenceMs = 2000

type Phase = "dialing" | "handshake" | "login" | "open" | "over"

/** Creates a session. `start` begins to connect. */
export const sessionOf = (settings: SessionSettings, watches: Watches, dependencies: SessionDependencies): Session => {
  const hosts = hostProviderOf(settings.servers, settings.timeoutMs, dependencies.random)
  const liveness = livenessOf(dependencies.elapsedMs)
  const frames = requestFrames(settings.requestBytesMax)

  let phase: Phase = "dialing"
  let state: SessionState = "connecting"
  let ending: Ending | undefined
  /** The reason for the failure of the login by SASL. */
  let refusal: string | undefined
  // The protocol has signed session ids, but servers print them as unsigned numbers. `known` may contain either form.
  let id = BigInt.asIntN(64, settings.known?.id ?? 0n)
  let password = settings.known?.password ?? noPassword
  let timeoutMs = settings.timeoutMs
  /** True if the whole ensemble knows the session. A session that a read-only server has created exists only on that server. */
  let isGlobal = settings.known !== undefined
  /** Deadline for the server's next reply during the handshake and the login. */
  let replyByMs = never
  let checkWritableAtMs = 0
  let checkedServers = 0
  let stateWhenAlive: "connected" | "read-only" = "connected"
  /**
   * Deadline for the replies to the sent requests, after which the client leaves the server because the list of servers has changed. Later
   * requests wait for the next server. During a handshake, the client leaves as soon as it is complete.
   */
  let leaveByMs = never
  /** Deadline for the reply to closeSession. */
  let closeByMs = never
  /** True if each received frame extends the deadline for closing. */
  let extendsClosing = false

  const isClosing = (): boolean => closeByMs !== never
  const setState = (next: SessionState): void => {
    if (state === next) return
    state = next
    dependencies.changed(next)
  }
  /**
   * Changes the state to "doubtful" if the session may have expired. `facts` calls this as well, because timers fire late after a pause of
   * the process.
   */
  const checkClock = (): void => {
    if (phase !== "over" && dependencies.elapsedMs() >= liveness.aliveUntilMs()) setState("doubtful")
  }

  const send = (frame: Uint8Array): void => {
    liveness.sent()
    dependencies.send(frame)
  }
  const requests = requestsOf(frames, { elapsedMs: dependencies.elapsedMs, send })
  const credentials = credentialsOf((request) => send(frames.request(special.auth, request)), hosts.succeeded)
  const registrations = watchRegistrationsOf((request) => send(frames.request(special.setWatches, request)), dependencies.sizes)

  /** The time of the next deadline. */
  const nextMs = (): number => {
    if (phase === "over") return never
    const deadlineMs = Math.min(state === "doubtful" ? never : liveness.aliveUntilMs(), closeByMs)
    if (phase !== "open") {
      const phaseEndsMs = phase === "dialing" ? dialer.endsMs() : replyByMs
      return Math.min(deadlineMs, phaseEndsMs, Math.min(requests.waitingSinceMs(), credentials.waitingSinceMs()) + timeoutMs)
    }
    const checkMs = stateWhenAlive === "read-only" ? checkWritableAtMs : never
    return Math.min(deadlineMs, liveness.pingMs(), liveness.silentUntilMs(), checkMs, leaveByMs)
  }
  const scheduleWake = (): void => dependencies.wakeAt(nextMs())

  /**
   * Returns the last frame for a server that has created a session after the client has given up the attempt. The frame closes the session.
   * Before a login, the server would refuse this frame, so another connection closes the session.
   */
  const closeUnused = (connectResponse: Uint8Array): Uint8Array | undefined => {
    if (login === undefined) return frames.request(1, { _tag: "closeSession" }).slice()
    const response = readConnectResponse(Jute.readerOf(connectResponse))
    if (!Jute.isMalformed(response) && response.timeOut > 0) dependencies.orphaned({ id: response.sessionId, password: response.passwd })
    return undefined
  }
  const hangUp = (): void => dependencies.hangUp(phase === "handshake" && !isGlobal ? closeUnused : undefined)

  /**
   * Ends the session on the client. `isConfirmed` is true if a server's reply is the reason. Otherwise, the session may still have to be
   * closed on the servers, in the background.
   */
  const end = (reason: Ending, isConfirmed: boolean): void => {
    if (phase === "over") return
    hangUp()
    login?.disconnect()
    phase = "over"
    ending = reason
    scheduleWake()
    const settle = requests.end(ending)
    setState(ending)
    credentials.settle({ _tag: "over", ending, sent: false }, never)
    settle()
    watches.endAll()
    if (extendsClosing && !isConfirmed && isGlobal) dependencies.orphaned({ id, password })
  }

  const dial = (begin: () => void): void => {
    phase = "dialing"
    begin()
    scheduleWake()
  }
  const dialNext = (): void => dial(dialer.next)

  /** Handles the end of a connection. `next` opens another one. `invalidReply` describes the reply that was the reason to disconnect. */
  const connectionLost = (reason: string, next = dialNext, invalidReply?: string): void => {
    if (phase === "over" || (phase === "dialing" && !dialer.isDialing())) return
    dialer.fail(reason)
    login?.disconnect()
    if (extendsClosing) return end("closed", false)
    const settle = requests.disconnect(invalidReply)
    credentials.disconnect(dependencies.elapsedMs())
    registrations.disconnect()
    leaveByMs = never
    next()
    if (state !== "doubtful") setState("connecting")
    settle()
  }

  const disconnect = (reason: string, next = dialNext, invalidReply?: string): void => {
    hangUp()
    connectionLost(reason, next, invalidReply)
  }
  const dialer = dialerOf(hosts, dependencies, (reason) => disconnect(reason))

  /** Handles a server's reply that the session has expired. */
  const expire = (): void => {
    if (isClosing()) return end("closed", true)
    if (!settings.renews) return end("expired", true)
    hangUp()
    phase = "dialing"
    id = 0n
    password = noPassword
    isGlobal = false
    liveness.end()
    const settle = requests.expire()
    setState("expired")
    settle()
    // A listener may have closed the client.
    if (ending !== undefined) return
    dialNext()
    setState("connecting")
  }

  /** Ends the state "doubtful" after a reply which shows that the session has not expired. */
  const confirmAlive = (): void => {
    if (state === "doubtful" && dependencies.elapsedMs() < liveness.aliveUntilMs()) setState(stateWhenAlive)
  }

  const handleConnectResponse = (reader: Jute.Reader): void => {
    const response = readConnectResponse(reader)
    if (Jute.isMalformed(response)) return disconnect("invalid reply to the connect request")
    if (response.timeOut <= 0) return isGlobal ? expire() : disconnect("the server refused to create a session")
    // Some servers answer with a new session instead of reporting the end of the old one, whose ephemeral nodes and watches are gone.
    if (isGlobal && response.sessionId !== id) return expire()
    id = response.sessionId
    password = response.passwd
    timeoutMs = response.timeOut
    isGlobal ||= response.readOnly !== true
    stateWhenAlive = response.readOnly === true ? "read-only" : "connected"
    liveness.begin(timeoutMs)
    if (login === undefined) return begin()
    phase = "login"
    login.begin(dialer.server() as Address)
  }

  /** Begins to send requests, after the session was created or resumed and the client is logged in. */
  const begin = (): void => {
    phase = "open"
    if (leaveByMs !== never) return leave()
    checkWritableAtMs = dependencies.elapsedMs() + checkWritableEveryMs
    dialer.failures.clear()
    credentials.sendAll()
    registrations.register(watches, replies.reportedZxid(), () => {
      // A server can still close the connection because of a credential. The client must then pause before it tries all servers again.
      if (!credentials.areUnanswered()) hosts.succeeded()
      watches.missed()
    })
    requests.sendWaiting()
    scheduleWake()
    setState(stateWhenAlive)
  }

  const login =
    settings.login &&
    saslLoginOf(settings.login, special.sasl, (request) => send(frames.request(special.sasl, request)), {
      accepted: begin,
      refused: (reason) => {
        refusal = reason
        end("auth-failed", true)
      },
      invalid: disconnect,
    })

  const replies = replyHandlerOf({
    watches,
    liveness,
    credentials,
    registrations,
    requests,
    confirmed: confirmAlive,
    end: (reason) => end(reason, true),
    disconnect,
    // The requests get the same reason.
    refuseReply: (reason) => disconnect(reason, dialNext, reason),
  })

  /** Connects to another server, because the list of servers has changed. */
  const leave = (): void => disconnect("the list of servers has changed")

  /** Sends pings, and disconnects from a silent server. */
  const keepAlive = (now: number): void => {
    if (now >= leaveByMs) return leave()
    if (now >= liveness.silentUntilMs()) return disconnect(`no reply for ${Math.round(liveness.silenceMs())} ms`)
    if (now >= liveness.pingMs()) {
      liveness.pingSent()
      send(frames.request(special.ping, { _tag: "ping" }))
    }
    if (stateWhenAlive === "read-only" && now >= checkWritableAtMs) {
      checkWritableAtMs = now + checkWritableEveryMs
      checkedServers += 1
      const servers = hosts.servers()
      dependencies.checkWritable(servers[checkedServers % servers.length] as Address)
    }
    scheduleWake()
  }

  /** Fails the requests that have been waiting for a connection since this time or longer. */
  const giveUp = (sinceMs: number): void => {
    credentials.settle({ _tag: "lost", sent: false }, sinceMs)
    requests.giveUp(sinceMs)
  }

  const enqueue = (request: Request, settle: (outcome: Outcome) => void): Exchange => {
    const isFirst = !requests.hasUnsent()
    const exchange = requests.add(request, phase === "open" && leaveByMs === never, settle)
    if (isFirst && requests.hasUnsent()) scheduleWake()
    return exchange
  }

  return {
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
      const known = isGlobal ? { sessionId: id, passwd: password } : { sessionId: 0n, passwd: noPassword }
      const { readOnly, timeoutMs: timeOut } = settings
      send(frames.connect({ protocolVersion: 0, lastZxidSeen: replies.lastZxid(), timeOut, readOnly, ...known }))
    },
    ended: (reason, isInvalidReply = false) => connectionLost(reason, dialNext, isInvalidReply ? reason : undefined),
    received: (frame) => {
      if (phase === "dialing" || phase === "over") return
      liveness.received()
      if (extendsClosing) closeByMs = dependencies.elapsedMs() + closeSilenceMs
      const reader = Jute.readerOf(frame, 0, frame.length, frame.length)
      if (phase === "handshake") handleConnectResponse(reader)
      else if (phase === "login") login?.handleReply(reader)
      else {
        replies.handle(reader)
        if (leaveByMs !== never && requests.next() === undefined) leave()
      }
    },
    wake: () => {
      const now = dependencies.elapsedMs()
      if (now >= closeByMs) return end("closed", false)
      if (phase === "over") return
      checkClock()
      if (phase === "open") return keepAlive(now)
      giveUp(now - timeoutMs)
      if (phase === "dialing") dialer.wake(now)
      else if (now >= replyByMs)
        return disconnect(login?.isPending() === true ? "no Kerberos ticket in time; check the KDC" : "no reply in time")
      scheduleWake()
    },
    foundWritable: (endpoint) => {
      if (phase !== "open" || stateWhenAlive !== "read-only") return
      disconnect("another server accepts writes", () => dial(() => dialer.connect(endpoint)))
    },
    replaceServers: (servers) => {
      if (phase === "over" || isClosing() || !hosts.replace(servers, dialer.server())) return
      if (phase === "dialing" && !dialer.isDialing()) return dialNext()
      // A handshake is completed first. Otherwise, its request could reach the server after the client has connected to the next one, and
      // take the session back.
      if (phase === "dialing" || (phase === "open" && requests.next() === undefined)) return leave()
      leaveByMs = dependencies.elapsedMs() + hosts.limits().replyMs
      scheduleWake()
    },
    ask: (request, settle) => {
      if (phase === "over" || isClosing()) {
        settle({ _tag: "over", ending: ending ?? "closed", sent: false })
        return () => false
      }
      const exchange = enqueue(request, settle)
      return () => requests.withdraw(exchange)
    },
    isOpen: () => phase === "open",
    readsAtOnce: () => phase === "open" && leaveByMs === never && !requests.delayReads(),
    authenticate: (scheme, auth, settle) => {
      if (phase === "over" || isClosing()) return settle({ _tag: "over", ending: ending ?? "closed", sent: false })
      const request = { _tag: "auth", scheme, auth } as const
      const frame = frames.checked(special.auth, request)
      if (!(frame instanceof Uint8Array)) return settle(frame)
      credentials.add(request, dependencies.elapsedMs(), phase === "open", settle)
      if (phase !== "open") scheduleWake()
    },
    close: (withinMs) => {
      if (phase === "over" || isClosing()) return
      if (phase === "open" && leaveByMs !== never) {
        leaveByMs = never
        requests.sendWaiting()
      }
      extendsClosing = withinMs === undefined
      if (id === 0n || (withinMs ?? never) <= 0 || (extendsClosing && phase !== "open")) return end("closed", false)
      enqueue({ _tag: "closeSession" }, () => undefined)
      closeByMs = dependencies.elapsedMs() + (withinMs ?? closeSilenceMs)
      scheduleWake()
    },
    setWatches: (path, modes) => {
      if (phase === "open") registrations.register(watchesAt(watches, path, modes), replies.reportedZxid(), () => undefined)
    },
    facts: () => {
      checkClock()
      return { state, id, password, timeoutMs, lastZxid: replies.lastZxid(), server: dialer.server(), failures: dialer.failures, refusal }
    },
  }
}
