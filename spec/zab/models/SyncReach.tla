------------------------------ MODULE SyncReach ------------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens, or that a situation never occurs which a property is     *)
(* about. For each there is a model that violates it.                      *)
(***************************************************************************)
EXTENDS SyncMutants

(***************************************************************************)
(* Actions.                                                                *)
(***************************************************************************)
NeverLead              == ~ENABLED (\E l \in Server : Lead(l))
NeverFollow            == ~ENABLED (\E s, l \in Server : Follow(s, l))
NeverHearFollowerInfo  == ~ENABLED (\E l, s \in Server : HearFollowerInfo(l, s))
NeverHearAckEpoch      == ~ENABLED (\E l, s \in Server : HearAckEpoch(l, s))
NeverRefuseLearner     == ~ENABLED (\E l, s \in Server : RefuseLearner(l, s))
NeverHearNewLeaderAck  == ~ENABLED (\E l, s \in Server : HearNewLeaderAck(l, s))
NeverHearAck           == ~ENABLED (\E l, s \in Server : HearAck(l, s))
NeverHearLeaderInfo    == ~ENABLED (\E s \in Server : HearLeaderInfo(s))
NeverHearDiff          == ~ENABLED (\E s \in Server : HearDiff(s))
NeverHearTrunc         == ~ENABLED (\E s \in Server : HearTrunc(s))
NeverRefuseTrunc       == ~ENABLED (\E s \in Server : RefuseTrunc(s))
NeverHearSnap          == ~ENABLED (\E s \in Server : HearSnap(s))
NeverHearProposal      == ~ENABLED (\E s \in Server : HearProposal(s))
NeverHearCommit        == ~ENABLED (\E s \in Server : HearCommit(s))
NeverHearInform        == ~ENABLED (\E s \in Server : HearInform(s))
NeverHearNewLeader     == ~ENABLED (\E s \in Server : HearNewLeader(s))
NeverHearUptodate      == ~ENABLED (\E s \in Server : HearUptodate(s))
NeverWriteAcceptedEpoch == ~ENABLED (\E s \in Server : WriteAcceptedEpoch(s))
NeverWriteCurrentEpoch == ~ENABLED (\E s \in Server : WriteCurrentEpoch(s))
NeverAppendTxn         == ~ENABLED (\E s \in Server : AppendTxn(s))
NeverFlush             == ~ENABLED (\E s \in Server : Flush(s))
NeverTruncate          == ~ENABLED (\E s \in Server : Truncate(s))
NeverInstallSnapshot   == ~ENABLED (\E s \in Server : InstallSnapshot(s))
NeverApply             == ~ENABLED (\E s \in Server : Apply(s))
NeverPropose           == ~ENABLED (\E l \in Server : Propose(l))
NeverLeaveLeader       == ~ENABLED (\E s \in Server : LeaveLeader(s))
NeverLeaveOffice       == ~ENABLED (\E l \in Server : LeaveOffice(l))
NeverLoseLearner       == ~ENABLED (\E l, s \in Server : LoseLearner(l, s))
NeverCrash             == ~ENABLED (\E s \in Server : Crash(s))
NeverPowerLoss         == ~ENABLED (\E s \in Server : PowerLoss(s))
NeverCut               == ~ENABLED (\E s, d \in Server : Cut(s, d))
NeverWrongTask         == ~ENABLED (\E s \in Server : WrongTask(s))
NeverHeal              == ~ENABLED (\E s, d \in Server : Heal(s, d))

(***************************************************************************)
(* Antecedents and situations.                                             *)
(***************************************************************************)
ReachEstablished == initial # <<>>
\* Antecedents of I7 and I6.
ReachTwoEstablished == Len(initial) > 1
\* I10.
ReachSynced == \E l, s \in Server : Acknowledges(l, s) /\ Beginning(l) # <<>>
ReachAckUnderWay == \E l, s \in Server : at[l][s] = "SYNCING" /\ Acknowledges(l, s)
\* I8.
ReachCommitted == Len(committed) > Len(InitialHistory)
\* I17, a proposal.
ReachProposalAcked == \E l, s \in Server : \E packet \in InFlight(s, l) : packet.type = "ACK" /\ ~IsMarker(packet.zxid)
\* A DIFF with transactions.
ReachDiffWithContent == \E s \in Server : mode[s] = "DIFF" /\ commitQueue[s] # <<>>
\* Uncommitted proposals forwarded to a learner before NEWLEADER.
ReachForwarded == \E s \in Server : mode[s] \in {"DIFF", "TRUNC", "SNAP"} /\ Next_(s, "NEWLEADER") /\ pending[s] # <<>>
\* A commit between NEWLEADER and UPTODATE.
ReachCommitInSync == \E s \in Server : mode[s] = "LOG" /\ Next_(s, "COMMIT")
\* A learner that had already promised the epoch.
ReachRejoined == \E l, s \in Server : at[l][s] = "REJOINED"
\* A learner that joins after the epoch was established.
ReachLateJoiner == \E l, s \in Server : phase[l] = "BROADCAST" /\ at[l][s] = "SYNCING"
\* An old leader that does not know of the new one.
ReachOverlap == \E l, m \in Server : l # m /\ role[l] = "LEADING" /\ role[m] = "LEADING" /\ phase[l] = "BROADCAST" /\ phase[m] = "BROADCAST"
\* A server that crashed between the writes of the history and of the epoch file.
ReachBetweenHistoryAndEpoch == \E s \in Server : role[s] = "LOOKING" /\ EpochOf(LastZxid(History(s))) > current[s]
\* A power loss that removes data.
ReachUnflushed == \E s \in Server : ~AllFlushed(s)
\* A leader whose tree lags behind its commits while a learner needs synchronization.
ReachSnapBehind == \E s \in Server : mode[s] = "SNAP" /\ commitQueue[s] # <<>>
\* A full window.
ReachWindowFull == \E s \in Server : Len(window[s]) = WindowSize /\ Len(tree[s]) > WindowSize

NeverEstablished   == ~ReachEstablished
NeverTwoEstablished == ~ReachTwoEstablished
NeverSynced        == ~ReachSynced
NeverAckUnderWay   == ~ReachAckUnderWay
NeverCommitted     == ~ReachCommitted
NeverProposalAcked == ~ReachProposalAcked
NeverDiffWithContent == ~ReachDiffWithContent
NeverForwarded     == ~ReachForwarded
NeverCommitInSync  == ~ReachCommitInSync
NeverRejoined      == ~ReachRejoined
NeverLateJoiner    == ~ReachLateJoiner
NeverOverlap       == ~ReachOverlap
NeverBetweenHistoryAndEpoch == ~ReachBetweenHistoryAndEpoch
NeverUnflushed     == ~ReachUnflushed
NeverSnapBehind    == ~ReachSnapBehind
NeverWindowFull    == ~ReachWindowFull
=============================================================================
