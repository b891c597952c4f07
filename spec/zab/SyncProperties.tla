-------------------------- MODULE SyncProperties ---------------------------
(***************************************************************************)
(* Properties of synchronization and broadcast, as predicates on one       *)
(* state. The names I1 ... I18 are those of spec/properties.md. The ghosts *)
(* `initial` and `committed` record facts that servers forget. Packets on  *)
(* the way are checked like state that their receiver already has.         *)
(***************************************************************************)
EXTENDS Synchronization

(***************************************************************************)
(* These formulas also judge the runs of the code, in which servers lose   *)
(* files and the members change. The models have neither, so they define   *)
(* these facts trivially, and the checks of the code replace them.         *)
(***************************************************************************)
\* TRUE from the loss of a server's files until the end of its repair.
IsLost(s) == FALSE

\* The highest epoch that a server had promised before it lost its files.
Forgotten(s) == 0

\* TRUE while a lost server has the history of another ensemble, and serves nobody with it.
IsForeign(s) == FALSE

\* The quorums of the members that a history ends with.
QuorumsAfter(history) == Quorums

\* The voters in the configuration by which a leader treats its learners.
VotersOf(l) == Voter

\* The lost learners that a leader has admitted to fill its quorum.
FillersOf(l) == {}

\* TRUE while a server has closed the connections of its role, but still waits for its disk or pauses.
IsLeaving(s) == FALSE

\* TRUE while a server repairs a loss of its files, or one that it cannot rule out.
IsUnderRepair(s) == FALSE

\* A lost file does not take back a promise.
Promised(s) == Max({accepted[s], Forgotten(s)})

Serving(s) == phase[s] = "BROADCAST" /\ role[s] \in {"LEADING", "FOLLOWING"}

Leaders == {l \in Server : role[l] = "LEADING"}

\* The transactions that a server in BROADCAST knows to be committed.
Known(s) == tree[s] \o commitQueue[s]

InFlight(s, d) == {channel[s][d][i] : i \in 1..Len(channel[s][d])}

\* The initial history of epoch[l], with which the leader synchronizes its learners.
Beginning(l) ==
    IF phase[l] = "BROADCAST"
    THEN LET own == {i \in 1..Len(initial) : initial[i].epoch = epoch[l] /\ initial[i].leader = l}
         IN  IF own = {} THEN <<>> ELSE initial[Max(own)].history
    ELSE IF phase[l] = "SYNCHRONIZATION" THEN tree[l] ELSE <<>>

(***************************************************************************)
(* I1. No epoch is established twice, not even by the same leader.         *)
(* Otherwise two transactions of one leader can have the same zxid.        *)
(***************************************************************************)
OneLeaderPerEpoch == \A i, j \in 1..Len(initial) : initial[i].epoch = initial[j].epoch => i = j

(***************************************************************************)
(* I2. A server that counts for an epoch has promised it on disk, and a    *)
(* leader does so before it sends LEADERINFO. No server takes part in an   *)
(* epoch below its promise. Once an epoch is established, a quorum has     *)
(* promised and adopted it permanently.                                    *)
(***************************************************************************)
EpochFilesSane ==
    /\ \A s \in Server : accepted[s] >= current[s]
    /\ \A s \in Server : epoch[s] # 0 => epoch[s] >= accepted[s]
    /\ \A l \in Leaders, s \in Server : at[l][s] \in Told \ {"INFO"} => Promised(s) >= epoch[l]
    /\ \A l, s \in Server : \A i \in 1..Len(channel[l][s]) :
          channel[l][s][i].type = "LEADERINFO" => Promised(l) >= channel[l][s][i].epoch
    /\ \A l \in Leaders, s \in Server : \A packet \in InFlight(s, l) :
          packet.type = "ACKEPOCH" /\ ~packet.rejoins /\ Open(l, s) => Promised(s) >= epoch[l]

\* A lost server completes no quorum of another epoch, so it counts as if it still had its files.
EstablishedIsAdopted ==
    \A i \in 1..Len(initial) :
        LET Reached(file) == \E quorum \in QuorumsAfter(initial[i].history) :
                                 \A s \in quorum : IsLost(s) \/ file[s] >= initial[i].epoch
        IN  Reached(accepted) /\ Reached(current)

(***************************************************************************)
(* I3. Every transaction on a server comes from the established leader of  *)
(* its epoch.                                                              *)
(***************************************************************************)
WasProposed(txn) ==
    \/ LET own == EpochOf(txn.zxid) IN \E i \in 1..Len(initial) : initial[i].epoch = own /\ initial[i].leader = txn.by
    \/ \E s \in Server : \E i \in 1..Len(InitialLog(s)) : InitialLog(s)[i] = txn

AllProposed(history) == \A i \in 1..Len(history) : WasProposed(history[i])

Integrity ==
    /\ \A s \in Server : IsForeign(s) \/ AllProposed(tree[s])
    /\ \A s \in Server : IsForeign(s) \/ AllProposed(History(s))

\* I4. The committed transactions known to servers are prefixes of one history.
PrefixAgreement ==
    \A s \in Server : Serving(s) => IsPrefix(Known(s), committed)

(***************************************************************************)
(* I5. A server that delivers a primary's transaction has delivered all    *)
(* transactions that the primary broadcast before it in that epoch.        *)
(***************************************************************************)
LocalPrimaryOrder ==
    \A s \in Server : Serving(s) =>
        LET known == Known(s)
        IN  \A b \in 1..Len(known) : CounterOf(known[b].zxid) > 1 =>
                \E a \in 1..(b - 1) : known[b - a].zxid = known[b].zxid - 1 /\ known[b - a].by = known[b].by

\* I6, first half.
GlobalPrimaryOrder ==
    \A s \in Server :
        LET delivered == IF Serving(s) THEN Known(s) ELSE tree[s]
        IN  \A i \in 2..Len(delivered) : delivered[i - 1].zxid < delivered[i].zxid

(***************************************************************************)
(* I6, second half. A primary starts with all transactions of earlier      *)
(* epochs that any server ever delivers, including those delivered later   *)
(* and after the primary's term.                                           *)
(***************************************************************************)
PrimaryIntegrity ==
    \A i \in 1..Len(initial) : \A k \in 1..Len(committed) :
        EpochOf(committed[k].zxid) < initial[i].epoch =>
            k <= Len(initial[i].history) /\ initial[i].history[k] = committed[k]

\* I7. The history at the start belongs to the epoch before.
InitialHistoriesAgree ==
    /\ \A i \in 1..Len(initial) : IsPrefix(InitialHistory, initial[i].history)
    /\ \A i, j \in 1..Len(initial) : initial[i].epoch < initial[j].epoch => IsPrefix(initial[i].history, initial[j].history)

\* I8. No quorum lacks a committed transaction. A lost server is in no quorum before its repair.
CommittedIsDurable ==
    LET durable == [s \in Server |-> Durable(s)]
        Lacking(i) == {s \in Server : ~IsLost(s) /\ (i > Len(durable[s]) \/ durable[s][i] # committed[i])}
    IN  \A lacking \in {Lacking(i) : i \in 1..Len(committed)} :
            \A quorum \in QuorumsAfter(committed) : ~(quorum \subseteq lacking)

\* I9.
LeaderIsComplete ==
    \A l \in Leaders : Serving(l) =>
        \A i \in 1..Len(committed) : EpochOf(committed[i].zxid) < epoch[l] =>
            i <= Len(tree[l]) /\ tree[l][i] = committed[i]

(***************************************************************************)
(* I10. A server that acknowledged NEWLEADER has the initial history of    *)
(* the epoch on disk and in its tree, and beyond it only transactions of   *)
(* its leader. All servers that serve in one epoch have prefixes of one    *)
(* history.                                                                *)
(***************************************************************************)
Acknowledges(l, s) ==
    /\ Open(l, s)
    /\ \/ at[l][s] \in NewLeaderAcked
       \/ at[l][s] = "SYNCING" /\ Ack(Marker(epoch[l])) \in InFlight(s, l)

SynchronizedHoldsInitial ==
    \A l \in Leaders, s \in Server : Acknowledges(l, s) =>
        /\ IsPrefix(Beginning(l), Durable(s))
        /\ IsPrefix(Beginning(l), tree[s])
        /\ Comparable(Durable(s), Durable(l) \o Above(CommittedHistory(l) \o pending[l], LastZxid(Durable(l))))

HistoriesAgree ==
    \A s, t \in Server : (Serving(s) /\ Serving(t) /\ epoch[s] = epoch[t]) => Comparable(History(s), History(t))

(***************************************************************************)
(* I11, I12. The history that a server reports is exactly the one that it  *)
(* has, even after the worst possible failure.                             *)
(***************************************************************************)
AdvertisedIsDurable ==
    /\ \A s \in Server : role[s] = "LOOKING" =>
        /\ LastZxid(Durable(s)) = processed[s]
        /\ LastZxid(History(s)) = processed[s]
        /\ LastZxid(tree[s]) = processed[s]
    /\ \A l \in Leaders, s \in Server : \A packet \in InFlight(s, l) :
          packet.type = "ACKEPOCH" /\ Open(l, s) =>
              LastZxid(Durable(s)) = packet.zxid \/ (packet.rejoins /\ packet.zxid = 0 /\ barred[s] = epoch[s])

RecoveryIsPrefixInMemory == \A s \in Server : role[s] = "LOOKING" => tree[s] = History(s)

(***************************************************************************)
(* I13. A window is the end of the committed history, and has no gap.      *)
(***************************************************************************)
NoGaps ==
    /\ \A s \in Server : Gapless(History(s)) /\ (History(s) # <<>> => Follows(0, History(s)[1].zxid))
    /\ \A s \in Server :
        /\ Gapless(tree[s])
        /\ Gapless(window[s])
        /\ LET ends == IF role[s] = "LEADING" THEN Known(s) ELSE tree[s]
           IN  Len(window[s]) <= Len(ends) /\ window[s] = LastN(ends, Len(window[s]))

(***************************************************************************)
(* I14. The server can start from every disk that a crash or a power loss  *)
(* could leave now.                                                        *)
(***************************************************************************)
Restartable ==
    \A s \in Server :
        /\ role[s] # "REFUSED"
        /\ \A n \in flushed[s]..Len(log[s]) : ~RefusesToStart(s, snap[s], First(log[s], n))

\* I15.
EqualZxidEqualTree ==
    /\ \A s, t \in Server : (processed[s] = processed[t] /\ ~IsForeign(s) /\ ~IsForeign(t)) => tree[s] = tree[t]
    /\ \A s, t \in Server :
          (LastZxid(History(s)) = LastZxid(History(t)) /\ ~IsForeign(s) /\ ~IsForeign(t)) => History(s) = History(t)

(***************************************************************************)
(* I17. Acknowledged transactions are on disk.                             *)
(***************************************************************************)
AckIsSound ==
    \A l \in Leaders, s \in Server :
        /\ Acknowledges(l, s) => current[s] >= epoch[l]
        /\ (Open(l, s) /\ at[l][s] \in NewLeaderAcked /\ told[l][s] > 0) => Contains(Durable(s), told[l][s])
        /\ \A packet \in InFlight(s, l) :
              (Open(l, s) /\ packet.type = "ACK" /\ ~IsMarker(packet.zxid)) => s \in VotersOf(l) /\ Contains(Durable(s), packet.zxid)

(***************************************************************************)
(* Progress: the leader has received, or will receive, an ACK of every     *)
(* outstanding proposal that a serving voter has on disk. A server         *)
(* acknowledges nothing before the end of its repair.                      *)
(***************************************************************************)
Communicate(l, s) == Open(l, s) /\ ~IsLeaving(l) /\ ~IsLeaving(s)

AcksAreSent ==
    \A l \in Leaders, s \in Server : (Communicate(l, s) /\ Serving(s) /\ s \in VotersOf(l) /\ ~IsUnderRepair(s)) =>
        \A i \in 1..Len(pending[l]) :
            LET zxid == pending[l][i].zxid
            IN  Contains(Durable(s), zxid) => told[l][s] >= zxid \/ Ack(zxid) \in InFlight(s, l)

(***************************************************************************)
(* Progress: once the leader has adopted the epoch, no learner that has    *)
(* promised it waits for the leader's history, and every connected voter   *)
(* has received, or will receive, every transaction of the leader.         *)
(***************************************************************************)
\* The end of the history that s has received or that is on its way to s.
LastSent(l, s) ==
    LET Adds(packet) == packet.type \in {"SNAP", "TRUNC", "PROPOSAL"}
        packets      == SelectSeq(channel[l][s], Adds)
        last         == packets[Len(packets)]
    IN  IF packets = <<>> THEN Heard(s) ELSE IF last.type = "PROPOSAL" THEN last.txn.zxid ELSE last.zxid

\* A learner that has refused a TRUNC leaves, and gets the history on its next connection. A filler
\* waits until the intact learners have it.
LearnersAreSynchronized ==
    \A l \in Leaders, s \in Server : phase[l] # "DISCOVERY" =>
        /\ at[l][s] \in {"ACKEPOCH", "REJOINED"} => phase[l] = "SYNCHRONIZATION" /\ s \in FillersOf(l)
        /\ (Communicate(l, s) /\ s \in VotersOf(l) /\ at[l][s] \in Forwarded /\ ~(phase[s] = "DISCOVERY" /\ barred[s] = epoch[l])) =>
              LastSent(l, s) = LastZxid(CommittedHistory(l) \o pending[l])

(***************************************************************************)
(* I18.                                                                    *)
(***************************************************************************)
PacketsAreLegal ==
    /\ \A s \in Server : Next_(s, "COMMIT") => pending[s] # <<>> /\ pending[s][1].zxid = Packet(s).zxid
    /\ \A s \in Server : Next_(s, "TRUNC") => Contains(History(s), Packet(s).zxid) \/ Packet(s).zxid = 0 \/ IsForeign(s)
    /\ \A l \in Leaders, s \in Server : (at[l][s] = "SYNCING" /\ Incoming(s, l, "ACK"))
          => channel[s][l][1].zxid = Marker(epoch[l])
    /\ \A l \in Leaders, s \in Server : (at[l][s] \in NewLeaderAcked /\ Incoming(s, l, "ACK")) =>
          LET zxid == channel[s][l][1].zxid
          IN  EpochOf(zxid) = epoch[l] /\ (IsMarker(zxid) \/ Contains(CommittedHistory(l) \o pending[l], zxid))
    /\ \A s \in Server : Next_(s, "PROPOSAL") => Follows(Heard(s), Packet(s).txn.zxid) \/ Duplicate(s)
    /\ \A s \in Server : Next_(s, "INFORM") => Follows(Heard(s), Packet(s).txn.zxid)

\* A truncation never has to go below the snapshot.
TruncationIsPossible ==
    \A s \in Server : Asked(s, "truncate") => todo[s][1].zxid >= LastZxid(snap[s])

TypeOK ==
    /\ accepted \in [Server -> Nat] /\ current \in [Server -> Nat]
    /\ \A s \in Server : flushed[s] \in 0..Len(log[s])
    /\ role \in [Server -> {"LOOKING", "LEADING", "FOLLOWING", "REFUSED"}]
    /\ phase \in [Server -> {"NONE", "DISCOVERY", "SYNCHRONIZATION", "BROADCAST"}]
    /\ leader \in [Server -> Server \cup {Nobody}]
    /\ mode \in [Server -> {"NONE", "DIFF", "TRUNC", "SNAP", "LOG"}]
    /\ at \in [Server -> [Server -> Told \cup {"NONE", "CONNECTED"}]]
    /\ \A s \in Server : Len(window[s]) <= WindowSize
-----------------------------------------------------------------------------
\* I2 as a step property: promised and adopted epochs decrease only with a loss of files.
EpochsNeverRegress ==
    [][\A s \in Server : IsLost(s)' \/ (accepted'[s] >= accepted[s] /\ current'[s] >= current[s])]_<<accepted, current>>

\* Former names, for configurations outside of this folder.
CommittedAgree == PrefixAgreement
RecoveryIsMemory == RecoveryIsPrefixInMemory
=============================================================================
