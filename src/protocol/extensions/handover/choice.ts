/**
 * The choice of a successor during a stop. A stop cannot be refused like an operator's request, so
 * the followers try the best candidate, and soon all others, while the leader continues to lead. It
 * takes a candidate that a quorum has reached. Without one, it names nobody, and an election follows.
 */
import { isQuorumOf, isVoter, type ServerId } from "../../../base/ensemble.ts"
import { setTimer } from "../../zookeeper/peer/state.ts"
import { type Choice, choiceOf, type Step, type View } from "./state.ts"
import { candidatesOf, intactLearners, isUpToDate } from "./successor.ts"

/** The time in which a quorum must reach a candidate. Service managers kill a server that needs long to stop. */
export const choiceMs = 2000

/** The part of this time in which only the best candidate is tried. Trials that the handover cuts short would cause warnings. */
const preferenceMs = 500

const note = (step: Step, choice: Choice): void => step.set({ handOver: { _tag: "Synchronizing", choice } })

/** True if a successor and the servers that reach it are a quorum. */
export const isReachedByQuorum = ({ state }: View, successor: ServerId, reaching: readonly ServerId[]): boolean =>
  isQuorumOf(state.zab.settings.ensemble, (id) => id === successor || reaching.includes(id))

/**
 * The trials that show if the voters can continue without this leader. Those of the best candidate
 * come last, because a follower of an earlier version runs only its last trial.
 */
export const trialsOf = (view: View): Choice["trials"] => {
  const voters = intactLearners(view).filter((id) => isVoter(view.state.zab.settings.ensemble, id))
  // Among followers that are up to date, the highest id is the best, as in an election.
  return candidatesOf(view, false)
    .toSorted((one, other) => Number(isUpToDate(view, one)) - Number(isUpToDate(view, other)) || one - other)
    .flatMap((successor) =>
      voters.map((server) => ({ successor, server, hasPassed: server === successor || undefined })),
    )
}

const begin = (step: Step): Choice => {
  const choice = { trials: trialsOf(step), asked: [], isLate: false } as const
  if (choice.trials.length > 0) step.emit(setTimer("handOver", preferenceMs))
  return choice
}

/** Asks the followers to try those of the candidates that they have not tried yet. */
const ask = (step: Step, choice: Choice, candidates: readonly ServerId[]): void => {
  const due = candidates.filter((id) => !choice.asked.includes(id))
  if (due.length > 0) note(step, { ...choice, asked: [...choice.asked, ...due] })
  for (const { successor, server } of choice.trials)
    if (server !== successor && due.includes(successor)) step.tell(server, "Trial", successor)
}

/** Begins or judges the trials. Returns the successor; undefined if there is none. */
export const chooseSuccessor = (step: Step): ServerId | undefined | "not yet" => {
  const choice = choiceOf(step.state) ?? begin(step)
  const { trials, isLate } = choice
  // Followers can leave or begin to stop meanwhile.
  const present = intactLearners(step)
  const hasQuorum = (id: ServerId, counts: (hasPassed: boolean | undefined) => boolean): boolean =>
    isReachedByQuorum(
      step,
      id,
      trials.flatMap(({ successor, server, hasPassed }) =>
        successor === id && counts(hasPassed) && present.includes(server) ? server : [],
      ),
    )
  const possible = [...new Set(trials.map(({ successor }) => successor))].filter(
    (id) => present.includes(id) && hasQuorum(id, (hasPassed) => hasPassed !== false),
  )
  if (possible.length === 0) return undefined
  const tried = isLate ? possible : possible.slice(-1)
  const reached = tried.findLast((id) => hasQuorum(id, Boolean))
  if (reached === undefined) ask(step, choice, tried)
  return reached ?? "not yet"
}

/** The timer's first end allows any candidate. Its second end drops the trials without a result. */
export const choiceTimerEnded = (step: Step, choice: Choice): void => {
  const trials = choice.isLate ? choice.trials.filter(({ hasPassed }) => hasPassed !== undefined) : choice.trials
  note(step, { ...choice, trials, isLate: true })
  if (!choice.isLate) step.emit(setTimer("handOver", choiceMs - preferenceMs))
}

/** Notes a follower's result. */
export const noteResult = (step: Step, choice: Choice, result: Choice["trials"][number]): void => {
  const trials = choice.trials.map((one) =>
    one.successor === result.successor && one.server === result.server ? result : one,
  )
  note(step, { ...choice, trials })
}
