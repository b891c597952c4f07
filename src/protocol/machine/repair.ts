/**
 * Keeps a server that may have lost files out of all quorums, until it has everything that it may
 * have promised or acknowledged. (Spec: LoseDisk and Return.)
 *
 *   loss: possible ──► PossiblyNew ────────── first promise ─────────────► intact
 *                       │    ▲                                               ▲
 *       another member  │    │ nobody is missing,                            │
 *       has a history   ▼    │ or the operator continues                     │
 *   loss: certain ───► UnderRepair ── a fresh transaction is committed ──────┘
 *
 * A server under repair votes with zxid -1, which all servers ignore, also Apache's. It follows
 * only a leader whose epoch is established, and acknowledges no proposal. The leader's data is not
 * enough for its return: it may have promised a later epoch to a candidate that still counts this
 * promise. So it waits for the commit of a *fresh* transaction, which was proposed after it has
 * connected. A quorum of other servers then has a newer history than such a candidate, and the
 * candidate gets none of their promises.
 *
 * If the intact servers are no quorum, but meet every quorum, they have every committed write. A
 * server under repair then *fills* their quorum: it votes for the best of them, and returns with
 * that leader's new epoch. (Spec: ReturnAsFiller. zab/leader.ts has the leader's part.)
 */
import {
  type Ensemble,
  isQuorumOf,
  isVoter,
  majority,
  meetsEveryQuorum,
  nobody,
  type ServerId,
} from "../../base/ensemble.ts"
import { compareHistories, type History } from "../../base/history.ts"
import * as Zxid from "../../base/zxid.ts"
import type { Input as ElectionInput, State as Election } from "../zookeeper/election/election.ts"
import { noId, type Notification, type Origin, type Vote } from "../zookeeper/election/notification.ts"
import { mayLead } from "../zookeeper/election/vote.ts"
import type { Packet } from "../zookeeper/zab/packet.ts"
import { isEstablished, type Output as ZabOutput, type State as Zab } from "../zookeeper/zab/state.ts"
import { hasBackup, originOf, originOfPeer, restoredHistory, type StoredIdentity, votersOf } from "./identity.ts"
import type { State } from "./state.ts"
import { otherVoters, peerOf } from "./voting.ts"

/**
 * The verdict on a member's files. `possible`: they look as at a first start or after a restore.
 * `certain`: they are damaged, or logs are missing.
 */
export type Loss = "possible" | "certain"

/**
 * Disk tasks that run in order with those of Zab. `ClearLoss` makes the files those of an intact
 * server. `SaveTree` makes the next truncation or installation keep the tree and its files for the
 * operator.
 */
export type RepairTask =
  | ({ readonly _tag: "StoreIdentity" } & StoredIdentity)
  | { readonly _tag: "ClearLoss" }
  | { readonly _tag: "SaveTree"; readonly why: string }

export type RepairResult = { readonly _tag: "IdentityStored"; readonly id: number } | { readonly _tag: "LossCleared" }

/**
 * A server that may be new. It votes, but only with servers of its kind, or for at least the
 * history `atLeast`.
 */
export type PossiblyNew = { readonly _tag: "Unproven"; readonly atLeast: History | undefined }

export type UnderRepair = {
  readonly _tag: "UnderRepair"
  readonly loss: Loss
  /** The number of polls since the last notification of each server. */
  readonly silentPolls: Readonly<Record<ServerId, number>>
  /**
   * The number of successive polls that have found no quorum of intact servers, and of those that
   * have also found nobody missing.
   */
  readonly shortPolls: number
  readonly hopelessPolls: number
  /**
   * The leader's last proposal at some time after this server has connected. Later transactions are
   * fresh.
   */
  readonly freshAfter: Zxid.Zxid | undefined
  /** The proposals that this server has logged for its present leader, and not acknowledged. */
  readonly withheld: readonly Zxid.Zxid[]
  /** The reason for which the disk clears the loss; undefined if it does not. */
  readonly clearing: "return" | "operator" | undefined
  /** True while this server fills the quorum of an election, and then of the new epoch. */
  readonly fills?: boolean
}

/** The state of a server that is not known to be intact. */
export type Repair = PossiblyNew | UnderRepair

/** The decisions that a mutant can replace. */
export type RepairRules = {
  /** The loss from which the server must recover, given the verdict on its files. (Spec: LoseDisk.) */
  readonly lossOf: (found: Loss | undefined) => Loss | undefined
  /**
   * True if a learner under repair can count again, once the disk has finished its present tasks.
   * (Spec: Return.)
   */
  readonly mayReturn: (zab: Zab, freshAfter: Zxid.Zxid | undefined) => boolean
}

/** The decisions of the protocol. */
export const repairRules: RepairRules = {
  lossOf: (found) => found,
  mayReturn: ({ processed }, freshAfter) => freshAfter !== undefined && Zxid.compare(processed, freshAfter) > 0,
}

/** The state of a server under repair that has no leader. */
export const underRepair = (loss: Loss): UnderRepair => ({
  _tag: "UnderRepair",
  loss,
  silentPolls: {},
  shortPolls: 0,
  hopelessPolls: 0,
  freshAfter: undefined,
  withheld: [],
  clearing: undefined,
})

/** The state at the start; undefined for an intact server. */
export const atStart = (loss: Loss | undefined): Repair | undefined =>
  loss === "possible" ? { _tag: "Unproven", atLeast: undefined } : loss && underRepair(loss)

/** True while a server cannot tell a first start from a loss of its files. */
export const isPossiblyNew = (repair: Repair | undefined): repair is PossiblyNew => repair?._tag === "Unproven"

/** True while a server counts for no quorum. */
export const isUnderRepair = (repair: Repair | undefined): repair is UnderRepair => repair?._tag === "UnderRepair"

// The election

/** The peerEpoch with which a server tells the others that its loss is certain. */
const certainEpoch = -1

/** The history in the vote of a filler. Every vote of an intact server is better. */
export const fillerHistory: History = { zxid: Zxid.zero, peerEpoch: certainEpoch }

/** True for the notification of a server under repair, or of an Apache server without a database. */
export const isWithoutVote = ({ state, zxid }: Notification): boolean =>
  state === "LOOKING" && Zxid.equal(zxid, Zxid.uninitialized)

/**
 * The history in the server's own vote. With peerEpoch 0, servers that may be new recognize each
 * other, also with restored data.
 */
export const votedHistory = (repair: Repair | undefined, own: History): History => {
  if (isUnderRepair(repair) && repair.fills === true) return fillerHistory
  if (isUnderRepair(repair))
    return { zxid: Zxid.uninitialized, peerEpoch: repair.loss === "certain" ? certainEpoch : 0 }
  return repair === undefined || repair.atLeast !== undefined ? own : { zxid: own.zxid, peerEpoch: 0 }
}

/**
 * True if a member's notification shows that this server's missing history may be a loss: the
 * ensemble has had a leader before.
 */
export const revealsLoss = (repair: Repair | undefined, { peerEpoch }: Notification): boolean =>
  isPossiblyNew(repair) && repair.atLeast === undefined && (peerEpoch > 0 || peerEpoch === certainEpoch)

/**
 * True if an empty server that may be new must wait for the backup of a member under repair,
 * instead of founding an ensemble without it.
 */
export const revealsBackup = (state: State, from: ServerId): boolean => {
  const origin = originOfPeer(state, from)
  const isNew = isPossiblyNew(state.repair) && state.repair.atLeast === undefined && state.identity?.isEmpty === true
  return isNew && origin?.files === "lost" && origin.restored !== undefined && !origin.isEmpty
}

/**
 * True if a server under repair must not pass this input to its election, mostly because it could
 * then lead.
 */
export const ignores = (
  { clearing, fills }: UnderRepair,
  { waiting, vote, settings: { self } }: Election,
  input: ElectionInput,
): boolean => {
  if (input._tag === "Appointed") return input.leader === self
  if (input._tag === "TimerEnded") return waiting && (fills !== true || vote.leader === self)
  if (input._tag !== "Received") return false
  // The others may still follow the process that has lost the disk. Their votes must not make this
  // one lead.
  return clearing === "operator" || (input.notification.state !== "LOOKING" && input.notification.leader === self)
}

/** True if a quorum is about to elect a server that lacks a history which this server has heard of. */
export const wouldLoseHistory = ({ repair, election }: State): boolean =>
  isPossiblyNew(repair) &&
  repair.atLeast !== undefined &&
  election.waiting &&
  compareHistories(election.vote, repair.atLeast) < 0

// The wait for a quorum of intact servers

/** The reason why the servers that look for a leader cannot elect one. */
export type Shortage = {
  /**
   * The voters that take no part: they are down, out of reach, with a former leader, or of another
   * ensemble.
   */
  readonly missing: readonly ServerId[]
  /** The voters under repair, including this one. */
  readonly lost: readonly ServerId[]
  /** True if only an operator may give up the lost files. */
  readonly hasCertainLoss: boolean
  /**
   * The best vote among the intact servers that are present. Writes after it would be lost without
   * the missing servers.
   */
  readonly best: Vote | undefined
  /** The newest history among `best` and the restored backups. */
  readonly newest: History | undefined
  /** The servers under repair that fill the quorum, because no write is at risk; empty if one is. */
  readonly fillers: readonly ServerId[]
}

/** The last notifications of the other voters that are connected. */
const presentVoters = ({ repair, election, peers }: State): ReadonlyMap<ServerId, Notification> => {
  const present = new Map<ServerId, Notification>()
  for (const id of otherVoters(election)) {
    const { last, connection } = peerOf(peers, id)
    // A server under repair polls all the time. After its return, its last notification can stay
    // one without a vote. So such a notification counts only while it is repeated.
    const isOutdated = isUnderRepair(repair) && (repair.silentPolls[id] ?? 0) > 1
    if (last !== undefined && connection === "open" && !(isWithoutVote(last) && isOutdated)) present.set(id, last)
  }
  return present
}

/**
 * The fewest of the lost servers that are a quorum with the intact ones; empty unless these meet
 * every quorum that can have committed or promised something. After a change of the members by
 * restarts, those are also the quorums of the voters that an intact server has known before.
 */
export const fillersAmong = (
  ensemble: Ensemble,
  intact: ReadonlyMap<ServerId, Pick<StoredIdentity, "voters">>,
  lost: readonly ServerId[],
): readonly ServerId[] => {
  const present = votersOf(ensemble).join()
  const former = [...intact.values()].flatMap(({ voters }) =>
    voters.length === 0 || voters.join() === present ? [] : majority(voters),
  )
  if (![ensemble, ...former].every((one) => meetsEveryQuorum(one, (id) => intact.has(id)))) return []
  const last = lost.findIndex((_, at) =>
    isQuorumOf(ensemble, (id) => intact.has(id) || lost.slice(0, at + 1).includes(id)),
  )
  return lost.slice(0, last + 1)
}

/**
 * The fillers among the servers that send origins. With `reconfigEnabled` there are none: the
 * missing servers may have removed an intact one.
 */
const fillersFor = (state: State, voting: readonly ServerId[], lost: readonly ServerId[]): readonly ServerId[] => {
  const { identity, members, election } = state
  if (identity === undefined || members !== undefined) return []
  const { ensemble, self } = election.settings
  const originFor = (id: ServerId): Origin | undefined =>
    id === self ? originOf(state, identity.isEmpty) : originOfPeer(state, id)
  const intact = new Map(
    voting.flatMap((id) => {
      const origin = originFor(id)
      return origin?.files === "intact" || origin?.files === "unrecorded" ? [[id, origin] as const] : []
    }),
  )
  // Empty servers start anew for a backup, so its server must not fill their quorum.
  if (hasBackup(state) && [...intact.values()].every(({ isEmpty }) => isEmpty)) return []
  return fillersAmong(
    ensemble,
    intact,
    lost.filter((id) => originFor(id) !== undefined),
  )
}

/**
 * True if all servers have the same restored history. A script that knows only ZooKeeper's files
 * leaves the records of later logs behind, so each loss looks certain.
 */
export const areAllRestored = (lasts: readonly (Zxid.Zxid | undefined)[]): boolean =>
  lasts.every((last) => last !== undefined && Zxid.equal(last, lasts[0] ?? last))

/** The shortage of intact voters; undefined if they are a quorum, or if no server is under repair. */
export const shortageOf = (state: State): Shortage | undefined => {
  const { repair, election } = state
  if (election.state !== "LOOKING") return undefined
  const { ensemble, self } = election.settings
  const present = presentVoters(state)
  if ([...present.values()].some((last) => last.state === "LEADING")) return undefined
  const looking = [...present].filter(([, last]) => last.state === "LOOKING")
  const votes = new Map<ServerId, Vote>(
    looking.filter(([id, last]) => !isWithoutVote(last) && originOfPeer(state, id)?.files !== "lost"),
  )
  const lost = looking.filter(([id]) => !votes.has(id)).map(([id]) => id)
  if (isVoter(ensemble, self) && isUnderRepair(repair)) lost.push(self)
  else if (isVoter(ensemble, self)) votes.set(self, election.vote)
  if (lost.length === 0 || isQuorumOf(ensemble, (id) => votes.has(id))) return undefined
  lost.sort((one, other) => one - other)
  const best = [...votes.values()]
    .filter(({ leader }) => leader !== nobody)
    .toSorted(compareHistories)
    .at(-1)
  const restoredOf = (id: ServerId): History | undefined =>
    id === self ? restoredHistory(state) : originOfPeer(state, id)?.restored
  const backups = lost.flatMap((id) => (mayLead(ensemble, id) ? (restoredOf(id) ?? []) : []))
  const isRestore = areAllRestored([...votes.keys(), ...lost].map((id) => restoredOf(id)?.zxid))
  const isCertain = ([id, last]: readonly [ServerId, Notification]): boolean =>
    last.peerEpoch === certainEpoch || (lost.includes(id) && !isWithoutVote(last))
  // A server without an id cannot tell which of two ensembles is its own, so it then waits for an
  // operator.
  const ids = new Set([...votes.keys()].map((id) => originOfPeer(state, id)?.id ?? noId).filter((id) => id !== noId))
  return {
    missing: otherVoters(election).filter((id) => !votes.has(id) && !lost.includes(id)),
    lost,
    hasCertainLoss:
      ids.size > 1 || (!isRestore && (election.own.peerEpoch === certainEpoch || [...present].some(isCertain))),
    best,
    newest: [...(best === undefined ? [] : [best]), ...backups].toSorted(compareHistories).at(-1),
    fillers: ids.size > 1 ? [] : fillersFor(state, [...votes.keys()], lost),
  }
}

/** Notes a notification of another server. */
export const heardFrom = (repair: UnderRepair, id: ServerId): UnderRepair => ({
  ...repair,
  silentPolls: { ...repair.silentPolls, [id]: 0 },
})

/** Counts a poll. */
export const polled = (repair: UnderRepair, shortage: Shortage | undefined): UnderRepair => ({
  ...repair,
  silentPolls: Object.fromEntries(Object.entries(repair.silentPolls).map(([id, polls]) => [id, polls + 1])),
  shortPolls: shortage === undefined || shortage.fillers.length > 0 ? 0 : repair.shortPolls + 1,
  // Damaged files can be the last copy of a write, and missing logs a volume that is not mounted.
  // So only an operator gives them up.
  hopelessPolls:
    shortage?.missing.length === 0 && shortage.fillers.length === 0 && !shortage.hasCertainLoss
      ? repair.hopelessPolls + 1
      : 0,
})

/** The state of a server that stops waiting for a quorum of intact servers. */
export const possiblyNew = (shortage: Shortage | undefined): PossiblyNew => ({
  _tag: "Unproven",
  atLeast: shortage?.newest ?? { peerEpoch: 0, zxid: Zxid.zero },
})

/**
 * The number of epochs that an ensemble skips when it continues without a server, which may have
 * used some of them.
 */
export const skippedEpochs = 1000

/** The epoch that a server promises before it continues without the missing servers. */
export const epochToContinue = ({ acceptedEpoch, settings }: Zab, { best }: Shortage): number =>
  Math.min(Math.max(acceptedEpoch, best?.peerEpoch ?? 0) + skippedEpochs, settings.lastEpoch - 1)

// The learner

/**
 * True if the leader itself has said that this epoch is established. Until then, its vote contains
 * an earlier one.
 */
export const isKnownAsEstablished = ({ peers }: State, leader: ServerId, epoch: number): boolean => {
  const { last } = peerOf(peers, leader)
  return last?.state === "LEADING" && last.peerEpoch === epoch
}

/**
 * The zxid of an acknowledgement that must wait for the return; undefined for all other outputs.
 * Only a filler's ACK of NEWLEADER can count.
 */
export const acknowledgedBy = (repair: Repair | undefined, output: ZabOutput): Zxid.Zxid | undefined => {
  if (!isUnderRepair(repair) || output._tag !== "Send" || output.packet._tag !== "ACK") return undefined
  return repair.fills === true || !Zxid.isMarker(output.packet.zxid) ? output.packet.zxid : undefined
}

/**
 * The leader's last proposal, if a learner can tell it after this packet. A participant has
 * received all proposals before UPTODATE. An observer receives only commits, so it needs a PING.
 */
export const lastProposalIn = (zab: Zab, packet: Packet): Zxid.Zxid | undefined => {
  if (!isEstablished(zab)) return undefined
  if (isVoter(zab.settings.ensemble, zab.settings.self)) return zab.heard
  return packet._tag === "PING" ? packet.zxid : undefined
}

/**
 * True if a participant under repair has seen no fresh proposal yet. It then asks for one, because
 * the ensemble may be idle.
 */
export const needsTransaction = ({ freshAfter }: UnderRepair, { heard, settings }: Zab): boolean =>
  freshAfter !== undefined && isVoter(settings.ensemble, settings.self) && Zxid.equal(heard, freshAfter)

// The server that an ensemble has continued without

/**
 * The last transaction that this process has applied in an established epoch, with that epoch and
 * its leader.
 */
export type KnownCommit = { readonly zxid: Zxid.Zxid; readonly epoch: number; readonly leader: ServerId }

/**
 * The reason why a leader's TRUNC or SNAP may remove committed transactions from this server;
 * undefined if there is none.
 */
export const reasonToSave = ({ zab, knownCommit }: State, kept: Zxid.Zxid): string | undefined => {
  // Apache's leader can take back its own last commits, and then sends them again. So only the
  // history of another leader can lose them.
  const isOtherLeader = knownCommit?.epoch !== zab.epoch || knownCommit.leader !== zab.leader
  if (knownCommit !== undefined && isOtherLeader && Zxid.compare(kept, knownCommit.zxid) < 0)
    return `the history of server ${zab.leader} ends with ${Zxid.format(kept)}, but ${Zxid.format(knownCommit.zxid)} was committed`
  // This server may have used some of the skipped epochs, and the others may have had more
  // elections since. So half of the distance is enough.
  const wasLeftOut =
    zab.currentEpoch > 0 && zab.epoch - zab.currentEpoch >= skippedEpochs / 2 && !Zxid.equal(zab.processed, Zxid.zero)
  return wasLeftOut
    ? `the ensemble seems to have continued without this server, whose data ends with ${Zxid.format(zab.processed)}`
    : undefined
}
