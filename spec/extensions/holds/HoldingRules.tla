---------------------------- MODULE HoldingRules ----------------------------
(***************************************************************************)
(* The decisions of one server about a held connection, as functions of    *)
(* its own state. Module Holding joins them to a protocol. Module          *)
(* FailOverTrace applies them to the traces of real servers.               *)
(*                                                                         *)
(* Requests and transactions have a `kind` and an `xid`. A client numbers  *)
(* the requests of each connection anew, so an xid does not identify a     *)
(* write.                                                                  *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANT Mutants    \* the active errors; {} for the correct protocol

Mutant(name) == name \in Mutants

\* The requests that need a transaction: "write", and "end" of the session.
WritesOf(pending) == SelectSeq(pending, LAMBDA request : request.kind # "sync")

(***************************************************************************)
(* TRUE if a transaction of the session is the result of a connection's    *)
(* oldest unanswered write. `isLater` is TRUE if the leader has proposed   *)
(* it after it has accepted the connection.                                *)
(*                                                                         *)
(*   ExpiryAnswers: an expiry, which has the xid 0, answers a write with   *)
(*     this xid.                                                           *)
(*   LostSyncBlocks: a write gets no answer behind a sync whose answer was *)
(*     lost with the leader.                                               *)
(*   WriteMadeTwice: a transaction answers no write in a hold.             *)
(***************************************************************************)
Answers(txn, pending, isLater, isHeld) ==
    /\ isLater /\ txn.kind \in {"write", "refusal", "end"} /\ WritesOf(pending) # <<>>
    /\ Head(WritesOf(pending)).xid = txn.xid
    /\ txn.kind = "end" => Head(WritesOf(pending)).kind = "end" \/ Mutant("ExpiryAnswers")
    /\ ~(isHeld /\ Head(pending).kind = "sync" /\ Mutant("LostSyncBlocks"))
    /\ ~(isHeld /\ Mutant("WriteMadeTwice"))

\* The requests behind the oldest write. Its transaction also answers the syncs before it.
RECURSIVE AfterAnswer(_)
AfterAnswer(pending) == IF Head(pending).kind = "sync" THEN AfterAnswer(Tail(pending)) ELSE Tail(pending)

\* GateStaysOpen: output is sent in a hold.
MayOutput(isHeld) == ~isHeld \/ Mutant("GateStaysOpen")

(***************************************************************************)
(* A new leader knows no owners of sessions. So a server must have seen    *)
(* the record of each move since it has accepted a connection.             *)
(*                                                                         *)
(*   HoldsAfterAnyLeader: it holds after a leader that records no moves.   *)
(*   SkipsEpoch: it continues after a missed epoch, whose leader may have  *)
(*     recorded none.                                                      *)
(***************************************************************************)
MayHold(leaderRecords) == leaderRecords \/ Mutant("HoldsAfterAnyLeader")
MayContinue(formerEpoch, epoch, allRecord) == epoch <= formerEpoch + 1 \/ allRecord \/ Mutant("SkipsEpoch")

(***************************************************************************)
(* The same leader can still commit the writes that it got before the      *)
(* hold. So the hold lasts until this leader has answered a sync.          *)
(*                                                                         *)
(*   RepeatsInSameEpoch: the hold ends at once.                            *)
(***************************************************************************)
NeedsBarrier(formerEpoch, epoch, writes) == epoch = formerEpoch /\ writes # <<>> /\ ~Mutant("RepeatsInSameEpoch")

\* WriteNotRepeated: the unanswered writes are not sent to the leader again.
Repeated(pending) == IF Mutant("WriteNotRepeated") THEN <<>> ELSE WritesOf(pending)
=============================================================================
