/** Runs the examples of packages/tla/manual.md, and compares their output with the page. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, expect, it } from "vitest"
import * as library from "../../src/index.ts"
import { zoocheckTla } from "./running.ts"

const page = readFileSync(fileURLToPath(new URL("../../manual.md", import.meta.url)), "utf8")

/** The first block of code that contains this text. */
const block = (text: string): string => {
  const found = [...page.matchAll(/^```\w*\n([\s\S]*?)^```$/gm)].map((match) => match[1] ?? "").find((code) => code.includes(text))
  if (found === undefined) throw new Error(`packages/tla/manual.md has no example with ${text}`)
  return found
}

let folder = ""

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "zoocheck-manual-"))
  writeFileSync(join(folder, "Leaders.tla"), block("MODULE Leaders"))
  writeFileSync(join(folder, "Leaders.cfg"), block("INVARIANT OneLeader"))
  writeFileSync(join(folder, "trace.jsonl"), '{"role": {"s1": "F"}}\n{"role": {"s1": "L", "s2": "L"}}\n')
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const withoutTimes = (text: string): string => text.replaceAll(/\d{4}-\d{2}-\d{2} \d{2}:\d{2}:\d{2}/g, "TIME")

it.each([["tla Leaders.tla"], ["tla eval"], ["tla trace"]])("npx zoocheck %s prints the output on the page", async (command) => {
  const examples = block(`$ npx zoocheck ${command}`)
    .split(/^\$ npx zoocheck tla /m)
    .slice(1)
  for (const example of examples) {
    const [line = "", ...output] = example.split("\n")
    const words = [...line.matchAll(/'([^']*)'|(\S+)/g)].map((match) => match[1] ?? match[2] ?? "")
    const { stdout } = await zoocheckTla(words, folder)
    expect(withoutTimes(stdout)).toContain(withoutTimes(output.join("\n")))
  }
})

it("the example of the library runs", async () => {
  const printed: unknown[] = []
  const code = block('from "zoocheck/tla"')
    .replace(/^import (.*) from "zoocheck\/tla"$/m, "const $1 = library")
    .replaceAll('"Leaders.tla"', JSON.stringify(join(folder, "Leaders.tla")))
  // oxlint-disable-next-line typescript/no-implied-eval -- this is the code that a reader of the page copies
  const run = new Function("library", "console", `return (async () => { ${code}; return { data, result } })()`) as (
    ...args: readonly unknown[]
  ) => Promise<unknown>
  expect(await run(library, { log: (...values: readonly unknown[]) => printed.push(...values) })).toEqual({
    data: 8,
    result: { isAllowed: true, lines: 2 },
  })
  expect(printed).toEqual(["OneLeader", "a = b", { role: { "#fn": expect.any(Array) as unknown } }])
})
