----------------------- MODULE ReconfigurationMutants -----------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of   *)
(* the specification by these definitions.                                 *)
(***************************************************************************)
EXTENDS Reconfiguration

\* CommittedOnly: a server leads with the last configuration that it knows to be committed, which
\* is the one before the last in its history. Replaces Electorates.
CommittedOnly(l) == {Voters(First(history[l], Max({1, LastChange(history[l])}) - 1))}

\* LeadsByHearsay: a server leads with the configuration of any server. Replaces Electorates.
LeadsByHearsay(l) == {Voters(history[s]) : s \in Server}

\* BeforeEstablished (Raft's change of one server, as first published): the epoch need not be
\* established. Replaces MayChangeVoters.
BeforeEstablished(l) == IsEstablished(l) \/ Leads(l)

\* AnyChange: any set of voters can follow. Replaces QuorumsOverlap.
AnyChange(l, voters) == TRUE

\* ChangesOverlap: the previous change may be uncommitted. Replaces LastChangeIsCommitted.
ChangesOverlap(l) == TRUE
=============================================================================
