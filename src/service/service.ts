/**
 * Serves clients while the server has a role: connections, sessions, ordered requests, watches. The
 * service runs in one thread, and every call completes synchronously. Responses to writes and syncs
 * follow later: a write waits until its transaction is applied, and a sync waits for the leader's
 * answer. (Apache: ZooKeeperServer and its request processors.)
 *
 *     frame ──► read ────────────────────────────► response
 *           └─► write ──► propose or forward … applied ──► watch events, response,
 *                                                        reads queued behind the write
 *
 * Apache's servers have nothing like the folder `extensions`, which stands behind guard.ts.
 */
import { intAt } from "../base/int-bytes.ts"
import { usualSizes } from "../base/sizes.ts"
import * as Zxid from "../base/zxid.ts"
import { preparationOf } from "../request/prepare/prepare.ts"
import { opCode, restoreOp } from "../request/request.ts"
import { aclAndQuotaBytesOf, freeRowBytesOf, sessionBytes, treeBytesOf } from "../store/tree/limits.ts"
import { adoptTtlNodesOf353 } from "../store/tree/owner.ts"
import { reclaimMemory } from "../store/tree/packing.ts"
import { writerOf } from "../wire/jute-writer.ts"
import { authenticate, authenticateSasl, isAdmitted } from "./authenticating.ts"
import { containerRemoval, ownerlessRemoval } from "./node-removal.ts"
import { answerReady, dequeue, receivePing, receiveRequest, synced } from "./requests.ts"
import { requestCopies } from "./request-copies.ts"
import { countChanges, type Mode, noCounters, type ServiceStatus, serviceStatusOf, shortNames } from "./statistics.ts"
import { errorCode } from "../request/error-code.ts"
import type { RestoringRequest } from "../request/restoring.ts"
import { type Applied, compactChunks, sessionOf, zxidOf } from "../store/tree/apply.ts"
import { txnType } from "../store/tree/txn.ts"
import type { Tree } from "../store/tree/tree.ts"
import { watchesOf } from "./watch/watches.ts"
import * as Jute from "../wire/jute.ts"
import type { ForwardedRequest, SessionTimeout } from "../wire/quorum-packet-data.ts"
import { connect, openSession, revalidated, sessionMoved, takeOverSession } from "./connecting.ts"
import { auditDeletions, auditWrite } from "./auditing.ts"
import { answerCommit } from "./commits.ts"
import { type Connection, firstPending, newConnection } from "./connection.ts"
import { expireGlobal, expireSessions, heard, noExpiry } from "./expiring.ts"
import { costOf, noCost } from "./cost.ts"
import { type MoveAnswer, passThrough } from "./guard.ts"
import { answerLearnerSyncs, syncLearner } from "./learner-syncs.ts"
import { countLoad, type Load } from "./load.ts"
import { closeAll, endRole, owesAnswers, sendAway, stopReading } from "./leaving.ts"
import { continueMemberChange, isMove, orderRequest, parseWrite } from "./ordering.ts"
import { endOwn, orderForLearner, orderNothing, orderOwn, syncSelf } from "./own-requests.ts"
import type { Cost } from "./admission.ts"
import {
  beginReply,
  closeConnection,
  countAnswer,
  forgetAbandoned,
  isAbandoned,
  type OrderOutcome,
  ordersTransactions,
  type ServiceContext,
  send,
} from "./service-context.ts"
import { sessionRegistryOf } from "./session-registry.ts"
import type { ClientTransport, ServiceDependencies, Settings } from "./dependencies.ts"
import { throttleOf } from "./throttle.ts"
import { entryPoints, readTime } from "./time.ts"
import { limitWatches, sendEvents } from "./watching.ts"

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

/** The state of a service without a role and without clients. */
export const contextOf = (
  settings: Settings,
  dependencies: ServiceDependencies,
  { service: sizes, prepare: prepareSizes }: typeof usualSizes,
): ServiceContext => {
  const counters = noCounters(sizes)
  return {
    throttle: throttleOf(settings.throttle, settings.serverId),
    settings,
    sizes,
    dependencies,
    mode: undefined,
    epoch: 0,
    guard: passThrough,
    nowMs: undefined,
    answered: { atMs: Number.NaN, wallMs: 0 },
    pauses: new Set(),
    pingedAtMs: 0,
    expiry: noExpiry(),
    connections: new Set(),
    bySession: new Map(),
    watches: watchesOf<Connection>(dependencies.wallClockMs()),
    counters,
    load: undefined,
    sessions: sessionRegistryOf(settings, dependencies.wallClockMs, sizes),
    preparation: preparationOf(dependencies.tree, settings.prepare, counters.quotaErrors, prepareSizes),
    copyRequest: requestCopies(settings.lengthMax, sizes),
    frame: writerOf(sizes.firstFrameBytes),
    outstanding: 0,
    identitiesBytes: 0,
    abandoned: new Map(),
    revalidating: new Map(),
    syncs: [],
    ordered: undefined,
    proposed: Zxid.zero,
    memberChanges: new Map(),
    learnerSyncs: [],
  }
}

/** Lets the pool count the data of this service. */
const joinPool = (context: ServiceContext): void => {
  const { settings, dependencies, sessions, watches } = context
  const { lasting, onHeap, transit } = settings.prepare.pool
  lasting.tree = () => treeBytesOf(dependencies.tree())
  settings.prepare.pool.freeRows = () => freeRowBytesOf(dependencies.tree())
  onHeap.tree = () => aclAndQuotaBytesOf(dependencies.tree())
  lasting.sessions = () =>
    sessionBytes * (dependencies.tree().sessions.size + sessions.localTracker().size) + context.identitiesBytes
  onHeap.sessions = lasting.sessions
  lasting.watches = () => watches.bytes
  onHeap.watches = () => watches.heapBytes
  transit.withheld = context.guard.waitingBytes
}

/** The functions of the service with this state. The caller makes them entry points. */
export const serviceOver = (context: ServiceContext): Service => {
  const { settings, dependencies, sessions, counters, guard } = context
  joinPool(context)
  const hasClients = (): boolean => context.mode !== undefined || guard.keepsConnections()

  const request = (connection: Connection, reader: Jute.Reader, cost: Cost): void => {
    const xid = Jute.readInt(reader, "xid")
    const type = Jute.readInt(reader, "type")
    connection.stats.lastOperation = shortNames[type] ?? "NA"
    const now = heard(context, connection)
    if (type === opCode.auth) return authenticate(context, connection, xid, reader)
    if (type === opCode.sasl) return authenticateSasl(context, connection, xid, reader)
    if (!isAdmitted(context, connection)) {
      beginReply(context, dependencies.tree(), xid, errorCode.sessionClosedRequireSaslAuth)
      send(context, connection)
      return closeConnection(context, connection, "authentication_required")
    }
    if (type === opCode.ping) receivePing(context, connection, xid, now)
    else receiveRequest(context, connection, { xid, type, receivedAtMs: now }, reader, cost)
  }

  /** One reader is reused for all frames of a buffer. */
  let reader = Jute.readerOf(new Uint8Array(0), 0, 0, settings.lengthMax)

  const frame = (connection: Connection, bytes: Uint8Array, from: number, to: number, cost: Cost): void => {
    // The wrapper `entryPoint` would slow each request down.
    context.nowMs = undefined
    if (connection.phase === "closed") return
    counters.received += 1
    counters.bytesReceived += to - from
    connection.stats.received += 1
    if (reader.bytes === bytes) Jute.rewind(reader, from, to)
    else reader = Jute.readerOf(bytes, from, to, settings.lengthMax)
    if (connection.phase === "new") {
      counters.connectRequests += 1
      return connect(context, connection, reader)
    }
    if (to - from < headerBytes) return closeConnection(context, connection, "malformed_request")
    counters.requests += 1
    return context.load === undefined
      ? request(connection, reader, cost)
      : context.load.countRequest(connection, reader, () => request(connection, reader, cost))
  }

  const addSession = (session: bigint, timeoutMs: number): void => {
    sessions.add(session, timeoutMs, dependencies.elapsedMs())
    const connection = context.bySession.get(session)
    if (connection?.phase === "connecting" && connection.greeting?.sessionId === 0n) openSession(context, connection)
  }

  /** Answers a write, and the requests that waited for it. */
  const answer = (connection: Connection, tree: Tree, result: Applied): void => {
    const { txn } = result
    const pending = firstPending(connection)
    if (pending?.awaits !== "commit" || pending.xid !== txn.cxid) return
    if (connection.after !== Zxid.zero && Zxid.compare(zxidOf(txn), connection.after) <= 0) return
    const { body } = txn
    // An expiry has the xid 0, which some clients use, too. It must not answer their request.
    if (body.type === txnType.closeSession && pending.type !== opCode.closeSession) return
    dequeue(context, connection, pending)
    // The session has moved: the client continues on its other connection.
    if (body.type === txnType.error && body.err === errorCode.sessionMoved)
      return closeConnection(context, connection, "session_moved")
    answerCommit(context, connection, tree, pending, result)
    auditWrite(context, connection, pending, result)
    countAnswer(context, connection, tree, pending.xid, pending.receivedAtMs, true)
    if (pending.type === opCode.closeSession) closeConnection(context, connection, "client_closed_session")
    else answerReady(context, connection)
  }

  /**
   * Sends the watch events of a transaction, and then the answers that wait for it. (Spec: Apply in
   * module Sessions.)
   */
  const applied = (result: Applied): void => {
    // A server that has ended its role still applies the rest of its log.
    if (!hasClients()) return
    const { bytes, txn } = result
    const { body, failed } = txn
    sendEvents(context, result)
    if (body.type === txnType.closeSession) auditDeletions(context, result)
    if (ordersTransactions(context)) {
      context.preparation.applied(zxidOf(txn))
      answerLearnerSyncs(context)
    }
    const session = sessionOf(txn)
    countChanges(counters.writeTraffic, bytes, body, failed)
    if (body.type === txnType.createSession) addSession(session, body.timeOut)
    else {
      const ends = body.type === txnType.closeSession
      if (ends) sessions.remove(session)
      const wasAbandoned = context.abandoned.size > 0 && isAbandoned(context, session, txn.cxid)
      const connection = context.bySession.get(session)
      if (connection !== undefined) {
        if (!wasAbandoned) answer(connection, dependencies.tree(), result)
        // The session was closed without a request on this connection: it has expired.
        if (ends) closeConnection(context, connection, "session_expired")
        else if (isMove(txn) && connection.phase === "open" && Zxid.compare(zxidOf(txn), connection.after) > 0)
          sessionMoved(context, connection)
      }
    }
    if (context.ordered !== undefined) endOwn(context, session, txn.cxid, body)
    if (body.type === txnType.closeSession && context.abandoned.size > 0) forgetAbandoned(context, session)
    if (context.memberChanges.size > 0) continueMemberChange(context, zxidOf(txn))
    const { ending } = context.expiry
    const wasExpired = body.type === txnType.closeSession && ending.delete(session)
    guard.applied(txn, session)
    if (wasExpired && ending.size === 0) expireGlobal(context)
  }

  const removeContainers = containerRemoval(context)
  const removeOwnerless = ownerlessRemoval(context)

  /** Handles a request that a learner has forwarded. (Spec: AnswerSync in module Sessions.) */
  const forwarded = (learner: number, { sessionId, cxid, opcode, request: body, authinfo }: ForwardedRequest): void => {
    if (!ordersTransactions(context)) return
    if (opcode === opCode.sync) return syncLearner(context, learner)
    const bodyReader = Jute.readerOf(body, 0, body.length, settings.lengthMax)
    if (opcode === restoreOp) return orderForLearner(context, learner, cxid, bodyReader)
    const parsed =
      opcode === opCode.createSession
        ? ({ _tag: "createSession", timeOut: Jute.readInt(bodyReader, "timeOut") } as const)
        : parseWrite(bodyReader, opcode)
    orderRequest(context, {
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
      if (!hasClients() || context.pauses.has("stopping")) return undefined
      const connection = newConnection(transport, dependencies.wallClockMs())
      context.connections.add(connection)
      return {
        frame: (bytes, from, to, cost = noCost) => frame(connection, bytes, from, to, cost),
        costOf: (bytes, from, to) =>
          connection.phase === "open" && to - from >= headerBytes
            ? costOf(context, connection, intAt(bytes, from + xidBytes), bytes, from + headerBytes, to)
            : noCost,
        heard: () => {
          if (connection.phase === "open") heard(context, connection)
        },
        // Clients that send four-letter words never ask for a session, so they get a reason of
        // their own.
        ended: () =>
          closeConnection(context, connection, connection.phase === "new" ? "left_without_session" : "client_left"),
      }
    },
    serve: (mode, epoch) => {
      context.mode = mode
      context.epoch = epoch
      context.pingedAtMs = readTime(context)
      context.preparation.forget()
      if (settings.ttlOf353Enabled) adoptTtlNodesOf353(dependencies.tree())
      sessions.begin(
        ordersTransactions(context),
        dependencies.tree().sessions,
        dependencies.elapsedMs(),
        guard.keepsConnections(),
      )
    },
    stop: () => {
      context.mode = undefined
      closeAll(context)
      endRole(context)
    },
    stopReading: () => stopReading(context),
    owesAnswers: () => owesAnswers(context),
    applied: (result) => {
      if (context.load === undefined) applied(result)
      else context.load.countChange(result, applied)
      // This comes last, because the result refers to a row.
      reclaimMemory(dependencies.tree(), settings.prepare.pool)
    },
    tick: () => {
      expireSessions(context)
      removeContainers()
      removeOwnerless()
      limitWatches(context)
      if (context.mode !== undefined) compactChunks(dependencies.tree())
    },
    forwarded,
    learnerLeft: (learner) => {
      context.learnerSyncs = context.learnerSyncs.filter((one) => one.learner !== learner)
      answerLearnerSyncs(context)
    },
    touched: (learner, touched) => {
      sessions.renewReported(touched, dependencies.elapsedMs())
      guard.servedBy(learner, touched)
    },
    revalidate: (learner, session, respond) => {
      if (!ordersTransactions(context)) return respond(false, Zxid.zero)
      counters.revalidations += 1
      guard.servedBy(learner, [session])
      takeOverSession(context, session, learner, respond)
    },
    takeTouched: () => {
      context.pingedAtMs = readTime(context)
      return sessions.takeTouched()
    },
    review: () => sendAway(context),
    revalidated: (session, isValid, proposed = Zxid.zero) => revalidated(context, session, isValid, proposed),
    synced: () => synced(context),
    orderNothing: () => orderNothing(context),
    order: (restoring, done) => orderOwn(context, restoring, done),
    sync: (done) => syncSelf(context, done),
    countLoad: () => countLoad(context),
    status: serviceStatusOf(context),
  }
}

/** Creates a service without extensions that does not serve clients yet. */
export const serviceOf = (settings: Settings, dependencies: ServiceDependencies, sizes = usualSizes): Service => {
  const context = contextOf(settings, dependencies, sizes)
  return entryPoints(context, serviceOver(context))
}
