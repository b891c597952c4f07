------------------------- MODULE EarlyReadsMutants --------------------------
(***************************************************************************)
(* Wrong decisions. A model replaces an operator of module EarlyReads by   *)
(* one of them.                                                            *)
(***************************************************************************)
EXTENDS EarlyReads

\* For Awaited: a server answers each read at once.
ReadOvertakesEarlyCommit(kind, node) == 0

\* For ChangesParent: a read of a node does not wait for a change of its child list.
ParentIsForgotten(txn, kind, node) == FALSE

\* For Affects: each read waits for all noticed transactions.
EveryReadWaits(txn, kind, node) == TRUE

\* For MayAnswer: a read waits until no noticed transaction affects it.
WaitsForLaterWrites(n) == \A i \in n+1..heard : ~Affects(log[i], read.kind, read.node)

\* For MayPostpone: a read is answered later, although a write of its client follows it.
WriteOvertakesDueRead == TRUE

\* For DelaysSession: a server refuses each client that is ahead of its tree.
EarlyClientIsRefused(seen) == FALSE

\* For MayAccept: a server takes a notice for a commit, and accepts such a client at once.
NoticeAdmitsClient(seen, n) == seen <= n \/ seen <= heard
=============================================================================
