/** The reason why the process of a test server has ended. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "vitest"
import { serverProcess } from "../../src/testing/server-process.ts"

it("the reason does not include lines from an earlier start", async () => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-process-"))
  try {
    writeFileSync(join(folder, "zoo.cfg"), "tickTime=soon\n")
    writeFileSync(join(folder, "log"), "(node:7) Warning: of an earlier start\n")
    const server = serverProcess("server 1", join(folder, "zoo.cfg"), folder)
    const failure = await server.start().catch((error: unknown) => String(error))
    expect(failure).toMatch(/server 1 does not run: .*tickTime/)
    expect([failure, server.exitReason()].join()).not.toContain("earlier start")
  } finally {
    rmSync(folder, { recursive: true })
  }
})
