------------------------------ MODULE ZabState ------------------------------
(***************************************************************************)
(* The state of the servers in Zab, at the grain of the protocol. Disk and *)
(* memory are separate variables.                                          *)
(*                                                                         *)
(* Messages are facts that the receiver keeps and can act on later, so     *)
(* there are no queues. `stream` contains the leader's messages to a       *)
(* learner, and `lead` the messages that a leader has received. A stopped  *)
(* server and one that looks for a leader do not differ in any relevant    *)
(* way, so a crash includes the restart.                                   *)
(*                                                                         *)
(* Papers: Junqueira, Reed, Serafini, "Zab", DSN 2011, and Zab 1.0.        *)
(***************************************************************************)
EXTENDS Quorums, Histories, FormerConstants

CONSTANTS
    Nobody,         \* no server
    InitialDisk,    \* [Server -> [accepted, current : Nat, history : Seq(Txn)]]: the disks at the start
    MaxEpoch,       \* the highest epoch that is proposed
    MaxCounter,     \* the highest counter of a transaction; 2^32 - 1 on the wire
    Budget,         \* [txn, crash, leave, cut : Nat]: the maximum number of proposals and of each fault
    Grains          \* the kinds of steps that are separate, see below

(***************************************************************************)
(* Grains. A kind of step that is not in Grains happens within the step    *)
(* that enables it.                                                        *)
(*   mandate: be elected, and become leader                                *)
(*   count: send the message that completes a quorum, and act on that      *)
(*     quorum                                                              *)
(*   sync: a learner takes over the history, and then the epoch            *)
(*   log: write to the log, and flush it (needs "sync")                    *)
(*   delivery: send a commit, and apply it                                 *)
(*   links: a connection breaks, and its ends notice it                    *)
(*   evidence: separates no steps; a leader records the quorums that it    *)
(*     used                                                                *)
(*   packets: separates no steps; a leader can act on old messages, and    *)
(*     several steps of a leader or of a log can be one, as in module      *)
(*     Synchronization                                                     *)
(*   votes: separates no steps; a server with a role counts in an election *)
(*     only with its epoch, because its vote may be old                    *)
(***************************************************************************)
Apart(kind) == kind \in Grains

ASSUME GrainsAssumption ==
    /\ Grains \subseteq {"mandate", "count", "sync", "log", "delivery", "links", "evidence", "packets", "votes"}
    /\ "log" \in Grains => "sync" \in Grains

VARIABLES
    \* Disk.  The files acceptedEpoch and currentEpoch.
    acceptedEpoch, currentEpoch,
    \* Disk. history[s]: the written transactions; durable[s]: the number of flushed ones.
    history, durable,
    \* leader[s]: the server that s follows; s itself while it leads; Nobody while it looks for
    \* a leader.
    leader,
    \* phase[s]: QuorumPeer.ZabState, of each learner separately. ACKNOWLEDGED is the
    \* end of SYNCHRONIZATION: the learner has acknowledged NEWLEADER and waits for
    \* UPTODATE.
    phase,
    \* tree[s]: the applied transactions. While s looks for a leader, its vote describes them;
    \* in BROADCAST, clients see them. In other phases the tree is invisible, and the model
    \* leaves it empty.
    tree,
    \* stream[s]: the messages from the leader to learner s on their connection.
    stream,
    \* lead[l]: the messages and decisions of leader l in this term.
    lead,
    \* The servers that may become leader, or are leader.
    mandate,
    \* The number of proposed transactions, and of each fault.
    counters

diskVars == <<acceptedEpoch, currentEpoch, history, durable>>
vars == <<acceptedEpoch, currentEpoch, history, durable, leader, phase, tree, stream, lead, mandate, counters>>

(***************************************************************************)
(* Messages from a leader to a learner.                                    *)
(*   open: the connection transmits new messages                           *)
(*   epoch: LEADERINFO, or 0                                               *)
(*   history: DIFF, TRUNC or SNAP and all that follows: the learner's      *)
(*     complete history, up to the last PROPOSAL or INFORM                 *)
(*   initial: the number of transactions before NEWLEADER                  *)
(*   sure: the number of transactions that could have been committed       *)
(*     before they were sent; none of them is ever truncated               *)
(*   commit: the number of committed transactions                          *)
(*   uptodate: UPTODATE                                                    *)
(***************************************************************************)
NoStream == [open |-> FALSE, epoch |-> 0, history |-> <<>>, initial |-> 0, sure |-> 0,
             commit |-> 0, uptodate |-> FALSE]

(***************************************************************************)
(* The knowledge of a leader. Facts remain after their senders are gone.   *)
(*   epoch: the epoch that it proposes, or 0                               *)
(*   heard: the senders of FOLLOWERINFO; best: their highest acceptedEpoch *)
(*   promised: the senders of ACKEPOCH                                     *)
(*   synced: the servers that acknowledged NEWLEADER                       *)
(*   acked: [Server -> Nat]: the number of transactions acknowledged by    *)
(*     each; 0 if that is no more than the committed ones                  *)
(*   log: its history, including its proposals                             *)
(*   committed: the number of committed transactions                       *)
(***************************************************************************)
NobodyAcked == [s \in Server |-> 0]
NoLead == [epoch |-> 0, heard |-> {}, best |-> 0, promised |-> {}, synced |-> {},
           acked |-> NobodyAcked, log |-> <<>>, committed |-> 0]

LearnerPhases == {"DISCOVERY", "SYNCHRONIZATION", "ACKNOWLEDGED", "BROADCAST"}
\* The phases in which a learner receives proposals.
Receiving == {"SYNCHRONIZATION", "ACKNOWLEDGED", "BROADCAST"}

Zxids == {Marker(e) + c : e \in 0..MaxEpoch, c \in 0..MaxCounter}
HistoryOK(h) ==
    /\ DOMAIN h = 1..Len(h)
    /\ \A i \in 1..Len(h) : h[i].zxid \in Zxids /\ h[i].by \in Voter

Epochs == 0..MaxEpoch
EpochsTypeOK   == acceptedEpoch \in [Server -> Epochs] /\ currentEpoch \in [Server -> Epochs]
HistoryTypeOK  ==
    /\ DOMAIN history = Server
    /\ \A s \in Server : HistoryOK(history[s]) /\ durable[s] \in 0..Len(history[s])
RoleTypeOK     ==
    \A s \in Server : \/ leader[s] = Nobody /\ phase[s] = "ELECTION"
                      \/ leader[s] = s /\ phase[s] \in LearnerPhases \ {"ACKNOWLEDGED"}
                      \/ leader[s] \in Voter \ {s} /\ phase[s] \in LearnerPhases
StreamTypeOK   ==
    \A s \in Server :
        /\ stream[s].open \in BOOLEAN /\ stream[s].uptodate \in BOOLEAN
        /\ stream[s].epoch \in Epochs
        /\ HistoryOK(stream[s].history)
        /\ stream[s].sure <= stream[s].initial
        /\ leader[s] \in {s, Nobody} => stream[s] = NoStream
LeadTypeOK     ==
    \A l \in Server :
        /\ lead[l].epoch \in Epochs /\ lead[l].best \in Epochs
        /\ lead[l].heard \cup lead[l].promised \cup lead[l].synced \subseteq Server
        /\ DOMAIN lead[l].acked = Server
        /\ HistoryOK(lead[l].log)
        /\ lead[l].committed \in 0..Len(lead[l].log)
        /\ leader[l] # l => lead[l] = NoLead
MandateTypeOK  == mandate \subseteq Voter /\ {s \in Server : leader[s] = s} \subseteq mandate
CountersTypeOK ==
    /\ DOMAIN counters = {"txn", "crash", "leave", "cut"}
    /\ \A kind \in DOMAIN counters : counters[kind] \in 0..Budget[kind]

TypeOK ==
    /\ EpochsTypeOK
    /\ HistoryTypeOK
    /\ RoleTypeOK
    /\ StreamTypeOK
    /\ LeadTypeOK
    /\ MandateTypeOK
    /\ CountersTypeOK
-----------------------------------------------------------------------------
Durable(s) == First(history[s], durable[s])
Leads(l)   == leader[l] = l
Looks(s)   == leader[s] = Nobody

\* The learners that l can still reach.
Learners(l) == {f \in Server \ {l} : leader[f] = l /\ stream[f].open}

\* The history that s is to have in its log.
Goal(s) == IF Leads(s) THEN lead[s].log ELSE stream[s].history

Min(one, other) == IF one <= other THEN one ELSE other

\* The number of transactions in it that s knows to be committed.
Known(s) == IF Leads(s) THEN lead[s].committed ELSE Min(stream[s].commit, Len(stream[s].history))

\* The length of the longest common prefix of two histories.
Shared(one, other) ==
    CHOOSE n \in 0..Min(Len(one), Len(other)) :
        /\ First(one, n) = First(other, n)
        /\ n < Min(Len(one), Len(other)) => one[n + 1] # other[n + 1]

(***************************************************************************)
(* Elections, by contract: a server can win if its durable (currentEpoch,  *)
(* last zxid) is maximal in some quorum. A server flushes its log before   *)
(* it votes, and its vote describes its tree.                              *)
(***************************************************************************)
Claim(s) == LastZxid(IF Looks(s) THEN tree[s] ELSE Durable(s))

AtLeast(s, t) ==
    \/ currentEpoch[s] > currentEpoch[t]
    \/ currentEpoch[s] = currentEpoch[t] /\ (Claim(s) >= Claim(t) \/ (Apart("votes") /\ ~Looks(t)))

MaximalInSomeQuorum(s) ==
    /\ Weight[s] > 0
    /\ \E quorum \in Quorums : \A t \in quorum : AtLeast(s, t)

\* A server that can get a mandate. A model can let every voter have one, whatever its history.
MayLead(s) == MaximalInSomeQuorum(s)

(***************************************************************************)
(* The quorums that a leader waits for.                                    *)
(***************************************************************************)
EnoughInfo(set)     == IsQuorum(set)
EnoughPromises(set) == IsQuorum(set)
EnoughAcks(set)     == IsQuorum(set)
EnoughToCommit(set) == IsQuorum(set)
=============================================================================
