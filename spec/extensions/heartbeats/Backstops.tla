----------------------------- MODULE Backstops ------------------------------
(***************************************************************************)
(* Two rules against faults that would end the term of every next leader   *)
(* in the same way. Neither rule needs to know the cause.                  *)
(*                                                                         *)
(*  - A link can carry heartbeats, but no data. The failed terms of a      *)
(*    leader become its handicap, so the candidates take turns.            *)
(*  - Every new leader can pause for longer than the silence limit. Each   *)
(*    deposed leader raises this limit.                                    *)
(*                                                                         *)
(* A model replaces Followers and FailedTerms of module Partitions by      *)
(* Reached and Counted.                                                    *)
(***************************************************************************)
EXTENDS Partitions

CONSTANTS
    DataPaths,      \* the possible values of `carries`
    FirstFailures,  \* the failure counts that earlier faults can have left
    MaxCount,       \* the bound of all counts
    PauseLength     \* the backoff that outlasts the pause of a new leader; 0 if leaders do not pause

VARIABLES
    \* carries[l]: l itself, and the servers that can get data from l if they are linked.
    carries,
    \* failures[s]: the terms of s as leader that have failed since the last calm period.
    failures,
    \* backoff[s]: the leaders that have fallen silent since the last calm period, as far as s knows.
    backoff

ownVars == <<carries, failures, backoff>>
allVars == <<vars, ownVars>>

Bounded(count) == IF count < MaxCount THEN count ELSE MaxCount
Highest(counts) == CHOOSE count \in counts : \A other \in counts : other <= count

\* Replaces Followers.
Reached(l) == {s \in links[l] \cap carries[l] : leader[s] = l}

\* Replaces FailedTerms.
Counted(s) == failures[s]
-----------------------------------------------------------------------------
(***************************************************************************)
(* A term has failed unless heartbeats explain its end. The count also     *)
(* catches up with those of the linked servers. Otherwise a server that    *)
(* has restarted during a long outage would win every election until it    *)
(* has failed as often as they have.                                       *)
(***************************************************************************)
Fail(s) ==
    LET count == Bounded(Highest({failures[s] + 1} \cup {failures[t] : t \in links[s]}))
    IN  /\ failures' = IF ReachesQuorum(s) THEN [failures EXCEPT ![s] = count] ELSE failures
        /\ UNCHANGED <<carries, backoff>>

Leave(s) == (LeaveRole(s) \/ TimeOut(s) \/ GiveUp(s)) /\ IF Leads(s) THEN Fail(s) ELSE UNCHANGED ownVars

\* initLimit is the longest timeout, so the other servers have taken their steps when it ends. It also ends their attempts.
Abandon(l) ==
    /\ IsElected(l) /\ ~IsQuorum(l, Founders(l))
    /\ \A s \in Voter : ~MayFollow(s, l) /\ (Looks(s) \/ ~Free(s))
    /\ leader' = [s \in Voter |-> IF leader[s] = l THEN None ELSE leader[s]]
    /\ Fail(l)
    /\ UNCHANGED <<links, established, history, left>>

\* A leader adopts its epoch before it sends data, so a failed attempt can leave it with the newest history.
Adopt(l) ==
    /\ IsElected(l) /\ ~IsQuorum(l, Founders(l)) /\ Spend("writes")
    /\ history' = [history EXCEPT ![l] = Append(@, Epoch(l))]
    /\ UNCHANGED <<links, leader, established, ownVars>>
-----------------------------------------------------------------------------
\* Both ends of a link use the longer one of their backoffs.
LinkBackoff(l, s) == Highest({backoff[l], backoff[s]})

OutlastsPause(l) == IsQuorum(l, {s \in Founders(l) : s = l \/ LinkBackoff(l, s) >= PauseLength})

Raised(count) == Bounded(count + 1)

\* The paused leader need not notice its own silence, so only the followers count it.
Depose(l) ==
    /\ IsElected(l) /\ IsQuorum(l, Founders(l)) /\ ~OutlastsPause(l)
    /\ leader' = [s \in Voter |-> IF leader[s] = l /\ Linked(s, l) THEN None ELSE leader[s]]
    /\ backoff' = [s \in Voter |-> IF s # l /\ leader[s] = l /\ Linked(s, l)
                                THEN Raised(LinkBackoff(l, s)) ELSE backoff[s]]
    /\ UNCHANGED <<links, established, history, left, carries, failures>>

Serves(s) == ~Looks(s) /\ Healthy(leader[s]) /\ s \in Reached(leader[s])

\* A minute passes in a working role.
Calm(s) ==
    /\ Serves(s)
    /\ failures' = [failures EXCEPT ![s] = 0]
    /\ backoff' = [backoff EXCEPT ![s] = 0]
    /\ UNCHANGED <<vars, carries>>
-----------------------------------------------------------------------------
BackstopsInit ==
    /\ Init
    /\ carries \in DataPaths
    /\ failures \in [Voter -> FirstFailures]
    /\ backoff = [s \in Voter |-> 0]

Attempt(s) ==
    \/ (Lead(s) \/ Follow(s) \/ (OutlastsPause(s) /\ Establish(s))) /\ UNCHANGED ownVars
    \/ Leave(s) \/ Abandon(s) \/ Depose(s)

BackstopsNext == \E s \in Voter : Attempt(s) \/ Adopt(s) \/ Calm(s)

BackstopsSpec ==
    /\ BackstopsInit /\ [][BackstopsNext]_allVars
    /\ \A s \in Voter : WF_allVars(Attempt(s)) /\ WF_allVars(Calm(s))
-----------------------------------------------------------------------------
\* All servers of a quorum are linked, and exchange data.
HasHealthyQuorum == \E quorum \in Majorities : \A s \in quorum : quorum \subseteq links[s] \cap carries[s]

\* A healthy quorum gets a lasting leader, whatever is wrong with the other servers.
QuorumGetsLeader == <>[](HasHealthyQuorum => HasLeader)

\* The servers of a working leader return to the usual silence limit, and lose their handicaps.
BackstopsEnd == <>[](\A s \in Voter : Serves(s) => backoff[s] = 0 /\ failures[s] = 0)
=============================================================================
