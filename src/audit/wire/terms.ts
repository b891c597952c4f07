/**
 * Facts about the whole ensemble that follow from packets on several connections: the epochs of the servers, the leaders, and the
 * committed transactions. A learner that the audit cannot observe may have sent any answer, so it counts for every quorum.
 * (Spec: OneLeaderPerEpoch, CommittedIsDurable and LeaderIsComplete in module SyncProperties.)
 */
import { type Ensemble, isQuorum, isQuorumOf, meetsEveryQuorum, type ServerId } from "../../base/ensemble.ts"
import { nounFor } from "../../base/plural.ts"
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import { epochOf, zxidText } from "../live/clients/history.ts"
import { disksOf } from "./disks.ts"
import { type Problem, problem, problemExcept, type WireRule } from "./violation.ts"
import { isMarker, markerOf } from "./zxids.ts"

/** The time of one leader in one epoch. */
export type Term = {
  readonly leader: ServerId
  readonly epoch: number
  /** The learners whose promise to follow this leader has arrived. */
  readonly promised: Set<ServerId>
  /** The learners under repair whose answer as fillers has arrived. (See src/protocol/zookeeper/zab/leader.ts.) */
  readonly fillers: Set<ServerId>
  /** The learners whose ACK of NEWLEADER has arrived. */
  readonly adopted: Set<ServerId>
  /** The last transaction that each learner has acknowledged. */
  readonly acknowledged: Map<ServerId, number>
  /** The last transaction that each learner may have committed early: it has got the notice, and has sent its ACK. */
  readonly early: Map<ServerId, number>
  /** The last notice to each learner. */
  readonly announced: Map<ServerId, number>
  /** The last transaction that an intact learner has reported in its ACKEPOCH, after its notice. The leader may commit it. */
  reported: number
  /** The end of the leader's initial history, as far as all learners have received it before the epoch was established. */
  initial: number
  /** The last transaction that this leader has committed. */
  committed: number
  /** True after the first UPTODATE. */
  isEstablished: boolean
  /** True if the leader had this epoch before the audit began. Then earlier answers may be unknown. */
  readonly isOlder: boolean
}

/** The learners of a leader. */
type Learners = {
  /** The accepted epochs of the learners that have connected. */
  readonly introduced: Map<ServerId, number>
  /** The connections whose packets cannot be followed. */
  readonly unobserved: Set<Unobserved>
}

/** A connection whose packets cannot be followed. `learner` is undefined if the learner is unknown, too. */
type Unobserved = { readonly learner: ServerId | undefined; isClosed: boolean }

export type TermsOptions = {
  /** Undefined if the members are not known yet. Then quorums are not checked. */
  readonly ensemble: Ensemble | undefined
  /**
   * True if the connections of a server cannot bypass the audit. Other servers count for every quorum until they connect to the leader on an
   * observed connection.
   */
  readonly isObserved: (server: ServerId) => boolean
  readonly accepts?: ReadonlySet<WireRule> | undefined
  /** Called when a leader's epoch is established. */
  readonly onLeader?: ((leader: ServerId, epoch: number) => void) | undefined
  /** Called when a server has less than before, or has skipped epochs, after a vote with zxid -1. */
  readonly onLoss?: (() => void) | undefined
}

/** The facts about an ensemble. Functions that check something return the problem, if there is one. */
export type Terms = {
  readonly setEnsemble: (ensemble: Ensemble | undefined) => void
  /** True if the members are known, and do not change. */
  readonly hasEnsemble: () => boolean
  /** The next connections of a server can bypass the audit. */
  readonly forgets: (server: ServerId) => void
  /** A server sends a notification. */
  readonly notifies: (server: ServerId, notification: Notification) => void
  /** True for a server under repair, which counts for no quorum. (Spec: lost in module RepairCore.) */
  readonly isLost: (server: ServerId) => boolean
  /** A server under repair gets the commit of a transaction that was proposed after it connected. */
  readonly returns: (server: ServerId) => void
  /** A learner reports its accepted epoch. */
  readonly reports: (learner: ServerId, accepted: number) => Problem | undefined
  /** FOLLOWERINFO or OBSERVERINFO has arrived. */
  readonly introduced: (leader: ServerId, learner: ServerId, accepted: number) => void
  /** The leader proposes an epoch. */
  readonly proposes: (leader: ServerId, epoch: number) => { readonly term: Term; readonly problem: Problem | undefined }
  /** The learner promises the epoch, and reports its history. `current` is its currentEpoch, or -1 if it had promised this epoch before. */
  readonly promises: (learner: ServerId, epoch: number, current: number, last: number) => Problem | undefined
  /** The leader starts to synchronize a learner. */
  readonly synchronizes: (term: Term, isFiller?: boolean) => Problem | undefined
  /** The leader has sent its history up to `last`, and NEWLEADER. */
  readonly leads: (term: Term, last: number) => Problem | undefined
  /** The learner has the leader's history up to `last` on its disk, and nothing after `sent`. */
  readonly adopts: (learner: ServerId, epoch: number, last: number, sent: number) => void
  /** The leader sends a transaction, or a snapshot that ends with it. */
  readonly sends: (leader: ServerId, learner: ServerId, zxid: number) => Problem | undefined
  /** The last transaction of an earlier epoch that a quorum still has, with or without a COMMIT; 0 if none is known. */
  readonly loggedBefore: (epoch: number) => number
  /** The leader lets a learner serve clients. */
  readonly establishes: (term: Term) => Problem | undefined
  /** The leader commits a transaction. */
  readonly commits: (term: Term, zxid: number) => Problem | undefined
  /** A transaction between these two that is known to be committed. There is none if the loss of commits is accepted. */
  readonly committedBetween: (after: number, before: number) => number | undefined
  /** The end of the history with which the leader of an epoch began, if it is known. */
  readonly inheritedBy: (epoch: number) => number | undefined
  /** The reasons why the traffic has not exercised the rules about quorums and transactions. */
  readonly unexercised: () => readonly string[]
  /** The leader tells a learner in a notice that it has logged this transaction. (Spec: Announce in module EarlyCommit.) */
  readonly announces: (term: Term, learner: ServerId, zxid: number) => Problem | undefined
  /** A transaction is on the disks of the leader and of a learner that knows this. */
  readonly commitsEarly: (term: Term, learner: ServerId, zxid: number) => void
  /** A transaction is on the learner's disk. */
  readonly logs: (learner: ServerId, zxid: number) => void
  /** The learner's log is replaced or truncated. */
  readonly truncates: (learner: ServerId) => void
  /** The packets on a connection cannot be followed any more. The returned function must be called when the connection is closed. */
  readonly loses: (leader: ServerId, learner: ServerId | undefined) => () => void
}

const newTerm = (leader: ServerId, epoch: number, isOlder: boolean): Term => ({
  leader,
  epoch,
  promised: new Set(),
  fillers: new Set(),
  adopted: new Set(),
  acknowledged: new Map(),
  early: new Map(),
  announced: new Map(),
  reported: 0,
  initial: Number.POSITIVE_INFINITY,
  committed: 0,
  isEstablished: false,
  isOlder,
})

/** Creates the facts about an ensemble that was not observed yet. */
export const termsOf = (options: TermsOptions): Terms => {
  const { isObserved, accepts, onLeader } = options
  const unlessAccepted = problemExcept(accepts)
  let ensemble = options.ensemble
  const disks = disksOf(options)
  const learners = new Map<ServerId, Learners>()
  const terms = new Map<string, Term>()
  /** The leader that has sent NEWLEADER in each epoch. */
  const leaders = new Map<number, ServerId>()
  /** The last transaction that the leader of each epoch has committed. A late leader of an earlier epoch need not have it. */
  const committed = new Map<number, number>()
  let hasCommitted = false

  const learnersOf = (leader: ServerId): Learners => {
    const known = learners.get(leader)
    if (known !== undefined) return known
    const created = { introduced: new Map<ServerId, number>(), unobserved: new Set<Unobserved>() }
    learners.set(leader, created)
    return created
  }

  /** The voters that are missing for a quorum; undefined if the leader and the others may be one. */
  const missingFor = (leader: ServerId, has: (server: ServerId) => boolean): readonly ServerId[] | undefined => {
    if (ensemble === undefined) return undefined
    const { introduced, unobserved } = learnersOf(leader)
    const { members } = ensemble
    const may = (server: ServerId): boolean =>
      server === leader ||
      has(server) ||
      !(isObserved(server) || introduced.has(server)) ||
      [...unobserved].some(({ learner }) => learner === undefined || learner === server)
    if (isQuorum(ensemble, (position) => may(members[position]?.id ?? leader))) return undefined
    return ensemble.voters.flatMap((position) => members[position]?.id ?? []).filter((id) => !may(id))
  }
  const names = (servers: readonly ServerId[]): string => `${nounFor(servers.length, "server")} ${servers.join(" and ")}`
  const quorumProblem = (term: Term, has: (server: ServerId) => boolean, missing: string): Problem | undefined => {
    const without = term.isOlder ? undefined : missingFor(term.leader, has)
    return without === undefined ? undefined : unlessAccepted("epoch-quorum", `no quorum has ${missing}: ${names(without)} did not`)
  }
  /** Adds the fillers to these learners, if the learners and the leader meet every quorum. */
  const withFillers = ({ leader, fillers }: Term, intact: ReadonlySet<ServerId>): ((server: ServerId) => boolean) => {
    const mayFill = ensemble !== undefined && meetsEveryQuorum(ensemble, (id) => id === leader || intact.has(id) || !isObserved(id))
    return (server) => intact.has(server) || (mayFill && fillers.has(server))
  }

  return {
    setEnsemble: (next) => {
      ensemble = next
    },
    hasEnsemble: () => ensemble !== undefined,
    forgets: (server) => {
      disks.forgets(server)
      for (const { introduced } of learners.values()) introduced.delete(server)
    },
    notifies: disks.notifies,
    isLost: disks.isLost,
    returns: disks.returns,
    reports: disks.reports,
    introduced: (leader, learner, accepted) => void learnersOf(leader).introduced.set(learner, accepted),
    proposes: (leader, epoch) => {
      const key = `${leader} ${epoch}`
      const known = terms.get(key)
      if (known !== undefined) return { term: known, problem: undefined }
      const { introduced, unobserved } = learnersOf(leader)
      // A leader has closed its earlier connections before it leads again.
      for (const one of unobserved) if (one.isClosed) unobserved.delete(one)
      const term = newTerm(leader, epoch, [...introduced.values()].includes(epoch))
      terms.set(key, term)
      const own = disks.proposes(leader, epoch)
      const has = (server: ServerId): boolean => (introduced.get(server) ?? epoch) < epoch
      return { term, problem: own ?? quorumProblem(term, has, `reported an accepted epoch below ${epoch}`) }
    },
    promises: disks.promises,
    synchronizes: (term, isFiller) =>
      quorumProblem(term, withFillers(term, term.promised), `promised epoch ${term.epoch}`) ??
      (isFiller === true
        ? quorumProblem(term, withFillers(term, term.adopted), `acknowledged NEWLEADER of epoch ${term.epoch}`)
        : undefined),
    leads: (term, last) => {
      const { leader, epoch } = term
      const other = leaders.get(epoch)
      if (other !== undefined && other !== leader) return problem("one-leader", `server ${other} already leads epoch ${epoch}`)
      leaders.set(epoch, leader)
      for (const [earlier, zxid] of committed)
        if (earlier < epoch && zxid > last)
          return problem("committed-kept", `its history ends at ${zxidText(last)}, but ${zxidText(zxid)} was committed before`)
      if (!term.isEstablished) term.initial = Math.min(term.initial, last)
      if (epochOf(last) < epoch && !isMarker(last)) disks.inherits(epoch, last)
      return undefined
    },
    adopts: disks.adopts,
    // After a membership change, servers can have addresses that bypass the audit.
    sends: (leader, learner, zxid) => (ensemble === undefined ? undefined : disks.sends(leader, learner, zxid)),
    loggedBefore: (epoch) => (ensemble === undefined ? 0 : disks.loggedByQuorum(ensemble, epoch)),
    establishes: (term) => {
      const found = quorumProblem(term, (server) => term.adopted.has(server), `acknowledged NEWLEADER of epoch ${term.epoch}`)
      if (found !== undefined || term.isEstablished) return found
      term.isEstablished = true
      const { initial } = term
      if (Number.isFinite(initial) && !isMarker(initial)) committed.set(term.epoch, Math.max(initial, committed.get(term.epoch) ?? 0))
      disks.establishes(term.leader, term.epoch)
      onLeader?.(term.leader, term.epoch)
      return undefined
    },
    commits: (term, zxid) => {
      // Earlier transactions were checked before. Those of earlier epochs are committed when a quorum has acknowledged NEWLEADER.
      if (zxid <= term.committed || zxid < markerOf(term.epoch)) return undefined
      hasCommitted = true
      const { acknowledged } = term
      const without =
        term.isOlder || zxid <= term.reported ? undefined : missingFor(term.leader, (server) => (acknowledged.get(server) ?? 0) >= zxid)
      const found =
        without === undefined ? undefined : unlessAccepted("commit-quorum", `${names(without)} did not acknowledge ${zxidText(zxid)}`)
      if (found !== undefined) return found
      term.committed = zxid
      committed.set(epochOf(zxid), Math.max(zxid, committed.get(epochOf(zxid)) ?? 0))
      return undefined
    },
    committedBetween: (after, before) =>
      accepts?.has("committed-kept") === true ? undefined : [...committed.values()].find((zxid) => after < zxid && zxid < before),
    inheritedBy: disks.inheritedBy,
    unexercised: () => [
      ...(hasCommitted ? [] : ["no leader has committed a new transaction; let a client write while the traffic is observed"]),
      ...[...terms.values()].flatMap(({ leader, epoch, isOlder, isEstablished }) =>
        isOlder && isEstablished
          ? `a learner had promised epoch ${epoch} before the audit saw server ${leader} propose it, so its quorums are not checked; start all servers after the audit`
          : [],
      ),
    ],
    announces: ({ leader, announced }, learner, zxid) => {
      announced.set(learner, zxid)
      return ensemble === undefined || isQuorumOf(ensemble, (id) => id === leader || id === learner)
        ? undefined
        : unlessAccepted("commit-quorum", `its notice lets server ${learner} commit ${zxidText(zxid)}, but these two servers are no quorum`)
    },
    commitsEarly: ({ early, epoch }, learner, zxid) => {
      early.set(learner, Math.max(zxid, early.get(learner) ?? 0))
      committed.set(epoch, Math.max(zxid, committed.get(epoch) ?? 0))
    },
    logs: disks.logs,
    truncates: disks.truncates,
    loses: (leader, learner) => {
      const lost: Unobserved = { learner, isClosed: false }
      learnersOf(leader).unobserved.add(lost)
      // The leader may truncate the log of this learner.
      if (learner === undefined) disks.missesTransactions()
      else disks.truncates(learner)
      return () => {
        lost.isClosed = true
      }
    },
  }
}
