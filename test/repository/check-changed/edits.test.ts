/** The parts of an edit that a check must reach, and the probes that measure it. */
import * as nodeModule from "node:module"
import { runInNewContext } from "node:vm"
import { describe, expect, it } from "vitest"
import { editOf, usersOf } from "../../../tools/check-changed/edits.ts"

const stripTypes = Reflect.get(nodeModule, "stripTypeScriptTypes") as (source: string) => string

const source = `const limit = 10
const kindOf = (n: number, label = "small"): string => {
  if (n < 0) return "negative"
  else if (n === 0) return "zero"
  switch (n) {
    case 7:
      return "seven"
  }
  return n > limit ? "large" : label
}
const pairOf = (n: number) => (m: number) => ({ n, m }) as const
const isOdd = (n: number) =>
  n % 2 === 1 ||
  n % 2 === -1
const told = (tell?: (n: number) => number) => tell?.(1 + 2)
const firstOf = (rows?: string[][]) => rows?.[0]!.at(0)?.length
const filled = (n?: number) => (n ??= 5)
`

/** Edits the source, evaluates a call, and returns its value with the edited lines that have not run. */
const run = (from: string, to: string, call: string) => {
  const edit = editOf("a.ts", source, source.replace(from, to))
  const reached = new Set<string>()
  const valueIn = (code: string): unknown =>
    runInNewContext(`${stripTypes(code)}\n;JSON.stringify(${call})`, { zoocheckProbe: (id: string) => reached.add(id) })
  const value = valueIn(edit.source!)
  valueIn(edit.formerSource ?? source)
  const missed = edit.targets.filter(({ probes }) => !probes.some((id) => reached.has(id)))
  return { value, missed: [...new Set(missed.map(({ line }) => line))] }
}

it.each([
  ["a branch without braces", '"negative"', '"below"', "kindOf(-1)", '"below"', "kindOf(1)", 3],
  ["a condition after else", "n === 0", "n <= 1", "kindOf(1)", '"zero"', "kindOf(-1)", 4],
  ["a case", '"seven"', '"7"', "kindOf(7)", '"7"', "kindOf(1)", 7],
  ["one side of a conditional", '"large"', '"big"', "kindOf(11)", '"big"', "kindOf(1)", 9],
  ["a default value", '"small"', '"tiny"', "kindOf(1)", '"tiny"', "isOdd(1)", 2],
  ["a default value that is not needed", '"small"', '"tiny"', "kindOf(1)", '"tiny"', 'kindOf(1, "own")', 2],
  ["an argument of an optional call", "1 + 2", "1 + 3", "told((n) => n)", "4", "told()", 15],
  ["an optional key", "[0]!", "[1]!", 'firstOf([[], ["ab"]])', "2", "firstOf()", 16],
  ["an optional field", "?.length", "?.size", "firstOf([[{ size: 3 }]])", "3", "firstOf([[]])", 16],
  ["a logical assignment", "??= 5", "??= 6", "filled()", "6", "filled(1)", 17],
  ["an inner function", "{ n, m }", "{ m }", "pairOf(1)(2)", '{"m":2}', "pairOf(1)", 11],
  ["an operand on its own line", "=== -1", "< 0", "isOdd(-1)", "true", "isOdd(1)", 14],
  ["an operand beside another", "n > limit ?", "n > limit && n !== 12 ?", "kindOf(12)", '"small"', "kindOf(1)", 9],
  ["a constant", "= 10", "= 2", "kindOf(3)", '"large"', "kindOf(0)", 1],
  ["a deletion", '      return "seven"\n', "", "kindOf(7)", '"small"', "kindOf(0)", 7],
  ["a removed guard", '  if (n < 0) return "negative"\n  else ', "  ", "kindOf(-1)", '"small"', "kindOf(1)", 3],
  ["a removed side of a conditional", 'n > limit ? "large" : label', "label", "kindOf(11)", '"small"', "kindOf(1)", 9],
])("an edit of %s counts only if it runs", (_, from, to, reaching, value, other, line) => {
  expect(run(from, to, reaching)).toEqual({ value, missed: [] })
  expect(run(from, to, other).missed).toEqual([line])
})

it("a deleted module has users that the compiler does not see", () => {
  const texts = new Map([
    ["src/a/thread.ts", 'new Worker(new URL("./program.ts", import.meta.url))'],
    ["src/b/thread.ts", 'new URL("program.ts", import.meta.url)'],
    ["package.json", '"work": "node src/a/program.ts"'],
    ["docs/a.md", "src/a/program.ts"],
  ])
  expect(usersOf("src/a/program.ts", texts)).toEqual(["src/a/thread.ts", "package.json"])
})

it("a removed function needs no run", () => {
  expect(editOf("a.ts", source, source.replace(/const pairOf.*\n/, "")).formerSource).toBeUndefined()
})

it("an exported constant needs a use, too", () => {
  const withCode = (code: number): string => `export const code = ${code}\nexport const codeOf = () => code\n`
  expect(editOf("a.ts", withCode(3), withCode(0)).targets.flatMap(({ probes }) => probes)).toEqual(["a.ts:0"])
})

it("a new file runs as without its probes", () => {
  const { source: probed } = editOf("a.ts", "", source)
  const call =
    "\n;JSON.stringify([[-1, 0, 7, 11, 1].map((n) => kindOf(n)), pairOf(1)(2), isOdd(-3), told(String), firstOf([['a']]), filled()])"
  expect(runInNewContext(stripTypes(probed!) + call)).toBe(runInNewContext(stripTypes(source) + call))
})

describe("the kind of an edit", () => {
  it.each([
    ["a.ts", "const a = [1, 2]", "// why\nconst a = [\n  1,\n  2,\n]", "prose"],
    ["a.ts", "const a: number = 1", "const a: 1 = 1", "types"],
    ["a.ts", 'const a = "b c"', 'const a = "b  c"', "code"],
    ["a.ts", 'const a = "// b"', 'const a = "// c"', "code"],
    ["a.ts", "const a = () => { return 1 }", "const a = () => { return\n1 }", "code"],
    ["a.ts", "const a = 1", "const a = (", "unmeasured"],
    ["spec/A.tla", "A == 1", "(* a (* nested *) comment *)\nA == 1 \\* why", "prose"],
    ["spec/A.tla", 'A == "\\* a"', 'A == "\\* b"', "specification"],
    ["spec/A.tla", "A == /\\ B\n     /\\ C", "A == /\\ B\n   /\\ C", "specification"],
    ["docs/a.md", "a", "b", "prose"],
    ["test/golden/a.txt", "a", "b", "data"],
    ["bin/zkServer.sh", "a", "b", "unmeasured"],
    ["package.json", "a", "b", "unmeasured"],
  ])("%s from %j to %j is %s", (file, before, after, kind) => {
    expect(editOf(file, before, after).kind).toBe(kind)
  })
})
