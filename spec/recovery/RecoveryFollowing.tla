------------------------- MODULE RecoveryFollowing -------------------------
(***************************************************************************)
(* The disk of a learner during a term: it promises the epoch, is          *)
(* synchronized by DIFF, TRUNC or SNAP, and then logs and acknowledges     *)
(* proposals.                                                              *)
(*                                                                         *)
(* Apache: Learner.registerWithLeader and syncWithLeader,                  *)
(* SyncRequestProcessor, SendAckRequestProcessor.                          *)
(***************************************************************************)
EXTENDS RecoveryState

(***************************************************************************)
(* The main thread executes the next operation of its plan, or all         *)
(* operations of the same part if that part is atomic. Besides disk        *)
(* operations there are operations on memory: "close" the log file,        *)
(* "reload" the database from disk, "forward" it to the end of the log,    *)
(* "promise" the epoch, "acknowledge" NEWLEADER and start to serve.        *)
(***************************************************************************)
World == [disk |-> disk, db |-> db, open |-> open, promised |-> promised, phase |-> phase]

Forwarded(w) ==
    LET IsLater(z) == z > w.db.zxid IN Replayed(w.db, SelectSeq(Entries(w.disk), IsLater))

After(op, w) ==
    CASE op.do = "create"      -> [w EXCEPT !.disk = AfterOnDisk(op, w.disk, w.db), !.open = TRUE]
      [] op.do = "close"       -> [w EXCEPT !.open = FALSE]
      [] op.do = "reload"      -> [w EXCEPT !.db = Restore(w.disk).db]
      [] op.do = "forward"     -> [w EXCEPT !.db = Forwarded(w)]
      [] op.do = "promise"     -> [w EXCEPT !.promised.epoch = op.at]
      [] op.do = "acknowledge" -> [w EXCEPT !.promised = Acknowledged(op.at), !.phase = "BROADCAST"]
      [] OTHER                 -> [w EXCEPT !.disk = AfterOnDisk(op, w.disk, w.db)]

RECURSIVE AfterAll(_, _)
AfterAll(ops, w) == IF ops = <<>> THEN w ELSE AfterAll(Tail(ops), After(Head(ops), w))

AtOnce ==
    IF Head(plan).part \notin Atomic THEN 1
    ELSE CHOOSE n \in DOMAIN plan :
            /\ \A i \in 1..n : plan[i].part = Head(plan).part
            /\ n = Len(plan) \/ plan[n + 1].part # Head(plan).part

Proceed ==
    /\ Running /\ plan # <<>>
    /\ LET n == AtOnce
           w == AfterAll(SubSeq(plan, 1, n), World)
       IN  /\ disk' = w.disk /\ db' = w.db /\ open' = w.open /\ promised' = w.promised /\ phase' = w.phase
           /\ plan' = SubSeq(plan, n + 1, Len(plan))
    /\ UNCHANGED <<up, term, applying, queue, taking, faults>>

(***************************************************************************)
(* Discovery. A leader refuses a learner whose history is newer than its   *)
(* own (Leader.waitForEpochAck). AdvertisedIsDurable checks the history    *)
(* that this server reports.                                               *)
(***************************************************************************)
NotAhead(k) ==
    \/ disk.current.shown < Terms[k].from
    \/ disk.current.shown = Terms[k].from
       /\ db.zxid <= (IF Terms[k].initial = 0 THEN 0 ELSE Terms[k].history[Terms[k].initial])
    \/ disk.current.shown = Terms[k].epoch

Join(k) ==
    /\ Idle /\ phase = "LOOKING"
    /\ k >= term
    /\ disk.accepted.shown <= Terms[k].epoch
    /\ NotAhead(k)
    /\ phase' = "DISCOVERY"
    /\ term' = k
    /\ plan' = IF disk.accepted.shown = Terms[k].epoch THEN <<>>
               ELSE WriteEpoch("accepted", Terms[k].epoch) \o <<DoAt("promise", Terms[k].epoch, "promise")>>
    /\ promised' = IF k = term THEN promised ELSE [promised EXCEPT !.decided = 0]
    /\ UNCHANGED <<disk, up, db, applying, queue, open, taking, faults>>

(***************************************************************************)
(* Synchronization. The leader sends everything that this server needs for *)
(* the first n transactions of its history, then NEWLEADER. The order is:  *)
(* make the history durable, write currentEpoch, acknowledge.              *)
(***************************************************************************)
Adopt(n, steps) ==
    LET epoch == IF disk.current.shown = Terms[term].epoch THEN <<>> ELSE WriteEpoch("current", Terms[term].epoch)
    IN  steps \o epoch \o <<DoAt("acknowledge", n, "acknowledge")>>

\* A later leader removes transactions that it does not have. A leader that sends its tree has
\* committed nothing beyond that tree, and ignores older acknowledgements of a reconnected
\* learner.
TakenBack(contained) ==
    IF promised.term = 0 THEN promised
    ELSE [promised EXCEPT !.count = Smaller(@, Smaller(contained, Common(promised.term, term)))]

Behind(i, n) == SubSeq(History, i + 1, n)

\* `steps` bring the disk to n transactions.
Synchronize(contained, n, steps) ==
    /\ Idle /\ phase = "DISCOVERY"
    /\ phase' = "SYNCHRONIZATION"
    /\ plan' = Adopt(n, steps)
    /\ promised' = TakenBack(contained)
    /\ UNCHANGED <<disk, up, term, applying, queue, open, taking, faults>>

\* DIFF: this server's last transaction is in the leader's history.
Diff(n) ==
    LET i == PositionIn(History, db.zxid)
    IN  /\ Idle /\ phase = "DISCOVERY"
        /\ i # 0 \/ db.zxid = 0
        /\ n >= Larger(i, Initial) /\ n <= Len(History)
        /\ Synchronize(n, n, Appends(Behind(i, n), open))
        /\ UNCHANGED db

\* TRUNC: the last transaction is not in the leader's history, but this server can truncate to
\* an earlier one that is.
CanGoBackTo(z) ==
    \E i \in DOMAIN disk.snaps : LET s == disk.snaps[i] IN
        IsShown(s) /\ s.whole /\ (s.label = z \/ (s.label < z /\ LeadsTo(disk, z)
            /\ \A j \in DOMAIN HistoryTo[z] : HistoryTo[z][j] > s.label => LeadsTo(disk, HistoryTo[z][j])))

Trunc(n) ==
    LET below == {i \in DOMAIN History : History[i] < db.zxid}
        i == Cardinality(below)
    IN  /\ Idle /\ phase = "DISCOVERY"
        /\ db.zxid # 0 /\ PositionIn(History, db.zxid) = 0
        /\ i # 0 /\ i <= Initial
        /\ CanGoBackTo(History[i])
        /\ n >= Initial /\ n <= Len(History)
        /\ Synchronize(n, n, Truncation(disk, History[i]) \o Appends(Behind(i, n), FALSE))
        /\ UNCHANGED db

(***************************************************************************)
(* SNAP: the leader sends its tree while it changes. The root and the      *)
(* sessions have the state after transaction i, the other nodes the state  *)
(* after j. The transactions between them follow before NEWLEADER, and     *)
(* this server applies them before it labels the result.                   *)
(***************************************************************************)
Zx(i) == IF i = 0 THEN 0 ELSE History[i]

Stream(i, j) ==
    LET early == StateAt[Zx(i)]
        late  == StateAt[Zx(j)]
        InBoth(p) == p \in DOMAIN late.nodes /\ (p = "/a" => p \in DOMAIN early.nodes)
        paths == {p \in Path : InBoth(p) /\ (p = "/a/b" => InBoth("/a"))}
    IN  [nodes |-> [p \in paths |-> IF p = "/" THEN early.nodes[p] ELSE late.nodes[p]],
         sessions |-> early.sessions, zxid |-> Zx(i)]

Loaded(i, j) == Replayed(Stream(i, j), Behind(i, j))

Snap(i, j, n) ==
    /\ Idle /\ phase = "DISCOVERY"
    /\ i <= j /\ j <= n /\ n <= Len(History)
    /\ n >= PositionIn(History, db.zxid) /\ j >= promised.decided
    /\ i >= Initial /\ (j > Initial => j <= Committed)
    /\ LET label == Loaded(i, j).zxid
       IN  Synchronize(j, n, Installation(disk, label) \o Appends(Behind(PositionIn(History, label), n), FALSE))
    /\ db' = Loaded(i, j)

(***************************************************************************)
(* Broadcast: a proposal arrives. The log thread writes it, flushes, and   *)
(* acknowledges.                                                           *)
(***************************************************************************)
Receive ==
    /\ Idle /\ phase = "BROADCAST"
    /\ Len(queue) < MaxQueue
    /\ Known < Len(History)
    /\ queue' = Append(queue, History[Known + 1])
    /\ UNCHANGED <<disk, up, phase, term, db, applying, plan, open, taking, promised, faults>>

LogThreadRuns == Idle /\ phase = "BROADCAST"

LogStep(ops) == LET w == AfterAll(ops, World) IN disk' = w.disk /\ open' = w.open

Write ==
    /\ LogThreadRuns /\ queue # <<>>
    /\ LET making == DoAt("create", Head(queue), "log")
           adding == DoAt("append", Head(queue), "log")
           ready  == open \/ "log" \in Atomic
       IN  /\ LogStep((IF open THEN <<>> ELSE <<making>>) \o (IF ready THEN <<adding>> ELSE <<>>))
           /\ queue' = IF ready THEN Tail(queue) ELSE queue
    /\ UNCHANGED <<up, phase, term, db, applying, plan, taking, promised, faults>>

SyncFile ==
    /\ LogThreadRuns
    /\ "log" \notin Atomic
    /\ \E i \in DOMAIN disk.log : disk.log[i].durable # disk.log[i].entries
    /\ LogStep(<<Do("syncLog", "log")>>)
    /\ UNCHANGED <<up, phase, term, db, applying, plan, queue, taking, promised, faults>>

\* The end of a flush: the directory entries are durable too, and the written transactions are
\* acknowledged.
FlushAndAck ==
    /\ LogThreadRuns /\ phase = "BROADCAST"
    /\ Received # 0
    /\ LET w == AfterAll(Flush, World)
           written == PositionIn(History, LastOf(Entries(disk)))
       IN  /\ "log" \in Atomic \/ \A i \in DOMAIN disk.log : disk.log[i].durable = disk.log[i].entries
           /\ disk' = w.disk
           /\ promised' = Acknowledged(written)
           /\ disk' # disk \/ promised' # promised
    /\ UNCHANGED <<up, phase, term, db, applying, plan, queue, open, taking, faults>>
=============================================================================
