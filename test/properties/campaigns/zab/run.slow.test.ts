/** Simulated runs of Zab: repeatability, allowed steps, shortening, and the phase without faults at the end. */
import { describe, expect, it } from "vitest"
import { Random } from "../../../../src/base/random.ts"
import { rules as zabRules } from "../../../../src/protocol/zookeeper/zab/rules.ts"
import { played, shorten } from "../../../../properties/engine/shrinking.ts"
import { runFaultFreePhase, scenarioOf } from "../../../../properties/engine/walk/walk.ts"
import { type Constants, type TopicName, topics, zabWalk } from "../../../../properties/campaigns/zab/walk.ts"
import { stepsOf } from "../../../../properties/worlds/zab/report/lines.ts"
import { placesOf } from "../../../../properties/worlds/zab/report/words.ts"
import { candidates, mayHappen, take } from "../../../../properties/worlds/zab/world/enabled.ts"
import { type Event, applyEvent } from "../../../../properties/worlds/zab/world/step.ts"
import { protocol, type Rules, stageOf, type World } from "../../../../properties/worlds/zab/world/world.ts"
import { zabRun } from "../../worlds/zab/runs.ts"

describe("a run", () => {
  it.each(Object.keys(topics) as TopicName[])("of the topic %s depends only on its seed", async (about) => {
    const [one, again, other] = await Promise.all([5, 5, 6].map((seed) => zabRun(seed, { about })))
    expect(again?.events).toEqual(one?.events)
    expect(other?.events).not.toEqual(one?.events)
    expect(one?.events.length).toBeGreaterThan(100)
  })

  it("takes only steps that the guards allow", async () => {
    const { first, events } = await zabRun(4, { about: "elections" })
    for (const { before, event } of stepsOf(first, events)) expect(candidates(before)).toContainEqual(event)
    expect(played(take, first, events).events).toEqual(events)
  })
})

describe("a shortened run", () => {
  it("accepts the events that the guards allow", async () => {
    const { first, events } = await zabRun(8, { about: "catch-up" })
    const all = [...new Set(events.map((event) => JSON.stringify(event)))].map((text) => JSON.parse(text) as Event)
    let refused = 0
    for (const { before } of stepsOf(first, events).filter((_, at) => at % 25 === 0)) {
      const allowed = new Set(candidates(before).map((one) => JSON.stringify(one)))
      for (const one of all) {
        // A leader also reads an ACK from a learner that has left it. Events without effect are removed when the run is repeated.
        expect([one, mayHappen(before, one)]).toEqual([one, allowed.has(JSON.stringify(one))])
        if (!allowed.has(JSON.stringify(one))) refused += 1
      }
    }
    expect(refused).toBeGreaterThan(100)
  })

  it("fails without any superfluous event", async () => {
    const { first, events } = await zabRun(8, { about: "failover" })
    const establishes = (some: readonly Event[]): readonly Event[] | undefined => {
      const { events: taken, world } = played(take, first, some)
      return world.initial.length > 0 ? taken : undefined
    }
    const short = await shorten(events, establishes, { serversOf: placesOf, pairsLengthMax: 90 })
    expect(played(take, first, short).world.initial).toHaveLength(1)
    for (const left of short) expect(establishes(short.filter((event) => event !== left))).toBeUndefined()
    expect(await shorten(events, () => undefined)).toBe(events)
  })
})

const constantsOf = (seed: number): Constants =>
  scenarioOf(zabWalk, { about: "failover", mutant: undefined, only: undefined, validate: 0 }, seed).constants

/** The state of an ensemble after a phase with faults. */
const afterFaults = (seed: number, rules: Rules = protocol): World => {
  const random = new Random(seed)
  const begun = zabWalk.beginning({ ...constantsOf(seed), commitThread: true }, { mutant: undefined })
  let world: World = { ...begun, stage: stageOf({ ...begun.stage, rules }) }
  for (let step = 0; step < 300; step++) {
    const events = candidates(world).filter(({ _tag }) => _tag !== "PowerLoss" && (_tag !== "Crash" || step % 50 === 0))
    const event = events[random.between(0, Math.max(0, events.length - 1))]
    if (event !== undefined) world = applyEvent(world, event).world
  }
  return world
}

/** Runs the phase without faults, and returns its last state. */
const calm = (first: World, seed = 1) => {
  let world = first
  const { violated } = runFaultFreePhase(zabWalk, first, new Random(seed), (before, event) => (world = applyEvent(before, event).world))
  return { violated, world }
}

describe("the phase without faults", () => {
  it("ends with one leader and equal trees", () => {
    for (let seed = 1; seed <= 40; seed++) {
      const first = afterFaults(seed)
      const { violated, world } = calm(first, seed)
      expect([seed, violated]).toEqual([seed, []])
      expect(new Set(world.servers.map(({ tree }) => JSON.stringify(tree))).size).toBe(1)
      expect(world.servers[0]?.tree.slice(0, first.committed.length)).toEqual(first.committed)
    }
  })

  it("expects no further commit from a leader that has used the last zxid of its epoch, because it may resign", () => {
    let world = afterFaults(1)
    // Each phase adds a transaction. The last counter is 15.
    while (world.servers[0]?.tree.at(-1)?.zxid.counter !== 14) world = calm(world).world
    const phase = {
      steps: 0,
      world,
      take: (event: Event) => ((phase.world = applyEvent(phase.world, event).world), true),
      // All servers already serve, but some may still have disk tasks.
      until: (holds: (world: World) => boolean): boolean => phase.world === world || holds(phase.world),
    }
    expect(zabWalk.settle(phase)).toEqual([])
    expect(phase.world).not.toBe(world)
  })

  it("begins with an open connection of the leader to each server, because a leader without a quorum can lose its last transaction", () => {
    const worlds = Array.from({ length: 20 }, (_, at) => calm(afterFaults(at + 1)).world)
    const world = worlds.find(({ servers }) => servers.length > 1) ?? expect.fail("no ensemble has several servers")
    const isSettled = (one: World): boolean => {
      let result = false
      zabWalk.settle({ steps: 0, world: one, take: () => false, until: (holds) => ((result = holds(one)), false) })
      return result
    }
    const leader = world.servers.findIndex(({ peer }) => peer?.role === "LEADING")
    const cut = applyEvent(world, { _tag: "Cut", a: 0, b: Math.max(leader, 1) }).world
    expect([world, cut].map(isSettled)).toEqual([true, false])
  })

  it("reports an ensemble that never converges, because no quorum counts", () => {
    expect(calm(afterFaults(1, { ...protocol, zab: { ...zabRules, counts: () => false } })).violated).toEqual(["Converges"])
  })

  it("reports an ensemble that commits nothing, because the leader forwards no proposals", () => {
    const found = Array.from({ length: 20 }, (_, seed) =>
      calm(afterFaults(seed + 1, { ...protocol, zab: { ...zabRules, forwarded: () => false } })).violated.join(),
    )
    expect(found).toContain("StillCommits")
  })

  it("reports a lost committed transaction", () => {
    const world = afterFaults(2)
    expect(calm({ ...world, committed: [...world.committed, { zxid: { epoch: 1e6, counter: 1 }, payload: 1 }] }).violated).toEqual([
      "CommittedStays",
    ])
  })
})

it("random ensembles have all sizes and all kinds of constants", () => {
  const drawn = Array.from({ length: 400 }, (_, seed) => constantsOf(seed))
  expect(new Set(drawn.map(({ members }) => members.length))).toEqual(new Set([1, 2, 3, 4, 5, 6, 7]))
  const some = (holds: (one: Constants) => boolean): boolean => drawn.some(holds) && !drawn.every(holds)
  expect(some(({ splitFlush }) => splitFlush)).toBe(true)
  expect(some(({ commitThread }) => commitThread)).toBe(true)
  expect(some(({ windowSize }) => windowSize === 1)).toBe(true)
  expect(some(({ members }) => members.some(({ role }) => role === "observer"))).toBe(true)
  expect(some(({ members }) => members.some(({ weight, role }) => weight !== 1 && role === "participant"))).toBe(true)
  expect(some(({ members }) => members.some(({ group }) => group !== 0))).toBe(true)
})
