/** The code of the election, beside module Election. */
import type { Spec } from "../../../../packages/tla/src/index.ts"
import { loadModelNamed } from "../../../../src/cli/spec/load.ts"
import { mutantNamed, type MutantName } from "../../../worlds/elections/mutants/election.ts"
import { abstraction } from "../../../worlds/elections/abstraction/state.ts"
import { type BoundName, boundNamed, firstWorld } from "../../../worlds/elections/bounds/bounds.ts"
import { Packing } from "../../../worlds/elections/explorer/packing.ts"
import { Transitions } from "../../../worlds/elections/explorer/transitions.ts"
import type { Event } from "../../../worlds/elections/world/step.ts"
import { leaderOf } from "../../../worlds/elections/world/terms.ts"
import { protocol, type World } from "../../../worlds/elections/world/world.ts"
import type { Sides } from "./compare.ts"

/** The bounds in which the graphs must be equal. */
export const electionBounds: readonly BoundName[] = [
  "weighted",
  "crash",
  "send-queues",
  "observer",
  "established",
  "cut",
  "mixed-disks",
  "loss",
]

/** Loads the model with the name of a bound. */
export const modelOf = (name: string): Promise<Spec> =>
  loadModelNamed(name, boundNamed(name as BoundName).history ? "MCElectionHistory" : "MCElection")

/** The parameters of the specification's action for an event. */
const parametersOf = (world: World, event: Event): readonly string[] => {
  const { members } = world.stage.ensemble
  const id = (position: number): string => String(members[position]?.id)
  switch (event._tag) {
    case "Deliver":
      return [event.to, event.from].map(id)
    case "Lose":
      return [event.from, event.to].map(id)
    case "Establish": {
      const followers = [...members.keys()].filter((position) => (event.followers & (1 << position)) !== 0)
      return [id(event.leader), `{${followers.map(id).join(", ")}}`]
    }
    case "Join":
      return [event.server, leaderOf(world, event.server) ?? -1].map(id)
    case "Cut":
    case "Heal":
      return [event.a, event.b].map(id)
    default:
      return [id(event.server)]
  }
}

/** A state of the code is a row of the exploration. */
export const electionSides = async (bound: BoundName, mutant?: MutantName): Promise<Sides<Int32Array>> => {
  const first = firstWorld(boundNamed(bound), mutant === undefined ? protocol : mutantNamed(mutant).decorate(protocol))
  const packing = new Packing(first.stage)
  const transitions = new Transitions(packing)
  return {
    oracle: (await modelOf(bound)).oracle,
    first: packing.pack(first).slice(),
    abstraction: (row) => abstraction(packing.unpack(row, 0)),
    keyOf: (row) => row.join(),
    steps: (row) => {
      const before = packing.unpack(row, 0)
      return transitions
        .of(row, 0)
        .flat()
        .flatMap((transition) => {
          const [after, step] = [new Int32Array(row.length), { low: 0, high: 0, changed: 0 }]
          const { action } = transition.take(row, 0, transitions.up, after, 0, step)
          // The specification has no action for an ignored message. Ignoring one must therefore change nothing.
          if (action === "Ignore" && step.changed === 0) return []
          return [{ name: `${action}(${parametersOf(before, transition.event).join(", ")})`, world: step.changed === 0 ? row : after }]
        })
    },
  }
}
