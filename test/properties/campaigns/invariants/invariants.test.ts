/** The properties of properties/invariants.ts hold for the code. */
import { describe, expect, it } from "vitest"
import type { InvariantName } from "../../../../properties/invariants.ts"
import { optionsIn } from "../../../../properties/campaigns/invariants/options.ts"
import { pointsOf, withPresentReason } from "../../../../properties/campaigns/invariants/search.ts"
import { timedWalk } from "../../../../properties/campaigns/invariants/timed/walk.ts"
import { findingsOf } from "../../../../properties/engine/walk/finding.ts"
import { check } from "./invariant-check.ts"

const ofEnsembles = ["observers", "weights", "power loss", "one-way cut", "lost files", "several leaders", "commits in several epochs"]

describe("the code", () => {
  it.each<[InvariantName, number, readonly string[], number?]>([
    ["OneLeaderPerEpoch", 30, ofEnsembles],
    ["PrefixAgreement", 60, ofEnsembles],
    [
      "Progress",
      40,
      ["servers like Apache's", "stop or handover", "committed change of members", "fault at a promise", "fault at NEWLEADER"],
    ],
    ["RecoveryIsPrefix", 6, ["own snapshot", "received snapshot", "truncation", "purge"], 2],
  ])("keeps the guarantee %s in %d runs", async (name, runs, points, seed = name.length) => {
    const { report, tally } = await check(name, { seed, runs })
    if (report !== undefined) expect.fail(report)
    expect(tally.runs).toBe(runs)
    // Each change of the server or the generator changes the runs of a seed, so a coverage point can need further ones.
    let missing = points.filter((point) => !(tally.points[point]! > 0))
    for (let further = 1; missing.length > 0 && further <= 20 * runs; further++) {
      const next = await check(name, { seed: 1000 * seed + further, runs: 1 })
      if (next.report !== undefined) expect.fail(next.report)
      missing = missing.filter((point) => !(next.tally.points[point]! > 0))
    }
    expect(missing).toEqual([])
  })
})

it("the storage gets no lower epoch from a server that crashes under repair", async () => {
  expect((await check("RecoveryIsPrefix", { seed: 2_027_938_553, path: "1:7", runs: 1 })).report).toBeUndefined()
})

describe("the command line", () => {
  it.each([
    [["--replay", "1"], "--replay needs the property"],
    [["--path", "0"], "--path needs the seed"],
    [["--mutant", "EpochInPlace", "--property", "PrefixAgreement"], "use --property RecoveryIsPrefix"],
  ])("refuses %j", (args, message) => {
    expect(() => optionsIn(args)).toThrow(message)
  })

  it("refuses a path that the seed does not have", async () => {
    await expect(check("PrefixAgreement", { seed: 1, path: "0:99999", runs: 1 })).rejects.toThrow("the seed 1 has no run 0:99999")
  })
})

it("the replay of a stored run does not repeat the reason that an earlier version had", async () => {
  const { finding } = findingsOf(timedWalk)
    .readCorpus()
    .find(({ file }) => file.includes("StatusIsTrue-148a81e1"))!
  expect(finding.difference?.join()).toContain("MustBeFree")
  expect((await withPresentReason(finding)).difference).toBeUndefined()
})

it("a report expects only the coverage points of the checked properties", () => {
  expect(pointsOf(["PrefixAgreement"])).toContain("fault at a truncation")
  expect(pointsOf(["PrefixAgreement"])).not.toContain("purge")
  expect(pointsOf(["RecoveryIsPrefix"])).toContain("purge")
})
