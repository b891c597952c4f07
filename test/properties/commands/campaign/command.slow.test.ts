/** Runs the command as a user does: a violation, its repetition, JSON output, and wrong arguments. */
import { execFile } from "node:child_process"
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { asFromSources, executable } from "../../../cli/zk-server/process.ts"
import { validate } from "../../../../properties/worlds/elections/checks/validation.ts"

type Ran = { readonly code: number; readonly out: string; readonly err: string }

const campaign = (...args: readonly string[]): Promise<Ran> =>
  new Promise((resolve) => {
    execFile(executable, ["campaign", ...args], { maxBuffer: 1e8 }, (error, out, err) =>
      resolve({ code: error === null ? 0 : Number(error.code), out: asFromSources(out), err: asFromSources(err) }),
    )
  })

type Json = {
  readonly exitCode: number
  readonly violations: readonly {
    readonly replay: string
    readonly length: number
    readonly events: object[]
    readonly lines: string[]
    readonly diagram: string[]
  }[]
} & { readonly [key: string]: unknown }

it("npm run campaign runs invariants if no campaign is named", async () => {
  const { out } = await campaign("--seconds", "1", "--seed", "1", "--threads", "1", "--no-keep", "--json")
  expect(JSON.parse(out)).toMatchObject({ campaign: "invariants", violations: [] })
})

describe("npm run campaign -- elections", () => {
  it("writes the trace of its first run, however few runs it validates", async () => {
    const folder = mkdtempSync(join(tmpdir(), "campaign-"))
    try {
      await campaign("elections", "--seconds", "1", "--seed", "7", "--threads", "1", "--validate", "100000", "--trace", folder, "--no-keep")
      expect(readdirSync(folder)).toEqual([expect.stringMatching(/^run-\d+-0\.ndjson$/)])
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  it("finds a mutant, and prints a command that repeats the violation", async () => {
    const folder = mkdtempSync(join(tmpdir(), "campaign-"))
    try {
      const found = await campaign(
        "elections",
        "--seconds",
        "120",
        "--seed",
        "1",
        "--threads",
        "1",
        "--mutant",
        "MarkerEarly",
        "--servers",
        "2-3",
        "--no-keep",
        "--json",
        "--trace",
        folder,
        "--validate",
        "0",
      )
      expect(found.code).toBe(1)
      const json = JSON.parse(found.out) as Json
      for (const key of [
        "seed",
        "runs",
        "steps",
        "events",
        "stepsPerSecond",
        "actions",
        "sometimes",
        "missing",
        "verdict",
        "validatedSteps",
      ])
        expect(json).toHaveProperty(key)
      const [violation] = json.violations
      expect(violation).toMatchObject({ property: expect.any(String), mutant: "MarkerEarly", seed: expect.any(Number) })
      expect(violation?.lines.length).toBe(violation?.events.length)
      expect(violation?.diagram.length).toBeGreaterThan(violation?.lines.length ?? 0)
      const args = (violation?.replay ?? "").replace("npm run campaign -- ", "").split(" ")
      const again = await campaign(...args, "--json")
      expect(again.code).toBe(1)
      const [same] = (JSON.parse(again.out) as Json).violations
      expect(same).toEqual(violation)
      const text = await campaign(...args, "--verbose")
      expect(text.code).toBe(1)
      for (const line of violation?.diagram ?? []) expect(text.out).toContain(line)
      const traces = readdirSync(folder)
      expect(traces).toHaveLength(1)
      const { rejected } = await validate(readFileSync(join(folder, traces[0] ?? ""), "utf8"))
      expect(rejected).toBeDefined()
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  it("reports that one second is too short to decide", async () => {
    // A single server never reaches all coverage points, however fast the machine is.
    const { code, out } = await campaign(
      "elections",
      "--seconds",
      "1",
      "--servers",
      "5",
      // All runs then have the first ensemble of this seed, which has no observer.
      "--courses",
      "10000",
      "--threads",
      "1",
      "--seed",
      "3",
      "--validate",
      "0",
    )
    expect(code).toBe(2)
    expect(out).toContain("undecided: no property is violated, but it misses")
    expect(out).toContain("never happened:")
  })

  it("prints its usage, and refuses unknown options and campaigns", async () => {
    expect(await campaign("elections", "--help")).toMatchObject({ code: 0, out: expect.stringContaining("--replay SEED") })
    expect(await campaign("elections", "--nonsense")).toMatchObject({ code: 2, err: expect.stringContaining("--nonsense") })
    expect(await campaign("nonsense")).toMatchObject({
      code: 2,
      err: expect.stringContaining('unknown campaign "nonsense"; choose from invariants, elections, '),
    })
    expect(await campaign("differential", "--help")).toMatchObject({ code: 0, out: expect.stringContaining("--expressions N") })
  })
})
