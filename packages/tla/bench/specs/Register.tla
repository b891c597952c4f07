------------------------------ MODULE Register ------------------------------
(***************************************************************************)
(* A register on several replicas, which clients read and write through    *)
(* quorums. All messages that were ever sent are one set.                  *)
(*                                                                         *)
(* A client reads the values of a quorum and selects the newest one. To    *)
(* write, it creates an even newer one. Then it stores that value on a     *)
(* quorum.                                                                 *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
    Replica,   \* the replicas
    Writer,    \* the clients that write, numbers greater than 0
    Reader     \* the clients that read, numbers greater than 0

VARIABLES
    stored,    \* the newest tag on each replica
    client,    \* the phase and tag of each client, and the newest finished tag when it began
    sent,      \* all messages; they are never removed, so each can be delivered several times
    done       \* ghost variable: the newest tag of a finished operation

vars == <<stored, client, sent, done>>

Client  == Writer \cup Reader
Quorums == {Q \in SUBSET Replica : 2 * Cardinality(Q) > Cardinality(Replica)}

(***************************************************************************)
(* Tags order the written values: first by their number, then by their     *)
(* writer.                                                                 *)
(***************************************************************************)
Tag   == [number : 0..Cardinality(Writer), writer : Writer \cup {0}]
First == [number |-> 0, writer |-> 0]

Newer(a, b) == a.number > b.number \/ (a.number = b.number /\ a.writer > b.writer)

Newest(tags) == CHOOSE a \in tags : \A b \in tags : ~Newer(b, a)

Phases == {"idle", "asking", "storing", "over"}

Message ==
         [kind : {"ask"}, client : Client]
    \cup [kind : {"answer"}, client : Client, replica : Replica, tag : Tag]
    \cup [kind : {"store"}, client : Client, tag : Tag]
    \cup [kind : {"stored"}, client : Client, replica : Replica]

Init ==
    /\ stored = [r \in Replica |-> First]
    /\ client = [c \in Client |-> [phase |-> "idle", known |-> First, tag |-> First]]
    /\ sent = {}
    /\ done = First

Ask(c) ==
    /\ client[c].phase = "idle"
    /\ client' = [client EXCEPT ![c].phase = "asking", ![c].known = done]
    /\ sent' = sent \cup {[kind |-> "ask", client |-> c]}
    /\ UNCHANGED <<stored, done>>

\* A replica answers a read. It answers again if it has stored another tag since.
Answer(r) ==
    /\ \E m \in sent :
          /\ m.kind = "ask"
          /\ client[m.client].phase = "asking"
          /\ LET answer == [kind |-> "answer", client |-> m.client, replica |-> r, tag |-> stored[r]]
             IN answer \notin sent /\ sent' = sent \cup {answer}
    /\ UNCHANGED <<stored, client, done>>

Store(c) ==
    /\ client[c].phase = "asking"
    /\ LET answers == {m \in sent : m.kind = "answer" /\ m.client = c}
       IN \E Q \in Quorums :
             /\ Q \subseteq {m.replica : m \in answers}
             /\ LET found == Newest({m.tag : m \in {n \in answers : n.replica \in Q}})
                    tag   == IF c \in Writer THEN [number |-> found.number + 1, writer |-> c] ELSE found
                IN /\ client' = [client EXCEPT ![c].phase = "storing", ![c].tag = tag]
                   /\ sent' = sent \cup {[kind |-> "store", client |-> c, tag |-> tag]}
    /\ UNCHANGED <<stored, done>>

ReplicaStores(r) ==
    /\ \E m \in sent :
          /\ m.kind = "store"
          /\ [kind |-> "stored", client |-> m.client, replica |-> r] \notin sent
          /\ stored' = [stored EXCEPT ![r] = IF Newer(m.tag, @) THEN m.tag ELSE @]
          /\ sent' = sent \cup {[kind |-> "stored", client |-> m.client, replica |-> r]}
    /\ UNCHANGED <<client, done>>

Finish(c) ==
    /\ client[c].phase = "storing"
    /\ {m.replica : m \in {n \in sent : n.kind = "stored" /\ n.client = c}} \in Quorums
    /\ client' = [client EXCEPT ![c].phase = "over"]
    /\ done' = Newest({done, client[c].tag})
    /\ UNCHANGED <<stored, sent>>

Next ==
    \/ \E c \in Client : Ask(c) \/ Store(c) \/ Finish(c)
    \/ \E r \in Replica : Answer(r) \/ ReplicaStores(r)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
TypeOK ==
    /\ stored \in [Replica -> Tag]
    /\ client \in [Client -> [phase : Phases, known : Tag, tag : Tag]]
    /\ sent \subseteq Message
    /\ done \in Tag

\* An operation sees all operations that had finished when it began. A written tag is newer than theirs.
Atomic ==
    \A c \in Client :
        client[c].phase \in {"storing", "over"} =>
            IF c \in Writer THEN Newer(client[c].tag, client[c].known)
                            ELSE ~Newer(client[c].known, client[c].tag)

\* The tags of finished operations are stored on a quorum.
DoneIsStored == {r \in Replica : ~Newer(done, stored[r])} \in Quorums

\* Two writers never use the same tag.
TagsDiffer ==
    \A c, d \in Writer :
        c /= d /\ client[c].phase = "over" /\ client[d].phase = "over" => client[c].tag /= client[d].tag
=============================================================================
