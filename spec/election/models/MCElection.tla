----------------------------- MODULE MCElection -----------------------------
(***************************************************************************)
(* Constants of Election that a configuration file cannot express.         *)
(***************************************************************************)
EXTENDS ElectionProperties, ElectionMutants

Disk(e, a, z) == [epoch |-> e, accepted |-> a, zxid |-> z]

\* Majorities.
EveryWeightOne == [v \in Voter |-> 1]
OneGroup       == [v \in Voter |-> 1]

\* Weights. Server 3 has weight 0, so its group does not count, and both other groups are
\* needed.
WeightlessThree == [v \in Voter |-> IF v = 3 THEN 0 ELSE 1]
\* Every server is a group by itself.
GroupOfOne == [v \in Voter |-> v]
\* Server 2 outweighs all others together.
TwoIsHeavy == [v \in Voter |-> IF v = 2 THEN 3 ELSE 1]

\* Disks. An epoch on one disk was accepted by a quorum.
FreshDisks == [s \in Server |-> Disk(0, 0, 0)]

\* A higher epoch with a lower zxid. Servers 1 and 2 established epoch 2, and their logs end
\* with (1, 1). Server 3 logged (1, 2) alone before that, and was disconnected since.
LaggingDisks == [s \in Server |-> IF s = 3 THEN Disk(1, 1, Zxid(1, 2)) ELSE Disk(2, 2, Zxid(1, 1))]

\* Three different pairs: 1 has the newest epoch, 2 the longest log, 3 neither.
MixedDisks == [s \in Server |->
    CASE s = 1 -> Disk(2, 2, Zxid(1, 1))
      [] s = 2 -> Disk(1, 2, Zxid(1, 2))
      [] OTHER -> Disk(1, 1, Zxid(1, 1))]

\* Five servers whose votes beat each other in a cycle if the order is not total.
FiveDisks == [s \in Server |->
    CASE s \in {1, 2} -> Disk(2, 2, Zxid(1, 1))
      [] s = 3 -> Disk(1, 2, Zxid(1, 2))
      [] OTHER -> Disk(1, 1, Zxid(1, 1))]

\* The server with the highest id has the longest log, but weight 0.
ThreeIsAhead == [s \in Server |-> Disk(1, 1, Zxid(1, IF s = 3 THEN 2 ELSE 1))]

\* Faults.
Faults(crashes, cuts, losses) == [crash |-> crashes, cut |-> cuts, loss |-> losses]
NoFaults   == Faults(0, 0, 0)
OneCrash   == Faults(1, 0, 0)
OneCut     == Faults(0, 1, 0)
OneLoss    == Faults(0, 0, 1)
TwoLosses  == Faults(0, 0, 2)
=============================================================================
