/** The facts that a server learns from its machine and its process, and those of Node.js. */
import { hostname, totalmem, userInfo } from "node:os"
import { getHeapStatistics, type HeapInfo } from "node:v8"

export type Machine = {
  readonly hostName: () => string
  /** Undefined if the user's id has no name, as in many containers. */
  readonly userName: () => string | undefined
  /** The memory of the machine, or the limit of the container, in bytes. */
  readonly memoryBytes: () => number
  /** The sizes of the JavaScript heap, in bytes. */
  readonly heap: () => Pick<HeapInfo, "heap_size_limit" | "total_heap_size" | "used_heap_size">
  /** Handles a signal until the returned function is called. */
  readonly onSignal: (signal: NodeJS.Signals, handle: () => void) => () => void
}

export const nodeMachine: Machine = {
  hostName: () => hostname(),
  userName: () => {
    try {
      return userInfo().username
    } catch {
      return undefined
    }
  },
  // constrainedMemory returns 0 if the limit is unknown.
  memoryBytes: () => Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY),
  heap: () => getHeapStatistics(),
  onSignal: (signal, handle) => {
    process.on(signal, handle)
    return () => void process.off(signal, handle)
  },
}
