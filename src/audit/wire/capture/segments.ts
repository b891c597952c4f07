/** Finds the TCP segment in a captured frame. */
import type { Frame } from "./capture-file.ts"

/** A TCP segment. */
export type Segment = {
  readonly timeMs: number
  /** Addresses such as `10.0.0.1 2888`. */
  readonly from: string
  readonly to: string
  readonly sequence: number
  readonly acknowledged: number
  readonly isSyn: boolean
  readonly isAck: boolean
  readonly isFin: boolean
  readonly isReset: boolean
  readonly payload: Uint8Array
  /** True if the capture does not contain the whole payload. */
  readonly isCut: boolean
}

const ipv4 = 0x0800
const ipv6 = 0x86dd
const vlanTags: ReadonlySet<number> = new Set([0x8100, 0x88a8, 0x9100])
const vlanTagBytes = 4
const tcp = 6
/** Headers between an IPv6 header and its content that have a length: hop-by-hop, routing and destination options. */
const ipv6Options: ReadonlySet<number> = new Set([0, 43, 60])

/** The position of the IP header after VLAN tags; undefined for other protocols. Tags follow the type of the content. */
const afterTags = (bytes: Buffer, typeAt: number, contentAt: number): number | undefined => {
  let type = bytes.readUInt16BE(typeAt)
  let at = contentAt
  for (; vlanTags.has(type); at += vlanTagBytes) type = bytes.readUInt16BE(at + 2)
  return type === ipv4 || type === ipv6 ? at : undefined
}

/** The position of the IP header in a frame, by the link type; undefined for other frames. */
const ipPositions: Readonly<Record<number, (bytes: Buffer) => number | undefined>> = {
  // LINKTYPE_NULL and LINKTYPE_LOOP: the address family, then IP.
  0: () => 4,
  108: () => 4,
  // LINKTYPE_ETHERNET
  1: (bytes) => afterTags(bytes, 12, 14),
  // LINKTYPE_RAW with its older numbers, LINKTYPE_IPV4 and LINKTYPE_IPV6
  12: () => 0,
  14: () => 0,
  101: () => 0,
  228: () => 0,
  229: () => 0,
  // LINKTYPE_LINUX_SLL and LINKTYPE_LINUX_SLL2, which `tcpdump -i any` writes
  113: (bytes) => afterTags(bytes, 14, 16),
  276: (bytes) => afterTags(bytes, 0, 20),
  // LINKTYPE_PKTAP, which tcpdump writes on macOS: a header with its length and the link type of the frame after it.
  258: (bytes) => {
    const [length, linkType] = [bytes.readUInt32LE(0), bytes.readUInt32LE(8)]
    const at = linkType === 258 ? undefined : ipPositions[linkType]?.(bytes.subarray(length))
    return at === undefined ? undefined : length + at
  },
}

/** True if the audit can read frames of this link type. */
export const isKnownLink = (linkType: number): boolean => linkType in ipPositions

/** The addresses in an IP header, and the position and length of its TCP segment. */
type Packet = { readonly from: string; readonly to: string; readonly at: number; readonly length: number }

const ipv4Packet = (bytes: Buffer, at: number): Packet | undefined => {
  const headerBytes = ((bytes[at] ?? 0) & 0x0f) * 4
  // Fragments are ignored, so their connection has a gap.
  if (bytes[at + 9] !== tcp || (bytes.readUInt16BE(at + 6) & 0x3fff) !== 0) return undefined
  const address = (from: number): string => [...bytes.subarray(from, from + 4)].join(".")
  // The length is 0 if the network card divides the segment.
  const total = bytes.readUInt16BE(at + 2)
  const length = (total === 0 ? bytes.length - at : total) - headerBytes
  return { from: address(at + 12), to: address(at + 16), at: at + headerBytes, length }
}

const ipv6Packet = (bytes: Buffer, at: number): Packet | undefined => {
  const address = (from: number): string =>
    bytes
      .subarray(from, from + 16)
      .toString("hex")
      .replace(/(.{4})(?!$)/g, "$1:")
  const total = bytes.readUInt16BE(at + 4)
  const end = at + 40 + (total === 0 ? bytes.length - at - 40 : total)
  let type = bytes[at + 6] ?? 0
  let content = at + 40
  while (ipv6Options.has(type) && content < bytes.length) {
    type = bytes[content] ?? 0
    content += 8 * ((bytes[content + 1] ?? 0) + 1)
  }
  return type === tcp ? { from: address(at + 8), to: address(at + 24), at: content, length: end - content } : undefined
}

const fin = 1
const syn = 2
const reset = 4
const ack = 16

/** The TCP segment in a frame; undefined if there is none. */
export const segmentIn = ({ timeMs, linkType, bytes: given }: Frame): Segment | undefined => {
  const bytes = Buffer.from(given.buffer, given.byteOffset, given.byteLength)
  try {
    const begin = ipPositions[linkType]?.(bytes)
    if (begin === undefined) return undefined
    const version = (bytes[begin] ?? 0) >> 4
    const packet = version === 4 ? ipv4Packet(bytes, begin) : version === 6 ? ipv6Packet(bytes, begin) : undefined
    if (packet === undefined) return undefined
    const { from, to, at, length } = packet
    const headerBytes = ((bytes[at + 12] ?? 0) >> 4) * 4
    const flags = bytes[at + 13] ?? 0
    const payload = bytes.subarray(at + headerBytes, at + length)
    return {
      timeMs,
      from: `${from} ${bytes.readUInt16BE(at)}`,
      to: `${to} ${bytes.readUInt16BE(at + 2)}`,
      sequence: bytes.readUInt32BE(at + 4),
      acknowledged: bytes.readUInt32BE(at + 8),
      isSyn: (flags & syn) !== 0,
      isAck: (flags & ack) !== 0,
      isFin: (flags & fin) !== 0,
      isReset: (flags & reset) !== 0,
      payload,
      isCut: payload.length < length - headerBytes,
    }
  } catch (error) {
    // The frame is too short for its headers.
    if (error instanceof RangeError) return undefined
    throw error
  }
}
