-------------------------- MODULE BorrowingMutants --------------------------
\* Wrong decisions. A model puts one of them in the place of an operator of Borrowing.
EXTENDS Borrowing

\* For IsNewer: a server that has missed a change keeps its own voters.
IgnoresNewer(v, n) == FALSE

\* For IsNewer: a change from before the server's own epoch counts as lost.
IgnoresEarlierEpochs(v, n) == n.configuration.version > v.last.version /\ EpochOf(n.configuration.version) >= v.epoch

\* For LacksChange: the owner of a lost change ignores the candidate that this change removes.
IgnoresRemoved(v, n) == FALSE

\* For HasRole: a leader's configuration counts no more than that of a candidate.
IgnoresLeaders(v, n) == FALSE

\* For HasLaterEpoch: each removed server interrupts the election.
TrustsRemoved(v, n) == TRUE

\* For IsRemoved: a server borrows to vote for one of its own voters.
BorrowsForVoters(v, n) == TRUE

\* For HasOtherVoters: another version is enough.
BorrowsSameVoters(v, n) == TRUE

\* For Replaces: each notification replaces the borrowed configuration.
LastOfferWins(offered, kept, tried) == TRUE

\* For IsDue: each attempt has the newest configuration.
NewestOnly(c, tried) == FALSE

\* For Overlap: pauses of equal lengths keep the attempts of two servers apart.
AttemptsApart(set) == Cardinality(set) = 1

\* For Pause: the next attempt begins at once.
NeverPauses(l) == NoLoan

\* For Stands.
GuestStands(v) == TRUE
RemovedAbstains(v) == ~IsGuest(v) /\ v.self \in v.last.voters

\* For Suffices: a guest waits for a quorum without itself.
GuestCountsOthers(v, agreeing) == IsQuorum(IF IsGuest(v) THEN agreeing \ {v.self} ELSE agreeing, Voters(v))
=============================================================================
