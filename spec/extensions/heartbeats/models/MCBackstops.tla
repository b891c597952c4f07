---------------------------- MODULE MCBackstops -----------------------------
EXTENDS BackstopsMutants, MCPartitions

\* The servers in `bad` exchange no data with any other one, as with a wrong MTU.
Without(bad) == [s \in Voter |-> IF s \in bad THEN {s} ELSE Voter \ bad]

BadMinority == {Without(bad) : bad \in {some \in SUBSET Voter : Voter \ some \in Majorities}}
TwoBestBad  == {Without({Cardinality(Voter) - 1, Cardinality(Voter)})}

\* Also data that passes only if one of two servers leads, as with a firewall before a quorum port.
AnyPaths == {paths \in [Voter -> SUBSET Voter] : \A s \in Voter : s \in paths[s]}

HealthyPair == {paths \in AnyPaths : \E quorum \in Majorities : \A s \in quorum : quorum \subseteq paths[s]}
=============================================================================
