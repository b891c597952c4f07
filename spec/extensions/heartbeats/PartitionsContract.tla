------------------------- MODULE PartitionsContract -------------------------
(***************************************************************************)
(* The decisions of module Partitions, as one server takes them from the   *)
(* heartbeats that it has received. Module ElectionTrace and the runs with *)
(* a clock judge the decisions of the code by these operators. ViewsAgree  *)
(* in module Partitions compares them with its own rules, if the           *)
(* heartbeats are up to date.                                              *)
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
-----------------------------------------------------------------------------
\* The rules below need facts that traces lack: `own`, the server's own heartbeat, the fields
\* `appointed`, `failures` and `aside` of heartbeats, and two more fields of the view:
\*   weightless   the servers that never lead
\*   looked       the beats for which the server has looked for a leader; 0 if it has a role

\* For this number of beats, the votes alone find the newest history.
VotingBeats  == 4
IsOverdue(v) == v.looked >= VotingBeats

ReachesQuorum(v) == QuorumWith(v, Voter \ v.silent)

\* A server can step aside after this number of failed terms; see module Backstops.
FailuresMin == 2

\* The server reaches a quorum without newer histories. Of the servers that are not intact, only `fillers` count.
Fit(v, fillers) ==
    LET Refuses(t) == IF v.peers[t].intact THEN ~NotNewer(v.peers[t].history, v.history) ELSE t \notin fillers
    IN  QuorumWith(v, (Voter \ v.silent) \ {t \in HeardVoters(v) : Refuses(t)})

\* The whole heartbeat. The contract leaves open which servers under repair count for the fitness.
MaySend(v, own) ==
    /\ MayReport(v, own.free, own.ready)
    /\ own.ready <=> own.free /\ own.intact /\ v.self \in Voter \ v.weightless /\ ReachesFreeQuorum(v)
    /\ IF own.aside THEN ~own.fit /\ own.failures >= FailuresMin
       ELSE IF ~IsOverdue(v) THEN own.fit <=> ReachesQuorum(v)
       ELSE IF own.fit THEN Fit(v, Voter) ELSE ~Fit(v, {})
    /\ own.epoch = v.epoch
    /\ own.state = "LOOKING" \/ (v.leader = v.self /\ v.epoch = 0) => own.history = v.history

\* The votes for the candidate c count.
Accepts(v, c) == c \notin v.silent /\ (c \in DOMAIN v.peers => v.peers[c].fit)

\* The best other candidate, or 0.
Choice(v) ==
    LET Stands(c)    == LET peer == v.peers[c]
                        IN  /\ peer.epoch = 0 /\ NotNewer(v.history, peer.history)
                            /\ MayJoin(v, c) \/ (peer.state = "LOOKING" /\ peer.fit /\ peer.intact)
        candidates   == {c \in HeardVoters(v) \ v.weightless : Stands(c)}
        Better(a, b) == IF v.peers[a].history = v.peers[b].history THEN a > b
                        ELSE NotNewer(v.peers[b].history, v.peers[a].history)
    IN  IF candidates = {} THEN 0 ELSE CHOOSE c \in candidates : \A d \in candidates : ~Better(d, c)

\* Of the leaders that are not established yet, a server joins only its choice, that of its vote, or a successor.
\* One that steps aside sends no votes, so it does not wait for those of the others.
MayChoose(v, own, vote, l) ==
    /\ MayJoin(v, l)
    /\ \/ v.peers[l].epoch # 0
       \/ v.peers[l].appointed /\ NotNewer(v.history, v.peers[l].history)
       \/ l \in {vote, Choice(v)} /\ (IsOverdue(v) \/ ~ReachesQuorum(v) \/ own.aside)

\* The successor can lead, and the learners that hear its name are a quorum with the leader.
MayName(v, successor) ==
    LET able == {t \in v.learners \ v.silent : t \in DOMAIN v.peers => v.peers[t].intact}
    IN  successor \in (able \cap Voter) \ v.weightless /\ QuorumWith(v, able)

\* The server sends no votes for a while.
MayAbstain(v) == ~QuorumWith(v, HeardVoters(v))

\* The fair steps of module Partitions. After a beat, none of these is true.
MustLeave(v, own) == own.free /\ v.leader # 0 /\ (own.ready \/ \E t \in HeardVoters(v) : v.peers[t].ready)

MustJoin(v, own, vote) ==
    LET unfit == v.self \in Voter /\ ~own.fit
    IN  /\ own.intact /\ (unfit \/ IsOverdue(v))
        /\ \E l \in Voter : MayJoin(v, l) /\ (v.peers[l].epoch # 0 \/ l = IF unfit THEN Choice(v) ELSE vote)

\* A quorum of votes is left to the ordinary election, which also goes first beside a server that steps aside.
MustLead(v, own, vote, voters) ==
    /\ own.ready /\ own.fit /\ vote = v.self /\ MayLead(v, voters) /\ ~QuorumWith(v, voters)
    /\ IsOverdue(v) \/ \A t \in HeardVoters(v) : ~v.peers[t].aside
=============================================================================
