/** A run of full servers as plain data. It has no reference to a position in any list of the code. */
import type { Environment } from "../../../src/server/config/java-properties.ts"
import type { ScheduledFault } from "../../rounds/schedule.ts"
import type { CampaignName, Condition } from "./campaigns.ts"

export type Scenario = {
  /** Selects the clients and the usual shape. */
  readonly campaign: CampaignName
  /** Decides the timing: latencies, speeds, the order of simultaneous events, and the requests of the clients. */
  readonly seed: number
  /** Decides the number of servers and clients, and their settings. */
  readonly shapeSeed: number
  /** The conditions, each with the seed of its details. */
  readonly conditions: { readonly [name in Condition]?: number }
  /**
   * The faults that exist in this run, each with its weight. Some faults begin further ones, which they draw from these. So a new fault in the
   * code changes no stored run.
   */
  readonly catalog: Readonly<Record<string, number>>
  readonly faults: readonly ScheduledFault[]
  /** The setting `earlyCommit`. Generated runs have it. It is missing in the files of 0.2.0, which had no early commits. */
  readonly earlyCommit?: boolean
  /** True for disks that report a sync without doing it. */
  readonly skipsSyncs?: boolean
  /** The tickTime of the servers, if it is not the usual one of the campaign. */
  readonly tickTimeMs?: number
}

/** The part of a scenario that decides which faults are possible. */
export type Setup = Omit<Scenario, "catalog" | "faults">

/** The environment of the servers. Unlike a line in zoo.cfg, it causes no system call that could change the timing. */
export const environmentOf = ({ earlyCommit = false }: Setup): Environment =>
  earlyCommit ? {} : { JVMFLAGS: "-Dzookeeper.earlyCommit=false" }

export const conditionsIn = ({ conditions }: Pick<Scenario, "conditions">): readonly Condition[] => Object.keys(conditions) as Condition[]
