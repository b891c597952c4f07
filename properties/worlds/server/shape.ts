/** The servers, clients and faults of a simulated run. */
import type { Random } from "../../../src/base/random.ts"
import { pick } from "../../engine/ensembles.ts"
import type { RoundOptions } from "../../rounds/round.ts"
import type { CampaignName } from "./campaign-name.ts"
import type { ServiceHabits } from "./service/population.ts"
import { drawSettings, linesOf, usualChoices } from "./settings.ts"
import type { Constants } from "./system/constants.ts"

/** The servers, clients and faults of a run. */
export type Shape = Required<
  Pick<RoundOptions, "participants" | "observers" | "clients" | "pauseMs" | "timeoutsMs" | "faultMaxMs" | "pollIntervalMs" | "reconfigures">
> & {
  readonly tickTimeMs: number
  /** The number of members at the beginning, if the other servers are not members yet. */
  readonly membersAtFirst?: number
  /** Lines for zoo.cfg. */
  readonly settings: readonly string[]
  /** The maximum number of different faults. With few different faults, a run repeats and combines each of them more often. */
  readonly faultKinds: number
  /** The name of a fault that can always occur in the run, in addition to the randomly selected ones. */
  readonly certainFault?: string
  /** True if the faults of a single cycle can fill the usual time limit of a run. */
  readonly isLong?: boolean
  /** True for an ordinary zoo.cfg that never changes. */
  readonly isOrdinary?: boolean
  /** The latency of each server's links, by position. */
  readonly distancesMs?: readonly number[]
  /** The `jute.maxbuffer` of each server, by position. */
  readonly requestLimits?: readonly number[]
  /** True for faults that are useful only in long runs. */
  readonly hasLongFaults?: boolean
  /** True for clients that use the recipes of `src/client`. */
  readonly hasRecipes?: boolean
  /** The habits of the clients of the campaign `service`. Undefined for other clients. */
  readonly serviceClients?: ServiceHabits
  /** True if some learners acknowledge proposals before NEWLEADER, as Apache's do. */
  readonly acknowledgesEarly?: boolean
  /** True if a server can refuse a session without a fault: because it leads, or because its epoch ends. */
  readonly refusesSessions?: boolean
  /** The counter of the first transaction in each epoch, instead of 1. */
  readonly firstCounter?: number | undefined
  /** The limits that each server must apply. Undefined for the usual ones, which are not checked. */
  readonly limits?: Omit<Limits, "otherConnections">
  /**
   * The time in which servers remove all containers and TTL nodes that are no longer used. Undefined if clients create no such nodes.
   */
  readonly removalMs?: number
  /** True if servers check only a few of these nodes in each tick. */
  readonly removesSlowly?: boolean
  /** The use of TLS between servers. Undefined if they never use it. */
  readonly tls?: "always" | "switched on"
  /** True if some connections between servers always have a high latency, so that these servers are behind their leader. */
  readonly slowLinks?: boolean
  /** The constants of the code that have other values. */
  readonly constants?: Constants
  /** True if the usual faults must not change the members, because they can leave so few voters that one is no minority. */
  readonly keepsMostVoters?: boolean
  /** True to compare the steps with the rules of the proofs, whatever the seed is. */
  readonly comparesSteps?: boolean
  /** True if the leader is also cut off together with some learners. */
  readonly hasZones?: boolean
  /** True if dataLogDir is another folder than dataDir. */
  readonly hasLogDir?: boolean
}

const sizes = [
  { participants: 3, observers: 0 },
  { participants: 3, observers: 0 },
  { participants: 3, observers: 0 },
  { participants: 3, observers: 1 },
  { participants: 4, observers: 0 },
  { participants: 5, observers: 0 },
] as const

/** The average pauses between two actions, in ticks. */
const pauses = [1 / 8, 1 / 2, 5 / 4, 5 / 2] as const

/** The default of ZooKeeper. While nothing happens, such servers seldom send anything, so much more time can be simulated. */
export const defaultTickMs = 2000
/** For campaigns whose clients and faults have fixed times. */
export const shortTickMs = 400

/** Returns `count` random elements, or all if there are fewer, in a random order. */
export const someOf = <A>(random: Random, all: readonly A[], count: number): readonly A[] => {
  const left = [...all]
  return Array.from({ length: Math.min(count, all.length) }, () => left.splice(random.between(0, left.length - 1), 1)).flat()
}

const settingsIn = (random: Random): readonly string[] => linesOf(drawSettings(random, usualChoices))

const serverShape = (random: Random, tickTimeMs = shortTickMs): Shape => ({
  ...pick(random, sizes),
  tickTimeMs,
  clients: random.skewed(1, 8),
  pauseMs: pick(random, pauses) * tickTimeMs,
  timeoutsMs: [2.5 * tickTimeMs, 10 * tickTimeMs],
  faultMaxMs: 15 * tickTimeMs,
  pollIntervalMs: 2 * tickTimeMs,
  reconfigures: random.chance(0.1),
  settings: settingsIn(random),
  faultKinds: random.chance(0.2) ? Number.POSITIVE_INFINITY : random.between(1, 5),
})

/** The settings for local sessions, which stay local, or become global with their first ephemeral node. */
export const localSessions = [["localSessionsEnabled=true"], ["localSessionsEnabled=true", "localSessionsUpgradingEnabled=true"]] as const

const serviceShape = (random: Random, tickTimeMs?: number): Shape => {
  const local = random.chance(0.25) ? pick(random, localSessions) : []
  return {
    ...serverShape(random, tickTimeMs),
    clients: random.between(4, 12),
    pauseMs: pick(random, [10, 20, 50]),
    timeoutsMs: pick(random, [
      [1000, 6000],
      [4000, 8000],
    ] as const),
    reconfigures: false,
    slowLinks: random.chance(0.5),
    // Clients of a former leader that continues after a pause can see an outdated tree.
    ...(random.chance(0.5) ? { certainFault: "pause the leader" } : {}),
    settings: [...settingsIn(random), ...local],
    serviceClients: { hasLocalSessions: local.length > 0, restricts: false, hasReadOnlyMode: false, hasRemovableNodes: false },
  }
}

const membersShape = (random: Random, tickTimeMs?: number): Shape => ({
  ...serverShape(random, tickTimeMs),
  participants: random.between(4, 5),
  observers: 0,
  clients: random.between(2, 6),
  pauseMs: pick(random, [50, 200, 1000]),
  reconfigures: true,
  membersAtFirst: pick(random, [1, 2, 3, 3, 3]),
  settings: [...settingsIn(random), "standaloneEnabled=false"],
  faultKinds: random.chance(0.3) ? 1 : 0,
  certainFault: "old and new quorum",
})

/** The shapes of runs without conditions. */
export const shapes: Readonly<Record<CampaignName, (random: Random, tickTimeMs?: number) => Shape>> = {
  server: (random, tickTimeMs = defaultTickMs) => ({
    ...serverShape(random, tickTimeMs),
    // Only these faults reveal servers that ignore silence.
    ...(random.chance(0.2) ? { certainFault: "stalled connection" } : {}),
  }),
  service: serviceShape,
  soak: (random, tickTimeMs) => ({
    ...serverShape(random, tickTimeMs),
    reconfigures: false,
    faultKinds: Number.POSITIVE_INFINITY,
    hasLongFaults: true,
  }),
  members: membersShape,
}

/** A container can be in a container, so its removal takes two searches. */
export const removalTicks = 15

/** The pause of clients beside scripts, in ms. Each script takes many seconds, so busier clients would make the runs slow. */
export const scriptPauseMs = 200

/** An ordinary zoo.cfg and fast links, for which the time limits of scripts hold. */
export const ordinary = ({ tickTimeMs, serviceClients }: Shape, { isMixed }: { readonly isMixed: boolean }): Partial<Shape> =>
  isMixed
    ? {}
    : {
        isOrdinary: true,
        // The disks are in memory.
        settings: ["preAllocSize=16"],
        reconfigures: false,
        slowLinks: false,
        faultMaxMs: tickTimeMs,
        ...(serviceClients && { pauseMs: scriptPauseMs, serviceClients: { ...serviceClients, hasLocalSessions: false } }),
      }

/** The limits of a server. For connections, 0 means that there is no limit. */
export type Limits = {
  readonly minSessionTimeoutMs: number
  readonly maxSessionTimeoutMs: number
  readonly requestBytes: number
  readonly connectionsPerAddress: number
  readonly connections: number
  /** The greatest possible number of connections from other machines. */
  readonly otherConnections: number
  readonly leaderServes: boolean
  /** True if hard quotas limit the number of nodes. */
  readonly enforcesQuota: boolean
  /** True if clients may create TTL nodes. */
  readonly allowsTtl: boolean
}
