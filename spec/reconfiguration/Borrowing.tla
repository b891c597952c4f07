------------------------------ MODULE Borrowing -----------------------------
(***************************************************************************)
(* Elections among servers whose logs end with different configurations.   *)
(* A server talks only to the voters of its configuration, and votes only  *)
(* for them. So it borrows the configuration of another server for a short *)
(* attempt, as a guest that cannot lead. Then it pauses, and uses its own. *)
(*                                                                         *)
(* A run has two parts. First, one leader at a time changes the voters, as *)
(* in module Reconfiguration. Then some servers stop for ever, and the     *)
(* others, which are all connected, must find a leader. Messages are much  *)
(* faster than attempts, and attempts much shorter than pauses.            *)
(***************************************************************************)
EXTENDS Histories, FiniteSets, TLC

CONSTANTS
    Server,
    Initial,        \* the voters at the start, of which server 1 leads
    VoterSets,      \* the voters that a change can have
    MaxEpoch,       \* the last epoch of the first part
    MaxChanges

Nobody == 0

VARIABLES
    \* disk[s]: currentEpoch, and the `last` configuration in the log. Its version is its zxid.
    disk,
    \* The last epoch, and the number of changes.
    epoch, changes,
    \* The servers that run in the second part. The set is empty in the first.
    running,
    \* loan[s]: the `borrowed` configuration, or the one that is `postponed` while s `isPausing`,
    \* and the one that s has `tried` last.
    loan,
    \* The leader of the last epoch, or Nobody if it has lost its role.
    leader,
    \* chosen[s]: the server that s follows in the second part, itself if it leads, or Nobody.
    chosen,
    \* True if no message can change anything. Only then does a timer end.
    isQuiet

vars == <<disk, epoch, changes, running, loan, leader, chosen, isQuiet>>
-----------------------------------------------------------------------------
(***************************************************************************)
(* The rules, which the code must equal. A view v has `self`, its `epoch`, *)
(* `last` and `loan`, and `isUnlisted` if only its own files list it. A    *)
(* notification n has its sender's last `configuration`, and its `epoch`   *)
(* if it proposes itself, or else 0. `follows` is the sender's leader, and *)
(* `hasOtherAddresses` compares its configuration with the receiver's.     *)
(***************************************************************************)
None   == [version |-> 0, voters |-> {}]
NoLoan == [borrowed |-> None, postponed |-> None, isPausing |-> FALSE, tried |-> None]

IsQuorum(set, voters) == 2 * Cardinality(set \cap voters) > Cardinality(voters)

Voters(v) == IF v.loan.borrowed # None THEN v.loan.borrowed.voters ELSE v.last.voters

HasOtherVoters(v, n) == n.configuration.voters # v.last.voters
IsNewer(v, n)        == n.configuration.version > v.last.version

\* A change of an earlier epoch is lost, or v would have it. But v drops its changes if it takes its data for a backup.
HasMoved(v, n) == IsNewer(v, n) /\ n.hasOtherAddresses /\ Max({EpochOf(n.configuration.version), n.epoch}) >= v.epoch

\* The initial configuration of a server that joins is only a guess, so it counts only as an answer.
HasRole(v, n) == ~n.isLooking /\ (n.configuration.version > 0 \/ n.from \in Voters(v))

\* A candidate of a later epoch lacks the change that has removed it, so that change is probably lost.
HasLaterEpoch(v, n) == n.epoch > Max({v.epoch, EpochOf(v.last.version)})
IsRemoved(v, n)     == n.from \notin v.last.voters
LacksChange(v, n)   == n.configuration.version < v.last.version /\ HasLaterEpoch(v, n) /\ IsRemoved(v, n)

\* That candidate does not borrow in return, or both would be guests in each attempt.
MayConcern(v, n) == v.self \in n.configuration.voters \/ n.epoch >= v.epoch

\* The initial configurations of new servers have the same version, so their voters decide.
Precedes(c, d) ==
    IF c.version = d.version THEN \E s \in c.voters \ d.voters : \A t \in d.voters \ c.voters : s < t ELSE c.version < d.version

\* A server takes the configurations in turn, from the newest to the oldest. Only a newer one ends an attempt.
IsDue(c, tried) == tried # None /\ Precedes(c, tried)
Replaces(offered, kept, tried) ==
    \/ kept = None
    \/ IF IsDue(offered, tried) = IsDue(kept, tried) THEN Precedes(kept, offered) ELSE IsDue(offered, tried)

\* An attempt that gets answers is repeated, because servers that have found a leader make no new offer.
AfterNotification(v, n) ==
    LET answers == v.loan.borrowed # None /\ n.configuration.version = v.loan.borrowed.version
        field   == IF v.loan.isPausing \/ answers THEN "postponed" ELSE "borrowed"
        isNext  == IF answers
                   THEN v.loan.postponed.version # n.configuration.version \/ Replaces(n.configuration, v.loan.postponed, v.loan.borrowed)
                   ELSE Replaces(n.configuration, v.loan[field], v.loan.tried)
    IN  IF /\ HasOtherVoters(v, n) \/ HasMoved(v, n)
           /\ n.follows # v.self
           /\ n.configuration.version >= v.loan.borrowed.version
           /\ HasRole(v, n) \/ (IsNewer(v, n) /\ MayConcern(v, n)) \/ LacksChange(v, n)
           /\ isNext
        THEN [v.loan EXCEPT ![field] = n.configuration]
        ELSE v.loan

Pause(l) == [l EXCEPT !.borrowed = None, !.isPausing = TRUE, !.tried = l.borrowed]

\* A pause ends only after an offer, so the server's own election always comes first.
AfterTimer(l) ==
    IF l.borrowed # None THEN Pause(l)
    ELSE IF l.postponed = None THEN l ELSE [NoLoan EXCEPT !.borrowed = l.postponed, !.tried = l.tried]

AfterDecision(l) == IF l.borrowed # None THEN [Pause(l) EXCEPT !.postponed = l.borrowed] ELSE l

IsGuest(v) == v.loan.borrowed # None \/ v.isUnlisted

\* A server whose own log removes it still proposes itself.
Stands(v) == ~IsGuest(v)

\* A guest counts itself for each leader, because that leader may need it.
Suffices(v, agreeing) == IsQuorum(IF IsGuest(v) THEN agreeing \cup {v.self} ELSE agreeing, Voters(v))
-----------------------------------------------------------------------------
\* The files of a new server list the initial voters and itself.
FirstDisk(s) == [epoch |-> 1, last |-> [version |-> 0, voters |-> Initial \cup {s}]]

IsUnlisted(s) == disk[s].last.version = 0 /\ s \notin Initial

View(s) == [self |-> s, epoch |-> disk[s].epoch, last |-> disk[s].last, loan |-> loan[s], isUnlisted |-> IsUnlisted(s)]

IsAhead(s, t) ==
    \/ disk[s].epoch > disk[t].epoch
    \/ disk[s].epoch = disk[t].epoch /\ disk[s].last.version > disk[t].last.version

\* Module Reconfiguration lets l begin an epoch with these servers.
CanLead(l, set) == ~IsUnlisted(l) /\ IsQuorum({s \in set : ~IsAhead(s, l)}, disk[l].last.voters)

\* The disk of s after it has synchronized with l in epoch e.
Synchronized(s, l, e) == [epoch |-> e, last |-> IF disk[l].last.version = 0 THEN FirstDisk(s).last ELSE disk[l].last]

Holders == {s \in Server : disk[s] = disk[leader]}

Init ==
    /\ disk = [s \in Server |-> FirstDisk(s)]
    /\ epoch = 1 /\ changes = 0 /\ running = {}
    /\ loan = [s \in Server |-> NoLoan]
    /\ leader = 1 /\ chosen = [s \in Server |-> Nobody] /\ isQuiet = FALSE

\* The first part. A leader writes its epoch before any follower does.
Begin(l) ==
    /\ running = {} /\ epoch < MaxEpoch /\ CanLead(l, Server)
    /\ epoch' = epoch + 1 /\ leader' = l
    /\ disk' = [disk EXCEPT ![l].epoch = epoch']
    /\ UNCHANGED <<changes, running, loan, chosen, isQuiet>>

Synchronize(s) ==
    /\ running = {}
    /\ disk' = [disk EXCEPT ![s] = Synchronized(s, leader, epoch)]
    /\ UNCHANGED <<epoch, changes, running, loan, leader, chosen, isQuiet>>

\* The last change is committed, and a quorum of the new voters follows, but may lag.
Change(voters) ==
    LET old == disk[leader].last.voters
    IN  /\ running = {} /\ changes < MaxChanges
        /\ leader \in old /\ IsQuorum(Holders, old) /\ IsQuorum({s \in Server : disk[s].epoch = epoch}, voters)
        /\ Cardinality((voters \ old) \cup (old \ voters)) = 1
        /\ changes' = changes + 1
        /\ disk' = [disk EXCEPT ![leader].last = [version |-> Marker(epoch) + changes', voters |-> voters]]
        /\ UNCHANGED <<epoch, running, loan, leader, chosen, isQuiet>>

\* Only `set` runs from now on. Its servers have different configurations, and one of them can lead.
\* The leader may keep its quorum, and the others may have made attempts before. The step forgets all
\* that no longer matters.
Stop(set) ==
    LET voters == disk[leader].last.voters
    IN  /\ running = {} /\ (\E s, t \in set : disk[s].last.version # disk[t].last.version) /\ \E l \in set : CanLead(l, set)
        /\ running' = set /\ epoch' = MaxEpoch /\ changes' = MaxChanges
        /\ disk' = [s \in Server |-> IF s \in set THEN disk[s] ELSE FirstDisk(s)]
        /\ leader' \in IF leader \in set \cap voters /\ IsQuorum(set \cap Holders, voters) THEN {leader, Nobody} ELSE {Nobody}
        /\ chosen' = [s \in Server |-> IF s \in set \cap Holders THEN leader' ELSE Nobody]
        /\ \E first \in {NoLoan, Pause(NoLoan)} : loan' = [s \in Server |-> IF s \in set /\ chosen'[s] = Nobody THEN first ELSE NoLoan]
        /\ UNCHANGED isQuiet
-----------------------------------------------------------------------------
\* The second part.
Party(l) == {s \in running : chosen[s] = l}
Looking  == Party(Nobody)
Elected  == {l \in running : chosen[l] = l}

\* A looking server sends to its voters, and a server with a role answers.
Reaches(t, s) == IF t \in Looking THEN s \in Voters(View(t)) ELSE t \in Voters(View(s))

\* Servers are reached by their IDs. With Moves <- AlwaysMoves, they borrow as if each change had new addresses.
Moves(c, d)       == FALSE
AlwaysMoves(c, d) == c.version # d.version

Heard(s, t) ==
    AfterNotification(View(s), [from |-> t, isLooking |-> chosen[t] = Nobody, follows |-> chosen[t],
                                configuration |-> disk[t].last, hasOtherAddresses |-> Moves(disk[t].last, disk[s].last),
                                epoch |-> IF Stands(View(t)) THEN disk[t].epoch ELSE 0])

HasNews(s, t) == s # t /\ disk[s].last # disk[t].last /\ Reaches(t, s) /\ Heard(s, t) # loan[s]

Hear(s, t) ==
    /\ ~isQuiet /\ s \in Looking /\ t \in running /\ HasNews(s, t)
    /\ loan' = [loan EXCEPT ![s] = Heard(s, t)]
    /\ UNCHANGED <<disk, epoch, changes, running, leader, chosen, isQuiet>>

IsInformed == running # {} /\ ~isQuiet /\ \A s \in Looking, t \in running : ~HasNews(s, t)

Beats(c, d) == c # Nobody /\ (d = Nobody \/ IsAhead(c, d) \/ (~IsAhead(d, c) /\ c > d))

\* Two servers exchange votes if each is a voter for the other.
Partners(s, voters) == {t \in DOMAIN voters \cap voters[s] : s \in voters[t]} \cup {s}

Best(set) == CHOOSE c \in set : \A d \in set : ~Beats(d, c)

\* TLC would evaluate a LET again at each use, so the next two operators bind their values in sets.
Only(set) == CHOOSE one \in set : TRUE

\* Each server passes on the best vote for one of its voters. The result is the leader that it chooses, or Nobody.
RECURSIVE Spread(_, _)
Spread(vote, voters) ==
    Only({IF next # vote THEN Spread(next, voters)
          ELSE TLCEval([s \in DOMAIN vote |->
                  IF Suffices(View(s), {t \in Partners(s, voters) : vote[t] = vote[s]}) THEN vote[s] ELSE Nobody]) :
          next \in {TLCEval([s \in DOMAIN vote |-> Best({vote[s]} \cup ({vote[t] : t \in Partners(s, voters)} \cap voters[s]))])}})

Round ==
    Only({Spread(vote, voters) : vote \in {TLCEval([s \in Looking |-> IF Stands(View(s)) THEN s ELSE Nobody])},
                                 voters \in {TLCEval([s \in Looking |-> Voters(View(s))])}})

Joiners(l) == {s \in Looking : l \in Voters(View(s)) /\ Suffices(View(s), Party(l)) /\ ~IsAhead(s, l)}

HasQuorum(l) == IsQuorum(Party(l), disk[l].last.voters)

Choose(set, l) ==
    /\ chosen' = [s \in Server |-> IF s \in set THEN l ELSE chosen[s]]
    /\ loan' = [s \in Server |-> IF s \in set THEN AfterDecision(loan[s]) ELSE loan[s]]

\* A guest also votes for a server behind it, which then refuses it as a follower.
Elect ==
    /\ IsInformed
    /\ \E round \in {Round}, l \in Looking : round[l] = l /\ Choose({s \in Looking : round[s] = l /\ ~IsAhead(s, l)}, l)
    /\ UNCHANGED <<disk, epoch, changes, running, leader, isQuiet>>

Join(l) ==
    /\ l \in Elected /\ Joiners(l) # {} /\ IsInformed
    /\ Choose(Joiners(l), l)
    /\ disk' = [s \in Server |-> IF l = leader /\ s \in Joiners(l) THEN Synchronized(s, l, disk[l].epoch) ELSE disk[s]]
    /\ UNCHANGED <<epoch, changes, running, leader, isQuiet>>

\* A leader that its own log removes commits this change, and resigns.
Establish(l) ==
    /\ l \in Elected \ {leader} /\ HasQuorum(l)
    /\ epoch' = epoch + 1
    /\ disk' = [s \in Server |-> IF s \in Party(l) THEN Synchronized(s, l, epoch') ELSE disk[s]]
    /\ loan' = [s \in Server |-> IF s \in Party(l) THEN NoLoan ELSE loan[s]]
    /\ leader' = IF l \in disk[l].last.voters THEN l ELSE Nobody
    /\ chosen' = [s \in Server |-> IF s \in Party(l) THEN leader' ELSE chosen[s]]
    /\ UNCHANGED <<changes, running, isQuiet>>

Settle ==
    /\ IsInformed
    /\ \A l \in Elected : Joiners(l) = {} /\ (HasQuorum(l) => l = leader)
    /\ \A round \in {Round}, l \in Looking : round[l] # l
    /\ isQuiet' = TRUE
    /\ UNCHANGED <<disk, epoch, changes, running, loan, leader, chosen>>

Guests == {s \in Looking : loan[s].borrowed # None}

EndTimers(set) ==
    /\ set # {} /\ isQuiet' = FALSE
    /\ loan' = [s \in Server |-> IF s \in set THEN AfterTimer(loan[s]) ELSE loan[s]]
    /\ UNCHANGED <<disk, epoch, changes, running, leader>>

\* The roles after each one without a quorum has ended.
Remaining == [s \in Server |-> IF chosen[s] = leader THEN leader ELSE Nobody]

\* The former guests begin a new round, so a leader that still waits for them gives up.
EndAttempts == isQuiet /\ EndTimers(Guests) /\ chosen' = Remaining

\* Pauses have random lengths, so any servers can make their next attempts together, while the others go on pausing.
Overlap(set) == set # {}
EndPauses(set) ==
    /\ isQuiet /\ Guests = {} /\ Overlap(set) /\ \A s \in set : s \in Looking /\ loan[s].postponed # None
    /\ EndTimers(set) /\ chosen' \in {chosen, Remaining}

TryTogether(set, voters) == (\A s \in set : loan[s].postponed.voters = voters) /\ EndPauses(set) /\ chosen' = Remaining

Resign ==
    /\ isQuiet /\ Guests = {}
    /\ chosen' = Remaining /\ chosen' # chosen /\ isQuiet' = FALSE
    /\ UNCHANGED <<disk, epoch, changes, running, loan, leader>>

Proceed == Elect \/ Settle \/ EndAttempts \/ \E s \in Server : Join(s) \/ Establish(s) \/ \E t \in Server : Hear(s, t)

Next ==
    \/ \E s \in Server : Begin(s) \/ Synchronize(s)
    \/ \E voters \in VoterSets : Change(voters)
    \/ \E set \in SUBSET Server : Stop(set) \/ EndPauses(set)
    \/ Proceed \/ Resign

\* A candidate needs at most half of the servers as guests.
Groups == {set \in SUBSET Server : set # {} /\ 2 * Cardinality(set) <= Cardinality(Server)}

Spec ==
    /\ Init /\ [][Next]_vars
    /\ WF_vars(Proceed) /\ SF_vars(Resign)
    \* The random pauses make this true with probability 1.
    /\ \A set \in Groups, voters \in VoterSets \cup {Initial} : SF_vars(TryTogether(set, voters))
-----------------------------------------------------------------------------
\* If a running server can lead, one does.
LeaderIsFound == <>[](leader # Nobody)

\* Each running voter follows the leader, if its own configuration lists a server that does.
VotersJoin == <>[](leader # Nobody => \A s \in Looking \cap disk[leader].last.voters : disk[s].last.voters \cap Party(leader) = {})

\* The proof of module Reconfiguration needs a leader that counts the voters in its own log.
LeaderUsesOwnVoters ==
    [][running # {} => \A l \in Looking : chosen'[l] = l => ~IsUnlisted(l) /\ Voters(View(l)) = disk[l].last.voters]_vars

\* An attempt interrupts the server's own election. So while all servers look, it needs other voters or addresses.
\* They are newer, or those of a server that is ahead and could not get this server's vote otherwise.
MayNeed(t, s) ==
    /\ disk[t].last.voters # disk[s].last.voters \/ Moves(disk[t].last, disk[s].last)
    /\ disk[t].last.version > disk[s].last.version \/ (IsAhead(t, s) /\ t \notin disk[s].last.voters)

NoNeedlessAttempt ==
    [][\A s \in Looking : Elected = {} /\ loan'[s].borrowed \notin {None, loan[s].borrowed, loan[s].postponed} =>
          \E t \in running : disk[t].last = loan'[s].borrowed /\ MayNeed(t, s)]_vars
=============================================================================
