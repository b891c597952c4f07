--------------------------- MODULE HoldingMutants ---------------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of   *)
(* the specification by these definitions.                                 *)
(***************************************************************************)
EXTENDS Holding

(***************************************************************************)
(* Module HoldingRules.                                                    *)
(***************************************************************************)
\* ExpiryAnswers: an expiry, which has the xid 0, answers a write with this xid. Replaces
\* IsResultOf.
ExpiryAnswers(txn, write) == write.xid = txn.xid

\* GateStaysOpen: output is sent in a hold. Replaces MayOutput.
GateStaysOpen(isHeld) == TRUE

\* HoldsAfterAnyLeader: a server holds after a leader that records no moves. Replaces MayHold.
HoldsAfterAnyLeader(leaderRecords) == TRUE

\* SkipsEpoch: a server continues after a missed epoch, whose leader may have recorded no moves.
\* Replaces MayContinue.
SkipsEpoch(formerEpoch, epoch, allRecord) == TRUE

\* RepeatsInSameEpoch: a hold ends at once, also under the same leader. Replaces NeedsBarrier.
RepeatsInSameEpoch(formerEpoch, epoch, writes) == FALSE

\* WriteNotRepeated: the unanswered writes are not sent to the leader again. Replaces Repeated.
WriteNotRepeated(pending) == <<>>

(***************************************************************************)
(* Module Holding.                                                         *)
(***************************************************************************)
\* LostSyncBlocks: a write gets no answer behind a sync whose answer was lost with the leader.
\* Replaces AnswersPending.
LostSyncBlocks(c, txn, position, isHeld) ==
    Answers(txn, c.pending, position > c.after) /\ ~(isHeld /\ Head(c.pending).kind = "sync")

\* WriteMadeTwice: a transaction answers no write in a hold. Replaces AnswersPending.
WriteMadeTwice(c, txn, position, isHeld) == Answers(txn, c.pending, position > c.after) /\ ~isHeld

\* RefusalAnswers: a refusal is sent as the answer. Replaces Applied.
RefusalAnswers(c, txn, position, isHeld) ==
    LET isAbandoned == Answers(txn, c.abandoned, TRUE)
        answers == ~isAbandoned /\ AnswersPending(c, txn, position, isHeld)
        rest    == IF isAbandoned THEN [c EXCEPT !.abandoned = Tail(@)]
                   ELSE IF answers THEN [c EXCEPT !.pending = AfterAnswer(@)] ELSE c
        told    == [rest EXCEPT !.mistaken = @ \/ (answers /\ Head(WritesOf(c.pending)).number # txn.number)]
    IN  IF txn.kind = "end" THEN Closed(told)
        ELSE IF c.phase # "OPEN" \/ position <= c.after THEN rest
        ELSE IF txn.kind = "move" THEN Closed(c)
        ELSE IF txn.kind = "refusal" THEN told
        ELSE IF MayOutput(isHeld) THEN [told EXCEPT !.sent = Append(@, txn)]
        ELSE [told EXCEPT !.withheld = Append(@, txn)]

\* HeldMissesEvent: a transaction causes no event in a hold. Replaces Applied.
HeldMissesEvent(c, txn, position, isHeld) ==
    LET isAbandoned == Answers(txn, c.abandoned, TRUE)
        answers == ~isAbandoned /\ AnswersPending(c, txn, position, isHeld)
        rest    == IF isAbandoned THEN [c EXCEPT !.abandoned = Tail(@)]
                   ELSE IF answers THEN [c EXCEPT !.pending = AfterAnswer(@)] ELSE c
        told    == [rest EXCEPT !.mistaken = @ \/ (answers /\ Head(WritesOf(c.pending)).number # txn.number)]
    IN  IF txn.kind = "end" THEN Closed(told)
        ELSE IF c.phase # "OPEN" \/ position <= c.after THEN rest
        ELSE IF txn.kind = "move" THEN Closed(c)
        ELSE IF txn.kind = "refusal" THEN (IF answers THEN Closed(rest) ELSE told)
        ELSE IF MayOutput(isHeld) THEN [told EXCEPT !.sent = Append(@, txn)]
        ELSE IF ~answers THEN told
        ELSE [told EXCEPT !.withheld = Append(@, txn)]

\* HeldMissesEnd: the end of the session closes nothing in a hold. Replaces Applied.
HeldMissesEnd(c, txn, position, isHeld) ==
    LET isAbandoned == Answers(txn, c.abandoned, TRUE)
        answers == ~isAbandoned /\ AnswersPending(c, txn, position, isHeld)
        rest    == IF isAbandoned THEN [c EXCEPT !.abandoned = Tail(@)]
                   ELSE IF answers THEN [c EXCEPT !.pending = AfterAnswer(@)] ELSE c
        told    == [rest EXCEPT !.mistaken = @ \/ (answers /\ Head(WritesOf(c.pending)).number # txn.number)]
    IN  IF txn.kind = "end" THEN (IF isHeld THEN c ELSE Closed(told))
        ELSE IF c.phase # "OPEN" \/ position <= c.after THEN rest
        ELSE IF txn.kind = "move" THEN Closed(c)
        ELSE IF txn.kind = "refusal" THEN (IF answers THEN Closed(rest) ELSE told)
        ELSE IF MayOutput(isHeld) THEN [told EXCEPT !.sent = Append(@, txn)]
        ELSE [told EXCEPT !.withheld = Append(@, txn)]

\* ResumesWithoutCheck: the lease of a server is enough to resume a session. Replaces PassesCheck.
ResumesWithoutCheck(s) == TRUE

\* WriteAfterEnd: a leader accepts writes until the end of the session is committed. Replaces
\* EndIsProposed.
WriteAfterEnd == HasEnded(Committed)

\* MovesNotRecorded: a leader only claims that it records moves. Replaces RecordsMove.
MovesNotRecorded(e, s) == FALSE

\* LaterMoveIgnored: the learner takes all proposals that it has for those of earlier connections.
\* Replaces OpenSession.
LaterMoveIgnored(s) ==
    /\ IsAnswered(s)
    /\ connection' = [connection EXCEPT ![s].phase = "OPEN", ![s].after = Len(terms[joined[s]].log)]
    /\ UNCHANGED <<terms, roles, tree, requests, client, overtaken>>

\* NoticeOvertakesMove: a leader sends notices while the answer to a move waits. Replaces MayAnnounce.
NoticeOvertakesMove == TRUE

\* AppliesTail: each server applies its whole log, as Apache's servers. Replaces MayApplyEarly.
AppliesTail == TRUE

\* AnswersUncommitted: a server keeps the connection although it has applied a transaction that is
\* lost. Replaces HasAppliedLostTxn.
AnswersUncommitted(s) == FALSE

\* KeepsUnconfirmed: a server keeps a resumed connection whose session check has no answer. A
\* former leader may have accepted it. Replaces AwaitsCheck.
KeepsUnconfirmed(s) == FALSE

\* KeepsAbandoned: a server still waits for the lost writes of closed connections, whose xids the
\* client uses again. Replaces Released.
KeepsAbandoned(c) ==
    [c EXCEPT !.pending = @ \o c.unread, !.unread = <<>>, !.sent = @ \o c.withheld, !.withheld = <<>>]
=============================================================================
