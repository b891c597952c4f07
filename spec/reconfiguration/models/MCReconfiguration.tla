------------------------- MODULE MCReconfiguration -------------------------
EXTENDS ReconfigurationMutants, TLC

\* No action compares server ids. At the start all voters are alike, and so are all other
\* servers.
Symmetry == Permutations(Initial) \cup Permutations(Server \ Initial)
=============================================================================
