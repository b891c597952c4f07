---------------------------- MODULE RepairProof ----------------------------
(***************************************************************************)
(* The proof that RepairCore is safe. It has the form of the proof in      *)
(* module ZabCoreProof, and the same promises. It assumes no limit for the *)
(* number of lost disks.                                                   *)
(*                                                                         *)
(* A server returns with a transaction that is newer than all that it has  *)
(* acknowledged, and than the history of each candidate with its promise.  *)
(* A quorum has acknowledged this transaction. So no leader of a later     *)
(* epoch has counted the promise, and no candidate of a later epoch that   *)
(* holds it will get a quorum. The server can forget such a promise.       *)
(***************************************************************************)
EXTENDS RepairCore, ZabCoreProperties

ASSUME QuorumsIntersect == \A q, r \in Quorum : \E s \in q : s \in r

RepairTypes ==
    /\ lost \in SUBSET Server
    /\ beforeLoss \in [Server -> SUBSET History]
    /\ supporters \in [Server -> SUBSET Server]
    /\ repaired \in SUBSET Epoch
    /\ electors \in [Epoch -> SUBSET Server]
    /\ missed \in [Server -> History]

\* Candidate l has the promise of f, and no supporter of l has returned in an earlier epoch.
Supports(f, l) == f \in supporters[l] /\ missed[l] = Empty

(***************************************************************************)
(* Promises. Names in brackets are mutants that violate a part;            *)
(* spec/proof.md lists them.                                               *)
(***************************************************************************)
\* A candidate has nothing of the epoch that it has chosen, and has not led it before a loss.
CandidatesAreNew ==
    /\ \A f, l \in Server : f \in supporters[l] => IsCandidate(l)
    /\ \A l \in Server : IsCandidate(l) => l \notin lost /\ currentEpoch[l] < acceptedEpoch[l] /\ l \notin leaders[acceptedEpoch[l]]
    /\ \A l \in Server : \A h \in History :
          (IsCandidate(l) /\ Prefix(h, history[l]) /\ h # Empty) => EpochOf(h) < acceptedEpoch[l]

\* A promise that can still count, or has counted, is on the disk of its server unless that is lost. [ForgetsPromise]
PromisesRemembered ==
    /\ \A f, l \in Server : Supports(f, l) => f \in lost \/ acceptedEpoch[l] <= acceptedEpoch[f]
    /\ \A f \in Server : \A e \in Epoch : f \in electors[e] => f \in lost \/ e <= acceptedEpoch[f]

\* A server has one such promise for an epoch.
OneSupport ==
    /\ \A f, l, m \in Server : (Supports(f, l) /\ Supports(f, m) /\ acceptedEpoch[l] = acceptedEpoch[m]) => l = m
    /\ \A f, l \in Server : Supports(f, l) => f \notin electors[acceptedEpoch[l]]

\* A leader has the promises of a quorum, and begins with transactions of earlier epochs.
LeadersAreElected ==
    /\ \A e \in Epoch : \A l \in Server : l \in leaders[e] => 0 < e /\ l \in electors[e]
    /\ \A e \in Epoch : \A l \in Server : l \in leaders[e] => \E q \in Quorum : \A s \in q : s \in electors[e]
    /\ \A e \in Epoch : \A s \in Server : s \in electors[e] => Adopted(e)
    /\ \A e \in Epoch : \A h \in History : (Prefix(h, initial[e]) /\ h # Empty) => EpochOf(h) < e

(***************************************************************************)
(* Acknowledgements and commits.                                           *)
(***************************************************************************)
\* A server acknowledges transactions of the leader of its epoch, or of an earlier one.
AcksRemembered ==
    \A s \in Server : \A e \in Epoch : \A h \in History :
        h \in acked[s][e] => (s \in lost \/ e <= currentEpoch[s]) /\ Adopted(e) /\ Prefix(h, log[e])

\* All servers of q have acknowledged h in epoch e.
Acknowledged(q, e, h) == \A s \in q : h \in acked[s][e]

\* They have done so, or still can: those that have not have elected no later leader. Other promises can be forgotten.
CanCommit(q, e, h) == \A s \in q : h \in acked[s][e] \/ \A later \in Epoch : s \in electors[later] => later <= e

CommitsAcknowledged ==
    /\ \A e \in Epoch : \A h \in History : h \in committed[e] => \E q \in Quorum : Acknowledged(q, e, h)
    /\ \A q \in Quorum : \A e \in Epoch : \A h \in History : Acknowledged(q, e, h) => CanCommit(q, e, h)

(***************************************************************************)
(* Whatever can still be committed in an epoch ...                         *)
(***************************************************************************)
\* ... is in the initial history of each later epoch,
InitialComplete ==
    \A q \in Quorum : \A d, e \in Epoch : \A h \in History :
        (CanCommit(q, d, h) /\ d < e /\ Adopted(e)) => Prefix(h, initial[e])
\* ... on every disk with a later epoch,
DisksComplete ==
    \A q \in Quorum : \A s \in Server : \A e \in Epoch : \A h \in History :
        (CanCommit(q, e, h) /\ e < currentEpoch[s]) => Prefix(h, history[s])
\* ... on each disk that has acknowledged it, unless that is lost, [ReturnsEarly]
AcksComplete ==
    \A q \in Quorum : \A s \in Server : \A e \in Epoch : \A h \in History :
        (CanCommit(q, e, h) /\ h \in acked[s][e] /\ s \notin lost) => Prefix(h, history[s])
\* ... and on the disk of each candidate that such a server supports. [LostVotes]
CandidatesComplete ==
    \A q \in Quorum : \A f, l \in Server : \A d \in Epoch : \A h \in History :
        (Supports(f, l) /\ d < acceptedEpoch[l] /\ h \in acked[f][d] /\ CanCommit(q, d, h)) => Prefix(h, history[l])

(***************************************************************************)
(* Losses.                                                                 *)
(***************************************************************************)
\* All acknowledgements and promises of a lost server concern transactions from before the loss.
FactsAreOld ==
    /\ \A s \in Server : s \in lost => Empty \in beforeLoss[s]
    /\ \A s \in Server : \A g, h \in History : (h \in beforeLoss[s] /\ Prefix(g, h)) => g \in beforeLoss[s]
    /\ \A s \in Server : \A e \in Epoch : \A h \in History :
          (s \in lost /\ h \in acked[s][e]) => h \in beforeLoss[s] /\ initial[e] \in beforeLoss[s]
    /\ \A s, l \in Server : (s \in lost /\ s \in supporters[l]) => history[l] \in beforeLoss[s]
    /\ \A s \in Server : \A e \in Epoch : (s \in lost /\ s \in electors[e]) => initial[e] \in beforeLoss[s]

\* The servers of q have acknowledged the transaction that candidate l has missed, and have not promised to it.
Refuses(q, l) == \A s \in q : missed[l] \in acked[s][EpochOf(missed[l])] /\ s \notin supporters[l]

\* A candidate with a forgotten promise lacks a committed transaction, whose quorum refuses it.
\* [ReturnsBeforeCommit, FollowerStaysCandidate, ResendsAfterReturn]
ForgottenAreRefused ==
    \A l \in Server :
        (IsCandidate(l) /\ missed[l] # Empty) =>
            /\ missed[l] \in committed[EpochOf(missed[l])]
            /\ EpochOf(missed[l]) \in repaired /\ EpochOf(missed[l]) < acceptedEpoch[l]
            /\ ~Prefix(missed[l], history[l])
            /\ \E q \in Quorum : Refuses(q, l)

Inv ==
    /\ TypeOK
    /\ RepairTypes
    /\ CandidatesAreNew
    /\ PromisesRemembered
    /\ OneSupport
    /\ LeadersAreElected
    /\ OneLeaderPerEpoch
    /\ LogsGrow
    /\ LogsOrdered
    /\ LogsOfLeaders
    /\ DisksAreLogs
    /\ AcksRemembered
    /\ AcksClosed
    /\ CommitsClosed
    /\ CommitsAcknowledged
    /\ InitialComplete
    /\ DisksComplete
    /\ AcksComplete
    /\ CandidatesComplete
    /\ FactsAreOld
    /\ ForgottenAreRefused
    /\ ShownAreCommitted

THEOREM RepairSpec => []Inv
THEOREM Inv => Safety
=============================================================================
