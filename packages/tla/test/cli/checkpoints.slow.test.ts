/** Tests the files of checkpoints, and `-recover`. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest"
import { readArguments } from "../../cli/arguments.ts"
import { checkpointFolder } from "../../cli/checkpoint-folder.ts"
import { loadArguments } from "../../cli/loading.ts"
import type { CheckResult } from "../../src/explore/result.ts"
import { zoocheckTla } from "./running.ts"

const module = (most: number): string => `---- MODULE Steps ----
EXTENDS Naturals
VARIABLES a, b
Init == a = 0 /\\ b = {}
Next == (a < ${most} /\\ a' = a + 1 /\\ b' = b) \\/ (\\E i \\in 1..7 : b' = b \\cup {i} /\\ a' = a)
====
`

let folder = ""
const file = (name: string): string => join(folder, name)

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "zoocheck-tla-"))
})
beforeEach(() => {
  writeFileSync(file("Steps.tla"), module(20))
  writeFileSync(file("Steps.cfg"), "INIT Init NEXT Next")
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** Ends a search at a limit. Returns the folder of its checkpoint. */
const interrupted = async (): Promise<{ readonly result: CheckResult; readonly checkpoint: string }> => {
  const given = readArguments([file("Steps.tla")])
  const spec = await loadArguments(given, file("Steps.tla"))
  const saved: string[] = []
  const messages = { onSaved: (path: string) => void saved.push(path), onFailed: (reason: string) => expect.fail(reason) }
  const checkpoints = checkpointFolder(spec, given, messages)
  const result = spec.check({ maxStates: 600, checkpoints: { ...checkpoints, leastMs: 0 } })
  const checkpoint = checkpoints.end(false)
  expect(saved).toEqual([checkpoint])
  return { result, checkpoint: checkpoint ?? "" }
}

it("-recover continues a search, and removes the checkpoint at its end", async () => {
  const { result, checkpoint } = await interrupted()
  expect(result.outcome._tag).toBe("NotFinished")
  const { code, stdout } = await zoocheckTla(["Steps", "-recover", checkpoint], folder)
  const whole = await zoocheckTla(["Steps"], folder)
  const counts = /^\d+ states generated.*\n.*depth.*$/m
  expect([code, counts.exec(stdout)?.[0]]).toEqual([0, counts.exec(whole.stdout)?.[0]])
  expect(stdout).toContain("2688 distinct states found, 0 states left")
  expect([existsSync(checkpoint), existsSync(file("states"))]).toEqual([false, false])
})

it("-recover refuses a checkpoint of another specification, and keeps it", async () => {
  const { checkpoint } = await interrupted()
  writeFileSync(file("Steps.tla"), module(21))
  const { code, stdout } = await zoocheckTla(["Steps", "-recover", checkpoint], folder)
  expect([code, stdout]).toEqual([255, expect.stringContaining("the specification or its configuration has changed since the checkpoint")])
  expect(readFileSync(join(checkpoint, "checkpoint.json"), "utf8")).toContain('"format":1')
})

it("-recover starts again, with a warning, if the folder contains no checkpoint", async () => {
  const { code, stdout } = await zoocheckTla(["Steps", "-recover", "."], folder)
  expect([code, stdout]).toEqual([0, expect.stringContaining("-recover: . contains no checkpoint, so the search starts again")])
  expect(existsSync(file("Steps.tla"))).toBe(true)
})

it("-recover keeps other files in the folder of the checkpoint", async () => {
  const { checkpoint } = await interrupted()
  writeFileSync(join(checkpoint, "notes.txt"), "")
  expect((await zoocheckTla(["Steps", "-recover", checkpoint], folder)).code).toBe(0)
  expect(readdirSync(checkpoint)).toEqual(["notes.txt"])
  rmSync(checkpoint, { recursive: true })
})

it("-recover names the reason if the files are incomplete, and keeps them", async () => {
  const { checkpoint } = await interrupted()
  truncateSync(join(checkpoint, "numbers"), 100)
  const { code, stderr } = await zoocheckTla(["Steps", "-recover", checkpoint], folder)
  expect([code, stderr]).toEqual([255, "cannot read the stored states: the file is too short\n"])
  expect(existsSync(join(checkpoint, "checkpoint.json"))).toBe(true)
})
