/** Reads capture files of tcpdump and Wireshark: pcap and pcapng, in both byte orders. */
import { NotAudited } from "../../not-audited.ts"

/** A captured frame. It can be shorter than the original one. */
type Frame = { readonly timeMs: number; readonly linkType: number; readonly bytes: Uint8Array }

type Buffered = { bytes: Buffer; at: number }
/** Reads the next record, and returns false if more bytes are needed. */
type Reader = (buffered: Buffered) => boolean

const pcapHeaderBytes = 24
const pcapRecordBytes = 16
const blockHeaderBytes = 8
/** A larger record can only be the result of a damaged file. */
const recordBytesMax = 2 ** 28

const damaged = (what: string): NotAudited => new NotAudited(`the capture is damaged: ${what}`)

const uint = (bytes: Buffer, at: number, isLittle: boolean): number => (isLittle ? bytes.readUInt32LE(at) : bytes.readUInt32BE(at))
const short = (bytes: Buffer, at: number, isLittle: boolean): number => (isLittle ? bytes.readUInt16LE(at) : bytes.readUInt16BE(at))

/** The magic numbers of pcap with their fractions of a second. */
const pcapFractions: Readonly<Record<number, number>> = { 0xa1b2c3d4: 1e6, 0xa1b23c4d: 1e9 }

const pcapReader = (header: Buffer, isLittle: boolean, each: (frame: Frame) => void): Reader => {
  const fractions = pcapFractions[uint(header, 0, isLittle)] ?? 1e6
  // The upper bits describe the checksum at the end of each frame.
  const linkType = uint(header, 20, isLittle) & 0xffff
  return (buffered) => {
    const { bytes, at } = buffered
    if (bytes.length - at < pcapRecordBytes) return false
    const length = uint(bytes, at + 8, isLittle)
    if (length > recordBytesMax) throw damaged(`a frame has ${length} bytes`)
    const end = at + pcapRecordBytes + length
    if (bytes.length < end) return false
    const timeMs = uint(bytes, at, isLittle) * 1000 + (uint(bytes, at + 4, isLittle) * 1000) / fractions
    each({ timeMs, linkType, bytes: bytes.subarray(at + pcapRecordBytes, end) })
    buffered.at = end
    return true
  }
}

const sectionHeader = 0x0a0d0d0a
const interfaceDescription = 1
const oldPacket = 2
const simplePacket = 3
const enhancedPacket = 6
const resolutionOption = 9

/** The sizes of these blocks without options and data, in bytes. */
const blockBytesMin: Readonly<Record<number, number>> = {
  [interfaceDescription]: 20,
  [oldPacket]: 32,
  [simplePacket]: 16,
  [enhancedPacket]: 32,
}

/** An interface of a pcapng file, with the units of its timestamps per second. */
type Interface = { readonly linkType: number; readonly perSecond: number; readonly lengthMax: number }

const interfaceIn = (block: Buffer, isLittle: boolean): Interface => {
  let perSecond = 1e6
  for (let at = 16; at + 4 <= block.length - 4;) {
    const length = short(block, at + 2, isLittle)
    if (short(block, at, isLittle) === resolutionOption) {
      const exponent = block[at + 4] ?? 6
      perSecond = exponent < 128 ? 10 ** exponent : 2 ** (exponent - 128)
    }
    at += 4 + 4 * Math.ceil(length / 4)
  }
  const lengthMax = uint(block, 12, isLittle)
  return { linkType: short(block, 8, isLittle), perSecond, lengthMax: lengthMax === 0 ? recordBytesMax : lengthMax }
}

const pcapngReader = (each: (frame: Frame) => void): Reader => {
  let isLittle = true
  let interfaces: Interface[] = []
  const frameOf = (block: Buffer, device: number, timeAt: number): Frame => {
    const { linkType, perSecond } = interfaces[device] ?? { linkType: -1, perSecond: 1 }
    const time = uint(block, timeAt, isLittle) * 2 ** 32 + uint(block, timeAt + 4, isLittle)
    const from = timeAt + 16
    return { timeMs: (time * 1000) / perSecond, linkType, bytes: block.subarray(from, from + uint(block, timeAt + 8, isLittle)) }
  }
  return (buffered) => {
    const { bytes, at } = buffered
    if (bytes.length - at < blockHeaderBytes + 4) return false
    // The type of a section header is the same in both byte orders. The next field contains the byte order.
    const isSection = bytes.readUInt32LE(at) === sectionHeader
    if (isSection) isLittle = bytes.readUInt32LE(at + blockHeaderBytes) === 0x1a2b3c4d
    const length = uint(bytes, at + 4, isLittle)
    const lengthMin = blockBytesMin[uint(bytes, at, isLittle)] ?? blockHeaderBytes + 4
    if (length < lengthMin || length > recordBytesMax) throw damaged(`a block has ${length} bytes`)
    if (bytes.length < at + length) return false
    const block = bytes.subarray(at, at + length)
    buffered.at = at + length
    if (isSection) interfaces = []
    else {
      switch (uint(block, 0, isLittle)) {
        case interfaceDescription:
          interfaces.push(interfaceIn(block, isLittle))
          break
        case enhancedPacket:
          each(frameOf(block, uint(block, 8, isLittle), 12))
          break
        case oldPacket:
          each(frameOf(block, short(block, 8, isLittle), 12))
          break
        case simplePacket: {
          const { linkType, lengthMax } = interfaces[0] ?? { linkType: -1, lengthMax: 0 }
          // A simple packet has no time.
          each({ timeMs: 0, linkType, bytes: block.subarray(12, 12 + Math.min(lengthMax, uint(block, 8, isLittle))) })
          break
        }
        default:
      }
    }
    return true
  }
}

/** Reads a file in pieces of any size, and calls `each` for each frame. An incomplete frame at the end is ignored. @throws NotAudited */
export const captureReader = (each: (frame: Frame) => void): ((piece: Uint8Array) => void) => {
  const buffered: Buffered = { bytes: Buffer.alloc(0), at: 0 }
  let read: Reader | undefined
  const start = (): Reader | undefined => {
    const { bytes } = buffered
    if (bytes.length < pcapHeaderBytes) return undefined
    if (bytes.readUInt32LE(0) === sectionHeader) return pcapngReader(each)
    for (const isLittle of [true, false])
      if (pcapFractions[uint(bytes, 0, isLittle)] !== undefined) {
        buffered.at = pcapHeaderBytes
        return pcapReader(bytes, isLittle, each)
      }
    throw new NotAudited("the file is neither a pcap nor a pcapng file; record it with tcpdump -w FILE")
  }
  return (piece) => {
    buffered.bytes = Buffer.concat([buffered.bytes.subarray(buffered.at), piece])
    buffered.at = 0
    read ??= start()
    for (let goesOn = read !== undefined; goesOn;) goesOn = read?.(buffered) === true
  }
}

// Finds the TCP segment in a captured frame.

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
