/**
 * Before version 3.9.3, an Apache follower forgets its open proposals at NEWLEADER, and fails with a NullPointerException if their COMMIT
 * arrives before UPTODATE (ZOOKEEPER-4394). So the packets after NEWLEADER wait behind UPTODATE. The follower would neither log nor acknowledge
 * them earlier, and to it, they only look as if the leader had sent them later.
 */
import { learnerVersion } from "../../protocol/zookeeper/zab/packet.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { SendQueue } from "./send-queue.ts"

/** Adds the bytes of a packet to a send queue. */
export type PutPacket = (bytes: Uint8Array, packet: WirePacket) => void

/** Selects the order for the other side of a connection by its first packet. */
export const putterFor = (first: WirePacket, queue: SendQueue): PutPacket => {
  if (first._tag !== "FOLLOWERINFO" || first.protocolVersion >= learnerVersion) return queue.put
  let hasOpenProposal = false
  let putUptodate: ((bytes: Uint8Array) => void) | undefined
  return (bytes, { _tag }) => {
    if (_tag === "UPTODATE" && putUptodate !== undefined) {
      putUptodate(bytes)
      putUptodate = undefined
    } else queue.put(bytes)
    if (_tag === "PROPOSAL" || _tag === "COMMIT") hasOpenProposal = _tag === "PROPOSAL"
    if (_tag === "NEWLEADER" && hasOpenProposal) putUptodate = queue.reserve()
  }
}
