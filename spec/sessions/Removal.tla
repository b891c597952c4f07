------------------------------- MODULE Removal ------------------------------
(***************************************************************************)
(* The leader finds expired TTL nodes and empty containers in the applied  *)
(* tree, but orders their deletion behind its outstanding transactions.    *)
(* These may have renewed or replaced the node. So the decision names the  *)
(* mzxid that it has seen, and is refused if the node has another one.     *)
(*                                                                         *)
(* The module has one path. A node is its mzxid: the position of its last  *)
(* write in the log.                                                       *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANT MaxTxns

NoNode == 0

VARIABLES
    log,       \* the node after each transaction
    applied,   \* the number of transactions in the tree
    expired,   \* the writes whose time to live is over
    seen       \* the node that the search has found, until its deletion is ordered

vars == <<log, applied, expired, seen>>

NodeAfter(count) == IF count = 0 THEN NoNode ELSE log[count]

Ahead == NodeAfter(Len(log))

Init == log = <<>> /\ applied = 0 /\ expired = {} /\ seen = NoNode

\* A client creates, renews or replaces the node.
Write == Len(log) < MaxTxns /\ log' = Append(log, Len(log) + 1) /\ UNCHANGED <<applied, expired, seen>>

Apply == applied < Len(log) /\ applied' = applied + 1 /\ UNCHANGED <<log, expired, seen>>

Age == \E node \in (1..Len(log)) \ expired : expired' = expired \cup {node} /\ UNCHANGED <<log, applied, seen>>

Search == NodeAfter(applied) \in expired /\ seen' = NodeAfter(applied) /\ UNCHANGED <<log, applied, expired>>

MayRemove(node) == node = seen

\* A refusal is a transaction that changes nothing.
Remove ==
    /\ seen # NoNode /\ Len(log) < MaxTxns
    /\ log' = Append(log, IF MayRemove(Ahead) THEN NoNode ELSE Ahead)
    /\ seen' = NoNode
    /\ UNCHANGED <<applied, expired>>

Next == Write \/ Apply \/ Age \/ Search \/ Remove

Spec == Init /\ [][Next]_vars

\* The leader deletes a node only after the time to live of its last write.
LivingNodesStay == \A at \in 1..Len(log) : log[at] = NoNode => NodeAfter(at - 1) \in expired \cup {NoNode}
=============================================================================
