------------------------ MODULE LateStatusesMutants -------------------------
\* Mutants. The configurations in this folder replace operators of the specification by these definitions.
EXTENDS LateStatuses

\* PrefersEveryLeader: a leader comes first before it has followers. Replaces HasFollowers.
PrefersEveryLeader(s) == Leads(s)

\* AwaitsLaterFollower: a new leader waits for a follower that has promised a later epoch. Replaces Promised.
AwaitsLaterFollower(s) == 0

\* SkipsWait: a server leads as soon as a quorum chooses it. Replaces WaitIsOver.
SkipsWait(s) == TRUE

\* IgnoresHearsay: a server follows only a leader that it hears. Replaces LastEpoch.
IgnoresHearsay(s) == AllEpochs
=============================================================================
