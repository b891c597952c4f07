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
\* The rule, which also judges runs of the code.

KnowsAll(v) == Voter \subseteq v.known

HasFoundData(v, candidate) == \A found \in v.found : found <= candidate.history

\* A server may join a candidate without checks of its own if another server has chosen it before.
MayTakeRole(v, candidate) == candidate.isChosen \/ (KnowsAll(v) /\ HasFoundData(v, candidate))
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
    /\ mode = "standalone" => \A s \in Members : view[s].found # {}
    /\ mode' = "down" /\ Forgets(Old)
    /\ UNCHANGED <<history, first>>

StartOld == mode = "down" /\ mode' = "member" /\ UNCHANGED <<history, view, leader, first>>

\* No server votes for an older history than its own.
TakeRole(s, l) ==
    /\ history[s] <= history[l]
    /\ MayTakeRole(view[s], [history |-> history[l], isChosen |-> \E t \in Voter : leader[t] = l])
    /\ leader' = [leader EXCEPT ![s] = l]
    /\ UNCHANGED <<mode, history, view, first>>

Synchronize(s, l) ==
    /\ leader[s] = l /\ leader[l] = l
    /\ history' = [history EXCEPT ![s] = history[l]]
    /\ UNCHANGED <<mode, view, leader, first>>

Establish(l) ==
    /\ first = Nobody /\ leader[l] = l
    /\ 2 * Cardinality({s \in Members : leader[s] = l /\ history[s] = history[l]}) > Cardinality(Voter)
    /\ first' = l
    /\ UNCHANGED <<mode, history, view, leader>>

Next ==
    \/ Write \/ StopOld \/ StartOld
    \/ \E s \in Members : Ask(s) \/ Restart(s) \/ Establish(s)
    \/ \E s, t \in Members : Hear(s, t) \/ TakeRole(s, t) \/ Synchronize(s, t)

Spec == Init /\ [][Next]_vars

\* The first epoch has all writes of the standalone server.
StandaloneWritesStay == first # Nobody => mode # "standalone" /\ history[first] = history[Old]
=============================================================================
