---------------------------- MODULE RealSequences ----------------------------
(* Values for the histories of module ZabCore. A transaction is a tuple that begins with its epoch. Its position is its counter. *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANT Longest    \* the histories that are no prefix of another one

NoTxn == <<>>
Beginnings(h) == {SubSeq(h, 1, n) : n \in 0..Len(h)}
LastEpoch(h) == IF h = <<>> THEN 0 ELSE h[Len(h)][1]
NotLater(g, h) == LastEpoch(g) < LastEpoch(h) \/ (LastEpoch(g) = LastEpoch(h) /\ Len(g) <= Len(h))
AllHistories == UNION {Beginnings(h) : h \in Longest}

IsMajority(q, voters) == 2 * Cardinality(q \cap voters) > Cardinality(voters)
=============================================================================
