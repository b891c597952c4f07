/** The verdicts of `check:changed`, with scripted results in place of the checks' processes. */
import { expect, it } from "vitest"
import type { Failure } from "../../../tools/check-changed/attempt.ts"
import type { Check } from "../../../tools/check-changed/checks.ts"
import { type Edit, editOf } from "../../../tools/check-changed/edits.ts"
import { judgeWith, type Run } from "../../../tools/check-changed/judge.ts"
import { testsOf } from "../../../tools/check-changed/plan.ts"
import { resultJson, resultLines } from "../../../tools/check-changed/report.ts"
import { runPlan } from "../../../tools/check-changed/schedule.ts"

const edit = editOf("src/service/a.ts", "export const a = () => b + 1", "export const a = () => b + 2")
const reached = edit.targets.flatMap(({ probes }) => probes)

type Answer = Partial<Awaited<ReturnType<Run>>>
type Script = (check: Check, files: Parameters<Run>[1]) => Answer

const [suspect, other, spare] = [testsOf(["test/properties/a.test.ts"]), testsOf(["test/b.test.ts"]), testsOf(["test/c.test.ts"])]

const failing = (failure: Partial<Failure> = {}): Answer => ({
  verdict: "violated",
  reached,
  failures: [{ file: "test/properties/a.test.ts", name: "adds", message: "expected 2 to be 1", ...failure }],
})

const resultOf = async (
  script: Script,
  required: readonly Check[] = [suspect, other],
  edits: readonly Edit[] = [edit],
  stop = new AbortController(),
) => {
  const run: Run = async (check, files) => {
    const ended = check.kind === "tests" ? check.files : []
    return { verdict: "holds", output: "", seconds: 1, hangs: false, failures: [], ended, reached: [], ...script(check, files) }
  }
  const observer = { threads: 1, stop, onDone: () => undefined, onProgress: () => undefined }
  return runPlan(
    { required, reserve: [spare], distant: [], gaps: [] },
    edits,
    judgeWith(run, edits, () => ""),
    observer,
  )
}

const isOfSuspect = (check: Check): boolean => check.kind === "tests" && check.files[0] === "test/properties/a.test.ts"

it("a test that fails only with the edit makes it unsafe, and no further check runs", async () => {
  const result = await resultOf((_, files) => (files === "former" ? {} : failing()))
  expect([result.verdict, result.done.length, resultLines(result).at(-1)]).toEqual(["violated", 1, "The edit is unsafe."])
  expect(resultJson(result, "HEAD", [edit])).toMatchObject({
    verdict: "violated",
    violation: { command: "npx vitest run test/properties/a.test.ts" },
  })
})

const falseAlarms: readonly (readonly [string, (files: Parameters<Run>[1]) => Answer])[] = [
  ["also fails without the edit", () => failing()],
  ["has passed when it was repeated", (files) => (files === "probed" ? failing() : {})],
  ["has a record", (files) => (files === "former" ? {} : failing({ message: "src/a.ts must contain this passage once" }))],
  ["also fails without the edit", () => failing({ name: "a.json has its witness" })],
  ["has passed when it was repeated", (files) => (files === "probed" ? failing({ name: "a.json has its witness" }) : {})],
]

it.each(falseAlarms)("a test that %s is named, and counts neither as a violation nor as coverage (%#)", async (reason, answer) => {
  const covered = await resultOf((check, files) => (isOfSuspect(check) ? answer(files) : { reached }))
  expect([covered.verdict, resultLines(covered).join("\n")]).toEqual(["holds", expect.stringContaining(reason)])
  const alone = await resultOf((check, files) => (isOfSuspect(check) ? answer(files) : {}))
  expect([alone.verdict, alone.gaps]).toEqual(["undecided", ["src/service/a.ts:1: export const a = () => b + 2"]])
})

it.each<Partial<Failure>>([{ name: "a.json passes, and has its witness" }, { message: "Snapshot `a 1` mismatched" }])(
  "a failure that can be a fault or an outdated record is undecided, and hides no later violation: %j",
  async (failure) => {
    const resultWith = (later: Answer) =>
      resultOf((check, files) => (files === "former" ? {} : isOfSuspect(check) ? failing(failure) : later))
    const result = await resultWith({ reached })
    expect([result.verdict, resultLines(result).join("\n")]).toEqual(["undecided", expect.stringContaining("renew the record")])
    expect((await resultWith(failing({ file: "test/b.test.ts" }))).verdict).toBe("violated")
  },
)

it("a surviving mutant is a violation if a check was edited", async () => {
  const script: Script = (_, files) => (files === "former" ? {} : failing({ name: "finds the mutant" }))
  expect((await resultOf(script, [suspect], [{ ...edit, file: "properties/worlds/a.ts" }])).verdict).toBe("violated")
})

it("the failure of an edited test needs no comparison", async () => {
  expect((await resultOf(() => failing(), [suspect], [{ ...edit, file: "test/properties/a.test.ts" }])).verdict).toBe("violated")
})

it("a removed guard is safe only if a passing check would have taken it", async () => {
  const guard = '  if (n < 0) throw new Error("negative")\n'
  const removal = editOf("src/a.ts", `export const a = (n) => {\n${guard}  return n\n}`, "export const a = (n) => {\n  return n\n}")
  const [around = "", ...removed] = removal.targets.flatMap(({ probes }) => probes)
  const resultWith = (former: readonly string[]) =>
    resultOf((_, files) => ({ reached: files === "reverted" ? former : [around] }), [other], [removal])
  expect((await resultWith(removed.slice(0, -1))).gaps).toEqual([`src/a.ts:2: (removed) ${guard.trim()}`])
  expect((await resultWith(removed)).verdict).toBe("holds")
})

it("the reserve runs only if the edit has not been reached", async () => {
  expect((await resultOf(() => ({ reached }))).notRun).toEqual([spare])
  const result = await resultOf((check) => (check === spare ? { reached } : {}))
  expect([result.verdict, result.notRun]).toEqual(["holds", []])
})

it.each<readonly [Check["kind"], Answer["verdict"] & string, boolean, string]>([
  ["exploration", "violated", false, "violated"],
  ["exploration", "violated", true, "undecided"],
  ["models", "undecided", false, "undecided"],
  ["types", "violated", false, "undecided"],
])("a check of the kind %s that is %s (before the edit: %s) gives %s", async (kind, verdict, wasSo, expected) => {
  const check = { kind, args: [], seconds: 1 } as Check
  const result = await resultOf(
    (one, files) => (one === check && (files !== "former" || wasSo) ? { verdict } : { reached }),
    [check, other],
  )
  expect(result.verdict).toBe(expected)
})

it("neither no edit, nor a script, nor an interruption is safe", async () => {
  const stop = new AbortController()
  const results = await Promise.all([
    resultOf(() => ({}), [], []),
    resultOf(() => ({}), [other], [editOf("bin/a.sh", "a", "b")]),
    resultOf((check) => (check === other && stop.abort(), { reached }), undefined, undefined, stop),
  ])
  expect(results.map(({ verdict }) => verdict)).toEqual(["undecided", "undecided", "undecided"])
})
