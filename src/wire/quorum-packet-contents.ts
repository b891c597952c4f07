/**
 * Packets with decoded data. `encodePacket` encodes such a packet to bytes. `readContents` creates it from a raw packet, whose data is not
 * decoded. Requests and transactions remain bytes, because Zab does not read them. (Apache: the constants of Leader; reading in
 * LearnerHandler, Learner and Follower.)
 */
import type { ServerId } from "../base/ensemble.ts"
import { intAt } from "../base/int-bytes.ts"
import { uninitialized, type Zxid } from "../base/zxid.ts"
import { finished, isMalformed, type Reader, readerOf, readInt } from "./jute.ts"
import { clear, writeBytes, writeInt, type Writer, writerOf, writtenView } from "./jute-writer.ts"
import { type Credential, headerBytes, type PacketType, type RawPacket, type Violated, violated, writePacket } from "./quorum-packet.ts"
import {
  type ForwardedRequest,
  type LearnerIdentity,
  readForwardedRequest,
  readLearnerIdentity,
  readRevalidation,
  readServerId,
  readTextRest,
  readTouched,
  readTxn,
  type Revalidation,
  type SessionTimeout,
  type TxnBytes,
  writeForwardedRequest,
  writeLearnerIdentity,
  writeRevalidation,
  writeServerId,
  writeTouched,
} from "./quorum-packet-data.ts"
import type { PacketSource } from "./quorum-packet-reading.ts"
import { encodeUtf8 } from "./utf8.ts"

/** Packet types that contain only a zxid. */
export const bareTypes = ["ACK", "COMMIT", "SYNC", "DIFF", "TRUNC", "SNAP"] as const
type BareType = (typeof bareTypes)[number]

/**
 * A packet of the quorum port. The type `Packet` in `src/protocol/zookeeper/zab` has the same fields, except that a SNAP contains the snapshot there. On the
 * wire, the snapshot follows the SNAP packet.
 */
export type WirePacket =
  | { readonly [Type in BareType]: { readonly _tag: Type; readonly zxid: Zxid } }[BareType]
  | ({ readonly _tag: "FOLLOWERINFO" | "OBSERVERINFO"; readonly acceptedEpoch: number } & LearnerIdentity)
  | { readonly _tag: "LEADERINFO"; readonly epoch: number; readonly protocolVersion: number }
  | { readonly _tag: "ACKEPOCH"; readonly epoch: number; readonly lastZxid: Zxid }
  | { readonly _tag: "NEWLEADER"; readonly epoch: number; readonly config: string }
  | { readonly _tag: "UPTODATE" }
  | { readonly _tag: "PROPOSAL" | "INFORM"; readonly txn: TxnBytes }
  | { readonly _tag: "COMMITANDACTIVATE"; readonly zxid: Zxid; readonly designatedLeader: ServerId }
  | { readonly _tag: "INFORMANDACTIVATE"; readonly txn: TxnBytes; readonly designatedLeader: ServerId }
  | { readonly _tag: "REQUEST"; readonly body: ForwardedRequest }
  /** A PING from the leader has no body. The learner's answer contains the sessions that were active since its previous answer. */
  | { readonly _tag: "PING"; readonly zxid: Zxid }
  | { readonly _tag: "PING"; readonly zxid: Zxid; readonly body: readonly SessionTimeout[] }
  | { readonly _tag: "REVALIDATE"; readonly zxid: Zxid; readonly body: Revalidation }

const beginningOf = (epoch: number): Zxid => ({ epoch, counter: 0 })

/**
 * The zxid in the header of a packet. FOLLOWERINFO, OBSERVERINFO, LEADERINFO and NEWLEADER contain their epoch there, with counter 0.
 * UPTODATE and REQUEST contain -1. All other packets have a zxid of their own.
 */
const zxidOf = (packet: WirePacket): Zxid => {
  switch (packet._tag) {
    case "FOLLOWERINFO":
    case "OBSERVERINFO":
      return beginningOf(packet.acceptedEpoch)
    case "LEADERINFO":
    case "NEWLEADER":
      return beginningOf(packet.epoch)
    case "ACKEPOCH":
      return packet.lastZxid
    case "UPTODATE":
    case "REQUEST":
      return uninitialized
    case "PROPOSAL":
    case "INFORM":
    case "INFORMANDACTIVATE":
      return packet.txn.zxid
    default:
      return packet.zxid
  }
}

/** Writes the data of a packet. Returns false if it has none. */
const writeData = (writer: Writer, packet: WirePacket): boolean => {
  switch (packet._tag) {
    case "FOLLOWERINFO":
    case "OBSERVERINFO":
      writeLearnerIdentity(writer, packet)
      return true
    case "LEADERINFO":
      writeInt(writer, packet.protocolVersion)
      return true
    case "ACKEPOCH":
      writeInt(writer, packet.epoch)
      return true
    case "NEWLEADER":
      writeBytes(writer, encodeUtf8(packet.config))
      return true
    case "PROPOSAL":
    case "INFORM":
      writeBytes(writer, packet.txn.payload)
      return true
    case "COMMITANDACTIVATE":
      writeServerId(writer, packet.designatedLeader)
      return true
    case "INFORMANDACTIVATE":
      writeServerId(writer, packet.designatedLeader)
      writeBytes(writer, packet.txn.payload)
      return true
    case "REQUEST":
      writeForwardedRequest(writer, packet.body)
      return true
    case "PING":
      if (!("body" in packet)) return false
      writeTouched(writer, packet.body)
      return true
    case "REVALIDATE":
      writeRevalidation(writer, packet.body)
      return true
    default:
      return false
  }
}

/** Encodes a packet. If `writer` is given, replaces its content, and the result is valid until the next use of the writer. */
export const encodePacket = (packet: WirePacket, writer = writerOf()): Uint8Array => {
  clear(writer)
  const authinfo = packet._tag === "REQUEST" ? packet.body.authinfo : null
  writePacket(writer, { type: packet._tag, zxid: zxidOf(packet), authinfo }, () => writeData(writer, packet))
  return writtenView(writer)
}

const isBare = (type: PacketType): type is BareType => bareTypes.some((one) => one === type)

type TypeWithData = Exclude<PacketType, BareType | "UPTODATE">

const readData = (_tag: TypeWithData, reader: Reader, zxid: Zxid, authinfo: readonly Credential[] | null): WirePacket => {
  switch (_tag) {
    case "FOLLOWERINFO":
    case "OBSERVERINFO":
      return { _tag, acceptedEpoch: zxid.epoch, ...readLearnerIdentity(reader) }
    case "LEADERINFO":
      return { _tag, epoch: zxid.epoch, protocolVersion: readInt(reader, "protocolVersion") }
    case "ACKEPOCH":
      return { _tag, epoch: readInt(reader, "epoch"), lastZxid: zxid }
    case "NEWLEADER":
      return { _tag, epoch: zxid.epoch, config: readTextRest(reader, "config") }
    case "PROPOSAL":
    case "INFORM":
      return { _tag, txn: readTxn(reader, zxid) }
    case "COMMITANDACTIVATE":
      return { _tag, zxid, designatedLeader: readServerId(reader, "designatedLeader") }
    case "INFORMANDACTIVATE":
      return { _tag, designatedLeader: readServerId(reader, "designatedLeader"), txn: readTxn(reader, zxid) }
    case "REQUEST":
      return { _tag, body: readForwardedRequest(reader, authinfo) }
    case "PING":
      return { _tag, zxid, body: readTouched(reader) }
    case "REVALIDATE":
      return { _tag, zxid, body: readRevalidation(reader) }
  }
}

/**
 * Decodes the data of a raw packet. If a packet type has no data or credentials, these fields can be null or empty. Servers send null.
 * The offset of a violation is relative to the beginning of the packet.
 */
export const readContents = ({ type, zxid, data, authinfo }: RawPacket): WirePacket | Violated => {
  if (type !== "REQUEST" && authinfo !== null && authinfo.length > 0) {
    const at = headerBytes + (data?.length ?? 0)
    return violated("authinfo", "authinfo", at, `${type} has ${authinfo.length} credentials; only a REQUEST can have credentials`)
  }
  if (isBare(type) || type === "UPTODATE") {
    if (data === null || data.length === 0) return type === "UPTODATE" ? { _tag: type } : { _tag: type, zxid }
    return violated("data-form", "data", headerBytes, `${type} has ${data.length} bytes of data; it must have none`)
  }
  if (data === null) {
    if (type === "PING") return { _tag: type, zxid }
    if (type === "NEWLEADER") return { _tag: type, epoch: zxid.epoch, config: "" }
    return violated("data-form", "data", headerBytes, `${type} has no data`)
  }
  const reader = readerOf(data)
  const packet = finished(reader, "data", readData(type, reader, zxid, authinfo))
  if (!isMalformed(packet)) return packet
  return violated("data-form", packet.field, headerBytes + packet.offset, `${type}, ${packet.field}: ${packet.what}`)
}

/** A packet, and its length in bytes. */
type FrequentPacket = { readonly packet: WirePacket; readonly length: number }

/** The types PROPOSAL, ACK and COMMIT (Leader.PROPOSAL, ACK, COMMIT). */
const [proposal, ack, commit] = [2, 3, 4]

/** The sizes of a packet without data, of the fields before the data, and of a transaction's header. */
const bareBytes = 20

const txnHeaderBytes = 32
const zxidInTxn = 12

const absent = -1

/**
 * The packet at this position, if it is complete, correct, and a PROPOSAL, ACK or COMMIT. Otherwise undefined; the general decoder then
 * reads it. The payload of a PROPOSAL is a view.
 *
 * Each transaction needs these packets. The general decoder creates several objects for each packet, which would be a tenth of a follower's
 * work for a write, and more than an audit may take.
 */
export const frequentPacketAt = (
  bytes: Uint8Array,
  at: number,
  { from, dataBytesMax }: Pick<PacketSource, "from" | "dataBytesMax">,
): FrequentPacket | undefined => {
  if (bytes.length - at < bareBytes) return undefined
  const type = intAt(bytes, at)
  const epoch = intAt(bytes, at + 4)
  const counter = intAt(bytes, at + 8) >>> 0
  const dataBytes = intAt(bytes, at + 12)
  if (from === "learner" ? type === ack : type === commit) {
    if (dataBytes !== absent || intAt(bytes, at + headerBytes) !== absent) return undefined
    return { packet: { _tag: type === ack ? "ACK" : "COMMIT", zxid: { epoch, counter } }, length: bareBytes }
  }
  if (type !== proposal || from === "learner" || dataBytes < txnHeaderBytes || dataBytes > dataBytesMax) return undefined
  const data = at + headerBytes
  const end = data + dataBytes
  if (bytes.length < end + 4 || intAt(bytes, end) !== absent) return undefined
  if (intAt(bytes, data + zxidInTxn) !== epoch || intAt(bytes, data + zxidInTxn + 4) >>> 0 !== counter) return undefined
  return { packet: { _tag: "PROPOSAL", txn: { zxid: { epoch, counter }, payload: bytes.subarray(data, end) } }, length: end + 4 - at }
}
