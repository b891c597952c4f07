---------------------------- MODULE LogOutcomes ----------------------------
(***************************************************************************)
(* The promises of safety for a replicated log whose messages and files    *)
(* are unknown. The campaign `log` evaluates them on the reports of the    *)
(* servers. The first two formulas are those of SyncProperties.            *)
(***************************************************************************)
EXTENDS FiniteSets, Naturals, Sequences

VARIABLES
    initial,    \* the reported leaders, as records [epoch, leader]
    committed,  \* at each position, the value that was delivered there first
    running,    \* for each server: TRUE while it runs
    delivered,  \* for each server: the values that its application has
    recovered,  \* for each server: the values of its last start, and the reason if that has failed
    replies     \* the replies of the last event, as records [id, isRead, values, earlier]

Server == DOMAIN running
Serving(s) == running[s]
Known(s) == delivered[s]
IsPrefix(one, other) == Len(one) <= Len(other) /\ one = SubSeq(other, 1, Len(one))

OneLeaderPerEpoch == \A i, j \in 1..Len(initial) : initial[i].epoch = initial[j].epoch => i = j

PrefixAgreement ==
    \A s \in Server : Serving(s) => IsPrefix(Known(s), committed)

\* A server could keep this promise by refusing to start, so it includes Restartable of RecoveryProperties.
RecoveryIsPrefix ==
    \A s \in Server : recovered[s].why = "" /\ IsPrefix(recovered[s].values, committed)

\* `earlier` has the values of the longest reply that any client got before this request began.
\* Requests only append or read, so the length of its reply gives each its place in the history.
Linearizable ==
    \A i \in DOMAIN replies :
        /\ IsPrefix(replies[i].values, committed)
        /\ IsPrefix(replies[i].earlier, replies[i].values)
        /\ replies[i].isRead \/ \E at \in DOMAIN replies[i].values : replies[i].values[at] = replies[i].id

\* Only for adapters that declare deliversOnce.
AtMostOnce == Cardinality({committed[at] : at \in DOMAIN committed}) = Len(committed)

Init == initial = <<>> /\ committed = <<>> /\ running = <<>> /\ delivered = <<>> /\ recovered = <<>> /\ replies = <<>>
Next == UNCHANGED <<initial, committed, running, delivered, recovered, replies>>
=============================================================================
