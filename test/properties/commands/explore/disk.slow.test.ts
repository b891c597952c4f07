/** The command line of `explore disk`. */
import { afterEach, expect, it, vi } from "vitest"
import { diskCommand, exploreDisk } from "../../../../properties/commands/explore/disk.ts"
import type { BlockCounts } from "../../../../properties/engine/block-counts.ts"

afterEach(() => void vi.restoreAllMocks())

const run = async (...args: readonly string[]): Promise<{ readonly code: number; readonly text: string }> => {
  const lines: string[] = []
  vi.spyOn(console, "log").mockImplementation((line: string) => void lines.push(line))
  vi.spyOn(process.stderr, "write").mockImplementation((line) => lines.push(String(line)) > 0)
  return { code: await diskCommand(args), text: lines.join("\n") }
}

it("counts the disks of a bound in which all properties hold", async () => {
  expect(await run("--bound", "new-server")).toEqual({ code: 0, text: expect.stringMatching(/hold for the [\d,]{3,} disks/) as string })
})

it("tells which code of the storage a bound has run", async () => {
  const calls = new Map<string, number>()
  const ran = (counts: BlockCounts): void => {
    for (const { functionName, ranges } of counts.flatMap(({ url, functions }) => (url.includes("/src/") ? functions : [])))
      calls.set(functionName, ranges[0]!.count)
  }
  expect(await exploreDisk({ names: ["new-server"], ran }, () => undefined)).toBe("holds")
  expect(calls.get("openDatabase")).toBeGreaterThan(0)
  expect([...calls.values()]).toContain(0)
})

it("reports the tasks, the crash and the false formula, and a command that repeats them", async () => {
  const found = await run("--bound", "removal", "--mutant", "TruncateOldestFirst")
  expect(found.code).toBe(1)
  for (const part of ["VIOLATED: Restartable", "RecoveryProperties.tla", "then trunc-2", "crashes before"])
    expect(found.text).toContain(part)
  const [, repetition = ""] = found.text.split("Repeat with: npm run explore -- disk ")
  expect(repetition).toContain("--tasks trunc-2")
  expect(await run(...repetition.split(" "))).toEqual(found)
})

it("reports the data that a power loss has removed", async () => {
  const { text } = await run("--bound", "long", "--mutant", "AckBeforeFlush")
  for (const part of ["VIOLATED: AckedIsDurable", "power lost", "It finds instead: "]) expect(text).toContain(part)
})

it.each([
  [["--bound", "none"], "unknown --bound"],
  [["--tasks", "append"], "needs --bound and --opening"],
  [["--bound", "pairs", "--opening", "none"], "unknown --opening"],
])("refuses %j", async (args, message) => {
  expect(await run(...args)).toEqual({ code: 2, text: expect.stringContaining(message) as string })
})
