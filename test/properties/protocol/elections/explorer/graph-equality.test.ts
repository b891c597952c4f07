// Within a bound, the code has exactly the steps of the specification: both have the same initial states, states and steps, with the same
// action names and parameters. The states of the code are compared as the specification's variables. Steps that change none of these
// variables are compared, too.
import { describe, expect, it } from "vitest"
import type { BoundName } from "../../../../../properties/protocol/elections/bounds/bounds.ts"
import { mutantNamed, type MutantName } from "../../../../../properties/mutants/registry.ts"
import { protocol } from "../../../../../properties/protocol/elections/world/world.ts"
import type { Rules } from "../../../../../properties/protocol/elections/world/quorum-peer.ts"
import { deep, isSlow, quick, slow } from "../../../../deep.ts"
import { codeGraph, missing, modelOf, numbersOf, specGraph } from "./spec-graph.ts"

const compare = async (bound: BoundName, rules: Rules): Promise<number> => {
  const { oracle } = await modelOf(bound)
  const spec = specGraph(oracle, 200_000)
  const code = codeGraph(bound, oracle, numbersOf(spec), rules)
  expect(code.initial).toEqual(spec.initial)
  expect({ onlyInSpec: missing(spec.states, code.states), onlyInCode: missing(code.states, spec.states) }).toEqual({
    onlyInSpec: [],
    onlyInCode: [],
  })
  expect({ onlyInSpec: missing(spec.edges, code.edges), onlyInCode: missing(code.edges, spec.edges) }).toEqual({
    onlyInSpec: [],
    onlyInCode: [],
  })
  return code.edges.size
}

describe("the state graph of the code", () => {
  it.each<BoundName>([
    ...quick<BoundName>("weighted"),
    ...slow<BoundName>("crash", "send-queues", ...deep<BoundName>("observer", "established", "cut", "mixed-disks", "loss")),
  ])("is equal to that of the model %s", async (bound) => {
    expect(await compare(bound, protocol)).toBeGreaterThan(10_000)
  })

  it.each(slow<MutantName>("NoFinalizeWait"))("is equal to that of the specification with the mutant %s", async (name) => {
    const { decorate, bound } = mutantNamed(name)
    expect(await compare(bound, decorate(protocol))).toBeGreaterThan(10_000)
  })

  it.skipIf(isSlow)("differs from that of the model if a rule is changed", async () => {
    const { decorate } = mutantNamed("StaleVoteEpoch")
    await expect(compare("weighted", decorate(protocol))).rejects.toThrow(/onlyInSpec/)
  })
})
