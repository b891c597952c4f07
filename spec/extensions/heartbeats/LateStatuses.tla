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
    phase,
    \* hearsay[s]: the last epoch that s has tried to join by hearsay, and whether that attempt is "new", "late" or "over".
    hearsay

lateVars == <<vars, heard, phase, hearsay>>

\* The pairs of linked servers whose election ports are blocked for each other. A model can replace it.
Muted == {}

Unknown == [state |-> "unknown"]
Silent  == [state |-> "silent"]

Others(s)     == Voter \ {s}
OwnEpoch(s)   == IF phase[s] = "serving" THEN Epoch(s) ELSE 0
LearnersOf(l) == {s \in Others(l) : leader[s] = l /\ phase[s] # "new"}

\* The module has no promises. A term has the epoch of its leader's history, so a server has promised a later one if it has a later epoch.
Promised(s) == Epoch(s)

LastEpoch(s) == IF hearsay[s].epoch > Promised(s) THEN hearsay[s].epoch ELSE Promised(s)

\* The view of module PartitionsContract.
HeardView(s) ==
    LET silent == {t \in Others(s) : heard[s][t] = Silent}
    IN  [self |-> s, voters |-> VotersOf(s), participants |-> VotersOf(s), quorums |-> QuorumsOf(s), stands |-> Stands(s),
         lastEpoch |-> LastEpoch(s),
         hearsay |-> IF hearsay[s].attempt = "over" THEN 0 ELSE hearsay[s].epoch,
         beats |-> IF hearsay[s].attempt = "late" THEN Contract!AppointedBeats + 1 ELSE 0,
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
    LET news == IF Linked(s, t) /\ {s, t} \notin Muted THEN Status(t) ELSE Silent
    IN  heard[s][t] # news /\ heard' = [heard EXCEPT ![s][t] = news] /\ UNCHANGED <<vars, phase, hearsay>>
-----------------------------------------------------------------------------
Take(s, l) ==
    LET epochs == {heard[s][t].epoch : t \in {t \in Contract!Witnesses(HeardView(s)) : heard[s][t].choice = l}}
    IN  /\ leader' = [leader EXCEPT ![s] = l]
        /\ hearsay' = IF epochs = {} THEN hearsay
                      ELSE [hearsay EXCEPT ![s] = [epoch |-> CHOOSE e \in epochs : \A f \in epochs : f <= e, attempt |-> "new"]]
        /\ UNCHANGED <<links, established, history, left, heard, phase>>

End(s) == EndRole(s) /\ phase' = [phase EXCEPT ![s] = "new"] /\ hearsay' = [hearsay EXCEPT ![s].attempt = "over"]

\* The wait for the leader ends. An established leader with an open quorum port answers sooner.
Expire(s) ==
    /\ hearsay[s].attempt = "new" /\ phase[s] = "new" /\ ~(leader[s] \in established /\ Linked(s, leader[s]))
    /\ hearsay' = [hearsay EXCEPT ![s].attempt = "late"]
    /\ UNCHANGED <<vars, heard, phase>>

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
        /\ UNCHANGED hearsay

Gather(l) == IsElected(l) /\ phase[l] = "new" /\ IsQuorum(l, Followers(l)) /\ Advance(Followers(l), "connected") /\ UNCHANGED vars

Open(l) == phase[l] = "connected" /\ Establish(l) /\ Advance(Founders(l), "serving")

Join(s) ==
    /\ leader[s] \in established /\ Linked(s, leader[s]) /\ phase[s] # "serving"
    /\ history' = [history EXCEPT ![s] = history[leader[s]]]
    /\ Advance({s}, "serving")
    /\ UNCHANGED <<links, leader, established, left>>

Proceed(s) == Finalize(s) \/ Gather(s) \/ Open(s) \/ Join(s) \/ Expire(s)
-----------------------------------------------------------------------------
\* Completes an initial state of module Partitions.
NothingHeard ==
    /\ heard = [s \in Voter |-> [t \in Others(s) |-> Unknown]]
    /\ phase = [s \in Voter |-> IF Looks(s) THEN "new" ELSE "serving"]
    /\ hearsay = [s \in Voter |-> [epoch |-> 0, attempt |-> "over"]]

LateNext ==
    IF \E s \in Voter : IsDue(s) THEN \E s \in Voter : Conclude(s)
    ELSE \/ \E s \in Voter : Proceed(s) \/ (TimeOut(s) /\ End(s) /\ UNCHANGED heard) \/ \E t \in Others(s) : Hear(s, t)
         \/ ChangeLinks /\ UNCHANGED <<heard, phase, hearsay>>

\* Only a status that lasts must arrive.
LateFairness ==
    \A s \in Voter : WF_lateVars(Conclude(s)) /\ WF_lateVars(Proceed(s)) /\ \A t \in Others(s) : WF_lateVars(Hear(s, t))

LateSpec == Init /\ NothingHeard /\ [][LateNext]_lateVars /\ LateFairness
-----------------------------------------------------------------------------
\* In the end all servers serve with one leader. This holds if only the election ports of one pair are blocked.
AllServe == <>[](\E l \in established : \A s \in Voter : leader[s] = l /\ phase[s] = "serving")

\* Only the server with the newest history, and then the highest id, leads. This holds if all servers look, and all links work.
BestLeads == [][\A l \in Voter : Looks(l) /\ Leads(l)' => \A s \in Others(l) : Better(l, s)]_lateVars
=============================================================================
