/**
 * Specifications that once had another result than in TLC 2.18. `expected.json` has the exit code of TLC, its counts if it prints any, and the
 * subject of the warning if one is expected. LevelBound has the counts of TLC 1.7.4: version 2.18 gives a constraint the level of the state before.
 */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { zoocheckTla } from "./running.ts"

const folder = fileURLToPath(new URL("cases", import.meta.url))
const expected = JSON.parse(readFileSync(`${folder}/expected.json`, "utf8")) as Readonly<Record<string, string>>

describe("specifications that differed from TLC", () => {
  it.concurrent.each(Object.entries(expected))("%s", async (module, known) => {
    const { code, stdout } = await zoocheckTla([module], folder)
    const [result, warning = ""] = known.split("; ")
    const [, generated, distinct] = /^(\d+) states generated, (\d+) distinct/m.exec(stdout) ?? []
    const depth = /state graph search is (\d+)/.exec(stdout)?.[1]
    const counts = result?.includes(":") ? `: ${generated} generated, ${distinct} distinct, depth ${depth}` : ""
    expect(`${code}${counts}`, stdout).toBe(result)
    const warnings = stdout.split("\n").filter((line) => line.startsWith("Warning:"))
    expect(warnings).toEqual(warning === "" ? [] : [expect.stringContaining(warning)])
  })

  it("a constant that is an operator needs no value to be parsed", async () => {
    expect((await zoocheckTla(["parse", "OperatorConstant"], folder)).code).toBe(0)
  })
})
