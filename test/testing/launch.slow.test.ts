/** The process of a server: its output, its end, and the reason for it. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "vitest"
import { launch } from "../../src/testing/launch.ts"

const run = (command: string, ...args: readonly string[]) => {
  const lines: string[] = []
  return { lines, ...launch("zoo.cfg", { program: { command, arguments: args }, onLine: (line) => void lines.push(line) }) }
}

it("passes the configuration to a program, and has all its output at the end", async () => {
  const { lines, ended, outcome } = run("sh", "-c", 'echo "$0"; printf unfinished >&2; exit 3')
  expect([outcome(), await ended, outcome()]).toEqual([null, 3, 3])
  expect(lines.toSorted()).toEqual(["unfinished", "zoo.cfg"])
})

it("reports a missing program", async () => {
  const { lines, ended } = run("./no-such-program")
  expect(await ended).toBe(127)
  expect(lines.join()).toContain("ENOENT")
})

it("ends a paused process", async () => {
  const { signal, end } = run("sh", "-c", "exec sleep 600")
  signal("SIGSTOP")
  expect(await end("SIGTERM")).toBe("SIGTERM")
})

it("the exit reason does not include lines from an earlier start", async () => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-process-"))
  try {
    writeFileSync(join(folder, "zoo.cfg"), "tickTime=soon\n")
    writeFileSync(join(folder, "log"), "(node:7) Warning: of an earlier start\n")
    const { ended, exitReason } = launch(join(folder, "zoo.cfg"), { logFile: join(folder, "log") })
    expect(await ended).toBe(2)
    expect(exitReason()).toContain("tickTime")
    expect(exitReason()).not.toContain("earlier start")
  } finally {
    rmSync(folder, { recursive: true })
  }
})
