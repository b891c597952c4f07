/** Orders the writes that servers make themselves, without a session. */
import { equal, type Zxid } from "../../base/zxid.ts"
import { readRestoring } from "../../request/restoring.ts"
import type * as Jute from "../../wire/jute.ts"
import { ordersTransactions } from "../role.ts"
import { nextKey, type Ordering, orderRequest, usesKey } from "./ordering.ts"

/** The session of these requests. */
export const noSession = 0n

/** A zxid that no transaction reaches. */
const never: Zxid = { epoch: 0x7fff_ffff, counter: 0xffff_ffff }

/** The identity that needs no permissions. */
export const serverIdentity = { scheme: "super", id: "" } as const

/** Lets a leader propose an empty multi. Its xid is not that of a restore, which may be running. */
export const orderNothing = (ordering: Ordering, switchesKey = false): void => {
  const request = { _tag: "multi", operations: [] } as const
  if (ordersTransactions(ordering.role))
    orderRequest(ordering, { session: noSession, cxid: -1, owner: "server", identities: [], request, switchesKey })
}

/**
 * Lets a leader begin or end the use of the session key, if that cannot wait for the next
 * createSession. Clients that reconnect need the end, and local sessions need the beginning.
 */
export const reviewKey = (ordering: Ordering): void => {
  if (!ordersTransactions(ordering.role)) return
  const isWanted = nextKey(ordering) !== null
  if (isWanted !== usesKey(ordering) && (!isWanted || ordering.settings.localSessions)) orderNothing(ordering, true)
}

/** Orders a request that a learner needs to restore a backup. */
export const orderForLearner = (ordering: Ordering, learner: number, cxid: number, reader: Jute.Reader): void => {
  const before = ordering.proposed
  orderRequest(ordering, {
    session: noSession,
    cxid,
    owner: "server",
    identities: [serverIdentity],
    request: readRestoring(reader),
  })
  // A leader whose role is about to end proposes nothing. If it answered the next sync, the learner
  // would take it for a leader of Apache's, so that sync gets no answer. A request that only waits
  // for a reconfig request of an earlier release's session 0 is proposed later.
  if (equal(ordering.proposed, before) && !ordering.memberChanges.has(noSession))
    ordering.learnerSyncs.push({ learner, after: never, isConfirmed: false })
}
