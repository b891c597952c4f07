--------------------------- MODULE RecoveryReach ---------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens, or that a situation never occurs which a property is     *)
(* about. For each there is a model that violates it.                      *)
(***************************************************************************)
EXTENDS RecoveryProperties

(***************************************************************************)
(* Actions.                                                                *)
(***************************************************************************)
Numbers == 0..LongestHistory

NeverStart            == ~ENABLED Start
NeverProceed          == ~ENABLED Proceed
NeverJoin             == ~ENABLED (\E k \in DOMAIN Terms : Join(k))
NeverDiff             == ~ENABLED (\E n \in Numbers : Diff(n))
NeverTrunc            == ~ENABLED (\E n \in Numbers : Trunc(n))
NeverSnap             == ~ENABLED (\E i, j, n \in Numbers \ {0} : Snap(i, j, n))
NeverReceive          == ~ENABLED Receive
NeverWrite            == ~ENABLED Write
NeverSyncFile         == ~ENABLED SyncFile
NeverFlushAndAck      == ~ENABLED FlushAndAck
NeverApply            == ~ENABLED Apply
NeverTakeSnapshot     == ~ENABLED TakeSnapshot
NeverCopySessions     == ~ENABLED CopySessions
NeverCopyNode         == ~ENABLED (\E p \in Path : CopyNode(p))
NeverNameSnapshot     == ~ENABLED NameSnapshot
NeverSyncSnapshotName == ~ENABLED SyncSnapshotName
NeverPurge            == ~ENABLED Purge
NeverSoftRestart      == ~ENABLED SoftRestart
NeverKill             == ~ENABLED Kill
NeverPowerLoss        == ~ENABLED PowerLoss
NeverLoseFile         == ~ENABLED LoseFile

(***************************************************************************)
(* The disk: more than one possible image; a torn entry at the end; a log  *)
(* file without a header; a removed file that can reappear; a temporary    *)
(* file left by a crash; transactions of an epoch above currentEpoch; an   *)
(* older history beside a received snapshot, or beside the mark of a       *)
(* snapshot that is not installed.                                         *)
(***************************************************************************)
SomeLog(Is(_))  == \E i \in DOMAIN disk.log : Is(disk.log[i])
SomeSnap(Is(_)) == \E i \in DOMAIN disk.snaps : Is(disk.snaps[i])

NeverLosesEntries    == ~\E image \in Images(disk) : Len(Entries(image)) < Len(Entries(disk))
NeverTornTail        == ~SomeLog(LAMBDA file : file.torn)
NeverEmptyFile       == ~(up = "DOWN" /\ SomeLog(LAMBDA file : file.entries = <<>> /\ ~file.torn))
NeverComesBack       == ~SomeLog(LAMBDA file : file.there = "gone")
NeverLeftoverTemp    == ~(up = "DOWN" /\ disk.current.temp # 0)
NeverHistoryFirst    == ~(EpochOf(LastOf(Entries(disk))) > disk.current.shown)
NeverOldLineage      == ~(up = "DOWN" /\ Replacing(disk) # <<>> /\ Removal(disk, disk.marks[1].label, "start") # <<>>)
NeverIdleMark        == ~(up = "DOWN" /\ disk.marks # <<>> /\ Replacing(disk) = <<>>)

(***************************************************************************)
(* Snapshots: one that contains more than its label says; one whose        *)
(* content matches no transaction's state until the log is replayed; an    *)
(* unreadable one that an older snapshot and the log replace.              *)
(***************************************************************************)
Content(s) == [nodes |-> s.nodes, sessions |-> s.sessions]
StateOf(z) == [nodes |-> StateAt[z].nodes, sessions |-> StateAt[z].sessions]

NeverFuzzy    == ~SomeSnap(LAMBDA s : Content(s) # StateOf(s.label))
NeverMixture  == ~SomeSnap(LAMBDA s : \A z \in Labels : Content(s) # StateOf(z))
NeverFallBack ==
    ~(/\ Restore(disk).why = ""
      /\ SomeSnap(LAMBDA s : IsShown(s) /\ ~s.whole /\ s.label > Restore(disk).base))

(***************************************************************************)
(* Threads: a transaction is applied before it is durable here; a role     *)
(* ends while proposals wait for the log thread, or while a received       *)
(* snapshot is only in memory.                                             *)
(***************************************************************************)
NeverAheadOfLog    ==
    ~(phase = "BROADCAST" /\ PositionIn(DurableEntries, db.zxid) = 0 /\ Restore(disk).base < db.zxid)
NeverDrains        == [][(phase' = "LOOKING" /\ up' = "RUNNING" /\ phase = "BROADCAST") => queue = <<>>]_vars
NeverInterrupted   == [][(phase' = "LOOKING" /\ up' = "RUNNING" /\ phase = "SYNCHRONIZATION")
                            => db.zxid = Restore(disk).db.zxid]_vars

(***************************************************************************)
(* The ensemble: a leader removes transactions that this server            *)
(* acknowledged; a leader requests a truncation that is impossible because *)
(* this server has only a received snapshot; the server reports its        *)
(* history; a start refuses a damaged disk.                                *)
(***************************************************************************)
NeverTakenBack    == [][promised'.count >= promised.count]_vars
NeverCannotGoBack ==
    ~(/\ Idle /\ phase = "DISCOVERY" /\ db.zxid # 0 /\ PositionIn(History, db.zxid) = 0
      /\ \A i \in DOMAIN History : History[i] < db.zxid => ~CanGoBackTo(History[i]))
NeverAdvertises   == ~(Advertises /\ db.zxid # 0)
NeverRefuses      == up # "REFUSED"
=============================================================================
