/** Writes captures with the packets of a conversation. */
import { encodeHandshake } from "../../../src/wire/handshake.ts"
import { encodeNotification, frame } from "../../../src/wire/notification.ts"
import { encodePacket } from "../../../src/wire/quorum-packet-contents.ts"
import type { Line } from "./conversation.ts"

/** The format of a capture file. */
export type Format = {
  readonly file: "pcap" | "pcapng"
  readonly isLittle: boolean
  /** The number of the link type; see LINKTYPE_ in the documentation of pcap. */
  readonly link: number
  readonly isIpv6: boolean
  /** True for a VLAN tag after the header of link type 113. */
  readonly isTagged?: boolean
}

/** A segment without its link. */
export type Sent = {
  readonly from: readonly [server: number, port: number]
  readonly to: readonly [server: number, port: number]
  readonly sequence: number
  readonly acknowledged: number
  readonly flags: number
  readonly payload: Uint8Array
}

const [fin, syn, ack] = [1, 2, 16]

/** A connection that computes the numbers of its segments. */
const connectionOf = (caller: number, called: number, callerPort: number, port: number, sent: Sent[]) => {
  // The sequence numbers begin shortly before 2^32, so that they start again at 0.
  const next = { caller: 2 ** 32 - 60, called: 2 ** 32 - 20 }
  const send = (isCaller: boolean, flags: number, payload: Uint8Array = new Uint8Array(0)): void => {
    const [own, other] = isCaller ? (["caller", "called"] as const) : (["called", "caller"] as const)
    const ends = [[caller, callerPort] as const, [called, port] as const]
    const [from = ends[0], to = ends[1]] = isCaller ? ends : ends.toReversed()
    sent.push({ from: from!, to: to!, sequence: next[own], acknowledged: flags === syn ? 0 : next[other], flags, payload })
    next[own] = (next[own] + payload.length + ((flags & (syn | fin)) === 0 ? 0 : 1)) % 2 ** 32
  }
  send(true, syn)
  send(false, syn | ack)
  send(true, ack)
  return {
    send: (isCaller: boolean, payload: Uint8Array) => send(isCaller, ack, payload),
    close: () => [true, false].map((side) => send(side, fin | ack)),
  }
}

const quorumPort = 2888
const electionPort = 3888
const configuration = [1, 2, 3].map((id) => `server.${id}=zk${id}:${quorumPort}:${electionPort}:participant`).join("\n")

/** The segments of an election, and of a conversation. All servers use the same ports. */
export const segmentsOf = (lines: readonly Line[]): readonly Sent[] => {
  const sent: Sent[] = []
  let callerPort = 40_000
  for (const [caller, called] of [
    [2, 1],
    [3, 1],
  ] as const) {
    const election = connectionOf(caller, called, (callerPort += 1), electionPort, sent)
    election.send(true, encodeHandshake({ layout: "V1", sid: caller, addresses: [{ host: `zk${caller}`, port: electionPort }] }))
    const vote = { leader: 3, zxid: { epoch: 0, counter: 0 }, peerEpoch: 0, state: "LOOKING", electionEpoch: 1, version: 2 } as const
    election.send(true, frame(encodeNotification({ ...vote, configuration })))
    election.close()
  }
  const connections = new Map<string, ReturnType<typeof connectionOf>>()
  for (const { leader, learner, isFromLearner, packet } of lines) {
    const key = `${leader} ${learner}`
    if (packet._tag === "FOLLOWERINFO") {
      for (const [other, connection] of connections) {
        if (other !== key && !other.endsWith(` ${learner}`)) continue
        connection.close()
        connections.delete(other)
      }
      connections.set(key, connectionOf(learner, leader, (callerPort += 1), quorumPort, sent))
    }
    connections.get(key)?.send(isFromLearner, encodePacket(packet))
  }
  for (const connection of connections.values()) connection.close()
  return sent
}

const bytesWith = (length: number, write: (bytes: Buffer) => void): Buffer => {
  const bytes = Buffer.alloc(length)
  write(bytes)
  return bytes
}

const frameOf = (
  { from, to, sequence, acknowledged, flags, payload }: Sent,
  { link, isIpv6, isLittle, isTagged = false }: Format,
): Buffer => {
  const tcp = bytesWith(20, (bytes) => {
    bytes.writeUInt16BE(from[1], 0)
    bytes.writeUInt16BE(to[1], 2)
    bytes.writeUInt32BE(sequence, 4)
    bytes.writeUInt32BE(acknowledged, 8)
    bytes[12] = 0x50
    bytes[13] = flags
  })
  const length = tcp.length + payload.length
  const ip = isIpv6
    ? bytesWith(40, (bytes) => {
        bytes[0] = 0x60
        bytes.writeUInt16BE(length, 4)
        bytes[6] = 6
        bytes[23] = from[0]
        bytes[39] = to[0]
      })
    : bytesWith(20, (bytes) => {
        bytes[0] = 0x45
        bytes.writeUInt16BE(20 + length, 2)
        bytes[9] = 6
        bytes.set([10, 0, 0, from[0]], 12)
        bytes.set([10, 0, 0, to[0]], 16)
      })
  const type = isIpv6 ? 0x86dd : 0x0800
  const header: Readonly<Record<number, Buffer>> = {
    0: bytesWith(4, (bytes) => (isLittle ? bytes.writeUInt32LE(2, 0) : bytes.writeUInt32BE(2, 0))),
    1: bytesWith(18, (bytes) => {
      bytes.writeUInt16BE(0x8100, 12)
      bytes.writeUInt16BE(type, 16)
    }),
    101: Buffer.alloc(0),
    113: bytesWith(isTagged ? 20 : 16, (bytes) => {
      bytes.writeUInt16BE(isTagged ? 0x8100 : type, 14)
      if (isTagged) bytes.writeUInt16BE(type, 18)
    }),
    258: bytesWith(112, (bytes) => bytes.writeUInt32LE(108, 0)),
    276: bytesWith(20, (bytes) => bytes.writeUInt16BE(type, 0)),
  }
  return Buffer.concat([header[link] ?? Buffer.alloc(0), ip, tcp, payload])
}

/** Writes segments, one each millisecond. */
export const captureOf = (segments: readonly Sent[], format: Format): Buffer => {
  const numbers = (...values: readonly number[]): Buffer =>
    bytesWith(4 * values.length, (bytes) => {
      for (const [index, value] of values.entries())
        if (format.isLittle) bytes.writeUInt32LE(value >>> 0, 4 * index)
        else bytes.writeUInt32BE(value >>> 0, 4 * index)
    })
  const shorts = (first: number, second: number): number => (format.isLittle ? first + second * 2 ** 16 : first * 2 ** 16 + second)
  const frames = segments.map((segment) => frameOf(segment, format))
  if (format.file === "pcap") {
    const records = frames.flatMap((bytes, index) => [numbers(1, 1000 * index, bytes.length, bytes.length), bytes])
    return Buffer.concat([numbers(0xa1b2c3d4, shorts(2, 4), 0, 0, 2 ** 18, format.link), ...records])
  }
  const block = (type: number, content: Buffer): Buffer => {
    const padded = Buffer.concat([content, Buffer.alloc((4 - (content.length % 4)) % 4)])
    return Buffer.concat([numbers(type, padded.length + 12), padded, numbers(padded.length + 12)])
  }
  const description = block(1, numbers(shorts(format.link, 0), 0))
  const packets = frames.map((bytes, index) => block(6, Buffer.concat([numbers(0, 0, 1000 * index, bytes.length, bytes.length), bytes])))
  return Buffer.concat([block(0x0a0d0d0a, numbers(0x1a2b3c4d, shorts(1, 0), -1, -1)), description, ...packets])
}
