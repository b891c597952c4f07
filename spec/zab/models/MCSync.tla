------------------------------- MODULE MCSync -------------------------------
(***************************************************************************)
(* Constants of Synchronization that a configuration file cannot express.  *)
(***************************************************************************)
EXTENDS SyncMutants

EveryWeightOne == [v \in Voter |-> 1]
OneGroup       == [v \in Voter |-> 1]
\* Server 1 outweighs all others together. It is a quorum by itself, and in every quorum.
OneIsHeavy     == [v \in Voter |-> IF v = 1 THEN 3 ELSE 1]

\* Every voter with a weight can become leader, with a mandate of any age or without one.
AnyVoter(s) == s \in Voter /\ Weight[s] > 0

\* These keep the models with four and five voters small: server 1 leads, and servers 4 and 5 stay away.
OnlyOne(s)   == s = 1 /\ MaximalInSomeQuorum(s)
UpToThree(s) == s <= 3

\* Histories: transaction (1, 1), then (1, 2) and (1, 3).
Nothing_ == <<>>
OneTxn   == <<Txn(Marker(1) + 1, 1)>>
TwoTxns  == OneTxn \o <<Txn(Marker(1) + 2, 1)>>
ThreeTxns == TwoTxns \o <<Txn(Marker(1) + 3, 1)>>

\* Histories on single disks: server 3 lacks one transaction or two, or has none, or has logged
\* one that no other server has.
ThreeLags(s)  == IF s = 3 THEN OneTxn ELSE TwoTxns
ThreeLagsFar(s) == IF s = 3 THEN OneTxn ELSE ThreeTxns
ThreeEmpty(s) == IF s = 3 THEN <<>> ELSE InitialHistory
ThreeAhead(s) == IF s = 3 THEN TwoTxns ELSE OneTxn

\* Two zxids in an epoch: the marker and one transaction.
TwoCounters == 2

\* Faults.
NoFaults      == [crash |-> 0, power |-> 0, cut |-> 0, leave |-> 0]
OneCrash      == [NoFaults EXCEPT !.crash = 1]
TwoCrashes    == [NoFaults EXCEPT !.crash = 2]
OnePowerLoss  == [NoFaults EXCEPT !.power = 1]
OneCrashOneLoss == [NoFaults EXCEPT !.crash = 1, !.power = 1]
CrashCutLeave == [NoFaults EXCEPT !.crash = 1, !.cut = 1, !.leave = 1]
TwoPowerLosses == [NoFaults EXCEPT !.power = 2]
OneCut        == [NoFaults EXCEPT !.cut = 1]
TwoCuts       == [NoFaults EXCEPT !.cut = 2]
OneLeave      == [NoFaults EXCEPT !.leave = 1]
TwoLeaves     == [NoFaults EXCEPT !.leave = 2]
OneLossOneCut == [NoFaults EXCEPT !.power = 1, !.cut = 1]
=============================================================================
