------------------------- MODULE ElectionExtensions -------------------------
(***************************************************************************)
(* The steps that zoocheck's servers add to ZooKeeper's election. Here     *)
(* they can happen at any time; modules Choice and PartitionsContract      *)
(* say when they are useful. An appointed leader need not have the newest  *)
(* history. It then gets no quorum, and the proof of module ZabCore        *)
(* assumes nothing about elections.                                        *)
(***************************************************************************)
EXTENDS Election

\* A looking server takes back its vote, for example when its repair begins.
NewRound(s) == state[s] = Looking /\ LookForLeader(s)

(***************************************************************************)
(* A vote of a later round arrives, but d does not accept its candidate. d *)
(* enters the round with its own vote, and stores a vote for nobody. Only  *)
(* the traces of versions up to 0.4.0 have this step.                      *)
(***************************************************************************)
HearRound(d, s) ==
    LET note == [Note(d, s) EXCEPT !.leader = NoVote.leader]
        own  == InitialVote(d)
    IN  /\ Arrived(d, s) /\ FromVoter(d, s)
        /\ state[d] = Looking /\ ~waiting[d]
        /\ note.state = Looking /\ note.round > clock[d]
        /\ clock' = [clock EXCEPT ![d] = note.round]
        /\ vote' = [vote EXCEPT ![d] = own]
        /\ received' = [received EXCEPT ![d] = [WithOwn(NobodyHeard, d, own, note.round) EXCEPT ![s] = note]]
        /\ waiting' = [waiting EXCEPT ![d] = SufficesAlone(d)]
        /\ Broadcast(d, AfterTake(s, d), Notification(Looking, own, note.round))
        /\ UNCHANGED <<DiskVars, processed, state, outside, synced, entitled, faults, cut>>

\* s takes a role without a quorum of votes. `what` is its new vote.
Appoint(s, what) ==
    /\ state[s] = Looking
    /\ what.leader \in Voter /\ Weight[what.leader] > 0
    /\ TakeRole(s, what, clock[s])
    /\ UNCHANGED <<wire, last>>

\* After a handover, the vote keeps the server's own history. Up to version 0.4.0, it always did.
KeptVote(s, l) == [InitialVote(s) EXCEPT !.leader = l]

\* The vote for a leader by its heartbeat. An established leader reports its epoch instead of its history.
HeardVote(l, established, history) ==
    IF established = 0 THEN [leader |-> l, zxid |-> history.zxid, epoch |-> history.epoch]
    ELSE [leader |-> l, zxid |-> Zxid(established, 0), epoch |-> established]

AppointedVotes(s, l) ==
    {KeptVote(s, l)} \cup
        IF state[l] = "LEADING" THEN {HeardVote(l, synced[l], [zxid |-> processed[l], epoch |-> epoch[l]])} ELSE {}

\* s sends its vote although d has not asked for it, for example to announce heartbeats to an observer.
\* It also does so at a beat if its limit of messages has dropped the vote, which is a loss in module Links.
Greet(s, d) ==
    /\ Up(s) /\ d # s
    /\ Answer(s, d, wire, Standing(s))
    /\ UNCHANGED <<DiskVars, MemoryVars, faults, cut>>

ExtendedNext ==
    \/ Next
    \/ \E s \in Server : NewRound(s)
    \/ \E s, t \in Server : HearRound(s, t) \/ Greet(s, t) \/ \E what \in AppointedVotes(s, t) : Appoint(s, what)

ExtendedSpec == Init /\ [][ExtendedNext]_vars
=============================================================================
