----------------------------- MODULE Broadcast -----------------------------
(***************************************************************************)
(* A model of atomic broadcast with the size of a real protocol, for       *)
(* measurements of the engines. The election of a leader is one atomic     *)
(* step.                                                                   *)
(*                                                                         *)
(* A leader and its followers agree on an epoch (discovery), on a history  *)
(* (synchronization) and on further transactions (broadcast). A server     *)
(* that crashes loses its role and keeps its disk.                         *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
    Server,        \* the servers, which are numbers
    MaxEpoch,      \* the newest epoch that a leader can choose
    MaxRequests,   \* the number of transactions
    MaxCrashes     \* the number of crashes

ASSUME /\ Server \subseteq Nat /\ IsFiniteSet(Server)
       /\ MaxEpoch \in Nat /\ MaxRequests \in Nat /\ MaxCrashes \in Nat

VARIABLES
    role,          \* the role of each server
    phase,         \* the phase of the protocol in which each server is
    leader,        \* the leader that each server follows; a leader follows itself
    accepted,      \* on disk: the newest accepted epoch
    current,       \* on disk: the epoch of the last leader with which the server was synchronized
    log,           \* on disk: the transactions, oldest first
    committed,     \* the number of transactions that each server knows to be committed
    joined,        \* of a leader: the accepted epochs that it has received, by server
    promised,      \* of a leader: the servers that have accepted its epoch and receive its proposals
    acked,         \* of a leader: the number of transactions that each server has logged; -1 before its first answer
    link,          \* the messages in transit, by sender and receiver
    used,          \* the numbers of requests and crashes so far
    delivered      \* ghost variable: the longest committed history

disk     == <<accepted, current, log>>
learners == <<joined, promised, acked>>
vars     == <<role, phase, leader, disk, committed, learners, link, used, delivered>>

Nobody  == 0
Quorums == {Q \in SUBSET Server : 2 * Cardinality(Q) > Cardinality(Server)}
Roles   == {"down", "looking", "following", "leading"}
Phases  == {"none", "discovery", "synchronization", "broadcast"}

Max(S) == CHOOSE n \in S : \A m \in S : m <= n

(***************************************************************************)
(* Transactions have the epoch of their leader and a counter.              *)
(***************************************************************************)
Transaction == [epoch : 1..MaxEpoch, counter : 1..MaxRequests]

LastEpoch(h)   == IF h = <<>> THEN 0 ELSE h[Len(h)].epoch
LastCounter(h) == IF h = <<>> THEN 0 ELSE h[Len(h)].counter

\* True if a server with current epoch e and log h may lead one with current epoch f and log i.
AtLeast(e, h, f, i) ==
    \/ e > f
    \/ e = f /\ LastEpoch(h) > LastEpoch(i)
    \/ e = f /\ LastEpoch(h) = LastEpoch(i) /\ LastCounter(h) >= LastCounter(i)

IsPrefixOf(h, i) == Len(h) <= Len(i) /\ \A n \in 1..Len(h) : h[n] = i[n]

Message ==
         [kind : {"FOLLOWERINFO", "LEADERINFO"}, epoch : 0..MaxEpoch]
    \cup [kind : {"ACKEPOCH"}, epoch : 0..MaxEpoch, log : Seq(Transaction)]
    \cup [kind : {"NEWLEADER"}, epoch : 1..MaxEpoch, log : Seq(Transaction)]
    \cup [kind : {"PROPOSAL"}, transaction : Transaction]
    \cup [kind : {"ACK", "UPTODATE", "COMMIT"}, count : 0..MaxRequests]

(***************************************************************************)
(* Messages between two servers keep their order.                          *)
(***************************************************************************)
FirstIs(s, t, kind) == link[s][t] /= <<>> /\ Head(link[s][t]).kind = kind

Send(s, t, m) == link' = [link EXCEPT ![s][t] = Append(@, m)]

\* s receives the first message from t, and sends m back.
Reply(s, t, m) == link' = [link EXCEPT ![t][s] = Tail(@), ![s][t] = Append(@, m)]

Take(s, t) == link' = [link EXCEPT ![t][s] = Tail(@)]

\* s receives the first message from t, and sends m to all servers in S.
ReplyAll(s, t, S, m) ==
    link' = [link EXCEPT
        ![t] = [@ EXCEPT ![s] = Tail(@)],
        ![s] = [d \in Server |-> IF d \in S THEN Append(link[s][d], m) ELSE link[s][d]]]

(***************************************************************************)
(* Removes the roles of the servers in S. Their connections are closed, so *)
(* other servers forget their answers.                                     *)
(***************************************************************************)
LoseRole(S, as) ==
    /\ role' = [s \in Server |-> IF s \in S THEN as ELSE role[s]]
    /\ phase' = [s \in Server |-> IF s \in S THEN "none" ELSE phase[s]]
    /\ leader' = [s \in Server |-> IF s \in S THEN Nobody ELSE leader[s]]
    /\ joined' = [s \in Server |-> IF s \in S THEN <<>> ELSE [t \in DOMAIN joined[s] \ S |-> joined[s][t]]]
    /\ promised' = [s \in Server |-> IF s \in S THEN {} ELSE promised[s] \ S]
    /\ acked' = [s \in Server |-> [t \in Server |-> IF s \in S \/ t \in S THEN -1 ELSE acked[s][t]]]
    /\ link' = [s \in Server |-> [t \in Server |-> IF s \in S \/ t \in S THEN <<>> ELSE link[s][t]]]

Init ==
    /\ role = [s \in Server |-> "looking"]
    /\ phase = [s \in Server |-> "none"]
    /\ leader = [s \in Server |-> Nobody]
    /\ accepted = [s \in Server |-> 0]
    /\ current = [s \in Server |-> 0]
    /\ log = [s \in Server |-> <<>>]
    /\ committed = [s \in Server |-> 0]
    /\ joined = [s \in Server |-> <<>>]
    /\ promised = [s \in Server |-> {}]
    /\ acked = [s \in Server |-> [t \in Server |-> -1]]
    /\ link = [s \in Server |-> [t \in Server |-> <<>>]]
    /\ used = [requests |-> 0, crashes |-> 0]
    /\ delivered = <<>>

(***************************************************************************)
(* Election in one step: a quorum of servers that look for a leader elects *)
(* one whose disk is at least as good as those of the others.              *)
(***************************************************************************)
Elect(l, Q) ==
    /\ l \in Q
    /\ \A s \in Q : role[s] = "looking"
    /\ \A s \in Q : AtLeast(current[l], log[l], current[s], log[s])
    /\ Max({accepted[s] : s \in Q}) < MaxEpoch
    /\ role' = [s \in Server |-> IF s = l THEN "leading" ELSE IF s \in Q THEN "following" ELSE role[s]]
    /\ phase' = [s \in Server |-> IF s \in Q THEN "discovery" ELSE phase[s]]
    /\ leader' = [s \in Server |-> IF s \in Q THEN l ELSE leader[s]]
    /\ link' = [s \in Server |-> IF s \in Q \ {l}
                                 THEN [link[s] EXCEPT ![l] = <<[kind |-> "FOLLOWERINFO", epoch |-> accepted[s]]>>]
                                 ELSE link[s]]
    /\ joined' = [joined EXCEPT ![l] = [s \in {l} |-> accepted[l]]]
    /\ UNCHANGED <<disk, committed, promised, acked, used, delivered>>

\* A server that looks for a leader finds an existing one.
Follow(s, l) ==
    /\ role[s] = "looking" /\ role[l] = "leading"
    /\ role' = [role EXCEPT ![s] = "following"]
    /\ phase' = [phase EXCEPT ![s] = "discovery"]
    /\ leader' = [leader EXCEPT ![s] = l]
    /\ Send(s, l, [kind |-> "FOLLOWERINFO", epoch |-> accepted[s]])
    /\ UNCHANGED <<disk, committed, learners, used, delivered>>

(***************************************************************************)
(* Discovery. The leader chooses an epoch that is newer than all accepted  *)
(* epochs of a quorum.                                                     *)
(***************************************************************************)
LeaderReceivesFollowerInfo(l, s) ==
    /\ role[l] = "leading" /\ FirstIs(s, l, "FOLLOWERINFO")
    /\ LET epochs   == [t \in DOMAIN joined[l] \cup {s} |->
                        IF t = s THEN Head(link[s][l]).epoch ELSE joined[l][t]]
           chosen == 1 + Max({epochs[t] : t \in DOMAIN epochs})
       IN /\ joined' = [joined EXCEPT ![l] = epochs]
          /\ IF phase[l] = "discovery" /\ accepted[l] = joined[l][l]
             THEN IF DOMAIN epochs \in Quorums
                  THEN /\ accepted' = [accepted EXCEPT ![l] = chosen]
                       /\ promised' = [promised EXCEPT ![l] = {l}]
                       /\ ReplyAll(l, s, DOMAIN epochs \ {l}, [kind |-> "LEADERINFO", epoch |-> chosen])
                  ELSE Take(l, s) /\ UNCHANGED <<accepted, promised>>
             ELSE /\ Reply(l, s, [kind |-> "LEADERINFO", epoch |-> accepted[l]])
                  /\ UNCHANGED <<accepted, promised>>
    /\ UNCHANGED <<role, phase, leader, current, log, committed, acked, used, delivered>>

FollowerReceivesLeaderInfo(s, l) ==
    /\ leader[s] = l /\ role[s] = "following" /\ phase[s] = "discovery" /\ FirstIs(l, s, "LEADERINFO")
    /\ LET epoch == Head(link[l][s]).epoch
       IN IF epoch >= accepted[s]
          THEN /\ accepted' = [accepted EXCEPT ![s] = epoch]
               /\ phase' = [phase EXCEPT ![s] = "synchronization"]
               /\ Reply(s, l, [kind |-> "ACKEPOCH", epoch |-> current[s], log |-> log[s]])
               /\ UNCHANGED <<role, leader, learners>>
          ELSE /\ LoseRole({s}, "looking")
               /\ UNCHANGED accepted
    /\ UNCHANGED <<current, log, committed, used, delivered>>

(***************************************************************************)
(* Synchronization. A leader gives up if a follower has a better history.  *)
(* Otherwise it sends its own history, and then all new transactions.      *)
(***************************************************************************)
NewLeader(l) == [kind |-> "NEWLEADER", epoch |-> accepted[l], log |-> log[l]]

LeaderReceivesAckEpoch(l, s) ==
    /\ role[l] = "leading" /\ FirstIs(s, l, "ACKEPOCH")
    /\ LET m    == Head(link[s][l])
           with == promised[l] \cup {s}
       IN IF ~AtLeast(current[l], log[l], m.epoch, m.log)
          THEN /\ LoseRole({l}, "looking")
               /\ UNCHANGED current
          ELSE /\ promised' = [promised EXCEPT ![l] = with]
               /\ CASE phase[l] /= "discovery" ->
                         Reply(l, s, NewLeader(l)) /\ UNCHANGED <<phase, current, acked>>
                    [] phase[l] = "discovery" /\ with \in Quorums ->
                         /\ phase' = [phase EXCEPT ![l] = "synchronization"]
                         /\ current' = [current EXCEPT ![l] = accepted[l]]
                         /\ acked' = [acked EXCEPT ![l][l] = Len(log[l])]
                         /\ ReplyAll(l, s, with \ {l}, NewLeader(l))
                    [] OTHER -> Take(l, s) /\ UNCHANGED <<phase, current, acked>>
               /\ UNCHANGED <<role, leader, joined>>
    /\ UNCHANGED <<accepted, log, committed, used, delivered>>

FollowerReceivesNewLeader(s, l) ==
    /\ leader[s] = l /\ phase[s] = "synchronization" /\ FirstIs(l, s, "NEWLEADER")
    /\ LET m == Head(link[l][s])
       IN /\ current' = [current EXCEPT ![s] = m.epoch]
          /\ log' = [log EXCEPT ![s] = m.log]
          /\ Reply(s, l, [kind |-> "ACK", count |-> Len(m.log)])
    /\ UNCHANGED <<role, phase, leader, accepted, committed, learners, used, delivered>>

FollowerReceivesUpToDate(s, l) ==
    /\ leader[s] = l /\ phase[s] = "synchronization" /\ FirstIs(l, s, "UPTODATE")
    /\ phase' = [phase EXCEPT ![s] = "broadcast"]
    /\ committed' = [committed EXCEPT ![s] = Head(link[l][s]).count]
    /\ Take(s, l)
    /\ UNCHANGED <<role, leader, disk, learners, used, delivered>>

(***************************************************************************)
(* Broadcast.                                                              *)
(***************************************************************************)
ClientRequest(l) ==
    /\ role[l] = "leading" /\ phase[l] = "broadcast"
    /\ used.requests < MaxRequests
    /\ used' = [used EXCEPT !.requests = @ + 1]
    /\ LET counter == IF LastEpoch(log[l]) = current[l] THEN LastCounter(log[l]) + 1 ELSE 1
           new     == [epoch |-> current[l], counter |-> counter]
       IN /\ log' = [log EXCEPT ![l] = Append(@, new)]
          /\ acked' = [acked EXCEPT ![l][l] = Len(log[l]) + 1]
          /\ link' = [link EXCEPT ![l] = [t \in Server |->
                IF t \in promised[l] \ {l} THEN Append(@[t], [kind |-> "PROPOSAL", transaction |-> new]) ELSE @[t]]]
    /\ UNCHANGED <<role, phase, leader, accepted, current, committed, joined, promised, delivered>>

FollowerReceivesProposal(s, l) ==
    /\ leader[s] = l /\ role[s] = "following" /\ FirstIs(l, s, "PROPOSAL")
    /\ log' = [log EXCEPT ![s] = Append(@, Head(link[l][s]).transaction)]
    /\ Reply(s, l, [kind |-> "ACK", count |-> Len(log[s]) + 1])
    /\ UNCHANGED <<role, phase, leader, accepted, current, committed, learners, used, delivered>>

(***************************************************************************)
(* With its first acknowledgement, a server is synchronized. When a quorum *)
(* is synchronized, the whole history of the leader is committed. Later    *)
(* acknowledgements commit single transactions.                            *)
(***************************************************************************)
LeaderReceivesAck(l, s) ==
    /\ role[l] = "leading" /\ FirstIs(s, l, "ACK")
    /\ LET count   == Head(link[s][l]).count
           now     == [acked[l] EXCEPT ![s] = count]
           synced  == {t \in Server : now[t] >= 0}
           written == {n \in 0..Len(log[l]) : {t \in Server : now[t] >= n} \in Quorums}
           common  == IF written = {} THEN 0 ELSE Max(written)
       IN /\ acked' = [acked EXCEPT ![l] = now]
          /\ CASE phase[l] = "synchronization" /\ synced \in Quorums ->
                    /\ phase' = [phase EXCEPT ![l] = "broadcast"]
                    /\ committed' = [committed EXCEPT ![l] = Len(log[l])]
                    /\ ReplyAll(l, s, synced \ {l}, [kind |-> "UPTODATE", count |-> Len(log[l])])
               [] phase[l] = "broadcast" /\ acked[l][s] < 0 ->
                    /\ Reply(l, s, [kind |-> "UPTODATE", count |-> committed[l]])
                    /\ UNCHANGED <<phase, committed>>
               [] phase[l] = "broadcast" /\ acked[l][s] >= 0 /\ common > committed[l] ->
                    /\ committed' = [committed EXCEPT ![l] = common]
                    /\ ReplyAll(l, s, synced \ {l}, [kind |-> "COMMIT", count |-> common])
                    /\ UNCHANGED phase
               [] OTHER -> Take(l, s) /\ UNCHANGED <<phase, committed>>
          /\ delivered' = IF committed'[l] > Len(delivered) THEN SubSeq(log[l], 1, committed'[l]) ELSE delivered
    /\ UNCHANGED <<role, leader, disk, joined, promised, used>>

FollowerReceivesCommit(s, l) ==
    /\ leader[s] = l /\ phase[s] = "broadcast" /\ FirstIs(l, s, "COMMIT")
    /\ committed' = [committed EXCEPT ![s] = Max({@, Head(link[l][s]).count})]
    /\ Take(s, l)
    /\ UNCHANGED <<role, phase, leader, disk, learners, used, delivered>>

(***************************************************************************)
(* Faults and the reactions to them.                                       *)
(***************************************************************************)
Crash(s) ==
    /\ role[s] /= "down"
    /\ used.crashes < MaxCrashes
    /\ used' = [used EXCEPT !.crashes = @ + 1]
    /\ LoseRole({s}, "down")
    /\ committed' = [committed EXCEPT ![s] = 0]
    /\ UNCHANGED <<disk, delivered>>

Restart(s) ==
    /\ role[s] = "down"
    /\ role' = [role EXCEPT ![s] = "looking"]
    /\ UNCHANGED <<phase, leader, disk, committed, learners, link, used, delivered>>

\* A follower notices that its leader no longer leads.
FollowerGivesUp(s) ==
    /\ role[s] = "following" /\ role[leader[s]] /= "leading"
    /\ LoseRole({s}, "looking")
    /\ UNCHANGED <<disk, committed, used, delivered>>

\* A leader notices that it no longer has a quorum.
LeaderGivesUp(l) ==
    /\ role[l] = "leading"
    /\ {s \in Server : leader[s] = l} \notin Quorums
    /\ LoseRole({l}, "looking")
    /\ UNCHANGED <<disk, committed, used, delivered>>

Next ==
    \/ \E l \in Server, Q \in Quorums : Elect(l, Q)
    \/ \E s, l \in Server :
          \/ Follow(s, l)
          \/ LeaderReceivesFollowerInfo(l, s)
          \/ FollowerReceivesLeaderInfo(s, l)
          \/ LeaderReceivesAckEpoch(l, s)
          \/ FollowerReceivesNewLeader(s, l)
          \/ LeaderReceivesAck(l, s)
          \/ FollowerReceivesUpToDate(s, l)
          \/ FollowerReceivesProposal(s, l)
          \/ FollowerReceivesCommit(s, l)
    \/ \E s \in Server :
          \/ ClientRequest(s)
          \/ Crash(s)
          \/ Restart(s)
          \/ FollowerGivesUp(s)
          \/ LeaderGivesUp(s)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
TypeOK ==
    /\ role \in [Server -> Roles]
    /\ phase \in [Server -> Phases]
    /\ leader \in [Server -> Server \cup {Nobody}]
    /\ accepted \in [Server -> 0..MaxEpoch]
    /\ current \in [Server -> 0..MaxEpoch]
    /\ log \in [Server -> Seq(Transaction)]
    /\ committed \in [Server -> 0..MaxRequests]
    /\ \A s \in Server : DOMAIN joined[s] \subseteq Server
    /\ promised \in [Server -> SUBSET Server]
    /\ acked \in [Server -> [Server -> -1..MaxRequests]]
    /\ \A s, t \in Server : \A n \in DOMAIN link[s][t] : link[s][t][n] \in Message
    /\ used \in [requests : 0..MaxRequests, crashes : 0..MaxCrashes]
    /\ delivered \in Seq(Transaction)

\* Two leaders after the discovery have different epochs.
OneLeaderPerEpoch ==
    \A s, t \in Server :
        /\ role[s] = "leading" /\ phase[s] \in {"synchronization", "broadcast"}
        /\ role[t] = "leading" /\ phase[t] \in {"synchronization", "broadcast"}
        /\ current[s] = current[t]
        => s = t

\* If two logs contain the same transaction, they are equal up to that transaction.
SameHistory ==
    \A s, t \in Server : \A n \in 1..Len(log[s]) : \A m \in 1..Len(log[t]) :
        log[s][n] = log[t][m] => n = m /\ SubSeq(log[s], 1, n) = SubSeq(log[t], 1, m)

\* The committed histories of two servers never contradict each other.
CommittedAgree ==
    \A s \in Server :
        /\ committed[s] <= Len(log[s])
        /\ IsPrefixOf(SubSeq(log[s], 1, committed[s]), delivered)

\* All committed transactions are on the disks of a quorum.
CommittedIsDurable ==
    {s \in Server : IsPrefixOf(delivered, log[s])} \in Quorums

\* A leader that serves requests has all committed transactions, unless there is a newer leader.
LeaderIsComplete ==
    \A l \in Server :
        role[l] = "leading" /\ phase[l] = "broadcast"
            /\ (\A s \in Server : current[s] <= current[l]) => IsPrefixOf(delivered, log[l])

\* The epochs on a disk and in a log are in ascending order.
EpochsAscend ==
    \A s \in Server :
        /\ current[s] <= accepted[s]
        /\ LastEpoch(log[s]) <= current[s]
        /\ \A n \in 1..(Len(log[s]) - 1) : log[s][n].epoch <= log[s][n + 1].epoch
=============================================================================
