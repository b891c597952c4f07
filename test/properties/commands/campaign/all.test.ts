/** Runs `campaign -- all` with programs that print the results of campaigns. */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import { allCampaigns } from "../../../../properties/commands/campaign/all.ts"
import type { CampaignResult } from "../../../../properties/engine/campaign.ts"

let folder = ""
let program = ""

const violation = { property: "SessionsEndInTime", again: "npm run campaign -- lost --replay 5:30" }

/** A program that behaves according to the name of the campaign. */
const source = `
const [name, ...args] = process.argv.slice(2)
const seed = Number(args[args.indexOf("--seed") + 1])
const gaps = name === "short" ? ["it has 1 of 10 necessary runs"] : []
const print = (violations) => console.log(JSON.stringify({ campaign: name, seed, summary: args.join(" "), processorSeconds: 2, violations, gaps }))
if (name === "broken") throw new Error("the disk is full")
if (name === "killed") process.kill(process.pid, "SIGKILL")
if (name !== "mute") print(name === "lost" ? [${JSON.stringify(violation)}] : [])
process.exitCode = { quiet: 0, mute: 0, short: 2 }[name] ?? 1
`

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "campaigns-"))
  program = join(folder, "program.mjs")
  writeFileSync(program, source)
})
afterAll(() => rmSync(folder, { recursive: true }))

const run = async (storing: readonly string[], others: readonly string[], ...args: readonly string[]) => {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true)
  try {
    const code = await allCampaigns(program, storing, others, args)
    return { code, text: write.mock.calls.map(([text]) => String(text)).join("") }
  } finally {
    write.mockRestore()
  }
}

it("shares the time between the campaigns", async () => {
  const { code, text } = await run(["short"], ["quiet"], "--seconds", "20", "--seed", "7", "--threads", "1", "--no-keep", "--json")
  expect([code, JSON.parse(text)]).toMatchObject([2, { verdict: "undecided", undecided: ["short"] }])
  const { campaigns, processorSeconds } = JSON.parse(text) as { campaigns: readonly CampaignResult[]; processorSeconds: number }
  expect(processorSeconds).toBe(4)
  expect(campaigns.map(({ campaign, seed, violations }) => [campaign, seed, violations])).toEqual([
    ["quiet", 7, []],
    ["short", 7, []],
  ])
  const [first, second] = campaigns.map(({ summary }) => summary)
  expect(first).toBe("--seed 7 --seconds 10 --threads 1 --no-keep --json")
  expect(second, "gets the time that the first one left").toMatch(/^--seed 7 --seconds (?:1\d|20) --threads 1 --no-keep --json$/)
})

it("holds if all campaigns hold, and by default sets no time for them", async () => {
  const { code, text } = await run([], ["quiet"], "--seed", "7")
  expect([code, text]).toEqual([0, expect.stringMatching(/holds; --seed 7 --threads 2 --json\n\n2 s of CPU time, all properties hold/)])
})

it.each([
  ["short", "it has 1 of 10 necessary runs"],
  ["killed", "ended with SIGKILL and without a result"],
  ["mute", "ended with 0 and without a result"],
])("is undecided with the campaign %s", async (name, gap) => {
  const { code, text } = await run([name], [], "--seed", "7")
  expect([code, text]).toEqual([2, expect.stringContaining(`undecided: ${gap}`)])
})

it("a campaign without a corpus accepts --no-keep", () => {
  const main = join(import.meta.dirname, "../../../../properties/commands/campaign/main.ts")
  const { stderr } = spawnSync(process.execPath, [main, "disk", "--no-keep", "--other"], { encoding: "utf8" })
  expect(stderr).toContain("unknown option --other")
})

it("ends with the commands that repeat the violations", async () => {
  const { code, text } = await run(["lost", "short", "broken"], ["quiet"], "--seconds", "3", "--seed", "7")
  expect(code).toBe(1)
  expect(text).toContain("VIOLATED: SessionsEndInTime")
  expect(text).toContain("it has 1 of 10 necessary runs")
  expect(text).toContain("the disk is full")
  const commands = text.slice(text.indexOf("repeat with:")).trimEnd().split("\n").slice(1)
  expect(commands).toEqual([
    `  ${violation.again}`,
    expect.stringMatching(/^ {2}npm run campaign -- short --seed 7 --seconds \d+ --threads 2$/),
    expect.stringMatching(/^ {2}npm run campaign -- broken --seed 7 --seconds \d+ --threads 2$/),
  ])
})

it("refuses a duration that is given twice", async () => {
  using errors = vi.spyOn(process.stderr, "write").mockReturnValue(true)
  expect((await run([], [], "--seconds", "3", "--minutes", "1")).code).toBe(2)
  expect(String(errors.mock.calls[0]?.[0])).toContain("--seconds and --minutes exclude each other")
})
