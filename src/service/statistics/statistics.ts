/** The statistics of the service: its counters, and the load while an operator measures it. */
import type { Sizes } from "../../base/sizes.ts"
import type { Tree } from "../../store/tree/tree.ts"
import type { Connection } from "../connection.ts"
import type { ServiceDependencies } from "../dependencies.ts"
import { type Counters, countLatency } from "./counters.ts"
import { type Load, type LoadCounter, loadCounterOf } from "./load.ts"

export type Statistics = {
  readonly counters: Counters
  /** The time of the last answer. All answers of a millisecond share one reading of the wall clock. */
  answered: { readonly atMs: number; readonly wallMs: number }
  /** Undefined unless an operator measures the load. */
  load: LoadCounter | undefined

  readonly sizes: Sizes["service"]
  readonly dependencies: ServiceDependencies
}

/** Records the latency of a response, and the session's last xid and zxid. */
export const countAnswer = (
  statistics: Statistics,
  connection: Connection,
  tree: Tree,
  xid: number,
  receivedAtMs: number,
  isWrite: boolean,
): void => {
  const nowMs = statistics.dependencies.elapsedMs()
  if (nowMs !== statistics.answered.atMs)
    statistics.answered = { atMs: nowMs, wallMs: statistics.dependencies.wallClockMs() }
  const tookMs = Math.round(nowMs - receivedAtMs)
  const { stats } = connection
  countLatency(statistics.counters.latency, tookMs)
  countLatency(isWrite ? statistics.counters.updateLatency : statistics.counters.readLatency, tookMs)
  countLatency(stats.latency, tookMs)
  stats.lastCxid = xid
  stats.lastZxidHigh = tree.zxidHigh
  stats.lastZxidLow = tree.zxidLow
  stats.lastResponseAtMs = statistics.answered.wallMs
}

/** Counts until the returned function is called. */
export const countLoad = (statistics: Statistics): (() => Load) => {
  const load = loadCounterOf(statistics.dependencies.elapsedMs, statistics.counters, statistics.sizes)
  statistics.load = load
  return () => {
    statistics.load = undefined
    return load.result()
  }
}
