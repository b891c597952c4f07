---------------------------- MODULE RealSequences ----------------------------
(* Values for the constants of module ReconfigurationProof: histories are sequences, and quorums are majorities. *)
EXTENDS ReconfigurationProof, Sequences, FiniteSets

CONSTANTS
    FirstVoters,
    Longest         \* the histories that are no prefix of another one

\* A transaction is a pair: its epoch, and the voters that count from then on. Its position is its counter.
NoTxn == <<>>
Beginnings(h) == {SubSeq(h, 1, n) : n \in 0..Len(h)}
LastEpoch(h) == IF h = <<>> THEN 0 ELSE h[Len(h)][1]
LastVoters(h) == IF h = <<>> THEN FirstVoters ELSE h[Len(h)][2]
NotLater(g, h) == LastEpoch(g) < LastEpoch(h) \/ (LastEpoch(g) = LastEpoch(h) /\ Len(g) <= Len(h))
AllHistories == UNION {Beginnings(h) : h \in Longest}

VoterSets == SUBSET Server \ {{}}
IsMajority(q, voters) == 2 * Cardinality(q \cap voters) > Cardinality(voters)
MajoritiesMeet(b, c) == \A q \in SUBSET Server : ~(IsMajority(q, b) /\ IsMajority(Server \ q, c))

Assumptions == Types /\ Prefixes /\ Zxids /\ ConfigTypes /\ NearQuorumsIntersect /\ EmptyIsFirst
=============================================================================
