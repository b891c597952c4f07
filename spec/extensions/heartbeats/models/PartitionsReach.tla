-------------------------- MODULE PartitionsReach ---------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens, or that a situation never occurs which a property is     *)
(* about. For each there is a model that violates it.                      *)
(***************************************************************************)
EXTENDS Partitions

\* Actions.
NeverLeaveRole   == ~ENABLED (\E s \in Voter : LeaveRole(s))
NeverTimeOut     == ~ENABLED (\E s \in Voter : TimeOut(s))
NeverLead        == ~ENABLED (\E s \in Voter : Lead(s))
NeverFollow      == ~ENABLED (\E s \in Voter : Follow(s))
NeverEstablish   == ~ENABLED (\E s \in Voter : Establish(s))
NeverGiveUp      == ~ENABLED (\E s \in Voter : GiveUp(s))
NeverWrite       == ~ENABLED (\E s \in Voter : Write(s))
NeverSynchronize == ~ENABLED (\E s \in Voter : Synchronize(s))
NeverHandOver    == ~ENABLED (\E s \in Voter : HandOver(s))
NeverChangeLinks == ~ENABLED ChangeLinks

\* A follower has lost the link to a leader that still has a quorum.
NeverFollowerCutOff == ~\E s \in Voter : ~Looks(s) /\ Free(s) /\ Healthy(leader[s])

\* A former leader has not noticed the next one.
NeverFormerLeader == Cardinality(established) < 2
=============================================================================
