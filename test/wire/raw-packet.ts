import { writeBytes, writerOf, written } from "../../src/wire/jute-writer.ts"
import { type RawPacket, writePacket } from "../../src/wire/quorum-packet.ts"

/** Encodes a raw packet. */
export const encodeRawPacket = ({ data, ...packet }: RawPacket): Uint8Array => {
  const writer = writerOf()
  writePacket(writer, packet, () => {
    if (data !== null) writeBytes(writer, data)
    return data !== null
  })
  return written(writer)
}
