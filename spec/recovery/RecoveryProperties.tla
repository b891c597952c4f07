------------------------- MODULE RecoveryProperties -------------------------
(***************************************************************************)
(* Properties of a server's disk. Most hold for every image that a power   *)
(* loss could leave in the current state, including the image in which all *)
(* writes survive. So a model with n crashes checks n + 1 of them. The     *)
(* numbers are those of spec/properties.md.                                *)
(***************************************************************************)
EXTENDS Recovery

(***************************************************************************)
(* I14: the server can start from every image without manual help, unless  *)
(* a file was lost.                                                        *)
(***************************************************************************)
Restartable == faults.lost = 0 => \A image \in Images(disk) : Restore(image).why = ""

(***************************************************************************)
(* I12: the recovered state is exactly the state after a prefix of a       *)
(* history: all fields of all nodes, sessions and ephemeral nodes. The     *)
(* replayed transactions are the rest of that history after the label.     *)
(***************************************************************************)
IsPrefixState(found) ==
    /\ found.db = StateAt[found.db.zxid]
    /\ LET history  == HistoryTo[found.db.zxid]
           IsBehind(z) == z > found.base
       IN  found.tail = SelectSeq(history, IsBehind) /\ PositionIn(<<0>> \o history, found.base) # 0

RecoveryIsPrefix ==
    \A image \in Images(disk) : LET found == Restore(image) IN found.why = "" => IsPrefixState(found)

(***************************************************************************)
(* I12 for memory: between two transactions, a running server holds the    *)
(* state after a prefix of a history.                                      *)
(***************************************************************************)
RecoveryIsPrefixInMemory == (Running /\ applying.zxid = 0) => db = StateAt[db.zxid]

(***************************************************************************)
(* Durability, this server's part of I8 and I17: everything that it has    *)
(* acknowledged is recovered.                                              *)
(***************************************************************************)
Holds(zxid, z) == PositionIn(<<0>> \o HistoryTo[zxid], z) # 0

AckedIsDurable ==
    \A image \in Images(disk) :
        LET found == Restore(image) IN found.why = "" => Holds(found.db.zxid, AckedZxid)

(***************************************************************************)
(* If the newest snapshot is damaged, every other one that a purge keeps   *)
(* leads to the same state.                                                *)
(***************************************************************************)
KeptSnapshotsSuffice ==
    (Idle /\ phase = "BROADCAST" /\ PurgeLabel # 0) =>
        \A i \in DOMAIN disk.snaps : (IsShown(disk.snaps[i]) /\ disk.snaps[i].label >= PurgeLabel) =>
            LET found == Restore([disk EXCEPT !.snaps = <<disk.snaps[i]>>])
            IN  found.why = "" /\ found.db = Restore(disk).db

(***************************************************************************)
(* The log file that is open for appending has a name. Otherwise all that  *)
(* is written to it is lost at the next start.                             *)
(***************************************************************************)
OpenLogExists == (Idle /\ open) => Logs(disk) # <<>>

(***************************************************************************)
(* I11: the history that a server reports when it looks for a leader or    *)
(* registers with one is exactly what it would recover.                    *)
(***************************************************************************)
Advertises == Idle /\ phase \in {"LOOKING", "DISCOVERY"}

AdvertisedIsDurable ==
    Advertises => \A image \in Images(disk) :
        LET found == Restore(image)
        IN  found.why = "" => (found.db.zxid = db.zxid /\ image.current.shown = disk.current.shown)

(***************************************************************************)
(* I2: acceptedEpoch is never below currentEpoch, and neither falls below  *)
(* an epoch that this server has reported to others.                       *)
(***************************************************************************)
ToldEpoch == IF promised.term = 0 THEN 0 ELSE Terms[promised.term].epoch

EpochsAreSane ==
    \A image \in Images(disk) :
        /\ image.current.shown # Unreadable /\ image.accepted.shown # Unreadable
        /\ image.accepted.shown >= image.current.shown
        /\ image.accepted.shown >= promised.epoch
        /\ image.current.shown >= ToldEpoch

(***************************************************************************)
(* This server's part of I7 and I10: if currentEpoch e is on disk and e    *)
(* was ever established, the initial history of e is on disk too.          *)
(***************************************************************************)
InitialZxid(k) == IF Terms[k].initial = 0 THEN 0 ELSE Terms[k].history[Terms[k].initial]

EpochMeansHistory ==
    \A image \in Images(disk) :
        LET found == Restore(image)
        IN  found.why = "" =>
                \A k \in DOMAIN Terms :
                    (Terms[k].epoch = image.current.shown /\ Terms[k].committed >= Terms[k].initial)
                        => Holds(found.db.zxid, InitialZxid(k))

(***************************************************************************)
(* I13: the transactions that this server would send in a DIFF as leader   *)
(* have no gap, and end at the end of its history.                         *)
(***************************************************************************)
IsEndOf(zxids, history) ==
    /\ Len(zxids) <= Len(history)
    /\ zxids = SubSeq(history, Len(history) - Len(zxids) + 1, Len(history))

WindowHasNoGaps ==
    \A image \in Images(disk) :
        LET found == Restore(image)
        IN  found.why = "" => IsEndOf(Window(image), HistoryTo[found.db.zxid])

\* A former name, for configurations outside of this folder.
MemoryIsPrefix == RecoveryIsPrefixInMemory
=============================================================================
