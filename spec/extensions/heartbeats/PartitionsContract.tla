------------------------- MODULE PartitionsContract -------------------------
(***************************************************************************)
(* The decisions that one server takes from the heartbeats that it has     *)
(* received: those of module Choice, and the end of a role. Module         *)
(* ElectionTrace and the runs with a clock check the code by these         *)
(* operators, and the models of module Partitions check the operators.     *)
(***************************************************************************)
EXTENDS Choice

\* The operators take the view v of a server. This is its situation of module Choice, with these further fields:
\*   participants   the members that are no observers, also those without weight
\*   leader         the server that it follows, itself if it leads, or Nobody
\*   epoch          the established epoch of its role, or 0
\*   silent         the servers whose links count as broken
\*   term           its attempt as leader. A follower has the epoch that it has promised to its leader

IsQuorumWith(v, servers) == ((servers \cup {v.self}) \cap v.voters) \in v.quorums
IsIntact(status)         == status.availability = "intact"
IsNewLeader(v)           == v.leader = v.self /\ v.epoch = 0
SeesEpochAfter(v, epoch) == \E t \in v.participants \cap DOMAIN v.statuses : v.statuses[t].epoch > epoch
SeesLaterEpoch(v)        == SeesEpochAfter(v, v.epoch)

\* The server has lost its leader or its quorum.
MustBeFree(v) ==
    IF v.leader = v.self THEN ~IsQuorumWith(v, (IF v.epoch = 0 THEN v.voters ELSE v.term.learners) \ v.silent)
    ELSE IF Hears(v, v.leader) THEN v.statuses[v.leader].state = "LEADING" /\ v.statuses[v.leader].isLeaderless
    ELSE v.leader = Nobody \/ v.leader \in v.silent

\* A later epoch counts only if it belongs to the same ensemble, which a view does not show.
MayBeFree(v) == MustBeFree(v) \/ (v.epoch # 0 /\ SeesLaterEpoch(v))

ReachesFreeQuorum(v) == IsQuorumWith(v, {t \in DOMAIN v.statuses : v.statuses[t].isLeaderless /\ IsIntact(v.statuses[t])})

\* After a missed reconfiguration, only a server that is no member here may have a pre-vote quorum.
HearsPreVoteQuorum(v) == \E t \in DOMAIN v.statuses : v.statuses[t].hasPreVoteQuorum

HasReasonToLeave(v) == ReachesFreeQuorum(v) \/ HearsPreVoteQuorum(v) \/ SeesLaterEpoch(v)

\* The leader names a successor, which has logged the zxid `logged`. Its own last proposal is `proposed`.
MayHandOver(v, successor, logged, proposed) ==
    /\ v.leader = v.self /\ v.epoch # 0
    /\ successor \in (v.term.learners \cap v.participants) \ v.silent
    /\ logged >= proposed
-----------------------------------------------------------------------------
(***************************************************************************)
(* The rules for traces. They allow more before an epoch is established,   *)
(* because a trace lacks most of a situation, and because versions up to   *)
(* 0.4.0 had another election.                                             *)
(***************************************************************************)
MayEndAttempt(v) ==
    \/ IsNewLeader(v)
    \/ Hears(v, v.leader) /\ (v.statuses[v.leader].state # "LEADING" \/ ~v.statuses[v.leader].isElectable)

\* The flags in the server's own heartbeats.
MayReport(v, free, ready) ==
    /\ IF free THEN MayBeFree(v) \/ MayEndAttempt(v) ELSE IsNewLeader(v) \/ ~MustBeFree(v)
    /\ ready => free /\ ReachesFreeQuorum(v)

\* The server ends its role because of heartbeats.
MayLeave(v) ==
    /\ v.leader # Nobody
    /\ \/ v.epoch = 0 /\ ~Follows(v, v.leader)
       \/ (MayBeFree(v) \/ MayEndAttempt(v)) /\ HasReasonToLeave(v)

\* The server leads. The votes of `voters` count like choices.
MayLead(v, voters) == IsQuorumWith(v, voters \cup {t \in v.voters : Chooses(v, t, v.self)})
-----------------------------------------------------------------------------
\* The rules below need `told`, the status in the server's own heartbeats, and further fields of the view:
\*   role            its state in Zab, which remains for a while after the end of a role
\*   successor       the next leader by a handover, or Nobody
\*   isAppointed     TRUE if it has its role from a handover
\*   hearsay         the epoch of its leader if it has its role by hearsay, or 0
\*   beats           the beats since it has taken its role
\*   promised        its acceptedEpoch
\*   disconnected    the servers whose connections have ended
\*   hearsOldVoter   TRUE if a voter that needs ZooKeeper's election is connected to it

\* ZooKeeper's election runs instead of module Choice.
UsesVotes(v) == v.hearsOldVoter \/ \E t \in DOMAIN v.statuses : v.statuses[t].hearsOldVoter

\* The servers of a handover wait for each other for this number of beats, and a follower by hearsay for its leader.
AppointedBeats == 8

IsLateSuccessor(v) == IsNewLeader(v) /\ v.isAppointed /\ v.term.epoch = 0 /\ v.beats > AppointedBeats

\* A follower whose role has ended without a promise has its final history, so it can choose already.
IsChoosing(v) == v.role = "LOOKING" \/ (v.leader = Nobody /\ v.term.epoch = 0 /\ v.successor = Nobody)

\* The whole status but the choice. Rule 1.
MaySend(v, told) ==
    /\ IF told.isLeaderless THEN MayBeFree(v) \/ IsLateSuccessor(v) ELSE ~MustBeFree(v) /\ ~IsLateSuccessor(v)
    /\ told.hasPreVoteQuorum <=>
           told.isLeaderless /\ IsIntact(told) /\ v.self \in v.voters \cap v.participants /\ ReachesFreeQuorum(v)
    /\ told.epoch = v.epoch /\ told.promised = v.promised
    /\ told.hasFollowers <=> v.role = "LEADING" /\ (v.term.epoch # 0 \/ v.isAppointed)
    /\ IsChoosing(v) \/ IsNewLeader(v) =>
           LET own == Candidacy(v)
           IN  /\ told.history = v.own.history
               /\ told.isElectable <=> own.isElectable \/ v.role = "LEADING"
               /\ told.needsFillers = own.needsFillers /\ told.handicap = own.handicap

\* Rule 2. A server with a role reports its leader.
MayChoose(v, chosen) == chosen = IF IsChoosing(v) THEN Choice(v) ELSE IF v.leader # Nobody THEN v.leader ELSE v.successor

\* Rules 3 and 4 give the server a role with the leader l.
MayTake(v, l) == ~UsesVotes(v) /\ l = Choice(v) /\ IF l = v.self THEN IsChosen(v, l) ELSE Follows(v, l) \/ IsHearsay(v, l)

\* The server takes that role, unless the guards of data hold it. A new leader can first wait for a better candidate.
MustTake(v, isWaiting) ==
    LET l == Choice(v) IN MayTake(v, l) /\ (l = v.self /\ isWaiting => IsUnanimous(v, l))

\* Rules 3 and 4 end a role before its epoch is established. A follower leaves a silent leader only with a pre-vote quorum.
GivesUp(v) ==
    /\ v.leader # Nobody /\ v.epoch = 0 /\ ~UsesVotes(v)
    /\ v.isAppointed \/ v.hearsay # 0 => v.beats > AppointedBeats
    /\ IF v.leader = v.self THEN ~CanEstablish(v, v.term)
       ELSE v.term.epoch = 0 /\ (Hears(v, v.leader) \/ v.leader \in v.disconnected \/ v.hearsay # 0) /\ ~Follows(v, v.leader)

\* A follower by hearsay expects others in the epoch that it joins.
HasReasonToEnd(v) == ReachesFreeQuorum(v) \/ HearsPreVoteQuorum(v) \/ (SeesLaterEpoch(v) /\ SeesEpochAfter(v, v.hearsay))

\* Heartbeats end a role.
MayEnd(v)        == GivesUp(v) \/ (v.leader # Nobody /\ (MayBeFree(v) \/ IsLateSuccessor(v)) /\ HasReasonToEnd(v))
MustEnd(v, told) == GivesUp(v) \/ (v.leader # Nobody /\ told.isLeaderless /\ (told.hasPreVoteQuorum \/ HearsPreVoteQuorum(v)))

\* The successor can lead, and the learners that hear its name are a quorum with the leader.
MayName(v, successor) ==
    LET able == {t \in v.term.learners \ v.silent : Hears(v, t) => IsIntact(v.statuses[t])}
    IN  successor \in able \cap v.voters \cap v.participants /\ IsQuorumWith(v, able)
=============================================================================
