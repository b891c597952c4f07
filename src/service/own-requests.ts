/** Requests that a server makes itself to restore a backup. On a learner, the leader orders them. */
import { equal, type Zxid } from "../base/zxid.ts"
import { errorCode } from "../request/error-code.ts"
import { opCode, restoreOp } from "../request/request.ts"
import { readRestoring, type RestoringRequest, writeRestoring } from "../request/restoring.ts"
import type { Body } from "../store/tree/txn-layout.ts"
import { txnType } from "../store/tree/txn.ts"
import type * as Jute from "../wire/jute.ts"
import { orderRequest } from "./ordering.ts"
import { synced } from "./requests.ts"
import { type OrderOutcome, ordersTransactions, type ServiceContext } from "./service-context.ts"

/** The session of these requests. */
const noSession = 0n

/** A zxid that no transaction reaches. */
const never: Zxid = { epoch: 0x7fff_ffff, counter: 0xffff_ffff }

const serverIdentity = { scheme: "super", id: "" } as const

/**
 * Calls `done` when all transactions are applied that were committed before this call. Its argument
 * is false if the role ends first.
 */
export const syncSelf = (context: ServiceContext, done: (isSynced: boolean) => void): void => {
  if (context.mode === undefined || context.mode === "read-only") return done(false)
  context.syncs.push(done)
  if (ordersTransactions(context)) return context.guard.whenCurrent(context.settings.serverId, () => synced(context))
  context.dependencies.forward({
    sessionId: noSession,
    cxid: 0,
    opcode: opCode.sync,
    request: new Uint8Array(4),
    authinfo: null,
  })
}

const finish = (context: ServiceContext, outcome: OrderOutcome): void => {
  const { ordered } = context
  context.ordered = undefined
  ordered?.done(outcome)
}

/** Orders a request that needs no permissions. There must be no other one. */
export const orderOwn = (
  context: ServiceContext,
  request: RestoringRequest,
  done: (outcome: OrderOutcome) => void,
): void => {
  if (context.mode === undefined || context.mode === "read-only") return done("ended")
  // The xid is never 0, because session 0 with xid 0 marks an intermediate configuration.
  const cxid = 1 + (context.settings.serverId & 0xff_ffff)
  const ordered = { cxid, done }
  context.ordered = ordered
  if (ordersTransactions(context))
    return orderRequest(context, { session: noSession, cxid, owner: "server", identities: [serverIdentity], request })
  context.dependencies.forward({
    sessionId: noSession,
    cxid,
    opcode: restoreOp,
    request: writeRestoring(request),
    authinfo: null,
  })
  // A leader of Apache's ignores the request, so there is no transaction before the answer to this
  // sync.
  syncSelf(context, (isSynced) => {
    if (isSynced && context.ordered === ordered) finish(context, "unsupported")
  })
}

/** Lets a leader propose an empty multi. Its xid is not that of a restore, which may be running. */
export const orderNothing = (context: ServiceContext): void => {
  const request = { _tag: "multi", operations: [] } as const
  if (ordersTransactions(context))
    orderRequest(context, { session: noSession, cxid: -1, owner: "server", identities: [], request })
}

/** Orders a request that a learner needs to restore a backup. */
export const orderForLearner = (context: ServiceContext, learner: number, cxid: number, reader: Jute.Reader): void => {
  const before = context.proposed
  orderRequest(context, {
    session: noSession,
    cxid,
    owner: "server",
    identities: [serverIdentity],
    request: readRestoring(reader),
  })
  // A leader whose role is about to end proposes nothing. If it answered the next sync, the learner
  // would take it for a leader of Apache's, so that sync gets no answer. A request that only waits
  // for a reconfig request of an earlier release's session 0 is proposed later.
  if (equal(context.proposed, before) && !context.memberChanges.has(noSession))
    context.learnerSyncs.push({ learner, after: never, isConfirmed: false })
}

/** Ends the server's own request if this transaction is its result. */
export const endOwn = (context: ServiceContext, session: bigint, cxid: number, { type, err }: Body): void => {
  if (session !== noSession || context.ordered?.cxid !== cxid) return
  // Former versions refuse the unknown request in this way.
  finish(
    context,
    !ordersTransactions(context) && type === txnType.error && err === errorCode.marshallingError
      ? "unsupported"
      : "decided",
  )
}

/** Ends all that waits for the leader, because the role ends. */
export const leaveOwn = (context: ServiceContext): void => {
  for (const end of context.syncs.splice(0)) end(false)
  finish(context, "ended")
}
