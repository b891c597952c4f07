/**
 * Lets a leader answer without a commit. It can be deposed without noticing it, and then lacks
 * writes and sessions. So a sync, or the refusal of a session, waits until a quorum has followed
 * this leader after the client's request. No clock takes part. (Spec: module Confirmation.)
 *
 * Apache's leaders answer at once (ZOOKEEPER-2136), and so does one with `keepConnections=false`.
 */
import { assert } from "../../base/assert.ts"
import * as Zxid from "../../base/zxid.ts"
import { lastZxid } from "../tree/apply.ts"
import { ordersTransactions, type ServiceContext } from "./service-context.ts"

/** The state of one role as leader. */
export type Confirmations = {
  /** The functions that wait for the open confirmation, and for the next one. */
  open: readonly (() => void)[] | undefined
  readonly next: (() => void)[]
  /** The calls of `whenCurrent` that wait, oldest first, each with the last proposal before it. */
  readonly answers: { readonly after: Zxid.Zxid; readonly done: () => void }[]
}

/** The state at the beginning of a role. */
export const noConfirmations = (): Confirmations => ({ open: undefined, next: [], answers: [] })

const beginConfirmation = ({ confirmations, dependencies }: ServiceContext): void => {
  if (confirmations.open !== undefined || confirmations.next.length === 0) return
  confirmations.open = confirmations.next.splice(0)
  dependencies.failOver?.confirmLead()
}

/** Calls `done` after a confirmation that begins now or later. (Spec: IsEchoedLater.) */
export const whenConfirmed = (context: ServiceContext, done: () => void): void => {
  assert(ordersTransactions(context), "only a leader confirms its lead")
  context.confirmations.next.push(done)
  beginConfirmation(context)
}

/** Ends the open confirmation. (Spec: EndConfirmation.) */
export const leadConfirmed = (context: ServiceContext): void => {
  const { confirmations } = context
  for (const done of confirmations.open ?? []) done()
  confirmations.open = undefined
  beginConfirmation(context)
}

/**
 * Calls `done` when this server knows that no later epoch was established before a client of
 * `server` sent the present request. This is always before the commit of a later proposal.
 * (Spec: IsConfirmed.)
 */
export const whenCurrent = (context: ServiceContext, server: number, done: () => void): void => {
  const { failOver, tree } = context.dependencies
  if (failOver === undefined || failOver.isQuorumWith(server)) return done()
  const { answers } = context.confirmations
  const answer = { after: Zxid.equal(context.proposed, Zxid.zero) ? lastZxid(tree()) : context.proposed, done }
  answers.push(answer)
  whenConfirmed(context, () => {
    if (answers[0] === answer) answers.shift()?.done()
  })
}

/**
 * Gives the answers that are older than this proposal, because its ACKs confirm the leader, too.
 * They must not wait any longer: the learners of all versions, and Apache's, expect the answer to a
 * sync before the commit of a write that they have forwarded later. (Spec: CommitConfirms.)
 */
export const committing = ({ confirmations: { answers } }: ServiceContext, zxid: Zxid.Zxid): void => {
  while (answers[0] !== undefined && Zxid.compare(answers[0].after, zxid) < 0) answers.shift()?.done()
}

/** Answers the confirmed syncs of learners whose earlier proposals are applied. (Spec: AnswerSync.) */
export const answerLearnerSyncs = ({ learnerSyncs, dependencies }: ServiceContext): void => {
  for (let oldest = learnerSyncs[0]; oldest?.isConfirmed === true; oldest = learnerSyncs[0]) {
    if (Zxid.compare(oldest.after, lastZxid(dependencies.tree())) > 0) return
    learnerSyncs.shift()
    dependencies.answerSync(oldest.learner)
  }
}

/** Handles the sync of a learner. (Spec: HearSync.) */
export const syncLearner = (context: ServiceContext, learner: number): void => {
  const sync = { learner, after: context.proposed, isConfirmed: false }
  context.learnerSyncs.push(sync)
  whenCurrent(context, learner, () => {
    sync.isConfirmed = true
    answerLearnerSyncs(context)
  })
}
