---------------------------- MODULE SessionsTree ----------------------------
(***************************************************************************)
(* The part of the replicated state that concerns sessions: the open       *)
(* sessions, the owners and versions of ephemeral nodes, and the changes   *)
(* of their parent's children. The zxid of a transaction is its position   *)
(* in the log. If a proposal is lost, the next one gets the same position. *)
(* Real zxids differ by their epoch, but no server or client has seen the  *)
(* lost one.                                                               *)
(*                                                                         *)
(* Apache: DataTree.processTxn, killSession.                               *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, FormerConstants

CONSTANTS
    Client,         \* the clients; a session has the name of its client
    Path,           \* the possible ephemeral nodes, children of one parent; numbers for
                    \* sequential nodes
    Nobody,         \* no client, no server
    Begun           \* the sessions that exist at the start

Larger(one, other)  == IF one >= other THEN one ELSE other
Smaller(one, other) == IF one <= other THEN one ELSE other

(***************************************************************************)
(* A tree.                                                                 *)
(*   zxid: the last applied transaction                                    *)
(*   sessions: the session table                                           *)
(*   owner: the owner of each node; Nobody if the node does not exist      *)
(*   version: the number of changes of each node's data                    *)
(*   pzxid: the last transaction that changed the children of the parent   *)
(*   cversion: the number of nodes that were created below the parent      *)
(***************************************************************************)
EmptyTree ==
    [zxid |-> 0, sessions |-> Begun, owner |-> [p \in Path |-> Nobody], version |-> [p \in Path |-> 0],
     pzxid |-> 0, cversion |-> 0]

Exists(db, p)  == db.owner[p] # Nobody
NodesOf(db, c) == {p \in Path : db.owner[p] = c}

(***************************************************************************)
(* A transaction. `paths` are the nodes that it creates, deletes or sets;  *)
(* `turn` is that of its request, 0 without a client; `version` is the new *)
(* version of a set node, or the parent's new cversion after a creation. A *)
(* failed request becomes a transaction of type "error".                   *)
(***************************************************************************)
Txn(type, client, turn, paths, version) ==
    [type |-> type, client |-> client, turn |-> turn, paths |-> paths, version |-> version]

Creates(txn)         == txn.type \in {"create", "sequential"}
ChangesChildren(txn) == txn.type # "set" /\ txn.paths # {}

(***************************************************************************)
(* The end of a session deletes the nodes that the leader listed, and all  *)
(* other nodes that the session owns.                                      *)
(***************************************************************************)
DeletedByClose(db, txn) == txn.paths \cup NodesOf(db, txn.client)

Touched(db, txn) == IF txn.type = "set" THEN {} ELSE IF txn.type = "close" THEN DeletedByClose(db, txn) ELSE txn.paths

VersionAfter(db, txn, p) ==
    IF p \in Touched(db, txn) THEN 0 ELSE IF txn.type = "set" /\ p \in txn.paths THEN txn.version ELSE db.version[p]

(***************************************************************************)
(* The tree after a transaction.                                           *)
(***************************************************************************)
After(db, txn) ==
    LET z       == db.zxid + 1
        touched == Touched(db, txn)
        heir    == IF Creates(txn) THEN txn.client ELSE Nobody
    IN  [zxid     |-> z,
         sessions |-> CASE txn.type = "begin" -> db.sessions \cup {txn.client}
                        [] txn.type = "close" -> db.sessions \ {txn.client}
                        [] OTHER -> db.sessions,
         owner    |-> [p \in Path |-> IF p \in touched THEN heir ELSE db.owner[p]],
         version  |-> [p \in Path |-> VersionAfter(db, txn, p)],
         pzxid    |-> IF touched = {} THEN db.pzxid ELSE Larger(db.pzxid, z),
         cversion |-> IF Creates(txn) THEN Larger(db.cversion, txn.version) ELSE db.cversion]

RECURSIVE Replayed(_, _)
Replayed(db, txns) == IF txns = <<>> THEN db ELSE Replayed(After(db, Head(txns)), Tail(txns))

(***************************************************************************)
(* A copy written while transactions are applied: it has the sessions at   *)
(* the time of its label, the parent from a later time, and the parent's   *)
(* children from a still later time. Module Recovery has the general case. *)
(***************************************************************************)
FuzzyCopy(atLabel, atParent, atChildren) ==
    [atLabel EXCEPT !.pzxid = atParent.pzxid, !.cversion = atParent.cversion,
                    !.owner = atChildren.owner, !.version = atChildren.version]
=============================================================================
