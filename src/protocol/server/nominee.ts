/**
 * The end of both elections: the wait for a better candidate, and then the guards of data. ZooKeeper's
 * election waits with its vote. That of heartbeats waits with a *nominee*, and uses the same timer.
 */
import { nobody, type ServerId } from "../../base/ensemble.ts"
import * as Bootstrap from "../extensions/bootstrap/bootstrap.ts"
import type { Commands } from "../extensions/border.ts"
import { statusOf } from "../extensions/heartbeats/links.ts"
import { configurationWith, isMember } from "../extensions/peers.ts"
import { isUnderRepair } from "../extensions/repair/state.ts"
import { seesQuorum, wouldLoseHistory } from "../extensions/repair/votes.ts"
import type { Vote } from "../zookeeper/election/notification.ts"
import { equal } from "../zookeeper/election/vote.ts"
import type { Draft } from "../zookeeper/peer/draft.ts"
import { elect, startElectionTimer } from "../zookeeper/peer/steps.ts"
import type { View } from "./facts.ts"
import type { Output, State } from "./state.ts"

type Step = View &
  Draft &
  Pick<Commands, "setElectionTimer"> & { set(changed: Partial<State>): void; emit(output: Output): void }

/** The vote for a server, by its status. An established leader reports no history, so its epoch stands for that. */
const voteFor = (step: Step, leader: ServerId): Vote | undefined => {
  if (leader === step.state.zab.settings.self) return { leader, ...step.history() }
  const [status, epoch] = [statusOf(step.state, leader), step.epochOf(leader)]
  if (epoch > 0) return { leader, peerEpoch: epoch, zxid: { epoch, counter: 0 } }
  return status && { leader, peerEpoch: status.peerEpoch, zxid: status.zxid }
}

/** True if the guards of data must check a leader. They skip an established one, and that of a filler. */
const needsChecks = (step: Step, leader: ServerId): boolean =>
  leader !== nobody && step.files() !== "lost" && step.epochOf(leader) === 0

/** Ends the election after the checks. Between two nominees, the timer only repeats the notifications. */
export const finalize = (step: Step): void => {
  const { nominee, election } = step.state
  if (nominee?.isChecked === false) step.set({ nominee: { ...nominee, isChecked: true } })
  else if (step.usesVotes() || !election.waiting) return elect(step, { _tag: "TimerEnded" })
  step.setElectionTimer(election.notificationIntervalMs)
}

/** Carries out the command `nominate`. */
export const nominate = (step: Step, leader: ServerId, isFinal: boolean): void => {
  const { nominee, election } = step.state
  const vote = election.state === "LOOKING" && needsChecks(step, leader) ? voteFor(step, leader) : undefined
  if (vote === undefined) return nominee && step.set({ nominee: undefined })
  if (nominee === undefined || !equal(vote, nominee.vote)) {
    step.set({ nominee: { vote, isChecked: false } })
    startElectionTimer(step, isFinal ? 0 : election.settings.finalizeWaitMs)
  }
  if (
    isFinal &&
    step.state.nominee?.isChecked === false &&
    !Bootstrap.mustAsk(step.state) &&
    !wouldLoseHistory(step.state)
  )
    step.set({ nominee: { vote, isChecked: true } })
}

/** True if the guards of data allow a role. A server that may be new founds an ensemble only with a quorum that it sees itself. */
const mayTakeRole = (step: Step, leader: ServerId): boolean => {
  const { nominee, repair } = step.state
  if ((statusOf(step.state, leader)?.state ?? "LEADING") !== "LEADING") return false
  if (!step.mayFollow(leader) || (isUnderRepair(repair) && repair.clearing !== undefined)) return false
  if (!needsChecks(step, leader)) return true
  const isChecked = nominee?.isChecked === true && nominee.vote.leader === leader
  return isChecked && (repair === undefined || seesQuorum(step))
}

/** Carries out the command `appoint`. */
export const appoint = (step: Step, leader: ServerId): void => {
  const { repair, members, zab } = step.state
  const history = zab.role === "LOOKING" && mayTakeRole(step, leader) ? voteFor(step, leader) : undefined
  if (history === undefined) return
  const foundWith =
    members === undefined || isMember(step.state, leader) ? undefined : configurationWith(step.state, leader)
  if (foundWith !== undefined) step.emit({ _tag: "MembersChanged" })
  const fills = isUnderRepair(repair) && step.epochOf(leader) === 0
  step.set({ nominee: undefined, ...(isUnderRepair(repair) && { repair: { ...repair, fills } }) })
  elect(step, { _tag: "Appointed", leader, history })
  if (members !== undefined && foundWith !== undefined)
    step.set({ members: { ...(step.state.members ?? members), foundWith } })
}
