------------------------ MODULE MCCompositionRounds -------------------------
EXTENDS MCSync, CompositionRounds

\* Server 1 has promised epoch 3 to a leader that has failed.
OneHasPromised(s) == IF s = 1 THEN 3 ELSE InitialEpoch

\* The mutant ServesUntilDiskIsIdle, for ServingAfterRole.
ServesUntilDiskIsIdle(s) == IF LogThreadIsDone(s)' THEN "nobody" ELSE serving[s]
=============================================================================
