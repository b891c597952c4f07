---------------------------- MODULE RecoveryDisk ----------------------------
(***************************************************************************)
(* The disk of one server: its content, the part that survives a failure,  *)
(* and the state that a start recovers from it. A disk is a record with    *)
(* log files and snapshots in the order of their names, marks of snapshots *)
(* that replace everything else, and the two epoch files.                  *)
(*                                                                         *)
(* Three kinds of writes can be incomplete: bytes of a file, a directory   *)
(* entry (a new or removed file), and the rename of an epoch file. Each    *)
(* becomes durable with its own sync.                                      *)
(*                                                                         *)
(* Apache: FileTxnLog, FileSnap, FileTxnSnapLog.restore, QuorumPeer        *)
(* .loadDataBase, AtomicFileWritingIdiom.                                  *)
(***************************************************************************)
EXTENDS RecoveryTree

(***************************************************************************)
(* State of a directory entry: "both" means that it exists durably;        *)
(* "shown" that it exists, but is not durable; "gone" that it is removed,  *)
(* but can reappear after a power loss.                                    *)
(*                                                                         *)
(* A log file is named after its first transaction. Its header links to    *)
(* the previous log file, which Apache's headers do not. A file has        *)
(* readable entries and durable entries; one list is a prefix of the       *)
(* other. `torn` means that a partial entry follows, and everything behind *)
(* it is unreadable. A file without entries that is not torn may lack its  *)
(* header.                                                                 *)
(***************************************************************************)
LogFile(first, link)   == [first |-> first, link |-> link, entries |-> <<>>, durable |-> <<>>,
                           torn |-> FALSE, there |-> "shown"]
KeptLog(entries, link) == [LogFile(entries[1], link) EXCEPT !.entries = entries, !.durable = entries,
                                                            !.there = "both"]
\* whole: the snapshot is readable; synced: its bytes are durable.
Snapshot(db)        == [label |-> db.zxid, nodes |-> db.nodes, sessions |-> db.sessions,
                        whole |-> TRUE, synced |-> TRUE, there |-> "shown"]
KeptSnapshot(db)    == [Snapshot(db) EXCEPT !.there = "both"]

\* A mark says that the snapshot with this label replaces all other files once it is installed.
\* An older snapshot can have the same label. On a real disk, a temporary file shows that the
\* new one is not installed yet.
Mark(label)         == [label |-> label, installed |-> FALSE, there |-> "shown"]

\* An epoch file: its number now and after a power loss; the number in the temporary file, 0 if
\* there is none; TRUE if the last written bytes are durable.
Unreadable          == 99
EpochFile(number)   == [shown |-> number, durable |-> number, temp |-> 0, solid |-> TRUE]

DiskWith(log, snaps, accepted, current) ==
    [log |-> log, snaps |-> snaps, marks |-> <<>>, accepted |-> EpochFile(accepted), current |-> EpochFile(current)]

IsShown(file)       == file.there # "gone"
Logs(d)             == SelectSeq(d.log, IsShown)
Snaps(d)            == SelectSeq(d.snaps, IsShown)

RECURSIVE EntriesOf(_)
EntriesOf(files)    == IF files = <<>> THEN <<>> ELSE Head(files).entries \o EntriesOf(Tail(files))
Entries(d)          == EntriesOf(Logs(d))
Last(sequence)      == sequence[Len(sequence)]
LastOf(zxids)       == IF zxids = <<>> THEN 0 ELSE Last(zxids)

LogIsDurable(d)     ==
    \A i \in DOMAIN d.log : d.log[i].there = "both" /\ d.log[i].durable = d.log[i].entries

(***************************************************************************)
(* Power loss. Any prefix of the unsynced bytes survives, and the last     *)
(* entry can be torn. Each unsynced directory entry and rename either      *)
(* survives or not.                                                        *)
(***************************************************************************)
LogImages(file) ==
    LET longer == IF Len(file.entries) > Len(file.durable) THEN file.entries ELSE file.durable
        least  == Smaller(Len(file.entries), Len(file.durable))
        stays  == {<<[file EXCEPT !.entries = SubSeq(longer, 1, n), !.durable = SubSeq(longer, 1, n),
                                  !.torn = @ \/ n < Len(file.entries), !.there = "both"]>>
                      : n \in least..Len(longer)}
    IN  IF file.there = "both" THEN stays ELSE stays \cup {<<>>}

SnapImages(file) ==
    LET stays == {<<[file EXCEPT !.whole = readable, !.synced = TRUE, !.there = "both"]>>
                     : readable \in IF file.synced THEN {file.whole} ELSE {file.whole, FALSE}}
    IN  IF file.there = "both" THEN stays ELSE stays \cup {<<>>}

MarkImages(file) ==
    IF file.there = "both" THEN {<<file>>} ELSE {<<[file EXCEPT !.there = "both"]>>, <<>>}

RECURSIVE ImagesOfLogs(_)
ImagesOfLogs(files) ==
    IF files = <<>> THEN {<<>>}
    ELSE {one \o rest : one \in LogImages(Head(files)), rest \in ImagesOfLogs(Tail(files))}

RECURSIVE ImagesOfSnaps(_)
ImagesOfSnaps(files) ==
    IF files = <<>> THEN {<<>>}
    ELSE {one \o rest : one \in SnapImages(Head(files)), rest \in ImagesOfSnaps(Tail(files))}

RECURSIVE ImagesOfMarks(_)
ImagesOfMarks(files) ==
    IF files = <<>> THEN {<<>>}
    ELSE {one \o rest : one \in MarkImages(Head(files)), rest \in ImagesOfMarks(Tail(files))}

EpochImages(file) ==
    LET numbers == {file.shown, file.durable} \cup
                   (IF file.temp = 0 /\ ~file.solid THEN {Unreadable} ELSE {})
        temps   == IF file.temp = 0 \/ file.solid THEN {file.temp} ELSE {file.temp, Unreadable}
    IN  {[shown |-> number, durable |-> number, temp |-> temp, solid |-> TRUE]
            : number \in numbers, temp \in temps}

Images(d) ==
    {[log |-> log, snaps |-> snaps, marks |-> marks, accepted |-> accepted, current |-> current]
        : log \in ImagesOfLogs(d.log), snaps \in ImagesOfSnaps(d.snaps), marks \in ImagesOfMarks(d.marks),
          accepted \in EpochImages(d.accepted), current \in EpochImages(d.current)}

(***************************************************************************)
(* Start: recover the newest readable snapshot and the log after its       *)
(* label. If there is a mark, use only the snapshot that it names. Refuse  *)
(* every state that no crash can cause. The real server refuses it only if *)
(* data may be missing, and otherwise logs its assumption. These states    *)
(* are:                                                                    *)
(*                                                                         *)
(*   - no snapshot although other files exist: the first start writes a    *)
(*     snapshot before anything else;                                      *)
(*   - an unreadable snapshot, without a log that contains its             *)
(*     transactions;                                                       *)
(*   - a gap in the log after the snapshot, found by zxids or, at the      *)
(*     start of an epoch, by links;                                        *)
(*   - an unreadable epoch file, or a currentEpoch or last transaction     *)
(*     above acceptedEpoch.                                                *)
(***************************************************************************)
InOrder(zxids, after) ==
    \A i \in DOMAIN zxids : Follows(zxids[i], IF i = 1 THEN after ELSE zxids[i - 1])

\* Every log file after the label links to its predecessor.
RECURSIVE AreLinked(_, _, _)
AreLinked(files, last, label) ==
    files = <<>> \/
        LET file == Head(files)
        IN  /\ file.first > label => file.link = last
            /\ AreLinked(Tail(files), Larger(last, LastOf(file.entries)), label)

\* The log contains all transactions of a snapshot with this label.
LeadsTo(d, label) == PositionIn(Entries(d), label) # 0

\* The snapshots and log files that a start considers.
Replacing(d) ==
    LET IsPresent(mark) ==
            IsShown(mark) /\ mark.installed /\ \E i \in DOMAIN d.snaps : IsShown(d.snaps[i]) /\ d.snaps[i].label = mark.label
    IN  SelectSeq(d.marks, IsPresent)

Counted(d) ==
    LET marks == Replacing(d)
        IsNamed(s) == s.label = marks[1].label
    IN  IF marks = <<>> THEN d ELSE [d EXCEPT !.snaps = SelectSeq(d.snaps, IsNamed), !.log = <<>>]

IsBlank(d) == Logs(d) = <<>> /\ Snaps(d) = <<>> /\ d.accepted.shown = 0 /\ d.current.shown = 0

HasGap(d, base, tail) == ~InOrder(tail, base.zxid) \/ ~AreLinked(Logs(d), base.zxid, base.zxid)

\* The reasons for which a server does not start; "" if there is none.
HistoryRefusal(d, usable, base, tail) ==
    CASE usable = <<>> /\ ~IsBlank(d) -> "NO_SNAPSHOT"
      [] \E i \in DOMAIN d.snaps : LET s == d.snaps[i] IN
            IsShown(s) /\ s.label > base.zxid /\ ~LeadsTo(d, s.label) -> "SNAPSHOT_LOST"
      [] HasGap(d, base, tail) -> "GAP"
      [] OTHER -> ""

EpochRefusal(accepted, current, last) ==
    CASE accepted = Unreadable \/ current = Unreadable -> "EPOCH_UNREADABLE"
      [] current > accepted \/ EpochOf(last) > accepted -> "EPOCH_ABOVE_ACCEPTED"
      [] OTHER -> ""

OrElse(reason, other) == IF reason # "" THEN reason ELSE other

Refusal(d, usable, base, tail, last) ==
    OrElse(HistoryRefusal(d, usable, base, tail), EpochRefusal(d.accepted.shown, d.current.shown, last))

\* why: the reason for a refusal, or ""; base: the label; tail: the replayed transactions.
Restore(disk0) ==
    LET d == Counted(disk0)
        IsUsable(s) == s.there # "gone" /\ s.whole
        usable == SelectSeq(d.snaps, IsUsable)
        base   == IF usable = <<>> THEN EmptyDatabase
                  ELSE [nodes |-> Last(usable).nodes, sessions |-> Last(usable).sessions, zxid |-> Last(usable).label]
        tail   == SelectSeq(Entries(d), LAMBDA z : z > base.zxid)
    IN  [why |-> Refusal(d, usable, base, tail, IF tail = <<>> THEN base.zxid ELSE Last(tail)),
         db |-> Replayed(base, tail), base |-> base.zxid, tail |-> tail]

(***************************************************************************)
(* The transactions that this server could send in a DIFF as leader: those *)
(* that it replayed (FileTxnSnapLog, ZKDatabase.addCommittedProposal and   *)
(* getProposalsFromTxnLog).                                                *)
(***************************************************************************)
Window(d) == Restore(d).tail
=============================================================================
