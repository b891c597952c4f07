-------------------------- MODULE AdmissionMutants --------------------------
\* Wrong decisions. A model puts one of them in the place of an operator of Admission.
EXTENDS Admission

\* For ByHeartbeat: a leader with heartbeats admits all followers, as Apache's do.
AdmitsRepairing(f) == FALSE

\* For ByVote: the same without heartbeats.
NeedsHeartbeats(v, f) == FALSE

\* For IsChoosing: the refusal also applies in an established epoch.
RefusesForEver(v) == TRUE

\* For MayPromise: the offer of a filler does not count.
RefusesFillers(f) == FALSE

\* For ByHeartbeat: one of the two messages is enough.
TrustsOldStatus(f) == f.isRepairing
IgnoresStatus(f)   == f.isEmpty

\* For ByVote: an appointed leader goes by the votes of an earlier election.
TrustsOldVote(v, f) == f.isEmpty /\ f.isLost
=============================================================================
