/** Derives the size limits of the tree from the memory of the machine or container. */
import type { Machine } from "../platform/machine.ts"
import { largestTree, nodesInPlaceMax, type TreeLimits } from "../store/tree/limits.ts"
import type { Log } from "./log/log.ts"

const mebibyte = 2 ** 20

/** The memory that a server with an empty tree needs, in bytes. */
const serverBytes = 128 * mebibyte

/** The lowest value of `nodeBytesMax`, for machines with little memory, in bytes. */
const nodeBytesMin = 64 * mebibyte

/**
 * The memory that a server needs in addition to `nodeBytesMax` if its tree may have more than `nodesInPlaceMax` nodes, in bytes: 4 GiB for
 * a copy of all rows (src/store/tree/row-memory.ts), and 2 GiB for everything else.
 */
const copyingBytes = 6 * 1024 * mebibyte

/**
 * The limits for this total memory and this limit of the JavaScript heap, in bytes. They leave memory for requests, answers and snapshots
 * in progress.
 */
export const treeLimitsFor = (memoryBytes: number, heapBytes: number): TreeLimits => {
  const nodeBytesMax = Math.min(largestTree.nodeBytesMax, Math.max(nodeBytesMin, 0.75 * (memoryBytes - serverBytes)))
  return {
    nodesMax: memoryBytes - nodeBytesMax < copyingBytes ? nodesInPlaceMax : largestTree.nodesMax,
    nodeBytesMax,
    heapBytesMax: Math.min(largestTree.heapBytesMax, heapBytes / 4),
  }
}

/** The maximum size of V8's young generation, in bytes. The heap limit includes it, but it contains only short-lived objects. */
const youngGenerationBytes = 192 * mebibyte

/** The limits for this machine or container. */
export const treeLimits = (machine: Machine): TreeLimits => {
  const { heap_size_limit: heap } = machine.heap()
  return treeLimitsFor(machine.memoryBytes(), Math.max(heap - youngGenerationBytes, heap / 4))
}

const minuteMs = 60_000

/** Logs requests that were refused because of a size limit. Writes at most one line a minute. */
export const logRefusals = (log: Log, elapsedMs: () => number): ((why: string) => void) => {
  /** The number of refused requests since the last log line. */
  let refused = 0
  let loggedAtMs = Number.NEGATIVE_INFINITY
  return (why) => {
    refused += 1
    if (elapsedMs() - loggedAtMs < minuteMs) return
    log("WARN", `refused ${refused === 1 ? "a request" : `${refused} requests`}: ${why}`)
    loggedAtMs = elapsedMs()
    refused = 0
  }
}
