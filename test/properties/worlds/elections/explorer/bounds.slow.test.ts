// Each bound has the same constants and the same number of states as the model with its name.
import { describe, expect, it } from "vitest"
import { zxidNumber } from "../../../../../properties/worlds/elections/abstraction/state.ts"
import { type BoundName, boundNamed, boundNames, settingOf } from "../../../../../properties/worlds/elections/bounds/bounds.ts"
import { mutantNamed, mutantNames } from "../../../../../properties/worlds/elections/mutants/election.ts"
import { protocol } from "../../../../../properties/worlds/elections/world/world.ts"
import type { PlainData, Spec } from "../../../../../packages/tla/src/index.ts"
import { modelOf } from "../../../../../properties/commands/explore/drift/elections.ts"
import { modelNamed } from "../../../../../src/cli/spec/files.ts"
import { expectSameCounts, isSmall, pinned } from "./pinned-counts.ts"

type ConfigValue = Spec["config"]["constants"][number]["value"]

const plainOf = (value: ConfigValue): PlainData =>
  value.kind === "set" ? value.elements.map(plainOf) : value.kind === "modelValue" ? value.name : value.value

/** All other replacements are wrong decisions. */
const setUp = new Set(["Weight", "Group", "InitialDisk", "Budget"])

/** The constants of a model, whether its configuration contains their values or the names of definitions. Sets are lists. */
const constantsOf = (spec: Spec): ReadonlyMap<string, PlainData> =>
  new Map([
    ...spec.config.constants.map(({ name, value }) => [name, plainOf(value)] as const),
    ...spec.config.overrides
      .filter(({ name }) => setUp.has(name))
      .map(({ name, definition }) => [name, spec.evaluate(definition)] as const),
  ])

/** The same constants, calculated from the settings of a bound. */
const meantBy = (name: BoundName): Readonly<Record<string, PlainData>> => {
  const bound = boundNamed(name)
  const { ensemble, disks, sendModes, remembersLast, timely, maxRound, maxEpoch, budget } = settingOf(bound, protocol)
  const voters = ensemble.members.filter(({ role }) => role === "participant")
  return {
    Server: ensemble.members.map(({ id }) => id),
    Voter: voters.map(({ id }) => id),
    Weight: voters.map(({ weight }) => weight),
    Group: voters.map(({ group }) => group),
    InitialDisk: disks.map(({ currentEpoch, acceptedEpoch, lastZxid }) => ({
      epoch: currentEpoch,
      accepted: acceptedEpoch,
      zxid: zxidNumber(lastZxid),
    })),
    Late: bound.late,
    MaxRound: maxRound,
    MaxEpoch: maxEpoch,
    Budget: { ...budget },
    SendModes: sendModes === "either" ? ["queue", "replace"] : [sendModes],
    RemembersLast: remembersLast,
    Timely: timely,
  }
}

describe("a bound of the exploration", () => {
  it.each(boundNames)("%s has the constants of its model", async (name) => {
    const spec = await modelOf(name)
    expect(Object.fromEntries(constantsOf(spec))).toEqual(meantBy(name))
    const owner = mutantNames.find((mutant) => mutantNamed(mutant).bound === name && name.startsWith("mutant-"))
    expect(modelNamed(name).mutant).toBe(owner ?? null)
    expect(spec.config.overrides.some((one) => !setUp.has(one.name))).toBe(owner !== undefined)
  })

  it.each(boundNames.filter((name) => !name.startsWith("mutant-")))("%s includes the liveness properties of its model", async (name) => {
    const { config } = await modelOf(name)
    expect(config.properties.some((property) => property.name === "Settles")).toBe(boundNamed(name).live === true)
  })

  it("has stored counts for most models", () => {
    expect(pinned.length).toBeGreaterThan(15)
    expect(pinned.filter(isSmall).length).toBeGreaterThan(5)
  })

  it.each(pinned.filter(isSmall))("$name has as many states and levels as its model", expectSameCounts)
})
