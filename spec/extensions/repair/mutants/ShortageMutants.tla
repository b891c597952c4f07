--------------------------- MODULE ShortageMutants --------------------------
\* Wrong decisions. A model puts one of them in the place of an operator of Shortage.
EXTENDS Shortage

\* For Electorates: the intact servers need to meet only the quorums of the present voters.
ForgetsFormerVoters(v, voters) == {voters}

\* For FormerBeside: the record of the new voters replaces that of the former ones at once.
ReplacesVoters(own, voters, lists) == {{}}

\* For HasChanged: a server counts although it has been in a later epoch.
CountsLaterEpochs(report, voters) == report.listed = voters /\ report.state = "intact"

\* For MayForget: a quorum of changed servers is enough.
ForgetsWithQuorum(own, reports) == IsMajority({t \in DOMAIN reports : HasChanged(reports[t], own.voters)}, own.voters)

\* For NobodyIsMissing: a server gives up as soon as a quorum is present.
GivesUpWithQuorum(v, voters) == IsMajority(DOMAIN v, voters)

\* For NobodyIsMissing: only the own list counts.
TrustsOwnList(v, voters) == voters \subseteq DOMAIN v

\* For NothingIsHidden: a server gives up damaged files without an operator.
GivesUpDamaged(v) == TRUE

\* For NoObserverIsAhead: only the voters count.
IgnoresObservers(v, others) == TRUE

\* For NoEmptyTreeWins: only the epochs count, as in Apache ZooKeeper.
GivesUpForEmptyTree(v) == TRUE
=============================================================================
