// The search caches transitions instead of calculating each from the complete world. For every state of some bounds, these tests compare
// the cached events and results with those of `enabled` and `applyEvent`. They also check that two states have the same fingerprint only if
// they are the same state of the specification.
import { describe, expect, it } from "vitest"
import { abstraction } from "../../../../../properties/worlds/elections/abstraction/state.ts"
import { type Bound, type BoundName, boundNamed, firstWorld } from "../../../../../properties/worlds/elections/bounds/bounds.ts"
import { codeOf, eventOf } from "../../../../../properties/worlds/elections/explorer/event-code.ts"
import { fingerprint, graphOf } from "./graph.ts"
import { mutantNamed } from "../../../../../properties/worlds/mutants/registry.ts"
import { enabled, variantsOf } from "../../../../../properties/worlds/elections/world/enabled.ts"
import { type Event, applyEvent } from "../../../../../properties/worlds/elections/world/step.ts"
import { protocol } from "../../../../../properties/worlds/elections/world/world.ts"
import type { Rules } from "../../../../../properties/worlds/elections/world/quorum-peer.ts"
import { deep, isDeep, isNightly, nightly, sampled } from "../../../../deep.ts"
import { modelOf } from "../../../../../properties/commands/explore/drift/elections.ts"

const all = Number.POSITIVE_INFINITY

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

const bounds: readonly (readonly [what: BoundName | "wild" | "wild and timely with an observer", Rules, Bound, number])[] = [
  ["loss", protocol, boundNamed("loss"), all],
  ["cut-two-terms", protocol, boundNamed("cut-two-terms"), all],
  ["send-queues", protocol, boundNamed("send-queues"), all],
  ["crash", protocol, boundNamed("crash"), all],
  ["observer", protocol, boundNamed("observer"), all],
  ["mutant-no-finalize-wait", mutantNamed("NoFinalizeWait").decorate(protocol), boundNamed("mutant-no-finalize-wait"), all],
  ["wild", protocol, wild, 5_000],
  ["wild and timely with an observer", protocol, { ...wild, timely: true, late: [], servers: 4, firstObserver: 4 }, 5_000],
]

describe("cached transitions", () => {
  it.each(sampled(bounds, isNightly ? 2 : 6))("are equal to calculated ones with the bound %s", (_, rules, bound, most) => {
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
  })
})

/** Compares one of this number of states. The deep suite compares all. */
const everySo = isDeep ? 1 : 4

describe("fingerprints", () => {
  it.each<BoundName>(["observer", ...nightly("history"), ...deep<BoundName>("crash")])(
    "are equal only for equal states, with the bound %s",
    async (name) => {
      const { oracle } = await modelOf(name)
      const { packing, size, world, row } = graphOf(firstWorld(boundNamed(name), protocol), all)
      const meanings = new Set<string>()
      const prints = new Set<string>()
      for (let state = 0; state < size; state += everySo) {
        meanings.add(oracle.key(oracle.state(abstraction(world(state)))).join(" "))
        prints.add(`${fingerprint(packing, row(state), false)} ${fingerprint(packing, row(state), true)}`)
      }
      expect(size).toBeGreaterThan(10_000)
      const compared = Math.ceil(size / everySo)
      expect({ meanings: meanings.size, prints: prints.size }).toEqual({ meanings: compared, prints: compared })
    },
  )

  it.runIf(isNightly)("have few collisions even with one half only", () => {
    const { packing, size, row } = graphOf(firstWorld(boundNamed("crash"), protocol), all)
    for (const high of [false, true]) {
      const prints = new Set(Array.from({ length: size }, (_, state) => fingerprint(packing, row(state), high)))
      // Among 41,181 random 32-bit values, 0.2 collisions are expected.
      expect(size - prints.size).toBeLessThanOrEqual(3)
    }
  })
})

describe("the code of an event", () => {
  it("is decoded to the same event", () => {
    const events: readonly Event[] = [
      { _tag: "Deliver", from: 5, to: 0, replaces: -1 },
      { _tag: "Deliver", from: 0, to: 7, replaces: 0b1010_0101 },
      { _tag: "TimerEnds", server: 7, replaces: 0 },
      { _tag: "LeaveLeader", server: 1, replaces: -1 },
      { _tag: "LeaveOffice", server: 2, replaces: 3 },
      { _tag: "Establish", leader: 3, followers: 0xff },
      { _tag: "Join", server: 4 },
      { _tag: "Start", server: 5 },
      { _tag: "Crash", server: 6 },
      { _tag: "Cut", a: 1, b: 2 },
      { _tag: "Heal", a: 6, b: 7 },
      { _tag: "Lose", from: 7, to: 6 },
    ]
    expect(events.map((event) => eventOf(codeOf(event)))).toEqual(events)
    expect(new Set(events.map(codeOf)).size).toBe(events.length)
    expect(() => eventOf(15)).toThrow("no event has the number 15")
  })
})
