---------------------------- MODULE MCVoteOrder ----------------------------
EXTENDS VoteOrder, VotesMutants

EveryWeightOne == [v \in Voter |-> 1]
OneGroup       == [v \in Voter |-> 1]
=============================================================================
