----------------------------- MODULE Histories -----------------------------
(***************************************************************************)
(* Transactions and histories, which are sequences of transactions. A zxid *)
(* is a pair (epoch, counter), packed into one number as in module Votes.  *)
(* The zxid with counter 0 is the marker of an epoch; no transaction has   *)
(* it. A faulty protocol can give two different transactions the same      *)
(* zxid. Therefore a transaction also contains its proposer.               *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CounterLimit == 16
Marker(epoch) == CounterLimit * epoch
EpochOf(zxid) == zxid \div CounterLimit
CounterOf(zxid) == zxid % CounterLimit
IsMarker(zxid) == CounterOf(zxid) = 0

Txn(zxid, by) == [zxid |-> zxid, by |-> by]

LastZxid(history) == IF history = <<>> THEN 0 ELSE history[Len(history)].zxid

UpTo(history, zxid) == SelectSeq(history, LAMBDA txn : txn.zxid <= zxid)
Above(history, zxid) == SelectSeq(history, LAMBDA txn : txn.zxid > zxid)

First(history, n) == SubSeq(history, 1, n)
From(history, n) == SubSeq(history, n, Len(history))

IsPrefix(one, other) ==
    Len(one) <= Len(other) /\ \A i \in 1..Len(one) : one[i] = other[i]

Comparable(one, other) == IsPrefix(one, other) \/ IsPrefix(other, one)

Contains(history, zxid) == \E i \in 1..Len(history) : history[i].zxid = zxid

(***************************************************************************)
(* The zxids that can follow `zxid` in a history without a gap: the next   *)
(* one of the same epoch, or the first of a later epoch.                   *)
(***************************************************************************)
Follows(zxid, next) ==
    \/ next = zxid + 1
    \/ EpochOf(next) > EpochOf(zxid) /\ CounterOf(next) = 1

Gapless(history) ==
    \A i \in 2..Len(history) : Follows(history[i - 1].zxid, history[i].zxid)

Max(numbers) == CHOOSE n \in numbers : \A m \in numbers : n >= m
=============================================================================
