/** The parts of the benchmark `service`, with the figures that each measures and their targets. */

/** The figures of a product in one round, by name. */
export type Figures = ReadonlyMap<string, number>

export type Row = {
  readonly name: string
  readonly unit: string
  /** The target for the ratio to Apache's figure; null for none. It is a minimum for rates, and a maximum for times and memory. */
  readonly target: number | null
  readonly isRate?: true
}

/** The name of a row in tables. */
export const nameOf = ({ name, unit }: Row): string => `${name}, ${unit}`

/** The parts that run if none is selected. */
export const standardParts = ["standalone", "ensemble", "fail-over", "large"] as const

/** The limits of a part with a large load. A part fails if a measurement of one product takes longer. */
export type Limits = {
  readonly minutes: number
  readonly diskGB: number
  readonly memoryGB: number
  /** The maximum heap size of Apache's server, if the default of its script is too small. */
  readonly apacheHeapMiB?: number
}

/** The parts with large loads, and their limits. */
export const largeParts = {
  pings: { minutes: 3, diskGB: 1, memoryGB: 4 },
  observer: { minutes: 4, diskGB: 2, memoryGB: 6 },
  values: { minutes: 3, diskGB: 4, memoryGB: 4 },
  "catch-up": { minutes: 6, diskGB: 10, memoryGB: 12, apacheHeapMiB: 4000 },
  tree: { minutes: 8, diskGB: 8, memoryGB: 14, apacheHeapMiB: 10_000 },
} as const satisfies Readonly<Record<string, Limits>>

export type LargePart = keyof typeof largeParts
export type ServicePart = (typeof standardParts)[number] | "java-client" | "tls" | LargePart

export const serviceParts: readonly ServicePart[] = [
  ...standardParts,
  "java-client",
  "tls",
  ...(Object.keys(largeParts) as readonly LargePart[]),
]

/** The table with the figures of a part. */
export const pageTableOf = (part: ServicePart): string => (part === "tls" ? "tls" : part in largeParts ? "loads" : "service")

export const limitsOf = (part: ServicePart): Limits | undefined => (part in largeParts ? largeParts[part as LargePart] : undefined)

type SingleTargets = readonly [p50AndP95: number, p99: number]

/** Targets of the loads with many outstanding requests, as ratios of the rate and of the processor time, and those of a single write. */
type LoadTargets = Readonly<Record<"create" | "set" | "get" | "mix", readonly [rate: number, processorTime: number]>> & {
  readonly single: SingleTargets
}

/** The percentiles of the time of a single write. */
export const singlePercentiles = [50, 95, 99] as const

const singleRows = (where: string, [usual, p99]: SingleTargets): readonly Row[] =>
  singlePercentiles.map((percent) => ({ name: `${where}: a single write, p${percent}`, unit: "ms", target: percent === 99 ? p99 : usual }))

const loadRows = (where: string, { single, ...targets }: LoadTargets): readonly Row[] => [
  ...Object.entries(targets).flatMap(([load, [rate, processorTime]]): readonly Row[] => [
    { name: `${where}: ${load}, pipelined`, unit: "/s", target: rate, isRate: true },
    { name: `${where}: ${load}, processor time`, unit: "µs", target: processorTime },
  ]),
  ...singleRows(where, single),
]

const sameTargets = (rate: number, processorTime: number, single: number): LoadTargets => {
  const load = [rate, processorTime] as const
  return { create: load, set: load, get: load, mix: load, single: [single, single] }
}

const row = (name: string, unit: string, target: number | null = null): Row => ({ name, unit, target })

/** The figures of each part, in the order of the report. */
export const rowsOf: Readonly<Record<ServicePart, readonly Row[]>> = {
  standalone: [row("start of an empty server to its first session", "ms", 0.3), ...loadRows("one server", sameTargets(1.5, 0.5, 1))],
  ensemble: [
    ...loadRows("three servers", { create: [3, 0.25], set: [3, 0.25], get: [4, 0.15], mix: [3, 0.25], single: [0.7, 0.5] }),
    { name: "three servers: new sessions", unit: "/s", target: 3, isRate: true },
    row("three servers: set of a node with 1,000 watches, last event", "ms", 0.4),
    row("three servers: set of a node with 1,000 watches, answer", "ms", 0.5),
  ],
  "java-client": singleRows("Apache's Java client", [0.7, 0.5]),
  "fail-over": [row("kill -9 of the leader to the next acknowledged write", "ms", 0.5)],
  large: [row("restart with 1,000,000 znodes", "ms", 0.7), row("resident memory with 1,000,000 znodes", "MiB", 0.6)],
  // With TLS, zoocheck must be at least as fast as Apache ZooKeeper.
  tls: [
    ...loadRows("three servers with TLS", sameTargets(1, 1, 1)),
    row("with TLS: processor time of a new session", "µs", 1),
    { name: "with TLS: new sessions", unit: "/s", target: 1, isRate: true },
    row("with TLS: kill -9 of the leader to the next acknowledged write", "ms", 1),
  ],
  pings: [
    row("10,000 sessions that ping: resident memory", "MiB"),
    row("10,000 sessions that ping: processor time in a second", "ms"),
    row("10,000 sessions that ping: answer, p99", "ms"),
  ],
  observer: loadRows("five servers and an observer", sameTargets(1, 1, 1)).map((one) => ({ ...one, target: null })),
  values: [
    { name: "set of 100 KB, pipelined", unit: "/s", target: null, isRate: true },
    row("set of 100 KB, processor time", "µs"),
    { name: "get of 100 KB, pipelined", unit: "/s", target: null, isRate: true },
    row("get of 100 KB, processor time", "µs"),
    row("a single write of 100 KB, p50", "ms"),
    row("a single write of 100 KB, p99", "ms"),
  ],
  "catch-up": [
    row("start of an empty follower to its first session, with 1 GB of data", "ms"),
    row("writes during this time, p50", "ms"),
    row("writes during this time, p99", "ms"),
    row("writes during this time, longest", "ms"),
    row("resident memory of the follower afterwards", "MiB"),
    row("resident memory of a server that read the data from its disk", "MiB"),
  ],
  tree: [
    row("restart with 10,000,000 znodes", "ms"),
    row("resident memory with 10,000,000 znodes", "MiB"),
    row("snapshot of 10,000,000 znodes", "ms"),
    row("writes during the snapshot, p99", "ms"),
    row("writes during the snapshot, longest", "ms"),
  ],
}
