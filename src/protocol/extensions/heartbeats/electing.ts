/**
 * Applies the rules of choice.ts to the state of a server, and decides which election it uses. Beside
 * an *old voter*, which reports no choice, ZooKeeper's election runs instead.
 */
import { isVoter, nobody, type ServerId, votersOf } from "../../../base/ensemble.ts"
import { mayLead } from "../../zookeeper/election/vote.ts"
import { hasEnded } from "../../zookeeper/peer/roles.ts"
import { isInitial } from "../../zookeeper/reconfiguration/membership.ts"
import { isEstablished } from "../../zookeeper/zab/state.ts"
import { noId } from "../messages.ts"
import { configurationWith, isMember, otherVoters, peerOf } from "../peers.ts"
import * as Choice from "./choice.ts"
import { beatsInState, ensembleIdOf, hasAnnounced, isBroken, isDisconnected, linkOf, statusesOf } from "./links.ts"
import { failuresOf, hearsayEpoch, noteHearsay, type State, type Step, type View } from "./state.ts"
import type { PeerStatus } from "./status.ts"
import { appointedBeatsMax, omittedBeats } from "./times.ts"

/** True if a connected server runs Apache ZooKeeper or an earlier version, or sends no heartbeats. */
export const isOld = (state: State, id: ServerId): boolean => {
  const { last } = linkOf(state.heartbeats, id)
  return last === undefined
    ? hasAnnounced(state, id) === false && !isDisconnected(state, id)
    : last.choice === undefined
}

export const hearsOldVoter = (state: State): boolean => otherVoters(state.election).some((id) => isOld(state, id))

/** True if this server uses ZooKeeper's election. The neighbour of an old voter can need its vote, too. */
export const usesVotes = (state: State): boolean =>
  state.heartbeats === undefined ||
  hearsOldVoter(state) ||
  [...statusesOf(state).values()].some((other) => other.hearsOldVoter)

/**
 * True if a server of this ensemble may lead although the own lines do not let it. Halfway through a change by restarts,
 * it can be the only one with the newest history. The wait keeps a removed server from winning while another one can.
 */
const isLastResort = (view: View, id: ServerId): boolean => {
  const { state } = view
  const { zab } = state
  if (zab.role !== "LOOKING") return zab.role === "FOLLOWING" && zab.leader === id
  if (beatsInState(state) <= omittedBeats || configurationWith(state, id) === undefined) return false
  // A server without its files may lack the ID. The guards of data let it follow an established leader only if a quorum names it.
  if (view.files() !== "intact") return view.epochOf(id) > 0
  const ensembleId = ensembleIdOf(state, id) ?? noId
  return ensembleId !== noId && ensembleId === view.ensembleId()
}

/**
 * The voters in the lines of other servers that a server calls now, unless it follows. While one server replaces another by
 * restarts, neither has a line for the other, but the one with the newest history needs both, and the other one must find it.
 */
export const omittedVotersToCall = (state: State): readonly ServerId[] => {
  const { zab, members, peers, reader } = state
  const beats = beatsInState(state)
  if (zab.role === "FOLLOWING" || beats === 0 || beats % omittedBeats !== 0) return []
  if (members !== undefined && !isInitial(members.last)) return []
  const listed = Object.values(peers).flatMap(({ connection, last }) => {
    const told = connection === "open" && last !== undefined ? reader?.inText(last.configuration) : undefined
    return told === undefined ? [] : votersOf(told.ensemble)
  })
  return [...new Set(listed)].filter(
    (id) => id !== zab.settings.self && !isMember(state, id) && peerOf(peers, id).connection !== "open",
  )
}

/** True if the configuration forbids this leader. With `reconfigEnabled`, the leader can have a newer one, so its address suffices. */
export const omits = (view: View, id: ServerId): boolean => {
  const { state } = view
  return state.members === undefined
    ? !mayLead(state.election.settings.ensemble, id) && !isLastResort(view, id)
    : !isMember(state, id) && configurationWith(state, id) === undefined
}

const standingOf = ({ election: { settings }, members }: State): Choice.Situation["stands"] => {
  const { ensemble, self } = settings
  if (ensemble.guest === self || !isVoter(ensemble, self)) return "never"
  if (mayLead(ensemble, self)) return "yes"
  // A leaving server must be able to lead, because no other one may have logged its removal.
  return members === undefined || isInitial(members.last) ? "never" : "leaving"
}

/** The input of the rules. */
export const situationOf = (view: View): Choice.Situation => {
  const { state } = view
  const { ensemble, self } = state.election.settings
  return {
    self,
    ensemble,
    own: { ...view.history(), availability: view.availability(), failedTerms: failuresOf(state).failedTerms },
    lastEpoch: Math.max(state.zab.acceptedEpoch, state.heartbeats?.hearsay?.epoch ?? 0),
    stands: standingOf(state),
    statuses: statusesOf(state),
    isAbsent: (id) =>
      isBroken(state, id) || peerOf(state.peers, id).connection === "gone" || hasAnnounced(state, id) === false,
    mayFollow: (id) => !omits(view, id) && view.mayFollow(id),
    mayFill: (servers) => view.mayFill(servers),
  }
}

/** The attempt of this leader. A filler connects with any promise, because it has forgotten them. */
export const termOf = ({ zab: { epoch, phase, adopting, learners, settings } }: State): Choice.Term => ({
  epoch,
  awaitsPromises: phase === "DISCOVERY" && !adopting,
  learners: new Map(
    settings.ensemble.members.flatMap(({ id }, at) => {
      const learner = learners[at]
      return learner === undefined ? [] : [[id, learner.progress === "REJOINED" && learner.fills !== true] as const]
    }),
  ),
})

/** The fields of a status that belong to the election. Those of an established role never change. */
export const ballotOf = (view: View): Choice.Candidacy & Pick<PeerStatus, "choice" | "hasFollowers"> => {
  const { state } = view
  const { zab, election, end, isAppointed } = state
  // A follower that pauses without a promise has its final history, so it can choose already.
  const isFree = zab.role === "LOOKING" || (hasEnded(state) && zab.epoch === 0 && end.successor === undefined)
  const inRole = hasEnded(state) ? (end.successor ?? nobody) : election.vote.leader
  const hasFollowers = zab.role === "LEADING" && (zab.epoch !== 0 || isAppointed)
  if (!isFree && (zab.role === "FOLLOWING" || isEstablished(zab)))
    return { isElectable: true, needsFillers: false, handicap: 0, choice: inRole, hasFollowers }
  const situation = situationOf(view)
  const candidacy = Choice.candidacy(situation)
  // A leader always reports itself as electable, or followers of earlier versions would leave.
  const isElectable = candidacy.isElectable || zab.role === "LEADING"
  return { ...candidacy, isElectable, choice: isFree ? Choice.choice(situation) : inRole, hasFollowers }
}

/**
 * The reason to end a role before its epoch is established. After a handover or by hearsay, a server
 * first waits for its leader's word. Otherwise a follower leaves a silent leader only with a pre-vote quorum, as in an established epoch.
 */
export const reasonToGiveUp = (view: View): string | undefined => {
  const { state } = view
  const { role, epoch, leader } = state.zab
  if (role === "LOOKING" || isEstablished(state.zab) || hasEnded(state) || usesVotes(state)) return undefined
  const isHearsay = hearsayEpoch(state) > 0
  if ((state.isAppointed || isHearsay) && beatsInState(state) <= appointedBeatsMax) return undefined
  const situation = situationOf(view)
  if (role === "LEADING")
    return Choice.canEstablish(situation, termOf(state)) ? undefined : "lost its quorum: too few voters can follow"
  if (epoch !== 0 || Choice.follows(situation, leader)) return undefined
  if (isHearsay) return `lost its leader: server ${leader} does not answer`
  const isKnown = situation.statuses.has(leader) || isDisconnected(state, leader)
  return isKnown ? `lost its leader: server ${leader} does not lead` : undefined
}

/** Takes the role that rules 3 and 4 give to this server, as soon as the guards of data have checked the leader. */
export const takeRole = (step: Step): void => {
  if (step.state.zab.role !== "LOOKING" || usesVotes(step.state)) return step.nominate(nobody, false)
  const situation = situationOf(step)
  const chosen = Choice.choice(situation)
  const epoch = Choice.isHearsay(situation, chosen) ? step.epochOf(chosen) : 0
  const follows = epoch > 0 || Choice.follows(situation, chosen)
  if (!follows && !Choice.isChosen(situation, chosen)) return step.nominate(nobody, false)
  step.nominate(chosen, follows || Choice.isUnanimous(situation, chosen))
  if (follows || chosen === situation.self) step.appoint(chosen)
  if (step.state.election.state !== "LOOKING") noteHearsay(step, epoch, step.state.election.clock)
}
