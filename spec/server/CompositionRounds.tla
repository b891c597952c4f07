-------------------------- MODULE CompositionRounds -------------------------
(***************************************************************************)
(* Server state machines: module Peer with the quick elections of module        *)
(* CompositionPeers.                                                       *)
(*                                                                         *)
(* One input of src/protocol/server/server.ts causes one action, and then  *)
(* all UrgentSteps that this action makes possible.                        *)
(***************************************************************************)
EXTENDS Peer, CompositionPeers

\* "endsEarly": servers notice that others are gone, and do not wait for a better vote if none can come.
ASSUME Conditions \subseteq {"endsEarly", "readOnly"}

roundsVars == <<serverVars, peerVars, leaving, serving>>

RoundsInit == PeerInit /\ PeersInit

\* A learner that has promised a later epoch can only follow the next leader, so an established leader may resign
\* for it. The code does so only if it knows that the learner's history is not newer than its own.
ResignsFor(l, s) ==
    /\ role[l] = "LEADING" /\ phase[l] = "BROADCAST" /\ Incoming(s, l, "FOLLOWERINFO")
    /\ channel[s][l][1].epoch > epoch[l]
    /\ channel' = After(l, s, Silent)
    /\ UNCHANGED <<diskVars, roleVars, treeVars, pending, commitQueue, todo, learnerVars, cut, faults, ghostVars, electionVars>>
    /\ EndsRole(l)

RoundsResignsFor(l, s) == ~leaving[l] /\ ResignsFor(l, s) /\ KeepsPeers

(***************************************************************************)
(* Notifications. After each one, a new leader resigns if it is abandoned. *)
(***************************************************************************)
Considers(d) == SetsLeaving(d, leaving[d] \/ IsAbandoned(d)')

Reads(d, s) == Arrived(d, s) /\ ~MustWait(d, s, wire[s][d])
HasRead(d, s) == Stores(d, s, FALSE) /\ Considers(d)

RoundsHearVote(d, s) == Reads(d, s) /\ HearVote(d, s, wire[s][d], WithTaken(s, d)) /\ HasRead(d, s)
RoundsReconsider(d, s) == Reads(d, s) /\ Reconsider(d, s, wire[s][d], WithTaken(s, d)) /\ HasRead(d, s)
RoundsDiscard(d, s) == Reads(d, s) /\ Discard(d, s, wire[s][d], WithTaken(s, d)) /\ HasRead(d, s)
RoundsAnswerAsDecided(d, s) == Reads(d, s) /\ AnswerAsDecided(d, s, wire[s][d], WithTaken(s, d)) /\ HasRead(d, s)
RoundsAnswerObserver(d, s) == Reads(d, s) /\ AnswerObserver(d, s, wire[s][d], WithTaken(s, d)) /\ HasRead(d, s)
RoundsHoldsVote(d, s) == HoldsVote(d, s) /\ UNCHANGED <<leaving, serving>>

EndsEarly == "endsEarly" \in Conditions

RoundsFinalize(s) == Finalize(s, EndsEarly /\ HasAllVotes(s)) /\ Continues(s) /\ KeepsPeers
RoundsLosesPeer(d, s) == EndsEarly /\ LosesPeer(d, s) /\ UNCHANGED <<leaving, serving>>

(***************************************************************************)
(* The other actions are those of the peer.                                *)
(***************************************************************************)
RoundsStart(s) == PeerStart(s) /\ KeepsPeers
RoundsResend(s) == PeerResend(s) /\ KeepsPeers
ServesReaders(s) == PeerServesReaders(s) /\ UNCHANGED peerVars
RoundsConnect(s, l) == PeerConnect(s, l) /\ Joins(s, l)
RoundsLeaderReads(l, s) == PeerLeaderReads(l, s) /\ KeepsPeers
RoundsForgets(l, s) == PeerForgets(l, s) /\ KeepsPeers
RoundsLearnerReads(s) == PeerLearnerReads(s) /\ KeepsPeers
RoundsWrites(s) == PeerWrites(s) /\ KeepsPeers
RoundsBroadcasts(l) == PeerBroadcasts(l) /\ KeepsPeers
Leave(s) == PeerLeave(s) /\ KeepsPeers
RoundsStop(s) == PeerStop(s) /\ ForgetsPeers(s)
RoundsLosePower(s) == PeerLosePower(s) /\ ForgetsPeers(s)
RoundsSeparate(s, d) == PeerSeparate(s, d) /\ KeepsPeers
RoundsReunite(s, d) == PeerReunite(s, d) /\ KeepsPeers

(***************************************************************************)
(* Steps that a server takes before its next input: it handles the votes   *)
(* that need not wait any longer, and leaves a role that has ended.        *)
(***************************************************************************)
RoundsReleasesVote(d, s) == ReleasesVote(d, s) /\ Considers(d)
LooksAnew(s) == leaving[s] /\ Releasable(s) = {} /\ PeerLooksAnew(s) /\ KeepsPeers
-----------------------------------------------------------------------------
UrgentSteps == (\E d, s \in Server : RoundsReleasesVote(d, s)) \/ (\E s \in Server : LooksAnew(s))

Notified(d, s) ==
    \/ RoundsHearVote(d, s) \/ RoundsReconsider(d, s) \/ RoundsDiscard(d, s) \/ RoundsHoldsVote(d, s)
    \/ RoundsAnswerAsDecided(d, s) \/ RoundsAnswerObserver(d, s)

OtherSteps ==
    \/ \E s \in Server : RoundsStart(s) \/ RoundsFinalize(s) \/ RoundsResend(s) \/ ServesReaders(s)
    \/ \E s, l \in Server : RoundsConnect(s, l)
    \/ \E l, s \in Server : RoundsLeaderReads(l, s) \/ RoundsResignsFor(l, s) \/ RoundsForgets(l, s)
    \/ \E s \in Server : RoundsLearnerReads(s) \/ RoundsWrites(s) \/ RoundsBroadcasts(s) \/ Leave(s)
    \/ \E s \in Server : RoundsStop(s) \/ RoundsLosePower(s)
    \/ \E s, d \in Server : RoundsSeparate(s, d) \/ RoundsReunite(s, d) \/ RoundsLosesPeer(s, d)

TakesInputs == PeerTakesInputs /\ \A s \in Server : Releasable(s) = {}

RoundsNext ==
    \/ UrgentSteps
    \/ TakesInputs /\ \E d, s \in Server : Arrived(d, s) /\ (Prompt => IsNext(d, s)) /\ Notified(d, s)
    \/ TakesInputs /\ (Prompt => \A d, s \in Server : ~Arrived(d, s)) /\ OtherSteps

RoundsSpec == RoundsInit /\ [][RoundsNext]_roundsVars
-----------------------------------------------------------------------------
ServingInit ==
    LET l == FirstLeader
        e == InitialEpoch + 1
        \* The last notification of s at d. Later servers have proposed themselves, and the first ones have answered.
        said(d, s) ==
            IF s = d THEN V!Unheard
            ELSE IF s > l THEN V!Notification("LOOKING", IF s \in Voter THEN FirstVote(s, InitialEpoch) ELSE NoVote, 1)
            ELSE IF d > l THEN V!Notification(IF s = l THEN "LEADING" ELSE "FOLLOWING", FirstVote(l, e), 1)
            ELSE V!Notification("LOOKING", FirstVote(l, InitialEpoch), 1)
    IN  /\ PeerServingInit
        /\ last = [d \in Server |-> [s \in Server |-> said(d, s)]]
        /\ held = NoPeers /\ gone = NoPeers /\ joined = NoPeers

ServingSpec == ServingInit /\ [][RoundsNext]_roundsVars
=============================================================================
