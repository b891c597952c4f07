------------------------------ MODULE Quorums ------------------------------
(***************************************************************************)
(* The sets of servers that are quorums.                                   *)
(*                                                                         *)
(* Apache: QuorumMaj and QuorumHierarchical in server.quorum.flexible. A   *)
(* majority is the special case of one group in which every weight is 1,   *)
(* so one definition covers both.                                          *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Server,     \* all servers; positive numbers where ids are compared, see Votes
    Voter,      \* the servers that vote; the others are observers
    Weight,     \* [Voter -> Nat]: the weight of a voter; a voter with weight 0 does not count and never leads
    Group       \* [Voter -> Nat]: the group of a voter

ASSUME QuorumAssumptions ==
    /\ Voter \subseteq Server
    /\ Weight \in [Voter -> Nat]
    /\ Group \in [Voter -> Nat]

Observer == Server \ Voter

(***************************************************************************)
(* The total weight of a set of voters.                                    *)
(***************************************************************************)
RECURSIVE TotalWeight(_)
TotalWeight(members) ==
    IF members = {} THEN 0
    ELSE LET member == CHOOSE one \in members : TRUE
         IN  Weight[member] + TotalWeight(members \ {member})

MembersOf(group) == {voter \in Voter : Group[voter] = group}

(***************************************************************************)
(* Groups with total weight 0 do not count as groups                       *)
(* (QuorumHierarchical.computeGroupWeight).                                *)
(***************************************************************************)
WeighingGroups == {group \in {Group[voter] : voter \in Voter} : TotalWeight(MembersOf(group)) > 0}

(***************************************************************************)
(* More than half of the weight in more than half of the groups            *)
(* (QuorumHierarchical.containsQuorum; QuorumMaj.containsQuorum).          *)
(***************************************************************************)
CarriesGroup(set, group) ==
    2 * TotalWeight(set \cap MembersOf(group)) > TotalWeight(MembersOf(group))

Quorums ==
    {set \in SUBSET Voter :
        2 * Cardinality({group \in WeighingGroups : CarriesGroup(set, group)})
            > Cardinality(WeighingGroups)}

(***************************************************************************)
(* Observers in the set do not count (SyncedLearnerTracker.addAck drops    *)
(* them).                                                                  *)
(***************************************************************************)
IsQuorum(set) == (set \cap Voter) \in Quorums

(***************************************************************************)
(* The basis of the whole protocol: two quorums share a voter.             *)
(***************************************************************************)
QuorumsIntersect == \A one, other \in Quorums : one \cap other # {}

ASSUME QuorumsIntersect
=============================================================================
