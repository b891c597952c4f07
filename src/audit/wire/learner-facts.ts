/**
 * Checks the promise and the acknowledgements of the learner on one connection, and tells terms.ts what they mean for the quorums of its
 * leader. A learner under repair counts for none.
 */
import type { ServerId } from "../../base/ensemble.ts"
import { intactVersion, noticeIn, noticeVersion, unprovenVersion } from "../../protocol/extensions/messages.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { PacketSender } from "../../wire/quorum-packet.ts"
import { numberOf, zxidText } from "../live/clients/history.ts"
import type { Term, Terms } from "./terms.ts"
import { isMarker, markerOf } from "./zxids.ts"
import { type Problem, problem, problemExcept, type WireRule } from "./violation.ts"
import { proposalQueue } from "./proposal-queue.ts"
import type { SentHistory } from "./sent-history.ts"

/** The functions whose names begin with `gets` check a packet when the leader sends it. */
export type LearnerFacts = {
  /** Undefined before FOLLOWERINFO or OBSERVERINFO. */
  readonly id: () => ServerId | undefined
  readonly isObserver: () => boolean
  readonly introduces: (packet: WirePacket & { readonly _tag: "FOLLOWERINFO" | "OBSERVERINFO" }) => Problem | undefined
  /** LEADERINFO. `asFiller` is true if the leader asks the learner to fill its quorum. */
  readonly getsEpoch: (epoch: number, asFiller: boolean) => Problem | undefined
  /** ACKEPOCH. `current` is the learner's currentEpoch, or -1 if it had promised this epoch before. */
  readonly promises: (current: number) => Problem | undefined
  /** DIFF, TRUNC or SNAP. `reported` is the zxid of ACKEPOCH. */
  readonly getsHistory: (reported: number) => Problem | undefined
  /** PROPOSAL, INFORM or SNAP. */
  readonly getsTransaction: (zxid: number) => Problem | undefined
  readonly getsNewLeader: (epoch: number) => Problem | undefined
  readonly getsUptodate: () => Problem | undefined
  readonly getsCommit: (zxid: number) => Problem | undefined
  /** A PING with a notice. `isServing` is true after UPTODATE. */
  readonly getsNotice: (counter: number, isServing: boolean) => Problem | undefined
  /** ACK. `isEarly` is true if it is the learner's first one. */
  readonly acknowledges: (zxid: number, isEarly: boolean) => Problem | undefined
  /** Must be called when a packet can reach the other side. */
  readonly delivered: (side: PacketSender, packet: WirePacket) => void
}

/** Creates the record of the proposals and notices that have reached a learner, and of its ACKs. */
const acknowledgementsOf = () => {
  const unacknowledged = proposalQueue()
  let acknowledgedTo = 0
  let notice = 0
  return {
    proposed: unacknowledged.add,
    noticed: (zxid: number): void => void (notice = zxid),
    /** Records an ACK. Returns false if the learner has not received this proposal. */
    accept: (zxid: number): boolean => {
      if (zxid > acknowledgedTo && !unacknowledged.has(zxid)) return false
      unacknowledged.removeTo(zxid)
      acknowledgedTo = Math.max(acknowledgedTo, zxid)
      return true
    },
    /** The last transaction that the learner may have committed early; 0 if there is none. */
    committedEarly: (): number => Math.min(notice, acknowledgedTo),
  }
}

/** The transactions that a synchronization must include. */
type RequiredEnds = {
  /** The leader's last commit before ACKEPOCH. Later ones can overtake the synchronization, because they use other connections. */
  readonly committed: number
  /** The last transaction of an earlier epoch that a quorum had before the synchronization changed this learner's log. */
  readonly logged: number
}

/** The problem of a synchronization that ends too early. TRUNC alone shows none, because a leader can send the transactions again. */
const earlyEnd = (end: number, { committed, logged }: RequiredEnds, accepts?: ReadonlySet<WireRule>): Problem | undefined => {
  if (Math.max(committed, logged) <= end) return undefined
  const reason = committed > end ? `it has committed ${zxidText(committed)}` : `a quorum has logged ${zxidText(logged)}`
  return problemExcept(accepts)("committed-kept", `its history ends at ${zxidText(end)}, but ${reason}`)
}

/** Creates the facts about the learner of a new connection to `leader`. */
export const learnerFactsOf = (leader: ServerId, terms: Terms, history: SentHistory, accepts?: ReadonlySet<WireRule>): LearnerFacts => {
  const unlessAccepted = problemExcept(accepts)
  let learner: ServerId | undefined
  let isObserver = false
  let accepted = 0
  let term: Term | undefined
  let committedAtNewLeader = 0
  const required = { committed: 0, logged: 0 }
  let hasAdopted = false
  const acks = acknowledgementsOf()
  /** True while the learner is under repair. Its answers then count for no quorum. */
  let isLost = false
  /** The protocol version in the learner's first packet. */
  let version = 0
  /** True if the leader has asked the learner to fill its quorum. Such a learner is intact after its ACK of NEWLEADER. */
  let isFiller = false
  /** The last transaction before UPTODATE. The commit of a later one ends a repair. */
  let freshAfter = Number.POSITIVE_INFINITY
  const getsCommit = (zxid: number): Problem | undefined => {
    if (isLost && learner !== undefined && zxid > freshAfter) {
      isLost = false
      terms.returns(learner)
    }
    return term === undefined ? undefined : terms.commits(term, zxid)
  }

  const getsNotice = (counter: number, isServing: boolean): Problem | undefined => {
    if (term === undefined || learner === undefined) return undefined
    const zxid = markerOf(term.epoch) + counter
    if (version < noticeVersion || isObserver || !isServing)
      return unlessAccepted("packet-legal", "only a serving follower that has asked for notices can get one")
    return zxid > history.end()
      ? unlessAccepted("ack-known", `its notice names ${zxidText(zxid)}, which it has not proposed on this connection`)
      : terms.announces(term, learner, zxid)
  }

  /** (Spec: CommitEarly in module EarlyCommit.) */
  const commitEarly = (): void => {
    const zxid = acks.committedEarly()
    if (zxid > 0 && term !== undefined && learner !== undefined) terms.commitsEarly(term, learner, zxid)
  }

  /**
   * The problem of a TRUNC or SNAP that removes an early commit. `reported` is the zxid of ACKEPOCH. With 0, a learner asks for a snapshot,
   * unless it has lost its files.
   */
  const removesEarlyCommit = (reported: number): Problem | undefined => {
    const hidesLog = reported === 0 && !isLost && version !== unprovenVersion
    const early = Math.min(term?.early.get(learner ?? leader) ?? 0, hidesLog ? Number.POSITIVE_INFINITY : reported)
    return early > history.end()
      ? unlessAccepted("committed-kept", `it removes ${zxidText(early)}, which the learner has committed early`)
      : undefined
  }

  const acknowledges = (zxid: number, isEarly: boolean): Problem | undefined => {
    if (isMarker(zxid)) {
      if (term !== undefined && zxid === markerOf(term.epoch)) {
        // Observers need not have a log.
        if (learner !== undefined && !hasAdopted) terms.adopts(learner, term.epoch, isObserver ? 0 : committedAtNewLeader, history.end())
        if (learner !== undefined && isFiller) {
          isLost = false
          terms.returns(learner)
        }
        hasAdopted = true
        return undefined
      }
      return problem("ack-known", `it acknowledges ${zxidText(zxid)}, but NEWLEADER had ${zxidText(markerOf(term?.epoch ?? 0))}`)
    }
    if (isObserver) return problem("packet-legal", "an observer acknowledges no transactions")
    if (!acks.accept(zxid)) return problem("ack-known", `it acknowledges ${zxidText(zxid)}, which it has not received on this connection`)
    commitEarly()
    if (learner !== undefined) terms.logs(learner, zxid)
    if (isLost) return problem("repair-quorum", `it acknowledges ${zxidText(zxid)}, but is under repair`)
    return isEarly
      ? problem("ack-early", `it acknowledges ${zxidText(zxid)} before NEWLEADER, so the leader can ignore its ACK of NEWLEADER`)
      : undefined
  }

  const promises = (current: number): Problem | undefined => {
    const epoch = term?.epoch ?? 0
    required.committed = term?.committed ?? 0
    const found =
      epoch < accepted
        ? unlessAccepted("epoch-accepted", `it promises epoch ${epoch}, but has promised epoch ${accepted} before`)
        : epoch === accepted && current !== -1
          ? unlessAccepted("epoch-accepted", `it promises epoch ${epoch} again as if it were new, so it can count for two leaders`)
          : undefined
    if (found !== undefined || learner === undefined) return found
    const forgotten = terms.promises(learner, epoch, current, history.end())
    isLost = terms.isLost(learner)
    return forgotten
  }

  return {
    id: () => learner,
    isObserver: () => isObserver,
    introduces: (packet) => {
      learner = packet.serverId
      isObserver = packet._tag === "OBSERVERINFO"
      version = packet.protocolVersion
      accepted = packet.acceptedEpoch
      return terms.reports(learner, accepted)
    },
    getsEpoch: (epoch, asFiller) => {
      const proposed = terms.proposes(leader, epoch)
      term = proposed.term
      isFiller = asFiller
      return proposed.problem
    },
    promises,
    getsHistory: (reported) => {
      if (term === undefined) return undefined
      required.logged = terms.loggedBefore(term.epoch)
      return removesEarlyCommit(reported) ?? terms.synchronizes(term, isFiller)
    },
    getsTransaction: (zxid) => (learner === undefined ? undefined : terms.sends(leader, learner, zxid)),
    getsNewLeader: (epoch) => {
      committedAtNewLeader = history.committedEnd()
      if (epoch !== term?.epoch) return problem("one-leader", `NEWLEADER has epoch ${epoch}, but LEADERINFO had epoch ${term?.epoch}`)
      return terms.leads(term, history.end()) ?? earlyEnd(history.end(), required, accepts)
    },
    getsUptodate: () => {
      freshAfter = history.end()
      return term === undefined ? undefined : terms.establishes(term)
    },
    getsCommit,
    getsNotice,
    acknowledges,
    delivered: (side, packet) => {
      if (learner === undefined) return
      switch (packet._tag) {
        case "FOLLOWERINFO":
        case "OBSERVERINFO":
          terms.introduced(leader, learner, packet.acceptedEpoch)
          break
        case "ACKEPOCH":
          if (isFiller) term?.fillers.add(learner)
          else if (packet.epoch !== -1 && !isLost) term?.promised.add(learner)
          // (Spec: CommitNoticed in module EarlyCommit.)
          if (term !== undefined && version >= intactVersion && !isLost)
            term.reported = Math.max(term.reported, Math.min(term.announced.get(learner) ?? 0, numberOf(packet.lastZxid)))
          break
        case "TRUNC":
        case "SNAP":
          terms.truncates(learner)
          break
        case "PROPOSAL":
          acks.proposed(numberOf(packet.txn.zxid))
          break
        case "ACK": {
          const zxid = numberOf(packet.zxid)
          if (!isMarker(zxid)) term?.acknowledged.set(learner, Math.max(zxid, term.acknowledged.get(learner) ?? 0))
          else if (!isLost) term?.adopted.add(learner)
          break
        }
        case "PING": {
          const counter = side === "leader" ? noticeIn(packet) : undefined
          if (counter === undefined || term === undefined) break
          acks.noticed(markerOf(term.epoch) + counter)
          commitEarly()
          break
        }
        default:
      }
    },
  }
}
