----------------------------- MODULE ApacheSteps ----------------------------
(***************************************************************************)
(* The steps that Apache's FastLeaderElection takes beyond those of module *)
(* Looking. Traces may contain them, and models check that they keep the   *)
(* safety properties. docs/extensions.md explains why zoocheck's servers   *)
(* do not take them.                                                       *)
(***************************************************************************)
EXTENDS Election

(***************************************************************************)
(* A voter that repeats its proposal also sends it to itself, and so       *)
(* counts its votes again. If an outdated better vote has ended its wait,  *)
(* it still has a quorum, and waits again.                                 *)
(***************************************************************************)
Recount(s) ==
    /\ s \in Voter
    /\ state[s] = Looking
    /\ ~waiting[s]
    /\ TimerMayEnd
    /\ Suffices(Supporting(received[s], Standing(s)))
    /\ Broadcast(s, wire, Standing(s))
    /\ waiting' = [waiting EXCEPT ![s] = TRUE]
    /\ UNCHANGED <<DiskVars, processed, state, clock, vote, received, outside, synced, entitled,
                   faults, cut>>

(***************************************************************************)
(* A server answers every notification of an observer with                 *)
(* QuorumPeer.currentVote (WorkerReceiver.run). While the server is        *)
(* LOOKING, this is the result of its previous election, or its first      *)
(* vote. No variable has this vote, so `former` can be any one.            *)
(***************************************************************************)
AnswerEveryObserver(d, s, former) ==
    /\ Arrived(d, s)
    /\ ~FromVoter(d, s)
    /\ Answer(d, s, AfterTake(s, d),
              IF state[d] = Looking THEN Notification(Looking, former, clock[d]) ELSE Standing(d))
    /\ UNCHANGED <<DiskVars, MemoryVars, faults, cut>>

ApacheNext ==
    \/ Next
    \/ \E s \in Server : Recount(s)
    \/ \E d, s \in Server : \E l \in Voter : AnswerEveryObserver(d, s, DiskVote(l))

ApacheSpec == Init /\ [][ApacheNext]_vars
=============================================================================
