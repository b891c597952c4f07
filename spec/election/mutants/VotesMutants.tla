---------------------------- MODULE VotesMutants ----------------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of   *)
(* the specification by these definitions.                                 *)
(***************************************************************************)
EXTENDS Votes

\* VoteOrderNotTotal (ZOOKEEPER-1419): the id decides between equal zxids although the epochs
\* differ. Replaces Beats.
VoteOrderNotTotal(new, old) ==
    \/ new.epoch > old.epoch
    \/ new.epoch = old.epoch /\ new.zxid > old.zxid
    \/ new.zxid = old.zxid /\ BreaksTie(new.leader, old.leader)

\* ZxidBeforeEpoch: a higher zxid beats a higher epoch. This order is total, but wrong. Replaces
\* Beats.
ZxidBeforeEpoch(new, old) ==
    \/ new.zxid > old.zxid
    \/ new.zxid = old.zxid /\ new.epoch > old.epoch
    \/ new.zxid = old.zxid /\ new.epoch = old.epoch /\ BreaksTie(new.leader, old.leader)

\* NoTieBreak: the id does not decide between equal histories. Replaces BreaksTie.
NoTieBreak(new, old) == FALSE

\* WeightlessLeads: the check for weight 0 is missing. Replaces MayLead.
WeightlessLeads(id) == id \in Voter

\* AdoptEqualVote (a control, harmless): an equal vote counts as better. Replaces Better.
AdoptEqualVote(new, old) == MayLead(new.leader) /\ (Beats(new, old) \/ new = old)

\* LowestIdWins: no fault, but the order of implementations that prefer the lowest id. Replaces
\* BreaksTie.
LowestIdWins(new, old) == new # 0 /\ (old = 0 \/ new < old)
=============================================================================
