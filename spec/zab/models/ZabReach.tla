------------------------------ MODULE ZabReach ------------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens, or that a situation never occurs which a property is     *)
(* about. For each there is a model that violates it.                      *)
(***************************************************************************)
EXTENDS ZabProperties

(***************************************************************************)
(* Actions.                                                                *)
(***************************************************************************)
NeverElect           == ~ENABLED (\E s \in Server : Elect(s))
NeverTakeOffice      == ~ENABLED (\E s \in Server : TakeOffice(s))
NeverFollow          == ~ENABLED (\E f, l \in Server : Follow(f, l))
NeverChooseEpoch     == ~ENABLED (\E l \in Server : ChooseEpoch(l))
NeverAcceptEpoch     == ~ENABLED (\E f \in Server : AcceptEpoch(f))
NeverBeRefused       == ~ENABLED (\E f \in Server : BeRefused(f))
NeverAdoptEpoch      == ~ENABLED (\E l \in Server : AdoptEpoch(l))
NeverStartSync       == ~ENABLED (\E f \in Server : StartSync(f))
NeverTakeHistory     == ~ENABLED (\E f \in Server : TakeHistory(f))
NeverTruncate        == ~ENABLED (\E f \in Server : \E n \in Lengths : Truncate(f, n))
NeverInstallSnapshot == ~ENABLED (\E f \in Server : \E n \in Lengths : InstallSnapshot(f, n))
NeverTakeEpoch       == ~ENABLED (\E f \in Server : TakeEpoch(f))
NeverSynchronize     == ~ENABLED (\E f \in Server : Synchronize(f))
NeverEstablish       == ~ENABLED (\E l \in Server : Establish(l))
NeverUptodate        == ~ENABLED (\E f \in Server : Uptodate(f))
NeverPropose         == ~ENABLED (\E l \in Server : Propose(l))
NeverLog             == ~ENABLED (\E s \in Server : Log(s))
NeverWrite           == ~ENABLED (\E s \in Server : Write(s))
NeverFlush           == ~ENABLED (\E s \in Server : Flush(s))
NeverCommit          == ~ENABLED (\E l \in Server : Commit(l))
NeverDeliver         == ~ENABLED (\E s \in Server : Deliver(s))
NeverEndRole         == ~ENABLED (\E s \in Server : EndRole(s))
NeverCrash           == ~ENABLED (\E s \in Server : \E kept \in Lengths : Crash(s, kept))
NeverLeave           == ~ENABLED (\E s \in Server : Leave(s))
NeverCut             == ~ENABLED (\E f \in Server : Cut(f))

(***************************************************************************)
(* Restarts of each kind that lose data.                                   *)
(***************************************************************************)
Unflushed(s) == durable[s] < Len(history[s])
NeverPowerLoss   == ~ENABLED (\E s \in Server : Unflushed(s) /\ Crash(s, durable[s]))
NeverProcessDies == ~ENABLED (\E s \in Server : Unflushed(s) /\ Crash(s, Len(history[s])))
NeverSoftRestart == ~ENABLED (\E s \in Server : Serves(s) /\ tree[s] # history[s] /\ Leave(s))

(***************************************************************************)
(* Antecedents.                                                            *)
(***************************************************************************)
NeverPromisedByOthers == \A l \in Server : lead[l].promised \subseteq {l}
NeverServed           == \A s \in Server : Serves(s) => tree[s] = <<>>
NeverServedTwice      ==
    \A s, t \in Server : (s # t /\ Serves(s) /\ Serves(t) /\ tree[s] # <<>>) => tree[t] = <<>>
NeverServedTwo        == \A s \in Server : Serves(s) => Len(tree[s]) < 2
NeverServedTwoEpochs  == \A s \in Server : Serves(s) =>
    \A i, j \in 1..Len(tree[s]) : EpochOf(tree[s][i].zxid) = EpochOf(tree[s][j].zxid)
NeverSameTerm         == \A f \in Server : Learns(f) => ~HasSynced(f)
NeverVotesForHistory  == \A s \in Server : Looks(s) => tree[s] = <<>>
NeverNewerThanEpoch   == \A s \in Server : EpochOf(LastZxid(history[s])) <= currentEpoch[s]
NeverAcknowledges     == \A l, s \in Server : lead[l].acked[s] = 0
NeverInitialHistory   == \A f \in Server : (Learns(f) /\ HasSynced(f)) => stream[f].initial = 0
NeverCommitSaid       == \A f \in Server : stream[f].commit = 0
NeverLogDiffers       == \A f \in Server :
    phase[f] = "SYNCHRONIZATION" /\ Learns(f) => IsPrefix(history[f], stream[f].history)
NeverTwoLeadersServe  == \A l, m \in Server : (Leads(l) /\ Serves(l) /\ Leads(m) /\ Serves(m)) => l = m
NeverStaleMandate     == \A s \in Server : (Leads(s) /\ phase[s] = "DISCOVERY") => MaximalInSomeQuorum(s)
=============================================================================
