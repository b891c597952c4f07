----------------------------- MODULE LeasesRules ----------------------------
(***************************************************************************)
(* The decisions of one server about one session, as functions of its own  *)
(* state. Module Leases joins them to a protocol. Module FailOverTrace     *)
(* applies them to the traces of real servers.                             *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANT Mutants    \* the active errors; {} for the correct protocol

Mutant(name) == name \in Mutants

\* Times are ages. All ages from the timeout on are alike, so the number of states is finite.
Min(a, b) == IF a < b THEN a ELSE b
Older(age, time, timeout) == Min(age + time, timeout)
-----------------------------------------------------------------------------
(***************************************************************************)
(* The session on the server of its client. The server has one lease for   *)
(* all its sessions, so the age of the lease is a parameter.               *)
(***************************************************************************)
Served(timeout) ==
    [timeout |-> timeout,
     silence |-> 0,         \* the time since the server has heard the client
     report  |-> "NONE",    \* the report of this renewal is DUE, or SENT, or NONE after a lease has confirmed it
     covers  |-> {},        \* the open probes that were sent after this report
     inDoubt |-> FALSE,     \* TRUE while the leader may have proposed the end of the session
     checks  |-> {}]        \* the open session checks that were sent after this doubt arose

ServedLater(s, time) == [s EXCEPT !.silence = Older(@, time, s.timeout)]

\* EarlierCheckCounts: a check that is already on its way ends the new doubt, too.
Doubted(s) == [s EXCEPT !.inDoubt = TRUE, !.checks = IF Mutant("EarlierCheckCounts") THEN @ ELSE {}]

ReportDue(s) == [s EXCEPT !.report = "DUE", !.covers = {}]

(***************************************************************************)
(* After a silence of a whole timeout, the server may have echoed a poll   *)
(* without this session.                                                   *)
(*                                                                         *)
(*   NoCheckAfterSilence: the server answers such a client at once.        *)
(***************************************************************************)
Heard(s) ==
    LET renewed == [ReportDue(s) EXCEPT !.silence = 0]
    IN  IF s.silence >= s.timeout /\ ~Mutant("NoCheckAfterSilence") THEN Doubted(renewed) ELSE renewed

Reported(s) == IF s.report = "DUE" THEN [s EXCEPT !.report = "SENT"] ELSE s

\* A probe, and the echo of a poll, follow the report on the same link.
IsReported(s) == s.report # "DUE"

Probed(s, probe, isCheck) ==
    [s EXCEPT !.covers = IF s.report = "SENT" THEN @ \cup {probe} ELSE @,
              !.checks = IF isCheck /\ s.inDoubt THEN @ \cup {probe} ELSE @]

(***************************************************************************)
(* The answer to a probe arrives. If the former lease is a whole timeout   *)
(* old, the leader may have stopped waiting for this server. Only the      *)
(* answer to a check shows that the session has survived this.             *)
(*                                                                         *)
(*   NoCheckAfterLapse: the new lease is enough.                           *)
(***************************************************************************)
Leased(s, probe, isCheck, formerAge) ==
    LET confirmed == IF probe \in s.covers THEN [s EXCEPT !.report = "NONE", !.covers = {}] ELSE s
    IN  IF probe \in s.checks THEN [confirmed EXCEPT !.inDoubt = FALSE, !.checks = {}]
        ELSE IF ~isCheck /\ formerAge >= s.timeout /\ ~Mutant("NoCheckAfterLapse") THEN Doubted(confirmed)
        ELSE confirmed

(***************************************************************************)
(* A role begins. The packets of the former link may be lost, and a new    *)
(* leader knows no holders. It needs no report of a closed connection,     *)
(* because it begins all timeouts after the last lease of the former       *)
(* epoch.                                                                  *)
(*                                                                         *)
(*   ReportNotRepeated: an unconfirmed report is not sent again.           *)
(*   ClosedNotReported: only open connections are reported again.          *)
(*   NewLeaderNotTold: a new leader gets only the unconfirmed reports.     *)
(***************************************************************************)
Rejoined(s, isSameEpoch, isConnected) ==
    LET isDue == IF ~isSameEpoch /\ ~Mutant("NewLeaderNotTold") THEN isConnected
                 ELSE /\ s.report = "DUE" \/ (s.report = "SENT" /\ ~Mutant("ReportNotRepeated"))
                      /\ isConnected \/ ~Mutant("ClosedNotReported")
    IN  [s EXCEPT !.report = IF isDue THEN "DUE" ELSE "NONE", !.covers = {}, !.checks = {}]

(***************************************************************************)
(* The server may send an answer or an event. Real time has no steps, so   *)
(* this can be arbitrarily close to the end of the lease.                  *)
(*                                                                         *)
(*   PingWithoutRenewal: the server needs no lease.                        *)
(***************************************************************************)
MaySend(s, leaseAge, leaseLength) ==
    /\ leaseAge <= leaseLength \/ Mutant("PingWithoutRenewal")
    /\ ~s.inDoubt
-----------------------------------------------------------------------------
(***************************************************************************)
(* The session on a leader. A holder is a process of a server.             *)
(***************************************************************************)
Tracked(timeout) ==
    [timeout |-> timeout,
     idle    |-> 0,         \* the time since the last renewal
     holders |-> {},        \* the holders that have created, resumed or reported the session in this epoch
     polls   |-> {},        \* the polls that were sent since the session is due
     echoed  |-> {}]        \* the holders that have echoed one of these polls

TrackedLater(t, time) == [t EXCEPT !.idle = Older(@, time, t.timeout)]

IsDue(t) == t.idle >= t.timeout

Renewed(t, holder) == [Tracked(t.timeout) EXCEPT !.holders = t.holders \cup {holder}]

(***************************************************************************)
(* The leader may answer a probe. `isConfirmed` is TRUE if a quorum has    *)
(* followed this leader after the probe arrived.                           *)
(*                                                                         *)
(*   LeadNotConfirmed: the leader asks no quorum, as Apache's leaders.     *)
(*   ExpiryNotAwaited: it answers a check at once, as Apache's leaders.    *)
(***************************************************************************)
MayAnswer(isConfirmed, isCheck, isClosing) ==
    /\ isConfirmed \/ Mutant("LeadNotConfirmed")
    /\ ~(isCheck /\ isClosing) \/ Mutant("ExpiryNotAwaited")

\* EarlyPollCounts: a poll counts although it was sent before the session was due.
Polled(t, poll) == IF IsDue(t) \/ Mutant("EarlyPollCounts") THEN [t EXCEPT !.polls = @ \cup {poll}] ELSE t

Echoed(t, poll, holder) == IF poll \in t.polls THEN [t EXCEPT !.echoed = @ \cup {holder}] ELSE t

(***************************************************************************)
(* The leader may propose the end of the session. `granted` has the time   *)
(* since the arrival of each holder's last probe.                          *)
(*                                                                         *)
(*   HoldersIgnored: the timeout is enough, as on Apache's leaders.        *)
(***************************************************************************)
MayEnd(t, granted) ==
    /\ IsDue(t)
    /\ Mutant("HoldersIgnored") \/ \A holder \in t.holders \ t.echoed : granted[holder] >= t.timeout
=============================================================================
