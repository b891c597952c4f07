----------------------------- MODULE RealRepairs -----------------------------
(* Values for the constants of module RepairProof: histories are sequences, and quorums are majorities. *)
EXTENDS RepairProof, RealSequences

Majorities == {q \in SUBSET Server : IsMajority(q, Server)}

AllGroups == SUBSET Server

Assumptions == Groups /\ Types /\ Prefixes /\ Zxids /\ QuorumsIntersect
=============================================================================
