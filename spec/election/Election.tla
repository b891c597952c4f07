------------------------------ MODULE Election ------------------------------
(***************************************************************************)
(* Leader election in ZooKeeper: the whole specification.                  *)
(*                                                                         *)
(* Servers exchange votes until a quorum agrees. They become leader and    *)
(* followers, establish an epoch, lose each other, and start a new         *)
(* election. Module Looking specifies the election, and module Terms the   *)
(* time between two elections. This module adds the faults and combines    *)
(* all parts.                                                              *)
(*                                                                         *)
(* Reading order: Quorums, Votes, Links, ElectionState, Looking, Terms,    *)
(* this module, ElectionProperties.                                        *)
(*                                                                         *)
(* Apache: FastLeaderElection, QuorumCnxManager, QuorumPeer.               *)
(***************************************************************************)
EXTENDS Terms

(***************************************************************************)
(* At the start, every server outside Late is in round 1: it proposes      *)
(* itself and has sent its proposal to all voters. Notifications to late   *)
(* servers wait in the send queue.                                         *)
(***************************************************************************)
Early == Server \ Late

DiskVote(s) ==
    IF s \in Voter
    THEN [leader |-> s, zxid |-> InitialDisk[s].zxid, epoch |-> InitialDisk[s].epoch]
    ELSE NoVote

FirstNote(s) == Notification(Looking, DiskVote(s), 1)

Init ==
    /\ epoch = [s \in Server |-> InitialDisk[s].epoch]
    /\ zxid = [s \in Server |-> InitialDisk[s].zxid]
    /\ processed = zxid
    /\ state = [s \in Server |-> IF s \in Early THEN Looking ELSE "DOWN"]
    /\ clock = [s \in Server |-> IF s \in Early THEN 1 ELSE 0]
    /\ vote = [s \in Server |-> IF s \in Early THEN DiskVote(s) ELSE NoVote]
    /\ received = [s \in Server |->
          IF s \in Early THEN WithOwn(NobodyHeard, s, DiskVote(s), 1) ELSE NobodyHeard]
    /\ outside = [s \in Server |-> NobodyHeard]
    /\ waiting = [s \in Server |-> s \in Early /\ SufficesAlone(s)]
    /\ synced = [s \in Server |-> 0]
    /\ entitled = [s \in Server |-> s \in Early /\ MaximalInSomeQuorum(s)]
    /\ faults = [crash |-> 0, cut |-> 0, loss |-> 0]
    /\ wire = [s \in Server |-> [d \in Server |->
          IF s \in Early /\ d \in Voter \ {s} THEN <<FirstNote(s)>> ELSE <<>>]]
    /\ last = [s \in Server |-> [d \in Server |->
          IF RemembersLast /\ s \in Early /\ d \in Voter \ {s} THEN FirstNote(s) ELSE Unheard]]
    /\ cut = {}

(***************************************************************************)
(* A server stops. It loses its memory, its send queues, and all           *)
(* notifications on their way to it. Notifications that it has already     *)
(* written to a connection can still arrive.                               *)
(***************************************************************************)
Crash(s) ==
    /\ Up(s)
    /\ faults.crash < Budget.crash
    /\ faults' = [faults EXCEPT !.crash = @ + 1]
    /\ state' = [state EXCEPT ![s] = "DOWN"]
    /\ processed' = [processed EXCEPT ![s] = zxid[s]]
    /\ clock' = [clock EXCEPT ![s] = 0]
    /\ vote' = [vote EXCEPT ![s] = NoVote]
    /\ received' = [received EXCEPT ![s] = NobodyHeard]
    /\ outside' = [outside EXCEPT ![s] = NobodyHeard]
    /\ waiting' = [waiting EXCEPT ![s] = FALSE]
    /\ synced' = [synced EXCEPT ![s] = 0]
    /\ entitled' = [entitled EXCEPT ![s] = FALSE]
    /\ wire' = [p \in Server |-> [d \in Server |->
          IF d = s \/ (p = s /\ ~Connected(s, d)) THEN <<>> ELSE wire[p][d]]]
    /\ last' = [last EXCEPT ![s] = NobodyHeard]
    /\ UNCHANGED <<DiskVars, cut>>

(***************************************************************************)
(* A server starts, for the first time or again, and begins round 1 with   *)
(* the history on its disk (QuorumPeer.start). The other servers connect   *)
(* to it again.                                                            *)
(***************************************************************************)
Start(s) ==
    LET what     == InitialVote(s)
        note     == Notification(Looking, what, 1)
        peers    == Voter \ {s}
        restored == [p \in Server |->
                        IF p # s /\ Up(p) /\ {p, s} \notin cut
                        THEN [wire[p] EXCEPT ![s] = Repeated(@, last[p][s])]
                        ELSE wire[p]]
    IN  /\ ~Up(s)
        /\ state' = [state EXCEPT ![s] = Looking]
        /\ clock' = [clock EXCEPT ![s] = 1]
        /\ vote' = [vote EXCEPT ![s] = what]
        /\ received' = [received EXCEPT ![s] = WithOwn(NobodyHeard, s, what, 1)]
        /\ waiting' = [waiting EXCEPT ![s] = SufficesAlone(s)]
        /\ entitled' = [entitled EXCEPT ![s] = MaximalInSomeQuorum(s)]
        /\ wire' = AfterSend(restored, s, peers, note, [d \in peers |-> "queue"],
                             {d \in Server : Up(d) /\ {s, d} \notin cut})
        /\ last' = AfterRemember(s, peers, note)
        /\ UNCHANGED <<DiskVars, processed, outside, synced, faults, cut>>

(***************************************************************************)
(* The connections between two servers break, and notifications on the way *)
(* are lost. When the servers can reach each other again, each sends its   *)
(* last notification again.                                                *)
(***************************************************************************)
Cut(s, d) ==
    /\ s < d
    /\ {s, d} \notin cut
    /\ faults.cut < Budget.cut
    /\ faults' = [faults EXCEPT !.cut = @ + 1]
    /\ cut' = cut \cup {{s, d}}
    /\ wire' = [wire EXCEPT ![s] = [wire[s] EXCEPT ![d] = <<>>],
                            ![d] = [wire[d] EXCEPT ![s] = <<>>]]
    /\ UNCHANGED <<DiskVars, MemoryVars, last>>

Heal(s, d) ==
    /\ s < d
    /\ {s, d} \in cut
    /\ cut' = cut \ {{s, d}}
    /\ wire' = [wire EXCEPT
          ![s] = [wire[s] EXCEPT ![d] = IF Up(d) THEN Repeated(@, last[s][d]) ELSE @],
          ![d] = [wire[d] EXCEPT ![s] = IF Up(s) THEN Repeated(@, last[d][s]) ELSE @]]
    /\ UNCHANGED <<DiskVars, MemoryVars, faults, last>>

(***************************************************************************)
(* One notification is lost although its connection is open: a full        *)
(* receive queue drops its oldest entry (QuorumCnxManager.addToRecvQueue), *)
(* and a server that has decided empties its queue (leaveInstance).        *)
(***************************************************************************)
Lose(s, d) ==
    /\ wire[s][d] # <<>>
    /\ faults.loss < Budget.loss
    /\ faults' = [faults EXCEPT !.loss = @ + 1]
    /\ TakeOnly(s, d)
    /\ UNCHANGED <<DiskVars, MemoryVars, cut>>
-----------------------------------------------------------------------------
Fault ==
    \/ \E s \in Server : Crash(s)
    \/ \E s, d \in Server : Cut(s, d)
    \/ \E s, d \in Server : Lose(s, d)

Next ==
    \/ \E d, s \in Server : Receive(d, s)
    \/ \E s \in Server : Finalize(s)
    \/ \E s \in Server : Resend(s)
    \/ \E l \in Server : \E F \in SUBSET Acceptable(l) : Establish(l, F)
    \/ \E f, l \in Server : Join(f, l)
    \/ \E s \in Server : LeaveLeader(s)
    \/ \E s \in Server : LeaveOffice(s)
    \/ \E s \in Server : Start(s)
    \/ \E s, d \in Server : Heal(s, d)
    \/ Fault

Spec == Init /\ [][Next]_vars

(***************************************************************************)
(* Fairness, for liveness only: notifications arrive, timers expire,       *)
(* crashed servers and broken connections recover. Faults never have to    *)
(* happen. A server has one timer in every state.                          *)
(***************************************************************************)
TimerEnds(s) == Resend(s) \/ LeaveLeader(s) \/ LeaveOffice(s)

Fairness ==
    /\ \A d \in Server : \A s \in Server \ {d} : WF_vars(Receive(d, s))
    /\ \A s \in Server : WF_vars(Finalize(s))
    /\ \A s \in Server : SF_vars(TimerEnds(s))
    /\ \A s \in Server : WF_vars(Start(s))
    /\ \A s \in Server : \A d \in {e \in Server : s < e} : WF_vars(Heal(s, d))

FairSpec == Spec /\ Fairness
=============================================================================
