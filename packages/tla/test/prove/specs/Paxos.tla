------------------------------- MODULE Paxos -------------------------------
(***************************************************************************)
(* Paxos for one value. An acceptor that has promised ballot b no longer   *)
(* votes in earlier ballots, so its earlier votes are final. Therefore a   *)
(* proposer can read them at any time, and no messages are needed.         *)
(***************************************************************************)
EXTENDS Naturals
CONSTANTS Acceptor, Value, Ballot, Quorum
ASSUME Ballot \subseteq Nat /\ 0 \in Ballot
ASSUME Quorum \subseteq SUBSET Acceptor
ASSUME \A q, r \in Quorum : q \cap r # {}

VARIABLES promised, proposed, votes

TypeOK ==
    /\ promised \in [Acceptor -> Ballot]
    /\ proposed \in [Ballot -> SUBSET Value]
    /\ votes \in [Acceptor -> [Ballot -> SUBSET Value]]

Init ==
    /\ promised = [a \in Acceptor |-> 0]
    /\ proposed = [b \in Ballot |-> {}]
    /\ votes = [a \in Acceptor |-> [b \in Ballot |-> {}]]

Promise(a, b) ==
    /\ promised[a] < b
    /\ promised' = [promised EXCEPT ![a] = b]
    /\ UNCHANGED <<proposed, votes>>

NoVotes(q, after, before) ==
    \A a \in q : \A b \in Ballot : after < b /\ b < before => votes[a][b] = {}

\* The proposer takes the value of the latest vote in q, or any value if q has not voted.
Propose(b, v, q) ==
    /\ proposed[b] = {}
    /\ \A a \in q : b <= promised[a]
    /\ \/ \A a \in q : \A c \in Ballot : c < b => votes[a][c] = {}
       \/ \E c \in Ballot : c < b /\ NoVotes(q, c, b) /\ \E a \in q : v \in votes[a][c]
    /\ proposed' = [proposed EXCEPT ![b] = {v}]
    /\ UNCHANGED <<promised, votes>>

Vote(a, b, v) ==
    /\ promised[a] <= b
    /\ v \in proposed[b]
    /\ promised' = [promised EXCEPT ![a] = b]
    /\ votes' = [votes EXCEPT ![a][b] = @ \cup {v}]
    /\ UNCHANGED proposed

Next ==
    \E a \in Acceptor, b \in Ballot, v \in Value, q \in Quorum : Promise(a, b) \/ Propose(b, v, q) \/ Vote(a, b, v)
Spec == Init /\ [][Next]_<<promised, proposed, votes>>

OneProposal == \A b \in Ballot : \A v, w \in proposed[b] : v = w
VotesAreSound ==
    \A a \in Acceptor : \A b \in Ballot : \A v \in votes[a][b] : v \in proposed[b] /\ b <= promised[a]

\* The acceptors of q have chosen v in ballot b, or still can.
CanChoose(q, b, v) == \A a \in q : v \in votes[a][b] \/ promised[a] <= b

ProposalsAreSafe ==
    \A q \in Quorum : \A b, c \in Ballot : \A v, w \in Value :
        (CanChoose(q, b, v) /\ b < c /\ w \in proposed[c]) => v = w

Inv == TypeOK /\ OneProposal /\ VotesAreSound /\ ProposalsAreSafe

Chosen(b, v) == \E q \in Quorum : \A a \in q : v \in votes[a][b]

\* Two values are never chosen.
Agreement == \A b, c \in Ballot : \A v, w \in Value : Chosen(b, v) /\ Chosen(c, w) => v = w

THEOREM Spec => []Inv
THEOREM Inv => Agreement
=============================================================================
