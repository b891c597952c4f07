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
\* Only IsQuorum protects data. Other learners could not use a notice.
GetsNotices(l, s) == at[l][s] = "SERVING" /\ s \in Voter /\ IsQuorum({l, s})

\* The leader chooses the moments, and can also stay silent. It omits a notice that covers no outstanding proposal.
Announce(l, s) ==
    /\ role[l] = "LEADING" /\ GetsNotices(l, s) /\ UpTo(pending[l], LogsTo(l)) # <<>>
    /\ announced' = [announced EXCEPT ![l][s] = LogsTo(l)]
    /\ notice' = IF Open(l, s) THEN [notice EXCEPT ![s] = LogsTo(l)] ELSE notice
    /\ UNCHANGED <<vars, shown>>

IsOnBothDisks(s, zxid) == zxid <= notice[s] /\ zxid <= LogsTo(s)

\* The follower can read a notice at any later time, also after its leader has failed. Only IsOnBothDisks
\* protects data. The other conditions let clients see each transaction once, and only after UPTODATE.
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
(* A follower returns, and may have committed transactions that are still  *)
(* outstanding at the leader. Its ACKEPOCH reports the end of its durable  *)
(* log. Before the leader reads this packet, it commits the proposals that *)
(* both the report and the last notice cover: they are on the disks of two *)
(* servers that are a quorum.                                              *)
(***************************************************************************)
Covered(l, noticed, reported) == UpTo(UpTo(pending[l], noticed), reported)

\* The role and the progress follow from the packet. They say when the leader reads it.
Unknown(l, s) ==
    IF role[l] = "LEADING" /\ at[l][s] = "INFO" /\ Incoming(s, l, "ACKEPOCH")
    THEN Covered(l, announced[l][s], channel[s][l][1].zxid)
    ELSE <<>>

CommitNoticed(l, s) ==
    /\ Unknown(l, s) # <<>>
    /\ Committing(l, Len(Unknown(l, s)))
    /\ channel' = After(l, Nobody, CommitPackets(l, Unknown(l, s)))
    /\ UNCHANGED <<diskVars, roleVars, todo, learnerVars, cut, faults, initial, earlyVars>>

\* The end of a role clears its notices.
Forgets ==
    /\ announced' = [l \in Server |-> IF role'[l] = "LEADING" THEN announced[l] ELSE Nothing]
    /\ notice' = [s \in Server |-> IF role'[s] = "FOLLOWING" THEN notice[s] ELSE 0]
    /\ shown' = [s \in Server |-> IF role'[s] = "FOLLOWING" THEN shown[s] ELSE 0]

HeedsNotices ==
    /\ \A l, s \in Server : Unknown(l, s) # <<>> => at'[l][s] # "SYNCING"
    /\ Forgets

ZabStep == Next /\ HeedsNotices
-----------------------------------------------------------------------------
EarlyInit == Init /\ announced = [l \in Server |-> Nothing] /\ notice = Nothing /\ shown = Nothing

EarlyNext ==
    \/ ZabStep
    \/ \E s \in Server : CommitEarly(s)
    \/ \E l, s \in Server : Announce(l, s) \/ CommitNoticed(l, s)

EarlySpec == EarlyInit /\ [][EarlyNext]_<<vars, earlyVars>>
=============================================================================
