/**
 * Lets some learners acknowledge as those of Apache ZooKeeper 3.8 do. They acknowledge each proposal of the synchronization as soon as it is
 * logged, which can be before the ACK of NEWLEADER. zoocheck's learners do it after UPTODATE, so their packets are reordered on the way to
 * the leader. (Apache: Learner.syncWithLeader, SendAckRequestProcessor.)
 */
import { authenticationIn } from "../../../../src/audit/wire/readers.ts"
import { compare, isMarker, type Zxid, zero } from "../../../../src/base/zxid.ts"
import type { Random } from "../../../../src/base/random.ts"
import { type PacketStream, packetStream } from "../../../../src/wire/packet-stream.ts"
import { defaultLimits } from "../../../../src/wire/quorum-packet.ts"
import { encodePacket, type WirePacket } from "../../../../src/wire/quorum-packet-contents.ts"
import type { Endpoint, SendLater } from "../system/network.ts"

/** Changes the bytes between leaders and learners. Returns the bytes to send instead of the given ones. */
export type Translate = (endpoint: Endpoint, bytes: Uint8Array, sendLater: SendLater) => Uint8Array

/** The longest time between early ACKs and the ACK of NEWLEADER, in ms. */
const earlierMaxMs = 50

/** The synchronization of a learner on one connection. */
type Synchronization = {
  readonly fromLeader: PacketStream
  readonly fromLearner: PacketStream
  /** The proposals before NEWLEADER that the learner has to acknowledge. After a DIFF, it also logs and acknowledges committed ones. */
  readonly received: Zxid[]
  isDiff: boolean
  /** True if NEWLEADER was sent. */
  isComplete: boolean
  /** The last proposal that was acknowledged early; undefined before the ACK of NEWLEADER. The learner's own ACKs up to it are left out. */
  acknowledged: Zxid | undefined
  /** The time at which the ACK of NEWLEADER is sent, in ms. Infinite if the learner has not acknowledged NEWLEADER yet. */
  acknowledgesAtMs: number
  /** True if no further packet has to be changed. */
  isOver: boolean
}

const newSynchronization = (): Synchronization => ({
  fromLeader: packetStream({ from: "leader", ...defaultLimits }),
  fromLearner: packetStream({ from: "learner", ...defaultLimits }),
  received: [],
  isDiff: false,
  isComplete: false,
  acknowledged: undefined,
  acknowledgesAtMs: Number.POSITIVE_INFINITY,
  isOver: false,
})

const packetsIn = (stream: PacketStream, bytes: Uint8Array): readonly WirePacket[] => {
  const packets: WirePacket[] = []
  stream.push(bytes)
  for (let next = stream.next(); next !== null && next._tag !== "Violated"; next = stream.next())
    if (next._tag === "Packet") packets.push(next.packet)
  return packets
}

const receive = (synchronization: Synchronization, packet: WirePacket): void => {
  const { received, isDiff } = synchronization
  if (packet._tag === "DIFF") synchronization.isDiff = true
  if (packet._tag === "PROPOSAL") received.push(packet.txn.zxid)
  if (packet._tag === "COMMIT" && !isDiff) received.shift()
  if (packet._tag === "NEWLEADER") synchronization.isComplete = true
}

export type AcknowledgementsOptions = {
  readonly random: Random
  readonly now: () => number
  /** True for the machine of a learner that acknowledges as those of Apache ZooKeeper do. */
  readonly isLikeApache: (host: string) => boolean
  /** Called with the description of each packet that a leader must not send. */
  readonly found: (what: string) => void
}

/** Creates the translation. Also checks that leaders do not take an early ACK for that of NEWLEADER. */
export const apacheAcknowledgements = ({ random, now, isLikeApache, found }: AcknowledgementsOptions): Translate => {
  /** The synchronizations by the learner's endpoint; null if no packet has to be changed. */
  const synchronizations = new WeakMap<Endpoint, Synchronization | null>()

  /** The packets that a learner sends now instead of this one. */
  const sent = (synchronization: Synchronization, packet: WirePacket, sendLater: SendLater): readonly WirePacket[] => {
    const { received, acknowledged } = synchronization
    // Observers acknowledge no proposals.
    if (packet._tag === "OBSERVERINFO") synchronization.isOver = true
    if (packet._tag !== "ACK" || synchronization.isOver) return [packet]
    if (acknowledged === undefined) {
      // The learner has logged all proposals when it acknowledges NEWLEADER. Some are acknowledged before, and the others as usual.
      const early = received.slice(0, random.between(0, received.length))
      synchronization.acknowledged = early.at(-1) ?? zero
      synchronization.acknowledgesAtMs = now()
      if (early.length === 0) return [packet]
      const afterMs = random.skewed(0, earlierMaxMs)
      synchronization.acknowledgesAtMs += afterMs
      sendLater(encodePacket(packet), afterMs)
      return early.map((zxid) => ({ _tag: "ACK", zxid }))
    }
    if (isMarker(packet.zxid)) return [packet]
    if (compare(packet.zxid, acknowledged) <= 0) return []
    synchronization.isOver = true
    return [packet]
  }

  return (endpoint, bytes, sendLater) => {
    const learner = endpoint.isCaller ? endpoint : endpoint.peer
    if (learner === undefined || authenticationIn(bytes).length > 0) return bytes
    let synchronization = synchronizations.get(learner)
    if (synchronization === undefined) {
      synchronization = isLikeApache(learner.process.machine.host) ? newSynchronization() : null
      synchronizations.set(learner, synchronization)
    }
    if (synchronization === null) return bytes
    const current = synchronization
    if (!endpoint.isCaller) {
      if (now() > current.acknowledgesAtMs) return bytes
      for (const packet of packetsIn(current.fromLeader, bytes)) {
        if (packet._tag === "UPTODATE")
          found(`${learner.remote.address} sends UPTODATE before ${learner.local.address} acknowledges NEWLEADER`)
        if (!current.isComplete) receive(current, packet)
      }
      return bytes
    }
    const packets = packetsIn(current.fromLearner, bytes).flatMap((packet) => sent(current, packet, sendLater))
    if (current.isOver && current.fromLearner.atBoundary()) synchronizations.set(learner, null)
    return Buffer.concat(packets.map((packet) => encodePacket(packet)))
  }
}
