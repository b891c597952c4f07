-------------------------- MODULE PartitionsMutants -------------------------
(***************************************************************************)
(* Seeded faults. The configurations in this folder replace operators of   *)
(* the specification by these definitions.                                 *)
(***************************************************************************)
EXTENDS Partitions

\* LeavesWithoutAsking: every free server leaves. Replaces HasReasonToLeave.
LeavesWithoutAsking(s) == TRUE

\* LeavesForOneServer: a server leaves as soon as a linked one is free. Replaces LeaveRole.
LeavesForOneServer(s) ==
    /\ ~Looks(s)
    /\ (Free(s) /\ HasReasonToLeave(s)) \/ \E t \in links[s] : Free(t)
    /\ EndRole(s)

\* FitIgnoresHistory: linked servers count although their histories are newer. Replaces Fit.
FitIgnoresHistory(s) == ReachesQuorum(s)

\* UnfitVotesCount: a candidate need not be fit or linked. Its votes arrive over a one-way link, or
\* through other servers. Replaces Acceptable.
UnfitVotesCount(s) == Voter

\* NoAppointment: only votes count. Replaces CountsWithoutVote.
NoAppointment(s, c) == FALSE

\* FollowerNeedsQuorum: a fit server waits for a quorum of votes, as in the ordinary election.
\* Replaces MayFollow.
FollowerNeedsQuorum(s, l) ==
    /\ Looks(s) /\ Leads(l) /\ Linked(s, l)
    /\ IF l \in established THEN ~Free(l) ELSE Choice(s) = l
    /\ Fit(s) => IsQuorum({t \in links[s] : leader[t] = l \/ (Looks(t) /\ VotesFor(t, l))})

\* FollowsAnyLeader: a server that is not fit follows any linked leader. Replaces MayFollow.
FollowsAnyLeader(s, l) ==
    /\ Looks(s) /\ Leads(l) /\ Linked(s, l)
    /\ IF l \in established THEN ~Free(l) ELSE Choice(s) = l \/ ~Fit(s)

\* FollowsFreeLeader: a server joins a leader that has lost its quorum. Replaces MayFollow.
FollowsFreeLeader(s, l) ==
    /\ Looks(s) /\ Leads(l) /\ Linked(s, l)
    /\ IF l \in established THEN ~Free(l) \/ Epoch(l) >= Epoch(s) ELSE Choice(s) = l

\* SuccessorLacksHistory: the leader does not wait for the follower. Replaces MaySucceed.
SuccessorLacksHistory(s, l) == s \in Followers(l) \ {l}
=============================================================================
