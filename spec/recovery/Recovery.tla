------------------------------ MODULE Recovery ------------------------------
(***************************************************************************)
(* One server and its disk over several terms of the ensemble. The server  *)
(* promises epochs, is synchronized by DIFF, TRUNC or SNAP, logs and       *)
(* acknowledges proposals, applies commits, takes snapshots of a changing  *)
(* tree, and purges old files. It can stop at any moment, by a process     *)
(* crash, a power loss or the end of its role. It then restarts from its   *)
(* disk.                                                                   *)
(*                                                                         *)
(* Reading order: RecoveryTree, RecoveryDisk, RecoveryPlans,               *)
(* RecoveryState, RecoveryFollowing, this module, RecoveryProperties.      *)
(*                                                                         *)
(* Apache: FinalRequestProcessor, FileTxnSnapLog, ZKDatabase, PurgeTxnLog, *)
(* QuorumPeer.loadDataBase.                                                *)
(***************************************************************************)
EXTENDS RecoveryFollowing

Init ==
    /\ disk = InitialDisk
    /\ up = "DOWN"
    /\ phase = "LOOKING"
    /\ term = 0
    /\ db = EmptyDatabase
    /\ applying = NothingApplying
    /\ plan = <<>>
    /\ queue = <<>>
    /\ open = FALSE
    /\ taking = NothingTaken
    /\ promised = [epoch |-> InitialDisk.accepted.shown, term |-> 0, count |-> 0, decided |-> 0]
    /\ faults = [kill |-> 0, power |-> 0, soft |-> 0, lost |-> 0, snapshot |-> 0]

(***************************************************************************)
(* Commits. A received transaction is applied when it is committed, even   *)
(* if it is not durable on this server yet. Its operations are applied one *)
(* by one, and the database takes its zxid after the last of them.         *)
(***************************************************************************)
NextToApply == IF applying.zxid # 0 THEN applying.zxid ELSE History[PositionIn(History, db.zxid) + 1]

PartlyApplied(z, op) == AfterOperation(db, z, op)

Apply ==
    /\ Idle /\ phase = "BROADCAST"
    /\ applying.zxid # 0 \/ PositionIn(History, db.zxid) < Smaller(Committed, Known)
    /\ LET z    == NextToApply
           ops  == SubSeq(Operations[z], applying.done + 1, Len(Operations[z]))
           last == Len(ops) = 1 \/ "transaction" \in Atomic
       IN  /\ promised' = [promised EXCEPT !.decided = PositionIn(History, z)]
           /\ IF last
              THEN /\ db' = AfterOperations(db, z, ops)
                   /\ applying' = NothingApplying
              ELSE /\ db' = PartlyApplied(z, ops[1])
                   /\ applying' = [zxid |-> z, done |-> applying.done + 1]
    /\ UNCHANGED <<disk, up, phase, term, plan, queue, open, taking, faults>>

(***************************************************************************)
(* A snapshot of the tree while it changes. First the log is flushed and a *)
(* new log file starts. Then the server records the zxid as the label,     *)
(* copies the sessions, and copies each node with its list of children.    *)
(* The snapshot can contain transactions applied meanwhile. So the log     *)
(* must be durable up to the last of them before the snapshot gets its     *)
(* final name.                                                             *)
(***************************************************************************)
TreeIsCommitted == PositionIn(History, db.zxid) <= Committed

MayRollLog == LogIsDurable(disk)

TakeSnapshot ==
    /\ Idle /\ phase = "BROADCAST" /\ taking.step = "NONE"
    /\ faults.snapshot < Budget.snapshot
    /\ \A i \in DOMAIN disk.snaps : disk.snaps[i].label # db.zxid
    /\ TreeIsCommitted
    /\ MayRollLog
    /\ open' = FALSE
    /\ faults' = [faults EXCEPT !.snapshot = @ + 1]
    /\ taking' = IF "traversal" \in Atomic
                 THEN [step |-> "NODES", label |-> db.zxid, sessions |-> db.sessions, nodes |-> db.nodes, todo |-> {}]
                 ELSE [NothingTaken EXCEPT !.step = "SESSIONS", !.label = db.zxid]
    /\ UNCHANGED <<disk, up, phase, term, db, applying, plan, queue, promised>>

CopySessions ==
    /\ Idle /\ taking.step = "SESSIONS"
    /\ taking' = [taking EXCEPT !.step = "NODES", !.sessions = db.sessions, !.todo = {"/"}]
    /\ UNCHANGED <<disk, up, phase, term, db, applying, plan, queue, open, promised, faults>>

CopyNode(p) ==
    /\ Idle /\ taking.step = "NODES" /\ p \in taking.todo
    /\ taking' = IF p \notin DOMAIN db.nodes
                 THEN [taking EXCEPT !.todo = @ \ {p}]
                 ELSE [taking EXCEPT !.nodes = Put(@, p, db.nodes[p]),
                                     !.todo = (@ \ {p}) \cup ChildrenIn(db.nodes, p)]
    /\ UNCHANGED <<disk, up, phase, term, db, applying, plan, queue, open, promised, faults>>

DurableEntries ==
    LET IsNamed(file) == file.there = "both"
        files == SelectSeq(disk.log, IsNamed)
    IN  EntriesOf([i \in DOMAIN files |-> [files[i] EXCEPT !.entries = files[i].durable]])

LogCoversTree == PositionIn(DurableEntries, Larger(db.zxid, applying.zxid)) # 0
TakenSnapshot == Snapshot([nodes |-> taking.nodes, sessions |-> taking.sessions, zxid |-> taking.label])

NameSnapshot ==
    /\ Idle /\ taking.step = "NODES" /\ taking.todo = {}
    /\ LogCoversTree
    /\ disk' = [disk EXCEPT !.snaps = WithSnap(@, TakenSnapshot)]
    /\ taking' = [taking EXCEPT !.step = "NAMED"]
    /\ UNCHANGED <<up, phase, term, db, applying, plan, queue, open, promised, faults>>

SyncSnapshotName ==
    /\ Idle /\ taking.step = "NAMED"
    /\ disk' = AfterOnDisk(Do("syncSnapNames", "traversal"), disk, db)
    /\ taking' = NothingTaken
    /\ UNCHANGED <<up, phase, term, db, applying, plan, queue, open, promised, faults>>

(***************************************************************************)
(* Purge: remove old snapshots, and the log files that no remaining        *)
(* snapshot needs because a later log file begins at or before the oldest  *)
(* label. The server does not wait until the removals are durable.         *)
(***************************************************************************)
PurgeLabel ==   \* of the oldest remaining snapshot; 0 if there are too few to purge
    LET snaps == Snaps(disk)
    IN  IF Len(snaps) < Retain \/ taking.step = "NAMED" THEN 0 ELSE snaps[Len(snaps) + 1 - Retain].label

BeginsBy(i, label)     == IsShown(disk.log[i]) /\ disk.log[i].first <= label
IsSuperseded(i, label) == BeginsBy(i, label) /\ \E j \in DOMAIN disk.log : j > i /\ BeginsBy(j, label)

MayPurgeLog(i) == IsSuperseded(i, PurgeLabel)

MayPurgeSnap(i) == IsShown(disk.snaps[i]) /\ disk.snaps[i].label < PurgeLabel

PurgeWith(logs, snaps) ==
    /\ disk' = [disk EXCEPT
          !.log = [i \in DOMAIN disk.log |->
                      IF i \in logs THEN [disk.log[i] EXCEPT !.there = "gone"] ELSE disk.log[i]],
          !.snaps = [i \in DOMAIN disk.snaps |->
                      IF i \in snaps THEN [disk.snaps[i] EXCEPT !.there = "gone"] ELSE disk.snaps[i]]]
    /\ UNCHANGED <<up, phase, term, db, applying, plan, queue, open, taking, promised, faults>>

Purge ==
    /\ Idle /\ phase = "BROADCAST"
    /\ LET logs  == {i \in DOMAIN disk.log : MayPurgeLog(i)}
           snaps == {i \in DOMAIN disk.snaps : MayPurgeSnap(i)}
       IN  IF "purge" \in Atomic
           THEN logs \cup snaps # {} /\ PurgeWith(logs, snaps)
           ELSE \/ \E i \in logs : PurgeWith({i}, {})
                \/ \E i \in snaps : PurgeWith({}, {i})

MustReload   == phase = "SYNCHRONIZATION"
ApplyingRest == <<Do("forward", "start")>>

(***************************************************************************)
(* The end of a role without a restart. The log thread finishes its queue, *)
(* and the rest of the log is applied to memory. Memory with the remains   *)
(* of an interrupted synchronization is discarded, and rebuilt from disk   *)
(* as after a start.                                                       *)
(***************************************************************************)
SoftRestart ==
    /\ Running /\ phase # "LOOKING" /\ applying.zxid = 0
    /\ faults.soft < Budget.soft
    /\ faults' = [faults EXCEPT !.soft = @ + 1]
    /\ phase' = "LOOKING"
    /\ taking' = NothingTaken
    /\ plan' = IF MustReload THEN <<Do("close", "start"), Do("reload", "start")>> \o AtStart(disk)
               ELSE Appends(queue, open) \o MakeDurable \o ApplyingRest
    /\ queue' = <<>>
    /\ UNCHANGED <<disk, up, term, db, applying, open, promised>>

(***************************************************************************)
(* The process crashes, and everything that it has written survives. Or    *)
(* the power fails, which can also happen while the process is down.       *)
(***************************************************************************)
GoDown ==
    /\ up' = "DOWN" /\ phase' = "LOOKING"
    /\ db' = EmptyDatabase /\ applying' = NothingApplying
    /\ plan' = <<>> /\ queue' = <<>> /\ open' = FALSE /\ taking' = NothingTaken

Kill ==
    /\ Running
    /\ faults.kill < Budget.kill
    /\ faults' = [faults EXCEPT !.kill = @ + 1]
    /\ GoDown
    /\ UNCHANGED <<disk, term, promised>>

PowerLoss ==
    /\ up # "REFUSED"
    /\ faults.power < Budget.power
    /\ faults' = [faults EXCEPT !.power = @ + 1]
    /\ \E image \in Images(disk) : disk' = image /\ (Running \/ image # disk)
    /\ GoDown
    /\ UNCHANGED <<term, promised>>

(***************************************************************************)
(* Start.                                                                  *)
(***************************************************************************)
Start ==
    /\ up = "DOWN"
    /\ LET found == Restore(disk)
       IN  IF found.why # ""
           THEN up' = "REFUSED" /\ UNCHANGED <<db, plan, open>>
           ELSE /\ up' = "RUNNING"
                /\ db' = found.db
                /\ plan' = AtStart(disk)
                /\ open' = FALSE
    /\ UNCHANGED <<disk, phase, term, applying, queue, taking, promised, faults>>

(***************************************************************************)
(* Damage while the server is down: a snapshot is lost or unreadable, or a *)
(* log file is lost. The lost log file is never the last one with entries, *)
(* because that would look like a shorter log, which one disk alone cannot *)
(* reveal.                                                                 *)
(***************************************************************************)
LoseFile ==
    /\ up = "DOWN"
    /\ faults.lost < Budget.lost
    /\ Images(disk) = {disk}
    /\ faults' = [faults EXCEPT !.lost = @ + 1]
    /\ \/ \E i \in DOMAIN disk.log :
             /\ \E j \in DOMAIN disk.log : j > i /\ disk.log[j].entries # <<>>
             /\ disk' = [disk EXCEPT !.log = SubSeq(@, 1, i - 1) \o SubSeq(@, i + 1, Len(@))]
       \/ \E i \in DOMAIN disk.snaps :
             \/ disk' = [disk EXCEPT !.snaps = SubSeq(@, 1, i - 1) \o SubSeq(@, i + 1, Len(@))]
             \/ disk' = [disk EXCEPT !.snaps[i].whole = FALSE]
    /\ UNCHANGED <<up, phase, term, db, applying, plan, queue, open, taking, promised>>
-----------------------------------------------------------------------------
Next ==
    \/ Start
    \/ Proceed
    \/ \E k \in DOMAIN Terms : Join(k)
    \/ \E n \in 0..LongestHistory : Diff(n) \/ Trunc(n)
    \/ \E i, j, n \in 1..LongestHistory : Snap(i, j, n)
    \/ Receive \/ Write \/ SyncFile \/ FlushAndAck
    \/ Apply
    \/ TakeSnapshot \/ CopySessions \/ (\E p \in Path : CopyNode(p)) \/ NameSnapshot \/ SyncSnapshotName
    \/ Purge
    \/ SoftRestart \/ Kill \/ PowerLoss \/ LoseFile

Spec == Init /\ [][Next]_vars
=============================================================================
