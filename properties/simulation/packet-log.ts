/** Records the packets between leaders and learners, so that a page can show them. */
import { packetText } from "../../src/audit/wire/observed-connection.ts"
import type { WirePacket } from "../../src/wire/quorum-packet-contents.ts"
import type { Endpoint } from "./network.ts"
import { idOf } from "./ensemble.ts"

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
}

/** One direction of a connection: the packets under way, with their ends as positions in the stream, and the number of arrived bytes. */
type Way = { readonly underWay: { readonly text: string; readonly sentAs: number; readonly end: number }[]; arrived: number }

/** Creates an empty log. `now` returns the time in ms, and `logged` the number of entries in the logs of the servers. */
export const packetLog = (now: () => number, logged: () => number) => {
  const events: PacketEvent[] = []
  const ways = new WeakMap<Endpoint, Way>()
  const wayOf = (endpoint: Endpoint): Way => {
    const way = ways.get(endpoint) ?? { underWay: [], arrived: 0 }
    ways.set(endpoint, way)
    return way
  }
  const event = ({ process, remote }: Endpoint, text: string): PacketEvent => ({
    atMs: now(),
    logged: logged(),
    from: idOf(process.machine.host),
    to: idOf(remote.address),
    text,
  })
  return {
    events,
    /** Must be called for all packets that servers send. `end` is the position in the stream at the end of the packet. */
    sent: (endpoint: Endpoint, packet: WirePacket, end: number): void => {
      // A PING only shows that a server is alive.
      if (packet._tag === "PING") return
      const text = packetText(packet)
      wayOf(endpoint).underWay.push({ text, end, sentAs: events.push(event(endpoint, text)) - 1 })
    },
    /** Must be called when bytes of an endpoint arrive at the other side. */
    arrived: (endpoint: Endpoint, bytes: Uint8Array): void => {
      const way = wayOf(endpoint)
      way.arrived += bytes.length
      for (let [first] = way.underWay; first !== undefined && first.end <= way.arrived; [first] = way.underWay) {
        events.push({ ...event(endpoint, first.text), sentAs: first.sentAs })
        way.underWay.shift()
      }
    },
  }
}
