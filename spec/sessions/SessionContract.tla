--------------------------- MODULE SessionContract --------------------------
(***************************************************************************)
(* The history of one session in the log of the newest leader. Its writes  *)
(* take effect at most once, in the client's order, and not after its end. *)
(* A new leader keeps all commits.                                         *)
(*                                                                         *)
(* Modules Sessions, Holding and Leases refine this contract. So held      *)
(* connections and leases give a session no history that the contract of   *)
(* ZooKeeper's sessions forbids.                                           *)
(***************************************************************************)
EXTENDS Naturals, Sequences

\* A history has the numbers of the proposed writes, from 1, and End. The first `commits` of them
\* are committed.
History(proposed, commits) == [proposed |-> proposed, commits |-> commits]
End == 0

Propose(old, new) ==
    /\ Len(new.proposed) = Len(old.proposed) + 1
    /\ LET last == new.proposed[Len(new.proposed)]
       IN  /\ new = History(Append(old.proposed, last), old.commits)
           /\ \A i \in 1..Len(old.proposed) : old.proposed[i] # End /\ (last = End \/ old.proposed[i] < last)

Commit(old, new) == old.commits < Len(old.proposed) /\ new = History(old.proposed, old.commits + 1)

ChangeLeader(old, new) ==
    \E kept \in old.commits..Len(old.proposed) : new = History(SubSeq(old.proposed, 1, kept), kept)

Step(old, new) == new = old \/ Propose(old, new) \/ Commit(old, new) \/ ChangeLeader(old, new)
=============================================================================
