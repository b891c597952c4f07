--------------------------- MODULE SessionsReach ---------------------------
(***************************************************************************)
(* Checks against vacuity. Each operator Never… states that an action      *)
(* never happens, or that a situation never occurs which a property is     *)
(* about. For each there is a model that violates it.                      *)
(***************************************************************************)
EXTENDS SessionsProperties

(***************************************************************************)
(* Actions.                                                                *)
(***************************************************************************)
NeverAsk        == ~ENABLED (\E c \in Client, p \in Path : Ask(c, "create", {p}))
NeverRead       == ~ENABLED (\E c \in Client : Read(c))
NeverReadBehind == ~ENABLED (\E c \in Client : ReadBehind(c))
NeverWatch      == ~ENABLED (\E c \in Client : Watch(c))
NeverSync       == ~ENABLED (\E c \in Client : Sync(c))
NeverHear       == ~ENABLED (\E c \in Client : Hear(c))
NeverBreak      == ~ENABLED (\E c \in Client : Break(c))
NeverExpire     == ~ENABLED (\E c \in Client : Expire(c))
NeverBegin      == ~ENABLED (\E c \in Client, s \in Server : Begin(c, s))
NeverConnect    == ~ENABLED (\E c \in Client, s \in Server : Connect(c, s))
NeverLearnEnd   == ~ENABLED (\E c \in Client, s \in Server : LearnEnd(c, s))
NeverOrder      == ~ENABLED (\E s \in Server : Order(s))
NeverAnswerSync == ~ENABLED (\E s \in Server : AnswerSync(s))
NeverApply      == ~ENABLED (\E s \in Server : Apply(s))
NeverRestart    == ~ENABLED (\E s \in Server : Restart(s))
NeverFailOver   == ~ENABLED (\E l \in Server : FailOver(l, Len(log)))

NeverStepDown   == ~ENABLED (\E s \in Server : StepDown(s))

(***************************************************************************)
(* Antecedents.                                                            *)
(***************************************************************************)
Waiting(c)            == watch[c] # NoWatch
NeverLostProposal     == ~ENABLED (\E l \in Server : Committed < Len(log) /\ FailOver(l, Committed))
NeverServerBehind     == \A c \in Client, s \in Server : at[c] = Nobody => tree[s].zxid >= seen[c]
NeverMissedEvent      == \A c \in Client, s \in Server : (at[c] = Nobody /\ Waiting(c)) => ~HasMissed(c, s)
NeverSeenMeanwhile    == \A c \in Client : Waiting(c) => seen[c] = watch[c]
NeverEventAndAnswer   == \A c \in Client : Len(line[c]) > 1 => line[c][1] # Event
NeverReadBetween      == \A c \in Client : (line[c] # <<>> /\ queue[c] # <<>>) => line[c][Len(line[c])].type # "read"
NeverFreshSync        == \A c \in Client : \A i \in DOMAIN line[c] : line[c][i].since = 0
NeverTwoWrites        == \A c \in Client : Cardinality(DoneFor(c)) < 2
NeverStray            == Apart("moves") =>
    \A s \in Server : \A i \in DOMAIN forwarded[s] : through[forwarded[s][i].client] = s
NeverCreatedAgain     == \A p \in Path : Cardinality(CreatesAt(p)) < 2
NeverSetAgain         == \A p \in Path : Cardinality(SetsAt(p)) < 2
NeverTwoNumbers       == Cardinality({i \in 1..Len(log) : log[i].type = "sequential"}) < 2
NeverDeposedSync      == \A c \in Client : \A i \in DOMAIN line[c] : line[c][i].type = "synced" => ~IsDeposed(at[c])
NeverSameZxid         == \A s, t \in Server : (s # t /\ tree[s].zxid = tree[t].zxid) => tree[s].owner = EmptyTree.owner
NeverEphemeral        == \A s \in Server, c \in Client : NodesOf(tree[s], c) = {}
NeverEndsWithNodes    == \A i \in 1..Committed : log[i].type = "close" => log[i].paths = {}
NeverClosingAsks      == \A s \in Server : \A i \in DOMAIN forwarded[s] :
    LET c == forwarded[s][i].client IN c \in tree[leader].sessions => c \in Outstanding.sessions
NeverFuzzy            == Apart("copies") =>
    \A i, j \in 0..Committed : i <= j => \E k \in 0..Committed :
        LET copy == FuzzyCopy(StateAt(i), StateAt(i), StateAt(j))
        IN  copy.owner = StateAt(k).owner /\ copy.pzxid = StateAt(k).pzxid
=============================================================================
