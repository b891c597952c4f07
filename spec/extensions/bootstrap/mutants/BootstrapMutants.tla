-------------------------- MODULE BootstrapMutants --------------------------
\* Wrong decisions. A model puts one of them in the place of an operator of Bootstrap.
EXTENDS Bootstrap

\* For KnowsAll: a server asks nobody, as Apache's do.
NeverAsks(v) == TRUE

\* For Remembered: a server stops waiting when the standalone server stops.
StandaloneForgotten(found, answers) == answers

\* For HoldsDecision: a server trusts the decisions of Apache's servers.
TrustsApache(v, n) == FALSE

\* For ChecksPass: one check is missing, or none is enough.
PassesUnasked(v, n)    == HasFoundData(v, v.vote) /\ v.vote.history <= n.history
PassesStandalone(v, n) == KnowsAll(v) /\ v.vote.history <= n.history
PassesOlder(v, n)      == KnowsAll(v) /\ HasFoundData(v, v.vote)
NeverPasses(v, n)      == FALSE

\* For NeedsThisServer: only the decision of a leader waits, or also that of a leader with a quorum.
LeadsUnchecked(v, n) == n.leader # v.self /\ ~IsQuorum(v.followers)
HoldsQuorum(v, n)    == TRUE
=============================================================================
