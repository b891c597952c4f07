/** Records the packets between leaders and learners, so that pages and reports can show them. */
import { packetText } from "../../../src/audit/wire/observed-connection.ts"
import { numberOf } from "../../../src/audit/live/clients/history.ts"
import { sessionText } from "../../../src/audit/live/clients/recorder.ts"
import { errorName } from "../../../src/request/error-code.ts"
import { opCode } from "../../../src/request/request.ts"
import { firstReserved } from "../../../src/service/registry/session-id.ts"
import { decodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { SubTxn, Txn } from "../../../src/store/tree/txn.ts"
import { isMalformed } from "../../../src/wire/jute.ts"
import type { WirePacket } from "../../../src/wire/quorum-packet-contents.ts"
import { type Endpoint, idOf } from "./system/network.ts"
import type { Involved } from "../../engine/violation.ts"

/** A packet that a server sends, or that arrives at a server. */
export type PacketEvent = Involved & {
  readonly atMs: number
  /** The number of earlier entries in the logs of the servers. */
  readonly logged: number
  readonly from: number
  readonly to: number
  readonly text: string
  /** For an arrival, the index of the event in which the packet was sent. */
  readonly sentAs?: number
  /** For a packet with a transaction, its operations, nodes and session. */
  readonly content?: string
}

const operationsOf = (txn: Txn | SubTxn): readonly { readonly name: string; readonly paths: readonly string[] }[] =>
  txn._tag === "multi"
    ? txn.txns.flatMap(operationsOf)
    : [
        {
          name: txn._tag === "error" ? `error ${errorName(txn.err)}` : txn._tag,
          paths: "path" in txn ? [txn.path] : "paths" in txn ? (txn.paths ?? []) : [],
        },
      ]

/** The zxid, the session and the transaction of a packet. */
export const factsOf = (packet: WirePacket): Involved & Pick<PacketEvent, "content"> => {
  if (packet._tag === "REQUEST" || packet._tag === "REVALIDATE") return { sessions: [sessionText(packet.body.sessionId)] }
  if (packet._tag === "ACKEPOCH") return { zxids: [numberOf(packet.lastZxid)] }
  if (!("txn" in packet)) return "zxid" in packet ? { zxids: [numberOf(packet.zxid)] } : {}
  const [zxids, record] = [[numberOf(packet.txn.zxid)], decodeTxn(packet.txn.payload)]
  if (isMalformed(record)) return { zxids, content: "unreadable" }
  const [session, operations] = [sessionText(record.header.clientId), operationsOf(record.txn)]
  return {
    zxids,
    sessions: [session],
    paths: operations.flatMap(({ paths }) => paths),
    content: `session ${session || "none"}: ${operations.map(({ name, paths }) => [name, ...paths].join(" ")).join(", ")}`,
  }
}

const operationNames = new Map<number, string>(Object.entries(opCode).map(([name, code]) => [code, name]))

/** Extensions ask their questions with reserved session IDs. */
const textOf = (packet: WirePacket): string => {
  if (packet._tag === "REVALIDATE" && packet.body.sessionId - firstReserved < 2n ** 32n)
    return "REVALIDATE (for a lease or another extension)"
  if (packet._tag !== "REQUEST") return packetText(packet)
  return `REQUEST ${operationNames.get(packet.body.opcode) ?? packet.body.opcode} of session ${sessionText(packet.body.sessionId)}`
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
      events.push({ atMs: now(), logged: logged(), from, to, text: textOf(packet), packet: packet._tag, ...factsOf(packet) })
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
