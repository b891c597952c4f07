------------------------------ MODULE Bootstrap -----------------------------
(***************************************************************************)
(* The first election of an ensemble that grows from a standalone server.  *)
(* The new servers are a quorum. If they elected one of themselves, the    *)
(* old server would have to discard its data. So a server asks the silent  *)
(* voters before its first role, and waits while one has newer data.       *)
(*                                                                         *)
(* The module assumes that the operator stops the standalone server only   *)
(* when all new servers have found it, and restarts none of them between   *)
(* then and the first epoch. Votes are left out: any server can be chosen. *)
(* A history is the number of its transactions.                            *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Voter,
    Old,        \* the voter that begins in standalone mode
    Apache,     \* the new voters that make no checks
    MaxWrites

Nobody == 0

VARIABLES
    \* The old server is "standalone", "down", or a "member".
    mode,
    \* history[s]: the transactions of s.
    history,
    \* view[s]: all that s has learned since its start. It has heard or asked the voters `known`,
    \* and standalone servers have answered with the histories `found`.
    view,
    \* leader[s]: the server that s follows, itself if it leads, or Nobody.
    leader,
    \* The leader of the first epoch, or Nobody.
    first

vars == <<mode, history, view, leader, first>>
-----------------------------------------------------------------------------
\* The rules, which also judge runs of the code.

KnowsAll(v) == Voter \subseteq v.known

HasFoundData(v, candidate) == \A found \in v.found : found <= candidate.history

\* A server may join a candidate without checks of its own if another server has made them before.
MayTakeRole(v, candidate) == candidate.isChosen \/ (KnowsAll(v) /\ HasFoundData(v, candidate))

IsQuorum(servers) == 2 * Cardinality(servers) > Cardinality(Voter)

(***************************************************************************)
(* The election takes a role at once if the notification n of a leader, or *)
(* of this server's follower, completes a quorum of its round. If n comes  *)
(* from Apache, nobody has made the checks, so n must wait. The view also  *)
(* has `self`, its `vote`, and the `followers` of the sender.              *)
(*                                                                         *)
(* Only ChecksPass protects data. The other conditions keep elections      *)
(* short: they exempt each notification that cannot cause such a role, and *)
(* a leader that has its quorum anyway.                                    *)
(***************************************************************************)
IsUnchecked(self, n) == n.isOfApache /\ n.isDecision /\ n.epoch = 0 /\ n.leader \in {self, n.from}

ChecksPass(v, n) == KnowsAll(v) /\ HasFoundData(v, v.vote) /\ v.vote.history <= n.history

NeedsThisServer(v, n) == n.leader = v.self \/ ~IsQuorum(v.followers)

HoldsDecision(v, n) ==
    /\ IsUnchecked(v.self, n) /\ n.isOfRound /\ ~v.isInFinalizeWait
    /\ ~ChecksPass(v, n)
    /\ NeedsThisServer(v, n)
-----------------------------------------------------------------------------
AtStart(s) == [known |-> {s}, found |-> {}]

Members == IF mode = "member" THEN Voter ELSE Voter \ {Old}

Init ==
    /\ mode = "standalone"
    /\ history = [s \in Voter |-> IF s = Old THEN 1 ELSE 0]
    /\ view = [s \in Voter |-> AtStart(s)]
    /\ leader = [s \in Voter |-> Nobody]
    /\ first = Nobody

\* The standalone server continues to write, so its answers become outdated.
Write ==
    /\ mode = "standalone" /\ history[Old] < MaxWrites
    /\ history' = [history EXCEPT ![Old] = @ + 1]
    /\ UNCHANGED <<mode, view, leader, first>>

Hear(s, t) == view' = [view EXCEPT ![s].known = @ \cup {t}] /\ UNCHANGED <<mode, history, leader, first>>

\* A server keeps an answer, also if the standalone server gives no further one.
Remembered(found, answers) == IF answers = {} THEN found ELSE answers

Ask(s) ==
    /\ LET answers == IF mode = "standalone" THEN {history[Old]} ELSE {}
       IN  view' = [view EXCEPT ![s] = [known |-> Voter, found |-> Remembered(@.found, answers)]]
    /\ UNCHANGED <<mode, history, leader, first>>

Forgets(s) == view' = [view EXCEPT ![s] = AtStart(s)] /\ leader' = [leader EXCEPT ![s] = Nobody]

Restart(s) == mode = "standalone" /\ Forgets(s) /\ UNCHANGED <<mode, history, first>>

StopOld ==
    /\ mode = "standalone" => \A s \in Members \ Apache : view[s].found # {}
    /\ mode' = "down" /\ Forgets(Old)
    /\ UNCHANGED <<history, first>>

StartOld == mode = "down" /\ mode' = "member" /\ UNCHANGED <<history, view, leader, first>>

\* No server votes for an older history than its own.
TakeRole(s, l) ==
    /\ history[s] <= history[l]
    /\ s \in Apache \/ MayTakeRole(view[s], [history |-> history[l], isChosen |-> \E t \in Voter \ Apache : leader[t] = l])
    /\ leader' = [leader EXCEPT ![s] = l]
    /\ UNCHANGED <<mode, history, view, first>>

\* Server s votes for c, and holds the decision of Apache's server t.
Holds(s, t, c) ==
    LET v == [self |-> s, known |-> view[s].known, found |-> view[s].found, vote |-> [history |-> history[c]],
              isInFinalizeWait |-> FALSE, followers |-> {u \in Voter \ {s} : leader[u] = t}]
        n == [from |-> t, leader |-> leader[t], history |-> history[leader[t]], epoch |-> 0,
              isOfApache |-> TRUE, isDecision |-> TRUE, isOfRound |-> TRUE]
    IN  HoldsDecision(v, n)

\* Outdated votes complete the quorum.
HearDecision(s, t, c) ==
    /\ leader[t] \in {s, t} /\ history[s] <= history[c]
    /\ ~Holds(s, t, c)
    /\ leader' = [leader EXCEPT ![s] = leader[t]]
    /\ UNCHANGED <<mode, history, view, first>>

\* The last two steps stand for Zab. Their conditions describe its roles, and are no rules of this module.
Synchronize(s, l) ==
    /\ leader[s] = l /\ leader[l] = l
    /\ history' = [history EXCEPT ![s] = history[l]]
    /\ UNCHANGED <<mode, view, leader, first>>

Establish(l) ==
    /\ first = Nobody /\ leader[l] = l
    /\ IsQuorum({s \in Members : leader[s] = l /\ history[s] = history[l]})
    /\ first' = l
    /\ UNCHANGED <<mode, history, view, leader>>

Next ==
    \/ Write \/ StopOld \/ StartOld
    \/ \E s \in Members : Restart(s) \/ Establish(s)
    \/ \E s, t \in Members : TakeRole(s, t) \/ Synchronize(s, t)
    \/ \E s \in Members \ Apache : Ask(s) \/ \E t \in Members : Hear(s, t) \/ \E u \in Apache : HearDecision(s, u, t)

Spec == Init /\ [][Next]_vars

\* The first epoch has all writes of the standalone server.
StandaloneWritesStay == first # Nobody => mode # "standalone" /\ history[first] = history[Old]

\* Apache's server waits for its quorum until initLimit, so a needless hold costs that time. None
\* remains once a server knows all voters, and votes for the same leader, which has all writes.
CheckedDecisionPasses ==
    \A s \in Members \ Apache, t \in Apache :
        (leader[t] \in {s, t} /\ view[s].known = Voter /\ history[leader[t]] = history[Old]) => ~Holds(s, t, leader[t])

\* A leader with a quorum begins no further round, so a hold on its decision would not end.
LeaderWithQuorumPasses ==
    \A s \in Members \ Apache, t \in Apache :
        (leader[t] = t /\ IsQuorum({u \in Voter \ {s} : leader[u] = t})) => \A c \in Members : ~Holds(s, t, c)
=============================================================================
