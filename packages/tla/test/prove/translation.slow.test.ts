/** Compares the translation to logic with the TLA+ engine: the values of all formulas, and all steps, in states of finite instances. */
import { it } from "vitest"
import { expectSameSteps } from "./translation-check.ts"

it.each<readonly [string, Readonly<Record<string, number>>, string]>([
  ["LockService", { Client: 3 }, "Request Grant Take Return Accept"],
  ["TwoPhaseCommit", { Participant: 2, Decision: 3 }, "Vote Vote Decide Learn"],
  ["Paxos", { Acceptor: 3, Value: 2, Ballot: 3, Quorum: 3 }, "Promise Promise Promise Propose Vote Vote"],
  [
    "ZabCoreProof",
    { Server: 2, Epoch: 2, Quorum: 2, History: 3 },
    "ChooseEpoch AcceptEpoch AdoptEpoch TakeEpoch Establish Propose Log Commit Deliver",
  ],
])("%s has the same formulas and steps in the logic and in TLA+", expectSameSteps)
