// Exploration finds every mutant with its bound in the shortest possible run, trace validation rejects this run, and the controls pass. The
// stored results agree with the present code.
import { describe, expect, it } from "vitest"
import { boundNamed, firstWorld } from "../../../../../properties/worlds/elections/bounds/bounds.ts"
import { judgeOf } from "../../../../../properties/worlds/elections/checks/judge.ts"
import { election } from "../../../../../properties/commands/mutants/election.ts"
import { mutantNamed, mutantNames } from "../../../../../properties/worlds/elections/mutants/election.ts"
import { stored } from "../../../../../properties/commands/mutants/mutated-protocol.ts"
import { stepsOf } from "../../../../../properties/worlds/elections/report/lines.ts"
import { protocol } from "../../../../../properties/worlds/elections/world/world.ts"
import { modelOf } from "../../../../../properties/commands/explore/drift/elections.ts"

const { exploration } = stored(election)
const { models } = stored(election)
const controls = ["NoFinalizeWait", "AdoptEqualVote"]
/** Wrong decisions of the specification that violate only liveness, which exploration does not check. */
const inSpecAlone = ["SilentMembers", "NeverResends"]

describe("the mutants of the election", () => {
  it("are the switches of the specification", () => {
    const ofElection = models.filter(({ module }) => ["Election", "ElectionHistory", "VoteOrder"].includes(module))
    const switches = new Set(ofElection.flatMap(({ mutant }) => (mutant === null ? [] : [mutant])))
    expect(new Set([...mutantNames, ...inSpecAlone])).toEqual(switches)
    expect(mutantNames.filter((name) => mutantNamed(name).breaks === undefined)).toEqual(controls)
  })

  it.each(mutantNames.filter((name) => !controls.includes(name)))(
    "%s violates the expected property, and its trace is rejected",
    (name) => {
      const result = exploration[name]
      if (result === undefined || !("killed" in result)) throw new Error(`${name} was not caught`)
      expect(result.killed.properties).toEqual([mutantNamed(name).breaks])
      expect(result.killed.trace).toHaveLength(result.killed.steps)
      expect(result.killed.rejected).not.toBeNull()
    },
  )

  it.each(mutantNames.filter((name) => !controls.includes(name) && mutantNamed(name).bound.startsWith("mutant-")))(
    "%s needs as many steps as in the specification",
    async (name) => {
      const result = exploration[name]
      const model = models.find((one) => one.model === mutantNamed(name).bound)
      if (result === undefined || !("killed" in result) || model === undefined) throw new Error(`${name} has no model`)
      const { config } = await modelOf(mutantNamed(name).bound)
      expect([...config.invariants, ...config.properties].map((one) => one.name)).toEqual(
        expect.arrayContaining([...result.killed.properties]),
      )
      expect(model.expected).toMatchObject({ verdict: "violated", property: result.killed.properties.join() })
      expect(result.killed.steps).toBe((model.expected.diameter ?? 0) - 1)
    },
  )

  it.each(controls)("%s is a control, which violates no property", (name) => {
    expect(exploration[name as keyof typeof exploration]).toHaveProperty("survived")
  })
})

describe("the stored run", () => {
  const caught = mutantNames.filter((name) => !controls.includes(name) && mutantNamed(name).breaks !== "Settles")

  it.each(caught)("of %s violates its property in the last step only, according to an independent check", async (name) => {
    const { bound, decorate, breaks } = mutantNamed(name)
    const result = exploration[name]
    if (result === undefined || !("killed" in result)) throw new Error(`${name} was not caught`)
    const events = result.killed.trace.map(({ event }) => event)
    const broken = async (rules: typeof protocol): Promise<readonly (readonly string[])[]> => {
      const first = firstWorld(boundNamed(bound), rules)
      const judge = await judgeOf(first.stage)
      return stepsOf(first, events).map(({ before, after }) => [...judge.state(after), ...judge.step(before, after)])
    }
    const byMutant = await broken(decorate(protocol))
    expect(byMutant.at(-1)).toContain(breaks)
    expect(byMutant.slice(0, -1).flat()).not.toContain(breaks)
  })
})
