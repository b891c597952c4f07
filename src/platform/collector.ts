/**
 * Collects garbage early while a process is near the limit of its memory. V8 knows only the limit of its heap: it lets 64 MiB of dead
 * buffers pile up, and the heap grow to a multiple of its live objects.
 */

const mebibyte = 2 ** 20

/** The process, as the collector sees it. */
export type Collectable = {
  /** The resident memory that the kernel cannot take back. */
  readonly residentBytes: () => number
  /** The objects of the old generation, and all buffers; both with their garbage. */
  readonly heapBytes: () => number
  readonly bufferBytes: () => number
  readonly collectYoung: () => void
  readonly collectAll: () => void
  /** Returns freed memory to the kernel. */
  readonly trim: () => void
  /** Shrinks the young generation, which takes several full collections and slows the program down; or lets it grow again. */
  readonly keepYoungSmall: (isSmall: boolean) => void
  /** Sets the growth of the heap after which V8 begins its own collection; 0 leaves the choice to V8. */
  readonly setHeapGrowth: (percent: number) => void
  readonly elapsedMs: () => number
}

/** Memory is tight if less than this is free. */
const tightBytes = 64 * mebibyte

/** The young generation gives up its 32 MiB if a collection leaves less than this free, unless a large heap would make the pause long. */
const shrinking = { freeBytes: 20 * mebibyte, heapBytesMax: 64 * mebibyte }

/** The caller's limit is somewhat below the kernel's. A process that lives this far above it has no enforced limit. */
const excessBytesMax = 48 * mebibyte

/** Less growth is not worth a collection. */
const growthBytesMin = 4 * mebibyte

/** The fastest growth that the interval of the checks allows for. */
const growthBytesPerMs = mebibyte

/** A byte on a connection has several copies on its way, and one turn of the event loop can handle many megabytes. */
export const trafficBytesPerMs = growthBytesPerMs / 10

const intervalMs = { min: 10, max: 1000 }

/** Tracks the growth of a size above its lowest value since the last `reset`. */
const growthOf = (measure: () => number) => {
  let lowest = Number.POSITIVE_INFINITY
  return {
    bytes: (size = measure()): number => size - (lowest = Math.min(lowest, size)),
    reset: (): void => void (lowest = measure()),
  }
}

/**
 * Creates the check, which returns the milliseconds until it is due again; `trafficBytesPerMs` count as one. It acts only after growth, so a process that is full of live
 * data does not collect in vain.
 */
export const collectorOf = (limitBytes: number, memory: Collectable): (() => number) => {
  const allocated = growthOf(() => memory.heapBytes() + memory.bufferBytes())
  const resident = growthOf(memory.residentBytes)
  let restsUntilMs = 0
  let heapGrowth = 0
  let isYoungSmall = false

  /** Takes the cheapest steps that undo most of the growth. */
  const collect = (allowedBytes: number): void => {
    memory.collectYoung()
    if (resident.bytes() > allowedBytes) memory.trim()
    if (Math.max(allocated.bytes(), resident.bytes()) <= (allowedBytes * 3) / 4) return
    memory.collectAll()
    if (resident.bytes() > (allowedBytes * 3) / 4) {
      memory.trim()
      resident.reset()
    }
    allocated.reset()
  }

  return () => {
    const [residentBytes, heapBytes, nowMs] = [memory.residentBytes(), memory.heapBytes(), memory.elapsedMs()]
    const freeBytes = limitBytes - residentBytes
    // V8's own collections run beside the program. A forced one stops it for a time that grows with the heap, so they should come first.
    const percent = freeBytes > 4 * heapBytes ? 0 : 10 * Math.max(Math.floor((5 * freeBytes) / heapBytes), 1)
    if (percent !== heapGrowth) memory.setHeapGrowth((heapGrowth = percent))
    const grownBytes = Math.max(allocated.bytes(heapBytes + memory.bufferBytes()), resident.bytes(residentBytes))
    const allowedBytes = Math.max(freeBytes, growthBytesMin, heapBytes / 8)
    const isAtLimit = freeBytes < shrinking.freeBytes && -freeBytes < excessBytesMax
    if (freeBytes < tightBytes && grownBytes > allowedBytes && (nowMs >= restsUntilMs || isAtLimit)) {
      collect(allowedBytes)
      if (!isYoungSmall && limitBytes - memory.residentBytes() < shrinking.freeBytes && heapBytes < shrinking.heapBytesMax)
        memory.keepYoungSmall((isYoungSmall = true))
      // Collections get at most half of the time, except directly at the limit, where the kernel could end the process.
      restsUntilMs = 2 * memory.elapsedMs() - nowMs
    }
    if (isYoungSmall && freeBytes > tightBytes + shrinking.freeBytes) memory.keepYoungSmall((isYoungSmall = false))
    return Math.min(Math.max(Math.floor(freeBytes / 2 / growthBytesPerMs), intervalMs.min), intervalMs.max)
  }
}
