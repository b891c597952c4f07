/** Reads a whole stream of a quorum port that arrives in pieces. */
import { defaultLimits, type PacketSender, type RawPacket, type Violated } from "../../src/wire/quorum-packet.ts"
import { readContents, type WirePacket } from "../../src/wire/quorum-packet-contents.ts"
import { packetStream } from "../../src/wire/packet-stream.ts"
import type { PacketSource } from "../../src/wire/quorum-packet-reading.ts"

/** The decoded form of a valid packet. */
export const contentsOf = (raw: RawPacket): WirePacket => {
  const packet = readContents(raw)
  if (packet._tag === "Violated") throw new Error(JSON.stringify(packet))
  return packet
}

export type Arrivals = {
  /** Packets, and snapshots as the hexadecimal digits of all their pieces. */
  readonly arrived: readonly (WirePacket | string)[]
  /** The error that ended the stream. */
  readonly violated: Violated | null
  readonly atBoundary: boolean
}

/** Pushes the pieces one after the other, until an error. */
export const arrivals = (
  from: PacketSender,
  pieces: readonly Uint8Array[],
  limits: Omit<PacketSource, "from"> = defaultLimits,
): Arrivals => {
  const stream = packetStream({ from, ...limits })
  const arrived: (WirePacket | string)[] = []
  let snapshot = ""
  for (const piece of pieces) {
    stream.push(piece)
    for (let next = stream.next(); next !== null; next = stream.next()) {
      if (next._tag === "Violated") return { arrived, violated: next, atBoundary: stream.atBoundary() }
      if (next._tag === "Packet") arrived.push(next.packet)
      else if (next._tag === "SnapshotPiece") snapshot += Buffer.from(next.bytes).toString("hex")
      else {
        if (snapshot.length !== 2 * next.length) throw new Error(`a snapshot of ${next.length} bytes came as ${snapshot.length / 2}`)
        arrived.push(snapshot)
        snapshot = ""
      }
    }
  }
  return { arrived, violated: null, atBoundary: stream.atBoundary() }
}
