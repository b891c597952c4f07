/** Records the packets between leaders and learners, so that pages and reports can show them. */
import { packetText } from "../../../src/audit/wire/observed-connection.ts"
import { numberOf } from "../../../src/audit/live/clients/history.ts"
import { sessionText } from "../../../src/audit/live/clients/recorder.ts"
import { decodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { SubTxn, Txn } from "../../../src/store/tree/txn.ts"
import { isMalformed } from "../../../src/wire/jute.ts"
import type { WirePacket } from "../../../src/wire/quorum-packet-contents.ts"
import { type Endpoint, idOf } from "./system/network.ts"

/** A packet that a server sends, or that arrives at a server. */
export type PacketEvent = {
  readonly atMs: number
  /** The number of earlier entries in the logs of the servers. */
  readonly logged: number
  readonly from: number
  readonly to: number
  readonly text: string
  /** For an arrival, the index of the event in which the packet was sent. */
  readonly sentAs?: number
  /** The zxid that the packet names. */
  readonly zxid?: number
  /** For a packet with a transaction, its operations, nodes and session. */
  readonly content?: string
}

const operationText = (txn: Txn | SubTxn): string => {
  if (txn._tag === "multi") return txn.txns.map(operationText).join(", ")
  return [txn._tag, ...("path" in txn ? [txn.path] : "paths" in txn ? (txn.paths ?? []) : [])].join(" ")
}

const transactionIn = (packet: WirePacket): Pick<PacketEvent, "zxid" | "content"> => {
  if (!("txn" in packet)) return "zxid" in packet ? { zxid: numberOf(packet.zxid) } : {}
  const record = decodeTxn(packet.txn.payload)
  const content = isMalformed(record)
    ? "unreadable"
    : `session ${sessionText(record.header.clientId) || "none"}: ${operationText(record.txn)}`
  return { zxid: numberOf(packet.txn.zxid), content }
}

/** One direction of a connection: the packets under way, with their ends as positions in the stream, and the number of arrived bytes. */
type Way = { readonly underWay: { readonly sentAs: number; readonly end: number }[]; arrived: number }

/** Creates an empty log. `now` returns the time in ms, and `logged` the number of entries in the logs of the servers. */
export const packetLog = (now: () => number, logged: () => number) => {
  const events: PacketEvent[] = []
  const ways = new WeakMap<Endpoint, Way>()
  const wayOf = (endpoint: Endpoint): Way => {
    const way = ways.get(endpoint) ?? { underWay: [], arrived: 0 }
    ways.set(endpoint, way)
    return way
  }
  return {
    events,
    /** Must be called for all packets that servers send. `end` is the position in the stream at the end of the packet. */
    sent: (endpoint: Endpoint, packet: WirePacket, end: number): void => {
      // A PING only shows that a server is alive.
      if (packet._tag === "PING") return
      const [from, to] = [idOf(endpoint.process.machine.host), idOf(endpoint.remote.address)]
      events.push({ atMs: now(), logged: logged(), from, to, text: packetText(packet), ...transactionIn(packet) })
      wayOf(endpoint).underWay.push({ end, sentAs: events.length - 1 })
    },
    /** Must be called when bytes of an endpoint arrive at the other side. */
    arrived: (endpoint: Endpoint, bytes: Uint8Array): void => {
      const way = wayOf(endpoint)
      way.arrived += bytes.length
      for (let [first] = way.underWay; first !== undefined && first.end <= way.arrived; [first] = way.underWay) {
        events.push({ ...events[first.sentAs]!, atMs: now(), logged: logged(), sentAs: first.sentAs })
        way.underWay.shift()
      }
    },
  }
}
