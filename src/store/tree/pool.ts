/**
 * The *pool*: the memory that all data of a server shares. *Lasting* data may grow until only the reserve is left. Data in transit uses
 * whatever is free, and waits otherwise (service/admission.ts).
 *
 *     │ tree, sessions, watches, connections ···►                     │ reserve │
 *                                              ◄··· queues, requests and answers
 *
 * Fixed budgets for nodes, watches and connections would reject ordinary workloads while most memory is free, because few ensembles need
 * all three. A full server rejects a new watch rather than closing the connection, because the client would take its watches to the next
 * server and displace another client there.
 */

/** All sizes are in bytes. */
export type PoolSizes = {
  readonly bytesMax: number
  readonly reserveBytes: number
  /** The limit for the lasting data on the JavaScript heap, which Node.js makes smaller than the memory. */
  readonly heapBytesMax: number
  /** Data in transit gets this much, even if a leader with more memory has overfilled the pool. */
  readonly freeBytesMin: number
}

const lastingParts = ["tree", "sessions", "watches", "connections"] as const
type LastingPart = (typeof lastingParts)[number]

/** Returns a present size in bytes. The owner of the data sets this function when it opens. */
type Meter = () => number

export type Pool = PoolSizes & {
  readonly lasting: Record<LastingPart, Meter>
  /** The part of the tree that only new nodes can use again. */
  freeRows: Meter
  /** The parts of the lasting data that are on the JavaScript heap. */
  readonly onHeap: Record<LastingPart, Meter>
  /** Transactions for other servers and the disk; old states of nodes in snapshots; output that waits for a lease or for events; requests and answers. */
  readonly transit: Record<"replication" | "snapshots" | "withheld" | "clients", Meter>
}

const none: Meter = () => 0

/** A pool that counts nothing yet. */
export const poolOf = (sizes: PoolSizes): Pool => ({
  ...sizes,
  freeRows: none,
  lasting: { tree: none, sessions: none, watches: none, connections: none },
  onHeap: { tree: none, sessions: none, watches: none, connections: none },
  transit: { replication: none, snapshots: none, withheld: none, clients: none },
})

/**
 * The share of the reserve that each kind of new data may use. So a full server still gives locks, lets an operator in to delete nodes,
 * takes the clients of a failed neighbour, renews watches, and answers probes. Beyond the last share, it takes memory back.
 */
const reserveShares = { growth: 0, lock: 1 / 8, session: 1 / 4, return: 1 / 2, renewal: 17 / 32, probe: 9 / 16, survival: 5 / 8 }

export type Need = keyof typeof reserveShares

const sumOf = (parts: Pool["lasting"]): number => parts.tree() + parts.sessions() + parts.watches() + parts.connections()

const limitFor = ({ bytesMax, reserveBytes }: PoolSizes, need: Need): number => bytesMax - (1 - reserveShares[need]) * reserveBytes

const heapLimitFor = (pool: Pool, need: Need): number => (pool.heapBytesMax * limitFor(pool, need)) / pool.bytesMax

/** The limit for ordinary growth of the lasting data. */
export const growthBytesMax = (pool: PoolSizes): number => limitFor(pool, "growth")

/** The memory that is left for such growth. */
export const growthBytesLeft = (pool: Pool): number => growthBytesMax(pool) - sumOf(pool.lasting)

/** The memory for all data in transit. */
export const freeBytes = (pool: Pool): number => Math.max(pool.bytesMax - sumOf(pool.lasting), pool.freeBytesMin)

const queuedBytes = ({ transit }: Pool): number => transit.replication() + transit.snapshots() + transit.withheld()

/** The memory for requests and answers. A part of the reserve stays free for their copies. */
export const roomBytes = (pool: Pool): number => Math.max(freeBytes(pool) - queuedBytes(pool) - pool.reserveBytes / 4, pool.freeBytesMin)

/** The memory of all data. */
export const countedBytes = (pool: Pool): number => sumOf(pool.lasting) + queuedBytes(pool) + pool.transit.clients()

const memoryShare = (pool: Pool): number => sumOf(pool.lasting) / growthBytesMax(pool)
const heapShare = (pool: Pool): number => sumOf(pool.onHeap) / heapLimitFor(pool, "growth")

/** The use of the pool, or of the heap if that is higher. Growth is refused at 100. */
export const usedPercent = (pool: Pool): number => Math.round(100 * Math.max(memoryShare(pool), heapShare(pool)))

const mebibytes = (bytes: number): number => Math.round(bytes / 2 ** 20)

const partsText = (parts: Pool["lasting"], bytesMax: number): string =>
  `${mebibytes(sumOf(parts))} of ${mebibytes(bytesMax)} MiB (${lastingParts.map((part) => `${part} ${mebibytes(parts[part]())}`).join(", ")})`

const remedyText = ({ freeRows, reserveBytes }: Pool): string =>
  freeRows() > reserveBytes / 4
    ? `deleted nodes still take ${mebibytes(freeRows())} MiB, so restart the servers one by one`
    : "reduce the largest part, or give each server more memory"

const memoryText = (pool: Pool): string => `the memory pool holds ${partsText(pool.lasting, growthBytesMax(pool))}; ${remedyText(pool)}`

const heapText = (pool: Pool): string =>
  `the JavaScript heap holds ${partsText(pool.onHeap, heapLimitFor(pool, "growth"))}; reduce the largest part, or raise --max-old-space-size`

/** Describes the fuller one of pool and heap, and the remedy. */
export const usageText = (pool: Pool): string => (heapShare(pool) > memoryShare(pool) ? heapText(pool) : memoryText(pool))

/** The reason why the tree cannot grow by this many bytes; undefined if it can. */
export const treeRefusal = (pool: Pool, need: Need, bytes: number): string | undefined =>
  sumOf(pool.lasting) + bytes > limitFor(pool, need) ? memoryText(pool) : undefined

/** The same for data on the JavaScript heap. */
export const heapRefusal = (pool: Pool, need: Need, bytes = 0): string | undefined =>
  sumOf(pool.onHeap) + bytes > heapLimitFor(pool, need) ? heapText(pool) : undefined

/** The same for the data of a client. A tree above its limit must not lock out the clients that can delete nodes. */
export const clientRefusal = (pool: Pool, need: Need, bytes = 0): string | undefined =>
  treeRefusal(pool, need, bytes - Math.max(pool.lasting.tree() - growthBytesMax(pool), 0)) ??
  heapRefusal(pool, need, bytes - Math.max(pool.onHeap.tree() - heapLimitFor(pool, "growth"), 0))
