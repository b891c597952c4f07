/**
 * The snapshot format around the sessions, ACLs and nodes: a header, seals, and the digest of the tree. (Apache: FileSnap.) A seal is the
 * Adler-32 of all bytes before it, and reveals a truncated or damaged snapshot.
 *
 *     "ZKSN", version 2, database id -1
 *     the body: sessions, ACLs, nodes
 *     seal
 *     zxid, version and value of the digest, and another seal; absent if digests are disabled
 *     sections of newer versions
 */
import type { Zxid } from "../../base/zxid.ts"
import { Input, joined, type Reading } from "../../wire/input.ts"
import { resumedAdler32 } from "./adler32.ts"

/** "ZKSN". */
export const snapshotMagic = 0x5a4b_534e

const snapshotVersion = 2

/** Size of the header: magic number, version and a 64-bit database id. */
export const snapshotHeaderBytes = 16

/** Size of a seal: an Adler-32 as a 64-bit number, and the text "/" with its length. */
export const sealBytes = 13

/** Size of a digest: zxid, version and value. */
const digestBytes = 20

/** Size of a zxid. */
const zxidBytes = 8

/** The first digest version whose value is a number. */
const firstNumericDigest = 2

/** The digest of the tree after a transaction. */
export type SnapshotDigest = {
  /** The last transaction that had been applied when the last node was written. The snapshot contains nothing newer. */
  readonly zxid: Zxid
  readonly version: number
  readonly value: bigint
}

/** The position and the reason of a defect in a snapshot. */
export type SnapshotDefect = { readonly _tag: "Defect"; readonly offset: number; readonly what: string }

/** An input that computes the Adler-32 of the bytes read from it. */
export class SummedInput<R> extends Input<R> {
  #sum = 1
  /** The position in memory of the first byte that is not included in the sum. */
  #summed = 0;

  override *load(at: number, count: number): Reading<void, R> {
    this.sumUpTo(at)
    this.#summed = 0
    yield* super.load(at, count)
  }

  /** The Adler-32 of all bytes before a position in memory. Positions must not decrease. */
  sumUpTo(at: number): number {
    this.#sum = resumedAdler32(this.#sum, this.bytes, this.#summed, at)
    this.#summed = at
    return this.#sum
  }
}

/**
 * Reads the body of a snapshot. `at` is the position of the body in `input.bytes`, and `label` is the zxid in the snapshot's name. The
 * result `end` is the position after the body, in the bytes that are loaded when the function returns. The offset of a defect refers to
 * the whole input.
 */
export type ReadBody<S> = <R>(
  input: Input<R>,
  at: number,
  label: Zxid,
) => Reading<{ readonly _tag: "Body"; readonly state: S; readonly end: number } | SnapshotDefect, R>

export type SnapshotRead<S> = {
  readonly _tag: "Snapshot"
  readonly state: S
  /** The Adler-32 of the header and the body. */
  readonly sum: number
  /** Undefined if the snapshot has no digest, or a digest of an old version, which is not a number. */
  readonly digest: SnapshotDigest | undefined
}

const defect = (offset: number, what: string): SnapshotDefect => ({ _tag: "Defect", offset, what })

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)

/** Checks the seal at a position in the input's memory. Returns its defect, or undefined if it is valid. */
const sealDefect = <R>(input: SummedInput<R>, at: number): SnapshotDefect | undefined => {
  const { view, offset } = input
  if (at + sealBytes > view.byteLength) return defect(offset + view.byteLength, "the file ends within a checksum")
  if (view.getUint32(at) !== 0 || view.getUint32(at + 4) !== input.sumUpTo(at))
    return defect(offset + at, "the checksum does not match the bytes before it")
  if (view.getUint32(at + 8) !== 1 || view.getUint8(at + 12) !== 0x2f)
    return defect(offset + at + 8, 'a checksum is not followed by the text "/"')
  return undefined
}

/** Reads a decompressed snapshot. Any input gives a snapshot or a defect. */
export function* readSnapshotFrom<S, R>(
  input: SummedInput<R>,
  label: Zxid,
  readBody: ReadBody<S>,
): Reading<SnapshotRead<S> | SnapshotDefect, R> {
  yield* input.load(0, snapshotHeaderBytes)
  if (input.bytes.length < snapshotHeaderBytes) return defect(input.bytes.length, "the file ends within its header")
  if (input.view.getUint32(0) !== snapshotMagic) return defect(0, 'the file does not begin with 0x5a4b534e, "ZKSN"')
  const body = yield* readBody(input, snapshotHeaderBytes, label)
  if (body._tag === "Defect") return body
  const trailerBytes = 2 * sealBytes + digestBytes
  yield* input.load(body.end, trailerBytes)
  const wrong = sealDefect(input, 0)
  if (wrong !== undefined) return wrong
  const none = { _tag: "Snapshot", state: body.state, sum: input.sumUpTo(0), digest: undefined } as const
  // Snapshots of old ZooKeeper versions end here. A file that was truncated here is complete as well, because the first seal covers all
  // nodes.
  if (input.bytes.length < trailerBytes) return none
  const { view } = input
  const version = view.getInt32(sealBytes + 8)
  if (version < firstNumericDigest) return none
  const wrongAgain = sealDefect(input, sealBytes + digestBytes)
  if (wrongAgain !== undefined) return wrongAgain
  const zxid = { epoch: view.getInt32(sealBytes), counter: view.getUint32(sealBytes + 4) }
  return { ...none, digest: { zxid, version, value: view.getBigInt64(sealBytes + 12) } }
}

/** The Adler-32 and the length of the snapshot written so far. */
export type SnapshotSum = { readonly sum: number; readonly length: number }

/** The first bytes of a snapshot file. */
export const snapshotHeader = (): Uint8Array => {
  const bytes = new Uint8Array(snapshotHeaderBytes)
  const view = viewOf(bytes)
  view.setUint32(0, snapshotMagic)
  view.setUint32(4, snapshotVersion)
  view.setBigInt64(8, -1n)
  return bytes
}

/** The sum after more bytes; `before` is undefined at the beginning of a snapshot. */
export const summed = (before: SnapshotSum | undefined, bytes: Uint8Array): SnapshotSum => ({
  sum: resumedAdler32(before?.sum ?? 1, bytes, 0, bytes.length),
  length: (before?.length ?? 0) + bytes.length,
})

const seal = (view: DataView, at: number, sum: number): void => {
  view.setUint32(at, 0)
  view.setUint32(at + 4, sum)
  view.setUint32(at + 8, 1)
  view.setUint8(at + 12, 0x2f)
}

/** The seals and the digest after the body of a snapshot. */
export const snapshotTrailer = (before: SnapshotSum, digest: SnapshotDigest | undefined): Uint8Array => {
  const bytes = new Uint8Array(sealBytes + (digest === undefined ? 0 : digestBytes + sealBytes))
  const view = viewOf(bytes)
  seal(view, 0, before.sum)
  if (digest === undefined) return bytes
  view.setInt32(sealBytes, digest.zxid.epoch)
  view.setUint32(sealBytes + 4, digest.zxid.counter)
  view.setInt32(sealBytes + 8, digest.version)
  view.setBigInt64(sealBytes + 12, digest.value)
  const at = sealBytes + digestBytes
  seal(view, at, resumedAdler32(before.sum, bytes, 0, at))
  return bytes
}

/**
 * The section that ZooKeeper 3.9 appends to a snapshot: its last transaction, and a seal over the whole file. `before` is the sum of the file up to
 * the section.
 */
export const lastZxidSection = (before: SnapshotSum, { epoch, counter }: Zxid): Uint8Array => {
  const bytes = new Uint8Array(zxidBytes + sealBytes)
  const view = viewOf(bytes)
  view.setInt32(0, epoch)
  view.setUint32(4, counter)
  seal(view, zxidBytes, resumedAdler32(before.sum, bytes, 0, zxidBytes))
  return bytes
}

/** The file of a consistent snapshot in parts. ZooKeeper 3.9 can restore it with its AdminServer. */
export function* backupParts(body: Iterable<Uint8Array>, digest: SnapshotDigest): Generator<Uint8Array, void, undefined> {
  let written: SnapshotSum | undefined
  for (const part of snapshotParts(body, digest)) {
    written = summed(written, part)
    yield part
  }
  if (written !== undefined) yield lastZxidSection(written, digest.zxid)
}

/** A snapshot file in parts: the header, the parts of the body, and the trailer. */
export function* snapshotParts(body: Iterable<Uint8Array>, digest: SnapshotDigest | undefined): Generator<Uint8Array, void, undefined> {
  const header = snapshotHeader()
  let written = summed(undefined, header)
  yield header
  for (const part of body) {
    written = summed(written, part)
    yield part
  }
  yield snapshotTrailer(written, digest)
}

/** A complete snapshot file, from the parts of its body. */
export const snapshotBytes = (body: Iterable<Uint8Array>, digest: SnapshotDigest | undefined): Uint8Array => {
  const parts = [...snapshotParts(body, digest)]
  return joined(
    parts,
    parts.reduce((sum, { length }) => sum + length, 0),
  )
}
