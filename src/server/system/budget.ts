/**
 * The memory budget: all limits in bytes, as a pure function of the memory of the machine or container.
 *
 *     │ process │ nodes of the tree ··· │ sessions ··· │ queues │ clients │
 *                                       └─────────── reserve ─────────────┘
 *
 * Most trees are small, so the send queue and the clients also get the memory that the tree does not use yet. Clients share the *free*
 * memory, which remains after the queues. `npm run campaign -- memory` checks the shares with real processes.
 */
import type { Machine } from "../../platform/machine.ts"
import { largestTree, nodesInPlaceMax, type TreeLimits } from "../../store/tree/limits.ts"
import type { ServerSizes } from "./sizes.ts"

const mebibyte = 2 ** 20

/** The memory for Node.js, the program, the young generation and uncollected buffers. */
const processBytes = 128 * mebibyte

/** Garbage does not shrink with the limits. So a server with less memory than this leaves half of the difference to the process, too. */
const tightBytes = 512 * mebibyte

/** The lowest budget with which a server can work. */
const countedBytesMin = 128 * mebibyte

/** The reserve is a quarter of the counted memory. If that is less than this size, it takes up to five eighths. */
const smallReserveBytes = 224 * mebibyte

const nodeBytesMin = 64 * mebibyte

/** The sum of the usual sizes of unanswered requests, waiting transactions, withheld output and caches. */
const smallQueuesBytes = 192 * mebibyte

/** Clients get this much of the tree's unused memory first. The send queue gets half of the rest. */
const clientsFirstBytes = 128 * mebibyte

/**
 * The memory that a server needs in addition to `nodeBytesMax` if its tree may have more than `nodesInPlaceMax` nodes: 4 GiB for a copy of
 * all rows (src/store/tree/row-memory.ts), and 2 GiB for everything else.
 */
const copyingBytes = 6 * 1024 * mebibyte

/** The maximum size of V8's young generation. The heap limit includes it, but it contains only short-lived objects. */
const youngGenerationBytes = 192 * mebibyte

/** The memory of an idle client connection, with its socket. Two thirds of it are on the heap. */
export const connectionBytes = 12 * 1024

/** A limit, given the bytes that the tree uses. */
type LimitByTree = (treeBytes: number) => number

/** Computes a limit again only if the size of the tree has changed. */
const remembered = (limit: LimitByTree): LimitByTree => {
  let last = { treeBytes: Number.NaN, bytes: 0 }
  return (treeBytes) => {
    if (treeBytes !== last.treeBytes) last = { treeBytes, bytes: limit(treeBytes) }
    return last.bytes
  }
}

/** The size of a tree that leaves no memory unused. */
const full = Number.POSITIVE_INFINITY

/** All sizes are in bytes. */
export type Budget = {
  readonly memoryBytes: number
  /** The limit for everything that the server counts. */
  readonly countedBytesMax: number
  readonly tree: TreeLimits
  /** Recent transactions, which stay in memory for learners, and those that are read from the log for one. */
  readonly windowBytesMax: number
  /** Unanswered requests. Each one has several copies on its way, and a leader gets those of all servers. */
  readonly outstandingBytesMax: number
  /** Data that waits for another server, or for a leader's disk. The send queues share their large packets. */
  readonly queueBytesMax: LimitByTree
  /** The small packets in the send queues of all learners, which each queue copies. */
  readonly allQueuesBytesMax: LimitByTree
  /** Transactions that wait for a learner's disk. */
  readonly waitingTxnBytesMax: number
  /** Uncommitted transactions of a learner. Only its leader can slow them down, so this limit is the last resort. */
  readonly heldBytesMax: number
  /** Each of: parsed access control lists, waiting log lines, waiting Kerberos tickets, and the withheld output at which reading stops. */
  readonly cacheBytesMax: number
  /** The withheld output at which connections are closed. */
  readonly withheldBytesMax: number
  readonly watchBytesMax: LimitByTree
  /** Each of: one answer, all unread answers, and all incomplete requests. */
  readonly bufferBytesMax: LimitByTree
  readonly identitiesBytesMax: LimitByTree
  readonly connectionsMax: LimitByTree
}

/**
 * The budget for this memory, and this limit of the JavaScript heap. Buffers and queues have room for some requests of `frameBytesMax`
 * (jute.maxbuffer), even if that exceeds their share.
 */
export const budgetFor = (memoryBytes: number, heapLimitBytes: number, frameBytesMax = 0): Budget => {
  const heapBytes = Math.max(heapLimitBytes - youngGenerationBytes, heapLimitBytes / 4)
  const counted = Math.max(memoryBytes - processBytes - Math.max(tightBytes - memoryBytes, 0) / 2, countedBytesMin)
  const wantedReserve = Math.max(counted / 4, Math.min((counted * 5) / 8, smallReserveBytes))
  const nodeBytesMax = Math.min(Math.max(counted - wantedReserve, nodeBytesMin), largestTree.nodeBytesMax)
  const reserve = counted - nodeBytesMax
  const heapBytesMax = Math.min(reserve / 4, heapBytes / 4, largestTree.heapBytesMax)
  // The tree of a leader with more memory can exceed this server's limits.
  const unused: LimitByTree = (treeBytes) => Math.max(nodeBytesMax + heapBytesMax - treeBytes, 0)
  const queue: LimitByTree = (treeBytes) => Math.min(reserve / 4 + Math.max(unused(treeBytes) - clientsFirstBytes, 0) / 2, 256 * mebibyte)
  const windowBytesMax = Math.floor(reserve / 8)
  const shared = reserve - heapBytesMax - windowBytesMax - Math.min(reserve / 8, smallQueuesBytes)
  const free: LimitByTree = (treeBytes) => shared + unused(treeBytes) - queue(treeBytes)
  const forFrames = (bytes: number, mebibytesMax: number): number =>
    Math.floor(Math.min(Math.max(bytes, 4 * frameBytesMax), mebibytesMax * mebibyte))
  const watchHeapBytes = Math.min(heapBytes / 2, 1024 * mebibyte)
  const watchBytesMax: LimitByTree = (treeBytes) => Math.min((free(treeBytes) * 5) / 16, watchHeapBytes)
  // Each read asks for this limit.
  const bufferBytesMax = remembered((treeBytes) => forFrames(free(treeBytes) / 8, 256))
  const queueBytesMax: LimitByTree = (treeBytes) => forFrames(queue(treeBytes), 256)
  // On a large machine, watches and buffers reach their maximum, and leave a part of their shares to the limits that have none.
  const surplus: LimitByTree = (treeBytes) => Math.max((free(treeBytes) * 11) / 16 - (1024 + 3 * 256) * mebibyte, 0)
  // Connections need the other half of the remaining heap.
  const identityHeapBytes = (heapBytes - heapBytesMax - watchHeapBytes) / 2
  return {
    memoryBytes,
    countedBytesMax: counted,
    tree: { nodesMax: memoryBytes - nodeBytesMax < copyingBytes ? nodesInPlaceMax : largestTree.nodesMax, nodeBytesMax, heapBytesMax },
    windowBytesMax,
    outstandingBytesMax: Math.floor(reserve / 32),
    queueBytesMax,
    allQueuesBytesMax: (treeBytes) => queueBytesMax(treeBytes) + Math.floor(surplus(treeBytes) / 4),
    waitingTxnBytesMax: Math.floor(reserve / 16),
    heldBytesMax: forFrames(counted / 2, 1000),
    cacheBytesMax: Math.floor(reserve / 32),
    withheldBytesMax: forFrames(reserve / 8, 64),
    watchBytesMax,
    bufferBytesMax,
    identitiesBytesMax: (treeBytes) => Math.min(Math.min(free(treeBytes), heapBytes) / 16 + surplus(treeBytes) / 4, identityHeapBytes),
    connectionsMax: (treeBytes) => Math.floor(Math.min(free(treeBytes) / 4 + surplus(treeBytes) / 2, 1.5 * heapBytes) / connectionBytes),
  }
}

/** The budget of this machine or container. */
export const budgetOf = (machine: Machine, frameBytesMax?: number): Budget =>
  budgetFor(machine.memoryBytes(), machine.heap().heap_size_limit, frameBytesMax)

/** Lowers the sizes that exceed their shares. */
export const sizesWithin = (budget: Budget, sizes: ServerSizes): ServerSizes => {
  const { protocol, tree, service } = sizes.store
  return {
    ...sizes,
    missingBytesMax: Math.min(sizes.missingBytesMax, budget.windowBytesMax),
    waitingTxnBytesMax: Math.min(sizes.waitingTxnBytesMax, budget.waitingTxnBytesMax),
    outstandingBytesMax: Math.min(sizes.outstandingBytesMax, budget.outstandingBytesMax),
    waitingLogLengthMax: Math.min(sizes.waitingLogLengthMax, budget.cacheBytesMax),
    store: {
      ...sizes.store,
      protocol: {
        ...protocol,
        windowBytesMax: Math.min(protocol.windowBytesMax, budget.windowBytesMax),
        unloggedBytesMax: Math.min(protocol.unloggedBytesMax, budget.queueBytesMax(full)),
      },
      tree: { ...tree, parsedAclBytesMax: Math.min(tree.parsedAclBytesMax, budget.cacheBytesMax) },
      service: { ...service, allWithheldBytesPaused: Math.min(service.allWithheldBytesPaused, budget.cacheBytesMax) },
    },
  }
}

/** The line that a server logs at its start. */
export const budgetText = (budget: Budget): string => {
  const { memoryBytes, tree, windowBytesMax, queueBytesMax, watchBytesMax, bufferBytesMax, connectionsMax } = budget
  const whole = (bytes: number): number => Math.floor(bytes / mebibyte)
  const range = (limit: LimitByTree): string => `${whole(limit(0))}/${whole(limit(full))}`
  return (
    `memory budget for ${whole(memoryBytes)} MiB: nodes ${whole(tree.nodeBytesMax)}, sessions ${whole(tree.heapBytesMax)}, ` +
    `recent transactions ${whole(windowBytesMax)}; with an empty/full tree: send queue ${range(queueBytesMax)}, ` +
    `watches ${range(watchBytesMax)}, answers and requests ${range(bufferBytesMax)} each, ` +
    `and ${connectionsMax(0)}/${connectionsMax(full)} connections`
  )
}
