/** The syncs that learners send to their leader. (Apache: Leader.processSync.) */
import * as Zxid from "../../base/zxid.ts"
import { lastZxid } from "../../store/tree/apply.ts"
import type { Ordering } from "./ordering.ts"

/** Answers the confirmed syncs of learners whose earlier proposals are applied. (Spec: AnswerSync.) */
export const answerLearnerSyncs = ({ learnerSyncs, dependencies }: Ordering): void => {
  for (let oldest = learnerSyncs[0]; oldest?.isConfirmed === true; oldest = learnerSyncs[0]) {
    if (Zxid.compare(oldest.after, lastZxid(dependencies.tree())) > 0) return
    learnerSyncs.shift()
    dependencies.answerSync(oldest.learner)
  }
}

/** Handles the sync of a learner. (Spec: HearSync.) */
export const syncLearner = (ordering: Ordering, learner: number): void => {
  const sync = { learner, after: ordering.proposed, isConfirmed: false }
  ordering.learnerSyncs.push(sync)
  ordering.guard.whenCurrent(learner, () => {
    sync.isConfirmed = true
    answerLearnerSyncs(ordering)
  })
}

/** Drops the syncs of a disconnected learner. */
export const dropLearnerSyncs = (ordering: Ordering, learner: number): void => {
  ordering.learnerSyncs = ordering.learnerSyncs.filter((one) => one.learner !== learner)
  answerLearnerSyncs(ordering)
}
