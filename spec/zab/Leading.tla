------------------------------ MODULE Leading ------------------------------
(***************************************************************************)
(* The leader: epoch discovery, synchronization of learners, broadcast.    *)
(*                                                                         *)
(* FOLLOWERINFO from a quorum                                              *)
(*    -> write acceptedEpoch  -> LEADERINFO                                *)
(* ACKEPOCH from a quorum                                                  *)
(*    -> write currentEpoch   -> DIFF, TRUNC or SNAP ... NEWLEADER         *)
(* ACK of NEWLEADER from a quorum                                          *)
(*    -> epoch is established -> UPTODATE                                  *)
(*                                                                         *)
(* Apache: Leader.lead, getEpochToPropose, waitForEpochAck,                *)
(* waitForNewLeaderAck, LearnerHandler.run, processAck, tryToCommit.       *)
(***************************************************************************)
EXTENDS SyncDecision

\* The leader l and its learners with one of these places.
Those(l, places) == {l} \cup {s \in Server : at[l][s] \in places}

\* A quorum for discovery or synchronization. Observers do not count.
Counted(set) == IsQuorum(set)

Told == {"INFO", "ACKEPOCH", "REJOINED", "SYNCING", "SYNCED", "SERVING"}
EpochAcked == {"ACKEPOCH", "SYNCING", "SYNCED", "SERVING"}
NewLeaderAcked == {"SYNCED", "SERVING"}
Forwarded == {"SYNCING", "SYNCED", "SERVING"}

(***************************************************************************)
(* The leader's record of a learner belongs to their connection. After a   *)
(* new connection, older acknowledgements do not count, because            *)
(* synchronization may remove those transactions again.                    *)
(***************************************************************************)
WithRecord(l, s, value) == [told EXCEPT ![l][s] = value]
CountsAcks(l, s) == at[l][s] \in NewLeaderAcked

(***************************************************************************)
(* A server becomes leader, and the others connect to it.                  *)
(***************************************************************************)
\* Higher than every epoch that the leader or one of these learners has promised.
ProposedEpoch(l, told_) == Max({accepted[l]} \cup told_) + 1

Lead(l) ==
    /\ role[l] = "LOOKING"
    /\ l \in Voter
    /\ accepted[l] < MaxEpoch
    /\ MayLead(l)
    /\ role' = [role EXCEPT ![l] = "LEADING"]
    /\ phase' = [phase EXCEPT ![l] = "DISCOVERY"]
    /\ at' = [at EXCEPT ![l] = Nowhere]
    /\ told' = [told EXCEPT ![l] = Nothing]
    /\ IF IsQuorum({l})
       THEN /\ epoch' = [epoch EXCEPT ![l] = ProposedEpoch(l, {})]
            /\ todo' = [todo EXCEPT ![l] = @ \o <<AcceptTask(ProposedEpoch(l, {}))>>]
       ELSE UNCHANGED <<epoch, todo>>
    /\ UNCHANGED <<diskVars, leader, mode, barred, treeVars, pending, commitQueue, channel, cut, faults, ghostVars>>

(***************************************************************************)
(* FOLLOWERINFO. A quorum of these fixes the epoch. The leader promises it *)
(* itself before it sends it to learners.                                  *)
(***************************************************************************)
\* The leader has chosen this epoch before, and written it to acceptedEpoch.
TellsEpoch(l, chosen) == chosen # 0 /\ epoch[l] = chosen /\ accepted[l] = chosen

HearFollowerInfo(l, s) ==
    /\ role[l] = "LEADING"
    /\ at[l][s] = "CONNECTED"
    /\ Incoming(s, l, "FOLLOWERINFO")
    /\ LET e      == channel[s][l][1].epoch
           quorum == Counted(Those(l, Told) \cup {s})
           fixed  == ProposedEpoch(l, {e} \cup {told[l][x] : x \in {x \in Server : at[l][x] = "INFO"}})
           fixes  == epoch[l] = 0 /\ quorum /\ fixed <= MaxEpoch
           chosen == IF fixes THEN fixed ELSE epoch[l]
       IN  /\ at' = [at EXCEPT ![l][s] = "INFO"]
           /\ told' = WithRecord(l, s, e)
           /\ epoch' = [epoch EXCEPT ![l] = chosen]
           /\ todo' = IF fixes THEN [todo EXCEPT ![l] = @ \o <<AcceptTask(fixed)>>] ELSE todo
           /\ channel' = After(l, s, IF TellsEpoch(l, chosen) THEN To(s, <<LeaderInfo(chosen)>>) ELSE Silent)
    /\ UNCHANGED <<diskVars, role, phase, leader, mode, barred, treeVars, pending, commitQueue, cut, faults, ghostVars>>

\* acceptedEpoch is written.
LeaderPromised(l) ==
    /\ channel' = After(l, Nobody, [s \in Server |-> IF at[l][s] = "INFO" THEN <<LeaderInfo(epoch[l])>> ELSE <<>>])
    /\ todo' = [todo EXCEPT ![l] = Tail(@) \o (IF IsQuorum({l}) THEN <<CurrentTask(epoch[l])>> ELSE <<>>)]
    /\ UNCHANGED <<roleVars, treeVars, pending, commitQueue, at, told, ghostVars>>

(***************************************************************************)
(* ACKEPOCH. The leader refuses a learner with a newer history; that       *)
(* learner will win the next election. A learner that had already promised *)
(* the epoch is synchronized, but does not count here.                     *)
(***************************************************************************)
MoreRecent(ack, l) ==
    ack.epoch > current[l] \/ (ack.epoch = current[l] /\ ack.zxid > processed[l])

Refuses(l, ack) == ~ack.rejoins /\ MoreRecent(ack, l)

HearAckEpoch(l, s) ==
    /\ role[l] = "LEADING"
    /\ at[l][s] = "INFO"
    /\ Incoming(s, l, "ACKEPOCH")
    /\ LET ack     == channel[s][l][1]
           place   == IF ack.rejoins THEN "REJOINED" ELSE "ACKEPOCH"
           decided == phase[l] # "DISCOVERY"
           quorum  == Counted(Those(l, EpochAcked) \cup (IF place \in EpochAcked THEN {s} ELSE {}))
           asked   == \E i \in 1..Len(todo[l]) : todo[l][i].task = "current"
       IN  /\ ~Refuses(l, ack)
           /\ at' = [at EXCEPT ![l][s] = IF decided THEN "SYNCING" ELSE place]
           /\ told' = WithRecord(l, s, IF decided THEN 0 ELSE ack.zxid)
           /\ todo' = IF ~decided /\ quorum /\ ~asked
                      THEN [todo EXCEPT ![l] = @ \o <<CurrentTask(epoch[l])>>] ELSE todo
           /\ channel' = After(l, s, IF decided THEN To(s, SyncPackets(l, s, ack.zxid)) ELSE Silent)
    /\ UNCHANGED <<diskVars, roleVars, treeVars, pending, commitQueue, cut, faults, ghostVars>>

\* The leader closes the connection.
RefuseLearner(l, s) ==
    /\ role[l] = "LEADING"
    /\ at[l][s] = "INFO"
    /\ Incoming(s, l, "ACKEPOCH")
    /\ Refuses(l, channel[s][l][1])
    /\ at' = [at EXCEPT ![l][s] = "NONE"]
    /\ told' = WithRecord(l, s, 0)
    /\ channel' = [channel EXCEPT ![s][l] = <<>>]
    /\ UNCHANGED <<diskVars, roleVars, treeVars, pending, commitQueue, todo, cut, faults, ghostVars>>

(***************************************************************************)
(* The epoch is established when a quorum holds the leader's history       *)
(* durably in this epoch.                                                  *)
(***************************************************************************)
Established(l, places) ==
    /\ phase' = [phase EXCEPT ![l] = "BROADCAST"]
    /\ at' = [at EXCEPT ![l] = [s \in Server |-> IF places[s] = "SYNCED" THEN "SERVING" ELSE places[s]]]
    /\ initial' = Append(initial, [epoch |-> epoch[l], leader |-> l, history |-> tree[l]])
    /\ committed' = IF IsPrefix(committed, tree[l]) THEN tree[l] ELSE committed

Uptodates(places) == [s \in Server |-> IF places[s] = "SYNCED" THEN <<Uptodate>> ELSE <<>>]

\* The learners that wait until the leader has written currentEpoch.
Waiting == {"ACKEPOCH", "REJOINED"}

\* currentEpoch is written: the leader synchronizes the waiting learners.
LeaderAdopted(l) ==
    LET waits(s) == at[l][s] \in Waiting
        places   == [s \in Server |-> IF waits(s) THEN "SYNCING" ELSE at[l][s]]
    IN  /\ told' = [told EXCEPT ![l] = [s \in Server |-> IF waits(s) THEN 0 ELSE told[l][s]]]
        /\ channel' = After(l, Nobody, [s \in Server |-> IF waits(s) THEN SyncPackets(l, s, told[l][s]) ELSE <<>>])
        /\ todo' = [todo EXCEPT ![l] = Tail(@)]
        /\ IF IsQuorum({l})
           THEN Established(l, places)
           ELSE /\ phase' = [phase EXCEPT ![l] = "SYNCHRONIZATION"]
                /\ at' = [at EXCEPT ![l] = places]
                /\ UNCHANGED ghostVars
    /\ UNCHANGED <<role, leader, epoch, mode, barred, treeVars, pending, commitQueue>>

\* Learners serve clients only after the epoch is established, because the initial history can
\* contain uncommitted transactions until then.
TellsUptodate(l) == phase[l] = "BROADCAST"

HearNewLeaderAck(l, s) ==
    /\ role[l] = "LEADING"
    /\ at[l][s] = "SYNCING"
    /\ Incoming(s, l, "ACK")
    /\ channel[s][l][1].zxid = Marker(epoch[l])
    /\ LET places == [at[l] EXCEPT ![s] = "SYNCED"]
           quorum == Counted(Those(l, NewLeaderAcked) \cup {s})
       IN  IF TellsUptodate(l)
           THEN /\ at' = [at EXCEPT ![l][s] = "SERVING"]
                /\ channel' = After(l, s, To(s, <<Uptodate>>))
                /\ UNCHANGED <<phase, ghostVars>>
           ELSE IF quorum
           THEN Established(l, places) /\ channel' = After(l, s, Uptodates(places))
           ELSE /\ at' = [at EXCEPT ![l] = places]
                /\ channel' = After(l, s, Silent)
                /\ UNCHANGED <<phase, ghostVars>>
    /\ UNCHANGED <<diskVars, role, leader, epoch, mode, barred, treeVars, pending, commitQueue, todo, told, cut, faults>>

(***************************************************************************)
(* Broadcast. A proposal is committed when a quorum has it on disk, in the *)
(* order of zxids.                                                         *)
(***************************************************************************)
LogsTo(l) == LastZxid(Durable(l))

Acknowledged(l, zxid, told_) ==
    (IF LogsTo(l) >= zxid THEN {l} ELSE {})
        \cup {s \in Server : CountsAcks(l, s) /\ told_[s] >= zxid}

CanCommit(set) == IsQuorum(set)

\* The number of outstanding proposals that can be committed with these acknowledgements.
Committable(l, told_, has) ==
    LET quorum(i) == CanCommit({s \in Voter : s \in Acknowledged(l, pending[l][i].zxid, told_) \/ (s = l /\ has >= pending[l][i].zxid)})
    IN  Max({0} \cup {n \in 1..Len(pending[l]) : \A i \in 1..n : quorum(i)})

CommitPackets(l, txns) ==
    [s \in Server |->
        IF at[l][s] \notin Forwarded THEN <<>>
        ELSE IF s \in Voter THEN [i \in 1..Len(txns) |-> Commit(txns[i].zxid)]
        ELSE [i \in 1..Len(txns) |-> Inform(txns[i])]]

\* The first n outstanding proposals are committed.
Committing(l, n) ==
    LET txns == First(pending[l], n)
        all  == CommittedHistory(l) \o txns
    IN  /\ pending' = [pending EXCEPT ![l] = From(@, n + 1)]
        /\ window' = [window EXCEPT ![l] = WithCommit(@, txns)]
        /\ committed' = IF IsPrefix(committed, all) THEN all ELSE committed
        /\ IF CommitThread
           THEN commitQueue' = [commitQueue EXCEPT ![l] = @ \o txns] /\ UNCHANGED <<tree, processed>>
           ELSE /\ tree' = [tree EXCEPT ![l] = @ \o txns]
                /\ processed' = [processed EXCEPT ![l] = IF n = 0 THEN @ ELSE txns[n].zxid]
                /\ UNCHANGED commitQueue

LastProposed(l) == Max({LastZxid(CommittedHistory(l) \o pending[l]), Marker(epoch[l])})

\* The epoch has no zxid left.
Exhausted(l) == IsMarker(LastProposed(l) + 1)

Propose(l) ==
    /\ role[l] = "LEADING"
    /\ phase[l] = "BROADCAST"
    /\ ~Exhausted(l)
    /\ faults.txns < MaxTxns
    /\ LET txn == Txn(LastProposed(l) + 1, l)
       IN  /\ pending' = [pending EXCEPT ![l] = Append(@, txn)]
           /\ todo' = [todo EXCEPT ![l] = Append(@, AppendTask(txn))]
           /\ channel' = After(l, Nobody, [s \in Server |->
                 IF s \in Voter /\ at[l][s] \in Forwarded THEN <<Proposal(txn)>> ELSE <<>>])
    /\ faults' = [faults EXCEPT !.txns = @ + 1]
    /\ UNCHANGED <<diskVars, roleVars, treeVars, commitQueue, learnerVars, cut, ghostVars>>

HearAck(l, s) ==
    /\ role[l] = "LEADING"
    /\ at[l][s] \in {"SYNCED", "SERVING"}
    /\ Incoming(s, l, "ACK")
    /\ LET zxid  == channel[s][l][1].zxid
           told_ == IF IsMarker(zxid) THEN told[l] ELSE [told[l] EXCEPT ![s] = Max({@, zxid})]
           n     == Committable(l, told_, 0)
       IN  /\ told' = [told EXCEPT ![l] = told_]
           /\ Committing(l, n)
           /\ channel' = After(l, s, CommitPackets(l, First(pending[l], n)))
    /\ UNCHANGED <<diskVars, roleVars, todo, at, cut, faults, initial>>

\* The leader's own log contains everything up to `zxid`.
LeaderLogged(l, zxid) ==
    LET n == IF phase[l] = "BROADCAST" THEN Committable(l, told[l], zxid) ELSE 0
    IN  /\ Committing(l, n)
        /\ channel' = After(l, Nobody, CommitPackets(l, First(pending[l], n)))
        /\ UNCHANGED <<roleVars, learnerVars, initial>>
=============================================================================
