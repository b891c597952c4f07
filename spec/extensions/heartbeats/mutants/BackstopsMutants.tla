-------------------------- MODULE BackstopsMutants --------------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of the     *)
(* specification by these definitions.                                     *)
(***************************************************************************)
EXTENDS Backstops

\* NoHandicap: the server with the newest history wins every election. Replaces FailedTerms.
NoHandicap(s) == 0

\* IgnoresCounts: all handicaps are equal, so the best of the failed servers wins again. Replaces FailedTerms.
IgnoresCounts(s) == IF failures[s] < Contract!FailedTermsMin THEN 0 ELSE Contract!FailedTermsMin

\* NoBackoff: the silence limit stays the same. Replaces Raised.
NoBackoff(count) == count

\* OnlyLeaderBacksOff: a leader that is elected again has not counted its own silence. Replaces LinkBackoff.
OnlyLeaderBacksOff(l, s) == backoff[l]

\* KeepsBackoff: a calm period resets nothing. Replaces Calm.
KeepsBackoff(s) == FALSE
=============================================================================
