/**
 * The disk steps after a recovery, before the server sends its first message. A killed process can leave data in the system's page
 * cache that is not on the disk yet. The server must flush this data before it votes, because a power loss could still erase it.
 * (Property: AdvertisedIsDurable.)
 */
import * as Zxid from "../../base/zxid.ts"
import { joined } from "../../wire/input.ts"
import {
  type FileNames,
  logName,
  logsIn,
  type SnapshotName,
  snapshotName,
  snapshotsIn,
  temporaryName,
  unfinishedReplacements,
  unusedName,
} from "./directory.ts"
import { create, datasync, datasyncAgain, type FileStep, inData, inLog, rename, syncDirectory, unlink, writeAt } from "./file-step.ts"
import { headerBytes } from "./log-entry.ts"
import { recordLog, recordName, recordsIn } from "./log-record.ts"
import { seal } from "./log-writer.ts"
import { createEpochFiles, type EpochFile, numberBytesMax, writeEpoch } from "./number-file.ts"
import type { Epochs, EpochsOnDisk } from "./recovery-rules.ts"
import type { ReadLog } from "./replay.ts"
import type { Replica } from "./replica.ts"
import { snapshotParts } from "./snapshot-frame.ts"

/** A snapshot that a recovery writes. `label` is its zxid. */
type NewSnapshot = { readonly label: Zxid.Zxid; readonly save: () => ReturnType<Replica<never>["save"]> }

/** The parts of a recovery's result that determine the steps. */
export type RecoveryResult = {
  readonly directories: FileNames
  /** The logs that were replayed. */
  readonly read: readonly ReadLog[]
  readonly snapshot: SnapshotName | undefined
  /** Snapshots that contain lost transactions. They stay under another name, because they can be the only files with these transactions. */
  readonly invalid: readonly SnapshotName[]
  /** The name of the received snapshot that replaces all other data; undefined if there is none. */
  readonly replacement: string | undefined
  readonly onDisk: EpochsOnDisk
  /** The epochs to write; undefined to leave the epoch files as they are. */
  readonly epochs: Epochs | undefined
  /** The first zxid of the log to record as the newest one; undefined to leave the record as it is. */
  readonly record: Zxid.Zxid | undefined
  /** A snapshot to write if recovery has used none, or if the state of a standalone server contains changes that its log lacks. */
  readonly written: NewSnapshot | undefined
  /**
   * A snapshot of the recovered state, if the names of the logs do not show the order of the transactions. It must be durable before the
   * logs are marked as recovered.
   */
  readonly checkpoint: NewSnapshot | undefined
  /** The temporary files and marker files that an interrupted write has left. */
  readonly leftOver: readonly string[]
}

/**
 * Removes the data that a received snapshot replaces. The caller removes the marker file afterwards, once these files are durably
 * gone.
 */
export const removeReplaced = ({ data, log }: FileNames, kept: string): readonly FileStep[] => {
  const snapshots = snapshotsIn(data.names).map(({ name }) => name)
  const replaced = [...snapshots.filter((name) => name !== kept), ...recordsIn(data.names).map(recordName)]
  const logs = logsIn(log.names)
  return [
    ...replaced.map((name) => unlink(inData(name))),
    ...logs.map(({ name }) => unlink(inLog(name))),
    ...(replaced.length > 0 ? [syncDirectory("data")] : []),
    ...(logs.length > 0 ? [syncDirectory("log")] : []),
  ]
}

/**
 * Flushes a log that will not be appended to, and updates its durable mark, which is the offset up to which the file was flushed. The
 * transactions after the mark may exist only in the page cache, because the previous process may have ended after a failed sync. So they
 * are written again.
 */
const sealed = ({ name, end, durable }: ReadLog): readonly FileStep[] => {
  const file = inLog(name)
  if (durable >= end) return [datasync(file)]
  return [datasyncAgain(file, Math.max(durable, headerBytes), end), ...seal(file, end)]
}

/**
 * Renames logs whose names do not match their first transactions. Otherwise, the server could later create a log with the same name, and
 * overwrite the existing one. If the right name is in use, the log gets the next free name.
 */
const renamed = (read: readonly ReadLog[], used: Set<string>): readonly FileStep[] =>
  read.flatMap(({ name, first }) => {
    if (first === undefined || name === logName(first)) return []
    let { counter } = first
    let to = logName(first)
    while (to !== name && used.has(to)) {
      counter += 1
      to = logName({ ...first, counter })
    }
    if (to === name) return []
    used.delete(name)
    used.add(to)
    // Make each rename durable before the next one, because another log may get the old name of this log. If a crash then undid only the
    // first rename, the other log would replace this one.
    return [rename(inLog(name), to), syncDirectory("log")]
  })

/**
 * Flushes the logs that were read, and removes logs without transactions. The name of such a log is the zxid of a transaction that was
 * never written, and the link in its header identifies the transaction before that. Both the name and the link would be wrong if the next
 * transaction has another zxid.
 */
const flushedLogs = (read: readonly ReadLog[], names: readonly string[]): readonly FileStep[] => {
  const isEmpty = ({ end }: ReadLog): boolean => end <= headerBytes
  const empty = read.filter(isEmpty).map(({ name }) => name)
  const used = new Set(names.filter((name) => !empty.includes(name)))
  return [...read.filter((log) => !isEmpty(log)).flatMap(sealed), ...empty.map((name) => unlink(inLog(name))), ...renamed(read, used)]
}

/** Renames an invalid snapshot. An earlier one with the same zxid can have other transactions, so it first gets a number. */
const disused = (snapshot: SnapshotName, names: readonly string[]): readonly FileStep[] => {
  const name = unusedName(snapshot)
  let number = 2
  while (names.includes(`${name}-${number}`)) number += 1
  const earlier = names.includes(name) ? [rename(inData(name), `${name}-${number}`), syncDirectory("data")] : []
  return [...earlier, rename(inData(snapshot.name), name)]
}

/** Returns the disk steps that complete a recovery. Snapshots are encoded while the steps are read, so the state must not change before. */
export const recoverySteps = (found: RecoveryResult): Iterable<FileStep> => ({ [Symbol.iterator]: () => stepsAfter(found) })

function* stepsAfter(found: RecoveryResult): Generator<FileStep, void, undefined> {
  const { directories, read, snapshot, checkpoint, invalid, replacement, onDisk, epochs, record, written, leftOver } = found
  if (snapshot !== undefined) yield datasync(inData(snapshot.name))
  if (checkpoint !== undefined) yield* snapshotSteps(checkpoint)
  yield* [
    ...(replacement === undefined ? flushedLogs(read, directories.log.names) : []),
    ...invalid.flatMap((one) => disused(one, directories.data.names)),
    syncDirectory("data"),
    ...(directories.log === directories.data ? [] : [syncDirectory("log")]),
    // Remove a marker file before the temporary file of its snapshot. Without the temporary file, the marker file would mean that the
    // snapshot is installed.
    ...(replacement === undefined ? removal(leftOver.filter(isMark)) : removeReplaced(directories, replacement)),
  ]
  // Write a snapshot if there is none, because a log without a snapshot cannot be distinguished from a log whose snapshot was lost.
  if (written !== undefined) yield* snapshotSteps(written)
  yield* [
    ...(record === undefined ? [] : recordLog(directories.data.names, record)),
    ...(epochs === undefined ? [] : epochSteps(onDisk, epochs)),
    ...removal(leftOver.filter((name) => !isRewritten(name, found) && (replacement !== undefined || !isMark(name)))),
  ]
}

const isMark = (name: string): boolean => unfinishedReplacements([name]).length > 0

/** Removes files from dataDir, durably. */
const removal = (names: readonly string[]): readonly FileStep[] =>
  names.length === 0 ? [] : [...names.map((name) => unlink(inData(name))), syncDirectory("data")]

/** Header, body and trailer of a small snapshot need only one write. */
const partsPerWrite = 3

function* snapshotSteps({ label, save }: NewSnapshot): Generator<FileStep, void, undefined> {
  const name = snapshotName(label)
  const file = inData(temporaryName(name))
  const { body, digest } = save()
  const parts: Uint8Array[] = []
  let [offset, length] = [0, 0]
  yield create(file)
  for (const part of snapshotParts(body, digest)) {
    if (parts.length === partsPerWrite) {
      yield writeAt(file, offset, joined(parts.splice(0), length))
      ;[offset, length] = [offset + length, 0]
    }
    parts.push(part)
    length += part.length
  }
  yield* [writeAt(file, offset, joined(parts, length)), datasync(file), rename(file, name), syncDirectory("data")]
}

/** Writes the epoch files whose number differs from `epochs`, acceptedEpoch first. */
const epochSteps = ({ accepted, current, temporary }: EpochsOnDisk, epochs: Epochs): readonly FileStep[] => {
  if (accepted === undefined && current === undefined) return createEpochFiles(epochs.current, epochs.accepted)
  const write = (file: EpochFile, onDisk: number | undefined, temporaryEpoch: number | undefined, epoch: number): readonly FileStep[] => {
    if (onDisk === epoch) return []
    if (onDisk !== undefined || temporaryEpoch !== epoch) return writeEpoch(file, epoch)
    // A crash interrupted `createEpochFiles` between its renames. Complete the renames, and do not write the file again: the temporary file
    // is the only copy of the epoch, and a crash during a new write could destroy this copy.
    const written = inData(temporaryName(file))
    return [datasyncAgain(written, 0, numberBytesMax), rename(written, file), syncDirectory("data")]
  }
  return [
    ...write("acceptedEpoch", accepted, temporary.accepted, epochs.accepted),
    ...write("currentEpoch", current, temporary.current, epochs.current),
  ]
}

/** True for an unfinished file that earlier steps have rewritten and renamed. */
const isRewritten = (name: string, { written, checkpoint, onDisk, epochs }: RecoveryResult): boolean =>
  [written, checkpoint].some((snapshot) => snapshot !== undefined && name === temporaryName(snapshotName(snapshot.label))) ||
  (epochs !== undefined && onDisk.current !== epochs.current && name === temporaryName("currentEpoch")) ||
  (epochs !== undefined && onDisk.accepted !== epochs.accepted && name === temporaryName("acceptedEpoch"))
