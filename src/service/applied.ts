/**
 * Sends the watch events of a transaction, and then the answers that wait for it. (Spec: Apply in
 * module Sessions.)
 */
import * as Zxid from "../base/zxid.ts"
import { errorCode } from "../request/error-code.ts"
import { opCode } from "../request/request.ts"
import { type Applied, sessionOf, zxidOf } from "../store/tree/apply.ts"
import type { Tree } from "../store/tree/tree.ts"
import { txnType } from "../store/tree/txn.ts"
import { type Connection, firstPending } from "./connection.ts"
import { closeConnection } from "./connections.ts"
import { answerLearnerSyncs } from "./ordering/learner-syncs.ts"
import { continueMemberChange, isMove } from "./ordering/ordering.ts"
import type { Parts } from "./parts.ts"
import { auditDeletions, auditWrite } from "./requests/auditing.ts"
import { answerCommit } from "./requests/commits.ts"
import { endOwn } from "./requests/own-requests.ts"
import { answerReady, dequeue } from "./requests/requests.ts"
import { forgetAbandoned, isAbandoned } from "./requests/state.ts"
import { ordersTransactions } from "./role.ts"
import { addSession, sessionMoved } from "./sessions/connecting.ts"
import { expireGlobal } from "./sessions/expiring.ts"
import { countChanges } from "./statistics/counters.ts"
import { countAnswer } from "./statistics/statistics.ts"
import { sendEvents } from "./watches/watching.ts"

/** Creates the function that handles each transaction after it was applied to the tree. */
export const appliedOf = (parts: Parts, hasClients: () => boolean): ((result: Applied) => void) => {
  const { dependencies, guard, role, statistics, output, connections, registry } = parts
  const { watching, ordering, requests, sessions } = parts
  const { counters } = statistics

  /** Answers a write, and the requests that waited for it. */
  const answer = (connection: Connection, tree: Tree, result: Applied): void => {
    const { txn } = result
    const pending = firstPending(connection)
    if (pending?.awaits !== "commit" || pending.xid !== txn.cxid) return
    if (connection.after !== Zxid.zero && Zxid.compare(zxidOf(txn), connection.after) <= 0) return
    const { body } = txn
    // An expiry has the xid 0, which some clients use, too. It must not answer their request.
    if (body.type === txnType.closeSession && pending.type !== opCode.closeSession) return
    dequeue(requests, connection, pending)
    // The session has moved: the client continues on its other connection.
    if (body.type === txnType.error && body.err === errorCode.sessionMoved)
      return closeConnection(connections, connection, "session_moved")
    answerCommit(output, connection, tree, pending, result)
    auditWrite(dependencies, connection, pending, result)
    countAnswer(statistics, connection, tree, pending.xid, pending.receivedAtMs, true)
    if (pending.type === opCode.closeSession) closeConnection(connections, connection, "client_closed_session")
    else answerReady(requests, connection)
  }

  return (result: Applied): void => {
    // A server that has ended its role still applies the rest of its log.
    if (!hasClients()) return
    const { txn } = result
    const { body } = txn
    sendEvents(watching, result)
    if (body.type === txnType.closeSession) auditDeletions(dependencies, result)
    if (ordersTransactions(role)) {
      ordering.preparation.applied(zxidOf(txn))
      answerLearnerSyncs(ordering)
    }
    const session = sessionOf(txn)
    countChanges(counters.writeTraffic, result)
    if (body.type === txnType.createSession) addSession(sessions, session, body.timeOut)
    else {
      const ends = body.type === txnType.closeSession
      if (ends) registry.remove(session)
      const wasAbandoned = requests.abandoned.size > 0 && isAbandoned(requests, session, txn.cxid)
      const connection = connections.bySession.get(session)
      if (connection !== undefined) {
        if (!wasAbandoned) answer(connection, dependencies.tree(), result)
        // The session was closed without a request on this connection: it has expired.
        if (ends) closeConnection(connections, connection, "session_expired")
        else if (isMove(txn) && connection.phase === "open" && Zxid.compare(zxidOf(txn), connection.after) > 0)
          sessionMoved(sessions, connection)
      }
    }
    if (requests.ordered !== undefined) endOwn(requests, session, txn.cxid, body)
    if (body.type === txnType.closeSession && requests.abandoned.size > 0) forgetAbandoned(requests, session)
    if (ordering.memberChanges.size > 0) continueMemberChange(ordering, zxidOf(txn))
    const { ending } = sessions.expiry
    const wasExpired = body.type === txnType.closeSession && ending.delete(session)
    guard.applied(txn, session)
    if (wasExpired && ending.size === 0) expireGlobal(sessions)
  }
}
