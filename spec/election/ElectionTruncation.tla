------------------------- MODULE ElectionTruncation -------------------------
(***************************************************************************)
(* Election with truncations. In Election, a learner takes over its        *)
(* leader's history and epoch in one step, so no disk goes back. Here a    *)
(* learner with a longer log truncates it first. If its role ends before   *)
(* it writes the new epoch, it can vote for a server that was behind it    *)
(* when that server started to look for a leader.                          *)
(*                                                                         *)
(* LeaderIsMaximal and DiskNeverRegresses are false here. The contract     *)
(* holds, because it compares each voter at the time of its vote.          *)
(***************************************************************************)
EXTENDS ElectionProperties

VARIABLE
    \* Ghost. votes[s]: the servers that were not ahead of s at some moment since it started to
    \* look for a leader; {} if it neither looks nor leads.
    votes

truncationVars == <<vars, votes>>

Truncate(f, l) ==
    /\ state[l] = "LEADING"
    /\ f \in Acceptable(l)
    /\ synced[f] = 0
    /\ synced[l] # 0 => Accepted(f) <= synced[l]
    /\ zxid[f] > zxid[l]
    /\ zxid' = [zxid EXCEPT ![f] = zxid[l]]
    /\ processed' = [processed EXCEPT ![f] = zxid[l]]
    /\ UNCHANGED <<epoch, state, clock, vote, received, outside, waiting, synced, entitled, faults, wire, last, cut>>

NotAhead(s) == {t \in Server : AtLeast(s, t)}

(***************************************************************************)
(* The model starts after the first election: server 1 leads, and server 2 *)
(* follows it. Server 3 still looks for a leader, because its first        *)
(* notifications were lost.                                                *)
(***************************************************************************)
FirstVote(s) == DiskVote(IF s = 3 THEN 3 ELSE 1)

TruncationInit ==
    /\ epoch = [s \in Server |-> InitialDisk[s].epoch]
    /\ zxid = [s \in Server |-> InitialDisk[s].zxid]
    /\ processed = zxid
    /\ state = [s \in Server |-> CASE s = 1 -> "LEADING" [] s = 2 -> "FOLLOWING" [] OTHER -> Looking]
    /\ clock = [s \in Server |-> 1]
    /\ vote = [s \in Server |-> FirstVote(s)]
    /\ received = [s \in Server |-> IF s = 3 THEN WithOwn(NobodyHeard, 3, FirstVote(3), 1) ELSE NobodyHeard]
    /\ outside = [s \in Server |-> NobodyHeard]
    /\ waiting = [s \in Server |-> FALSE]
    /\ synced = [s \in Server |-> 0]
    /\ entitled = [s \in Server |-> s # 2 /\ MaximalInSomeQuorum(s)]
    /\ faults = [crash |-> 0, cut |-> 0, loss |-> 0]
    /\ LinksInit
    /\ votes = [s \in Server |-> IF s = 2 THEN {} ELSE NotAhead(s)]

TruncationNext ==
    /\ Next \/ \E f, l \in Server : Truncate(f, l)
    /\ votes' = [s \in Server |->
          IF state'[s] = Looking THEN NotAhead(s)' \cup (IF state[s] = Looking THEN votes[s] ELSE {})
          ELSE IF state'[s] = "LEADING" THEN votes[s]
          ELSE {}]

TruncationSpec == TruncationInit /\ [][TruncationNext]_truncationVars

(***************************************************************************)
(* Every leader has the votes of a quorum.                                 *)
(***************************************************************************)
LeaderHasVotes == \A s \in Server : state[s] = "LEADING" => IsQuorum(votes[s])

Voted == INSTANCE ElectionContract WITH office <- {s \in Server : state[s] = "LEADING"}

ContractSurvivesTruncation == Voted!Spec

NeverTruncate == ~ENABLED (\E f, l \in Server : Truncate(f, l))
=============================================================================
