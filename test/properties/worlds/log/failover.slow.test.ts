// The failovers go through all combinations, and reveal bugs that need one of them. No random fault helps.
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { combinationsOf, combinationText } from "../../../../properties/campaigns/log/combinations.ts"
import { conditions } from "../../../../properties/campaigns/log/draws.ts"
import { failover } from "../../../../properties/campaigns/log/failover.ts"
import { logWalk } from "../../../../properties/campaigns/log/walk.ts"
import { searchRuns } from "../../../../properties/engine/walk/play.ts"
import type { Script } from "../../../../properties/engine/walk/scenarios.ts"
import { runScenario } from "../../../../properties/engine/walk/walk.ts"
import type { Event, World } from "../../../../properties/worlds/log/world.ts"
import { type Bug, raftWith } from "./raft.ts"

const options = { mutant: undefined, only: undefined, validate: 0, servers: 3, progressMs: 30_000 }
const walkWith = (bug: Bug | undefined): typeof logWalk => ({ ...logWalk, beginning: (constants) => raftWith(bug, constants) })
const changes = { supportsMembershipChanges: true }

/** The different verdicts of these scripts, each with another variant. */
const verdictsOf = async (bug: Bug | undefined, servers: number, scripts: readonly Script<World, Event>[]) => {
  const verdicts = new Set<string>()
  for (const [at, script] of scripts.entries()) {
    const constants = { servers, variant: 1000 * at, progressMs: 30_000 }
    verdicts.add((await runScenario(walkWith(bug), options, { constants, phases: [[script]], seed: 1 })).violated ?? "pass")
  }
  return [...verdicts]
}

it("a campaign covers each combination once before it repeats one, and reports that", async () => {
  const total = combinationsOf(3, changes).length
  const walk: typeof logWalk = {
    ...walkWith(undefined),
    scenarios: (given, seed) => logWalk.scenarios(given, seed).map((one) => ({ ...one, phases: one.phases.slice(0, -1) })),
  }
  const [tally, sum] = [walk.counters.empty(), walk.counters.empty()]
  expect(await searchRuns(walk, options, { seed: 1, runs: 2 * total }, tally)).toBeUndefined()
  walk.counters.add(sum, tally)
  walk.counters.add(sum, tally)
  expect(Object.values(sum.failovers[3]!.runs)).toEqual(Array.from({ length: total }, () => 2))
  expect(walk.report.summary(sum, options).lines[0]).toBe(`failover combinations: ${total} of ${total} with 3 servers`)
})

it("a combination is not covered if the library ignores its membership change", async () => {
  const walk: typeof logWalk = {
    ...walkWith(undefined),
    step: (world, event) => logWalk.step(world, event._tag === "Reconfigure" ? { _tag: "Compact", server: event.server } : event),
  }
  const combinations = [false, true].map((leaves) => combinationsOf(3, changes).find((one) => one.removesLeader === leaves)!)
  const given = fc.sample(conditions, { seed: 1, numRuns: 1 })[0]!
  const constants = { servers: 3, variant: 0, progressMs: 30_000 }
  const marked: boolean[] = []
  for (const one of combinations) {
    const { events } = await runScenario(walk, options, { constants, phases: [[failover(one, given)]], seed: 1 })
    marked.push(events.some(({ _tag }) => _tag === "Failover"))
  }
  expect(marked).toEqual([true, false])
})

it.each([
  [3, [55, 124, 154]],
  [5, [42, 142, 342]],
])("the combinations of %i servers grow with the capabilities", (servers, counts) => {
  const lists = [{}, { ...changes, stopsRemovedServers: true }, changes].map((declared) => combinationsOf(servers, declared))
  expect(lists.map((list) => new Set(list.map(combinationText)).size)).toEqual(counts)
})

describe("an injected bug", () => {
  const failovers = (servers: number, pattern: RegExp) => {
    const chosen = combinationsOf(servers, changes).filter((one) => pattern.test(combinationText(one)))
    const given = fc.sample(conditions, { seed: 1, numRuns: chosen.length })
    return chosen.map((one, at) => failover(one, given[at]!))
  }

  it.each<[Bug, string, number, RegExp]>([
    ["a learner does not vote", "Progress", 3, /^crash, .*current voter, lagging promoted/],
    ["a learner gets no entries", "Progress", 5, /^crash, requests sent: (current voter, ){3}lagging learner/],
    ["a server with a higher term refuses a longer log", "Progress", 3, /^crash, .*current voter, outdated voter/],
    [
      "a learner confirms reads",
      "Linearizable",
      5,
      /^unnoticed partition, .*(current voter, ){2}current learner, affected current learner/,
    ],
  ])("where %s violates %s", async (bug, property, servers, pattern) => {
    const scripts = failovers(servers, pattern)
    expect(await verdictsOf(bug, servers, scripts)).toContain(property)
    expect(await verdictsOf(undefined, servers, scripts)).toEqual(["pass"])
  })

  it("where a transfer only ends the leadership violates Progress, unless that is a backoff", async () => {
    const scripts = Array.from({ length: 8 }, (): Script<World, Event> => () => [{ _tag: "Transfer", server: 1, leader: 2 }])
    expect(await verdictsOf("a transfer only ends the leadership", 3, scripts)).toContain("Progress")
    expect(await verdictsOf("a transfer soon after an election only ends the leadership", 3, scripts)).toEqual(["pass"])
    expect(await verdictsOf(undefined, 3, scripts)).toEqual(["pass"])
  })
})
