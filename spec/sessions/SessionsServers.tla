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
(*                                                                         *)
(*   ReadsLeftBehind: a read that waits for another request is never       *)
(*     answered.                                                           *)
(***************************************************************************)
IsReady(request, db) ==
    \/ request.op = "read" /\ ~Mutant("ReadsLeftBehind")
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
(*                                                                         *)
(*   ClosingAcceptsCreate (ZOOKEEPER-1208): a session can write until its  *)
(*     end is applied, instead of until its end is proposed.               *)
(*   MovedSessionNotRefused (ZOOKEEPER-417): a session can write through a *)
(*     server that it has left.                                            *)
(*   CloseListsApplied: the ephemeral nodes of a closing session are       *)
(*     listed from the applied state.                                      *)
(*   ChecksApplied: nodes, their versions and the number of a sequential   *)
(*     node are looked up in the applied state.                            *)
(*   VersionIgnored: a node is set, whatever its version.                  *)
(***************************************************************************)
IsRefused(request, s) ==
    /\ request.op # "begin"
    /\ \/ request.client \notin (IF Mutant("ClosingAcceptsCreate") THEN tree[leader] ELSE Outstanding).sessions
       \/ Apart("moves") /\ through[request.client] # s /\ ~Mutant("MovedSessionNotRefused")

Closing(c, turn) ==
    Txn("close", c, turn, NodesOf(IF Mutant("CloseListsApplied") THEN tree[leader] ELSE Outstanding, c), 0)

Prepared(request, s) ==
    LET db      == IF Mutant("ChecksApplied") THEN tree[leader] ELSE Outstanding
        paths   == IF request.op = "sequential" THEN {db.cversion} ELSE request.paths
        isThere == \E p \in paths : Exists(db, p)
        isLate  == ~Mutant("VersionIgnored") /\ \E p \in paths : db.version[p] # request.version
        fails   == \/ IsRefused(request, s)
                   \/ request.op \in {"create", "sequential"} /\ isThere
                   \/ request.op \in {"delete", "set"} /\ ~isThere
                   \/ request.op = "set" /\ isLate
        version == CASE request.op \in {"create", "sequential"} -> db.cversion + 1
                     [] request.op = "set" -> request.version + 1
                     [] OTHER -> 0
    IN  IF fails THEN Txn("error", request.client, request.turn, {}, 0)
        ELSE IF request.op = "close" THEN Closing(request.client, request.turn)
        ELSE Txn(request.op, request.client, request.turn, paths, version)

(***************************************************************************)
(* TRUE if the transaction is that of the client's oldest request.         *)
(*                                                                         *)
(*   AnswersToStrays: the result of a request from an earlier connection   *)
(*     can answer a current request. Some clients restart their xids on    *)
(*     each connection, so xids do not distinguish the two.                *)
(***************************************************************************)
Answered(c, txn) ==
    /\ queue[c] # <<>> /\ txn.client = c
    /\ Head(queue[c]).op \in Writes \cup {"begin"}
    /\ txn.turn = Head(queue[c]).turn \/ (Mutant("AnswersToStrays") /\ txn.turn > 0)

Result(c, txn, zxid) == Packet(txn.type, Head(queue[c]).turn, zxid, 0, txn.turn)

(***************************************************************************)
(* The leader handles the oldest request forwarded by s.                   *)
(*                                                                         *)
(*   AnswersProposals: it answers its own clients before the commit.       *)
(***************************************************************************)
Order(s) ==
    /\ Quiet /\ ~IsDeposed(s) /\ forwarded[s] # <<>> /\ Head(forwarded[s]).op # "sync"
    /\ LET txn == Prepared(Head(forwarded[s]), s)
           c   == txn.client
       IN  /\ log' = Append(log, txn)
           /\ IF Mutant("AnswersProposals") /\ s = leader /\ at[c] = s /\ Answered(c, txn)
              THEN /\ queue' = [queue EXCEPT ![c] = Tail(@)]
                   /\ line' = [line EXCEPT ![c] = Append(@, Result(c, txn, Len(log) + 1))]
              ELSE UNCHANGED <<queue, line>>
    /\ forwarded' = [forwarded EXCEPT ![s] = Tail(@)]
    /\ UNCHANGED <<tree, leader, deposed, through, at, watchers, phase, seen, watch, asked>>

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
(*                                                                         *)
(*   ExpiredBeforeCommit: it forgets the session immediately.              *)
(***************************************************************************)
Expired == {i \in 1..Len(log) : log[i].type = "close" /\ log[i].turn = 0}

Expire(c) ==
    /\ Quiet /\ Cardinality(Expired) < MaxExpired /\ c \in Outstanding.sessions
    /\ log' = Append(log, Closing(c, 0))
    /\ tree' = IF Mutant("ExpiredBeforeCommit") THEN [tree EXCEPT ![leader].sessions = @ \ {c}] ELSE tree
    /\ UNCHANGED <<leader, deposed, through, forwarded, at, queue, line, watchers, phase, seen, watch, asked>>

(***************************************************************************)
(* A server applies the next transaction, the leader before all others. A  *)
(* deposed leader can still apply transactions that its successor also     *)
(* has. The server then sends, in this order: watch events, the response   *)
(* to the client that requested the transaction, and the responses that    *)
(* waited behind it. If the transaction ends a session, the server closes  *)
(* its connection.                                                         *)
(*                                                                         *)
(*   LeaderAppliesLate: others may apply before the leader.                *)
(*   WatchAfterReply: the watch event is sent last.                        *)
(*   WatchStays: the watch can fire again.                                 *)
(*   DataFiresWatch: a change of data fires the watch for children.        *)
(*   EndNotTold: the connection of an ended session stays open.            *)
(***************************************************************************)
MayApply(s) ==
    tree[s].zxid < IF IsDeposed(s) THEN deposed[s].last
                   ELSE IF s = leader \/ Mutant("LeaderAppliesLate") THEN Len(log)
                   ELSE tree[leader].zxid

Apply(s) ==
    /\ Quiet /\ MayApply(s)
    /\ LET txn    == log[tree[s].zxid + 1]
           db     == After(tree[s], txn)
           here   == {c \in Client : at[c] = s}
           fired  == IF db.pzxid # tree[s].pzxid \/ (Mutant("DataFiresWatch") /\ txn.type = "set") THEN here \cap watchers ELSE {}
           ended  == IF txn.type = "close" THEN here \cap {txn.client} ELSE {}
           event  == [c \in here |-> IF c \in fired THEN <<Event>> ELSE <<>>]
           reply  == [c \in here |-> IF Answered(c, txn) THEN <<Result(c, txn, db.zxid)>> ELSE <<>>]
           behind == [c \in here |-> IF c \in ended THEN <<>>
                                     ELSE IF Answered(c, txn) THEN Tail(queue[c]) ELSE queue[c]]
           answer == [c \in here |-> reply[c] \o Answers(behind[c], db) \o IF c \in ended /\ ~Mutant("EndNotTold") THEN <<End>> ELSE <<>>]
           sent   == [c \in here |-> IF Mutant("WatchAfterReply") THEN answer[c] \o event[c] ELSE event[c] \o answer[c]]
       IN  /\ tree' = [tree EXCEPT ![s] = db]
           /\ queue' = [c \in Client |-> IF c \in here THEN Rest(behind[c], db) ELSE queue[c]]
           /\ line' = [c \in Client |-> IF c \in here THEN line[c] \o sent[c] ELSE line[c]]
           /\ watchers' = watchers \ (IF Mutant("WatchStays") THEN ended ELSE fired \cup ended)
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
