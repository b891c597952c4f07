/**
 * Lets a leader answer without a commit. It can be deposed without noticing it, and then lacks
 * writes and sessions. So a sync, or the refusal of a session, waits until a quorum has followed
 * this leader after the client's request. No clock takes part. (Spec: module Confirmation.)
 *
 * Apache's leaders answer at once (ZOOKEEPER-2136), and so does one with `keepConnections=false`.
 */
import { assert } from "../../../base/assert.ts"
import * as Zxid from "../../../base/zxid.ts"
import { lastZxid } from "../../../store/tree/apply.ts"
import { ordersTransactions } from "../../role.ts"
import type { Leases } from "./state.ts"

const beginConfirmation = ({ confirmations, server }: Leases): void => {
  if (confirmations.open !== undefined || confirmations.next.length === 0) return
  confirmations.open = confirmations.next.splice(0)
  server.confirmLead()
}

/** Calls `done` after a confirmation that begins now or later. (Spec: IsEchoedLater.) */
export const whenConfirmed = (leases: Leases, done: () => void): void => {
  assert(ordersTransactions(leases.parts.role), "only a leader confirms its lead")
  leases.confirmations.next.push(done)
  beginConfirmation(leases)
}

/** Ends the open confirmation. (Spec: EndConfirmation.) */
export const leadConfirmed = (leases: Leases): void => {
  const { confirmations } = leases
  for (const done of confirmations.open ?? []) done()
  confirmations.open = undefined
  beginConfirmation(leases)
}

/**
 * Calls `done` when this server knows that no later epoch was established before a client of
 * `server` sent the present request. This is always before the commit of a later proposal.
 * (Spec: IsConfirmed.)
 */
export const whenCurrent = (leases: Leases, server: number, done: () => void): void => {
  const { parts } = leases
  const { tree } = parts.dependencies
  if (leases.server.isQuorumWith(server)) return done()
  const { answers } = leases.confirmations
  const answer = {
    after: Zxid.equal(parts.ordering.proposed, Zxid.zero) ? lastZxid(tree()) : parts.ordering.proposed,
    done,
  }
  answers.push(answer)
  whenConfirmed(leases, () => {
    if (answers[0] === answer) answers.shift()?.done()
  })
}

/**
 * Gives the answers that are older than this proposal, because its ACKs confirm the leader, too.
 * They must not wait any longer: the learners of all versions, and Apache's, expect the answer to a
 * sync before the commit of a write that they have forwarded later. (Spec: CommitConfirms.)
 */
export const committing = ({ confirmations: { answers } }: Leases, zxid: Zxid.Zxid): void => {
  while (answers[0] !== undefined && Zxid.compare(answers[0].after, zxid) < 0) answers.shift()?.done()
}
