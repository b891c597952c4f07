// Tests the commands of the Zab campaigns: arguments, output and exit codes.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "vitest"
import { asFromSources, executable } from "../../../cli/zk-server/process.ts"
import { UsageError } from "../../../../properties/engine/options.ts"
import { readOptions } from "../../../../properties/campaigns/zab/main.ts"
import { readZabRecords } from "../../../../properties/campaigns/zab/mutants.ts"
import { missingIn, tables } from "../../../../properties/campaigns/zab/coverage-points.ts"
import { type Tally, zabWalk } from "../../../../properties/campaigns/zab/walk.ts"

const run = async (...args: readonly string[]): Promise<{ readonly code: number | null; readonly out: string; readonly err: string }> => {
  const child = spawn(executable, ["campaign", ...args], { stdio: ["ignore", "pipe", "pipe"] })
  let [out, err] = ["", ""]
  child.stdout.on("data", (data: Buffer) => void (out += data.toString()))
  child.stderr.on("data", (data: Buffer) => void (err += data.toString()))
  const [code] = (await once(child, "close")) as [number | null]
  return { code, out: asFromSources(out), err: asFromSources(err) }
}

const bad: readonly (readonly [args: readonly string[], message: string])[] = [
  [["--seconds", "soon"], `--seconds must be an integer from 1, not "soon"`],
  [["--seconds", "1", "--minutes", "1"], "--seconds and --minutes exclude each other"],
  [["--mutant", "Nobody"], `unknown --mutant "Nobody"; choose from EpochFromLog`],
  [["--mutant", "AckBeforeFlush+Nobody"], `unknown --mutant "Nobody"`],
  [["--property", "Nothing"], `unknown --property "Nothing"; choose from safety, TypeOK`],
  [["--replay", "one"], `--replay must be an integer from 0, not "one"`],
  [["--pairs", "--mutant", "AckBeforeFlush"], "--pairs runs all mutants, so it excludes --mutant"],
  [["--what"], "unknown option --what"],
  [["--equal-steps", "--property", "NoGaps"], "excludes --equal-steps"],
]

describe("the command line", () => {
  it.each(bad)("refuses %j", (args, message) => {
    const read = (): unknown => readOptions("zab", args)
    expect(read).toThrow(UsageError)
    expect(read).toThrow(message)
  })

  it("runs for a minute in two threads by default", () => {
    expect(readOptions("soak", [])).toMatchObject({ about: "soak", threads: 2, seconds: 60, keep: true, json: false })
    expect(readOptions("soak", ["--minutes", "30"]).seconds).toBe(1800)
  })
})

const { counters } = zabWalk

/** The counts of a campaign in which everything occurred once. */
const full = (): Tally => {
  const tally = counters.empty()
  for (const name of tables.actions) tally.actions[name] = 1
  for (const name of tables.interrupted) tally.interrupted[name] = 1
  for (const name of tables.points) tally.points[name] = 1
  return tally
}

describe("the result of a campaign", () => {
  it("passes if all actions and coverage points occurred", () => {
    expect(missingIn(full())).toEqual([])
    const all = Object.values(tables).flat().length
    expect(missingIn({ ...counters.empty(), steps: 1e8 })).toHaveLength(all)
    // A short campaign need not have reached the two rarest coverage points.
    expect(missingIn(counters.empty())).toHaveLength(all - 2)
  })

  it("adds the counts of all threads", () => {
    const sum = full()
    counters.add(sum, { ...full(), runs: 3, slowest: 9 })
    expect(sum).toMatchObject({ runs: 3, slowest: 9, actions: { Lead: 2 }, points: { "log cut": 2 } })
  })
})

describe("npm run campaign", () => {
  it("reports a short campaign as JSON", async () => {
    const { code, out } = await run("zab", "--seconds", "2", "--seed", "1", "--threads", "1", "--json", "--no-keep")
    const report = JSON.parse(out) as { readonly [name: string]: unknown }
    expect(report).toMatchObject({ campaign: "zab", seed: 1, violations: [], exitCode: code })
    expect(report["runs"]).toBeGreaterThan(0)
    expect([0, 2]).toContain(code)
  })

  it("repeats the run of a violation, and prints its events and a diagram", async () => {
    const record = readZabRecords().AckBeforeFlush
    if (record === undefined || "survives" in record) throw new Error("the mutant has no record")
    const { code, out } = await run(
      "zab",
      "--replay",
      String(record.replay),
      "--path",
      record.path,
      "--mutant",
      "AckBeforeFlush",
      "--no-keep",
    )
    expect(code).toBe(1)
    expect(out).toContain(`VIOLATED: ${record.property} by the mutant AckBeforeFlush`)
    expect(out).toContain(`Repeat with: npm run campaign -- zab --replay ${record.replay} --path ${record.path} --mutant AckBeforeFlush`)
    expect(out).toMatch(new RegExp(`Shrunk\\s+to\\s+${record.length}\\s+steps\\.`))
    expect(out).toMatch(/1 {2}Lead +[●│]/)
  })

  it("does not pass a stored run that no longer reveals its mutant", async () => {
    const folder = mkdtempSync(join(tmpdir(), "zoocheck-run-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const file = join(folder, "run.json")
    const stored = JSON.parse(readFileSync("properties/corpus/zab/AckBeforeFlush-AckIsSound-565c5c3e.json", "utf8")) as {
      events: unknown[]
    }
    writeFileSync(file, JSON.stringify({ ...stored, events: stored.events.slice(0, 1) }))
    const { code, out } = await run("--replay", file)
    expect(out).toContain("but the run misses its witness\n\nnever happened:\n  a violation of AckIsSound with the mutant AckBeforeFlush")
    expect(code).toBe(2)
  })

  it("repeats a run without violation", async () => {
    const { code, out } = await run("failover", "--replay", "5", "--path", "0")
    expect(out).toMatch(/^no property is violated in the \d+ steps of run 5/)
    expect(code).toBe(0)
  })

  it("repeats all runs of a seed without a path", async () => {
    const statusOf = async (...path: readonly string[]) =>
      (await run("zab", "--replay", "506952114", "--mutant", "NeverRefuses", ...path)).code
    expect(await statusOf("--path", "0")).not.toBe(1)
    expect(await statusOf()).toBe(1)
  })

  it("prints its usage, and refuses unknown options", async () => {
    const { code, out } = await run("recovery", "--help")
    expect(code).toBe(0)
    expect(out).toContain("npm run campaign -- zab [options]")
    const wrong = await run("recovery", "--what")
    expect(wrong.code).toBe(2)
    expect(wrong.err).toContain("--help lists the options")
  })
})
