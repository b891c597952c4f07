----------------------------- MODULE ZabLearner -----------------------------
(***************************************************************************)
(* The phases of a learner: it promises the epoch, takes over the leader's *)
(* history, adopts the epoch, and logs proposals.                          *)
(*                                                                         *)
(* acceptedEpoch on disk                       -> ACKEPOCH                 *)
(* history flushed, then currentEpoch on disk  -> ACK of NEWLEADER         *)
(* UPTODATE received, transaction flushed      -> ACK of the transaction   *)
(*                                                                         *)
(* A write and its acknowledgement are one step. A crash between them      *)
(* would only lose the acknowledgement, as a broken connection does.       *)
(*                                                                         *)
(* Apache: Learner.registerWithLeader, Learner.syncWithLeader,             *)
(* SyncRequestProcessor.                                                   *)
(***************************************************************************)
EXTENDS ZabTerm

Learns(f) == ~Looks(f) /\ ~Leads(f)
Heard(f)  == stream[f].open

(***************************************************************************)
(* FOLLOWERINFO. The learner's acknowledgements on an earlier connection   *)
(* no longer count, because synchronization may remove those transactions  *)
(* and send them again.                                                    *)
(***************************************************************************)
Follow(f, l) ==
    LET r == HearsInfo(l, [lead[l] EXCEPT !.acked[f] = 0], f)
    IN  /\ Looks(f)
        /\ f # l
        /\ Leads(l)
        /\ Apart("links") \/ lead[l].epoch = 0 \/ SaidEpoch(f) <= lead[l].epoch
        /\ leader' = [leader EXCEPT ![f] = l]
        /\ mandate' = mandate \ {f}
        /\ PromisesOwn(l, r)
        /\ Publishes(l, [Now(l) EXCEPT !.lead = r,
                                       !.phase[f] = "DISCOVERY",
                                       !.learners = @ \cup {f},
                                       !.stream[f] = [NoStream EXCEPT !.open = TRUE]])
        /\ UNCHANGED <<currentEpoch, history, durable, counters>>

(***************************************************************************)
(* LEADERINFO and ACKEPOCH. A learner that had already promised the epoch  *)
(* does not count again. While the leader waits for promises, it refuses a *)
(* learner with a newer history (Leader.waitForEpochAck), unless it adopts *)
(* the epoch before it reads the learner's answer.                         *)
(***************************************************************************)
MoreRecent(f, l) ==
    \/ currentEpoch[f] > currentEpoch[l]
    \/ currentEpoch[f] = currentEpoch[l] /\ LastZxid(history[f]) > LastZxid(lead[l].log)

Promises(f) ==
    /\ Learns(f)
    /\ phase[f] = "DISCOVERY"
    /\ stream[f].epoch > SaidEpoch(f)
    /\ acceptedEpoch' = [acceptedEpoch EXCEPT ![f] = stream[f].epoch]
    /\ UNCHANGED <<currentEpoch, counters>>

Refused(f) == Heard(f) /\ phase[leader[f]] = "DISCOVERY" /\ MoreRecent(f, leader[f])

AcceptEpoch(f) ==
    /\ Promises(f)
    /\ ~Refused(f) \/ Apart("packets")
    /\ IF Heard(f) /\ phase[leader[f]] = "DISCOVERY" /\ ~Refused(f)
       THEN Says(leader[f], [lead[leader[f]] EXCEPT !.promised = @ \cup {f}])
       ELSE UNCHANGED <<phase, tree, stream, lead>>
    /\ UNCHANGED <<history, durable, leader, mandate>>

BeRefused(f) ==
    /\ IF Apart("packets")
       THEN /\ Learns(f) /\ phase[f] = "DISCOVERY"
            /\ stream[f].epoch # 0 /\ acceptedEpoch[f] = stream[f].epoch
            /\ UNCHANGED <<acceptedEpoch, currentEpoch, counters>>
       ELSE Promises(f)
    /\ Refused(f)
    /\ IF Apart("links")
       THEN /\ stream' = [stream EXCEPT ![f].open = FALSE]
            /\ UNCHANGED <<history, durable, leader, phase, tree, lead, mandate>>
       ELSE EndRoles({f}, history, {})

(***************************************************************************)
(* Synchronization. DIFF, TRUNC and SNAP have the same result: the         *)
(* learner's history becomes that of the leader, and grows with it. An     *)
(* observer gets only transactions that are committed, or will be          *)
(* committed with the epoch.                                               *)
(***************************************************************************)
Ready(f) ==
    /\ Learns(f)
    /\ Heard(f)
    /\ phase[f] = "DISCOVERY"
    /\ stream[f].epoch # 0
    /\ acceptedEpoch[f] = stream[f].epoch
    /\ phase[leader[f]] \in {"SYNCHRONIZATION", "BROADCAST"}

SyncHistory(f) ==
    LET r == lead[leader[f]]
    IN  IF f \in Voter \/ phase[leader[f]] # "BROADCAST" THEN r.log ELSE First(r.log, r.committed)

SyncStream(f) ==
    LET r == lead[leader[f]]
    IN  [stream[f] EXCEPT
            !.history = SyncHistory(f),
            !.initial = Len(SyncHistory(f)),
            !.sure = IF phase[leader[f]] = "BROADCAST" THEN r.committed ELSE Len(r.log)]

StartsSync(f) ==
    Publishes(leader[f], [Now(leader[f]) EXCEPT !.phase[f] = "SYNCHRONIZATION", !.stream[f] = SyncStream(f)])

\* The log of f after its synchronization.
TakenOver(f) == SyncHistory(f)

SetsHistory(s, new, flushed) ==
    /\ history' = [history EXCEPT ![s] = new]
    /\ durable' = [durable EXCEPT ![s] = flushed]

StartSync(f) ==
    /\ Apart("log")
    /\ Ready(f)
    /\ StartsSync(f)
    /\ UNCHANGED <<diskVars, leader, mandate, counters>>

TakeHistory(f) ==
    /\ Apart("sync")
    /\ ~Apart("log")
    /\ Ready(f)
    /\ SetsHistory(f, TakenOver(f), Len(TakenOver(f)))
    /\ StartsSync(f)
    /\ UNCHANGED <<acceptedEpoch, currentEpoch, leader, mandate, counters>>

(***************************************************************************)
(* The steps of synchronization. A truncation never removes a transaction  *)
(* that may be committed. It can remove later ones, which the leader sends *)
(* again. A snapshot replaces the whole history at once.                   *)
(***************************************************************************)
Truncate(f, n) ==
    /\ Apart("log")
    /\ phase[f] = "SYNCHRONIZATION"
    /\ Learns(f)
    /\ n \in Shared(history[f], First(stream[f].history, stream[f].sure))..(Len(history[f]) - 1)
    /\ ~IsPrefix(history[f], stream[f].history) \/ Apart("links")
    /\ SetsHistory(f, First(history[f], n), Min(durable[f], n))
    /\ UNCHANGED <<acceptedEpoch, currentEpoch, leader, phase, tree, stream, lead, mandate, counters>>

InstallSnapshot(f, n) ==
    /\ Apart("log")
    /\ phase[f] = "SYNCHRONIZATION"
    /\ Learns(f)
    /\ n \in Shared(history[f], stream[f].history)..stream[f].initial
    /\ SetsHistory(f, First(stream[f].history, n), n)
    /\ UNCHANGED <<acceptedEpoch, currentEpoch, leader, phase, tree, stream, lead, mandate, counters>>

(***************************************************************************)
(* The learner acknowledges NEWLEADER. It need not wait until proposals    *)
(* received meanwhile are logged; it acknowledges them after UPTODATE.     *)
(***************************************************************************)
ReachesInitial(f, h) == LastZxid(h) >= LastZxid(First(stream[f].history, stream[f].initial))

Taken(f) == ReachesInitial(f, Durable(f)) /\ IsPrefix(history[f], stream[f].history)

Raised(f) == [currentEpoch EXCEPT ![f] = stream[f].epoch]

\* The number of transactions of its leader's log that s has, if its own log holds `written`.
HasOf(r, written) == Len(UpTo(r.log, LastZxid(written)))

SaysNewLeaderAck(f, now, written) ==
    LET l      == leader[f]
        serves == phase[l] = "BROADCAST"
        synced == lead[l].synced \cup {f}
        fixes  == ~serves /\ ~Apart("count") /\ EnoughAcks(synced)
        kept   == IF (serves \/ fixes) /\ ~Apart("evidence") THEN {} ELSE synced
        r      == [lead[l] EXCEPT !.synced = kept,
                                  !.committed = IF fixes THEN Len(lead[l].log) ELSE @]
    IN  IF Heard(f)
        THEN Publishes(l, [now EXCEPT
                !.lead = IF serves /\ ~Apart("delivery") THEN Acks(r, f, HasOf(r, written)) ELSE r,
                !.phase[f] = "ACKNOWLEDGED",
                !.phase[l] = IF fixes THEN "BROADCAST" ELSE @])
        ELSE /\ phase' = [phase EXCEPT ![f] = "ACKNOWLEDGED"]
             /\ UNCHANGED <<tree, stream, lead>>

TakeEpoch(f) ==
    /\ Learns(f)
    /\ phase[f] = "SYNCHRONIZATION"
    /\ Taken(f)
    /\ currentEpoch' = Raised(f)
    /\ SaysNewLeaderAck(f, Now(leader[f]), Durable(f))
    /\ UNCHANGED <<acceptedEpoch, history, durable, leader, mandate, counters>>

\* Synchronization in one step.
Synchronize(f) ==
    /\ ~Apart("sync")
    /\ Ready(f)
    /\ SetsHistory(f, SyncHistory(f), Len(SyncHistory(f)))
    /\ currentEpoch' = [currentEpoch EXCEPT ![f] = stream[f].epoch]
    /\ SaysNewLeaderAck(f, [Now(leader[f]) EXCEPT !.stream[f] = SyncStream(f)], SyncHistory(f))
    /\ UNCHANGED <<acceptedEpoch, leader, mandate, counters>>

(***************************************************************************)
(* UPTODATE. Some transactions committed since the start of                *)
(* synchronization may already be applied.                                 *)
(***************************************************************************)
Uptodate(f) ==
    /\ Apart("delivery")
    /\ Learns(f)
    /\ phase[f] = "ACKNOWLEDGED"
    /\ stream[f].uptodate
    /\ IF Heard(f)
       THEN LET r == lead[leader[f]]
            IN  Sends(leader[f], [Now(leader[f]) EXCEPT !.lead = Acks(r, f, HasOf(r, Durable(f))),
                                                        !.phase[f] = "BROADCAST"])
       ELSE UNCHANGED <<stream, lead>>
    /\ phase' = [phase EXCEPT ![f] = "BROADCAST"]
    /\ \E n \in stream[f].sure..IF Apart("packets") THEN Known(f) ELSE stream[f].sure :
          tree' = [tree EXCEPT ![f] = First(stream[f].history, n)]
    /\ UNCHANGED <<diskVars, leader, mandate, counters>>
=============================================================================
