/** The campaign finds every mutant, and a stored run shows its violation again. */
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { mutantsCommand, readRecords } from "../../../../properties/campaigns/elections/mutants.ts"
import { readOptions } from "../../../../properties/campaigns/elections/main.ts"
import { electionWalk, liveness } from "../../../../properties/campaigns/elections/walk.ts"
import { mutantNamed, type MutantName, mutantNames } from "../../../../properties/worlds/elections/mutants/election.ts"
import { electionRun, findings, repeatElections } from "../../worlds/elections/runs.ts"

const records = readRecords()
const corpus = findings.readCorpus()

describe("the mutants of the election", () => {
  it("are all in the stored results of the campaign", () => {
    for (const name of mutantNames) {
      const record = records[name]
      const { breaks } = mutantNamed(name)
      if (breaks === undefined) expect(record).toHaveProperty("survives")
      else expect(record).toMatchObject({ property: breaks })
    }
  })

  it("have short runs in the corpus", () => {
    const files = corpus.map(({ file }) => file)
    for (const record of Object.values(records)) {
      if ("survives" in record) continue
      expect(files).toContain(record.file)
      expect(record.length).toBeLessThan(25)
    }
  })

  it.each<MutantName>(["MarkerEarly", "VoteOrderNotTotal"])("show %s again from the seed that was recorded", async (mutant) => {
    const record = records[mutant]
    if (record === undefined || "survives" in record) throw new Error(`${mutant} has no record`)
    const { property, replay: seed, path, length } = record
    const finding = await repeatElections({ seed, path }, { mutant, only: property })
    expect(finding).toMatchObject({ property, seed, path })
    expect(finding?.events).toHaveLength(length)
  })

  it("leave traces that the specification does not allow, except for one control", async () => {
    for (const mutant of mutantNames) {
      if (mutant === "AdoptEqualVote") continue
      const stored = corpus.find(({ finding }) => finding.mutant === mutant && !liveness.includes(finding.property))?.finding
      const runs = stored === undefined ? await Promise.all([1, 2, 3, 4].map((seed) => electionRun(seed, { mutant }))) : [stored]
      const results = await Promise.all(
        runs.map(({ constants, events }) =>
          electionWalk.compare(findings.beginningOf({ constants, mutant }), events.slice(0, 200), { mutant }),
        ),
      )
      const isRejected = results.some(({ rejected }) => rejected !== undefined)
      expect({ mutant, isRejected }).toEqual({ mutant, isRejected: mutant !== "NoFinalizeWait" })
    }
  })
})

it.each([["--nonsense"], ["--batches", "0"], ["--seed", "soon"]])("the command refuses %s", async (...args) => {
  expect(await mutantsCommand(args)).toBe(2)
})

describe("FinalVotesAgree", () => {
  it("ignores the votes that a server gave before it returned to an earlier round", async () => {
    // An earlier version has stored this run.
    const { replay } = readOptions(["--replay", fileURLToPath(new URL("taken-back.json", import.meta.url))])
    if (typeof replay !== "object" || !("stored" in replay)) throw new Error("the file contains no run")
    const { stored } = replay
    expect(stored).toMatchObject({ property: "FinalVotesAgree", constants: { history: true } })
    expect(stored.mutant).toBeUndefined()
    expect(await findings.violatesAgain(stored)).toBe(false)
    expect((await electionWalk.compare(findings.beginningOf(stored), stored.events, stored)).rejected).toBeUndefined()
  })
})
