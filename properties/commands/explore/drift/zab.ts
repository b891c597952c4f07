/** Zab's code and disks, beside module Synchronization. */
import { loadModelNamed } from "../../../../src/cli/spec/load.ts"
import { zabMutantNamed, type ZabMutantName } from "../../../worlds/zab/mutants/zab.ts"
import { specificationOf } from "../../../worlds/zab/checks/specification.ts"
import { type BoundName, boundNamed, firstWorld, isModel } from "../../../worlds/zab/explorer/bounds.ts"
import { Packing } from "../../../worlds/zab/explorer/packing.ts"
import { abstraction } from "../../../worlds/zab/world/abstraction.ts"
import { candidates } from "../../../worlds/zab/world/enabled.ts"
import { type Action, applyEvent, type Event } from "../../../worlds/zab/world/step.ts"
import { protocol, type World } from "../../../worlds/zab/world/world.ts"
import type { Sides } from "./compare.ts"

/** Actions in which a leader receives a packet of a learner. In the other actions with a packet, a learner receives it. */
const ofLeaders: ReadonlySet<Action> = new Set<Action>(["HearFollowerInfo", "HearAckEpoch", "RefuseLearner", "HearNewLeaderAck", "HearAck"])

/** The name and parameters of the specification's action for a step of the code. */
const stepName = (event: Event, action: Action): string => {
  const id = (position: number): number => position + 1
  switch (event._tag) {
    case "Follow":
      return `${action}(${id(event.server)}, ${id(event.leader)})`
    case "Deliver":
      return ofLeaders.has(action) ? `${action}(${id(event.to)}, ${id(event.from)})` : `${action}(${id(event.to)})`
    case "LoseLearner":
      return `${action}(${id(event.leader)}, ${id(event.learner)})`
    case "Cut":
    case "Heal":
      return `${action}(${id(event.a)}, ${id(event.b)})`
    case "Lead":
    case "Propose":
    case "LeaveOffice":
      return `${action}(${id(event.server)})`
    default:
      return `${action}(${id(event.server)})`
  }
}

/** `mutant` changes the code, and `specified` the specification. */
export const zabSides = async (
  bound: BoundName,
  mutant?: ZabMutantName,
  specified: readonly ZabMutantName[] = [],
): Promise<Sides<World>> => {
  const first = firstWorld(boundNamed(bound), mutant === undefined ? protocol : zabMutantNamed(mutant).decorate(protocol))
  const { oracle } = await (isModel(bound) && specified.length === 0 ? loadModelNamed(bound) : specificationOf(first, specified))
  const packing = new Packing(first.stage)
  return {
    oracle,
    first,
    abstraction,
    keyOf: (world) => packing.pack(world).join(),
    steps: (before) =>
      candidates(before).flatMap((event) => {
        const { world, action } = applyEvent(before, event)
        return action === "Ignore" ? [] : [{ name: stepName(event, action), world }]
      }),
  }
}
