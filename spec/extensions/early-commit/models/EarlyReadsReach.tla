-------------------------- MODULE EarlyReadsReach ---------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens. For each there is a model that violates it.              *)
(***************************************************************************)
EXTENDS MCEarlyReads

NeverProposeChange   == ~ENABLED ProposeChange
NeverNotify          == ~ENABLED Notify
NeverHearNotice      == ~ENABLED HearNotice
NeverAnswerElsewhere == ~ENABLED AnswerElsewhere
NeverReceiveRead     == ~ENABLED ReceiveRead
NeverReceiveConnect  == ~ENABLED ReceiveConnect
NeverApplyNext       == ~ENABLED ApplyNext
NeverAnswerDue       == ~ENABLED AnswerDue
NeverStopWaiting     == ~ENABLED StopWaiting
NeverLeaveRole       == ~ENABLED LeaveRole
NeverServeAgain      == ~ENABLED ServeAgain
=============================================================================
