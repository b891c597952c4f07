---------------------------- MODULE LeasesReach -----------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens, or that a situation never occurs which a property is     *)
(* about. For each there is a model that violates it.                      *)
(***************************************************************************)
EXTENDS Leases

\* Actions.
NeverBeginProbe   == ~ENABLED BeginProbe
NeverRenew        == ~ENABLED Renew
NeverConfirmLead  == ~ENABLED ConfirmLead
NeverAnswerProbe  == ~ENABLED AnswerProbe
NeverExtendLease  == ~ENABLED ExtendLease
NeverSendPacket   == ~ENABLED SendPacket
NeverReadPacket   == ~ENABLED ReadPacket
NeverProposeEnd   == ~ENABLED (\E e \in 1..Epoch : ProposeEnd(e))
NeverCommitEnd    == ~ENABLED CommitEnd
NeverApplyEnd     == ~ENABLED ApplyEnd
NeverChangeLeader == ~ENABLED ChangeLeader
NeverRejoin       == ~ENABLED Rejoin
NeverPassTime     == ~ENABLED PassTime

\* The server has the lease of a former leader, and the client believes in its session.
NeverLeaseOutlivesLeader == ~(joined < Epoch /\ leaseAge <= Lease /\ Believes)

\* The session has ended, and the server does not know it.
NeverEndUnnoticed == ~(connected /\ joined < Epoch /\ leaders[Epoch].session = "ENDED")
=============================================================================
