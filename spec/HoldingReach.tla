---------------------------- MODULE HoldingReach ----------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens, or that a situation never occurs which a property is     *)
(* about. For each there is a model that violates it.                      *)
(***************************************************************************)
EXTENDS Holding

\* Actions.
NeverReconnect   == ~ENABLED (\E s \in Server : Reconnect(s))
NeverConfirm     == ~ENABLED (\E s \in Server : Confirm(s))
NeverSubmit      == ~ENABLED (\E s \in Server : Submit(s))
NeverOrderWrite  == ~ENABLED (\E s \in Server : OrderWrite(s))
NeverOrderChange == ~ENABLED OrderChange
NeverTakeOver    == ~ENABLED (\E s \in Server : TakeOver(s))
NeverCommitNext  == ~ENABLED CommitNext
NeverEstablish   == ~ENABLED Establish
NeverOpenSession == ~ENABLED (\E s \in Server : OpenSession(s))
NeverApplyNext   == ~ENABLED (\E s \in Server : ApplyNext(s))
NeverBeginHold   == ~ENABLED (\E s \in Server : BeginHold(s))
NeverEndHold     == ~ENABLED (\E s \in Server : EndHold(s))
NeverGiveUp      == ~ENABLED (\E s \in Server : GiveUp(s))

\* A server withholds the answer to a write that the next leader has committed.
NeverHeldAnswer ==
    \A s \in Server : \A txn \in Range(OfKind(connection[s].withheld, {"write"})) :
        txn.epoch = Epoch \/ txn \notin Range(Committed)

\* A write takes effect after its first proposal was lost.
NeverRepeatedWrite ==
    \A txn \in Range(Effects) : \A e \in 1..(txn.epoch - 1) : Entry("write", txn.number, e) \notin Range(terms[e].log)

\* A server holds a write that must not take effect any more.
NeverHeldOvertaken == \A s \in Server : ~serving[s] => Range(connection[s].pending) \cap overtaken = {}
=============================================================================
