--------------------------- MODULE DigestsMutants ---------------------------
\* Wrong decisions. A model puts one of them in the place of an operator of Digests.
EXTENDS Digests

\* For Contradicts: a mismatch is only reported, as in Apache ZooKeeper.
OnlyReports(own, reports) == FALSE

\* For Contradicts: the leader's digest decides.
LeaderIsRight(own, reports) == own.offset # 0

\* For Counts: a copy of the leader's tree is a second witness.
CountsCopies(report) == TRUE

\* For Heirs: only a snapshot makes a copy.
TrustsLogs(s) == {}

\* For Overlap: reports about other transactions count.
IgnoresZxids(one, other) == TRUE
=============================================================================
