/** The plan and the result of a simulated run. The plan determines everything that happens in the run. */
import type { History } from "../../../src/audit/live/clients/history.ts"
import { countHistories } from "../../../src/audit/live/clients/population.ts"
import { type Coverage, type ExemptionName, noCoverage } from "../../engine/exemptions.ts"
import type { Round } from "../rounds/round.ts"
import type { Condition, CampaignName } from "./campaigns.ts"
import type { PacketEvent } from "./packet-log.ts"

/** The plan of a run. The seed determines everything that the other fields do not. */
export type Plan = {
  readonly seed: number
  /**
   * The simulated time after which no further cycle begins. A cycle has some faults and then a phase without faults. A run has at least one
   * cycle.
   */
  readonly seconds: number
  /** The faults that are left out, as their numbers in the run, counted from 1. */
  readonly leftOut: readonly number[]
  /** True for disks that report a sync without doing it. */
  readonly skipsSyncs: boolean
  /** The campaign; `server` if omitted. Stored runs and `--json` have it under this key, which has nothing to do with `--subject`. */
  readonly subject?: CampaignName
  /** None if omitted. */
  readonly conditions?: readonly Condition[]
  /** The tickTime of the servers, if it is not the usual one of the campaign. */
  readonly tickTimeMs?: number
  /** True to return the log, the packets and the histories of the run, even if nothing is wrong. */
  readonly isRecorded?: boolean
  /** True to start the servers with `--trace-failover`. */
  readonly tracesFailOver?: boolean
  /** An exemption that does not apply, to show that the run needs it. */
  readonly without?: ExemptionName
}

/** The result of a run. */
export type Outcome = Omit<Round, "counts" | "kept"> & {
  readonly counts: Readonly<Record<string, number>>
  readonly coverage: Coverage
  /** The number of faults. */
  readonly faults: number
  /** A hash of all events. A repeated run has the same hash. */
  readonly fingerprint: string
  readonly steps: number
  readonly simulatedMs: number
  /** The logs of all servers and the faults, in order. Empty if nothing is wrong and the plan does not ask for it. */
  readonly log: readonly string[]
  /** The packets between leaders and learners, if the plan asks for them. */
  readonly packets?: readonly PacketEvent[]
  /** The replies and events of all clients, if the plan asks for them. */
  readonly histories?: readonly History[]
  /** The trace of leases and holds of each process, if the plan asks for them. */
  readonly failOverTraces?: readonly string[]
}

/** The result of a run that has no other result than this problem. */
export const failedOutcome = (problem: string): Outcome => ({
  ...countHistories([]),
  epochs: 0,
  counts: {},
  coverage: noCoverage(),
  wrong: [problem],
  faults: 0,
  fingerprint: "",
  steps: 0,
  simulatedMs: 0,
  log: [],
})
