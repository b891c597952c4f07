// The adapter in docs/replicated-logs.md gets the verdicts that the page names. The test needs Python.
import { spawnSync } from "node:child_process"
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { zoocheck } from "../../host/programs.ts"

const source = /```python\n(.*?)```/s.exec(readFileSync(new URL("../../../../docs/replicated-logs.md", import.meta.url), "utf8"))![1]!

const campaignWith = (text: string, ...options: readonly string[]) => {
  const file = join(mkdtempSync(join(tmpdir(), "zoocheck-log-")), "single.py")
  writeFileSync(file, text)
  return zoocheck("campaign", "--subject", file, "--threads", "1", "--seed", "1", ...options)
}

describe.skipIf(spawnSync("python3", ["--version"]).status !== 0)("the adapter of the manual", () => {
  it("violates nothing with one server", async () => {
    expect((await campaignWith(source, "--servers", "1", "--seconds", "1")).out).toContain("no property is violated by")
  })

  it("loses a value without Sync", async () => {
    const { code, out } = await campaignWith(source.replace('{"_tag": "Sync"},', ""), "--servers", "1")
    expect([code, out]).toEqual([1, expect.stringMatching(/VIOLATED: PrefixAgreement.*--servers 1.*loses changes of log/s)])
  })

  it("has several leaders with more servers, as a page shows", async () => {
    const { code, out } = await campaignWith(source, "--html")
    expect([code, out.includes("No two servers report that they lead the same epoch")]).toEqual([1, true])
  })
})
