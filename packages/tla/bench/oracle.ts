/** Measures how long the embedded engine takes to evaluate single states that are given as plain data, as in explorations and campaigns. */
import { loadFiles } from "../src/files.ts"
import type { NativeState, Oracle, PlainState } from "../src/index.ts"
import { percentile } from "../../../bench/statistics.ts"
import type { BenchModel } from "./models.ts"

/** Microseconds per evaluation. */
export type Latency = {
  readonly question: string
  readonly median: number
  readonly p90: number
  readonly p99: number
  /** The target for the median; null for none. */
  readonly wanted: number | null
}

export type OracleMeasurement = {
  readonly model: string
  readonly states: number
  /** The mean number of successors of a state. */
  readonly successors: number
  readonly seed: number
  readonly latencies: readonly Latency[]
}

const sampleSize = 2000
const warmUpPasses = 10
const measuredPasses = 5

/** A seeded generator of numbers from 0 to 1, excluding 1 (Marsaglia's xorshift). */
const randomFrom = (seed: number): (() => number) => {
  let state = seed | 0 || 1
  return () => {
    state ^= state << 13
    state ^= state >>> 17
    state ^= state << 5
    return (state >>> 0) / 2 ** 32
  }
}

/** Distinct states from random walks that begin in the initial states, as parsed JSON. */
const sampleStates = (oracle: Oracle, seed: number): readonly PlainState[] => {
  const random = randomFrom(seed)
  const pick = <T>(items: readonly T[]): T | undefined => items[Math.floor(random() * items.length)]
  const initial = oracle.initialStates()
  const found = new Map<string, PlainState>()
  let state: NativeState | undefined
  while (found.size < sampleSize) {
    state ??= pick(initial)
    if (state === undefined) throw new Error("the specification has no initial state")
    const text = JSON.stringify(oracle.plain(state))
    if (!found.has(text)) found.set(text, JSON.parse(text) as PlainState)
    state = pick(oracle.successors(state))?.state
  }
  return [...found.values()]
}

const latency = (
  question: string,
  states: readonly PlainState[],
  wanted: number | null,
  evaluate: (state: PlainState) => unknown,
): Latency => {
  for (let pass = 0; pass < warmUpPasses; pass++) for (const state of states) evaluate(state)
  const times: number[] = []
  for (let pass = 0; pass < measuredPasses; pass++) {
    for (const state of states) {
      const before = process.hrtime.bigint()
      evaluate(state)
      times.push(Number(process.hrtime.bigint() - before) / 1000)
    }
  }
  return { question, median: percentile(times, 0.5), p90: percentile(times, 0.9), p99: percentile(times, 0.99), wanted }
}

/** Loads a model, and measures evaluations for a sample of its states. */
export const measureOracle = async (model: BenchModel, seed: number): Promise<OracleMeasurement> => {
  const { module, config, searchPath } = model
  const spec = await loadFiles({ module, config, searchPath })
  const { oracle } = spec
  const invariants = spec.config.invariants.map(({ name }) => name)
  const states = sampleStates(oracle, seed)
  let successors = 0
  for (const state of states) successors += oracle.successors(oracle.state(state)).length
  const each = invariants.map((name) => latency(`invariant ${name}`, states, 15, (state) => oracle.invariant(name, oracle.state(state))))
  return {
    model: model.name,
    states: states.length,
    successors: successors / states.length,
    seed,
    latencies: [
      latency("plain data to a state", states, null, (state) => oracle.state(state)),
      latency("all successors, counted", states, 50, (state) => oracle.successors(oracle.state(state)).length),
      latency("all successors, as plain data", states, 50, (state) =>
        oracle.successors(oracle.state(state)).map((successor) => oracle.plain(successor.state)),
      ),
      ...each,
      latency(`all ${invariants.length} invariants`, states, null, (state) => oracle.violated(oracle.state(state))),
    ],
  }
}
