/** Sends the packets of the state machine through the quorum port. */
import type { ServerId } from "../../base/ensemble.ts"
import type { Packet } from "../../protocol/zookeeper/zab/packet.ts"
import { withoutDigest } from "../../store/tree/txn-layout.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { FingerprintSender } from "../extensions/identity/fingerprints.ts"
import type { Connections } from "../quorum-port/connections.ts"
import type { ClientTraffic } from "./client-traffic.ts"

/**
 * Creates the function for the output `Send`. It adds or removes the parts of a packet that Zab does not know, and drops a packet to a
 * server without a connection.
 */
export const senderOf =
  (connections: Connections, clients: ClientTraffic, fingerprints: FingerprintSender) =>
  (to: ServerId, packet: Packet): void => {
    // Packets have too many shapes for V8's inline caches, so the tag is read once.
    const { _tag } = packet
    if (_tag === "COMMIT" || _tag === "COMMITANDACTIVATE") clients.committing(packet.zxid)
    if (_tag === "INFORM" || _tag === "INFORMANDACTIVATE") clients.committing(packet.txn.zxid)
    const connection = connections.with(to)
    if (connection === undefined) return
    if (_tag === "DIFF") fingerprints.send(connection)
    if (_tag === "TRUNC") fingerprints.send(connection, packet.zxid)
    if (_tag === "PING" && "body" in packet) connection.send({ ...packet, body: clients.takeTouched() })
    else if (_tag === "PROPOSAL" && packet.isRepeated === true)
      connection.send({ ...packet, txn: { ...packet.txn, payload: withoutDigest(packet.txn.payload as Uint8Array) } })
    else connection.send(packet as WirePacket)
    // From now on, both sides use syncLimit instead of initLimit as their timeout.
    if (_tag === "UPTODATE" || (_tag === "ACK" && packet.zxid.counter === 0)) connection.synchronized()
  }
