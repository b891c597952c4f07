----------------------------- MODULE Following -----------------------------
(***************************************************************************)
(* A learner: it promises the epoch, receives the leader's history, and    *)
(* takes part in the broadcast. An observer does the same, but             *)
(* acknowledges only NEWLEADER and UPTODATE.                               *)
(*                                                                         *)
(* LEADERINFO -> write acceptedEpoch -> ACKEPOCH                           *)
(* NEWLEADER  -> log and flush everything received before                  *)
(*            -> write currentEpoch -> apply -> ACK                        *)
(* UPTODATE   -> ACK, and the ACKs of proposals since NEWLEADER            *)
(*                                                                         *)
(* Apache: Learner.registerWithLeader, Learner.syncWithLeader,             *)
(* Follower.processPacket, Observer.processPacket.                         *)
(***************************************************************************)
EXTENDS Leading

\* A learner connects to a leader.
Follow(s, l) ==
    /\ s # l /\ MayConnect(s)
    /\ role[s] = "LOOKING"
    /\ role[l] = "LEADING"
    /\ {s, l} \notin cut
    /\ role' = [role EXCEPT ![s] = "FOLLOWING"]
    /\ phase' = [phase EXCEPT ![s] = "DISCOVERY"]
    /\ leader' = [leader EXCEPT ![s] = l]
    /\ at' = [at EXCEPT ![l][s] = "CONNECTED"]
    /\ told' = WithRecord(l, s, 0)
    /\ channel' = [channel EXCEPT ![s][l] = <<FollowerInfo(accepted[s])>>, ![l][s] = <<>>]
    /\ UNCHANGED <<diskVars, epoch, mode, barred, treeVars, pending, commitQueue, todo, cut, faults, ghostVars>>

\* The next packet from the leader.
Next_(s, type) ==
    /\ role[s] = "FOLLOWING"
    /\ Incoming(leader[s], s, type)

Packet(s) == channel[leader[s]][s][1]

Take(s, packets) == After(s, leader[s], To(leader[s], packets))

(***************************************************************************)
(* Discovery. ACKEPOCH tells the leader if the learner had already         *)
(* promised this epoch. A learner that promised a later epoch ends its     *)
(* role; see LeaveLeader.                                                  *)
(***************************************************************************)
MayFollowIn(s, e) == e >= accepted[s]

HearLeaderInfo(s) ==
    /\ Next_(s, "LEADERINFO")
    /\ phase[s] = "DISCOVERY"
    /\ epoch[s] = 0
    /\ MayFollowIn(s, Packet(s).epoch)
    /\ epoch' = [epoch EXCEPT ![s] = Packet(s).epoch]
    /\ IF Packet(s).epoch > accepted[s]
       THEN /\ todo' = [todo EXCEPT ![s] = Append(@, AcceptTask(Packet(s).epoch))]
            /\ channel' = Take(s, <<>>)
       ELSE /\ channel' = Take(s, <<AckEpoch(0, TRUE, IF barred[s] = Packet(s).epoch THEN 0 ELSE processed[s])>>)
            /\ UNCHANGED todo
    /\ UNCHANGED <<diskVars, role, phase, leader, mode, barred, treeVars, pending, commitQueue, learnerVars, cut, faults, ghostVars>>

\* acceptedEpoch is written.
LearnerPromised(s) ==
    /\ channel' = After(s, Nobody, To(leader[s], <<AckEpoch(current[s], FALSE, processed[s])>>))
    /\ todo' = [todo EXCEPT ![s] = Tail(@)]
    /\ UNCHANGED <<roleVars, treeVars, pending, commitQueue, learnerVars, ghostVars>>

(***************************************************************************)
(* Synchronization. The header itself changes nothing; the learner relies  *)
(* only on the packets after it.                                           *)
(***************************************************************************)
HearSync(s, type, tasks) ==
    /\ Next_(s, type)
    /\ phase[s] = "DISCOVERY"
    /\ epoch[s] # 0
    /\ phase' = [phase EXCEPT ![s] = "SYNCHRONIZATION"]
    /\ mode' = [mode EXCEPT ![s] = type]
    /\ todo' = [todo EXCEPT ![s] = @ \o tasks]
    /\ channel' = Take(s, <<>>)
    /\ UNCHANGED <<diskVars, role, leader, epoch, barred, pending, commitQueue, learnerVars, cut, faults, ghostVars>>

ProcessedAtDiff(s) == processed[s]

\* A server that requested a snapshot gets a DIFF only from a leader with an empty history. It
\* starts again with an empty history.
HearDiff(s) ==
    /\ HearSync(s, "DIFF", IF barred[s] = epoch[s] THEN <<InstallTask(0, <<>>)>> ELSE <<>>)
    /\ processed' = [processed EXCEPT ![s] = ProcessedAtDiff(s)]
    /\ UNCHANGED <<tree, window>>

\* A disk cannot go back to a zxid within its snapshot.
CanTruncate(s, zxid) == zxid >= LastZxid(snap[s])

HearTrunc(s) ==
    /\ Next_(s, "TRUNC")
    /\ CanTruncate(s, Packet(s).zxid)
    /\ HearSync(s, "TRUNC", <<TruncateTask(Packet(s).zxid)>>)
    /\ UNCHANGED treeVars

(***************************************************************************)
(* A leader also sends snapshots before its epoch is established, and they *)
(* can contain transactions that are never committed. A later leader may   *)
(* then send a TRUNC to a zxid within such a snapshot, which no disk can   *)
(* do. So the learner ends its role and reconnects. It has already         *)
(* promised the epoch, so its answer does not count as a promise. It       *)
(* reports an empty history, and the leader answers with a snapshot.       *)
(***************************************************************************)
RefuseTrunc(s) ==
    /\ Next_(s, "TRUNC")
    /\ phase[s] = "DISCOVERY"
    /\ epoch[s] # 0
    /\ ~CanTruncate(s, Packet(s).zxid)
    /\ barred' = [barred EXCEPT ![s] = epoch[s]]
    /\ channel' = Take(s, <<>>)
    /\ UNCHANGED <<diskVars, role, phase, leader, epoch, mode, treeVars, pending, commitQueue, todo, learnerVars, cut, faults, ghostVars>>

\* The snapshot replaces the whole disk. Transactions in the log are either in the snapshot or
\* in no leader's history.
SnapTasks(s) == <<InstallTask(Packet(s).zxid, Packet(s).history)>>

\* Memory changes when the snapshot is installed.
MemoryAtSnap(s) == Memory(s)

HearSnap(s) ==
    /\ Next_(s, "SNAP")
    /\ HearSync(s, "SNAP", SnapTasks(s))
    /\ SetsMemory(s, MemoryAtSnap(s))

\* Applied transactions enter the window. A leader's window contains them since their commit.
EntersWindow(s) == role[s] # "LEADING"

Applying(s, txns) ==
    /\ tree' = [tree EXCEPT ![s] = @ \o txns]
    /\ processed' = [processed EXCEPT ![s] = IF txns = <<>> THEN @ ELSE LastZxid(txns)]
    /\ window' = IF EntersWindow(s) THEN [window EXCEPT ![s] = WithCommit(@, txns)] ELSE window

\* The end of the history that a learner has received. The log thread may still have to install
\* a snapshot or truncate the log.
Heard(s) ==
    LET cuts == {i \in 1..Len(todo[s]) : todo[s][i].task \in {"truncate", "install"}}
        base == IF cuts = {} THEN processed[s] ELSE todo[s][Max(cuts)].zxid
        rest == commitQueue[s] \o pending[s]
    IN  IF rest = <<>> THEN base ELSE LastZxid(rest)

\* TRUE for a repeated proposal, which the learner ignores. A correct leader repeats none.
Duplicate(s) == FALSE

\* Proposals before NEWLEADER are logged at NEWLEADER, later ones immediately.
HearProposal(s) ==
    /\ Next_(s, "PROPOSAL")
    /\ phase[s] \in {"SYNCHRONIZATION", "BROADCAST"}
    /\ pending' = IF Duplicate(s) THEN pending ELSE [pending EXCEPT ![s] = Append(@, Packet(s).txn)]
    /\ todo' = IF (phase[s] = "BROADCAST" \/ mode[s] = "LOG") /\ ~Duplicate(s)
               THEN [todo EXCEPT ![s] = Append(@, AppendTask(Packet(s).txn))] ELSE todo
    /\ channel' = Take(s, <<>>)
    /\ UNCHANGED <<diskVars, roleVars, treeVars, commitQueue, learnerVars, cut, faults, ghostVars>>

\* Until UPTODATE, commits wait in the queue.
AppliesAtOnce(s) == phase[s] = "BROADCAST" /\ ~CommitThread

\* Commits arrive in the order of proposals, as module SyncProperties checks.
HearCommit(s) ==
    /\ Next_(s, "COMMIT")
    /\ pending[s] # <<>>
    /\ pending[s][1].zxid = Packet(s).zxid
    /\ pending' = [pending EXCEPT ![s] = Tail(@)]
    /\ IF AppliesAtOnce(s)
       THEN Applying(s, <<pending[s][1]>>) /\ UNCHANGED commitQueue
       ELSE commitQueue' = [commitQueue EXCEPT ![s] = Append(@, pending[s][1])] /\ UNCHANGED treeVars
    /\ channel' = Take(s, <<>>)
    /\ UNCHANGED <<diskVars, roleVars, todo, learnerVars, cut, faults, ghostVars>>

\* INFORM: proposal and commit in one, for observers.
HearInform(s) ==
    /\ Next_(s, "INFORM")
    /\ mode[s] = "LOG" \/ phase[s] = "BROADCAST"
    /\ todo' = [todo EXCEPT ![s] = Append(@, AppendTask(Packet(s).txn))]
    /\ IF AppliesAtOnce(s)
       THEN Applying(s, <<Packet(s).txn>>) /\ UNCHANGED commitQueue
       ELSE commitQueue' = [commitQueue EXCEPT ![s] = Append(@, Packet(s).txn)] /\ UNCHANGED treeVars
    /\ channel' = Take(s, <<>>)
    /\ UNCHANGED <<diskVars, roleVars, pending, learnerVars, cut, faults, ghostVars>>

(***************************************************************************)
(* NEWLEADER: write the history, then the epoch, then send the ACK.        *)
(* Proposals that are not committed keep waiting for their commits.        *)
(***************************************************************************)
AdoptionTasks(s) == AppendTasks(commitQueue[s] \o pending[s]) \o <<CurrentTask(epoch[s])>>

\* The ACK follows when all tasks are done.
AnswerToNewLeader(s) == <<>>
PendingAtNewLeader(s) == pending[s]

HearNewLeader(s) ==
    /\ Next_(s, "NEWLEADER")
    /\ phase[s] = "SYNCHRONIZATION"
    /\ mode[s] # "LOG"
    /\ Packet(s).zxid = Marker(epoch[s])
    /\ mode' = [mode EXCEPT ![s] = "LOG"]
    /\ todo' = [todo EXCEPT ![s] = @ \o AdoptionTasks(s)]
    /\ channel' = Take(s, AnswerToNewLeader(s))
    /\ pending' = [pending EXCEPT ![s] = PendingAtNewLeader(s)]
    /\ UNCHANGED <<diskVars, role, phase, leader, epoch, barred, treeVars, commitQueue, learnerVars, cut, faults, ghostVars>>

\* All committed transactions are applied before the ACK, because the leader counts on them
\* afterwards.
AppliedBeforeAck(s) == commitQueue[s]

\* currentEpoch is written, after the history.
LearnerAdopted(s) ==
    /\ Applying(s, AppliedBeforeAck(s))
    /\ commitQueue' = [commitQueue EXCEPT ![s] = From(@, Len(AppliedBeforeAck(s)) + 1)]
    /\ channel' = After(s, Nobody, To(leader[s], <<Ack(Marker(epoch[s]))>>))
    /\ todo' = [todo EXCEPT ![s] = Tail(@)]
    /\ UNCHANGED <<roleVars, pending, learnerVars, ghostVars>>

(***************************************************************************)
(* UPTODATE. The learner holds back the ACKs of proposals until now, so    *)
(* that its first ACK is that of NEWLEADER.                                *)
(***************************************************************************)
RECURSIVE AcksOf(_)
AcksOf(txns) == IF txns = <<>> THEN <<>> ELSE <<Ack(Head(txns).zxid)>> \o AcksOf(Tail(txns))

HeldAcks(s) == IF s \in Voter THEN AcksOf(UpTo(pending[s], LastZxid(Durable(s)))) ELSE <<>>

\* The log thread has nothing to do for UPTODATE.
TasksAtUptodate(s) == todo[s]

HearUptodate(s) ==
    /\ Next_(s, "UPTODATE")
    /\ mode[s] = "LOG"
    /\ phase' = [phase EXCEPT ![s] = "BROADCAST"]
    /\ mode' = [mode EXCEPT ![s] = "NONE"]
    /\ channel' = Take(s, <<Ack(Marker(epoch[s]))>> \o HeldAcks(s))
    /\ IF CommitThread THEN UNCHANGED <<treeVars, commitQueue>>
       ELSE Applying(s, commitQueue[s]) /\ commitQueue' = [commitQueue EXCEPT ![s] = <<>>]
    /\ todo' = [todo EXCEPT ![s] = TasksAtUptodate(s)]
    /\ UNCHANGED <<diskVars, role, leader, epoch, barred, pending, learnerVars, cut, faults, ghostVars>>

AcksProposals(s) == role[s] = "FOLLOWING" /\ phase[s] = "BROADCAST"

\* The learner's log contains these transactions.
LearnerLogged(s, txns) ==
    /\ channel' = After(s, Nobody, IF s \in Voter /\ AcksProposals(s) THEN To(leader[s], AcksOf(txns)) ELSE Silent)
    /\ UNCHANGED <<roleVars, treeVars, pending, commitQueue, learnerVars, ghostVars>>

(***************************************************************************)
(* The commit thread.                                                      *)
(***************************************************************************)
Apply(s) ==
    /\ CommitThread
    /\ phase[s] = "BROADCAST"
    /\ commitQueue[s] # <<>>
    /\ Applying(s, <<commitQueue[s][1]>>)
    /\ commitQueue' = [commitQueue EXCEPT ![s] = Tail(@)]
    /\ UNCHANGED <<diskVars, roleVars, pending, todo, learnerVars, channel, cut, faults, ghostVars>>
=============================================================================
