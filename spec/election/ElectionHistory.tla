-------------------------- MODULE ElectionHistory --------------------------
(***************************************************************************)
(* Election with a record of all final votes. It is needed to state that   *)
(* two servers never gather quorums of final votes for different leaders   *)
(* in the same round, even at different times.                             *)
(*                                                                         *)
(* Rounds are not ballots. A server that joins an ensemble elected in an   *)
(* earlier round goes back to that round (model taken-back). It can later  *)
(* vote in a higher round again, for another leader. Therefore the record  *)
(* omits the votes of rounds that a server has gone back from.             *)
(***************************************************************************)
EXTENDS ElectionProperties

VARIABLE
    \* Ghost. finals[s]: the <<leader, round>> of every final vote of s since its last start.
    \* If s goes back to an earlier round, the votes of that round and of later ones are
    \* removed.
    finals

FinalsTypeOK == finals \in [Server -> SUBSET (Voter \X (1..MaxRound))]

HistoryInit == Init /\ finals = [s \in Server |-> {}]

HistoryNext ==
    /\ Next
    /\ finals' = [s \in Server |->
          IF state'[s] = "DOWN" THEN {}
          ELSE IF state[s] = Looking /\ state'[s] \in Decided \cup {Observing}
          THEN {<<vote'[s].leader, clock'[s]>>} \cup
               IF clock'[s] < clock[s] THEN {cast \in finals[s] : cast[2] < clock'[s]} ELSE finals[s]
          ELSE finals[s]]

HistorySpec == HistoryInit /\ [][HistoryNext]_<<vars, finals>>

CastBy(l, round) == {s \in Server : <<l, round>> \in finals[s]}

FinalVotesAgree ==
    \A round \in 1..MaxRound : \A l, m \in Voter :
        (Suffices(CastBy(l, round)) /\ Suffices(CastBy(m, round))) => l = m

\* Antecedents that are reached: a quorum of final votes, and such a quorum beside other votes.
NeverQuorumOfFinals ==
    \A round \in 1..MaxRound : \A l \in Voter : ~Suffices(CastBy(l, round))
NeverSplitFinals ==
    \A round \in 1..MaxRound : \A l, m \in Voter :
        (Suffices(CastBy(l, round)) /\ CastBy(m, round) # {}) => l = m

(***************************************************************************)
(* The reason why they agree: a server casts one final vote in a round     *)
(* unless it goes back to an earlier one, and two quorums share a server.  *)
(***************************************************************************)
OneFinalVoteInARound ==
    \A s \in Server : \A one, other \in finals[s] : one[2] = other[2] => one = other

(***************************************************************************)
(* The protocol does not promise this.                                     *)
(***************************************************************************)
NeverTakenBack ==
    [][\A s \in Server : state'[s] = "DOWN" \/ clock'[s] >= clock[s]]_<<vars, finals>>
=============================================================================
