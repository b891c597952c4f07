/** Reads capture files of tcpdump and Wireshark: pcap and pcapng, in both byte orders. */
import { NotAudited } from "../../not-audited.ts"

/** A captured frame. It can be shorter than the original one. */
export type Frame = { readonly timeMs: number; readonly linkType: number; readonly bytes: Uint8Array }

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
