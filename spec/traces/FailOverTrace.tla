---------------------------- MODULE FailOverTrace ---------------------------
(***************************************************************************)
(* Checks the trace of one server against the rules from which modules     *)
(* Leases and Holding are built. The events are the inputs and outputs of  *)
(* its service. Inputs change the state by the functions of LeasesRules    *)
(* and HoldingRules, once for each session. Outputs must satisfy their     *)
(* conditions. README.md describes the file format.                        *)
(*                                                                         *)
(* A server reads its clock at some time between `from` and `to` of an     *)
(* event. Each age is calculated in the server's favour, so a pause of the *)
(* process causes no rejection.                                            *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANT Trace      \* the events, a sequence of records

L == INSTANCE LeasesRules
H == INSTANCE HoldingRules

VARIABLES
    \* The present or last role, and the hold.
    role,
    \* The beginning of the server's lease, its open probes, and its last answered check.
    lease,
    \* clients[s]: the last connection of session s, while it is open or leaves something to do.
    clients,
    \* The state of a role as leader.
    grants,
    \* The index of the next event.
    position

e == Trace[position]

Put(f, key, value) == [k \in DOMAIN f \cup {key} |-> IF k = key THEN value ELSE f[k]]
Get(f, key, default) == IF key \in DOMAIN f THEN f[key] ELSE default
Only(f, keys) == [k \in keys |-> f[k]]
Without(f, key) == Only(f, DOMAIN f \ {key})

\* In an action, a checker follows each true disjunct as a branch. Under \A, the branches would
\* double with each session, so such a condition is evaluated as a value.
Holds(condition) == condition = TRUE

\* The time of something that has not happened.
Never == -1
Age(now, then) == IF then = Never THEN 2147483647 ELSE now - then

NoRole == [name |-> "none", epoch |-> 0, formerEpoch |-> 0, beganAt |-> 0, records |-> FALSE, isHeld |-> FALSE, isSynced |-> FALSE]
NoLease == [beganAt |-> Never, probes |-> <<>>, lastCheck |-> 0]
NoGrants ==
    [sessions   |-> <<>>,   \* for each renewed session, its state in LeasesRules and the time of the renewal
     closing    |-> {},     \* the sessions whose expiry is proposed, but not committed
     processes  |-> <<>>,   \* for each learner, the number in its probes, and the count of its restarts
     identified |-> {},     \* the learners that have sent a probe on their present link
     grantedAt  |-> <<>>,   \* for each holder, the arrival of its last probe
     probes     |-> <<>>]   \* the unanswered probes of learners

Leads == role.name = "leader"
Open == {s \in DOMAIN clients : clients[s].isOpen}
client == clients[e.session]
SetClient(c) == clients' = Put(clients, e.session, c)

\* Changes all connections, and drops the closed ones that leave nothing to do.
ChangeClients(Changed(_, _)) ==
    LET kept == {s \in DOMAIN clients : clients[s].isOpen \/ clients[s].served.report # "NONE" \/ clients[s].abandoned # <<>>}
    IN  clients' = [s \in kept |-> Changed(s, clients[s])]
-----------------------------------------------------------------------------
(***************************************************************************)
(* The leader's side of Leases. Its own clients have the holder Self,      *)
(* which sends no probes.                                                  *)
(***************************************************************************)
Self == <<"self", 0>>
ProcessOf(learner) == Get(grants.processes, learner, [number |-> 0, restarts |-> 0])
HolderOf(learner) == <<learner, ProcessOf(learner).restarts>>

Unrenewed(timeout, time) == [tracked |-> L!Tracked(timeout), renewedAt |-> time]
TrackedNow(entry) == [entry.tracked EXCEPT !.idle = e.to - entry.renewedAt]

\* Leases assumes one timeout. If a client changes it, the shortest one counts.
RenewFor(holder, timeout) ==
    LET former  == Get(grants.sessions, e.session, Unrenewed(timeout, e.from)).tracked
        tracked == L!Renewed([former EXCEPT !.timeout = L!Min(@, timeout)], holder)
    IN  grants' = IF Leads THEN [grants EXCEPT !.sessions = Put(@, e.session, [tracked |-> tracked, renewedAt |-> e.from])] ELSE grants

ChangeTracked(Changed(_)) ==
    grants' = [grants EXCEPT !.sessions = [s \in DOMAIN grants.sessions |->
                  [grants.sessions[s] EXCEPT !.tracked = Changed(TrackedNow(grants.sessions[s]))]]]

\* Learners of earlier versions send the process 0. They lease each session, and need no polls.
HearProbe ==
    LET known    == ProcessOf(e.learner)
        restarts == IF known.number \in {0, e.process} THEN known.restarts ELSE known.restarts + 1
        asked    == [grants EXCEPT !.probes = Put(@, e.probe, [isCheck |-> e.isCheck, closing |-> grants.closing])]
    IN  grants' = IF e.process = 0 THEN asked
                  ELSE [asked EXCEPT !.processes = Put(@, e.learner, [number |-> e.process, restarts |-> restarts]),
                                     !.identified = @ \cup {e.learner},
                                     !.grantedAt = Put(@, <<e.learner, restarts>>, e.from)]

\* A leader's own probes are its confirmations. One must have begun after the learner's probe arrived.
AnswerProbe ==
    /\ Leads /\ e.probe \in DOMAIN grants.probes
    /\ LET probe == grants.probes[e.probe]
       IN  L!MayAnswer(lease.lastCheck > e.probe, probe.isCheck, probe.closing \cap grants.closing # {})
    /\ grants' = [grants EXCEPT !.probes = Without(@, e.probe)]

HearEcho ==
    IF e.learner \in grants.identified THEN ChangeTracked(LAMBDA t : L!Echoed(t, e.learner, HolderOf(e.learner)))
    ELSE UNCHANGED grants

ProposeEnd ==
    LET tracked == TrackedNow(Get(grants.sessions, e.session, Unrenewed(e.timeout, role.beganAt)))
    IN  /\ Leads
        /\ L!MayEnd(tracked, [holder \in tracked.holders |-> Age(e.to, Get(grants.grantedAt, holder, Never))])
        /\ grants' = [grants EXCEPT !.closing = @ \cup {e.session}]

OfLeader ==
    /\ \/ e.action = "Renew" /\ RenewFor(HolderOf(e.learner), e.timeout)
       \/ e.action = "HearProbe" /\ HearProbe
       \/ e.action = "AnswerProbe" /\ AnswerProbe
       \/ e.action = "SendPoll" /\ ChangeTracked(LAMBDA t : L!Polled(t, e.learner))
       \/ e.action = "HearEcho" /\ HearEcho
       \/ e.action = "LoseLearner" /\ grants' = [grants EXCEPT !.identified = @ \ {e.learner}]
       \/ e.action = "ProposeEnd" /\ ProposeEnd
    /\ UNCHANGED <<role, lease, clients>>
-----------------------------------------------------------------------------
(***************************************************************************)
(* The lease of the server. A leader needs no reports of its own clients.  *)
(***************************************************************************)
AreReported(sessions) == role.name = "learner" => Holds(\A s \in sessions : clients[s].hasEnded \/ L!IsReported(clients[s].served))

\* Any report can be the echo of a poll, so it must be complete.
Report ==
    /\ AreReported(DOMAIN clients \ e.sessions)
    /\ ChangeClients(LAMBDA s, c : IF s \in e.sessions THEN [c EXCEPT !.served = L!Reported(@)] ELSE c)

BeginProbe ==
    /\ AreReported(DOMAIN clients)
    /\ lease' = [lease EXCEPT !.probes = Put(@, e.probe, [isCheck |-> e.isCheck, sentAt |-> e.to])]
    /\ ChangeClients(LAMBDA s, c : [c EXCEPT !.served = L!Probed(L!Reported(@), e.probe, e.isCheck /\ s \notin grants.closing)])

\* The answers to each kind come in order. Leaders of Apache and of earlier versions know only checks.
ExtendLease ==
    LET open    == {p \in DOMAIN lease.probes : lease.probes[p].isCheck = e.isCheck}
        probe   == CHOOSE p \in open : \A q \in open : p <= q
        sentAt  == lease.probes[probe].sentAt
        extends == e.isCheck \/ e.isValid
        Leased(s, c) == [c EXCEPT !.served = L!Leased(@, probe, e.isCheck, IF extends THEN Age(e.from, lease.beganAt) ELSE 0)]
    IN  /\ open # {}
        /\ lease' = [beganAt   |-> IF extends /\ sentAt > lease.beganAt THEN sentAt ELSE lease.beganAt,
                     probes    |-> Without(lease.probes, probe),
                     lastCheck |-> IF e.isCheck THEN probe ELSE lease.lastCheck]
        /\ role' = IF e.isCheck THEN [role EXCEPT !.records = e.isValid] ELSE role
        /\ ChangeClients(Leased)

OfLease ==
    /\ \/ e.action = "Report" /\ Report /\ UNCHANGED <<role, lease>>
       \/ e.action = "BeginProbe" /\ BeginProbe /\ UNCHANGED role
       \/ e.action = "ExtendLease" /\ ExtendLease
    /\ UNCHANGED grants
-----------------------------------------------------------------------------
(***************************************************************************)
(* Connections. A resumed one needs a check that was sent after its        *)
(* connect request, as in Confirm of module Holding. That is not enough if *)
(* the session has expired while its move waited for the commit.           *)
(***************************************************************************)
OpenSession ==
    LET checkAfter == Get(e, "resumedAfter", Never)
        isResuming == lease.lastCheck <= checkAfter
        isTooLate  == checkAfter # Never /\ e.session \in grants.closing
        checks     == {p \in DOMAIN lease.probes : isResuming /\ p > checkAfter /\ lease.probes[p].isCheck}
    IN  /\ e.session \notin Open
        /\ SetClient([isOpen     |-> TRUE,
                      checkAfter |-> checkAfter,
                      served     |-> [L!Heard(L!Served(e.timeout)) EXCEPT !.inDoubt = isResuming \/ isTooLate, !.checks = checks],
                      heardAt    |-> e.to,
                      pending    |-> <<>>,  \* the writes without a transaction
                      unsent     |-> <<>>,  \* those of them that must still go to the leader
                      results    |-> <<>>,  \* the xids of the writes whose answers can be sent
                      abandoned  |-> IF e.session \in DOMAIN clients THEN client.abandoned ELSE <<>>,
                      hasMoved   |-> FALSE,
                      hasEnded   |-> FALSE])
        /\ RenewFor(Self, e.timeout)

\* A learner has forwarded all earlier writes by now. A leader drops them while it hands over.
HearClient ==
    /\ role.name = "learner" => client.unsent = <<>>
    /\ SetClient([client EXCEPT !.served = L!Heard([@ EXCEPT !.silence = e.from - client.heardAt]), !.heardAt = e.to])
    /\ RenewFor(Self, client.served.timeout)

Submit ==
    LET write == [kind |-> e.kind, xid |-> e.xid]
    IN  ~role.isHeld /\ SetClient([client EXCEPT !.pending = Append(@, write), !.unsent = Append(@, write)])

Forward ==
    /\ ~client.hasMoved /\ client.unsent # <<>> /\ Head(client.unsent).xid = e.xid
    /\ SetClient([client EXCEPT !.unsent = Tail(@)])

\* The last packets of a connection can be a refusal, which needs neither a lease nor a transaction.
SendPacket ==
    /\ H!MayOutput(role.isHeld)
    /\ ~e.isLast => ~client.hasEnded /\ L!MaySend(client.served, Age(e.from, lease.beganAt), client.served.timeout \div 3)
    /\ IF e.isLast \/ "result" \notin DOMAIN e THEN UNCHANGED clients
       ELSE client.results # <<>> /\ Head(client.results) = e.result /\ SetClient([client EXCEPT !.results = Tail(@)])

CloseConnection ==
    IF client.hasEnded THEN clients' = Without(clients, e.session)
    ELSE SetClient([client EXCEPT !.isOpen = FALSE, !.pending = <<>>, !.unsent = <<>>,
                                  !.abandoned = @ \o SubSeq(client.pending, 1, Len(client.pending) - Len(client.unsent))])

Applied(c) ==
    IF e.kind = "end" THEN [c EXCEPT !.hasEnded = TRUE, !.pending = <<>>, !.abandoned = <<>>]
    ELSE IF H!Answers(e, c.abandoned, TRUE) THEN [c EXCEPT !.abandoned = Tail(@)]
    ELSE IF H!Answers(e, c.pending, e.isLater)
         THEN [c EXCEPT !.pending = H!AfterAnswer(@), !.results = IF e.kind = "refusal" THEN @ ELSE Append(@, e.xid)]
    ELSE [c EXCEPT !.hasMoved = @ \/ (e.kind = "move" /\ e.isLater)]

Apply ==
    /\ IF e.session \in DOMAIN clients THEN SetClient(Applied(client)) ELSE UNCHANGED clients
    /\ grants' = IF e.kind = "end" THEN [grants EXCEPT !.closing = @ \ {e.session}, !.sessions = Without(@, e.session)] ELSE grants

OfOpen(action) == e.action = action /\ e.session \in DOMAIN clients /\ client.isOpen

OfConnection ==
    /\ \/ e.action = "OpenSession" /\ OpenSession
       \/ e.action = "Apply" /\ Apply
       \/ OfOpen("HearClient") /\ HearClient
       \/ /\ \/ OfOpen("PauseClient") /\ SetClient([client EXCEPT !.heardAt = e.to])
             \/ OfOpen("Submit") /\ Submit
             \/ OfOpen("Forward") /\ Forward
             \/ OfOpen("SendPacket") /\ SendPacket
             \/ OfOpen("CloseConnection") /\ CloseConnection
             \/ OfOpen("Forget") /\ clients' = Without(clients, e.session)
          /\ UNCHANGED grants
    /\ UNCHANGED <<role, lease>>
-----------------------------------------------------------------------------
(***************************************************************************)
(* Roles and holds.                                                        *)
(***************************************************************************)
Serve ==
    LET kept == Open \ e.closes IN
    /\ Holds(\A s \in kept : H!MayContinue(role.epoch, e.epoch, e.allRecord) /\ lease.lastCheck > clients[s].checkAfter)
    /\ role' = [role EXCEPT !.name = e.role, !.epoch = e.epoch, !.formerEpoch = role.epoch, !.beganAt = e.from,
                            !.records = (e.role = "leader" \/ e.allRecord), !.isSynced = FALSE]
    /\ ChangeClients(LAMBDA s, c : [c EXCEPT !.served = L!Rejoined(@, e.epoch = role.epoch, s \in kept)])
    /\ grants' = [NoGrants EXCEPT !.sessions = [s \in kept |-> Unrenewed(clients[s].served.timeout, e.from)]]

\* BeginHold of module Holding, or the end of all connections.
EndRole ==
    /\ Open # {} => e.holds /\ H!MayHold(role.records)
    /\ role' = [role EXCEPT !.name = "none", !.isHeld = e.holds]
    /\ lease' = [lease EXCEPT !.probes = <<>>]
    /\ ChangeClients(LAMBDA s, c : [c EXCEPT !.unsent = <<>>, !.abandoned = IF e.holds THEN @ ELSE <<>>])
    /\ grants' = NoGrants

\* Without open connections, this is GiveUp of module Holding.
EndHold ==
    /\ Open # {} =>
           /\ role.name # "none"
           /\ \A s \in DOMAIN clients :
                  H!NeedsBarrier(role.formerEpoch, role.epoch, clients[s].abandoned \o clients[s].pending) => role.isSynced
    /\ role' = [role EXCEPT !.isHeld = FALSE]
    /\ ChangeClients(LAMBDA s, c : [c EXCEPT !.unsent = H!Repeated(c.pending), !.abandoned = <<>>])

OfRole ==
    \/ e.action = "Start" /\ role' = NoRole /\ lease' = NoLease /\ clients' = <<>> /\ grants' = NoGrants
    \/ e.action = "Serve" /\ Serve /\ UNCHANGED lease
    \/ e.action = "EndRole" /\ EndRole
    \/ e.action = "Synced" /\ role' = [role EXCEPT !.isSynced = TRUE] /\ UNCHANGED <<lease, clients, grants>>
    \/ e.action = "EndHold" /\ EndHold /\ UNCHANGED <<lease, grants>>
-----------------------------------------------------------------------------
TraceInit == role = NoRole /\ lease = NoLease /\ clients = <<>> /\ grants = NoGrants /\ position = 1

TraceNext ==
    /\ position <= Len(Trace)
    /\ OfRole \/ OfLease \/ OfConnection \/ OfLeader
    /\ position' = position + 1

TraceSpec == TraceInit /\ [][TraceNext]_<<role, lease, clients, grants, position>>
=============================================================================
