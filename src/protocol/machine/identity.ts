/**
 * Keeps the servers of different ensembles apart. A volume that is mixed up, or an address that is
 * reused, must not let foreign data win an election. Apache's servers have no such protection.
 * (Spec: module Identity.)
 *
 * - A leader draws the *id* of its ensemble when all voters follow it, and none has an id. It
 *   stores the id, and then sends it to its learners. A later leader without the id takes it from a
 *   learner. So an ensemble never gets a second id while one of its voters has the first.
 * - A server ignores notifications, heartbeats and learners with another id. A server without an id
 *   is accepted, and accepts everybody.
 * - Each voter of an ensemble with an id has recorded its leader's voters. So complete files
 *   without that record are a *copy* from elsewhere, and their server is repaired.
 * - A server whose tree has always been empty has nothing to defend. It *starts anew* for a member
 *   with other data, such as a backup. It also does so for an empty member with another id, if
 *   its own ensemble has no quorum.
 *
 * Equal or missing ids do not show that two servers have one history. Each synchronization checks
 * that with a fingerprint; see src/store/storage/fingerprint.ts.
 */
import { type Ensemble, isQuorumOf, type Member, type ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { noId, type Notification, type Origin } from "../zookeeper/election/notification.ts"
import type { State } from "./state.ts"
import { otherVoters, peerOf } from "./voting.ts"

/** The facts about its ensemble that a server keeps on its disk. */
export type StoredIdentity = {
  /** The id of the ensemble, or `noId`. */
  readonly id: number
  /**
   * The voters of this server's last leader; empty if they are unknown. They differ from its own
   * after a change of the members by restarts.
   */
  readonly voters: readonly ServerId[]
}

/** The identity at a start. */
export type FoundIdentity = StoredIdentity & {
  /** A random number other than `noId`, in case this server draws the id. */
  readonly newId: number
  /** True if the files are not damaged, and a restored backup explains their defects. */
  readonly mayBeRestored: boolean
}

/**
 * The reason for which a server ignores another one: it has another id, or it leads an empty tree
 * while this server has a backup.
 */
export type Refusal = { readonly _tag: "OtherEnsemble"; readonly id: number } | { readonly _tag: "EmptyLeader" }

export type Identity = FoundIdentity & {
  /** False while the disk writes `id`. */
  readonly isStored: boolean
  /**
   * True while the server has the complete files of its start, which had no records: after an
   * upgrade, or after a copy.
   */
  readonly isUnrecorded: boolean
  /** True if the tree had never had a node of a client when the last notification arrived. */
  readonly isEmpty: boolean
  /** The origin in the last notification of each accepted server that sends one. */
  readonly origins: Readonly<Record<ServerId, Origin | undefined>>
  /** The configuration in the same notification. */
  readonly configurations: Readonly<Record<ServerId, string | undefined>>
  readonly refused: Readonly<Record<ServerId, Refusal | undefined>>
  /**
   * The ids that the learners of this leader have, or were sent. Apache's servers and earlier
   * versions have no entry.
   */
  readonly learners: Readonly<Record<ServerId, number | undefined>>
  readonly startsAnew: boolean
}

/** The state at the start. */
export const identityAtStart = (found: FoundIdentity, isIntact: boolean): Identity => ({
  ...found,
  isUnrecorded: isIntact && found.id === noId && found.voters.length === 0,
  isStored: true,
  isEmpty: false,
  origins: {},
  configurations: {},
  refused: {},
  learners: {},
  startsAnew: false,
})

/** The highest id. */
export const idMax = 0xffff_ffff

/** An id as operators see it, in the log and in the name of its file. */
export const idText = (id: number): string => id.toString(16).padStart(8, "0")

/** The participants whose votes have a weight. */
export const votersOf = ({ groups, members }: Ensemble): readonly ServerId[] =>
  members.flatMap(({ id, weight }, position) =>
    weight > 0 && groups.some(({ positions }) => positions.includes(position)) ? id : [],
  )

/** The history of a server whose files may be a restored backup; undefined for all other servers. */
export const restoredHistory = ({ identity, repair, zab }: State): Origin["restored"] =>
  repair !== undefined && identity?.mayBeRestored === true && !Zxid.equal(zab.processed, Zxid.zero)
    ? { peerEpoch: zab.currentEpoch, zxid: zab.processed }
    : undefined

/** The state of this server's files. */
export const filesOf = ({ identity, repair }: State): Origin["files"] => {
  if (repair !== undefined) return repair._tag === "Unproven" ? "unproven" : "lost"
  return identity?.isUnrecorded === true ? "unrecorded" : "intact"
}

/** True if the files of a voter are a copy, as a member with this id and these voters can tell. */
export const isCopy = (
  voter: ServerId,
  files: Origin["files"] | undefined,
  member: StoredIdentity | undefined,
): boolean => files === "unrecorded" && member !== undefined && member.id !== noId && member.voters.includes(voter)

/** The same origins, but with records in all complete files. */
export const asRecorded = (origins: Identity["origins"]): Identity["origins"] =>
  Object.fromEntries(
    Object.entries(origins).map(([id, one]) => [id, one?.files === "unrecorded" ? { ...one, files: "intact" } : one]),
  )

/** The origin in the notifications of this server. */
export const originOf = (state: State, isEmpty: boolean): Origin => ({
  id: state.identity?.id ?? noId,
  isEmpty,
  files: filesOf(state),
  restored: restoredHistory(state),
  voters: state.identity?.voters ?? [],
})

/** The origin of a connected server; undefined if it sends none. */
export const originOfPeer = ({ identity, peers }: State, id: ServerId): Origin | undefined =>
  peerOf(peers, id).connection === "open" ? identity?.origins[id] : undefined

/** True if this server and the one with this id belong to different ensembles. */
export const isForeign = ({ identity }: Pick<State, "identity">, id = noId): boolean =>
  identity !== undefined && identity.id !== noId && id !== noId && id !== identity.id

/** True if a server is known to be of this ensemble, or this server cannot tell. */
export const isOwn = ({ identity }: State, id = noId): boolean =>
  identity === undefined || identity.id === noId || id === identity.id

/** True for a server with nodes that may exist nowhere else. */
export const hasBackup = (state: State): boolean =>
  state.identity?.isEmpty === false && restoredHistory(state) !== undefined

/** The reason to ignore a notification; undefined if it counts. */
export const refusalOf = (
  state: State,
  { state: role }: Notification,
  origin: Origin | undefined,
): Refusal | undefined => {
  if (origin === undefined) return undefined
  if (isForeign(state, origin.id)) return { _tag: "OtherEnsemble", id: origin.id }
  return role === "LEADING" && origin.isEmpty && hasBackup(state) ? { _tag: "EmptyLeader" } : undefined
}

/**
 * True if a connected server must neither vote nor get a vote. Servers without an id pass the votes
 * for such a server on, so the candidate of a vote must be checked as well as its sender.
 */
export const isOutsider = (state: State, id: ServerId): boolean =>
  peerOf(state.peers, id).connection === "open" &&
  (state.identity?.refused[id]?._tag === "OtherEnsemble" || isCopy(id, originOfPeer(state, id)?.files, state.identity))

/**
 * True if this server must not follow a leader from its last zxid on, because the same zxid can
 * belong to a transaction of another ensemble.
 */
export const needsSnapshot = (state: State): boolean =>
  state.repair?._tag === "UnderRepair" &&
  state.identity?.id === noId &&
  !Zxid.equal(state.zab.processed, Zxid.zero) &&
  state.zab.barred !== state.zab.epoch

/**
 * The voter for whose data this server must give up its empty tree; undefined if there is none.
 * That voter must know the members by the same addresses, or it has merely got the address of one.
 * No other voter may have data that this server's ensemble has committed: all are known to have
 * none, or a quorum of them is intact with other data. (Spec: StartAnew.)
 */
export const voterToYieldTo = (state: State, from: ServerId, notification: Notification): ServerId | undefined => {
  const { identity, zab, election, reader, repair } = state
  // A tree is also empty if its files are damaged, or its volume is not mounted. Only an operator
  // may give these up.
  if (repair?._tag === "UnderRepair" && repair.loss === "certain") return undefined
  const lastOf = (id: ServerId): Notification | undefined => (id === from ? notification : peerOf(state.peers, id).last)
  const isKnownAsEmpty = (id: ServerId): boolean =>
    originOfPeer(state, id)?.isEmpty === true && (lastOf(id)?.peerEpoch ?? 0) >= 0
  const hasPast = identity?.id !== noId || zab.currentEpoch > 0 || !Zxid.equal(zab.processed, Zxid.zero)
  if (identity?.isEmpty !== true || !hasPast) return undefined
  const { ensemble, self, configuration } = election.settings
  const isOwnAndIntact = (id: ServerId): boolean => {
    const origin = id === self ? originOf(state, true) : originOfPeer(state, id)
    return origin?.files === "intact" && !isForeign(state, origin.id)
  }
  // Among empty ensembles, one with a quorum stays, so that its clients keep their sessions.
  const lacksQuorum = zab.role === "LOOKING" && !isQuorumOf(ensemble, isOwnAndIntact)
  const hasOtherData = (id: ServerId): boolean => {
    const origin = originOfPeer(state, id)
    if (origin === undefined) return false
    if (origin.isEmpty) return lacksQuorum && origin.files === "intact" && isForeign(state, origin.id)
    // In this server's own ensemble, its later epoch would contain the nodes of a server with a
    // role. Its tree is empty, so that server belongs to another ensemble.
    const { last } = peerOf(state.peers, id)
    const isOvertaken =
      !isOwn(state, origin.id) && last !== undefined && last.state !== "LOOKING" && last.peerEpoch < zab.currentEpoch
    return (
      origin.restored !== undefined || isForeign(state, origin.id) || isCopy(id, origin.files, identity) || isOvertaken
    )
  }
  const voters = otherVoters(election)
  const isIntactElsewhere = (id: ServerId): boolean => originOfPeer(state, id)?.files === "intact" && hasOtherData(id)
  if (!voters.every((id) => hasOtherData(id) || isKnownAsEmpty(id)) && !isQuorumOf(ensemble, isIntactElsewhere))
    return undefined
  // An earlier notification can be outdated, so it counts only if this server cannot serve anyway.
  return voters.find(
    (id) =>
      (id === from || lacksQuorum) &&
      hasOtherData(id) &&
      reader?.haveSameAddresses?.(identity.configurations[id] ?? "", configuration) === true,
  )
}

/** The learners that this leader has synchronized, and that know ids. */
export const learnersWithIds = ({ identity, zab }: State): readonly (readonly [learner: ServerId, id: number])[] =>
  zab.settings.ensemble.members.flatMap(({ id: learner }, position) => {
    const id = identity?.learners[learner]
    return id !== undefined && zab.learners[position]?.progress === "SERVING" ? [[learner, id] as const] : []
  })

/**
 * The id for a leader that has none; `noId` if it must wait. A quorum is not enough for a new id:
 * the absent voter may be the only one that knows an earlier one, and would be refused for ever.
 * (Spec: Draw, Adopt.)
 */
export const idToTake = (state: State, { newId }: Identity): number => {
  const learners = new Map(learnersWithIds(state))
  const known = [...learners.values()].find((id) => id !== noId)
  const { ensemble, self } = state.zab.settings
  const hasVoters = votersOf(ensemble).every((id) => id === self || learners.has(id))
  const follows = ({ id }: Member): boolean =>
    id === self || state.zab.learners[ensemble.positions.get(id) ?? -1]?.progress === "SERVING"
  // After a reconfiguration, an observer can be the former leader that has drawn an id.
  const hasOthers =
    state.members === undefined || (state.next ?? state.election.settings).ensemble.members.every(follows)
  return known ?? (hasVoters && hasOthers ? newId : noId)
}
