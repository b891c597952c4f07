--------------------------- MODULE ElectionTrace ---------------------------
(***************************************************************************)
(* Checks if a recorded run is a behaviour of Election. Each event of the  *)
(* trace must be the action of the specification that it names, with all   *)
(* recorded values. Values that were not recorded are free. README.md      *)
(* describes the file format; `Trace` is the part that this module reads.  *)
(*                                                                         *)
(* A closed trace contains the steps of all servers, of the network and of *)
(* the faults, in one order. An open trace contains those of one server.   *)
(* The other servers are down in this module, and the environment acts for *)
(* them: before each event, all notifications sent by the server leave its *)
(* wires, and the notification that the event received is put on a wire.   *)
(***************************************************************************)
EXTENDS ApacheSteps, ElectionExtensions, ElectionMutants, Integers

CONSTANTS
    Trace,      \* the events, a sequence of records
    Open,       \* BOOLEAN: the trace is an open one
    Missing     \* the maximum number of unrecorded steps before each event

VARIABLES
    \* The index of the next event.
    position,
    \* In an open trace: TRUE when the environment has prepared that event.
    ready,
    \* The number of unrecorded steps before that event.
    skipped,
    \* The server of an open trace is "intact", or it may be new ("unproven"), or it is under repair with
    \* a "possible" or a "certain" loss, or it votes although no quorum of intact servers exists ("resumed").
    repair,
    \* TRUE while the server under repair fills a quorum, with a vote that is worse than each intact server's.
    fills,
    \* The server that leads next without an election, or 0.
    successor

traceVars == <<position, ready, skipped, repair, fills, successor>>

\* TLC evaluates a definition once, but the replacement of a constant at each use.
Events       == Trace
Event        == Events[position]
Given(field) == field \in DOMAIN Event

TraceInit ==
    /\ Init
    /\ position = 1
    /\ ready = FALSE
    /\ skipped = 0
    /\ repair = "intact"
    /\ fills = FALSE
    /\ successor = 0

(***************************************************************************)
(* The vote of a server for itself; it replaces InitialVote. Other servers *)
(* ignore the zxid -1. Servers that may be new recognize each other by the *)
(* epoch 0.                                                                *)
(***************************************************************************)
UnderRepair == repair \in {"possible", "certain"}
HasNoVote   == UnderRepair /\ ~fills

OwnVote(s) ==
    IF s \notin Voter THEN NoVote
    ELSE IF fills THEN [leader |-> s, zxid |-> 0, epoch |-> -1]
    ELSE [leader |-> s,
          zxid   |-> IF UnderRepair THEN -1 ELSE processed[s],
          epoch  |-> IF repair = "certain" THEN -1 ELSE IF repair \in {"unproven", "possible"} THEN 0 ELSE epoch[s]]

(***************************************************************************)
(* Comparison of a step's result with the recorded values. A record        *)
(* matches if its recorded fields match. A recorded table contains all     *)
(* members with a notification.                                            *)
(***************************************************************************)
Fits(value, recorded) == \A field \in DOMAIN recorded : value[field] = recorded[field]

TableFits(table, recorded) ==
    \A t \in Server :
        IF t \in DOMAIN recorded THEN table[t] # Unheard /\ Fits(table[t], recorded[t])
        ELSE table[t] = Unheard

AfterFits(s) ==
    Given("after") =>
        \A field \in DOMAIN Event.after :
            CASE field = "state"     -> state'[s] = Event.after.state
              [] field = "clock"     -> clock'[s] = Event.after.clock
              [] field = "vote"      -> Fits(vote'[s], Event.after.vote)
              [] field = "waiting"   -> waiting'[s] = Event.after.waiting
              [] field = "received"  -> TableFits(received'[s], Event.after.received)
              [] field = "outside"   -> TableFits(outside'[s], Event.after.outside)
              [] field = "epoch"     -> epoch'[s] = Event.after.epoch
              [] field = "zxid"      -> zxid'[s] = Event.after.zxid
              [] field = "processed" -> processed'[s] = Event.after.processed
              [] field = "synced"    -> synced'[s] = Event.after.synced

(***************************************************************************)
(* Notifications sent by a step are the newest on their wires, and the     *)
(* server's other wires are unchanged. Sending an undelivered notification *)
(* again changes no wire, so `receivers` lists the addressees separately.  *)
(* `replaces` lists the receivers whose send queue replaces an undelivered *)
(* notification.                                                           *)
(***************************************************************************)
Newest(pending) == pending[Len(pending)]

SentFits(s, receivers) ==
    Given("sent") =>
        /\ DOMAIN Event.sent = receivers
        /\ \A t \in Server :
            IF t \in receivers
            THEN wire'[s][t] # <<>> /\ Fits(Newest(wire'[s][t]), Event.sent[t])
            ELSE wire'[s][t] = wire[s][t]

ModesFit(s) ==
    Given("replaces") =>
        \A t \in Server :
            IF wire'[s][t] = wire[s][t] THEN TRUE
            ELSE wire'[s][t] = Extended(wire[s][t], Newest(wire'[s][t]),
                                        IF t \in Event.replaces THEN "replace" ELSE "queue",
                                        Up(t) /\ {s, t} \notin cut)

(***************************************************************************)
(* The step that an event names.                                           *)
(***************************************************************************)
Senders == IF Given("from") THEN {Event.from} ELSE Server

Everybody(s) == Voter \ {s}

\* The servers that d answers when the oldest notification from s arrives.
Answered(d, s, action) ==
    LET asks == Note(d, s).state = Looking
    IN  CASE action = "HearProposal" ->
                IF Note(d, s).round > clock[d] \/ Better(VoteIn(Note(d, s)), vote[d])
                THEN Everybody(d) ELSE {}
          [] action = "Discard"         -> IF asks /\ Note(d, s).round < clock[d] THEN {s} ELSE {}
          [] action = "AnswerAsDecided" -> IF asks THEN {s} ELSE {}
          [] action = "AnswerObserver"  -> IF AnswersObserver(d, s) THEN {s} ELSE {}
          [] action \in {"HearOldProposal", "AnswerEveryObserver"} -> {s}
          [] OTHER -> {}

(***************************************************************************)
(* Replaces Counts. No other server can see the step Reconsider, so an     *)
(* event "Receive" can stand for this step together with the next one.     *)
(***************************************************************************)
CountsAtOnce(d, s) ==
    /\ Considers(d, s)
    /\ waiting[d] => Event.action = "Receive" /\ Polls(d) /\ Better(VoteIn(Note(d, s)), vote[d])

\* The vote that the event has sent to s. Fields that were not recorded are those of the vote of d.
SentVote(d, s) ==
    [field \in DOMAIN vote[d] |->
        IF Given("sent") /\ s \in DOMAIN Event.sent /\ field \in DOMAIN Event.sent[s]
        THEN Event.sent[s][field] ELSE vote[d][field]]

Received(d, s, action) ==
    /\ wire[s][d] # <<>>
    /\ Given("notification") => Fits(Note(d, s), Event.notification)
    /\ Given("putBack") => Event.putBack = (action = "Reconsider")
    \* A server that may be new begins its repair before it handles a vote that shows a history.
    /\ repair = "unproven" => Note(d, s).epoch = 0
    /\ \/ action = "HearProposal" /\ ~(HasNoVote /\ d \in Voter) /\ Note(d, s).zxid # -1 /\ HearProposal(d, s)
       \/ action = "HearOldProposal" /\ HearOldProposal(d, s)
       \/ action = "HearDecision" /\ HearDecision(d, s)
       \/ action = "Discard" /\ Discard(d, s)
       \/ action = "Reconsider" /\ Reconsider(d, s)
       \/ action = "AnswerAsDecided" /\ AnswerAsDecided(d, s)
       \/ action = "AnswerObserver" /\ AnswerObserver(d, s)
       \/ action = "AnswerEveryObserver" /\ AnswerEveryObserver(d, s, SentVote(d, s))
    /\ SentFits(d, Answered(d, s, action))

Receipts == {"HearProposal", "HearOldProposal", "HearDecision", "Discard", "Reconsider",
             "AnswerAsDecided", "AnswerObserver", "AnswerEveryObserver"}

\* An implementation that does not know the names of the actions records "Receive" for all of them.
Named == IF Event.action = "Receive" THEN Receipts ELSE {Event.action} \cap Receipts

StepOfServer(s) ==
    \/ \E action \in Named : \E p \in Senders : Received(s, p, action)
    \/ Event.action = "Finalize" /\ ~HasNoVote /\ Finalize(s) /\ SentFits(s, {})
    \/ /\ \/ Event.action = "Resend" /\ (Resend(s) \/ Recount(s))
          \/ Event.action = "LeaveLeader" /\ LeaveLeader(s)
          \/ Event.action = "LeaveOffice" /\ LeaveOffice(s)
          \* Zab can also end a leader that is a quorum alone, for example when its zxids run out.
          \/ Event.action = "LeaveOffice" /\ Open /\ state[s] = "LEADING" /\ LookForLeader(s)
          \/ Event.action = "Start" /\ Start(s)
          \/ Event.action \in {"BeginRepair", "StopWaiting", "NewRound"} /\ NewRound(s)
       /\ SentFits(s, Everybody(s))

Followers(l) ==
    IF Given("followers") THEN {Event.followers} \cap SUBSET Acceptable(l)
    ELSE SUBSET Acceptable(l)

StepOfOthers ==
    \/ Event.action = "Establish" /\ \E F \in Followers(Event.server) : Establish(Event.server, F)
    \/ /\ Event.action = "Join"
       /\ \E l \in IF Given("leader") THEN {Event.leader} ELSE Server : Join(Event.server, l)
    \/ Event.action = "Crash" /\ Crash(Event.server)
    \/ Event.action = "Cut" /\ Cut(Event.one, Event.other)
    \/ Event.action = "Heal" /\ Heal(Event.one, Event.other)
    \/ Event.action = "Lose" /\ Lose(Event.from, Event.server)

(***************************************************************************)
(* The effect of Zab on the server of an open trace. Module                *)
(* Synchronization specifies Zab, so here it is free, with two exceptions: *)
(* the epoch never decreases, and the vote's epoch changes exactly when an *)
(* epoch is established. A stopped server has the state that it recovered. *)
(***************************************************************************)
Serve(s) ==
    /\ Open
    /\ state[s] # Looking
    /\ {"epoch", "zxid", "processed", "synced"} \subseteq DOMAIN Event.after
    \* After a loss, epochs are only in memory.
    /\ Event.after.epoch >= epoch[s] \/ (~Up(s) /\ (Given("loss") \/ repair # "intact"))
    /\ IF Up(s) THEN Event.after.synced \in {synced[s], Event.after.epoch}
                ELSE Event.after.synced = 0 /\ Event.after.processed = Event.after.zxid
    /\ epoch' = [epoch EXCEPT ![s] = Event.after.epoch]
    /\ zxid' = [zxid EXCEPT ![s] = Event.after.zxid]
    /\ processed' = [processed EXCEPT ![s] = Event.after.processed]
    /\ synced' = [synced EXCEPT ![s] = Event.after.synced]
    /\ vote' = IF Event.after.synced = synced[s] THEN vote
               ELSE [vote EXCEPT ![s] = RaisedVote(s, Event.after.synced)]
    /\ UNCHANGED <<state, clock, received, outside, waiting, entitled, faults, wire, last, cut>>

\* A server under repair returns only in an established epoch, or as a filler.
Return(s) ==
    /\ repair # "intact"
    /\ state[s] \notin {"DOWN", Looking}
    /\ HasNoVote => synced[s] # 0
    /\ UNCHANGED vars

(***************************************************************************)
(* Failure detection and handover, in an open trace. An event has the     *)
(* server's links and the heartbeats on them. Role, epoch, history and     *)
(* votes come from the variables.                                          *)
(***************************************************************************)
Contract == INSTANCE PartitionsContract

\* The limit of silence adapts to the link, but is never below this number of beats.
SilentBeatsMin == 4

\* A heartbeat that was recorded without its choice can have chosen s.
StatusIn(heartbeat, s) ==
    [state |-> heartbeat.state, epoch |-> heartbeat.epoch,
     availability |-> IF heartbeat.intact THEN "intact" ELSE "unknown",
     isLeaderless |-> heartbeat.free, hasPreVoteQuorum |-> heartbeat.ready, isElectable |-> heartbeat.fit,
     choice |-> IF "choice" \in DOMAIN heartbeat THEN heartbeat.choice ELSE s]

View(s) ==
    [self     |-> s,
     voters   |-> Voter, participants |-> Voter,
     quorums  |-> Quorums,
     leader   |-> IF state[s] = Looking THEN 0 ELSE vote[s].leader,
     epoch    |-> synced[s],
     silent   |-> DOMAIN Event.view.silent,
     term     |-> [learners |-> Event.view.learners],
     statuses |-> [t \in DOMAIN Event.view.peers |-> StatusIn(Event.view.peers[t], s)]]

\* The servers that speak for a leader that s does not hear.
WitnessesOf(s, l) ==
    IF l \in DOMAIN Event.view.peers THEN {}
    ELSE {t \in DOMAIN Event.view.peers : LET its == View(s).statuses[t] IN its.epoch # 0 /\ its.choice = l /\ l # s}

MayAppoint(s, l) ==
    \/ l = successor
    \/ l = s /\ Contract!MayLead(View(s), {t \in Voter : received[s][t].leader = s})
    \/ Contract!Follows(View(s), l)
    \/ WitnessesOf(s, l) # {}

VotesByView(s, l) ==
    {KeptVote(s, l)} \cup {HeardVote(l, Event.view.peers[t].epoch, Event.view.peers[t].history) :
                              t \in WitnessesOf(s, l) \cup ({l} \cap DOMAIN Event.view.peers)}

StepOfFailOver(s) ==
    /\ Up(s)
    /\ Given("view") => \A t \in View(s).silent : Event.view.silent[t] >= SilentBeatsMin
    /\ \/ /\ Event.action = "Appoint" /\ MayAppoint(s, Event.leader)
          /\ \E v \in VotesByView(s, Event.leader) : Appoint(s, v)
       \/ Event.action = "HearRound" /\ HearRound(s, Event.from) /\ SentFits(s, Everybody(s))
       \/ Event.action = "Greet" /\ \E d \in Server : Greet(s, d) /\ SentFits(s, {d})
       \/ /\ \/ Event.action = "Report" /\ Contract!MayReport(View(s), Event.free, Event.ready)
             \/ Event.action = "LeaveRole" /\ Contract!MayLeave(View(s))
             \/ Event.action = "HandOver" /\ Contract!MayHandOver(View(s), Event.leader, Event.logged, Event.proposed)
             \/ Event.action = "HearHandOver" /\ state[s] \in {"FOLLOWING", Observing}
          /\ UNCHANGED vars

\* A successor counts until the first event after the role. A learner that refuses its synchronization returns to its leader.
SuccessorAfter(s) ==
    IF Event.action \in {"HandOver", "HearHandOver"} THEN Event.leader
    ELSE IF ~Open \/ state[s] \in {"DOWN", Looking} THEN 0
    ELSE IF Event.action = "LeaveLeader" /\ synced[s] = 0 /\ successor = 0 THEN vote[s].leader
    ELSE successor

Happened ==
    \/ Open /\ StepOfFailOver(Event.server)
    \/ StepOfServer(Event.server) /\ ModesFit(Event.server)
    \/ Event.action = "Serve" /\ Given("after") /\ Serve(Event.server)
    \/ Event.action = "LoseDisk" /\ ~Up(Event.server) /\ Serve(Event.server)
    \/ Event.action = "BeginRepair" /\ state[Event.server] \notin {"DOWN", Looking} /\ UNCHANGED vars
    \/ Event.action = "Return" /\ Return(Event.server)
    \/ StepOfOthers

(***************************************************************************)
(* The environment of an open trace. A start event of a running server     *)
(* means that it crashed without a crash event. A crash event of a stopped *)
(* server means that it was killed before it could record its start. No    *)
(* server sends notifications to itself.                                   *)
(***************************************************************************)
Arriving == Given("from") /\ Given("notification") /\ Event.from # Event.server

Deliver ==
    /\ wire' = [p \in Server |-> [d \in Server |->
          IF Arriving /\ d = Event.server /\ p = Event.from THEN <<Event.notification>> ELSE <<>>]]
    /\ UNCHANGED <<DiskVars, MemoryVars, faults, last, cut>>

\* A round can begin while the server is LOOKING. The tables are then cleared as after a role.
ClearsTables ==
    /\ outside' = [outside EXCEPT ![Event.server] = NobodyHeard]
    /\ wire' = [p \in Server |-> [d \in Server |-> <<>>]]
    /\ UNCHANGED <<DiskVars, processed, state, clock, vote, received, waiting, synced, entitled, faults, last, cut>>

JoinsNewLeader == Event.leader \in DOMAIN Event.view.peers /\ Event.view.peers[Event.leader].epoch = 0

\* The kind of vote changes before the round in which the server sends it. A server with complete
\* files begins a repair if they are a copy. One under repair can begin or stop to fill a quorum,
\* with a round or by joining a new leader.
ChangesVote ==
    CASE Event.action = "BeginRepair" ->
            /\ repair' = IF UnderRepair THEN repair ELSE "possible"
            /\ fills' \in {FALSE, UnderRepair /\ state[Event.server] = Looking}
      [] Event.action = "StopWaiting" -> UnderRepair /\ repair' = "resumed" /\ fills' = FALSE
      [] Event.action = "Appoint" -> UNCHANGED repair /\ fills' \in {fills, UnderRepair /\ JoinsNewLeader}
      [] Event.action \in {"Start", "LeaveLeader"} -> UNCHANGED repair /\ fills' = FALSE
      [] OTHER -> UNCHANGED <<repair, fills>>

RepairAfter ==
    CASE Event.action = "LoseDisk" -> IF Event.loss = "certain" THEN "certain" ELSE "unproven"
      [] Event.action = "Return" \/ (Event.action = "Serve" /\ ~Up(Event.server)) -> "intact"
      [] OTHER -> repair

Prepare ==
    /\ Open
    /\ ~ready
    /\ IF Event.action = "Start" /\ Up(Event.server) THEN Crash(Event.server)
       ELSE IF Event.action = "Crash" /\ ~Up(Event.server) THEN Start(Event.server)
       ELSE IF Event.action \in {"BeginRepair", "StopWaiting", "NewRound"} THEN ClearsTables
       ELSE Deliver
    /\ ChangesVote
    /\ ready' = TRUE
    /\ UNCHANGED <<position, skipped, successor>>

Take ==
    /\ Open => ready
    /\ Happened
    /\ AfterFits(Event.server)
    /\ UnderRepair /\ Event.action # "BeginRepair" => state'[Event.server] # "LEADING"
    /\ repair' = RepairAfter
    /\ UNCHANGED fills
    /\ successor' = SuccessorAfter(Event.server)
    /\ position' = position + 1
    /\ ready' = FALSE
    /\ skipped' = 0

Skip ==
    /\ skipped < Missing
    /\ Next
    /\ skipped' = skipped + 1
    /\ UNCHANGED <<position, ready, repair, fills, successor>>

TraceNext == position <= Len(Trace) /\ (Prepare \/ Take \/ Skip)

TraceSpec == TraceInit /\ [][TraceNext]_<<vars, traceVars>>

(***************************************************************************)
(* The trace is allowed if the specification can execute all its events.   *)
(***************************************************************************)
Allowed    == position > Len(Trace)
NotAllowed == ~Allowed
=============================================================================
