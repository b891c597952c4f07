/**
 * The client's side of a session, as a deterministic state machine: it sends requests over the connection of connection.ts, matches the
 * replies, and ends when the session expires, its authentication is refused, or the client closes it. With `renews`, the next server
 * creates a new session after an expired one. The machine changes its state in place, and gets network and clock as callbacks.
 * (Apache: ClientCnxn.)
 */
import type { Request } from "../../request/request.ts"
import { credentialsOf } from "./authentication.ts"
import { type Connection, connectionOf } from "./connection.ts"
import { hostProviderOf } from "./host-provider.ts"
import { identityOf } from "./identity.ts"
import { livenessOf, never } from "./liveness.ts"
import { replyHandlerOf, special } from "./reply-handler.ts"
import { reportedStateOf } from "./reported-state.ts"
import { type Ending, type Exchange, type Outcome, requestFrames, requestsOf } from "./requests.ts"
import type { Session, SessionDependencies, SessionSettings } from "./session-types.ts"
import { watchesAt, watchRegistrationsOf } from "./watch-registrations.ts"
import type { Watches } from "./watches.ts"

/** If `close` has no time limit, the client waits at most this long for the next message of the server. */
export const closeSilenceMs = 2000

/** Creates a session. `start` begins to connect. */
export const sessionOf = (settings: SessionSettings, watches: Watches, dependencies: SessionDependencies): Session => {
  const hosts = hostProviderOf(settings.servers, settings.timeoutMs, dependencies.random)
  const liveness = livenessOf(dependencies.elapsedMs)
  const frames = requestFrames(settings.requestBytesMax)
  const identity = identityOf(settings)
  const state = reportedStateOf(identity, liveness, dependencies)

  let ending: Ending | undefined
  /** Deadline for the reply to closeSession. */
  let closeByMs = never
  /** True if each received frame extends the deadline for closing. */
  let extendsClosing = false

  const isOpen = (): boolean => connection.phase() === "open"
  /** True if the session has ended, or the client is closing it. */
  const isEnding = (): boolean => ending !== undefined || closeByMs !== never

  const send = (frame: Uint8Array): void => {
    liveness.sent()
    dependencies.send(frame)
  }
  const requests = requestsOf(frames, { elapsedMs: dependencies.elapsedMs, send })
  const credentials = credentialsOf((request) => send(frames.request(special.auth, request)), hosts.succeeded)
  const registrations = watchRegistrationsOf((request) => send(frames.request(special.setWatches, request)), dependencies.sizes)

  /** The time of the next deadline. */
  const nextMs = (): number => {
    if (ending !== undefined) return never
    const giveUpMs = isOpen() ? never : Math.min(requests.waitingSinceMs(), credentials.waitingSinceMs()) + identity.timeoutMs()
    return Math.min(state.doubtfulAtMs(), closeByMs, connection.nextMs(), giveUpMs)
  }
  const scheduleWake = (): void => dependencies.wakeAt(nextMs())

  /**
   * Ends the session on the client. `isConfirmed` is true if a server's reply is the reason. Otherwise, the session may still have to be
   * closed on the servers, in the background.
   */
  const end = (reason: Ending, isConfirmed: boolean): void => {
    if (ending !== undefined) return
    connection.close()
    ending = reason
    scheduleWake()
    const settle = requests.end(ending)
    state.set(ending)
    credentials.settle({ _tag: "over", ending, sent: false }, never)
    settle()
    watches.endAll()
    if (extendsClosing && !isConfirmed && identity.isGlobal()) dependencies.orphaned(identity.key())
  }

  const lost = (reconnect: () => void, invalidReply: string | undefined): void => {
    if (extendsClosing) return end("closed", false)
    const settle = requests.disconnect(invalidReply)
    credentials.disconnect(dependencies.elapsedMs())
    registrations.disconnect()
    reconnect()
    state.disconnected()
    settle()
  }

  const expired = (): void => {
    if (closeByMs !== never) return end("closed", true)
    if (!settings.renews) return end("expired", true)
    connection.drop()
    identity.forget()
    liveness.end()
    const settle = requests.expire()
    state.set("expired")
    settle()
    // A listener may have closed the client.
    if (ending !== undefined) return
    connection.inputs.start()
    state.set("connecting")
  }

  const refused = (): void => end("auth-failed", true)

  const opened = (): void => {
    credentials.sendAll()
    registrations.register(watches, replies.reportedZxid(), () => {
      // A server can still close the connection because of a credential. The client must then pause before it tries all servers again.
      if (!credentials.areUnanswered()) hosts.succeeded()
      watches.missed()
    })
    requests.sendWaiting()
    scheduleWake()
    state.connected()
  }

  const replies = replyHandlerOf({
    watches,
    liveness,
    credentials,
    registrations,
    requests,
    confirmed: state.confirmAlive,
    end: (reason) => end(reason, true),
    disconnect: (reason) => connection.disconnect(reason),
    // The requests get the same reason.
    refuseReply: (reason) => connection.disconnect(reason, reason),
  })
  const awaitsReplies = (): boolean => requests.next() !== undefined
  const connection: Connection = connectionOf(
    { settings, dependencies, hosts, identity, liveness, frames },
    { send, lastZxid: replies.lastZxid, awaitsReplies, scheduleWake, opened, received: replies.handle, lost, expired, refused },
  )

  const enqueue = (request: Request, settle: (outcome: Outcome) => void): Exchange => {
    const isFirst = !requests.hasUnsent()
    const exchange = requests.add(request, connection.takesRequests(), settle)
    if (isFirst && requests.hasUnsent()) scheduleWake()
    return exchange
  }

  return {
    ...connection.inputs,
    received: (frame) => {
      if (ending !== undefined || connection.phase() === "dialing") return
      liveness.received()
      if (extendsClosing) closeByMs = dependencies.elapsedMs() + closeSilenceMs
      connection.received(frame)
    },
    wake: () => {
      const now = dependencies.elapsedMs()
      if (now >= closeByMs) return end("closed", false)
      if (ending !== undefined) return
      state.checkClock()
      if (isOpen()) return connection.keepAlive(now)
      // Requests fail when they have waited for a connection for a whole session timeout.
      const sinceMs = now - identity.timeoutMs()
      credentials.settle({ _tag: "lost", sent: false }, sinceMs)
      requests.giveUp(sinceMs)
      connection.wakeOpening(now)
    },
    replaceServers: (servers) => {
      if (!isEnding()) connection.replaceServers(servers)
    },
    ask: (request, settle) => {
      if (isEnding()) {
        settle({ _tag: "over", ending: ending ?? "closed", sent: false })
        return () => false
      }
      const exchange = enqueue(request, settle)
      return () => requests.withdraw(exchange)
    },
    isOpen,
    readsAtOnce: () => connection.takesRequests() && !requests.delayReads(),
    authenticate: (scheme, auth, settle) => {
      if (isEnding()) return settle({ _tag: "over", ending: ending ?? "closed", sent: false })
      const request = { _tag: "auth", scheme, auth } as const
      const frame = frames.checked(special.auth, request)
      if (!(frame instanceof Uint8Array)) return settle(frame)
      credentials.add(request, dependencies.elapsedMs(), isOpen(), settle)
      if (!isOpen()) scheduleWake()
    },
    close: (withinMs) => {
      if (isEnding()) return
      if (connection.cancelLeaving()) requests.sendWaiting()
      extendsClosing = withinMs === undefined
      if (identity.key().id === 0n || (withinMs ?? never) <= 0 || (extendsClosing && !isOpen())) return end("closed", false)
      enqueue({ _tag: "closeSession" }, () => undefined)
      closeByMs = dependencies.elapsedMs() + (withinMs ?? closeSilenceMs)
      scheduleWake()
    },
    setWatches: (path, modes) => {
      if (isOpen()) registrations.register(watchesAt(watches, path, modes), replies.reportedZxid(), () => undefined)
    },
    facts: () => {
      // Timers fire late after a pause of the process.
      if (ending === undefined) state.checkClock()
      return { state: state.current(), ...identity.facts(), lastZxid: replies.lastZxid(), ...connection.facts() }
    },
  }
}
