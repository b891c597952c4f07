/** Copies of a disk with missing or damaged files, and the damage that no server can detect. */
import type { Random } from "../../../src/base/random.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import {
  isTemporary,
  logName,
  logsIn,
  type SnapshotName,
  snapshotsIn,
  unfinishedReplacements,
} from "../../../src/store/storage/directory.ts"
import { entryHeadBytes, headerBytes, zxidOf } from "../../../src/store/storage/log-entry.ts"
import { recordsIn } from "../../../src/store/storage/log-record.ts"
import { epochFiles, numberBytes } from "../../../src/store/storage/number-file.ts"
import { isZero, lastUsed, sectorBytes } from "../../../src/store/storage/torn-tail.ts"
import { flipped, logs } from "./files.ts"
import { isKept } from "./harm.ts"
import { directoriesOf, filesIn, type Image, withFile } from "./images.ts"
import type { Property } from "./judging.ts"
import type { Moment, Write } from "./recording.ts"
import type { Situation } from "./server.ts"

/** A damaged disk, and the properties that the server may violate because it cannot detect this damage. */
export type DamagedFile = {
  readonly damage: "missing files" | "read error" | "bit rot" | "zeroed sector"
  readonly what: string
  readonly image: Image
  readonly unreadable?: string
  readonly unseeable: readonly Property[]
}

/** The properties that undetectable damage to the newest log or to an epoch file can violate. */
export const losses: readonly Property[] = ["KeepsWhatWasFlushed", "EpochsNeverRegress", "RemembersLoss"]

/** The transactions that were flushed last. Damage in them looks like a write that a crash has interrupted. */
type LastBatch = { readonly name: string; readonly from: number; readonly to: number }

const usedBytes = (bytes: Uint8Array): number => lastUsed(bytes) + 1

export type Moments = readonly Moment<Situation>[]

/** The writes of the last batch of transactions to a log, by the numbers of their moments. A batch needs several if the system writes only parts. */
const lastWritesTo = (moments: Moments, name: string | undefined): ReadonlyMap<number, Write> => {
  const writes = new Map<number, Write>()
  /** The number of durable transactions. It grows after a whole batch, but not any more while the database closes. */
  let flushed: number | undefined
  let isSynced = false
  for (const [number, { next, situation }] of moments.entries()) {
    isSynced ||= next?.text === `sync ${name}`
    const written = next?.write
    if (written === undefined || written.name !== name || written.offset < headerBytes || isZero(written.bytes, 0, written.bytes.length))
      continue
    const least = situation.expected.alternatives[0]?.least
    // A sync between two parts of a batch only occurs at the end of a sector.
    if (least !== flushed || (isSynced && written.offset % sectorBytes !== 0)) writes.clear()
    isSynced = false
    flushed = least
    writes.set(number, written)
  }
  return writes
}

/** Finds the last batch of the newest log, without the part that a truncation has removed. */
const lastBatchOf = (moments: Moments, image: Image): LastBatch | undefined => {
  const contentOf = (name: string): Uint8Array => filesIn(image).find((file) => file.name === name)?.bytes ?? new Uint8Array()
  const names = logsIn(directoriesOf(image).log.names).map(({ name }) => name)
  // The newest log may have no header yet.
  const name = names.findLast((one) => contentOf(one).length >= headerBytes)
  if (name === undefined) return undefined
  const to = usedBytes(contentOf(name))
  const [first] = lastWritesTo(moments, name).values()
  return { name, from: Math.min(first?.offset ?? headerBytes, to), to }
}

const hasZeroSector = (bytes: Uint8Array, from: number, to: number): boolean => {
  for (let at = from; at < to; at += sectorBytes - (at % sectorBytes))
    if (isZero(bytes, at, Math.min(to, at + sectorBytes - (at % sectorBytes)))) return true
  return false
}

/**
 * True if the damage is undetectable, because a crash before the last flush can have the same effect: the last batch of the newest log ends
 * early or contains zeros. A higher number in an epoch file is undetectable, too, because Apache ZooKeeper can have written it.
 */
const isUnseeable = (name: string, before: Uint8Array, after: Uint8Array, last: LastBatch | undefined): boolean => {
  if (last !== undefined && name === last.name) {
    const first = before.findIndex((byte, index) => byte !== after[index])
    return first >= last.from && (usedBytes(after) < last.to || hasZeroSector(after, last.from, last.to))
  }
  return name.endsWith("Epoch") && Number(String.fromCharCode(...after)) > Number(String.fromCharCode(...before))
}

export type Named = { readonly folder: string; readonly name: string }

/** The files that a server reads. Those of an unfinished operation are left out, because they exist only for a moment. */
export const usedFiles = (image: Image): readonly Named[] =>
  filesIn(image).filter(({ name }) => !isTemporary(name) && !isKept(name) && unfinishedReplacements([name]).length === 0)

/** True if only a snapshot has its last transaction, although an older one exists. Only the repair of missing logs leaves such files. */
const isAheadOfLogs = (image: Image, { name, zxid }: SnapshotName): boolean => {
  const { data } = directoriesOf(image)
  const entries = logs(new Map(filesIn(image).map((file) => [file.name, file.bytes]))).flatMap((log) => log.entries)
  const isInstalling = unfinishedReplacements(data.names).length > 0
  return !isInstalling && snapshotsIn(data.names).at(-1)?.name !== name && !entries.some(({ txn }) => Zxid.equal(zxidOf(txn), zxid))
}

/**
 * An image without some files. While both epoch files stay, two losses leave what an earlier version can have written: the loss of the newest
 * log together with its record, and that of a snapshot which is ahead of the logs.
 */
export const without = (whole: Image, removed: readonly Named[]): DamagedFile => {
  const names = removed.map(({ name }) => name)
  const image = removed.reduce((left, { folder, name }) => withFile(left, folder, name, undefined), whole)
  const lacksRecordedLog = recordsIn(names).some((first) => !directoriesOf(image).log.names.includes(logName(first)))
  const isUnseen = lacksRecordedLog || snapshotsIn(names).some((snapshot) => isAheadOfLogs(whole, snapshot))
  const hasEpochs = !epochFiles.some((name) => names.includes(name))
  return { damage: "missing files", what: names.join(", "), image, unseeable: isUnseen && hasEpochs ? losses : [] }
}

/** The number of files up to which all subsets are tried. Of more files, as many random subsets are tried. */
const subsetFilesMax = 8

export const subsetsOf = (files: readonly Named[], random: Random): readonly (readonly Named[])[] =>
  Array.from({ length: 2 ** Math.min(files.length, subsetFilesMax) }, (_, bits) =>
    files.filter((__, index) => (files.length > subsetFilesMax ? random.chance(0.5) : ((bits >> index) & 1) === 1)),
  )

/**
 * Yields copies of the image, each with one damaged file, for all files and all kinds of damage. `moments` are the recorded moments that
 * have led to the image. A copy has at most one flipped bit. `stride` is the distance from this bit to the flipped bit of the next copy, in
 * bytes. (Spec: LoseFile in module Recovery.)
 */
export function* damagedFiles(image: Image, moments: Moments, random: Random, stride: number): Generator<DamagedFile, void, undefined> {
  const last = lastBatchOf(moments, image)
  for (const { folder, name, bytes } of filesIn(image)) {
    if (isTemporary(name) || isKept(name)) continue
    const damaged = (damage: DamagedFile["damage"], what: string, after: Uint8Array): DamagedFile => ({
      damage,
      what,
      image: withFile(image, folder, name, after),
      unseeable: isUnseeable(name, bytes, after, last) ? losses : [],
    })
    yield without(image, [{ folder, name }])
    yield { damage: "read error", what: `${name} cannot be read`, image, unreadable: name, unseeable: [] }
    const epoch = name.endsWith("Epoch") ? Number(String.fromCharCode(...bytes)) : 0
    // Few random bits make a lower number.
    if (epoch > 0) yield damaged("bit rot", `${name} has changed to ${epoch - 1}`, numberBytes(epoch - 1))
    // Few random bits extend an entry into the final zeros, where it looks like an interrupted write.
    for (const { at } of logs(new Map([[name, bytes]])).flatMap(({ entries }) => entries))
      yield damaged("bit rot", `the length of the entry at ${at} of ${name} has changed`, flipped(bytes, at + entryHeadBytes - 2, 3))
    const used = usedBytes(bytes)
    for (let at = random.between(0, stride - 1); at < used; at += stride) {
      const bit = random.between(0, 7)
      const after = bytes.slice()
      after[at] = (after[at] ?? 0) ^ (1 << bit)
      yield damaged("bit rot", `bit ${bit} of byte ${at} of ${name} has changed`, after)
    }
    for (let at = 0; at < used; at += sectorBytes)
      yield damaged("zeroed sector", `the sector at ${at} of ${name} is zero`, bytes.slice().fill(0, at, at + sectorBytes))
  }
}

/** True if this change is a write of the last batch of the newest log, or follows it there, because its loss is then undetectable. */
export const isLastOfLog = (moments: Moments, image: Image, number: number): boolean => {
  const newest = logsIn(directoriesOf(image).log.names).at(-1)?.name
  const [first = 0] = lastWritesTo(moments, newest).keys()
  return moments[number]?.next?.write?.name === newest && number >= first
}
