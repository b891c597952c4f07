/**
 * Creates transactions from requests, on a leader or standalone server.
 * (Apache: PrepRequestProcessor.pRequest, ZooKeeperServer.close.)
 */
import { equal, type Zxid } from "../base/zxid.ts"
import type { Identity } from "../request/prepare/access.ts"
import { isStep } from "../request/prepare/reconfiguring.ts"
import { errorCode } from "../request/error-code.ts"
import { readRequest } from "../request/reading.ts"
import { opCode, type WriteRequest } from "../request/request.ts"
import type { Layout } from "../store/tree/txn-layout.ts"
import { txnType } from "../store/tree/txn.ts"
import * as Jute from "../wire/jute.ts"
import type { ServiceContext } from "./service-context.ts"
import type { Owner } from "./session-registry.ts"

/** A parsed request; undefined for an operation that is not a write. */
type ParsedRequest = WriteRequest | Jute.Malformed | undefined

/** A write request with its origin. */
type SubmittedWrite = {
  readonly session: bigint
  readonly cxid: number
  /**
   * The id of the server to which the client is connected. "server" for a request that this server
   * makes itself. For such a request, no session needs to be open.
   */
  readonly owner: Owner | "server"
  readonly identities: readonly Identity[]
  readonly request: ParsedRequest
}

/**
 * An unfinished reconfig request. It can need several transactions; the last one answers the
 * client.
 */
export type MemberChange = {
  readonly write: SubmittedWrite
  readonly request: Extract<WriteRequest, { readonly _tag: "reconfig" }>
  /**
   * The last transaction proposed for this request; undefined before the first. `isStep`: another
   * transaction must follow. `isUnanswered`: the session has moved, so this transaction answers no
   * client.
   */
  latest: { readonly zxid: Zxid; readonly isStep: boolean; readonly isUnanswered: boolean } | undefined
  /** Later requests of the same session, which are proposed after this one is finished. */
  readonly waiting: SubmittedWrite[]
}

/**
 * The client operations that need a transaction. createSession is not included, because servers
 * request it, not clients.
 */
export const writes: ReadonlySet<number> = new Set([
  opCode.create,
  opCode.create2,
  opCode.createContainer,
  opCode.createTTL,
  opCode.delete,
  opCode.setData,
  opCode.setACL,
  opCode.multi,
  opCode.reconfig,
  opCode.closeSession,
])

/**
 * Parses the body of a write. Returns undefined for any other operation, which a learner can
 * forward by mistake.
 */
export const parseWrite = (reader: Jute.Reader, type: number): ParsedRequest =>
  writes.has(type) ? (readRequest(reader, type) as ParsedRequest) : undefined

/** True if a request creates an ephemeral node. */
export const createsEphemeral = (request: ParsedRequest): boolean => {
  if (request === undefined || Jute.isMalformed(request)) return false
  if (request._tag === "multi")
    return request.operations.some((operation) => operation._tag !== "check" && createsEphemeral(operation))
  return (request._tag === "create" || request._tag === "create2") && (request.flags === 1 || request.flags === 3)
}

const refused = (err: number): { readonly _tag: "refused"; readonly err: number } => ({ _tag: "refused", err })

/** Returns the request if its session can send it now, and an error code otherwise. */
const checkedRequest = (context: ServiceContext, write: SubmittedWrite): WriteRequest | ReturnType<typeof refused> => {
  const { sessions } = context
  const { session, owner, request } = write
  // A session that has moved gets `sessionMoved` even for a malformed request. Its new server would
  // take any other error for the result of a request with the same xid.
  if (request === undefined || Jute.isMalformed(request))
    return refused(hasMoved(context, write) ? errorCode.sessionMoved : errorCode.marshallingError)
  if (owner === "server" || request._tag === "createSession") return request
  const err = sessions.refusal(session, owner)
  if (err !== errorCode.ok) return refused(err)
  // An unknown session can be a local one or one that has ended. In both cases nothing would delete
  // its ephemeral nodes, so it may create none.
  return createsEphemeral(request) && sessions.tracker().stateOf(session) !== "open"
    ? refused(errorCode.sessionExpired)
    : request
}

/**
 * Creates the serialized transaction of a request. For a refused request, this is a transaction of
 * type error with the error code.
 */
const transactionOf = (
  context: ServiceContext,
  write: SubmittedWrite,
  request: ReturnType<typeof checkedRequest>,
  zxid: Zxid,
): Uint8Array => {
  const { dependencies, preparation, sessions, counters } = context
  context.proposed = zxid
  if (request._tag === "closeSession") sessions.markClosing(write.session)
  // Register the session now, because its next request may be proposed before this transaction is
  // applied. This happens when a local session becomes global to create an ephemeral node.
  if (request._tag === "createSession") sessions.add(write.session, request.timeOut, dependencies.elapsedMs())
  const bytes = preparation.prepare({ ...write, request }, zxid, dependencies.wallClockMs())
  const { length } = bytes
  counters.lastProposalBytes = length
  counters.maxProposalBytes = Math.max(counters.maxProposalBytes, length)
  counters.minProposalBytes = counters.minProposalBytes === -1 ? length : Math.min(counters.minProposalBytes, length)
  return bytes
}

/** True if the session has moved to another server since its request. */
const hasMoved = ({ sessions }: ServiceContext, { session, owner }: SubmittedWrite): boolean =>
  owner !== "server" && sessions.refusal(session, owner) === errorCode.sessionMoved

/**
 * The session and xid in the transaction of a reconfig request whose client has moved to another
 * server. With the client's own session and xid, that server could mistake the transaction for the
 * result of a later request. The xid is not 0, because session 0 with xid 0 marks an intermediate
 * configuration.
 */
const noClient = { session: 0n, cxid: -1 } as const

/** The xid in the error transaction that records the move of a session. */
export const moveXid = -0x8000_0000

/** True for the record of a move. The xid alone does not tell, because a client's write can have any. */
export const isMove = ({ cxid, body }: Layout): boolean =>
  cxid === moveXid && body.type === txnType.error && body.err === errorCode.sessionMoved

/**
 * Proposes the record that a session has moved to another server, and calls `proposed` with its
 * zxid.
 */
export const recordMove = (context: ServiceContext, session: bigint, proposed: (zxid: Zxid) => void): void =>
  context.dependencies.propose((zxid) => {
    const write = { session, cxid: moveXid, owner: "server", identities: [], request: undefined } as const
    const bytes = transactionOf(context, write, refused(errorCode.sessionMoved), zxid)
    proposed(zxid)
    return bytes
  })

const changeMembers = (context: ServiceContext, change: MemberChange): void =>
  context.dependencies.propose((zxid) => {
    const { latest, request, write } = change
    // A change that has started is completed, even if its session moves or ends.
    const isUnanswered = latest !== undefined && hasMoved(context, write)
    const submitted = isUnanswered ? { ...write, ...noClient } : write
    const bytes = transactionOf(
      context,
      submitted,
      latest === undefined ? checkedRequest(context, write) : request,
      zxid,
    )
    change.latest = { zxid, isStep: isStep(bytes), isUnanswered }
    return bytes
  })

/** Continues a reconfig request after its transaction with this zxid is applied. */
export const continueMemberChange = (context: ServiceContext, zxid: Zxid): void => {
  const change = [...context.memberChanges.values()].find(
    ({ latest }) => latest !== undefined && equal(latest.zxid, zxid),
  )
  if (change === undefined) return
  const { latest, write, waiting } = change
  if (latest?.isStep === true) return changeMembers(context, change)
  context.memberChanges.delete(write.session)
  // The server that has forwarded the request waits for a transaction with the session and xid of
  // the request, so it gets one with an error.
  if (latest?.isUnanswered === true)
    context.dependencies.propose((next) => transactionOf(context, write, refused(errorCode.sessionMoved), next))
  for (const next of waiting) orderRequest(context, next)
}

/**
 * Proposes the transaction of a request. A request that fails becomes a transaction of type error.
 * A reconfig can need several transactions. (Spec: Order in module Sessions.)
 */
export const orderRequest = (context: ServiceContext, write: SubmittedWrite): void => {
  const { session, request } = write
  const before = context.memberChanges.size === 0 ? undefined : context.memberChanges.get(session)
  if (before !== undefined) before.waiting.push(write)
  else if (request?._tag === "reconfig") {
    const change: MemberChange = { write, request, latest: undefined, waiting: [] }
    context.memberChanges.set(session, change)
    changeMembers(context, change)
  } else context.dependencies.propose((zxid) => transactionOf(context, write, checkedRequest(context, write), zxid))
}
