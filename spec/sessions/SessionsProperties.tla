------------------------- MODULE SessionsProperties -------------------------
(***************************************************************************)
(* Promises to clients: C1, the order of a session's responses; committed  *)
(* writes, locks, versions and sequential nodes; progress; I15 and I16,    *)
(* about sessions and their nodes on the servers.                          *)
(***************************************************************************)
EXTENDS Sessions

(***************************************************************************)
(* C1. The zxids of a session's responses never decrease, even when it     *)
(* changes servers.                                                        *)
(***************************************************************************)
SeenNeverDecreases == [][\A c \in Client : phase'[c] = "OPEN" => seen'[c] >= seen[c]]_vars

\* C1. A client remembers the zxid of every answer. The response to its new session has none.
AnswersAreSeen ==
    [][\A c \in Client :
          (/\ line[c] # <<>> /\ line'[c] = Tail(line[c]) /\ at'[c] = at[c]
           /\ phase'[c] = "OPEN" /\ Head(line[c]).type # "begin") => seen'[c] >= Head(line[c]).zxid]_vars

(***************************************************************************)
(* C1. A read shows every write that was sent before it on the same        *)
(* connection: none of these writes is unanswered when the response is     *)
(* sent.                                                                   *)
(***************************************************************************)
OwnWritesSeen ==
    \A c \in Client : \A i \in DOMAIN line[c] : \A j \in DOMAIN queue[c] :
        (line[c][i].type = "read" /\ queue[c][j].op \in Writes) => line[c][i].turn < queue[c][j].turn

(***************************************************************************)
(* C1. A client receives the watch event before it can see the change.     *)
(***************************************************************************)
EventBeforeValue ==
    \A c \in Client : watch[c] # NoWatch =>
        \A i \in 1..seen[c] : i > watch[c] => ~ChangesChildren(log[i])

\* A watch fires once, and only after the children have changed.
EventsAreAwaited ==
    \A c \in Client : \A i \in DOMAIN line[c] :
        line[c][i] = Event =>
            /\ watch[c] # NoWatch /\ \A j \in 1..i-1 : line[c][j] # Event
            /\ \E n \in 1..Len(log) : n > watch[c] /\ ChangesChildren(log[n])

(***************************************************************************)
(* C1. The writes of a session are executed in the order of its requests.  *)
(***************************************************************************)
DoneFor(c) == {i \in 1..Len(log) : log[i].client = c /\ log[i].turn > 0 /\ log[i].type # "error"}

WritesInOrder ==
    \A c \in Client : \A i, j \in DoneFor(c) : i < j => log[i].turn < log[j].turn

\* The response to a write describes that write.
AnswersBelong ==
    \A c \in Client : \A i \in DOMAIN line[c] :
        line[c][i].type \in TxnTypes => line[c][i].txn = line[c][i].turn

(***************************************************************************)
(* After a sync, a client sees everything that was committed when the sync *)
(* was sent. If the server is a leader that has been replaced without      *)
(* noticing, the client sees everything that was committed before that.    *)
(***************************************************************************)
SyncIsFresh ==
    \A c \in Client : \A i \in DOMAIN line[c] :
        line[c][i].type = "synced" =>
            line[c][i].zxid >= IF IsDeposed(at[c]) THEN Smaller(line[c][i].since, deposed[at[c]].known)
                               ELSE line[c][i].since

\* The same without the exception. Only the extension in module Confirmation keeps it.
SyncIsLatest ==
    \A c \in Client : \A i \in DOMAIN line[c] :
        line[c][i].type = "synced" => line[c][i].zxid >= line[c][i].since

(***************************************************************************)
(* A client learns only of committed transactions, and the response to a   *)
(* write is that of its own transaction. Zab keeps committed transactions  *)
(* (I4, I8, I9).                                                           *)
(***************************************************************************)
AnswersAreCommitted ==
    \A c \in Client :
        /\ seen[c] <= Committed
        /\ \A i \in DOMAIN line[c] :
              LET packet == line[c][i]
              IN  /\ packet.zxid <= Committed
                  /\ packet.type \in TxnTypes =>
                        LET txn == log[packet.zxid]
                        IN  <<txn.type, txn.client, txn.turn>> = <<packet.type, c, packet.txn>>

(***************************************************************************)
(* The basis of locks: between two creations of a node, it is deleted, or  *)
(* the session of its creator ends.                                        *)
(***************************************************************************)
CreatesAt(p) == {i \in 1..Len(log) : Creates(log[i]) /\ p \in log[i].paths}

Frees(txn, p, owner) == (txn.type = "delete" /\ p \in txn.paths) \/ (txn.type = "close" /\ txn.client = owner)

OneOwnerAtATime ==
    \A p \in Path : \A i, j \in CreatesAt(p) :
        i < j => \E k \in i+1..j-1 : Frees(log[k], p, log[i].client)

(***************************************************************************)
(* Compare-and-set: the versions of a node count its changes from 0. So a  *)
(* change that expects an older version never succeeds.                    *)
(***************************************************************************)
SetsAt(p) == {i \in 1..Len(log) : log[i].type = "set" /\ p \in log[i].paths}

\* The number of changes of p between its last creation and transaction n.
ChangesOf(p, n) == Cardinality({i \in SetsAt(p) : i <= n /\ \A k \in CreatesAt(p) : k < i \/ k > n})

VersionsCount ==
    \A p \in Path :
        /\ \A i \in SetsAt(p) : log[i].version = ChangesOf(p, i)
        /\ \A s \in Server : Exists(tree[s], p) => tree[s].version[p] = ChangesOf(p, tree[s].zxid)

\* Sequential nodes have different numbers, which increase.
NumbersIncrease ==
    \A i, j \in 1..Len(log) :
        (i < j /\ log[i].type = "sequential" /\ log[j].type = "sequential") =>
            \A p \in log[i].paths, q \in log[j].paths : p < q

(***************************************************************************)
(* Progress: the oldest unanswered request of a connection is on its way   *)
(* to the leader, or waits for a transaction that its server will apply. A *)
(* deposed leader closes its connections.                                  *)
(***************************************************************************)
IsOnItsWay(c, request) ==
    \E i \in DOMAIN forwarded[at[c]] :
        LET one == forwarded[at[c]][i] IN one.client = c /\ one.op = request.op /\ one.turn = request.turn

IsProposed(c, request) ==
    \E i \in 1..Len(log) : i > tree[at[c]].zxid /\ log[i].client = c /\ log[i].turn = request.turn

NothingIsForgotten ==
    \A c \in Client : queue[c] # <<>> /\ ~IsDeposed(at[c]) =>
        LET request == Head(queue[c])
        IN  CASE request.op = "read" -> FALSE
              [] request.op = "sync" -> IsOnItsWay(c, request)
              [] request.op = "synced" -> tree[at[c]].zxid < request.upto
              [] OTHER -> IsOnItsWay(c, request) \/ IsProposed(c, request)

(***************************************************************************)
(* I15. Equal zxids mean equal trees, sessions and ephemeral nodes.        *)
(***************************************************************************)
EqualZxidEqualTree ==
    \A s, t \in Server : tree[s].zxid = tree[t].zxid => tree[s] = tree[t]

(***************************************************************************)
(* I16. An ephemeral node exists only while its owner is in the session    *)
(* table, and a session has no transactions after its end.                 *)
(***************************************************************************)
EphemeralsHaveOwners ==
    \A s \in Server :
        /\ \A p \in Path : Exists(tree[s], p) => tree[s].owner[p] \in tree[s].sessions
        /\ \A i \in 1..tree[s].zxid : log[i].type = "close" =>
              log[i].client \notin tree[s].sessions /\ NodesOf(tree[s], log[i].client) = {}

\* A session is in the session table from its beginning to its end.
HasEnded(c, n) == \E i \in 1..n : log[i].type = "close" /\ log[i].client = c

SessionsLast ==
    \A s \in Server, c \in Client :
        (/\ c \in Begun \/ \E i \in 1..tree[s].zxid : log[i].type = "begin" /\ log[i].client = c
         /\ ~HasEnded(c, tree[s].zxid)) => c \in tree[s].sessions

\* A server that has applied the end of a session closes its connection.
EndsAreTold ==
    \A c \in Client :
        (at[c] # Nobody /\ HasEnded(c, tree[at[c]].zxid)) => line[c] # <<>> /\ line[c][Len(line[c])] = End

\* A client is told that its session has ended only after the leader has proposed that.
EndsAreOrdered ==
    [][\A c \in Client : (phase[c] = "OPEN" /\ phase'[c] = "OVER") => c \notin Outstanding.sessions]_vars

(***************************************************************************)
(* Not promised: that a session ends when its client was told so. The      *)
(* client is told as soon as the end is in the log. That entry can be      *)
(* lost, and then the next leader waits for the session's timeout again.   *)
(***************************************************************************)
OverMeansEnding == \A c \in Client : phase[c] = "OVER" => c \notin Outstanding.sessions

\* The contract that this module shares with Holding and Leases.
Contract == INSTANCE SessionContract
SessionHistory(c) ==
    LET Own(txns) == SelectSeq(txns, LAMBDA txn : txn.client = c /\ txn.type \in Writes)
        own       == Own(log)
    IN  Contract!History([i \in 1..Len(own) |-> IF own[i].type = "close" THEN Contract!End ELSE own[i].turn],
                         Len(Own(SubSeq(log, 1, Committed))))
KeepsSessionContract == [][\A c \in Client : Contract!Step(SessionHistory(c), SessionHistory(c)')]_vars
=============================================================================
