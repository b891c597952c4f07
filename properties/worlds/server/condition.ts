/** The form of a condition: a feature or a kind of fault that some runs have. Each has a file in `conditions`, and a line in conditions/all.ts. */
import type { PopulationOptions } from "../../../src/audit/live/clients/population.ts"
import type { Random } from "../../../src/base/random.ts"
import type { Gss } from "../../../src/platform/kerberos/gss.ts"
import type { System } from "../../../src/server/system/system.ts"
import type { WirePacket } from "../../../src/wire/quorum-packet-contents.ts"
import type { Stage } from "../../rounds/round.ts"
import type { CampaignName } from "./campaign-name.ts"
import type { PropertyName, Violation } from "./checks/properties.ts"
import type { Facts } from "./checks/standard.ts"
import type { SimulatedEnsemble, Simulation } from "./ensemble.ts"
import type { Translate } from "./faults/acknowledgements.ts"
import type { SimulatedFault } from "./faults/faults.ts"
import type { Shape } from "./shape.ts"
import type { Endpoint } from "./system/network.ts"
import type { Clients } from "../../rounds/round.ts"

export type ConditionDefinition = {
  /** The meaning, for the help text. */
  readonly about: string
  readonly campaigns: readonly CampaignName[]
  /** Further campaigns, which draw it only for mixed runs. */
  readonly mixedIn?: readonly CampaignName[]
  /** The probability with which a run draws it. */
  readonly share: number
  /** The conditions that cannot exist beside it. A run that names both has only this one. */
  readonly replaces?: readonly string[] | "all"
  /** For a condition that limits the faults: the only others that keep this limit, or all that break it. A run that breaks it is *mixed*. */
  readonly tolerates?: readonly string[]
  readonly avoids?: readonly string[]
  /** The properties of its own checks that need this limit. Mixed runs judge all others. */
  readonly unlessMixed?: readonly PropertyName[]
  /** The number of voters, or `any` to make three, four and five equally frequent. */
  readonly voters?: number | "any"
  /** Replaces the tick of the campaign. */
  readonly tickTimeMs?: number
  /** Changes the servers and clients. */
  readonly shape?: (shape: Shape, drawing: Drawing) => Partial<Shape>
  /** Creates its faults, clients and checks, before the ensemble exists. */
  readonly open?: (run: Run) => Part
}

export type Drawing = {
  readonly seed: number
  /** Returns a series of random numbers. With a `series` of its own, below 10,000, a condition changes no other draws of a seed. */
  readonly randomOf: (series: number, skipped?: number) => Random
  readonly has: (condition: string) => boolean
  readonly isMixed: boolean
  /** Draws the servers, if a condition selects the number of voters. */
  readonly sizeIn: (random: Random) => Partial<Pick<Shape, "participants" | "observers">>
}

export type Run = Drawing & Facts & { readonly simulation: Simulation; readonly shape: Shape }

type Faults = readonly SimulatedFault[]

/** `usual` has the faults from which the run draws some, and `drawn` those. If `isScripted` is true, each fault must end before the next. */
export type FaultLists = { readonly usual: Faults; readonly drawn: Faults; readonly isScripted: boolean }

/** The share of a condition in one run. */
export type Part = {
  /** Faults from which the run can draw. */
  readonly usualFaults?: Faults
  /** Changes the drawn faults. */
  readonly drawnFaults?: (drawn: Faults, usual: Faults) => Faults
  /** Faults with their own clients and checks. They replace the drawn ones, unless the run is mixed. */
  readonly scripts?: Faults
  /** Faults beside the drawn ones or the scripts. */
  readonly faults?: (lists: FaultLists) => Faults
  /** Faults that are each as frequent as all of the above together. `added` has the `faults` of all parts. */
  readonly frequentFaults?: (usual: Faults, added: Faults) => Faults

  /** Of these, a run takes the one of its first part that has it. */
  readonly startClients?: (options: PopulationOptions) => Clients
  readonly opening?: (lists: FaultLists) => Stage<SimulatedEnsemble, Violation>
  readonly closing?: (lists: FaultLists) => Stage<SimulatedEnsemble, Violation>
  readonly translate?: Translate
  readonly gss?: Gss
  readonly configuredHost?: (id: number) => string

  /** Changes the services of the servers. */
  readonly system?: (system: System) => System
  /** Called in the process of the clients, before the first server starts. */
  readonly install?: (ensemble: SimulatedEnsemble) => void
  readonly sent?: (endpoint: Endpoint, bytes: Uint8Array) => void
  /** Called for each packet between a leader and a learner. */
  readonly packetSent?: (endpoint: Endpoint, packet: WirePacket) => void
  /** Called for each write whose client has received the answer. */
  readonly acknowledged?: (zxid: number) => void
  /** Called each time that the servers agree again after faults. A returned violation ends the run. */
  readonly checkServers?: (ensemble: SimulatedEnsemble) => Promise<readonly Violation[] | void>
  /** Returns the violations at the end of the run. */
  readonly wrong?: () => readonly Violation[]
}
