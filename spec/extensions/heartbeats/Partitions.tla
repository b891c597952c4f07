----------------------------- MODULE Partitions -----------------------------
(***************************************************************************)
(* The rules by which a server leaves its role or becomes leader while     *)
(* some links between voters are broken, and the hand-over of a leader.    *)
(*                                                                         *)
(* The module has no packets. Heartbeats tell each server the state of the *)
(* servers that are linked to it, and votes are a function of that state.  *)
(* Links change a limited number of times, and then stay.                  *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, FormerConstants

CONSTANTS
    Voter,          \* positive numbers; a quorum is a majority
    Networks,       \* the possible values of `links`
    FirstLeaders,   \* the servers that can lead in the initial state
    MaxLag,         \* the number of writes that a follower can lack in the initial state
    MaxChanges, MaxWrites, MaxHandOvers,
    SyncLimit       \* TRUE if links can stay broken for longer than syncLimit

VARIABLES
    \* links[s]: s itself, and the servers with which it exchanges packets in both directions.
    links,
    \* leader[s]: the server that s follows, s itself if it leads, or None if it looks for a leader.
    leader,
    \* The leaders that have established their epochs.
    established,
    \* history[s]: a sequence of epochs, with one element for the start of an epoch and one for each write.
    history,
    \* The numbers of changes of links, of writes and of hand-overs that can still happen.
    left

vars == <<links, leader, established, history, left>>

None == 0

Majorities        == {servers \in SUBSET Voter : 2 * Cardinality(servers) > Cardinality(Voter)}
IsQuorum(servers) == servers \in Majorities

Linked(a, b) == b \in links[a]
Looks(s)     == leader[s] = None
Leads(s)     == leader[s] = s
IsElected(s) == Leads(s) /\ s \notin established

\* The leader itself, and its linked followers.
Followers(l) == {s \in links[l] : leader[s] = l}
Healthy(l)   == l \in established /\ IsQuorum(Followers(l))

Epoch(s)     == history[s][Len(history[s])]
Newer(a, b)  == Epoch(a) > Epoch(b) \/ (Epoch(a) = Epoch(b) /\ Len(history[a]) > Len(history[b]))
Better(a, b) == Newer(a, b) \/ (a > b /\ ~Newer(b, a))

Spend(kind) == left[kind] > 0 /\ left' = [left EXCEPT ![kind] = @ - 1]
-----------------------------------------------------------------------------
\* The server has no leader that works. A leader that is still establishing its epoch is not free.
Free(s) ==
    IF Looks(s) \/ ~Linked(s, leader[s]) \/ ~Leads(leader[s]) THEN TRUE
    ELSE leader[s] \in established /\ ~Healthy(leader[s])

Ready(s) == Free(s) /\ IsQuorum({t \in links[s] : Free(t)})

EndRole(s) ==
    /\ leader' = [leader EXCEPT ![s] = None]
    /\ established' = established \ {s}
    /\ UNCHANGED <<links, history, left>>

(***************************************************************************)
(* A free server leaves if an election can succeed, if it has missed one,  *)
(* or if its leader has closed the connection.                             *)
(***************************************************************************)
HasReasonToLeave(s) ==
    \/ \E t \in links[s] : Ready(t) \/ (~Looks(t) /\ Epoch(t) > Epoch(s))
    \/ Linked(s, leader[s]) /\ ~Leads(leader[s])

LeaveRole(s) == ~Looks(s) /\ Free(s) /\ HasReasonToLeave(s) /\ EndRole(s)

\* After syncLimit, a server leaves without asking.
TimeOut(s) ==
    /\ SyncLimit /\ ~Looks(s)
    /\ ~Linked(s, leader[s]) \/ (s \in established /\ ~Healthy(s))
    /\ EndRole(s)
-----------------------------------------------------------------------------
ReachesQuorum(s) == IsQuorum(links[s])
CanLead(s)       == IsQuorum({t \in links[s] : ~Newer(t, s)})

Fit(s) == CanLead(s)

Acceptable(s) == {c \in links[s] : Fit(c)}

(***************************************************************************)
(* The best candidate that s accepts, or None. For a fit server, this is   *)
(* the vote at which the ordinary election arrives.                        *)
(***************************************************************************)
Choice(s) ==
    LET candidates == {c \in Acceptable(s) : (Looks(c) \/ IsElected(c)) /\ ~Newer(s, c)}
    IN  IF candidates = {} THEN None ELSE CHOOSE c \in candidates : \A d \in candidates : ~Better(d, c)

\* In the ordinary election, a server never votes for a candidate that is worse than itself.
VotesFor(s, c) == Choice(s) = c /\ ~Better(s, c)

CountsWithoutVote(s, c) == ~Fit(s) /\ ~Newer(s, c)

(***************************************************************************)
(* A fit server that votes for itself becomes leader. Besides its voters,  *)
(* it counts the servers that are not fit and have no newer history.       *)
(***************************************************************************)
Lead(c) ==
    LET Supports(s) == VotesFor(s, c) \/ CountsWithoutVote(s, c)
    IN  /\ Looks(c) /\ Choice(c) = c
        /\ IsQuorum({s \in links[c] : Looks(s) /\ Supports(s)})
        /\ leader' = [leader EXCEPT ![c] = c]
        /\ UNCHANGED <<links, established, history, left>>

(***************************************************************************)
(* A looking server follows a linked leader that is established and not    *)
(* free, or that is its choice. It need not see a quorum itself.           *)
(***************************************************************************)
MayFollow(s, l) ==
    /\ Looks(s) /\ Leads(l) /\ Linked(s, l)
    /\ IF l \in established THEN ~Free(l) ELSE Choice(s) = l

Follow(s) ==
    /\ \E l \in Voter : MayFollow(s, l) /\ leader' = [leader EXCEPT ![s] = l]
    /\ UNCHANGED <<links, established, history, left>>

\* Zab's rule: only followers without a newer history count.
Founders(l) == {s \in Followers(l) : ~Newer(s, l)}

Establish(l) ==
    /\ IsElected(l) /\ IsQuorum(Founders(l))
    /\ established' = established \cup {l}
    /\ history' = [s \in Voter |-> IF s \in Founders(l) THEN Append(history[l], Epoch(l) + 1) ELSE history[s]]
    /\ UNCHANGED <<links, leader, left>>

\* The leader's timer is timely: it expires only after all willing servers have followed.
GiveUp(l) ==
    /\ IsElected(l) /\ ~IsQuorum(Founders(l))
    /\ \A s \in Voter : ~MayFollow(s, l)
    /\ EndRole(l)
-----------------------------------------------------------------------------
Write(l) ==
    /\ l \in established /\ Spend("writes")
    /\ history' = [history EXCEPT ![l] = Append(@, Epoch(l))]
    /\ UNCHANGED <<links, leader, established>>

Synchronize(s) ==
    /\ leader[s] \in established /\ Linked(s, leader[s]) /\ history[s] # history[leader[s]]
    /\ history' = [history EXCEPT ![s] = history[leader[s]]]
    /\ UNCHANGED <<links, leader, established, left>>

(***************************************************************************)
(* The leader names a follower that has its whole history. The message can *)
(* be lost for any follower, also for the successor.                       *)
(*                                                                         *)
(* The step is possible with any links. The code first tries the           *)
(* connections to the successor. That trial changes no variable, and only  *)
(* leaves out some of these steps.                                         *)
(***************************************************************************)
MaySucceed(s, l) == s \in Followers(l) \ {l} /\ history[s] = history[l]

HandOver(l) ==
    /\ l \in established /\ Spend("handOvers")
    /\ \E successor \in Voter, lost \in SUBSET (Followers(l) \ {l}) :
           /\ MaySucceed(successor, l)
           /\ leader' = [s \in Voter |-> IF s \in Followers(l) \ lost THEN successor ELSE leader[s]]
    /\ established' = established \ {l}
    /\ UNCHANGED <<links, history>>

ChangeLinks ==
    /\ Spend("changes")
    /\ links' \in Networks \ {links}
    /\ UNCHANGED <<leader, established, history>>
-----------------------------------------------------------------------------
Allowed == [changes |-> MaxChanges, writes |-> MaxWrites, handOvers |-> MaxHandOvers]

\* A history of epoch 1.
WithWrites(count) == [i \in 1..(count + 1) |-> 1]

\* All servers follow one leader, and the links have just changed.
Init ==
    /\ links \in Networks
    /\ \E l \in FirstLeaders, writes \in [Voter -> 0..MaxLag] :
           /\ writes[l] = MaxLag
           /\ leader = [s \in Voter |-> l]
           /\ established = {l}
           /\ history = [s \in Voter |-> WithWrites(writes[s])]
    /\ left = Allowed

Progress(s) == LeaveRole(s) \/ Lead(s) \/ Follow(s) \/ Establish(s) \/ GiveUp(s)

Next ==
    \/ \E s \in Voter : Progress(s) \/ TimeOut(s) \/ Write(s) \/ Synchronize(s) \/ HandOver(s)
    \/ ChangeLinks

\* TimeOut is not fair, so liveness does not rely on syncLimit.
Fairness == \A s \in Voter : WF_vars(Progress(s))

Spec == Init /\ [][Next]_vars /\ Fairness
-----------------------------------------------------------------------------
\* A leader establishes its epoch with a quorum in which no history is newer than its own.
LeaderIsNewest ==
    [][\A l \in established' \ established :
           IsQuorum({s \in Voter : history'[s] = history'[l] /\ ~Newer(s, l)})]_vars

\* True if a quorum has the first `length` elements of `whole`, which are then committed.
OnQuorum(histories, whole, length) ==
    IsQuorum({s \in Voter : Len(histories[s]) >= length /\ SubSeq(histories[s], 1, length) = SubSeq(whole, 1, length)})

\* No committed history is lost.
CommitsStay ==
    [][\A s \in Voter : \A length \in 1..Len(history[s]) :
           OnQuorum(history, history[s], length) => OnQuorum(history', history[s], length)]_history

\* A leader that is linked with a quorum of its followers keeps it, until links change or it hands over.
HealthyLeaderStays ==
    [][\A l \in established : Healthy(l) /\ links' = links /\ left'.handOvers = left.handOvers => Healthy(l)']_vars

\* A leader becomes a follower in one step only by a hand-over.
SuccessorHasHistory ==
    [][\A l \in established : leader'[l] \notin {l, None} => history[leader'[l]] = history[l]]_vars

\* The first leader stays. This holds if one link at a time breaks, for less than syncLimit.
NoElection == \E l \in established : Epoch(l) = 1

HasLeader == \E l \in Voter : Healthy(l)

\* In the end there is a leader with a quorum, unless Zab's rule allows none.
LeaderIfPossible == <>[]((\E s \in Voter : CanLead(s)) => HasLeader)

\* This stronger promise does not hold: all servers that reach a quorum can have old histories.
LeaderIfConnected == <>[]((\E s \in Voter : ReachesQuorum(s)) => HasLeader)
-----------------------------------------------------------------------------
Contract == INSTANCE PartitionsContract WITH Quorums <- Majorities

HistoryOf(s) == [epoch |-> Epoch(s), zxid |-> Len(history[s])]

\* The epoch in which a server has its role. A follower has it once it is synchronized.
RoleEpoch(s) == IF leader[s] \in established /\ Epoch(s) = Epoch(leader[s]) THEN Epoch(s) ELSE 0

\* The fitness of a server with a role depends only on links.
Heartbeat(s) ==
    [state |-> IF Looks(s) THEN "LOOKING" ELSE IF Leads(s) THEN "LEADING" ELSE "FOLLOWING",
     epoch |-> RoleEpoch(s), history |-> HistoryOf(s), intact |-> TRUE, appointed |-> FALSE,
     failures |-> 0, aside |-> FALSE,
     free |-> Free(s), ready |-> Ready(s), fit |-> IF Looks(s) THEN Fit(s) ELSE ReachesQuorum(s)]

View(s) ==
    [self |-> s, leader |-> leader[s], epoch |-> RoleEpoch(s), history |-> HistoryOf(s),
     silent |-> Voter \ links[s], learners |-> {t \in Voter \ {s} : leader[t] = s},
     peers |-> [t \in links[s] \ {s} |-> Heartbeat(t)],
     weightless |-> {}, looked |-> IF Looks(s) THEN Contract!VotingBeats ELSE 0]

(***************************************************************************)
(* The contract lets a server report, lead, follow and hand over as in     *)
(* this module. In an established epoch, it lets a server leave only by    *)
(* LeaveRole, so a server that keeps the contract deposes no healthy       *)
(* leader.                                                                 *)
(***************************************************************************)
ViewsAgree ==
    \A s \in Voter :
        LET v == View(s)
        IN  /\ Contract!MaySend(v, Heartbeat(s))
            /\ Contract!MustLeave(v, Heartbeat(s)) => ENABLED LeaveRole(s)
            \* The heartbeats of an elected leader do not say that it has met newer histories.
            /\ Looks(s) /\ Choice(s) # s /\ (\A t \in links[s] : IsElected(t) => Fit(t)) =>
                   /\ Contract!Choice(v) = Choice(s)
                   /\ \A t \in Voter : Contract!MayChoose(v, Heartbeat(s), None, t) <=> MayFollow(s, t)
                   /\ Contract!MustJoin(v, Heartbeat(s), Choice(s)) <=> ENABLED Follow(s)
            /\ v.epoch # 0 => /\ Contract!MayBeFree(v) => Free(s)
                              /\ Contract!MayLeave(v) => ENABLED LeaveRole(s)
                              /\ Free(s) /\ (\E t \in links[s] : Ready(t)) => Contract!MayLeave(v)
            /\ Looks(s) /\ Choice(s) = s =>
                   (Contract!MayLead(v, {t \in links[s] : Looks(t) /\ VotesFor(t, s)}) <=> ENABLED Lead(s))
            /\ \A t \in Voter \ {s} :
                   /\ MayFollow(s, t) => Contract!MayJoin(v, t)
                   /\ Looks(s) /\ t \in established /\ Contract!MayJoin(v, t) => MayFollow(s, t)
                   /\ Contract!MayHandOver(v, t, IF Epoch(t) = Epoch(s) THEN Len(history[t]) ELSE 0, Len(history[s]))
                          <=> s \in established /\ MaySucceed(t, s)
=============================================================================
