/** Tests the subcommands that evaluate expressions, check traces, translate PlusCal, and run in place of Java. */
import { execFileSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { specs, zoocheckTla } from "./running.ts"

let folder = ""

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "zoocheck-tla-"))
  writeFileSync(join(folder, "clock.cfg"), "SPECIFICATION Spec INVARIANT Day")
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe("zoocheck tla eval", () => {
  it.each([
    [["{x \\in 1..3 : x > 1}"], "", 0, "{2, 3}\n"],
    [["--json", "[a |-> <<1>>]"], "", 0, '{"text":"[a |-> <<1>>]","value":{"a":[1]}}\n'],
    [[], "\uFEFF1 +\r\n 2", 0, "3\n"],
    [["--module", "Clock", "vars"], "", 75, "expression:1:1: the expression refers to variables"],
    [["1", "2"], "", 1, "one expression is expected, but 2 are given"],
    [["--modul", "Clock", "1"], "", 1, "unknown option --modul"],
  ])("%j", async (words, input, code, output) => {
    const run = await zoocheckTla(["eval", ...words], specs, input)
    expect([run.code, run.stdout + run.stderr]).toEqual([code, expect.stringContaining(output)])
  })
})

it("zoocheck tla repl evaluates lines from a pipe, of which several can belong together", async () => {
  const input = "Twice(x) ==\n  2 * x\n{Twice(x) :\n  x \\in 1..2}\nmissing\n\nLET a == 1\nIN a"
  const { code, stdout } = await zoocheckTla(["repl"], specs, input)
  expect([code, stdout.split("\n")]).toEqual([
    0,
    ["{2, 4}", "expression:1:1: unknown operator or name 'missing'", expect.any(String), "1", ""],
  ])
})

describe("zoocheck tla trace", () => {
  const follow = (lines: string) => {
    const file = join(folder, `${lines.length}.jsonl`)
    writeFileSync(file, lines)
    return zoocheckTla(["trace", "Clock", file, "--config", join(folder, "clock.cfg")])
  }

  it("accepts a behaviour, with any line ends", async () => {
    expect(await follow('\uFEFF{"hour": 0}\r\n\r\n{"action": "Tick", "parameters": {"n": 2}}\r\n{"hour": 3}')).toEqual({
      code: 0,
      stdout: "The specification allows the trace of 3 lines.\n",
      stderr: "",
    })
  })

  it("names the line that the specification does not allow", async () => {
    const { code, stdout } = await follow('{"hour": 0}\n{"hour": 3}\n')
    expect([code, stdout]).toEqual([
      12,
      expect.stringMatching(/\.jsonl:2: no step leads to this state: \{"hour":3\}\n[\s\S]*hour: 3 in the trace/),
    ])
  })

  it("names a POSTCONDITION as not checked", async () => {
    const path = (name: string) => join(folder, name)
    writeFileSync(path("Post.tla"), "---- MODULE Post ----\nVARIABLE x\nInit == x = 0\nNext == x' = x\nNever == FALSE\n====")
    writeFileSync(path("Post.cfg"), "INIT Init NEXT Next POSTCONDITION Never")
    writeFileSync(path("post.jsonl"), '{"x": 0}')
    const words = ["trace", path("Post.tla"), path("post.jsonl")]
    expect((await zoocheckTla(words)).stdout).toMatch(/Not checked, .*: Never\./)
    expect(JSON.parse((await zoocheckTla([...words, "--json"])).stdout)).toMatchObject({ unchecked: ["Never"] })
  })

  it("refuses a trace that has only empty objects", async () => {
    const path = (name: string) => join(folder, name)
    writeFileSync(path("Nested.tla"), "---- MODULE Nested ----\nVARIABLE x\nInit == x = [a |-> [b |-> {}]]\nNext == x' = x\n====")
    writeFileSync(path("Nested.cfg"), "INIT Init NEXT Next")
    const run = (lines: string) => {
      writeFileSync(path("nested.jsonl"), lines)
      return zoocheckTla(["trace", path("Nested.tla"), path("nested.jsonl")])
    }
    expect(await run('{"x": {}}\n{"x": {"a": {}}}')).toMatchObject({ code: 1, stderr: expect.stringContaining("nothing was checked") })
    expect((await run('{"x": {"a": {"b": []}}}')).code).toBe(0)
  })

  it("names the line that is not JSON", async () => {
    const { code, stderr } = await follow('{"hour": 0}\n{hour: 3}\n')
    expect([code, stderr]).toEqual([1, expect.stringMatching(/\.jsonl:2: this is not valid JSON/)])
  })
})

it("zoocheck tla translate writes the translation and the configuration, which can then be checked", async () => {
  const module =
    "---- MODULE Steps ----\r\nEXTENDS Integers\r\n(* --fair algorithm Steps\r\nvariable x = 0;\r\nbegin a: while x < 3 do x := x + 1 end while;\r\nend algorithm *)\r\n====\r\n"
  writeFileSync(join(folder, "Steps.tla"), module)
  expect((await zoocheckTla(["Steps"], folder)).stdout).toContain("Translate its PlusCal algorithm first: zoocheck tla translate Steps.tla")
  expect((await zoocheckTla(["translate", "Steps", "-termination"], folder)).code).toBe(0)
  const written = readFileSync(join(folder, "Steps.tla"), "utf8")
  expect(written.replaceAll("\r\n", "").includes("\n")).toBe(false)
  expect(readFileSync(join(folder, "Steps.cfg"), "utf8")).toBe(
    "SPECIFICATION Spec\nPROPERTY Termination\n\\* Add statements after this line.\n",
  )
  const { code, stdout } = await zoocheckTla(["Steps"], folder)
  expect([code, stdout]).toEqual([0, expect.stringContaining("6 states generated, 5 distinct states found")])
  expect((await zoocheckTla(["translate", "Steps", "-termination"], folder)).stdout).toBe("Steps.tla: the translation is up to date.\n")
})

it("zoocheck tla vscode creates a home of Java whose program runs the tools", async () => {
  const home = join(folder, "java home")
  expect((await zoocheckTla(["vscode", home])).stdout).toContain(`"tlaplus.java.home": ${JSON.stringify(home)}`)
  const java = (...words: readonly string[]): string => execFileSync(join(home, "bin", "java"), words, { cwd: specs, encoding: "utf8" })
  expect(java("-cp", "tools.jar", "-XX:+UseParallelGC", "-DTLA-Library=", "tla2sany.SANY", "Clock.tla")).toBe(
    `Parsing file ${join(specs, "Clock.tla")}\nSemantic processing of module Clock\n`,
  )
  const config = join(folder, "clock.cfg")
  expect(java("-cp", "tools.jar", "tlc2.TLC", "Clock.tla", "-tool", "-modelcheck", "-config", config, "-fp", "9")).toContain(
    "STARTMSG 2193:0",
  )
})

describe("the stand-in for Java", () => {
  const cases = fileURLToPath(new URL("cases", import.meta.url))

  it("prints errors in an algorithm in the form of pcal.trans, which editors read", async () => {
    const run = await zoocheckTla(["java", "-cp", "tools.jar", "pcal.trans", "-nocfg", "MissingLabel.tla"], cases)
    expect([run.code, run.stdout]).toEqual([
      255,
      expect.stringMatching(/^\nUnrecoverable error:\n -- a label is missing .*\.\n {4}line 7, column 6\.\n/) as string,
    ])
    // Editors translate every module, and ignore this error.
    const without = await zoocheckTla(["java", "pcal.trans", "Alias.tla"], cases)
    expect(without.stdout).toContain("\n -- Beginning of algorithm string --algorithm not found")
  })

  it("warns about a translation that is out of date in the form of SANY", async () => {
    const { stdout } = await zoocheckTla(["java", "tla2sany.SANY", "StaleTranslation.tla"], cases)
    expect(stdout).toMatch(/\*\*\* Warnings: 1\n\nline 8, col 1 to line 8, col \d+ of module StaleTranslation\n\nthe PlusCal algorithm/)
  })

  it("runs the main class of the archive", async () => {
    expect(await zoocheckTla(["java", "-jar", "tla2tools.jar", "Alias.tla"], cases)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("4 states generated, 3 distinct") as string,
    })
  })
})
