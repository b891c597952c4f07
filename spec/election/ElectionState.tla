--------------------------- MODULE ElectionState ---------------------------
(***************************************************************************)
(* The state of the servers in an election: their disks, their memory, and *)
(* the number of faults. Each variable has a comment and a type invariant. *)
(***************************************************************************)
EXTENDS Links

CONSTANTS
    InitialDisk,    \* [Server -> [epoch : Nat, accepted : Nat, zxid : Nat]]: the disks at the start
    Late,           \* the servers that are not running at the start
    MaxRound,       \* the highest round that a server starts
    MaxEpoch,       \* the highest epoch that is established
    Budget,         \* [crash, cut, loss : Nat]: the maximum number of each fault
    Timely          \* BOOLEAN: timers are longer than all delays, see Quiet below

VARIABLES
    \* Durable. epoch[s]: the file currentEpoch (QuorumPeer.getCurrentEpoch).
    epoch,
    \* Durable. zxid[s]: the last transaction in the log or the newest snapshot.
    zxid,
    \* processed[s]: the last zxid in memory (QuorumPeer.getLastLoggedZxid, which reads
    \* ZKDatabase.getDataTreeLastProcessedZxid). It survives the end of a role, but not a crash.
    processed,
    \* state[s]: QuorumPeer.ServerState, or "DOWN".
    state,
    \* clock[s]: the election round (FastLeaderElection.logicalclock); 0 while down.
    clock,
    \* vote[s]: the proposal while LOOKING (proposedLeader, proposedZxid, proposedEpoch), then
    \* the final vote (QuorumPeer.currentVote). Its round is always clock[s].
    vote,
    \* received[s][t]: the latest notification of t in this round (recvset). The entry of s
    \* itself is its own proposal.
    received,
    \* outside[s][t]: the latest notification of t as FOLLOWING or LEADING, in any round
    \* (outofelection).
    outside,
    \* waiting[s]: a quorum shares the proposal of s, and s waits for a better vote
    \* (finalizeWait).
    waiting,
    \* synced[s]: the established epoch that s leads or has joined, or 0.
    synced,
    \* Ghost. entitled[s]: the durable history of s was maximal in some quorum when s last
    \* started to look for a leader. FALSE for servers that neither look nor lead. No action
    \* reads it.
    entitled,
    \* The number of faults of each kind.
    faults

DiskVars == <<epoch, zxid>>
MemoryVars == <<processed, state, clock, vote, received, outside, waiting, synced, entitled>>
vars == <<epoch, zxid, processed, state, clock, vote, received, outside, waiting, synced, entitled,
          faults, wire, last, cut>>

EpochTypeOK     == epoch \in [Server -> Nat]
ZxidTypeOK      == zxid \in [Server -> Nat]
ProcessedTypeOK == processed \in [Server -> Nat]
StateTypeOK     == state \in [Server -> {"DOWN", "LOOKING", "FOLLOWING", "LEADING", "OBSERVING"}]
ClockTypeOK     == clock \in [Server -> 0..MaxRound]
VoteTypeOK      == vote \in [Server -> Vote]
TableTypeOK(table) ==
    /\ DOMAIN table = Server
    /\ \A s \in Server :
          /\ DOMAIN table[s] = Server
          /\ \A t \in Server : NotificationTypeOK(table[s][t])
ReceivedTypeOK  == TableTypeOK(received)
OutsideTypeOK   == TableTypeOK(outside)
WaitingTypeOK   == waiting \in [Server -> BOOLEAN]
SyncedTypeOK    == synced \in [Server -> 0..MaxEpoch]
EntitledTypeOK  == entitled \in [Server -> BOOLEAN]
FaultsTypeOK    ==
    /\ DOMAIN faults = {"crash", "cut", "loss"}
    /\ \A kind \in DOMAIN faults : faults[kind] \in 0..Budget[kind]

(***************************************************************************)
(* Memory without a meaning in the current state has one canonical value.  *)
(***************************************************************************)
CanonicalOK ==
    \A s \in Server :
        /\ state[s] = "DOWN" => (clock[s] = 0 /\ processed[s] = zxid[s])
        /\ waiting[s] => state[s] = "LOOKING"
        /\ synced[s] # 0 => state[s] \notin {"DOWN", "LOOKING"}
        /\ entitled[s] => state[s] \in {"LOOKING", "LEADING"}
        /\ state[s] # "LOOKING" =>
              \A t \in Server : received[s][t] = Unheard /\ outside[s][t] = Unheard

TypeOK ==
    /\ EpochTypeOK
    /\ ZxidTypeOK
    /\ ProcessedTypeOK
    /\ StateTypeOK
    /\ ClockTypeOK
    /\ VoteTypeOK
    /\ ReceivedTypeOK
    /\ OutsideTypeOK
    /\ WaitingTypeOK
    /\ SyncedTypeOK
    /\ EntitledTypeOK
    /\ FaultsTypeOK
    /\ WireTypeOK
    /\ LastTypeOK
    /\ CutTypeOK
    /\ CanonicalOK
-----------------------------------------------------------------------------
NobodyHeard == [t \in Server |-> Unheard]
NoVote      == [leader |-> 0, zxid |-> 0, epoch |-> 0]

(***************************************************************************)
(* A server's first vote in a round: itself with its own history. An       *)
(* observer starts with the lowest vote, which names no voter              *)
(* (FastLeaderElection.getInitId, getInitLastLoggedZxid, getPeerEpoch).    *)
(***************************************************************************)
InitialVote(s) ==
    IF s \in Voter THEN [leader |-> s, zxid |-> processed[s], epoch |-> epoch[s]] ELSE NoVote

Up(s)           == state[s] # "DOWN"
Connected(s, d) == Up(s) /\ Up(d) /\ {s, d} \notin cut
Reachable(s)    == {d \in Server : Connected(s, d)}

\* The notification that s sends now if asked.
Standing(s) == Notification(state[s], vote[s], clock[s])

(***************************************************************************)
(* The file acceptedEpoch. Here an epoch is established in one step, so    *)
(* acceptedEpoch differs from currentEpoch only by promises made before    *)
(* the start.                                                              *)
(***************************************************************************)
MaxOf(numbers) == CHOOSE top \in numbers : \A other \in numbers : other <= top
Accepted(s)    == MaxOf({epoch[s], InitialDisk[s].accepted})

(***************************************************************************)
(* Durable histories are compared by epoch, then by zxid.                  *)
(***************************************************************************)
AtLeast(s, t) == epoch[s] > epoch[t] \/ (epoch[s] = epoch[t] /\ zxid[s] >= zxid[t])

MaximalInSomeQuorum(s) ==
    /\ s \in Voter
    /\ Weight[s] > 0
    /\ \E quorum \in Quorums : \A t \in quorum : AtLeast(s, t)

(***************************************************************************)
(* The voters whose entry in a table has the same vote as `note`, and TRUE *)
(* if they are a quorum (FastLeaderElection.getVoteTracker).               *)
(***************************************************************************)
Supporting(table, note) == {t \in Server : table[t] # Unheard /\ SameVote(table[t], note)}
SupportingInRound(table, note) ==
    {t \in Server : table[t] # Unheard /\ SameVoteInRound(table[t], note)}

Suffices(set) == IsQuorum(set)

(***************************************************************************)
(* Timers. In a timely model, a timer expires only when all notifications  *)
(* between connected servers are received and no server waits for a better *)
(* vote. In other models it can expire at any time, as in a network with   *)
(* unbounded delays.                                                       *)
(***************************************************************************)
Quiet == AllDelivered /\ \A s \in Server : ~waiting[s]
TimerMayEnd == Timely => Quiet
=============================================================================
