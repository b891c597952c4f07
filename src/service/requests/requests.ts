/**
 * The order of requests. Each connection gets its responses in the order of its requests. A write
 * waits for its transaction, and requests after it wait for the write.
 * (Apache: FollowerRequestProcessor, CommitProcessor.)
 */
import { errorCode } from "../../request/error-code.ts"
import { create2Parts, noParts, readRequest } from "../../request/reading.ts"
import { writeReplyHeader } from "../../request/reply.ts"
import { opCode } from "../../request/request.ts"
import * as Jute from "../../wire/jute.ts"
import { writeBytes } from "../../wire/jute-writer.ts"
import { type Cost, queued } from "../admission.ts"
import { mustWait } from "../backlog.ts"
import { type Connection, firstPending, isIdle, type Pending, readerOfCopy, shiftPending } from "../connection.ts"
import { closeConnection } from "../connections.ts"
import { createsEphemeral, orderRequest, parseWrite, requestSession, writes } from "../ordering/ordering.ts"
import { beginFrame, beginReply, send } from "../output.ts"
import { ordersTransactions } from "../role.ts"
import { countAnswer } from "../statistics/statistics.ts"
import { immediateRead, noCost } from "./cost.ts"
import { answerRead } from "./reads.ts"
import { removeOutstanding, type Requests } from "./state.ts"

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
const upgrade = (requests: Requests, connection: Connection): boolean => {
  if (!requests.settings.localSessionsUpgrade) return false
  const { session, stats } = connection
  connection.isLocal = false
  requests.guard.attach(connection, false)
  requests.registry.endLocal(session)
  requestSession(requests.ordering, session, stats.timeoutMs)
  return true
}

/** Queues a request until it is answered. */
const enqueue = (requests: Requests, connection: Connection, pending: Pending): void => {
  connection.pending.push(pending)
  connection.stats.outstanding += 1
  requests.outstanding += 1
  if (pending.ticket !== undefined) queued(pending.ticket, pending.cost)
  if (pending.awaits === "commit") connection.longestWrite = Math.max(connection.longestWrite, pending.length)
}

/** Removes the oldest request of a connection from the queue, to answer it. */
export const dequeue = (requests: Requests, connection: Connection, oldest: Pending): void => {
  shiftPending(connection, requests.sizes)
  connection.stats.outstanding -= 1
  removeOutstanding(requests, oldest, true)
}

/** Sends a request to the leader. */
const forward = ({ dependencies }: Requests, { session }: Connection, pending: Pending): void => {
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
export const submit = (requests: Requests, connection: Connection, pending: Pending): void => {
  if (!ordersTransactions(requests.role)) return forward(requests, connection, pending)
  orderRequest(requests.ordering, {
    session: connection.session,
    cxid: pending.xid,
    owner: requests.settings.serverId,
    identities: pending.identities,
    request: parseWrite(readerOfCopy(pending), pending.type),
  })
}

const write = (requests: Requests, connection: Connection, pending: Pending): void => {
  // The guard may have postponed earlier reads, which must not see this write.
  answerReady(requests, connection)
  if (connection.phase === "closed") return
  if (connection.hasMoved) return closeConnection(requests.connections, connection, "session_moved")
  if (
    connection.isLocal &&
    createsEphemeral(parseWrite(readerOfCopy(pending), pending.type)) &&
    !upgrade(requests, connection)
  ) {
    enqueue(requests, connection, { ...pending, awaits: "turn" })
    return answerReady(requests, connection)
  }
  enqueue(requests, connection, pending)
  submit(requests, connection, pending)
}

/** Handles the answer to the oldest sync. */
export const synced = (requests: Requests): void => {
  requests.syncs.shift()?.(true)
}

/**
 * Asks the leader to answer a queued sync. Without an answer, the request waits for the next role.
 * A leader asks its guard.
 */
export const forwardSync = (requests: Requests, connection: Connection, pending: Pending): void => {
  requests.syncs.push((isAnswered) => {
    if (!isAnswered) return
    pending.awaits = "turn"
    if (connection.phase === "open") answerReady(requests, connection)
  })
  if (ordersTransactions(requests.role)) requests.guard.delaySync(() => synced(requests))
  else forward(requests, connection, pending)
}

/** Ends a local session, which needs no transaction. */
const closeLocal = (requests: Requests, connection: Connection, xid: number): void => {
  requests.registry.endLocal(connection.session)
  beginReply(requests.output, requests.dependencies.tree(), xid)
  send(requests.output, connection)
  closeConnection(requests.connections, connection, "client_closed_session")
}

/** A ping overtakes the backlog. It then has no zxid, because a client that has seen a zxid asks for no events up to it. */
const noZxid = { zxidHigh: -1, zxidLow: -1 }

const answerPing = (requests: Requests, connection: Connection, xid: number): void => {
  const { output } = requests
  beginReply(output, mustWait(output.backlog, connection) ? noZxid : requests.dependencies.tree(), xid)
  send(output, connection, true, false)
  connection.stats.lastResponseAtMs = requests.dependencies.wallClockMs()
}

/**
 * Handles a ping. On a learner, it waits for the earlier requests, as in ZooKeeper: if a write is
 * stuck, the leader may not hear of the session either, so the client must try another server in
 * time. A server that expires sessions itself has renewed this one, and answers at once.
 */
export const receivePing = (requests: Requests, connection: Connection, xid: number, receivedAtMs: number): void => {
  if (isIdle(connection) || ordersTransactions(requests.role)) return answerPing(requests, connection, xid)
  enqueue(requests, connection, {
    xid,
    type: opCode.ping,
    receivedAtMs,
    identities: connection.identities,
    awaits: "turn",
    missed: undefined,
    length: 0,
    cost: noCost,
    ticket: connection.transport.ticket,
    copy: undefined,
    from: 0,
    create2Parts: noParts,
  })
}

const answerRequest = (
  requests: Requests,
  connection: Connection,
  { xid, type, receivedAtMs, identities }: Pending,
  reader: Jute.Reader,
): void => {
  const tree = requests.dependencies.tree()
  if (type === opCode.ping) return answerPing(requests, connection, xid)
  if (type === opCode.closeSession) return closeLocal(requests, connection, xid)
  if (type === opCode.sync && requests.role.mode !== "read-only") {
    const { at, end } = reader
    const request = readRequest(reader, type)
    const isValid = request !== undefined && !Jute.isMalformed(request)
    const writer = beginReply(requests.output, tree, xid, isValid ? errorCode.ok : errorCode.marshallingError)
    // The response repeats the path of the request. The node need not exist.
    if (isValid) writeBytes(writer, reader.bytes, at, end)
    send(requests.output, connection)
  } else if (reads.has(type)) answerRead(requests, connection, tree, xid, type, reader, identities)
  else {
    beginReply(
      requests.output,
      tree,
      xid,
      requests.role.mode === "read-only" ? errorCode.notReadOnly : errorCode.ephemeralOnLocalSession,
    )
    send(requests.output, connection)
  }
  countAnswer(requests.statistics, connection, tree, xid, receivedAtMs, false)
}

/** Answers queued requests until one of them has to wait. */
export const answerReady = (requests: Requests, connection: Connection): void => {
  for (let next = firstPending(connection); next?.awaits === "turn"; next = firstPending(connection)) {
    if (next.missed !== undefined && requests.guard.delaysRead(connection, next.missed)) return
    dequeue(requests, connection, next)
    requests.statistics.load?.beginAnswer(connection, next.type, readerOfCopy(next))
    answerRequest(requests, connection, next, readerOfCopy(next))
    requests.statistics.load?.end()
  }
}

/**
 * The event that a request of this type waits for. Undefined for an operation that clients may not
 * send.
 */
const waitConditionOf = (requests: Requests, connection: Connection, type: number): Pending["awaits"] | undefined => {
  if (reads.has(type)) return "turn"
  if (type === opCode.sync) {
    const trustsOwnTree = ordersTransactions(requests.role) && requests.guard.trustsRole
    return requests.role.mode === "read-only" || trustsOwnTree ? "turn" : "sync"
  }
  if (!writes.has(type)) return undefined
  if (type === opCode.closeSession && connection.isLocal) return "turn"
  return requests.role.mode === "read-only" ? "turn" : "commit"
}

/**
 * Handles a request. The reader is at the start of its body. (Spec: Ask, Read, ReadBehind, Watch
 * and Sync in module Sessions.)
 */
export const receiveRequest = (
  requests: Requests,
  connection: Connection,
  { xid, type, receivedAtMs }: Pick<Pending, "xid" | "type" | "receivedAtMs">,
  reader: Jute.Reader,
  cost: Cost,
): void => {
  const waitsFor = waitConditionOf(requests, connection, type)
  if (waitsFor === undefined) {
    // The zxid -1 means that nothing was done. (Apache: UnimplementedRequestProcessor.)
    writeReplyHeader(beginFrame(requests.output), xid, -1, -1, errorCode.unimplemented)
    send(requests.output, connection)
    return closeConnection(requests.connections, connection, "unknown_operation")
  }
  const length = reader.end - reader.at
  const { identities } = connection
  const missed =
    cost !== immediateRead && reads.has(type)
      ? requests.guard.missedBy(connection, type, reader.bytes, reader.at, reader.end)?.zxid
      : undefined
  if (waitsFor === "turn" && missed === undefined && isIdle(connection))
    return answerRequest(
      requests,
      connection,
      {
        xid,
        type,
        receivedAtMs,
        identities,
        awaits: waitsFor,
        missed,
        length,
        cost,
        ticket: undefined,
        copy: undefined,
        from: 0,
        create2Parts: noParts,
      },
      reader,
    )
  const copy = requests.copyRequest(reader)
  const parts = type === opCode.multi ? create2Parts(reader) : noParts
  const pending: Pending = {
    xid,
    type,
    receivedAtMs,
    identities,
    awaits: waitsFor,
    missed,
    length,
    cost,
    ticket: connection.transport.ticket,
    copy,
    from: copy.at,
    create2Parts: parts,
  }
  if (waitsFor === "commit") return write(requests, connection, pending)
  enqueue(requests, connection, pending)
  if (waitsFor === "sync") forwardSync(requests, connection, pending)
  else if (missed !== undefined && firstPending(connection) === pending) answerReady(requests, connection)
}
