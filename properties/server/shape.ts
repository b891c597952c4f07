/** The servers, clients and faults of a simulated run. */
import { Random } from "../../src/base/random.ts"
import { pick } from "../campaign/ensembles.ts"
import type { RoundOptions } from "../rounds/round.ts"
import type { ServiceHabits } from "./service/population.ts"
import { settingsOfUsers } from "./service/clients/users.ts"
import { ttlMaxMs } from "./service/clients/workload.ts"
import { type Constants, lowConstantsIn, neighbourConstants, overloadConstants } from "./system/constants.ts"
import type { Plan } from "./plan.ts"
import { type Drawn, drawSettings, furtherChoices, linesOf, loginLine, usualChoices } from "./settings.ts"
import { type Condition, excludeEachOther, failOverConditions, sizeConditions, type CampaignName } from "./campaigns.ts"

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
  /** True if disks hang, and links fail partly, in addition to the other faults. */
  readonly hasHangs?: boolean
  /** True if all these faults last longer than the ensemble may need to acknowledge writes again. */
  readonly hangsLong?: boolean
  /** True if the only faults are those of fail-over.ts. */
  readonly hasFailOvers?: boolean
  /** True if the only faults are those of sessions.ts. */
  readonly hasSessionFaults?: boolean
  /** The latency of each server's links, by position. If it is defined, the only faults are those of disturbances.ts. */
  readonly distancesMs?: readonly number[]
  /** True if the only faults are those of neighbours.ts instead. */
  readonly hasNeighbours?: boolean
  /** True if links and processors are slow, and the only faults are those of overload.ts. */
  readonly hasOverload?: boolean
  /** The `jute.maxbuffer` of each server, by position. */
  readonly requestLimits?: readonly number[]
  /** True if the `server.N` lines have host names. */
  readonly hasNames?: boolean
  /** True if the only faults are those of member-changes.ts. */
  readonly hasMemberChanges?: boolean
  /** True for faults that are useful only in long runs. */
  readonly hasLongFaults?: boolean
  /** True for clients that use the recipes of `src/client`. */
  readonly hasRecipes?: boolean
  /** The habits of the clients of the campaign `service`. Undefined for other clients. */
  readonly serviceClients?: ServiceHabits
  /** The servers that acknowledge as learners of Apache ZooKeeper do. */
  readonly apacheLearners?: readonly number[]
  /** The counter of the first transaction in each epoch, instead of 1. */
  readonly firstCounter?: number | undefined
  /** The limits that each server must apply. Undefined for the usual ones, which are not checked. */
  readonly limits?: Limits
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
  /** The origin of a standalone server that becomes the ensemble. Undefined if all servers start as members. */
  readonly standalone?: "new" | "shrunk" | undefined
  /** True if certificates, passwords and zoo.cfg change. */
  readonly changesCredentials?: boolean
  /** True if servers and visitors log in with Kerberos. */
  readonly hasKerberos?: boolean
  /** True if faults spare the leader and a quorum. */
  readonly sparesQuorum?: boolean
  /** True if an operator reads reports and backups, and restores a backup at the end. */
  readonly hasOperator?: boolean
  /** True if a minority of the servers lose files. */
  readonly hasLosses?: boolean
  /** True if too few servers are intact at the end. */
  readonly hasShortages?: boolean
  /** True if some faults begin at events of the protocol. */
  readonly hasAims?: boolean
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
const defaultTickMs = 2000
/** For campaigns whose clients and faults have fixed times. */
const shortTickMs = 400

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
const localSessions = [["localSessionsEnabled=true"], ["localSessionsEnabled=true", "localSessionsUpgradingEnabled=true"]] as const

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

const shapes: Readonly<Record<CampaignName, (random: Random, tickTimeMs?: number) => Shape>> = {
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

/**
 * A counter shortly before it exceeds a signed or an unsigned 32-bit number. In the second case, the leader soon has to end its epoch. Each
 * epoch must have enough transactions for the ensemble to make progress.
 */
const highCounterIn = (random: Random): number => (random.chance(0.5) ? 2 ** 31 - random.skewed(1, 200) : 2 ** 32 - random.between(30, 300))

/** The name of a fault in which ACKs arrive after the learner has reconnected. */
export const lateDataName = "late data of a follower"

/** The name of a fault in which a running server reads a wrong byte in a file. */
export const flipName = "flipped byte"

const apacheLearnersIn = (random: Random, { participants }: Shape): readonly number[] =>
  Array.from({ length: participants }, (_, index) => index + 1).filter(() => random.chance(0.7))

/** More connections than the clients and checks of a run have besides one for each client. */
const otherConnectionsMax = 10

const limitsOf = (settings: Drawn, { tickTimeMs, clients }: Shape): Limits => {
  const valueOf = (key: keyof Drawn): number => Number(settings[key])
  const timeoutOf = (key: keyof Drawn, ticks: number): number => (valueOf(key) === -1 ? ticks * tickTimeMs : valueOf(key))
  return {
    minSessionTimeoutMs: timeoutOf("minSessionTimeout", 2),
    maxSessionTimeoutMs: timeoutOf("maxSessionTimeout", 20),
    requestBytes: valueOf("jute.maxbuffer"),
    connectionsPerAddress: valueOf("maxClientCnxns"),
    connections: valueOf("maxCnxns"),
    otherConnections: clients + otherConnectionsMax,
    leaderServes: settings["leaderServes"] === "yes",
    enforcesQuota: settings["enforceQuota"] === true,
    allowsTtl: settings["extendedTypesEnabled"] === true,
  }
}

/** A container can be in a container, so its removal takes two searches. */
const removalTicks = 15

/** Draws values for all settings that make sense in a simulation. */
const withSettings = (random: Random, shape: Shape): Partial<Shape> => {
  const settings = drawSettings(random, furtherChoices(shape.tickTimeMs))
  const hasReadOnlyMode = settings["readonlymode.enabled"] === true
  const hasRemovableNodes = shape.serviceClients !== undefined && settings["extendedTypesEnabled"] === true
  return {
    settings: [...linesOf(settings), ...shape.settings],
    limits: limitsOf(settings, shape),
    ...(hasRemovableNodes && { removalMs: ttlMaxMs + removalTicks * shape.tickTimeMs }),
    ...(shape.serviceClients && { serviceClients: { ...shape.serviceClients, hasReadOnlyMode, hasRemovableNodes } }),
    ...(hasReadOnlyMode && {
      // Servers are read-only only without a quorum, so such faults are frequent and long.
      certainFault: "kill a majority",
      faultMaxMs: 30 * shape.tickTimeMs,
    }),
  }
}

/** Clients with recipes. Sessions with a short timeout expire during some faults, and containers disappear soon after their last use. */
const recipesShape = (random: Random, { tickTimeMs, settings }: Shape): Partial<Shape> => ({
  settings: [...settings, `znode.container.checkIntervalMs=${tickTimeMs}`],
  hasRecipes: true,
  slowLinks: true,
  clients: random.between(3, 8),
  pauseMs: pick(random, [20, 100, 400]),
  timeoutsMs: random.chance(0.5) ? [2.5 * tickTimeMs, 5 * tickTimeMs] : [10 * tickTimeMs, 20 * tickTimeMs],
})

/** With the condition `races`, all containers must disappear in the end, also those whose client has failed before it created a child. */
const racesShape = (shape: Shape): Shape => ({
  ...shape,
  settings: [...shape.settings, `znode.container.maxNeverUsedIntervalMs=${shape.tickTimeMs}`],
  removalMs: removalTicks * shape.tickTimeMs,
})

/** Conditions that replace parts of a shape, in this order. Each has random numbers of its own, so that it does not change other runs. */
const replacing: readonly (readonly [Condition, (random: Random, shape: Shape) => Partial<Shape>])[] = [
  ["amounts", (random) => ({ constants: lowConstantsIn(random), removesSlowly: true })],
  [
    "standalone",
    (random, { settings }) => ({
      standalone: random.chance(0.3) ? "shrunk" : "new",
      // The members change by restarts, and a standalone server begins with the counter 1.
      reconfigures: false,
      settings: [...settings, "reconfigEnabled=false"],
      firstCounter: undefined,
    }),
  ],
  ["credentials", (_, { settings }) => ({ changesCredentials: true, tls: "always", settings: [...settings, loginLine] })],
  ["minority", (_, { tls }) => ({ sparesQuorum: true, reconfigures: false, ...(tls && { tls: "always" }) })],
  ["administration", () => ({ hasOperator: true })],
  [
    "pauses",
    (random, { tickTimeMs, tls }) => ({
      timeoutsMs: [2 * tickTimeMs, 5 * tickTimeMs],
      // No server fails or restarts, and no epoch ends.
      faultKinds: 0,
      hasHangs: false,
      certainFault: pick(random, ["slow clients", "deaf clients", "silent clients"]),
      reconfigures: false,
      firstCounter: undefined,
      standalone: undefined,
      changesCredentials: false,
      sparesQuorum: false,
      ...(tls && { tls: "always" }),
    }),
  ],
  // Long faults with busy clients would take most of the campaign's time.
  ["outages", (_, { tickTimeMs }) => ({ hasHangs: true, hangsLong: true, faultKinds: 0, clients: 2, pauseMs: 2 * tickTimeMs })],
  [
    "scrubbing",
    (random, { tickTimeMs, settings }) => ({
      settings: [...settings, `scrub.intervalMs=${random.skewed(tickTimeMs / 4, 5 * tickTimeMs)}`],
      ...(random.chance(0.7) && { certainFault: flipName }),
    }),
  ],
  // The conditions `pauses` and `outages` allow no other faults.
  ["losses", (random, { faultKinds, standalone }) => ({ hasLosses: faultKinds > 0, hasLogDir: !standalone && random.chance(0.4) })],
  ["shortages", () => ({ hasShortages: true, hasOperator: false, reconfigures: false })],
  [
    "zones",
    (_, { participants, observers }) => ({
      hasZones: true,
      // With fewer than five voters, the other side needs all followers for its quorum.
      observers: participants < 5 ? 1 : observers,
      // The former leader's role and the leases must outlast the election.
      tickTimeMs: defaultTickMs,
      timeoutsMs: [7000, 7800],
      clients: 12,
      pauseMs: 20,
    }),
  ],
]

const withReplacements = (first: Shape, seed: number, conditions: readonly Condition[]): Shape => {
  let shape = first
  for (const [index, [condition, change]] of replacing.entries())
    if (conditions.includes(condition)) shape = { ...shape, ...change(new Random(seed * 10_000 + 9000 + index), shape) }
  return shape
}

/** The servers of a run whose conditions select them. Losses and partitions have other effects with each number of voters, so these are equally frequent. */
const sizeIn = (random: Random, conditions: readonly Condition[]): Partial<Shape> => {
  const all = [3, 4, 5]
  const selected = all.filter((_, at) => conditions.includes(sizeConditions[at]!))
  if (selected.length === 0 && !conditions.some((one) => one === "losses" || one === "shortages" || failOverConditions.includes(one)))
    return {}
  return { participants: pick(random, selected.length === 0 ? all : selected), observers: random.chance(0.25) ? 1 : 0 }
}

type Drawing = Omit<Plan, "seconds" | "leftOut" | "skipsSyncs">

const firstShapeOf = ({ seed, subject: campaign = "server", tickTimeMs, conditions = [] }: Drawing): Shape => {
  const random = new Random(seed * 10_000 + 4)
  // `zones` sets the tick later, but the drawn settings and their expected limits depend on it.
  const tickMs = conditions.includes("zones") && conditions.includes("settings") ? defaultTickMs : tickTimeMs
  const ofCampaign = { ...shapes[campaign](new Random(seed), tickMs), ...sizeIn(new Random(seed * 10_000 + 9400), conditions) }
  const withRecipes = { ...ofCampaign, ...recipesShape(new Random(seed * 10_000 + 9), ofCampaign) }
  const hasRecipes = conditions.includes("recipes") || conditions.includes("pauses")
  const usual = conditions.includes("races") ? racesShape(withRecipes) : hasRecipes ? withRecipes : ofCampaign
  const shape = conditions.includes("settings") ? { ...usual, ...withSettings(new Random(seed * 10_000 + 7), usual) } : usual
  const [firstCounter, apacheLearners, isSwitchedOn] = [highCounterIn(random), apacheLearnersIn(random, shape), random.chance(0.5)]
  return {
    ...shape,
    hasHangs: conditions.includes("hangs"),
    hasAims: conditions.includes("aimed") && !conditions.some((one) => excludeEachOther(one, "aimed")),
    ...(conditions.includes("counters") ? { firstCounter } : {}),
    ...(conditions.includes("tls") ? { tls: !shape.reconfigures && isSwitchedOn ? "switched on" : "always" } : {}),
    ...(conditions.includes("acl") && {
      settings: [...shape.settings, ...settingsOfUsers],
      ...(shape.serviceClients && { serviceClients: { ...shape.serviceClients, restricts: true } }),
    }),
    ...(conditions.includes("acknowledgements") ? { apacheLearners, certainFault: shape.certainFault ?? lateDataName } : {}),
  }
}

/** Adds Kerberos, unless another condition writes the logins itself, or limits the faults. A new member could not log in. */
const withKerberos = (shape: Shape): Shape =>
  shape.changesCredentials === true || shape.sparesQuorum === true || shape.faultKinds === 0
    ? shape
    : { ...shape, hasKerberos: true, reconfigures: false, settings: [...shape.settings, loginLine] }

/** The targets of a fail-over hold for an ordinary zoo.cfg, and without other faults. So few other conditions remain. */
const failOverShape = ({ conditions = [], ...plan }: Drawing): Shape => {
  const shape = firstShapeOf({ tickTimeMs: defaultTickMs, ...plan, conditions: [] })
  // Simulated principals contain addresses.
  const hasKerberos = conditions.includes("successors") && !conditions.includes("names")
  const restricts = conditions.includes("acl")
  const ordinary: Shape = {
    ...shape,
    ...sizeIn(new Random(plan.seed * 10_000 + 9400), conditions),
    ...(conditions.includes("tls") && { tls: "always" }),
    hasFailOvers: true,
    // The disks are in memory.
    settings: ["preAllocSize=16", ...(hasKerberos ? [loginLine] : []), ...(restricts ? settingsOfUsers : [])],
    hasKerberos,
    hasNames: conditions.includes("names"),
    reconfigures: false,
    slowLinks: false,
    faultMaxMs: shape.tickTimeMs,
    // Each failure takes many seconds, so busier clients would make the runs slow.
    ...(shape.serviceClients && { pauseMs: 200, serviceClients: { ...shape.serviceClients, hasLocalSessions: false, restricts } }),
  }
  const remaining = conditions.filter((one) => !excludeEachOther(one, "failover"))
  return withReplacements(ordinary, plan.seed, remaining)
}

/** The clients of the condition `sessions` know their answers only without other faults. */
const sessionsShape = ({ conditions = [], ...plan }: Drawing): Shape => {
  const random = new Random(plan.seed * 10_000 + 9450)
  const hasLocalSessions = random.chance(0.5)
  return {
    ...firstShapeOf({ ...plan, conditions: [] }),
    ...sizeIn(random, conditions),
    // A follower that returns while writes are uncommitted gets a truncation, and closes its connections. An observer keeps them.
    observers: random.chance(0.7) ? 1 : 0,
    hasSessionFaults: true,
    clients: 2,
    pauseMs: 200,
    slowLinks: false,
    settings: ["preAllocSize=16", ...settingsOfUsers, ...(hasLocalSessions ? localSessions[1] : [])],
    serviceClients: { hasLocalSessions, restricts: false, hasReadOnlyMode: false, hasRemovableNodes: false },
    faultMaxMs: shortTickMs,
  }
}

/** In half of the runs with the condition `disturbances`, voters are in other regions. An observer can be on another continent. */
const disturbancesShape = ({ conditions = [], ...plan }: Drawing): Shape => {
  const random = new Random(plan.seed * 10_000 + 9460)
  const { participants = pick(random, [3, 3, 4, 5, 5]) } = sizeIn(random, conditions)
  const voterMaxMs = pick(random, [0, 40])
  const ofVoters = Array.from({ length: participants }, () => random.skewed(0, voterMaxMs))
  const ofObservers = pick(random, [[], [], [0], [150]])
  return {
    ...failOverShape(plan),
    hasFailOvers: false,
    participants,
    observers: ofObservers.length,
    distancesMs: [...ofVoters, ...ofObservers],
    clients: 1,
    pauseMs: defaultTickMs,
  }
}

/** The latency of the links lets the writes of the condition `neighbours` queue up. */
const neighboursShape = (plan: Drawing): Shape => {
  const shape = disturbancesShape(plan)
  return {
    ...shape,
    hasNeighbours: true,
    distancesMs: Array.from({ length: shape.participants + shape.observers }, () => 15),
    constants: neighbourConstants,
    settings: [...shape.settings, "maxClientCnxns=0"],
  }
}

/** With the condition `overload`, an operator is raising `jute.maxbuffer`, and has not restarted all servers yet. */
const overloadShape = (plan: Drawing): Shape => {
  const random = new Random(plan.seed * 10_000 + 9470)
  const { participants = pick(random, [3, 3, 5]) } = sizeIn(random, plan.conditions ?? [])
  const observers = random.between(0, 1)
  const shape = disturbancesShape(plan)
  return {
    ...shape,
    settings: [...shape.settings, "maxClientCnxns=0"],
    participants,
    observers,
    hasOverload: true,
    distancesMs: Array.from({ length: participants + observers }, () => 1),
    constants: overloadConstants,
    requestLimits: Array.from({ length: participants + observers }, () => pick(random, [2 ** 20, 2 ** 22])),
  }
}

/** The faults of the condition `changes` need heartbeats and leases, and a tick that is much longer than a fail-over. */
const changesShape = (plan: Drawing): Shape => ({
  ...firstShapeOf({ ...plan, tickTimeMs: defaultTickMs, conditions: [] }),
  hasMemberChanges: true,
  settings: ["preAllocSize=16", "standaloneEnabled=false"],
  clients: 2,
  pauseMs: defaultTickMs,
  faultMaxMs: defaultTickMs,
})

/** Draws the servers, clients and faults of a run. */
export const shapeOf = (plan: Drawing): Shape => {
  if (plan.conditions?.some((one) => failOverConditions.includes(one)) === true) return failOverShape(plan)
  if (plan.conditions?.includes("changes") === true) return changesShape(plan)
  if (plan.conditions?.includes("sessions") === true) return sessionsShape(plan)
  if (plan.conditions?.includes("disturbances") === true) return disturbancesShape(plan)
  if (plan.conditions?.includes("neighbours") === true) return neighboursShape(plan)
  if (plan.conditions?.includes("overload") === true) return overloadShape(plan)
  const shape = withReplacements(firstShapeOf(plan), plan.seed, plan.conditions ?? [])
  return plan.conditions?.includes("kerberos") === true ? withKerberos(shape) : shape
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
