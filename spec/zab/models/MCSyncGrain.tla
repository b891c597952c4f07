---------------------------- MODULE MCSyncGrain -----------------------------
(***************************************************************************)
(* Constants of SyncGrain with servers as model values. Servers with the   *)
(* same initial state are interchangeable, so none of them is the proposer *)
(* of the initial transactions.                                            *)
(***************************************************************************)
EXTENDS SyncGrain, SyncMutants, TLC

CONSTANTS s1, s2, s3, s4

EveryWeightOne == [v \in Voter |-> 1]
OneGroup       == [v \in Voter |-> 1]
OneTxn         == <<Txn(Marker(1) + 1, Nobody)>>
TwoTxns        == OneTxn \o <<Txn(Marker(1) + 2, Nobody)>>

\* Server 3 has logged a transaction that no other server has, and observer 4 has an empty
\* history.
ThreeAheadFourEmpty(s) == CASE s = s3 -> TwoTxns [] s = s4 -> <<>> [] OTHER -> OneTxn

AnyOrder(s, d) == TRUE
Symmetry       == Permutations(Voter)
OneAndTwoAlike == Permutations({s1, s2})

NoFaults         == [crash |-> 0, power |-> 0, cut |-> 0, leave |-> 0]
OneLeave         == [NoFaults EXCEPT !.leave = 1]
OnePowerLoss     == [NoFaults EXCEPT !.power = 1]
OneLossOneCut    == [NoFaults EXCEPT !.power = 1, !.cut = 1]
TwoCrashesOneCut == [NoFaults EXCEPT !.crash = 2, !.cut = 1]
=============================================================================
