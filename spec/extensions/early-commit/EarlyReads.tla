----------------------------- MODULE EarlyReads -----------------------------
(***************************************************************************)
(* Reads without a sync are as fresh as in ZooKeeper. There, the leader    *)
(* has applied each answered write, and all followers get its COMMIT at    *)
(* the same time. With early commits, the notice takes the place of that   *)
(* COMMIT. So a read waits for the last noticed transaction that would     *)
(* change its answer, and for no other.                                    *)
(*                                                                         *)
(* The module shows one server, which is the leader or a follower. One     *)
(* client sends a read there, and perhaps a write behind it, or it arrives *)
(* from another server. Transactions are positions in the log of one       *)
(* epoch.                                                                  *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS
    Node,           \* paths, as sequences of names; the set is closed under prefixes
    AtLeader,       \* TRUE if the server is the leader
    MaxTxns

VARIABLES
    log,            \* the proposals; `isOwn` marks the write behind the read
    noticed,        \* the leader's last notice
    heard,          \* the last notice that this server has sent or received
    answered,       \* the last write that another server has answered
    applied,        \* the last transaction in the tree of this server
    role,           \* SERVING, HOLDING, or NEXT after the hold
    \* The stage NONE, WAITING, DUE, ANSWERED or GIVEN UP, the request, and its awaited transaction.
    \* Ghosts: the notice and the answered writes at its arrival, and the tree that it shows.
    \* A connect request has the stage CONNECTING, ACCEPTED or REFUSED, and the zxid that it has `seen`.
    read

vars == <<log, noticed, heard, answered, applied, role, read>>

Last(positions) == CHOOSE i \in positions \cup {0} : \A j \in positions : j <= i
Least(a, b) == IF a < b THEN a ELSE b

Root == <<>>
IsAtOrBelow(node, top) == Len(top) <= Len(node) /\ SubSeq(node, 1, Len(top)) = top
Subtree(top) == {node \in Node : IsAtOrBelow(node, top)}
Children(parent) == {node \in Subtree(parent) : Len(node) = Len(parent) + 1}
-----------------------------------------------------------------------------
(***************************************************************************)
(* The meaning of a read, in the tree after n transactions. A value is     *)
(* represented by the transaction that has set it.                         *)
(***************************************************************************)
SetBy(ops, nodes, n) == Last({i \in 1..n : log[i].op \in ops /\ log[i].node \in nodes})

\* All nodes exist at the start.
Exists(node, n) == SetBy({"delete"}, {node}, n) <= SetBy({"create"}, {node}, n)

Present(nodes, n) == {node \in nodes : Exists(node, n)}

(***************************************************************************)
(* "children" stands for getChildren, "node" for the reads that return a   *)
(* stat, "descendants" for getAllChildrenNumber, and "subtree" for a       *)
(* recursive watch, which must not report older changes.                   *)
(***************************************************************************)
Kind == {"children", "node", "descendants", "subtree"}

Answer(kind, node, n) ==
    [exists  |-> Exists(node, n),
     acl     |-> SetBy({"create", "setACL"}, {node}, n),
     content |-> CASE kind = "children"    -> <<Present(Children(node), n)>>
                   [] kind = "descendants" -> <<Present(Subtree(node), n)>>
                   [] kind = "node"        -> <<SetBy({"setData"}, {node}, n),
                                                SetBy({"create", "delete"}, Children(node), n)>>
                   [] kind = "subtree"     -> <<SetBy({"create", "delete", "setData"}, Subtree(node), n)>>]
-----------------------------------------------------------------------------
\* The decisions of the server. They read only paths, and never the tree.
ChangesPaths(txn) == txn.op \in {"create", "delete"}

ChangesParent(txn, kind, node) == ChangesPaths(txn) /\ txn.node \in Children(node)

Affects(txn, kind, node) ==
    \/ txn.node = node /\ (txn.op = "setData" => kind \in {"node", "subtree"})
    \/ ChangesParent(txn, kind, node)
    \/ /\ txn.node \in Subtree(node)
       /\ \/ kind = "descendants" /\ ChangesPaths(txn)
          \/ kind = "subtree" /\ txn.op # "setACL"

Awaited(kind, node) == Last({i \in applied+1..heard : Affects(log[i], kind, node)})

\* The choice is made once, because later writes to the node must not prolong the wait.
MayAnswer(n) == read.awaited <= n

\* Among many answers, some are made later. The read would then show a write behind it.
MayPostpone == \A i \in 1..Len(log) : ~log[i].isOwn

\* As in ZooKeeper, a server accepts no client that has seen more than its tree has.
MayAccept(seen, n) == seen <= n

\* ZooKeeper refuses such a client. But after a notice, its server would have the COMMIT already.
DelaysSession(seen) == seen <= heard

Ended(stage, n) == [read EXCEPT !.stage = stage, !.shown = n]
-----------------------------------------------------------------------------
IsPossible(op, node) ==
    LET n == Len(log) IN
    CASE op = "create" -> node # Root /\ ~Exists(node, n) /\ Exists(SubSeq(node, 1, Len(node) - 1), n)
      [] op = "delete" -> node # Root /\ Present(Subtree(node), n) = {node}
      [] OTHER         -> Exists(node, n)

\* A server forwards a write at once, also if an earlier read of its client waits. It answers a due one first.
ProposeChange ==
    /\ role = "SERVING" /\ Len(log) < MaxTxns
    /\ \E op \in {"create", "delete", "setData", "setACL"}, node \in Node, isOwn \in {FALSE, read.stage = "WAITING"} :
          IsPossible(op, node) /\ log' = Append(log, [op |-> op, node |-> node, isOwn |-> isOwn])
    /\ UNCHANGED <<noticed, heard, answered, applied, role, read>>

Notify ==
    /\ role = "SERVING" /\ noticed < Len(log)
    /\ noticed' = Len(log)
    /\ heard' = IF AtLeader THEN noticed' ELSE heard
    /\ UNCHANGED <<log, answered, applied, role, read>>

HearNotice ==
    /\ role = "SERVING" /\ heard < noticed
    /\ heard' = noticed
    /\ UNCHANGED <<log, noticed, answered, applied, role, read>>

\* Without a notice, a follower answers only after the leader has applied the write.
AnswerElsewhere ==
    /\ role = "SERVING" /\ answered < Len(log)
    /\ answered < noticed \/ (AtLeader => answered < applied)
    /\ answered' = answered + 1
    /\ UNCHANGED <<log, noticed, heard, applied, role, read>>

ReceiveRead ==
    /\ role = "SERVING" /\ read.stage = "NONE"
    /\ \E kind \in Kind, node \in Node :
          read' = [stage |-> IF Awaited(kind, node) = 0 THEN "ANSWERED" ELSE "WAITING",
                   kind |-> kind, node |-> node, awaited |-> Awaited(kind, node),
                   heard |-> heard, answered |-> answered, shown |-> applied, seen |-> 0]
    /\ UNCHANGED <<log, noticed, heard, answered, applied, role>>

\* The client has seen the last write that another server has answered.
ReceiveConnect ==
    /\ role = "SERVING" /\ read.stage = "NONE"
    /\ read' = [Ended(IF MayAccept(answered, applied) THEN "ACCEPTED"
                      ELSE IF DelaysSession(answered) THEN "CONNECTING" ELSE "REFUSED", applied)
                    EXCEPT !.seen = answered, !.heard = heard, !.awaited = heard]
    /\ UNCHANGED <<log, noticed, heard, answered, applied, role>>

\* A waiting read is answered before the next transaction is applied, also in a hold, or it becomes due.
ApplyNext ==
    /\ applied < Len(log)
    /\ applied' = applied + 1
    /\ \E stage \in {"ANSWERED"} \cup (IF MayPostpone THEN {"DUE"} ELSE {}) :
          read' = IF read.stage = "WAITING" /\ MayAnswer(applied') THEN Ended(stage, applied')
                  ELSE IF read.stage = "CONNECTING" /\ read.awaited = applied' THEN Ended("ACCEPTED", applied')
                  ELSE read
    /\ UNCHANGED <<log, noticed, heard, answered, role>>

AnswerDue ==
    /\ read.stage = "DUE"
    /\ read' = Ended("ANSWERED", applied)
    /\ UNCHANGED <<log, noticed, heard, answered, applied, role>>

\* The commit is overdue, or the server has returned to the same leader without it.
StopWaiting ==
    /\ read.stage = "WAITING"
    /\ read' = Ended("GIVEN UP", applied)
    /\ UNCHANGED <<log, noticed, heard, answered, applied, role>>

LeaveRole ==
    /\ role = "SERVING" /\ read.stage \in {"WAITING", "DUE"}
    /\ role' = "HOLDING"
    /\ UNCHANGED <<log, noticed, heard, answered, applied, read>>

\* The server has applied the history of the next leader, which has all answered writes.
ServeAgain ==
    /\ role = "HOLDING" /\ read.stage = "WAITING" /\ answered <= applied
    /\ role' = "NEXT"
    /\ log' = SubSeq(log, 1, applied)
    /\ read' = Ended("ANSWERED", applied)
    /\ UNCHANGED <<noticed, heard, answered, applied>>
-----------------------------------------------------------------------------
Init ==
    /\ log = <<>> /\ noticed = 0 /\ heard = 0 /\ answered = 0 /\ applied = 0 /\ role = "SERVING"
    /\ read = [stage |-> "NONE", kind |-> "node", node |-> Root, awaited |-> 0,
               heard |-> 0, answered |-> 0, shown |-> 0, seen |-> 0]

\* A run ends with the answer.
Next ==
    /\ read.stage \in {"NONE", "WAITING", "DUE", "CONNECTING"}
    /\ \/ ProposeChange \/ Notify \/ HearNotice \/ AnswerElsewhere \/ ApplyNext
       \/ ReceiveRead \/ ReceiveConnect \/ AnswerDue \/ StopWaiting \/ LeaveRole \/ ServeAgain

Spec == Init /\ [][Next]_vars
-----------------------------------------------------------------------------
\* The answer is the same as after n transactions, or it is newer.
Reflects(n) == n <= read.shown \/ Answer(read.kind, read.node, read.shown) = Answer(read.kind, read.node, n)

\* A read reflects each transaction of which its server had a notice, unless that is never committed.
ReadIsFresh == read.stage = "ANSWERED" => Reflects(Least(read.heard, Len(log)))

\* A read at the leader reflects each write that any server had answered.
LeaderReadIsLatest == AtLeader /\ read.stage = "ANSWERED" => Reflects(read.answered)

\* A read waits only for a transaction that changes its answer.
WaitIsNeeded ==
    read.stage = "WAITING" => Answer(read.kind, read.node, read.awaited - 1) # Answer(read.kind, read.node, read.awaited)

\* A read does not wait for a notice that is younger than itself, so a stream of writes cannot starve it.
WaitIsBounded == read.stage = "WAITING" => applied < read.heard

\* A read does not show the write behind it.
ReadKeepsOrder == \A i \in 1..read.shown : ~log[i].isOwn

\* The new server of a client has all that this client has seen.
ClientSeesNoPast == read.stage = "ACCEPTED" => read.seen <= read.shown

\* A server refuses no client because of a write of which it has a notice, and a leader refuses none.
NoticedClientIsAccepted == read.stage = "REFUSED" => read.seen > read.heard /\ ~AtLeader
=============================================================================
