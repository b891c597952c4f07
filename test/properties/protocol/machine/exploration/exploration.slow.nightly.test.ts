/**
 * Explores complete servers within the quick bounds. All properties must hold, and each mutant must violate its property. The numbers of
 * states are fixed, so that a change of the explored behavior is noticed.
 */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { serverMutantNamed, serverMutantNames } from "../../../../../properties/worlds/mutants/server.ts"
import type { BoundName } from "../../../../../properties/worlds/machine/bounds.ts"
import { codeOf, type Event, eventOf, tags } from "../../../../../properties/worlds/machine/events.ts"
import { beginningOf, explore, replay } from "../../../../../properties/worlds/machine/exploration.ts"
import { serverChecks, serverProperties } from "../../../../../properties/worlds/machine/invariants.ts"
import { Packing } from "../../../../../properties/worlds/machine/packing.ts"
import { after, possible, settled } from "../../../../../properties/worlds/machine/running.ts"
import { first as allDown } from "../../../../../properties/worlds/machine/world.ts"
import { deep, isNightly } from "../../../../deep.ts"
import { silence } from "../../../explorer/quietly.ts"

const limits = { maxStates: 1_000_000, timeoutSeconds: Number.POSITIVE_INFINITY }

describe("complete servers", () => {
  it.each<[BoundName, number]>([
    ["start", 2033],
    ["crash", 3868],
    ["write-cut", 1749],
    ["isolated", 12_523],
    ["pair-power", 286],
    ["pair-read-only", 436],
    ["observer", 11_159],
    ["two-txns", 2947],
    ["last-zxid", 10_045],
    ["early-end-crash", 3952],
    ["promised", 5180],
    ["write-hang", 22_743],
    ["removed-leader", 20_688],
    ["apache-snapshot", 199],
    ["apache-observer", 771],
    ["apache-truncation", 1921],
    ...deep<[BoundName, number]>(
      ["start-lagging", 3700],
      ["write-leave", 19_457],
      ["write-crash", 86_146],
      ["write-power", 118_984],
      ["early-start-delays", 168_736],
      ["start-crash", 244_526],
      ["pauses", 480_447],
      ["early-end", 846_049],
    ),
  ])("hold all properties within the bound %s", async (bound, states) => {
    const { outcome, distinct } = await explore({ bound, mutant: undefined, properties: undefined }, limits, silence)
    expect({ outcome, distinct }).toEqual({ outcome: { _tag: "Holds" }, distinct: states })
  })

  it.runIf(isNightly)("are explored by two threads as by one", async () => {
    // The levels of this bound are large enough that the threads exchange states.
    const task = { bound: "early-start-delays", mutant: undefined, properties: [] } as const
    const alone = await explore(task, limits, silence)
    const together = await explore(task, limits, silence, 2)
    expect(together).toEqual(alone)
  })

  it("are explored with caches as without", async () => {
    const task = { bound: "write-cut", mutant: undefined, properties: [] } as const
    const first = beginningOf(task)
    const packing = new Packing(first.stage)
    const keyOf = (world: typeof first): string => packing.pack(world).join()
    const known = new Set([keyOf(first)])
    for (const open = [first]; open.length > 0;) {
      const world = open.pop() ?? first
      for (const event of possible(world)) {
        const next = settled(after(world, event).world)
        const key = keyOf(next)
        if (!known.has(key)) open.push(next)
        known.add(key)
      }
    }
    const { distinct } = await explore(task, limits, silence)
    expect(distinct).toBe(known.size)
    expect(distinct).toBeGreaterThan(1000)
  })
})

describe("the properties of complete servers", () => {
  it("are those that spec/properties.md describes", () => {
    const page = readFileSync(new URL("../../../../../spec/properties.md", import.meta.url), "utf8")
    const [, section = ""] = /\n## Complete servers\n(.*?)\n## /s.exec(page) ?? []
    expect(serverProperties).toEqual([...section.matchAll(/^\| `(\w+)`/gm)].map(([, name]) => name))
  })
})

describe("EpochsNeverRegress", () => {
  it("is a property of every step, also of those that lead to known states", () => {
    const serving = beginningOf({ bound: "crash", mutant: undefined, properties: undefined })
    const packing = new Packing(serving.stage)
    const [early, late] = [packing.pack(allDown(serving.stage)), packing.pack(serving)]
    const { violatedByStep } = serverChecks(packing)
    const everything = -1
    expect(violatedByStep?.(everything, late, 0, early, 0)).toEqual([])
    expect(violatedByStep?.(everything, early, 0, late, 0)).toEqual(["EpochsNeverRegress"])
  })
})

// `npm test` repeats a stored run of each mutant.
describe.runIf(isNightly)("the mutants of complete servers", () => {
  it.each(serverMutantNames)("%s violates its property in the last state of a shortest run", async (mutant) => {
    const { bound, breaks, steps } = serverMutantNamed(mutant)
    const task = { bound, mutant, properties: [breaks] }
    const { outcome } = await explore(task, limits, silence)
    if (outcome._tag !== "Violated") throw new Error(`${mutant} was not found: ${outcome._tag}`)
    expect(outcome.properties).toEqual([breaks])
    expect(outcome.path).toHaveLength(steps)
    expect(replay(task, outcome.path).length).toBeGreaterThanOrEqual(steps)
  })
})

describe("the code of an event", () => {
  it("is different for each event", () => {
    const events = tags.flatMap((_tag) => [0, 3].flatMap((server) => [0, 2, 9].map((other): Event => ({ _tag, server, other }))))
    for (const event of events) expect(eventOf(codeOf(event))).toEqual(event)
    expect(new Set(events.map(codeOf)).size).toBe(events.length)
  })
})
