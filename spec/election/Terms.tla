------------------------------- MODULE Terms -------------------------------
(***************************************************************************)
(* The time between two elections, as a contract: a leader and a quorum of *)
(* followers establish an epoch (discovery and synchronization in one      *)
(* step), and other servers join it. A role ends when a leader has lost    *)
(* its quorum, or a follower its leader. Module Zab specifies the details. *)
(* Here only the effects on disks and votes matter.                        *)
(***************************************************************************)
EXTENDS Looking

(***************************************************************************)
(* The servers that follow l and are connected to it. The connection to an *)
(* established leader ends with its leadership. So followers of an earlier *)
(* leadership do not count, even if the same server leads again.           *)
(***************************************************************************)
InTouch(l) ==
    {f \in Server :
        /\ state[f] \in {"FOLLOWING", "OBSERVING"}
        /\ vote[f].leader = l
        /\ Connected(f, l)
        /\ synced[f] = 0 \/ synced[f] = synced[l]}

(***************************************************************************)
(* A leader refuses a follower whose durable history is newer than its own *)
(* (Leader.waitForEpochAck).                                               *)
(***************************************************************************)
Acceptable(l) == {f \in InTouch(l) : synced[l] # 0 \/ AtLeast(l, f)}

(***************************************************************************)
(* l and the followers in F establish a new epoch. All of them have it in  *)
(* currentEpoch, and the history of l in their logs. l labels its database *)
(* with the marker of the epoch. Each member updates the epoch in its      *)
(* vote, so that all members answer a newcomer with equal votes            *)
(* (Leader.lead, Learner.syncWithLeader, QuorumPeer.updateElectionVote).   *)
(***************************************************************************)
RaisedVote(s, newEpoch) == [vote[s] EXCEPT !.epoch = newEpoch]

Establish(l, F) ==
    LET members  == F \cup {l}
        newEpoch == 1 + MaxOf({Accepted(m) : m \in members})
    IN  /\ state[l] = "LEADING"
        /\ synced[l] = 0
        /\ Suffices(members)
        /\ newEpoch <= MaxEpoch
        /\ epoch' = [s \in Server |-> IF s \in members THEN newEpoch ELSE epoch[s]]
        /\ zxid' = [s \in Server |-> IF s \in members THEN zxid[l] ELSE zxid[s]]
        /\ processed' = [s \in Server |->
              IF s = l THEN Zxid(newEpoch, 0) ELSE IF s \in members THEN zxid[l] ELSE processed[s]]
        /\ vote' = [s \in Server |-> IF s \in members THEN RaisedVote(s, newEpoch) ELSE vote[s]]
        /\ synced' = [s \in Server |-> IF s \in members THEN newEpoch ELSE synced[s]]
        /\ UNCHANGED <<state, clock, received, outside, waiting, entitled, faults, wire, last, cut>>

(***************************************************************************)
(* f joins the epoch that l has established (LearnerHandler.run,           *)
(* Learner.syncWithLeader). Transactions at the end of its log that l does *)
(* not have are removed.                                                   *)
(***************************************************************************)
Join(f, l) ==
    /\ f \in InTouch(l)
    /\ state[l] = "LEADING"
    /\ synced[l] # 0
    /\ synced[f] = 0
    /\ Accepted(f) <= synced[l]
    /\ epoch' = [epoch EXCEPT ![f] = synced[l]]
    /\ zxid' = [zxid EXCEPT ![f] = zxid[l]]
    /\ processed' = [processed EXCEPT ![f] = zxid[l]]
    /\ vote' = [vote EXCEPT ![f] = RaisedVote(f, synced[l])]
    /\ synced' = [synced EXCEPT ![f] = synced[l]]
    /\ UNCHANGED <<state, clock, received, outside, waiting, entitled, faults, wire, last, cut>>

(***************************************************************************)
(* Reasons for the end of a role. A server can notice them late, in a      *)
(* separate step, so an old and a new leader can overlap. A leader needs a *)
(* connected quorum. A follower needs a leader that leads, is reachable,   *)
(* is the one that it joined, and accepts it.                              *)
(***************************************************************************)
LostQuorum(l) == ~Suffices(Acceptable(l) \cup {l})

LostLeader(f) ==
    LET l == vote[f].leader
    IN  \/ state[l] # "LEADING"
        \/ f \notin Acceptable(l)
        \/ synced[l] # 0 /\ Accepted(f) > synced[l]

(***************************************************************************)
(* Follower.followLeader or Observer.observeLeader returns; QuorumPeer.run *)
(* sets the state to LOOKING.                                              *)
(***************************************************************************)
LeaveLeader(f) ==
    /\ state[f] \in {"FOLLOWING", "OBSERVING"}
    /\ LostLeader(f)
    /\ TimerMayEnd
    /\ LookForLeader(f)

(***************************************************************************)
(* Leader.lead returns: too few followers came, or stayed.                 *)
(***************************************************************************)
LeaveOffice(l) ==
    /\ state[l] = "LEADING"
    /\ LostQuorum(l)
    /\ TimerMayEnd
    /\ LookForLeader(l)
=============================================================================
