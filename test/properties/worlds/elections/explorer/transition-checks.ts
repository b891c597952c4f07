/** Compares the cached transitions and the fingerprints of the search with calculated ones. */
import { expect } from "vitest"
import { abstraction } from "../../../../../properties/worlds/elections/abstraction/state.ts"
import { type Bound, type BoundName, boundNamed, firstWorld } from "../../../../../properties/worlds/elections/bounds/bounds.ts"
import { codeOf } from "../../../../../properties/worlds/elections/explorer/event-code.ts"
import { fingerprint, graphOf } from "./graph.ts"
import { mutantNamed } from "../../../../../properties/worlds/elections/mutants/election.ts"
import { enabled, variantsOf } from "../../../../../properties/worlds/elections/world/enabled.ts"
import { type Event, applyEvent } from "../../../../../properties/worlds/elections/world/step.ts"
import { protocol } from "../../../../../properties/worlds/elections/world/world.ts"
import type { Rules } from "../../../../../properties/worlds/elections/world/quorum-peer.ts"
import { modelOf } from "../../../../../properties/commands/explore/drift/elections.ts"

export const all = Number.POSITIVE_INFINITY

/** A bound with more kinds of events than any model. Its state space is too large to be explored completely. */
const wild: Bound = {
  ...boundNamed("crash-repeats"),
  timely: false,
  sendModes: "either",
  late: [3],
  maxRound: 2,
  budget: { crash: 2, cut: 2, loss: 1 },
  history: true,
}

export const bounds: readonly (readonly [what: BoundName | "wild" | "wild and timely with an observer", Rules, Bound, number])[] = [
  ["loss", protocol, boundNamed("loss"), all],
  ["cut-two-terms", protocol, boundNamed("cut-two-terms"), all],
  ["send-queues", protocol, boundNamed("send-queues"), all],
  ["crash", protocol, boundNamed("crash"), all],
  ["observer", protocol, boundNamed("observer"), all],
  ["mutant-no-finalize-wait", mutantNamed("NoFinalizeWait").decorate(protocol), boundNamed("mutant-no-finalize-wait"), all],
  ["wild", protocol, wild, 5_000],
  ["wild and timely with an observer", protocol, { ...wild, timely: true, late: [], servers: 4, firstObserver: 4 }, 5_000],
]

export const expectSameTransitions = (_name: string, rules: Rules, bound: Bound, most: number): void => {
  const first = firstWorld(bound, rules)
  const { packing, expanded, world, row, edges } = graphOf(first, most)
  expect(edges.length).toBeGreaterThan(expanded)
  let edge = 0
  for (let state = 0; state < expanded; state++) {
    const from = world(state)
    const events = enabled(from).flatMap((event) => variantsOf(from, event))
    const known = []
    for (; edges[edge]?.from === state; edge++) known.push(edges[edge])
    if (known.map((one) => codeOf(one?.event as Event)).join() !== events.map(codeOf).join())
      expect(known.map((one) => one?.event)).toEqual(events)
    for (const [i, event] of events.entries()) {
      const { world: to, action } = applyEvent(from, event)
      const direct = packing.pack(to)
      const to2 = known[i]?.to ?? -1
      if (known[i]?.action !== action || direct.join() !== row(to2).join())
        expect({ event, action: known[i]?.action, row: row(to2) }).toEqual({ event, action, row: direct })
    }
  }
  expect(edge).toBe(edges.length)
}

export const expectDistinctFingerprints = async (name: BoundName): Promise<void> => {
  const { oracle } = await modelOf(name)
  const { packing, size, world, row } = graphOf(firstWorld(boundNamed(name), protocol), all)
  const meanings = new Set<string>()
  const prints = new Set<string>()
  for (let state = 0; state < size; state++) {
    meanings.add(oracle.key(oracle.state(abstraction(world(state)))).join(" "))
    prints.add(`${fingerprint(packing, row(state), false)} ${fingerprint(packing, row(state), true)}`)
  }
  expect(size).toBeGreaterThan(10_000)
  expect({ meanings: meanings.size, prints: prints.size }).toEqual({ meanings: size, prints: size })
}
