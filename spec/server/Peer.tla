-------------------------------- MODULE Peer --------------------------------
(***************************************************************************)
(* ZooKeeper's servers, whose roles end: a learner loses its leader, or a  *)
(* leader its quorum, and the server looks for a leader again.             *)
(*                                                                         *)
(* When its role ends, a server stops serving clients and reading packets. *)
(* It leaves the role only when its disk is idle, so that its next vote    *)
(* matches the disk.                                                       *)
(*                                                                         *)
(* One input of src/protocol/zookeeper/peer/peer.ts causes one action, and *)
(* then PeerLooksAnew if this action makes it possible.                    *)
(*                                                                         *)
(* "notifications" in Eager: notifications take no time. They arrive       *)
(* before all other steps, at one server after the other.                  *)
(*                                                                         *)
(* README.md lists the omissions.                                          *)
(***************************************************************************)
EXTENDS Composition

CONSTANTS
    MaxRound,       \* the highest round in which steps happen
    Conditions      \* further events of a model. With "readOnly", servers without a leader serve read-only clients

VARIABLES
    leaving,        \* the role of s has ended, and s leaves it as soon as its disk is idle
    serving         \* the clients that s serves: "all", "readers" in read-only mode, or "nobody"

allPeerVars == <<serverVars, leaving, serving>>

PeerInit ==
    /\ ServersInit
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

Continues(s) == SetsLeaving(s, leaving[s])
EndsRole(s) == SetsLeaving(s, TRUE)

PeerServesReaders(s) ==
    /\ "readOnly" \in Conditions
    /\ state[s] = "LOOKING"
    /\ serving' = [serving EXCEPT ![s] = "readers"]
    /\ UNCHANGED <<serverVars, leaving>>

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
PeerLeave(s) ==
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

PeerLeaderReads(l, s) ==
    /\ ~leaving[l]
    /\ LeaderReads(l, s)
    /\ IF Refusal(l, s) THEN Parts(l, s) ELSE Continues(l)

PeerForgets(l, s) == ~leaving[l] /\ Forgets(l, s) /\ Parts(l, s)

\* A learner closes the connection to a leader with an earlier epoch than it has promised.
IsOutdated(s) == Next_(s, "LEADERINFO") /\ phase[s] = "DISCOVERY" /\ epoch[s] = 0 /\ Packet(s).epoch < accepted[s]

PeerLearnerReads(s) ==
    /\ ~leaving[s]
    /\ IF IsOutdated(s) THEN UNCHANGED serverVars /\ EndsRole(s) ELSE LearnerReads(s) /\ Continues(s)

(***************************************************************************)
(* The other actions do not end roles. A server whose role has ended       *)
(* neither accepts learners nor proposes transactions.                     *)
(***************************************************************************)
PeerHearVote(d, s) == HearVote(d, s, wire[s][d], WithTaken(s, d)) /\ Continues(d)
PeerReconsider(d, s) == Reconsider(d, s, wire[s][d], WithTaken(s, d)) /\ Continues(d)
PeerDiscard(d, s) == Discard(d, s, wire[s][d], WithTaken(s, d)) /\ Continues(d)
PeerAnswerAsDecided(d, s) == AnswerAsDecided(d, s, wire[s][d], WithTaken(s, d)) /\ Continues(d)
PeerAnswerObserver(d, s) == AnswerObserver(d, s, wire[s][d], WithTaken(s, d)) /\ Continues(d)

PeerStart(s) == Start(s) /\ Continues(s)
PeerFinalize(s) == Finalize(s, FALSE) /\ Continues(s)
PeerResend(s) == Resend(s) /\ Continues(s)
PeerConnect(s, l) == ~leaving[l] /\ Connect(s, l) /\ UNCHANGED <<leaving, serving>>
PeerWrites(s) == Writes(s) /\ Continues(s)
PeerBroadcasts(l) == ~leaving[l] /\ Broadcasts(l) /\ Continues(l)
PeerStop(s) == Stop(s) /\ SetsLeaving(s, FALSE)
PeerLosePower(s) == LosePower(s) /\ SetsLeaving(s, FALSE)
PeerSeparate(s, d) == Separate(s, d) /\ Continues(s)
PeerReunite(s, d) == Reunite(s, d) /\ Continues(s)

MayLookAnew(s) == leaving[s] /\ LogThreadIsDone(s)

\* A server leaves a role that has ended, before it takes its next input.
PeerLooksAnew(s) ==
    /\ MayLookAnew(s)
    /\ SoftRestart(s) /\ UNCHANGED faults
    /\ BeginsRound(s, clock[s] + 1)
    /\ SetsLeaving(s, FALSE)
-----------------------------------------------------------------------------
PeerNotified(d, s) ==
    \/ PeerHearVote(d, s) \/ PeerReconsider(d, s) \/ PeerDiscard(d, s)
    \/ PeerAnswerAsDecided(d, s) \/ PeerAnswerObserver(d, s)

PeerOtherSteps ==
    \/ \E s \in Server : PeerStart(s) \/ PeerFinalize(s) \/ PeerResend(s) \/ PeerServesReaders(s)
    \/ \E s, l \in Server : PeerConnect(s, l)
    \/ \E l, s \in Server : PeerLeaderReads(l, s) \/ PeerForgets(l, s)
    \/ \E s \in Server : PeerLearnerReads(s) \/ PeerWrites(s) \/ PeerBroadcasts(s) \/ PeerLeave(s)
    \/ \E s \in Server : PeerStop(s) \/ PeerLosePower(s)
    \/ \E s, d \in Server : PeerSeparate(s, d) \/ PeerReunite(s, d)

Prompt == "notifications" \in Eager
IsNext(d, s) == \A e, t \in Server : Arrived(e, t) => d < e \/ (d = e /\ s <= t)

\* A server can end its role by its own decision in the last round, too. No step follows the beginning of its next one.
PeerTakesInputs == \A s \in Server : ~MayLookAnew(s) /\ clock[s] <= MaxRound

PeerNext ==
    \/ \E s \in Server : PeerLooksAnew(s)
    \/ PeerTakesInputs /\ \E d, s \in Server : Arrived(d, s) /\ (Prompt => IsNext(d, s)) /\ PeerNotified(d, s)
    \/ PeerTakesInputs /\ (Prompt => \A d, s \in Server : ~Arrived(d, s)) /\ PeerOtherSteps

PeerSpec == PeerInit /\ [][PeerNext]_allPeerVars
-----------------------------------------------------------------------------
(***************************************************************************)
(* A shorter beginning: a leader already serves with all other servers.    *)
(* They had started in the order of their ids, so the first servers that   *)
(* are a quorum have elected the last one of them.                         *)
(***************************************************************************)
FirstLeader == CHOOSE v \in Voter : IsQuorum(1..v) /\ ~IsQuorum(1..(v - 1))
FirstVote(whom, ofEpoch) == [leader |-> whom, zxid |-> LastZxid(InitialHistory), epoch |-> ofEpoch]

PeerServingInit ==
    LET l       == FirstLeader
        e       == InitialEpoch + 1
        history == InitialHistory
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
        /\ vote = [s \in Server |-> FirstVote(l, e)]
        /\ received = [s \in Server |-> NobodyHeard]
        /\ outside = [s \in Server |-> NobodyHeard]
        /\ waiting = [s \in Server |-> FALSE]
        /\ wire = [s \in Server |-> NobodyHeard]
        /\ leaving = [s \in Server |-> FALSE]
        /\ serving = [s \in Server |-> "all"]

PeerServingSpec == PeerServingInit /\ [][PeerNext]_allPeerVars
=============================================================================
