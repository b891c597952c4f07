/** The result of a simulated run. */
import type { History } from "../../../src/audit/live/clients/history.ts"
import { countHistories } from "../../../src/audit/live/clients/population.ts"
import { type Coverage, type ExemptionName, noCoverage } from "../../engine/exemptions.ts"
import type { Round } from "../../rounds/round.ts"
import type { Detail } from "./details.ts"
import type { Trouble } from "./troubles.ts"
import type { PacketEvent } from "./packet-log.ts"
import type { LogRecord } from "./checks/log.ts"

/** The ways to observe a run. None changes what happens in it. */
export type Observation = {
  /** True to return the log, the packets and the histories of the run, even if nothing is wrong. */
  readonly isRecorded?: boolean
  /** True to start the servers with `--trace-failover`. */
  readonly tracesFailOver?: boolean
  /** An exemption that does not apply, to show that the run needs it. */
  readonly without?: ExemptionName | undefined
}

export type Outcome = Omit<Round, "counts" | "kept"> & {
  readonly counts: Readonly<Record<string, number>>
  readonly coverage: Coverage
  /** The number of faults. */
  readonly faults: number
  /** A hash of all events. A repeated run has the same hash. */
  readonly fingerprint: string
  readonly steps: number
  readonly simulatedMs: number
  /** The logs of all servers and the faults, in order. Empty if nothing is wrong and the run is not recorded. */
  readonly log: readonly string[]
  /** The same log as data, if it is asked for. */
  readonly records?: readonly LogRecord[]
  /** The packets between leaders and learners, if they are asked for. */
  readonly packets?: readonly PacketEvent[]
  /** The other actions of the servers, and the effects of the faults, if they are asked for. */
  readonly details?: readonly Detail[]
  readonly troubles?: readonly Trouble[]
  /** The replies and events of all clients, if they are asked for. */
  readonly histories?: readonly History[]
  /** The trace of leases and holds of each process, if they are asked for. */
  readonly failOverTraces?: readonly string[]
}

export const emptyOutcome = (): Outcome => ({
  ...countHistories([]),
  epochs: 0,
  counts: {},
  coverage: noCoverage(),
  wrong: [],
  faults: 0,
  fingerprint: "",
  steps: 0,
  simulatedMs: 0,
  log: [],
})
