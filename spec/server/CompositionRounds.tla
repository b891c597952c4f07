------------------------- MODULE CompositionRounds --------------------------
(***************************************************************************)
(* Complete servers whose roles end: a learner loses its leader, or a      *)
(* leader its quorum, and the server looks for a leader again.             *)
(*                                                                         *)
(* When its role ends, a server stops serving clients and reading packets. *)
(* It leaves the role only when its disk is idle, so that its next vote    *)
(* matches the disk.                                                       *)
(*                                                                         *)
(* One input of src/protocol/server/server.ts causes one action, and then all       *)
(* UrgentSteps that this action makes possible.                            *)
(*                                                                         *)
(* "notifications" in Eager: notifications take no time. They arrive       *)
(* before all other steps, at one server after the other.                  *)
(*                                                                         *)
(* README.md lists the omissions.                                          *)
(***************************************************************************)
EXTENDS CompositionPeers

CONSTANTS
    MaxRound,       \* the highest round in which steps happen
    Conditions      \* further events of a model

\* "endsEarly": servers notice that others are gone, and do not wait for a better vote if none can come.
\* "readOnly": servers without a leader serve read-only clients.
ASSUME Conditions \subseteq {"endsEarly", "readOnly"}

VARIABLES
    leaving,        \* the role of s has ended, and s leaves it as soon as its disk is idle
    serving         \* the clients that s serves: "all", "readers" in read-only mode, or "nobody"

roundsVars == <<serverVars, peerVars, leaving, serving>>

RoundsInit ==
    /\ ServersInit
    /\ PeersInit
    /\ leaving = [s \in Server |-> FALSE]
    /\ serving = [s \in Server |-> "nobody"]

HasRounds(s) == clock[s] < MaxRound

(***************************************************************************)
(* Clients. The disk of a server can hang while the others elect a leader, *)
(* which expires the sessions of its clients. So the service must not wait *)
(* for the disk.                                                           *)
(***************************************************************************)
ServingAfterRole(s) == "nobody"

ServingAfter(s) ==
    CASE state'[s] # state[s] -> "nobody"
      [] state'[s] = state[s] /\ leaving'[s] /\ ~leaving[s] -> ServingAfterRole(s)
      [] OTHER -> IF phase'[s] = "BROADCAST" /\ phase[s] # "BROADCAST" /\ ~leaving[s] THEN "all" ELSE serving[s]

\* A server without a role serves nobody, except in read-only mode. A server that only waits for its disk has no role.
ServesOnlyInRole ==
    \A s \in Server :
        /\ serving[s] = "all" => state[s] \notin {"DOWN", "LOOKING"} /\ phase[s] = "BROADCAST" /\ ~leaving[s]
        /\ serving[s] = "readers" => state[s] = "LOOKING"

\* The last part of an action. All other variables have their next values.
SetsLeaving(s, leaves) ==
    /\ leaving' = [leaving EXCEPT ![s] = leaves]
    /\ serving' = [t \in Server |-> ServingAfter(t)]

Continues(s) == KeepsPeers /\ SetsLeaving(s, leaving[s])
EndsRole(s) == KeepsPeers /\ SetsLeaving(s, TRUE)

ServesReaders(s) ==
    /\ "readOnly" \in Conditions
    /\ state[s] = "LOOKING"
    /\ serving' = [serving EXCEPT ![s] = "readers"]
    /\ UNCHANGED <<serverVars, peerVars, leaving>>

(***************************************************************************)
(* The reasons to leave. A learner that waits for its connection gives up  *)
(* if the server that it has elected neither leads nor is about to. A new  *)
(* leader gives up if too few servers follow it, or are about to.          *)
(***************************************************************************)
Elects(s, l) == state[s] = "LOOKING" /\ waiting[s] /\ vote[s].leader = l
Approaches(s, l) == state[s] \in {"FOLLOWING", "OBSERVING"} /\ role[s] = "LOOKING" /\ vote[s].leader = l

LostItsLeader(s) ==
    LET l == vote[s].leader
    IN  IF role[s] = "FOLLOWING" THEN ~Open(l, s)
        ELSE {l, s} \in cut \/ ~((role[l] = "LEADING" /\ ~leaving[l]) \/ Elects(l, l))

LacksQuorum(l) ==
    ~IsQuorum({l} \cup {s \in Server \ {l} :
        /\ ~(phase[l] = "DISCOVERY" /\ at[l][s] = "REJOINED")
        /\ {l, s} \notin cut
        /\ Open(l, s) \/ Approaches(s, l) \/ Elects(s, l)})

MustLeave(s) ==
    \/ state[s] \in {"FOLLOWING", "OBSERVING"} /\ LostItsLeader(s)
    \/ state[s] = "LEADING" /\ phase[s] # "BROADCAST" /\ LacksQuorum(s)

\* A role can also end because a timeout was too short.
Leave(s) ==
    /\ state[s] \notin {"DOWN", "LOOKING"}
    /\ ~leaving[s] /\ HasRounds(s)
    /\ IF MustLeave(s) THEN UNCHANGED faults ELSE Spurious
    /\ UNCHANGED <<diskVars, roleVars, treeVars, pending, commitQueue, todo, learnerVars, channel, cut, ghostVars, electionVars>>
    /\ EndsRole(s)

\* An established leader resigns when it loses the learner s, and too few others remain.
\* During the synchronization it stays, because s may return; see MustLeave.
LosesQuorum(l, s) == phase[l] = "BROADCAST" /\ ~IsQuorum({l} \cup {x \in Server \ {s} : at[l][x] # "NONE"})

Parts(l, s) == IF LosesQuorum(l, s) THEN EndsRole(l) ELSE Continues(l)

Refusal(l, s) == role[l] = "LEADING" /\ at[l][s] = "INFO" /\ Incoming(s, l, "ACKEPOCH") /\ Refuses(l, channel[s][l][1])

\* A learner that has promised a later epoch can only follow the next leader, so an established leader may resign
\* for it. The code does so only if it knows that the learner's history is not newer than its own.
ResignsFor(l, s) ==
    /\ role[l] = "LEADING" /\ phase[l] = "BROADCAST" /\ Incoming(s, l, "FOLLOWERINFO")
    /\ channel[s][l][1].epoch > epoch[l]
    /\ channel' = After(l, s, Silent)
    /\ UNCHANGED <<diskVars, roleVars, treeVars, pending, commitQueue, todo, learnerVars, cut, faults, ghostVars, electionVars>>
    /\ EndsRole(l)

RoundsLeaderReads(l, s) ==
    /\ ~leaving[l]
    /\ LeaderReads(l, s)
    /\ IF Refusal(l, s) THEN Parts(l, s) ELSE Continues(l)

RoundsResignsFor(l, s) == ~leaving[l] /\ ResignsFor(l, s)
RoundsForgets(l, s) == ~leaving[l] /\ Forgets(l, s) /\ Parts(l, s)

\* A learner closes the connection to a leader with an earlier epoch than it has promised.
IsOutdated(s) == Next_(s, "LEADERINFO") /\ phase[s] = "DISCOVERY" /\ epoch[s] = 0 /\ Packet(s).epoch < accepted[s]

RoundsLearnerReads(s) ==
    /\ ~leaving[s]
    /\ IF IsOutdated(s) THEN UNCHANGED serverVars /\ EndsRole(s) ELSE LearnerReads(s) /\ Continues(s)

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

(***************************************************************************)
(* The other actions do not end roles. A server whose role has ended       *)
(* neither accepts learners nor proposes transactions.                     *)
(***************************************************************************)
EndsEarly == "endsEarly" \in Conditions

RoundsStart(s) == Start(s) /\ Continues(s)
RoundsFinalize(s) == Finalize(s, EndsEarly /\ HasAllVotes(s)) /\ Continues(s)
RoundsResend(s) == Resend(s) /\ Continues(s)
RoundsLosesPeer(d, s) == EndsEarly /\ LosesPeer(d, s) /\ UNCHANGED <<leaving, serving>>
RoundsConnect(s, l) == ~leaving[l] /\ Connect(s, l) /\ Joins(s, l) /\ UNCHANGED <<leaving, serving>>
RoundsWrites(s) == Writes(s) /\ Continues(s)
RoundsBroadcasts(l) == ~leaving[l] /\ Broadcasts(l) /\ Continues(l)
RoundsStop(s) == Stop(s) /\ ForgetsPeers(s) /\ SetsLeaving(s, FALSE)
RoundsLosePower(s) == LosePower(s) /\ ForgetsPeers(s) /\ SetsLeaving(s, FALSE)
RoundsSeparate(s, d) == Separate(s, d) /\ Continues(s)
RoundsReunite(s, d) == Reunite(s, d) /\ Continues(s)

(***************************************************************************)
(* Steps that a server takes before its next input: it handles the votes   *)
(* that need not wait any longer, and leaves a role that has ended.        *)
(***************************************************************************)
RoundsReleasesVote(d, s) == ReleasesVote(d, s) /\ Considers(d)

MayLookAnew(s) == leaving[s] /\ LogThreadIsDone(s)

LooksAnew(s) ==
    /\ MayLookAnew(s) /\ Releasable(s) = {}
    /\ SoftRestart(s) /\ UNCHANGED faults
    /\ BeginsRound(s, clock[s] + 1)
    /\ KeepsPeers
    /\ SetsLeaving(s, FALSE)

IsUrgent == \E s \in Server : MayLookAnew(s) \/ Releasable(s) # {}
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

Prompt == "notifications" \in Eager
IsNext(d, s) == \A e, t \in Server : Arrived(e, t) => d < e \/ (d = e /\ s <= t)

\* A server can end its role by its own decision in the last round, too. No step follows the beginning of its next one.
TakesInputs == ~IsUrgent /\ \A s \in Server : clock[s] <= MaxRound

RoundsNext ==
    \/ UrgentSteps
    \/ TakesInputs /\ \E d, s \in Server : Arrived(d, s) /\ (Prompt => IsNext(d, s)) /\ Notified(d, s)
    \/ TakesInputs /\ (Prompt => \A d, s \in Server : ~Arrived(d, s)) /\ OtherSteps

RoundsSpec == RoundsInit /\ [][RoundsNext]_roundsVars
-----------------------------------------------------------------------------
(***************************************************************************)
(* A shorter beginning: a leader already serves with all other servers.    *)
(* They had started in the order of their ids, so the first servers that   *)
(* are a quorum have elected the last one of them.                         *)
(***************************************************************************)
ServingInit ==
    LET l       == CHOOSE v \in Voter : IsQuorum(1..v) /\ ~IsQuorum(1..(v - 1))
        e       == InitialEpoch + 1
        history == InitialHistory
        voteFor(whom, ofEpoch) == [leader |-> whom, zxid |-> LastZxid(history), epoch |-> ofEpoch]
        \* The last notification of s at d. Later servers have proposed themselves, and the first ones have answered.
        said(d, s) ==
            IF s = d THEN V!Unheard
            ELSE IF s > l THEN V!Notification("LOOKING", IF s \in Voter THEN voteFor(s, InitialEpoch) ELSE NoVote, 1)
            ELSE IF d > l THEN V!Notification(IF s = l THEN "LEADING" ELSE "FOLLOWING", voteFor(l, e), 1)
            ELSE V!Notification("LOOKING", voteFor(l, InitialEpoch), 1)
    IN  /\ accepted = [s \in Server |-> e]
        /\ current = [s \in Server |-> e]
        /\ snap = Silent
        /\ log = [s \in Server |-> history]
        /\ flushed = [s \in Server |-> Len(history)]
        /\ role = [s \in Server |-> IF s = l THEN "LEADING" ELSE "FOLLOWING"]
        /\ phase = [s \in Server |-> "BROADCAST"]
        /\ leader = [s \in Server |-> IF s = l THEN Nobody ELSE l]
        /\ epoch = [s \in Server |-> e]
        /\ mode = Nowhere
        /\ barred = Nothing
        /\ processed = [s \in Server |-> LastZxid(history)]
        /\ tree = log
        /\ window = [s \in Server |-> RecoveredWindow(<<>>, history)]
        /\ pending = Silent
        /\ commitQueue = Silent
        /\ todo = Silent
        /\ at = [x \in Server |-> [s \in Server |-> IF x = l /\ s # l THEN "SERVING" ELSE "NONE"]]
        /\ told = [s \in Server |-> Nothing]
        /\ channel = [s \in Server |-> Silent]
        /\ cut = {}
        /\ faults = [crash |-> 0, power |-> 0, cut |-> 0, leave |-> 0, txns |-> 0]
        /\ initial = <<[epoch |-> e, leader |-> l, history |-> history]>>
        /\ committed = history
        /\ state = [s \in Server |-> IF s = l THEN "LEADING" ELSE IF s \in Voter THEN "FOLLOWING" ELSE "OBSERVING"]
        /\ clock = [s \in Server |-> 1]
        /\ vote = [s \in Server |-> voteFor(l, e)]
        /\ received = [s \in Server |-> NobodyHeard]
        /\ outside = [s \in Server |-> NobodyHeard]
        /\ waiting = [s \in Server |-> FALSE]
        /\ wire = [s \in Server |-> NobodyHeard]
        /\ last = [d \in Server |-> [s \in Server |-> said(d, s)]]
        /\ held = NoPeers /\ gone = NoPeers /\ joined = NoPeers
        /\ leaving = [s \in Server |-> FALSE]
        /\ serving = [s \in Server |-> "all"]

ServingSpec == ServingInit /\ [][RoundsNext]_roundsVars
=============================================================================
