------------------------------ MODULE Identity ------------------------------
(***************************************************************************)
(* The id of an ensemble. Servers with different ids ignore each other, so *)
(* a second id in one ensemble would split it for ever. This module shows  *)
(* that crashes and changes of the leader cause none.                      *)
(*                                                                         *)
(* Zab is left out. Any voter can lead at any time, also beside others,    *)
(* and a server can follow any leader that accepts it.                     *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS
    Server,
    Voter,
    MaxIds,     \* the maximum number of drawn ids
    Mutants     \* the active errors; {} for the correct protocol

Mutant(name) == name \in Mutants

NoId == 0
Nobody == 0

VARIABLES
    \* id[s]: the id in the memory of s; stored[s]: the one on its disk.
    id, stored,
    \* leader[s]: the server that s follows, itself if it leads, or Nobody.
    leader,
    \* learners[l]: the connections of leader l, each with the id that the learner has reported.
    \* The leader may not have noticed that a learner has left.
    learners,
    \* told[s]: the id on its way to s from its leader, or NoId.
    told,
    \* The number of drawn ids. Each is different from all others.
    drawn

vars == <<id, stored, leader, learners, told, drawn>>

Init ==
    /\ id = [s \in Server |-> NoId]
    /\ stored = id
    /\ told = id
    /\ leader = [s \in Server |-> Nobody]
    /\ learners = [s \in Server |-> {}]
    /\ drawn = 0

\* Two servers exchange votes and packets unless both have ids, and these differ.
Accepts(s, t) == id[s] = NoId \/ id[t] = NoId \/ id[s] = id[t]

Lead(l) ==
    /\ l \in Voter /\ leader[l] = Nobody
    /\ leader' = [leader EXCEPT ![l] = l]
    /\ UNCHANGED <<id, stored, learners, told, drawn>>

Follow(s, l) ==
    /\ leader[s] = Nobody /\ leader[l] = l /\ Accepts(s, l)
    /\ leader' = [leader EXCEPT ![s] = l]
    /\ learners' = [learners EXCEPT ![l] = {c \in @ : c.server # s} \cup {[server |-> s, id |-> id[s]]}]
    /\ UNCHANGED <<id, stored, told, drawn>>

EndsRole(s) ==
    /\ leader' = [leader EXCEPT ![s] = Nobody]
    /\ learners' = [learners EXCEPT ![s] = {}]
    /\ told' = [told EXCEPT ![s] = NoId]

\* A role ends only when the disk is idle. Otherwise the next leader could adopt an id that its only server forgets.
Leave(s) ==
    /\ leader[s] # Nobody
    /\ stored[s] = id[s] \/ Mutant("LeavesBeforeStore")
    /\ EndsRole(s)
    /\ UNCHANGED <<id, stored, drawn>>

Crash(s) == EndsRole(s) /\ id' = [id EXCEPT ![s] = stored[s]] /\ UNCHANGED <<stored, drawn>>

Store(s) == stored[s] # id[s] /\ stored' = [stored EXCEPT ![s] = id[s]] /\ UNCHANGED <<id, leader, learners, told, drawn>>

\* A quorum is not enough: an absent voter may be the only one with an earlier id.
MayDraw(l) ==
    LET present == {l} \cup {c.server : c \in learners[l]}
    IN  /\ \A c \in learners[l] : c.id = NoId
        /\ IF Mutant("QuorumDraws") THEN \E s \in Voter \ {l} : s \in present ELSE Voter \subseteq present

Draw(l) ==
    /\ leader[l] = l /\ id[l] = NoId /\ MayDraw(l) /\ drawn < MaxIds
    /\ drawn' = drawn + 1
    /\ id' = [id EXCEPT ![l] = drawn']
    /\ UNCHANGED <<stored, leader, learners, told>>

Adopt(l) ==
    /\ leader[l] = l /\ id[l] = NoId
    /\ \E c \in learners[l] : c.id # NoId /\ id' = [id EXCEPT ![l] = c.id]
    /\ UNCHANGED <<stored, leader, learners, told, drawn>>

\* The leader sends only a stored id. Otherwise an observer could be the only server that keeps it.
Tell(l, s) ==
    /\ leader[l] = l /\ leader[s] = l /\ id[l] # NoId
    /\ \E c \in learners[l] : c.server = s /\ c.id # id[l]
    /\ stored[l] = id[l] \/ Mutant("TellsBeforeStore")
    /\ told' = [told EXCEPT ![s] = id[l]]
    /\ UNCHANGED <<id, stored, leader, learners, drawn>>

Learn(s) ==
    /\ told[s] # NoId
    /\ id' = [id EXCEPT ![s] = told[s]]
    /\ told' = [told EXCEPT ![s] = NoId]
    /\ UNCHANGED <<stored, leader, learners, drawn>>

Next ==
    \/ \E s \in Server : Lead(s) \/ Leave(s) \/ Crash(s) \/ Store(s) \/ Draw(s) \/ Adopt(s) \/ Learn(s)
    \/ \E s, l \in Server : Follow(s, l) \/ Tell(l, s)

Spec == Init /\ [][Next]_vars

\* No two disks of the ensemble have different ids.
OneId == \A s, t \in Server : stored[s] = NoId \/ stored[t] = NoId \/ stored[s] = stored[t]
=============================================================================
