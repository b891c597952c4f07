------------------------ MODULE ReconfigurationReach ------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens, or that a situation never occurs which a property is     *)
(* about. For each there is a model that violates it.                      *)
(***************************************************************************)
EXTENDS Reconfiguration

(***************************************************************************)
(* Actions.                                                                *)
(***************************************************************************)
NeverStand       == ~ENABLED (\E l \in Server, epoch \in Epochs : Stand(l, epoch))
NeverPromise     == ~ENABLED (\E l, s \in Server : Promise(l, s))
NeverBegin       == ~ENABLED (\E l \in Server : Begin(l))
NeverFollow      == ~ENABLED (\E l, s \in Server : Follow(l, s))
NeverWrite       == ~ENABLED (\E l \in Server : Write(l))
NeverReconfigure == ~ENABLED (\E l \in Server, voters \in VoterSets : Reconfigure(l, voters))

(***************************************************************************)
(* Antecedents, and the situations that the rules exist for.               *)
(***************************************************************************)
NeverTwoTerms       == \A one, other \in Epochs : (established[one] # {} /\ established[other] # {}) => one = other
NeverEarlier        == \A l \in Server : IsEstablished(l) => \A i \in 1..Len(committed) : EpochOf(committed[i].zxid) >= accepted[l]
NeverPending        == \A l \in Server : IsEstablished(l) => Len(Decided(l)) >= LastChange(history[l])
NeverLostChange     == \A s \in Server : Comparable(history[s], committed)
NeverLeavesItself   == \A l \in Server : IsEstablished(l) => l \in Voters(history[l])

\* A server that joined is leader, and a removed server is a candidate with promises from
\* others.
JoinedLeads   == \E l \in Server \ Initial : IsEstablished(l)
RemovedStands == \E s \in Initial \ Voters(committed) : Wants(s) /\ Followers(s) # {s}
NeverOldAndNew == ~(JoinedLeads /\ RemovedStands)
=============================================================================
