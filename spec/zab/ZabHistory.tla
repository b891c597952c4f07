----------------------------- MODULE ZabHistory -----------------------------
(***************************************************************************)
(* Zab with a record of past events, for promises that outlive crashes. No *)
(* action reads it.                                                        *)
(***************************************************************************)
EXTENDS ZabProperties

VARIABLES
    \* Ghost. All transactions that leaders proposed, and those of the initial disks.
    proposed,
    \* Ghost. The longest history that any server has shown to clients.
    chosen,
    \* Ghost. [epoch, leader, initial, again]: the leader and the initial history of every
    \* established epoch. again: the epoch had been established before.
    terms

historyVars == <<vars, proposed, chosen, terms>>

Elements(h) == {h[i] : i \in 1..Len(h)}

\* The history that a quorum holds at the start counts as shown.
OldestChosen ==
    LET held == UNION {{First(history[s], n) : n \in 0..Len(history[s])} : s \in Server}
        common == {h \in held : IsQuorum({s \in Voter : IsPrefix(h, history[s])})}
    IN  CHOOSE h \in common : \A other \in common : Len(other) <= Len(h)

HistoryInit ==
    /\ Init
    /\ proposed = UNION {Elements(history[s]) : s \in Server}
    /\ chosen = OldestChosen
    /\ terms = {}

HistoryNext ==
    /\ Next
    /\ proposed' = proposed \cup
          {lead'[l].log[Len(lead'[l].log)] : l \in
              {s \in Server : leader[s] = s /\ leader'[s] = s /\ Len(lead'[s].log) > Len(lead[s].log)}}
    /\ chosen' =
          LET longer == {tree'[s] : s \in {t \in Server : phase'[t] = "BROADCAST"
                                              /\ Len(tree'[t]) > Len(chosen)
                                              /\ IsPrefix(chosen, tree'[t])}}
          IN  IF longer = {} THEN chosen
              ELSE CHOOSE h \in longer : \A other \in longer : Len(other) <= Len(h)
    /\ terms' = terms \cup
          {[epoch   |-> lead'[l].epoch,
            leader  |-> l,
            initial |-> First(lead'[l].log, lead'[l].committed),
            again   |-> \E term \in terms : term.epoch = lead'[l].epoch] :
              l \in {s \in Server : leader'[s] = s /\ phase'[s] = "BROADCAST" /\ phase[s] # "BROADCAST"}}

HistorySpec == HistoryInit /\ [][HistoryNext]_historyVars

HistoryVarsTypeOK ==
    /\ \A txn \in proposed : txn.zxid \in Zxids /\ txn.by \in Voter
    /\ HistoryOK(chosen)
    /\ \A term \in terms : term.epoch \in Epochs /\ term.leader \in Voter /\ HistoryOK(term.initial)

(***************************************************************************)
(* I1: at most one leader establishes an epoch, and only once. Otherwise   *)
(* two of its transactions can have the same zxid.                         *)
(***************************************************************************)
OneLeaderPerEpoch ==
    /\ \A one, other \in terms : one.epoch = other.epoch => one.leader = other.leader
    /\ \A term \in terms : ~term.again

(***************************************************************************)
(* I3: every transaction shown to clients was proposed.                    *)
(***************************************************************************)
Integrity == \A s \in Server : Serves(s) => Elements(tree[s]) \subseteq proposed

(***************************************************************************)
(* I4: all transactions ever shown to clients are one history.             *)
(***************************************************************************)
PrefixAgreementOverTime == \A s \in Server : Serves(s) => Comparable(tree[s], chosen)

(***************************************************************************)
(* I5: a server that shows a transaction also shows all transactions that  *)
(* the same primary broadcast before it in that epoch, in order.           *)
(***************************************************************************)
LocalPrimaryOrder ==
    \A s \in Server : Serves(s) =>
        \A a, b \in proposed :
            (a.by = b.by /\ EpochOf(a.zxid) = EpochOf(b.zxid) /\ a.zxid < b.zxid) =>
                \A j \in 1..Len(tree[s]) :
                    tree[s][j] = b => \E i \in 1..(j - 1) : tree[s][i] = a

(***************************************************************************)
(* I6, I9: before a leader broadcasts, it shows every transaction shown in *)
(* earlier epochs. All transactions of an epoch come from its leader.      *)
(***************************************************************************)
Earlier(h, epoch) == SelectSeq(h, LAMBDA txn : EpochOf(txn.zxid) < epoch)

LeaderComplete ==
    \A l \in Server : (Leads(l) /\ Serves(l)) => IsPrefix(Earlier(chosen, lead[l].epoch), lead[l].log)

PrimaryIntegrity ==
    \A l \in Server : (Leads(l) /\ Serves(l)) =>
        IsPrefix(Earlier(chosen, lead[l].epoch), tree[l])

EpochsAreOfTheirLeaders ==
    \A txn \in proposed : \A term \in terms : EpochOf(txn.zxid) = term.epoch => txn.by = term.leader

(***************************************************************************)
(* I7: the initial history of an epoch contains those of all earlier       *)
(* epochs.                                                                 *)
(***************************************************************************)
InitialHistories ==
    \A one, other \in terms : one.epoch < other.epoch => IsPrefix(one.initial, other.initial)

(***************************************************************************)
(* I8: in every quorum, some server has the transactions shown to clients  *)
(* on disk.                                                                *)
(***************************************************************************)
CommitsDurable ==
    LET holders == {s \in Voter : IsPrefix(chosen, Durable(s))}
    IN  \A quorum \in Quorums : quorum \cap holders # {}

\* Antecedents that are reached.
NeverTwoTerms         == \A one, other \in terms : one = other
NeverEarlierShown     == \A l \in Server : (Leads(l) /\ Serves(l)) => Earlier(chosen, lead[l].epoch) = <<>>
NeverTwoProposed      == \A a, b \in proposed : EpochOf(a.zxid) = EpochOf(b.zxid) => a = b
NeverProposedInTerm   == \A txn \in proposed : \A term \in terms : EpochOf(txn.zxid) # term.epoch
NeverObserverServes == \A s \in Server \ Voter : Serves(s) => tree[s] = <<>>

\* A former name, for configurations outside of this folder.
CommittedPrefixAgreement == PrefixAgreementOverTime
=============================================================================
