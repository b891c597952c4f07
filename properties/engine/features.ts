/**
 * Features: the kinds of steps that runs reach. They come from actions and coarse states, not from known bugs, so their growth shows whether
 * a search is saturated.
 */
import { count } from "./report/table.ts"

/** A name or a hash. Both are the same in all threads. */
export type Feature = string | number

/** The result has 30 bits, so that V8 stores it without an allocation. */
const mix = (hash: number, value: number): number => {
  const product = Math.imul(Math.imul(hash, 31) ^ value, 0x9e3779b1)
  return (product ^ (product >>> 15)) & 0x3fff_ffff
}

/** The most features of a search, and the most cached names. Another implementation can give each message a name of its own. */
export const featuresMax = 200_000

const hashes = new Map<string, number>()

const hashOf = (name: string): number => {
  let hash = hashes.get(name)
  if (hash !== undefined) return hash
  hash = 1
  for (let at = 0; at < name.length; at++) hash = mix(hash, name.charCodeAt(at))
  if (hashes.size < featuresMax) hashes.set(name, hash)
  return hash
}

/** Collects the features of a run: the pairs of successive actions of a server, and the sets of coarse states that servers have together. */
export class RunFeatures {
  readonly reached = new Set<Feature>()
  readonly #actions: number[] = []
  readonly #states: number[] = []

  /** Notes an action, and the server's role and phase after it. Servers are interchangeable. */
  step(server: number, action: string, role = "", phase = ""): void {
    const [taken, state] = [hashOf(action), mix(hashOf(role), hashOf(phase))]
    this.reached.add(mix(this.#actions[server] ?? 0, taken))
    this.#actions[server] = taken
    if (state === this.#states[server]) return
    this.#states[server] = state
    this.reached.add(this.#states.reduce((set, one, at, all) => (all.indexOf(one) === at ? set ^ one : set), 0))
  }
}

/** The features of some runs, each with the number of the first run that has reached it. */
export type Reached = { runs: number; readonly firstRuns: Map<Feature, number> }

export const nothingReached = (): Reached => ({ runs: 0, firstRuns: new Map() })

const note = ({ firstRuns }: Reached, feature: Feature, run: number): void => {
  if (!firstRuns.has(feature) && firstRuns.size < featuresMax) firstRuns.set(feature, run)
}

let ofThread = nothingReached()

/** Counts a run of this thread's search. Attempts to shrink a run do not count. */
export const countFeatures = (features: Iterable<Feature>): void => {
  ofThread.runs += 1
  for (const feature of features) note(ofThread, feature, ofThread.runs)
}

/** Returns the runs of this thread since the last call. */
export const takeReached = (): Reached => {
  const taken = ofThread
  ofThread = nothingReached()
  return taken
}

export const addReached = (sum: Reached, later: Reached): void => {
  for (const [feature, run] of later.firstRuns) note(sum, feature, sum.runs + run)
  sum.runs += later.runs
}

/** `inSecondHalf` is the number of features that the first half of the runs has not reached. */
export type Saturation = { readonly count: number; readonly inSecondHalf: number; readonly lastNewRun: number; readonly runs: number }

export const saturationOf = ({ runs, firstRuns }: Reached): Saturation => {
  const numbers = [...firstRuns.values()]
  return { count: numbers.length, inSecondHalf: numbers.filter((run) => 2 * run > runs).length, lastNewRun: numbers.at(-1) ?? 0, runs }
}

export const saturationLines = ({ count: all, inSecondHalf, lastNewRun, runs }: Saturation): readonly string[] => {
  if (all === 0) return []
  if (all === featuresMax) return [`features: too many to count after run ${count(lastNewRun)}`]
  const growth = inSecondHalf === 0 ? "saturated" : `${count(inSecondHalf)} of them new in the second half`
  return [`features: ${count(all)}, ${growth}; the last new one in run ${count(lastNewRun)} of ${count(runs)}`]
}
