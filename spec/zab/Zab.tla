-------------------------------- MODULE Zab --------------------------------
(***************************************************************************)
(* Zab at the grain of the protocol, based on the contract of the          *)
(* election: discovery, synchronization, broadcast, and recovery from      *)
(* three kinds of restart. Module Synchronization specifies the same       *)
(* protocol with packets, queues and threads, and implements this module.  *)
(*                                                                         *)
(* Reading order: ZabState, ZabTerm, ZabLearner, this module,              *)
(* ZabProperties.                                                          *)
(***************************************************************************)
EXTENDS ZabLearner

Init ==
    /\ acceptedEpoch = [s \in Server |-> InitialDisk[s].accepted]
    /\ currentEpoch = [s \in Server |-> InitialDisk[s].current]
    /\ history = [s \in Server |-> InitialDisk[s].history]
    /\ durable = [s \in Server |-> Len(InitialDisk[s].history)]
    /\ leader = [s \in Server |-> Nobody]
    /\ phase = [s \in Server |-> "ELECTION"]
    /\ tree = history
    /\ stream = [s \in Server |-> NoStream]
    /\ lead = [s \in Server |-> NoLead]
    /\ mandate = {}
    /\ counters = [txn |-> 0, crash |-> 0, leave |-> 0, cut |-> 0]

(***************************************************************************)
(* The leader chooses the epoch. It adopts the epoch when a quorum has     *)
(* promised it, and has established it when a quorum holds the leader's    *)
(* history in it (Leader.getEpochToPropose, waitForEpochAck,               *)
(* waitForNewLeaderAck).                                                   *)
(***************************************************************************)
ChooseEpoch(l) ==
    /\ Apart("count")
    /\ Leads(l)
    /\ \E e \in Choices(l, lead[l]) :
          /\ PromisesOwn(l, Chosen(l, lead[l], e))
          /\ Says(l, Chosen(l, lead[l], e))
    /\ UNCHANGED <<currentEpoch, history, durable, leader, mandate, counters>>

\* Learners that wait for the adoption can be synchronized in the same step.
Waiting(l) == {f \in Learners(l) : phase[f] = "DISCOVERY" /\ acceptedEpoch[f] = lead[l].epoch}

WritesOwnEpoch(l) == currentEpoch' = [currentEpoch EXCEPT ![l] = lead[l].epoch] /\ UNCHANGED acceptedEpoch

AdoptEpoch(l) ==
    LET alone == ~Apart("count") /\ EnoughAcks({l})
        r     == [lead[l] EXCEPT !.synced = {l},
                                 !.promised = IF Apart("evidence") THEN @ ELSE {},
                                 !.committed = IF alone THEN Len(lead[l].log) ELSE @]
    IN  /\ Leads(l)
        /\ phase[l] = "DISCOVERY"
        /\ lead[l].epoch # 0
        /\ EnoughPromises(lead[l].promised)
        /\ WritesOwnEpoch(l)
        /\ \E begin \in IF Apart("packets") /\ Apart("log") THEN SUBSET Waiting(l) ELSE {{}} :
              Publishes(l, [Now(l) EXCEPT
                  !.lead = r,
                  !.phase = [s \in Server |-> IF s = l /\ alone THEN "BROADCAST"
                                              ELSE IF s \in begin \cup {l} THEN "SYNCHRONIZATION" ELSE @[s]],
                  !.stream = [s \in Server |-> IF s \in begin THEN SyncStream(s) ELSE @[s]]])
        /\ UNCHANGED <<history, durable, leader, mandate, counters>>

Establish(l) ==
    /\ Apart("count")
    /\ Leads(l)
    /\ phase[l] = "SYNCHRONIZATION"
    /\ EnoughAcks(lead[l].synced)
    /\ Publishes(l, [Now(l) EXCEPT !.lead.committed = Len(lead[l].log),
                                   !.lead.synced = IF Apart("evidence") THEN @ ELSE {},
                                   !.phase[l] = "BROADCAST"])
    /\ UNCHANGED <<diskVars, leader, mandate, counters>>

(***************************************************************************)
(* Broadcast. The leader proposes, and writes its own log like a learner.  *)
(* When the counter is exhausted, it proposes nothing more and resigns.    *)
(***************************************************************************)
Exhausted(l) ==
    LET last == LastZxid(lead[l].log)
    IN  EpochOf(last) = lead[l].epoch /\ CounterOf(last) = MaxCounter

NextZxid(l) ==
    LET last == LastZxid(lead[l].log)
    IN  IF EpochOf(last) >= lead[l].epoch THEN last + 1 ELSE Marker(lead[l].epoch) + 1

Propose(l) ==
    LET txn == Txn(NextZxid(l), l)
    IN  /\ Leads(l)
        /\ phase[l] = "BROADCAST"
        /\ ~Exhausted(l)
        /\ counters.txn < Budget.txn
        /\ counters' = [counters EXCEPT !.txn = @ + 1]
        /\ Publishes(l, [Now(l) EXCEPT !.lead.log = Append(@, txn), !.new = <<txn>>])
        /\ UNCHANGED <<diskVars, leader, mandate>>

(***************************************************************************)
(* The log. Transactions that it already contains are not written again.   *)
(***************************************************************************)
ToWrite(s) == Above(Goal(s), LastZxid(history[s]))

MayWrite(s) ==
    /\ ~Looks(s)
    /\ phase[s] \in IF Apart("log") THEN Receiving ELSE {"BROADCAST"}
    /\ phase[s] = "SYNCHRONIZATION" => IsPrefix(history[s], Goal(s))
    /\ ToWrite(s) # <<>>

\* s acknowledges to its leader that its log holds `written` durably. A leader can act on its
\* own acknowledgement immediately.
SaysAck(s, written) ==
    IF phase[s] = "BROADCAST" /\ (Leads(s) \/ Heard(s))
    THEN LET l == leader[s]
             r == Acks(lead[l], s, HasOf(lead[l], written))
         IN  \/ Says(l, r)
             \/ Apart("packets") /\ Leads(s) /\ Commits(l, r)
    ELSE UNCHANGED <<phase, tree, stream, lead>>

\* Writes and flushes in one step.
Log(s) ==
    LET written == Append(history[s], ToWrite(s)[1])
    IN  /\ Apart("log") => Apart("packets")
        /\ MayWrite(s)
        /\ SetsHistory(s, written, Len(written))
        /\ SaysAck(s, written)
        /\ UNCHANGED <<acceptedEpoch, currentEpoch, leader, mandate, counters>>

Write(s) ==
    /\ Apart("log")
    /\ MayWrite(s)
    /\ SetsHistory(s, Append(history[s], ToWrite(s)[1]), durable[s])
    /\ UNCHANGED <<acceptedEpoch, currentEpoch, leader, phase, tree, stream, lead, mandate, counters>>

Flush(s) ==
    /\ durable[s] < Len(history[s])
    /\ ~Looks(s)
    /\ SetsHistory(s, history[s], Len(history[s]))
    /\ SaysAck(s, history[s])
    /\ UNCHANGED <<acceptedEpoch, currentEpoch, leader, mandate, counters>>

(***************************************************************************)
(* The next transaction is committed and applied.                          *)
(***************************************************************************)
Commit(l) ==
    /\ Apart("count")
    /\ Leads(l)
    /\ Commits(l, lead[l])
    /\ UNCHANGED <<diskVars, leader, mandate, counters>>

Deliver(s) ==
    /\ Apart("delivery")
    /\ phase[s] = "BROADCAST"
    /\ Len(tree[s]) < Known(s)
    /\ tree' = [tree EXCEPT ![s] = Append(@, Goal(s)[Len(@) + 1])]
    /\ UNCHANGED <<diskVars, leader, phase, stream, lead, mandate, counters>>

(***************************************************************************)
(* Restarts. A crash clears the memory. After a process crash, the log     *)
(* contains all written transactions. After a power loss it contains the   *)
(* flushed ones, and any number of those that follow. If only a role ends, *)
(* the memory stays, and the rest of the log is applied to it.             *)
(***************************************************************************)
Crash(s, kept) ==
    /\ counters.crash < Budget.crash
    /\ ~Looks(s) \/ s \in mandate \/ durable[s] < Len(history[s]) \/ tree[s] # history[s]
    /\ kept \in durable[s]..Len(history[s])
    /\ counters' = [counters EXCEPT !.crash = @ + 1]
    /\ EndRoles(Ends(s), [history EXCEPT ![s] = First(@, kept)], {s})
    /\ UNCHANGED <<acceptedEpoch, currentEpoch>>

\* A role ends for a reason that other servers cannot see, such as a read timeout or an
\* exception.
Leave(s) ==
    /\ counters.leave < Budget.leave
    /\ ~Looks(s)
    /\ counters' = [counters EXCEPT !.leave = @ + 1]
    /\ EndRoles(Ends(s), history, {})
    /\ UNCHANGED <<acceptedEpoch, currentEpoch>>

(***************************************************************************)
(* Reasons for the end of a role. A server notices them in a separate      *)
(* step: by a time limit (initLimit, syncLimit) or a connection error.     *)
(***************************************************************************)
LostLeader(f) == Learns(f) /\ (~Heard(f) \/ (stream[f].epoch # 0 /\ acceptedEpoch[f] > stream[f].epoch))

\* A server that promised the epoch to another candidate, or was refused, does not count when it
\* reconnects.
WaitsInVain(l) ==
    /\ phase[l] = "DISCOVERY"
    /\ lead[l].epoch # 0
    /\ ~EnoughPromises(lead[l].promised \cup
           {f \in Learners(l) : acceptedEpoch[f] < lead[l].epoch /\ ~MoreRecent(f, l)})

LostOffice(l) ==
    /\ Leads(l)
    /\ \/ ~IsQuorum({l} \cup Learners(l))
       \/ WaitsInVain(l)
       \/ Exhausted(l)

EndRole(s) ==
    /\ LostLeader(s) \/ LostOffice(s)
    /\ EndRoles(Ends(s), history, {})
    /\ UNCHANGED <<acceptedEpoch, currentEpoch, counters>>

Cut(f) ==
    /\ counters.cut < Budget.cut
    /\ Learns(f)
    /\ Heard(f)
    /\ counters' = [counters EXCEPT !.cut = @ + 1]
    /\ stream' = [stream EXCEPT ![f].open = FALSE]
    /\ UNCHANGED <<diskVars, leader, phase, tree, lead, mandate>>
-----------------------------------------------------------------------------
\* The possible lengths of a history that is truncated or installed.
Lengths == 0..(MaxEpoch * MaxCounter)

Next ==
    \/ \E s \in Server : Elect(s)
    \/ \E s \in Server : TakeOffice(s)
    \/ \E f, l \in Server : Follow(f, l)
    \/ \E l \in Server : ChooseEpoch(l)
    \/ \E f \in Server : AcceptEpoch(f)
    \/ \E f \in Server : BeRefused(f)
    \/ \E l \in Server : AdoptEpoch(l)
    \/ \E f \in Server : StartSync(f)
    \/ \E f \in Server : TakeHistory(f)
    \/ \E f \in Server : \E n \in Lengths : Truncate(f, n)
    \/ \E f \in Server : \E n \in Lengths : InstallSnapshot(f, n)
    \/ \E f \in Server : TakeEpoch(f)
    \/ \E f \in Server : Synchronize(f)
    \/ \E l \in Server : Establish(l)
    \/ \E f \in Server : Uptodate(f)
    \/ \E l \in Server : Propose(l)
    \/ \E s \in Server : Log(s)
    \/ \E s \in Server : Write(s)
    \/ \E s \in Server : Flush(s)
    \/ \E l \in Server : Commit(l)
    \/ \E s \in Server : Deliver(s)
    \/ \E s \in Server : EndRole(s)
    \/ \E s \in Server : \E kept \in Lengths : Crash(s, kept)
    \/ \E s \in Server : Leave(s)
    \/ \E f \in Server : Cut(f)

Spec == Init /\ [][Next]_vars

(***************************************************************************)
(* Fairness, for liveness only. It adds one assumption to the contract of  *)
(* the election: a server that can follow a leader again and again         *)
(* eventually does so.                                                     *)
(***************************************************************************)
Progress(s) ==
    \/ TakeOffice(s) \/ ChooseEpoch(s) \/ AdoptEpoch(s) \/ Establish(s) \/ Commit(s)
    \/ AcceptEpoch(s) \/ BeRefused(s) \/ StartSync(s) \/ TakeHistory(s) \/ TakeEpoch(s) \/ Synchronize(s)
    \/ Uptodate(s) \/ Log(s) \/ Write(s) \/ Flush(s) \/ Deliver(s)
    \/ \E n \in Lengths : ~IsPrefix(history[s], stream[s].history) /\ Truncate(s, n)

Fairness ==
    /\ \A s \in Server : WF_vars(Progress(s)) /\ WF_vars(Elect(s)) /\ WF_vars(EndRole(s))
    /\ \A f \in Server : \A l \in Server : SF_vars(Follow(f, l))

FairSpec == Spec /\ Fairness
=============================================================================
