----------------------------- MODULE SyncGrain ------------------------------
(***************************************************************************)
(* Synchronization at a coarser grain. The steps named by the constant     *)
(* Eager happen before all others, at one server after the other.          *)
(*   "discovery": from a connection to ACKEPOCH, except the leader's write *)
(*     of currentEpoch. This grain is coarser: no server fails meanwhile.  *)
(*   "election": a new leader has a quorum of followers immediately.       *)
(*   "marker": a leader reads the second ACK of NEWLEADER, which it        *)
(*     ignores.                                                            *)
(*   "sync": a learner reads the packets before NEWLEADER, and commits.    *)
(*     Their effects end with its role, so other servers cannot tell if it *)
(*     has read them.                                                      *)
(*   "append": the log thread writes. A power loss can undo that, and no   *)
(*     role ends before the log thread is done.                            *)
(*   "read": once no faults remain, a learner reads the packets from its   *)
(*     leader.                                                             *)
(*   "log": once no server can fail, a follower promises and logs.         *)
(*   "apply": the commit thread of a follower has no delay.                *)
(*   "links": a leader notices the loss of a learner as soon as none of    *)
(*     its acknowledgements can count any more. Two servers can reach each *)
(*     other again as soon as both have noticed. Only open connections     *)
(*     break: a cut between unconnected servers would only delay the next  *)
(*     connection.                                                         *)
(*   "leave": a server that has lost its leader, and has logged everything *)
(*     received, looks for another leader. This grain is coarser: the      *)
(*     server takes part in no election before.                            *)
(***************************************************************************)
EXTENDS SyncProperties

NobodyFails == faults.crash = Budget.crash /\ faults.power = Budget.power
NothingFails == NobodyFails /\ faults.cut = Budget.cut /\ faults.leave = Budget.leave

\* The servers that can follow l now.
Ready(l) == {s \in Server : s # l /\ role[s] = "LOOKING" /\ {l, s} \notin cut}
Waits(l) == role[l] = "LEADING" /\ phase[l] = "DISCOVERY" /\ ~IsQuorum({l} \cup {s \in Server : at[l][s] # "NONE"}) /\ Ready(l) # {}

Introduces(l, s) == role[l] = "LEADING" /\ at[l][s] = "CONNECTED" /\ Incoming(s, l, "FOLLOWERINFO")
Answers(l, s) == role[l] = "LEADING" /\ at[l][s] = "INFO" /\ Incoming(s, l, "ACKEPOCH")
Promises(s) == Asked(s, "accept") /\ AllFlushed(s)
IsTold(s) == Next_(s, "LEADERINFO") /\ phase[s] = "DISCOVERY" /\ epoch[s] = 0 /\ MayFollowIn(s, Packet(s).epoch)
Receives(s) ==
    \/ Next_(s, "DIFF") /\ phase[s] = "DISCOVERY" /\ epoch[s] # 0 /\ barred[s] # epoch[s]
    \/ Next_(s, "PROPOSAL") /\ phase[s] = "SYNCHRONIZATION" /\ mode[s] # "LOG"
    \/ /\ phase[s] = "SYNCHRONIZATION" \/ (phase[s] = "BROADCAST" /\ CommitThread)
       /\ Next_(s, "COMMIT") /\ pending[s] # <<>> /\ pending[s][1].zxid = Packet(s).zxid
AnswersAgain(l, s) ==
    role[l] = "LEADING" /\ at[l][s] = "SERVING" /\ Incoming(s, l, "ACK") /\ IsMarker(channel[s][l][1].zxid)
Reads(s) ==
    /\ NothingFails
    /\ role[s] = "FOLLOWING" /\ Open(leader[s], s)
    /\ channel[leader[s]][s] # <<>>
    /\ Next_(s, "LEADERINFO") => IsTold(s)
    /\ Next_(s, "COMMIT") => pending[s] # <<>> /\ pending[s][1].zxid = Packet(s).zxid
Logs(s) ==
    /\ NobodyFails
    /\ role[s] = "FOLLOWING"
    /\ Promises(s) \/ Asked(s, "append") \/ ~AllFlushed(s)
Writes(s) == SplitFlush /\ faults.crash = Budget.crash /\ Asked(s, "append")
Applies(s) == CommitThread /\ role[s] = "FOLLOWING" /\ phase[s] = "BROADCAST" /\ commitQueue[s] # <<>>

Gone(l, s) ==
    /\ Serves(l, s) /\ ~Open(l, s)
    /\ phase[l] = "BROADCAST"
    /\ pending[l] # <<>> => told[l][s] < pending[l][1].zxid
MayMeet(s) == \E d \in Server : {s, d} \in cut /\ Before(s, d) /\ ~Follows_(s, d) /\ ~Follows_(d, s)
Lost(s) == role[s] = "FOLLOWING" /\ ~Open(leader[s], s) /\ todo[s] = <<>> /\ AllFlushed(s)

Introduced(s) == \E l \in Server : Introduces(l, s)
Answered(s) == \E l \in Server : Answers(l, s)
AnsweredAgain(s) == \E l \in Server : AnswersAgain(l, s)
IsGone(s) == \E l \in Server : Gone(l, s)

(***************************************************************************)
(* The steps of these servers.                                             *)
(***************************************************************************)
IsDropped(s) == \E l \in Server : Gone(l, s) /\ LoseLearner(l, s)
Meets(s) == \E d \in Server : Heal(s, d)
IsHeardAgain(s) == \E l \in Server : AnswersAgain(l, s) /\ HearAck(l, s)
ReadsSync(s) == HearDiff(s) \/ HearProposal(s) \/ HearCommit(s)
LogsNext(s) == IF Promises(s) THEN WriteAcceptedEpoch(s) ELSE IF Asked(s, "append") THEN AppendTxn(s) ELSE Flush(s)
IsIntroduced(s) == \E l \in Server : Introduces(l, s) /\ HearFollowerInfo(l, s)
IsAnswered(s) == \E l \in Server : Answers(l, s) /\ (HearAckEpoch(l, s) \/ RefuseLearner(l, s))
IsFollowed(l) == \E s \in Server : Follow(s, l)

\* All other steps, without those that the grains exclude.
OtherStep ==
    /\ Next
    /\ "links" \in Eager =>
          \A s, d \in Server : {s, d} \in cut' \ cut => Open(s, d) \/ Open(d, s)
    /\ "election" \in Eager =>
          \A l \in Server : role[l] = "LOOKING" /\ role'[l] = "LEADING" => IsQuorum({l} \cup Ready(l))

(***************************************************************************)
(* The priorities. Someone: if the grain is eager and the step is due at   *)
(* some servers, a fixed one of them takes it. Anyone: any of them takes   *)
(* it. Otherwise, the rest of the list applies.                            *)
(***************************************************************************)
Someone(grain, IsDue(_), Step(_), Rest) ==
    IF grain \in Eager /\ \E s \in Server : IsDue(s) THEN Step(CHOOSE s \in Server : IsDue(s)) ELSE Rest
Anyone(grain, IsDue(_), Step(_), Rest) ==
    IF grain \in Eager /\ \E s \in Server : IsDue(s) THEN \E s \in Server : IsDue(s) /\ Step(s) ELSE Rest

GrainNext ==
    Someone("links",     IsGone,        IsDropped,
    Someone("leave",     Lost,          LeaveLeader,
    Someone("links",     MayMeet,       Meets,
    Someone("marker",    AnsweredAgain, IsHeardAgain,
    Someone("sync",      Receives,      ReadsSync,
    Someone("append",    Writes,        AppendTxn,
    Someone("read",      Reads,         LearnerHears,
    Someone("log",       Logs,          LogsNext,
    Anyone("discovery",  Introduced,    IsIntroduced,
    Someone("discovery", Promises,      WriteAcceptedEpoch,
    Someone("discovery", IsTold,        HearLeaderInfo,
    Anyone("discovery",  Answered,      IsAnswered,
    Someone("election",  Waits,         IsFollowed,
    Someone("apply",     Applies,       Apply,
    OtherStep))))))))))))))

GrainSpec == Init /\ [][GrainNext]_vars
=============================================================================
