-------------------------- MODULE Synchronization --------------------------
(***************************************************************************)
(* Zab as a server runs it: discovery, synchronization and broadcast.      *)
(* Connections deliver in order and can break. A log thread writes and     *)
(* flushes, a commit thread applies, and each epoch file is written in a   *)
(* separate step. The election is one step, according to its contract.     *)
(*                                                                         *)
(* Reading order: Histories, SyncState, SyncDecision, Leading, Following,  *)
(* this module, SyncProperties.                                            *)
(***************************************************************************)
EXTENDS Following

\* A model can replace this by a later epoch, which a failed leader has left.
InitialPromise(s) == InitialEpoch

Init ==
    /\ accepted = [s \in Server |-> InitialPromise(s)]
    /\ current = [s \in Server |-> InitialEpoch]
    /\ snap = Silent
    /\ log = [s \in Server |-> InitialLog(s)]
    /\ flushed = [s \in Server |-> Len(InitialLog(s))]
    /\ role = [s \in Server |-> "LOOKING"]
    /\ phase = Nowhere
    /\ leader = Nothing
    /\ epoch = Nothing
    /\ mode = Nowhere
    /\ barred = Nothing
    /\ processed = [s \in Server |-> LastZxid(InitialLog(s))]
    /\ tree = log
    /\ window = [s \in Server |-> RecoveredWindow(<<>>, InitialLog(s))]
    /\ pending = Silent
    /\ commitQueue = Silent
    /\ todo = Silent
    /\ at = [s \in Server |-> Nowhere]
    /\ told = [s \in Server |-> Nothing]
    /\ channel = [s \in Server |-> Silent]
    /\ cut = {}
    /\ faults = [crash |-> 0, power |-> 0, cut |-> 0, leave |-> 0, txns |-> 0]
    /\ initial = <<>>
    /\ committed = InitialHistory

(***************************************************************************)
(* The log thread executes one task after the other. Every task except an  *)
(* append waits until all earlier appends are flushed.                     *)
(***************************************************************************)
AllFlushed(s) == flushed[s] = Len(log[s])

Idle(s) == todo' = [todo EXCEPT ![s] = Tail(@)] /\ UNCHANGED <<roleVars, treeVars, pending, commitQueue, learnerVars, channel, ghostVars>>

WriteAcceptedEpoch(s) ==
    /\ Asked(s, "accept") /\ AllFlushed(s)
    /\ accepted' = [accepted EXCEPT ![s] = todo[s][1].epoch]
    /\ CASE role[s] = "LEADING" -> LeaderPromised(s)
         [] role[s] = "FOLLOWING" -> LearnerPromised(s)
         [] OTHER -> Idle(s)
    /\ UNCHANGED <<current, snap, log, flushed, cut, faults>>

WriteCurrentEpoch(s) ==
    /\ Asked(s, "current") /\ AllFlushed(s)
    /\ current' = [current EXCEPT ![s] = todo[s][1].epoch]
    /\ CASE role[s] = "LEADING" -> LeaderAdopted(s)
         [] role[s] = "FOLLOWING" -> LearnerAdopted(s)
         [] OTHER -> Idle(s)
    /\ UNCHANGED <<accepted, snap, log, flushed, cut, faults>>

Logged(s, txns) ==
    IF role[s] = "LEADING" THEN LeaderLogged(s, LastZxid(txns)) ELSE LearnerLogged(s, txns)

AppendTxn(s) ==
    /\ Asked(s, "append")
    /\ log' = [log EXCEPT ![s] = Append(@, todo[s][1].txn)]
    /\ todo' = [todo EXCEPT ![s] = Tail(@)]
    /\ IF SplitFlush
       THEN UNCHANGED <<flushed, roleVars, treeVars, pending, commitQueue, learnerVars, channel, ghostVars>>
       ELSE flushed' = [flushed EXCEPT ![s] = Len(log[s]) + 1] /\ Logged(s, <<todo[s][1].txn>>)
    /\ UNCHANGED <<accepted, current, snap, cut, faults>>

\* One fdatasync for all written transactions.
Flush(s) ==
    /\ ~AllFlushed(s)
    /\ flushed' = [flushed EXCEPT ![s] = Len(log[s])]
    /\ Logged(s, From(log[s], flushed[s] + 1))
    /\ UNCHANGED <<accepted, current, snap, log, todo, cut, faults>>

Truncate(s) ==
    /\ Asked(s, "truncate") /\ AllFlushed(s)
    /\ LET kept == UpTo(log[s], todo[s][1].zxid)
       IN  /\ log' = [log EXCEPT ![s] = kept]
           /\ flushed' = [flushed EXCEPT ![s] = Len(kept)]
           /\ SetsMemory(s, MemoryFrom(snap[s], kept))
    /\ todo' = [todo EXCEPT ![s] = Tail(@)]
    /\ UNCHANGED <<accepted, current, snap, roleVars, pending, commitQueue, learnerVars, channel, cut, faults, ghostVars>>

\* The log before a received snapshot belongs to another history, and is removed.
LogBesideSnap(s) == <<>>

\* Uses a temporary file and a rename.
InstallSnapshot(s) ==
    /\ Asked(s, "install") /\ AllFlushed(s)
    /\ LET received == todo[s][1]
       IN  /\ snap' = [snap EXCEPT ![s] = received.history]
           /\ log' = [log EXCEPT ![s] = LogBesideSnap(s)]
           /\ flushed' = [flushed EXCEPT ![s] = Len(LogBesideSnap(s))]
           /\ SetsMemory(s, [processed |-> received.zxid, tree |-> received.history, window |-> <<>>])
    /\ barred' = [barred EXCEPT ![s] = 0]
    /\ todo' = [todo EXCEPT ![s] = Tail(@)]
    /\ UNCHANGED <<accepted, current, role, phase, leader, epoch, mode, pending, commitQueue, learnerVars, channel, cut, faults, ghostVars>>

LogThread(s) ==
    WriteAcceptedEpoch(s) \/ WriteCurrentEpoch(s) \/ AppendTxn(s) \/ Flush(s) \/ Truncate(s) \/ InstallSnapshot(s)

(***************************************************************************)
(* The end of a role. A server that looks for a leader again has exactly   *)
(* the history of its disk in memory.                                      *)
(***************************************************************************)
Leaves(s, next) ==
    /\ role' = [role EXCEPT ![s] = next]
    /\ phase' = [phase EXCEPT ![s] = "NONE"]
    /\ leader' = [leader EXCEPT ![s] = Nobody]
    /\ epoch' = [epoch EXCEPT ![s] = 0]
    /\ mode' = [mode EXCEPT ![s] = "NONE"]
    /\ pending' = [pending EXCEPT ![s] = <<>>]
    /\ commitQueue' = [commitQueue EXCEPT ![s] = <<>>]
    /\ at' = [at EXCEPT ![s] = Nowhere]
    /\ told' = [told EXCEPT ![s] = Nothing]
    /\ channel' = [p \in Server |-> [channel[p] EXCEPT ![s] = <<>>]]

\* The role ends without a restart: the log thread has finished, and the rest of the log is
\* applied to memory.
LogThreadIsDone(s) == todo[s] = <<>> /\ AllFlushed(s)
MemoryAfterRole(s) == MemoryFrom(snap[s], log[s])

SoftRestart(s) ==
    /\ LogThreadIsDone(s)
    /\ Leaves(s, "LOOKING")
    /\ SetsMemory(s, MemoryAfterRole(s))
    /\ UNCHANGED <<diskVars, barred, todo, cut, ghostVars>>

Spurious == faults.leave < Budget.leave /\ faults' = [faults EXCEPT !.leave = @ + 1]

\* The leader is unreachable, has closed the connection, or proposes an epoch below the promised
\* one; or the server assumes so.
LeaveLeader(s) ==
    /\ role[s] = "FOLLOWING"
    /\ IF \/ ~Open(leader[s], s)
          \/ Next_(s, "LEADERINFO") /\ ~MayFollowIn(s, Packet(s).epoch)
          \/ phase[s] = "DISCOVERY" /\ epoch[s] # 0 /\ barred[s] = epoch[s]
       THEN UNCHANGED faults ELSE Spurious
    /\ SoftRestart(s)

\* Too few learners connected or stayed, or no zxid is left; or the leader assumes so.
LeaveOffice(l) ==
    /\ role[l] = "LEADING"
    /\ IF \/ ~IsQuorum({l} \cup {s \in Server : at[l][s] \notin {"NONE"} \cup (IF phase[l] = "DISCOVERY" THEN {"REJOINED"} ELSE {})})
          \/ phase[l] = "BROADCAST" /\ Exhausted(l)
       THEN UNCHANGED faults ELSE Spurious
    /\ SoftRestart(l)

\* The leader notices a closed or broken connection.
LoseLearner(l, s) ==
    /\ Serves(l, s)
    /\ ~Open(l, s)
    /\ at' = [at EXCEPT ![l][s] = "NONE"]
    /\ told' = WithRecord(l, s, 0)
    /\ channel' = [channel EXCEPT ![s][l] = <<>>]
    /\ UNCHANGED <<diskVars, roleVars, treeVars, pending, commitQueue, todo, cut, faults, ghostVars>>

(***************************************************************************)
(* A crash and the following start. Other servers cannot distinguish a     *)
(* stopped server from an unreachable one. After a process crash, all      *)
(* written data survives; after a power loss, unflushed data survives only *)
(* in part.                                                                *)
(***************************************************************************)
\* Transactions of a later epoch than currentEpoch are valid, because a learner writes its history
\* before the epoch.
RefusesToStart(s, base, entries) == FALSE

Restart(s, base, entries) ==
    /\ Leaves(s, IF RefusesToStart(s, base, entries) THEN "REFUSED" ELSE "LOOKING")
    /\ snap' = [snap EXCEPT ![s] = base]
    /\ log' = [log EXCEPT ![s] = entries]
    /\ flushed' = [flushed EXCEPT ![s] = Len(entries)]
    /\ SetsMemory(s, MemoryFrom(base, entries))
    /\ todo' = [todo EXCEPT ![s] = <<>>]
    /\ barred' = [barred EXCEPT ![s] = 0]
    /\ UNCHANGED <<accepted, current, cut, ghostVars>>

Crash(s) ==
    /\ role[s] # "REFUSED"
    /\ faults.crash < Budget.crash
    /\ faults' = [faults EXCEPT !.crash = @ + 1]
    /\ Restart(s, snap[s], log[s])

PowerLoss(s) ==
    /\ role[s] # "REFUSED"
    /\ faults.power < Budget.power
    /\ faults' = [faults EXCEPT !.power = @ + 1]
    /\ \E n \in flushed[s]..Len(log[s]) : Restart(s, DurableSnap(s), First(log[s], n))

(***************************************************************************)
(* Two servers cannot reach each other: their connection breaks, packets   *)
(* on the way are lost, and each server notices separately.                *)
(***************************************************************************)
Cut(s, d) ==
    /\ s # d /\ Before(s, d)
    /\ {s, d} \notin cut
    /\ faults.cut < Budget.cut
    /\ faults' = [faults EXCEPT !.cut = @ + 1]
    /\ cut' = cut \cup {{s, d}}
    /\ channel' = [channel EXCEPT ![s][d] = <<>>, ![d][s] = <<>>]
    /\ UNCHANGED <<diskVars, roleVars, treeVars, pending, commitQueue, todo, learnerVars, ghostVars>>

\* They can reach each other again. The old connection stays closed.
Heal(s, d) ==
    /\ {s, d} \in cut
    /\ Before(s, d)
    /\ ~Follows_(s, d) /\ ~Follows_(d, s)
    /\ cut' = cut \ {{s, d}}
    /\ UNCHANGED <<diskVars, roleVars, treeVars, pending, commitQueue, todo, learnerVars, channel, faults, ghostVars>>
-----------------------------------------------------------------------------
LearnerHears(s) ==
    \/ HearLeaderInfo(s) \/ HearDiff(s) \/ HearTrunc(s) \/ RefuseTrunc(s) \/ HearSnap(s) \/ HearProposal(s)
    \/ HearCommit(s) \/ HearInform(s) \/ HearNewLeader(s) \/ HearUptodate(s)

LeaderHears(l, s) ==
    HearFollowerInfo(l, s) \/ HearAckEpoch(l, s) \/ RefuseLearner(l, s) \/ HearNewLeaderAck(l, s) \/ HearAck(l, s)

Next ==
    \/ \E l \in Server : Lead(l)
    \/ \E s, l \in Server : Follow(s, l)
    \/ \E l, s \in Server : LeaderHears(l, s)
    \/ \E s \in Server : LearnerHears(s)
    \/ \E s \in Server : LogThread(s)
    \/ \E s \in Server : Apply(s)
    \/ \E l \in Server : Propose(l)
    \/ \E s \in Server : LeaveLeader(s)
    \/ \E l \in Server : LeaveOffice(l)
    \/ \E l, s \in Server : LoseLearner(l, s)
    \/ \E s \in Server : Crash(s)
    \/ \E s \in Server : PowerLoss(s)
    \/ \E s, d \in Server : Cut(s, d)
    \/ \E s, d \in Server : Heal(s, d)

Spec == Init /\ [][Next]_vars
=============================================================================
