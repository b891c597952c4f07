------------------------------ MODULE ZabTerm ------------------------------
(***************************************************************************)
(* The start and the end of a term: elections by contract, the messages of *)
(* a leader, its quorums, and the state that remains after a role.         *)
(***************************************************************************)
EXTENDS ZabState

(***************************************************************************)
(* A step in the term of leader l. Now(l) is the state before the step. An *)
(* action changes some fields, and publishes the record:                   *)
(*   lead: the leader's knowledge                                          *)
(*   phase: the phases of all servers                                      *)
(*   learners: the servers that the leader can reach                       *)
(*   stream: the messages to all servers, without those of this step       *)
(*   new: the transactions proposed in this step                           *)
(***************************************************************************)
Now(l) == [lead |-> lead[l], phase |-> phase, learners |-> Learners(l), stream |-> stream, new |-> <<>>]

(***************************************************************************)
(* The messages to learner f. Proposals go to voters. An observer gets a   *)
(* transaction when it is committed (INFORM).                              *)
(***************************************************************************)
GetsProposals(f, p) == f \in Voter /\ p \in Receiving

StreamAfter(f, l, next) ==
    LET sent == next.stream[f]
        r    == next.lead
    IN  IF next.phase[f] \notin Receiving
        THEN [sent EXCEPT !.epoch = r.epoch]
        ELSE [sent EXCEPT
                !.history = IF GetsProposals(f, next.phase[f]) THEN @ \o Above(next.new, LastZxid(@))
                            ELSE IF f \in Voter THEN @
                            ELSE First(r.log, Max({sent.initial, r.committed})),
                !.commit = r.committed,
                !.uptodate = next.phase[l] = "BROADCAST" /\ next.phase[f] \in {"ACKNOWLEDGED", "BROADCAST"}]

\* The tree of s after the step, without new commits.
TreeAfter(s, next) ==
    IF phase[s] = next.phase[s] THEN tree[s]
    ELSE IF next.phase[s] = "BROADCAST"
    THEN IF Leads(s) THEN next.lead.log ELSE First(next.stream[s].history, next.stream[s].sure)
    ELSE <<>>

\* Changes the leader's knowledge, and notifies all learners.
Sends(l, next) ==
    /\ lead' = [lead EXCEPT ![l] = next.lead]
    /\ stream' = [s \in Server |-> IF s \in next.learners THEN StreamAfter(s, l, next) ELSE next.stream[s]]

\* The same for phases and trees. Committed transactions are applied in this step, unless that is a
\* separate grain.
Publishes(l, next) ==
    LET applies(s) ==
            /\ ~Apart("delivery")
            /\ s \in next.learners \cup {l}
            /\ next.phase[l] = "BROADCAST"
            /\ next.phase[s] \in {"ACKNOWLEDGED", "BROADCAST"}
    IN  /\ Sends(l, next)
        /\ phase' = [s \in Server |-> IF applies(s) THEN "BROADCAST" ELSE next.phase[s]]
        /\ tree' = [s \in Server |->
              IF applies(s) THEN First(next.lead.log, next.lead.committed) ELSE TreeAfter(s, next)]

\* Only the leader's knowledge changes.
Says(l, r) == Publishes(l, [Now(l) EXCEPT !.lead = r])

(***************************************************************************)
(* FOLLOWERINFO from a quorum determines the epoch. It is higher than      *)
(* every epoch that one of these servers has promised                      *)
(* (Leader.getEpochToPropose).                                             *)
(*                                                                         *)
(* With the grain "packets", the leader may not have read all messages, or *)
(* may have forgotten learners that are gone. So it can choose any epoch   *)
(* that it has not promised itself. This is safe, because servers that     *)
(* promised that epoch or a later one do not count.                        *)
(***************************************************************************)
SaidEpoch(s) == acceptedEpoch[s]

Choices(l, r) ==
    IF r.epoch # 0 \/ ~EnoughInfo(r.heard) THEN {}
    ELSE (IF Apart("packets") THEN SaidEpoch(l) + 1..r.best + 1 ELSE {r.best + 1}) \cap Epochs
Chosen(l, r, e) == [r EXCEPT !.epoch = e, !.best = 0, !.promised = {l},
                          !.heard = IF Apart("evidence") THEN @ ELSE {}]
PromisesOwn(l, r) ==
    acceptedEpoch' = IF r.epoch = lead[l].epoch THEN acceptedEpoch ELSE [acceptedEpoch EXCEPT ![l] = r.epoch]

Hears(r, s) == [r EXCEPT !.heard = @ \cup {s}, !.best = Max({@, SaidEpoch(s)})]
HearsInfo(l, r, s) ==
    LET heard == IF r.epoch = 0 THEN Hears(r, s) ELSE r
        best  == heard.best + 1
    IN  IF ~Apart("count") /\ best \in Choices(l, heard) THEN Chosen(l, heard, best) ELSE heard

(***************************************************************************)
(* A transaction is committed when a quorum has it, in order. Transactions *)
(* known to be committed need no further acknowledgements.                 *)
(***************************************************************************)
MayCommit(r, n) ==
    /\ n \in r.committed + 1..Len(r.log)
    /\ EnoughToCommit({s \in Voter : r.acked[s] >= n})

Forgotten(r) == [r EXCEPT !.acked = [s \in Server |-> IF @[s] <= r.committed THEN 0 ELSE @[s]]]

CommittedTo(r, n) == Forgotten([r EXCEPT !.committed = n])

\* Commits one more transaction; or several, and then the leader can apply them immediately.
Commits(l, r) ==
    \E n \in r.committed + 1..IF Apart("packets") THEN Len(r.log) ELSE r.committed + 1 :
        /\ MayCommit(r, n)
        /\ \/ Says(l, CommittedTo(r, n))
           \/ /\ Apart("packets") /\ Apart("delivery")
              /\ Sends(l, [Now(l) EXCEPT !.lead = CommittedTo(r, n)])
              /\ tree' = [tree EXCEPT ![l] = First(r.log, n)]
              /\ UNCHANGED phase

Counted(r) ==
    IF Apart("count") THEN r
    ELSE Forgotten([r EXCEPT !.committed =
            Max({@} \cup {n \in 1..Len(r.log) : MayCommit(r, n)})])

(***************************************************************************)
(* s acknowledges that it has the first n transactions of the log on disk. *)
(***************************************************************************)
Acks(r, s, n) ==
    IF s \in Voter /\ n > r.committed THEN Counted([r EXCEPT !.acked[s] = Max({@, n})]) ELSE r

(***************************************************************************)
(* Elections. A mandate can be old when its server becomes leader: other   *)
(* servers may have promised and adopted a newer epoch meanwhile.          *)
(***************************************************************************)
TakesOffice(s) ==
    LET r == HearsInfo(s, [NoLead EXCEPT !.log = history[s]], s)
    IN  /\ leader' = [leader EXCEPT ![s] = s]
        /\ phase' = [phase EXCEPT ![s] = "DISCOVERY"]
        /\ tree' = [tree EXCEPT ![s] = <<>>]
        /\ lead' = [lead EXCEPT ![s] = r]
        /\ PromisesOwn(s, r)
        /\ UNCHANGED stream

Elect(s) ==
    /\ Looks(s)
    /\ s \in Voter \ mandate
    /\ MayLead(s)
    /\ mandate' = mandate \cup {s}
    /\ IF Apart("mandate")
       THEN UNCHANGED <<acceptedEpoch, leader, phase, tree, lead, stream>>
       ELSE TakesOffice(s)
    /\ UNCHANGED <<currentEpoch, history, durable, counters>>

TakeOffice(s) ==
    /\ Looks(s)
    /\ s \in mandate
    /\ TakesOffice(s)
    /\ UNCHANGED <<currentEpoch, history, durable, mandate, counters>>

(***************************************************************************)
(* The roles of the servers in `ended` end, and their logs hold `kept`.    *)
(* Before a server looks for a leader again, it flushes the log that it    *)
(* has read, because its tree and its vote contain these transactions. The *)
(* learners of a lost leader end their roles in the same step, unless they *)
(* notice the loss later.                                                  *)
(***************************************************************************)
Ends(s) == {s} \cup IF Leads(s) /\ ~Apart("links") THEN Learners(s) ELSE {}

\* The whole log is flushed and applied, whether the process has restarted (`anew`) or not.
FlushedAfterRole(s, kept)    == Len(kept[s])
TreeAfterRole(s, kept, anew) == kept[s]

EndRoles(ended, kept, anew) ==
    /\ leader' = [s \in Server |-> IF s \in ended THEN Nobody ELSE leader[s]]
    /\ phase' = [s \in Server |-> IF s \in ended THEN "ELECTION" ELSE phase[s]]
    /\ history' = kept
    /\ durable' = [s \in Server |-> IF s \in ended THEN FlushedAfterRole(s, kept) ELSE durable[s]]
    /\ tree' = [s \in Server |-> IF s \in ended THEN TreeAfterRole(s, kept, anew) ELSE tree[s]]
    /\ stream' = [s \in Server |->
          IF s \in ended THEN NoStream
          ELSE IF leader[s] \in ended THEN [stream[s] EXCEPT !.open = FALSE]
          ELSE stream[s]]
    /\ lead' = [s \in Server |-> IF s \in ended THEN NoLead ELSE lead[s]]
    /\ mandate' = mandate \ ended
=============================================================================
