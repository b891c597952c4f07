/** The further properties of properties/invariants.ts fail for their mutants. */
import { describe, expect, it } from "vitest"
import { optionsIn } from "../../../../properties/campaigns/invariants/options.ts"
import { siblings } from "../../../../properties/campaigns/invariants/siblings.ts"
import { check } from "./invariant-check.ts"
import { expectBroken, type Row } from "./invariant-mutant-check.ts"

describe("a mutant", () => {
  it.each<Row>([
    ["OneLeaderPerEpoch", "EpochFromLog", /VIOLATED: OneLeaderPerEpoch [^]* is false for:/],
    ["Progress", "NoElectionTimer", /VIOLATED: Progress [^]* state=LOOKING[^]* time passes/],
    ["RecoveryIsPrefix", "AckBeforeFlush", /VIOLATED: AckedIsDurable [^]*power lost[^]* is false for:/],
  ])("breaks the guarantee %s: %s", expectBroken)

  it("is found at its cause if no guarantee is named, and the printed command repeats that", async () => {
    const { finding, report = "" } = await check("Progress", { seed: 1, runs: 100 }, "VotesWithPromise")
    expect(finding?.property).toBe("VotesWithItsDisk")
    expect(finding?.events.length).toBeLessThan(20)
    const [, args = ""] = /Repeat with: npm run campaign -- invariants (.*)/.exec(report) ?? []
    const { replay, path, of, mutant, only } = optionsIn(args.split(" "))
    expect((await check(of!, { seed: Number(replay), path, runs: 1 }, mutant, only)).finding).toEqual(finding)
  })
})

it("a violation in a short run has the command of that run's own campaign", async () => {
  const { finding } = await siblings.zab.play({ seed: 1, runs: 500 }, "LeaderEpochLate")
  expect(finding?.property).toBe("EpochFilesSane")
  expect((await siblings.zab.violationOf(finding!)).again).toContain(`campaign -- zab --replay ${finding?.seed} --path ${finding?.path}`)
})
