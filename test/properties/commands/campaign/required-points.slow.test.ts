/** A campaign must not fail on correct code for a coverage point that its options exclude. */
import { spawnSync } from "node:child_process"
import { describe, expect, it } from "vitest"

const campaign = (line: string) => {
  const command = [
    "properties/commands/campaign/main.ts",
    ...line.split(" "),
    "--threads",
    "1",
    "--seed",
    "127192810",
    "--no-keep",
    "--json",
  ]
  return JSON.parse(spawnSync(process.execPath, command, { encoding: "utf8" }).stdout)
}

describe("the required coverage points", { timeout: 300_000 }, () => {
  it("of service --with need no ACLs and no read-only mode", () => {
    expect(campaign("service --with removals --runs 1")).toMatchObject({
      verdict: "undecided",
      gaps: ["it has 1 of 10 necessary runs"],
      missing: [],
    })
  })

  it("of service include those of all conditions", () => {
    expect(campaign("service --runs 1")).toMatchObject({ exitCode: 2, missing: expect.arrayContaining(["write without a quorum"]) })
  })

  it("of log need no membership change among two servers", () => {
    expect(campaign("log --servers 2 --seconds 1").missing).not.toContain("VoterChanges")
  })
})
