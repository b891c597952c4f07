---------------------------- MODULE Composition -----------------------------
(***************************************************************************)
(* Server state machines: leader election and Zab in one specification, as      *)
(* src/protocol/zookeeper/peer/steps.ts combines them. Module Synchronization assumes that  *)
(* elections succeed; here the servers exchange the votes.                 *)
(*                                                                         *)
(* The Zab part of a server that is down, or waits until its leader        *)
(* accepts the connection, has the role LOOKING, as in Synchronization.    *)
(*                                                                         *)
(* This module has the actions. Module CompositionRounds adds the end of   *)
(* roles, and combines them.                                               *)
(*                                                                         *)
(* While a server is down, `log` has only what a power loss leaves, and    *)
(* `todo` the entries that the process has written, but not flushed.       *)
(*                                                                         *)
(* Apache: QuorumPeer.run, FastLeaderElection.                             *)
(***************************************************************************)
EXTENDS SyncProperties

VARIABLES
    state,      \* QuorumPeer.ServerState, or "DOWN"
    clock,      \* the election round; 0 while down
    vote,       \* the proposal while LOOKING, then the final vote
    received,   \* received[s][t]: the latest notification of t in this round
    outside,    \* outside[s][t]: the latest notification of t as FOLLOWING or LEADING
    waiting,    \* a quorum shares the proposal of s, and s waits for a better vote
    wire        \* wire[s][d]: the newest notification from s that d has not received

electionVars == <<state, clock, vote, received, outside, waiting, wire>>
serverVars == <<vars, electionVars>>

V == INSTANCE Votes

NoVote == [leader |-> 0, zxid |-> 0, epoch |-> 0]
NobodyHeard == [t \in Server |-> V!Unheard]

\* A server votes with the history in memory and the epoch on its disk.
OwnVote(s) == IF s \in Voter THEN [leader |-> s, zxid |-> processed[s], epoch |-> current[s]] ELSE NoVote
Standing(s) == V!Notification(state[s], vote[s], clock[s])

WithOwn(table, s, what, round) ==
    IF s \in Voter THEN [table EXCEPT ![s] = V!Notification("LOOKING", what, round)] ELSE table

\* The wires after s sends `note` to these servers. It replaces an undelivered notification.
WithSent(wires, s, peers, note) ==
    [wires EXCEPT ![s] = [d \in Server |-> IF d \in peers THEN note ELSE wires[s][d]]]

\* The wires after d has received the notification from s.
WithTaken(s, d) == [wire EXCEPT ![s] = [wire[s] EXCEPT ![d] = V!Unheard]]

HasHeardAll(d) == \A s \in Server : wire[s][d] = V!Unheard \/ {s, d} \in cut

ServersInit ==
    /\ Init
    /\ state = [s \in Server |-> "DOWN"]
    /\ clock = Nothing
    /\ vote = [s \in Server |-> NoVote]
    /\ received = [s \in Server |-> NobodyHeard]
    /\ outside = [s \in Server |-> NobodyHeard]
    /\ waiting = [s \in Server |-> FALSE]
    /\ wire = [s \in Server |-> NobodyHeard]

(***************************************************************************)
(* A server begins a round. Memory and disk have changed before.           *)
(***************************************************************************)
BeginsRound(s, round) ==
    LET what == OwnVote(s)'
    IN  /\ state' = [state EXCEPT ![s] = "LOOKING"]
        /\ clock' = [clock EXCEPT ![s] = round]
        /\ vote' = [vote EXCEPT ![s] = what]
        /\ received' = [received EXCEPT ![s] = WithOwn(NobodyHeard, s, what, round)]
        /\ outside' = [outside EXCEPT ![s] = NobodyHeard]
        /\ waiting' = [waiting EXCEPT ![s] = s \in Voter /\ IsQuorum({s})]
        /\ wire' = WithSent(wire, s, Voter \ {s}, V!Notification("LOOKING", what, round))

\* A server flushes the log that it has read, because its vote contains these transactions.
FlushedAtStart(s, entries) == Len(entries)

Unflushed(s) == IF state[s] = "DOWN" THEN [i \in 1..Len(todo[s]) |-> todo[s][i].txn] ELSE From(log[s], flushed[s] + 1)

Start(s) ==
    LET entries == log[s] \o Unflushed(s)
    IN  /\ state[s] = "DOWN"
        /\ log' = [log EXCEPT ![s] = entries]
        /\ flushed' = [flushed EXCEPT ![s] = FlushedAtStart(s, entries)]
        /\ todo' = [todo EXCEPT ![s] = <<>>]
        /\ SetsMemory(s, MemoryFrom(snap[s], entries))
        /\ UNCHANGED <<accepted, current, snap, roleVars, pending, commitQueue, learnerVars, channel, cut, faults, ghostVars>>
        /\ BeginsRound(s, 1)

(***************************************************************************)
(* The election is over. A leader begins discovery; a learner connects     *)
(* later.                                                                  *)
(***************************************************************************)
TakesRole(d, what, round) ==
    /\ state' = [state EXCEPT ![d] =
          IF what.leader = d THEN "LEADING" ELSE IF d \in Voter THEN "FOLLOWING" ELSE "OBSERVING"]
    /\ clock' = [clock EXCEPT ![d] = round]
    /\ vote' = [vote EXCEPT ![d] = what]
    /\ received' = [received EXCEPT ![d] = NobodyHeard]
    /\ outside' = [outside EXCEPT ![d] = NobodyHeard]
    /\ waiting' = [waiting EXCEPT ![d] = FALSE]
    /\ IF what.leader = d THEN Lead(d) ELSE UNCHANGED vars

(***************************************************************************)
(* The effects of a notification from s on d, which looks for a leader;    *)
(* see HearProposal, HearOldProposal and HearDecision in module Looking.   *)
(* `rest`: the wires without this notification.                            *)
(***************************************************************************)
TakesProposal(d, s, note, rest) ==
    LET newer  == note.round > clock[d]
        round  == IF newer THEN note.round ELSE clock[d]
        before == IF newer THEN OwnVote(d) ELSE vote[d]
        better == V!Better(V!VoteIn(note), before)
        what   == IF better THEN V!VoteIn(note) ELSE before
        mine   == V!Notification("LOOKING", what, round)
        table  == [WithOwn(IF newer THEN NobodyHeard ELSE received[d], d, what, round) EXCEPT ![s] = note]
    IN  /\ note.state = "LOOKING"
        /\ note.round >= clock[d]
        /\ clock' = [clock EXCEPT ![d] = round]
        /\ vote' = [vote EXCEPT ![d] = what]
        /\ received' = [received EXCEPT ![d] = table]
        /\ waiting' = [waiting EXCEPT ![d] = IsQuorum({t \in Server : table[t] # V!Unheard /\ V!SameVote(table[t], mine)})]
        /\ wire' = IF newer \/ better THEN WithSent(rest, d, Voter \ {d}, mine) ELSE rest
        /\ UNCHANGED <<vars, state, outside>>

TakesOldProposal(d, s, note, rest) ==
    /\ note.state = "LOOKING"
    /\ note.round < clock[d]
    /\ waiting' = [waiting EXCEPT ![d] = FALSE]
    /\ wire' = WithSent(rest, d, {s}, Standing(d))
    /\ UNCHANGED <<vars, state, clock, vote, received, outside>>

CheckLeader(d, table, note) == IF note.leader = d THEN clock[d] = note.round ELSE table[note.leader].state = "LEADING"

TakesDecision(d, s, note, rest) ==
    LET inside == IF note.round = clock[d] THEN [received[d] EXCEPT ![s] = note] ELSE received[d]
        all    == [outside[d] EXCEPT ![s] = note]
        joins  == \/ /\ note.round = clock[d]
                     /\ IsQuorum({t \in Server : inside[t] # V!Unheard /\ V!SameVoteInRound(inside[t], note)})
                     /\ CheckLeader(d, inside, note)
                  \/ /\ IsQuorum({t \in Server : all[t] # V!Unheard /\ V!SameVote(all[t], note)})
                     /\ CheckLeader(d, all, note)
    IN  /\ note.state \in V!Decided
        /\ wire' = rest
        /\ IF joins
           THEN TakesRole(d, V!VoteIn(note), note.round)
           ELSE /\ received' = [received EXCEPT ![d] = inside]
                /\ outside' = [outside EXCEPT ![d] = all]
                /\ waiting' = [waiting EXCEPT ![d] = FALSE]
                /\ UNCHANGED <<vars, state, clock, vote>>

Hears(d, s, note, rest) == TakesProposal(d, s, note, rest) \/ TakesOldProposal(d, s, note, rest) \/ TakesDecision(d, s, note, rest)

Arrived(d, s) == wire[s][d] # V!Unheard /\ state[d] # "DOWN" /\ {s, d} \notin cut
Counts(d, s) == s \in Voter /\ state[d] = "LOOKING"
IsBetter(d, note) == V!Better(V!VoteIn(note), vote[d])

HearVote(d, s, note, rest) == Counts(d, s) /\ ~waiting[d] /\ Hears(d, s, note, rest)

\* A better vote ends the wait, and is handled at once.
Reconsider(d, s, note, rest) == Counts(d, s) /\ waiting[d] /\ IsBetter(d, note) /\ Hears(d, s, note, rest)

\* The answer of d to a proposal, or nothing.
Answers(d, s, rest, answers) ==
    /\ wire' = IF answers THEN WithSent(rest, d, {s}, Standing(d)) ELSE rest
    /\ UNCHANGED <<vars, state, clock, vote, received, outside, waiting>>

Discard(d, s, note, rest) ==
    /\ Counts(d, s) /\ waiting[d] /\ ~IsBetter(d, note)
    /\ Answers(d, s, rest, note.state = "LOOKING" /\ note.round < clock[d])

AnswerAsDecided(d, s, note, rest) ==
    /\ s \in Voter /\ state[d] # "LOOKING"
    /\ Answers(d, s, rest, note.state = "LOOKING")

AnswerObserver(d, s, note, rest) ==
    /\ s \notin Voter
    /\ Answers(d, s, rest, note.state = "LOOKING" /\ (state[d] = "LOOKING" => note.round <= clock[d]))

(***************************************************************************)
(* The timer of the election ends. It is longer than the delays of         *)
(* notifications, unless `atOnce` is true.                                 *)
(***************************************************************************)
Finalize(d, atOnce) ==
    /\ waiting[d]
    /\ IF atOnce THEN TRUE ELSE HasHeardAll(d)
    /\ TakesRole(d, vote[d], clock[d])
    /\ UNCHANGED wire

Resend(s) ==
    /\ state[s] = "LOOKING"
    /\ \A d \in Server : ~waiting[d] /\ (state[d] = "DOWN" \/ HasHeardAll(d))
    /\ wire' = WithSent(wire, s, Voter \ {s}, Standing(s))
    /\ UNCHANGED <<vars, state, clock, vote, received, outside, waiting>>

(***************************************************************************)
(* Zab. The vote of a server gets the epoch as soon as this is             *)
(* established, so that all members answer a newcomer alike.               *)
(***************************************************************************)
Connect(s, l) ==
    /\ state[s] \in {"FOLLOWING", "OBSERVING"}
    /\ vote[s].leader = l
    /\ Follow(s, l)
    /\ UNCHANGED electionVars

RaisesVotes ==
    /\ vote' = [s \in Server |->
          IF phase'[s] = "BROADCAST" /\ phase[s] # "BROADCAST" THEN [vote[s] EXCEPT !.epoch = epoch'[s]] ELSE vote[s]]
    /\ UNCHANGED <<state, clock, received, outside, waiting, wire>>

LeaderReads(l, s) == LeaderHears(l, s) /\ RaisesVotes
LearnerReads(s) == LearnerHears(s) /\ RaisesVotes
Writes(s) == state[s] # "DOWN" /\ LogThread(s) /\ RaisesVotes
Broadcasts(l) == Propose(l) /\ UNCHANGED electionVars
Forgets(l, s) == LoseLearner(l, s) /\ UNCHANGED electionVars

(***************************************************************************)
(* A process ends. Notifications on the way to it are lost, and those that *)
(* wait in its send queues. `left`: the entries that it has not flushed,   *)
(* and that the next start can read.                                       *)
(***************************************************************************)
Ends(s, left) ==
    LET kept == First(log[s], flushed[s])
    IN  /\ Leaves(s, "LOOKING")
        /\ SetsMemory(s, MemoryFrom(snap[s], kept))
        /\ log' = [log EXCEPT ![s] = kept]
        /\ todo' = [todo EXCEPT ![s] = AppendTasks(left)]
        /\ barred' = [barred EXCEPT ![s] = 0]
        /\ UNCHANGED <<accepted, current, snap, flushed, cut, ghostVars>>
        /\ state' = [state EXCEPT ![s] = "DOWN"]
        /\ clock' = [clock EXCEPT ![s] = 0]
        /\ vote' = [vote EXCEPT ![s] = NoVote]
        /\ received' = [received EXCEPT ![s] = NobodyHeard]
        /\ outside' = [outside EXCEPT ![s] = NobodyHeard]
        /\ waiting' = [waiting EXCEPT ![s] = FALSE]
        /\ wire' = [p \in Server |-> [d \in Server |->
              IF d = s \/ (p = s /\ (state[d] = "DOWN" \/ {s, d} \in cut)) THEN V!Unheard ELSE wire[p][d]]]

Stop(s) ==
    /\ state[s] # "DOWN"
    /\ faults.crash < Budget.crash
    /\ faults' = [faults EXCEPT !.crash = @ + 1]
    /\ Ends(s, Unflushed(s))

LosePower(s) ==
    /\ state[s] # "DOWN" \/ Unflushed(s) # <<>>
    /\ faults.power < Budget.power
    /\ faults' = [faults EXCEPT !.power = @ + 1]
    /\ \E n \in 0..Len(Unflushed(s)) : Ends(s, First(Unflushed(s), n))

(***************************************************************************)
(* Two servers cannot reach each other for some time.                      *)
(***************************************************************************)
Separate(s, d) ==
    /\ Cut(s, d)
    /\ wire' = [wire EXCEPT ![s][d] = V!Unheard, ![d][s] = V!Unheard]
    /\ UNCHANGED <<state, clock, vote, received, outside, waiting>>

Reunite(s, d) == Heal(s, d) /\ UNCHANGED electionVars
=============================================================================
