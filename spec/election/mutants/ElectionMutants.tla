--------------------------- MODULE ElectionMutants --------------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of   *)
(* the specification by these definitions.                                 *)
(***************************************************************************)
EXTENDS Election, VotesMutants

(***************************************************************************)
(* Module Looking.                                                         *)
(***************************************************************************)
\* CountObservers (ZOOKEEPER-2959): every server with the same vote counts, and the threshold is a
\* majority of the voters. Replaces Suffices and FromVoter.
CountHeads(set) == 2 * Cardinality(set) > Cardinality(Voter)
FromAnyServer(d, s) == s \in Voter \/ (Note(d, s).state # Observing /\ NamesVoter(d, s))

\* SameRoundAgain: the round number does not change. Replaces NextRound.
SameRoundAgain(s) == clock[s]

\* MarkerEarly (ZOOKEEPER-790): a new leader labels its database with the epoch before it is
\* established. Replaces TakeRole.
MarkerEarly(d, what, round) ==
    /\ state' = [state EXCEPT ![d] =
          IF what.leader = d THEN "LEADING" ELSE IF d \in Voter THEN "FOLLOWING" ELSE Observing]
    /\ clock' = [clock EXCEPT ![d] = round]
    /\ vote' = [vote EXCEPT ![d] = what]
    /\ received' = [received EXCEPT ![d] = NobodyHeard]
    /\ outside' = [outside EXCEPT ![d] = NobodyHeard]
    /\ waiting' = [waiting EXCEPT ![d] = FALSE]
    /\ entitled' = [entitled EXCEPT ![d] = @ /\ what.leader = d]
    /\ processed' = IF what.leader = d THEN [processed EXCEPT ![d] = Zxid(epoch[d] + 1, 0)] ELSE processed
    /\ UNCHANGED <<DiskVars, synced, faults, cut>>

\* IgnoreRound (ZOOKEEPER-1514): a server accepts its own leadership in any round. Replaces
\* CheckLeader.
IgnoreRound(d, table, note) == note.leader # d => table[note.leader].state = "LEADING"

\* NoLeaderCheck: a quorum of followers is enough. Replaces CheckLeader.
NoLeaderCheck(d, table, note) == note.leader = d => clock[d] = note.round

\* NoFinalizeWait (a control, harmless): no notification is read during the wait. Replaces Polls.
NoFinalizeWait(d) == FALSE

\* SilentMembers: a server with a role ignores looking servers. Replaces AsksForLeader.
SilentMembers(note) == FALSE

\* NeverResends: the server waits without a timer. Replaces Resend.
NeverResends(s) == FALSE /\ UNCHANGED vars

(***************************************************************************)
(* Module Terms.                                                           *)
(***************************************************************************)
\* StaleVoteEpoch (ZOOKEEPER-1732, 1818): the votes keep the old epoch. Replaces RaisedVote.
StaleVoteEpoch(s, newEpoch) == vote[s]
=============================================================================
