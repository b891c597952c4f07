/** Counts how often this thread runs each block of code. V8 counts only in modules that are loaded later. */
import { type Profiler, Session } from "node:inspector"

export type BlockCounts = readonly Profiler.ScriptCoverage[]

/** Returns a function that takes the counts since its last call. */
export const startCounting = (): (() => BlockCounts) => {
  const session = new Session()
  session.connect()
  session.post("Profiler.enable")
  session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true })
  return () => {
    let counts: BlockCounts = []
    // V8 answers a session of the same thread at once.
    session.post("Profiler.takePreciseCoverage", (error, taken) => {
      if (error !== null) throw error
      counts = taken.result
    })
    return counts
  }
}
