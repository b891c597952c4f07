------------------------------ MODULE SyncLive -------------------------------
(***************************************************************************)
(* L1 and L2: when faults stop, all servers serve in one epoch. This needs *)
(* two promises of the election: no server becomes leader while it can     *)
(* reach another leader, and a leader does not resign while a server could *)
(* still follow it. All other possible steps are eventually taken.         *)
(***************************************************************************)
EXTENDS SyncProperties

Comes(l) == \E s \in Server : s # l /\ {l, s} \notin cut /\ (role[s] = "LOOKING" \/ (role[s] = "FOLLOWING" /\ ~Open(leader[s], s)))
Needless(l) == \E m \in Server : m # l /\ role[m] = "LEADING" /\ {l, m} \notin cut

Steps ==
    \/ \E l \in Server : Lead(l) /\ ~Needless(l)
    \/ \E s, l \in Server : Follow(s, l)
    \/ \E l, s \in Server : LeaderHears(l, s)
    \/ \E s \in Server : LearnerHears(s)
    \/ \E s \in Server : LogThread(s)
    \/ \E s \in Server : Apply(s)
    \/ \E s \in Server : LeaveLeader(s) /\ UNCHANGED faults
    \/ \E l \in Server : LeaveOffice(l) /\ UNCHANGED faults /\ ~Comes(l)
    \/ \E l, s \in Server : LoseLearner(l, s)
    \/ \E s, d \in Server : Heal(s, d)

Disturbances ==
    \/ \E l \in Server : Propose(l)
    \/ \E s \in Server : LeaveLeader(s) /\ faults' # faults
    \/ \E l \in Server : LeaveOffice(l) /\ faults' # faults
    \/ \E s \in Server : Crash(s) \/ PowerLoss(s)
    \/ \E s, d \in Server : Cut(s, d)

LiveSpec == Init /\ [][Steps \/ Disturbances]_vars /\ WF_vars(Steps) /\ WF_vars(\E s, d \in Server : Heal(s, d))

\* L1: a leader and a quorum serve in one epoch, and stay.
Settled == \E l \in Server : role[l] = "LEADING" /\ Serving(l) /\ IsQuorum({s \in Server : s = l \/ (Serving(s) /\ leader[s] = l)})
Settles == <>[]Settled

\* L2: all servers serve in one epoch, and have applied all transactions.
Joined == \E l \in Server : \A s \in Server : MayConnect(s) => Serving(s) /\ epoch[s] = epoch[l] /\ tree[s] = committed /\ pending[s] = <<>>
AllServe == <>[]Joined
=============================================================================
