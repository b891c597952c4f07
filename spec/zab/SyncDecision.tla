---------------------------- MODULE SyncDecision ----------------------------
(***************************************************************************)
(* The synchronization of a learner with the leader's history: send the    *)
(* missing transactions (DIFF), first remove those that the leader does    *)
(* not have (TRUNC), or send the whole tree (SNAP).                        *)
(*                                                                         *)
(* The leader decides and queues everything up to NEWLEADER in one step,   *)
(* and no commit enters the window during it. Later proposals and commits  *)
(* follow behind NEWLEADER.                                                *)
(*                                                                         *)
(* Apache: LearnerHandler.syncFollower, queueCommittedProposals,           *)
(* Leader.startForwarding.                                                 *)
(***************************************************************************)
EXTENDS SyncState

\* All transactions committed by the leader, applied or not.
CommittedHistory(l) == tree[l] \o commitQueue[l]

RECURSIVE Proposals(_, _)
\* A PROPOSAL for every transaction, each followed by a COMMIT if it is committed.
Proposals(txns, committed_) ==
    IF txns = <<>> THEN <<>>
    ELSE (IF committed_ THEN <<Proposal(Head(txns)), Commit(Head(txns).zxid)>> ELSE <<Proposal(Head(txns))>>)
         \o Proposals(Tail(txns), committed_)

DiffFrom(l, zxid) == <<Diff(LastZxid(CommittedHistory(l)))>> \o Proposals(Above(window[l], zxid), TRUE)

TruncTo(l, zxid) == <<Trunc(zxid)>> \o Proposals(Above(window[l], zxid), TRUE)

\* The snapshot contains the tree. Committed transactions that are not applied to the tree
\* follow.
SnapOf(l) == <<Snap(processed[l], tree[l])>> \o Proposals(commitQueue[l], TRUE)

(***************************************************************************)
(* The learner's last zxid is within the window: equal to an entry, or     *)
(* between two entries.                                                    *)
(***************************************************************************)
WalkWindow(l, peer) ==
    LET next     == LastZxid(UpTo(window[l], peer)) \* the last entry at or below the learner's zxid
        followed == Above(window[l], peer)
    IN  IF next = peer \/ IsMarker(peer) THEN DiffFrom(l, peer)
        ELSE IF EpochOf(followed[1].zxid) # EpochOf(peer) THEN SnapOf(l)
        ELSE TruncTo(l, next)

\* The learner has everything.
IsUpToDate(l, peer) == peer = LastZxid(CommittedHistory(l))

\* The learner's last zxid is below the window, or there is no window.
OutsideWindow(l, peer) == SnapOf(l)

Decision(l, peer) ==
    LET last == LastZxid(CommittedHistory(l))
    IN  IF IsUpToDate(l, peer) THEN <<Diff(peer)>>
        ELSE IF peer > last /\ ~IsMarker(peer) THEN TruncTo(l, last)
        ELSE IF window[l] # <<>> /\ window[l][1].zxid <= peer /\ peer <= last THEN WalkWindow(l, peer)
        ELSE OutsideWindow(l, peer)

\* The decision for the learner s. Extensions replace it.
DecisionFor(l, s, peer) == Decision(l, peer)

(***************************************************************************)
(* All packets queued for a learner: those up to the committed history,    *)
(* the outstanding proposals (for voters only), and NEWLEADER.             *)
(***************************************************************************)
Outstanding(l) == pending[l]

SyncPackets(l, s, peer) ==
    DecisionFor(l, s, peer)
        \o (IF s \in Voter THEN Proposals(Outstanding(l), FALSE) ELSE <<>>)
        \o <<NewLeader(epoch[l])>>
=============================================================================
