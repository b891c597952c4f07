-------------------------- MODULE CompositionPeers --------------------------
(***************************************************************************)
(* A server remembers the last notification of each other server, in all   *)
(* rounds and roles, and takes three decisions with it that Apache's       *)
(* servers do not take (src/protocol/extensions/quick-election/quick-election.ts):                             *)
(*                                                                         *)
(* HasAllVotes: it does not wait for a better vote if none can come.       *)
(* MustWait: it holds back a vote that would let a server lead in vain.    *)
(* IsAbandoned: as a new leader, it resigns if no quorum can follow it.    *)
(***************************************************************************)
EXTENDS Composition

VARIABLES
    last,       \* last[d][s]: the last notification that d has received from s since its start
    held,       \* held[d][s]: d has not handled last[d][s] yet
    gone,       \* gone[d][s]: d has lost its connection to the election port of s, and cannot open it again
    joined      \* joined[d][s]: d leads in discovery, and s has connected to it after last[d][s]

peerVars == <<last, held, gone, joined>>

NoPeer == [s \in Server |-> FALSE]
NoPeers == [d \in Server |-> NoPeer]

PeersInit == last = [d \in Server |-> NobodyHeard] /\ held = NoPeers /\ gone = NoPeers /\ joined = NoPeers

IsReachable(d, s) == last[d][s] # V!Unheard /\ ~gone[d][s]
Discovers(l) == role[l] = "LEADING" /\ phase[l] = "DISCOVERY"

(***************************************************************************)
(* The decisions.                                                          *)
(***************************************************************************)
HasAllVotes(d) ==
    \A s \in Voter \ {d} : gone[d][s] \/ (last[d][s].round = clock[d] /\ V!VoteIn(last[d][s]) = vote[d])

\* The server that d is about to follow may already lead. The vote is better only by its id.
MustWait(d, s, note) ==
    LET next == vote[d].leader
    IN  /\ waiting[d] /\ next \notin {d, s} /\ IsReachable(d, next)
        /\ s \in Voter /\ note.state = "LOOKING"
        /\ note.leader > next /\ note.epoch = vote[d].epoch /\ note.zxid = vote[d].zxid

MayFollow(s, l) ==
    LET note == last[l][s]
    IN  \/ s = l \/ joined[l][s]
        \/ IsReachable(l, s) /\ (note.state # "LOOKING" \/ note.round < clock[l] \/ (note.round = clock[l] /\ note.leader = l))

IsAbandoned(l) == Discovers(l) /\ ~IsQuorum({s \in Server : MayFollow(s, l)})

(***************************************************************************)
(* The memory after an action of module Composition.                       *)
(***************************************************************************)
SetsJoined(table) ==
    joined' = [l \in Server |-> [s \in Server |-> table[l][s] /\ Discovers(l)' /\ at'[l][s] # "NONE"]]

KeepsPeers == SetsJoined(joined) /\ UNCHANGED <<last, held, gone>>
Joins(s, l) == SetsJoined([joined EXCEPT ![l][s] = TRUE]) /\ UNCHANGED <<last, held, gone>>

Stores(d, s, holds) ==
    /\ last' = [last EXCEPT ![d][s] = wire[s][d]]
    /\ held' = [held EXCEPT ![d][s] = holds]
    /\ gone' = [gone EXCEPT ![d][s] = FALSE]
    /\ SetsJoined([joined EXCEPT ![d][s] = FALSE])

ForgetsPeers(d) ==
    /\ last' = [last EXCEPT ![d] = NobodyHeard]
    /\ held' = [held EXCEPT ![d] = NoPeer]
    /\ gone' = [gone EXCEPT ![d] = NoPeer]
    /\ SetsJoined(joined)

(***************************************************************************)
(* Further actions.                                                        *)
(***************************************************************************)
HoldsVote(d, s) ==
    /\ Arrived(d, s) /\ MustWait(d, s, wire[s][d])
    /\ Answers(d, s, WithTaken(s, d), FALSE)
    /\ Stores(d, s, TRUE)

Releasable(d) == {s \in Server : held[d][s] /\ ~MustWait(d, s, last[d][s])}

ReleasesVote(d, s) ==
    LET note == last[d][s]
    IN  /\ s \in Releasable(d) /\ \A t \in Releasable(d) : s <= t
        /\ \/ HearVote(d, s, note, wire) \/ Reconsider(d, s, note, wire)
           \/ Discard(d, s, note, wire) \/ AnswerAsDecided(d, s, note, wire)
        /\ held' = [held EXCEPT ![d][s] = FALSE]
        /\ SetsJoined(joined)
        /\ UNCHANGED <<last, gone>>

LosesPeer(d, s) ==
    /\ IsReachable(d, s)
    /\ {s, d} \in cut \/ (state[s] = "DOWN" /\ wire[s][d] = V!Unheard)
    /\ gone' = [gone EXCEPT ![d][s] = TRUE]
    /\ UNCHANGED <<serverVars, last, held, joined>>
=============================================================================
