------------------------------ MODULE Founding ------------------------------
(***************************************************************************)
(* Only all voters together found an ensemble. A server without a history  *)
(* cannot tell a first start from a loss of its files, so a majority of    *)
(* such servers proves nothing. The module shows that no leader lacks a    *)
(* write that some disk still has, whichever disks are lost, and when.     *)
(*                                                                         *)
(* A whole term is one step, and a history is the number of its writes.    *)
(* Module Shortage has the end of the wait for intact servers.             *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Voter, MaxFaults, MaxWrites

VARIABLES
    \* files[s]:
    \*   state     "new" while s cannot tell, "lost" while it is under repair, or "intact"
    \*   hasEpoch  s has had the history of a leader
    \*   history   its writes
    files,
    \* heard[s]: the voters that s has heard since its start.
    heard,
    faults,
    \* True if a leader has lacked a write that was still on a disk.
    hasDropped

vars == <<files, heard, faults, hasDropped>>
-----------------------------------------------------------------------------
IsQuorum(servers) == 2 * Cardinality(servers) > Cardinality(Voter)

\* The rule, which the code must equal. Only an operator's consent and the data of a standalone server show that nothing is lost.
HasHeardAll(v) == Voter \subseteq v.heard

MayFound(v, leader) == ~v.mayBeNew \/ v.hasConsent \/ leader.hasEpoch \/ leader.wasStandalone \/ HasHeardAll(v)
-----------------------------------------------------------------------------
Empty == [state |-> "new", hasEpoch |-> FALSE, history |-> 0]

Init ==
    /\ files = [s \in Voter |-> Empty]
    /\ heard = [s \in Voter |-> {s}]
    /\ faults = 0
    /\ hasDropped = FALSE

LoseFiles(s) ==
    /\ faults < MaxFaults /\ faults' = faults + 1
    /\ files' = [files EXCEPT ![s] = Empty]
    /\ heard' = [heard EXCEPT ![s] = {s}]
    /\ UNCHANGED hasDropped

\* An epoch shows that the ensemble is not new. The knowledge that a voter has none can become outdated.
Hear(s, t) ==
    /\ files[s].state = "new"
    /\ files' = [files EXCEPT ![s].state = IF files[t].hasEpoch THEN "lost" ELSE @]
    /\ heard' = [heard EXCEPT ![s] = IF files[t].hasEpoch THEN {} ELSE @ \cup {t}]
    /\ UNCHANGED <<faults, hasDropped>>

\* A server that hears all voters now, and none with an epoch, speaks for them.
HearOfAll(s) ==
    /\ files[s].state = "new" /\ \A t \in Voter : ~files[t].hasEpoch
    /\ heard' = [heard EXCEPT ![s] = Voter]
    /\ UNCHANGED <<files, faults, hasDropped>>

ViewOf(s) == [mayBeNew |-> TRUE, hasConsent |-> FALSE, heard |-> heard[s]]

\* A server is intact from its first promise on, also if that leader fails.
Promise(s) ==
    /\ files[s].state = "new"
    /\ MayFound(ViewOf(s), [hasEpoch |-> FALSE, wasStandalone |-> FALSE])
    /\ files' = [files EXCEPT ![s].state = "intact"]
    /\ heard' = [heard EXCEPT ![s] = {}]
    /\ UNCHANGED <<faults, hasDropped>>

\* The intact ones of these servers elect l, which repairs the others, and can commit a write.
Term(l, servers) ==
    /\ files[l].state = "intact" /\ \A s \in servers : files[s].state # "new"
    /\ IsQuorum({s \in servers : files[s].state = "intact" /\ files[s].history <= files[l].history})
    /\ \E history \in {files[l].history} \cup ({files[l].history + 1} \cap 1..MaxWrites) :
          files' = [s \in Voter |-> IF s \in servers THEN [state |-> "intact", hasEpoch |-> TRUE, history |-> history] ELSE files[s]]
    /\ hasDropped' = \E s \in Voter : files[s].history > files[l].history
    /\ UNCHANGED <<heard, faults>>

Next ==
    \/ \E s \in Voter : LoseFiles(s) \/ Promise(s) \/ HearOfAll(s) \/ \E t \in Voter \ {s} : Hear(s, t)
    \/ \E servers \in SUBSET Voter : \E l \in servers : Term(l, servers)

Spec == Init /\ [][Next]_vars

\* Without an operator, no leader lacks a committed write that a disk still has.
NoHistoryIsReplaced == ~hasDropped
=============================================================================
