---------------------------- MODULE StartingAnew ----------------------------
(***************************************************************************)
(* A server whose tree has always been empty removes its files for a voter *)
(* with other data, such as a backup. It then has no id, and can follow    *)
(* any leader. This module shows that it removes no node, and does not     *)
(* help foreign data to a quorum against the data of its own ensemble.     *)
(*                                                                         *)
(* In module Identity, StartAnew reads the files of all servers. Here, a   *)
(* server knows only their last reports, which can be outdated. A run      *)
(* begins after the operator's work, so no report is older than the last   *)
(* change of a volume. In the code, a report expires with its link, and a  *)
(* change of a volume ends the links of its server.                        *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS Voter, Quorums

NoId == 0
Own == 1
Foreign == 2

VARIABLES
    \* files[s]: the `id` of s, its `tree`, and the flag `isBackup`. A tree is "empty", has "nodes",
    \* or is "unknown" because files are damaged or missing.
    files,
    \* reports[s][t]: the files of t, as its last report has described them to s.
    reports,
    \* The trees that servers have removed.
    removed,
    \* True if the operator has given other files to a whole quorum.
    isReplaced

vars == <<files, reports, removed, isReplaced>>
-----------------------------------------------------------------------------
\* The rule, which also judges runs of the code. A view has `self`, its `files` and its `reports`.

HasNothingToLose(own) == own.tree = "empty"

\* An empty server without an id may be a new member, and so has no other data. Neither does it
\* give way to an empty one, because it can follow that one anyway.
IsOther(own, report) ==
    IF report.tree = "nodes" THEN report.isBackup \/ own.id \notin {NoId, report.id}
    ELSE own.id # NoId /\ report.id \notin {NoId, own.id}

Others(v) == {t \in Voter \cap DOMAIN v.reports : IsOther(v.files, v.reports[t])}

\* A voter that has not reported may have nodes that the ensemble has committed without this server.
NobodyHasOwnNodes(v) ==
    \A t \in Voter \ (Others(v) \cup {v.self}) : t \in DOMAIN v.reports /\ v.reports[t].tree = "empty"

IsOutvoted(v) == {t \in Others(v) : ~v.reports[t].isBackup} \in Quorums

\* Without other data, the server would lose its sessions for nothing.
MayStartAnew(v) == HasNothingToLose(v.files) /\ Others(v) # {} /\ (NobodyHasOwnNodes(v) \/ IsOutvoted(v))
-----------------------------------------------------------------------------
NoFiles == [id |-> NoId, tree |-> "empty", isBackup |-> FALSE]

Volumes ==
    [id : {Own}, tree : {"empty", "nodes", "unknown"}, isBackup : {FALSE}]
        \cup [id : {Foreign}, tree : {"empty", "nodes"}, isBackup : {FALSE}]
        \cup [id : {NoId}, tree : {"nodes"}, isBackup : {TRUE}]

Outsiders == {s \in Voter : files[s].id # Own}

Init ==
    /\ files \in [Voter -> Volumes]
    /\ reports = [s \in Voter |-> <<>>]
    /\ removed = {}
    /\ isReplaced = (Outsiders \in Quorums)

\* The conditions only keep the model small.
Report(t, s) ==
    /\ s # t /\ files[s].id = Own /\ files[s].tree # "nodes"
    /\ reports' = [reports EXCEPT ![s] = [u \in DOMAIN @ \cup {t} |-> IF u = t THEN files[t] ELSE @[u]]]
    /\ UNCHANGED <<files, removed, isReplaced>>

Commit(quorum) ==
    /\ quorum \cap Outsiders = {}
    /\ files' = [s \in Voter |-> IF s \in quorum THEN [files[s] EXCEPT !.tree = "nodes"] ELSE files[s]]
    /\ reports' = [s \in Voter |-> IF s \in quorum THEN <<>> ELSE reports[s]]
    /\ UNCHANGED <<removed, isReplaced>>

StartAnew(s) ==
    /\ MayStartAnew([self |-> s, files |-> files[s], reports |-> reports[s]])
    /\ files' = [files EXCEPT ![s] = NoFiles]
    /\ reports' = [reports EXCEPT ![s] = <<>>]
    /\ removed' = removed \cup {files[s].tree}
    /\ UNCHANGED isReplaced

\* A server with an unknown tree is under repair, and so never leads.
Follow(s, l) ==
    /\ files[s] = NoFiles /\ files[l].tree # "unknown"
    /\ files' = [files EXCEPT ![s] = [files[l] EXCEPT !.isBackup = FALSE]]
    /\ UNCHANGED <<reports, removed, isReplaced>>

Next ==
    \/ \E s, t \in Voter : Report(t, s) \/ Follow(s, t)
    \/ \E quorum \in Quorums : Commit(quorum)
    \/ \E s \in Voter : StartAnew(s)

Spec == Init /\ [][Next]_vars

\* No server removes files that have nodes, or may have some.
OnlyEmptyTreesGo == removed \subseteq {"empty"}

\* While the ensemble may have nodes, only the operator can give a quorum to other data.
OutsidersLackQuorum ==
    (\E s \in Voter \ Outsiders : files[s].tree # "empty") => isReplaced \/ Outsiders \notin Quorums
=============================================================================
