/** The parts of the benchmark `service`, with the figures that each measures. */

/** The figures of a product in one round, by name. */
export type Figures = ReadonlyMap<string, number>

export type Row = {
  readonly name: string
  readonly unit: string
  /** True if a higher figure is better. */
  readonly isRate?: true
}

/** The name of a row in tables. */
export const nameOf = ({ name, unit }: Row): string => `${name}, ${unit}`

/** The parts that run if none is selected. */
export const standardParts = ["standalone", "ensemble", "single", "failover", "large"] as const

/** The limits of a part with a large load. A part fails if a measurement of one product takes longer. */
export type Limits = {
  readonly minutes: number
  readonly diskGB: number
  readonly memoryGB: number
  /** The maximum heap size of Apache's server, if the default of its script is too small. */
  readonly apacheHeapMiB?: number
}

/** The parts in which another application overloads the servers. */
const neighbourParts = {
  herd: { minutes: 3, diskGB: 1, memoryGB: 6 },
  "long-lists": { minutes: 2, diskGB: 1, memoryGB: 6 },
  "flood-large": { minutes: 2, diskGB: 20, memoryGB: 6 },
  "mass-expiry": { minutes: 3, diskGB: 2, memoryGB: 6 },
} as const

export type Neighbour = keyof typeof neighbourParts

/** The parts with large loads, and their limits. */
export const largeParts = {
  pings: { minutes: 3, diskGB: 1, memoryGB: 4 },
  observer: { minutes: 4, diskGB: 2, memoryGB: 6 },
  values: { minutes: 3, diskGB: 4, memoryGB: 4 },
  "catch-up": { minutes: 6, diskGB: 10, memoryGB: 12, apacheHeapMiB: 4000 },
  tree: { minutes: 8, diskGB: 8, memoryGB: 14, apacheHeapMiB: 10_000 },
  ...neighbourParts,
} as const satisfies Readonly<Record<string, Limits>>

/** The parts with distant servers, and their round-trip times in ms. */
export const roundTripsMs = { zones: 2, regions: 30 } as const
type DistantPart = keyof typeof roundTripsMs

export const isDistant = (part: string): part is DistantPart => part in roundTripsMs

/** The rows of such a part. */
export const distantNames = (roundTripMs: number) => ({
  follower: `${roundTripMs} ms round trip: a write at a follower, p50`,
  leader: `${roundTripMs} ms round trip: a write at the leader, p50`,
  watched: `${roundTripMs} ms round trip: a write at a follower while others read the node, p50`,
  read: `${roundTripMs} ms round trip: such a read at the leader, p99`,
  stale: ["the leader", "the other follower"].map((place) => `${roundTripMs} ms round trip: stale reads at ${place}`),
})

/** The rows of the part `freshness`. */
export const freshnessNames = {
  equal: "equal disks: stale reads at the other follower",
  near: "equal disks: stale reads next to the leader",
  slow: "a follower with a slow disk: stale reads there",
  busy: "a busy leader: stale reads there",
  busyFollower: "a busy leader: stale reads at the other follower",
} as const

export type LargePart = keyof typeof largeParts
export type ServicePart = (typeof standardParts)[number] | "java-client" | "tls" | "freshness" | DistantPart | LargePart

export const serviceParts: readonly ServicePart[] = [
  ...standardParts,
  "java-client",
  "tls",
  "zones",
  "regions",
  "freshness",
  ...(Object.keys(largeParts) as readonly LargePart[]),
]

/** The parts whose loads can be repeated on running servers. */
const repeatedParts = ["standalone", "ensemble", "single", "java-client", "tls", "zones", "regions", "freshness"] as const
export type RepeatedPart = (typeof repeatedParts)[number]

/** True if the loads of a part can be repeated on running servers. */
export const isRepeated = (part: string): part is RepeatedPart => (repeatedParts as readonly string[]).includes(part)

/** The table with the figures of a part. */
export const pageTableOf = (part: ServicePart): string => {
  if (part === "single" || part === "freshness" || isDistant(part)) return "latency"
  return part in neighbourParts ? "neighbours" : part in largeParts ? "loads" : "service"
}

/** The rows that docs/performance.md shows. They include loads with which zoocheck is worse. */
export const publishedRows: ReadonlySet<string> = new Set([
  "three servers: create, pipelined",
  "three servers: set, pipelined",
  "three servers: get, pipelined",
  "three servers: mix, pipelined",
  "three servers: a single write, p50",
  "three servers: a single write, p99",
  "restart with 1,000,000 znodes",
  "resident memory with 1,000,000 znodes",
  "three servers with TLS: mix, pipelined",
  "10,000 sessions that ping: resident memory",
  "five servers and an observer: a single write, p50",
  "set of 100 KB, pipelined",
  "a single write of 100 KB, p50",
  "herd: longest pause",
  "flood-large: longest pause",
  "a single write at a follower, p50",
  "a single write at the leader, p50",
  ...Object.values(roundTripsMs)
    .map(distantNames)
    .flatMap(({ follower, leader, watched, read }) => [follower, leader, watched, read]),
])

export const limitsOf = (part: ServicePart): Limits | undefined => (part in largeParts ? largeParts[part as LargePart] : undefined)

/** The percentiles of the time of a single write. */
export const singlePercentiles = [50, 95, 99] as const

/** The rows of the part `single`. */
export const singleWrites = [
  { name: "a single write at a follower, p50", isAtLeader: false, pauseMs: 0 },
  { name: "a single write at the leader, p50", isAtLeader: true, pauseMs: 0 },
  { name: "a single write at a follower, every 10 ms, p50", isAtLeader: false, pauseMs: 10 },
] as const

const row = (name: string, unit: string): Row => ({ name, unit })
const rate = (name: string): Row => ({ name, unit: "/s", isRate: true })

const singleRows = (where: string): readonly Row[] => singlePercentiles.map((percent) => row(`${where}: a single write, p${percent}`, "ms"))

/** The loads with many outstanding requests, and a single write. */
const loadRows = (where: string): readonly Row[] => [
  ...["create", "set", "get", "mix"].flatMap((load) => [
    rate(`${where}: ${load}, pipelined`),
    row(`${where}: ${load}, processor time`, "µs"),
  ]),
  ...singleRows(where),
]

const distantRows = (part: DistantPart): readonly Row[] => {
  const { follower, leader, watched, read, stale } = distantNames(roundTripsMs[part])
  return [...[follower, leader, watched, read].map((name) => row(name, "ms")), ...stale.map((name) => row(name, "%"))]
}

const neighbourRows = (part: Neighbour): readonly Row[] => [row(`${part}: longest pause`, "ms"), row(`${part}: disconnections`, "number")]

/** The figures of each part, in the order of the report. */
export const rowsOf: Readonly<Record<ServicePart, readonly Row[]>> = {
  standalone: [row("start of an empty server to its first session", "ms"), ...loadRows("one server")],
  ensemble: [
    ...loadRows("three servers"),
    rate("three servers: new sessions"),
    row("three servers: set of a node with 1,000 watches, last event", "ms"),
    row("three servers: set of a node with 1,000 watches, answer", "ms"),
  ],
  single: singleWrites.map(({ name }) => row(name, "ms")),
  zones: distantRows("zones"),
  regions: distantRows("regions"),
  freshness: Object.values(freshnessNames).map((name) => row(name, "%")),
  "java-client": singleRows("Apache's Java client"),
  failover: [row("kill -9 of the leader to the next acknowledged write", "ms")],
  large: [row("restart with 1,000,000 znodes", "ms"), row("resident memory with 1,000,000 znodes", "MiB")],
  tls: [
    ...loadRows("three servers with TLS"),
    row("with TLS: processor time of a new session", "µs"),
    rate("with TLS: new sessions"),
    row("with TLS: kill -9 of the leader to the next acknowledged write", "ms"),
  ],
  pings: [
    row("10,000 sessions that ping: resident memory", "MiB"),
    row("10,000 sessions that ping: processor time in a second", "ms"),
    row("10,000 sessions that ping: answer, p99", "ms"),
  ],
  observer: loadRows("five servers and an observer"),
  values: [
    rate("set of 100 KB, pipelined"),
    row("set of 100 KB, processor time", "µs"),
    rate("get of 100 KB, pipelined"),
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
  herd: neighbourRows("herd"),
  "long-lists": neighbourRows("long-lists"),
  "flood-large": neighbourRows("flood-large"),
  "mass-expiry": neighbourRows("mass-expiry"),
}
