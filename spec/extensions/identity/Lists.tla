-------------------------------- MODULE Lists -------------------------------
(***************************************************************************)
(* A change of several voters by restarts. The old and the new list can    *)
(* each have a quorum, so a leader with one list also needs a member of    *)
(* each quorum of the other, until its epoch is established. The module    *)
(* shows that the two lists then commit no writes apart from each other.   *)
(*                                                                         *)
(* An epoch has one write, so a history is a set of epochs. A list is a    *)
(* set of votes, and a quorum has most of them. No disk is lost.           *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS FirstVoters, LastVoters, MaxEpoch

\* A server with the weight 3 has three votes, such as 1, 11 and 21.
Owners(list) == {vote % 10 : vote \in list}

Server == Owners(FirstVoters \cup LastVoters)

VARIABLES
    \* disk[s]: the epochs `accepted` and `current`, the `history`, and the records `voters` and `joint`.
    disk,
    \* The latest attempt: its `epoch`, its `leader` with its `list` and `history`, and the lists that it `needs`.
    attempt,
    \* The established epochs, each with its list.
    terms,
    \* True if an established leader has lacked a committed write of an earlier epoch.
    hasDropped

vars == <<disk, attempt, terms, hasDropped>>
-----------------------------------------------------------------------------
\* The rules, which the code must equal.

IsMajority(servers, voters) == 2 * Cardinality({vote \in voters : vote % 10 \in servers}) > Cardinality(voters)

CanSplit(one, other) == \E some \in SUBSET Owners(one) : IsMajority(some, one) /\ IsMajority(Owners(other) \ some, other)

Needed(records, list) == {last \in {records.voters, records.joint} : CanSplit(last, list)}

Meets(servers, lists) == \A last \in lists : ~IsMajority(Owners(last) \ servers, last)

\* A server does not know yet if the epoch of this leader will be established.
JointBeside(records, list) == IF CanSplit(records.voters, list) THEN records.voters ELSE records.joint
-----------------------------------------------------------------------------
Recorded(files, list) == [files EXCEPT !.voters = list, !.joint = JointBeside(files, list)]

Init ==
    /\ disk = [s \in Server |-> [accepted |-> 0, current |-> 0, history |-> {}, voters |-> FirstVoters, joint |-> {}]]
    /\ attempt = [epoch |-> 0]
    /\ terms = {[epoch |-> 0, list |-> FirstVoters]}
    /\ hasDropped = FALSE

IsNewer(one, other) ==
    one.current > other.current \/ (one.current = other.current /\ one.current \in one.history \ other.history)

MayPromise(servers, lists) == Meets(servers, lists)

\* Any server can restart with either list at any time, also with the old one again, so the list is no part of the state.
\* A server can follow a leader that its own lines omit.
Promise(l, list, servers) ==
    LET epoch == 1 + CHOOSE e \in {disk[s].accepted : s \in servers} : \A s \in servers : disk[s].accepted <= e
        needs == Needed(disk[l], list)
    IN  /\ l \in Owners(list) \cap servers /\ epoch <= MaxEpoch
        /\ IsMajority(servers, list) /\ MayPromise(servers, needs)
        /\ \A s \in servers : ~IsNewer(disk[s], disk[l])
        /\ disk' = [s \in Server |-> IF s \notin servers THEN disk[s]
                                     ELSE [(IF s = l THEN Recorded(disk[s], list) ELSE disk[s]) EXCEPT !.accepted = epoch]]
        /\ attempt' = [epoch |-> epoch, leader |-> l, list |-> list, history |-> disk[l].history, needs |-> needs]
        /\ UNCHANGED <<terms, hasDropped>>

Joins(s) == attempt.epoch > 0 /\ disk[s].accepted <= attempt.epoch /\ disk[s].current < attempt.epoch

\* A learner records the list before it has the leader's history, and can crash in between.
Record(s) ==
    /\ Joins(s) /\ disk[attempt.leader].current = attempt.epoch
    /\ disk' = [disk EXCEPT ![s] = [Recorded(@, attempt.list) EXCEPT !.accepted = attempt.epoch]]
    /\ UNCHANGED <<attempt, terms, hasDropped>>

Adopt(s) ==
    /\ Joins(s) /\ disk[s].accepted = attempt.epoch /\ disk[s].voters = attempt.list
    /\ s = attempt.leader \/ disk[attempt.leader].current = attempt.epoch
    /\ disk' = [disk EXCEPT ![s].current = attempt.epoch, ![s].history = attempt.history]
    /\ UNCHANGED <<attempt, terms, hasDropped>>

Adopters(epoch) == {s \in Server : disk[s].current = epoch /\ disk[s].accepted = epoch}

MayEstablish(servers, lists) == Meets(servers, lists)

Committed == UNION {disk[s].history : s \in Server}

Establish ==
    /\ attempt.epoch > 0 /\ [epoch |-> attempt.epoch, list |-> attempt.list] \notin terms
    /\ IsMajority(Adopters(attempt.epoch), attempt.list) /\ MayEstablish(Adopters(attempt.epoch), attempt.needs)
    /\ terms' = terms \cup {[epoch |-> attempt.epoch, list |-> attempt.list]}
    /\ hasDropped' = \E e \in Committed \ attempt.history : e <= attempt.epoch
    /\ UNCHANGED <<disk, attempt>>

\* From UPTODATE on, a server needs only the new list.
Forget(s) ==
    /\ \E term \in terms : s \in Adopters(term.epoch) /\ disk[s].voters = term.list
    /\ disk[s].joint # {}
    /\ disk' = [disk EXCEPT ![s].joint = {}]
    /\ UNCHANGED <<attempt, terms, hasDropped>>

\* An established leader counts only by its own list.
Commit(term, servers) ==
    /\ term.epoch \notin Committed
    /\ servers \subseteq Adopters(term.epoch) /\ IsMajority(servers, term.list)
    /\ disk' = [s \in Server |-> IF s \in servers THEN [disk[s] EXCEPT !.history = @ \cup {term.epoch}] ELSE disk[s]]
    /\ hasDropped' = \E other \in terms \ {term} : other.epoch >= term.epoch
    /\ UNCHANGED <<attempt, terms>>

Next ==
    \/ \E l \in Server, list \in {FirstVoters, LastVoters}, servers \in SUBSET Server : Promise(l, list, servers)
    \/ \E s \in Server : Record(s) \/ Adopt(s) \/ Forget(s)
    \/ Establish
    \/ \E term \in terms : \E servers \in SUBSET Owners(term.list) : Commit(term, servers)

Spec == Init /\ [][Next]_vars

\* No write is committed that a later established leader lacks.
ListsShareHistory == ~hasDropped
=============================================================================
