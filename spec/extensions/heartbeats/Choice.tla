------------------------------- MODULE Choice -------------------------------
(***************************************************************************)
(* The election among zoocheck's servers. Each server reports only its own *)
(* status, and each rule is a function of the present statuses. So the     *)
(* next status corrects a wrong decision, without rounds.                  *)
(*                                                                         *)
(* 1. A server is electable if, by its own configuration, it reaches a     *)
(*    quorum that can follow it.                                           *)
(* 2. Each server reports its choice: the best electable server that it    *)
(*    reaches and can follow.                                              *)
(* 3. A server leads when a quorum chooses it, and gives up when too few   *)
(*    can establish its epoch.                                             *)
(* 4. A server follows its choice while that one says that it leads, or a  *)
(*    follower says so for it.                                             *)
(*                                                                         *)
(* The operators have the names of the functions in choice.ts.             *)
(***************************************************************************)
EXTENDS Naturals

\* The operators take the situation s of a server, a record with these fields:
\*   self
\*   voters, quorums   the servers with weight in its own configuration, and their quorums
\*   own               its history (an epoch and a zxid), availability and failedTerms
\*   lastEpoch         the latest epoch that it has promised, or has tried to join by hearsay
\*   stands            "yes", "leaving" if a change in its log removes it, or "never"
\*   statuses          the last status on each link that works, by sender, with the fields of status.ts
\*   absent            the servers that are known to be down or out of reach
\*   mayFollow         the leaders that the configuration and the guards of data allow
\*   mayFill           the sets of servers in which those under repair may fill the quorum

Nobody == 0

\* A single failed term can be bad luck.
FailedTermsMin == 2

Hears(s, t)    == t \in DOMAIN s.statuses
Counts(status) == status.availability \in {"intact", "new"}
IsUnderRepair(status) == status.availability \in {"repairing", "filling"}
IsOlder(a, b)  == a.epoch < b.epoch \/ (a.epoch = b.epoch /\ a.zxid < b.zxid)
Leads(status)  == status.state = "LEADING" /\ ~status.isLeaderless

\* The kind of quorum that the server has with the voters that pass a test. Hung and stopping voters never count.
QuorumWith(s, Passes(_)) ==
    LET present == {t \in s.voters : t = s.self \/ Passes(t)}
        counted == {t \in present : Hears(s, t) => Counts(s.statuses[t])}
        lost    == {t \in present : Hears(s, t) /\ IsUnderRepair(s.statuses[t])}
    IN  IF counted \in s.quorums THEN "whole"
        ELSE IF lost # {} /\ (counted \cup lost) \in s.mayFill THEN "filled" ELSE "none"
-----------------------------------------------------------------------------
(***************************************************************************)
(* Rule 1. A voter counts until its status or its silence shows that it    *)
(* cannot follow. A leaving server is needed only by voters that lack its  *)
(* last transactions.                                                      *)
(***************************************************************************)
CanBeLed(s, other) ==
    /\ ~other.omitsReceiver
    /\ \/ IsUnderRepair(other)
       \/ IsOlder(other.history, s.own.history)
       \/ other.history = s.own.history /\ s.stands # "leaving"

PossibleQuorum(s) == QuorumWith(s, LAMBDA t : IF Hears(s, t) THEN CanBeLed(s, s.statuses[t]) ELSE t \notin s.absent)

Penalty(failedTerms) == IF failedTerms < FailedTermsMin THEN 0 ELSE failedTerms

Candidacy(s) ==
    LET quorum == PossibleQuorum(s)
    IN  [isElectable  |-> quorum # "none" /\ s.stands # "never" /\ Counts(s.own) /\ s.self \in s.mayFollow,
         needsFillers |-> quorum = "filled",
         handicap     |-> Penalty(s.own.failedTerms) + (IF quorum = "filled" THEN 1 ELSE 0)
                                                     + (IF s.stands = "leaving" THEN 1 ELSE 0)]
-----------------------------------------------------------------------------
(***************************************************************************)
(* Rule 2. All servers rank candidates alike. A leader that has no         *)
(* followers yet gets no preference: two of them could otherwise take a    *)
(* voter away from each other for ever.                                    *)
(***************************************************************************)
\* True if server a with the status `one` comes before server b with the status `other`.
IsBetter(a, one, b, other) ==
    IF one.epoch # other.epoch THEN one.epoch > other.epoch
    ELSE IF one.hasFollowers # other.hasFollowers THEN one.hasFollowers
    ELSE IF one.handicap # other.handicap THEN one.handicap < other.handicap
    ELSE IF one.history # other.history THEN IsOlder(other.history, one.history)
    ELSE a > b

IsCandidate(status) == IF status.state = "LOOKING" THEN status.isElectable ELSE Leads(status)

\* A server can follow an established leader with any history, because that leader has every commit.
CanFollow(s, other) ==
    other.epoch > 0 \/ IF IsUnderRepair(s.own) THEN other.needsFillers ELSE ~IsOlder(other.history, s.own.history)

\* The servers whose statuses stand for an absent leader, whose quorum port may still be open. A server tries each epoch once.
Witnesses(s) ==
    {t \in DOMAIN s.statuses : /\ s.statuses[t].epoch > s.lastEpoch /\ ~s.statuses[t].isLeaderless
                               /\ s.statuses[t].choice \in s.absent \ DOMAIN s.statuses}

Choice(s) ==
    LET own        == Candidacy(s)
        others     == {t \in DOMAIN s.statuses : IsCandidate(s.statuses[t]) /\ CanFollow(s, s.statuses[t]) /\ t \in s.mayFollow}
        witnesses  == {t \in Witnesses(s) : s.statuses[t].choice \in s.mayFollow}
        speakers   == others \cup witnesses \cup IF own.isElectable THEN {s.self} ELSE {}
        itself     == [epoch |-> 0, hasFollowers |-> FALSE, handicap |-> own.handicap, history |-> s.own.history]
        Status(t)  == IF t = s.self THEN itself ELSE s.statuses[t]
        Named(t)   == IF t \in witnesses THEN s.statuses[t].choice ELSE t
    IN  IF speakers = {} THEN Nobody
        ELSE Named(CHOOSE c \in speakers : \A d \in speakers \ {c} : ~IsBetter(Named(d), Status(d), Named(c), Status(c)))
-----------------------------------------------------------------------------
\* Rule 3. The choice of a server with a role only repeats that role, so it elects nobody.
Chooses(s, t, chosen) == Hears(s, t) /\ s.statuses[t].state = "LOOKING" /\ s.statuses[t].choice = chosen

\* A quorum shares `chosen`, the choice of the server.
IsChosen(s, chosen) == chosen # Nobody /\ QuorumWith(s, LAMBDA t : Chooses(s, t, chosen)) # "none"

\* No better candidate can appear, so the election need not wait for one.
IsUnanimous(s, chosen) == \A t \in s.voters : t = s.self \/ Chooses(s, t, chosen) \/ t \in s.absent

(***************************************************************************)
(* False if a new leader must give up. `term` is its attempt:              *)
(*   epoch            the new epoch; 0 until a quorum has connected        *)
(*   awaitsPromises   TRUE until a quorum has promised the epoch           *)
(*   learners         the connected learners                               *)
(*   rejoined         those that had promised the epoch when they came     *)
(*                                                                         *)
(* A server promises each epoch once, and one under repair can join only   *)
(* until the epoch is chosen. A silent learner may only pause, so the      *)
(* leader waits for it unless some server is electable without it. After   *)
(* the promises, a follower that has lost its connection can return, so    *)
(* that a long synchronization of another one continues.                   *)
(***************************************************************************)
MayBeReplaced(s) ==
    PossibleQuorum(s) # "none" \/ \E t \in DOMAIN s.statuses : s.statuses[t].state = "LOOKING" /\ s.statuses[t].isElectable

CanEstablish(s, term) ==
    LET HasPromised(t) == IF t \in term.learners THEN t \in term.rejoined ELSE s.statuses[t].promised >= term.epoch
        CanJoin(t)     == (t \in term.learners \/ Counts(s.statuses[t])) /\ ~(term.awaitsPromises /\ HasPromised(t))
        MayReturn(t)   == /\ s.statuses[t].state = "LOOKING" \/ s.statuses[t].choice = Nobody
                          /\ Counts(s.statuses[t]) /\ s.statuses[t].promised <= term.epoch
        IsWilling(t)   == s.statuses[t].choice = s.self \/ (~term.awaitsPromises /\ MayReturn(t))
        Helps(t)       == IF Hears(s, t) THEN IsWilling(t) /\ (term.epoch = 0 \/ CanJoin(t))
                          ELSE t \notin s.absent \/ (t \in term.learners /\ ~MayBeReplaced(s))
    IN  QuorumWith(s, Helps) # "none"
-----------------------------------------------------------------------------
\* Rule 4. The server begins to follow `chosen`, or continues to wait for its epoch.
Follows(s, chosen) == Hears(s, chosen) /\ Leads(s.statuses[chosen])

\* The server begins to follow `chosen` by hearsay.
IsHearsay(s, chosen) == \E t \in Witnesses(s) : s.statuses[t].choice = chosen
=============================================================================
