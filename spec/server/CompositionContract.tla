------------------------ MODULE CompositionContract -------------------------
(***************************************************************************)
(* Server state machines keep the contract of the election, although their      *)
(* disks change between two elections, and while the votes are on their    *)
(* way.                                                                    *)
(***************************************************************************)
EXTENDS CompositionRounds

VARIABLE
    \* Ghost. votes[s]: the servers whose vote names s; and while s looks for a leader or leads,
    \* also those whose vote has named it during that time.
    votes

VotesAfter(s) ==
    {t \in Server : vote'[t].leader = s} \cup (IF state'[s] \in {"LOOKING", "LEADING"} THEN votes[s] ELSE {})

ContractInit == RoundsInit /\ votes = [s \in Server |-> {t \in Server : vote[t].leader = s}]
ContractNext == RoundsNext /\ votes' = [s \in Server |-> VotesAfter(s)]
ContractSpec == ContractInit /\ [][ContractNext]_<<roundsVars, votes>>

Contract == INSTANCE ElectionContract WITH
    epoch  <- current,
    zxid   <- [s \in Server |-> LastZxid(Durable(s))],
    office <- {s \in Server : state[s] = "LEADING"}

ContractHolds == Contract!Spec

(***************************************************************************)
(* The stronger contract, which the servers do not keep. Example: a leader *)
(* restarts before its followers notice that it was gone. They tell it     *)
(* that it leads, although they have a transaction that it lacks.          *)
(***************************************************************************)
Atomic == INSTANCE AtomicContract WITH
    epoch  <- current,
    zxid   <- [s \in Server |-> LastZxid(Durable(s))],
    office <- {s \in Server : state[s] = "LEADING"}

AtomicContractHolds == Atomic!AtomicSpec
=============================================================================
