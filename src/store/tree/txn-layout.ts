/**
 * Locates the fields of a transaction in its bytes. Transactions are applied directly from these bytes, and one layout is reused for all of
 * them, so that applying a transaction allocates no memory. (Apache: SerializeUtils.deserializeTxn.)
 */
import { intAt } from "../../base/int-bytes.ts"
import * as Jute from "../../wire/jute.ts"
import { skipAcl } from "./acl.ts"
import { txnType } from "./txn.ts"

/** The body of a transaction. Only the fields of its type are valid. Offsets refer to the reader's bytes. */
export type Body = {
  type: number
  pathFrom: number
  pathTo: number
  /** -1 if the data is null. */
  dataFrom: number
  dataTo: number
  /** The range of the access control list, including its length field. */
  aclFrom: number
  aclTo: number
  ephemeral: boolean
  /** True for a create without parentCVersion, which is then -1. */
  v0: boolean
  parentCVersion: number
  version: number
  ttlHigh: number
  ttlLow: number
  timeOut: number
  err: number
  /** For an error in a multi: the range of the bytes after `err`, which are left from the original part (`locateSub`). */
  wasFrom: number
  wasTo: number
  /**
   * The beginning and length of a vector of paths, or of the parts of a multi. The length is -1 for a closeSession that does not list its
   * paths.
   */
  listFrom: number
  listCount: number
}

/** The fields of a whole transaction, or their offsets. 64-bit numbers are split into two signed 32-bit halves. */
export type Layout = {
  clientHigh: number
  clientLow: number
  cxid: number
  zxidHigh: number
  zxidLow: number
  timeHigh: number
  timeLow: number
  readonly body: Body
  /** True for a multi that contains an error. */
  failed: boolean
  /** This field and the next two are valid only if `hasDigest` is true. */
  digestVersion: number
  digestHigh: number
  digestLow: number
  hasDigest: boolean
  /** The beginning of trailing bytes, which ZooKeeper ignores. They can contain the session key. */
  restFrom: number
}

/** A body that `locateSub` or `locate` can fill. */
export const emptyBody = (): Body => ({
  type: 0,
  pathFrom: 0,
  pathTo: 0,
  dataFrom: -1,
  dataTo: -1,
  aclFrom: 0,
  aclTo: 0,
  ephemeral: false,
  v0: false,
  parentCVersion: 0,
  version: 0,
  ttlHigh: 0,
  ttlLow: 0,
  timeOut: 0,
  err: 0,
  wasFrom: 0,
  wasTo: 0,
  listFrom: 0,
  listCount: -1,
})

/** A layout that `locate` can fill. */
export const emptyLayout = (): Layout => ({
  clientHigh: 0,
  clientLow: 0,
  cxid: 0,
  zxidHigh: 0,
  zxidLow: 0,
  timeHigh: 0,
  timeLow: 0,
  body: emptyBody(),
  failed: false,
  digestVersion: 0,
  digestHigh: 0,
  digestLow: 0,
  hasDigest: false,
  restFrom: 0,
})

const slash = 0x2f
const headerBytes = 32
const digestBytes = 12

/** Locates a path, which must begin with a slash: otherwise it has no parent. */
const locatePath = (reader: Jute.Reader, body: Body): void => {
  const begin = reader.at
  const length = Jute.skipBuffer(reader, "path")
  body.pathFrom = reader.at - Math.max(length, 0)
  body.pathTo = reader.at
  if (reader.failure !== null) return
  if (length < 1 || reader.bytes[body.pathFrom] !== slash) {
    Jute.fail(reader, begin, "path", length === -1 ? "the path is null" : "the path does not begin with /")
  }
}

/** Locates the path of a deleted node, which cannot be the root. */
const locateDeletedPath = (reader: Jute.Reader, body: Body): void => {
  const begin = reader.at
  locatePath(reader, body)
  if (reader.failure === null && body.pathTo - body.pathFrom === 1) Jute.fail(reader, begin, "path", "the root cannot be deleted")
}

const locateData = (reader: Jute.Reader, body: Body): void => {
  const length = Jute.skipBuffer(reader, "data")
  body.dataTo = reader.at
  body.dataFrom = length === -1 ? -1 : reader.at - length
}

const locateAcl = (reader: Jute.Reader, body: Body): void => {
  body.aclFrom = reader.at
  skipAcl(reader)
  body.aclTo = reader.at
}

const locateCreated = (reader: Jute.Reader, body: Body): void => {
  locatePath(reader, body)
  locateData(reader, body)
  locateAcl(reader, body)
  body.ephemeral = false
  body.v0 = false
}

/**
 * Locates a create. Transactions from before ZooKeeper 3.4 have neither parentCVersion nor a digest, so they end after `ephemeral`.
 */
const locateCreate = (reader: Jute.Reader, body: Body, mayBeV0: boolean): void => {
  locateCreated(reader, body)
  body.ephemeral = Jute.readBoolean(reader, "ephemeral")
  body.v0 = mayBeV0 && reader.failure === null && Jute.left(reader) < 4
  body.parentCVersion = body.v0 ? -1 : Jute.readInt(reader, "parentCVersion")
}

/** Locates a time to live, which must fit into the ephemeralOwner. */
const locateTtl = (reader: Jute.Reader, body: Body): void => {
  const begin = reader.at
  body.ttlHigh = Jute.readHalves(reader, "ttl")
  body.ttlLow = reader.low
  const isPositive = body.ttlHigh > 0 || body.ttlLow !== 0
  if (reader.failure === null && (body.ttlHigh >>> 8 !== 0 || !isPositive)) {
    Jute.fail(reader, begin, "ttl", "a time to live must be between 1 and 2^40-1 ms")
  }
}

const locateSetData = (reader: Jute.Reader, body: Body): void => {
  locatePath(reader, body)
  locateData(reader, body)
  body.version = Jute.readInt(reader, "version")
}

/**
 * Locates the body of a transaction whose type is valid both alone and in a multi. Returns false for other types, also for `check`, which
 * is valid only in a multi.
 */
const locateSubBody = (reader: Jute.Reader, body: Body, mayBeV0: boolean): boolean => {
  switch (body.type) {
    case txnType.create:
    case txnType.create2:
      locateCreate(reader, body, mayBeV0 && body.type === txnType.create)
      return true
    case txnType.createContainer:
      locateCreated(reader, body)
      body.parentCVersion = Jute.readInt(reader, "parentCVersion")
      return true
    case txnType.createTTL:
      locateCreated(reader, body)
      body.parentCVersion = Jute.readInt(reader, "parentCVersion")
      locateTtl(reader, body)
      return true
    case txnType.delete:
    case txnType.deleteContainer:
      locateDeletedPath(reader, body)
      return true
    case txnType.setData:
      locateSetData(reader, body)
      return true
    case txnType.error:
      body.err = Jute.readInt(reader, "err")
      return true
    default:
      return false
  }
}

/**
 * Locates the next part of a multi: its type, and a buffer with its body. The buffer must contain nothing else.
 *
 * An error can contain the bytes of the original part. When Apache's servers apply a failed multi, they turn its valid parts into
 * errors by changing only the type (DataTree.processTxn). Learners receive such parts by DIFF, and their logs can contain them.
 */
export const locateSub = (reader: Jute.Reader, body: Body): void => {
  const begin = reader.at
  body.type = Jute.readInt(reader, "type")
  const length = Jute.skipBuffer(reader, "data")
  const { at, end } = reader
  if (reader.failure !== null) return
  reader.at = at - Math.max(length, 0)
  reader.end = at
  if (body.type === txnType.check) {
    locatePath(reader, body)
    body.version = Jute.readInt(reader, "version")
  } else if (!locateSubBody(reader, body, false)) {
    Jute.fail(reader, begin, "type", `a multi cannot contain a transaction of type ${body.type}`)
  }
  if (body.type === txnType.error) {
    body.wasFrom = reader.at
    body.wasTo = at
  } else if (reader.failure === null && reader.at < at) {
    Jute.fail(reader, reader.at, "data", `${at - reader.at} bytes follow the last field`)
  }
  reader.end = end
  reader.at = reader.failure === null ? at : end
}

/** Reused to check whether the parts of a multi are valid. */
const checked = emptyBody()

const locateMulti = (reader: Jute.Reader, layout: Layout): void => {
  const { body } = layout
  body.listCount = Math.max(Jute.readCount(reader, "txns", 8), 0)
  body.listFrom = reader.at
  for (let index = 0; index < body.listCount && reader.failure === null; index += 1) {
    locateSub(reader, checked)
    if (checked.type === txnType.error) layout.failed = true
  }
}

/**
 * Locates the paths of a closeSession. Without paths, the transaction ends after its header, or only a digest follows. A digest is not
 * mistaken for paths: its version, 2, would be read as the number of paths, and the remaining eight bytes are too few for two paths.
 */
const locatePaths = (reader: Jute.Reader, body: Body): void => {
  const { at, end } = reader
  const mayBeAbsent = end === at || end - at === digestBytes
  body.listCount = Jute.readCount(reader, "paths2Delete", 4)
  body.listFrom = reader.at
  if (body.listCount === -1 && reader.failure === null) Jute.fail(reader, at, "paths2Delete", "the vector is null")
  for (let index = 0; index < body.listCount && reader.failure === null; index += 1) locateDeletedPath(reader, body)
  if (reader.failure === null || !mayBeAbsent) return
  Jute.rewind(reader, at, end)
  body.listCount = -1
}

const locateBody = (reader: Jute.Reader, layout: Layout, typeAt: number): void => {
  const { body } = layout
  if (locateSubBody(reader, body, true)) return
  switch (body.type) {
    case txnType.reconfig:
      return locateSetData(reader, body)
    case txnType.setACL:
      locatePath(reader, body)
      locateAcl(reader, body)
      body.version = Jute.readInt(reader, "version")
      return
    case txnType.createSession:
      body.timeOut = Jute.readInt(reader, "timeOut")
      return
    case txnType.closeSession:
      return locatePaths(reader, body)
    case txnType.multi:
      return locateMulti(reader, layout)
    default:
      return Jute.fail(reader, typeAt, "type", `unknown transaction type ${body.type}`)
  }
}

/**
 * Fills the layout with the transaction between the reader's position and its end. Returns false if the bytes are not a transaction; then
 * `reader.failure` contains the reason, and the layout is invalid.
 */
export const locate = (reader: Jute.Reader, layout: Layout): boolean => {
  const { bytes, at } = reader
  if (Jute.left(reader) < headerBytes) {
    Jute.fail(reader, at, "hdr", `${headerBytes} bytes are needed, but ${Jute.left(reader)} are left`)
    return false
  }
  layout.clientHigh = intAt(bytes, at)
  layout.clientLow = intAt(bytes, at + 4)
  layout.cxid = intAt(bytes, at + 8)
  layout.zxidHigh = intAt(bytes, at + 12)
  layout.zxidLow = intAt(bytes, at + 16)
  layout.timeHigh = intAt(bytes, at + 20)
  layout.timeLow = intAt(bytes, at + 24)
  layout.body.type = intAt(bytes, at + 28)
  layout.failed = false
  reader.at = at + headerBytes
  locateBody(reader, layout, at + 28)
  if (reader.failure !== null) return false
  layout.hasDigest = Jute.left(reader) >= digestBytes
  if (layout.hasDigest) {
    const { at: digestAt } = reader
    layout.digestVersion = intAt(bytes, digestAt)
    layout.digestHigh = intAt(bytes, digestAt + 4)
    layout.digestLow = intAt(bytes, digestAt + 8)
    reader.at = digestAt + digestBytes
  }
  layout.restFrom = reader.at
  return true
}

/** The encoded transaction without its digest, and without the bytes after it, which would pass for a digest. */
export const withoutDigest = (bytes: Uint8Array): Uint8Array => {
  const layout = emptyLayout()
  return locate(Jute.readerOf(bytes), layout) && layout.hasDigest ? bytes.subarray(0, layout.restFrom - digestBytes) : bytes
}
