/** The recorded streams of Apache ZooKeeper's quorum ports; see test/golden/quorum-streams/README.md. */
import { readFileSync } from "node:fs"
import { format } from "../../src/base/zxid.ts"
import type { RawPacket, PacketSender } from "../../src/wire/quorum-packet.ts"
import type { WirePacket } from "../../src/wire/quorum-packet-contents.ts"

type Recorded = { readonly from: PacketSender; readonly hex: string; readonly note: string }

/** One message: a packet, or the snapshot after a SNAP packet. */
export type QuorumMessage = { readonly from: PacketSender; readonly bytes: Uint8Array; readonly note: string; readonly isSnapshot: boolean }

const read = (name: string): unknown => JSON.parse(readFileSync(new URL(`../golden/quorum-streams/${name}.json`, import.meta.url), "utf8"))

const bytesOf = (hex: string): Uint8Array => Uint8Array.from(Buffer.from(hex, "hex"))

/** All recorded connections, with their messages in the order of arrival. */
export const quorumConnections: readonly { readonly name: string; readonly messages: readonly QuorumMessage[] }[] = [
  "startup-and-rejoin",
  "leader-change",
  "reconfig",
].flatMap((file) => {
  const { connections } = read(file) as { readonly connections: readonly { readonly messages: readonly Recorded[] }[] }
  return connections.map(({ messages }, index) => ({
    name: `${file}, connection ${index + 1}`,
    messages: messages.map(({ from, hex, note }) => ({ from, bytes: bytesOf(hex), note, isSnapshot: note.startsWith("snapshot ") })),
  }))
})

export const quorumMessages: readonly QuorumMessage[] = quorumConnections.flatMap(({ messages }) => messages)

/** The bytes that one side has sent on a connection. */
export const saidBy = (speaker: PacketSender, messages: readonly QuorumMessage[]): Uint8Array =>
  Uint8Array.from(Buffer.concat(messages.filter(({ from }) => from === speaker).map(({ bytes }) => bytes)))

/** The first bytes of servers that require SASL, by sender. */
export const saslSegments: readonly (readonly { readonly from: PacketSender; readonly bytes: Uint8Array }[])[] = (
  read("sasl") as { readonly connections: readonly { readonly segments: readonly Omit<Recorded, "note">[] }[] }
).connections.map(({ segments }) => segments.map(({ from, hex }) => ({ from, bytes: bytesOf(hex) })))

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex")
const long = (value: bigint): string => `0x${BigInt.asUintN(64, value).toString(16)}`
const quoted = (text: string): string => `'${text.replaceAll("\n", "\\n")}'`

/** The recorder's note about the data of such a packet. For transactions, only a part of the note is compared. */
const dataNote = (packet: WirePacket): string => {
  switch (packet._tag) {
    case "REQUEST": {
      const { sessionId, cxid, opcode, request } = packet.body
      return `sessionId=${long(sessionId)} cxid=${cxid} type=${opcode} body=${hexOf(request)}`
    }
    case "PING": {
      const touched = "body" in packet ? packet.body : []
      if (touched.length === 0) return ""
      return `touch=[${touched.map(({ sessionId, timeoutMs }) => `('${long(sessionId)}', ${timeoutMs})`).join(", ")}]`
    }
    case "REVALIDATE": {
      const { body } = packet
      const rest = "valid" in body ? `valid=${body.valid ? "True" : "False"}` : `timeout=${body.timeoutMs}`
      return `sessionId=${long(body.sessionId)} ${rest}`
    }
    case "COMMITANDACTIVATE":
      return `suggestedLeader=${packet.designatedLeader}`
    case "INFORMANDACTIVATE":
      return `suggestedLeader=${packet.designatedLeader} hdr=`
    case "PROPOSAL":
    case "INFORM":
      return "hdr="
    case "NEWLEADER":
      return `config=${quoted(packet.config)}`
    case "FOLLOWERINFO":
    case "OBSERVERINFO": {
      const { serverId, protocolVersion, configVersion } = packet
      return `LearnerInfo sid=${serverId} protocolVersion=0x${protocolVersion.toString(16)} configVersion=${format(configVersion)}`
    }
    case "LEADERINFO":
      return `protocolVersion=0x${packet.protocolVersion.toString(16)}`
    case "ACKEPOCH":
      return `currentEpoch=${packet.epoch}`
    default:
      return ""
  }
}

/** The beginning of the recorder's note about this packet. `raw` has the header of the packet. */
export const noteOf = (packet: WirePacket, { zxid, data, authinfo }: RawPacket): string => {
  const length = data === null ? "null" : `${data.length}B`
  const credentials = authinfo === null ? "None" : `[${authinfo.map(({ scheme, id }) => `('${scheme}', '${id}')`).join(", ")}]`
  return `${packet._tag} zxid=${format(zxid)} data=${length} authinfo=${credentials} ${dataNote(packet)}`
}
