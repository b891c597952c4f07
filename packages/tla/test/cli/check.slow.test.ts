/** Tests the exit codes, texts and files of the check. The exit codes, counts and messages are those of TLC for the same specification. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { main, specs, zoocheckTla, type Run } from "./running.ts"

let folder = ""

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "zoocheck-tla-"))
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** Checks the module Clock with this configuration. */
const check = (name: string, config: string, options: readonly string[] = []): Promise<Run> => {
  const file = join(folder, `${name}.cfg`)
  writeFileSync(file, config)
  return zoocheckTla(["Clock", "-config", file, ...options])
}

it("warns about an action that is never enabled, and keeps the exit code of TLC", async () => {
  const module = join(folder, "Idle.tla")
  writeFileSync(
    module,
    "---- MODULE Idle ----\nVARIABLE x\nInit == x = 0\nStay == x' = x\nSet == x' = 1 /\\ UNCHANGED x\nNext == Stay \\/ Set\n====",
  )
  writeFileSync(join(folder, "Idle.cfg"), "INIT Init NEXT Next")
  const run = await zoocheckTla([module])
  expect(run).toMatchObject({ code: 0 })
  expect(JSON.stringify(run).match(/the action \w+ is never enabled/g)).toEqual(["the action Set is never enabled"])
})

it("gives the verdict of the first violation with -continue", async () => {
  const { code, stdout } = await check("continued", "SPECIFICATION Spec INVARIANT Early", ["-continue", "-json"])
  const result = JSON.parse(stdout) as { readonly trace: readonly unknown[] }
  expect([code, result]).toMatchObject([12, { verdict: "violated", name: "Early", violations: [{ name: "Early" }] }])
  expect(result.trace).toHaveLength(3)
})

it.each([[[]], [["-simulate", "num=1"]]])("is undecided without an initial state, with the options %j", async (options) => {
  const module = join(folder, "Empty.tla")
  writeFileSync(module, "---- MODULE Empty ----\nVARIABLE x\nInit == x \\in {}\nNext == x' = x\n====")
  writeFileSync(join(folder, "Empty.cfg"), "INIT Init NEXT Next")
  const { code, stdout } = await zoocheckTla([module, "-json", ...options])
  expect([code, JSON.parse(stdout)]).toMatchObject([2, { verdict: "not finished" }])
})

const counts = /(\d+) states generated, (\d+) distinct states found, (\d+) states left on queue/

/** Configurations with TLC's exit code, a part of its output, and its counts: generated, distinct, on the queue. */
const cases: readonly (readonly [string, string, number, string, readonly number[] | null])[] = [
  ["holds", "SPECIFICATION Spec INVARIANT Day PROPERTY Returns", 0, "Model checking completed. No error has been found.", [14, 9, 0]],
  ["invariant", "SPECIFICATION Spec INVARIANT Early", 12, "Invariant Early is violated.", [5, 5, 2]],
  ["initially", "SPECIFICATION Spec INVARIANT Late", 12, "Invariant Late is violated by the initial state:", null],
  ["property of all states", "SPECIFICATION Spec PROPERTY AlwaysEarly", 12, "Invariant AlwaysEarly is violated.", [5, 5, 2]],
  ["step", "SPECIFICATION Spec PROPERTY Forward", 13, "Action property Forward is violated.", null],
  ["liveness", "SPECIFICATION Spec PROPERTY Stays", 13, "Temporal property Stays was violated.", null],
  ["deadlock", "INIT Init NEXT Once", 11, "Deadlock reached.", [2, 2, 0]],
  ["evaluation", "INIT Init NEXT Odd", 255, "Head", null],
  ["evaluation of an invariant", "INIT Init NEXT Once INVARIANT Empty", 76, "Head", null],
  ["assertion", "INIT Init NEXT Loud", 14, "too late", null],
  ["unknown name", "SPECIFICATION Sepc", 151, "Did you mean 'Spec'?", null],
  ["unknown keyword", "SPECIFICATON Spec", 255, "did you mean SPECIFICATION?", null],
]

describe("zoocheck tla", () => {
  it("has the exit codes, messages and counts of TLC", async () => {
    const runs = await Promise.all(cases.map(async ([name, config]) => [name, await check(name, config)] as const))
    const found = runs.map(([name, { code, stdout }], index) => {
      const [, , , text, expected] = cases[index] ?? []
      const numbers = counts.exec(stdout)?.slice(1).map(Number)
      return [name, code, text !== undefined && stdout.includes(text) ? text : stdout, expected === null ? null : numbers]
    })
    expect(found).toEqual(cases.map(([name, , code, text, numbers]) => [name, code, text, numbers]))
  })

  it("ends like TLC if a configured set has elements of different types", async () => {
    const module = join(folder, "Chosen.tla")
    writeFileSync(module, "---- MODULE Chosen ----\nCONSTANT Options\nVARIABLE x\nInit == x \\in Options\nNext == x' = x\n====\n")
    writeFileSync(join(folder, "Chosen.cfg"), 'INIT Init NEXT Next CONSTANT Options = {"none", 3}')
    expect(await zoocheckTla([module])).toMatchObject({
      code: 255,
      stdout: expect.stringContaining("elements of different types") as string,
    })
  })

  it("warns about a Java class that replaces definitions in TLC", async () => {
    const module = join(folder, "Native.tla")
    writeFileSync(module, "---- MODULE Native ----\nVARIABLE x\nInit == x = 0\nNext == x' = x\n====\n")
    writeFileSync(join(folder, "Native.cfg"), "INIT Init NEXT Next")
    writeFileSync(join(folder, "Native.class"), "")
    expect(await zoocheckTla([module])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/Warning: .*Native.class is ignored/) as string,
    })
  })

  // Node.js has no handler for a moment after it has interrupted a script. On a busy machine, the second signal can arrive just then.
  it("ends at Ctrl-C, and prints the states that it has checked", { retry: 2 }, async () => {
    const config = join(folder, "endless.cfg")
    writeFileSync(config, "INIT Init NEXT Counts")
    const child = spawn(process.execPath, [main, "Clock", "-config", config], { cwd: specs })
    let output = ""
    // The checker handles the signal only during the search.
    const isSearching = (): boolean => output.includes("Finished computing initial states")
    child.stdout.on("data", (data) => {
      const wasSearching = isSearching()
      output += String(data)
      // Like npx, which passes on the signal of the terminal.
      if (!wasSearching && isSearching()) for (const delay of [50, 70]) setTimeout(() => child.kill("SIGINT"), delay)
    })
    const [code] = (await once(child, "close")) as [number]
    expect([code, output]).toEqual([
      130,
      expect.stringMatching(/interrupted: \d+ distinct states found.*\n\d+ states generated, \d+ distinct/),
    ])
  })

  it("prints the behaviour in TLC's form, and the part of the invariant that is false", async () => {
    const { stdout, stderr } = await check("text", "SPECIFICATION Spec INVARIANT Early", ["-difftrace"])
    expect(stderr).toBe("")
    expect(stdout.split("\n").slice(1, -4)).toEqual(
      `Error: Invariant Early is violated.
  Clock.tla:14:33: this part is false: log[i].by + hour < 5
    i = 2
    log[i].by + hour = 5
Error: The behavior up to this point is:
State 1: <Initial predicate>
/\\ hour = 0
/\\ log = <<>>

State 2: <Tick(1) line 7, col 12 to line 9, col 44 of module Clock>
/\\ hour = 1
/\\ log = <<[by |-> 1]>>

State 3: <Tick(2) line 7, col 12 to line 9, col 44 of module Clock>
/\\ hour = 3
/\\ log = <<[by |-> 1], [by |-> 2]>>
`.split("\n"),
    )
  })

  it("prints the numbered messages that editors read", async () => {
    const { stdout } = await check("tool", "SPECIFICATION Spec INVARIANT Early", ["-tool", "-coverage", "1", "-fp", "3"])
    const messages = [...stdout.matchAll(/@!@!@STARTMSG (\d+):(\d) @!@!@\n([\s\S]*?)\n@!@!@ENDMSG \1 @!@!@/g)]
    const text = (code: number): string => messages.find((message) => Number(message[1]) === code)?.[3] ?? "missing"
    expect(messages.map((message) => `${message[1]}:${message[2]}`)).toEqual(
      "2262:0 2187:0 2220:0 2219:0 2185:0 2189:0 2190:0 2110:1 2121:1 2217:4 2217:4 2217:4 2201:0 2773:0 2772:0 2772:0 2202:0 2200:0 2199:0 2194:0 2186:0".split(
        " ",
      ),
    )
    const time = String.raw`\d{4}-\d{2}-\d{2} \d{2}:\d{2}:\d{2}`
    expect(stdout).toContain(`Parsing file ${join(specs, "Clock.tla")}\n`)
    expect(text(2185)).toMatch(new RegExp(`^Starting... \\(${time}\\)$`))
    expect(text(2190)).toMatch(new RegExp(`^Finished computing initial states: 1 distinct state generated at ${time}.$`))
    expect(text(2772)).toBe("<Tick line 7, col 1 to line 7, col 4 of module Clock>: 4:4")
    expect(text(2200)).toMatch(new RegExp(`^Progress\\(3\\) at ${time}: 5 states generated \\([\\d,]+ s/min\\), 5 distinct states found`))
    expect(text(2186)).toMatch(new RegExp(`^Finished in \\d+ms at \\(${time}\\)$`))
  })

  it("reports a wrong module to editors with its location", async () => {
    writeFileSync(join(folder, "Wrong.tla"), "---- MODULE Wrong ----\nA == missing\n====\n")
    writeFileSync(join(folder, "Wrong.cfg"), "")
    const { code, stdout } = await zoocheckTla(["Wrong", "-tool"], folder)
    expect(code).toBe(150)
    expect(stdout).toContain("Semantic processing of module Wrong\n*** Errors: 1\n\nline 2, col 6 to line 2, col 12 of module Wrong\n")
  })

  it("writes the counterexample, the states and the graph to files", async () => {
    const path = (name: string): string => join(folder, name)
    const files = ["-itf", path("trace.itf.json"), "-dumpTrace", "json", path("trace.json"), "-dump", path("states")]
    await Promise.all([
      check("files", "SPECIFICATION Spec INVARIANT Early", files),
      check("graph", "SPECIFICATION Spec", ["-dump", "dot,actionlabels", path("graph")]),
    ])
    const read = (name: string): string => readFileSync(path(name), "utf8")
    expect((JSON.parse(read("trace.itf.json")) as { readonly states: readonly unknown[] }).states).toHaveLength(3)
    expect((JSON.parse(read("trace.json")) as { readonly vars: unknown }).vars).toEqual(["hour", "log"])
    expect(read("states.dump").match(/^State \d+:$/gm)).toHaveLength(5)
    expect(read("graph.dot").match(/ -> /g)).toHaveLength(13)
  })

  it("prints the result as JSON", async () => {
    const { code, stdout } = await check("json", "SPECIFICATION Spec INVARIANT Early", ["--json"])
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: "violated",
      kind: "invariant",
      name: "Early",
      exitCode: code,
      cause: { text: "log[i].by + hour < 5", bindings: [{ text: "i", value: "2" }] },
      trace: [
        { action: null, changes: [] },
        { action: "Tick", parameters: { n: 1 }, changes: [{ path: "hour", from: 0, to: 1 }, { path: "log[1]" }] },
        { action: "Tick", parameters: { n: 2 }, state: { hour: 3 } },
      ],
    })
  })

  it("continues after violations, and checks formulas of the command line", async () => {
    const { code, stdout } = await check("continue", "SPECIFICATION Spec INVARIANTS Early Day PROPERTY Stays", [
      "-continue",
      "-inv",
      "hour # 1",
    ])
    expect(code).toBe(12)
    expect(stdout.match(/(?:Invariant|Temporal property) \w+ (?:is|was) violated/g)).toEqual([
      "Invariant CommandLine_1 is violated",
      "Invariant Early is violated",
      "Temporal property Stays was violated",
    ])
  })

  it("checks random behaviours", async () => {
    const options = ["-simulate", `num=2,file=${join(folder, "random")}`, "-depth", "3", "-seed", "-5"]
    const { code, stdout } = await check("simulate", "SPECIFICATION Spec", options)
    expect([code, stdout]).toEqual([0, expect.stringContaining("Simulation using seed -5")])
    expect(readFileSync(join(folder, "random_0_1"), "utf8")).toMatch(/^-+ MODULE random_0_1 -+\n.*\nSTATE_1 ==\n/)
  })
})

describe("a mistake", () => {
  it.each([
    [["Clocks"], 255, "there is no file Clocks.tla"],
    [
      ["Clock"],
      255,
      "there is no configuration Clock.cfg for Clock.tla\n  Create it, for example with these lines:\n    SPECIFICATION Spec",
    ],
    [["Clock", "-config", "none"], 255, "there is no configuration none"],
    [["Clock", "-worker", "2"], 1, "unknown option -worker; did you mean -workers?"],
    [["Clock", "-workers", "0"], 1, "-workers needs a number of at least 1"],
    [["Clock", "-depth"], 1, "-depth needs a number"],
    [["Clock", "Other"], 1, "two specifications are given: Clock and Other"],
    [["-deadlock"], 1, "a specification is missing"],
  ])("%j ends with one message", async (words, code, message) => {
    const run = await zoocheckTla(words)
    expect([run.code, run.stdout + run.stderr]).toEqual([code, expect.stringContaining(message)])
    expect(run.stdout + run.stderr).not.toContain("    at ")
  })
})

it.each(["-html", "-html -prove"])("names a specification that cannot be loaded, with %s", async (options) => {
  const { code, stdout, stderr } = await zoocheckTla([...options.split(" "), "Missing.tla"])
  expect(stderr).toContain("Missing.tla")
  expect(stdout).toBe("")
  expect(code).not.toBe(0)
})
