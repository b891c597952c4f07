----------------------------- MODULE Forgetful -----------------------------
\* A lock that several clients can hold, because nobody remembers the holder.
CONSTANT Client
VARIABLE holders
Init == holders = {}
Take(c) == holders' = holders \cup {c}
Next == \E c \in Client : Take(c)
Spec == Init /\ [][Next]_holders

TypeOK == holders \subseteq Client
OneHolder == \A c, d \in holders : c = d
Inv == TypeOK /\ OneHolder
THEOREM Spec => []Inv
=============================================================================
