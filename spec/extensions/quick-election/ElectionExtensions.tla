------------------------- MODULE ElectionExtensions -------------------------
(***************************************************************************)
(* The steps that zoocheck's servers add to ZooKeeper's election. Here     *)
(* they can happen at any time; modules Partitions and PartitionsContract  *)
(* say when they are useful. An appointed leader need not have the newest  *)
(* history. It then gets no quorum, and the proof of module ZabCore        *)
(* assumes nothing about elections.                                        *)
(***************************************************************************)
EXTENDS Election

\* A looking server takes back its vote, for example because the candidate is not fit.
NewRound(s) == state[s] = Looking /\ LookForLeader(s)

(***************************************************************************)
(* A vote of a later round arrives, but d does not accept its candidate. d *)
(* enters the round with its own vote, and stores a vote for nobody.       *)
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

\* s takes l as its leader without a quorum of votes. Its vote keeps its own history.
Appoint(s, l) ==
    /\ state[s] = Looking
    /\ l \in Voter /\ Weight[l] > 0
    /\ TakeRole(s, [InitialVote(s) EXCEPT !.leader = l], clock[s])
    /\ UNCHANGED <<wire, last>>

\* s sends its vote although d has not asked for it, for example to announce heartbeats to an observer.
\* It also does so at a beat if its limit of messages has dropped the vote, which is a loss in module Links.
Greet(s, d) ==
    /\ Up(s) /\ d # s
    /\ Answer(s, d, wire, Standing(s))
    /\ UNCHANGED <<DiskVars, MemoryVars, faults, cut>>

(***************************************************************************)
(* An early vote has arrived while d still had its role. d handles it      *)
(* again in its next round, as if s had repeated it. An open trace needs   *)
(* no event for this, because any notification can arrive there.           *)
(***************************************************************************)
RecallVote(d, s) ==
    /\ state[d] = Looking
    /\ last[s][d].state = Looking /\ last[s][d].round >= clock[d]
    /\ wire' = [wire EXCEPT ![s][d] = Repeated(@, last[s][d])]
    /\ UNCHANGED <<DiskVars, MemoryVars, faults, last, cut>>

ExtendedNext ==
    \/ Next
    \/ \E s \in Server : NewRound(s)
    \/ \E s, t \in Server : HearRound(s, t) \/ Appoint(s, t) \/ Greet(s, t) \/ RecallVote(s, t)

ExtendedSpec == Init /\ [][ExtendedNext]_vars
=============================================================================
