------------------------------ MODULE Sessions ------------------------------
(***************************************************************************)
(* Sessions, ephemeral nodes, watches, and the order of responses, while   *)
(* servers lag behind, connections break, sessions expire and the leader   *)
(* changes.                                                                *)
(***************************************************************************)
EXTENDS SessionsServers

(***************************************************************************)
(* A client sends a write. It need not wait for the response before its    *)
(* next request. If it sets a node, it expects the version that its server *)
(* shows.                                                                  *)
(***************************************************************************)
RECURSIVE Sum(_, _)
Sum(numbers, keys) ==
    IF keys = {} THEN 0 ELSE LET k == CHOOSE k \in keys : TRUE IN numbers[k] + Sum(numbers, keys \ {k})

CanAsk(c, op) ==
    /\ Quiet /\ op \in Asks
    /\ phase[c] = "OPEN" /\ at[c] # Nobody
    /\ \A i \in DOMAIN line[c] : line[c][i] # End
    /\ \A i \in DOMAIN queue[c] : queue[c][i].op # "close"

Expected(op, paths, db) == IF op = "set" THEN db.version[CHOOSE p \in paths : TRUE] ELSE 0

Ask(c, op, paths) ==
    /\ CanAsk(c, op) /\ Sum(asked, Client) < MaxWrites
    /\ op = "set" => \A p \in paths : Exists(tree[at[c]], p)
    /\ asked' = [asked EXCEPT ![c] = @ + 1]
    /\ queue' = [queue EXCEPT ![c] = Append(@, Request(op, asked[c] + 1, 0, 0))]
    /\ forwarded' = [forwarded EXCEPT ![at[c]] = Append(@, Forward(op, c, asked[c] + 1, paths, Expected(op, paths, tree[at[c]])))]
    /\ UNCHANGED <<log, tree, leader, deposed, through, at, line, watchers, phase, seen, watch>>

(***************************************************************************)
(* An idle client reads the children. The response arrives in the same     *)
(* step, because losing it is the same as not reading. Reading again       *)
(* without news changes nothing.                                           *)
(***************************************************************************)
IsIdle(c) == queue[c] = <<>> /\ line[c] = <<>>

Read(c) ==
    /\ CanAsk(c, "read") /\ IsIdle(c)
    /\ seen' = [seen EXCEPT ![c] = tree[at[c]].zxid]
    /\ UNCHANGED <<log, tree, leader, deposed, through, forwarded, at, queue, line, watchers, phase, watch, asked>>

\* The client reads the children and sets the only watch.
Watch(c) ==
    /\ CanAsk(c, "watch") /\ IsIdle(c) /\ \A d \in Client : watch[d] = NoWatch
    /\ seen' = [seen EXCEPT ![c] = tree[at[c]].zxid]
    /\ watch' = [watch EXCEPT ![c] = tree[at[c]].pzxid]
    /\ watchers' = watchers \cup {c}
    /\ UNCHANGED <<log, tree, leader, deposed, through, forwarded, at, queue, line, phase, asked>>

(***************************************************************************)
(* The client reads the children while earlier requests are unanswered.    *)
(***************************************************************************)
ReadBehind(c) ==
    /\ CanAsk(c, "readBehind") /\ queue[c] # <<>> /\ queue[c][Len(queue[c])].op # "read"
    /\ queue' = [queue EXCEPT ![c] = Append(@, Request("read", asked[c], 0, 0))]
    /\ UNCHANGED <<log, tree, leader, deposed, through, forwarded, at, line, watchers, phase, seen, watch, asked>>

IsAtLeader(c) == at[c] = leader \/ IsDeposed(at[c])

(***************************************************************************)
(* sync: later reads show at least everything that was committed at the    *)
(* time of the sync request. The leader answers its own clients            *)
(* immediately, without asking a quorum if it still leads.                 *)
(***************************************************************************)
Sync(c) ==
    /\ CanAsk(c, "sync") /\ IsIdle(c)
    /\ IF IsAtLeader(c)
       THEN /\ line' = [line EXCEPT ![c] = <<Answer(Request("synced", asked[c], 0, Committed), tree[at[c]])>>]
            /\ UNCHANGED <<queue, forwarded>>
       ELSE /\ queue' = [queue EXCEPT ![c] = <<Request("sync", asked[c], 0, Committed)>>]
            /\ forwarded' = [forwarded EXCEPT ![at[c]] = Append(@, Forward("sync", c, asked[c], {}, 0))]
            /\ UNCHANGED line
    /\ UNCHANGED <<log, tree, leader, deposed, through, at, watchers, phase, seen, watch, asked>>

ShowsZxid(packet) == packet.type \notin {"begin", "event", "end"}

(***************************************************************************)
(* A client receives the next packet. If its session has ended, it clears  *)
(* its state.                                                              *)
(***************************************************************************)
Hear(c) ==
    /\ line[c] # <<>>
    /\ LET packet == Head(line[c])
           isOver == packet.type = "close"
       IN  /\ line' = [line EXCEPT ![c] = Tail(@)]
           /\ at' = IF packet = End THEN [at EXCEPT ![c] = Nobody] ELSE at
           /\ phase' = IF isOver THEN [phase EXCEPT ![c] = "OVER"]
                       ELSE IF packet.type = "begin" THEN [phase EXCEPT ![c] = "OPEN"] ELSE phase
           /\ seen' = IF isOver THEN [seen EXCEPT ![c] = 0]
                      ELSE IF ShowsZxid(packet) THEN [seen EXCEPT ![c] = packet.zxid] ELSE seen
           /\ watch' = IF isOver \/ packet = Event THEN [watch EXCEPT ![c] = NoWatch] ELSE watch
    /\ UNCHANGED <<log, tree, leader, deposed, through, forwarded, queue, watchers, asked>>

(***************************************************************************)
(* Connections end. Requests already sent can still reach the leader. A    *)
(* client that has not received the response for its new session abandons  *)
(* that session.                                                           *)
(***************************************************************************)
Disconnect(clients) ==
    /\ at' = [c \in Client |-> IF c \in clients THEN Nobody ELSE at[c]]
    /\ queue' = [c \in Client |-> IF c \in clients THEN <<>> ELSE queue[c]]
    /\ line' = [c \in Client |-> IF c \in clients THEN <<>> ELSE line[c]]
    /\ phase' = [c \in Client |-> IF c \in clients /\ phase[c] = "NEW" THEN "OVER" ELSE phase[c]]
    /\ watchers' = watchers \ clients

Break(c) ==
    /\ "break" \in Faults /\ at[c] # Nobody
    /\ Disconnect({c})
    /\ UNCHANGED <<log, tree, leader, deposed, through, forwarded, seen, watch, asked>>

\* A client requests a new session from a server.
Begin(c, s) ==
    /\ Quiet /\ phase[c] = "NEW" /\ at[c] = Nobody
    /\ at' = [at EXCEPT ![c] = s]
    /\ through' = IF Apart("moves") THEN [through EXCEPT ![c] = s] ELSE through
    /\ queue' = [queue EXCEPT ![c] = <<Request("begin", 0, 0, 0)>>]
    /\ forwarded' = [forwarded EXCEPT ![s] = Append(@, Forward("begin", c, 0, {}, 0))]
    /\ UNCHANGED <<log, tree, leader, deposed, line, watchers, phase, seen, watch, asked>>

(***************************************************************************)
(* A client resumes its session. A server that lacks transactions that the *)
(* client has seen refuses it. Other servers ask the leader if the session *)
(* is open; this question follows all requests that they have forwarded.   *)
(* Then the client sets its watch again, and sends the last zxid that it   *)
(* has seen. If the children have changed since, the watch fires           *)
(* immediately.                                                            *)
(***************************************************************************)
HasAllSeen(c, s)      == tree[s].zxid >= seen[c]
HasForwardedAll(c, s) == \A i \in DOMAIN forwarded[s] : forwarded[s][i].client # c
IsWelcome(c, s)       == HasAllSeen(c, s) /\ HasForwardedAll(c, s)

HasMissed(c, s) == tree[s].pzxid > seen[c]

(***************************************************************************)
(* The sessions that the leader of s knows. The proposals of a deposed     *)
(* leader are omitted.                                                     *)
(***************************************************************************)
Sessions(s) == IF IsDeposed(s) THEN tree[s].sessions ELSE Outstanding.sessions

WatchSet(s) == Packet("setWatches", 0, tree[s].zxid, 0, 0)

Connect(c, s) ==
    /\ Quiet /\ phase[c] = "OPEN" /\ at[c] = Nobody
    /\ IsWelcome(c, s) /\ c \in Sessions(s)
    /\ at' = [at EXCEPT ![c] = s]
    /\ IF Apart("moves") THEN through' = [through EXCEPT ![c] = s] /\ UNCHANGED forwarded
       ELSE /\ forwarded' = [t \in Server |-> SelectSeq(forwarded[t], LAMBDA request : request.client # c)]
            /\ UNCHANGED through
    /\ line' = IF watch[c] = NoWatch THEN line
                ELSE [line EXCEPT ![c] = (IF HasMissed(c, s) THEN <<Event>> ELSE <<>>) \o <<WatchSet(s)>>]
    /\ watchers' = IF watch[c] # NoWatch /\ ~HasMissed(c, s) THEN watchers \cup {c} ELSE watchers
    /\ UNCHANGED <<log, tree, leader, deposed, queue, phase, seen, watch, asked>>

\* The client is told that its session has ended as soon as that end is in the log.
LearnEnd(c, s) ==
    /\ Quiet /\ phase[c] = "OPEN" /\ at[c] = Nobody
    /\ IsWelcome(c, s) /\ c \notin Sessions(s)
    /\ phase' = [phase EXCEPT ![c] = "OVER"]
    /\ seen' = [seen EXCEPT ![c] = 0]
    /\ watch' = [watch EXCEPT ![c] = NoWatch]
    /\ UNCHANGED <<log, tree, leader, deposed, through, forwarded, at, queue, line, watchers, asked>>

TreesUnder(l, kept) == [tree EXCEPT ![l] = Replayed(tree[l], SubSeq(log, tree[l].zxid + 1, kept))]

(***************************************************************************)
(* Another leader is elected, or the same one again. Transactions that no  *)
(* server has applied can be lost. A new leader starts with its whole log  *)
(* applied, and every server that knows of it has closed its client        *)
(* connections.                                                            *)
(***************************************************************************)
FailOver(l, kept) ==
    /\ "fail" \in Faults /\ Quiet /\ kept >= Committed
    /\ leader' = l
    /\ log' = SubSeq(log, 1, kept)
    /\ tree' = TreesUnder(l, kept)
    /\ deposed' = [s \in Server |-> IF s = l THEN NotDeposed
                                    ELSE IF s = leader /\ Apart("leaders") THEN [last |-> kept, known |-> Committed]
                                    ELSE deposed[s]]
    /\ through' = [c \in Client |-> Nobody]
    /\ LET unaware == {s \in Server : deposed'[s] # NotDeposed}
       IN  /\ forwarded' = [s \in Server |-> IF s \in unaware THEN forwarded[s] ELSE <<>>]
           /\ Disconnect({c \in Client : at[c] \notin unaware \cup {Nobody}})
    /\ UNCHANGED <<seen, watch, asked>>

\* A deposed leader notices that no quorum follows it. What it has proposed alone is lost.
StepDown(s) ==
    /\ Quiet /\ IsDeposed(s)
    /\ deposed' = [deposed EXCEPT ![s] = NotDeposed]
    /\ forwarded' = [forwarded EXCEPT ![s] = <<>>]
    /\ Disconnect({c \in Client : at[c] = s})
    /\ UNCHANGED <<log, tree, leader, through, seen, watch, asked>>
-----------------------------------------------------------------------------
\* At the start, all clients with a session are connected.
Init ==
    /\ log = <<>>
    /\ tree = [s \in Server |-> EmptyTree]
    /\ leader \in Server
    /\ deposed = [s \in Server |-> NotDeposed]
    /\ at \in [Client -> Server \cup {Nobody}] /\ \A c \in Client : (at[c] = Nobody) <=> (c \notin Begun)
    /\ through = IF Apart("moves") THEN at ELSE [c \in Client |-> Nobody]
    /\ forwarded = [s \in Server |-> <<>>]
    /\ queue = [c \in Client |-> <<>>]
    /\ line = [c \in Client |-> <<>>]
    /\ watchers = {}
    /\ phase = [c \in Client |-> IF c \in Begun THEN "OPEN" ELSE "NEW"]
    /\ seen = [c \in Client |-> 0]
    /\ watch = [c \in Client |-> NoWatch]
    /\ asked = [c \in Client |-> 0]

Next ==
    \/ \E c \in Client :
          \/ \E p \in Path : Ask(c, "create", {p}) \/ Ask(c, "set", {p}) \/ Ask(c, "delete", {p})
          \/ Ask(c, "sequential", {}) \/ Ask(c, "close", {})
          \/ Read(c) \/ ReadBehind(c) \/ Watch(c) \/ Sync(c) \/ Hear(c)
          \/ Break(c) \/ Expire(c)
          \/ \E s \in Server : Begin(c, s) \/ Connect(c, s) \/ LearnEnd(c, s)
    \/ \E s \in Server : Order(s) \/ AnswerSync(s) \/ Apply(s) \/ Restart(s) \/ StepDown(s)
    \/ \E l \in Server : \E kept \in 0..Len(log) : FailOver(l, kept)

Spec == Init /\ [][Next]_vars
=============================================================================
