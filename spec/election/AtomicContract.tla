--------------------------- MODULE AtomicContract ---------------------------
(***************************************************************************)
(* A contract that is too strong, kept because it is the natural first     *)
(* guess: a server that becomes leader is maximal in some quorum at that   *)
(* moment. Election does not implement this. A server can become leader    *)
(* with votes that were correct when they were cast, after the voters have *)
(* established an epoch with another leader.                               *)
(***************************************************************************)
EXTENDS ElectionContract

AtomicNext == Next /\ \A s \in office' \ office : IsQuorum(NotAhead(s))

AtomicSpec == Init /\ [][AtomicNext]_vars
=============================================================================
