/** Compares the translation to logic with the TLA+ engine, for the proofs of reconfiguration and repair. */
import { it } from "vitest"
import { expectSameSteps } from "./translation-check.ts"

it.each<readonly [string, Readonly<Record<string, number>>, string]>([
  [
    "ReconfigurationProof",
    { Server: 2, Epoch: 2, Quorum: 2, History: 3, Config: 2 },
    "DoChooseEpoch DoAcceptEpoch DoAdoptEpoch DoTakeEpoch DoEstablish Reconfigure DoLog DoCommit",
  ],
  [
    "RepairProof",
    { Server: 2, Epoch: 2, Quorum: 2, History: 3 },
    "DoChooseEpoch DoAcceptEpoch DoAdoptEpoch DoTakeEpoch DoEstablish LoseDisk DoPropose DoCommit Return",
  ],
])("%s has the same formulas and steps in the logic and in TLA+", expectSameSteps)
