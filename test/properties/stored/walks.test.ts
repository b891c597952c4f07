/** Repeats the runs of state machines in properties/corpus. A run of a mutant still violates its property, and the correct code passes all runs. */
import { describe, expect, it } from "vitest"
import type { Kept, ViolatingRun } from "../../../properties/engine/corpus.ts"
import { findingsOf } from "../../../properties/engine/walk/finding.ts"
import { earlyCommitMutants } from "../../../properties/worlds/machine/mutants/early-commit.ts"
import { repairMutantNames } from "../../../properties/worlds/machine/mutants/all.ts"
import { serverMutantNames } from "../../../properties/worlds/machine/mutants/server.ts"
import { timedWalk } from "../../../properties/campaigns/invariants/timed/walk.ts"
import { logWalk } from "../../../properties/campaigns/log/walk.ts"
import { findings as elections } from "../worlds/elections/runs.ts"
import { findings as machine } from "../worlds/machine/runs.ts"
import { findings as zab } from "../worlds/zab/runs.ts"

const describeCorpus = <Finding extends ViolatingRun & { readonly reaches?: readonly string[] }>(
  name: string,
  least: number,
  findings: {
    readonly readCorpus: () => readonly Kept<Finding>[]
    readonly violatesAgain: (finding: Finding) => Promise<boolean>
    readonly pointsOf: (finding: Finding) => readonly string[]
  },
): void =>
  void describe(`the corpus of ${name}`, () => {
    const corpus = findings.readCorpus()

    it("has runs", () => {
      expect(corpus.length).toBeGreaterThan(least)
    })

    it.each(corpus)("$file violates its property only with a mutant", async ({ finding }) => {
      expect(await findings.violatesAgain(finding)).toBe(finding.mutant !== undefined)
      expect(await findings.violatesAgain({ ...finding, mutant: undefined })).toBe(false)
    })

    // The witness of the others is their mutant, or their exemption.
    it.each(corpus.filter(({ file, finding }) => finding.mutant === undefined && !file.startsWith("exempt-")))(
      "$file reaches its coverage points",
      ({ finding }) => {
        expect(finding.reaches ?? []).not.toEqual([])
        expect(findings.pointsOf(finding)).toEqual(expect.arrayContaining([...finding.reaches!]))
      },
    )
  })

describeCorpus("elections", 25, elections)
describeCorpus("Zab", 25, zab)
describeCorpus("server state machines", 10, machine)
describeCorpus("server state machines with a clock", 4, findingsOf(timedWalk))
describeCorpus("the replicated log", 0, findingsOf(logWalk))

it("the corpus of server state machines has a run for each of their mutants", () => {
  expect(machine.readCorpus().map(({ finding }) => finding.mutant)).toEqual(
    expect.arrayContaining([...serverMutantNames, ...Object.keys(earlyCommitMutants)]),
  )
})

it("a run of server state machines in the form of earlier versions is repeated", async () => {
  const { finding } = machine.readCorpus().find((one) => one.finding.mutant === "VotesBeforeFlush")!
  const constants = { ...finding.constants, remembers: true, removesLeaders: true }
  expect(await machine.violatesAgain({ ...finding, constants })).toBe(true)
})

it.each(repairMutantNames)("the corpus has a run in which the mutant %s loses a committed transaction", (name) => {
  expect(machine.readCorpus().map(({ finding }) => [finding.mutant, finding.property])).toContainEqual([name, "LeaderIsComplete"])
})

it("a replay judges all properties, and not only the one that its file names", async () => {
  const { finding } = zab.readCorpus().find((one) => one.finding.mutant === "HeaderAdvances")!
  const misnamed = { ...finding, property: "TypeOK" }
  expect([await zab.violatesAgain(misnamed), (await zab.repeated(misnamed))?.property]).toEqual([false, expect.any(String)])
})
