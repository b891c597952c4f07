// Within a bound, the code has exactly the steps of module Synchronization: both have the same initial states, states and steps, with the
// same action names and parameters. The states of the code are compared as the specification's variables.
//
// The bounds include a crash between any two steps, a power loss while the log thread writes or flushes, a broken connection, an observer,
// and servers whose logs are behind or ahead of the leader's. The graphs must also be equal if code and specification have the same mutant.
import { describe, expect, it } from "vitest"
import { zabMutantNamed, type ZabMutantName } from "../../../../../properties/mutants/zab.ts"
import { protocol, type Rules } from "../../../../../properties/protocol/zab/world/world.ts"
import { type BoundName, boundNamed, firstWorld, isModel } from "../../../../../properties/protocol/zab/explorer/bounds.ts"
import { specificationOf } from "../../../../../properties/protocol/zab/checks/specification.ts"
import { deep, quick, slow } from "../../../../deep.ts"
import { codeGraph, missing, modelOf, specGraph } from "./spec-graph.ts"

const compare = async (bound: BoundName, rules: Rules, mutants: readonly string[] = []): Promise<{ states: number; edges: number }> => {
  const isOfModel = isModel(bound) && mutants.length === 0
  const { oracle } = isOfModel ? await modelOf(bound) : await specificationOf(firstWorld(boundNamed(bound), rules), mutants)
  const spec = specGraph(oracle, 200_000)
  const code = codeGraph(bound, rules, oracle, spec)
  expect(code.initial).toEqual(spec.initial)
  expect({ onlyInSpec: missing(spec.states, code.states), onlyInCode: missing(code.states, spec.states) }).toEqual({
    onlyInSpec: [],
    onlyInCode: [],
  })
  expect({ onlyInSpec: missing(spec.edges, code.edges), onlyInCode: missing(code.edges, spec.edges) }).toEqual({
    onlyInSpec: [],
    onlyInCode: [],
  })
  return { states: code.states.size, edges: code.edges.size }
}

describe("the state graph of Zab's code and disks", () => {
  it.each<BoundName>([
    ...quick<BoundName>("sync-power"),
    ...slow<BoundName>(
      "sync-snap",
      "observer-crash",
      ...deep<BoundName>("sync-cut", "sync-ahead", "sync-crash", "sync-three-epochs", "write-power"),
    ),
  ])("is equal to that of the specification with the bound %s", async (bound) => {
    const { states, edges } = await compare(bound, protocol)
    expect(states).toBeGreaterThan(4_000)
    expect(edges).toBeGreaterThan(10_000)
  })

  it.each<[ZabMutantName, BoundName]>([
    ...slow<[ZabMutantName, BoundName]>(
      ["SoftRestartKeepsTree", "lagging-leave"],
      ["EmptyWindowFromZero", "snap"],
      ["AckBeforeApply", "lagging-leave"],
      ...deep<[ZabMutantName, BoundName]>(
        ["KeepPartialSnap", "snap-leave"],
        ["SnapKeepsLogTail", "sync-ahead"],
        ["EpochFromLog", "lagging-leave"],
        ["SnapWhenEqual", "snap"],
        ["AckBeforeApply", "sync-lagging"],
      ),
    ),
  ])("is equal to that of the specification with the mutant %s and the bound %s", async (name, bound) => {
    const { states } = await compare(bound, zabMutantNamed(name).decorate(protocol), [name])
    expect(states).toBeGreaterThan(2_000)
  })

  it.each<[ZabMutantName, BoundName]>([
    ...slow<[ZabMutantName, BoundName]>(
      ["WindowSkipsSync", "sync-lagging"],
      ...deep<[ZabMutantName, BoundName]>(["KeepPartialSnap", "snap-leave"], ["RejoinersCount", "lagging-leave"]),
    ),
  ])("differs from that of the specification if only the code has the mutant %s", async (name, bound) => {
    await expect(compare(bound, zabMutantNamed(name).decorate(protocol))).rejects.toThrow(/onlyIn/)
  })
})
