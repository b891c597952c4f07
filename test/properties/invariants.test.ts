/** The properties of properties/invariants.ts hold for the code, and each of them fails for a mutant. */
import { describe, expect, it } from "vitest"
import { violationText } from "../../properties/campaign/campaign.ts"
import type { Batch } from "../../properties/campaign/falsify.ts"
import type { InvariantName } from "../../properties/invariants.ts"
import { violationOf } from "../../properties/protocol/invariants/main.ts"
import { optionsIn } from "../../properties/protocol/invariants/options.ts"
import { counters, openInvariants, situationsOf } from "../../properties/protocol/invariants/search.ts"
import { siblings } from "../../properties/protocol/invariants/siblings.ts"
import { judged } from "../../properties/protocol/invariants/storage.ts"

/** Checks a property. `report` has the seed and the path of a violation, its shortened run, and its diagram. */
const check = async (name: InvariantName, batch: Batch, mutant?: string, only?: string) => {
  const tally = counters.empty()
  const invariants = openInvariants({ mutant, only }, () => tally)
  const finding = await invariants.check(name, batch).finally(invariants.close)
  const report = finding && violationText(finding, await violationOf(finding, { only })).join("\n")
  return { finding, report, tally }
}

const ofEnsembles = ["observers", "weights", "power loss", "one-way cut", "lost files", "several leaders", "commits in several epochs"]

describe("the code", () => {
  it.each<[InvariantName, number, readonly string[], number?]>([
    ["OneLeaderPerEpoch", 30, ofEnsembles],
    ["PrefixAgreement", 60, ofEnsembles],
    [
      "Progress",
      40,
      ["servers like Apache's", "stop or hand-over", "committed change of members", "fault at a promise", "fault at NEWLEADER"],
    ],
    ["RecoveryIsPrefix", 6, ["own snapshot", "received snapshot", "truncation", "purge"], 2],
  ])("keeps the promise %s in %d runs", async (name, runs, situations, seed = name.length) => {
    const { report, tally } = await check(name, { seed, runs })
    if (report !== undefined) expect.fail(report)
    expect(tally.runs).toBe(runs)
    // Each change of the server or the generator changes the runs of a seed, so a situation can need further ones.
    let missing = situations.filter((situation) => !(tally.sometimes[situation]! > 0))
    for (let further = 1; missing.length > 0 && further <= 20 * runs; further++) {
      const next = await check(name, { seed: 1000 * seed + further, runs: 1 })
      if (next.report !== undefined) expect.fail(next.report)
      missing = missing.filter((situation) => !(next.tally.sometimes[situation]! > 0))
    }
    expect(missing).toEqual([])
  })
})

it("the storage gets no lower epoch from a server that crashes under repair", async () => {
  expect((await check("RecoveryIsPrefix", { seed: 2_027_938_553, path: "1:7", runs: 1 })).report).toBeUndefined()
})

describe("a mutant", () => {
  // The search ends at the first violation. The limit is at least twenty times the usual number of runs.
  it.each<[InvariantName, string, RegExp]>([
    ["OneLeaderPerEpoch", "EpochFromLog", /VIOLATED: OneLeaderPerEpoch [^]* this part is false/],
    ["PrefixAgreement", "HeaderAdvances", /VIOLATED: PrefixAgreement [^]* this part is false/],
    ["Progress", "NoElectionTimer", /VIOLATED: Progress [^]* LOOKING leader=[^]* the servers run for /],
    ["RecoveryIsPrefix", "AckBeforeFlush", /VIOLATED: AckedIsDurable [^]*power lost[^]* this part is false/],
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

  it("is found at its cause if no promise is named, and the printed command repeats that", async () => {
    const { finding, report = "" } = await check("Progress", { seed: 1, runs: 100 }, "VotesWithPromise")
    expect(finding?.property).toBe("VotesWithItsDisk")
    expect(finding?.events.length).toBeLessThan(20)
    const [, args = ""] = /repeat with: npm run campaign -- invariants (.*)/.exec(report) ?? []
    const { replay, path, of, mutant, only } = optionsIn(args.split(" "))
    expect((await check(of!, { seed: Number(replay), path, runs: 1 }, mutant, only)).finding).toEqual(finding)
  })
})

it("a violation in a short run has the command of that run's own campaign", async () => {
  const { finding } = await siblings.zab.play({ seed: 1, runs: 500 }, "LeaderEpochLate")
  expect(finding?.property).toBe("EpochFilesSane")
  expect((await siblings.zab.violationOf(finding!)).again).toContain(`campaign -- zab --replay ${finding?.seed} --path ${finding?.path}`)
})

it.each([
  [0, undefined],
  [1, "RecoveryIsPrefix"],
])("the formula judges a recovered node that was never changed, and has the version %d: %s", async (version, property) => {
  const node = (zxid: number, fields: object) => ({ czxid: zxid, mzxid: zxid, pzxid: 17, version: 0, cversion: 0, owner: 0, ...fields })
  const nodes = {
    "#fn": [
      ["/", node(0, { cversion: 1 })],
      ["/a", node(17, { version })],
    ],
  }
  const found = { why: "", db: { nodes, sessions: { "#set": [] }, zxid: 17 }, base: 0, tail: [17] }
  const create = { type: "create", path: "/a", owner: 0, number: 1, paths: { "#set": [] } }
  const constants = { Operations: { "#fn": [[17, [create]]] }, Terms: [{ history: [17] }], Parents: { "#fn": [["/a", "/"]] } }
  const recoveries = [{ found, isInHistory: true, promises: [{ term: 1, count: 1 }], causes: [] }]
  expect((await judged({ constants, recoveries }))?.property).toBe(property)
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

it("a report expects only the situations of the checked properties", () => {
  expect(situationsOf(["PrefixAgreement"])).toContain("fault at a truncation")
  expect(situationsOf(["PrefixAgreement"])).not.toContain("purge")
  expect(situationsOf(["RecoveryIsPrefix"])).toContain("purge")
})
