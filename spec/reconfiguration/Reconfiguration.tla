--------------------------- MODULE Reconfiguration --------------------------
(***************************************************************************)
(* The voters change while the ensemble runs. A configuration is a         *)
(* transaction like any other. Each server uses the last configuration in  *)
(* its history, committed or not.                                          *)
(*                                                                         *)
(* During a change, Apache requires quorums of both the old and the new    *)
(* voters. Here two rules replace that: changes never overlap, and every   *)
(* quorum of the old voters shares a server with every quorum of the new   *)
(* ones.                                                                   *)
(*                                                                         *)
(* Discovery, synchronization and broadcast are as in module Zab, without  *)
(* packets, queues and lost disks. A role can end at any time: the server  *)
(* joins another leader, or takes no more steps.                           *)
(***************************************************************************)
EXTENDS Histories, FiniteSets, FormerConstants

CONSTANTS
    Server,
    Initial,        \* the voters at the start; the other servers may join
    Nobody,         \* no server
    MaxEpoch,
    MaxWrites,      \* the maximum number of plain transactions in a history
    MaxChanges      \* the maximum number of configuration changes in a history

Epochs == 1..MaxEpoch

VARIABLES
    \* accepted[s]: acceptedEpoch, the last epoch that s has promised to follow.
    accepted,
    \* current[s]: currentEpoch, the epoch whose initial history s has.
    current,
    \* history[s]: the log.
    history,
    \* leader[s]: the server to which s has promised accepted[s]; s itself if it leads or is a
    \* candidate.
    leader,
    \* established[e]: the servers that have established epoch e. There should be at most one.
    established,
    \* Ghost. The longest history that was committed. No action reads it.
    committed

vars == <<accepted, current, history, leader, established, committed>>

\* A transaction with the voters that count from then on. A plain transaction has none.
Plain(zxid)          == [zxid |-> zxid, voters |-> {}]
Change(zxid, voters) == [zxid |-> zxid, voters |-> voters]

Changes(h) == {i \in 1..Len(h) : h[i].voters # {}}
LastChange(h) == Max({0} \cup Changes(h))
Voters(h) == IF Changes(h) = {} THEN Initial ELSE h[LastChange(h)].voters

\* Majorities. The quorums of module Quorums never change.
IsQuorum(set, voters) == 2 * Cardinality(set \cap voters) > Cardinality(voters)
Quorums(voters) == {set \in SUBSET voters : IsQuorum(set, voters)}

\* Pairs of voter sets in which every quorum of one shares a server with every quorum of the
\* other.
VoterSets == SUBSET Server \ {{}}
Successors == [old \in VoterSets |-> {new \in VoterSets :
                  \A one \in Quorums(old), other \in Quorums(new) : one \cap other # {}}]

(***************************************************************************)
(* The voter sets of which a server needs a quorum to become leader: the   *)
(* voters in its own last configuration. Followers need none.              *)
(***************************************************************************)
Electorates(l) == {Voters(history[l])}

Elected(l, set) == \E voters \in Electorates(l) : IsQuorum(set, voters)

\* The servers that have promised l its epoch, and l itself.
Followers(l) == {s \in Server : leader[s] = l /\ accepted[s] = accepted[l]}

\* The followers that have the first n transactions of the history of l.
Holders(l, n) == {s \in Followers(l) : current[s] = accepted[l] /\ Len(history[s]) >= n}

Wants(l)         == leader[l] = l /\ current[l] < accepted[l]
Leads(l)         == leader[l] = l /\ current[l] = accepted[l]
IsEstablished(l) == Leads(l) /\ l \in established[accepted[l]]

(***************************************************************************)
(* The history that a leader has committed: a quorum of its current voters *)
(* has it in the leader's epoch. Servers that have promised a later epoch  *)
(* do not count any more.                                                  *)
(***************************************************************************)
Decided(l) ==
    LET held == {n \in 0..Len(history[l]) : IsQuorum(Holders(l, n), Voters(history[l]))}
    IN  First(history[l], Max({0} \cup held))

\* A leader updates its committed history after each of its steps.
Count(l) ==
    /\ established' = IF Elected(l, Holders(l, 0))' THEN [established EXCEPT ![accepted'[l]] = @ \cup {l}]
                      ELSE established
    /\ committed' = LET decided == Decided(l)'
                    IN  IF l \in established'[accepted'[l]] /\ IsPrefix(committed, decided) THEN decided ELSE committed
-----------------------------------------------------------------------------
Join(s, l, epoch) ==
    /\ accepted' = [accepted EXCEPT ![s] = epoch]
    /\ leader' = [leader EXCEPT ![s] = l]

(***************************************************************************)
(* Discovery. Any server can become a candidate in an epoch that it has    *)
(* not promised to another server. This ends its previous role.            *)
(***************************************************************************)
Stand(l, epoch) ==
    /\ epoch > accepted[l]
    /\ Join(l, l, epoch)
    /\ UNCHANGED <<current, history, established, committed>>

IsAhead(s, l) ==
    \/ current[s] > current[l]
    \/ current[s] = current[l] /\ LastZxid(history[s]) > LastZxid(history[l])

Promise(l, s) ==
    /\ Wants(l) /\ accepted[s] < accepted[l] /\ ~IsAhead(s, l)
    /\ \E voters \in Electorates(l) : s \in voters
    /\ Join(s, l, accepted[l])
    /\ UNCHANGED <<current, history, established, committed>>

\* The candidate's history becomes the initial history of the epoch, after a quorum has promised
\* that epoch.
Begin(l) ==
    /\ Wants(l) /\ Elected(l, Followers(l))
    /\ current' = [current EXCEPT ![l] = accepted[l]]
    /\ UNCHANGED <<accepted, history, leader>>
    /\ Count(l)

(***************************************************************************)
(* Synchronization and broadcast: a member gets the leader's whole         *)
(* history. It may have promised the same epoch to another candidate       *)
(* before.                                                                 *)
(***************************************************************************)
Follow(l, s) ==
    /\ Leads(l) /\ s # l /\ accepted[s] <= accepted[l]
    /\ \E voters \in Electorates(l) \cup {Voters(history[l])} : s \in voters
    /\ s \notin Holders(l, Len(history[l]))
    /\ Join(s, l, accepted[l])
    /\ current' = [current EXCEPT ![s] = accepted[l]]
    /\ history' = [history EXCEPT ![s] = history[l]]
    /\ Count(l)

(***************************************************************************)
(* An established leader proposes a transaction.                           *)
(***************************************************************************)
NextZxid(l) ==
    LET last == LastZxid(history[l])
    IN  IF EpochOf(last) = accepted[l] THEN last + 1 ELSE Marker(accepted[l]) + 1

Propose(l, txn) ==
    /\ history' = [history EXCEPT ![l] = Append(@, txn)]
    /\ UNCHANGED <<accepted, current, leader>>
    /\ Count(l)

Write(l) ==
    /\ IsEstablished(l) /\ Len(history[l]) - Cardinality(Changes(history[l])) < MaxWrites
    /\ Propose(l, Plain(NextZxid(l)))

MayChangeVoters(l) == IsEstablished(l)

QuorumsOverlap(l, voters) == voters \in Successors[Voters(history[l])]

LastChangeIsCommitted(l) == Len(Decided(l)) >= LastChange(history[l])

(***************************************************************************)
(* The new voters count from the proposal on, also for all outstanding     *)
(* transactions. A leader can remove itself, and then does not count. It   *)
(* should resign after the commit, but nothing here depends on that.       *)
(***************************************************************************)
Reconfigure(l, voters) ==
    /\ MayChangeVoters(l)
    /\ Cardinality(Changes(history[l])) < MaxChanges
    /\ voters # Voters(history[l])
    /\ QuorumsOverlap(l, voters)
    /\ LastChangeIsCommitted(l)
    /\ Propose(l, Change(NextZxid(l), voters))
-----------------------------------------------------------------------------
Init ==
    /\ accepted = [s \in Server |-> 0]
    /\ current = [s \in Server |-> 0]
    /\ history = [s \in Server |-> <<>>]
    /\ leader = [s \in Server |-> Nobody]
    /\ established = [e \in Epochs |-> {}]
    /\ committed = <<>>

Next ==
    \E l \in Server :
        \/ \E epoch \in Epochs : Stand(l, epoch)
        \/ \E s \in Server : Promise(l, s) \/ Follow(l, s)
        \/ Begin(l) \/ Write(l)
        \/ \E voters \in VoterSets : Reconfigure(l, voters)

Spec == Init /\ [][Next]_vars
-----------------------------------------------------------------------------
HistoryOK(h) ==
    \A i \in 1..Len(h) : EpochOf(h[i].zxid) \in Epochs /\ ~IsMarker(h[i].zxid) /\ h[i].voters \subseteq Server

TypeOK ==
    /\ accepted \in [Server -> 0..MaxEpoch]
    /\ \A s \in Server : current[s] \in 0..accepted[s] /\ HistoryOK(history[s]) /\ Gapless(history[s])
    /\ leader \in [Server -> Server \cup {Nobody}]
    /\ established \in [Epochs -> SUBSET Server]
    /\ HistoryOK(committed)

\* I1: at most one leader establishes an epoch.
OneLeaderPerEpoch == \A epoch \in Epochs : Cardinality(established[epoch]) <= 1

\* I4: all committed transactions are one history.
PrefixAgreement == \A l \in Server : IsEstablished(l) => Comparable(Decided(l), committed)

\* I8: every quorum of the voters in a committed history has a server with that history on disk.
CommitsDurable ==
    LET holders == {s \in Server : IsPrefix(committed, history[s])}
    IN  \A quorum \in Quorums(Voters(committed)) : quorum \cap holders # {}

\* I9: an established leader has all transactions committed in earlier epochs.
LeaderComplete ==
    \A l \in Server : IsEstablished(l) =>
        IsPrefix(SelectSeq(committed, LAMBDA txn : EpochOf(txn.zxid) < accepted[l]), history[l])

(***************************************************************************)
(* Not promised: that a current voter can become leader while all servers  *)
(* run. The only server with a change may be a leader that removes itself. *)
(* If the remaining voters are no quorum of the old ones, that server has  *)
(* to lead once more.                                                      *)
(***************************************************************************)
MemberCanLead ==
    \E l \in Server : l \in Voters(history[l]) /\ IsQuorum({s \in Server : ~IsAhead(s, l)}, Voters(history[l]))

\* A former name, for configurations outside of this folder.
CommittedPrefixAgreement == PrefixAgreement
=============================================================================
