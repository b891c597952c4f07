-------------------------- MODULE FormerConstants --------------------------
(***************************************************************************)
(* Configurations for earlier versions select mutants with the       *)
(* constant Mutants. A checker ignores the value of an unknown name, so    *)
(* such a model would pass without its fault. This module refuses it.      *)
(***************************************************************************)
LOCAL INSTANCE TLC

Mutants == {}

ASSUME Assert(Mutants = {}, "The constant Mutants selects no fault any more. Replace an operator instead, as the files spec/*/mutants/*.cfg do.")
=============================================================================
