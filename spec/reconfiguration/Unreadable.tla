----------------------------- MODULE Unreadable -----------------------------
(***************************************************************************)
(* A server of another version may propose a configuration that some       *)
(* servers cannot read. If they logged it, they would go on with the       *)
(* initial voters, beside a quorum of the new ones. So they refuse it.     *)
(***************************************************************************)
EXTENDS Reconfiguration

CONSTANT Limited    \* the servers that can read no change

Reads(s, h) == s \notin Limited \/ Changes(h) = {}

\* Replaces Electorates.
ReadVoters(l) == {IF Reads(l, history[l]) THEN Voters(history[l]) ELSE Initial}

MayLog(s, h) == Reads(s, h)

LogsWhatItReads == Next /\ \A s \in Server : MayLog(s, history'[s])

ReadingSpec == Init /\ [][LogsWhatItReads]_vars
=============================================================================
