/** The requests that a former leader has left unanswered. */
import * as Jute from "../../../wire/jute.ts"
import { type Connection, firstPending } from "../../connection.ts"
import { answerReady, forwardSync, submit } from "../../requests/requests.ts"
import type { Holds } from "./holds.ts"

/**
 * In a hold: answers the syncs before the write whose transaction is applied next. Their own answers
 * are lost, but the tree now has all earlier commits. The reads between them must not see the write.
 * (Spec: EndHold in module Confirmation.)
 */
export const answerSyncsBefore = (parts: Holds["parts"], txn: Uint8Array): void => {
  const header = Jute.readerOf(txn)
  const connection = parts.connections.bySession.get(Jute.readLong(header, "clientId"))
  if (connection === undefined || firstPending(connection)?.awaits !== "sync") return
  const unanswered = connection.pending.slice(connection.pendingFrom)
  const writeAt = unanswered.findIndex(({ awaits }) => awaits === "commit")
  if (unanswered[writeAt]?.xid !== Jute.readInt(header, "cxid") || parts.requests.abandoned.has(connection.session))
    return
  for (const pending of unanswered.slice(0, writeAt)) pending.awaits = "turn"
  answerReady(parts.requests, connection)
}

/**
 * Submits the writes and syncs of a connection again, in their order, because the former leader
 * will never answer them.
 */
export const repeatRequests = ({ parts, repetitions }: Holds, connection: Connection): void => {
  for (const pending of connection.pending.slice(connection.pendingFrom)) {
    repetitions.set(pending, (repetitions.get(pending) ?? 0) + 1)
    if (pending.awaits === "commit") submit(parts.requests, connection, pending)
    else if (pending.awaits === "sync") forwardSync(parts.requests, connection, pending)
  }
  answerReady(parts.requests, connection)
}

/** The number of times that a large write, and any other one, is repeated. */
const largeRepetitionsMax = 1
const repetitionsMax = 8

/**
 * True if a write may itself have ended the roles in which it was sent. For example, a leader closes
 * the connection of a learner whose request exceeds its `jute.maxbuffer`.
 */
export const hasFailedTooOften = (
  { parts: { sizes }, repetitions }: Holds,
  { pending, pendingFrom }: Connection,
): boolean =>
  pending
    .slice(pendingFrom)
    .some(
      (one) =>
        one.awaits !== "turn" &&
        (repetitions.get(one) ?? 0) >=
          (one.cost.bytes > sizes.outstandingShareBytes ? largeRepetitionsMax : repetitionsMax),
    )
