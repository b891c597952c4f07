--------------------------- MODULE SessionsState ---------------------------
(***************************************************************************)
(* The state of servers and clients. Broadcast is modelled as one log.     *)
(* Every server applies a prefix of it, and a new leader keeps at least    *)
(* everything that any server has applied. Module Zab promises this (I4,   *)
(* I8, I9), and its models check it.                                       *)
(*                                                                         *)
(* Apache: PrepRequestProcessor, FollowerRequestProcessor,                 *)
(* CommitProcessor, FinalRequestProcessor, SessionTrackerImpl; on the      *)
(* client, ClientCnxn.                                                     *)
(***************************************************************************)
EXTENDS SessionsTree

CONSTANTS
    Server,
    Asks,           \* the requests of clients, a subset of Writes \cup Reads
    MaxWrites,      \* the total number of writes
    MaxExpired,     \* the number of sessions that expire
    Faults,         \* faults without a limit, a subset of {"break", "fail"}
    Grains          \* the kinds of steps that are separate, see below

Writes == {"create", "sequential", "set", "delete", "close"}
Reads  == {"read", "readBehind", "watch", "sync"}

(***************************************************************************)
(* Grains: kinds of steps that a model separates.                          *)
(*   lines: packets to clients take time. Otherwise, they are received or  *)
(*     lost with the connection before any other step.                     *)
(*   moves: after a session has moved, requests through its old server can *)
(*     still reach the leader, which refuses them. Otherwise, these        *)
(*     requests are lost when the session moves.                           *)
(*   copies: servers restart from fuzzy copies.                            *)
(*   leaders: a deposed leader serves its clients until it steps down.     *)
(*     Otherwise, it does so before any other step.                        *)
(***************************************************************************)
Apart(kind) == kind \in Grains

VARIABLES
    \* The proposals of the leader. A transaction is committed once any server has applied it.
    log,
    \* tree[s]: the state that s has applied.
    tree,
    leader,
    \* deposed[s]: for a former leader that has not noticed its successor (grain "leaders"), the
    \* last transaction that both have (`last`), and the last one that was committed at that time
    \* (`known`, a ghost); NotDeposed for any other server.
    deposed,
    \* through[c]: the server through which the leader last saw the session (grain "moves").
    through,
    \* forwarded[s]: requests that s has sent to the leader and that are not in the log yet.
    forwarded,
    \* at[c]: the server to which c is connected, or Nobody.
    at,
    \* queue[c]: unanswered requests of c on this connection, oldest first.
    queue,
    \* line[c]: packets from the server that c has not received.
    line,
    \* The clients whose server has their watch.
    watchers,
    \* phase[c]: NEW, without a session; OPEN; or OVER, when c knows that its session has ended.
    phase,
    \* seen[c]: the zxid of the last response that c has received (lastZxidSeen).
    seen,
    \* watch[c]: the pzxid that c read when it set its watch, until it receives the event; or
    \* NoWatch.
    watch,
    \* asked[c]: the number of writes that c has requested.
    asked

vars == <<log, tree, leader, deposed, through, forwarded, at, queue, line, watchers, phase, seen, watch, asked>>

NoWatch    == 99
NotDeposed == [last |-> 99, known |-> 99]
IsDeposed(s) == deposed[s] # NotDeposed

(***************************************************************************)
(* An unanswered request.                                                  *)
(*   turn: the number of writes that its client has requested so far,      *)
(*     including this one. It identifies a write within its session.       *)
(*   upto: for a sync that the leader has answered (type "synced"), the    *)
(*     last transaction at that time.                                      *)
(*   since: for a sync, the last committed transaction when it was         *)
(*     requested. A ghost.                                                 *)
(***************************************************************************)
Request(op, turn, upto, since) == [op |-> op, turn |-> turn, upto |-> upto, since |-> since]

\* A request on its way to the leader. For "set", `version` is the node's version that the client
\* expects.
Forward(op, client, turn, paths, version) ==
    [op |-> op, client |-> client, turn |-> turn, paths |-> paths, version |-> version]

(***************************************************************************)
(* A packet from a server to a client: a response with the turn of its     *)
(* request and the zxid of the state that it shows, a watch event, or the  *)
(* end of the connection. `since` is copied from the request, and `txn` is *)
(* the turn of the transaction that the response describes. Both are       *)
(* ghosts.                                                                 *)
(***************************************************************************)
Packet(type, turn, zxid, since, txn) ==
    [type |-> type, turn |-> turn, zxid |-> zxid, since |-> since, txn |-> txn]
Event == Packet("event", 0, 0, 0, 0)
End   == Packet("end", 0, 0, 0, 0)

Committed == CHOOSE n \in {tree[s].zxid : s \in Server} : \A s \in Server : tree[s].zxid <= n

\* The state after all proposals, against which the leader checks new requests.
Outstanding == Replayed(tree[leader], SubSeq(log, tree[leader].zxid + 1, Len(log)))
-----------------------------------------------------------------------------
TxnTypes    == Writes \cup {"begin", "error"}
PacketTypes == TxnTypes \cup {"read", "synced", "setWatches", "event", "end"}
Zxids       == 0..Len(log)
Turns       == 0..MaxWrites

LogTypeOK ==
    \A i \in 1..Len(log) :
        /\ log[i].type \in TxnTypes /\ log[i].client \in Client
        /\ log[i].turn \in Turns /\ log[i].version \in Turns /\ log[i].paths \subseteq Path
TreeTypeOK ==
    /\ DOMAIN tree = Server
    /\ \A s \in Server :
          /\ tree[s].zxid \in Zxids /\ tree[s].pzxid \in 0..tree[s].zxid
          /\ tree[s].sessions \subseteq Client
          /\ tree[s].owner \in [Path -> Client \cup {Nobody}]
          /\ tree[s].version \in [Path -> Turns] /\ tree[s].cversion \in Turns
LeaderTypeOK ==
    /\ leader \in Server /\ ~IsDeposed(leader)
    /\ DOMAIN deposed = Server
    /\ \A s \in Server : IsDeposed(s) => deposed[s].last \in Zxids /\ deposed[s].known \in 0..deposed[s].last
    /\ through \in [Client -> Server \cup {Nobody}]
ForwardedTypeOK ==
    /\ DOMAIN forwarded = Server
    /\ \A s \in Server : \A i \in DOMAIN forwarded[s] :
          forwarded[s][i].op \in Writes \cup {"begin", "sync"} /\ forwarded[s][i].client \in Client
QueueTypeOK ==
    /\ DOMAIN queue = Client
    /\ \A c \in Client :
          /\ at[c] = Nobody => queue[c] = <<>>
          /\ \A i \in DOMAIN queue[c] :
                /\ queue[c][i].op \in Writes \cup {"begin", "read", "sync", "synced"}
                /\ queue[c][i].turn \in Turns /\ queue[c][i].upto \in Zxids /\ queue[c][i].since \in Zxids
LineTypeOK ==
    /\ DOMAIN line = Client
    /\ \A c \in Client :
          /\ at[c] = Nobody => line[c] = <<>>
          /\ \A i \in DOMAIN line[c] : line[c][i].type \in PacketTypes /\ line[c][i].zxid \in Zxids
ClientTypeOK ==
    /\ at \in [Client -> Server \cup {Nobody}]
    /\ watchers \subseteq {c \in Client : at[c] # Nobody}
    /\ phase \in [Client -> {"NEW", "OPEN", "OVER"}]
    /\ seen \in [Client -> Zxids]
    /\ watch \in [Client -> Zxids \cup {NoWatch}]
    /\ asked \in [Client -> Turns]

TypeOK ==
    /\ LogTypeOK
    /\ TreeTypeOK
    /\ LeaderTypeOK
    /\ ForwardedTypeOK
    /\ QueueTypeOK
    /\ LineTypeOK
    /\ ClientTypeOK
=============================================================================
