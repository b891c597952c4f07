/** The mutants of the storage. Each one changes passages of `src/store/storage` or `src/server/disk`. */
import { mutant, type SourceMutants } from "./edit.ts"

/** Runs of full servers have this mutant, too, as `FoldersUnsynced`. */
export const noDirectorySync = mutant("folders are not synced, so names of new files can be lost", { isInApache: true })`
server/disk/file-steps.ts
-return syncFolder(folders[step.folder], files, folderUnsynced)
+return undefined`

export const storageMutants: SourceMutants = {
  // The first batch of a log is flushed, because the record of the newest log would reveal its loss.
  AckBeforeFlush: mutant("a transaction counts as durable before it is flushed", { issues: [4646] })`
store/storage/log-writer.ts
-durableMark(open.end))] : []),
-      datasync(file),
+durableMark(open.end))] : []),
+      ...(writer.open === undefined ? [datasync(file)] : []),`,
  NoDirectorySync: noDirectorySync,
  EpochInPlace: mutant("an epoch file is overwritten in place")`
store/storage/number-file.ts
-replaceFile(inData(file), temporaryName(file), numberBytes(epoch))
+[create(inData(file)), writeAt(inData(file), 0, numberBytes(epoch)), datasync(inData(file)), syncDirectory("data")]`,
  EpochNameUnsynced: mutant("the folder is not synced after an epoch file was replaced", { isInApache: true })`
store/storage/number-file.ts
-replaceFile(inData(file), temporaryName(file), numberBytes(epoch))
+replaceFile(inData(file), temporaryName(file), numberBytes(epoch)).slice(0, -1)`,
  StrictEpochCheck: mutant("a log that is ahead of currentEpoch is refused", { issues: [1653, 2354] })`
store/storage/recovery-rules.ts
-  const most = Math.max(accepted ?? 0, current ?? 0, lastEpoch)
+  if (current !== undefined && lastEpoch > current)
+    return { _tag: "Wrong", what: "currentEpoch is below the epoch of the last transaction", remedy: "nothing" }
+  const most = Math.max(accepted ?? 0, current ?? 0, lastEpoch)`,
  SnapKeepsLogTail: mutant("a received snapshot leaves the log as it was", { issues: [2832] })`
store/storage/snapshot-writing.ts
-    create(marker),
-    syncDirectory("data"),
-    rename(temporary, name),
-    syncDirectory("data"),
-    ...removeReplaced(directories, name),
-    unlink(marker),
+    rename(temporary, name),`,
  InstallRemovesFirst: mutant("old snapshots and logs are removed before the received snapshot has its final name")`
store/storage/snapshot-writing.ts
-    ...removeReplaced(directories, name),
store/storage/snapshot-writing.ts
-    create(marker),
+    ...removeReplaced(directories, name),
+    create(marker),`,
  ReplacesWithoutMark: mutant("a received snapshot is installed without a mark that it replaces the other files", { kind: "damage" })`
store/storage/snapshot-writing.ts
-    create(marker),
-    syncDirectory("data"),
store/storage/snapshot-writing.ts
-    unlink(marker),`,
  UnsyncedSnap: mutant("a snapshot gets its final name before its bytes are durable", { isInApache: true })`
server/disk/file-steps.ts
-      case "Datasync": {
+      case "Datasync": {
+        if (step.file.name.startsWith("snapshot")) return undefined`,
  SnapshotWithoutFlush: mutant("a snapshot is completed before its transactions are flushed; an assertion in the storage then fails")`
server/disk/snapshot-file.ts
-if (await until(() => Zxid.compare(log().flushed, through) >= 0, isAbandoned)) {
+if (!isAbandoned()) {`,
  // Without the zxid in the digest, recovery does not notice that the log lacks transactions of the snapshot.
  SnapshotAheadOfLog: mutant("a snapshot contains transactions that the log has not flushed")`
server/disk/snapshot-file.ts
-if (await until(() => Zxid.compare(log().flushed, through) >= 0, isAbandoned)) {
+if (!isAbandoned()) {
store/storage/snapshot-writing.ts
-assert(isFlushed(log, through)
+assert(isFlushed(log, through) || true
store/storage/snapshot-writing.ts
-snapshotTrailer(written, digest)
+snapshotTrailer(written, undefined)`,
  TruncateKeepsSnapshotAbove: mutant("snapshots of later states stay when the log is truncated", { isInApache: true })`
store/storage/truncation.ts
-const removal = removed.map((name) => unlink(inData(name)))
+const removal: FileStep[] = []`,
  TruncateOldestFirst: mutant("a truncation removes the oldest log first")`
store/storage/truncation.ts
-const later = logs.filter((one) => Zxid.compare(one.zxid, zxid) > 0).toReversed()
+const later = logs.filter((one) => Zxid.compare(one.zxid, zxid) > 0)`,
  MarkCountsAtOnce: mutant(
    "a received snapshot counts as installed as soon as a file with its final name exists, even if that file is an older snapshot",
  )`
store/storage/recovery.ts
-names.includes(name) && !names.includes(temporaryName(name))
+names.includes(name)`,
  SettlesNothing: mutant("after a restart, a server votes with transactions from its log that are not flushed", {
    isInApache: true,
    kind: "two crashes",
  })`
store/storage/recovery-steps.ts
-if (durable >= end) return [datasync(file)]
+if (durable >= 0) return durable < end ? seal(file, end).filter(({ _tag }) => _tag !== "Datasync") : []`,
  EmptySnapTrusted: mutant("a folder without snapshots counts as an empty database", { issues: [2325, 3644], kind: "damage" })`
store/storage/recovery-rules.ts
-isNew: (epoch) => epoch === undefined || epoch === 0,
+isNew: () => true,
store/storage/recovery.ts
-const logs = replacement === undefined ? logsIn(log.names) : []
+const logs = replacement === undefined && present.length > 0 ? logsIn(log.names) : []`,
  ReplayIgnoresGap: mutant("a missing part of the log is not noticed", { isInApache: true, kind: "damage" })`
store/storage/recovery-rules.ts
-  follows: (before, after) => adjacent(before, after, firstCounter),
-  isLinked: (link, last) => link === linkOf(last),
+  follows: () => true,
+  isLinked: () => true,`,
  NewestLogUnrecorded: mutant("the loss of the newest log is not noticed", { isInApache: true, kind: "damage" })`
server/disk/transaction-log.ts
-if (writer.open === undefined) await record(
+if (writer.open === null) await record(`,
  RecordUnsynced: mutant("transactions are acknowledged before the record of their log is durable", { kind: "damage" })`
store/storage/log-record.ts
-durably(renewRecord(recordsIn(names).map(recordName), first && recordName(first)))
+(first === undefined ? durably : (steps: readonly FileStep[]) => steps)(renewRecord(recordsIn(names).map(recordName), first && recordName(first)))`,
  RecordBeforeLog: mutant("a log is recorded before it has a durable transaction")`
server/disk/transaction-log.ts
-    const begunAtMs = clock.now()
+    const begunAtMs = clock.now()
+    if (writer.open === undefined) await record((present) => recordLog(present, txns[0]?.zxid))`,
  RecordKeptByTruncation: mutant("a truncation removes the recorded log without lowering the record")`
store/storage/truncation.ts
-const record = recordLog(data.names, last === undefined ? undefined : first)
+const record = recordLog(data.names, first).slice(0, 0)`,
  SnapshotHidesLostLog: mutant("a snapshot from the middle of the newest log counts as a replacement for that log", { kind: "damage" })`
store/storage/log-record.ts
-(newest !== undefined && Zxid.compare(newest, recorded) >= 0)
+Zxid.compare(last, recorded) >= 0`,
  LoweredEpochTrusted: mutant("a lower digit in an epoch file is not noticed", { kind: "damage" })`
store/storage/epoch-record.ts
-return Number(recordedAccepted) > accepted || Number(recordedCurrent) > current
+return recordedAccepted === "" || recordedCurrent === ""`,
  EpochsWrittenUnderLoss: mutant("a server under repair writes its epoch files, and looks intact after a restart")`
server/disk/history.ts
-    if (repair.isNeeded()) return`,
  EpochFilesKeptUnderLoss: mutant("a server under repair keeps its old epoch files while its data changes")`
server/disk/repair.ts
-...removeEpochs(files, hasBadEpochs),
+...removeEpochs(files, hasBadEpochs).slice(0, 0),`,
  StartCorrectsEpochs: mutant("the start of a member replaces a missing epoch file")`
store/storage/recovery.ts
-epochs: writesEpochs ? epochs : undefined,
+epochs: writesEpochs || missing === undefined ? epochs : undefined,`,
  DamagedLogsDeleted: mutant("a repair deletes the damaged logs")`
store/storage/loss.ts
-[move(inLog(name)), syncDirectory("log")]
+[unlink(inLog(name)), syncDirectory("log")]`,
  SnapDeletesHistory: mutant("a received snapshot replaces the files of another history without a copy")`
server/disk/received.ts
-    await keepFiles(zxid, received)`,
  KeptFilesUnsynced: mutant("files are removed before their second names are durable")`
server/disk/setting-aside.ts
-    await disk.run(distinct.map(syncDirectory))`,
  KeptLogIsCut: mutant("a truncation also cuts the log that was set aside")`
server/disk/setting-aside.ts
-? copy : link)
+? link : link)`,
  TruncationCopiesLogs: mutant("a routine truncation keeps a copy of whole logs")`
server/disk/setting-aside.ts
-await keepRemoved(change, zxid)
+await keepAs(replacedPrefix, files, snapshot, cut)`,
  TailNotKept: mutant("a routine truncation does not keep the end of the log that it cuts")`
server/disk/setting-aside.ts
-    if (removal.tail !== undefined) await copyTail(removal.tail, after)`,
  DiscardedPushedOut: mutant("an ordinary synchronization removes the files of a lost history")`
server/disk/setting-aside.ts
-name.startsWith(replacedPrefix)
+name.startsWith(replacedPrefix) || name.startsWith("discarded-")`,
  CommittedLossSilent: mutant("the loss of committed transactions counts as that of an uncommitted tail")`
store/storage/lost-changes.ts
-  if (lost === undefined) return undefined
+  if (lost === undefined || epoch >= 0) return undefined`,
  TailLossWarns: mutant("the loss of an uncommitted tail causes a warning")`
store/storage/lost-changes.ts
-newest.timeMs - lost.timeMs > tailMsMax
+tailMsMax > 0`,
  RestartsAddLogs: mutant("a server that is often restarted writes no snapshot, and needs all its logs")`
server/disk/snapshots.ts
-requested = neededInSnapshot(logs, newest())
+void neededInSnapshot(logs, newest())`,
  SnapshotRemovalUnsynced: mutant("a truncation syncs the wrong folder after it has removed a snapshot")`
store/storage/truncation.ts
-[syncDirectory("data")]
+[syncDirectory("log")]`,
  PurgeKeepsTooFew: mutant("a purge keeps one snapshot less than configured")`
store/storage/purge.ts
-usable.at(-1)
+usable.at(-2)`,
  OwnSnapshotGoesOn: mutant("a periodic snapshot continues while that of the leader is installed")`
server/disk/history.ts
-    await snapshots.abandon()
-    const own =
+    const own =`,
}
