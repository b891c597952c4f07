/** Measures the memory of this process, so that a search ends with a message before Node.js runs out of memory. */
import { totalmem } from "node:os"
import { getHeapStatistics, setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"

/** The share of the memory that a search can use. Node.js ends the process before the whole heap is in use. */
const usableShare = 0.85

/** The largest part of the heap that Node.js reserves for new objects. It cannot contain states. */
const newObjectBytes = 192 * 2 ** 20

let collect: (() => void) | null = null

const collectGarbage = (): void => {
  if (collect === null) {
    setFlagsFromString("--expose-gc")
    collect = runInNewContext("gc") as () => void
  }
  collect()
}

/** The used heap at which garbage is removed again. Node.js ends a process that removes little garbage several times in a row. */
let nextCollection = 0

/** True if the objects that are still needed fill the heap. */
const isHeapFull = (): boolean => {
  const { heap_size_limit: limit, used_heap_size: used } = getHeapStatistics()
  const oldObjects = Math.max(limit - newObjectBytes, limit / 4)
  if (used < Math.max(oldObjects * usableShare, nextCollection)) return false
  collectGarbage()
  const needed = getHeapStatistics().used_heap_size
  nextCollection = needed + (limit - needed) / 4
  return needed >= oldObjects * usableShare * usableShare
}

let machine: number | null = null

/** The memory of the machine or of the container. Reading it takes long. */
export const machineBytes = (): number => (machine ??= Math.min(totalmem(), process.constrainedMemory() || Infinity))

/** The share of the memory at which a search ends. It leaves room for other programs, unless the user has set the limit. */
let fullShare = usableShare * 0.95

/** Lets this thread treat the machine as if it had only this memory. */
export const limitMemory = (mib: number | null): void => {
  if (mib === null || mib * 2 ** 20 >= machineBytes()) return
  machine = mib * 2 ** 20
  fullShare = 0.95
  // Node.js has chosen the sizes of its heap for the whole machine, so it would keep 400 MB of garbage.
  if (mib < 4096) for (const flag of ["--semi-space-growth-factor=1", "--heap-growing-percent=30"]) setFlagsFromString(flag)
}

/** True if this process needs most of the memory. */
const isMachineFull = (): boolean => {
  if (process.memoryUsage.rss() < machineBytes() * usableShare) return false
  collectGarbage()
  return process.memoryUsage.rss() >= machineBytes() * fullShare
}

const mebibytes = (bytes: number): number => Math.round(bytes / 2 ** 20)

/** The time between two measurements, in milliseconds. The system needs much longer to measure the memory of the process than Node.js its heap. */
const heapMeasurementMs = 20
const processMeasurementMs = 500
let nextHeapMeasurement = 0
let nextProcessMeasurement = 0

/** Describes the memory that is full: the heap of Node.js, or the memory of the machine, which also contains the states. Null if none is. */
export const fullMemory = (): string | null => {
  const now = performance.now()
  if (now < nextHeapMeasurement) return null
  nextHeapMeasurement = now + heapMeasurementMs
  const heap = getHeapStatistics().heap_size_limit
  if (isHeapFull())
    return `the heap of ${mebibytes(heap)} MiB is full (NODE_OPTIONS=--max-old-space-size=${mebibytes(2 * heap)} doubles it)`
  if (now < nextProcessMeasurement) return null
  const isFull = isMachineFull()
  // Near the limit, each measurement collects garbage, which must not take most of the time.
  nextProcessMeasurement = now + Math.max(processMeasurementMs, 10 * (performance.now() - now))
  return isFull ? `the memory of ${mebibytes(machineBytes())} MiB is full` : null
}
