----------------------------- MODULE SyncState -----------------------------
(***************************************************************************)
(* The state of servers between two elections: their disks, their memory,  *)
(* the leader's records of its learners, and the connections.              *)
(*                                                                         *)
(* Apache: QuorumPeer, Leader, LearnerHandler, Learner, ZKDatabase,        *)
(* SyncRequestProcessor, CommitProcessor.                                  *)
(***************************************************************************)
EXTENDS Quorums, Histories

CONSTANTS
    \* The committed history and the epoch that are on every disk at the start.
    InitialHistory, InitialEpoch,
    \* The length of the window of recent commits (commitLogCount).
    WindowSize,
    \* The highest epoch and the number of transactions that are proposed.
    MaxEpoch, MaxTxns,
    \* [crash, power, cut, leave |-> Nat]: the maximum number of each fault.
    Budget,
    \* TRUE if writing and flushing the log are two steps.
    SplitFlush,
    \* TRUE if a separate thread applies commits. Otherwise they are applied immediately.
    CommitThread,
    \* The kinds of steps that happen before all others, see module SyncGrain.
    Eager

(***************************************************************************)
(* Disk. A server recovers the snapshot that it installed, and the log     *)
(* entries after it.                                                       *)
(***************************************************************************)
VARIABLES
    accepted,   \* the file acceptedEpoch
    current,    \* the file currentEpoch
    snap,       \* the history in the newest installed snapshot
    log,        \* the entries of the log files
    flushed     \* the number of entries that survive a power loss

(***************************************************************************)
(* Memory.                                                                 *)
(***************************************************************************)
VARIABLES
    role,        \* LOOKING, LEADING, FOLLOWING, or REFUSED if it cannot start from its disk
    phase,       \* NONE, DISCOVERY, SYNCHRONIZATION, BROADCAST (QuorumPeer.ZabState)
    leader,      \* the leader that it follows, or 0
    epoch,       \* the epoch that it leads or has promised; 0 before the epoch is known
    barred,      \* the epoch whose leader sent a TRUNC that the disk cannot make, until a snapshot is
                 \* installed, see RefuseTrunc; or 0
    mode,        \* a learner's synchronization: NONE, then DIFF, TRUNC or SNAP, then LOG from NEWLEADER to UPTODATE
    processed,   \* the last applied zxid (lastProcessedZxid), which votes and ACKEPOCH report
    tree,        \* the applied transactions
    window,      \* the most recent commits (committedLog)
    pending,     \* proposed, not committed: the leader's outstandingProposals, a learner's pendingTxns
    commitQueue, \* committed, not applied (CommitProcessor, toBeApplied)
    todo         \* tasks of the log thread, oldest first

(***************************************************************************)
(* The leader's records of its learners. `at` is a learner's progress:     *)
(* NONE while it is not connected, then CONNECTED, INFO, ACKEPOCH or       *)
(* REJOINED, SYNCING, SYNCED, SERVING. `told` is the last value that it    *)
(* reported: its accepted epoch, then its last zxid, then its last         *)
(* acknowledged proposal.                                                  *)
(***************************************************************************)
VARIABLES at, told

(***************************************************************************)
(* channel[s][d]: packets from s to d on their connection, which the       *)
(* learner opens and either side can lose. cut: the pairs that cannot      *)
(* reach each other.                                                       *)
(***************************************************************************)
VARIABLES channel, cut, faults

(***************************************************************************)
(* Ghosts, which no action reads. initial: the leader and the initial      *)
(* history of each established epoch. committed: the longest committed     *)
(* history.                                                                *)
(***************************************************************************)
VARIABLES initial, committed

diskVars == <<accepted, current, snap, log, flushed>>
treeVars == <<processed, tree, window>>
roleVars == <<role, phase, leader, epoch, mode, barred>>
learnerVars == <<at, told>>
ghostVars == <<initial, committed>>
vars == <<accepted, current, snap, log, flushed, role, phase, leader, epoch, mode, barred, processed, tree, window,
          pending, commitQueue, todo, at, told, channel, cut, faults, initial, committed>>

Nobody == 0

\* The history on a server's disk at the start. A model can let some servers lag behind.
InitialLog(s) == InitialHistory

\* Selects (s, d) or (d, s) for a pair of servers, so that each pair is cut once. If servers are
\* interchangeable, a model can allow both.
Before(s, d) == s < d

Nowhere == [s \in Server |-> "NONE"]
Nothing == [s \in Server |-> 0]
Silent == [s \in Server |-> <<>>]

(***************************************************************************)
(* Disk and recovery.                                                      *)
(***************************************************************************)
Recovered(base, entries) == IF base = <<>> THEN entries ELSE base \o Above(entries, LastZxid(base))

\* An installed snapshot is synced, so it survives a power loss.
DurableSnap(s) == snap[s]

History(s) == Recovered(snap[s], log[s])
Durable(s) == Recovered(DurableSnap(s), First(log[s], flushed[s]))

LastN(history, n) == IF Len(history) <= n THEN history ELSE From(history, Len(history) - n + 1)

\* The window contains only transactions that follow the snapshot in a log without a gap.
RecoveredWindow(base, entries) == LastN(Above(entries, LastZxid(base)), WindowSize)

WithCommit(old, txns) == LastN(old \o txns, WindowSize)

(***************************************************************************)
(* The part of a server's memory that describes its history.               *)
(***************************************************************************)
Memory(s) == [processed |-> processed[s], tree |-> tree[s], window |-> window[s]]

MemoryFrom(base, entries) ==
    [processed |-> LastZxid(Recovered(base, entries)),
     tree      |-> Recovered(base, entries),
     window    |-> RecoveredWindow(base, entries)]

SetsMemory(s, memory) ==
    /\ processed' = [processed EXCEPT ![s] = memory.processed]
    /\ tree' = [tree EXCEPT ![s] = memory.tree]
    /\ window' = [window EXCEPT ![s] = memory.window]

(***************************************************************************)
(* Elections, by contract: a server can win if the history that it reports *)
(* is maximal in some quorum. A server with a role counts with its applied *)
(* history, which can differ from its disk. This is harmless, because      *)
(* discovery asks again. Zab keeps its promises even if such a server      *)
(* counts only with its epoch (the grain "votes").                         *)
(***************************************************************************)
AtLeast(s, t) == current[s] > current[t] \/ (current[s] = current[t] /\ processed[s] >= processed[t])

MaximalInSomeQuorum(s) ==
    /\ Weight[s] > 0
    /\ \E quorum \in Quorums : \A t \in quorum : AtLeast(s, t)

\* A server that can become leader. A model can let every voter lead, whatever its history.
MayLead(s) == MaximalInSomeQuorum(s)

\* A server that can follow a leader. A model of a large ensemble can keep some servers away.
MayConnect(s) == TRUE

(***************************************************************************)
(* Connections.                                                            *)
(***************************************************************************)
Follows_(s, l) == role[s] = "FOLLOWING" /\ leader[s] = l
Serves(l, s) == role[l] = "LEADING" /\ at[l][s] # "NONE"
Open(l, s) == Serves(l, s) /\ Follows_(s, l) /\ {l, s} \notin cut

\* The packet that d reads next from s.
Incoming(s, d, type) ==
    /\ channel[s][d] # <<>>
    /\ channel[s][d][1].type = type

\* The channels after d has read the first packet from s (if s is a server) and has sent out[x]
\* to each connected server x.
After(d, s, out) ==
    [p \in Server |->
        IF p = d THEN [x \in Server |-> IF out[x] # <<>> /\ (Open(d, x) \/ Open(x, d)) THEN channel[d][x] \o out[x] ELSE channel[d][x]]
        ELSE IF p = s THEN [channel[s] EXCEPT ![d] = Tail(@)]
        ELSE channel[p]]

To(s, packets) == [Silent EXCEPT ![s] = packets]

FollowerInfo(e) == [type |-> "FOLLOWERINFO", epoch |-> e]
LeaderInfo(e) == [type |-> "LEADERINFO", epoch |-> e]
\* rejoins: the learner had already promised this epoch. The real ACKEPOCH contains -1 then, and
\* the model 0.
AckEpoch(e, rejoins, zxid) == [type |-> "ACKEPOCH", epoch |-> e, rejoins |-> rejoins, zxid |-> zxid]
Diff(zxid) == [type |-> "DIFF", zxid |-> zxid]
Trunc(zxid) == [type |-> "TRUNC", zxid |-> zxid]
Snap(zxid, history) == [type |-> "SNAP", zxid |-> zxid, history |-> history]
Proposal(txn) == [type |-> "PROPOSAL", txn |-> txn]
Commit(zxid) == [type |-> "COMMIT", zxid |-> zxid]
Inform(txn) == [type |-> "INFORM", txn |-> txn]
NewLeader(e) == [type |-> "NEWLEADER", zxid |-> Marker(e)]
Uptodate == [type |-> "UPTODATE"]
Ack(zxid) == [type |-> "ACK", zxid |-> zxid]

(***************************************************************************)
(* Tasks of the log thread.                                                *)
(***************************************************************************)
AcceptTask(e) == [task |-> "accept", epoch |-> e]
CurrentTask(e) == [task |-> "current", epoch |-> e]
AppendTask(txn) == [task |-> "append", txn |-> txn]
TruncateTask(zxid) == [task |-> "truncate", zxid |-> zxid]
InstallTask(zxid, history) == [task |-> "install", zxid |-> zxid, history |-> history]

AppendTasks(txns) == [i \in 1..Len(txns) |-> AppendTask(txns[i])]

Asked(s, task) == todo[s] # <<>> /\ todo[s][1].task = task
=============================================================================
