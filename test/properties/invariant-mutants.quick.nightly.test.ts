/** Each property of properties/invariants.ts fails for a mutant. */
import { describe, expect, it } from "vitest"
import type { InvariantName } from "../../properties/invariants.ts"
import { optionsIn } from "../../properties/campaigns/invariants/options.ts"
import { siblings } from "../../properties/campaigns/invariants/siblings.ts"
import { isNightly, nightly } from "../deep.ts"
import { check } from "./invariant-check.ts"

type Row = [promise: InvariantName, mutant: string, reason: RegExp]

describe("a mutant", () => {
  // The search ends at the first violation. The limit is at least twenty times the usual number of runs.
  it.each<Row>([
    ["PrefixAgreement", "HeaderAdvances", /VIOLATED: PrefixAgreement [^]* this part is false/],
    ...nightly<Row[]>(
      ["OneLeaderPerEpoch", "EpochFromLog", /VIOLATED: OneLeaderPerEpoch [^]* this part is false/],
      ["Progress", "NoElectionTimer", /VIOLATED: Progress [^]* LOOKING leader=[^]* the servers run for /],
      ["RecoveryIsPrefix", "AckBeforeFlush", /VIOLATED: AckedIsDurable [^]*power lost[^]* this part is false/],
    ),
  ])("breaks the promise %s: %s", async (name, mutant, reason) => {
    const { finding, report = "" } = await check(name, { seed: 1, runs: 2000 }, mutant, name)
    expect(report).toMatch(reason)
    expect(report, "has a diagram").toContain("●")
    expect(finding?.events.length).toBeLessThan(150)

    const [, args = ""] = /repeat with: npm run campaign -- invariants (.*)/.exec(report) ?? []
    const { replay, path, ...options } = optionsIn(args.split(" "))
    const seed = Number(replay)
    expect(options).toMatchObject({ names: [name], mutant })
    expect((await check(name, { seed, path, runs: 1 }, mutant, name)).finding).toEqual(finding)
    expect((await check(name, { seed, path, runs: 1 })).report).toBeUndefined()
  })

  it.runIf(isNightly)("is found at its cause if no promise is named, and the printed command repeats that", async () => {
    const { finding, report = "" } = await check("Progress", { seed: 1, runs: 100 }, "VotesWithPromise")
    expect(finding?.property).toBe("VotesWithItsDisk")
    expect(finding?.events.length).toBeLessThan(20)
    const [, args = ""] = /repeat with: npm run campaign -- invariants (.*)/.exec(report) ?? []
    const { replay, path, of, mutant, only } = optionsIn(args.split(" "))
    expect((await check(of!, { seed: Number(replay), path, runs: 1 }, mutant, only)).finding).toEqual(finding)
  })
})

it.runIf(isNightly)("a violation in a short run has the command of that run's own campaign", async () => {
  const { finding } = await siblings.zab.play({ seed: 1, runs: 500 }, "LeaderEpochLate")
  expect(finding?.property).toBe("EpochFilesSane")
  expect((await siblings.zab.violationOf(finding!)).again).toContain(`campaign -- zab --replay ${finding?.seed} --path ${finding?.path}`)
})
