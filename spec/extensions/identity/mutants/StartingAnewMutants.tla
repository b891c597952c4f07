------------------------- MODULE StartingAnewMutants ------------------------
\* Wrong decisions. A model puts one of them in the place of an operator of StartingAnew.
EXTENDS StartingAnew

\* For HasNothingToLose: damaged files count as an empty tree.
DamagedSeemsEmpty(own) == own.tree # "nodes"

\* For NobodyHasOwnNodes: a voter that has not reported counts as empty.
SilentSeemsEmpty(v) == \A t \in DOMAIN v.reports \ Others(v) : v.reports[t].tree = "empty"
=============================================================================
