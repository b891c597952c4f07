/**
 * A client may have moved to another server unnoticed, and a write of its former connection must
 * not overtake its later requests. A new leader does not know the owners of sessions. So leaders
 * record each move as a transaction, and a server holds only if it has seen all of them.
 */
import * as Zxid from "../../../base/zxid.ts"
import { lastZxid, zxidOf } from "../../../store/tree/apply.ts"
import { txnType } from "../../../store/tree/txn.ts"
import type { Layout } from "../../../store/tree/txn-layout.ts"
import type { Move, MoveAnswer } from "../../guard.ts"
import { recordMove } from "../../ordering/ordering.ts"
import type { Mode } from "../../role.ts"
import { type Holds, type Moves, noMoves } from "./holds.ts"

/** Begins a role. A learner knows for sure only after its first check whether its leader records moves. */
export const beginMoves = (holds: Holds, mode: Mode): void => {
  holds.recordsMoves = mode !== "read-only" && (mode === "leader" || holds.server.allRecordMoves())
}

/** Drops the answers that wait, because the role ends. */
export const endMoves = (holds: Holds): void => {
  holds.recordsMoves = false
  holds.moves = noMoves()
}

/** Gives the answers that wait for no later transaction than `zxid`. */
const answerUpTo = ({ answers }: Moves, zxid: Zxid.Zxid): void => {
  const later = answers.findIndex(({ after }) => Zxid.compare(after, zxid) > 0)
  for (const { done } of answers.splice(0, later < 0 ? answers.length : later)) done()
}

/**
 * Calls `refuse` when the end of a closing session is committed. A leader that hands over does not
 * even propose this end, and its successor keeps the session.
 */
const afterEnd = ({ refusals }: Moves, session: bigint, refuse: () => void): void => {
  const waiting = refusals.get(session)
  if (waiting === undefined) refusals.set(session, [refuse])
  else waiting.push(refuse)
}

/**
 * Answers when the move is committed. A refusal makes the client give up its session, so it waits
 * until it is certain.
 */
export const answerMove = ({ parts, moves }: Holds, move: Move, answer: MoveAnswer): void => {
  const { sessionId, owner, isValid, hasMoved } = move
  const state = parts.registry.tracker().stateOf(sessionId)
  const refuse = (): void => answer(false, parts.ordering.proposed)
  // No proposal concerns an unknown session, such as a local one that has ended. So its answer need
  // not wait for a commit, but a later leader may have created it.
  if (state === "unknown") return parts.guard.whenCurrent(owner, refuse)
  if (state === "closing") return afterEnd(moves, sessionId, refuse)
  const answerAfter = (after: Zxid.Zxid): void => {
    moves.answers.push({ after, done: () => answer(isValid, after) })
    answerUpTo(moves, lastZxid(parts.dependencies.tree()))
  }
  if (isValid && hasMoved) recordMove(parts.ordering, sessionId, answerAfter)
  else answerAfter(move.proposed)
}

/** Gives the answers and refusals that have waited for this transaction. */
export const releaseMoves = ({ moves }: Holds, txn: Layout, session: bigint): void => {
  if (moves.answers.length > 0) answerUpTo(moves, zxidOf(txn))
  if (txn.body.type !== txnType.closeSession) return
  for (const refuse of moves.refusals.get(session) ?? []) refuse()
  moves.refusals.delete(session)
}
