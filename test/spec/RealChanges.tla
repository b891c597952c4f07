----------------------------- MODULE RealChanges -----------------------------
(* Values for the constants of module ReconfigurationProof: histories are sequences, and quorums are majorities. *)
EXTENDS ReconfigurationProof, RealSequences

CONSTANT FirstVoters

\* A transaction is a pair: its epoch, and the voters that count from then on.
LastVoters(h) == IF h = <<>> THEN FirstVoters ELSE h[Len(h)][2]

VoterSets == SUBSET Server \ {{}}
MajoritiesMeet(b, c) == \A q \in SUBSET Server : ~(IsMajority(q, b) /\ IsMajority(Server \ q, c))

Assumptions == Types /\ Prefixes /\ Zxids /\ ConfigTypes /\ NearQuorumsIntersect /\ EmptyIsFirst
=============================================================================
