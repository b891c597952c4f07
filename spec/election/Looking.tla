------------------------------ MODULE Looking ------------------------------
(***************************************************************************)
(* A server that looks for a leader: the start of a round, the effect of   *)
(* each notification, and the end of the round.                            *)
(*                                                                         *)
(* Apache: FastLeaderElection.lookForLeader, and WorkerReceiver.run, which *)
(* sends answers independently of that loop. Receiving and handling a      *)
(* notification are one step; the delay between them is part of the link's *)
(* delay. A server counts its own proposal immediately.                    *)
(***************************************************************************)
EXTENDS ElectionState

(***************************************************************************)
(* The table of s when it proposes `what` in `round` and has received      *)
(* `table` from the others. An observer's own proposal does not count and  *)
(* is not stored.                                                          *)
(***************************************************************************)
WithOwn(table, s, what, round) ==
    IF s \in Voter THEN [table EXCEPT ![s] = Notification(Looking, what, round)] ELSE table

(***************************************************************************)
(* A voter's own proposal is a quorum if it is the only voter, or          *)
(* outweighs all others.                                                   *)
(***************************************************************************)
SufficesAlone(s) == s \in Voter /\ Suffices({s})

(***************************************************************************)
(* The oldest notification from s arrives at d. The loop considers only    *)
(* notifications from voters about voters (WorkerReceiver.run and          *)
(* FastLeaderElection.validVoter).                                         *)
(***************************************************************************)
Arrived(d, s) == wire[s][d] # <<>> /\ Up(d) /\ {s, d} \notin cut
Note(d, s)    == Head(wire[s][d])

NamesVoter(d, s) == Note(d, s).leader \in Voter
FromVoter(d, s)  == s \in Voter

Considers(d, s) ==
    Arrived(d, s) /\ state[d] = Looking /\ FromVoter(d, s) /\ NamesVoter(d, s)

\* A server counts no notification while it waits for a better vote.
Counts(d, s) == Considers(d, s) /\ ~waiting[d]

(***************************************************************************)
(* The wires after s sends `note` to all voters, starting from `current`   *)
(* (FastLeaderElection.sendNotifications).                                 *)
(***************************************************************************)
Broadcast(s, current, note) ==
    LET peers == Voter \ {s}
    IN  /\ \E modes \in [peers -> SendModes] :
              wire' = AfterSend(current, s, peers, note, modes, Reachable(s))
        /\ last' = AfterRemember(s, peers, note)

\* The wires after s sends `note` to d alone.
Answer(s, d, current, note) ==
    /\ \E modes \in [{d} -> SendModes] :
          wire' = AfterSend(current, s, {d}, note, modes, Reachable(s))
    /\ last' = AfterRemember(s, {d}, note)

TakeOnly(s, d) == wire' = AfterTake(s, d) /\ UNCHANGED last

NextRound(s) == clock[s] + 1

(***************************************************************************)
(* A server whose role has ended starts the next round: it proposes        *)
(* itself, clears its tables and notifies all voters                       *)
(* (FastLeaderElection.lookForLeader, called by QuorumPeer.run). Start in  *)
(* module Election does the same with fresh memory.                        *)
(***************************************************************************)
LookForLeader(s) ==
    LET round == NextRound(s)
        what  == InitialVote(s)
    IN  /\ round <= MaxRound
        /\ state' = [state EXCEPT ![s] = Looking]
        /\ clock' = [clock EXCEPT ![s] = round]
        /\ vote' = [vote EXCEPT ![s] = what]
        /\ received' = [received EXCEPT ![s] = WithOwn(NobodyHeard, s, what, round)]
        /\ waiting' = [waiting EXCEPT ![s] = SufficesAlone(s)]
        /\ synced' = [synced EXCEPT ![s] = 0]
        /\ entitled' = [entitled EXCEPT ![s] = MaximalInSomeQuorum(s)]
        /\ Broadcast(s, wire, Notification(Looking, what, round))
        /\ UNCHANGED <<DiskVars, processed, outside, faults, cut>>

(***************************************************************************)
(* The end of a round for d: it takes the role that the vote gives it, and *)
(* clears its tables (setPeerState, leaveInstance).                        *)
(***************************************************************************)
TakeRole(d, what, round) ==
    /\ state' = [state EXCEPT ![d] =
          IF what.leader = d THEN "LEADING" ELSE IF d \in Voter THEN "FOLLOWING" ELSE Observing]
    /\ clock' = [clock EXCEPT ![d] = round]
    /\ vote' = [vote EXCEPT ![d] = what]
    /\ received' = [received EXCEPT ![d] = NobodyHeard]
    /\ outside' = [outside EXCEPT ![d] = NobodyHeard]
    /\ waiting' = [waiting EXCEPT ![d] = FALSE]
    /\ entitled' = [entitled EXCEPT ![d] = @ /\ what.leader = d]
    /\ UNCHANGED <<DiskVars, processed, synced, faults, cut>>

(***************************************************************************)
(* d is LOOKING and receives the proposal of s (case LOOKING).             *)
(*   - Newer round: d enters it, clears its tables, and proposes the       *)
(*     better of this vote and its own.                                    *)
(*   - Same round: d adopts the vote if it is better.                      *)
(*   - Older round: d answers with its own notification                    *)
(*     (WorkerReceiver.run).                                               *)
(*                                                                         *)
(* If its proposal changes, d notifies all voters. A quorum of equal       *)
(* proposals starts the wait for a better vote.                            *)
(***************************************************************************)
HearProposal(d, s) ==
    LET note    == Note(d, s)
        newer   == note.round > clock[d]
        round   == IF newer THEN note.round ELSE clock[d]
        current == IF newer THEN InitialVote(d) ELSE vote[d]
        better  == Better(VoteIn(note), current)
        what    == IF better THEN VoteIn(note) ELSE current
        heard   == IF newer THEN NobodyHeard ELSE received[d]
        table   == [WithOwn(heard, d, what, round) EXCEPT ![s] = note]
    IN  /\ Counts(d, s)
        /\ note.state = Looking
        /\ note.round >= clock[d]
        /\ clock' = [clock EXCEPT ![d] = round]
        /\ vote' = [vote EXCEPT ![d] = what]
        /\ received' = [received EXCEPT ![d] = table]
        /\ waiting' = [waiting EXCEPT ![d] =
              Suffices(Supporting(table, Notification(Looking, what, round)))]
        /\ IF newer \/ better
           THEN Broadcast(d, AfterTake(s, d), Notification(Looking, what, round))
           ELSE TakeOnly(s, d)
        /\ UNCHANGED <<DiskVars, processed, state, outside, synced, entitled, faults, cut>>

HearOldProposal(d, s) ==
    /\ Counts(d, s)
    /\ Note(d, s).state = Looking
    /\ Note(d, s).round < clock[d]
    /\ Answer(d, s, AfterTake(s, d), Standing(d))
    /\ waiting' = [waiting EXCEPT ![d] = FALSE]
    /\ UNCHANGED <<DiskVars, processed, state, clock, vote, received, outside, synced, entitled,
                   faults, cut>>

(***************************************************************************)
(* A leader named by others must have said itself that it leads. A server  *)
(* accepts its own leadership only in the round in which the others name   *)
(* it (FastLeaderElection.checkLeader).                                    *)
(***************************************************************************)
CheckLeader(d, table, note) ==
    IF note.leader = d
    THEN clock[d] = note.round
    ELSE table[note.leader].state = "LEADING"

(***************************************************************************)
(* d is LOOKING, and s reports that it follows or leads (cases FOLLOWING   *)
(* and LEADING). If a quorum reports the same leader, in this round or in  *)
(* any, d joins without an election and takes over the round.              *)
(***************************************************************************)
HearDecision(d, s) ==
    LET note    == Note(d, s)
        inRound == note.round = clock[d]
        inside  == IF inRound THEN [received[d] EXCEPT ![s] = note] ELSE received[d]
        all     == [outside[d] EXCEPT ![s] = note]
        joins   == \/ /\ inRound
                      /\ Suffices(SupportingInRound(inside, note))
                      /\ CheckLeader(d, inside, note)
                   \/ /\ Suffices(Supporting(all, note))
                      /\ CheckLeader(d, all, note)
    IN  /\ Counts(d, s)
        /\ note.state \in Decided
        /\ TakeOnly(s, d)
        /\ IF joins
           THEN TakeRole(d, VoteIn(note), note.round)
           ELSE /\ received' = [received EXCEPT ![d] = inside]
                /\ outside' = [outside EXCEPT ![d] = all]
                /\ waiting' = [waiting EXCEPT ![d] = FALSE]
                /\ UNCHANGED <<DiskVars, processed, state, clock, vote, synced, entitled, faults, cut>>

(***************************************************************************)
(* The wait for a better vote (finalizeWait). A better vote ends the wait  *)
(* and is handled next. Other notifications are dropped, but a proposal of *)
(* an older round is still answered. Silence ends the round. Delays can    *)
(* exceed the wait, so silence is possible at any time.                    *)
(*                                                                         *)
(* Votes for a server that is not a voter are always dropped; no server of *)
(* these models sends one.                                                 *)
(***************************************************************************)
Polls(d) == waiting[d]

Discard(d, s) ==
    /\ Arrived(d, s)
    /\ state[d] = Looking
    /\ FromVoter(d, s)
    /\ NamesVoter(d, s) => (Polls(d) /\ ~Better(VoteIn(Note(d, s)), vote[d]))
    /\ IF Note(d, s).state = Looking /\ Note(d, s).round < clock[d]
       THEN Answer(d, s, AfterTake(s, d), Standing(d))
       ELSE TakeOnly(s, d)
    /\ UNCHANGED <<DiskVars, MemoryVars, faults, cut>>

Reconsider(d, s) ==
    /\ Considers(d, s)
    /\ Polls(d)
    /\ Better(VoteIn(Note(d, s)), vote[d])
    /\ waiting' = [waiting EXCEPT ![d] = FALSE]
    /\ UNCHANGED <<DiskVars, processed, state, clock, vote, received, outside, synced, entitled,
                   faults, wire, last, cut>>

Finalize(d) ==
    /\ waiting[d]
    /\ Timely => \A s \in Server : wire[s][d] = <<>> \/ {s, d} \in cut
    /\ TakeRole(d, vote[d], clock[d])
    /\ UNCHANGED <<wire, last>>

AsksForLeader(note) == note.state = Looking

(***************************************************************************)
(* d is not LOOKING: it answers looking servers with its final vote, and   *)
(* ignores other notifications (WorkerReceiver.run).                       *)
(***************************************************************************)
AnswerAsDecided(d, s) ==
    /\ Arrived(d, s)
    /\ state[d] # Looking
    /\ FromVoter(d, s)
    /\ IF AsksForLeader(Note(d, s))
       THEN Answer(d, s, AfterTake(s, d), Standing(d))
       ELSE TakeOnly(s, d)
    /\ UNCHANGED <<DiskVars, MemoryVars, faults, cut>>

(***************************************************************************)
(* s does not vote: d answers it if s is looking, and otherwise ignores it *)
(* (WorkerReceiver.run). If d is LOOKING too, it answers with its          *)
(* proposal, but not if s is in a later round: s could not use that        *)
(* answer, and would reply to it.                                          *)
(***************************************************************************)
AnswersObserver(d, s) ==
    Note(d, s).state = Looking /\ (state[d] = Looking => Note(d, s).round <= clock[d])

AnswerObserver(d, s) ==
    /\ Arrived(d, s)
    /\ ~FromVoter(d, s)
    /\ IF AnswersObserver(d, s)
       THEN Answer(d, s, AfterTake(s, d), Standing(d))
       ELSE TakeOnly(s, d)
    /\ UNCHANGED <<DiskVars, MemoryVars, faults, cut>>

Receive(d, s) ==
    \/ HearProposal(d, s)
    \/ HearOldProposal(d, s)
    \/ HearDecision(d, s)
    \/ Discard(d, s)
    \/ Reconsider(d, s)
    \/ AnswerAsDecided(d, s)
    \/ AnswerObserver(d, s)

(***************************************************************************)
(* A timer expired: the server sends its proposal to all voters again (the *)
(* timeout of lookForLeader). This has no effect on a peer to which the    *)
(* same proposal is still on its way. Apache's server also counts its      *)
(* votes again: see Recount in module ApacheSteps.                         *)
(***************************************************************************)
Resend(s) ==
    /\ state[s] = Looking
    /\ ~waiting[s]
    /\ TimerMayEnd
    /\ Broadcast(s, wire, Standing(s))
    /\ UNCHANGED <<DiskVars, MemoryVars, faults, cut>>
=============================================================================
