----------------------------- MODULE Partitions -----------------------------
(***************************************************************************)
(* The rules by which a server leaves its role or becomes leader while     *)
(* some links between voters are broken, and the handover of a leader.    *)
(*                                                                         *)
(* The module has no packets. Heartbeats tell each server the present      *)
(* status of the servers that are linked to it, and it decides by module   *)
(* Choice. Module LateStatuses adds delays.                                *)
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
    \* The numbers of changes of links, of writes and of handovers that can still happen.
    left

vars == <<links, leader, established, history, left>>

Contract == INSTANCE PartitionsContract

None == 0

MajoritiesOf(voters) == {servers \in SUBSET voters : 2 * Cardinality(servers) > Cardinality(voters)}
Majorities           == MajoritiesOf(Voter)

\* The configuration of a server, and its right to lead. A model of a membership change replaces these two.
VotersOf(s) == Voter
Stands(s)   == "yes"

QuorumsOf(s)         == IF VotersOf(s) = Voter THEN Majorities ELSE MajoritiesOf(VotersOf(s))
IsQuorum(s, servers) == (servers \cap VotersOf(s)) \in QuorumsOf(s)

Linked(a, b) == b \in links[a]
Looks(s)     == leader[s] = None
Leads(s)     == leader[s] = s
IsElected(s) == Leads(s) /\ s \notin established

\* The leader itself, and its linked followers.
Followers(l) == {s \in links[l] : leader[s] = l}
Healthy(l)   == l \in established /\ IsQuorum(l, Followers(l))

Epoch(s)     == history[s][Len(history[s])]
Newer(a, b)  == Epoch(a) > Epoch(b) \/ (Epoch(a) = Epoch(b) /\ Len(history[a]) > Len(history[b]))
Better(a, b) == Newer(a, b) \/ (a > b /\ ~Newer(b, a))

Spend(kind) == left[kind] > 0 /\ left' = [left EXCEPT ![kind] = @ - 1]
-----------------------------------------------------------------------------
ReachesQuorum(s) == IsQuorum(s, links[s])

\* The server has no leader that works. A new leader begins without followers, so its links count instead.
Free(s) ==
    IF Looks(s) \/ ~Linked(s, leader[s]) \/ ~Leads(leader[s]) THEN TRUE
    ELSE IF leader[s] \in established THEN ~Healthy(leader[s]) ELSE ~ReachesQuorum(leader[s])

Ready(s) == Free(s) /\ Stands(s) = "yes" /\ IsQuorum(s, {t \in links[s] : Free(t)})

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
\* The epoch in which a server has its role. A follower has it once it is synchronized.
RoleEpoch(s) == IF leader[s] \in established /\ Epoch(s) = Epoch(leader[s]) THEN Epoch(s) ELSE 0

StateOf(s)   == IF Looks(s) THEN "LOOKING" ELSE IF Leads(s) THEN "LEADING" ELSE "FOLLOWING"
HistoryOf(s) == [epoch |-> Epoch(s), zxid |-> Len(history[s])]

\* In an established epoch, a server reports no history, because each write would change it.
ToldHistory(s, epoch) == IF epoch = 0 THEN HistoryOf(s) ELSE [epoch |-> 0, zxid |-> 0]

\* Module Backstops replaces this count.
FailedTerms(s) == 0

\* A link has both ports, so no server tries to join an epoch by hearsay. Module LateStatuses has these attempts.
AllEpochs == 1000

\* The situation of module Choice. All servers are intact, and follow a leader of any configuration.
SituationOf(s, statuses, absent) ==
    [self |-> s, voters |-> VotersOf(s), quorums |-> QuorumsOf(s), stands |-> Stands(s), lastEpoch |-> AllEpochs,
     own |-> [history |-> HistoryOf(s), availability |-> "intact", failedTerms |-> FailedTerms(s)],
     statuses |-> statuses, absent |-> absent, mayFollow |-> Voter, mayFill |-> {}]

Hearing(s, Status(_)) == SituationOf(s, [t \in links[s] \ {s} |-> Status(t)], Voter \ links[s])

(***************************************************************************)
(* Each rule reads the results of the rules before it. So a status is      *)
(* built in three stages, each with the fields that the next rule needs.   *)
(***************************************************************************)
WithHistory(s) == [history |-> ToldHistory(s, RoleEpoch(s)), availability |-> "intact", omitsReceiver |-> FALSE]

Candidacy(s) == Contract!Candidacy(Hearing(s, WithHistory))

WithCandidacy(s) ==
    LET own == IF Looks(s) \/ IsElected(s) THEN Candidacy(s) ELSE [isElectable |-> TRUE, handicap |-> 0]
    IN  [history |-> ToldHistory(s, RoleEpoch(s)), availability |-> "intact", omitsReceiver |-> FALSE,
         state |-> StateOf(s), epoch |-> RoleEpoch(s), isLeaderless |-> Free(s), hasFollowers |-> s \in established,
         isElectable |-> own.isElectable, handicap |-> own.handicap]

Choice(s) == IF Looks(s) THEN Contract!Choice(Hearing(s, WithCandidacy)) ELSE leader[s]

WithChoice(s) ==
    [history |-> ToldHistory(s, RoleEpoch(s)), availability |-> "intact", omitsReceiver |-> FALSE,
     state |-> StateOf(s), isElectable |-> Looks(s) => Candidacy(s).isElectable, choice |-> Choice(s)]

Lead(c) ==
    /\ Looks(c) /\ Choice(c) = c
    /\ Contract!IsChosen(Hearing(c, WithChoice), c)
    /\ leader' = [leader EXCEPT ![c] = c]
    /\ UNCHANGED <<links, established, history, left>>

\* The first line only saves the checker's time.
MayFollow(s, l) ==
    /\ Looks(s) /\ Leads(l) /\ Linked(s, l)
    /\ Choice(s) = l /\ Contract!Follows(Hearing(s, WithCandidacy), l)

Follow(s) ==
    /\ \E l \in Voter : MayFollow(s, l) /\ leader' = [leader EXCEPT ![s] = l]
    /\ UNCHANGED <<links, established, history, left>>

\* Zab's rule: only followers without a newer history count.
Founders(l) == {s \in Followers(l) : ~Newer(s, l)}

Establish(l) ==
    /\ IsElected(l) /\ IsQuorum(l, Founders(l))
    /\ established' = established \cup {l}
    /\ history' = [s \in Voter |-> IF s \in Founders(l) THEN Append(history[l], Epoch(l) + 1) ELSE history[s]]
    /\ UNCHANGED <<links, leader, left>>

\* An epoch is established in one step, so a leader has no promises before.
TermOf(l) == [epoch |-> 0, awaitsPromises |-> TRUE, learners |-> {s \in Voter \ {l} : leader[s] = l}, rejoined |-> {}]

GiveUp(l) == IsElected(l) /\ ~Contract!CanEstablish(Hearing(l, WithChoice), TermOf(l)) /\ EndRole(l)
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
           IsQuorum(l, {s \in Voter : history'[s] = history'[l] /\ ~Newer(s, l)})]_vars

\* True if a quorum has the first `length` elements of `whole`, which are then committed.
OnQuorum(histories, whole, length) ==
    {s \in Voter : Len(histories[s]) >= length /\ SubSeq(histories[s], 1, length) = SubSeq(whole, 1, length)} \in Majorities

\* No committed history is lost.
CommitsStay ==
    [][\A s \in Voter : \A length \in 1..Len(history[s]) :
           OnQuorum(history, history[s], length) => OnQuorum(history', history[s], length)]_history

\* A leader that is linked with a quorum of its followers keeps it, until links change or it hands over.
HealthyLeaderStays ==
    [][\A l \in established : Healthy(l) /\ links' = links /\ left'.handOvers = left.handOvers => Healthy(l)']_vars

\* A leader becomes a follower in one step only by a handover.
SuccessorHasHistory ==
    [][\A l \in established : leader'[l] \notin {l, None} => history[leader'[l]] = history[l]]_vars

\* The first leader stays. This holds if one link at a time breaks, for less than syncLimit.
NoElection == \E l \in established : Epoch(l) = 1

HasLeader == \E l \in Voter : Healthy(l)

\* Zab's rule allows s as leader. A leaving server is needed only by servers that lack its last transactions.
CanLead(s) == Stands(s) # "never" /\ IsQuorum(s, {t \in links[s] : IF Stands(s) = "yes" THEN ~Newer(t, s) ELSE Newer(s, t)})

\* In the end there is a leader with a quorum, unless Zab's rule allows none.
LeaderIfPossible == <>[]((\E s \in Voter : CanLead(s)) => HasLeader)

\* This stronger promise does not hold: all servers that reach a quorum can have old histories.
LeaderIfConnected == <>[]((\E s \in Voter : ReachesQuorum(s)) => HasLeader)
-----------------------------------------------------------------------------
WithFlags(s) ==
    [state |-> StateOf(s), epoch |-> RoleEpoch(s), availability |-> "intact", isElectable |-> TRUE,
     isLeaderless |-> Free(s), hasPreVoteQuorum |-> Ready(s)]

View(s) ==
    [self |-> s, voters |-> VotersOf(s), participants |-> VotersOf(s), quorums |-> QuorumsOf(s),
     leader |-> leader[s], epoch |-> RoleEpoch(s), silent |-> Voter \ links[s], term |-> TermOf(s),
     statuses |-> [t \in links[s] \ {s} |-> WithFlags(t)]]

(***************************************************************************)
(* The contract lets a server report and hand over as in this module. In   *)
(* an established epoch, it lets a server leave only by LeaveRole, so a    *)
(* server that keeps the contract deposes no healthy leader.               *)
(***************************************************************************)
ViewsAgree ==
    \A s \in Voter :
        LET v == View(s)
        IN  /\ Contract!MustBeFree(v) => Free(s)
            /\ Ready(s) <=> Free(s) /\ Contract!ReachesFreeQuorum(v)
            /\ v.epoch # 0 => /\ Contract!MayBeFree(v) <=> Free(s)
                              /\ Contract!MayLeave(v) => ENABLED LeaveRole(s)
                              /\ Free(s) /\ (\E t \in links[s] : Ready(t)) => Contract!MayLeave(v)
            /\ \A t \in Voter \ {s} :
                   Contract!MayHandOver(v, t, IF Epoch(t) = Epoch(s) THEN Len(history[t]) ELSE 0, Len(history[s]))
                       <=> s \in established /\ MaySucceed(t, s)
=============================================================================
