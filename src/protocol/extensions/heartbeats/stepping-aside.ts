/**
 * Lets a server that keeps failing as leader step aside. Its links can carry heartbeats and votes,
 * but no data: a firewall blocks its quorum port, or a tunnel drops large packets. Its failed terms
 * often leave it with the newest history, so it would win every election.
 *
 * Each server counts its failed terms, and reports the count in its heartbeats. From the second
 * failure on, it abstains while a *rival* exists: an electable server with a lower count. It sends
 * no votes, and reports that it is not electable, but still follows. So the candidates take turns
 * until one succeeds. (Spec: Fail and Return in module Backstops.)
 */
import { isQuorumOf, type ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import { mayLead } from "../../zookeeper/election/vote.ts"
import { hasEnded, servesInRole } from "../../zookeeper/peer/roles.ts"
import type { Phase } from "../../zookeeper/zab/state.ts"
import { otherVoters, peerOf } from "../peers.ts"
import { hasAnnounced, haveAllHeartbeats, isBroken, statusOf, toldStatus } from "./links.ts"
import { isQuorumWith, leads, voterWith } from "./reach.ts"
import { failuresOf, noteFailures, type State, type Step } from "./state.ts"
import { isIntact, type PeerStatus } from "./status.ts"
import { asideBeatsMin, beatMs } from "./times.ts"

/** The number of failed terms after which a server steps aside. (Spec: FailuresMin in module PartitionsContract.) */
const failedTermsMin = 2

/** The reasons for which a leader ends its role on purpose. */
const plannedEnds: ReadonlySet<string> = new Set(["SuccessorNamed", "NoSuccessor", "NoZxidLeft", "LaterEpoch"])

/** True while this server sends no votes, because it steps aside. */
export const abstains = (state: State): boolean => failuresOf(state).asideBeats > 0 && state.zab.role === "LOOKING"

const hasRival = (state: State): boolean => {
  const { ensemble, self } = state.election.settings
  const { failedTerms } = failuresOf(state)
  // Servers without files could found an ensemble without this one, so they count only if it has no data either.
  const isEmpty = toldStatus(state)?.availability === "new" && Zxid.equal(state.zab.processed, Zxid.zero)
  const canLead = (one: PeerStatus): boolean => isIntact(one) || (isEmpty && one.availability === "new")
  const isRival = (one: PeerStatus, id: ServerId): boolean =>
    mayLead(ensemble, id) && canLead(one) && (one.isElectable || one.isAside) && (one.failedTerms ?? 0) < failedTerms
  if (haveAllHeartbeats(state)) return voterWith(state, isRival) !== undefined
  // Beside Apache's servers, a candidate needs a quorum of votes, which must not depend on this server.
  const canVote = (id: ServerId): boolean => {
    const other = statusOf(state, id)
    const { connection, history } = peerOf(state.peers, id)
    // Apache's servers vote after they have lost their files. With a lagging server, such a vote
    // would elect a leader without the writes that only this one still has.
    // (Spec: MayStepAside in module EmptiedVoters.)
    const isEmptied = history !== undefined && history.peerEpoch <= 0 && !Zxid.equal(state.zab.processed, Zxid.zero)
    return connection === "open" && !isBroken(state, id) && !isEmptied && (other === undefined || isIntact(other))
  }
  return isQuorumOf(ensemble, (id) => id !== self && canVote(id))
}

/** True if heartbeats show no reason for the loss of a quorum. Apache's servers send none. */
const seemsConnected = (state: State): boolean =>
  isQuorumWith(state, (id) =>
    hasAnnounced(state, id) === false
      ? peerOf(state.peers, id).connection === "open"
      : statusOf(state, id) !== undefined,
  )

/** True if a server is out of reach. The link to one of Apache's never breaks, so its connection counts instead. */
const isGone = (state: State, id: ServerId): boolean =>
  hasAnnounced(state, id) === false ? peerOf(state.peers, id).connection !== "open" : isBroken(state, id)

/** Counts a term as leader that ends for this reason, unless heartbeats explain the end. */
export const termEnds = (step: Step, reason: string): void => {
  const { state } = step
  if (state.zab.role !== "LEADING" || plannedEnds.has(reason) || step.isStopping() || !seemsConnected(state)) return
  const others = otherVoters(state.election).map((id) => statusOf(state, id)?.failedTerms ?? 0)
  const failedTerms = Math.max(failuresOf(state).failedTerms + 1, ...others)
  noteFailures(step, { failedTerms, failedIn: state.zab.phase, workingBeats: 0 })
  if (failedTerms < failedTermsMin || !hasRival(step.state)) return
  // A rival can be electable, and still never stand. Apache's followers can wait for this server until initLimit.
  const longestBeats = Math.ceil((1.5 * state.end.settings.initLimitMs) / beatMs)
  noteFailures(step, {
    asideBeats: Math.max(asideBeatsMin, Math.min(asideBeatsMin * 2 ** (failedTerms - failedTermsMin), longestBeats)),
  })
}

/** Lets this server stand again, and sends its vote at once. */
const end = (step: Step): void => {
  noteFailures(step, { asideBeats: 0 })
  if (step.state.zab.role === "LOOKING") step.newRound()
}

/** Ends the abstention if another server has established an epoch, or no rival is left. */
export const review = (step: Step): void => {
  const { state } = step
  if (failuresOf(state).asideBeats === 0 || (state.zab.role === "LEADING" && hasEnded(state))) return
  const hasLeader = servesInRole(state) || voterWith(state, ({ epoch }) => epoch > state.zab.currentEpoch) !== undefined
  if (hasLeader || state.zab.role === "LEADING" || (state.zab.role === "LOOKING" && !hasRival(state))) end(step)
}

/** Counts a beat. The time stands still during the attempt of a server that counts its failures, too. */
export const beat = (step: Step): void => {
  const { state } = step
  const { failedTerms, asideBeats } = failuresOf(state)
  if (failedTerms === 0) return
  // The end of a term can come before the heartbeats that explain it, for example if a follower is killed.
  if (asideBeats === 0 && state.zab.role === "LOOKING" && !isQuorumWith(state, (id) => !isGone(state, id)))
    noteFailures(step, { failedTerms: 0 })
  if (asideBeats === 0 || voterWith(state, (one) => leads(one) && one.failedTerms !== undefined) !== undefined) return
  if (asideBeats === 1) end(step)
  else noteFailures(step, { asideBeats: asideBeats - 1 })
}

const causes: Readonly<Record<Phase, string>> = {
  NONE: "",
  DISCOVERY: "too few followers have reached it; check firewalls and addresses for its quorum port",
  SYNCHRONIZATION:
    "its followers connect, but do not get its data within initLimit; check the MTU of its links, the followers' disks and jute.maxbuffer",
  BROADCAST:
    "its followers leave, or acknowledge nothing; check for pauses of this process, the MTU of its links, and the disks",
}

/** The log line for a repeated failure. Without a known cause, it names the usual ones. */
export const failureWarnings = (before: State, after: State, cause?: string): readonly string[] => {
  const { failedTerms, failedIn, asideBeats } = failuresOf(after)
  if (failedTerms < failedTermsMin || failedTerms <= failuresOf(before).failedTerms) return []
  return [`fails again as leader${asideBeats > 0 ? ", and steps aside" : ""}: ${cause ?? causes[failedIn]}`]
}
