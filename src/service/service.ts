/**
 * Serves clients while the server has a role: connections, sessions, ordered requests, watches. The
 * service runs in one thread, and every call completes synchronously (but see backlog.ts). Responses to writes and syncs
 * follow later: a write waits until its transaction is applied, and a sync waits for the leader's
 * answer. (Apache: ZooKeeperServer and its request processors.)
 *
 *     frame ──► read ────────────────────────────► response
 *           └─► write ──► propose or forward … applied ──► watch events, response,
 *                                                        reads queued behind the write
 *
 * This file passes each call to the parts that it concerns; parts.ts has their plan.
 * Apache's servers have nothing like the folder `extensions`, which stands behind guard.ts.
 */
import { advance } from "../base/progress.ts"
import { intAt } from "../base/int-bytes.ts"
import { usualSizes } from "../base/sizes.ts"
import * as Zxid from "../base/zxid.ts"
import { errorCode } from "../request/error-code.ts"
import { tooLongText } from "../request/prepare/draft.ts"
import { opCode, restoreOp } from "../request/request.ts"
import type { RestoringRequest } from "../request/restoring.ts"
import { type Applied, compactChunks } from "../store/tree/apply.ts"
import { adoptTtlNodesOf353 } from "../store/tree/owner.ts"
import { reclaimMemory } from "../store/tree/packing.ts"
import * as Jute from "../wire/jute.ts"
import type { ForwardedRequest, SessionTimeout } from "../wire/quorum-packet-data.ts"
import type { Cost } from "./admission.ts"
import { appliedOf } from "./applied.ts"
import { type Connection, newConnection } from "./connection.ts"
import { closeConnection } from "./connections.ts"
import type { ClientTransport, ServiceDependencies, Settings } from "./dependencies.ts"
import type { MoveAnswer } from "./guard.ts"
import { closeAll, endRole, owesAnswers, stopReading } from "./leaving.ts"
import { authenticate, authenticateSasl, isAdmitted } from "./logins/logins.ts"
import { dropLearnerSyncs, syncLearner } from "./ordering/learner-syncs.ts"
import { containerRemoval, ownerlessRemoval } from "./ordering/node-removal.ts"
import { orderRequest, parseWrite } from "./ordering/ordering.ts"
import { orderForLearner, orderNothing, reviewKey } from "./ordering/own-writes.ts"
import { beginReply, send } from "./output.ts"
import { joinPool, type Parts, partsOf } from "./parts.ts"
import { costOf, noCost } from "./requests/cost.ts"
import { orderOwn, syncSelf } from "./requests/own-requests.ts"
import { receivePing, receiveRequest, synced } from "./requests/requests.ts"
import type { OrderOutcome } from "./requests/state.ts"
import { type Mode, ordersTransactions } from "./role.ts"
import { connect, revalidated, takeOverSession } from "./sessions/connecting.ts"
import { expireSessions, heard, leaderHeard, sendAway } from "./sessions/expiring.ts"
import { shortNames } from "./statistics/counters.ts"
import type { Load } from "./statistics/load.ts"
import { countLoad } from "./statistics/statistics.ts"
import { type ServiceStatus, serviceStatusOf } from "./status.ts"
import { entryPoints } from "./time.ts"
import { limitWatches } from "./watches/watching.ts"

/** The callbacks of one client's transport. */
export type Client = {
  /**
   * Handles the frame in `bytes.subarray(from, to)`, without its length prefix. The service does
   * not keep the array. `cost` is the one that the admission has accepted.
   */
  readonly frame: (bytes: Uint8Array, from: number, to: number, cost?: Cost) => void
  /** The cost of such a frame, if it were handled now. */
  readonly costOf: (bytes: Uint8Array, from: number, to: number) => Cost
  /**
   * Renews the session, because the client is alive. Called when a request has arrived but must
   * wait, and when the client reads responses while the server has stopped reading its requests.
   */
  readonly heard: () => void
  /** Handles the end of the connection, unless the service has closed it. */
  readonly ended: () => void
}

export type Service = {
  /**
   * Accepts a connection. Returns undefined while no clients are served. The client port then calls
   * this function again when the client's first request arrives, and closes the connection if the
   * result is still undefined.
   */
  readonly accept: (transport: ClientTransport) => Client | undefined
  /** Starts to serve clients in a role and an epoch; the epoch is 0 on a standalone server. */
  readonly serve: (mode: Mode, epoch: number) => void
  /** Ends the role: closes all connections and drops all outstanding requests. */
  readonly stop: () => void
  /** Reads no more requests, and accepts no connection, because the process is about to end. */
  readonly stopReading: () => void
  /** True while a request that was read has no answer, in a role. */
  readonly owesAnswers: () => boolean
  /**
   * Sends the watch events and answers for a transaction. Must be called with each result of the
   * tree's `apply`, before any other call of the service, so that no client reads a change before
   * its event.
   */
  readonly applied: (result: Applied) => void
  /**
   * Expires sessions, and deletes unused containers, expired TTL nodes and ephemeral nodes without
   * an owner. Must be called at every tick.
   */
  readonly tick: () => void
  /** Must be called at each check interval of containers, if that is shorter than a tick. */
  readonly checkContainers: () => void
  /** On a leader: handles a request that a learner forwarded for one of its clients. */
  readonly forwarded: (learner: number, request: ForwardedRequest) => void
  /**
   * On a leader: drops the syncs of a disconnected learner. The learner expects no answers to them
   * after it reconnects.
   */
  readonly learnerLeft: (learner: number) => void
  /** On a leader: renews sessions that a learner reported as active. */
  readonly touched: (learner: number, sessions: readonly SessionTimeout[]) => void
  /**
   * On a leader: moves a session to the learner that asked, if the session is open. The answer
   * comes now or later, unless the role ends.
   */
  readonly revalidate: (learner: number, session: SessionTimeout, answer: MoveAnswer) => void
  /**
   * On a learner: returns the sessions that were active since the last call. Must be called for
   * each PING of the leader.
   */
  readonly takeTouched: () => readonly SessionTimeout[]
  /**
   * Disconnects the clients whose sessions are at risk here.
   * Must be called many times within the shortest session timeout.
   */
  readonly review: () => void
  /**
   * On a learner: handles the leader's answer to `revalidate`. `proposed` is the zxid of the
   * leader's last proposal before the answer; zero or omitted if the learner does not know it.
   */
  readonly revalidated: (session: bigint, isValid: boolean, proposed?: Zxid.Zxid) => void
  /** On a learner: handles the leader's answer to the oldest sync. */
  readonly synced: () => void
  /**
   * Orders a request of the server itself, which needs no permissions, and calls `done` at its end.
   * There must be no other one.
   */
  readonly order: (request: RestoringRequest, done: (outcome: OrderOutcome) => void) => void
  /** Lets a leader propose a transaction that changes nothing, but has a digest. */
  readonly orderNothing: () => void
  /**
   * Calls `done` when all transactions are applied that were committed before this call. Its
   * argument is false if the role ends first.
   */
  readonly sync: (done: (isSynced: boolean) => void) => void
  /**
   * Counts the load by session and path until the returned function is called. There must be no
   * other count.
   */
  readonly countLoad: () => () => Load
  readonly status: ServiceStatus
}

const xidBytes = 4
const headerBytes = 8

/** The functions of the service with these parts. The caller makes them entry points. */
export const serviceOver = (parts: Parts): Service => {
  const { settings, dependencies, guard, role, time, statistics, output, connections, registry } = parts
  const { watching, logins, ordering, requests, sessions } = parts
  const { counters } = statistics
  joinPool(parts)
  const hasClients = (): boolean => role.mode !== undefined || guard.keepsConnections()

  const request = (connection: Connection, reader: Jute.Reader, cost: Cost): void => {
    const xid = Jute.readInt(reader, "xid")
    const type = Jute.readInt(reader, "type")
    connection.stats.lastOperation = shortNames[type] ?? "NA"
    const now = heard(sessions, connection)
    if (type === opCode.auth) return authenticate(logins, connection, xid, reader)
    if (type === opCode.sasl) return authenticateSasl(logins, connection, xid, reader)
    if (!isAdmitted(logins, connection)) {
      beginReply(output, dependencies.tree(), xid, errorCode.sessionClosedRequireSaslAuth)
      send(output, connection)
      return closeConnection(connections, connection, "authentication_required")
    }
    if (type === opCode.ping) receivePing(requests, connection, xid, now)
    else receiveRequest(requests, connection, { xid, type, receivedAtMs: now }, reader, cost)
  }

  /** One reader is reused for all frames of a buffer. */
  let reader = Jute.readerOf(new Uint8Array(0), 0, 0, settings.lengthMax)

  const frame = (connection: Connection, bytes: Uint8Array, from: number, to: number, cost: Cost): void => {
    // The wrapper `entryPoint` would slow each request down.
    time.nowMs = undefined
    if (connection.phase === "closed") return
    counters.received += 1
    counters.bytesReceived += to - from
    connection.stats.received += 1
    if (reader.bytes === bytes) Jute.rewind(reader, from, to)
    else reader = Jute.readerOf(bytes, from, to, settings.lengthMax)
    if (connection.phase === "new") {
      counters.connectRequests += 1
      return connect(sessions, connection, reader)
    }
    if (to - from < headerBytes) return closeConnection(connections, connection, "malformed_request")
    counters.requests += 1
    return statistics.load === undefined
      ? request(connection, reader, cost)
      : statistics.load.countRequest(connection, reader, () => request(connection, reader, cost))
  }

  const applied = appliedOf(parts, hasClients)
  const removeContainers = containerRemoval(ordering)
  const removeOwnerless = ownerlessRemoval(ordering)

  /** Handles a request that a learner has forwarded. (Spec: AnswerSync in module Sessions.) */
  const forwarded = (learner: number, { sessionId, cxid, opcode, request: body, authinfo }: ForwardedRequest): void => {
    if (!ordersTransactions(role)) return
    if (opcode === opCode.sync) return syncLearner(ordering, learner)
    const bodyReader = Jute.readerOf(body, 0, body.length, settings.lengthMax)
    if (opcode === restoreOp) return orderForLearner(ordering, learner, cxid, bodyReader)
    const parsed =
      opcode === opCode.createSession
        ? ({ _tag: "createSession", timeOut: Jute.readInt(bodyReader, "timeOut") } as const)
        : parseWrite(bodyReader, opcode)
    // The learner has a higher jute.maxbuffer than this leader.
    if (bodyReader.failure !== null && body.length > settings.lengthMax)
      settings.prepare.refused(tooLongText(settings.prepare, "its transaction"))
    orderRequest(ordering, {
      session: sessionId,
      cxid,
      owner: learner,
      identities: authinfo ?? [],
      request: bodyReader.failure ?? parsed,
    })
    if (parsed?._tag === "createSession") guard.servedBy(learner, [{ sessionId, timeoutMs: parsed.timeOut }])
  }

  return {
    accept: (transport) => {
      if (!hasClients() || connections.pauses.has("stopping")) return undefined
      const connection = newConnection(transport, dependencies.wallClockMs())
      connections.all.add(connection)
      return {
        frame: (bytes, from, to, cost = noCost) => frame(connection, bytes, from, to, cost),
        costOf: (bytes, from, to) =>
          connection.phase === "open" && to - from >= headerBytes
            ? costOf(requests, connection, intAt(bytes, from + xidBytes), bytes, from + headerBytes, to)
            : noCost,
        heard: () => {
          // One turn can read from thousands of sockets, whose requests then wait without any answer.
          advance(parts.output.progress)
          if (connection.phase === "open") heard(sessions, connection)
        },
        // Clients that send four-letter words never ask for a session, so they get a reason of
        // their own.
        ended: () =>
          closeConnection(connections, connection, connection.phase === "new" ? "left_without_session" : "client_left"),
      }
    },
    serve: (mode, epoch) => {
      role.mode = mode
      role.epoch = epoch
      leaderHeard(sessions)
      ordering.preparation.forget()
      if (settings.ttlOf353Enabled) adoptTtlNodesOf353(dependencies.tree())
      registry.begin(
        ordersTransactions(role),
        dependencies.tree().sessions,
        dependencies.elapsedMs(),
        guard.keepsConnections(),
      )
      reviewKey(ordering)
    },
    stop: () => {
      role.mode = undefined
      closeAll(parts)
      endRole(parts)
    },
    stopReading: () => stopReading(parts),
    owesAnswers: () => owesAnswers(parts),
    applied: (result) => {
      if (statistics.load === undefined) applied(result)
      else statistics.load.countChange(result, applied)
      // This comes last, because the result refers to a row.
      reclaimMemory(dependencies.tree(), settings.prepare.pool)
    },
    tick: () => {
      expireSessions(sessions)
      reviewKey(ordering)
      removeContainers.atTick()
      removeOwnerless()
      limitWatches(watching)
      if (role.mode !== undefined) compactChunks(dependencies.tree())
    },
    checkContainers: removeContainers.betweenTicks,
    forwarded,
    learnerLeft: (learner) => dropLearnerSyncs(ordering, learner),
    touched: (learner, touched) => {
      registry.renewReported(touched, dependencies.elapsedMs())
      guard.servedBy(learner, touched)
    },
    revalidate: (learner, session, respond) => {
      if (!ordersTransactions(role)) return respond(false, Zxid.zero)
      counters.revalidations += 1
      guard.servedBy(learner, [session])
      takeOverSession(sessions, session, learner, respond)
    },
    takeTouched: () => {
      leaderHeard(sessions)
      return registry.takeTouched()
    },
    review: () => sendAway(sessions),
    revalidated: (session, isValid, proposed = Zxid.zero) => revalidated(sessions, session, isValid, proposed),
    synced: () => synced(requests),
    orderNothing: () => orderNothing(ordering),
    order: (restoring, done) => orderOwn(requests, restoring, done),
    sync: (done) => syncSelf(requests, done),
    countLoad: () => countLoad(statistics),
    status: serviceStatusOf(parts),
  }
}

/** Creates a service without extensions that does not serve clients yet. */
export const serviceOf = (settings: Settings, dependencies: ServiceDependencies, sizes = usualSizes): Service => {
  const parts = partsOf(settings, dependencies, sizes)
  return entryPoints(parts.time, serviceOver(parts))
}
