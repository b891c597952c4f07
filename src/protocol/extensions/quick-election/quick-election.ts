/**
 * Quick election: ends an election as soon as nothing is left to wait for, and lets no server lead
 * in vain. calls.ts and later-epoch.ts each end one more wait.
 *
 * Apache's servers wait in three situations. In the first two, they wait 200 ms:
 *
 * - A quorum agrees on a vote, but another server might still send a better one (finalizeWait).
 *   This cannot happen once every other voter has sent the same vote or is gone, for example after
 *   kill -9.
 * - Another voter proposes a worse vote, although this server has proposed itself to all. That
 *   voter still followed the former leader when the better vote arrived, and has ignored it. When
 *   this server sends the better vote again, the voter accepts it.
 * - A new leader waits for a quorum of followers until initLimit is over, although the other voters
 *   look for a leader again. They follow this server only if a quorum says that it leads. (Apache's
 *   leaders wait less with leader.maxTimeToWaitForEpoch.)
 *
 * This extension concerns only time. (Spec: HasAllVotes, MustWait and IsAbandoned in module
 * CompositionPeers.)
 */
import { isQuorumOf, isVoter, type ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import type { State as Election } from "../../zookeeper/election/election.ts"
import type { Notification } from "../../zookeeper/election/notification.ts"
import { equal, outranks } from "../../zookeeper/election/vote.ts"
import type { SetTimer } from "../../zookeeper/peer/state.ts"
import type { Call, TimingStep, ViewOf } from "../border.ts"
import { isWithoutVote } from "../messages.ts"
import { nextLeader, otherVoters, peerOf, type Peers } from "../peers.ts"

/** The timer ends the pause before the next attempts to reach other servers. */
export type Output = Call | SetTimer<"calls">

export type Step = ViewOf<object, "isBroken" | "awaitsEpoch" | "originOf"> & TimingStep<object, Output>

/** Time for a voter to accept a better vote before this server sends it again. */
export const answerWithinMs = 20

/**
 * True while the election waits for a better vote, but every other voter has sent the same vote, is
 * gone or is silent.
 */
export const hasAllVotes = (peers: Peers, election: Election, isSilent?: (id: ServerId) => boolean): boolean =>
  election.state === "LOOKING" &&
  election.waiting &&
  otherVoters(election).every((id) => {
    const { last, connection } = peerOf(peers, id)
    return (
      (last !== undefined && last.electionEpoch === election.clock && equal(last, election.vote)) ||
      connection === "gone" ||
      isSilent?.(id) === true
    )
  })

/**
 * The voters that propose a worse vote than this candidate, and have not shortened a delay yet. A
 * vote for another server is not repeated early, because these voters may be unable to reach it. They
 * would then choose it in every round, whereas Apache's servers elect one of themselves meanwhile.
 */
const behind = (peers: Peers, election: Election): readonly ServerId[] =>
  election.state !== "LOOKING" || election.waiting || election.vote.leader !== election.settings.self
    ? []
    : otherVoters(election).filter((id) => {
        const { last, isAnswered } = peerOf(peers, id)
        return (
          !isAnswered &&
          last?.state === "LOOKING" &&
          last.electionEpoch === election.clock &&
          outranks(election.vote, last)
        )
      })

/**
 * The length of the election's timer, which is less than `usualMs` if there is nothing to wait for.
 * Undefined keeps the running timer: a server under repair polls for ever, so its polls must not
 * restart it.
 */
export const electionDelay = (step: Step, usualMs: number, ignored?: Notification): number | undefined => {
  const { peers, election } = step.state
  if (hasAllVotes(peers, election, (id) => step.isBroken(id))) return 0
  const worse = behind(peers, election)
  const afterMs = worse.length === 0 ? usualMs : Math.min(answerWithinMs, usualMs)
  if (afterMs === usualMs && ignored !== undefined && isWithoutVote(ignored)) return undefined
  for (const id of worse) step.note(id, { isAnswered: true })
  // Each repetition doubles the vote's interval, so early ones would raise it to a minute within seconds.
  if (worse.length > 0) step.resetVoteInterval()
  return afterMs
}

/**
 * True if a vote must wait. If a quorum shares the proposal of this server, the proposed leader may
 * already lead. This server may still wait, because only zoocheck's servers wait for missing
 * members. So a vote for a server with the same history and a greater id must wait, too: until the
 * proposed leader has accepted it or is disconnected, or until this server has taken its role.
 * Otherwise the proposed leader would lead in vain, and an Apache leader notices that only after
 * initLimit. (Spec: module Links, which allows any delay.)
 */
export const mustWait = (
  peers: Peers,
  election: Election,
  from: ServerId,
  { state, leader, peerEpoch, zxid }: Notification,
): boolean => {
  const next = nextLeader(election)
  const { vote, settings } = election
  return (
    next !== undefined &&
    peerOf(peers, next).connection === "open" &&
    from !== next &&
    state === "LOOKING" &&
    isVoter(settings.ensemble, from) &&
    leader > next &&
    peerEpoch === vote.peerEpoch &&
    Zxid.equal(zxid, vote.zxid)
  )
}

/**
 * True if this server leads, but the voters that are gone, silent or look for another leader
 * prevent a quorum of followers.
 */
export const isAbandoned = (
  peers: Peers,
  { state, clock, settings: { ensemble, self } }: Election,
  isSilent?: (id: ServerId) => boolean,
): boolean => {
  const mayFollow = (id: ServerId): boolean => {
    const { last, connection, isLearner } = peerOf(peers, id)
    if (id === self || isLearner) return true
    if (last === undefined || connection === "gone" || isSilent?.(id) === true) return false
    return (
      last.state !== "LOOKING" || last.electionEpoch < clock || (last.electionEpoch === clock && last.leader === self)
    )
  }
  return state === "LEADING" && !isQuorumOf(ensemble, mayFollow)
}

/** Lets a new leader resign after a vote that shows that no quorum will follow it. */
export const voteHeard = (step: Step): void => {
  const { zab, peers, election, isAppointed } = step.state
  // An appointed leader ignores votes, because its followers send them before they follow it, and none afterwards.
  if (zab.phase !== "DISCOVERY" || isAppointed) return
  if (isAbandoned(peers, election, (id) => step.isBroken(id) || step.awaitsEpoch(id)))
    step.endRole("Abandoned", "lost its quorum: other voters look for a leader again")
}
