/**
 * Appends to the transaction log. (Apache: FileTxnLog.append, commit and rollLog.) Appended transactions wait in memory. A flush
 * writes all of them with one write and one fdatasync.
 */
import { assert } from "../../base/assert.ts"
import { type Sizes, usualSizes } from "../../base/sizes.ts"
import * as Zxid from "../../base/zxid.ts"
import { logName } from "./directory.ts"
import { create, datasync, type FileName, type FileStep, inLog, syncDirectory, writeAt } from "./file-step.ts"
import { adjacent, durableMark, durableMarkAt, entryFrameBytes, headerBytes, linkOf, logHeader, writeEntry, zxidOf } from "./log-entry.ts"

/** A file grows when it has at most this number of unused bytes. */
const unusedBytesMin = 4096

/** ZooKeeper's default of zookeeper.preAllocSize, converted from KiB to bytes. */
export const defaultPreallocBytes = 65536 * 1024

/**
 * Preallocation: a log grows in large steps, so that most appends do not change the file's size. (Apache: FilePadding.)
 *
 * Returns the file size that is needed before an entry is written at `position`; `size` is the current file size. `preallocBytes` is the
 * size of a step; 0 or less disables preallocation. A file without entries has the size of its header, so it first grows to the size of the
 * header plus one step. If `position` is beyond the end of the file, the new size is a multiple of the step.
 */
export const paddedSize = (position: number, size: number, preallocBytes: number): number => {
  if (preallocBytes <= 0 || position + unusedBytesMin < size) return size
  if (position <= size) return size + preallocBytes
  const grown = position + preallocBytes
  return grown - (grown % preallocBytes)
}

/** The end of a write of the entries from `from` up to `to`, with the zeros after them. `size` is the preallocated size of the file. */
const filledEnd = (from: number, to: number, size: number, { filledRangeBytes, fillingFlushBytes }: Sizes["storage"]): number => {
  const rangeEnd = Math.ceil(to / filledRangeBytes) * filledRangeBytes
  return to - from <= fillingFlushBytes && from <= rangeEnd - filledRangeBytes ? Math.max(to, Math.min(size, rangeEnd)) : to
}

export type LogSettings = {
  /** Size of a preallocation step, in bytes (zookeeper.preAllocSize, which is in KiB). */
  readonly preallocBytes: number
  /**
   * True to write two values into the header: a hash of the previous transaction's zxid (the link), and the offset up to which the file was
   * flushed (the durable mark). See log-entry.ts. If false, the file has exactly the bytes that ZooKeeper would write.
   */
  readonly marks: boolean
}

export const defaultLogSettings: LogSettings = { preallocBytes: defaultPreallocBytes, marks: true }

/** The log file that is being appended to. */
type OpenLog = {
  readonly name: string
  /** The offset of the next entry; everything before it is durable. */
  readonly end: number
  /** The size up to which the file was preallocated. The last entries can extend beyond it. */
  readonly size: number
}

/** The state of the writer. */
export type LogWriter = {
  readonly settings: LogSettings
  readonly sizes: Sizes
  /** The file of the last flush. Undefined after a start, a roll or a truncation: the next flush then creates a new file. */
  readonly open: OpenLog | undefined
  /** The zxid of the last durable transaction, or of the snapshot if no transaction follows it. */
  readonly flushed: Zxid.Zxid
  /** The zxid of the last appended transaction. */
  readonly last: Zxid.Zxid
  /** Appended transactions that are not flushed yet, in order. */
  readonly waiting: readonly Uint8Array[]
}

/** Creates a writer. `last` is the zxid of the last transaction in the log, or of the snapshot if no transaction follows it. */
export const logWriter = (last: Zxid.Zxid, settings: LogSettings = defaultLogSettings, sizes = usualSizes): LogWriter => ({
  settings,
  sizes,
  open: undefined,
  flushed: last,
  last,
  waiting: [],
})

/**
 * Appends a transaction: the bytes of its header, record and digest. It is durable after the next flush.
 *
 * @throws InvariantViolation if a transaction is missing before it, because a server cannot start on a log with a gap
 */
export const append = (writer: LogWriter, txn: Uint8Array): LogWriter => appendAll(writer, [txn])

/** Appends several transactions. */
export const appendAll = (writer: LogWriter, txns: readonly Uint8Array[]): LogWriter => {
  const { firstCounter } = writer.sizes.protocol
  let { last } = writer
  for (const txn of txns) {
    const zxid = zxidOf(txn)
    // The message is created only if the assertion fails, because formatting takes longer than the check.
    if (!adjacent(last, zxid, firstCounter))
      assert(false, `a log has no gap, but ${Zxid.format(zxid)} does not follow ${Zxid.format(last)}`)
    last = zxid
  }
  return { ...writer, last, waiting: [...writer.waiting, ...txns] }
}

/** The next state of the writer, valid once all steps are done. */
export type LogPlan = { readonly writer: LogWriter; readonly steps: readonly FileStep[] }

/**
 * Creates a log file. Its header is durable before the first entry is written, so that a file with entries always has a header, also
 * after a crash.
 */
const begin = (name: string, link: number): readonly FileStep[] => {
  const file = inLog(name)
  return [create(file), writeAt(file, 0, logHeader(link)), datasync(file), syncDirectory("log")]
}

/**
 * Makes all appended transactions durable with one fdatasync. A new file needs another fdatasync before that, for its header. Returns no
 * steps if no transactions are waiting. (Spec: Write and SyncFile in module Recovery.)
 */
export const flush = (writer: LogWriter): LogPlan => {
  const { settings, waiting, last } = writer
  const [first] = waiting
  if (first === undefined) return { writer, steps: [] }
  const open = writer.open ?? { name: logName(zxidOf(first)), end: headerBytes, size: headerBytes }
  const file = inLog(open.name)
  let { end, size } = open
  for (const txn of waiting) {
    size = paddedSize(end, size, settings.preallocBytes)
    end += txn.length + entryFrameBytes
  }
  const bytes = new Uint8Array(filledEnd(open.end, end, size, writer.sizes.storage) - open.end)
  let at = 0
  for (const txn of waiting) at = writeEntry(bytes, at, txn)
  // The durable mark covers only earlier flushes. So it does not matter if the mark or the new entries become durable first.
  const marks = settings.marks && writer.open !== undefined
  return {
    writer: { ...writer, open: { name: open.name, end, size }, flushed: last, waiting: [] },
    steps: [
      ...(writer.open === undefined ? begin(open.name, settings.marks ? linkOf(writer.flushed) : 0) : []),
      ...(size > Math.max(open.size, end) ? [writeAt(file, size - 1, new Uint8Array(1))] : []),
      writeAt(file, open.end, bytes),
      ...(marks ? [writeAt(file, durableMarkAt, durableMark(open.end))] : []),
      datasync(file),
    ],
  }
}

/** The steps that mark all entries of a file as durable. The entries must be flushed already. */
export const seal = (file: FileName, end: number): readonly FileStep[] => [writeAt(file, durableMarkAt, durableMark(end)), datasync(file)]

/** Flushes and ends the current file. The next flush creates a new file. */
export const roll = (writer: LogWriter): LogPlan => {
  const { writer: flushed, steps } = flush(writer)
  const { open } = flushed
  const sealing = open === undefined || !writer.settings.marks ? [] : seal(inLog(open.name), open.end)
  return { writer: { ...flushed, open: undefined }, steps: [...steps, ...sealing] }
}
