// Runs `npm run explore -- zab` as a user does, and checks its output and exit codes.
import { spawnSync } from "node:child_process"
import { describe, expect, it } from "vitest"
import { asFromSources, executable } from "../../../../cli/zk-server/process.ts"

const explore = (...args: readonly string[]): { readonly code: number | null; readonly out: string; readonly err: string } => {
  const { status, stdout, stderr } = spawnSync(executable, ["explore", "zab", ...args], { encoding: "utf8" })
  return { code: status, out: asFromSources(stdout), err: asFromSources(stderr) }
}

describe("npm run explore -- zab", () => {
  it("reports that all properties hold, the number of states, and the probability of a collision", () => {
    const { code, out } = explore("--bound", "sync")
    expect(out).toMatch(/^All properties hold in every reachable state\.\n\n3,437 distinct states, 9,061 generated, diameter 36, /)
    expect(out).toContain("with a probability of at most 3.2e-13.")
    expect(out).toContain("Repeat with: npm run explore -- zab --bound sync\n")
    expect(code).toBe(0)
  })

  it("prints the shortest counterexample as a list, with the changed servers", () => {
    const { code, out } = explore("--mutant", "LeaderEpochLate")
    expect(out).toMatch(/^VIOLATED: EpochFilesSane[^]*is broken after 3 steps\. There is no shorter run\./)
    expect(out).toMatch(/3 {2}HearFollowerInfo .* gets FOLLOWERINFO accepted 1; epoch=2/)
    expect(code).toBe(1)
  })

  it("prints the result as JSON", () => {
    const { code, out } = explore("--mutant", "LeaderEpochLate", "--property", "EpochFilesSane", "--json")
    expect(JSON.parse(out)).toMatchObject({
      bound: "sync",
      mutant: "LeaderEpochLate",
      verdict: "violated",
      properties: ["EpochFilesSane"],
      diameter: 3,
      trace: [{ action: "Lead" }, { action: "Follow" }, { action: "HearFollowerInfo" }],
    })
    expect(code).toBe(1)
  })

  it("reports a limit with exit code 2", () => {
    const { code, out } = explore("--max-states", "1000", "--property", "TypeOK")
    expect(out).toMatch(/^Undecided: there are more than 1,000 states \(--max-states\)\./)
    expect(code).toBe(2)
  })

  it.each([
    [["--max-states", "-1"], "--max-states"],
    [["--timeout", "soon"], '--timeout must be an integer from 1 to 2000000000, not "soon"\n'],
    [["--bound", "crash"], 'unknown --bound "crash"; choose from sync, sync-ahead, '],
    [["--mutant", "Nobody"], 'unknown --mutant "Nobody"; choose from EpochFromLog, '],
    [["--property", "Foo"], 'unknown --property "Foo"; choose from TypeOK, '],
    [["--no-such-option"], "unknown option --no-such-option"],
    [["election"], 'unexpected argument "election"'],
  ])("refuses %j", (args, message) => {
    const { code, out, err } = explore(...args)
    expect(err).toContain(message)
    expect(err).not.toContain("    at ")
    expect(out).toBe("")
    expect(code).toBe(2)
  })
})
