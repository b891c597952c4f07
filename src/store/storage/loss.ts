/**
 * The disk steps of a member that may have lost data or promises. No file marks this state, because that file could be lost, too. Instead,
 * the server has no valid epoch files until it is repaired, so each start finds the loss again.
 */
import type * as Zxid from "../../base/zxid.ts"
import {
  type FileNames,
  isTemporary,
  logsIn,
  type SnapshotName,
  snapshotName,
  snapshotsIn,
  temporaryName,
  unfinishedReplacements,
} from "./directory.ts"
import { epochRecordsIn } from "./epoch-record.ts"
import { durably, type FileName, type FileStep, inData, inLog, rename, syncDirectory, unlink } from "./file-step.ts"
import { recordName, recordsIn } from "./log-record.ts"
import { epochFiles } from "./number-file.ts"

/** The epoch files among these names. Temporary files come first, because recovery can use them in place of a missing file. */
const epochFilesIn = (names: readonly string[]): readonly string[] =>
  [...epochFiles.map(temporaryName), ...epochFiles].filter((name) => names.includes(name))

const movedPattern = /^damaged-(\d{1,15})-/

/** True for a file that a repair has moved aside. */
export const isMovedAside = (name: string): boolean => movedPattern.test(name)

/** Returns a function that renames a file to `damaged-N-NAME`. N is higher than in all existing names, so no file is replaced. */
const moverFor = ({ data, log }: FileNames): ((file: FileName) => FileStep) => {
  const number = [...data.names, ...log.names].reduce((most, name) => Math.max(most, Number(movedPattern.exec(name)?.[1] ?? 0)), 0)
  return (file) => rename(file, `damaged-${number + 1}-${file.name}`)
}

/** Removes the epoch files, or moves them aside if they are damaged. Their record is removed afterwards, because it can be the only sign of damage. */
export const removeEpochs = (names: FileNames, areDamaged: boolean): readonly FileStep[] => [
  ...durably(
    epochFilesIn(names.data.names)
      .map(inData)
      .map(areDamaged ? moverFor(names) : unlink),
  ),
  ...durably(epochRecordsIn(names.data.names).map(inData).map(unlink)),
]

/**
 * Moves all files of the server aside. After a crash in between, the epoch files are gone, and the other files contain an older state or
 * are refused. Logs are moved from the newest to the oldest, each one durably, so that no gap arises.
 */
export const moveAside = (names: FileNames): readonly FileStep[] => {
  const { data, log } = names
  const move = moverFor(names)
  const moveInData = (files: readonly string[]): readonly FileStep[] => durably(files.map(inData).map(move))
  const epochs = epochFilesIn(data.names)
  const isUnfinished = (name: string): boolean => isTemporary(name) || unfinishedReplacements([name]).length > 0
  return [
    ...moveInData(epochs),
    ...logsIn(log.names)
      .toReversed()
      .flatMap(({ name }) => [move(inLog(name)), syncDirectory("log")]),
    ...moveInData(snapshotsIn(data.names).map(({ name }) => name)),
    ...moveInData([
      ...data.names.filter((name) => isUnfinished(name) && !epochs.includes(name)),
      ...recordsIn(data.names).map(recordName),
      ...epochRecordsIn(data.names),
    ]),
  ]
}

/** An unused name for the snapshot of a tree that the server must discard. Neither recovery nor a purge regards this file as a snapshot. */
export const discardedName = (names: readonly string[], zxid: Zxid.Zxid): string => {
  const first = `discarded-${snapshotName(zxid)}`
  let name = first
  // An operator can have deleted a tree without its files.
  const isUsed = (one: string): boolean => one === name || one.startsWith(discardedPrefix(name))
  for (let number = 2; names.some(isUsed); number += 1) name = `${first}-${number}`
  return name
}

/** The prefix of the snapshots and logs from which the tree in the file `discarded` was built. */
export const discardedPrefix = (discarded: string): string => `${discarded.replace("snapshot.", "")}_`

/** The prefix of the snapshots and logs that the last synchronization has replaced, if nothing has shown a loss. */
export const replacedPrefix = "replaced-"

/** The snapshot in a file that `discardedName` has named; undefined for all other files. */
export const discardedSnapshot = (name: string): SnapshotName | undefined => {
  const [snapshot] = snapshotsIn(/^discarded-([^-]+)(?:-\d+)?$/.exec(name)?.slice(1) ?? [])
  return snapshot && { ...snapshot, name }
}
