----------------------------- MODULE RepairCore -----------------------------
(***************************************************************************)
(* The core of Zab with servers that lose their disks, any number of them  *)
(* and any number of times. Module RepairProof proves its safety for       *)
(* voters that never change.                                               *)
(*                                                                         *)
(* A server that has lost its disk promises and acknowledges nothing. Its  *)
(* earlier promises and acknowledgements remain facts, which other servers *)
(* can count at any later time. It returns when it has a committed         *)
(* transaction that was proposed after the loss.                           *)
(*                                                                         *)
(* The writes of the repair are not steps of this module: only their       *)
(* result counts, in the step Return.                                      *)
(***************************************************************************)
EXTENDS ZabCore

VARIABLES
    \* The servers that have lost their disks, and have not returned yet.
    lost,
    \* beforeLoss[s]: the transactions that were proposed before the last loss of s, and the empty history.
    beforeLoss,
    \* supporters[l]: the servers whose promises candidate l has in its memory, and l itself. Empty if l is no candidate.
    supporters,
    \* The epochs in which a server has returned.
    repaired,
    \* Ghost. electors[e]: the supporters with which the leader of epoch e began.
    electors,
    \* Ghost. missed[l]: the transaction with which a supporter of candidate l has first returned in an earlier epoch, or Empty.
    missed

losses == <<lost, beforeLoss, repaired>>
ghosts == <<electors, missed>>

RepairInit ==
    /\ Init
    /\ lost = {}
    /\ beforeLoss = [s \in Server |-> {}]
    /\ supporters = [l \in Server |-> {}]
    /\ repaired = {}
    /\ electors = [e \in Epoch |-> {}]
    /\ missed = [l \in Server |-> Empty]

IsProposed(h) == Prefix(h, log[EpochOf(h)])

IsCandidate(l) == l \in supporters[l]

EndsCandidacy(l) == supporters' = [supporters EXCEPT ![l] = {}]
-----------------------------------------------------------------------------
(***************************************************************************)
(* The server loses its files and its memory, also during a repair. The    *)
(* memory of the other servers does not change.                            *)
(***************************************************************************)
LoseDisk(s) ==
    /\ lost' = lost \cup {s}
    /\ acceptedEpoch' = [acceptedEpoch EXCEPT ![s] = 0]
    /\ currentEpoch' = [currentEpoch EXCEPT ![s] = 0]
    /\ history' = [history EXCEPT ![s] = Empty]
    /\ beforeLoss' = [beforeLoss EXCEPT ![s] = {h \in History : IsProposed(h)}]
    /\ EndsCandidacy(s)
    /\ UNCHANGED <<promised, leaders, initial, log, acked, committed, shown, repaired, ghosts>>

(***************************************************************************)
(* The leader of epoch e has proposed the transaction h after the loss,    *)
(* and has committed it. The server has a part of this leader's log that   *)
(* contains h, and writes e to both epoch files. It may have promised a    *)
(* later epoch before the loss. Step Log sends its acknowledgements.       *)
(***************************************************************************)
Return(s, e, h) ==
    /\ s \in lost
    /\ h \in committed[e]
    /\ EpochOf(h) = e /\ h \notin beforeLoss[s]
    /\ \E g \in Past(log[e]) :
          /\ Prefix(h, g)
          /\ history' = [history EXCEPT ![s] = g]
    /\ acceptedEpoch' = [acceptedEpoch EXCEPT ![s] = e]
    /\ currentEpoch' = [currentEpoch EXCEPT ![s] = e]
    /\ lost' = lost \ {s}
    /\ repaired' = repaired \cup {e}
    /\ missed' = [l \in Server |-> IF s \in supporters[l] /\ e < acceptedEpoch[l] /\ missed[l] = Empty THEN h ELSE missed[l]]
    /\ UNCHANGED <<promised, leaders, initial, log, acked, committed, shown, beforeLoss, supporters, electors>>
-----------------------------------------------------------------------------
(***************************************************************************)
(* The steps of ZabCore that write to a disk. A lost server takes none.    *)
(*                                                                         *)
(* A candidate counts only the promises that it has got since it chose the *)
(* epoch. Its candidacy ends when it follows another server.               *)
(***************************************************************************)
DoChooseEpoch(l, e) ==
    /\ l \notin lost
    /\ ChooseEpoch(l, e)
    /\ supporters' = [supporters EXCEPT ![l] = {l}]
    /\ missed' = [missed EXCEPT ![l] = Empty]
    /\ UNCHANGED <<losses, electors>>

\* A promise that arrives after the end of the candidacy is a step BeRefused.
DoAcceptEpoch(f, l, e) ==
    /\ f \notin lost
    /\ IsCandidate(l)
    /\ AcceptEpoch(f, l, e)
    /\ supporters' = [supporters EXCEPT ![f] = {}, ![l] = @ \cup {f}]
    /\ UNCHANGED <<losses, ghosts>>

DoAdoptEpoch(l, e, q) ==
    /\ \A s \in q : s \in supporters[l]
    /\ AdoptEpoch(l, e, q)
    /\ EndsCandidacy(l)
    /\ electors' = [electors EXCEPT ![e] = supporters[l]]
    /\ UNCHANGED <<losses, missed>>

DoBeRefused(f, e)   == f \notin lost /\ BeRefused(f, e) /\ EndsCandidacy(f) /\ UNCHANGED <<losses, ghosts>>
DoTakeHistory(f, e) == f \notin lost /\ TakeHistory(f, e) /\ EndsCandidacy(f) /\ UNCHANGED <<losses, ghosts>>
DoTakeEpoch(f, e)   == f \notin lost /\ TakeEpoch(f, e) /\ EndsCandidacy(f) /\ UNCHANGED <<losses, ghosts>>
DoLog(s, e)         == s \notin lost /\ Log(s, e) /\ UNCHANGED <<losses, supporters, ghosts>>
DoCommit(l, e, q)   == l \notin lost /\ Commit(l, e, q) /\ UNCHANGED <<losses, supporters, ghosts>>

(***************************************************************************)
(* The other steps. A real leader stops when it loses its disk, but safety *)
(* does not need that.                                                     *)
(***************************************************************************)
DoRejoin(f, e)       == Rejoin(f, e) /\ UNCHANGED <<losses, supporters, ghosts>>
DoEstablish(l, e, q) == Establish(l, e, q) /\ UNCHANGED <<losses, supporters, ghosts>>
DoPropose(e, h)      == Propose(e, h) /\ UNCHANGED <<losses, supporters, ghosts>>
DoDeliver(s, e)      == Deliver(s, e) /\ UNCHANGED <<losses, supporters, ghosts>>

\* Only Apache's leaders take this step. It is not safe after a server has returned in the epoch.
DoResendCommits(f, e, q) ==
    /\ e \notin repaired
    /\ ResendCommits(f, e, q)
    /\ UNCHANGED <<losses, supporters, ghosts>>

RepairNext ==
    \/ \E s \in Server : LoseDisk(s)
    \/ \E s \in Server, e \in Epoch, h \in History : Return(s, e, h)
    \/ \E l \in Server, e \in Epoch : DoChooseEpoch(l, e)
    \/ \E f, l \in Server, e \in Epoch : DoAcceptEpoch(f, l, e)
    \/ \E f \in Server, e \in Epoch : DoBeRefused(f, e)
    \/ \E l \in Server, e \in Epoch, q \in Quorum : DoAdoptEpoch(l, e, q)
    \/ \E f \in Server, e \in Epoch : DoRejoin(f, e)
    \/ \E f \in Server, e \in Epoch, q \in Quorum : DoResendCommits(f, e, q)
    \/ \E f \in Server, e \in Epoch : DoTakeHistory(f, e)
    \/ \E f \in Server, e \in Epoch : DoTakeEpoch(f, e)
    \/ \E l \in Server, e \in Epoch, q \in Quorum : DoEstablish(l, e, q)
    \/ \E e \in Epoch, h \in History : DoPropose(e, h)
    \/ \E s \in Server, e \in Epoch : DoLog(s, e)
    \/ \E l \in Server, e \in Epoch, q \in Quorum : DoCommit(l, e, q)
    \/ \E s \in Server, e \in Epoch : DoDeliver(s, e)

allVars == <<vars, losses, supporters, ghosts>>

RepairSpec == RepairInit /\ [][RepairNext]_allVars
=============================================================================
