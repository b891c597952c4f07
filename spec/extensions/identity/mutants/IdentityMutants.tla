--------------------------- MODULE IdentityMutants --------------------------
(***************************************************************************)
(* Mutants. The configurations in this folder replace operators of   *)
(* the specification by these definitions.                                 *)
(***************************************************************************)
EXTENDS Identity

\* TrustsZxids: equal zxids count as equal transactions. Replaces AgreeAt.
TrustsZxids(s, l, zxid) == TRUE

\* TrustsIds: equal zxids are enough between servers with the same id. Replaces AgreeAt.
TrustsIds(s, l, zxid) == (zxid > 0 /\ history[s][zxid] = history[l][zxid]) \/ (id[s] # NoId /\ id[s] = id[l])

\* AdmitsForeigners: a leader synchronizes a learner with another id. Replaces Admits.
AdmitsForeigners(l, s) == TRUE

\* LeavesBeforeStore: a role ends before the id is stored. Replaces DiskIsIdle.
LeavesBeforeStore(s) == TRUE

\* QuorumDraws: a leader draws an id although a voter is absent. Replaces MayDraw.
QuorumDraws(l) ==
    LET present == {l} \cup {c.server : c \in learners[l]}
    IN  /\ \A c \in learners[l] : c.id = NoId
        /\ \E s \in Voter \ {l} : s \in present

\* TellsBeforeStore: a leader sends an id that it has not stored. Replaces MayTell.
TellsBeforeStore(l) == TRUE

\* DefendsEmpty: an empty server never gives way to another empty one. Replaces LacksQuorum.
DefendsEmpty(s) == FALSE
=============================================================================
