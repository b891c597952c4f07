// The adapter in docs/replicated-logs.md gets the verdicts that the page names. The test needs Python.
import { spawnSync } from "node:child_process"
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { zoocheck } from "../../engine/subject/programs.ts"
import { needs } from "../../../needs.ts"

const source = /```python\n(.*?)```/s.exec(readFileSync(new URL("../../../../docs/replicated-logs.md", import.meta.url), "utf8"))![1]!

const campaignWith = (text: string, ...options: readonly string[]) => {
  const file = join(mkdtempSync(join(tmpdir(), "zoocheck-log-")), "single.py")
  writeFileSync(file, text)
  return zoocheck("campaign", "--subject", file, "--threads", "1", "--seed", "1", ...options)
}

describe("the adapter of the manual", needs("python", spawnSync("python3", ["--version"]).status === 0), () => {
  it("violates nothing with one server, but passes only after 1,000 runs", async () => {
    const { code, out } = await campaignWith(source, "--servers", "1", "--seconds", "1", "--json")
    const { runs, verdict, gaps } = JSON.parse(out) as { runs: number; verdict: string; gaps: string[] }
    expect([code, verdict, gaps[0]]).toEqual(
      runs < 1000 ? [2, "undecided", `it has ${runs} of 1,000 necessary runs`] : [0, "holds", undefined],
    )
  })

  it("loses a value without Sync", async () => {
    const { code, out } = await campaignWith(source.replace('{"_tag": "Sync"},', ""), "--servers", "1")
    expect([code, out]).toEqual([1, expect.stringMatching(/VIOLATED: PrefixAgreement.*loses changes of log.*--servers 1/s)])
  })

  it("has several leaders with more servers, as a page shows", async () => {
    const { code, out } = await campaignWith(source, "--html")
    expect([code, out.includes("No two servers report that they lead the same epoch")]).toEqual([1, true])
  })
})
