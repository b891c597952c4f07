/**
 * The formats of packet data. Violations report the field names that are used here. (Apache: Learner, LearnerHandler, Follower,
 * Leader.)
 */
import type { ServerId } from "../base/ensemble.ts"
import { equal, format, zero, type Zxid } from "../base/zxid.ts"
import { fail, left, readBoolean, type Reader, readInt, readLong, readZxid, textOf } from "./jute.ts"
import { writeBoolean, writeBytes, writeInt, writeLong, type Writer, writeZxid } from "./jute-writer.ts"
import type { Credential } from "./quorum-packet.ts"

/**
 * A session and its timeout in milliseconds. A learner sends both to the leader to revalidate the session, or to keep the session alive.
 */
export type SessionTimeout = { readonly sessionId: bigint; readonly timeoutMs: number }

/** The data of REVALIDATE: a learner's request with the session's timeout, or the leader's response with the session's validity. */
export type Revalidation = SessionTimeout | { readonly sessionId: bigint; readonly valid: boolean }

/** A client's request that a learner forwards to the leader. */
export type ForwardedRequest = {
  readonly sessionId: bigint
  readonly cxid: number
  /** The operation, such as 1 for create (ZooDefs.OpCode). */
  readonly opcode: number
  /** The record of the request as the client sent it. */
  readonly request: Uint8Array
  /** The credentials of the client; null for a request of a server. */
  readonly authinfo: readonly Credential[] | null
}

/** A transaction in the format of the log: header, record, and an optional digest (TxnHeader, Record, TxnDigest). */
export type TxnBytes = { readonly zxid: Zxid; readonly payload: Uint8Array }

/** Reads the remaining bytes as a view. */
const readRest = (reader: Reader): Uint8Array => {
  const from = reader.at
  reader.at = reader.end
  return reader.bytes.subarray(from, reader.end)
}

/** Reads the remaining bytes as a string. */
export const readTextRest = (reader: Reader, field: string): string => {
  const from = reader.at
  const text = textOf(reader.bytes, from, reader.end)
  reader.at = reader.end
  if (typeof text === "string") return text
  fail(reader, from + text.invalidAt, field, "the text is not valid UTF-8")
  return ""
}

/** Reads a server id, which must be a safe integer. */
export const readServerId = (reader: Reader, field: string): ServerId => {
  const from = reader.at
  const id = readLong(reader, field)
  const sid = Number(id)
  if (!Number.isSafeInteger(sid)) fail(reader, from, field, `the server id ${id} is not a safe integer`)
  return sid
}
/** Writes a server id as a 64-bit number. */
export const writeServerId = (writer: Writer, sid: ServerId): void => writeLong(writer, BigInt(sid))

const readSessionTimeout = (reader: Reader): SessionTimeout => ({
  sessionId: readLong(reader, "sessionId"),
  timeoutMs: readInt(reader, "timeout"),
})
const writeSessionTimeout = (writer: Writer, { sessionId, timeoutMs }: SessionTimeout): void => {
  writeLong(writer, sessionId)
  writeInt(writer, timeoutMs)
}

/** Reads sessions until the end of the data. These sessions were active since the last PING. */
export const readTouched = (reader: Reader): readonly SessionTimeout[] => {
  const touched: SessionTimeout[] = []
  while (left(reader) > 0) touched.push(readSessionTimeout(reader))
  return touched
}

/** Writes the sessions for a PING, without a count. */
export const writeTouched = (writer: Writer, touched: readonly SessionTimeout[]): void => {
  for (const one of touched) writeSessionTimeout(writer, one)
}

const responseBytes = 9

/** Reads the data of a REVALIDATE packet. The learner's request and the leader's response differ in length. */
export const readRevalidation = (reader: Reader): Revalidation =>
  left(reader) === responseBytes
    ? { sessionId: readLong(reader, "sessionId"), valid: readBoolean(reader, "valid") }
    : readSessionTimeout(reader)

/** Writes the data of a REVALIDATE packet. */
export const writeRevalidation = (writer: Writer, revalidation: Revalidation): void => {
  if (!("valid" in revalidation)) return writeSessionTimeout(writer, revalidation)
  writeLong(writer, revalidation.sessionId)
  writeBoolean(writer, revalidation.valid)
}

/** Reads a forwarded request as a view of all remaining bytes. The credentials are a separate field of the packet. */
export const readForwardedRequest = (reader: Reader, authinfo: readonly Credential[] | null): ForwardedRequest => ({
  sessionId: readLong(reader, "sessionId"),
  cxid: readInt(reader, "cxid"),
  opcode: readInt(reader, "type"),
  request: readRest(reader),
  authinfo,
})
/** Writes a forwarded request without its credentials, which are a separate field of the packet. */
export const writeForwardedRequest = (writer: Writer, { sessionId, cxid, opcode, request }: ForwardedRequest): void => {
  writeLong(writer, sessionId)
  writeInt(writer, cxid)
  writeInt(writer, opcode)
  writeBytes(writer, request)
}

const txnHeaderBytes = 32
const zxidInHeader = 12

/**
 * Reads a transaction from all remaining bytes. Its header must have the zxid of the packet. Otherwise a server would log one
 * transaction and acknowledge another.
 */
export const readTxn = (reader: Reader, zxid: Zxid): TxnBytes => {
  const { at } = reader
  if (left(reader) < txnHeaderBytes)
    fail(reader, at, "txn", `the header of a transaction has ${txnHeaderBytes} bytes, but ${left(reader)} are left`)
  else {
    reader.at = at + zxidInHeader
    const inHeader = readZxid(reader, "zxid")
    if (!equal(inHeader, zxid)) {
      fail(reader, at + zxidInHeader, "zxid", `the transaction has the zxid ${format(inHeader)}, but the packet has ${format(zxid)}`)
    } else reader.at = at
  }
  return { zxid, payload: readRest(reader).slice() }
}

/**
 * The data of FOLLOWERINFO and OBSERVERINFO, with which a learner introduces itself. (Apache: LearnerInfo, LearnerHandler.run.) The next
 * line shows each field after its offset in bytes.
 *
 *     0 serverid | 8 protocolVersion | 12 configVersion
 */
export type LearnerIdentity = {
  readonly serverId: ServerId
  readonly protocolVersion: number
  /** The version of the learner's ensemble configuration, which is a zxid; zero if it was never reconfigured. */
  readonly configVersion: Zxid
  /** The id of the learner's ensemble, and its offer to fill a quorum or its wish for transactions. They take the place of `configVersion`. */
  readonly ensembleId?: number
  readonly fills?: true
  readonly wantsTxns?: true
}

/** The epochs in `configVersion` whose counter is the id of the ensemble. Apache's leaders refuse only versions above their own. */
const extensionEpochs = { usual: -16, fills: -17, wantsTxns: -18 }

const infoBytes = 20

/** The longest accepted data, in bytes. It can contain unknown trailing fields, which Apache's servers accept too. */
export const learnerInfoBytesMax = 256

/** The protocol version of a learner that does not send one. (Apache: LearnerHandler.version.) */
const oldProtocolVersion = 1

/** Reads the identity of a learner. The last two fields can be missing, and unknown fields can follow. */
export const readLearnerIdentity = (reader: Reader): LearnerIdentity => {
  const begin = reader.at
  const sid = readLong(reader, "serverid")
  if (sid < 0n || sid > BigInt(Number.MAX_SAFE_INTEGER))
    fail(reader, begin, "serverid", `the server id is ${sid}; it must be between 0 and 2^53-1`)
  const version = left(reader) === 0 ? oldProtocolVersion : readInt(reader, "protocolVersion")
  const configVersion = left(reader) === 0 ? zero : readZxid(reader, "configVersion")
  if (left(reader) > learnerInfoBytesMax - infoBytes) {
    fail(reader, reader.at, "learnerInfo", `${left(reader)} bytes follow the last field; the maximum is ${learnerInfoBytesMax - infoBytes}`)
  }
  reader.at = reader.end
  const learner = { serverId: Number(sid), protocolVersion: version, configVersion }
  if (!Object.values(extensionEpochs).includes(configVersion.epoch)) return learner
  const fills = configVersion.epoch === extensionEpochs.fills
  const wantsTxns = configVersion.epoch === extensionEpochs.wantsTxns
  return { ...learner, configVersion: zero, ensembleId: configVersion.counter, ...(fills && { fills }), ...(wantsTxns && { wantsTxns }) }
}

/** Writes all fields of a learner's identity. */
export const writeLearnerIdentity = (writer: Writer, learner: LearnerIdentity): void => {
  writeLong(writer, BigInt(learner.serverId))
  writeInt(writer, learner.protocolVersion)
  const { ensembleId: counter, fills, wantsTxns } = learner
  const kind = fills === true ? "fills" : wantsTxns === true ? "wantsTxns" : "usual"
  writeZxid(writer, counter === undefined ? learner.configVersion : { epoch: extensionEpochs[kind], counter })
}
