---------------------------- MODULE MCSyncFaults ----------------------------
(***************************************************************************)
(* One synchronization meets a fault at each of its steps. A run has three *)
(* parts:                                                                  *)
(*   1. The opening has no faults. It ends in a state in which server 1    *)
(*      synchronizes the learner in the way that the model is about.       *)
(*   2. The learner connects. All steps of Synchronization happen in every *)
(*      order, and a fault can strike any server or link at any time.      *)
(*   3. After the last fault, all servers recover, and any of them can     *)
(*      lead. This part has the coarse grains of SyncGrain.                *)
(***************************************************************************)
EXTENDS MCSync, SyncGrain

CONSTANTS
    \* The servers that follow server 1 in the opening. Without any, the learner is needed for the quorum of a new epoch.
    OpeningFollowers,
    \* The number of transactions that are proposed in the opening.
    OpeningTxns

VARIABLE isOpening

Learner == 3

HasFailed == faults.crash + faults.power + faults.cut + faults.leave > 0

\* These replace MayLead and MayConnect.
LeadsInTurn(s) == (s = 1 \/ HasFailed) /\ MaximalInSomeQuorum(s)
ConnectsInTurn(s) == IF isOpening THEN s \in OpeningFollowers ELSE s = Learner \/ HasFailed

\* A model can replace the last state of the opening, and the step that ends it.
IsReady ==
    /\ faults.txns = OpeningTxns
    /\ \A s \in OpeningFollowers : Serving(s)
    /\ todo = Silent /\ pending = Silent /\ commitQueue = Silent
    /\ \A s \in Server : channel[s] = Silent /\ AllFlushed(s)
EndOpening == UNCHANGED vars

\* A leader refuses a learner with a longer history until it has adopted the epoch.
HasAdopted == phase[1] = "SYNCHRONIZATION"

AllEqual(s) == InitialHistory

\* The learner's history becomes a snapshot, as if an earlier leader had sent it before establishing its epoch.
SaveSnapshot ==
    /\ snap' = [snap EXCEPT ![Learner] = log[Learner]]
    /\ log' = [log EXCEPT ![Learner] = <<>>]
    /\ flushed' = [flushed EXCEPT ![Learner] = 0]
    /\ window' = [window EXCEPT ![Learner] = <<>>]
    /\ UNCHANGED <<accepted, current, roleVars, processed, tree, pending, commitQueue, todo, learnerVars, channel, cut, faults, ghostVars>>
-----------------------------------------------------------------------------
FaultsNext ==
    /\ IF isOpening /\ IsReady THEN EndOpening ELSE IF isOpening \/ NothingFails THEN GrainNext ELSE Next
    /\ isOpening' = (isOpening /\ ~IsReady)
    /\ isOpening => ~HasFailed' /\ faults'.txns <= OpeningTxns

FaultsSpec == Init /\ isOpening = TRUE /\ [][FaultsNext]_<<vars, isOpening>>
=============================================================================
