// The limits of a search: states, seconds, memory, and interruption.
import type { CheckOptions, CheckOutcome } from "./result.ts"

/** The number of states that are expanded between two readings of the memory usage. Each reading is slow. */
export const statesBetweenMemory = 4096

/** The progress of a search. */
export type SearchProgress = {
  readonly distinct: number
  readonly expanded: number
  readonly depth: number
  readonly livenessStates: number | null
  readonly elapsedMs: number
  /** The memory of the engine's tables, in bytes. */
  readonly ownBytes: () => number
  /** Releases memory that the engine can do without. Returns false if there is little of it. */
  readonly release: () => boolean
}

/** Describes the part of the states that is checked. */
export const coveredText = ({
  distinct,
  expanded,
  depth,
  livenessStates,
}: Omit<SearchProgress, "elapsedMs" | "ownBytes" | "release">): string => {
  const states = `${distinct} distinct states found, ${distinct - expanded} of them not expanded, at depth ${depth}`
  if (livenessStates === null) return states
  const checked = livenessStates === 0 ? "not checked" : `only checked in the first ${livenessStates} states`
  return `${states}; the temporal properties are ${checked}`
}

/**
 * Returns the outcome `NotFinished` with a description of the progress if a limit is reached, and null otherwise. `readsMemory` is false if
 * this call must not read the memory usage.
 */
export const limitReached = (options: CheckOptions, progress: SearchProgress, readsMemory: boolean): CheckOutcome | null => {
  const { maxStates, maxSeconds, maxMemoryBytes, memoryBytes, signal } = options
  const { distinct, elapsedMs, ownBytes, release } = progress
  const notFinished = (why: string): CheckOutcome => ({ _tag: "NotFinished", reason: `${why}: ${coveredText(progress)}` })
  if (signal?.aborted === true) return notFinished("interrupted")
  if (maxStates !== undefined && distinct >= maxStates) return notFinished(`the limit of ${maxStates} states is reached`)
  if (maxSeconds !== undefined && elapsedMs >= maxSeconds * 1000) return notFinished(`the limit of ${maxSeconds} seconds is reached`)
  const full = options.fullMemory?.() ?? null
  if (full !== null && !release()) return notFinished(full)
  if (maxMemoryBytes === undefined || !readsMemory) return null
  const memory = memoryBytes?.() ?? ownBytes()
  return memory >= maxMemoryBytes ? notFinished(`the limit of ${Math.round(maxMemoryBytes / 2 ** 20)} MiB of memory is reached`) : null
}
