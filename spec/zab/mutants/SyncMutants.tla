---------------------------- MODULE SyncMutants -----------------------------
(***************************************************************************)
(* Wrong decisions for module Synchronization. A model with a mutant *)
(* replaces the operator of a correct decision in its configuration, such  *)
(* as `Refuses <- NeverRefuses`. Each comment names the fault, as in       *)
(* mutants.md; some faults replace several operators.                      *)
(***************************************************************************)
EXTENDS SyncProperties

(***************************************************************************)
(* The leader.                                                             *)
(***************************************************************************)
\* CountObservers (ZOOKEEPER-2959), for Counted: observers count. CommitByHeads, for CanCommit: a
\* majority of the voters is enough, whatever their weights are.
CountHeads(set) == 2 * Cardinality(set) > Cardinality(Voter)

\* OneFollowerSuffices, for Counted or CanCommit: this is right for three voters.
AnyTwo(set) == Cardinality(set \cap Voter) >= 2

\* LatestAckOnly, for NewLeaderAcked: a learner that waits for the quorum does not count.
OnlyServing == {"SERVING"}

\* LeaderEpochLate (ZOOKEEPER-1291): LEADERINFO does not wait for the leader's own promise.
LeaderEpochLate(l, chosen) == chosen # 0

\* RejoinersCount: learners that had promised the epoch before count.
RejoinersCount == {"ACKEPOCH", "REJOINED", "SYNCING", "SYNCED", "SERVING"}

\* RejoinersWait, for Waiting: learners that had promised the epoch before are not synchronized.
RejoinersWait == {"ACKEPOCH"}

\* EpochFromLog (ZOOKEEPER-335): promises are ignored, so reconnected learners count, too.
EpochFromLog(l, told_) == EpochOf(processed[l]) + 1

\* ResumesOwnEpoch: a leader continues its last epoch if the log ends with its own transaction and
\* no learner has promised that epoch.
ResumesOwnEpoch(l, told_) ==
    IF /\ tree[l] # <<>> /\ tree[l][Len(tree[l])].by = l /\ EpochOf(processed[l]) = accepted[l]
       /\ \A e \in told_ : e < accepted[l]
    THEN accepted[l]
    ELSE Max({accepted[l]} \cup told_) + 1

NeverRefuses(l, ack) == FALSE

\* StaleAcksCount: acknowledgements from an earlier connection count, and a reconnected learner
\* cannot replace them.
HasStaleAcks(l, s) == phase[l] = "BROADCAST" /\ told[l][s] > Marker(epoch[l])
KeepStaleAcks(l, s, value) == IF HasStaleAcks(l, s) THEN told ELSE [told EXCEPT ![l][s] = value]
StaleAcksCount(l, s) == at[l][s] \in NewLeaderAcked \/ HasStaleAcks(l, s)

UptodateEarly(l) == TRUE

\* PackedIncrement (ZOOKEEPER-1277): the counter overflows into the epoch.
PackedIncrement(l) == FALSE

(***************************************************************************)
(* The choice between DIFF, TRUNC and SNAP. RangeMeansMember uses DiffFrom *)
(* for WalkWindow, and ProposeToAckedOnly uses NewLeaderAcked for          *)
(* Forwarded.                                                              *)
(***************************************************************************)
EmptyWindowFromZero(l, peer) == IF window[l] = <<>> THEN <<Diff(LastZxid(CommittedHistory(l)))>> ELSE SnapOf(l)
SnapWhenEqual(l, peer) == FALSE
SnapLabelAhead(l) == <<Snap(LastZxid(CommittedHistory(l)), tree[l])>>
SnapSkipsQueue(l) == <<Snap(processed[l], tree[l])>>
OnlyNewestProposal(l) == LastN(pending[l], 1)

\* DuplicateProposals: the leader repeats outstanding proposals, and the learner ignores them.
DuplicateProposals(l) == pending[l] \o pending[l]
IsDuplicate(s) == Packet(s).txn.zxid <= Heard(s)

(***************************************************************************)
(* The learner. SoftRestartKeepsTree (ZOOKEEPER-2845) uses Memory for      *)
(* MemoryAfterRole.                                                        *)
(***************************************************************************)
\* FollowsEarlierEpoch: a promise of a later epoch does not count.
FollowsEarlierEpoch(s, e) == TRUE

\* HeaderAdvances (ZOOKEEPER-2355): the header of a DIFF moves the zxid, which stays after the role.
HeaderAdvances(s) == Packet(s).zxid

CutBelowSnap(s, zxid) == TRUE

\* KeepPartialSnap (ZOOKEEPER-3642): a received snapshot is only in memory until NEWLEADER, and stays
\* there if the role ends before.
KeepPartialSnap(s) == [processed |-> Packet(s).zxid, tree |-> Packet(s).history, window |-> <<>>]
NoSnapTasks(s) == <<>>
InstallAtNewLeader(s) ==
    (IF mode[s] = "SNAP" THEN <<InstallTask(processed[s], tree[s])>> ELSE <<>>)
    \o AppendTasks(commitQueue[s] \o pending[s]) \o <<CurrentTask(epoch[s])>>
MemoryOrPartialSnap(s) == IF mode[s] = "SNAP" THEN Memory(s) ELSE MemoryFrom(snap[s], log[s])

\* AckBeforeApply (ZOOKEEPER-3023): the history is applied at UPTODATE. If the role ends before, the log
\* is not applied either, so the server votes with the new epoch and the zxid from before.
AckBeforeApply(s) == <<>>
TreeWithoutSync(s) == IF mode[s] = "LOG" THEN Memory(s) ELSE MemoryFrom(snap[s], log[s])

WindowSkipsSync(s) == role[s] # "LEADING" /\ mode[s] = "NONE"
ApplyOnCommitInSync(s) == (phase[s] = "BROADCAST" /\ ~CommitThread) \/ mode[s] = "LOG"
AckBeforeFlush(s) == <<Ack(Marker(epoch[s]))>>
ClearAllOnNewLeader(s) == <<>>
ForgetsHeldAcks(s) == <<>>
LoggerAcksInSync(s) == role[s] = "FOLLOWING" /\ (phase[s] = "BROADCAST" \/ mode[s] = "LOG")

(***************************************************************************)
(* The order of the log thread's tasks, for AdoptionTasks and              *)
(* TasksAtUptodate.                                                        *)
(***************************************************************************)
FlushTask == [task |-> "flush"]

\* EpochBeforeHistory (ZOOKEEPER-4643).
EpochBeforeHistory(s) ==
    <<[task |-> "earlyCurrent", epoch |-> epoch[s]]>> \o AppendTasks(commitQueue[s] \o pending[s]) \o <<FlushTask>>

\* EpochAtUptodate (ZOOKEEPER-1282).
HistoryOnly(s) == AppendTasks(commitQueue[s] \o pending[s]) \o <<FlushTask>>
EpochAtUptodate(s) == Append(todo[s], [task |-> "lateCurrent", epoch |-> epoch[s]])

\* AckBeforeLog (ZOOKEEPER-3911).
EpochOnly(s) == <<CurrentTask(epoch[s])>>
AckBeforeLog(s) == AppendTasks(Above(commitQueue[s] \o pending[s], LastZxid(History(s)))) \o todo[s]

(***************************************************************************)
(* Disks and restarts.                                                     *)
(***************************************************************************)
LoggerOutlivesRole(s) == TRUE

\* SnapKeepsLogTail (ZOOKEEPER-2832): the whole log stays beside a received snapshot.
SnapKeepsLogTail(s) == log[s]

\* DiffFromHoleyLog (ZOOKEEPER-2846): the log below a received snapshot stays, and the window
\* contains everything in the log.
LogBelowSnap(s) == UpTo(log[s], todo[s][1].zxid)
DiffFromHoleyLog(base, entries) == LastN(entries, WindowSize)

StrictEpochCheck(s, base, entries) == EpochOf(LastZxid(Recovered(base, entries))) > current[s]
UnsyncedSnapAck(s) == <<>>

\* StartsWithoutFlush, for module Composition: a server votes with everything that it has read.
StartsWithoutFlush(s, entries) == flushed[s]

(***************************************************************************)
(* Faults that stop the ensemble, but violate no invariant. Module         *)
(* SyncLive finds them.                                                    *)
(***************************************************************************)
\* ForgetsLateLearners, for TellsEpoch: only the learners that are connected when the leader has
\* written acceptedEpoch get LEADERINFO.
ForgetsLateLearners(l, chosen) == FALSE

\* FollowsOnlyNewEpochs, for MayFollowIn: a learner that has lost its connection cannot return to the
\* same leader.
FollowsOnlyNewEpochs(s, e) == e > accepted[s]

\* CommitsOnlyOnAcks, for LeaderLogged: the end of the leader's own write commits nothing.
CommitsOnlyOnAcks(l, zxid) ==
    Committing(l, 0) /\ channel' = After(l, Nobody, Silent) /\ UNCHANGED <<roleVars, learnerVars, initial>>

\* KeepsOffice, for LeaveOffice: a leader does not notice that it has lost its quorum.
\* WaitsForRejoiners: during discovery, it waits for learners that cannot promise the epoch again.
LeavesOfficeIf(l, condition) ==
    role[l] = "LEADING" /\ (IF condition THEN UNCHANGED faults ELSE Spurious) /\ SoftRestart(l)
KeepsOffice(l) == LeavesOfficeIf(l, phase[l] = "BROADCAST" /\ Exhausted(l))
WaitsForRejoiners(l) == LeavesOfficeIf(l, ~IsQuorum({l} \cup {s \in Server : at[l][s] # "NONE"}))

\* WindowNotMonotone: a read-only server closes a session with a zxid of its own.
CloseReadOnly(s) ==
    /\ role[s] = "LOOKING"
    /\ ~Contains(window[s], 1)
    /\ window' = [window EXCEPT ![s] = WithCommit(@, <<Txn(1, s)>>)]
    /\ UNCHANGED <<diskVars, roleVars, processed, tree, pending, commitQueue, todo, learnerVars, channel, cut, faults, ghostVars>>

WindowNotMonotone == Init /\ [][Next \/ \E s \in Server : CloseReadOnly(s)]_vars

\* Tasks that only mutants request.
WrongTask(s) ==
    \/ /\ Asked(s, "flush") /\ AllFlushed(s)
       /\ LearnerAdopted(s)
       /\ UNCHANGED <<diskVars, cut, faults>>
    \/ /\ (Asked(s, "lateCurrent") \/ Asked(s, "earlyCurrent")) /\ AllFlushed(s)
       /\ current' = [current EXCEPT ![s] = todo[s][1].epoch]
       /\ Idle(s)
       /\ UNCHANGED <<accepted, snap, log, flushed, cut, faults>>

\* For LogThread, in the models of those mutants.
WithWrongTasks(s) ==
    WriteAcceptedEpoch(s) \/ WriteCurrentEpoch(s) \/ AppendTxn(s) \/ Flush(s) \/ Truncate(s) \/ InstallSnapshot(s) \/ WrongTask(s)
=============================================================================
