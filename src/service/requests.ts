/**
 * The order of requests. Each connection gets its responses in the order of its requests. A write
 * waits for its transaction, and requests after it wait for the write.
 * (Apache: FollowerRequestProcessor, CommitProcessor.)
 */
import { errorCode } from "../request/error-code.ts"
import { create2Parts, noParts, readRequest } from "../request/reading.ts"
import { writeReplyHeader } from "../request/reply.ts"
import { opCode } from "../request/request.ts"
import * as Jute from "../wire/jute.ts"
import { writeBytes } from "../wire/jute-writer.ts"
import { type Connection, firstPending, isIdle, type Pending, readerOfCopy, shiftPending } from "./connection.ts"
import { noCost } from "./cost.ts"
import { createsEphemeral, orderRequest, parseWrite, writes } from "./ordering.ts"
import { answerRead } from "./reads.ts"
import { type Cost, queued } from "./admission.ts"
import {
  beginFrame,
  beginReply,
  closeConnection,
  countAnswer,
  ordersTransactions,
  removeOutstanding,
  send,
  type ServiceContext,
} from "./service-context.ts"

const reads: ReadonlySet<number> = new Set([
  opCode.exists,
  opCode.getData,
  opCode.getACL,
  opCode.getChildren,
  opCode.getChildren2,
  opCode.checkWatches,
  opCode.removeWatches,
  opCode.multiRead,
  opCode.setWatches,
  opCode.setWatches2,
  opCode.getEphemerals,
  opCode.getAllChildrenNumber,
  opCode.addWatch,
  opCode.whoAmI,
])

/**
 * Makes a local session global, so that it can create an ephemeral node. Returns false if the
 * configuration does not allow this. (Apache: checkUpgradeSession.)
 */
const upgrade = (context: ServiceContext, connection: Connection): boolean => {
  if (!context.settings.localSessionsUpgrade) return false
  const { session, stats } = connection
  connection.isLocal = false
  context.guard.attach(connection, false)
  context.sessions.endLocal(session)
  requestSession(context, session, stats.timeoutMs)
  return true
}

/** Requests the createSession transaction of a global session. */
export const requestSession = (context: ServiceContext, session: bigint, timeoutMs: number): void => {
  if (ordersTransactions(context))
    return orderRequest(context, {
      session,
      cxid: 0,
      owner: context.settings.serverId,
      identities: [],
      request: { _tag: "createSession", timeOut: timeoutMs },
    })
  const request = new Uint8Array(4)
  new DataView(request.buffer).setInt32(0, timeoutMs)
  context.dependencies.forward({ sessionId: session, cxid: 0, opcode: opCode.createSession, request, authinfo: null })
}

/** Queues a request until it is answered. */
const enqueue = (context: ServiceContext, connection: Connection, pending: Pending): void => {
  connection.pending.push(pending)
  connection.stats.outstanding += 1
  context.outstanding += 1
  if (pending.ticket !== undefined) queued(pending.ticket, pending.cost)
  if (pending.awaits === "commit") connection.longestWrite = Math.max(connection.longestWrite, pending.length)
}

/** Removes the oldest request of a connection from the queue, to answer it. */
export const dequeue = (context: ServiceContext, connection: Connection, oldest: Pending): void => {
  shiftPending(connection, context.sizes)
  connection.stats.outstanding -= 1
  removeOutstanding(context, oldest, true)
}

/** Sends a request to the leader. */
const forward = ({ dependencies }: ServiceContext, { session }: Connection, pending: Pending): void => {
  const { bytes, at, end } = readerOfCopy(pending)
  dependencies.forward({
    sessionId: session,
    cxid: pending.xid,
    opcode: pending.type,
    request: bytes.subarray(at, end),
    authinfo: pending.identities,
  })
}

/** Asks for the transaction of a queued write. */
export const submit = (context: ServiceContext, connection: Connection, pending: Pending): void => {
  if (!ordersTransactions(context)) return forward(context, connection, pending)
  orderRequest(context, {
    session: connection.session,
    cxid: pending.xid,
    owner: context.settings.serverId,
    identities: pending.identities,
    request: parseWrite(readerOfCopy(pending), pending.type),
  })
}

const write = (context: ServiceContext, connection: Connection, pending: Pending): void => {
  if (connection.hasMoved) return closeConnection(context, connection, "session_moved")
  if (
    connection.isLocal &&
    createsEphemeral(parseWrite(readerOfCopy(pending), pending.type)) &&
    !upgrade(context, connection)
  ) {
    enqueue(context, connection, { ...pending, awaits: "turn" })
    return answerReady(context, connection)
  }
  enqueue(context, connection, pending)
  submit(context, connection, pending)
}

/** Handles the answer to the oldest sync. */
export const synced = (context: ServiceContext): void => {
  context.syncs.shift()?.(true)
}

/**
 * Asks the leader to answer a queued sync. Without an answer, the request waits for the next role.
 * A leader asks its guard.
 */
export const forwardSync = (context: ServiceContext, connection: Connection, pending: Pending): void => {
  context.syncs.push((isAnswered) => {
    if (!isAnswered) return
    pending.awaits = "turn"
    if (connection.phase === "open") answerReady(context, connection)
  })
  if (ordersTransactions(context)) context.guard.whenCurrent(context.settings.serverId, () => synced(context))
  else forward(context, connection, pending)
}

/** Ends a local session, which needs no transaction. */
const closeLocal = (context: ServiceContext, connection: Connection, xid: number): void => {
  context.sessions.endLocal(connection.session)
  beginReply(context, context.dependencies.tree(), xid)
  send(context, connection)
  closeConnection(context, connection, "client_closed_session")
}

const answerPing = (context: ServiceContext, connection: Connection, xid: number): void => {
  beginReply(context, context.dependencies.tree(), xid)
  send(context, connection)
  connection.stats.lastResponseAtMs = context.dependencies.wallClockMs()
}

/**
 * Handles a ping. On a learner, it waits for the earlier requests, as in ZooKeeper: if a write is
 * stuck, the leader may not hear of the session either, so the client must try another server in
 * time. A server that expires sessions itself has renewed this one, and answers at once.
 */
export const receivePing = (
  context: ServiceContext,
  connection: Connection,
  xid: number,
  receivedAtMs: number,
): void => {
  if (isIdle(connection) || ordersTransactions(context)) return answerPing(context, connection, xid)
  enqueue(context, connection, {
    xid,
    type: opCode.ping,
    receivedAtMs,
    identities: connection.identities,
    awaits: "turn",
    length: 0,
    cost: noCost,
    ticket: connection.transport.ticket,
    copy: undefined,
    from: 0,
    create2Parts: noParts,
  })
}

const answerRequest = (
  context: ServiceContext,
  connection: Connection,
  { xid, type, receivedAtMs, identities }: Pending,
  reader: Jute.Reader,
): void => {
  const tree = context.dependencies.tree()
  if (type === opCode.ping) return answerPing(context, connection, xid)
  if (type === opCode.closeSession) return closeLocal(context, connection, xid)
  if (type === opCode.sync && context.mode !== "read-only") {
    const { at, end } = reader
    const request = readRequest(reader, type)
    const isValid = request !== undefined && !Jute.isMalformed(request)
    const writer = beginReply(context, tree, xid, isValid ? errorCode.ok : errorCode.marshallingError)
    // The response repeats the path of the request. The node need not exist.
    if (isValid) writeBytes(writer, reader.bytes, at, end)
    send(context, connection)
  } else if (reads.has(type)) answerRead(context, connection, tree, xid, type, reader, identities)
  else {
    beginReply(
      context,
      tree,
      xid,
      context.mode === "read-only" ? errorCode.notReadOnly : errorCode.ephemeralOnLocalSession,
    )
    send(context, connection)
  }
  countAnswer(context, connection, tree, xid, receivedAtMs, false)
}

/** Answers queued requests until one of them has to wait. */
export const answerReady = (context: ServiceContext, connection: Connection): void => {
  for (let next = firstPending(connection); next?.awaits === "turn"; next = firstPending(connection)) {
    dequeue(context, connection, next)
    context.load?.beginAnswer(connection, next.type, readerOfCopy(next))
    answerRequest(context, connection, next, readerOfCopy(next))
    context.load?.end()
  }
}

/**
 * The event that a request of this type waits for. Undefined for an operation that clients may not
 * send.
 */
const waitConditionOf = (
  context: ServiceContext,
  connection: Connection,
  type: number,
): Pending["awaits"] | undefined => {
  if (reads.has(type)) return "turn"
  if (type === opCode.sync) {
    const trustsOwnTree = ordersTransactions(context) && context.guard.trustsRole
    return context.mode === "read-only" || trustsOwnTree ? "turn" : "sync"
  }
  if (!writes.has(type)) return undefined
  if (type === opCode.closeSession && connection.isLocal) return "turn"
  return context.mode === "read-only" ? "turn" : "commit"
}

/**
 * Handles a request. The reader is at the start of its body. (Spec: Ask, Read, ReadBehind, Watch
 * and Sync in module Sessions.)
 */
export const receiveRequest = (
  context: ServiceContext,
  connection: Connection,
  { xid, type, receivedAtMs }: Pick<Pending, "xid" | "type" | "receivedAtMs">,
  reader: Jute.Reader,
  cost: Cost,
): void => {
  const waitsFor = waitConditionOf(context, connection, type)
  if (waitsFor === undefined) {
    // The zxid -1 means that nothing was done. (Apache: UnimplementedRequestProcessor.)
    writeReplyHeader(beginFrame(context), xid, -1, -1, errorCode.unimplemented)
    send(context, connection)
    return closeConnection(context, connection, "unknown_operation")
  }
  const length = reader.end - reader.at
  const { identities } = connection
  if (waitsFor === "turn" && isIdle(connection))
    return answerRequest(
      context,
      connection,
      {
        xid,
        type,
        receivedAtMs,
        identities,
        awaits: waitsFor,
        length,
        cost,
        ticket: undefined,
        copy: undefined,
        from: 0,
        create2Parts: noParts,
      },
      reader,
    )
  const copy = context.copyRequest(reader)
  const parts = type === opCode.multi ? create2Parts(reader) : noParts
  const pending: Pending = {
    xid,
    type,
    receivedAtMs,
    identities,
    awaits: waitsFor,
    length,
    cost,
    ticket: connection.transport.ticket,
    copy,
    from: copy.at,
    create2Parts: parts,
  }
  if (waitsFor === "commit") return write(context, connection, pending)
  enqueue(context, connection, pending)
  if (waitsFor === "sync") forwardSync(context, connection, pending)
}
