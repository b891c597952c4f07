---------------------------- MODULE RecoveryTree ----------------------------
(***************************************************************************)
(* The parts of a server's database that recovery can damage: a tree of    *)
(* two nodes with the stat fields that a replay can get wrong, sessions    *)
(* and ephemeral nodes. The same rules apply a transaction for the first   *)
(* time and replay it over a fuzzy snapshot. Such a snapshot can already   *)
(* contain part of the transaction, and later ones.                        *)
(*                                                                         *)
(* Apache: DataTree.processTxn, createNode, deleteNode, killSession.       *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, FormerConstants

CONSTANTS
    Operations,     \* [zxid -> sequence of operations]: a multi has more than one
    Terms           \* the terms of the ensemble around this server, see below

Zxid(epochPart, counter) == 16 * epochPart + counter
EpochOf(someZxid)        == someZxid \div 16
CounterOf(someZxid)      == someZxid % 16

\* Transaction z can directly follow `before` in one history; 0 precedes every first
\* transaction.
Follows(z, before) ==
    \/ EpochOf(z) = EpochOf(before) /\ CounterOf(z) = CounterOf(before) + 1
    \/ EpochOf(z) > EpochOf(before) /\ CounterOf(z) = 1

Larger(a, b)  == IF a > b THEN a ELSE b
Smaller(a, b) == IF a < b THEN a ELSE b

(***************************************************************************)
(* The tree. Paths outside the domain do not exist; `data` stands for the  *)
(* version. cversion is the stored value, which counts creations.          *)
(***************************************************************************)
Path        == {"/", "/a", "/a/b"}
ParentOf(p) == IF p = "/a/b" THEN "/a" ELSE "/"
ChildrenIn(nodes, p) == {q \in DOMAIN nodes : q # "/" /\ ParentOf(q) = p}

Node(z, owner) ==
    [czxid |-> z, mzxid |-> z, pzxid |-> z, version |-> 0, cversion |-> 0, owner |-> owner]

EmptyTree     == [p \in {"/"} |-> Node(0, 0)]
EmptyDatabase == [nodes |-> EmptyTree, sessions |-> {}, zxid |-> 0]

Put(nodes, p, node) == [q \in DOMAIN nodes \cup {p} |-> IF q = p THEN node ELSE nodes[q]]

(***************************************************************************)
(* Operations as a transaction contains them. The new version, and the     *)
(* parent's new cversion, are absolute values (PrepRequestProcessor), so   *)
(* repeating an operation has no effect.                                   *)
(***************************************************************************)
Create(p, owner, parentCversion) ==
    [type |-> "create", path |-> p, owner |-> owner, number |-> parentCversion, paths |-> {}]
Delete(p) ==
    [type |-> "delete", path |-> p, owner |-> 0, number |-> 0, paths |-> {}]
SetData(p, version) ==
    [type |-> "setData", path |-> p, owner |-> 0, number |-> version, paths |-> {}]
CreateSession(id) ==
    [type |-> "createSession", path |-> "/", owner |-> id, number |-> 0, paths |-> {}]
CloseSession(id, paths) ==
    [type |-> "closeSession", path |-> "/", owner |-> id, number |-> 0, paths |-> paths]

\* A creation raises the parent's cversion, and the parent's pzxid with it.
Raised(nodes, parent, z, cversion) ==
    IF cversion > nodes[parent].cversion
    THEN [nodes EXCEPT ![parent].cversion = cversion, ![parent].pzxid = z]
    ELSE nodes

AfterCreate(nodes, z, op) ==
    LET parent == ParentOf(op.path)
    IN  IF parent \notin DOMAIN nodes THEN nodes        \* NONODE: a later delete explains it
        ELSE IF op.path \in DOMAIN nodes                \* NODEEXISTS: only the parent is corrected
        THEN Raised(nodes, parent, z, op.number)
        ELSE Put(Raised(nodes, parent, z, op.number), op.path, Node(z, op.owner))

\* Nodes below a deleted node are unreachable, and are overwritten when they are created again.
AfterDelete(nodes, z, p) ==
    LET kept   == {q \in DOMAIN nodes : q # p /\ (q = "/" \/ ParentOf(q) # p)}
        rest   == [q \in kept |-> nodes[q]]
        parent == ParentOf(p)
    IN  IF parent \in kept THEN [rest EXCEPT ![parent].pzxid = Larger(@, z)] ELSE rest

AfterSetData(nodes, z, op) ==
    IF op.path \in DOMAIN nodes
    THEN [nodes EXCEPT ![op.path].version = op.number, ![op.path].mzxid = z]
    ELSE nodes

RECURSIVE AfterDeletes(_, _, _)
AfterDeletes(nodes, z, paths) ==
    IF paths = {} THEN nodes
    ELSE LET p == CHOOSE q \in paths : TRUE
         IN  AfterDeletes(AfterDelete(nodes, z, p), z, paths \ {p})

EphemeralsOf(nodes, id) == {p \in DOMAIN nodes : nodes[p].owner = id}

(***************************************************************************)
(* The ephemeral nodes that closeSession deletes.                          *)
(***************************************************************************)
Doomed(nodes, op) == EphemeralsOf(nodes, op.owner) \cup op.paths

\* The database without its zxid, which changes only with a transaction's last operation.
AfterOperation(db, z, op) ==
    CASE op.type = "create"        -> [db EXCEPT !.nodes = AfterCreate(@, z, op)]
      [] op.type = "delete"        -> [db EXCEPT !.nodes = AfterDelete(@, z, op.path)]
      [] op.type = "setData"       -> [db EXCEPT !.nodes = AfterSetData(@, z, op)]
      [] op.type = "createSession" -> [db EXCEPT !.sessions = @ \cup {op.owner}]
      [] OTHER -> [db EXCEPT !.sessions = @ \ {op.owner},
                             !.nodes = AfterDeletes(@, z, Doomed(db.nodes, op))]

RECURSIVE AfterOperations(_, _, _)
AfterOperations(db, z, ops) ==
    IF ops = <<>> THEN [db EXCEPT !.zxid = z]
    ELSE AfterOperations(AfterOperation(db, z, Head(ops)), z, Tail(ops))

RECURSIVE Replayed(_, _)
Replayed(db, zxids) ==
    IF zxids = <<>> THEN db
    ELSE Replayed(AfterOperations(db, Head(zxids), Operations[Head(zxids)]), Tail(zxids))

(***************************************************************************)
(* The terms of the ensemble around this server. The leader of term k      *)
(* starts with the first `initial` transactions of its history,            *)
(* synchronizes them, and proposes the rest in its epoch. `committed` of   *)
(* them are committed. `from` was its currentEpoch when it was elected.    *)
(* Two histories that share a transaction are equal up to it, and          *)
(* committed transactions are in all later histories.                      *)
(***************************************************************************)
PositionIn(history, z) ==
    IF \E i \in DOMAIN history : history[i] = z THEN CHOOSE i \in DOMAIN history : history[i] = z ELSE 0

\* The number of transactions that two terms share.
Common(k, l) ==
    CHOOSE n \in 0..Len(Terms[k].history) :
        /\ n <= Len(Terms[l].history)
        /\ \A i \in 1..n : Terms[k].history[i] = Terms[l].history[i]
        /\ \/ n = Len(Terms[k].history) \/ n = Len(Terms[l].history)
           \/ Terms[k].history[n + 1] # Terms[l].history[n + 1]

HistoriesAgree ==
    \A k, l \in DOMAIN Terms :
        /\ \A i \in DOMAIN Terms[k].history :
              LET j == PositionIn(Terms[l].history, Terms[k].history[i])
              IN  j # 0 => (j = i /\ i <= Common(k, l))
        /\ k < l => (Terms[k].epoch < Terms[l].epoch /\ Terms[k].committed <= Smaller(Common(k, l), Terms[l].initial))

HistoriesAreProper ==
    \A k \in DOMAIN Terms : LET term == Terms[k] IN
        /\ term.initial <= Len(term.history) /\ term.committed <= Len(term.history)
        /\ term.from < term.epoch
        /\ \A i \in DOMAIN term.history :
              /\ Follows(term.history[i], IF i = 1 THEN 0 ELSE term.history[i - 1])
              /\ (EpochOf(term.history[i]) = term.epoch) <=> (i > term.initial)

ASSUME HistoriesAgree /\ HistoriesAreProper

\* All transactions, the history that ends with each, and the state after that history.
Zxids == UNION {{Terms[k].history[i] : i \in DOMAIN Terms[k].history} : k \in DOMAIN Terms}

HistoryTo == [z \in Zxids \cup {0} |->
    IF z = 0 THEN <<>>
    ELSE LET k == CHOOSE k \in DOMAIN Terms : PositionIn(Terms[k].history, z) # 0
         IN  SubSeq(Terms[k].history, 1, PositionIn(Terms[k].history, z))]

LongestHistory == CHOOSE n \in {Len(Terms[k].history) : k \in DOMAIN Terms} :
    \A k \in DOMAIN Terms : Len(Terms[k].history) <= n

StateAt == [z \in Zxids \cup {0} |-> Replayed(EmptyDatabase, HistoryTo[z])]
=============================================================================
