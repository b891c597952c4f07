------------------------------- MODULE Digests ------------------------------
(***************************************************************************)
(* Each transaction has the digest of its leader's tree. A mismatch does   *)
(* not show which tree is wrong, so the servers report their comparisons,  *)
(* and a tree gives way only to a quorum. The module shows that a wrong    *)
(* tree is found, also that of the leader, and that no outdated report     *)
(* and no copy of the wrong tree lets a right one give way.                *)
(*                                                                         *)
(* A tree is a number: its distance from the right one. There is one log,  *)
(* and a zxid is a position in it.                                         *)
(***************************************************************************)
EXTENDS Integers, FiniteSets, Sequences

CONSTANTS Voter, MaxWrites

None == [since |-> 1, until |-> 0, offset |-> 0, isCopy |-> FALSE]

VARIABLES
    tree, leader,
    \* The digests in the transactions, and the number of them that each server has applied.
    log, applied,
    \* run[s]: the latest comparisons of s, all with the same result. `offset` is the last difference.
    run,
    \* sent[s]: the run in the last heartbeat of s.
    sent,
    \* The servers whose trees may only repeat a leader's defect, and are not confirmed.
    copies,
    \* The length of the log when a tree was damaged, or -1.
    damagedAt

vars == <<tree, leader, log, applied, run, sent, copies, damagedAt>>
-----------------------------------------------------------------------------
\* The rule, which the code must equal.

IsQuorum(servers) == 2 * Cardinality(servers) > Cardinality(Voter)

Overlap(one, other) == one.since <= other.until /\ other.since <= one.until

Disagree(one, other) == (one.offset = 0) # (other.offset = 0) /\ Overlap(one, other)

Counts(report) == ~report.isCopy

Contradicts(own, reports) ==
    \E t \in DOMAIN reports :
        IsQuorum({u \in DOMAIN reports : Counts(reports[u]) /\ reports[u].offset = reports[t].offset /\ Disagree(own, reports[u])})
-----------------------------------------------------------------------------
IsContradicted(s) == run[s] # None /\ Contradicts(run[s], [t \in {u \in Voter \ {s} : sent[u] # None} |-> sent[t]])

Init ==
    /\ tree = [s \in Voter |-> 0] /\ leader \in Voter
    /\ log = <<>> /\ applied = [s \in Voter |-> 0]
    /\ run = [s \in Voter |-> None] /\ sent = run
    /\ copies = {} /\ damagedAt = -1

Damage(s) ==
    /\ damagedAt = -1 /\ damagedAt' = Len(log)
    /\ tree' = [tree EXCEPT ![s] = 1]
    /\ UNCHANGED <<leader, log, applied, run, sent, copies>>

Compares(s, own, digest) ==
    LET zxid   == applied[s] + 1
        offset == own - digest
        since  == IF run[s] # None /\ (run[s].offset = 0) = (offset = 0) THEN run[s].since ELSE zxid
    IN  /\ applied' = [applied EXCEPT ![s] = zxid]
        /\ run' = [run EXCEPT ![s] = [since |-> since, until |-> zxid, offset |-> offset, isCopy |-> FALSE]]

Write ==
    /\ Len(log) < MaxWrites /\ ~IsContradicted(leader)
    /\ log' = Append(log, tree[leader]) /\ Compares(leader, tree[leader], tree[leader])
    /\ UNCHANGED <<tree, leader, sent, copies, damagedAt>>

Apply(s) ==
    /\ applied[s] < Len(log) /\ Compares(s, tree[s], log[applied[s] + 1])
    /\ UNCHANGED <<tree, leader, log, sent, copies, damagedAt>>

Heirs(s) == {s}

\* The leader's defect is in an earlier transaction of its log, which one lagging server gets.
Inherit(s) ==
    /\ copies = {} /\ applied[s] < damagedAt /\ tree[s] = 0 /\ tree[leader] # 0
    /\ tree' = [tree EXCEPT ![s] = tree[leader]] /\ Compares(s, tree[leader], log[applied[s] + 1])
    /\ copies' = Heirs(s)
    /\ UNCHANGED <<leader, log, sent, damagedAt>>

Report(s) ==
    /\ sent' = [sent EXCEPT ![s] = IF run[s] = None THEN None ELSE [run[s] EXCEPT !.isCopy = s \in copies]]
    /\ UNCHANGED <<tree, leader, log, applied, run, copies, damagedAt>>

Confirm(s) ==
    /\ s \in copies /\ run[s] # None
    /\ IsQuorum({t \in Voter \ {s} : sent[t] # None /\ sent[t].offset = run[s].offset /\ Overlap(run[s], sent[t])})
    /\ copies' = copies \ {s}
    /\ UNCHANGED <<tree, leader, log, applied, run, sent, damagedAt>>

\* A contradicted server is not elected.
Elect(s) ==
    /\ applied[s] = Len(log) /\ ~IsContradicted(s) /\ leader' = s
    /\ UNCHANGED <<tree, log, applied, run, sent, copies, damagedAt>>

\* A contradicted server leaves its role, and accepts only a whole tree. One server can also get it because it lags.
Replace(s) ==
    /\ s # leader /\ (IsContradicted(s) \/ copies = {})
    /\ copies' = copies \cup {s}
    /\ tree' = [tree EXCEPT ![s] = tree[leader]]
    /\ applied' = [applied EXCEPT ![s] = Len(log)]
    /\ run' = [run EXCEPT ![s] = None]
    /\ UNCHANGED <<leader, log, sent, damagedAt>>

Next == Write \/ \E s \in Voter : Damage(s) \/ Apply(s) \/ Inherit(s) \/ Report(s) \/ Confirm(s) \/ Elect(s) \/ Replace(s)

Spec == Init /\ [][Next]_vars

\* No right tree gives way to a quorum.
RightTreeStays == \A s \in Voter : tree[s] = 0 => ~IsContradicted(s)

\* After the next write and its heartbeats, a wrong tree neither serves nor leads.
WrongTreeIsFound ==
    (Len(log) > damagedAt /\ copies = {} /\ sent = run /\ \A s \in Voter : applied[s] = Len(log)) =>
        \A s \in Voter : tree[s] # 0 => IsContradicted(s)
=============================================================================
