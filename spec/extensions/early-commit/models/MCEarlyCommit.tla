--------------------------- MODULE MCEarlyCommit ----------------------------
EXTENDS MCSync, EarlyCommitMutants

\* Server 1 leads the first new epoch, which keeps the models small.
OneLeadsFirst(s) == MaximalInSomeQuorum(s) /\ (initial = <<>> => s = 1)
=============================================================================
