---------------------------- MODULE MCPartitions ----------------------------
EXTENDS PartitionsMutants

Pairs == {pair \in SUBSET Voter : Cardinality(pair) = 2}

\* The network in which exactly these pairs of servers are linked.
Network(pairs) == [s \in Voter |-> {t \in Voter : t = s \/ {s, t} \in pairs}]

Complete   == {Network(Pairs)}
AnyNetwork == {Network(pairs) : pairs \in SUBSET Pairs}
OneBadLink == {Network(Pairs \ {pair}) : pair \in Pairs}

\* Of three voters, server 2 is linked with one of the others.
OnePartner == {Network({{1, 2}}), Network({{2, 3}})}

\* The server with the highest id has no link that works in both directions.
Deaf == {Network({pair \in Pairs : Cardinality(Voter) \notin pair})}

\* Networks of five voters.
Star       == {Network({pair \in Pairs : 1 \in pair})}
Chain      == {Network({{1, 2}, {2, 3}, {3, 4}, {4, 5}})}
TwoCentres == {Network({{1, 3}, {1, 4}, {2, 3}, {2, 4}})}
Shapes     == Deaf \cup Star \cup Chain \cup TwoCentres

(***************************************************************************)
(* Membership changes. The write of the first epoch adds or removes the    *)
(* server with the highest id, so the servers that lack it have another    *)
(* configuration. The operators replace VotersOf and Stands.               *)
(***************************************************************************)
HasChange(s) == Len(history[s]) > 1 /\ history[s][2] = 1
Fewer        == Voter \ {Cardinality(Voter)}

Growing(s)   == IF HasChange(s) THEN Voter ELSE Fewer
Shrinking(s) == IF HasChange(s) THEN Fewer ELSE Voter

\* A removed server stands until the next epoch has committed the change.
StandsInChange(s) == IF s \in VotersOf(s) THEN "yes" ELSE IF HasChange(s) /\ Epoch(s) = 1 THEN "leaving" ELSE "never"

\* A leaving server has no pre-vote quorum. If it is the only possible leader, the others leave their roles only after syncLimit.
SyncLimitSpec == Spec /\ \A s \in Voter : WF_vars(TimeOut(s))

\* All servers look for a leader. Choices only depend on the order of the servers, so higher ids have no older histories here.
ColdInit ==
    /\ links \in Networks
    /\ leader = [s \in Voter |-> None]
    /\ established = {}
    /\ \E newer \in SUBSET (Voter \ {1}) :
           history = [s \in Voter |-> WithWrites(Cardinality({t \in newer : t <= s}))]
    /\ left = Allowed

ColdSpec == ColdInit /\ [][Next]_vars /\ Fairness
=============================================================================
