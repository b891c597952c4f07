---------------------------- MODULE LeasesReach -----------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens, or that a situation never occurs which a property is     *)
(* about. For each there is a model that violates it.                      *)
(***************************************************************************)
EXTENDS Leases

\* Actions.
NeverHearClient      == ~ENABLED HearClient
NeverSendPacket      == ~ENABLED SendPacket
NeverBeginProbe      == ~ENABLED (\E p \in Probe : BeginProbe(p))
NeverRenew           == ~ENABLED Renew
NeverAnswerProbe     == ~ENABLED AnswerProbe
NeverExtendLease     == ~ENABLED (\E p \in Probe : ExtendLease(p))
NeverEchoPoll        == ~ENABLED EchoPoll
NeverHearEcho        == ~ENABLED HearEcho
NeverProposeEnd      == ~ENABLED ProposeEnd
NeverCommitEnd       == ~ENABLED CommitEnd
NeverChangeLeader    == ~ENABLED ChangeLeader
NeverRejoin          == ~ENABLED Rejoin
NeverCloseConnection == ~ENABLED CloseConnection
NeverRestartServer   == ~ENABLED RestartServer
NeverPassTime        == ~ENABLED PassTime

\* The server has the lease of a former leader, and the client believes in its session.
NeverLeaseOutlivesLeader == ~(~isCurrent /\ leaseAge <= Lease /\ Believes)

\* The session has ended, and the server does not know it.
NeverEndUnnoticed == ~(connection = "OPEN" /\ ~isCurrent /\ session = "ENDED")

\* The leader may end the session although its server has just sent a probe.
NeverEndByPoll == ~(granted = 0 /\ Holder \in tracked.holders /\ ENABLED ProposeEnd)
=============================================================================
