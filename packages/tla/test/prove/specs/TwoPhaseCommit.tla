--------------------------- MODULE TwoPhaseCommit ---------------------------
\* A coordinator commits a transaction if all participants have voted for it. A participant that has not voted can abort alone.
CONSTANT Participant

VARIABLES voted, refused, decision, committed, aborted

vars == <<voted, refused, decision, committed, aborted>>

CONSTANTS Decision, Open, Commit, Abort
ASSUME Open \in Decision /\ Commit \in Decision /\ Abort \in Decision
ASSUME Open # Commit /\ Commit # Abort /\ Abort # Open

Init ==
    /\ decision = Open
    /\ voted = {} /\ refused = {} /\ committed = {} /\ aborted = {}

Vote(p) ==
    /\ p \notin refused
    /\ voted' = voted \cup {p}
    /\ UNCHANGED <<refused, decision, committed, aborted>>

Refuse(p) ==
    /\ p \notin voted
    /\ refused' = refused \cup {p}
    /\ aborted' = aborted \cup {p}
    /\ UNCHANGED <<voted, decision, committed>>

Decide ==
    /\ decision = Open
    /\ decision' = IF \A p \in Participant : p \in voted THEN Commit ELSE Abort
    /\ UNCHANGED <<voted, refused, committed, aborted>>

Learn(p) ==
    /\ \/ decision = Commit /\ committed' = committed \cup {p} /\ UNCHANGED aborted
       \/ decision = Abort /\ aborted' = aborted \cup {p} /\ UNCHANGED committed
    /\ UNCHANGED <<voted, refused, decision>>

Next == Decide \/ \E p \in Participant : Vote(p) \/ Refuse(p) \/ Learn(p)
Spec == Init /\ [][Next]_vars

TypeOK ==
    /\ decision \in Decision
    /\ voted \subseteq Participant /\ refused \subseteq Participant
    /\ committed \subseteq Participant /\ aborted \subseteq Participant

OneVote == voted \cap refused = {}
CommitNeedsAll == decision = Commit => \A p \in Participant : p \in voted
CommittedByDecision == committed # {} => decision = Commit
AbortedByDecision == \A p \in aborted : p \in refused \/ decision = Abort

Inv == TypeOK /\ OneVote /\ CommitNeedsAll /\ CommittedByDecision /\ AbortedByDecision

\* If a participant has committed, no participant has aborted.
Atomic == committed = {} \/ aborted = {}

THEOREM Spec => []Inv
THEOREM Inv => Atomic
=============================================================================
