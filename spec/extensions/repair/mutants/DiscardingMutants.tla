-------------------------- MODULE DiscardingMutants -------------------------
\* Wrong decisions. A model puts one of them in the place of an operator of Discarding.
EXTENDS Discarding

\* For SeemsSkipped: a learner expects the whole distance.
NeedsAllSkipped(from, to) == to >= from + SkippedEpochs

\* For LosesKnownCommit: a learner trusts each leader.
ForgetsCommits(v, kept) == FALSE

\* For KnownAtStart: a new process ignores the record.
IgnoresRecord == NoCommit

\* For LosesKnownCommit: commits that a leader sends again count as lost.
SavesResent(v, kept) == kept < v.known.zxid
=============================================================================
