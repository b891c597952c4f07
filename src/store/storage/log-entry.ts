/**
 * The format of a transaction log: a header, then entries, then zeros. (Apache: FileTxnLog, FileHeader.)
 *
 * An entry consists of the transaction's Adler-32 as a 64-bit number, its length, its bytes, and "B".
 */
import { assert } from "../../base/assert.ts"
import { intAt, setInt } from "../../base/int-bytes.ts"
import { firstCounter, type Zxid } from "../../base/zxid.ts"
import { adler32 } from "./adler32.ts"

/** "ZKLG". */
export const logMagic = 0x5a4b_4c47

const logVersion = 2

/** Size of the header: magic number, version and a 64-bit database id. */
export const headerBytes = 16

/** Size of the checksum and length before a transaction. */
export const entryHeadBytes = 12

/** Size of an entry without its transaction. */
export const entryFrameBytes = entryHeadBytes + 1

/** "B", the last byte of an entry. */
export const endMark = 0x42

/** Size of a transaction header (client, cxid, zxid, time, type). No transaction is shorter. */
export const txnHeaderBytes = 32

/** Offset of the zxid in a transaction. */
const zxidAt = 12

/** Offset of the type in a transaction. A failed request has the type -1, and changes nothing. */
const typeAt = 28

/** True if the transaction at `from` is a failed request. */
export const isFailedRequest = (bytes: Uint8Array, from: number): boolean =>
  bytes.subarray(from + typeAt, from + txnHeaderBytes).every((byte) => byte === 0xff)

/**
 * Offsets in the header's database id, eight bytes that ZooKeeper always writes as 0 and never reads. zoocheck stores two values there:
 *
 * - The link (three bytes) identifies the last transaction before this log. It reveals a missing log even at the beginning of an epoch,
 *   where the counters of the transactions cannot reveal it.
 * - The durable mark (five bytes) is the offset up to which the file was flushed. Invalid bytes before this offset are damage. Invalid
 *   bytes after it can be an incomplete write, which was never acknowledged. Without the mark, a log whose last block was zeroed or cut
 *   off would look like a valid shorter log, and the server would vote without transactions that it has acknowledged. Each flush
 *   therefore writes two blocks, which adds 5 to 9 % to the latency of a single write.
 */
const linkAt = 8
export const durableMarkAt = 11

/** The link to a transaction: a 24-bit hash of its zxid. 0 (unknown) for a zxid with counter 0, which no transaction has. */
export const linkOf = ({ epoch, counter }: Zxid): number => {
  if (counter === 0) return 0
  const mixed = Math.imul(Math.imul(epoch ^ 0x9e37_79b9, 0x85eb_ca6b) ^ counter, 0xc2b2_ae35)
  return (mixed ^ (mixed >>> 15)) & 0xff_ffff || 1
}

/**
 * True if the link of a log that begins with `begin` must be that of `before`. The first log after a snapshot with counter 0 has no link, so a
 * link proves that a log is missing between them. Within the epoch of such a snapshot, the counter of `begin` shows that better.
 */
export const needsLink = (before: Zxid, begin: Zxid): boolean => before.counter !== 0 || before.epoch === 0 || begin.epoch > before.epoch

/** The header of a log with this link. The link 0 means that the header has none, as in the logs of ZooKeeper. */
export const logHeader = (link = 0): Uint8Array => {
  const bytes = new Uint8Array(headerBytes)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, logMagic)
  view.setUint32(4, logVersion)
  view.setUint8(linkAt, link >>> 16)
  view.setUint16(linkAt + 1, link & 0xffff)
  return bytes
}

/** The header bytes that record the offset up to which a log was flushed. */
export const durableMark = (durable: number): Uint8Array => {
  const bytes = new Uint8Array(headerBytes - durableMarkAt)
  const view = new DataView(bytes.buffer)
  view.setUint8(0, Math.floor(durable / 2 ** 32))
  view.setUint32(1, durable >>> 0)
  return bytes
}

export type LogMark = {
  /** The link to the last transaction before this log; 0 if the header has no link. */
  readonly link: number
  /** The offset up to which the file was flushed; 0 if the header has no durable mark. */
  readonly durable: number
  /** True if the header shows that zoocheck has written the log, or has recovered its transactions. */
  readonly isOwn: boolean
}

/** The mark of a file without a complete header. */
export const noMark: LogMark = { link: 0, durable: 0, isOwn: false }

/** Reads the link and the durable mark from a header. */
export const readMark = (view: DataView): LogMark => {
  const link = view.getUint8(linkAt) * 2 ** 16 + view.getUint16(linkAt + 1)
  const durable = view.getUint8(durableMarkAt) * 2 ** 32 + view.getUint32(durableMarkAt + 1)
  return {
    link,
    durable,
    isOwn: link !== 0 || durable !== 0,
  }
}

/** Writes a transaction's entry at an offset. Returns the offset of the next entry. */
export const writeEntry = (into: Uint8Array, at: number, txn: Uint8Array): number => {
  const from = at + entryHeadBytes
  into.set(txn, from)
  setInt(into, at, 0)
  setInt(into, at + 4, adler32(txn, 0, txn.length))
  setInt(into, at + 8, txn.length)
  into[from + txn.length] = endMark
  return from + txn.length + 1
}

/** The checksum of the entry whose transaction begins at `from`. */
export const checksumBefore = (bytes: Uint8Array, from: number): number => {
  return intAt(bytes, from - entryHeadBytes + 4)
}

/** Reads the zxid from the bytes of a transaction. */
export const zxidOf = (txn: Uint8Array): Zxid => {
  assert(txn.length >= txnHeaderBytes, "a transaction begins with its header")
  return { epoch: intAt(txn, zxidAt), counter: intAt(txn, zxidAt + 4) >>> 0 }
}

/** The high and low half of the zxid of a transaction that begins at `txn`. */
export const zxidHighAt = (view: DataView, txn: number): number => view.getInt32(txn + zxidAt)
export const zxidLowAt = (view: DataView, txn: number): number => view.getUint32(txn + zxidAt + 4)

/**
 * True if `after` can directly follow `before` in a log. Epochs can be skipped, because an epoch without transactions is
 * not in the log. `before` can also be the zxid of a snapshot, whose counter is 0 if its epoch had no transaction yet. Each epoch begins
 * with the counter `first`. (Property: NoGaps.)
 */
export const adjacent = (before: Zxid, after: Zxid, first = firstCounter): boolean =>
  after.epoch === before.epoch ? after.counter === before.counter + 1 : after.epoch > before.epoch && after.counter === first

/** True if `after` has the next counter of the same epoch. Then no transaction can be missing between them. */
export const isNextInEpoch = (before: Zxid, after: Zxid): boolean => after.epoch === before.epoch && after.counter === before.counter + 1
