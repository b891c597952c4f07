--------------------------- MODULE RecoveryOutcome --------------------------
(***************************************************************************)
(* The result that RecoveryDisk demands of a start from given files. A     *)
(* test writes the same files in the real formats, and compares the result *)
(* of the code.                                                            *)
(***************************************************************************)
EXTENDS RecoveryDisk

\* A snapshot has the sessions after `label` transactions of the history, and the nodes after `reach`.
SnapshotOf(history, snapshot) ==
    LET After(count) == Replayed(EmptyDatabase, SubSeq(history, 1, count))
    IN  [KeptSnapshot(After(snapshot.label)) EXCEPT !.nodes = After(snapshot.reach).nodes, !.whole = snapshot.whole]

Restored(history, logs, snapshots, epochs) ==
    Restore(DiskWith(
        [i \in DOMAIN logs |-> KeptLog(logs[i].entries, logs[i].link)],
        [i \in DOMAIN snapshots |-> SnapshotOf(history, snapshots[i])],
        epochs.accepted, epochs.current))
=============================================================================
