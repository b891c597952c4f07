--------------------------- MODULE FoundingMutants --------------------------
\* Wrong decisions. A model puts one of them in the place of an operator of Founding.
EXTENDS Founding

\* For HasHeardAll: a majority founds an ensemble, as in Apache ZooKeeper.
MajorityFounds(v) == IsQuorum(v.heard)

\* For HasHeardAll: a server relies on the check of another one, which may be older than its own loss.
TrustsOtherFounder(v) == \E t \in v.heard : Voter \subseteq heard[t]
=============================================================================
