/**
 * Explores server state machines within the small bounds. All properties must hold. The numbers of
 * states are fixed, so that a change of the explored behavior is noticed.
 */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import type { BoundName } from "../../../../properties/worlds/machine/bounds.ts"
import { codeOf, type Event, eventOf, tags } from "../../../../properties/worlds/machine/events.ts"
import { beginningOf, explore } from "../../../../properties/worlds/machine/exploration.ts"
import { formulaChecks } from "../../../../properties/worlds/machine/judging.ts"
import { loadFormulas } from "../../../../properties/worlds/machine/specification.ts"
import { serverProperties } from "../../../../properties/worlds/machine/invariants.ts"
import { Packing } from "../../../../properties/worlds/machine/packing.ts"
import { after, possible, settled } from "../../../../properties/worlds/machine/running.ts"
import { first as allDown } from "../../../../properties/worlds/machine/world.ts"
import { silence } from "../../engine/explorer/quietly.ts"
import { expectHolds, limits } from "./exploration-check.ts"

describe("server state machines", () => {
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
  ])("hold all properties within the bound %s", expectHolds)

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

describe("the properties of server state machines", () => {
  it("are those that spec/properties.md describes", () => {
    const page = readFileSync(new URL("../../../../spec/properties.md", import.meta.url), "utf8")
    const [, section = ""] = /\n## Server state machines\n(.*?)\n## /s.exec(page) ?? []
    expect(serverProperties).toEqual([...section.matchAll(/^\| `(\w+)`/gm)].map(([, name]) => name))
  })
})

describe("EpochsNeverRegress", () => {
  it("is a property of every step, also of those that lead to known states", async () => {
    const serving = beginningOf({ bound: "crash", mutant: undefined, properties: undefined })
    const packing = new Packing(serving.stage)
    const [early, late] = [packing.pack(allDown(serving.stage)), packing.pack(serving)]
    const { violatedByStep } = formulaChecks(packing, (await loadFormulas())(serving))
    const everything = -1
    expect(violatedByStep?.(everything, late, 0, early, 0)).toEqual([])
    expect(violatedByStep?.(everything, early, 0, late, 0)).toEqual(["EpochsNeverRegress"])
  })
})

describe("the code of an event", () => {
  it("is different for each event", () => {
    const events = tags.flatMap((_tag) => [0, 3].flatMap((server) => [0, 2, 9].map((other): Event => ({ _tag, server, other }))))
    for (const event of events) expect(eventOf(codeOf(event))).toEqual(event)
    expect(new Set(events.map(codeOf)).size).toBe(events.length)
  })
})
