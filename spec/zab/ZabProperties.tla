--------------------------- MODULE ZabProperties ---------------------------
(***************************************************************************)
(* Promises of Zab that a single state can show. The numbers are those of  *)
(* spec/properties.md. Promises that need a record of past events are in   *)
(* module ZabHistory.                                                      *)
(***************************************************************************)
EXTENDS Zab

Serves(s)    == phase[s] = "BROADCAST"
HasSynced(s) == phase[s] \in {"ACKNOWLEDGED", "BROADCAST"}
TermOf(s)    == IF Leads(s) THEN lead[s].epoch ELSE stream[s].epoch

(***************************************************************************)
(* I2: a server adopts only epochs that it has promised. Every server that *)
(* counts for an epoch, first of all the leader, has it on disk.           *)
(***************************************************************************)
EpochFilesSane ==
    /\ \A s \in Server : acceptedEpoch[s] >= currentEpoch[s]
    /\ \A l \in Server : Leads(l) =>
          \A s \in {l} \cup lead[l].promised : acceptedEpoch[s] >= lead[l].epoch

(***************************************************************************)
(* I4: the histories that servers show to clients are prefixes of one      *)
(* history.                                                                *)
(***************************************************************************)
PrefixAgreement ==
    \A s, t \in Server : (Serves(s) /\ Serves(t)) => Comparable(tree[s], tree[t])

(***************************************************************************)
(* I6, the order within one tree: transactions are ordered by epoch.       *)
(***************************************************************************)
Ordered(h) == \A i, j \in 1..Len(h) : i < j => h[i].zxid < h[j].zxid
ServedInOrder == \A s \in Server : Serves(s) => Ordered(tree[s])

(***************************************************************************)
(* I10: all servers that have finished synchronization in one epoch have   *)
(* prefixes of one history, and each contains the leader's initial         *)
(* history.                                                                *)
(***************************************************************************)
HistoriesConsistent ==
    /\ \A s, t \in Server :
          (HasSynced(s) /\ HasSynced(t) /\ TermOf(s) = TermOf(t)) => Comparable(history[s], history[t])
    /\ \A f \in Server :
          (Learns(f) /\ Heard(f) /\ HasSynced(f)) => IsPrefix(history[f], lead[leader[f]].log)

(***************************************************************************)
(* I11: a server's vote describes exactly the history that it would have   *)
(* after the worst crash.                                                  *)
(***************************************************************************)
AdvertisedIsDurable == \A s \in Server : Looks(s) => tree[s] = Durable(s)

(***************************************************************************)
(* I13: no transaction is missing within a history.                        *)
(***************************************************************************)
Whole(h) == Gapless(h) /\ (h # <<>> => CounterOf(h[1].zxid) = 1)
NoGaps ==
    \A s \in Server : Whole(history[s]) /\ Whole(tree[s]) /\ Whole(stream[s].history) /\ Whole(lead[s].log)

(***************************************************************************)
(* I14: a server starts from every disk that a crash can leave. The only   *)
(* invalid history is one with a transaction of an epoch that was never    *)
(* promised.                                                               *)
(***************************************************************************)
Starts(accepted, current, h) ==
    /\ current <= accepted
    /\ EpochOf(LastZxid(h)) <= accepted

Restartable ==
    \A s \in Server : \A kept \in durable[s]..Len(history[s]) :
        Starts(acceptedEpoch[s], currentEpoch[s], First(history[s], kept))

(***************************************************************************)
(* I17: acknowledged transactions are durable, and so is the initial       *)
(* history before the epoch. Only quorums of voters count.                 *)
(***************************************************************************)
AcksSound ==
    \A s \in Server :
        /\ (Learns(s) /\ HasSynced(s)) =>
              /\ currentEpoch[s] >= stream[s].epoch
              /\ IsPrefix(First(stream[s].history, stream[s].initial), Durable(s))
        /\ (Leads(s) \/ (Learns(s) /\ Heard(s))) =>
              LET r == lead[leader[s]] IN IsPrefix(First(r.log, r.acked[s]), Durable(s))

QuorumsOfVoters ==
    Apart("evidence") =>
        \A l \in Server : Leads(l) =>
            /\ lead[l].epoch # 0 => IsQuorum(lead[l].heard)
            /\ phase[l] \in {"SYNCHRONIZATION", "BROADCAST"} => IsQuorum(lead[l].promised)
            /\ Serves(l) => IsQuorum(lead[l].synced)

(***************************************************************************)
(* I18: a learner receives commits only for transactions sent before, in   *)
(* order. No learner acknowledges a transaction that was not proposed, and *)
(* its first ACK is that of NEWLEADER.                                     *)
(***************************************************************************)
MessagesLegal ==
    /\ \A f \in Server : (Learns(f) /\ phase[f] \in Receiving) =>
          /\ stream[f].commit <= Len(stream[f].history)
          /\ Heard(f) => IsPrefix(stream[f].history, lead[leader[f]].log)
    /\ \A l \in Server : Leads(l) => \A s \in Server :
          /\ lead[l].acked[s] <= Len(lead[l].log)
          /\ (lead[l].acked[s] > 0 /\ s \in Learners(l)) => Serves(s)

(***************************************************************************)
(* I2 as step properties: promised epochs never decrease.                  *)
(***************************************************************************)
EpochsNeverDecrease ==
    [][\A s \in Server :
          acceptedEpoch'[s] >= acceptedEpoch[s] /\ currentEpoch'[s] >= currentEpoch[s]]_vars

(***************************************************************************)
(* Zab keeps the contract of the election: disks change only as the        *)
(* contract allows, and a server leads only with the votes of a quorum,    *)
(* which are its mandate here.                                             *)
(***************************************************************************)
Contract == INSTANCE ElectionContract WITH
    epoch  <- currentEpoch,
    zxid   <- [s \in Server |-> LastZxid(Durable(s))],
    votes  <- [s \in Server |-> IF s \in mandate THEN Voter ELSE {}],
    office <- {s \in Server : Leads(s)}

ContractHolds == Contract!Spec

(***************************************************************************)
(* L1: when faults stop, some leader and a quorum reach BROADCAST in one   *)
(* epoch, and stay.                                                        *)
(*                                                                         *)
(* L2: all other servers join them, except those that promised a later     *)
(* epoch to a candidate that failed. Such a server cannot follow, and      *)
(* waits for the next term. Zab does not promise that no server is shut    *)
(* out this way (EverybodyServes).                                         *)
(*                                                                         *)
(* The contract of the election does not say that a suitable candidate is  *)
(* elected soon, so epochs can be used up by failed candidates. Behaviours *)
(* that reach the last epoch of the model prove nothing.                   *)
(***************************************************************************)
Broadcasts(l) == Leads(l) /\ Serves(l) /\ IsQuorum({l} \cup {f \in Learners(l) : Serves(f)})
ShutOut(s)    == \E l \in Server : Broadcasts(l) /\ acceptedEpoch[s] > lead[l].epoch

OutOfEpochs   == \E s \in Server : acceptedEpoch[s] = MaxEpoch

Settles         == <>OutOfEpochs \/ <>[](\E l \in Server : Broadcasts(l))
AllServe        == <>OutOfEpochs \/ <>[](\A s \in Server : Serves(s) \/ ShutOut(s))
EverybodyServes == <>OutOfEpochs \/ <>[](\A s \in Server : Serves(s))

\* A former name, for configurations outside of this folder.
ServedAgree == PrefixAgreement
=============================================================================
