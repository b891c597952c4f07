------------------------------ MODULE Admission -----------------------------
(***************************************************************************)
(* A leader chooses its epoch as soon as a quorum has connected. A server  *)
(* under repair has forgotten its promises, and makes no new one. If it    *)
(* connects before a server that has skipped epochs, the leader chooses an *)
(* epoch which that server must refuse. So the leader admits a server      *)
(* under repair only after this choice.                                    *)
(*                                                                         *)
(* Leader wins each election, and no server fails. Epochs are 1 or, after  *)
(* skipped ones, 2: a failed term adds too little to close that distance.  *)
(* A refusal only closes a connection, which Zab tolerates at any moment.  *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Voter, Leader

VARIABLES
    \* files[s]: "intact", "repairing", or "filling" if a server under repair completes the quorum.
    files,
    \* The intact servers that have skipped epochs.
    skipped,
    \* True if the leader exchanges heartbeats.
    beats,
    \* vote[s], status[s]: the files of s by its last vote and its last heartbeat at the leader.
    vote, status,
    \* The leader is "looking", "elected", "appointed" or "established". Its epoch is 0 until it is chosen.
    role, epoch,
    \* The leader, and the followers that it has admitted.
    admitted

vars == <<files, skipped, beats, vote, status, role, epoch, admitted>>
-----------------------------------------------------------------------------
(***************************************************************************)
(* The rule, which the code must equal. The leader's view v has `epoch`,   *)
(* `beats` and `isAppointed`. A follower f `fills` if it offers that in    *)
(* FOLLOWERINFO. Its last vote `isEmpty` if it has zxid -1, and `isLost`   *)
(* if it reports lost files. Its last heartbeat can say `isRepairing`.     *)
(***************************************************************************)
IsChoosing(v) == v.epoch = 0
MayPromise(f) == f.fills

\* Either message can be older than the end of the repair.
ByHeartbeat(f) == f.isEmpty /\ f.isRepairing

\* An appointed leader has heard no recent vote.
ByVote(v, f) == ~v.isAppointed /\ f.isEmpty /\ f.isLost

Refuses(v, f) == IsChoosing(v) /\ ~MayPromise(f) /\ IF v.beats THEN ByHeartbeat(f) ELSE ByVote(v, f)
-----------------------------------------------------------------------------
IsQuorum(servers) == 2 * Cardinality(servers) > Cardinality(Voter)

Others == Voter \ {Leader}
Those(kind) == {s \in Voter : files[s] = kind}

\* The servers that can promise an epoch.
Able == Voter \ Those("repairing")

Admits(s) ==
    ~Refuses([epoch |-> epoch, beats |-> beats, isAppointed |-> role = "appointed"],
             [fills |-> files[s] = "filling", isEmpty |-> vote[s] = "repairing", isLost |-> vote[s] # "intact",
              isRepairing |-> status[s] = "repairing"])

\* A server fills only if half of the voters are intact. The leader's news can be outdated. Without
\* heartbeats, only a reconfiguration appoints a leader, and so only for the first term.
Init ==
    /\ files \in [Voter -> {"intact", "repairing", "filling"}]
    /\ files[Leader] = "intact" /\ IsQuorum(Able)
    /\ Those("filling") # {} => 2 * Cardinality(Those("intact")) = Cardinality(Voter)
    /\ skipped \in {{}} \cup {{s} : s \in Those("intact") \ {Leader}}
    /\ beats \in BOOLEAN
    /\ vote \in {files, [s \in Voter |-> IF s = Leader THEN "intact" ELSE "repairing"]}
    /\ status \in IF beats THEN {files, vote, [s \in Voter |-> "intact"]} ELSE {files}
    /\ role \in IF beats THEN {"looking"} ELSE {"looking", "appointed"}
    /\ epoch = 0 /\ admitted = {Leader}

\* A server without a leader repeats its vote.
Notify(s) ==
    /\ s \notin admitted /\ vote' = [vote EXCEPT ![s] = files[s]]
    /\ UNCHANGED <<files, skipped, beats, status, role, epoch, admitted>>

Beat(s) ==
    /\ beats /\ status' = [status EXCEPT ![s] = files[s]]
    /\ UNCHANGED <<files, skipped, beats, vote, role, epoch, admitted>>

Lead(how) == role = "looking" /\ role' = how /\ UNCHANGED <<files, skipped, beats, vote, status, epoch, admitted>>

Elect == IsQuorum({s \in Able : vote[s] = files[s]}) /\ Lead("elected")

\* Heartbeats show the leader, without any vote.
Appoint == beats /\ status = files /\ Lead("appointed")

\* FOLLOWERINFO arrives. A server under repair finds the leader only by the answer to its vote.
Connect(s) ==
    /\ role # "looking" /\ s \notin admitted
    /\ files[s] = "repairing" => vote[s] = "repairing"
    /\ Admits(s)
    /\ admitted' = admitted \cup {s}
    /\ epoch' = IF epoch # 0 \/ ~IsQuorum(admitted') THEN epoch ELSE IF admitted' \cap skipped = {} THEN 1 ELSE 2
    /\ UNCHANGED <<files, skipped, beats, vote, status, role>>

Promising == IF epoch = 2 THEN Able ELSE Able \ skipped

Establish ==
    /\ role \in {"elected", "appointed"} /\ epoch # 0 /\ IsQuorum(admitted \cap Promising)
    /\ role' = "established"
    /\ UNCHANGED <<files, skipped, beats, vote, status, epoch, admitted>>

\* initLimit passes, because no quorum can promise the epoch.
Resign ==
    /\ epoch # 0 /\ ~IsQuorum(Promising)
    /\ role' = "looking" /\ epoch' = 0 /\ admitted' = {Leader}
    /\ UNCHANGED <<files, skipped, beats, vote, status>>

Return(s) ==
    /\ role = "established" /\ s \in admitted
    /\ files' = [files EXCEPT ![s] = "intact"]
    /\ UNCHANGED <<skipped, beats, vote, status, role, epoch, admitted>>

Proceed == Elect \/ Establish \/ Resign \/ \E s \in Others : Connect(s) \/ Return(s)
Inform  == \E s \in Others : Notify(s) \/ Beat(s)

Next == Proceed \/ Inform \/ Appoint

\* Nothing is assumed about the order in which followers connect.
Spec == Init /\ [][Next]_vars /\ WF_vars(Proceed) /\ WF_vars(Inform)
-----------------------------------------------------------------------------
EpochIsEstablished == <>(role = "established")

RepairsEnd == <>(Those("intact") = Voter)

\* Outdated news costs no term: a leader admits a quorum that can promise, and each filler.
QuorumIsAdmitted ==
    (role # "looking" /\ epoch = 0) => IsQuorum({s \in Able : Admits(s)}) /\ \A s \in Those("filling") : Admits(s)
=============================================================================
