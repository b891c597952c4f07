------------------------------- MODULE Votes -------------------------------
(***************************************************************************)
(* Votes and notifications, the order of votes, and the equality of votes. *)
(*                                                                         *)
(* Apache: Vote, FastLeaderElection.Notification.                          *)
(***************************************************************************)
EXTENDS Quorums, FormerConstants

\* Ids break ties between equal histories. No server has id 0.
ASSUME IdsAreNumbers == Server \subseteq Nat \ {0}

(***************************************************************************)
(* A zxid is one number, with the epoch in the high part and the counter   *)
(* in the low part, as on the wire. Counters stay below 16 in all models.  *)
(* Zxid(e, 0) is the marker of an established epoch e; no transaction has  *)
(* it.                                                                     *)
(***************************************************************************)
Zxid(epochPart, counter) == 16 * epochPart + counter
IsMarker(someZxid)       == (someZxid % 16) = 0
EpochOf(someZxid)        == someZxid \div 16

(***************************************************************************)
(* A vote names a leader, and the end of its history: its currentEpoch     *)
(* (peerEpoch on the wire) and its last zxid.                              *)
(***************************************************************************)
Vote == [leader : Nat, zxid : Nat, epoch : Nat]

(***************************************************************************)
(* A notification is a vote with its sender's state and election round     *)
(* (QuorumCnxManager and FastLeaderElection.buildMsg; the version and the  *)
(* configuration text are not modelled). `round` is electionEpoch on the   *)
(* wire.                                                                   *)
(***************************************************************************)
Looking   == "LOOKING"
Observing == "OBSERVING"
Decided   == {"FOLLOWING", "LEADING"}

Notification(senderState, what, atRound) ==
    [state |-> senderState, leader |-> what.leader, zxid |-> what.zxid,
     epoch |-> what.epoch, round |-> atRound]

VoteIn(note) == [leader |-> note.leader, zxid |-> note.zxid, epoch |-> note.epoch]

\* The table entry of a server without a notification yet.
Unheard == [state |-> "UNHEARD", leader |-> 0, zxid |-> 0, epoch |-> 0, round |-> 0]

NotificationTypeOK(note) ==
    /\ note.state \in {Looking, Observing, "UNHEARD"} \cup Decided
    /\ VoteIn(note) \in Vote
    /\ note.round \in Nat

(***************************************************************************)
(* The vote order: by epoch, then by zxid, then by id. A server with       *)
(* weight 0 cannot lead (FastLeaderElection.totalOrderPredicate).          *)
(*                                                                         *)
(* Any other total order of the ids would be safe, too.                    *)
(***************************************************************************)
MayLead(id) == id \in Voter /\ Weight[id] > 0

\* An observer's first vote names nobody, as leader 0, and is lower than any other vote.
BreaksTie(new, old) == new > old

Beats(new, old) ==
    \/ new.epoch > old.epoch
    \/ new.epoch = old.epoch /\ new.zxid > old.zxid
    \/ new.epoch = old.epoch /\ new.zxid = old.zxid /\ BreaksTie(new.leader, old.leader)

Better(new, old) == MayLead(new.leader) /\ Beats(new, old)

(***************************************************************************)
(* While one of the senders is LOOKING, two votes are equal if all fields  *)
(* are equal. Members of a running ensemble may have finished the election *)
(* in different rounds, so their votes are equal if leader and epoch are   *)
(* equal (Vote.equals, ZOOKEEPER-1732 and 1805).                           *)
(***************************************************************************)
SameVote(note, other) ==
    IF note.state = Looking \/ other.state = Looking
    THEN VoteIn(note) = VoteIn(other) /\ note.round = other.round
    ELSE note.leader = other.leader /\ note.epoch = other.epoch

(***************************************************************************)
(* Within one round, only the leader is compared between servers that have *)
(* decided: Apache stores the votes in recvset with version 0, and         *)
(* compares them with votes of version 2                                   *)
(* (FastLeaderElection.receivedFollowingNotification, Vote.equals).        *)
(***************************************************************************)
SameVoteInRound(note, other) ==
    IF note.state = Looking \/ other.state = Looking
    THEN SameVote(note, other)
    ELSE note.leader = other.leader

(***************************************************************************)
(* The vote order is irreflexive, transitive and total for a set of votes. *)
(***************************************************************************)
OrderIsTotal(votes) ==
    /\ \A one \in votes : ~Beats(one, one)
    /\ \A one, two \in votes : one = two \/ Beats(one, two) \/ Beats(two, one)
    /\ \A one, two, three \in votes :
          (Beats(one, two) /\ Beats(two, three)) => Beats(one, three)
=============================================================================
