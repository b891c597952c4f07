/** `--more`, and the report of `--changed` about the effect of an edit, in a repository with a small specification. */
import { spawnSync } from "node:child_process"
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { checkModel, commitAll, scratch } from "../fake-program.ts"
import { model } from "../outcomes.ts"
import { executable } from "../zk-server/process.ts"

const counter = String.raw`---- MODULE Counter ----
EXTENDS Naturals
CONSTANTS Budget, MaxWrites
VARIABLES x, crashes
NoFaults == [crash |-> 0, cut |-> 0]
vars == <<x, crashes>>
Write ==
  /\ x < MaxWrites
  /\ x' = x + 1
  /\ UNCHANGED crashes
Crash == crashes < Budget.crash /\ crashes' = crashes + 1 /\ x' = x
Spec == x = 0 /\ crashes = 0 /\ [][Write \/ Crash]_vars
Small == x <= MaxWrites
====
`

const repository = () => {
  const folder = scratch()
  const path = (name: string): string => join(folder, name)
  const expected = { verdict: "holds", property: null, distinct: 3, diameter: 3 } as const
  const entry = model({ module: "Counter", model: "counter", spec: "Counter.tla", config: "counter.cfg", expected })
  writeFileSync(path("Counter.tla"), counter)
  writeFileSync(
    path("counter.cfg"),
    "SPECIFICATION Spec\nCONSTANTS\nBudget <- NoFaults\nMaxWrites = 2\nINVARIANT Small\nCHECK_DEADLOCK FALSE\n",
  )
  writeFileSync(path("manifest.json"), JSON.stringify({ models: [entry] }))
  commitAll(folder)
  const check = (args: string) => checkModel(["--manifest", path("manifest.json"), "--engine", "embedded", ...args.split(" ")])
  return {
    path,
    check,
    addMutant: (property: string, replacement: string, profile = "quick") => {
      const violated = { verdict: "violated", property, distinct: null, diameter: null }
      const mutant = { ...entry, model: "jump", config: "jump.cfg", mutant: "Jump", profile, expected: violated }
      writeFileSync(path("manifest.json"), JSON.stringify({ models: [entry, mutant] }))
      writeFileSync(path("jump.cfg"), `EXTENDS counter.cfg\nCONSTANTS\n${replacement}\n`)
    },
    json: (args: string): unknown => JSON.parse(check(`${args} --json`).stdout),
    edit: (from: string, to: string, file = "Counter.tla") => writeFileSync(path(file), readFileSync(path(file), "utf8").replace(from, to)),
  }
}

describe("check:model --changed", () => {
  it("names an edit that no model reaches, and a command that finds its bug", () => {
    const { check, json, edit } = repository()
    edit("x' = x\n", "x' = x + 5\n")
    const { code, stdout } = check("--changed")
    expect(code).toBe(2)
    expect(stdout).toMatch(
      /No effect: .*\nNext, .*\(crash, cut, txns\): .* --changed .*--more crash\n[^]*Counter\.tla:11:\d+ {2}x' = x \+ 5\nUndecided/,
    )
    expect(json("--changed")).toMatchObject({ verdict: "holds", run: { verdict: "undecided" } })
    expect(check("--changed --html").stdout).toContain('"isUndecided":true')
    expect(check("--changed --more crash")).toMatchObject({ code: 1, stdout: expect.stringMatching(/--model counter .*--more crash/) })
  })

  it("recognizes a refactoring, also with repeated steps and another order of variables", () => {
    const { json, edit } = repository()
    edit("x' = x + 1", "(x' = 1 + x \\/ x' = x + 1)")
    edit("VARIABLES x, crashes", "VARIABLES crashes, x")
    edit("<<x, crashes>>", "<<crashes, x>>")
    expect(json("--changed")).toMatchObject({ run: { verdict: "holds" }, edit: { unevaluated: [], sameGraphs: true, changedModel: null } })
  })

  it.each([
    ["other states", "x = 0 /\\ crashes = 0", "x = 0 /\\ crashes = 1"],
    ["one more step", "Write \\/ Crash", "Write \\/ Crash \\/ (x' = 0 /\\ UNCHANGED crashes)"],
  ])("notices %s, although the counts stay", (_, from, to) => {
    const { json, edit } = repository()
    edit(from, to)
    expect(json("--changed")).toMatchObject({ unexpected: [], edit: { sameGraphs: false, changedModel: "counter", next: null } })
  })

  it("names the expression from which a line was removed, and an unused definition", () => {
    const { path, json, edit } = repository()
    edit("/\\ x' = x\n", "/\\ (x' =\n 0 +\n x)\n")
    commitAll(path("."))
    edit(" 0 +\n", "")
    edit("====", "Unused == 7\n====")
    expect(json("--changed")).toMatchObject({ edit: { unevaluated: [{ line: 11, text: "(x' = x)" }, { text: "7" }] } })
  })

  it.each(["  /\\ crashes < 5\n", "  /\\ x < 7\n"])("names an unreached list whose first or last item %j was removed", (line) => {
    const { path, json, edit } = repository()
    edit(
      "Crash == crashes < Budget.crash",
      "Allowed ==\n  /\\ crashes < 5\n  /\\ x >= 0\n  /\\ x < 7\nCrash == crashes < Budget.crash /\\ Allowed",
    )
    commitAll(path("."))
    edit(line, "")
    expect(json("--changed")).toMatchObject({ run: { verdict: "undecided" }, edit: { unevaluated: [{ line: 12 }] } })
  })

  it("compares with the former configuration, and names a module that no model uses", () => {
    const { path, json, edit } = repository()
    edit("MaxWrites = 2", "MaxWrites = 3", "counter.cfg")
    writeFileSync(path("Other.tla"), "Unused == 7")
    expect(json("--changed")).toMatchObject({ edit: { sameGraphs: false, unevaluated: [{ file: expect.stringContaining("Other.tla") }] } })
  })

  it.each([
    ["a stray UNCHANGED", "UNCHANGED crashes", "UNCHANGED <<x, crashes>>", "Counter.tla"],
    ["an edit of Init", "x = 0 /\\ crashes = 0", "x = 2 /\\ crashes = 0", "Counter.tla"],
    ["a constant", "MaxWrites = 2", "MaxWrites = 0", "counter.cfg"],
  ])("names the action that %s disables, and renews no count", (_, from, to, file) => {
    const { check, edit } = repository()
    edit(from, to, file)
    const { code, stdout } = check("--changed --update")
    expect([code, stdout]).toEqual([2, expect.stringMatching(/No count was renewed.\nNever enabled: .*\n.*Counter\.tla:8:3 {2}Write: /)])
  })

  it("names an assignment that a stray UNCHANGED has left without an effect", () => {
    const { path, json, edit } = repository()
    edit("Write \\/ Crash", "Write \\/ Crash \\/ (x' = 0 /\\ UNCHANGED crashes)")
    commitAll(path("."))
    edit("x' = 0 /\\ UNCHANGED crashes", "x' = 0 /\\ UNCHANGED vars")
    expect(json("--changed")).toMatchObject({
      run: { verdict: "undecided" },
      edit: { neverEnabled: [{ text: "Spec: the effect of x' = 0" }] },
    })
  })

  it("ignores edits of comments, but not code that has become a comment", () => {
    const { path, check, edit } = repository()
    edit("x' = x\n", "x' = x \\* No model reaches this line.\n")
    expect(check("--changed").code).toBe(0)
    writeFileSync(path("Other.tla"), "(* A note. *)\nUnused == 7\n")
    commitAll(path("."))
    edit("x' = x + 1", "x' = 1 + x")
    edit("A note. *)\nUnused == 7", "A note.\nUnused == 7\n*)", "Other.tla")
    expect(check("--changed").code).toBe(2)
  })

  it.each(["--changed", "--changed --more txns", "--changed --model counter"])("checks the mutants of a changed property: %s", (args) => {
    const { path, check, edit, addMutant } = repository()
    addMutant("Small", "Write <- Jump")
    edit("====", "Jump == x' = 3 /\\ UNCHANGED crashes\n====")
    commitAll(path("."))
    edit("x <= MaxWrites", "x < MaxWrites + 1")
    expect(check(args)).toMatchObject({ code: 2, stdout: expect.not.stringContaining("Small is violated") })
    edit("MaxWrites + 1", "MaxWrites + 2")
    expect(check(args)).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("jump (embedded): verdict holds, expected violated"),
    })
  })

  it.each(["--changed", "--changed --model counter"])("checks the mutants after an edit of a ghost variable: %s", (args) => {
    const { path, check, edit, addMutant } = repository()
    edit("x, crashes\n", "x, crashes, seen\n")
    edit("<<x, crashes>>", "<<x, crashes, seen>>")
    edit("x = 0 /\\", "x = 0 /\\ seen = 0 /\\")
    edit("x' = x + 1", "x' = x + Step\n  /\\ seen' = x'")
    edit("Write ==", "Step == 1\nJump == 3\nWrite ==")
    edit("x <= MaxWrites", "seen <= MaxWrites")
    addMutant("Small", "Step <- Jump")
    commitAll(path("."))
    edit("seen' = x'", "seen' = x + Step")
    expect(check(args)).toMatchObject({ code: 0, stdout: expect.stringContaining("expected property: 1 of 1") })
    edit("seen' = x + Step", "seen' = x + 1")
    expect(check(args)).toMatchObject({ code: 1, stdout: expect.stringContaining("jump (embedded): verdict holds, expected violated") })
  })

  describe("with a configuration that replaces a definition", () => {
    const replacing = () => {
      const made = repository()
      made.edit("Small == x <= MaxWrites", "Exempt == FALSE\nSmall == Exempt \\/ x <= MaxWrites")
      made.edit("====", "Always == x >= 0\nNever == x < 0\nTwo == 2\nJump == x' = 3 /\\ UNCHANGED crashes\n====")
      commitAll(made.path("."))
      return { ...made, add: (line: string) => made.edit("INVARIANT", `${line}\nINVARIANT`, "counter.cfg") }
    }

    it.each(["Small <- Always", "Exempt <- Always", "Exempt = TRUE", "Exempt <- [Counter] Always"])("is undecided after %s", (line) => {
      const { check, add } = replacing()
      add(line)
      const { code, stdout } = check("--changed")
      expect([code, stdout]).toEqual([2, expect.stringContaining(`Replaced: ${line} changes Small in counter`)])
      expect(stdout).not.toContain("keeps")
    })

    it("passes only if a mutant with the same replacement violates the property", () => {
      const { path, check, add, addMutant } = replacing()
      addMutant("Small", "Write <- Jump")
      commitAll(path("."))
      add("Exempt <- Never")
      expect(check("--changed").code).toBe(0)
      addMutant("Small", "Write <- Jump\nWITHOUT Exempt")
      expect(check("--changed")).toMatchObject({ code: 2, stdout: expect.stringContaining("Replaced: Exempt <- Never") })
    })

    it("accepts another value of a constant definition that the actions use too", () => {
      const { path, check, edit, add } = replacing()
      edit("Write ==\n  /\\ x < MaxWrites", "Limit == MaxWrites + 1\nWrite ==\n  /\\ x < Limit")
      edit("x <= MaxWrites", "x <= Limit")
      commitAll(path("."))
      add("Limit <- Two")
      expect(check("--changed").code).toBe(0)
    })

    it("is undecided after an edit of the replacement", () => {
      const { path, check, edit, add } = replacing()
      add("Exempt <- Never")
      commitAll(path("."))
      edit("x < 0", "x < 2")
      expect(check("--changed")).toMatchObject({ code: 2, stdout: expect.stringContaining("has changed: Exempt <- Never") })
    })

    it("accepts another constant, and a renamed replacement", () => {
      const { path, check, edit, add } = replacing()
      add("Exempt <- Never")
      commitAll(path("."))
      edit("MaxWrites = 2", "MaxWrites <- Two", "counter.cfg")
      edit("Never", "Negative")
      edit("Never", "Negative", "counter.cfg")
      expect(check("--changed").code).toBe(0)
    })
  })

  it("checks a deep mutant if the changed property has no quick one", () => {
    const { path, check, edit, addMutant } = repository()
    addMutant("Small", "Write <- Jump", "deep")
    edit("====", "Jump == x' = 3 /\\ UNCHANGED crashes\n====")
    commitAll(path("."))
    edit("x <= MaxWrites", "x <= MaxWrites + 1")
    expect(check("--changed").code).toBe(1)
  })

  it("counts another mapping of an instance as a changed property", () => {
    const { path, json, edit } = repository()
    writeFileSync(path("Limit.tla"), "---- MODULE Limit ----\nEXTENDS Naturals\nVARIABLES a, b\nHolds == a <= b + 2\n====\n")
    edit("Small == x <= MaxWrites", "L == INSTANCE Limit WITH a <- x, b <- crashes\nSmall == L!Holds")
    commitAll(path("."))
    edit("a <- x, b <- crashes", "b <- x, a <- crashes")
    expect(json("--changed")).toMatchObject({ edit: { changedProperties: ["Small"] } })
  })

  describe("with a liveness property", () => {
    const live = () => {
      const made = repository()
      made.edit("]_vars", "]_vars /\\ WF_vars(Write) /\\ WF_vars(Crash /\\ x > 0)")
      made.edit("====", "Ends == <>(x = MaxWrites)\nJump == x < MaxWrites /\\ x' \\in {0, x + 1} /\\ UNCHANGED crashes\n====")
      made.edit("INVARIANT", "PROPERTY Ends\nINVARIANT", "counter.cfg")
      made.addMutant("Ends", "Write <- Jump")
      commitAll(made.path("."))
      return made
    }

    it("checks its mutants after an edit of the fairness", () => {
      const { check, edit } = live()
      edit("WF_vars(Write)", "<>[](x = MaxWrites)")
      expect(check("--changed")).toMatchObject({ code: 1, stdout: expect.stringContaining("jump (embedded): verdict holds") })
    })

    it.each([
      ["SPECIFICATION Spec", "SPECIFICATION Assumed"],
      ["MaxWrites = 2", "MaxWrites = 2\nFair <- Soon"],
    ])("is undecided if a configuration without a mutant assumes the property: %s", (from, to) => {
      const { path, check, edit } = repository()
      edit("Spec ==", "Ends == <>(x = MaxWrites)\nSoon == <>(x >= MaxWrites)\nFair == WF_vars(Write)\nSpec ==")
      edit("]_vars", "]_vars /\\ Fair\nAssumed == Spec /\\ Soon")
      edit("INVARIANT", "PROPERTY Ends\nINVARIANT", "counter.cfg")
      commitAll(path("."))
      edit(from, to, "counter.cfg")
      expect(check("--changed")).toMatchObject({ code: 2, stdout: expect.stringContaining("changes Ends in counter") })
    })

    it("is undecided if no behaviour is fair", () => {
      const { check, edit } = live()
      edit("WF_vars(Write)", "WF_vars(Write) /\\ []<>(x = 0)")
      expect(check("--changed")).toMatchObject({ code: 2, stdout: expect.stringContaining("no behaviour satisfies") })
    })

    it("names the unevaluated parts of a fairness condition only if they have changed", () => {
      const { check, edit } = live()
      edit("WF_vars(Write)", "SF_vars(Write)")
      expect(check("--changed").code).toBe(0)
      edit("x > 0", "x > 1")
      expect(check("--changed")).toMatchObject({ code: 2, stdout: expect.stringContaining("x > 1") })
    })
  })

  it.each([
    ["--changed", "MaxWrites = 2", "MaxWrites = 1", "counter.cfg", false],
    ["--changed --more txns", "cut |-> 0", "cut |-> 1", "Counter.tla", false],
    ["--more crash --changed", "x' = x + 1", "x' = MaxWrites", "Counter.tla", true],
    ["--update", "crash |-> 0", "crash |-> 1", "Counter.tla", false],
  ])("states the manifest's bounds only if they still apply: %s", (args, from, to, file, isStated) => {
    const { check, edit } = repository()
    edit(from, to, file)
    const { code, stdout } = check(args)
    expect([code, stdout.includes(model({}).bounds), stdout.includes("the constants in counter.cfg")], stdout).toEqual([
      0,
      isStated,
      !isStated,
    ])
  })

  it.each([
    ["from Next", "Write \\/ Crash", "Crash", "Write: "],
    ["by a copy of another action", "Write \\/ Crash", "Crash \\/ Crash", "Write: "],
    ["that has no name", " \\/ (x' = 0 /\\ UNCHANGED crashes)", "", "x' = 0"],
  ])("names an action that was removed %s", (_, from, to, text) => {
    const { path, json, edit } = repository()
    edit("Write \\/ Crash", "Write \\/ Crash \\/ (x' = 0 /\\ UNCHANGED crashes)")
    commitAll(path("."))
    edit(from, to)
    expect(json("--changed")).toMatchObject({ run: { verdict: "undecided" }, edit: { removed: [{ text: expect.stringContaining(text) }] } })
  })

  it("accepts a renamed action and a renamed invariant, also if the action changes", () => {
    const { check, edit } = repository()
    edit("Write ==", "Add ==")
    edit("[Write", "[Add")
    edit("Small", "Bounded")
    edit("Small", "Bounded", "counter.cfg")
    expect(check("--changed").code).toBe(0)
    edit("x + 1", "MaxWrites")
    expect(check("--changed").code).toBe(0)
  })

  it("names the checks that a configuration has lost", () => {
    const { path, check, edit } = repository()
    edit("Write \\/ Crash", "Write \\/ Crash \\/ UNCHANGED vars")
    edit("CHECK_DEADLOCK FALSE", "", "counter.cfg")
    commitAll(path("."))
    edit("INVARIANT Small", "CHECK_DEADLOCK FALSE", "counter.cfg")
    expect(check("--changed")).toMatchObject({
      code: 2,
      stdout: expect.stringContaining("Dropped: Small is no longer checked in counter.\nDropped: Deadlock"),
    })
  })

  it.each([
    ["a removed conjunct", "  /\\ Calm\n", "", "crashes = 0"],
    ["a removed conjunct in a quantifier", " /\\ x >= 0", "", "x >= 0"],
    ["a smaller range", "{3, 4}", "{3}", "x # n"],
    ["another definition", "n > 2", "n > 3", "Large(n) => x < n"],
    ["a new conjunct", "x >= 0", "x >= 0 /\\ x < 9", undefined],
    ["a conjunct without its name", "  /\\ Calm", "  /\\ crashes = 0", undefined],
  ])("is undecided if a property may have become weaker: %s", (_, from, to, lost) => {
    const { path, json, edit } = repository()
    const definitions = "Calm == crashes = 0\nLarge(n) == n > 2\n"
    edit(
      "Small == x <= MaxWrites",
      `${definitions}Small ==\n  /\\ x < 8\n  /\\ Calm\n  /\\ \\A n \\in {3, 4} : x # n /\\ x >= 0 /\\ (Large(n) => x < n)`,
    )
    commitAll(path("."))
    edit(from, to)
    expect(json("--changed")).toMatchObject({
      run: { verdict: lost === undefined ? "holds" : "undecided" },
      edit: { lostClaims: lost === undefined ? [] : expect.arrayContaining([{ property: "Small", text: lost }]) },
    })
  })

  it.each([
    ["removed", "ASSUME Lemma\n", "", 2],
    ["weakened", "MaxWrites > 1", "MaxWrites > 0", 2],
    ["made an axiom", "ASSUME Lemma", "AXIOM Lemma", 2],
    ["strengthened", "MaxWrites > 1", "MaxWrites > 1 /\\ MaxWrites < 9", 0],
  ])("counts an assumption as a check: %s", (_, from, to, expected) => {
    const { path, check, edit } = repository()
    edit("====", "Lemma == MaxWrites > 1\nASSUME Lemma\n====")
    commitAll(path("."))
    edit(from, to)
    const { code, stdout } = check("--changed")
    expect([code, /Possibly weakened: ASSUME .*: MaxWrites > 1/.test(stdout)], stdout).toEqual([expected, expected === 2])
  })

  it.each([
    ["another formula", "x \\in 0..MaxWrites", "x \\in 1..MaxWrites", "Counter.tla", 2],
    ["a smaller constant", "MaxWrites = 2", "MaxWrites = 1", "counter.cfg", 0],
    ["a view", "INVARIANT", "VIEW Parity\nINVARIANT", "counter.cfg", 0],
  ])("does not state the former bounds for fewer initial states: %s", (_, from, to, file, expected) => {
    const { path, check, edit } = repository()
    edit("Spec == x = 0", "Parity == x % 2\nSpec == x \\in 0..MaxWrites")
    commitAll(path("."))
    edit(from, to, file)
    const { code, stdout } = check("--changed")
    expect(code, stdout).toBe(expected)
    expect(stdout).toContain(expected === 2 ? "Removed: counter has 2 initial states instead of 3" : "the constants in counter.cfg")
  })

  it("is undecided about a state predicate under PROPERTY, which holds only initially", () => {
    const { check, edit } = repository()
    edit("====", "Zero == x = 0\n====")
    edit("INVARIANT", "PROPERTY Zero\nINVARIANT", "counter.cfg")
    const { code, stdout } = check("--changed")
    expect([code, stdout.split("give it under INVARIANT").length, stdout.includes("keeps")], stdout).toEqual([2, 2, false])
  })

  it("makes no claim about the graphs if the former specification fails", () => {
    const { path, json, edit } = repository()
    edit("x + 1", "x + y")
    commitAll(path("."))
    edit("x + y", "x + 1")
    expect(json("--changed")).toMatchObject({ verdict: "holds", edit: { sameGraphs: null } })
  })
})

it("check:model is undecided if no model takes an action", () => {
  expect(repository().check("--model counter")).toMatchObject({
    code: 2,
    stdout: expect.stringContaining("no model takes the action Crash"),
  })
})

it.each([
  ["MaxWrites = 2", "MaxWrites = 2 MaxWrite = 3", "no module declares 'MaxWrite'"],
  ["INVARIANT Small", "", "no state can violate"],
  ["INVARIANT Small", "INVARIANT Constant", "no state can violate"],
  ["INVARIANT Small", "PROPERTY Constant", "no state can violate"],
  ["INVARIANT Small", "INVARIANT Small Constant", "All as expected"],
])("check:model needs a configuration that takes effect: %s becomes %s", (from, to, message) => {
  const { check, edit } = repository()
  edit(String.raw`Write \/ Crash`, "Write")
  edit("====", "Constant == MaxWrites > 0\n====")
  edit(from, to, "counter.cfg")
  const { code, stdout } = check("--model counter")
  expect([code, stdout]).toEqual([message === "All as expected" ? 0 : 2, expect.stringContaining(message)])
})

it("a search that the specification ends early is not finished", () => {
  const { path, json, edit } = repository()
  edit("x <= MaxWrites", 'x = 1 => TLCSet("exit", TRUE)')
  edit("Naturals", "Naturals, TLC")
  expect(json("--model counter")).toMatchObject({ verdict: "not finished", run: { verdict: "undecided" } })
  const { status, stdout } = spawnSync(executable, ["tla", "-json", "-config", path("counter.cfg"), path("Counter.tla")], {
    encoding: "utf8",
  })
  expect([status, JSON.parse(stdout)]).toMatchObject([2, { verdict: "not finished" }])
})

describe("check:model --more", () => {
  it("raises fields and constants by one for each mention, and compares no counts", () => {
    const { check, json } = repository()
    expect(json("--more crash,txns --more crash")).toMatchObject({ distinct: 12, expectedDistinct: null, unexpected: [] })
    expect(check("--more txns,crash").code).toBe(0)
  })

  it("lists the budgets after an unknown name, and refuses --update", () => {
    const { check } = repository()
    expect(check("--model counter --more power")).toMatchObject({
      code: 2,
      stderr: 'check:model: the model counter has no budget "power"; its budgets are: crash, cut, txns\n',
    })
    expect(check("--more power")).toMatchObject({ code: 2, stderr: expect.stringContaining("crash, cut, txns") })
    expect(check("--more crash --update")).toMatchObject({ code: 2, stderr: expect.stringContaining("exclude each other") })
  })

  it("gives TLC the raised budget", () => {
    const { path } = repository()
    const { stdout } = checkModel(["--manifest", path("manifest.json"), "--engine", "tlc", "--dry-run", "--more", "cut"])
    expect(stdout).toMatch(/Budget <- RaisedBudget.*RaisedBudget == \[NoFaults EXCEPT !\.cut = @ \+ 1\]/)
  })
})
