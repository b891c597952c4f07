/** A regression case tries other timings until it reaches its witness. */
import * as Schema from "effect/Schema"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { type ExemptionName, exemptions } from "../../../properties/engine/exemptions.ts"
import { runScenarios } from "../../../properties/engine/scenarios/command.ts"
import { defineCampaign } from "../../../properties/engine/scenarios/definition.ts"
import { createPlayer } from "../../../properties/engine/scenarios/player.ts"
import { replayStored, type Witness } from "../../../properties/engine/scenarios/stored.ts"
import { natural, validated } from "../../../properties/engine/validation.ts"
import { violation } from "../../../properties/engine/violation.ts"

/** The seed `reaching` has the witness, and the unchanged code fails with the seed `failing`. */
const campaignWith = (reaching: number, failing?: number) =>
  defineCampaign({
    expected: { race: "" },
    name: "timings",
    about: "",
    mutants: ["Racy", "Other"],
    scenarios: () => undefined,
    read: (stored) => validated(Schema.Struct({ seed: natural }), stored),
    reseeded: (_, seed) => ({ seed }),
    properties: ["Safe", "Live"],
    play: ({ seed }, { code: { mutant }, without }) => ({
      violations: seed === ((mutant ?? without) === undefined ? failing : reaching) ? [violation("Safe", `seed ${seed}`)] : [],
      reached: seed === reaching ? { race: 1 } : {},
    }),
  })

/** Replays a case with the stored seed 100. */
const replay = (witness: Witness, reaching: number, failing?: number) => {
  const campaign = campaignWith(reaching, failing)
  return replayStored(campaign, createPlayer(campaign), { campaign: "timings", about: "", witness, scenario: { seed: 100 } }, 5)
}

const point = { reaches: ["race"] }
const mutant = { mutant: "Racy", property: "Safe" }

it.each([point, mutant])("stops at the first timing with the witness %j", async (witness) => {
  expect(await replay(witness, 100)).toEqual({ violations: [], missed: [], attempts: 1, scenario: { seed: 100 } })
  expect(await replay(witness, 3)).toEqual({ violations: [], missed: [], attempts: 4, scenario: { seed: 3 } })
})

it.each([
  [point, 'the run does not reach "race"'],
  [mutant, "the run does not violate Safe with the mutant Racy"],
])("fails if no timing has the witness %j", async (witness, text) => {
  expect(await replay(witness, 5)).toMatchObject({ violations: [], missed: [text], attempts: 5 })
})

it.each([
  [point, 100, 1],
  [point, 2, 3],
  [mutant, 100, 1],
  [mutant, 3, 4],
])("with the witness %j, fails if the unchanged code violates a property with the seed %i", async (witness, failing, attempts) => {
  expect(await replay(witness, 3, failing)).toMatchObject({ violations: [`Safe: seed ${failing}`], attempts })
})

/** Runs `--replay FILE` for a file with the stored seed 100, and returns its JSON report with the exit code. */
const replayFile = async (head: object, campaign: ReturnType<typeof campaignWith>, ...more: readonly string[]) => {
  const folder = mkdtempSync(join(tmpdir(), "timings-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, "run.json")
  writeFileSync(file, JSON.stringify({ campaign: "timings", about: "", ...head, scenario: { seed: 100 } }))
  const [written, remarks] = [vi.spyOn(console, "log").mockReturnValue(), vi.spyOn(console, "error").mockReturnValue()]
  try {
    const code = await runScenarios(campaign, ["--replay", file, "--json", ...more])
    return { ...(JSON.parse(written.mock.calls.map(([text]) => String(text)).join("")) as object), code }
  } finally {
    written.mockRestore()
    remarks.mockRestore()
  }
}

const exemption = { without: Object.keys(exemptions)[0] as ExemptionName, property: "Safe" }

it.each([{ witness: mutant }, { mutant: "Racy" }])("--replay FILE tries other timings until the mutant of %j fails", async (head) => {
  const violations = [{ property: "Safe", scenario: { seed: 3 } }]
  expect(await replayFile(head, campaignWith(3))).toMatchObject({ code: 1, runs: 4, violations, missing: [] })
})

it.each([point, exemption])("--replay FILE passes with the first timing that has the witness %j", async (witness) => {
  expect(await replayFile({ witness }, campaignWith(100))).toMatchObject({ code: 0, runs: 1, violations: [], missing: [] })
  expect(await replayFile({ witness }, campaignWith(3))).toMatchObject({ code: 0, runs: 4, violations: [], missing: [] })
})

it("--replay FILE reports a violation in another timing", async () => {
  expect(await replayFile({ witness: point }, campaignWith(3, 2))).toMatchObject({ code: 1, violations: [{ scenario: { seed: 2 } }] })
})

it.each([
  [{ witness: point }, "race"],
  [{ witness: mutant }, "a violation of Safe with the mutant Racy"],
  [{ mutant: "Racy" }, "a violation of any property with the mutant Racy"],
  [{ witness: exemption }, `a violation of Safe without the exemption ${exemption.without}`],
])("--replay FILE does not pass if no timing has the witness of %j", async (head, missing) => {
  expect(await replayFile(head, campaignWith(64))).toMatchObject({ code: 2, runs: 64, violations: [], missing: [missing] })
})

it.each([
  ["--mutant", "Other"],
  ["--property", "Live"],
])("--replay FILE %s %s does not search for the violation of the file, and its mutant survives", async (...more) => {
  expect(await replayFile({ witness: mutant }, campaignWith(64), ...more)).toMatchObject({ code: 2, runs: 1, missing: [] })
})
