------------------------------- MODULE Links -------------------------------
(***************************************************************************)
(* The connections between election ports: one FIFO stream for each        *)
(* ordered pair of servers, with delays, losses and broken connections.    *)
(*                                                                         *)
(* Apache: QuorumCnxManager. Each peer has a send queue of capacity one. A *)
(* newer message replaces an older one that is not yet written to the      *)
(* socket (addToSendQueue). The server also remembers its last message to  *)
(* each peer, and sends it again when a new connection finds the queue     *)
(* empty (SendWorker.run, lastMessageSent).                                *)
(*                                                                         *)
(* One sequence stands for the send queue, the wire and the receive queue. *)
(* The next message can replace the last one, as if that was still in the  *)
(* send queue, or follow it. The sequence needs no maximum length, because *)
(* a server sends a different message only after its vote has changed, and *)
(* an equal one changes nothing.                                           *)
(***************************************************************************)
EXTENDS Votes, Sequences

CONSTANTS
    SendModes,      \* SUBSET {"queue", "replace"}: the effect of a send on an undelivered message
    RemembersLast   \* BOOLEAN: new connections send the last message again

ASSUME LinkAssumptions ==
    /\ SendModes \subseteq {"queue", "replace"}
    /\ SendModes # {}
    /\ RemembersLast \in BOOLEAN

VARIABLES
    \* wire[s][d]: notifications from s that d has not received, oldest first.
    wire,
    \* last[s][d]: the last notification from s to d, or Unheard; used only if RemembersLast.
    last,
    \* The pairs {s, d} that cannot reach each other on the election port and the quorum port.
    cut

LinkVars == <<wire, last, cut>>

WireTypeOK ==
    /\ DOMAIN wire = Server
    /\ \A s \in Server :
          /\ DOMAIN wire[s] = Server
          /\ wire[s][s] = <<>>
          /\ \A d \in Server : \A i \in 1..Len(wire[s][d]) : NotificationTypeOK(wire[s][d][i])

LastTypeOK ==
    /\ DOMAIN last = Server
    /\ \A s \in Server :
          /\ DOMAIN last[s] = Server
          /\ \A d \in Server : NotificationTypeOK(last[s][d])
          /\ ~RemembersLast => \A d \in Server : last[s][d] = Unheard

CutTypeOK == cut \subseteq {{s, d} : s, d \in Server}

LinksInit ==
    /\ wire = [s \in Server |-> [d \in Server |-> <<>>]]
    /\ last = [s \in Server |-> [d \in Server |-> Unheard]]
    /\ cut = {}

(***************************************************************************)
(* The undelivered sequence after one more message is sent. Without a      *)
(* connection, only the send queue remains, which holds one message.       *)
(***************************************************************************)
Extended(pending, note, mode, connected) ==
    IF ~connected THEN <<note>>
    ELSE IF pending = <<>> THEN <<note>>
    ELSE IF pending[Len(pending)] = note THEN pending
    ELSE IF mode = "replace" THEN [pending EXCEPT ![Len(pending)] = note]
    ELSE Append(pending, note)

(***************************************************************************)
(* The wires and remembered messages after s sent `note` to each of        *)
(* `peers`, starting from the wires in `current`. `modes` contains a mode  *)
(* for each peer, because each peer has its own send queue. `reachable`    *)
(* are the peers with a connection.                                        *)
(***************************************************************************)
AfterSend(current, s, peers, note, modes, reachable) ==
    [current EXCEPT ![s] =
        [d \in Server |->
            IF d \in peers THEN Extended(current[s][d], note, modes[d], d \in reachable)
            ELSE current[s][d]]]

AfterRemember(s, peers, note) ==
    IF RemembersLast
    THEN [last EXCEPT ![s] = [d \in Server |-> IF d \in peers THEN note ELSE last[s][d]]]
    ELSE last

\* The wires after d received the oldest message from s.
AfterTake(s, d) == [wire EXCEPT ![s] = [wire[s] EXCEPT ![d] = Tail(wire[s][d])]]

\* A new connection: if the queue is empty, the last message is sent again.
Repeated(pending, lastSent) ==
    IF pending = <<>> /\ lastSent # Unheard THEN <<lastSent>> ELSE pending

\* No message is on its way between servers that can reach each other.
AllDelivered == \A s, d \in Server : wire[s][d] = <<>> \/ {s, d} \in cut
=============================================================================
