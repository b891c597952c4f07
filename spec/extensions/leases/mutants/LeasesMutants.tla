---------------------------- MODULE LeasesMutants ---------------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of   *)
(* the specification by these definitions.                                 *)
(***************************************************************************)
EXTENDS Leases

(***************************************************************************)
(* Module LeasesRules.                                                     *)
(***************************************************************************)
\* EarlierCheckCounts: a check that is already on its way ends the new doubt, too. Replaces
\* Doubted.
EarlierCheckCounts(s) == [s EXCEPT !.inDoubt = TRUE]

\* NoCheckAfterSilence: the server answers at once after a silence of a whole timeout. Replaces
\* WasSilent.
NoCheckAfterSilence(s) == FALSE

\* NoCheckAfterLapse: a new lease is enough, however old the former one is. Replaces HasLapsed.
NoCheckAfterLapse(s, formerAge) == FALSE

\* ReportNotRepeated: an unconfirmed report is not sent again. Replaces MustReport.
ReportNotRepeated(s, isSameEpoch, isConnected) == IF isSameEpoch THEN s.report = "DUE" ELSE isConnected

\* ClosedNotReported: only open connections are reported again. Replaces MustReport.
ClosedNotReported(s, isSameEpoch, isConnected) == isConnected /\ (isSameEpoch => s.report \in {"DUE", "SENT"})

\* NewLeaderNotTold: a new leader gets only the unconfirmed reports. Replaces MustReport.
NewLeaderNotTold(s, isSameEpoch, isConnected) == s.report \in {"DUE", "SENT"}

\* PingWithoutRenewal: the server needs no lease. Replaces MaySend.
PingWithoutRenewal(s, age, length) == ~s.inDoubt

\* LeadNotConfirmed: the leader asks no quorum, as Apache's leaders. Replaces MayAnswer.
LeadNotConfirmed(isConfirmed, isCheck, isClosing) == ~(isCheck /\ isClosing)

\* ExpiryNotAwaited: the leader answers a check at once, as Apache's leaders. Replaces MayAnswer.
ExpiryNotAwaited(isConfirmed, isCheck, isClosing) == isConfirmed

\* EarlyPollCounts: a poll counts although it was sent before the session was due. Replaces Polled.
EarlyPollCounts(t, poll) == [t EXCEPT !.polls = @ \cup {poll}]

\* HoldersIgnored: the timeout is enough, as on Apache's leaders. Replaces MayEnd.
HoldersIgnored(t, ages) == IsDue(t)

(***************************************************************************)
(* Module Leases.                                                          *)
(***************************************************************************)
\* ProbeWithoutReport: the server reports only when the leader asks. Replaces BeginProbe.
ProbeWithoutReport(p) ==
    /\ connection # "LOST" /\ probes[p] = NoProbe
    /\ \E isCheck \in BOOLEAN :
           /\ probes' = [probes EXCEPT ![p] = [stage |-> "SENT", age |-> 0, isCheck |-> isCheck]]
           /\ served' = Probed(served, p, isCheck)
    /\ link' = Append(link, Packet("probe", p))
    /\ UNCHANGED <<leader, isCurrent, connection, leaseAge, sent>>

\* LeaseFromAnswer: the lease begins at the answer, not at the probe. Replaces NewLeaseAge.
LeaseFromAnswer(p) == 0

\* RestartUnnoticed: the leader takes the next process for the holder. Replaces RunningProcess.
RestartUnnoticed == Holder

\* EchoWithoutReport: the echo lacks the sessions that were heard. Replaces EchoPoll.
EchoWithoutReport ==
    /\ isCurrent /\ session = "OPEN" /\ \A i \in 1..Len(link) : link[i].kind # "echo"
    /\ tracked' = Polled(tracked, Poll) /\ Poll \in tracked'.polls
    /\ served' = served
    /\ link' = Append(link, Packet("echo", RunningProcess))
    /\ sent' = [sent EXCEPT !.covered = sent.prompt]
    /\ UNCHANGED <<session, granted, isCurrent, connection, leaseAge, probes>>

\* TimeoutBeginsEarly: the timeout has begun during the election. Replaces ChangeLeader.
TimeoutBeginsEarly ==
    /\ "leader" \in Faults /\ session # "ENDED"
    /\ session' = "OPEN"
    /\ tracked' = TrackedLater(Tracked(Timeout), 1)
    /\ granted' = Timeout
    /\ isCurrent' = FALSE
    /\ link' = <<>>
    /\ UNCHANGED <<connection, served, leaseAge, probes, sent>>
=============================================================================
