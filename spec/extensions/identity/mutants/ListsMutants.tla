---------------------------- MODULE ListsMutants ----------------------------
\* Wrong decisions. A model puts one of them in the place of an operator of Lists.
EXTENDS Lists

\* For MayPromise or MayEstablish: a quorum of the leader's own list is enough, as in Apache ZooKeeper.
PromisedByOwnList(servers, lists)    == TRUE
EstablishedByOwnList(servers, lists) == TRUE

\* For JointBeside: the new list replaces the record of the old one at once.
ForgetsOldList(records, list) == {}
=============================================================================
