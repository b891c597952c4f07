--------------------------- MODULE BackstopsReach ---------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens, or that a situation never occurs which a property is     *)
(* about. For each there is a model that violates it.                      *)
(***************************************************************************)
EXTENDS Backstops

\* Actions.
NeverAbandon == ~ENABLED (\E s \in Voter : Abandon(s))
NeverAdopt   == ~ENABLED (\E s \in Voter : Adopt(s))
NeverDepose  == ~ENABLED (\E s \in Voter : Depose(s))

\* A server has a working leader, but has not had its calm period yet.
NeverServesWithBackoff == ~\E s \in Voter : Serves(s) /\ backoff[s] > 0

\* A server with a handicap belongs to the quorum of a working leader.
NeverServesWithHandicap == ~\E s \in Voter : Serves(s) /\ failures[s] >= Contract!FailedTermsMin
=============================================================================
