----------------------------- MODULE MCRecovery -----------------------------
(***************************************************************************)
(* Constants of Recovery that a configuration file cannot express:         *)
(* transactions, histories, initial disks and budgets.                     *)
(***************************************************************************)
EXTENDS RecoveryProperties, RecoveryMutants

Z11 == Zxid(1, 1)
Z12 == Zxid(1, 2)
Z13 == Zxid(1, 3)
Z14 == Zxid(1, 4)
Z31 == Zxid(3, 1)
Z41 == Zxid(4, 1)

(***************************************************************************)
(* The operations of transactions.                                         *)
(***************************************************************************)
\* An ephemeral node is created and deleted with its session.
Ephemeral == [z \in {Z11, Z12, Z13, Z14} |->
    CASE z = Z11 -> <<CreateSession(7)>>
      [] z = Z12 -> <<Create("/a", 0, 1)>>
      [] z = Z13 -> <<Create("/a/b", 7, 1)>>
      [] OTHER   -> <<CloseSession(7, {"/a/b"})>>]

\* A node is created and changed, another is created below it, both are deleted, and one is
\* created again.
Churn == [z \in {Z11, Z12, Z13, Z14, Z31, Z41} |->
    CASE z = Z11 -> <<Create("/a", 0, 1), SetData("/a", 1)>>
      [] z = Z12 -> <<Create("/a/b", 0, 1), SetData("/a", 2)>>
      [] z = Z13 -> <<Delete("/a/b"), Delete("/a")>>
      [] OTHER   -> <<Create("/a", 0, 2)>>]

\* Only changes of one node, for models of whole files.
Writes == [z \in {Z11, Z12, Z13, Z14, Z31, Z41} |-> IF z = Z11 THEN <<Create("/a", 0, 1)>> ELSE <<SetData("/a", z)>>]

(***************************************************************************)
(* Histories.                                                              *)
(***************************************************************************)
Term(e, came, before, proposed, decided) ==
    [epoch |-> e, from |-> came, history |-> before \o proposed, initial |-> Len(before), committed |-> decided]

OneTerm    == <<Term(1, 0, <<>>, <<Z11, Z12, Z13, Z14>>, 4)>>
OneChange  == <<Term(1, 0, <<>>, <<Z11>>, 1)>>
ShortTerm  == <<Term(1, 0, <<>>, <<Z11, Z12>>, 2)>>
ThreeLong  == <<Term(1, 0, <<>>, <<Z11, Z12, Z13>>, 3)>>

\* (1, 2) is proposed in epoch 1 and never committed. Other servers establish epoch 2 without
\* any transaction. One of them then leads epoch 3.
TailIsLost == <<Term(1, 0, <<>>, <<Z11, Z12>>, 1), Term(3, 2, <<Z11>>, <<Z31>>, 2)>>
\* The same with more uncommitted transactions.
LongTailIsLost == <<Term(1, 0, <<>>, <<Z11, Z12, Z13>>, 1), Term(3, 2, <<Z11>>, <<Z31>>, 2)>>

\* The leader of epoch 2 has (1, 2), but never establishes its epoch. The leader of epoch 4
\* comes from epoch 3 and does not have (1, 2).
NotEstablished ==
    <<Term(1, 0, <<>>, <<Z11, Z12>>, 1), Term(2, 1, <<Z11, Z12>>, <<>>, 1), Term(4, 3, <<Z11>>, <<Z41>>, 2)>>

(***************************************************************************)
(* Disks.                                                                  *)
(***************************************************************************)
NewDisk   == DiskWith(<<>>, <<>>, 0, 0)
FirstSnap == KeptSnapshot(EmptyDatabase)
\* A member of epoch 1 with logged transactions, distributed over files.
Member(files)    == DiskWith(files, <<FirstSnap>>, 1, 1)
OnlySnap         == Member(<<>>)
FileOf1          == Member(<<KeptLog(<<Z11>>, 0)>>)
FileOf2          == Member(<<KeptLog(<<Z11, Z12>>, 0)>>)
FilesOf1And1     == Member(<<KeptLog(<<Z11>>, 0), KeptLog(<<Z12>>, Z11)>>)
FilesOf2And1     == Member(<<KeptLog(<<Z11, Z12>>, 0), KeptLog(<<Z13>>, Z12)>>)
FilesOf1And1And1 == Member(<<KeptLog(<<Z11>>, 0), KeptLog(<<Z12>>, Z11), KeptLog(<<Z13>>, Z12)>>)

\* The same in epoch 3, with one file for each epoch.
FilesOfTwoEpochs == DiskWith(<<KeptLog(<<Z11>>, 0), KeptLog(<<Z31>>, Z11)>>, <<FirstSnap>>, 3, 3)

Faults(killed, lostPower, softly, lostFiles, snapshots) ==
    [kill |-> killed, power |-> lostPower, soft |-> softly, lost |-> lostFiles, snapshot |-> snapshots]
NoFaults           == Faults(0, 0, 0, 0, 0)
OneKill            == Faults(1, 0, 0, 0, 0)
OnePower           == Faults(0, 1, 0, 0, 0)
OneSoft            == Faults(0, 0, 1, 0, 0)
OneLost            == Faults(0, 0, 0, 1, 0)
OneSnapshot        == Faults(0, 0, 0, 0, 1)
KillAndPower       == Faults(1, 1, 0, 0, 0)
KillAndLost        == Faults(1, 0, 0, 1, 0)
KillLostSnapshot   == Faults(1, 0, 0, 1, 1)
TwoKillsAndLost    == Faults(2, 0, 0, 1, 0)
ThreeKillsAndLost  == Faults(3, 0, 0, 1, 0)
KillPowerAndLost   == Faults(1, 1, 0, 1, 0)
TwoSnapshots       == Faults(0, 0, 0, 0, 2)
SoftAndSnapshot    == Faults(0, 0, 1, 0, 1)
EverythingOnce     == Faults(1, 1, 1, 0, 2)
=============================================================================
