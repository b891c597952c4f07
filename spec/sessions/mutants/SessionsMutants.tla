--------------------------- MODULE SessionsMutants --------------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of   *)
(* the specification by these definitions.                                 *)
(***************************************************************************)
EXTENDS Sessions

(***************************************************************************)
(* Module SessionsTree.                                                    *)
(***************************************************************************)
\* CloseRecomputes (ZOOKEEPER-3145): the end of a session deletes only the nodes that it owns.
\* Replaces DeletedByClose.
CloseRecomputes(db, txn) == NodesOf(db, txn.client)

\* CloseTrustsList: the end of a session deletes only the nodes that the leader listed. Replaces
\* DeletedByClose.
CloseTrustsList(db, txn) == txn.paths

\* VersionSurvives: a node continues with the version of a deleted node. Replaces VersionAfter.
VersionSurvives(db, txn, p) == IF txn.type = "set" /\ p \in txn.paths THEN txn.version ELSE db.version[p]

(***************************************************************************)
(* Module SessionsServers.                                                 *)
(***************************************************************************)
\* ReadsLeftBehind: a read that waits for another request is never answered. Replaces IsReady.
ReadsLeftBehind(request, db) == request.op = "synced" /\ db.zxid >= request.upto

\* ClosingAcceptsCreate (ZOOKEEPER-1208): a session can write until its end is applied, instead of
\* until its end is proposed. Replaces IsClosing.
ClosingAcceptsCreate(c) == c \notin tree[leader].sessions

\* MovedSessionNotRefused (ZOOKEEPER-417): a session can write through a server that it has left.
\* Replaces HasMoved.
MovedSessionNotRefused(c, s) == FALSE

\* CloseListsApplied: the ephemeral nodes of a closing session are listed from the applied state.
\* Replaces Closing.
CloseListsApplied(c, turn) == Txn("close", c, turn, NodesOf(tree[leader], c), 0)

\* ChecksApplied: nodes, their versions and the number of a sequential node are looked up in the
\* applied state. Replaces CheckedTree.
ChecksApplied == tree[leader]

\* VersionIgnored: a node is set, whatever its version. Replaces HasOtherVersion.
VersionIgnored(db, request) == FALSE

\* AnswersToStrays: the result of a request from an earlier connection can answer a current
\* request. Some clients restart their xids on each connection, so xids do not distinguish the two.
\* Replaces Answered.
AnswersToStrays(c, txn) ==
    /\ queue[c] # <<>> /\ txn.client = c
    /\ Head(queue[c]).op \in Writes \cup {"begin"}
    /\ txn.turn = Head(queue[c]).turn \/ txn.turn > 0

\* AnswersProposals: the leader answers its own clients before the commit. Replaces Order.
AnswersProposals(s) ==
    /\ Quiet /\ ~IsDeposed(s) /\ forwarded[s] # <<>> /\ Head(forwarded[s]).op # "sync"
    /\ LET txn == Prepared(Head(forwarded[s]), s)
           c   == txn.client
       IN  /\ log' = Append(log, txn)
           /\ IF s = leader /\ at[c] = s /\ Answered(c, txn)
              THEN /\ queue' = [queue EXCEPT ![c] = Tail(@)]
                   /\ line' = [line EXCEPT ![c] = Append(@, Result(c, txn, Len(log) + 1))]
              ELSE UNCHANGED <<queue, line>>
    /\ forwarded' = [forwarded EXCEPT ![s] = Tail(@)]
    /\ UNCHANGED <<tree, leader, deposed, through, at, watchers, phase, seen, watch, asked>>

\* ExpiredBeforeCommit: the leader forgets an expired session immediately. Replaces Expire.
ExpiredBeforeCommit(c) ==
    /\ Quiet /\ Cardinality(Expired) < MaxExpired /\ c \in Outstanding.sessions
    /\ log' = Append(log, Closing(c, 0))
    /\ tree' = [tree EXCEPT ![leader].sessions = @ \ {c}]
    /\ UNCHANGED <<leader, deposed, through, forwarded, at, queue, line, watchers, phase, seen, watch, asked>>

\* LeaderAppliesLate: others may apply before the leader. Replaces MayApply.
LeaderAppliesLate(s) == tree[s].zxid < IF IsDeposed(s) THEN deposed[s].last ELSE Len(log)

\* DataFiresWatch: a change of data fires the watch for children. Replaces FiresWatch.
DataFiresWatch(s, db) == db.pzxid # tree[s].pzxid \/ log[db.zxid].type = "set"

\* EndNotTold: the connection of an ended session stays open. Replaces EndOfLine.
EndNotTold(c, ended) == <<>>

\* WatchAfterReply: the watch event is sent last. Replaces EventsFirst.
WatchAfterReply(events, answers) == answers \o events

\* WatchStays: the watch can fire again. Replaces SpentWatches.
WatchStays(fired, ended) == ended

(***************************************************************************)
(* Module Sessions.                                                        *)
(***************************************************************************)
\* ReadOvertakesWrite: the response to a read does not wait for earlier requests. Replaces
\* ReadBehind.
ReadOvertakesWrite(c) ==
    /\ CanAsk(c, "readBehind") /\ queue[c] # <<>> /\ queue[c][Len(queue[c])].op # "read"
    /\ line' = [line EXCEPT ![c] = Append(@, Answer(Request("read", asked[c], 0, 0), tree[at[c]]))]
    /\ UNCHANGED <<log, tree, leader, deposed, through, forwarded, at, queue, watchers, phase, seen, watch, asked>>

\* SyncStaysHere: every server answers a sync immediately. Replaces IsAtLeader.
SyncStaysHere(c) == TRUE

\* WriteNotSeen: a client remembers only the zxids of reads. Replaces ShowsZxid.
WriteNotSeen(packet) == packet.type \notin {"begin", "event", "end"} \cup Writes

\* ConnectIgnoresLastZxid: a server accepts a client that has seen later transactions. Replaces
\* HasAllSeen.
ConnectIgnoresLastZxid(c, s) == TRUE

\* RevalidationOvertakes: the question whether a session is open overtakes forwarded requests.
\* Replaces HasForwardedAll.
RevalidationOvertakes(c, s) == TRUE

\* WatchLostOnReconnect: the client does not send its last zxid. Replaces HasMissed.
WatchLostOnReconnect(c, s) == FALSE

\* WatchFiresOnReconnect: the watch always fires. Replaces HasMissed.
WatchFiresOnReconnect(c, s) == TRUE

\* SessionCheckedHere: the server does not ask the leader. Replaces Sessions.
SessionCheckedHere(s) == tree[s].sessions

\* TreeKeepsLost (as in ZOOKEEPER-5010): the tree of the old leader keeps its lost proposals.
\* Replaces TreesUnder.
TreeKeepsLost(l, kept) ==
    [tree EXCEPT ![leader] = [Outstanding EXCEPT !.zxid = tree[leader].zxid],
                 ![l] = Replayed(tree[l], SubSeq(log, tree[l].zxid + 1, kept))]
=============================================================================
