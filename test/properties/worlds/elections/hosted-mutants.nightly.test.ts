// Campaigns and explorations find the mutants of the election also if the changed state machine runs as a subject.
import { describe, expect, it } from "vitest"
import { openSubject } from "../../../../properties/engine/subject/subject.ts"
import { explore } from "../../../../properties/worlds/elections/explorer/exploration.ts"
import type { Limits } from "../../../../properties/engine/explorer/search.ts"
import { type MutantName, mutantNamed, mutantNames } from "../../../../properties/worlds/elections/mutants/election.ts"
import { anySafety } from "../../../../properties/engine/conformance.ts"
import { readRecords } from "../../../../properties/campaigns/elections/mutants.ts"
import { moduleWith } from "../modules.ts"
import { electionRun, firstFinding } from "./runs.ts"

const records = readRecords()
const faulty = mutantNames.filter((name) => mutantNamed(name).breaks !== undefined)
const controls = mutantNames.filter((name) => mutantNamed(name).breaks === undefined)

const subjectOf = async (name?: MutantName): Promise<string> => {
  const { file } = await openSubject(moduleWith("election", `electionPart(${name === undefined ? "" : `"${name}"`})`))
  return file
}

const limits: Limits = { maxStates: 1_000_000, timeoutSeconds: 3600 }
const callbacks = { nowMs: () => 0, pause: async () => undefined, isInterrupted: () => false, report: () => undefined }

describe("a subject that is the election", () => {
  it.each(faulty)("with the fault %s violates the property that the campaign has found", async (name) => {
    const record = records[name]
    if (record === undefined || "survives" in record) throw new Error(`${name} has no record`)
    const { property } = record
    expect(await firstFinding(200, { subject: await subjectOf(name), only: property, courses: 8, shrinkSeconds: 0 })).toMatchObject({
      property,
    })
  })

  it.each([undefined, ...controls])("violates no safety property: %s", async (name) => {
    const subject = await subjectOf(name)
    for (let seed = 0; seed < 24; seed++) {
      const { violated } = await electionRun(Math.floor(seed / 4), { subject, only: anySafety }, String(seed % 4))
      expect([seed, violated]).toEqual([seed, undefined])
    }
  })

  it("has the result of the protocol in an exploration, without the states in which a notification is put back", async () => {
    const task = { bound: "established", mutant: undefined, properties: undefined } as const
    const [own, hosted] = [
      await explore(task, 1, limits, callbacks),
      await explore({ ...task, subject: await subjectOf() }, 1, limits, callbacks),
    ]
    expect([hosted.outcome, own.distinct, hosted.distinct]).toEqual([own.outcome, 37_273, 28_932])
  })
})
