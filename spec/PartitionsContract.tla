------------------------- MODULE PartitionsContract -------------------------
(***************************************************************************)
(* The decisions of module Partitions, as one server takes them from the   *)
(* heartbeats that it has received. Module ElectionTrace judges the        *)
(* decisions of the code by these operators. ViewsAgree in module          *)
(* Partitions shows that they are its own rules, if the heartbeats are up  *)
(* to date.                                                                *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS Voter, Quorums

\* The operators take the view v of a server, a record with these fields:
\*   self
\*   leader     the server that it follows, itself if it leads, or 0
\*   epoch      the established epoch of its role, or 0
\*   history    a record of an epoch and a zxid
\*   silent     the servers whose links count as broken
\*   learners   the servers that are connected to this leader
\*   peers      the last heartbeat on each link that works, by sender: a record of
\*              state, epoch, history, and the flags intact, free, ready and fit

QuorumWith(v, servers) == ((servers \cup {v.self}) \cap Voter) \in Quorums
HeardVoters(v)         == Voter \cap DOMAIN v.peers
NotNewer(a, b)         == a.epoch < b.epoch \/ (a.epoch = b.epoch /\ a.zxid <= b.zxid)
SeesLaterEpoch(v)      == \E t \in HeardVoters(v) : v.peers[t].epoch > v.epoch

\* The server has lost its leader or its quorum.
MustBeFree(v) ==
    IF v.leader = v.self THEN v.epoch # 0 /\ ~QuorumWith(v, v.learners \ v.silent)
    ELSE IF v.leader \in DOMAIN v.peers THEN v.peers[v.leader].state = "LEADING" /\ v.peers[v.leader].free
    ELSE v.leader = 0 \/ v.leader \in v.silent

(***************************************************************************)
(* A server can also be free if its leader has another role or is          *)
(* outdated. An attempt to establish an epoch can end early: for the       *)
(* leader at any time, and for a follower if the leader is not fit.        *)
(***************************************************************************)
MayBeFree(v) ==
    \/ MustBeFree(v)
    \/ v.epoch # 0 /\ SeesLaterEpoch(v)
    \/ v.leader = v.self /\ v.epoch = 0
    \/ v.leader \in DOMAIN v.peers /\ (v.peers[v.leader].state # "LEADING" \/ ~v.peers[v.leader].fit)

ReachesFreeQuorum(v) == QuorumWith(v, {t \in HeardVoters(v) : v.peers[t].free /\ v.peers[t].intact})

\* The flags in the server's own heartbeats.
MayReport(v, free, ready) ==
    /\ IF free THEN MayBeFree(v) ELSE ~MustBeFree(v)
    /\ ready => free /\ ReachesFreeQuorum(v)

\* The server ends its role because of heartbeats. A leader can always give up before its epoch is established.
MayLeave(v) ==
    \/ v.leader = v.self /\ v.epoch = 0
    \/ /\ v.leader # 0 /\ MayBeFree(v)
       /\ ReachesFreeQuorum(v) \/ SeesLaterEpoch(v) \/ \E t \in HeardVoters(v) : v.peers[t].ready

\* The server follows l without a quorum of votes. The contract leaves open which of several leaders it takes.
MayJoin(v, l) == l \in HeardVoters(v) /\ v.peers[l].state = "LEADING" /\ ~v.peers[l].free

\* The server leads with the votes of `voters`, and counts on the servers that are not fit.
MayLead(v, voters) ==
    LET Follows(peer) == peer.state = "LOOKING" /\ peer.intact /\ ~peer.fit /\ NotNewer(peer.history, v.history)
    IN  QuorumWith(v, voters \cup {t \in HeardVoters(v) : Follows(v.peers[t])})

\* The leader names a successor, which has logged the zxid `logged`. Its own last proposal is `proposed`.
MayHandOver(v, successor, logged, proposed) ==
    /\ v.leader = v.self /\ v.epoch # 0
    /\ successor \in (v.learners \cap Voter) \ v.silent
    /\ logged >= proposed
=============================================================================
