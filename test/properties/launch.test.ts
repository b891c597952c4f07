import { expect, it } from "vitest"
import { launch } from "../../properties/campaigns/processes/real/launch.ts"

const run = (command: string, ...args: readonly string[]) => {
  const lines: string[] = []
  return { lines, ...launch("zoo.cfg", { program: { command, arguments: args } }, (line) => void lines.push(line)) }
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
