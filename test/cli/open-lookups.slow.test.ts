import { execFileSync, spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"

/** The only thread of the pool opens a pipe without a writer, so the lookup never ends. */
const program = `
import { lookup } from "node:dns"
import { open } from "node:fs"
import * as Effect from "effect/Effect"
import { runProcess } from "../../src/cli/process.ts"
open(process.argv[1], () => {})
lookup("localhost", () => {})
runProcess(Effect.never, { code: 7, line: null, onClosedOutput: "continue" })
process.kill(process.pid, "SIGTERM")
`

it("a stopped command ends with its exit code, although a lookup hangs", async () => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-lookup-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const pipe = join(folder, "pipe")
  execFileSync("mkfifo", [pipe])
  const options = { cwd: import.meta.dirname, env: { UV_THREADPOOL_SIZE: "1" } }
  const child = spawn(process.execPath, ["--input-type=module", "-e", program, pipe], options)
  onTestFinished(() => void child.kill("SIGKILL"))
  expect(await once(child, "exit")).toEqual([7, null])
})
