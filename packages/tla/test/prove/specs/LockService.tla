---------------------------- MODULE LockService ----------------------------
\* A server lends one lock to its clients. Messages are sets of clients, so they can arrive in any order.
CONSTANT Client

VARIABLES isFree, requested, granted, holders, returned

Init ==
    /\ isFree = TRUE
    /\ requested = {} /\ granted = {} /\ holders = {} /\ returned = {}

Request(c) ==
    /\ requested' = requested \cup {c}
    /\ UNCHANGED <<isFree, granted, holders, returned>>

Grant(c) ==
    /\ isFree /\ c \in requested
    /\ isFree' = FALSE
    /\ requested' = requested \ {c}
    /\ granted' = granted \cup {c}
    /\ UNCHANGED <<holders, returned>>

Take(c) ==
    /\ c \in granted
    /\ granted' = granted \ {c}
    /\ holders' = holders \cup {c}
    /\ UNCHANGED <<isFree, requested, returned>>

Return(c) ==
    /\ c \in holders
    /\ holders' = holders \ {c}
    /\ returned' = returned \cup {c}
    /\ UNCHANGED <<isFree, requested, granted>>

Accept(c) ==
    /\ c \in returned
    /\ returned' = returned \ {c}
    /\ isFree' = TRUE
    /\ UNCHANGED <<requested, granted, holders>>

Next == \E c \in Client : Request(c) \/ Grant(c) \/ Take(c) \/ Return(c) \/ Accept(c)
Spec == Init /\ [][Next]_<<isFree, requested, granted, holders, returned>>

TypeOK ==
    /\ isFree \in BOOLEAN
    /\ requested \subseteq Client
    /\ granted \subseteq Client
    /\ holders \subseteq Client
    /\ returned \subseteq Client

\* The lock is at one place: on its way to a client, with the client, or on its way back.
Owners == granted \cup holders \cup returned
OneOwner == \A c, d \in Owners : c = d
OnePlace == granted \cap holders = {} /\ holders \cap returned = {} /\ returned \cap granted = {}
FreeOrOwned == isFree => Owners = {}

Inv == TypeOK /\ OneOwner /\ OnePlace /\ FreeOrOwned

\* Two clients never hold the lock at the same time.
MutualExclusion == \A c, d \in holders : c = d

THEOREM Spec => []Inv
THEOREM Inv => MutualExclusion
=============================================================================
