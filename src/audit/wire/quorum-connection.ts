/**
 * Checks the packets on one connection between a learner and its leader. Both sides go through the same stages. The stage of a side changes
 * when it sends or receives a packet, so a side can be ahead of the other. (Spec: PacketsAreLegal in module SyncProperties. Apache:
 * Learner.registerWithLeader, Learner.syncWithLeader, LearnerHandler.run.)
 */
import type { ServerId } from "../../base/ensemble.ts"
import { fillerVersion, intactVersion, noticeIn, noticeVersion, unprovenVersion } from "../../protocol/extensions/messages.ts"
import { fingerprintIn } from "../../server/extensions/identity/fingerprints.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { PacketSender } from "../../wire/quorum-packet.ts"
import { numberOf, zxidText } from "../live/clients/history.ts"
import type { Term, Terms } from "./terms.ts"
import { follows, isMarker, markerOf } from "./zxids.ts"
import type { Transactions } from "./transactions.ts"
import { type Problem, problem, problemExcept, type WireRule } from "./violation.ts"

type ProposalQueue = {
  readonly add: (zxid: number) => void
  /** The oldest zxid; undefined if the queue is empty. */
  readonly first: () => number | undefined
  readonly has: (zxid: number) => boolean
  /** Removes this zxid and all older ones. */
  readonly removeTo: (zxid: number) => void
}

/** The number of removed zxids after which their memory is released. */
const removedMax = 4096

/** Creates an empty queue. */
const proposalQueue = (): ProposalQueue => {
  let zxids: number[] = []
  let head = 0
  return {
    add: (zxid) => void zxids.push(zxid),
    first: () => zxids[head],
    has: (zxid) => zxids[head] === zxid || zxids.includes(zxid, head),
    removeTo: (zxid) => {
      while (head < zxids.length && (zxids[head] ?? 0) <= zxid) head += 1
      if (head === zxids.length) zxids.length = 0
      else if (head > removedMax) zxids = zxids.slice(head)
      else return
      head = 0
    },
  }
}

/** The stages of a connection. Each begins with the packet in its name. */
const stages = [
  "discovery, before FOLLOWERINFO",
  "discovery, after FOLLOWERINFO",
  "discovery, after LEADERINFO",
  "discovery, after ACKEPOCH",
  "synchronization, after DIFF, TRUNC or SNAP",
  "synchronization, after NEWLEADER",
  "synchronization, after the ACK of NEWLEADER",
  "broadcast",
] as const

type Type = WirePacket["_tag"]
/** The first and the last stage in which a side can send a packet, and the next stage if the packet begins one. */
type Place = readonly [first: number, last: number, next?: number]

const learnerPlaces: Partial<Readonly<Record<Type, Place>>> = {
  FOLLOWERINFO: [0, 0, 1],
  OBSERVERINFO: [0, 0, 1],
  ACKEPOCH: [2, 2, 3],
  ACK: [5, 7],
  REQUEST: [7, 7],
  PING: [7, 7],
  REVALIDATE: [7, 7],
}

const leaderPlaces: Partial<Readonly<Record<Type, Place>>> = {
  LEADERINFO: [1, 1, 2],
  DIFF: [3, 3, 4],
  TRUNC: [3, 3, 4],
  SNAP: [3, 3, 4],
  PROPOSAL: [4, 7],
  COMMIT: [4, 7],
  INFORM: [4, 7],
  COMMITANDACTIVATE: [4, 7],
  INFORMANDACTIVATE: [4, 7],
  NEWLEADER: [4, 4, 5],
  // Apache ZooKeeper 3.4 also sends PING before NEWLEADER (LearnerHandler.ping).
  PING: [4, 7],
  UPTODATE: [6, 6, 7],
  SYNC: [7, 7],
  REVALIDATE: [7, 7],
}

/** Between two servers of zoocheck, the PINGs with a fingerprint precede DIFF and TRUNC. */
const fingerprintPlace: Place = [3, 3]

const places = { learner: learnerPlaces, leader: leaderPlaces }
const synchronizing = 4
const adopted = 6

/** The operation code of a sync request (ZooDefs.OpCode.sync). */
const syncOpcode = 9

export type QuorumConnection = {
  readonly leader: ServerId
  /** Undefined before FOLLOWERINFO or OBSERVERINFO. */
  readonly learner: () => ServerId | undefined
  /** The stage that this side knows. */
  readonly stageOf: (side: PacketSender) => string
  /** Checks a packet that a side sends. */
  readonly sent: (side: PacketSender, packet: WirePacket) => Problem | undefined
  /** Must be called when the packet can reach the other side. */
  readonly delivered: (side: PacketSender, packet: WirePacket) => void
}

const other = { learner: "leader", leader: "learner" } as const

/** Creates the checks of a new connection to the quorum port of `leader`. */
export const quorumConnection = (
  leader: ServerId,
  terms: Terms,
  transactions: Transactions,
  accepts?: ReadonlySet<WireRule>,
  firstCounter?: number,
): QuorumConnection => {
  const unlessAccepted = problemExcept(accepts)
  const stage = { learner: 0, leader: 0 }
  let learner: ServerId | undefined
  let readsFingerprints = false
  let readsNotices = false
  /** The last notice that has reached the learner. */
  let notice = 0
  let isObserver = false
  let accepted = 0
  let term: Term | undefined
  /** The end of the history that the learner has after all packets that were sent to it. */
  let end = 0
  /**
   * The end of the part that the learner has logged when it acknowledges NEWLEADER. Apache ZooKeeper logs proposals without a COMMIT only after
   * UPTODATE, and acknowledges them one by one (Learner.syncWithLeader).
   */
  let committedEnd = 0
  /** The end of the learner's history after DIFF, TRUNC or SNAP. */
  let firstEnd = 0
  let committedAtNewLeader = 0
  let hasAdopted = false
  /** The last proposal; undefined before the first one after SNAP, which can repeat transactions of the snapshot. */
  let lastProposal: number | undefined = 0
  /** The proposals without a COMMIT. */
  const uncommitted = proposalQueue()
  /** The proposals that the learner has received and not acknowledged. */
  const unacknowledged = proposalQueue()
  let acknowledgedTo = 0
  /** True while the learner is under repair. Its answers then count for no quorum. */
  let isLost = false
  /** The protocol version in the learner's first packet. */
  let version = 0
  /** True if the leader has asked the learner to fill its quorum. Such a learner is intact after its ACK of NEWLEADER. */
  let isFiller = false
  /** The last transaction before UPTODATE. The commit of a later one ends a repair. */
  let freshAfter = Number.POSITIVE_INFINITY
  let syncs = 0
  /** The number of unanswered requests for each session. A client can reconnect before the first answer. */
  const revalidations = new Map<bigint, number>()

  const proposes = (zxid: number, payload: Uint8Array): Problem | undefined => {
    // Apache ZooKeeper 3.4 can send a committed transaction twice before NEWLEADER (Leader.startForwarding).
    const isRepeated = stage.leader === synchronizing && firstEnd < zxid && zxid <= committedEnd
    const isNext = lastProposal === undefined ? zxid <= end || follows(end, zxid, firstCounter) : follows(lastProposal, zxid, firstCounter)
    const found =
      (isNext || isRepeated) && !isMarker(zxid)
        ? undefined
        : unlessAccepted("proposal-gap", `${zxidText(zxid)} follows ${zxidText(lastProposal ?? end)} on this connection`)
    lastProposal = zxid
    end = Math.max(end, zxid)
    return found ?? transactions.check(zxid, payload)
  }

  const committed = (zxid: number): Problem | undefined => {
    if (isLost && learner !== undefined && zxid > freshAfter) {
      isLost = false
      terms.returns(learner)
    }
    return term === undefined ? undefined : terms.commits(term, zxid)
  }

  const commits = (zxid: number): Problem | undefined => {
    const first = uncommitted.first()
    if (first !== zxid) {
      const right =
        first === undefined ? "there is no proposal without a COMMIT" : `the oldest proposal without a COMMIT is ${zxidText(first)}`
      const found = unlessAccepted("commit-order", `it commits ${zxidText(zxid)}, but ${right}`)
      if (found !== undefined) return found
    }
    uncommitted.removeTo(zxid)
    committedEnd = Math.max(committedEnd, zxid)
    return committed(zxid)
  }

  const announces = (counter: number): Problem | undefined => {
    if (term === undefined || learner === undefined) return undefined
    const zxid = markerOf(term.epoch) + counter
    if (!readsNotices || stage.leader <= adopted)
      return unlessAccepted("packet-legal", "only a serving follower that has asked for notices can get one")
    return zxid > end
      ? unlessAccepted("ack-known", `its notice names ${zxidText(zxid)}, which it has not proposed on this connection`)
      : terms.announces(term, learner, zxid)
  }

  /** (Spec: CommitEarly in module EarlyCommit.) */
  const commitEarly = (): void => {
    const zxid = Math.min(notice, acknowledgedTo)
    if (zxid > 0 && term !== undefined && learner !== undefined) terms.commitsEarly(term, learner, zxid)
  }

  /**
   * The problem of a TRUNC or SNAP that removes an early commit. `reported` is the zxid of ACKEPOCH. With 0, a learner asks for a snapshot,
   * unless it has lost its files.
   */
  const removesEarlyCommit = (reported: number): Problem | undefined => {
    const hidesLog = reported === 0 && !isLost && version !== unprovenVersion
    const early = Math.min(term?.early.get(learner ?? leader) ?? 0, hidesLog ? Number.POSITIVE_INFINITY : reported)
    return early > end
      ? unlessAccepted("committed-kept", `it removes ${zxidText(early)}, which the learner has committed early`)
      : undefined
  }

  const acknowledges = (zxid: number): Problem | undefined => {
    if (isMarker(zxid)) {
      if (term !== undefined && zxid === markerOf(term.epoch)) {
        // Observers need not have a log.
        if (learner !== undefined && !hasAdopted) terms.adopts(learner, term.epoch, isObserver ? 0 : committedAtNewLeader)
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
    const isEarly = stage.learner < adopted
    if (zxid > acknowledgedTo && !unacknowledged.has(zxid))
      return problem("ack-known", `it acknowledges ${zxidText(zxid)}, which it has not received on this connection`)
    unacknowledged.removeTo(zxid)
    acknowledgedTo = Math.max(acknowledgedTo, zxid)
    commitEarly()
    if (learner !== undefined) terms.logs(learner, zxid)
    if (isLost) return problem("repair-quorum", `it acknowledges ${zxidText(zxid)}, but is under repair`)
    return isEarly
      ? problem("ack-early", `it acknowledges ${zxidText(zxid)} before NEWLEADER, so the leader can ignore its ACK of NEWLEADER`)
      : undefined
  }

  /** Followers get proposals and commits. Observers get each committed transaction at once, but the same synchronization as followers. */
  const roleProblem = ({ _tag: type }: WirePacket): Problem | undefined => {
    const isForObserver = type === "INFORM" || type === "INFORMANDACTIVATE"
    const isForFollower = type === "PROPOSAL" || type === "COMMIT" || type === "COMMITANDACTIVATE"
    if (isObserver ? !isForFollower || stage.leader === synchronizing : !isForObserver) return undefined
    // A server keeps its connection when its role changes.
    if (!terms.hasEnsemble()) return undefined
    return unlessAccepted("packet-legal", `${isObserver ? "an observer" : "a follower"} gets no ${type} in this phase, and ignores it`)
  }

  /** Changes the number of unanswered requests for a session, and returns it. */
  const revalidates = (session: bigint, change: number): number => {
    const count = (revalidations.get(session) ?? 0) + change
    if (count === 0) revalidations.delete(session)
    else revalidations.set(session, count)
    return count
  }

  /** Checks everything except the stage. */
  const contentProblem = (packet: WirePacket, side: PacketSender): Problem | undefined => {
    switch (packet._tag) {
      case "FOLLOWERINFO":
      case "OBSERVERINFO":
        learner = packet.serverId
        isObserver = packet._tag === "OBSERVERINFO"
        readsFingerprints = packet.ensembleId !== undefined
        version = packet.protocolVersion
        readsNotices = packet.protocolVersion >= noticeVersion && !isObserver
        accepted = packet.acceptedEpoch
        return terms.reports(learner, accepted)
      case "LEADERINFO": {
        const proposed = terms.proposes(leader, packet.epoch)
        term = proposed.term
        isFiller = packet.protocolVersion === fillerVersion
        return proposed.problem
      }
      case "ACKEPOCH": {
        const epoch = term?.epoch ?? 0
        end = numberOf(packet.lastZxid)
        const found =
          epoch < accepted
            ? unlessAccepted("epoch-accepted", `it promises epoch ${epoch}, but has promised epoch ${accepted} before`)
            : epoch === accepted && packet.epoch !== -1
              ? unlessAccepted("epoch-accepted", `it promises epoch ${epoch} again as if it were new, so it can count for two leaders`)
              : undefined
        if (found !== undefined || learner === undefined) return found
        const forgotten = terms.promises(learner, epoch, packet.epoch, end)
        isLost = terms.isLost(learner)
        return forgotten
      }
      case "DIFF":
      case "TRUNC":
      case "SNAP": {
        const reported = end
        if (packet._tag !== "DIFF") end = numberOf(packet.zxid)
        lastProposal = packet._tag === "SNAP" ? undefined : end
        committedEnd = end
        firstEnd = end
        return term === undefined ? undefined : (removesEarlyCommit(reported) ?? terms.synchronizes(term, isFiller))
      }
      case "PING": {
        const counter = side === "leader" ? noticeIn(packet) : undefined
        return counter === undefined ? undefined : announces(counter)
      }
      case "PROPOSAL": {
        const zxid = numberOf(packet.txn.zxid)
        uncommitted.add(zxid)
        return proposes(zxid, packet.txn.payload)
      }
      case "INFORM":
      case "INFORMANDACTIVATE": {
        const zxid = numberOf(packet.txn.zxid)
        return proposes(zxid, packet.txn.payload) ?? committed(zxid)
      }
      case "COMMIT":
      case "COMMITANDACTIVATE":
        return commits(numberOf(packet.zxid))
      case "NEWLEADER":
        committedAtNewLeader = committedEnd
        if (packet.epoch !== term?.epoch)
          return problem("one-leader", `NEWLEADER has epoch ${packet.epoch}, but LEADERINFO had epoch ${term?.epoch}`)
        return terms.leads(term, end)
      case "ACK":
        return acknowledges(numberOf(packet.zxid))
      case "UPTODATE":
        freshAfter = end
        return term === undefined ? undefined : terms.establishes(term)
      case "SYNC":
        syncs -= 1
        return syncs < 0 ? problem("answer-requested", "there is no sync request without an answer") : undefined
      case "REVALIDATE":
        if (side === "learner") return undefined
        if (revalidates(packet.body.sessionId, -1) >= 0) return undefined
        return problem("answer-requested", `the learner has not asked for session 0x${packet.body.sessionId.toString(16)}`)
      default:
        return undefined
    }
  }

  /** The stage of a side that is in stage `now`, and has sent or received this packet. */
  const stageAfter = (now: number, sender: PacketSender, packet: WirePacket): number => {
    // A leader takes the first ACK for that of NEWLEADER, even if it is early.
    if (packet._tag === "ACK") return Math.max(now, adopted)
    return places[sender][packet._tag]?.[2] ?? now
  }

  return {
    leader,
    learner: () => learner,
    stageOf: (side) => stages[stage[side]] ?? "",
    sent: (side, packet) => {
      const place =
        side === "leader" && readsFingerprints && fingerprintIn(packet) !== undefined ? fingerprintPlace : places[side][packet._tag]
      const now = stage[side]
      if (place === undefined || now < place[0] || now > place[1]) {
        const illegal = unlessAccepted("packet-legal", `a ${side} cannot send ${packet._tag} in this phase`)
        if (illegal !== undefined || place === undefined) return illegal
      }
      const found = (side === "leader" ? roleProblem(packet) : undefined) ?? contentProblem(packet, side)
      stage[side] = stageAfter(now, side, packet)
      return found
    },
    delivered: (side, packet) => {
      const receiver = other[side]
      stage[receiver] = stageAfter(stage[receiver], side, packet)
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
          unacknowledged.add(numberOf(packet.txn.zxid))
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
          notice = markerOf(term.epoch) + counter
          commitEarly()
          break
        }
        case "REQUEST":
          if (packet.body.opcode === syncOpcode) syncs += 1
          break
        case "REVALIDATE":
          if (side === "learner") revalidates(packet.body.sessionId, 1)
          break
        default:
      }
    },
  }
}
