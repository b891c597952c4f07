/**
 * Creates transactions from requests, on a leader or standalone server.
 * (Apache: PrepRequestProcessor.pRequest, ZooKeeperServer.close.)
 */
import type { Sizes } from "../../base/sizes.ts"
import { equal, zero, type Zxid } from "../../base/zxid.ts"
import { errorCode } from "../../request/error-code.ts"
import type { Identity } from "../../request/prepare/access.ts"
import type { Preparation } from "../../request/prepare/prepare.ts"
import { isStep } from "../../request/prepare/reconfiguring.ts"
import { readRequest } from "../../request/reading.ts"
import { opCode, type WriteRequest } from "../../request/request.ts"
import { exemptXid, isKeyInUse, knownKey } from "../../store/tree/session-key.ts"
import { txnType } from "../../store/tree/txn.ts"
import type { Layout } from "../../store/tree/txn-layout.ts"
import * as Jute from "../../wire/jute.ts"
import type { ServiceDependencies, Settings } from "../dependencies.ts"
import type { Guard } from "../guard.ts"
import { isPublicLocal, type Passwords } from "../registry/password.ts"
import type { Owner, SessionRegistry } from "../registry/session-registry.ts"
import { ordersTransactions, type Role } from "../role.ts"
import type { Counters } from "../statistics/counters.ts"

export type Ordering = {
  readonly preparation: Preparation
  /**
   * The zxid of the last transaction that this server has proposed in its current role; zero if
   * there is none.
   */
  proposed: Zxid
  /** True if the session key is in use after that transaction; undefined if no proposal has said so. */
  usesKey: boolean | undefined
  /** Unfinished reconfig requests, by session, on the server that orders transactions. */
  readonly memberChanges: Map<bigint, MemberChange>
  /** Syncs of learners, in order. Each waits for a confirmation, and for the commit of `after`. */
  learnerSyncs: { readonly learner: number; readonly after: Zxid; isConfirmed: boolean }[]

  readonly settings: Settings
  readonly sizes: Sizes["service"]
  readonly dependencies: ServiceDependencies
  readonly role: Readonly<Role>
  readonly guard: Guard
  readonly counters: Counters
  readonly registry: SessionRegistry
  readonly passwords: Readonly<Passwords>
}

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
  /** True if the transaction begins or ends the use of the session key. */
  readonly switchesKey?: boolean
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
const checkedRequest = (ordering: Ordering, write: SubmittedWrite): WriteRequest | ReturnType<typeof refused> => {
  const { registry } = ordering
  const { session, owner, request } = write
  // A session that has moved gets `sessionMoved` even for a malformed request. Its new server would
  // take any other error for the result of a request with the same xid.
  if (request === undefined || Jute.isMalformed(request))
    return refused(hasMoved(ordering, write) ? errorCode.sessionMoved : errorCode.marshallingError)
  if (owner === "server" || request._tag === "createSession") return request
  const err = registry.refusal(session, owner)
  if (err !== errorCode.ok) return refused(err)
  // An unknown session can be a local one or one that has ended. In both cases nothing would delete
  // its ephemeral nodes, so it may create none.
  return createsEphemeral(request) && registry.tracker().stateOf(session) !== "open"
    ? refused(errorCode.sessionExpired)
    : request
}

/** True if a known session key is in use after the last proposal. */
export const usesKey = (ordering: Ordering): boolean => {
  const tree = ordering.dependencies.tree()
  return ordering.usesKey ?? (isKeyInUse(tree) && knownKey(tree) !== undefined)
}

/** The session key for the next proposal, or null. A member that is down changes nothing. */
export const nextKey = (ordering: Ordering): string | null => {
  const { secrets, tree } = ordering.dependencies
  if (secrets === undefined || !(secrets.allCanUse() ?? ordering.usesKey ?? isKeyInUse(tree()))) return null
  return knownKey(tree()) ?? secrets.newKey
}

/** Decides the key in a transaction. A createSession ends its use without any addition. */
const proposeKey = (ordering: Ordering, { switchesKey }: SubmittedWrite): string | null | undefined => {
  const key = nextKey(ordering)
  ordering.usesKey = key !== null
  return switchesKey === true ? key : (key ?? undefined)
}

/**
 * Creates the serialized transaction of a request. For a refused request, this is a transaction of
 * type error with the error code.
 */
const transactionOf = (
  ordering: Ordering,
  write: SubmittedWrite,
  request: ReturnType<typeof checkedRequest>,
  zxid: Zxid,
): Uint8Array => {
  const { dependencies, preparation, registry, counters } = ordering
  ordering.proposed = zxid
  if (request._tag === "closeSession") registry.markClosing(write.session)
  // Register the session now, because its next request may be proposed before this transaction is
  // applied. This happens when a local session becomes global to create an ephemeral node.
  if (request._tag === "createSession") registry.add(write.session, request.timeOut, dependencies.elapsedMs())
  const { session, cxid, identities, switchesKey } = write
  const sessionKey = request._tag === "createSession" || switchesKey === true ? proposeKey(ordering, write) : undefined
  const bytes = preparation.prepare(
    { session, cxid, identities, request, sessionKey },
    zxid,
    dependencies.wallClockMs(),
  )
  const { length } = bytes
  counters.lastProposalBytes = length
  counters.maxProposalBytes = Math.max(counters.maxProposalBytes, length)
  counters.minProposalBytes = counters.minProposalBytes === -1 ? length : Math.min(counters.minProposalBytes, length)
  return bytes
}

/** True if the session has moved to another server since its request. */
const hasMoved = ({ registry }: Ordering, { session, owner }: SubmittedWrite): boolean =>
  owner !== "server" && registry.refusal(session, owner) === errorCode.sessionMoved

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
export const recordMove = (ordering: Ordering, session: bigint, proposed: (zxid: Zxid) => void): void =>
  ordering.dependencies.propose((zxid) => {
    const write = { session, cxid: moveXid, owner: "server", identities: [], request: undefined } as const
    const bytes = transactionOf(ordering, write, refused(errorCode.sessionMoved), zxid)
    proposed(zxid)
    return bytes
  })

const changeMembers = (ordering: Ordering, change: MemberChange): void =>
  ordering.dependencies.propose((zxid) => {
    const { latest, request, write } = change
    // A change that has started is completed, even if its session moves or ends.
    const isUnanswered = latest !== undefined && hasMoved(ordering, write)
    const submitted = isUnanswered ? { ...write, ...noClient } : write
    const bytes = transactionOf(
      ordering,
      submitted,
      latest === undefined ? checkedRequest(ordering, write) : request,
      zxid,
    )
    change.latest = { zxid, isStep: isStep(bytes), isUnanswered }
    return bytes
  })

/** Continues a reconfig request after its transaction with this zxid is applied. */
export const continueMemberChange = (ordering: Ordering, zxid: Zxid): void => {
  const change = [...ordering.memberChanges.values()].find(
    ({ latest }) => latest !== undefined && equal(latest.zxid, zxid),
  )
  if (change === undefined) return
  const { latest, write, waiting } = change
  if (latest?.isStep === true) return changeMembers(ordering, change)
  ordering.memberChanges.delete(write.session)
  // The server that has forwarded the request waits for a transaction with the session and xid of
  // the request, so it gets one with an error.
  if (latest?.isUnanswered === true)
    ordering.dependencies.propose((next) => transactionOf(ordering, write, refused(errorCode.sessionMoved), next))
  for (const next of waiting) orderRequest(ordering, next)
}

/**
 * Proposes the transaction of a request. A request that fails becomes a transaction of type error.
 * A reconfig can need several transactions. (Spec: Order in module Sessions.)
 */
export const orderRequest = (ordering: Ordering, write: SubmittedWrite): void => {
  const { session, request } = write
  const before = ordering.memberChanges.size === 0 ? undefined : ordering.memberChanges.get(session)
  if (before !== undefined) before.waiting.push(write)
  else if (request?._tag === "reconfig") {
    const change: MemberChange = { write, request, latest: undefined, waiting: [] }
    ordering.memberChanges.set(session, change)
    changeMembers(ordering, change)
  } else ordering.dependencies.propose((zxid) => transactionOf(ordering, write, checkedRequest(ordering, write), zxid))
}

/** Requests the createSession transaction of a global session. */
export const requestSession = (ordering: Ordering, session: bigint, timeoutMs: number): void => {
  const cxid = isPublicLocal(ordering.passwords, session) ? exemptXid : 0
  if (ordersTransactions(ordering.role))
    return orderRequest(ordering, {
      session,
      cxid,
      owner: ordering.settings.serverId,
      identities: [],
      request: { _tag: "createSession", timeOut: timeoutMs },
    })
  const request = new Uint8Array(4)
  new DataView(request.buffer).setInt32(0, timeoutMs)
  ordering.dependencies.forward({ sessionId: session, cxid, opcode: opCode.createSession, request, authinfo: null })
}

/** Forgets the proposals of a role that ends. */
export const endOrdering = (ordering: Ordering): void => {
  ordering.learnerSyncs.length = 0
  ordering.proposed = zero
  ordering.usesKey = undefined
  ordering.memberChanges.clear()
  ordering.preparation.forget()
}
