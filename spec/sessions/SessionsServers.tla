-------------------------- MODULE SessionsServers --------------------------
(***************************************************************************)
(* The servers: the leader appends requests to the log, and every server   *)
(* applies the log and answers its clients in the order of their requests. *)
(***************************************************************************)
EXTENDS SessionsState

\* TRUE if every client has received all packets sent to it.
Quiet == Apart("lines") \/ \A c \in Client : line[c] = <<>>

(***************************************************************************)
(* Responses. A write waits for its transaction, a sync for the leader,    *)
(* and any other request only for the requests before it.                  *)
(***************************************************************************)
IsReady(request, db) ==
    \/ request.op = "read"
    \/ request.op = "synced" /\ db.zxid >= request.upto

\* The number of oldest requests that this state can answer.
CountReady(requests, db) ==
    CHOOSE n \in 0..Len(requests) :
        /\ \A i \in 1..n : IsReady(requests[i], db)
        /\ n < Len(requests) => ~IsReady(requests[n + 1], db)

Answer(request, db)   == Packet(request.op, request.turn, db.zxid, request.since, 0)
Answers(requests, db) == [i \in 1..CountReady(requests, db) |-> Answer(requests[i], db)]
Rest(requests, db)    == SubSeq(requests, CountReady(requests, db) + 1, Len(requests))

(***************************************************************************)
(* The leader checks a request against the state after all proposed        *)
(* transactions.                                                           *)
(***************************************************************************)
IsClosing(c)   == c \notin Outstanding.sessions
HasMoved(c, s) == Apart("moves") /\ through[c] # s

IsRefused(request, s) == request.op # "begin" /\ (IsClosing(request.client) \/ HasMoved(request.client, s))

Closing(c, turn) == Txn("close", c, turn, NodesOf(Outstanding, c), 0)

CheckedTree == Outstanding

HasOtherVersion(db, request) == \E p \in request.paths : db.version[p] # request.version

Prepared(request, s) ==
    LET db      == CheckedTree
        paths   == IF request.op = "sequential" THEN {db.cversion} ELSE request.paths
        isThere == \E p \in paths : Exists(db, p)
        fails   == \/ IsRefused(request, s)
                   \/ request.op \in {"create", "sequential"} /\ isThere
                   \/ request.op \in {"delete", "set"} /\ ~isThere
                   \/ request.op = "set" /\ HasOtherVersion(db, request)
        version == CASE request.op \in {"create", "sequential"} -> db.cversion + 1
                     [] request.op = "set" -> request.version + 1
                     [] OTHER -> 0
    IN  IF fails THEN Txn("error", request.client, request.turn, {}, 0)
        ELSE IF request.op = "close" THEN Closing(request.client, request.turn)
        ELSE Txn(request.op, request.client, request.turn, paths, version)

(***************************************************************************)
(* TRUE if the transaction is that of the client's oldest request.         *)
(***************************************************************************)
Answered(c, txn) ==
    /\ queue[c] # <<>> /\ txn.client = c
    /\ Head(queue[c]).op \in Writes \cup {"begin"}
    /\ txn.turn = Head(queue[c]).turn

Result(c, txn, zxid) == Packet(txn.type, Head(queue[c]).turn, zxid, 0, txn.turn)

(***************************************************************************)
(* The leader handles the oldest request forwarded by s.                   *)
(***************************************************************************)
Order(s) ==
    /\ Quiet /\ ~IsDeposed(s) /\ forwarded[s] # <<>> /\ Head(forwarded[s]).op # "sync"
    /\ log' = Append(log, Prepared(Head(forwarded[s]), s))
    /\ forwarded' = [forwarded EXCEPT ![s] = Tail(@)]
    /\ UNCHANGED <<tree, leader, deposed, through, at, queue, line, watchers, phase, seen, watch, asked>>

\* The leader answers a sync of s. The answer arrives after all current proposals.
AnswerSync(s) ==
    /\ Quiet /\ forwarded[s] # <<>> /\ Head(forwarded[s]).op = "sync"
    /\ forwarded' = [forwarded EXCEPT ![s] = Tail(@)]
    /\ LET c        == Head(forwarded[s]).client
           requests == [queue[c] EXCEPT ![1].op = "synced", ![1].upto = Len(log)]
       IN  IF at[c] = s
           THEN /\ queue' = [queue EXCEPT ![c] = Rest(requests, tree[s])]
                /\ line' = [line EXCEPT ![c] = @ \o Answers(requests, tree[s])]
           ELSE UNCHANGED <<queue, line>>
    /\ UNCHANGED <<log, tree, leader, deposed, through, at, watchers, phase, seen, watch, asked>>

(***************************************************************************)
(* The leader ends a session that was inactive for too long.               *)
(***************************************************************************)
Expired == {i \in 1..Len(log) : log[i].type = "close" /\ log[i].turn = 0}

Expire(c) ==
    /\ Quiet /\ Cardinality(Expired) < MaxExpired /\ c \in Outstanding.sessions
    /\ log' = Append(log, Closing(c, 0))
    /\ UNCHANGED <<tree, leader, deposed, through, forwarded, at, queue, line, watchers, phase, seen, watch, asked>>

(***************************************************************************)
(* A server applies the next transaction, the leader before all others. A  *)
(* deposed leader can still apply transactions that its successor also     *)
(* has. The server then sends, in this order: watch events, the response   *)
(* to the client that requested the transaction, and the responses that    *)
(* waited behind it. If the transaction ends a session, the server closes  *)
(* its connection.                                                         *)
(***************************************************************************)
MayApply(s) ==
    tree[s].zxid < IF IsDeposed(s) THEN deposed[s].last
                   ELSE IF s = leader THEN Len(log)
                   ELSE tree[leader].zxid

FiresWatch(s, db) == db.pzxid # tree[s].pzxid

EndOfLine(c, ended) == IF c \in ended THEN <<End>> ELSE <<>>

EventsFirst(events, answers) == events \o answers

SpentWatches(fired, ended) == fired \cup ended

Apply(s) ==
    /\ Quiet /\ MayApply(s)
    /\ LET txn    == log[tree[s].zxid + 1]
           db     == After(tree[s], txn)
           here   == {c \in Client : at[c] = s}
           fired  == IF FiresWatch(s, db) THEN here \cap watchers ELSE {}
           ended  == IF txn.type = "close" THEN here \cap {txn.client} ELSE {}
           event  == [c \in here |-> IF c \in fired THEN <<Event>> ELSE <<>>]
           reply  == [c \in here |-> IF Answered(c, txn) THEN <<Result(c, txn, db.zxid)>> ELSE <<>>]
           behind == [c \in here |-> IF c \in ended THEN <<>>
                                     ELSE IF Answered(c, txn) THEN Tail(queue[c]) ELSE queue[c]]
           answer == [c \in here |-> reply[c] \o Answers(behind[c], db) \o EndOfLine(c, ended)]
       IN  /\ tree' = [tree EXCEPT ![s] = db]
           /\ queue' = [c \in Client |-> IF c \in here THEN Rest(behind[c], db) ELSE queue[c]]
           /\ line' = [c \in Client |-> IF c \in here THEN line[c] \o EventsFirst(event[c], answer[c]) ELSE line[c]]
           /\ watchers' = watchers \ SpentWatches(fired, ended)
    /\ UNCHANGED <<log, leader, deposed, through, forwarded, at, phase, seen, watch, asked>>

(***************************************************************************)
(* A server without clients restarts from a fuzzy copy and the log after   *)
(* its label. This must not change its state.                              *)
(***************************************************************************)
StateAt(n) == Replayed(EmptyTree, SubSeq(log, 1, n))

Restart(s) ==
    /\ Apart("copies") /\ Quiet /\ s # leader /\ \A c \in Client : at[c] # s
    /\ \E label, parent, children \in 0..tree[s].zxid :
          /\ label <= parent /\ parent <= children
          /\ tree' = [tree EXCEPT ![s] = Replayed(FuzzyCopy(StateAt(label), StateAt(parent), StateAt(children)),
                                                  SubSeq(log, label + 1, tree[s].zxid))]
    /\ UNCHANGED <<log, leader, deposed, through, forwarded, at, queue, line, watchers, phase, seen, watch, asked>>
=============================================================================
