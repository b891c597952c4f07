-------------------------- MODULE ElectionContract --------------------------
(***************************************************************************)
(* The contract between the election and the rest of the protocol. A       *)
(* server votes for another one only while it is not ahead of it: its      *)
(* durable (epoch, zxid) is not higher. No server becomes leader without   *)
(* the votes of a quorum.                                                  *)
(*                                                                         *)
(* Votes take time to arrive, so a leader's votes can be old. Meanwhile    *)
(* other servers may have established an epoch, and the late leader finds  *)
(* no followers. Or a voter has truncated its log, which is why it was     *)
(* behind when it voted. There may be no moment at which a whole quorum    *)
(* was behind the new leader. Therefore discovery asks a quorum again.     *)
(* Module AtomicContract is the contract without delays; Election does not *)
(* implement it.                                                           *)
(*                                                                         *)
(* The contract does not limit the number of leaders. Discovery ensures    *)
(* that no two leaders share an epoch.                                     *)
(***************************************************************************)
EXTENDS Quorums

VARIABLES
    \* Durable. epoch[s]: the file currentEpoch.
    epoch,
    \* Durable. zxid[s]: the last logged transaction.
    zxid,
    \* votes[s]: the servers that have voted for s. Some of them may have done so before s
    \* restarted.
    votes,
    \* The servers that lead, or assume so.
    office

vars == <<epoch, zxid, votes, office>>

AtLeast(s, t) == epoch[s] > epoch[t] \/ (epoch[s] = epoch[t] /\ zxid[s] >= zxid[t])

\* The servers that can vote for s now.
NotAhead(s) == {t \in Server : AtLeast(s, t)}

CanLead(s) == s \in Voter /\ Weight[s] > 0 /\ IsQuorum(votes[s])

\* At the start, servers may already look for a leader, or lead.
Init ==
    /\ epoch \in [Server -> Nat]
    /\ zxid \in [Server -> Nat]
    /\ votes \in [Server -> SUBSET Server]
    /\ \A s \in Server : votes[s] \subseteq NotAhead(s) \/ IsQuorum(NotAhead(s))
    /\ office \subseteq {s \in Server : CanLead(s)}

(***************************************************************************)
(* The two promises of the election. Once a quorum has voted for a server, *)
(* it does not matter who else does. Votes can be lost at any time, and a  *)
(* leader can resign.                                                      *)
(***************************************************************************)
VotesAreFair ==
    \A s \in Server :
        \/ votes'[s] \subseteq votes[s] \cup NotAhead(s)'
        \/ IsQuorum(votes[s] \cup NotAhead(s)')

LeadersHaveVotes == \A s \in office' \ office : CanLead(s)'

(***************************************************************************)
(* The effect of the rest of the protocol on disks. A leader copies its    *)
(* history to itself and some followers, in an epoch that is at least as   *)
(* high as that of each follower.                                          *)
(***************************************************************************)
Adopt(l, members, newEpoch) ==
    /\ \A m \in members :
          epoch[m] < newEpoch \/ (epoch[m] = newEpoch /\ zxid[m] <= zxid[l])
    /\ epoch' = [s \in Server |-> IF s \in members THEN newEpoch ELSE epoch[s]]
    /\ zxid' = [s \in Server |-> IF s \in members THEN zxid[l] ELSE zxid[s]]

Term ==
    \E l \in office : \E members \in SUBSET Server :
        \E newEpoch \in {epoch[m] : m \in Server} \cup {epoch[m] + 1 : m \in Server} :
            Adopt(l, members, newEpoch)

(***************************************************************************)
(* The same effect in single writes: one disk changes at a time, and a     *)
(* learner's history changes before its epoch. Within an epoch, the last   *)
(* zxid rises with each logged transaction. It falls when a learner        *)
(* truncates transactions that its leader does not have; they were never   *)
(* committed. If the learner's role ends before it writes the new epoch,   *)
(* its durable pair has become lower. The epoch itself never falls.        *)
(***************************************************************************)
Write(s) ==
    /\ \A t \in Server : epoch'[t] >= epoch[t] /\ (t # s => epoch'[t] = epoch[t] /\ zxid'[t] = zxid[t])
    /\ zxid'[s] \in Nat

Next ==
    /\ UNCHANGED <<epoch, zxid>> \/ (\E s \in Server : Write(s)) \/ Term
    /\ VotesAreFair
    /\ LeadersHaveVotes

Spec == Init /\ [][Next]_vars
=============================================================================
