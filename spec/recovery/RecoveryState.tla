--------------------------- MODULE RecoveryState ---------------------------
(***************************************************************************)
(* The state of one server: its disk, its memory, its threads, its         *)
(* promises to others, and the number of faults. Each variable has a       *)
(* comment and a type invariant.                                           *)
(***************************************************************************)
EXTENDS RecoveryPlans

CONSTANTS
    InitialDisk,    \* the disk at the start; all of it is durable
    Budget,         \* [kill, power, soft, lost, snapshot : Nat]: the maximum number of each
    Atomic,         \* the procedures that are one step: "log", "epoch", "cut", "install", "start",
                    \* "traversal", "transaction", "purge"
    Retain,         \* the number of snapshots that a purge keeps
    MaxQueue        \* the maximum number of proposals that wait for the log thread

VARIABLES
    \* The disk, see RecoveryDisk.
    disk,
    \* "DOWN", "RUNNING", or "REFUSED" if the last start found an unusable disk.
    up,
    \* The phase of Zab: LOOKING, DISCOVERY, SYNCHRONIZATION, BROADCAST; LOOKING while not
    \* running.
    phase,
    \* The last term in which this server took part, or 0.
    term,
    \* The database in memory; zxid is lastProcessedZxid.
    db,
    \* The transaction that is partly applied, and the number of applied operations; zxid 0 if
    \* there is none.
    applying,
    \* The remaining operations of the main thread, see RecoveryPlans.
    plan,
    \* Proposals that wait for the log thread (SyncRequestProcessor.queuedRequests).
    queue,
    \* The newest log file is open for appending (FileTxnLog.logStream).
    open,
    \* The snapshot in progress: its label, the copied data, the nodes still to copy; step is
    \* NONE, SESSIONS, NODES or NAMED.
    taking,
    \* Ghost. The state on which other servers rely: `epoch` is the highest epoch that this
    \* server has promised; `term` and `count` are the term of its last acknowledgement and the
    \* number of acknowledged transactions. A later leader without these transactions removes
    \* them unless they are committed. `decided` is the number of transactions of its term that
    \* this server knows to be committed.
    promised,
    \* The number of faults of each kind, and of snapshots started.
    faults

vars == <<disk, up, phase, term, db, applying, plan, queue, open, taking, promised, faults>>

NothingApplying == [zxid |-> 0, done |-> 0]
NothingTaken    == [step |-> "NONE", label |-> 0, sessions |-> {}, nodes |-> <<>>, todo |-> {}]

IsSequenceOf(sequence, Elements) ==
    DOMAIN sequence = 1..Len(sequence) /\ \A i \in DOMAIN sequence : sequence[i] \in Elements

Labels == Zxids \cup {0}

NodesTypeOK(nodes) ==
    /\ DOMAIN nodes \subseteq Path
    /\ \A p \in DOMAIN nodes :
          /\ DOMAIN nodes[p] = {"czxid", "mzxid", "pzxid", "version", "cversion", "owner"}
          /\ {nodes[p].czxid, nodes[p].mzxid, nodes[p].pzxid} \subseteq Labels
          /\ {nodes[p].version, nodes[p].cversion, nodes[p].owner} \subseteq Nat

LogTypeOK ==
    \A i \in DOMAIN disk.log : LET file == disk.log[i] IN
        /\ DOMAIN file = {"first", "link", "entries", "durable", "torn", "there"}
        /\ file.first \in Zxids /\ file.link \in Labels
        /\ IsSequenceOf(file.entries, Zxids) /\ IsSequenceOf(file.durable, Zxids)
        /\ file.torn \in BOOLEAN
        /\ file.there \in {"both", "shown", "gone"}
        /\ i > 1 => disk.log[i - 1].first < file.first

SnapsTypeOK ==
    \A i \in DOMAIN disk.snaps : LET file == disk.snaps[i] IN
        /\ DOMAIN file = {"label", "nodes", "sessions", "whole", "synced", "there"}
        /\ file.label \in Labels
        /\ NodesTypeOK(file.nodes)
        /\ file.whole \in BOOLEAN /\ file.synced \in BOOLEAN
        /\ file.there \in {"both", "shown", "gone"}
        /\ i > 1 => disk.snaps[i - 1].label < file.label

EpochFileTypeOK(file) ==
    /\ DOMAIN file = {"shown", "durable", "temp", "solid"}
    /\ {file.shown, file.durable, file.temp} \subseteq Nat
    /\ file.solid \in BOOLEAN

DiskTypeOK     == /\ DOMAIN disk = {"log", "snaps", "marks", "accepted", "current"}
                  /\ LogTypeOK /\ SnapsTypeOK
                  /\ \A i \in DOMAIN disk.marks : disk.marks[i].label \in Labels
                  /\ EpochFileTypeOK(disk.accepted) /\ EpochFileTypeOK(disk.current)
UpTypeOK       == up \in {"DOWN", "RUNNING", "REFUSED"}
PhaseTypeOK    == phase \in {"LOOKING", "DISCOVERY", "SYNCHRONIZATION", "BROADCAST"}
TermTypeOK     == term \in {0} \cup DOMAIN Terms
DbTypeOK       == /\ DOMAIN db = {"nodes", "sessions", "zxid"}
                  /\ NodesTypeOK(db.nodes) /\ db.zxid \in Labels
ApplyingTypeOK == /\ DOMAIN applying = {"zxid", "done"}
                  /\ applying.zxid \in Labels /\ applying.done \in Nat
PlanTypeOK     == \A i \in DOMAIN plan : DOMAIN plan[i] = {"do", "file", "at", "part"}
QueueTypeOK    == IsSequenceOf(queue, Zxids)
OpenTypeOK     == open \in BOOLEAN
TakingTypeOK   == /\ DOMAIN taking = {"step", "label", "sessions", "nodes", "todo"}
                  /\ taking.step \in {"NONE", "SESSIONS", "NODES", "NAMED"}
                  /\ taking.label \in Labels /\ NodesTypeOK(taking.nodes) /\ taking.todo \subseteq Path
PromisedTypeOK == /\ DOMAIN promised = {"epoch", "term", "count", "decided"}
                  /\ promised.epoch \in Nat /\ promised.term \in {0} \cup DOMAIN Terms 
                  /\ promised.count \in Nat /\ promised.decided \in Nat
FaultsTypeOK   == /\ DOMAIN faults = {"kill", "power", "soft", "lost", "snapshot"}
                  /\ \A kind \in DOMAIN faults : faults[kind] \in 0..Budget[kind]

(***************************************************************************)
(* Memory without a meaning in the current state has one canonical value.  *)
(***************************************************************************)
CanonicalOK ==
    /\ up # "RUNNING" => /\ phase = "LOOKING" /\ db = EmptyDatabase /\ plan = <<>> /\ queue = <<>> /\ ~open
    /\ phase # "BROADCAST" => taking = NothingTaken /\ applying = NothingApplying
    /\ applying.zxid = 0 <=> applying.done = 0
    /\ taking.step = "NONE" => taking = NothingTaken

TypeOK ==
    /\ DiskTypeOK
    /\ UpTypeOK
    /\ PhaseTypeOK
    /\ TermTypeOK
    /\ DbTypeOK
    /\ ApplyingTypeOK
    /\ PlanTypeOK
    /\ QueueTypeOK
    /\ OpenTypeOK
    /\ TakingTypeOK
    /\ PromisedTypeOK
    /\ FaultsTypeOK
    /\ CanonicalOK
-----------------------------------------------------------------------------
Running      == up = "RUNNING"
Idle         == Running /\ plan = <<>>
\* All steps except faults need a running server; its term is the one in which it takes part.
History      == Terms[term].history
Initial      == Terms[term].initial
Committed    == Terms[term].committed

\* The number of the term's transactions that this server has received, in its log or on the way
\* to it.
Received     == PositionIn(History, LastOf(Entries(disk) \o queue))

\* After synchronization by a snapshot, the log starts after that snapshot and can be empty.
Known        == Larger(Received, PositionIn(History, db.zxid))

\* The last acknowledged transaction, as a zxid.
AckedZxid    == IF promised.count = 0 THEN 0 ELSE Terms[promised.term].history[promised.count]
Acknowledged(count) == [promised EXCEPT !.term = term, !.count = Larger(@, count)]
=============================================================================
