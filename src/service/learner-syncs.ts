/** The syncs that learners send to their leader. (Apache: Leader.processSync.) */
import * as Zxid from "../base/zxid.ts"
import { lastZxid } from "../store/tree/apply.ts"
import type { ServiceContext } from "./service-context.ts"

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
  context.guard.whenCurrent(learner, () => {
    sync.isConfirmed = true
    answerLearnerSyncs(context)
  })
}
