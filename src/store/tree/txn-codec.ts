/** The binary form of transactions, as in log entries, PROPOSAL and INFORM. (Apache: SerializeUtils, Util.marshallTxnEntry.) */
import { assert } from "../../base/assert.ts"
import * as Jute from "../../wire/jute.ts"
import * as Write from "../../wire/jute-writer.ts"
import { type Acl, readAcl, writeAcl } from "./acl.ts"
import { type Body, emptyBody, emptyLayout, type Layout, locate, locateSub } from "./txn-layout.ts"
import { type SubTxn, type Txn, type TxnRecord, txnType } from "./txn.ts"

const long = (high: number, low: number): bigint => (BigInt(high) << 32n) | BigInt(low >>> 0)

/**
 * Reads the value at position `from`, then restores the reader's position. After a failure the reader stays at its end, so that later
 * reads fail too.
 */
const at = <A>(reader: Jute.Reader, from: number, read: (reader: Jute.Reader) => A): A => {
  const { at: after } = reader
  reader.at = from
  const value = read(reader)
  reader.at = reader.failure === null ? after : reader.end
  return value
}

const lengthBytes = 4

const path = (reader: Jute.Reader, body: Body): string =>
  at(reader, body.pathFrom - lengthBytes, (field) => Jute.readPresentText(field, "path"))

const data = (reader: Jute.Reader, body: Body): Uint8Array | null =>
  body.dataFrom === -1 ? null : reader.bytes.slice(body.dataFrom, body.dataTo)

const acl = (reader: Jute.Reader, body: Body): readonly Acl[] | null => at(reader, body.aclFrom, readAcl)

const subTxn = (reader: Jute.Reader, body: Body): SubTxn | undefined => {
  switch (body.type) {
    case txnType.create:
    case txnType.create2: {
      const _tag = body.type === txnType.create ? "create" : "create2"
      const { ephemeral, parentCVersion } = body
      return { _tag, path: path(reader, body), data: data(reader, body), acl: acl(reader, body), ephemeral, parentCVersion }
    }
    case txnType.createContainer: {
      const { parentCVersion } = body
      return { _tag: "createContainer", path: path(reader, body), data: data(reader, body), acl: acl(reader, body), parentCVersion }
    }
    case txnType.createTTL: {
      const { parentCVersion } = body
      const ttl = long(body.ttlHigh, body.ttlLow)
      return { _tag: "createTTL", path: path(reader, body), data: data(reader, body), acl: acl(reader, body), parentCVersion, ttl }
    }
    case txnType.delete:
    case txnType.deleteContainer:
      return { _tag: body.type === txnType.delete ? "delete" : "deleteContainer", path: path(reader, body) }
    case txnType.setData:
      return { _tag: "setData", path: path(reader, body), data: data(reader, body), version: body.version }
    case txnType.check:
      return { _tag: "check", path: path(reader, body), version: body.version }
    case txnType.error:
      if (body.wasFrom === body.wasTo) return { _tag: "error", err: body.err }
      return { _tag: "error", err: body.err, was: reader.bytes.slice(body.wasFrom, body.wasTo) }
    default:
      return undefined
  }
}

const list = <A>(reader: Jute.Reader, body: Body, read: (reader: Jute.Reader) => A): readonly A[] => {
  const { listFrom, listCount } = body
  return at(reader, listFrom, (elements) => Array.from({ length: listCount }, () => read(elements)))
}

const partOf = (reader: Jute.Reader): SubTxn => {
  const body = emptyBody()
  locateSub(reader, body)
  // `locate` has already checked that each part of the multi has a valid type.
  return subTxn(reader, body) as SubTxn
}

const txnOf = (reader: Jute.Reader, { body }: Layout): Txn => {
  switch (body.type) {
    case txnType.reconfig:
      return { _tag: "reconfig", path: path(reader, body), data: data(reader, body), version: body.version }
    case txnType.setACL:
      return { _tag: "setACL", path: path(reader, body), acl: acl(reader, body), version: body.version }
    case txnType.createSession:
      return { _tag: "createSession", timeOut: body.timeOut }
    case txnType.closeSession: {
      const paths = body.listCount === -1 ? null : list(reader, body, (element) => Jute.readPresentText(element, "paths2Delete"))
      return { _tag: "closeSession", paths }
    }
    case txnType.multi:
      return { _tag: "multi", txns: list(reader, body, partOf) }
    default: {
      if (!body.v0) return subTxn(reader, body) as Txn
      return { _tag: "createV0", path: path(reader, body), data: data(reader, body), acl: acl(reader, body), ephemeral: body.ephemeral }
    }
  }
}

/** Decodes the transaction in `bytes.subarray(from, to)`. */
export const decodeTxn = (
  bytes: Uint8Array,
  from = 0,
  to = bytes.length,
  lengthMax = Jute.lengthMaxDefault,
): TxnRecord | Jute.Malformed => {
  const reader = Jute.readerOf(bytes, from, to, lengthMax)
  const layout = emptyLayout()
  if (!locate(reader, layout)) return reader.failure as Jute.Malformed
  const txn = txnOf(reader, layout)
  if (reader.failure !== null) return reader.failure
  const { clientHigh, clientLow, cxid, zxidHigh, zxidLow, timeHigh, timeLow } = layout
  const header = {
    clientId: long(clientHigh, clientLow),
    cxid,
    zxid: { epoch: zxidHigh, counter: zxidLow >>> 0 },
    time: long(timeHigh, timeLow),
  }
  const treeDigest = long(layout.digestHigh, layout.digestLow)
  const digest = layout.hasDigest ? { version: layout.digestVersion, treeDigest } : null
  return { header, txn, digest, rest: bytes.slice(layout.restFrom, to) }
}

const writeCreated = (writer: Write.Writer, txn: Extract<Txn, { readonly acl: unknown; readonly data: unknown }>): void => {
  Write.writeText(writer, txn.path)
  Write.writeBuffer(writer, txn.data)
  writeAcl(writer, txn.acl)
  if ("ephemeral" in txn) Write.writeBoolean(writer, txn.ephemeral)
  if ("parentCVersion" in txn) Write.writeInt(writer, txn.parentCVersion)
  if (txn._tag === "createTTL") Write.writeLong(writer, txn.ttl)
}

const writeSub = (writer: Write.Writer, txn: SubTxn): void => {
  Write.writeInt(writer, typeOf(txn))
  Write.writeSized(writer, () => writeBody(writer, txn))
}

const writeBody = (writer: Write.Writer, txn: Txn | SubTxn): void => {
  switch (txn._tag) {
    case "create":
    case "create2":
    case "createV0":
    case "createContainer":
    case "createTTL":
      return writeCreated(writer, txn)
    case "delete":
    case "deleteContainer":
      return Write.writeText(writer, txn.path)
    case "setData":
    case "reconfig":
      Write.writeText(writer, txn.path)
      Write.writeBuffer(writer, txn.data)
      return Write.writeInt(writer, txn.version)
    case "check":
      Write.writeText(writer, txn.path)
      return Write.writeInt(writer, txn.version)
    case "setACL":
      Write.writeText(writer, txn.path)
      writeAcl(writer, txn.acl)
      return Write.writeInt(writer, txn.version)
    case "createSession":
      return Write.writeInt(writer, txn.timeOut)
    case "closeSession":
      return txn.paths === null ? undefined : Write.writeVector(writer, txn.paths, Write.writeText)
    case "error":
      Write.writeInt(writer, txn.err)
      return "was" in txn ? Write.writeBytes(writer, txn.was) : undefined
    case "multi":
      return Write.writeVector(writer, txn.txns, writeSub)
  }
}

/** The type number of a transaction. */
export const typeOf = (txn: Txn | SubTxn): number => txnType[txn._tag === "createV0" ? "create" : txn._tag]

/** True for a closeSession without paths, which a reader recognizes by the number of the bytes that follow. */
const hasNoPaths = (txn: Txn): boolean => txn._tag === "closeSession" && txn.paths === null

/**
 * The maximum number of unknown bytes after a transaction without a digest. More bytes would be decoded as a digest, or as a field that the
 * transaction does not have.
 */
const restBytesMax = (txn: Txn): number => (txn._tag === "createV0" ? 3 : hasNoPaths(txn) ? 0 : 11)

/** Appends the encoding of a transaction. */
const writeTxn = (writer: Write.Writer, { header, txn, digest, rest }: TxnRecord): void => {
  assert(
    digest === null ? rest.length <= restBytesMax(txn) : txn._tag !== "createV0" && (!hasNoPaths(txn) || rest.length === 0),
    "the bytes after a transaction cannot be read as a part of it",
  )
  Write.writeLong(writer, header.clientId)
  Write.writeInt(writer, header.cxid)
  Write.writeZxid(writer, header.zxid)
  Write.writeLong(writer, header.time)
  Write.writeInt(writer, typeOf(txn))
  writeBody(writer, txn)
  if (digest !== null) {
    Write.writeInt(writer, digest.version)
    Write.writeLong(writer, digest.treeDigest)
  }
  Write.writeBytes(writer, rest)
}

/** A reused buffer for encoding. */
const scratch = Write.writerOf(1024)

/** Encodes a transaction. Paths must begin with a slash, as in every valid transaction. */
export const encodeTxn = (record: TxnRecord): Uint8Array => {
  Write.clear(scratch)
  writeTxn(scratch, record)
  return Write.written(scratch)
}
