------------------------------- MODULE Leases -------------------------------
(***************************************************************************)
(* A client believes in its session for some time after each packet. So a  *)
(* server sends only while it has a lease: a leader has recently renewed   *)
(* the session, and has then confirmed that it still leads.                *)
(*                                                                         *)
(* The module has one session, and one connection to a learner. Time       *)
(* passes in steps. Packets between servers take any time, or are lost.    *)
(* The promise rests on these assumptions:                                 *)
(*                                                                         *)
(*   - All clocks run at the same rate. They need not show the same time.  *)
(*   - The client reads a packet at most Delay after the server has        *)
(*     checked the lease, or never.                                        *)
(*   - Lease + Delay + Belief <= Timeout. A difference between the rates   *)
(*     of clocks counts as a delay.                                        *)
(*   - The client and all leaders use the same Timeout.                    *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS
    Timeout,        \* the timeout of the session
    Belief,         \* the time after its last packet at which a client gives up: 2/3 of Timeout
    Lease,          \* the length of a lease
    Delay,          \* the longest time that a packet needs to the client
    MaxEpoch,
    Mutants         \* the active errors; {} for the correct protocol

Mutant(name) == name \in Mutants

VARIABLES
    \* leaders[e]: the session on the leader of epoch e. It is OPEN, CLOSING after the leader has
    \* proposed its end, or ENDED after the commit. `idle` is the time since its last renewal.
    leaders,
    \* The epoch that the server follows.
    joined,
    \* FALSE after the server has learned of the end of the session.
    connected,
    \* The server's open confirmation: its stage, and the time since the renewal that it is for.
    probe,
    \* The time since the last renewal that a leader has confirmed.
    leaseAge,
    \* The ages of the packets on their way to the client.
    packets,
    \* The time since the client has read its last packet.
    silence

vars == <<leaders, joined, connected, probe, leaseAge, packets, silence>>

Epoch == Len(leaders)

\* All times from Timeout on are alike, so the number of states is finite although time never ends.
Older(age) == IF age < Timeout THEN age + 1 ELSE Timeout

NoProbe == [stage |-> "NONE", age |-> Timeout]
Advance(from, to) == probe.stage = from /\ probe' = [probe EXCEPT !.stage = to]
-----------------------------------------------------------------------------
\* The server renews the session, reports that to its leader, and asks for a confirmation.
BeginProbe ==
    /\ connected /\ probe = NoProbe
    /\ probe' = [stage |-> "ASKED", age |-> 0]
    /\ UNCHANGED <<leaders, joined, connected, leaseAge, packets, silence>>

\* EventWithoutRenewal: the confirmation for a watch event renews no session.
Renew ==
    /\ Advance("ASKED", "RENEWED")
    /\ \/ leaders' = IF leaders[joined].session = "OPEN" THEN [leaders EXCEPT ![joined].idle = 0] ELSE leaders
       \/ Mutant("EventWithoutRenewal") /\ UNCHANGED leaders
    /\ UNCHANGED <<joined, connected, leaseAge, packets, silence>>

(***************************************************************************)
(* The leader sends a numbered PING that a quorum echoes. This is only     *)
(* possible while no later epoch is established. If the members change     *)
(* meanwhile, the echoes count for the quorums of the new configuration,   *)
(* as acknowledgements do: these meet all quorums of the one before.       *)
(*                                                                         *)
(*   LeadNotConfirmed: the leader asks no quorum, as Apache's leaders.     *)
(***************************************************************************)
ConfirmLead ==
    /\ Advance("RENEWED", "CONFIRMED")
    /\ joined = Epoch \/ Mutant("LeadNotConfirmed")
    /\ UNCHANGED <<leaders, joined, connected, leaseAge, packets, silence>>

(***************************************************************************)
(* The leader answers after it has committed its expiries. The answer      *)
(* follows their COMMITs, so the server has closed the connection by then. *)
(*                                                                         *)
(*   ExpiryNotAwaited: the leader answers at once, as Apache's leaders.    *)
(***************************************************************************)
AnswerProbe ==
    /\ Advance("CONFIRMED", "ANSWERED")
    /\ leaders[joined].session = "OPEN" \/ (leaders[joined].session = "CLOSING" /\ Mutant("ExpiryNotAwaited"))
    /\ UNCHANGED <<leaders, joined, connected, leaseAge, packets, silence>>

\* LeaseFromAnswer: the lease begins at the end of the confirmation, not at the renewal.
ExtendLease ==
    /\ probe.stage = "ANSWERED"
    /\ probe' = NoProbe
    /\ leaseAge' = IF Mutant("LeaseFromAnswer") THEN 0 ELSE probe.age
    /\ UNCHANGED <<leaders, joined, connected, packets, silence>>

(***************************************************************************)
(* The server sends an answer or an event. Real time has no steps, so this *)
(* can be arbitrarily close to the end of the lease.                       *)
(*                                                                         *)
(*   PingWithoutRenewal: the server needs no lease.                        *)
(***************************************************************************)
SendPacket ==
    /\ connected /\ (leaseAge <= Lease \/ Mutant("PingWithoutRenewal"))
    /\ packets' = packets \cup {0}
    /\ UNCHANGED <<leaders, joined, connected, probe, leaseAge, silence>>

ReadPacket ==
    /\ \E age \in packets : packets' = packets \ {age}
    /\ silence' = 0
    /\ UNCHANGED <<leaders, joined, connected, probe, leaseAge>>
-----------------------------------------------------------------------------
\* A former leader can propose the end too, but cannot commit it.
ProposeEnd(e) ==
    /\ leaders[e].session = "OPEN" /\ leaders[e].idle >= Timeout
    /\ leaders' = [leaders EXCEPT ![e].session = "CLOSING"]
    /\ UNCHANGED <<joined, connected, probe, leaseAge, packets, silence>>

CommitEnd ==
    /\ leaders[Epoch].session = "CLOSING"
    /\ leaders' = [leaders EXCEPT ![Epoch].session = "ENDED"]
    /\ UNCHANGED <<joined, connected, probe, leaseAge, packets, silence>>

\* The server closes the connection. The client need not notice that.
ApplyEnd ==
    /\ connected /\ leaders[joined].session = "ENDED"
    /\ connected' = FALSE
    /\ UNCHANGED <<leaders, joined, probe, leaseAge, packets, silence>>

(***************************************************************************)
(* A new leader is established, and begins the timeout again. A proposed   *)
(* end is now committed or lost.                                           *)
(*                                                                         *)
(*   TimeoutBeginsEarly: the timeout has begun during the election.        *)
(***************************************************************************)
ChangeLeader ==
    LET before   == leaders[Epoch].session
        sessions == IF before = "CLOSING" THEN {"OPEN", "ENDED"} ELSE {before}
    IN  /\ Epoch < MaxEpoch
        /\ \E session \in sessions, idle \in IF Mutant("TimeoutBeginsEarly") THEN {0, 1} ELSE {0} :
               leaders' = Append(leaders, [session |-> session, idle |-> idle])
        /\ UNCHANGED <<joined, connected, probe, leaseAge, packets, silence>>

\* The server synchronizes with the newest leader. It keeps the connection and the lease.
Rejoin ==
    /\ joined' = Epoch
    /\ probe' = NoProbe
    /\ connected' = (connected /\ leaders[Epoch].session # "ENDED")
    /\ UNCHANGED <<leaders, leaseAge, packets, silence>>

PassTime ==
    /\ leaders' = [e \in 1..Epoch |-> [leaders[e] EXCEPT !.idle = Older(@)]]
    /\ probe' = [probe EXCEPT !.age = Older(@)]
    /\ leaseAge' = Older(leaseAge)
    /\ packets' = {age + 1 : age \in packets \ {Delay}}
    /\ silence' = Older(silence)
    /\ UNCHANGED <<joined, connected>>
-----------------------------------------------------------------------------
\* The commit of a new session confirms its first lease.
Init ==
    /\ leaders = <<[session |-> "OPEN", idle |-> 0]>>
    /\ joined = 1
    /\ connected = TRUE
    /\ probe = NoProbe
    /\ leaseAge = 0
    /\ packets = {}
    /\ silence = Timeout

Next ==
    \/ BeginProbe \/ Renew \/ ConfirmLead \/ AnswerProbe \/ ExtendLease \/ SendPacket \/ ReadPacket
    \/ \E e \in 1..Epoch : ProposeEnd(e)
    \/ CommitEnd \/ ApplyEnd \/ ChangeLeader \/ Rejoin \/ PassTime

Spec == Init /\ [][Next]_vars
-----------------------------------------------------------------------------
Believes == silence < Belief

\* While the client believes in its session, no leader has committed its end.
BeliefIsTrue == Believes => \A e \in 1..Epoch : leaders[e].session # "ENDED"
=============================================================================
