// Checks the stored run of each Zab mutant. The mutant can take its steps, only the last state violates the invariant, and the
// specification forbids at least one step.
import { describe, expect, it } from "vitest"
import { type Killed, stored } from "../../../../../properties/commands/mutants/mutated-protocol.ts"
import { rejectionOf, zab } from "../../../../../properties/commands/mutants/zab.ts"
import type { Event } from "../../../../../properties/worlds/zab/world/step.ts"
import { zabMutantNamed, type ZabMutantName, zabMutantNames } from "../../../../../properties/worlds/zab/mutants/zab.ts"
import { abstraction } from "../../../../../properties/worlds/zab/world/abstraction.ts"
import { worldOf } from "../../../../../properties/worlds/zab/explorer/exploration.ts"
import { stepsOf } from "../../../../../properties/worlds/zab/report/lines.ts"
import { specificationOf } from "../../../../../properties/worlds/zab/checks/specification.ts"
import { silence } from "../../../engine/explorer/quietly.ts"

const { exploration, models } = stored(zab)

const killed = (name: ZabMutantName): Killed<Event> => {
  const result = exploration[name]
  if (result === undefined || !("killed" in result)) throw new Error(`${name} was not caught`)
  return result.killed
}

const controls = zabMutantNames.filter((name) => zabMutantNamed(name).breaks === undefined)
/** Mutants with the same bound follow each other, because they share the loaded specification. */
const caught = zabMutantNames
  .filter((name) => !controls.includes(name))
  .toSorted((a, b) => zabMutantNamed(a).bound.localeCompare(zabMutantNamed(b).bound))
/** Mutants that are found so quickly that the tests can search for them again. */
const soon = zabMutantNames.filter((name) => {
  const result = exploration[name]
  return result !== undefined && ("killed" in result ? result.killed.distinct : result.survived.distinct) < 4_000
})

const withoutTime = (result: object): unknown =>
  JSON.parse(JSON.stringify(result, (key, value: unknown) => (key === "seconds" ? undefined : value)))

/** Wrong decisions of the specification that have no counterpart in the code of Zab. */
const inSpecAlone = [
  // A read-only server writes transactions of its own. Those of zoocheck write none.
  "WindowNotMonotone",
  // A learner truncates its log although its disk cannot.
  "CutBelowSnap",
  // A leader knows which transactions it proposed before.
  "ResumesOwnEpoch",
  // A control: neither side is correct, and the result is.
  "DuplicateProposals",
  // In the code, one step establishes the epoch and sends UPTODATE.
  "UptodateEarly",
  // The learner is synchronized after its next connection.
  "RejoinersWait",
  // In the code, the step HearUptodate sends these acknowledgements, and has no rule for them that a mutant could replace.
  "ForgetsHeldAcks",
  // It tests the models with five voters. For the code, the equal graphs with four and five voters tie its quorums to these models.
  "OneFollowerSuffices",
  // These violate only liveness, which exploration does not check.
  "LatestAckOnly",
  "FollowsOnlyNewEpochs",
  "KeepsOffice",
  "CommitsOnlyOnAcks",
  "WaitsForRejoiners",
  "ForgetsLateLearners",
]

describe("the mutants of Zab", () => {
  it("are the mutants of the specification", () => {
    const switches = new Set(models.flatMap(({ model, mutant }) => (mutant !== null && model.startsWith("mutant-sync-") ? [mutant] : [])))
    expect([...zabMutantNames, ...inSpecAlone].toSorted()).toEqual([...switches].toSorted())
  })

  it("are all stored", () => {
    expect(Object.keys(exploration)).toEqual([...zabMutantNames])
    expect(soon.length).toBeGreaterThan(15)
  })

  it.each(caught)("%s violates the expected invariant in the last step of its run only", async (name) => {
    const { breaks, bound } = zabMutantNamed(name)
    const { properties, steps: length, trace, ...rest } = killed(name)
    expect(rest.bound).toBe(bound)
    expect(properties).toContain(breaks)
    expect(trace).toHaveLength(length)
    const first = worldOf({ bound, mutant: name, properties: undefined })
    const { oracle } = await specificationOf(first)
    const steps = stepsOf(
      first,
      trace.map(({ event }) => event),
    )
    expect(steps.map(({ action }) => action)).toEqual(trace.map(({ action }) => action))
    const broken = steps.map(({ after }) => oracle.violated(oracle.state(abstraction(after))))
    expect(broken.slice(0, -1).flat()).toEqual([])
    expect([...(broken.at(-1) ?? [])].sort()).toEqual([...properties].sort())
  })

  it.each(caught)("%s takes a step that the specification does not allow", async (name) => {
    const { bound } = zabMutantNamed(name)
    const { trace, rejected } = killed(name)
    const steps = stepsOf(
      worldOf({ bound, mutant: name, properties: undefined }),
      trace.map(({ event }) => event),
    )
    expect(rejected).not.toBeNull()
    expect(await rejectionOf(steps)).toEqual(rejected)
  })

  it.each(soon)("%s has the stored result", async (name) => {
    expect(withoutTime(await zab.resultOf(name, silence))).toEqual(withoutTime(exploration[name] ?? {}))
  })

  it.each(controls)("%s is a control, which violates no property", (name) => {
    expect(exploration[name]).toHaveProperty("survived")
  })
})
