----------------------------- MODULE HoldingSync ----------------------------
(***************************************************************************)
(* A learner that holds the connections of its clients needs each          *)
(* transaction for their answers and events. It asks the leader to         *)
(* truncate across epochs instead of sending a snapshot.                   *)
(***************************************************************************)
EXTENDS SyncDecision

\* TRUE for the learners that ask for this.
WantsTxns(s) == TRUE

\* Replaces DecisionFor.
WithoutSnapshot(l, s, peer) ==
    IF WantsTxns(s) /\ Decision(l, peer)[1].type = "SNAP" /\ ~IsMarker(peer) /\ UpTo(window[l], peer) # <<>>
    THEN TruncTo(l, LastZxid(UpTo(window[l], peer))) ELSE Decision(l, peer)
=============================================================================
