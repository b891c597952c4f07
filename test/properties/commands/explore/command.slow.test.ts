// Runs `npm run explore` as a user does, and checks its output and exit codes.
import { spawnSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, describe, expect, it } from "vitest"
import { asFromSources, executable } from "../../../cli/zk-server/process.ts"

const folder = mkdtempSync(join(tmpdir(), "zoocheck-explore-"))
afterAll(() => rmSync(folder, { recursive: true }))

const explore = (...args: readonly string[]): { readonly code: number | null; readonly out: string; readonly err: string } => {
  const { status, stdout, stderr } = spawnSync(executable, ["explore", ...args], { encoding: "utf8" })
  return { code: status, out: asFromSources(stdout), err: asFromSources(stderr) }
}

describe("npm run explore", () => {
  it("reports that all properties hold, the number of states, and the probability of a collision", () => {
    const { code, out } = explore("election", "--bound", "live")
    expect(out).toMatch(/^All properties hold in every reachable state\.\n\n2,381 distinct states, 6,875 generated, diameter 20, /)
    expect(out).toContain("with a probability of at most 1.5e-13.")
    expect(out).toContain("Repeat with: npm run explore -- election --bound live\n")
    expect(code).toBe(0)
  })

  it.each([
    ["restart current,down,down", 2],
    ["restart current,current,down", 0],
  ])("is undecided about a situation only if its servers do not run: %s", (situation, expected) => {
    const { code, out } = explore("failover", "--situation", situation)
    expect([code, out.includes("Undecided")], out).toEqual([expected, expected === 2])
  })

  it.each([
    ["elections", "election", "live"],
    ["machine", "server", "start"],
  ])("explores %s also by the name %s", (name, alias, bound) => {
    const [first, second] = [name, alias].map((one) => explore("--bound", bound, one, "--max-states", "100").out)
    expect(first).toContain(`Repeat with: npm run explore -- ${name} --bound ${bound}`)
    expect(second).toContain(/^Steps: .*$/m.exec(first ?? "")?.[0])
  })

  it("prints the shortest counterexample as a diagram, and writes its trace", () => {
    const trace = join(folder, "marker.ndjson")
    const { code, out } = explore("election", "--mutant", "MarkerEarly", "--trace", trace)
    expect(out).toMatch(/^VIOLATED: AdvertisedIsDurable[^]*is broken after 4 steps[^]*4 {2}LeaveOffice +│ +│ +● /)
    expect(readFileSync(trace, "utf8").trimEnd().split("\n")).toHaveLength(8)
    expect(code).toBe(1)
  })

  it("prints the result as JSON", () => {
    const { code, out } = explore("election", "--mutant", "MarkerEarly", "--json", "--threads", "2")
    expect(JSON.parse(out)).toMatchObject({
      bound: "mutant-marker-early",
      mutant: "MarkerEarly",
      threads: 2,
      verdict: "violated",
      properties: ["AdvertisedIsDurable"],
      diameter: 4,
      levels: [1, 6, 32, 130],
      trace: [{ action: "HearProposal" }, { action: "HearProposal" }, { action: "Finalize" }, { action: "LeaveOffice" }],
    })
    expect(code).toBe(1)
  })

  it("reports a limit with exit code 2", () => {
    const { code, out } = explore("election", "--max-states", "1000", "--property", "TypeOK")
    expect(out).toMatch(/^Undecided: there are more than 1,000 states \(--max-states\)\./)
    expect(code).toBe(2)
  })

  it.each([
    [["--bound", "loss"], "the name of an exploration is missing; choose from elections, zab, machine, service\n"],
    [["atomic"], 'unknown exploration "atomic"; choose from elections, zab, machine, service\n'],
    [["election", "--threads", "0"], '--threads must be an integer from 1 to 16, not "0"\n'],
    [["election", "--threads", "two"], '--threads must be an integer from 1 to 16, not "two"\n'],
    [["election", "--max-states", "-1"], "--max-states"],
    [["election", "--bound", "nowhere"], 'unknown --bound "nowhere"; choose from three-servers, send-queues, '],
    [["election", "--mutant", "Nobody"], 'unknown --mutant "Nobody"; choose from VoteOrderNotTotal, '],
    [["election", "--property", "Foo"], 'unknown --property "Foo"; choose from TypeOK, '],
    [["election", "--mutant", "MarkerEarly", "--trace", "/nowhere/at/all"], "--trace: ENOENT"],
    [["election", "--html=run.html"], "--html takes no value; to write a file, use --html > run.html"],
    [["election", "--html", "run.html"], 'unexpected argument "run.html"; to write a file, use --html > run.html'],
    [["election", "--no-such-option"], "unknown option --no-such-option"],
  ])("refuses %j", (args, message) => {
    const { code, out, err } = explore(...args)
    expect(err).toContain(message)
    expect(err).not.toContain("    at ")
    expect(out).toBe("")
    expect(code).toBe(2)
  })
})
