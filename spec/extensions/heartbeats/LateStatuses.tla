---------------------------- MODULE LateStatuses ----------------------------
(***************************************************************************)
(* The election of module Partitions with statuses that arrive late, or    *)
(* never because a newer one replaces them. A server also notices a broken *)
(* link late. It takes and ends its roles by module PartitionsContract,    *)
(* and only from what it has heard.                                        *)
(***************************************************************************)
EXTENDS Partitions

CONSTANTS
    Timely,     \* TRUE if the finalize wait lasts until each linked server has been heard once
    Guarded     \* TRUE if the guards of data delay each role, as before the first epoch

VARIABLES
    \* heard[s][t]: the last status of t that s has received, or Unknown, or Silent.
    heard,
    \* phase[s]: the progress of a role. It is "new", "connected" once a quorum has connected to the leader, or "serving".
    phase

lateVars == <<vars, heard, phase>>

Unknown == [state |-> "unknown"]
Silent  == [state |-> "silent"]

Others(s)     == Voter \ {s}
OwnEpoch(s)   == IF phase[s] = "serving" THEN Epoch(s) ELSE 0
LearnersOf(l) == {s \in Others(l) : leader[s] = l /\ phase[s] # "new"}

\* The module has no promises. A term has the epoch of its leader's history, so a server has promised a later one if it has a later epoch.
Promised(s) == Epoch(s)

\* The view of module PartitionsContract.
HeardView(s) ==
    LET silent == {t \in Others(s) : heard[s][t] = Silent}
    IN  [self |-> s, voters |-> VotersOf(s), participants |-> VotersOf(s), quorums |-> QuorumsOf(s), stands |-> Stands(s),
         own |-> [history |-> HistoryOf(s), availability |-> "intact", failedTerms |-> 0],
         statuses |-> [t \in {t \in Others(s) \ silent : heard[s][t] # Unknown} |-> heard[s][t]],
         absent |-> silent, silent |-> silent, mayFollow |-> Voter, mayFill |-> {},
         leader |-> leader[s], epoch |-> OwnEpoch(s),
         term |-> [epoch |-> IF phase[s] = "new" THEN 0 ELSE Epoch(s), awaitsPromises |-> phase[s] = "new",
                   learners |-> LearnersOf(s), rejoined |-> {}],
         isAppointed |-> FALSE, disconnected |-> {}, hearsOldVoter |-> FALSE]

HasFollowers(s) == Leads(s) /\ phase[s] # "new"

Status(s) ==
    LET v    == HeardView(s)
        own  == IF Looks(s) \/ IsElected(s) THEN Contract!Candidacy(v) ELSE [isElectable |-> TRUE, handicap |-> 0]
        free == Contract!MayBeFree(v)
    IN  [state |-> StateOf(s), epoch |-> OwnEpoch(s), history |-> ToldHistory(s, OwnEpoch(s)), availability |-> "intact",
         isLeaderless |-> free, hasPreVoteQuorum |-> free /\ Stands(s) = "yes" /\ Contract!ReachesFreeQuorum(v),
         isElectable |-> own.isElectable \/ Leads(s), handicap |-> own.handicap, hasFollowers |-> HasFollowers(s),
         choice |-> IF Looks(s) THEN Contract!Choice(v) ELSE leader[s],
         promised |-> Promised(s), omitsReceiver |-> FALSE, hearsOldVoter |-> FALSE]

Hear(s, t) ==
    LET news == IF Linked(s, t) THEN Status(t) ELSE Silent
    IN  heard[s][t] # news /\ heard' = [heard EXCEPT ![s][t] = news] /\ UNCHANGED <<vars, phase>>
-----------------------------------------------------------------------------
Take(s, l) == leader' = [leader EXCEPT ![s] = l] /\ UNCHANGED <<links, established, history, left, heard, phase>>

End(s) == EndRole(s) /\ phase' = [phase EXCEPT ![s] = "new"]

\* The quorum port closes, because the term of the leader is over, or because Zab refuses a newer follower.
IsDisconnected(s) ==
    LET l == leader[s]
    IN  /\ l \notin {None, s} /\ Linked(s, l)
        /\ \/ phase[s] # "new" /\ ~(Leads(l) /\ phase[l] # "new")
           \/ phase[s] = "serving" /\ OwnEpoch(s) # OwnEpoch(l)
           \/ Leads(l) /\ Newer(s, l)

IsDue(s) ==
    IF Looks(s) THEN ~Guarded /\ Contract!MustTake(HeardView(s), TRUE)
    ELSE IsDisconnected(s) \/ Contract!MayEnd(HeardView(s))

\* A server draws its conclusions before it reports. After a lost connection, it waits for a new status of that leader.
Conclude(s) ==
    /\ IsDue(s)
    /\ IF Looks(s) THEN Take(s, Contract!Choice(HeardView(s)))
       ELSE End(s) /\ heard' = IF IsDisconnected(s) THEN [heard EXCEPT ![s][leader[s]] = Unknown] ELSE heard

WaitIsOver(s) == Timely => \A t \in links[s] \ {s} : heard[s][t] # Unknown

\* The finalize wait ends, and the guards have checked the leader.
Finalize(s) ==
    /\ Looks(s) /\ WaitIsOver(s)
    /\ LET v == HeardView(s) l == Contract!Choice(v) IN Contract!MayTake(v, l) /\ Take(s, l)
-----------------------------------------------------------------------------
\* These servers exchange packets with their leader, which ends a silence between them.
Advance(servers, next) ==
    LET Exchange(s, t) == (s \in servers /\ leader[s] = t) \/ (t \in servers /\ leader[t] = s)
    IN  /\ phase' = [s \in Voter |-> IF s \in servers THEN next ELSE phase[s]]
        /\ heard' = [s \in Voter |-> [t \in Others(s) |-> IF Exchange(s, t) /\ heard[s][t] = Silent THEN Unknown ELSE heard[s][t]]]

Gather(l) == IsElected(l) /\ phase[l] = "new" /\ IsQuorum(l, Followers(l)) /\ Advance(Followers(l), "connected") /\ UNCHANGED vars

Open(l) == phase[l] = "connected" /\ Establish(l) /\ Advance(Founders(l), "serving")

Join(s) ==
    /\ leader[s] \in established /\ Linked(s, leader[s]) /\ phase[s] # "serving"
    /\ history' = [history EXCEPT ![s] = history[leader[s]]]
    /\ Advance({s}, "serving")
    /\ UNCHANGED <<links, leader, established, left>>

Proceed(s) == Finalize(s) \/ Gather(s) \/ Open(s) \/ Join(s)
-----------------------------------------------------------------------------
\* Completes an initial state of module Partitions.
NothingHeard ==
    /\ heard = [s \in Voter |-> [t \in Others(s) |-> Unknown]]
    /\ phase = [s \in Voter |-> IF Looks(s) THEN "new" ELSE "serving"]

LateNext ==
    IF \E s \in Voter : IsDue(s) THEN \E s \in Voter : Conclude(s)
    ELSE \/ \E s \in Voter : Proceed(s) \/ (TimeOut(s) /\ End(s) /\ UNCHANGED heard) \/ \E t \in Others(s) : Hear(s, t)
         \/ ChangeLinks /\ UNCHANGED <<heard, phase>>

\* Only a status that lasts must arrive.
LateFairness ==
    \A s \in Voter : WF_lateVars(Conclude(s)) /\ WF_lateVars(Proceed(s)) /\ \A t \in Others(s) : WF_lateVars(Hear(s, t))

LateSpec == Init /\ NothingHeard /\ [][LateNext]_lateVars /\ LateFairness
-----------------------------------------------------------------------------
\* Only the server with the newest history, and then the highest id, leads. This holds if all servers look, and all links work.
BestLeads == [][\A l \in Voter : Looks(l) /\ Leads(l)' => \A s \in Others(l) : Better(l, s)]_lateVars
=============================================================================
