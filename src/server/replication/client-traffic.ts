/** The packets about clients, which leader and learners exchange without Zab. */
import type { ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { extensionOf } from "../../protocol/extensions/messages.ts"
import type { State } from "../../protocol/server/state.ts"
import { senderOfClientTraffic } from "../../protocol/zookeeper/peer/roles.ts"
import { opCode } from "../../request/request.ts"
import type { ExtendedService } from "../../service/extensions/extended-service.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { ForwardedRequest } from "../../wire/quorum-packet-data.ts"
import type { Connection } from "../quorum-port/connection.ts"

/** The functions of the service that handle messages about clients. */
export type ClientTraffic = Pick<
  ExtendedService,
  | "forwarded"
  | "learnerLeft"
  | "touched"
  | "polled"
  | "revalidate"
  | "takeTouched"
  | "revalidated"
  | "synced"
  | "isHolding"
  | "committing"
  | "applying"
  | "orderNothing"
>

export type ClientTrafficOptions = {
  readonly state: () => State
  readonly clients: ClientTraffic
  /** Gets the packets about clients first, and returns true for those that belong to an operator's question. */
  readonly questions?: (connection: Connection, packet: WirePacket) => boolean
}

/**
 * A request that becomes a transaction with every leader, and changes nothing: it closes a session that never existed. The id of a real session
 * has a time after the id of its server.
 */
export const emptyWrite = (self: ServerId): ForwardedRequest => ({
  sessionId: BigInt.asIntN(64, (BigInt(self) << 56n) | 1n),
  cxid: 0,
  opcode: opCode.closeSession,
  request: new Uint8Array(0),
  authinfo: null,
})

/**
 * The last transaction of a session's earlier connections, from the zxid in the leader's REVALIDATE. Apache's leaders send -1. Only then does the
 * last proposal count: a leader that answers after a commit can have proposed the session's next move meanwhile.
 */
const lastBeforeMove = (told: Zxid.Zxid, { pending }: State["zab"]): Zxid.Zxid =>
  Zxid.equal(told, Zxid.uninitialized) ? (pending.at(-1)?.zxid ?? Zxid.zero) : told

/** Handles a packet about clients. Returns false for every other packet, and for a packet about clients outside an established epoch. */
export const handleClientTraffic = (
  { state, clients, questions }: ClientTrafficOptions,
  connection: Connection,
  packet: WirePacket,
): boolean => {
  const { peer, send: answer } = connection
  const { zab } = state()
  const sender = senderOfClientTraffic(state(), peer)
  if (sender !== undefined && questions?.(connection, packet) === true) return true
  switch (sender) {
    case "leader":
      if (packet._tag === "SYNC") clients.synced()
      else if (packet._tag === "REVALIDATE" && "valid" in packet.body)
        clients.revalidated(packet.body.sessionId, packet.body.valid, lastBeforeMove(packet.zxid, zab))
      else return false
      return true
    case "learner":
      if (packet._tag === "REQUEST") clients.forwarded(peer, packet.body)
      else if (packet._tag === "PING" && "body" in packet) {
        clients.touched(peer, packet.body)
        const extension = extensionOf(packet.zxid)?._tag
        if (extension === "Poll") clients.polled(peer)
        return extension === undefined || extension === "Poll"
      } else if (packet._tag === "REVALIDATE" && !("valid" in packet.body)) {
        const { sessionId } = packet.body
        // Sends the zxid of the last proposal. Transactions of the session up to this zxid belong to requests of its earlier connections,
        // so the learner must not take them for results of new requests. An observer cannot find this zxid itself, because it receives no
        // proposals. Apache's leaders send -1 instead, and Apache's learners ignore the value.
        clients.revalidate(peer, packet.body, (valid, zxid) => answer({ ...packet, zxid, body: { sessionId, valid } }))
      } else return false
      return true
    default:
      return false
  }
}
