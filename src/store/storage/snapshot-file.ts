/** Reads a snapshot file, compressed or not. (Apache: SnapStream, FileSnap.deserialize.) */
import * as Zxid from "../../base/zxid.ts"
import type { Reading } from "../../wire/input.ts"
import { type FileReading, type FileRequest, Incomplete, type SnapshotName, Unreadable } from "./directory.ts"
import { inData } from "./file-step.ts"
import { decompressSnappy } from "./snappy.ts"
import {
  type ReadBody,
  readSnapshotFrom,
  sealBytes,
  snapshotHeaderBytes,
  snapshotMagic,
  type SnapshotRead,
  SummedInput,
} from "./snapshot-frame.ts"

/**
 * Sizes of the sections that can be between the last two seals, in bytes: the digest, or the last zxid, which newer ZooKeeper versions
 * append. Both begin with a zxid.
 */
const sectionBytes = [20, 8] as const

/** The maximum size of the last two seals and the section between them, in bytes. */
const trailerBytes = sealBytes + Math.max(...sectionBytes) + sealBytes

/** True if a valid seal is at this position. Positions must not decrease from one call to the next. */
const isSealAt = <R>(input: SummedInput<R>, at: number): boolean => {
  const { view, offset } = input
  if (at < 0 || offset + at < snapshotHeaderBytes || at + sealBytes > view.byteLength) return false
  const hasShape = view.getUint32(at) === 0 && view.getUint32(at + 8) === 1 && view.getUint8(at + 12) === 0x2f
  return hasShape && view.getUint32(at + 4) === input.sumUpTo(at)
}

/**
 * A complete snapshot. `reach` is the last transaction whose changes the snapshot can contain; undefined if the trailer contains no zxid.
 */
type CompleteSnapshot = { readonly reach: Zxid.Zxid | undefined }

/**
 * Reads a decompressed snapshot to its end. The snapshot is complete if it begins with the magic number and ends with a seal for all bytes
 * before it. This is true for every version of the format, because each section ends with such a seal. Returns undefined for an incomplete
 * file. Finds the zxid of the last transaction at the end of the file, without parsing the nodes.
 */
export function* readSeals<R>(input: SummedInput<R>): Reading<CompleteSnapshot | undefined, R> {
  yield* input.load(0, snapshotHeaderBytes)
  if (input.bytes.length < snapshotHeaderBytes || input.view.getUint32(0) !== snapshotMagic) return undefined
  while (!input.isLast) yield* input.load(Math.max(0, input.bytes.length - trailerBytes), trailerBytes + 1)
  const { view, bytes } = input
  const end = bytes.length - sealBytes
  const section = sectionBytes.find((length) => isSealAt(input, end - length - sealBytes))
  if (!isSealAt(input, end)) return undefined
  const at = end - (section ?? 0)
  return { reach: section === undefined ? undefined : { epoch: view.getInt32(at), counter: view.getUint32(at + 4) } }
}

/** A snapshot that cannot be used. The offset refers to the decompressed content, and is undefined if this content cannot be read. */
export type Unusable = {
  readonly _tag: "Unusable"
  readonly offset: number | undefined
  readonly what: string
  /** True if compressed data ends too early. */
  readonly isCut?: boolean
}

/** The decompressed content of a snapshot file. */
const contentOf = ({ name, compression }: SnapshotName): SummedInput<FileRequest> => {
  const file = inData(name)
  if (compression === "snappy") return new SummedInput(decompressSnappy(file))
  return new SummedInput(function* (offset) {
    return yield { file, offset, isGzip: compression === "gz" }
  })
}

/** Reads the state in a snapshot file, or returns the reason why it cannot be used. */
export function* readSnapshotFile<S>(name: SnapshotName, body: ReadBody<S>): FileReading<SnapshotRead<S> | Unusable> {
  try {
    const read = yield* readSnapshotFrom(contentOf(name), name.zxid, body)
    return read._tag === "Snapshot" ? read : { _tag: "Unusable", offset: read.offset, what: read.what }
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error
    return { _tag: "Unusable", offset: undefined, what: error.message, isCut: error instanceof Incomplete }
  }
}

/**
 * The last transaction whose changes a snapshot can contain: the one in its name, or a later one if transactions were applied while it was
 * written. Returns `unknown` if the file does not name this transaction, as with ZooKeeper 3.4 and 3.5. Undefined if the snapshot cannot be
 * used.
 */
export function* reachOf(name: SnapshotName, unknown = name.zxid): FileReading<Zxid.Zxid | undefined> {
  try {
    const whole = yield* readSeals(contentOf(name))
    if (whole === undefined) return undefined
    const { reach = unknown } = whole
    return Zxid.compare(reach, name.zxid) < 0 ? name.zxid : reach
  } catch (error) {
    if (error instanceof Unreadable) return undefined
    throw error
  }
}

/** Checks the last seal of a snapshot, which covers all its bytes, without parsing the nodes. Returns the defect as a clause. */
export function* checksumDefect(name: SnapshotName): FileReading<string | undefined> {
  try {
    return (yield* readSeals(contentOf(name))) === undefined ? "the checksum does not match the bytes of the file" : undefined
  } catch (error) {
    if (error instanceof Unreadable) return error.message
    throw error
  }
}
