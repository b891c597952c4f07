/**
 * Checks the packets on one connection between a learner and its leader. Both sides go through the same stages. The stage of a side changes
 * when it sends or receives a packet, so a side can be ahead of the other. (Spec: PacketsAreLegal in module SyncProperties. Apache:
 * Learner.registerWithLeader, Learner.syncWithLeader, LearnerHandler.run.)
 */
import type { ServerId } from "../../base/ensemble.ts"
import { fillerVersion, noticeIn } from "../../protocol/extensions/messages.ts"
import { fingerprintIn } from "../../server/extensions/identity/fingerprints.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { PacketSender } from "../../wire/quorum-packet.ts"
import { numberOf } from "../live/clients/history.ts"
import { learnerFactsOf } from "./learner-facts.ts"
import { openRequestsOf } from "./open-requests.ts"
import { sentHistoryOf } from "./sent-history.ts"
import type { Terms } from "./terms.ts"
import type { Transactions } from "./transactions.ts"
import { type Problem, problemExcept, type WireRule } from "./violation.ts"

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
  let readsFingerprints = false
  let epoch = Number.POSITIVE_INFINITY
  const history = sentHistoryOf(transactions, terms, accepts, firstCounter)
  const requests = openRequestsOf()
  const learner = learnerFactsOf(leader, terms, history, accepts)

  /** Followers get proposals and commits. Observers get each committed transaction at once, but the same synchronization as followers. */
  const roleProblem = ({ _tag: type }: WirePacket): Problem | undefined => {
    const isObserver = learner.isObserver()
    const isForObserver = type === "INFORM" || type === "INFORMANDACTIVATE"
    const isForFollower = type === "PROPOSAL" || type === "COMMIT" || type === "COMMITANDACTIVATE"
    if (isObserver ? !isForFollower || stage.leader === synchronizing : !isForObserver) return undefined
    // A server keeps its connection when its role changes.
    if (!terms.hasEnsemble()) return undefined
    return unlessAccepted("packet-legal", `${isObserver ? "an observer" : "a follower"} gets no ${type} in this phase, and ignores it`)
  }

  /** Checks everything except the stage. */
  const contentProblem = (packet: WirePacket, side: PacketSender): Problem | undefined => {
    const early =
      "txn" in packet && packet.txn.zxid.epoch > epoch
        ? unlessAccepted("packet-legal", `the leader of epoch ${epoch} sends a transaction of epoch ${packet.txn.zxid.epoch}`)
        : undefined
    const invalid = early ?? ("txn" in packet ? learner.getsTransaction(numberOf(packet.txn.zxid)) : undefined)
    if (invalid !== undefined) return invalid
    switch (packet._tag) {
      case "FOLLOWERINFO":
      case "OBSERVERINFO":
        readsFingerprints = packet.ensembleId !== undefined
        return learner.introduces(packet)
      case "LEADERINFO":
        epoch = packet.epoch
        return learner.getsEpoch(packet.epoch, packet.protocolVersion === fillerVersion)
      case "ACKEPOCH":
        history.reports(numberOf(packet.lastZxid))
        return learner.promises(packet.epoch)
      case "DIFF":
      case "TRUNC":
      case "SNAP": {
        const reported = history.end()
        const zxid = numberOf(packet.zxid)
        const found = history.begins(packet._tag, zxid) ?? learner.getsHistory(reported)
        return found ?? (packet._tag === "SNAP" ? learner.getsTransaction(zxid) : undefined)
      }
      case "PING": {
        const counter = side === "leader" ? noticeIn(packet) : undefined
        return counter === undefined ? undefined : learner.getsNotice(counter, stage.leader > adopted)
      }
      case "PROPOSAL":
        return history.proposes(numberOf(packet.txn.zxid), packet.txn.payload, stage.leader === synchronizing)
      case "INFORM":
      case "INFORMANDACTIVATE": {
        const zxid = numberOf(packet.txn.zxid)
        return history.informs(zxid, packet.txn.payload, stage.leader === synchronizing) ?? learner.getsCommit(zxid)
      }
      case "COMMIT":
      case "COMMITANDACTIVATE":
        return history.commits(numberOf(packet.zxid)) ?? learner.getsCommit(numberOf(packet.zxid))
      case "NEWLEADER":
        return learner.getsNewLeader(packet.epoch)
      case "ACK":
        return learner.acknowledges(numberOf(packet.zxid), stage.learner < adopted)
      case "UPTODATE":
        return learner.getsUptodate()
      case "SYNC":
      case "REVALIDATE":
        return side === "leader" ? requests.answered(packet) : undefined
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
    learner: learner.id,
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
      if (learner.id() === undefined) return
      if (packet._tag === "REQUEST" || (packet._tag === "REVALIDATE" && side === "learner")) requests.asked(packet)
      else learner.delivered(side, packet)
    },
  }
}
