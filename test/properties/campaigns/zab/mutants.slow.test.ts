// The stored seeds and runs of every mutant still violate the same property, and the stored failures of the protocol pass.
import { describe, expect, it } from "vitest"
import { zabMutantNamed, zabMutantNames } from "../../../../properties/worlds/zab/mutants/zab.ts"
import { runSeedOf } from "../../../../properties/engine/run-seed.ts"
import { validateTrace } from "../../../../properties/traces/embedded.ts"
import { openRun } from "../../../../properties/worlds/zab/checks/recording.ts"
import { played } from "../../../../properties/engine/shrinking.ts"
import { loadInvariants } from "../../../../properties/worlds/zab/checks/invariants.ts"
import { stepsOf } from "../../../../properties/worlds/zab/report/lines.ts"
import { take } from "../../../../properties/worlds/zab/world/enabled.ts"
import { findings, firstSeed, playZab, zabRun } from "../../worlds/zab/runs.ts"
import { found, records } from "./records.ts"

const corpus = findings.readCorpus()

describe("the stored results of the mutants", () => {
  it("contain every mutant, and every control as surviving", () => {
    for (const name of zabMutantNames) {
      const record = records[name]
      expect([name, record !== undefined && "survives" in record]).toEqual([name, zabMutantNamed(name).breaks === undefined])
    }
    expect(Object.keys(records).toSorted()).toEqual([...zabMutantNames].toSorted())
  })

  it.each(found)("$name has a shortened run in the corpus, whose trace is rejected", async ({ record }) => {
    const kept = corpus.find(({ file }) => file === record.file)
    if (kept === undefined) throw new Error(`properties/corpus/zab has no ${record.file}`)
    expect(kept.finding.events).toHaveLength(record.length)
    expect(record.length).toBeLessThanOrEqual(record.found)
    const { rejected } = await validateTrace(openRun(findings.beginningOf(kept.finding).stage, kept.finding.events))
    expect(rejected).toBeDefined()
  })

  it.each(zabMutantNames.filter((name) => zabMutantNamed(name).breaks === undefined))(
    "the control %s violates no property",
    async (name) => {
      for (let index = 0; index < 60; index++) expect((await zabRun(runSeedOf(2, index), { mutant: name })).violated).toBeUndefined()
    },
  )
})

describe("a campaign with a mutant", () => {
  it.each([undefined, "Next"])("reports steps that only the specification's Next forbids if --property is %s", async (only) => {
    const mutant = "SnapWhenEqual"
    const isForbidden = async (one: number) => (await playZab(one, { about: "catch-up", mutant, only: "Next", validate: 1 })) !== undefined
    const seed = (await firstSeed(isForbidden, 100)) ?? 1
    expect((await playZab(seed, { about: "catch-up", mutant, only, validate: 1 }))?.property).toBe(only)
  })
})

describe("a run in the corpus", () => {
  it.each(corpus.filter(({ finding: { mutant } }) => mutant === undefined))(
    "$file passes, because it is a run of the protocol",
    async ({ finding }) => {
      const initial = findings.beginningOf(finding)
      const { events } = played(take, initial, finding.events)
      const judge = (await loadInvariants())(initial)
      for (const { before, after } of stepsOf(initial, events)) expect(judge.after(before, after)).toEqual([])
      expect(await validateTrace(openRun(initial.stage, events))).toEqual({ steps: events.length, rejected: undefined })
    },
  )
})
