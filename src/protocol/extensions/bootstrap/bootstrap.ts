/**
 * Bootstrap: prevents the loss of data when a standalone server becomes an ensemble. Before a server
 * first leads or follows, it asks all voters from which it has not received a notification since
 * its start. While one of them runs in standalone mode with newer data than the proposed leader,
 * the server waits. If that leader is empty or has lost its epoch files, the server also waits
 * for the other members, which may have the ensemble's history: briefly for those that seem to be
 * down, and up to initLimit for those whose election port accepts connections.
 *
 * Apache's servers do not ask. Two new ones are a majority of three, and can elect a leader among
 * themselves. The old server must then discard its data to follow that leader.
 *
 * This extension guards data. (Spec: module Bootstrap.)
 */
import { isQuorumOf, type ServerId } from "../../../base/ensemble.ts"
import { compareHistories } from "../../../base/history.ts"
import * as Zxid from "../../../base/zxid.ts"
import type { State as Election } from "../../zookeeper/election/election.ts"
import type { Notification } from "../../zookeeper/election/notification.ts"
import { setTimer, type SetTimer } from "../../zookeeper/peer/state.ts"
import type { Recovered } from "../../zookeeper/zab/state.ts"
import { type PeerView, type SafetyStep, uncheckedLeader, type ViewOf } from "../border.ts"
import { otherVoters, peerOf, type Peers } from "../peers.ts"

/** The time for which a new ensemble waits for members that are about to start. */
export const startingMs = 3000

/**
 * The time limit for the answers of other servers, and the pause before a standalone server is
 * asked again.
 */
const askEveryMs = 1000

/**
 * The time limit for the answers if the proposed leader has data. It is shorter than `askEveryMs`,
 * because a voter whose machine is down delays every start of the ensemble by this time.
 */
const askBrieflyMs = 500

/**
 * The time that servers without data need to elect a leader. During this time, the quorum port of a
 * new server keeps incoming connections open. An Apache server in the same ensemble does not wait
 * for missing members, so it may connect to its leader before that server leads. If the connection
 * were closed, the Apache server would search in vain for another leader until initLimit is over.
 */
export const bootstrapMs = startingMs + 2 * askEveryMs

/** The checks of a server that has not had an established leader since its start. */
export type Bootstrap = {
  /**
   * False once this server has led or followed in an established epoch: later elections need not
   * wait for members that are down.
   */
  readonly isActive: boolean
  /**
   * The wait for members that are about to start. It begins when a quorum first agrees on a leader
   * that looks new.
   */
  readonly starting: "later" | "now" | "over"
  /** The time by which this wait was extended for voters that accept connections, in ms. */
  readonly extendedMs?: number
  /** True if the timer of the election has ended, but the checks have not. */
  readonly isDue: boolean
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
  /** The wait for members that are about to start. */
  | SetTimer<"founding">

type State = PeerView & Own
type Step = ViewOf<Own, "originOf"> & SafetyStep<Own, Output>

/** True for a server that has never led or followed in an established epoch. */
export const isNew = ({ currentEpoch }: Pick<Recovered, "currentEpoch">): boolean => currentEpoch === 0

/** The checks of a server that has just started. */
export const bootstrapOf = (isActive: boolean): Bootstrap => ({ isActive, starting: "later", isDue: false, newer: {} })

/** The voters from which no notification has arrived since this server started. */
const unheard = (peers: Peers, election: Election): readonly ServerId[] =>
  otherVoters(election).filter((id) => peerOf(peers, id).last === undefined)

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
  state.founding.isActive && (unheard(state.peers, state.election).length > 0 || ahead(state).length > 0)

/**
 * True if another server's decision for the first leader of an ensemble must wait. The election
 * takes a role at once if a decision completes a quorum of its own round, even with outdated votes.
 * That would skip the checks, or pass over the standalone member that has just joined. Servers of
 * zoocheck have made the checks, but Apache's have not. So their decision waits until they begin
 * another round, or until their leader has a quorum without this server. (Spec: HoldsDecision.)
 */
export const holdsDecision = (
  view: ViewOf<Own, "ensembleId" | "originOf">,
  from: ServerId,
  arrived: Notification,
): boolean => {
  const { election, founding, peers } = view.state
  const foundsEnsemble = founding.isActive && arrived.state !== "LOOKING" && arrived.peerEpoch === 0
  if (!foundsEnsemble || arrived.electionEpoch !== election.clock) return false
  // Servers of zoocheck send an origin, but only a receiver with ensemble IDs reads it.
  const isOfApache = view.ensembleId() !== undefined && view.originOf(from) === undefined
  if (election.state !== "LOOKING" || election.waiting || !isOfApache) return false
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

/**
 * True if `isDeciding` returns true, and the proposed leader looks new: it has no epoch, and no
 * transaction of a standalone server explains that.
 */
const isBootstrapping = (state: State): boolean => {
  const vote = uncheckedLeader(state)
  return vote?.peerEpoch === 0 && mustAsk(state) && (vote.zxid.epoch > 0 || Zxid.equal(vote.zxid, Zxid.zero))
}

const change = (step: Step, changed: Partial<Bootstrap>): void =>
  step.set({ founding: { ...step.state.founding, ...changed } })

/** Handles the start of the election's timer. */
export const electionTimerSet = (step: Step): void => {
  const { isActive, isDue, starting } = step.state.founding
  if (isActive && isDue) change(step, { isDue: false })
  if (starting !== "later" || !isBootstrapping(step.state)) return
  change(step, { starting: "now" })
  step.emit(setTimer("founding", startingMs))
}

/**
 * True if a voter accepts connections, but has sent nothing. Its process may pause, or a proxy may
 * stand in for it.
 */
const hasSilentVoter = (step: Step): boolean =>
  unheard(step.state.peers, step.state.election).some((id) => {
    const { connection } = peerOf(step.state.peers, id)
    return (connection === "open" || connection === "lost") && step.originOf(id) === undefined
  })

/** True during the wait for members that are about to start. */
const awaitsMembers = ({ founding }: State): boolean => founding.starting === "now"

/**
 * Ends the wait for members that are about to start, unless a silent voter extends it. Returns true
 * if the election has waited for this end.
 */
export const startingEnded = (step: Step): boolean => {
  const { founding, end } = step.state
  const { extendedMs = 0 } = founding
  const moreMs = Math.min(askEveryMs, end.settings.initLimitMs - startingMs - extendedMs)
  if (moreMs > 0 && awaitsMembers(step.state) && isBootstrapping(step.state) && hasSilentVoter(step)) {
    change(step, { extendedMs: extendedMs + moreMs })
    step.emit(setTimer("founding", moreMs))
    return false
  }
  change(step, { starting: "over" })
  return step.state.founding.isDue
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

/** Handles the end of the election's timer while `isDeciding` returns true. */
export const decisionDue = (step: Step): void => {
  change(step, { isDue: true })
  const looksNew = isBootstrapping(step.state)
  if (looksNew && awaitsMembers(step.state)) return
  const servers = unheard(step.state.peers, step.state.election)
  if (!awaitsStandalone(step))
    step.emit({ _tag: "AskStandalone", servers, withinMs: looksNew ? askEveryMs : askBrieflyMs })
}

/** Ends the checks for the life of this process. */
export const established = (step: Step): void => {
  if (step.state.founding.isActive) change(step, { isActive: false })
}
