--------------------------- MODULE RecoveryPlans ---------------------------
(***************************************************************************)
(* The disk operations of a server's main thread, as plans. A plan is a    *)
(* sequence of operations that the disk executes atomically; a crash can   *)
(* occur between any two of them. The protocol is the order within a plan. *)
(* `part` names the procedure of an operation; a model can execute all     *)
(* operations of a part in one step (constant Atomic).                     *)
(***************************************************************************)
EXTENDS RecoveryDisk

Do(what, part)         == [do |-> what, file |-> "", at |-> 0, part |-> part]
DoAt(what, at, part)   == [do |-> what, file |-> "", at |-> at, part |-> part]
DoFile(what, file, at) == [do |-> what, file |-> file, at |-> at, part |-> "epoch"]

\* The same operation for each number of a sequence.
RECURSIVE Mapped(_, _, _)
Mapped(what, numbers, part) ==
    IF numbers = <<>> THEN <<>>
    ELSE <<DoAt(what, Head(numbers), part)>> \o Mapped(what, Tail(numbers), part)
Reversed(sequence) == [i \in DOMAIN sequence |-> sequence[Len(sequence) + 1 - i]]
FirstsOf(files)    == [i \in DOMAIN files |-> files[i].first]
LabelsOf(files)    == [i \in DOMAIN files |-> files[i].label]

(***************************************************************************)
(* An epoch file: write a temporary file, sync it, rename it, sync the     *)
(* directory (AtomicFileWritingIdiom, which omits the last sync). No other *)
(* server learns of the epoch before the plan is complete.                 *)
(*                                                                         *)
(*   EpochInPlace: the file itself is truncated and rewritten.             *)
(*   EpochUnsynced: the temporary file is not synced before the rename.    *)
(*   NoDirectorySync: see After.                                           *)
(***************************************************************************)
WriteEpoch(file, number) ==
    IF Mutant("EpochInPlace")
    THEN <<DoFile("empty", file, number), DoFile("fill", file, number), DoFile("syncFile", file, number)>>
    ELSE <<DoFile("writeTemp", file, number)>>
         \o (IF Mutant("EpochUnsynced") THEN <<>> ELSE <<DoFile("syncTemp", file, number)>>)
         \o <<DoFile("rename", file, number), DoFile("syncName", file, number)>>

(***************************************************************************)
(* Append and flush. `open`: the newest file is open for appending. A      *)
(* server never appends to a file from before its start.                   *)
(***************************************************************************)
Flush == <<Do("syncLog", "log"), Do("syncLogNames", "log")>>

Appends(zxids, open) ==
    IF zxids = <<>> THEN <<>>
    ELSE (IF open THEN <<>> ELSE <<DoAt("create", Head(zxids), "log")>>)
         \o Mapped("append", zxids, "log") \o Flush

(***************************************************************************)
(* Truncate the log after z. First remove later files, the newest first    *)
(* and each removal durably, so that no failure can leave a gap. Then      *)
(* truncate the file that contains z, and sync it.                         *)
(*                                                                         *)
(*   CutOldestFirst (FileTxnLog.truncate): the oldest file is removed      *)
(*     first.                                                              *)
(*   CutSyncsOnce: the directory is synced once, after all removals.       *)
(*   CutUnsynced: the truncated file is not synced.                        *)
(***************************************************************************)
RECURSIVE UnlinkEach(_)
UnlinkEach(firsts) ==
    IF firsts = <<>> THEN <<>>
    ELSE <<DoAt("unlinkLog", Head(firsts), "cut")>>
         \o (IF Len(firsts) > 1 /\ Mutant("CutSyncsOnce") THEN <<>> ELSE <<Do("syncLogNames", "cut")>>)
         \o UnlinkEach(Tail(firsts))

CutLog(d, z) ==
    LET IsAbove(file)  == IsShown(file) /\ file.first > z
        above    == FirstsOf(SelectSeq(d.log, IsAbove))
        IsCut(file) == IsShown(file) /\ file.first <= z /\ LastOf(file.entries) > z
        shorten  == IF SelectSeq(d.log, IsCut) = <<>> THEN <<>>
                    ELSE <<DoAt("shorten", z, "cut")>>
                         \o (IF Mutant("CutUnsynced") THEN <<>> ELSE <<Do("syncLog", "cut")>>)
    IN  IF Mutant("CutOldestFirst") THEN shorten \o UnlinkEach(above) ELSE UnlinkEach(Reversed(above)) \o shorten

\* Remove unneeded snapshots or log files, then sync the directory.
UnlinkSnaps(labels, part) ==
    IF labels = <<>> THEN <<>> ELSE Mapped("unlinkSnap", labels, part) \o <<Do("syncSnapNames", part)>>
UnlinkLogs(firsts, part) ==
    IF firsts = <<>> THEN <<>> ELSE Mapped("unlinkLog", firsts, part) \o <<Do("syncLogNames", part)>>

(***************************************************************************)
(* TRUNC: back to z. Snapshots above z must not be loaded again.           *)
(*                                                                         *)
(*   TruncateKeepsSnapshotAbove: snapshots above z stay.                   *)
(***************************************************************************)
Truncation(d, z) ==
    LET IsAbove(s) == IsShown(s) /\ s.label > z
        above == LabelsOf(SelectSeq(d.snaps, IsAbove))
    IN  (IF Mutant("TruncateKeepsSnapshotAbove") THEN <<>> ELSE UnlinkSnaps(above, "cut"))
        \o CutLog(d, z)
        \o <<Do("close", "cut"), Do("reload", "cut")>>

(***************************************************************************)
(* SNAP: memory contains the received tree, with label z. A mark says that *)
(* the snapshot will replace everything else. The snapshot is written      *)
(* beside the others, synced and renamed; this is one operation here,      *)
(* because only the existence of a temporary file matters. All other files *)
(* are removed, because they belong to another history, and then the mark  *)
(* is removed. After a crash, either the old files or only the new         *)
(* snapshot count.                                                         *)
(*                                                                         *)
(*   SnapKeepsLogTail (ZOOKEEPER-2832): only the snapshot is written.      *)
(*   NoReplacingMark: there is no mark.                                    *)
(*   MarkUnsynced: the mark is not durable before the snapshot exists.     *)
(*   UnsyncedSnapAck: the snapshot is not synced.                          *)
(*   SnapLeavesLogOpen: the removed log file stays open for appending.     *)
(***************************************************************************)
Removal(d, label, part) ==
    LET IsOther(s) == IsShown(s) /\ s.label # label
        others == LabelsOf(SelectSeq(d.snaps, IsOther))
    IN  UnlinkSnaps(others, part) \o UnlinkLogs(FirstsOf(Logs(d)), part)

Unmark(labels, part) ==
    IF labels = <<>> THEN <<>> ELSE Mapped("unmark", labels, part) \o <<Do("syncSnapNames", part)>>

Installation(d, z) ==
    LET writing == <<Do("install", "install"), Do("syncSnapNames", "install")>>
        closing == IF Mutant("SnapLeavesLogOpen") THEN <<>> ELSE <<Do("close", "install")>>
    IN  CASE Mutant("SnapKeepsLogTail") -> writing \o closing
          [] Mutant("NoReplacingMark")  -> writing \o Removal(d, z, "install") \o closing
          [] OTHER -> <<DoAt("mark", z, "install")>>
                      \o (IF Mutant("MarkUnsynced") THEN <<>> ELSE <<Do("syncSnapNames", "install")>>) \o writing
                      \o Removal(d, z, "install") \o Unmark(<<z>>, "install") \o closing

(***************************************************************************)
(* Each time before LOOKING, all readable data is made durable, because    *)
(* the server's vote describes it. After a process crash, some of it may   *)
(* still be unsynced.                                                      *)
(*                                                                         *)
(*   StartWithoutFlush: this step is missing, as in 3.8.0.                 *)
(***************************************************************************)
MakeDurable ==
    IF Mutant("StartWithoutFlush") THEN <<>>
    ELSE <<Do("syncLog", "start"), Do("syncLogNames", "start"), Do("syncSnapNames", "start"),
           Do("syncEpochs", "start")>>

(***************************************************************************)
(* After a start: write the first snapshot of an empty server, complete an *)
(* interrupted SNAP, and remove the remains of a crash.                    *)
(*                                                                         *)
(*   SnapAtStart: always write a snapshot of the recovered state.          *)
(*   UnmarkFirst: the mark is removed before the files that it replaces.   *)
(***************************************************************************)
Cleanup(d) ==
    LET replacing == Replacing(d)
        Marks     == SelectSeq(d.marks, IsShown)
        removal   == IF replacing = <<>> THEN <<>> ELSE Removal(d, replacing[1].label, "start")
        unmarking == Unmark(LabelsOf(Marks), "start")
    IN  IF Mutant("UnmarkFirst") THEN unmarking \o removal ELSE removal \o unmarking

AtStart(d) ==
    MakeDurable \o Cleanup(d) \o <<Do("dropTemps", "start")>>
    \o (IF Snaps(d) = <<>> \/ Mutant("SnapAtStart")
        THEN <<Do("install", "start"), Do("syncSnapNames", "start")>> ELSE <<>>)
-----------------------------------------------------------------------------
(***************************************************************************)
(* The effect of one operation on a disk; `db` is the database in memory.  *)
(*                                                                         *)
(*   NoDirectorySync: the directory is never synced.                       *)
(***************************************************************************)
RECURSIVE Inserted(_, _)
Inserted(files, file) ==    \* inserts into log files, ordered by name
    IF files = <<>> THEN <<file>>
    ELSE IF Head(files).first > file.first THEN <<file>> \o files
    ELSE IF Head(files).first = file.first
    THEN <<[file EXCEPT !.there = IF Head(files).there = "both" THEN "both" ELSE "shown"]>> \o Tail(files)
    ELSE <<Head(files)>> \o Inserted(Tail(files), file)

RECURSIVE WithSnap(_, _)
WithSnap(files, file) ==    \* the same for snapshots
    IF files = <<>> THEN <<file>>
    ELSE IF Head(files).label > file.label THEN <<file>> \o files
    ELSE IF Head(files).label = file.label THEN <<[file EXCEPT !.there = "both"]>> \o Tail(files)
    ELSE <<Head(files)>> \o WithSnap(Tail(files), file)

Named(files) == [i \in DOMAIN files |-> [files[i] EXCEPT !.there = "both"]]

\* The last transaction in the log or in a snapshot.
EndOf(d) == Larger(LastOf(Entries(d)), IF Snaps(d) = <<>> THEN 0 ELSE Last(Snaps(d)).label)

\* The newest file gets an entry. After a torn entry it would be unreadable, so then nothing
\* changes.
Appended(file, z) == IF file.torn THEN file ELSE [file EXCEPT !.entries = Append(@, z)]

Newest(files) == CHOOSE i \in DOMAIN files : IsShown(files[i]) /\ \A j \in DOMAIN files : j > i => ~IsShown(files[j])

RECURSIVE UpTo(_, _)
UpTo(zxids, z) == IF zxids = <<>> \/ Head(zxids) > z THEN <<>> ELSE <<Head(zxids)>> \o UpTo(Tail(zxids), z)

AfterEpochOperation(file, op) ==
    CASE op.do = "writeTemp" -> [file EXCEPT !.temp = op.at, !.solid = FALSE]
      [] op.do = "syncTemp"  -> [file EXCEPT !.solid = TRUE]
      [] op.do = "rename"    -> [file EXCEPT !.shown = op.at, !.temp = 0]
      [] op.do = "empty"     -> [file EXCEPT !.shown = Unreadable, !.durable = Unreadable]
      [] op.do = "fill"      -> [file EXCEPT !.shown = op.at]
      [] OTHER               -> IF op.do = "syncName" /\ Mutant("NoDirectorySync") THEN file
                                ELSE [file EXCEPT !.durable = file.shown]

WithoutTemp(file) == IF file.temp = 0 THEN file ELSE [file EXCEPT !.temp = 0, !.solid = TRUE]

AfterOnDisk(op, d, db) ==
    CASE op.file = "accepted" -> [d EXCEPT !.accepted = AfterEpochOperation(@, op)]
      [] op.file = "current"  -> [d EXCEPT !.current = AfterEpochOperation(@, op)]
      [] op.do = "create"     -> [d EXCEPT !.log = Inserted(@, LogFile(op.at, EndOf(d)))]
      [] op.do = "append"     -> [d EXCEPT !.log[Newest(d.log)] = Appended(@, op.at)]
      [] op.do = "syncLog"    -> [d EXCEPT !.log = [i \in DOMAIN d.log |->
                                    [d.log[i] EXCEPT !.durable = d.log[i].entries]]]
      [] op.do = "shorten"    -> [d EXCEPT !.log = [i \in DOMAIN d.log |->
                                    IF d.log[i].first > op.at THEN d.log[i]
                                    ELSE [d.log[i] EXCEPT !.entries = UpTo(@, op.at)]]]
      [] op.do = "unlinkLog"  -> [d EXCEPT !.log = [i \in DOMAIN d.log |->
                                    IF d.log[i].first = op.at THEN [d.log[i] EXCEPT !.there = "gone"] ELSE d.log[i]]]
      [] op.do = "unlinkSnap" -> [d EXCEPT !.snaps = [i \in DOMAIN d.snaps |->
                                    IF d.snaps[i].label = op.at THEN [d.snaps[i] EXCEPT !.there = "gone"]
                                    ELSE d.snaps[i]]]
      [] op.do = "install"    -> [d EXCEPT !.snaps =
                                    WithSnap(@, [Snapshot(db) EXCEPT !.synced = ~Mutant("UnsyncedSnapAck")]),
                                              !.marks = [i \in DOMAIN d.marks |-> [d.marks[i] EXCEPT !.installed = TRUE]]]
      [] op.do = "mark"       -> [d EXCEPT !.marks = <<Mark(op.at)>>]
      [] op.do = "unmark"     -> [d EXCEPT !.marks = [i \in DOMAIN d.marks |-> [d.marks[i] EXCEPT !.there = "gone"]]]
      [] op.do = "dropTemps"  -> [d EXCEPT !.accepted = WithoutTemp(@), !.current = WithoutTemp(@)]
      [] op.do \in {"syncLogNames", "syncSnapNames", "syncEpochs"} /\ Mutant("NoDirectorySync") -> d
      [] op.do = "syncLogNames"  -> [d EXCEPT !.log = Named(SelectSeq(@, IsShown))]
      [] op.do = "syncSnapNames" -> [d EXCEPT !.snaps = Named(SelectSeq(@, IsShown)),
                                              !.marks = Named(SelectSeq(@, IsShown))]
      [] op.do = "syncEpochs" -> [d EXCEPT !.accepted.durable = d.accepted.shown,
                                           !.current.durable = d.current.shown]
      [] OTHER                -> d
=============================================================================
