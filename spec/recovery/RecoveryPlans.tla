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
(***************************************************************************)
WriteEpoch(file, number) ==
    <<DoFile("writeTemp", file, number), DoFile("syncTemp", file, number),
      DoFile("rename", file, number), DoFile("syncName", file, number)>>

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
(***************************************************************************)
RECURSIVE UnlinkEach(_)
UnlinkEach(firsts) ==
    IF firsts = <<>> THEN <<>>
    ELSE <<DoAt("unlinkLog", Head(firsts), "cut"), Do("syncLogNames", "cut")>> \o UnlinkEach(Tail(firsts))

LogsAbove(d, z) == FirstsOf(SelectSeq(Logs(d), LAMBDA file : file.first > z))

Shortening(d, z) ==
    LET IsCut(file) == file.first <= z /\ LastOf(file.entries) > z
    IN  IF SelectSeq(Logs(d), IsCut) = <<>> THEN <<>> ELSE <<DoAt("shorten", z, "cut"), Do("syncLog", "cut")>>

CutLog(d, z) == UnlinkEach(Reversed(LogsAbove(d, z))) \o Shortening(d, z)

\* Remove unneeded snapshots or log files, then sync the directory.
UnlinkSnaps(labels, part) ==
    IF labels = <<>> THEN <<>> ELSE Mapped("unlinkSnap", labels, part) \o <<Do("syncSnapNames", part)>>
UnlinkLogs(firsts, part) ==
    IF firsts = <<>> THEN <<>> ELSE Mapped("unlinkLog", firsts, part) \o <<Do("syncLogNames", part)>>

(***************************************************************************)
(* TRUNC: back to z. Snapshots above z must not be loaded again.           *)
(***************************************************************************)
SnapsAbove(d, z) == LabelsOf(SelectSeq(Snaps(d), LAMBDA s : s.label > z))

Truncation(d, z) ==
    UnlinkSnaps(SnapsAbove(d, z), "cut") \o CutLog(d, z) \o <<Do("close", "cut"), Do("reload", "cut")>>

(***************************************************************************)
(* SNAP: memory contains the received tree, with label z. A mark says that *)
(* the snapshot will replace everything else. The snapshot is written      *)
(* beside the others, synced and renamed; this is one operation here,      *)
(* because only the existence of a temporary file matters. All other files *)
(* are removed, because they belong to another history, and then the mark  *)
(* is removed. After a crash, either the old files or only the new         *)
(* snapshot count.                                                         *)
(***************************************************************************)
Removal(d, label, part) ==
    LET IsOther(s) == IsShown(s) /\ s.label # label
        others == LabelsOf(SelectSeq(d.snaps, IsOther))
    IN  UnlinkSnaps(others, part) \o UnlinkLogs(FirstsOf(Logs(d)), part)

Unmark(labels, part) ==
    IF labels = <<>> THEN <<>> ELSE Mapped("unmark", labels, part) \o <<Do("syncSnapNames", part)>>

Marking(z)       == <<DoAt("mark", z, "install"), Do("syncSnapNames", "install")>>
Installing(part) == <<Do("install", part), Do("syncSnapNames", part)>>
ClosingLog       == <<Do("close", "install")>>

Installation(d, z) ==
    Marking(z) \o Installing("install") \o Removal(d, z, "install") \o Unmark(<<z>>, "install") \o ClosingLog

(***************************************************************************)
(* Each time before LOOKING, all readable data is made durable, because    *)
(* the server's vote describes it. After a process crash, some of it may   *)
(* still be unsynced.                                                      *)
(***************************************************************************)
MakeDurable ==
    <<Do("syncLog", "start"), Do("syncLogNames", "start"), Do("syncSnapNames", "start"), Do("syncEpochs", "start")>>

(***************************************************************************)
(* After a start: write the first snapshot of an empty server, complete an *)
(* interrupted SNAP, and remove the remains of a crash.                    *)
(***************************************************************************)
Cleanup(d) ==
    LET replacing == Replacing(d)
        Marks     == SelectSeq(d.marks, IsShown)
        removal   == IF replacing = <<>> THEN <<>> ELSE Removal(d, replacing[1].label, "start")
        unmarking == Unmark(LabelsOf(Marks), "start")
    IN  removal \o unmarking

NeedsFirstSnapshot(d) == Snaps(d) = <<>>

AtStart(d) ==
    MakeDurable \o Cleanup(d) \o <<Do("dropTemps", "start")>>
    \o (IF NeedsFirstSnapshot(d) THEN Installing("start") ELSE <<>>)
-----------------------------------------------------------------------------
(***************************************************************************)
(* The effect of one operation on a disk; `db` is the database in memory.  *)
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

WithInstalled(files, db) == WithSnap(files, Snapshot(db))

Named(files) == [i \in DOMAIN files |-> [files[i] EXCEPT !.there = "both"]]

\* The effect of a sync of the directory on its files, and on an epoch file.
SyncedNames(files) == Named(SelectSeq(files, IsShown))
SyncedRename(file) == [file EXCEPT !.durable = file.shown]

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
      [] op.do = "syncName"  -> SyncedRename(file)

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
      [] op.do = "install"    -> [d EXCEPT !.snaps = WithInstalled(@, db),
                                              !.marks = [i \in DOMAIN d.marks |-> [d.marks[i] EXCEPT !.installed = TRUE]]]
      [] op.do = "mark"       -> [d EXCEPT !.marks = <<Mark(op.at)>>]
      [] op.do = "unmark"     -> [d EXCEPT !.marks = [i \in DOMAIN d.marks |-> [d.marks[i] EXCEPT !.there = "gone"]]]
      [] op.do = "dropTemps"  -> [d EXCEPT !.accepted = WithoutTemp(@), !.current = WithoutTemp(@)]
      [] op.do = "syncLogNames"  -> [d EXCEPT !.log = SyncedNames(@)]
      [] op.do = "syncSnapNames" -> [d EXCEPT !.snaps = SyncedNames(@), !.marks = SyncedNames(@)]
      [] op.do = "syncEpochs" -> [d EXCEPT !.accepted = SyncedRename(@), !.current = SyncedRename(@)]
      [] OTHER                -> d
=============================================================================
