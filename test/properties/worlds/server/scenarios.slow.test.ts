/** A run of full servers is plain data: it survives JSON and new faults, shrinks, and fails without its witness. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as fc from "fast-check"
import { afterAll, expect, it, onTestFinished, vi } from "vitest"
import { serverCampaigns, simulator } from "../../../../properties/campaigns/server/campaign.ts"
import { scenarioOf, scenariosOf } from "../../../../properties/campaigns/server/scenarios.ts"
import { runScenarios } from "../../../../properties/engine/scenarios/command.ts"
import { createPlayer } from "../../../../properties/engine/scenarios/player.ts"
import { playSeed } from "../../../../properties/engine/scenarios/runs.ts"
import { replayStored, type Witness } from "../../../../properties/engine/scenarios/stored.ts"
import { violation } from "../../../../properties/engine/violation.ts"
import { groupsOf } from "../../../../properties/rounds/schedule.ts"
import type { Scenario } from "../../../../properties/worlds/server/scenario.ts"

const { server } = serverCampaigns

/** Each of these faults draws a second one from the catalog. The scenario does not list those. */
const scenario: Scenario = {
  ...scenarioOf({ seed: 8, seconds: 0, conditions: ["hangs"] }),
  faults: [175, 406].map((seed) => ({
    name: "hang of the leader, and a second fault",
    seed,
    begins: "at once",
    ms: 100,
    pauseMs: 0,
    thenConverges: true,
  })),
}

const fingerprintOf = async (some: Scenario, mutant?: Parameters<typeof simulator>[0]): Promise<string> => {
  const thread = simulator(mutant)
  onTestFinished(thread.close)
  return (await thread.call("play", { scenario: some, signs: new Int32Array(1) })).fingerprint
}

it("has the same events after JSON, and after a fault is added to the code", async () => {
  const from = '  ofServer("disk error",'
  const added =
    '  ofServer("new fault", { hits: "server", effect: "harmless" }, (victim) => (victim.process.pause(), victim.process.resume)),\n'
  const edits = [{ file: "../properties/worlds/server/faults/faults.ts", from, to: added + from }]
  const usual = await fingerprintOf(scenario)
  expect(await fingerprintOf(JSON.parse(JSON.stringify(scenario)), { edits })).toBe(usual)
  // The new fault exists, and is drawn as soon as the catalog has it.
  expect(await fingerprintOf({ ...scenario, catalog: { "new fault": 1, ...scenario.catalog } }, { edits })).not.toBe(usual)
})

it("most runs have one cycle of faults, but some have more, as all runs of soak do", () => {
  const shortRunsOf = (campaign: Scenario["campaign"]): number =>
    fc
      .sample(scenariosOf(campaign, []), { seed: 1, numRuns: 100, unbiased: true })
      .filter(({ faults }) => groupsOf(faults).filter(([{ thenConverges }]) => thenConverges).length === 1).length
  for (const campaign of ["server", "service", "members"] as const) {
    expect(shortRunsOf(campaign), campaign).toBeGreaterThan(65)
    expect(shortRunsOf(campaign), campaign).toBeLessThan(95)
  }
  expect(shortRunsOf("soak")).toBe(0)
})

it("shrinks to the faults and conditions that its violation needs", async () => {
  const scenarios = scenariosOf("soak", ["acl", "amounts", "aimed"])
  const [long] = fc.sample(scenarios, { seed: 1, numRuns: 1, unbiased: true })
  const needed = [long!.faults[3]!, long!.faults[17]!]
  const play = async (given: unknown) => {
    const { faults, conditions } = given as Scenario
    const fails = "aimed" in conditions && needed.every(({ seed }) => faults.some((one) => one.seed === seed))
    return { violations: [violation(fails ? "Converges" : "LeaderStays", "")], reached: {} }
  }
  const found = await playSeed({ play, close: async () => undefined }, { seed: 1, scenarios, attempts: 60 })
  expect(found?.scenario).toEqual({ ...long, faults: needed, conditions: { aimed: long!.conditions.aimed } })
})

const correct = createPlayer(server)
afterAll(correct.close)

it.each<readonly [Witness, readonly string[]]>([
  [{ reaches: ["starts"] }, []],
  [{ reaches: ["starts", "kill the leader"] }, ['the run does not reach "kill the leader"']],
  [{ reaches: [] }, ["the run has no witness"]],
  [{ mutant: "EpochsUnsynced", property: "AdvertisedIsDurable" }, []],
  [{ mutant: "SilenceIgnored", property: "Converges" }, ["the run does not violate Converges with the mutant SilenceIgnored"]],
])("a stored run without faults and with the witness %j misses %j", async (witness, missed) => {
  const calm = { ...scenarioOf({ seed: 61, seconds: 0 }), faults: [] }
  expect(await replayStored(server, correct, { campaign: "server", about: "", witness, scenario: calm }, 2)).toMatchObject({
    violations: [],
    missed,
  })
})

it.each([
  [
    { scenario: { ...scenario, faults: [{ ...scenario.faults[0], name: "kill the leder" }] } },
    'unknown fault "kill the leder"; did you mean kill the leader?',
  ],
  [{ scenario: { ...scenario, seed: "8" } }, 'scenario.seed must be an integer, not "8"'],
  [{ campaign: "service", scenario }, "use npm run campaign -- service"],
  [{ events: [] }, "does not contain a run of the campaign server"],
])("--replay names the file and its mistake: %#", async (content, message) => {
  const folder = mkdtempSync(join(tmpdir(), "scenario-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, "run.json")
  writeFileSync(file, JSON.stringify(content))
  using errors = vi.spyOn(process.stderr, "write").mockReturnValue(true)
  expect(await runScenarios(server, ["--replay", file])).toBe(2)
  expect(String(errors.mock.calls[0]?.[0])).toContain(file)
  expect(String(errors.mock.calls[0]?.[0])).toContain(message)
})
