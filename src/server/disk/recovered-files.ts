/** Recovers the files of a server at its start, and reads them again later. */
import * as Zxid from "../../base/zxid.ts"
import type { Recovered } from "../../protocol/server/state.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import { type CommitRecord, lostEndRefusal, readCommitRecord, withLostEnd } from "../../store/storage/commit-record.ts"
import { type FileNames, type FileReading, logsIn, type Refusal, snapshotsIn, Unreadable } from "../../store/storage/directory.ts"
import { identityIn, recordIdentity } from "../../store/storage/identity-record.ts"
import { type Recovered as Found, recovery } from "../../store/storage/recovery.ts"
import { type Epochs, recoveryRulesOf } from "../../store/storage/recovery-rules.ts"
import type { ReplayedTree } from "../../store/storage/replica.ts"
import { type LoggedTxn, missingTxns } from "../../store/storage/window.ts"
import type { System } from "../system/system.ts"
import { readInParts } from "./file-reading.ts"
import { diskOver, type Folders } from "./file-steps.ts"
import type { FileWaits } from "./file-waits.ts"
import { makeFolder, readFolders } from "./folders.ts"
import { settleMembers } from "./restoring.ts"
import { certainDefect, defectIn, mayBeRestored, repairOf, usableData } from "./repair.ts"
import { spaceFreerOf } from "./setting-aside.ts"
import { recoveringReplica } from "./tree-memory.ts"
import type { DatabaseOptions } from "./database.ts"

/** The files are damaged or inconsistent, and the server must not use them. The message is one line. */
export class FilesRefused extends Error {}

const asTxn = ({ zxid, bytes }: LoggedTxn): Txn => ({ zxid, payload: bytes })

const windowOf = ({ recent }: Found<ReplayedTree>): readonly Txn[] => recent.map(asTxn)

/** Autopurge can remove a log that is being read, and the system can refuse to list the folder. A learner then gets a snapshot. */
export const ignoreUnreadable = (error: unknown): undefined => {
  if (error instanceof Unreadable || (error as NodeJS.ErrnoException).code !== undefined) return undefined
  throw error
}

type RecoveryOptions = Pick<
  DatabaseOptions,
  "windowSize" | "alone" | "repairs" | "trustsEmpty" | "freed" | "folderUnsynced" | "backupMembers" | "setAside"
>

/** Recovers the files at the start. Returns the result, and functions that read and change the files later. */
export const recoverFolders = async (
  folders: Folders,
  waits: FileWaits,
  system: System,
  { windowSize, alone = false, repairs = false, trustsEmpty = false, freed, folderUnsynced, backupMembers, ...restoring }: RecoveryOptions,
) => {
  const sizes = system.sizes.store
  const names = (): Promise<FileNames> => readFolders(folders, system.files, waits)
  const freeSpace = spaceFreerOf({ system, folders, waits, names }, freed)
  const disk = diskOver(folders, system, waits, alone, freeSpace, folderUnsynced)
  /** Runs a function of src/store/storage on the files that exist now. */
  const readFiles = async <A>(reading: (names: FileNames) => FileReading<A>): Promise<A> =>
    readInParts(folders, reading(await names()), { waits, system })

  const refusedFor = (refusal: Refusal): FilesRefused => new FilesRefused(`${defectIn(folders, refusal)}; ${refusal.remedy}`)
  const rules = recoveryRulesOf({ trustsEmpty, firstCounter: sizes.protocol.firstCounter })
  const recover = (files: FileNames): FileReading<Found<ReplayedTree> | Refusal> =>
    recovery(files, recoveringReplica(system), { rules, alone, window: windowSize, windowBytesMax: sizes.protocol.windowBytesMax })
  const read = async (): Promise<Found<ReplayedTree>> => {
    const found = await readFiles(recover)
    if (found._tag === "Refused") throw refusedFor(found)
    return found
  }

  for (const folder of [folders.data, folders.log]) makeFolder(folder, system.files)
  let record: CommitRecord | undefined
  let onDisk = await readFiles(function* (files) {
    if (!alone) record = yield* readCommitRecord(files)
    return yield* recover(files)
  })
  if (onDisk._tag === "Recovered" && !trustsEmpty) onDisk = onDisk.torn ?? onDisk
  const defect = certainDefect(onDisk)
  if (defect !== undefined && (alone || !repairs || defect.isMistake === true)) throw refusedFor(defect)
  const keeping = { ...restoring, system, folders, waits, disk, names }
  const members = onDisk._tag === "Refused" ? undefined : backupMembers && (await settleMembers(keeping, backupMembers, onDisk))
  if (members?.drops === true) onDisk = await read()
  onDisk = withLostEnd(onDisk, record)
  const lostEnd = onDisk._tag === "Recovered" ? onDisk.loss?.lostEnd : undefined
  if (lostEnd !== undefined && !repairs) throw refusedFor(lostEndRefusal(lostEnd))
  // A refused recovery can leave a whole tree behind, and the leader's arrives soon.
  if (onDisk._tag === "Refused") system.machine.collectGarbage()
  const repair = repairOf({ folders, disk, names, read }, onDisk)
  const first = usableData(onDisk, sizes)
  const present = (await names()).data.names
  const found = identityIn(present, first.loss)
  // A standalone server has left its voters, so it needs none of them if it grows again.
  const stored = alone ? { id: found.id, voters: [] } : found
  // Outdated records are removed first, because they would count again beside new epoch files.
  await disk.run(recordIdentity(present, stored))
  await disk.run(first.steps)
  const usable = repair.hasDamagedFiles() ? undefined : await names()
  const recovered: Recovered = {
    acceptedEpoch: first.epochs.accepted,
    currentEpoch: first.epochs.current,
    lastZxid: first.last,
    // The log cannot be truncated to a zxid before the oldest snapshot. For a later zxid, `planTruncation` decides if that is possible.
    base: snapshotsIn(usable?.data.names ?? []).at(-1)?.zxid ?? Zxid.zero,
    window: windowOf(first),
    loss: repair.found?.loss,
  }
  const identity = { ...stored, mayBeRestored: mayBeRestored(onDisk) }
  const logs = logsIn(usable?.log.names ?? []).map(({ zxid }) => zxid)

  /** Reads the tree again after a truncation. */
  const rebuild = async (epochs: Epochs, zxid: Zxid.Zxid) => {
    const left = await read()
    // If an epoch file is damaged, recovery can continue with an older epoch. That would be unsafe here, because this server has already
    // sent the newer epoch to other servers.
    if (!repair.isNeeded() && (left.epochs.accepted !== epochs.accepted || left.epochs.current !== epochs.current))
      throw new FilesRefused(`${folders.data}: the files acceptedEpoch and currentEpoch do not contain the last written epochs`)
    // A file can be damaged after the plan. The leader's next transactions would then follow a gap, or a removed transaction.
    if (Zxid.compare(left.reach, zxid) > 0 || (!Zxid.isMarker(zxid) && Zxid.compare(left.last, zxid) < 0))
      throw new FilesRefused(`${folders.log}: the history does not end at ${Zxid.format(zxid)} after its truncation; check the disk`)
    await disk.run(left.steps)
    return { ...left, window: windowOf(left) }
  }

  const readAfter = async (learner: Zxid.Zxid, bytesMax: number): Promise<readonly Txn[] | undefined> => {
    if (waits.stall() !== undefined || repair.hasDamagedFiles()) return undefined
    const reading = readFiles((files) => missingTxns(files, learner, bytesMax, sizes.protocol.firstCounter, system.sizes.missingTxnsMax))
    return (await waits.unlessStalled(reading).catch(ignoreUnreadable))?.map(asTxn)
  }
  return {
    disk,
    freeSpace,
    names,
    readFiles,
    refusedFor,
    rebuild,
    readAfter,
    read,
    repair,
    first,
    recovered,
    identity,
    logs,
    members,
  }
}

/** Functions that read and change the files after the recovery. They lack the first tree, so that it can be freed. */
export type RecoveredFiles = Omit<Awaited<ReturnType<typeof recoverFolders>>, "first">
