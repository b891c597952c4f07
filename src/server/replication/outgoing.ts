/** Sends the packets of the state machine through the quorum port. */
import type { ServerId } from "../../base/ensemble.ts"
import type { Zxid } from "../../base/zxid.ts"
import type { Packet } from "../../protocol/zookeeper/zab/packet.ts"
import { withoutDigest } from "../../store/tree/txn-layout.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { FingerprintSender } from "../extensions/identity/fingerprints.ts"
import type { Connections } from "../quorum-port/connections.ts"
import type { ClientTraffic } from "./client-traffic.ts"

/** The transaction that a packet commits. */
const committedBy = (packet: Packet): Zxid | undefined => {
  if (packet._tag === "COMMIT" || packet._tag === "COMMITANDACTIVATE") return packet.zxid
  return packet._tag === "INFORM" || packet._tag === "INFORMANDACTIVATE" ? packet.txn.zxid : undefined
}

/** Adds or removes the parts of a packet that Zab does not know. */
const completed = (clients: ClientTraffic, packet: Packet): Packet => {
  if (packet._tag === "PING" && "body" in packet) return { ...packet, body: clients.takeTouched() }
  if (packet._tag !== "PROPOSAL" || packet.isRepeated !== true) return packet
  return { ...packet, txn: { ...packet.txn, payload: withoutDigest(packet.txn.payload as Uint8Array) } }
}

/** Creates the function for the output `Send`. It drops a packet to a server without a connection. */
export const senderOf =
  (connections: Connections, clients: ClientTraffic, fingerprints: FingerprintSender) =>
  (to: ServerId, packet: Packet): void => {
    const committed = committedBy(packet)
    if (committed !== undefined) clients.committing(committed)
    const connection = connections.with(to)
    if (connection === undefined) return
    if (packet._tag === "DIFF") fingerprints.send(connection)
    if (packet._tag === "TRUNC") fingerprints.send(connection, packet.zxid)
    connection.send(completed(clients, packet) as WirePacket)
    // From now on, both sides use syncLimit instead of initLimit as their timeout.
    if (packet._tag === "ACK" && packet.zxid.counter === 0) connection.synchronized()
    if (packet._tag === "UPTODATE") connection.synchronized()
  }
