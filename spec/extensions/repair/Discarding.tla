----------------------------- MODULE Discarding -----------------------------
(***************************************************************************)
(* After an operator's work, a leader can lack committed transactions. A   *)
(* learner saves its tree before such a leader's TRUNC or SNAP. The module *)
(* shows that it does so after the command `continue`, and after a         *)
(* rollback of commits that it knows. It never does in ordinary operation. *)
(*                                                                         *)
(* The module has one learner, and the rest of the ensemble as a whole. A  *)
(* history is a set of zxids.                                              *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Intervention,   \* the operator's only work: "continue" or "rollback"
    MaxWrites, MaxElections

VARIABLES
    \* The `epoch`, the `leader` and the `history` of the ensemble.
    term,
    \* The learner's currentEpoch, and its log.
    current, log,
    \* The `zxid` of the last commit that the learner's process has applied, with that `epoch` and `leader`.
    known,
    \* The same on the learner's disk.
    recorded,
    isConnected,
    \* All zxids that were ever committed, and the number of elections.
    committed, elections,
    \* The operator's work is "ahead", "unseen" by the learner, or "past".
    work,
    \* The last synchronization: `isLoss`, `isAtRisk` and `isSaved`.
    outcome

vars == <<term, current, log, known, recorded, isConnected, committed, elections, work, outcome>>
-----------------------------------------------------------------------------
\* The rule, which the code must equal. A view has `current` and `known`, the `last` zxid of the
\* learner, and the `epoch` and `leader` that it follows. The leader's packet keeps the zxid `kept`.

SkippedEpochs == 1000

\* The learner may have used some of the skipped epochs, so half of the distance is enough.
SeemsSkipped(from, to) == to >= from + SkippedEpochs \div 2

WasLeftOut(v) == v.current > 0 /\ v.last > 0 /\ SeemsSkipped(v.current, v.epoch)

\* Apache's leader can take back its own last commits, and then sends them again.
\* It also labels a snapshot with the marker of its epoch, which is no transaction.
LosesKnownCommit(v, kept) ==
    kept < v.known.zxid /\ v.known.zxid % 10 # 0 /\ (v.known.epoch # v.epoch \/ v.known.leader # v.leader)

MustSave(v, kept) == LosesKnownCommit(v, kept) \/ WasLeftOut(v)
-----------------------------------------------------------------------------
Last(zxids) == CHOOSE z \in zxids \cup {0} : \A y \in zxids : y <= z

NextZxid == 10 * term.epoch + Cardinality(committed) + 1

NoCommit == [zxid |-> 0, epoch |-> 0, leader |-> 0]

Init ==
    /\ term = [epoch |-> 1, leader |-> 1, history |-> {}]
    /\ current = 1 /\ log = {} /\ known = NoCommit /\ recorded = NoCommit /\ isConnected = TRUE
    /\ committed = {} /\ elections = 0 /\ work = "ahead"
    /\ outcome = [isLoss |-> FALSE, isAtRisk |-> FALSE, isSaved |-> FALSE]

\* Assumption: the learner returns from a rollback before the next write, and without a crash.
\* Otherwise only the fingerprint of module Identity, or nothing, shows the loss.
KeepsEvidence == Intervention = "rollback" /\ work # "past"

Write ==
    /\ Cardinality(committed) < MaxWrites
    /\ ~KeepsEvidence \/ work = "ahead"
    /\ term' = [term EXCEPT !.history = @ \cup {NextZxid}]
    /\ committed' = committed \cup {NextZxid}
    /\ log' = IF isConnected THEN log \cup {NextZxid} ELSE log
    /\ UNCHANGED <<current, known, recorded, isConnected, elections, work, outcome>>

LastCommit == IF isConnected THEN [zxid |-> Last(log), epoch |-> term.epoch, leader |-> term.leader] ELSE known

Disconnects == isConnected' = FALSE /\ known' = LastCommit /\ UNCHANGED recorded

\* The learner renews its record once a second, and before a clean stop.
Record == recorded' = LastCommit /\ UNCHANGED <<term, current, log, known, isConnected, committed, elections, work, outcome>>

KnownAtStart == recorded

Leave == Disconnects /\ UNCHANGED <<term, current, log, committed, elections, work, outcome>>

\* The learner can be left with a proposal that is never committed.
Elect ==
    /\ elections < MaxElections
    /\ elections' = elections + 1
    /\ Disconnects
    /\ \E l \in 1..2 : term' = [term EXCEPT !.epoch = @ + 1, !.leader = l]
    /\ log' \in {log} \cup IF isConnected THEN {log \cup {NextZxid}} ELSE {}
    /\ UNCHANGED <<current, committed, work, outcome>>

Restart ==
    /\ ~KeepsEvidence \/ recorded = LastCommit
    /\ isConnected' = FALSE /\ known' = KnownAtStart
    /\ UNCHANGED <<term, current, log, recorded, committed, elections, work, outcome>>

\* The remaining servers have the history up to `last`, and know `epoch`. Without skipped epochs,
\* they can use the present epoch again. Assumption: it then has another leader.
Intervene(last, epoch) ==
    /\ work = "ahead"
    /\ work' = "unseen"
    /\ Disconnects
    /\ \E next \in IF Intervention = "continue" THEN {<<epoch + SkippedEpochs, term.leader>>}
                   ELSE {<<term.epoch + 1, term.leader>>, <<term.epoch, 3>>} :
          term' = [epoch |-> next[1], leader |-> next[2], history |-> {z \in term.history : z <= last}]
    /\ UNCHANGED <<current, log, committed, elections, outcome>>

\* The learner's files are replaced by a backup of the present history, without epoch files.
Replace(last) ==
    /\ current' = 0 /\ log' = {z \in term.history : z <= last}
    /\ known' = NoCommit /\ recorded' = NoCommit /\ isConnected' = FALSE /\ work' = "past"
    /\ UNCHANGED <<term, committed, elections, outcome>>

\* The zxids of a SNAP, a TRUNC, and a snapshot of Apache's leader that lacks commits of its own epoch.
Packets ==
    {Last(term.history), Last(log \cap term.history)} \cup
        IF known.epoch = term.epoch /\ known.leader = term.leader THEN term.history ELSE {}

\* The last zxid of a synchronized learner. Assumption: no rollback follows a marker, because
\* only a comparison of the trees would show its loss.
Labels == {Last(term.history)} \cup IF work # "past" \/ Last(term.history) > 10 * term.epoch THEN {} ELSE {10 * term.epoch}

Synchronize(kept) ==
    LET v == [current |-> current, known |-> known, last |-> Last(log), epoch |-> term.epoch, leader |-> term.leader]
    IN  /\ outcome' = [isLoss   |-> (log \cap committed) \ term.history # {},
                       isAtRisk |-> work = "unseen" /\ log # {},
                       isSaved  |-> MustSave(v, kept)]
        /\ current' = term.epoch /\ log' = term.history /\ isConnected' = TRUE
        /\ work' = IF work = "unseen" THEN "past" ELSE work
        \* An outdated record could name a commit that this step removes, and cause a second alarm.
        /\ \E z \in Labels : recorded' = [zxid |-> z, epoch |-> term.epoch, leader |-> term.leader]
        /\ UNCHANGED <<term, known, committed, elections>>

Next ==
    \/ Write \/ Leave \/ Elect \/ Record \/ Restart
    \/ \E last \in term.history \cup {0} : Replace(last) \/ \E epoch \in 1..term.epoch : Intervene(last, epoch)
    \/ \E kept \in IF isConnected THEN {} ELSE Packets : Synchronize(kept)

Spec == Init /\ [][Next]_vars

\* A learner that loses a committed transaction has saved its tree.
LossIsSaved == outcome.isLoss => outcome.isSaved

\* A learner saves its tree, and alarms the operator, only if it has data from before the operator's work.
SavesOnlyAtRisk == outcome.isSaved => outcome.isAtRisk
=============================================================================
