------------------------- MODULE ConfirmationMutants ------------------------
(***************************************************************************)
(* Wrong decisions. A model replaces an operator of module Confirmation by *)
(* one of them.                                                            *)
(***************************************************************************)
EXTENDS Confirmation

\* For IsConfirmed: the leader trusts its role, as Apache's leaders do.
NotConfirmed(term) == TRUE

\* For IsQuorumWithHome: the request of any learner confirms the leader.
AnyLearnerConfirms(term) == Home # term.leader

\* For IsEchoedLater: a sync shares the confirmation that is already open.
OpenRoundConfirms(term) == term.confirmed >= sync.begun /\ sync.begun > 0

\* For CommitConfirms: the commit of an earlier proposal counts, too.
AnyCommitConfirms(term) == TRUE

\* For CommitConfirms: a sync waits for the echoes, while later proposals are committed.
CommitOvertakes(term) == FALSE

\* For HasEarlyCommits: a leader answers a sync from its own commits.
SyncOvertakesEarlyCommit(term) == TRUE

\* For MayAnnounce: a leader sends notices while a follower's sync waits.
NoticeOvertakesSync(e) == TRUE

\* For Repeated: a server answers a held sync from the history of its next role.
HeldSyncNotRepeated == Answered(terms[joined'[Home]].commits)
=============================================================================
