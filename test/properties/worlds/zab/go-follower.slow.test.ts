// The example of a follower in Go passes, and campaigns find the bug that its text proposes. The test needs Go.
import { execFileSync, spawnSync } from "node:child_process"
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { executable } from "../../../cli/zk-server/process.ts"
import { needs } from "../../../needs.ts"

const source = readFileSync(new URL("../../../../examples/follower.go", import.meta.url), "utf8")

const hasGo = spawnSync("go", ["version"]).status === 0

/** Builds the program, and runs a campaign with it. */
const campaignWith = (text: string, ...options: string[]): { readonly code: number | null; readonly out: string } => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-go-"))
  writeFileSync(join(folder, "follower.go"), text)
  execFileSync("go", ["build", "follower.go"], { cwd: folder })
  const { status, stdout } = spawnSync(executable, ["campaign", "--subject", "follower", "--threads", "1", ...options], {
    cwd: folder,
    encoding: "utf8",
  })
  return { code: status, out: stdout }
}

// With an empty build cache, Go compiles its standard library first.
describe("the follower in Go", { ...needs("go", hasGo), timeout: 900_000 }, () => {
  it("violates no property", () => {
    const { code, out } = campaignWith(source, "--seconds", "10")
    expect(out).toContain("no property is violated by follower")
    expect(code).toBe(out.includes("undecided: ") ? 2 : 0)
  })

  it("violates a property after the change that its text proposes", () => {
    const [, line = "", changed = ""] = /\n(.*\/\/ Replace this line by `([^`]+)`.*)\n/.exec(source) ?? []
    expect(changed).not.toBe("")
    const { code, out } = campaignWith(source.replace(line, changed), "--seconds", "120", "--seed", "1")
    expect(out).toContain("VIOLATED: PacketsAreLegal by follower")
    expect(out).toContain("kept as zoocheck-findings/zab/follower-PacketsAreLegal-")
    expect(code).toBe(1)
  })
})
