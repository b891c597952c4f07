---------------------------- MODULE EarlyCommit -----------------------------
(***************************************************************************)
(* If a leader and one follower are a quorum, a transaction is committed   *)
(* as soon as both have logged it. The leader tells the follower in a      *)
(* *notice* how far its own log is durable, so the follower need not wait  *)
(* for COMMIT.                                                             *)
(*                                                                         *)
(* Zab does not change: the follower only shows clients a part of its      *)
(* pending proposals. But the leader no longer knows all commits. It       *)
(* truncates the log of a returning follower to its own last commit, so it *)
(* must first commit everything that this follower may have shown.         *)
(***************************************************************************)
EXTENDS SyncProperties

VARIABLES
    announced,  \* announced[l][s]: the last notice of leader l to s in this epoch, on any connection
    notice,     \* notice[s]: the last notice on the present connection of s
    shown       \* shown[s]: the last zxid that s has committed early on this connection

earlyVars == <<announced, notice, shown>>

\* Replaces Known, so that the invariants cover the early commits.
KnownEarly(s) == tree[s] \o commitQueue[s] \o UpTo(pending[s], shown[s])
-----------------------------------------------------------------------------
GetsNotices(l, s) == at[l][s] = "SERVING" /\ s \in Voter /\ IsQuorum({l, s})

\* The leader chooses the moments, and can also stay silent.
Announce(l) ==
    /\ role[l] = "LEADING" /\ UpTo(pending[l], LogsTo(l)) # <<>>
    /\ announced' = [announced EXCEPT ![l] = [s \in Server |-> IF GetsNotices(l, s) THEN LogsTo(l) ELSE @[s]]]
    /\ notice' = [s \in Server |-> IF GetsNotices(l, s) /\ Open(l, s) THEN LogsTo(l) ELSE notice[s]]
    /\ UNCHANGED <<vars, shown>>

IsOnBothDisks(s, zxid) == zxid <= notice[s] /\ zxid <= LogsTo(s)

\* The follower can read a notice at any later time, also after its leader has failed.
CommitEarly(s) ==
    /\ role[s] = "FOLLOWING" /\ phase[s] = "BROADCAST"
    /\ \E i \in 1..Len(pending[s]) :
          LET zxid == pending[s][i].zxid
              all  == tree[s] \o commitQueue[s] \o First(pending[s], i)
          IN  /\ zxid > shown[s] /\ IsOnBothDisks(s, zxid)
              /\ shown' = [shown EXCEPT ![s] = zxid]
              /\ committed' = IF IsPrefix(committed, all) THEN all ELSE committed
    /\ UNCHANGED <<diskVars, roleVars, treeVars, pending, commitQueue, todo, learnerVars, channel, cut, faults, initial>>
    /\ UNCHANGED <<announced, notice>>

(***************************************************************************)
(* A follower returns, and may have committed a transaction that is still  *)
(* outstanding at the leader. A follower that wants a snapshot reports     *)
(* zxid 0, whatever it has logged. The leader leaves the ACKEPOCH unread   *)
(* until the other followers have acknowledged that transaction, or        *)
(* resigns.                                                                *)
(***************************************************************************)
MustWait(l, s) ==
    /\ role[l] = "LEADING" /\ at[l][s] = "INFO" /\ Incoming(s, l, "ACKEPOCH")
    /\ LET reported == channel[s][l][1].zxid
       IN  /\ pending[l] # <<>>
           /\ pending[l][1].zxid <= announced[l][s]
           /\ reported = 0 \/ pending[l][1].zxid <= reported

\* The end of a role clears its notices.
Forgets ==
    /\ announced' = [l \in Server |-> IF role'[l] = "LEADING" THEN announced[l] ELSE Nothing]
    /\ notice' = [s \in Server |-> IF role'[s] = "FOLLOWING" THEN notice[s] ELSE 0]
    /\ shown' = [s \in Server |-> IF role'[s] = "FOLLOWING" THEN shown[s] ELSE 0]

ResignFor(l, s) == MustWait(l, s) /\ SoftRestart(l) /\ UNCHANGED faults /\ Forgets

ZabStep ==
    /\ Next
    /\ \A l, s \in Server : MustWait(l, s) => at'[l][s] # "SYNCING"
    /\ Forgets
-----------------------------------------------------------------------------
EarlyInit == Init /\ announced = [l \in Server |-> Nothing] /\ notice = Nothing /\ shown = Nothing

EarlyNext ==
    \/ ZabStep
    \/ \E s \in Server : Announce(s) \/ CommitEarly(s)
    \/ \E l, s \in Server : ResignFor(l, s)

EarlySpec == EarlyInit /\ [][EarlyNext]_<<vars, earlyVars>>
=============================================================================
