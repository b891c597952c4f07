--------------------------- MODULE SyncRefinement ---------------------------
(***************************************************************************)
(* Synchronization implements Zab: every behaviour with packets, queues    *)
(* and threads is also a behaviour of the abstract protocol.               *)
(*                                                                         *)
(* In Zab, a message is a fact that remains true after the connection or   *)
(* its sender is gone. In Synchronization, it is a packet that is read and *)
(* forgotten. Therefore this module records the facts in variables that no *)
(* action reads.                                                           *)
(*                                                                         *)
(* Most reads of packets are no steps of Zab. The exceptions are an ACK    *)
(* that completes a quorum, an ACKEPOCH that is refused or answered,       *)
(* COMMIT and UPTODATE. Noticing a lost connection is no step either. The  *)
(* steps of the log thread are.                                            *)
(***************************************************************************)
EXTENDS Synchronization

VARIABLES
    \* Ghost. said[s]: the messages from the leader of s on their connection; `sync`: the leader
    \* has started to synchronize s.
    said,
    \* Ghost. known[l]: the messages that leader l has received in this term.
    known,
    \* Ghost. [crash, leave, cut]: the faults that also count in Zab. Zab does not count the
    \* crash of a server without a role, or a cut between unconnected servers, because they
    \* change nothing there. More ends of roles count as faults in Zab, because it has fewer
    \* reasons for them.
    counted

memory == <<said, known, counted>>

(***************************************************************************)
(* The state of Zab, except for the recorded facts.                        *)
(***************************************************************************)
Leads(l) == role[l] = "LEADING"
Learns(s) == role[s] = "FOLLOWING"
LeaderOf(s) == IF Leads(s) THEN s ELSE leader[s]
Joined(s) == Learns(s) /\ Open(leader[s], s)

\* The leader's epoch counts as sent once the leader has promised it.
EpochSaid == [l \in Server |-> IF accepted[l] = epoch[l] THEN epoch[l] ELSE 0]

LogOf == [l \in Server |-> CommittedHistory(l) \o pending[l]]
CommittedBy == [l \in Server |-> IF phase[l] = "BROADCAST" THEN Len(CommittedHistory(l)) ELSE 0]

\* NEWLEADER counts as acknowledged once the epoch is adopted.
Adopts(s) == \E i \in 1..Len(todo[s]) : todo[s][i].task = "current"
HasAcknowledged(s) == Learns(s) /\ (phase[s] = "BROADCAST" \/ (mode[s] = "LOG" /\ ~Adopts(s)))

PhaseOf(s) ==
    IF Leads(s) THEN phase[s]
    ELSE IF ~Learns(s) THEN "ELECTION"
    ELSE IF phase[s] = "BROADCAST" THEN "BROADCAST"
    ELSE IF HasAcknowledged(s) THEN "ACKNOWLEDGED"
    ELSE IF said[s].sync THEN "SYNCHRONIZATION"
    ELSE "DISCOVERY"

\* Between two elections, no client or server reads the tree of a server that does not serve.
TreeOf(s) == IF PhaseOf(s) \in {"ELECTION", "BROADCAST"} THEN tree[s] ELSE <<>>

(***************************************************************************)
(* Messages to a learner. While the connection is open they follow from    *)
(* the leader's state, except for that state at the start of               *)
(* synchronization.                                                        *)
(***************************************************************************)
NothingSaid == [open |-> FALSE, epoch |-> 0, history |-> <<>>, initial |-> 0, sure |-> 0, commit |-> 0,
                uptodate |-> FALSE, sync |-> FALSE]

SayingOf(s) ==
    LET l        == leader'[s]
        begins   == ~said[s].sync /\ at'[l][s] = "SYNCING"
        sync     == said[s].sync \/ begins
        whole    == IF s \in Voter \/ phase'[l] # "BROADCAST" THEN LogOf'[l] ELSE First(LogOf'[l], CommittedBy'[l])
        initial_ == IF begins THEN Len(whole) ELSE said[s].initial
        sure     == IF ~begins THEN said[s].sure
                    ELSE IF phase'[l] = "BROADCAST" THEN CommittedBy'[l] ELSE Len(whole)
    IN  [open     |-> TRUE,
         epoch    |-> EpochSaid'[l],
         history  |-> IF ~sync THEN <<>>
                      ELSE IF s \in Voter THEN LogOf'[l]
                      ELSE First(LogOf'[l], Max({initial_, CommittedBy'[l]})),
         initial  |-> initial_,
         sure     |-> sure,
         commit   |-> IF sync THEN CommittedBy'[l] ELSE 0,
         uptodate |-> sync /\ phase'[l] = "BROADCAST" /\ HasAcknowledged(s)',
         sync     |-> sync]

SaidNext(s) ==
    IF ~Learns(s)' THEN NothingSaid
    ELSE IF Joined(s)' THEN SayingOf(s)
    ELSE [said[s] EXCEPT !.open = FALSE]

StreamOf(s) == [field \in DOMAIN NothingSaid \ {"sync"} |-> said[s][field]]

(***************************************************************************)
(* Messages to a leader.                                                   *)
(***************************************************************************)
NothingKnown == [heard |-> {}, best |-> 0, promised |-> {}, synced |-> {}, acked |-> Nothing]

MoreRecentThan(s, l) ==
    \/ current[s] > current[l]
    \/ current[s] = current[l] /\ LastZxid(History(s)) > LastZxid(LogOf[l])

KnownNext(l) ==
    LET old    == known[l]
        fixed  == EpochSaid'[l] # 0
        come   == {l} \cup {s \in Server : Learns(s)' /\ leader'[s] = l /\ ~Learns(s)}
        there  == {s \in Server : Joined(s)' /\ leader'[s] = l}
        has(s) == Len(UpTo(LogOf'[l], LastZxid(Durable(s)')))
        acks(s) == IF s \notin Voter \/ (s # l /\ s \in come) THEN 0
                   ELSE IF s \in {l} \cup there /\ phase'[s] = "BROADCAST" THEN has(s)
                   ELSE old.acked[s]
    IN  IF ~Leads(l)' THEN NothingKnown
        ELSE [heard    |-> IF fixed THEN {} ELSE old.heard \cup come,
              best     |-> IF fixed THEN 0 ELSE Max({old.best} \cup {accepted[s] : s \in come}),
              promised |-> IF ~fixed \/ phase'[l] # "DISCOVERY" THEN {}
                           ELSE old.promised \cup {l} \cup
                                {s \in there : accepted'[s] # accepted[s] /\ ~MoreRecentThan(s, l)},
              synced   |-> IF phase'[l] # "SYNCHRONIZATION" THEN {}
                           ELSE old.synced \cup {l} \cup {s \in there : HasAcknowledged(s)'},
              acked    |-> [s \in Server |-> IF acks(s) <= CommittedBy'[l] THEN 0 ELSE acks(s)]]

LeadOf(l) ==
    [heard     |-> known[l].heard,
     best      |-> known[l].best,
     promised  |-> known[l].promised,
     synced    |-> known[l].synced,
     acked     |-> known[l].acked,
     epoch     |-> IF Leads(l) THEN EpochSaid[l] ELSE 0,
     log       |-> IF Leads(l) THEN LogOf[l] ELSE <<>>,
     committed |-> IF Leads(l) THEN CommittedBy[l] ELSE 0]

(***************************************************************************)
(* The refinement. All grains of Zab are separate, except "mandate": an    *)
(* election here gives the mandate and the leadership in one step. A       *)
(* server with a role counts in an election with its applied history.      *)
(***************************************************************************)
InitialDisks == [s \in Server |-> [accepted |-> InitialEpoch, current |-> InitialEpoch, history |-> InitialLog(s)]]

\* The server's reason to end its role does not matter here.
AnyLeaves == 99

Zab == INSTANCE Zab WITH
    InitialDisk   <- InitialDisks,
    MaxCounter    <- CounterLimit - 1,
    Budget        <- [txn |-> MaxTxns, crash |-> Budget.crash + Budget.power, leave |-> AnyLeaves, cut |-> Budget.cut],
    Grains        <- {"count", "sync", "log", "delivery", "links", "packets", "votes"},
    acceptedEpoch <- accepted,
    currentEpoch  <- current,
    history       <- [s \in Server |-> History(s)],
    durable       <- [s \in Server |-> Len(Durable(s))],
    leader        <- [s \in Server |-> LeaderOf(s)],
    phase         <- [s \in Server |-> PhaseOf(s)],
    tree          <- [s \in Server |-> TreeOf(s)],
    stream        <- [s \in Server |-> StreamOf(s)],
    lead          <- [l \in Server |-> LeadOf(l)],
    mandate       <- {l \in Server : Leads(l)},
    counters      <- [txn |-> faults.txns, crash |-> counted.crash, leave |-> counted.leave, cut |-> counted.cut]

ZabHolds == Zab!Spec

(***************************************************************************)
(* The faults.                                                             *)
(***************************************************************************)
Ended == {s \in Server : (Leads(s) \/ Learns(s)) /\ ~(Leads(s)' \/ Learns(s)')}
Crashed == faults'.crash + faults'.power > faults.crash + faults.power
CutOff == {s \in Server : Joined(s) /\ {s, leader[s]} \in cut' \ cut}

CountedNext ==
    [crash |-> counted.crash + IF Crashed /\ Ended # {} THEN 1 ELSE 0,
     leave |-> counted.leave + IF ~Crashed /\ \E s \in Ended : ~Zab!LostLeader(s) /\ ~Zab!LostOffice(s) THEN 1 ELSE 0,
     cut   |-> counted.cut + Cardinality(CutOff)]

MemoryInit ==
    /\ Init
    /\ said = [s \in Server |-> NothingSaid]
    /\ known = [l \in Server |-> NothingKnown]
    /\ counted = [crash |-> 0, leave |-> 0, cut |-> 0]

Remembers ==
    /\ said' = [s \in Server |-> SaidNext(s)]
    /\ known' = [l \in Server |-> KnownNext(l)]
    /\ counted' = CountedNext

MemoryNext == Next /\ Remembers

MemorySpec == MemoryInit /\ [][MemoryNext]_<<vars, memory>>
=============================================================================
