--------------------------- MODULE MCLateStatuses ---------------------------
EXTENDS LateStatusesMutants, MCPartitions

\* All servers look for a leader. Each one has or lacks the last write.
AnyColdInit ==
    /\ links \in Networks
    /\ leader = [s \in Voter |-> None]
    /\ established = {}
    /\ \E writes \in [Voter -> 0..MaxLag] : history = [s \in Voter |-> WithWrites(writes[s])]
    /\ left = Allowed

EndsMuted == {{1, 3}}

LateColdSpec == AnyColdInit /\ NothingHeard /\ [][LateNext]_lateVars /\ LateFairness
=============================================================================
