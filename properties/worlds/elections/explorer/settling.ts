/**
 * Checks the safety part of the liveness property Settles: from every quiet state, in which all messages are delivered and no server waits
 * for a better vote, at least one run without further faults must lead to a settled ensemble, which has a leader with a quorum. A state
 * without such a run violates Settles under any fairness assumption. The specification's own text decides which states are quiet and
 * settled.
 */
import type { Oracle } from "../../../../packages/tla/src/index.ts"
import { abstraction } from "../abstraction/state.ts"
import { enabled, variantsOf } from "../world/enabled.ts"
import { type Event, applyEvent } from "../world/step.ts"
import type { World } from "../world/world.ts"
import type { Packing } from "./packing.ts"
import type { RowChecks } from "../../../engine/explorer/state-space.ts"

/** The name of the property in the specification. */
export const settles = "Settles"

const isFault = ({ _tag }: Event): boolean => _tag === "Crash" || _tag === "Cut" || _tag === "Lose"

/** True if a run without faults leads from `first` to a goal. `known` keeps the answers for the visited states. */
export const reaches = (packing: Packing, first: World, isGoal: (world: World) => boolean, known = new Map<string, boolean>()): boolean => {
  const keyOf = (world: World): string => packing.pack(world).join()
  const start = keyOf(first)
  const answer = known.get(start)
  if (answer !== undefined) return answer
  const parents = new Map<string, string | undefined>([[start, undefined]])
  const open: [string, World][] = [[start, first]]
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const [key, world] = next
    if (known.get(key) === true || isGoal(world)) {
      // All states on the path reach the goal, too.
      for (let at: string | undefined = key; at !== undefined; at = parents.get(at)) known.set(at, true)
      return true
    }
    for (const event of enabled(world)) {
      if (isFault(event)) continue
      for (const variant of variantsOf(world, event)) {
        const after = applyEvent(world, variant).world
        const to = keyOf(after)
        if (parents.has(to) || known.get(to) === false) continue
        parents.set(to, key)
        open.push([to, after])
      }
    }
  }
  for (const key of parents.keys()) known.set(key, false)
  return false
}

/** Finds quiet states from which the ensemble can never settle. */
export class Settling {
  readonly #packing: Packing
  readonly #oracle: Oracle
  /** For each checked state: true if a settled state can be reached. */
  readonly #known = new Map<string, boolean>()

  constructor(packing: Packing, oracle: Oracle) {
    this.#packing = packing
    this.#oracle = oracle
  }

  /** True if the state is quiet, and no run without faults leads from it to a settled state. */
  isStuck(world: World): boolean {
    return this.#holds("Quiet", world) && !reaches(this.#packing, world, (later) => this.#holds("Settled", later), this.#known)
  }

  #holds(name: string, world: World): boolean {
    return this.#oracle.evaluate(name, this.#oracle.state(abstraction(world))) === true
  }
}

/** Adds the check of Settles to the other checks. */
export const withSettling = (checks: RowChecks, packing: Packing, settling: Settling): RowChecks => {
  const stuck = (rows: Int32Array, offset: number): readonly string[] => (settling.isStuck(packing.unpack(rows, offset)) ? [settles] : [])
  return {
    ...checks,
    violated: (rows, offset) => [...checks.violated(rows, offset), ...stuck(rows, offset)],
    violatedAfter: (...step) => [...checks.violatedAfter(...step), ...stuck(step[1], step[2])],
  }
}
