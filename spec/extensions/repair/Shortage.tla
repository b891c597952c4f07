------------------------------ MODULE Shortage ------------------------------
(***************************************************************************)
(* While the intact servers are no quorum, a server under repair waits,    *)
(* fills their quorum, or gives up its lost files and votes. Module        *)
(* RepairCore proves the filling for voters that never change. This module *)
(* adds a membership change by restarts, and the end of the wait. It shows *)
(* that no leader lacks a write that some disk still has.                  *)
(*                                                                         *)
(* A whole term is one step, and a history is the number of its writes.    *)
(* Quorums are majorities.                                                 *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
    FirstVoters, LastVoters,    \* the voters before and after the change; other servers are observers
    Faults,                     \* the possible results of a fault; see FilesAfter
    MaxFaults, MaxWrites

\* A model can add servers that never vote.
Observers == {}

Server == FirstVoters \cup LastVoters \cup Observers

NoId == 0
Own == 1
Foreign == 2

VARIABLES
    \* files[s]: the facts that s reports. They expire with its link, so a view has only present ones.
    \*   state       "intact", "lost" while s is under repair, or "unproven" after it has given up
    \*   id, voters  the records: the ensemble ID, and the voters of the last leader
    \*   former      the record of the other voters during a change, or {}
    \*   history     the readable writes
    \*   isBackup    the files may be a restored backup
    \*   isCertain   the files are damaged, or logs are missing
    \*   isEmpty     the tree has never had a node, so a high `history` stands only for a later epoch
    files,
    \* hidden[s]: the writes in damaged or unmounted files of s, which an operator could rescue.
    hidden,
    \* atLeast[s]: the oldest history for which an unproven server votes.
    atLeast,
    \* configured[s]: the voters in the configuration of s.
    configured,
    \* The servers that have missed a term of their former voters, or the history of their last leader.
    behind,
    faults,
    \* True if a leader has lacked a write that was still on a disk.
    hasDropped

vars == <<files, hidden, atLeast, configured, behind, faults, hasDropped>>
-----------------------------------------------------------------------------
\* The rules, which the code must equal. A view v has the `files` of the voters that look for a leader.

Max(numbers) == CHOOSE n \in numbers : \A m \in numbers : m <= n

IsMajority(servers, voters) == 2 * Cardinality(servers \cap voters) > Cardinality(voters)

InState(v, states) == {t \in DOMAIN v : v[t].state \in states}

\* A server without an id cannot tell which of two ensembles is its own.
HasOneId(v) == Cardinality({v[t].id : t \in InState(v, {"intact", "unproven"})} \ {NoId}) <= 1

\* A write can have been committed by the former voters of an intact server.
Electorates(v, voters) == {voters} \cup UNION {{v[t].voters, v[t].former} : t \in InState(v, {"intact"})}

\* The possible records of former voters when a server records `voters`. `lists` are the configurations and records that it has
\* seen. A server with the former list also follows a leader with the new one, and can lead afterwards.
\* The lists matter only if all intact servers were repaired during the change, which needs more faults than the models have.
FormerBeside(own, voters, lists) ==
    IF own.voters = voters \/ own.former \notin {{}, voters} THEN {own.former}
    ELSE IF own.voters # {} THEN {own.voters}
    ELSE IF lists \subseteq {{}, voters} THEN {{}}
    ELSE lists \ {{}, voters}

\* A server with other lines can lead with them while this server is away. listed[t] are the voters in the configuration of t.
HeardLists(own, listed) == {listed[t] : t \in {u \in DOMAIN listed : u \in listed[u]}} \ {own.voters}

\* A report has the voters in a server's configuration and the state of its files, and tells if its epoch is a later one.
\* A lost server has forgotten its epoch. That matters only if a whole quorum is damaged, which no model has.
HasChanged(report, voters) == report.listed = voters /\ report.state = "intact" /\ ~report.isAhead

\* A quorum of changed servers is not enough: they also follow a leader with the former list, which counts by that list.
MayForget(own, reports) == \A t \in own.former \cap own.voters : t \in DOMAIN reports /\ HasChanged(reports[t], own.voters)

\* A leader ignores other ensembles anyway, so HasOneId only avoids an election in vain here.
MayFill(v, voters) ==
    /\ IsMajority(DOMAIN v, voters)
    /\ HasOneId(v)
    /\ \A some \in Electorates(v, voters) : ~IsMajority(some \ InState(v, {"intact"}), some)

\* A script that knows only ZooKeeper's files leaves the records of later logs behind, so each loss looks certain.
LooksRestored(v) == \A s, t \in DOMAIN v : v[s].isBackup /\ v[s].history = v[t].history

\* The own list can be outdated, and the former voters can have gone on, so the records of the others count, too.
NobodyIsMissing(v, voters) == (voters \cup UNION {v[t].voters \cup v[t].former : t \in InState(v, {"intact", "unproven"})}) \subseteq DOMAIN v

NothingIsHidden(v) == LooksRestored(v) \/ \A t \in DOMAIN v : ~v[t].isCertain

\* A server votes only for this history or a newer one after it has given up, because its server can fail before the election.
Newest(v) == Max({v[t].history : t \in DOMAIN v})

\* An observer can have the last copy of a write. `others` has the files of all present servers.
\* A restore gives up later writes on purpose, so it does not wait for absent observers.
NoObserverIsAhead(v, others) ==
    \A o \in Observers :
        IF o \in DOMAIN others THEN others[o].history <= Newest(v) ELSE \E t \in DOMAIN v : v[t].isBackup

\* An empty server usually starts anew for a backup; see module StartingAnew. Until it has, it would win with a later epoch.
NoEmptyTreeWins(v) ==
    (\E t \in InState(v, {"lost"}) : v[t].isBackup /\ ~v[t].isEmpty) =>
        \A t \in InState(v, {"intact", "unproven"}) : v[t].isEmpty => v[t].history < Newest(v)

\* The last two conditions protect no write here. They prefer the steps that module RepairCore proves.
MayGiveUp(v, voters) ==
    /\ NobodyIsMissing(v, voters)
    /\ NothingIsHidden(v)
    /\ HasOneId(v)
    /\ NoEmptyTreeWins(v)
    /\ ~IsMajority(InState(v, {"intact", "unproven"}), voters)
    /\ ~MayFill(v, voters)
-----------------------------------------------------------------------------
Intact(id, history, voters) ==
    [state |-> "intact", id |-> id, voters |-> voters, former |-> {},
     history |-> history, isBackup |-> FALSE, isCertain |-> FALSE, isEmpty |-> FALSE]

Lost(history, isCertain) ==
    [state |-> "lost", id |-> NoId, voters |-> {}, former |-> {},
     history |-> history, isBackup |-> history > 0, isCertain |-> isCertain, isEmpty |-> FALSE]

ViewOf(servers) == [t \in servers |-> files[t]]

Kept(s) == IF files[s].id = Foreign THEN 0 ELSE Max({files[s].history, hidden[s]})

Init ==
    /\ files = [s \in Server |-> Intact(Own, 0, FirstVoters)]
    /\ hidden = [s \in Server |-> 0]
    /\ atLeast = [s \in Server |-> 0]
    /\ configured = [s \in Server |-> FirstVoters]
    /\ behind = {}
    /\ faults = 0
    /\ hasDropped = FALSE

FilesAfter(fault, s) ==
    CASE fault \in {"emptied", "recreated"} -> {Lost(0, FALSE)}
      [] fault = "restored"  -> {Lost(h, isCertain) : h \in 1..Kept(s), isCertain \in BOOLEAN}
      [] fault = "damaged"   -> {Lost(0, TRUE)}
      [] fault = "unmounted" -> {Lost(h, TRUE) : h \in 1..Kept(s)}
      [] fault = "swapped"   -> {Intact(Foreign, MaxWrites + 1, LastVoters)}
      [] fault = "installed" -> {[Intact(Foreign, MaxWrites + 1, LastVoters) EXCEPT !.isEmpty = TRUE]}

\* Assumptions: at most one volume is foreign, and it is attached before any server gives up.
\* A recreated container has the first list again. That happens only after all servers have heard or recorded the last one.
\* Files that all look like the same backup hide nothing.
LoseFiles(s, fault) ==
    /\ faults < MaxFaults
    /\ faults' = faults + 1
    /\ fault \in {"swapped", "installed"} => \A t \in Server : files[t].state # "unproven"
    /\ fault = "recreated" => \A t \in Server : LastVoters \in {files[t].voters, files[t].former}
    /\ configured' = [configured EXCEPT ![s] = IF fault = "recreated" THEN FirstVoters ELSE @]
    /\ \E new \in FilesAfter(fault, s) : files' = [files EXCEPT ![s] = new]
    /\ hidden' = [hidden EXCEPT ![s] = IF fault \in {"damaged", "unmounted"} THEN Kept(s) ELSE 0]
    /\ atLeast' = [atLeast EXCEPT ![s] = 0]
    /\ behind' = behind \ {s}
    /\ Cardinality({t \in Server : files'[t].id = Foreign}) <= 1
    /\ \/ \E t \in Server : ~files'[t].isBackup \/ files'[t].history # files'[s].history
       \/ \A t \in Server : hidden'[t] <= files'[t].history
    /\ UNCHANGED hasDropped

\* Servers that stay voters are alike, so they restart in the order of their ids.
Reconfigure(s) ==
    /\ s \in FirstVoters \cap LastVoters => \A t \in FirstVoters \cap LastVoters : t < s => configured[t] = LastVoters
    /\ configured' = [configured EXCEPT ![s] = LastVoters]
    /\ UNCHANGED <<files, hidden, atLeast, behind, faults, hasDropped>>

\* Several servers can give up before they hear of each other.
GiveUp(servers, present) ==
    /\ \A s \in servers : MayGiveUp(ViewOf(present \cap configured[s]), configured[s])
    /\ \A s \in servers : NoObserverIsAhead(ViewOf(present \cap configured[s]), ViewOf(present))
    /\ files' = [s \in Server |-> IF s \in servers THEN [files[s] EXCEPT !.state = "unproven", !.isCertain = FALSE] ELSE files[s]]
    /\ atLeast' = [s \in Server |-> IF s \in servers THEN Newest(ViewOf(present \cap configured[s])) ELSE atLeast[s]]
    /\ UNCHANGED <<hidden, configured, behind, faults, hasDropped>>

Elects(servers, l) ==
    LET voters  == configured[l]
        present == {s \in servers \cap voters : {s, l} \subseteq configured[s]}
        voting  == InState(ViewOf(present), {"intact", "unproven"})
    IN  /\ \A s \in voting : Max({files[s].history, atLeast[s]}) <= files[l].history
        /\ \A s \in servers : files[s].id \in {NoId, files[l].id}
        /\ \/ IsMajority(voting, voters)
           \/ /\ MayFill(ViewOf(present), voters)
              /\ \E s \in present \ voting : MayFill(ViewOf(servers \cap configured[s]), configured[s])

\* The former voters that s records when it follows l.
FormerOf(s, l) ==
    LET lists == {configured[s], configured[l], files[l].voters, files[l].former}
    IN  CHOOSE former \in FormerBeside(files[s], configured[l], lists) : TRUE

\* A learner records the voters before it has the leader's history, and the leader can fail in between.
Record(l, servers, s) ==
    /\ Elects(servers, l)
    /\ files[s].state = "intact"
    /\ files[s].voters # configured[l]
    /\ files' = [files EXCEPT ![s].voters = configured[l], ![s].former = FormerOf(s, l)]
    /\ behind' = behind \cup {s}
    /\ UNCHANGED <<hidden, atLeast, configured, faults, hasDropped>>

\* The `servers` follow l, which repairs them, and can commit a write.
Term(l, servers) ==
    /\ Elects(servers, l)
    /\ \E history \in {files[l].history} \cup ({files[l].history + 1} \cap 1..MaxWrites) :
          files' = [s \in Server |-> IF s \in servers THEN [Intact(Own, history, configured[l]) EXCEPT !.former = FormerOf(s, l)] ELSE files[s]]
    /\ behind' = (behind \cup {s \in Server : files[s].former = configured[l]}) \ servers
    /\ hidden' = [s \in Server |-> IF s \in servers THEN 0 ELSE hidden[s]]
    /\ atLeast' = [s \in Server |-> IF s \in servers THEN 0 ELSE atLeast[s]]
    /\ hasDropped' = \E s \in Server : Kept(s) > (IF files[l].id = Foreign THEN 0 ELSE files[l].history)
    /\ UNCHANGED <<configured, faults>>

Hear(s) ==
    /\ files[s].state = "intact" /\ files[s].former = {}
    /\ \E list \in HeardLists(files[s], configured) : files' = [files EXCEPT ![s].former = list]
    /\ UNCHANGED <<hidden, atLeast, configured, behind, faults, hasDropped>>

\* A server can still believe in a leader that the former voters have replaced.
Forget(s) ==
    /\ files[s].former # {}
    /\ MayForget(files[s], [t \in Server |-> [listed |-> configured[t], state |-> files[t].state, isAhead |-> s \in behind]])
    /\ files' = [files EXCEPT ![s].former = {}]
    /\ behind' = behind \ {s}
    /\ UNCHANGED <<hidden, atLeast, configured, faults, hasDropped>>

\* Observers and servers under repair never lead.
Next ==
    \/ \E s \in Server, fault \in Faults : LoseFiles(s, fault)
    \/ \E s \in Server : Reconfigure(s) \/ Hear(s) \/ Forget(s)
    \/ \E present \in SUBSET Server :
          \/ \E servers \in (SUBSET InState(ViewOf(present), {"lost"})) \ {{}} : GiveUp(servers, present)
          \/ \E l \in {s \in present : s \in configured[s] /\ files[s].state # "lost"} :
                Term(l, present) \/ \E s \in present \ {l} : Record(l, present, s)

Spec == Init /\ [][Next]_vars

\* Without an operator, no leader lacks a committed write that a disk still has, even in damaged files.
KeptWritesStay == ~hasDropped
=============================================================================
