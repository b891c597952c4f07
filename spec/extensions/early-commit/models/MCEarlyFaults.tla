---------------------------- MODULE MCEarlyFaults ---------------------------
EXTENDS MCSyncFaults, EarlyCommit

\* The opening ends when the learner leaves after an early commit that its leader does not know yet.
HasCommittedEarly == shown[Learner] > 0 /\ pending[1] # <<>> /\ LogThreadIsDone(Learner)
LearnerLeaves == SoftRestart(Learner) /\ UNCHANGED faults

NoticeStep == \E l, s \in Server : CommitEarly(s) \/ Announce(l, s) \/ CommitNoticed(l, s)

EarlyFaultsNext == (FaultsNext /\ HeedsNotices) \/ (NoticeStep /\ UNCHANGED isOpening)

EarlyFaultsSpec == EarlyInit /\ isOpening = TRUE /\ [][EarlyFaultsNext]_<<vars, earlyVars, isOpening>>
=============================================================================
