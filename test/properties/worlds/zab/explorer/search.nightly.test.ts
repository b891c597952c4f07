// The search packs states into arrays and caches the results of steps. Compares its states, its counts of actions and its runs with those
// of a simple search.
import { describe, expect, it } from "vitest"
import { abstraction } from "../../../../../properties/worlds/zab/world/abstraction.ts"
import { protocol } from "../../../../../properties/worlds/zab/world/world.ts"
import { zabMutantNamed, type ZabMutantName } from "../../../../../properties/worlds/zab/mutants/zab.ts"
import { type BoundName, boundNamed, firstWorld } from "../../../../../properties/worlds/zab/explorer/bounds.ts"
import { explore, replay, worldOf } from "../../../../../properties/worlds/zab/explorer/exploration.ts"
import { graphOf } from "./graph.ts"
import { Packing } from "../../../../../properties/worlds/zab/explorer/packing.ts"
import { checksOf } from "../../../../../properties/worlds/zab/explorer/judging.ts"
import { loadInvariants } from "../../../../../properties/worlds/zab/checks/invariants.ts"
import { specificationOf } from "../../../../../properties/worlds/zab/checks/specification.ts"
import { silence } from "../../../engine/explorer/quietly.ts"

const limits = { maxStates: 1_000_000, timeoutSeconds: Number.POSITIVE_INFINITY }

describe("the search", () => {
  it.each<[BoundName, ZabMutantName | undefined]>([
    ["sync", undefined],
    ["observer-crash", undefined],
    ["sync-crash", undefined],
    ["sync", "AckBeforeFlush"],
    ["observer-crash", "SoftRestartKeepsTree"],
  ])("with the bound %s and %s finds all states and steps", async (bound, mutant) => {
    const task = { bound, mutant, properties: [] }
    const graph = graphOf(worldOf(task))
    const found = await explore(task, limits, silence)
    expect(found.outcome).toEqual({ _tag: "Holds" })
    expect(found.distinct).toBe(graph.size)
    const steps: Record<string, number> = {}
    for (const { action } of graph.edges) steps[action] = (steps[action] ?? 0) + 1
    expect(Object.fromEntries(found.actions)).toEqual(steps)
  })

  it("returns a path that violates the invariant in its last state only", async () => {
    const task = { bound: "sync-crash", mutant: "WindowSkipsSync", properties: ["NoGaps"] } as const
    const { outcome } = await explore(task, limits, silence)
    if (outcome._tag !== "Violated") throw new Error(`the search ended with ${outcome._tag}`)
    expect(outcome.properties).toEqual(["NoGaps"])
    const first = worldOf(task)
    const { oracle } = await specificationOf(first)
    const steps = replay(task, outcome.path)
    const broken = steps.map(({ after }) => oracle.violated(oracle.state(abstraction(after))).includes("NoGaps"))
    expect(broken.indexOf(true)).toBe(steps.length - 1)
    expect(steps).toHaveLength(outcome.path.length)
  })

  it("ends without a verdict at the limit of states", async () => {
    const found = await explore({ bound: "sync-crash", mutant: undefined, properties: [] }, { ...limits, maxStates: 1000 }, silence)
    expect(found.outcome).toEqual({ _tag: "Limit", limit: "states" })
  })

  it("reports a violation of the initial state", async () => {
    const task = { bound: "sync", mutant: undefined, properties: undefined } as const
    const first = worldOf(task)
    const packing = new Packing(first.stage)
    const judge = checksOf((await loadInvariants())(first), (rows, offset) => packing.unpack(rows, offset))
    const [server] = first.servers
    if (server === undefined) throw new Error("there is a first server")
    const broken = { ...first, servers: first.servers.with(0, { ...server, disk: { ...server.disk, current: server.disk.accepted + 1 } }) }
    expect(judge.violated(packing.pack(broken), 0)).toContain("EpochFilesSane")
  })
})

describe("the checks of rows", () => {
  // These mutants reach states that violate almost every invariant.
  const muddles: readonly (readonly [BoundName, ZabMutantName | undefined])[] = [
    ["sync", undefined],
    ["observer-crash", undefined],
    ["sync", "EpochBeforeHistory"],
    ["observer-crash", "SoftRestartKeepsTree"],
    ["observer-crash", "AckBeforeLog"],
    ["observer-crash", "CountObservers"],
    ["observer-crash", "StrictEpochCheck"],
    ["observer-crash", "LoggerOutlivesRole"],
  ]

  it.each(muddles)("agrees with the specification for the states of %s with %s", async (bound, mutant) => {
    const first = firstWorld(boundNamed(bound), mutant === undefined ? protocol : zabMutantNamed(mutant).decorate(protocol))
    const { oracle } = await specificationOf(first)
    const packing = new Packing(first.stage)
    const judge = checksOf((await loadInvariants())(first), (rows, offset) => packing.unpack(rows, offset))
    const graph = graphOf(first)
    const counts = { right: 0, broken: 0 }
    for (let state = 0; state < graph.size; state++) {
      const world = graph.world(state)
      const said = [...judge.violated(packing.pack(world), 0)].sort()
      const wanted = [...oracle.violated(oracle.state(abstraction(world)))].sort()
      if (said.join() !== wanted.join()) expect({ state, said }).toEqual({ state, said: wanted })
      counts.right += 1
      if (wanted.length > 0) counts.broken += 1
    }
    expect(counts.right).toBe(graph.size)
    if (mutant === undefined) expect(counts.broken).toBe(0)
  })
})
