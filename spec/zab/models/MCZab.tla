------------------------------- MODULE MCZab -------------------------------
(***************************************************************************)
(* Constants of Zab that a configuration file cannot express.              *)
(***************************************************************************)
EXTENDS ZabMutants, TLC

EveryWeightOne == [v \in Voter |-> 1]
OneGroup       == [v \in Voter |-> 1]
\* Server 1 outweighs all others together. It is a quorum by itself, and in every quorum.
OneIsHeavy     == [v \in Voter |-> IF v = 1 THEN 3 ELSE 1]

\* Every voter with a weight can get a mandate.
AnyVoter(s) == s \in Voter /\ Weight[s] > 0

\* No action compares server ids. At the start all voters are alike, and so are all observers.
Symmetry == Permutations(Voter) \cup Permutations(Observer)

\* Disks.
Disk(accepted, current, log) == [accepted |-> accepted, current |-> current, history |-> log]
FreshDisks == [s \in Server |-> Disk(0, 0, <<>>)]

OneOf(epoch, by) == <<Txn(Marker(epoch) + 1, by)>>

\* Server 3 was disconnected while the others committed a transaction of epoch 1, proposed by
\* server 1.
OneBehind == [s \in Server |-> IF s = 3 THEN Disk(0, 0, <<>>) ELSE Disk(1, 1, OneOf(1, 1))]
\* Only server 3 has a transaction of epoch 1, which it proposed and no server committed.
OneAhead == [s \in Server |-> Disk(1, 1, IF s = 3 THEN OneOf(1, 3) ELSE <<>>)]

\* Faults.
Faults(txns, crashes, leaves, cuts) == [txn |-> txns, crash |-> crashes, leave |-> leaves, cut |-> cuts]
Nothing                == Faults(0, 0, 0, 0)
OneTxn                 == Faults(1, 0, 0, 0)
TwoTxns                == Faults(2, 0, 0, 0)
OneCrash               == Faults(0, 1, 0, 0)
TwoCrashes             == Faults(0, 2, 0, 0)
OneTxnOneCrash         == Faults(1, 1, 0, 0)
OneTxnTwoCrashes       == Faults(1, 2, 0, 0)
TwoTxnsThreeCrashes    == Faults(2, 3, 0, 0)
OneTxnOneLeave         == Faults(1, 0, 1, 0)
OneTxnOneCut           == Faults(1, 0, 0, 1)
TwoTxnsOneLeave        == Faults(2, 0, 1, 0)
OneTxnOneLeaveOneCut   == Faults(1, 0, 1, 1)
=============================================================================
