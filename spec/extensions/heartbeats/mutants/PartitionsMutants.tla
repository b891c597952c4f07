-------------------------- MODULE PartitionsMutants -------------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of   *)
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

\* FitIgnoresHistory: a server reports that it is electable although its quorum has newer histories. Replaces Candidacy.
FitIgnoresHistory(s) == [isElectable |-> ReachesQuorum(s), handicap |-> 0]

\* NoAppointment: as with ZooKeeper's votes, a server chooses no candidate that is worse than itself. Replaces Choice.
NoAppointment(s) ==
    LET best == Contract!Choice(Hearing(s, WithCandidacy))
    IN  IF ~Looks(s) THEN leader[s] ELSE IF best # None /\ Better(s, best) THEN None ELSE best

\* FollowerNeedsQuorum: an electable server waits until it sees the quorum of its leader. Replaces MayFollow.
FollowerNeedsQuorum(s, l) ==
    /\ Looks(s) /\ Leads(l) /\ Choice(s) = l
    /\ CanLead(s) => IsQuorum(s, {t \in links[s] : Choice(t) = l})

\* FollowsFreeLeader: a server joins a leader that has lost its quorum. Replaces MayFollow.
FollowsFreeLeader(s, l) ==
    /\ Looks(s) /\ Leads(l) /\ Linked(s, l)
    /\ Choice(s) = l \/ (l \in established /\ Epoch(l) >= Epoch(s))

\* AwaitsSilentFollower: a new leader waits for a silent follower although another server is electable. Replaces WithChoice.
AwaitsSilentFollower(s) == [choice |-> Choice(s), isElectable |-> FALSE, history |-> ToldHistory(s, RoleEpoch(s)),
                            state |-> StateOf(s), availability |-> "intact", omitsReceiver |-> FALSE]

\* SuccessorLacksHistory: the leader does not wait for the follower. Replaces MaySucceed.
SuccessorLacksHistory(s, l) == s \in Followers(l) \ {l}
=============================================================================
