--------------------------- MODULE RecoveryMutants --------------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of   *)
(* the specification by these definitions.                                 *)
(***************************************************************************)
EXTENDS Recovery

(***************************************************************************)
(* Module RecoveryTree.                                                    *)
(***************************************************************************)
\* CloseRecomputes (ZOOKEEPER-3145): closeSession ignores the nodes listed in the transaction, and
\* deletes only the session's nodes at the time it is applied. Replaces Doomed.
CloseRecomputes(nodes, op) == EphemeralsOf(nodes, op.owner)

(***************************************************************************)
(* Module RecoveryDisk.                                                    *)
(***************************************************************************)
\* EmptySnapTrusted (ZOOKEEPER-2325, 3644): without a snapshot the database is empty, and the log
\* is ignored. Replaces IsBlank and Restore.
AlwaysBlank(d) == TRUE
EmptySnapTrusted(disk0) ==
    LET d == Counted(disk0)
        IsUsable(s) == s.there # "gone" /\ s.whole
        usable == SelectSeq(d.snaps, IsUsable)
        base   == IF usable = <<>> THEN EmptyDatabase
                  ELSE [nodes |-> Last(usable).nodes, sessions |-> Last(usable).sessions, zxid |-> Last(usable).label]
        tail   == IF usable = <<>> THEN <<>> ELSE SelectSeq(Entries(d), LAMBDA z : z > base.zxid)
    IN  [why |-> Refusal(d, usable, base, tail, IF tail = <<>> THEN base.zxid ELSE Last(tail)),
         db |-> Replayed(base, tail), base |-> base.zxid, tail |-> tail]

\* ReplayContained: the transaction of the label is replayed too. Replaces Restore.
ReplayContained(disk0) ==
    LET d == Counted(disk0)
        IsUsable(s) == s.there # "gone" /\ s.whole
        usable == SelectSeq(d.snaps, IsUsable)
        base   == IF usable = <<>> THEN EmptyDatabase
                  ELSE [nodes |-> Last(usable).nodes, sessions |-> Last(usable).sessions, zxid |-> Last(usable).label]
        tail   == SelectSeq(Entries(d), LAMBDA z : z > base.zxid)
    IN  [why |-> Refusal(d, usable, base, tail, IF tail = <<>> THEN base.zxid ELSE Last(tail)),
         db |-> Replayed(base, IF LeadsTo(d, base.zxid) THEN <<base.zxid>> \o tail ELSE tail),
         base |-> base.zxid, tail |-> tail]

\* ReplayIgnoresGap: the log is replayed despite gaps. Replaces HasGap.
ReplayIgnoresGap(d, base, tail) == FALSE

\* NoLinks: the links between log files are ignored. Replaces HasGap.
NoLinks(d, base, tail) == ~InOrder(tail, base.zxid)

\* TRUE if a replay meets a create whose parent does not exist.
RECURSIVE LacksParent(_, _, _)
LacksParent(state, z, ops) ==
    ops # <<>> /\
        \/ Head(ops).type = "create" /\ ParentOf(Head(ops).path) \notin DOMAIN state.nodes
        \/ LacksParent(AfterOperation(state, z, Head(ops)), z, Tail(ops))

RECURSIVE MeetsOrphan(_, _)
MeetsOrphan(state, zxids) ==
    zxids # <<>> /\
        \/ LacksParent(state, Head(zxids), Operations[Head(zxids)])
        \/ MeetsOrphan(Replayed(state, <<Head(zxids)>>), Tail(zxids))

\* ReplayFatal (ZOOKEEPER-1573): a create without a parent is fatal. Replaces HistoryRefusal.
ReplayFatal(d, usable, base, tail) ==
    CASE usable = <<>> /\ ~IsBlank(d) -> "NO_SNAPSHOT"
      [] \E i \in DOMAIN d.snaps : LET s == d.snaps[i] IN
            IsShown(s) /\ s.label > base.zxid /\ ~LeadsTo(d, s.label) -> "SNAPSHOT_LOST"
      [] HasGap(d, base, tail) -> "GAP"
      [] MeetsOrphan(base, tail) -> "REPLAY_FAILED"
      [] OTHER -> ""

\* EmptyLogFatal: the newest log file must have a header. Replaces HistoryRefusal.
EmptyLogFatal(d, usable, base, tail) ==
    CASE usable = <<>> /\ ~IsBlank(d) -> "NO_SNAPSHOT"
      [] \E i \in DOMAIN d.snaps : LET s == d.snaps[i] IN
            IsShown(s) /\ s.label > base.zxid /\ ~LeadsTo(d, s.label) -> "SNAPSHOT_LOST"
      [] HasGap(d, base, tail) -> "GAP"
      [] Logs(d) # <<>> /\ Last(Logs(d)).entries = <<>> /\ ~Last(Logs(d)).torn -> "NO_HEADER"
      [] OTHER -> ""

\* StrictEpochCheck (ZOOKEEPER-1653, 2354): a last transaction with an epoch above currentEpoch is
\* refused. Replaces EpochRefusal.
StrictEpochCheck(accepted, current, last) ==
    CASE accepted = Unreadable \/ current = Unreadable -> "EPOCH_UNREADABLE"
      [] current > accepted \/ EpochOf(last) > accepted -> "EPOCH_ABOVE_ACCEPTED"
      [] EpochOf(last) > current -> "EPOCH_BELOW_LAST"
      [] OTHER -> ""

\* TrustTempEpoch (ZOOKEEPER-4269): if the last transaction is above currentEpoch, the number in
\* currentEpoch.tmp counts. Replaces Refusal.
TrustTempEpoch(d, usable, base, tail, last) ==
    LET current == IF EpochOf(last) > d.current.shown /\ d.current.temp # 0 THEN d.current.temp ELSE d.current.shown
    IN  OrElse(HistoryRefusal(d, usable, base, tail), EpochRefusal(d.accepted.shown, current, last))

\* DiffFromHoleyLog (ZOOKEEPER-2846, 2418): a DIFF can have all transactions of the log. Replaces
\* Window.
DiffFromHoleyLog(d) == Entries(d)

(***************************************************************************)
(* Module RecoveryPlans.                                                   *)
(***************************************************************************)
\* EpochInPlace: an epoch file is truncated and rewritten. Replaces WriteEpoch and
\* AfterEpochOperation.
EpochInPlace(file, number) ==
    <<DoFile("empty", file, number), DoFile("fill", file, number), DoFile("syncFile", file, number)>>
AfterOperationInPlace(file, op) ==
    CASE op.do = "empty"    -> [file EXCEPT !.shown = Unreadable, !.durable = Unreadable]
      [] op.do = "fill"     -> [file EXCEPT !.shown = op.at]
      [] op.do = "syncFile" -> [file EXCEPT !.durable = file.shown]

\* EpochUnsynced: the temporary file is not synced before the rename. Replaces WriteEpoch.
EpochUnsynced(file, number) ==
    <<DoFile("writeTemp", file, number), DoFile("rename", file, number), DoFile("syncName", file, number)>>

\* NoDirectorySync: no directory is ever synced. Replaces SyncedNames and SyncedRename.
NoDirectorySync(files) == files

\* CutOldestFirst (FileTxnLog.truncate): the oldest file is removed first. Replaces CutLog.
CutOldestFirst(d, z) == Shortening(d, z) \o UnlinkEach(LogsAbove(d, z))

\* CutSyncsOnce: the directory is synced once, after all removals. Replaces CutLog.
CutSyncsOnce(d, z) == UnlinkLogs(Reversed(LogsAbove(d, z)), "cut") \o Shortening(d, z)

\* CutUnsynced: the truncated file is not synced. Replaces Shortening.
CutUnsynced(d, z) ==
    LET IsCut(file) == file.first <= z /\ LastOf(file.entries) > z
    IN  IF SelectSeq(Logs(d), IsCut) = <<>> THEN <<>> ELSE <<DoAt("shorten", z, "cut")>>

\* TruncateKeepsSnapshotAbove: snapshots above z stay. Replaces SnapsAbove.
TruncateKeepsSnapshotAbove(d, z) == <<>>

\* SnapKeepsLogTail (ZOOKEEPER-2832): only the snapshot is written. Replaces Installation.
SnapKeepsLogTail(d, z) == Installing("install") \o ClosingLog

\* NoReplacingMark: there is no mark. Replaces Installation.
NoReplacingMark(d, z) == Installing("install") \o Removal(d, z, "install") \o ClosingLog

\* MarkUnsynced: the mark is not durable before the snapshot exists. Replaces Marking.
MarkUnsynced(z) == <<DoAt("mark", z, "install")>>

\* SnapLeavesLogOpen: the removed log file stays open for appending. Replaces ClosingLog.
SnapLeavesLogOpen == <<>>

\* UnsyncedSnapAck: a received snapshot is not synced. Replaces WithInstalled.
UnsyncedSnapAck(files, state) == WithSnap(files, [Snapshot(state) EXCEPT !.synced = FALSE])

\* StartWithoutFlush: a server votes with data that it has not synced, as in 3.8.0. Replaces
\* MakeDurable.
StartWithoutFlush == <<>>

\* UnmarkFirst: the mark is removed before the files that it replaces. Replaces Cleanup.
UnmarkFirst(d) ==
    LET replacing == Replacing(d)
        Marks     == SelectSeq(d.marks, IsShown)
        removal   == IF replacing = <<>> THEN <<>> ELSE Removal(d, replacing[1].label, "start")
        unmarking == Unmark(LabelsOf(Marks), "start")
    IN  unmarking \o removal

\* SnapAtStart: each start writes a snapshot of the recovered state. Replaces NeedsFirstSnapshot.
SnapAtStart(d) == TRUE

(***************************************************************************)
(* Module RecoveryFollowing.                                               *)
(***************************************************************************)
\* EpochBeforeHistory (ZOOKEEPER-4643): currentEpoch is written before the history. Replaces Adopt.
EpochBeforeHistory(n, steps) ==
    LET epoch == IF disk.current.shown = Terms[term].epoch THEN <<>> ELSE WriteEpoch("current", Terms[term].epoch)
    IN  epoch \o steps \o <<DoAt("acknowledge", n, "acknowledge")>>

\* NewLeaderBeforeSnap (ZOOKEEPER-3104): the transactions between i and j are not sent, and the
\* tree of i has the label of j. Replaces Loaded.
NewLeaderBeforeSnap(i, j) == [StateAt[Zx(i)] EXCEPT !.zxid = Zx(j)]

\* InstallStream: the received tree is written to disk immediately, with its original label.
\* Replaces Loaded.
InstallStream(i, j) == Stream(i, j)

\* AckBeforeFlush (ZOOKEEPER-4646): a proposal is acknowledged before the flush. Replaces Write.
AckBeforeFlush ==
    /\ LogThreadRuns /\ queue # <<>>
    /\ LET making == DoAt("create", Head(queue), "log")
           adding == DoAt("append", Head(queue), "log")
           ready  == open \/ "log" \in Atomic
       IN  /\ LogStep((IF open THEN <<>> ELSE <<making>>) \o (IF ready THEN <<adding>> ELSE <<>>))
           /\ queue' = IF ready THEN Tail(queue) ELSE queue
           /\ promised' = IF ready THEN Acknowledged(PositionIn(History, Head(queue))) ELSE promised
    /\ UNCHANGED <<up, phase, term, db, applying, plan, taking, faults>>

(***************************************************************************)
(* Module Recovery.                                                        *)
(***************************************************************************)
\* MultiLabelsEarly (ZOOKEEPER-3127): the database takes the zxid of a multi after its first
\* operation. Replaces PartlyApplied.
MultiLabelsEarly(z, op) == [AfterOperation(db, z, op) EXCEPT !.zxid = z]

\* SnapUncommitted: the snapshot also contains transactions that were only read from the log and
\* may be uncommitted. Replaces TreeIsCommitted.
SnapUncommitted == TRUE

\* RollWithoutFlush: the new log file starts before the old one is synced. Replaces MayRollLog.
RollWithoutFlush == TRUE

\* SnapBeforeLog: the snapshot gets its name before the log is durable. Replaces LogCoversTree.
SnapBeforeLog == TRUE

\* LabelAfterTraversal: the label is recorded last. Replaces TakenSnapshot.
LabelAfterTraversal == Snapshot([nodes |-> taking.nodes, sessions |-> taking.sessions, zxid |-> db.zxid])

\* UnsyncedSnap: the snapshot gets its name without a sync. Replaces TakenSnapshot.
UnsyncedSnap ==
    [Snapshot([nodes |-> taking.nodes, sessions |-> taking.sessions, zxid |-> taking.label]) EXCEPT !.synced = FALSE]

\* PurgeTooMuch: every log file that begins at or before the oldest label is removed. Replaces
\* MayPurgeLog.
PurgeTooMuch(i) == BeginsBy(i, PurgeLabel)

\* PurgeForNewest: the log files that only older snapshots need are removed. Replaces MayPurgeLog.
PurgeForNewest(i) == IsSuperseded(i, IF PurgeLabel = 0 THEN 0 ELSE Last(Snaps(disk)).label)

\* SoftRestartKeepsTree (ZOOKEEPER-2845): at the end of a role, memory stays as it is. Replaces
\* ApplyingRest.
SoftRestartKeepsTree == <<>>

\* KeepPartialSnap (ZOOKEEPER-3642): the remains of an interrupted synchronization stay in memory.
\* Replaces MustReload.
KeepPartialSnap == FALSE

\* LoggerOutlivesRole (ZOOKEEPER-4712): the log thread continues with its queue after the end of
\* the role. Replaces SoftRestart and LogThreadRuns.
SoftRestartWithQueue ==
    /\ Running /\ phase # "LOOKING" /\ applying.zxid = 0
    /\ faults.soft < Budget.soft
    /\ faults' = [faults EXCEPT !.soft = @ + 1]
    /\ phase' = "LOOKING"
    /\ taking' = NothingTaken
    /\ plan' = IF MustReload THEN <<Do("close", "start"), Do("reload", "start")>> \o AtStart(disk)
               ELSE MakeDurable \o ApplyingRest
    /\ queue' = queue
    /\ UNCHANGED <<disk, up, term, db, applying, open, promised>>
LoggerOutlivesRole == Idle /\ (phase = "BROADCAST" \/ queue # <<>>)

\* AppendToOldFile: the newest log file is opened for appending. Replaces Start.
AppendToOldFile ==
    /\ up = "DOWN"
    /\ LET found == Restore(disk)
       IN  IF found.why # ""
           THEN up' = "REFUSED" /\ UNCHANGED <<db, plan, open>>
           ELSE /\ up' = "RUNNING"
                /\ db' = found.db
                /\ plan' = AtStart(disk)
                /\ open' = (Logs(disk) # <<>>)
    /\ UNCHANGED <<disk, phase, term, applying, queue, taking, promised, faults>>
=============================================================================
