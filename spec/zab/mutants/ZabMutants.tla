----------------------------- MODULE ZabMutants -----------------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of   *)
(* the specification by these definitions.                                 *)
(***************************************************************************)
EXTENDS ZabProperties

(***************************************************************************)
(* Module ZabState.                                                        *)
(***************************************************************************)
\* A majority of the voters is the threshold, and every server counts, whatever its role and weight.
\* CountObservers (ZOOKEEPER-2959) replaces EnoughInfo, EnoughPromises or EnoughAcks by it, and
\* CommitByHeads replaces EnoughToCommit.
CountHeads(set) == 2 * Cardinality(set) > Cardinality(Voter)

(***************************************************************************)
(* Module ZabTerm.                                                         *)
(***************************************************************************)
\* ProposeToAckedOnly: only learners that acknowledged NEWLEADER get proposals. Replaces
\* GetsProposals.
ProposeToAckedOnly(f, p) == f \in Voter /\ p # "SYNCHRONIZATION"

\* EpochFromLog (ZOOKEEPER-335): promised epochs are not stored; the epoch of the last logged zxid
\* is used instead. Replaces SaidEpoch.
EpochFromLog(s) == EpochOf(LastZxid(history[s]))

\* ResumesOwnEpoch: a leader continues its last epoch if the log ends with its own transaction.
\* Replaces Hears.
ResumesOwnEpoch(r, s) ==
    LET own     == {Txn(Marker(acceptedEpoch[s]) + c, s) : c \in 1..MaxCounter}
        resumes == r.heard = {} /\ history[s] # <<>> /\ history[s][Len(history[s])] \in own
    IN  [r EXCEPT !.heard = @ \cup {s}, !.best = Max({@, IF resumes THEN SaidEpoch(s) - 1 ELSE SaidEpoch(s)})]

\* StartWithoutFlush: a server votes for everything that it read, flushed or not. Replaces
\* FlushedAfterRole.
StartWithoutFlush(s, kept) == Min(durable[s], Len(kept[s]))

(***************************************************************************)
(* Module ZabLearner.                                                      *)
(***************************************************************************)
\* NeverRefuses: a learner with a newer history is accepted, and truncates its log. Replaces
\* Refused.
NeverRefuses(f) == FALSE

\* SoftRestartKeepsTree (ZOOKEEPER-2845): a server that does not restart keeps its tree, and
\* requests the transactions after it, although its log has more. Replaces TreeAfterRole,
\* TreeAfter, TakenOver and Taken.
TreeKeptAfterRole(s, kept, anew) == IF s \notin anew /\ phase[s] = "BROADCAST" THEN tree[s] ELSE kept[s]
TreeKeptInDiscovery(s, next) ==
    IF phase[s] = next.phase[s] THEN tree[s]
    ELSE IF next.phase[s] = "BROADCAST"
    THEN IF Leads(s) THEN next.lead.log ELSE First(next.stream[s].history, next.stream[s].sure)
    ELSE IF next.phase[s] = "DISCOVERY" THEN tree[s] ELSE <<>>
TakenOverAfterTree(f) ==
    LET goal == SyncHistory(f)
    IN  IF IsPrefix(tree[f], goal) THEN history[f] \o From(goal, Len(tree[f]) + 1) ELSE goal
TakenByZxid(f) == ReachesInitial(f, Durable(f))

\* AckBeforeLog (ZOOKEEPER-3911): NEWLEADER is acknowledged before the history is written. Replaces
\* Taken.
AckBeforeLog(f) == TRUE

\* EpochBeforeHistory (ZOOKEEPER-4643): the epoch is written first. Replaces TakeEpoch.
EpochBeforeHistory(f) ==
    /\ Learns(f)
    /\ phase[f] = "SYNCHRONIZATION"
    /\ currentEpoch' = Raised(f)
    /\ IF currentEpoch[f] = stream[f].epoch /\ Taken(f)
       THEN SaysNewLeaderAck(f, Now(leader[f]), Durable(f))
       ELSE UNCHANGED <<phase, tree, stream, lead>>
    /\ UNCHANGED <<acceptedEpoch, history, durable, leader, mandate, counters>>

\* EpochAtUptodate (ZOOKEEPER-1282): the epoch is written at UPTODATE. Replaces Raised and
\* Uptodate.
NotRaised(f) == currentEpoch
EpochAtUptodate(f) ==
    /\ Apart("delivery")
    /\ Learns(f)
    /\ phase[f] = "ACKNOWLEDGED"
    /\ stream[f].uptodate
    /\ IF Heard(f)
       THEN LET r == lead[leader[f]]
            IN  Sends(leader[f], [Now(leader[f]) EXCEPT !.lead = Acks(r, f, HasOf(r, Durable(f))),
                                                        !.phase[f] = "BROADCAST"])
       ELSE UNCHANGED <<stream, lead>>
    /\ phase' = [phase EXCEPT ![f] = "BROADCAST"]
    /\ \E n \in stream[f].sure..IF Apart("packets") THEN Known(f) ELSE stream[f].sure :
          tree' = [tree EXCEPT ![f] = First(stream[f].history, n)]
    /\ currentEpoch' = [currentEpoch EXCEPT ![f] = stream[f].epoch]
    /\ UNCHANGED <<acceptedEpoch, history, durable, leader, mandate, counters>>

(***************************************************************************)
(* Module Zab.                                                             *)
(***************************************************************************)
\* LeaderEpochLate (ZOOKEEPER-1291): the leader sends the epoch before it has promised it itself,
\* which it does when it adopts the epoch. Replaces PromisesOwn and WritesOwnEpoch.
PromisesNothing(l, r) == UNCHANGED acceptedEpoch
WritesBothEpochs(l) ==
    /\ acceptedEpoch' = [acceptedEpoch EXCEPT ![l] = Max({@, lead[l].epoch})]
    /\ currentEpoch' = [currentEpoch EXCEPT ![l] = lead[l].epoch]

\* PackedIncrement (ZOOKEEPER-1277): the counter overflows into the epoch. Replaces Propose.
PackedIncrement(l) ==
    LET txn == Txn(IF Exhausted(l) THEN Marker(lead[l].epoch + 1) ELSE NextZxid(l), l)
    IN  /\ Leads(l)
        /\ phase[l] = "BROADCAST"
        /\ counters.txn < Budget.txn
        /\ counters' = [counters EXCEPT !.txn = @ + 1]
        /\ Publishes(l, [Now(l) EXCEPT !.lead.log = Append(@, txn), !.new = <<txn>>])
        /\ UNCHANGED <<diskVars, leader, mandate>>

\* DuplicateProposals (a control, harmless): outstanding transactions are proposed again. Replaces
\* Propose.
DuplicateProposals(l) ==
    LET txn == Txn(NextZxid(l), l)
    IN  /\ Leads(l)
        /\ phase[l] = "BROADCAST"
        /\ ~Exhausted(l)
        /\ counters.txn < Budget.txn
        /\ counters' = [counters EXCEPT !.txn = @ + 1]
        /\ Publishes(l, [Now(l) EXCEPT !.lead.log = Append(@, txn),
                                       !.new = From(Append(lead[l].log, txn), lead[l].committed + 1)])
        /\ UNCHANGED <<diskVars, leader, mandate>>

\* AckBeforeFlush (ZOOKEEPER-4646): NEWLEADER and proposals are acknowledged when they are only
\* written. Replaces Taken and Write.
TakenWhenWritten(f) == ReachesInitial(f, history[f]) /\ IsPrefix(history[f], stream[f].history)
WriteAndAck(s) ==
    LET written == Append(history[s], ToWrite(s)[1])
    IN  /\ Apart("log")
        /\ MayWrite(s)
        /\ SetsHistory(s, written, durable[s])
        /\ SaysAck(s, written)
        /\ UNCHANGED <<acceptedEpoch, currentEpoch, leader, mandate, counters>>

\* ApplyOnCommitInSync (ZOOKEEPER-1264): transactions applied before UPTODATE are never written.
\* Replaces Deliver, ToWrite and TreeAfterRole.
DeliverInSync(s) ==
    /\ Apart("delivery")
    /\ \/ phase[s] = "BROADCAST"
       \/ phase[s] = "ACKNOWLEDGED" /\ stream[s].uptodate
    /\ Len(tree[s]) < Known(s)
    /\ tree' = [tree EXCEPT ![s] =
          IF phase[s] = "BROADCAST" THEN Append(@, Goal(s)[Len(@) + 1]) ELSE First(Goal(s), Known(s))]
    /\ UNCHANGED <<diskVars, leader, phase, stream, lead, mandate, counters>>
NotYetApplied(s) == Above(Goal(s), Max({LastZxid(history[s]), LastZxid(tree[s])}))
LongerTreeKept(s, kept, anew) == IF s \notin anew /\ Len(tree[s]) > Len(kept[s]) THEN tree[s] ELSE kept[s]

(***************************************************************************)
(* Module ZabProperties.                                                   *)
(***************************************************************************)
\* StrictEpochCheck (ZOOKEEPER-1653, 2354): a start refuses a history that is newer than
\* currentEpoch. Replaces Starts.
StrictEpochCheck(accepted, current, h) ==
    /\ current <= accepted
    /\ EpochOf(LastZxid(h)) <= current
=============================================================================
