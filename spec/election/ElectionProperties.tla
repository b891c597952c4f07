------------------------- MODULE ElectionProperties -------------------------
(***************************************************************************)
(* Properties of an election. The numbers I1, I11, L1 and L2 are those of  *)
(* spec/properties.md.                                                     *)
(***************************************************************************)
EXTENDS Election

(***************************************************************************)
(* The current votes are totally ordered. Module VoteOrder checks the      *)
(* order for all votes within small bounds.                                *)
(***************************************************************************)
VotesInPlay == {vote[s] : s \in Voter} \cup {InitialVote(s) : s \in Voter}

VoteOrderIsTotal == OrderIsTotal(VotesInPlay)

(***************************************************************************)
(* Every leader was entitled to lead: when it started to look for a        *)
(* leader, its durable (epoch, zxid) was maximal in some quorum. Module    *)
(* ElectionTruncation shows that this is false if logs are truncated.      *)
(***************************************************************************)
LeaderIsMaximal == \A s \in Server : state[s] = "LEADING" => entitled[s]

(***************************************************************************)
(* I11: the history that a server claims is on its disk. The marker of an  *)
(* epoch stands for the end of all earlier epochs. It is correct once      *)
(* currentEpoch contains that epoch.                                       *)
(***************************************************************************)
Justified(s, claimed) ==
    \/ claimed <= zxid[s]
    \/ IsMarker(claimed) /\ EpochOf(claimed) <= epoch[s]

AdvertisedIsDurable ==
    \A s \in Voter :
        (state[s] = Looking /\ vote[s].leader = s) =>
            (Justified(s, vote[s].zxid) /\ vote[s].epoch <= epoch[s])

(***************************************************************************)
(* I1: two established leaders never share an epoch.                       *)
(***************************************************************************)
Established(l) == state[l] = "LEADING" /\ synced[l] # 0

OneLeaderPerEpoch ==
    \A l, m \in Server :
        (Established(l) /\ Established(m) /\ synced[l] = synced[m]) => l = m

(***************************************************************************)
(* The safety half of L2: all members of an established term answer a      *)
(* newcomer with the same vote, whatever they voted for and when. So if    *)
(* they are a quorum, the newcomer finds a quorum of equal votes.          *)
(***************************************************************************)
Members(l) == {l} \cup {f \in InTouch(l) \cap Voter : synced[f] = synced[l]}

MembersAnswerAlike ==
    \A l \in Server :
        Established(l) =>
            \A m \in Members(l) : SameVote(Standing(m), Standing(l))

NewcomerFindsQuorum ==
    \A l \in Server :
        (Established(l) /\ IsQuorum(Members(l))) =>
            IsQuorum({m \in Members(l) : SameVote(Standing(m), Standing(l))})

(***************************************************************************)
(* Step properties. Within a round, a proposal is replaced only by one     *)
(* that is higher in (epoch, zxid, id). So it never returns to an earlier  *)
(* value.                                                                  *)
(***************************************************************************)
Higher(new, old) ==
    \/ new.epoch > old.epoch
    \/ new.epoch = old.epoch /\ new.zxid > old.zxid
    \/ new.epoch = old.epoch /\ new.zxid = old.zxid /\ BreaksTie(new.leader, old.leader)

ProposalImproves ==
    \A s \in Server :
        (state[s] = Looking /\ state'[s] = Looking /\ clock'[s] = clock[s]) =>
            (vote'[s] = vote[s] \/ Higher(vote'[s], vote[s]))

ProposalsImprove == [][ProposalImproves]_vars

(***************************************************************************)
(* No server becomes leader with votes of another round than its own.      *)
(***************************************************************************)
OfficeInOwnRound ==
    \A s \in Server :
        (state[s] = Looking /\ state'[s] = "LEADING") => clock'[s] = clock[s]

OfficesInOwnRound == [][OfficeInOwnRound]_vars

(***************************************************************************)
(* A server that joins an ensemble without an election has received a      *)
(* notification in which the leader itself says that it leads, in this     *)
(* round or another.                                                       *)
(***************************************************************************)
JoinsALeader ==
    \A s \in Server :
        (state[s] = Looking /\ ~waiting[s] /\ state'[s] \in {"FOLLOWING", "OBSERVING"}) =>
            \/ received[s][vote'[s].leader].state = "LEADING"
            \/ outside[s][vote'[s].leader].state = "LEADING"
            \/ \E t \in Server :
                  /\ wire[t][s] # <<>>
                  /\ wire'[t][s] = Tail(wire[t][s])
                  /\ t = vote'[s].leader
                  /\ Head(wire[t][s]).state = "LEADING"

JoinsOnlyLeaders == [][JoinsALeader]_vars

(***************************************************************************)
(* Durable state never regresses.                                          *)
(***************************************************************************)
DiskNeverRegresses ==
    [][\A s \in Server :
          epoch'[s] > epoch[s] \/ (epoch'[s] = epoch[s] /\ zxid'[s] >= zxid[s])]_vars

(***************************************************************************)
(* Election implements its contract. An entitled server has a quorum of    *)
(* voters that are not ahead of it, and then all others may vote for it.   *)
(***************************************************************************)
Contract == INSTANCE ElectionContract WITH
    votes  <- [s \in Server |-> IF entitled[s] THEN Voter ELSE {}],
    office <- {s \in Server : state[s] = "LEADING"}

ContractHolds == Contract!Spec

(***************************************************************************)
(* The stronger contract, which Election does not implement; see           *)
(* AtomicContract.                                                         *)
(***************************************************************************)
Atomic == INSTANCE AtomicContract WITH
    votes  <- [s \in Server |-> IF entitled[s] THEN Voter ELSE {}],
    office <- {s \in Server : state[s] = "LEADING"}

AtomicContractHolds == Atomic!AtomicSpec

(***************************************************************************)
(* L1, the election's part: when faults stop, a leader and a quorum agree  *)
(* on each other and stay together.                                        *)
(***************************************************************************)
Settled ==
    \E l \in Voter :
        /\ state[l] = "LEADING"
        /\ IsQuorum({l} \cup {f \in InTouch(l) : state[f] = "FOLLOWING"})

Settles == <>[]Settled

(***************************************************************************)
(* L2, the election's part: every server finds its role.                   *)
(***************************************************************************)
Placed(s) == state[s] = "LEADING" \/ (state[s] \in {"FOLLOWING", "OBSERVING"} /\ ~LostLeader(s))
AllPlaced == <>[](\A s \in Server : Placed(s))
=============================================================================
