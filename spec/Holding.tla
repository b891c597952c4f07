------------------------------- MODULE Holding -------------------------------
(***************************************************************************)
(* Servers keep their connections while the leader changes. Between two    *)
(* roles a server reads nothing and sends nothing. In the next epoch it    *)
(* sends what it has withheld, and repeats the unanswered writes.          *)
(*                                                                         *)
(* The module has one session. Its client writes, watches every change,    *)
(* and can give up a connection without the server noticing it. Zab is     *)
(* replaced by one log for each established epoch. Every server acts as a  *)
(* learner; a leader is a learner without delays.                          *)
(***************************************************************************)
EXTENDS Histories

CONSTANTS
    Server,
    Home,           \* the server of the client's first connection
    Nobody,         \* no server
    Recording,      \* {TRUE} if all leaders record moves; BOOLEAN if some do not, as Apache's
    MaxEpoch,
    MaxConnections,
    MaxWrites,      \* the maximum number of the client's writes
    MaxChanges,     \* the maximum number of other clients' writes in a log
    MaxLeaves,      \* the maximum number of roles that end under the newest leader
    Mutants         \* the active errors; {} for the correct protocol

Mutant(name) == name \in Mutants

VARIABLES
    \* terms[e]: the leader of epoch e, with its log, the number of committed transactions, the
    \* owner of the session, and TRUE if it records moves.
    terms,
    \* joined[s]: the epoch of the last role of s.
    joined,
    \* serving[s]: FALSE between two roles.
    serving,
    \* tree[s]: the transactions that s has applied.
    tree,
    \* requests[s]: the packets on their way from s to its leader.
    requests,
    \* connection[s]: the session's connection on s.
    connection,
    \* The number of the client's newest connection, TRUE if a server has confirmed it, and the
    \* number of the client's last write.
    client,
    \* The number of roles that have ended under the newest leader.
    leaves,
    \* Ghost. The writes that had not taken effect when a later connection was confirmed.
    overtaken

vars == <<terms, joined, serving, tree, requests, connection, client, leaves, overtaken>>

Epoch     == Len(terms)
Committed == First(terms[Epoch].log, terms[Epoch].commits)
Term(log, records) == [log |-> log, commits |-> Len(log), owner |-> Nobody, records |-> records]

\* The kinds are "write" with its number, "change" of another client, and "move" of the session.
Entry(kind, number, epoch) == [kind |-> kind, number |-> number, epoch |-> epoch]
OfKind(txns, kinds) == SelectSeq(txns, LAMBDA txn : txn.kind \in kinds)
Range(txns) == {txns[i] : i \in 1..Len(txns)}

Request(kind, number) == [kind |-> kind, number |-> number]
Forwarded(writes) == [i \in 1..Len(writes) |-> Request("write", writes[i])]

Connection(number, phase) ==
    [number   |-> number,
     phase    |-> phase,  \* CLOSED, ASKING the leader for the session, ACCEPTED by it, or OPEN
     after    |-> 0,      \* the transactions up to this position belong to earlier connections
     pending  |-> <<>>,   \* the forwarded writes without an answer
     unread   |-> <<>>,   \* the writes that have arrived between two roles
     withheld |-> <<>>,   \* the transactions whose events and answers wait for the next role
     sent     |-> <<>>]   \* ghost: the transactions whose events and answers were sent
Closed == Connection(0, "CLOSED")

(***************************************************************************)
(* The effect of the transaction at a position on a connection. The record *)
(* of a later move closes the connection. The code keeps one without       *)
(* pending writes open for reads, and closes it at its next write.         *)
(*                                                                         *)
(*   WriteMadeTwice: a transaction answers no write between two roles.     *)
(*   HeldMissesEvent: a transaction causes no event between two roles.     *)
(*   GateStaysOpen: output is sent between two roles.                      *)
(***************************************************************************)
Applied(c, txn, position, isHeld) ==
    LET answers == /\ txn.kind = "write" /\ c.pending # <<>> /\ Head(c.pending) = txn.number
                   /\ ~(isHeld /\ Mutant("WriteMadeTwice"))
        rest    == IF answers THEN [c EXCEPT !.pending = Tail(@)] ELSE c
    IN  IF c.phase # "OPEN" \/ position <= c.after THEN c
        ELSE IF txn.kind = "move" THEN Closed
        ELSE IF ~isHeld \/ Mutant("GateStaysOpen") THEN [rest EXCEPT !.sent = Append(@, txn)]
        ELSE IF Mutant("HeldMissesEvent") /\ ~answers THEN rest
        ELSE [rest EXCEPT !.withheld = Append(@, txn)]

\* The effect of the transactions of `log` after a position, between two roles.
RECURSIVE Held(_, _, _)
Held(c, log, position) ==
    IF position >= Len(log) THEN c
    ELSE Held(Applied(c, log[position + 1], position + 1, TRUE), log, position + 1)
-----------------------------------------------------------------------------
(***************************************************************************)
(* The client gives up its connection, and asks s for its session. Only s  *)
(* closes its former connection.                                           *)
(***************************************************************************)
Reconnect(s) ==
    LET number == client.number + 1 IN
    /\ number <= MaxConnections
    /\ client' = [client EXCEPT !.number = number, !.confirmed = FALSE]
    /\ connection' = [connection EXCEPT ![s] = Connection(number, "ASKING")]
    /\ requests' = IF serving[s] THEN [requests EXCEPT ![s] = Append(@, Request("revalidate", number))] ELSE requests
    /\ UNCHANGED <<terms, joined, serving, tree, leaves, overtaken>>

IsCurrent(s) == connection[s].phase = "OPEN" /\ connection[s].number = client.number

\* The response needs a lease, so a former leader cannot confirm a connection; see module Leases.
Confirm(s) ==
    /\ IsCurrent(s) /\ ~client.confirmed /\ serving[s] /\ joined[s] = Epoch
    /\ client' = [client EXCEPT !.confirmed = TRUE]
    /\ overtaken' = overtaken \cup (1..client.writes \ {txn.number : txn \in Range(OfKind(Committed, {"write"}))})
    /\ UNCHANGED <<terms, joined, serving, tree, requests, connection, leaves>>

Submit(s) ==
    LET number == client.writes + 1 IN
    /\ IsCurrent(s) /\ client.confirmed /\ number <= MaxWrites
    /\ client' = [client EXCEPT !.writes = number]
    /\ IF serving[s]
       THEN /\ connection' = [connection EXCEPT ![s].pending = Append(@, number)]
            /\ requests' = [requests EXCEPT ![s] = Append(@, Request("write", number))]
       ELSE /\ connection' = [connection EXCEPT ![s].unread = Append(@, number)]
            /\ UNCHANGED requests
    /\ UNCHANGED <<terms, joined, serving, tree, leaves, overtaken>>
-----------------------------------------------------------------------------
IsNext(s, kind) == requests[s] # <<>> /\ Head(requests[s]).kind = kind

\* A leader refuses a write from another server than the owner. If it knows no owner, the first
\* write decides.
OrderWrite(s) ==
    /\ IsNext(s, "write") /\ joined[s] = Epoch
    /\ terms' = IF terms[Epoch].owner \notin {s, Nobody} THEN terms
                ELSE [terms EXCEPT ![Epoch].owner = s,
                                   ![Epoch].log = Append(@, Entry("write", Head(requests[s]).number, Epoch))]
    /\ requests' = [requests EXCEPT ![s] = Tail(@)]
    /\ UNCHANGED <<joined, serving, tree, connection, client, leaves, overtaken>>

OrderChange ==
    LET number == Len(OfKind(terms[Epoch].log, {"change"})) + 1 IN
    /\ number <= MaxChanges
    /\ terms' = [terms EXCEPT ![Epoch].log = Append(@, Entry("change", number, Epoch))]
    /\ UNCHANGED <<joined, serving, tree, requests, connection, client, leaves, overtaken>>

(***************************************************************************)
(* A leader makes s the owner, and records that if the owner changes. Its  *)
(* answer follows the COMMIT of its last proposal. So a former leader      *)
(* answers only if it needs no record.                                     *)
(*                                                                         *)
(*   MovesNotRecorded: a leader only claims that it records moves.         *)
(***************************************************************************)
TakeOver(s) ==
    LET e        == joined[s]
        recorded == terms[e].owner # s /\ terms[e].records /\ ~Mutant("MovesNotRecorded")
        log      == IF recorded THEN Append(terms[e].log, Entry("move", 0, e)) ELSE terms[e].log
    IN  /\ IsNext(s, "revalidate") /\ (e = Epoch \/ terms[e].owner = s)
        /\ terms' = [terms EXCEPT ![e].owner = s, ![e].log = log]
        /\ requests' = [requests EXCEPT ![s] = Tail(@)]
        /\ connection' = IF serving[s] /\ connection[s].number = Head(requests[s]).number
                         THEN [connection EXCEPT ![s].phase = "ACCEPTED", ![s].after = Len(log)]
                         ELSE connection
        /\ UNCHANGED <<joined, serving, tree, client, leaves, overtaken>>

CommitNext ==
    /\ terms[Epoch].commits < Len(terms[Epoch].log)
    /\ terms' = [terms EXCEPT ![Epoch].commits = @ + 1]
    /\ UNCHANGED <<joined, serving, tree, requests, connection, client, leaves, overtaken>>

\* A new leader has all commits and some of the other proposals. It knows no owner.
Establish ==
    /\ Epoch < MaxEpoch
    /\ \E kept \in terms[Epoch].commits..Len(terms[Epoch].log), records \in Recording :
           terms' = Append(terms, Term(First(terms[Epoch].log, kept), records))
    /\ UNCHANGED <<joined, serving, tree, requests, connection, client, leaves, overtaken>>
-----------------------------------------------------------------------------
IsAnswered(s) == connection[s].phase = "ACCEPTED" /\ connection[s].after = Len(tree[s])

\* LaterMoveIgnored: the learner takes all proposals that it has for those of earlier connections.
OpenSession(s) ==
    /\ IsAnswered(s)
    /\ connection' = [connection EXCEPT ![s].phase = "OPEN",
                         ![s].after = IF Mutant("LaterMoveIgnored") THEN Len(terms[joined[s]].log) ELSE @]
    /\ UNCHANGED <<terms, joined, serving, tree, requests, client, leaves, overtaken>>

ApplyNext(s) ==
    LET position == Len(tree[s]) + 1
        term     == terms[joined[s]]
    IN  /\ serving[s] /\ position <= term.commits /\ ~IsAnswered(s)
        /\ tree' = [tree EXCEPT ![s] = Append(@, term.log[position])]
        /\ connection' = [connection EXCEPT ![s] = Applied(@, term.log[position], position, FALSE)]
        /\ UNCHANGED <<terms, joined, serving, requests, client, leaves, overtaken>>

(***************************************************************************)
(* A role ends. The server applies its whole log, committed or not. It     *)
(* holds the connection only if its leader has recorded moves.             *)
(*                                                                         *)
(*   HoldsAfterAnyLeader: it holds the connection after every leader.      *)
(***************************************************************************)
BeginHold(s) ==
    LET term == terms[joined[s]]
        c    == connection[s]
        kept == IF ~term.records /\ ~Mutant("HoldsAfterAnyLeader") THEN Closed
                ELSE IF c.phase = "ACCEPTED" THEN Connection(c.number, "ASKING") ELSE c
    IN  /\ serving[s]
        /\ leaves' = (IF joined[s] = Epoch THEN leaves + 1 ELSE leaves) /\ leaves' <= MaxLeaves
        /\ serving' = [serving EXCEPT ![s] = FALSE]
        /\ \E logged \in Len(tree[s])..Len(term.log) :
               /\ tree' = [tree EXCEPT ![s] = First(term.log, logged)]
               /\ connection' = [connection EXCEPT ![s] = Held(kept, First(term.log, logged), Len(tree[s]))]
        /\ UNCHANGED <<terms, joined, requests, client, overtaken>>

(***************************************************************************)
(* A server synchronizes with the newest leader, and serves again. It      *)
(* closes the connection in four cases. Each has a mutant without it:      *)
(*                                                                         *)
(*   AnswersUncommitted: its log is truncated or replaced.                 *)
(*   SkipsEpoch: there was an epoch in between, perhaps without records.   *)
(*   RepeatsInSameEpoch: the epoch is the same, and a write is unanswered. *)
(*   KeepsUnconfirmed: the connection is open, but has never had a lease.  *)
(*     The leader that has accepted it may have been a former one.         *)
(***************************************************************************)
EndHold(s) ==
    LET synced == Held(connection[s], Committed, Len(tree[s]))
        closes == \/ ~IsPrefix(tree[s], Committed) /\ ~Mutant("AnswersUncommitted")
                  \/ Epoch > joined[s] + 1 /\ ~Mutant("SkipsEpoch")
                  \/ Epoch = joined[s] /\ synced.pending # <<>> /\ ~Mutant("RepeatsInSameEpoch")
                  \/ IsCurrent(s) /\ ~client.confirmed /\ ~Mutant("KeepsUnconfirmed")
        c      == IF closes THEN Closed ELSE synced
        writes == c.pending \o c.unread
    IN  /\ ~serving[s]
        /\ serving' = [serving EXCEPT ![s] = TRUE]
        /\ joined' = [joined EXCEPT ![s] = Epoch]
        /\ tree' = [tree EXCEPT ![s] = Committed]
        /\ connection' = [connection EXCEPT ![s] =
               [c EXCEPT !.pending = writes, !.unread = <<>>, !.withheld = <<>>, !.sent = @ \o c.withheld]]
        /\ requests' = [requests EXCEPT ![s] =
               IF c.phase = "ASKING" THEN <<Request("revalidate", c.number)>> ELSE Forwarded(writes)]
        /\ UNCHANGED <<terms, client, leaves, overtaken>>

\* A hold lasts too long, or the server receives a snapshot.
GiveUp(s) ==
    /\ ~serving[s] /\ connection[s] # Closed
    /\ connection' = [connection EXCEPT ![s] = Closed]
    /\ UNCHANGED <<terms, joined, serving, tree, requests, client, leaves, overtaken>>
-----------------------------------------------------------------------------
Init ==
    /\ terms = <<[Term(<<>>, TRUE) EXCEPT !.owner = Home]>>
    /\ joined = [s \in Server |-> 1]
    /\ serving = [s \in Server |-> TRUE]
    /\ tree = [s \in Server |-> <<>>]
    /\ requests = [s \in Server |-> <<>>]
    /\ connection = [s \in Server |-> IF s = Home THEN Connection(1, "OPEN") ELSE Closed]
    /\ client = [number |-> 1, confirmed |-> TRUE, writes |-> 0]
    /\ leaves = 0
    /\ overtaken = {}

Next ==
    \/ OrderChange \/ CommitNext \/ Establish
    \/ \E s \in Server :
        \/ Reconnect(s) \/ Confirm(s) \/ Submit(s) \/ OrderWrite(s) \/ TakeOver(s)
        \/ OpenSession(s) \/ ApplyNext(s) \/ BeginHold(s) \/ EndHold(s) \/ GiveUp(s)

Spec == Init /\ [][Next]_vars
-----------------------------------------------------------------------------
\* The client's writes that have taken effect.
Effects == OfKind(Committed, {"write"})

WritesHappenOnce == \A i, j \in 1..Len(Effects) : Effects[i].number = Effects[j].number => i = j

WritesKeepOrder == \A i, j \in 1..Len(Effects) : i < j => Effects[i].number <= Effects[j].number

\* No write of a former connection takes effect after the client's new connection is confirmed.
NoLateWrite == \A txn \in Range(Effects) : txn.number \notin overtaken

\* Answers and events show only committed transactions.
OutputIsCommitted == \A s \in Server : Range(connection[s].sent) \subseteq Range(Committed)

\* A serving server has sent the events of all changes since it has opened the connection.
NoEventMissed ==
    \A s \in Server : (serving[s] /\ connection[s].phase = "OPEN") =>
        connection[s].sent = OfKind(SubSeq(tree[s], connection[s].after + 1, Len(tree[s])), {"write", "change"})
=============================================================================
