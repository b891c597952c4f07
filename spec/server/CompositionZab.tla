--------------------------- MODULE CompositionZab ---------------------------
(***************************************************************************)
(* Server state machines implement Zab, with leaders that the servers elect.    *)
(* Steps of the election are no steps of Zab, except that a leader takes   *)
(* office.                                                                 *)
(***************************************************************************)
EXTENDS CompositionRounds, SyncRefinement

ComposedInit ==
    /\ RoundsInit
    /\ MemoryInit

ComposedNext ==
    /\ RoundsNext
    /\ Remembers

ComposedSpec == ComposedInit /\ [][ComposedNext]_<<roundsVars, memory>>
=============================================================================
