/**
 * Bootstrap: prevents a first election from replacing data that exists elsewhere.
 *
 * - Only all voters together *found* an ensemble. A server without a history may have lost it, so it
 *   takes no role with a leader without one until it has heard every voter. The exceptions are the
 *   data of a standalone server, and an operator's consent.
 * - Before its first role, a server asks the voters that it has not heard if they run in standalone
 *   mode. It waits for one with newer data than the proposed leader.
 *
 * Apache's servers do neither. Two empty ones are a majority of three, and elect a leader among
 * themselves. The third one must then discard its data.
 *
 * This extension guards data. (Spec: module Founding, and module Bootstrap.)
 */
import { isQuorumOf, isVoter, type ServerId, votersOf } from "../../../base/ensemble.ts"
import { compareHistories, type History } from "../../../base/history.ts"
import * as Zxid from "../../../base/zxid.ts"
import type { Notification } from "../../zookeeper/election/notification.ts"
import type { Recovered } from "../../zookeeper/zab/state.ts"
import { type PeerView, type SafetyStep, uncheckedLeader, type ViewOf } from "../border.ts"
import { otherVoters, peerOf } from "../peers.ts"

/**
 * The time limit for the answers of other servers, and the pause before they are asked again.
 */
const askEveryMs = 1000

/**
 * The time limit for the answers if the proposed leader has data. It is shorter than `askEveryMs`,
 * because a voter whose machine is down delays every start of the ensemble by this time.
 */
const askBrieflyMs = 500

/** The checks of a server that has not had an established leader since its start. */
export type Bootstrap = {
  /**
   * False once this server has led or followed in an established epoch: later elections need not
   * wait for members that are down.
   */
  readonly isActive: boolean
  /** True if an operator has declared this server as new, so that it has lost nothing. */
  readonly isInitialized: boolean
  /** The voters that another server has heard after this server's start, all without a history. */
  readonly spokenFor?: readonly ServerId[]
  /** True if the timer of the election has ended, but the checks have not. */
  readonly isDue: boolean
  /** True while that timer runs for the pause after a check that has missed a founder. */
  readonly isPausing?: boolean
  /**
   * Standalone members with newer data, by id, with their last zxids. A member stays here even if
   * it never restarts, because only an operator can decide to continue without its data.
   */
  readonly newer: Readonly<Record<ServerId, Zxid.Zxid>>
}

export type Own = {
  /** The checks before the first role. */
  readonly founding: Bootstrap
}

/** The answer to `AskStandalone`: the last zxids of the servers that run in standalone mode, by id. */
export type Input = { readonly _tag: "StandaloneFound"; readonly zxids: Bootstrap["newer"] }

export type Output =
  /**
   * Asks these servers within a time limit, in ms, if they run in standalone mode. The next input
   * about them is `StandaloneFound`.
   */
  | { readonly _tag: "AskStandalone"; readonly servers: readonly ServerId[]; readonly withinMs: number }
  /**
   * The election waits for a standalone server with newer data. This output is repeated, and must
   * be logged.
   */
  | { readonly _tag: "AwaitStandalone"; readonly server: ServerId; readonly zxid: Zxid.Zxid }

type State = PeerView & Own
type View = ViewOf<Own, "ensembleId" | "originOf" | "mayBeNew" | "usesVotes">
type Step = View & SafetyStep<Own, Output>

/** True for a server that has never led or followed in an established epoch. */
export const isNew = ({ currentEpoch }: Pick<Recovered, "currentEpoch">): boolean => currentEpoch === 0

/** The checks of a server that has just started. */
export const bootstrapOf = (isActive: boolean, isInitialized = false): Bootstrap => ({
  isActive,
  isInitialized,
  isDue: false,
  newer: {},
})

/** The voters from which no notification has arrived since this server started, and for which nobody has spoken. */
const unheard = ({ peers, election, founding }: State): readonly ServerId[] =>
  otherVoters(election).filter(
    (id) => peerOf(peers, id).last === undefined && founding.spokenFor?.includes(id) !== true,
  )

/**
 * The standalone members that have newer data than the proposed leader, which may have received the
 * data meanwhile, for example with a copy of their files. A member also counts after its restart,
 * because it can fail before another server has its data. Its own vote then shows its last zxid. A
 * zxid of a later epoch shows that a quorum has its data.
 */
export const ahead = ({ founding, election, peers, nominee }: State): readonly Output[] =>
  otherVoters(election).flatMap((server): Output[] => {
    const answer = founding.newer[server]
    const { last, history } = peerOf(peers, server)
    const zxid = last === undefined ? answer : history?.zxid
    const proposed = nominee?.vote ?? election.vote
    const isAhead = zxid !== undefined && zxid.epoch === answer?.epoch && Zxid.compare(zxid, proposed.zxid) > 0
    return isAhead ? [{ _tag: "AwaitStandalone", server, zxid }] : []
  })

/** True if a standalone member may have newer data than the proposed leader. */
export const mustAsk = (state: State): boolean =>
  state.founding.isActive && (unheard(state).length > 0 || ahead(state).length > 0)

/** True for a leader that has no epoch, if no transaction of a standalone server explains that. */
const looksNew = (leader: History | undefined): boolean =>
  leader?.peerEpoch === 0 && (leader.zxid.epoch > 0 || Zxid.equal(leader.zxid, Zxid.zero))

/**
 * The voters that this server must hear before it takes a role with this leader. Only facts from
 * after its own start can show the history that it has lost, so an earlier check of the leader does not count.
 * (Spec: MayFound in module Founding.)
 */
export const missingFounders = (view: ViewOf<Own, "mayBeNew">, leader: History | undefined): readonly ServerId[] => {
  const { founding, election } = view.state
  const founds = founding.isActive && !founding.isInitialized && view.mayBeNew() && looksNew(leader)
  const votes = isVoter(election.settings.ensemble, election.settings.self)
  return founds && votes && ahead(view.state).length === 0 ? unheard(view.state) : []
}

/** The founders that an operator can give up: the heard voters are a quorum, so nothing else keeps this server from a role. */
export const awaitedFounders = (view: ViewOf<Own, "mayBeNew">): readonly ServerId[] => {
  const { election } = view.state
  const missing =
    election.state === "LOOKING" ? missingFounders(view, uncheckedLeader(view.state) ?? election.vote) : []
  return isQuorumOf(election.settings.ensemble, (id) => !missing.includes(id)) ? missing : []
}

/**
 * True if another server's decision for the first leader of an ensemble must wait. The election
 * takes a role at once if a decision completes a quorum of its own round, even with outdated votes.
 * That would skip the checks, or pass over the standalone member that has just joined. Servers of
 * zoocheck have asked for standalone members, but Apache's have not. So their decision waits until
 * they begin another round, or until their leader has a quorum without this server. So does any
 * decision while this server misses founders. (Spec: HoldsDecision.)
 */
export const holdsDecision = (view: View, from: ServerId, arrived: Notification): boolean => {
  const { election, founding, peers } = view.state
  const foundsEnsemble = founding.isActive && arrived.state !== "LOOKING" && arrived.peerEpoch === 0
  if (!foundsEnsemble || arrived.electionEpoch !== election.clock) return false
  // Servers of zoocheck send an origin, but only a receiver with ensemble IDs reads it.
  const isOfApache = view.ensembleId() !== undefined && view.originOf(from) === undefined
  const isUnchecked = isOfApache || missingFounders(view, arrived).length > 0
  if (election.state !== "LOOKING" || election.waiting || !isUnchecked) return false
  if (!mustAsk(view.state) && compareHistories(election.vote, arrived) <= 0) return false
  const hasDecided = (id: ServerId): boolean => {
    const { last } = peerOf(peers, id)
    return last !== undefined && last.state !== "LOOKING" && last.leader === from
  }
  const { ensemble, self } = election.settings
  return arrived.leader === self || (arrived.leader === from && !isQuorumOf(ensemble, hasDecided))
}

/** True if a quorum agrees on a leader, but the checks are not complete. */
export const isDeciding = (state: State): boolean => uncheckedLeader(state) !== undefined && mustAsk(state)

const change = (step: Step, changed: Partial<Bootstrap>): void =>
  step.set({ founding: { ...step.state.founding, ...changed } })

/** Handles the status of a server that hears all its voters now, so that a partial partition cannot prevent a first start. */
export const allNewHeard = (step: Step, from: ServerId): void => {
  const { peers, reader, election } = step.state
  const text = peerOf(peers, from).last?.configuration
  if (text === undefined || unheard(step.state).length === 0) return
  const { ensemble } = (text === election.settings.configuration ? election.settings : reader?.inText(text)) ?? {}
  if (ensemble !== undefined) change(step, { spokenFor: votersOf(ensemble) })
}

/** Handles the start of the election's timer. */
export const electionTimerSet = (step: Step): void => {
  const { isActive, isDue, isPausing } = step.state.founding
  if (isActive && isDue) change(step, { isDue: false })
  if (isPausing === true) change(step, { isPausing: false })
}

/**
 * True if another voter has begun a later round, and so ignores this server's vote. A server keeps
 * its round while it waits for a better vote, and bootstrap can extend that wait for ever. Apache's
 * voters and those under repair do not count, because they begin round after round meanwhile.
 */
const isLeftBehind = (step: Step): boolean => {
  const { election, peers } = step.state
  return otherVoters(election).some((id) => {
    const { last } = peerOf(peers, id)
    return (
      last?.state === "LOOKING" &&
      last.electionEpoch > election.clock &&
      (step.originOf(id)?.files ?? "lost") !== "lost"
    )
  })
}

/**
 * Lets the election wait, and returns true, if a standalone member has newer data than the proposed
 * leader. `zxids` are the latest answers of such members.
 */
export const awaitsStandalone = (step: Step, zxids: Bootstrap["newer"] = {}): boolean => {
  const { state } = step
  const founding = { ...state.founding, isDue: false, newer: { ...state.founding.newer, ...zxids } }
  const awaited = ahead({ ...state, founding })
  if (awaited.length === 0) return false
  step.set({ founding })
  for (const output of awaited) step.emit(output)
  if (state.election.waiting && isLeftBehind(step)) step.newRound()
  else step.setElectionTimer(askEveryMs)
  return true
}

/** Lets the election wait, and returns true, if a voter is missing for the first leader. */
export const awaitsFounders = (step: Step): boolean => {
  if (missingFounders(step, uncheckedLeader(step.state)).length === 0) return false
  change(step, { isDue: false, isPausing: true })
  step.setElectionTimer(askEveryMs)
  return true
}

/** Handles the end of the election's timer while `isDeciding` returns true. */
export const decisionDue = (step: Step): void => {
  const { founding, election } = step.state
  // ZooKeeper's election repeats no vote during its wait, and a server with a role only answers. So only a new round
  // shows that the others have found a leader.
  if (founding.isPausing === true && election.waiting && step.usesVotes()) return step.newRound()
  change(step, { isDue: true })
  const servers = unheard(step.state)
  const withinMs = looksNew(uncheckedLeader(step.state)) ? askEveryMs : askBrieflyMs
  if (!awaitsStandalone(step)) step.emit({ _tag: "AskStandalone", servers, withinMs })
}

/** Ends the checks for the life of this process. */
export const established = (step: Step): void => {
  if (step.state.founding.isActive) change(step, { isActive: false })
}
