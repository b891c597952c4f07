/** The text and the JSON of `check:changed`. */
import { counted } from "../../src/base/plural.ts"
import type { Verdict } from "../../src/base/verdict.ts"
import { type Check, commandOf, nameOf } from "./checks.ts"
import type { Edit } from "./edits.ts"
import type { Done, Result } from "./schedule.ts"

const conclusions: Readonly<Record<Verdict, string>> = { holds: "safe within these bounds", violated: "unsafe", undecided: "not exercised" }

export const durationText = (seconds: number): string => (seconds < 90 ? `${Math.round(seconds)} s` : `${Math.round(seconds / 60)} minutes`)

export const doneLine = ({ check, judged, seconds }: Done): string => {
  const word = { holds: judged.excused.length > 0 ? "ignored" : "passed", violated: "FAILED", undecided: "undecided" }[judged.verdict]
  return `${word.padEnd(10)}${seconds.toFixed(0).padStart(4)} s  ${judged.reached.length > 0 ? "*" : " "} ${nameOf(check)}`
}

/** Such as "12 test files, 2 explorations". */
const tally = (checks: readonly Check[]): string => {
  const nouns: Readonly<Record<Check["kind"], string>> = {
    tests: "test file",
    cases: "regression case",
    exploration: "exploration",
    campaign: "short campaign",
    models: "model check",
    proof: "proof",
    cores: "comparison of the proofs' rules",
    types: "type check",
  }
  const partsOf = (check: Check): readonly string[] =>
    check.kind === "tests" ? check.files : check.kind === "cases" ? check.args : [commandOf(check)]
  return Object.entries(nouns)
    .flatMap(([kind, noun]) => {
      const { size } = new Set(checks.filter((check) => check.kind === kind).flatMap(partsOf))
      return size === 0 ? [] : counted(size, noun)
    })
    .join(", ")
}

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : ["", title, ...lines.map((line) => `  ${line}`)]

export const resultLines = ({ verdict, done, gaps, notRun }: Result): readonly string[] => {
  const violation = done.find(({ judged }) => judged.verdict === "violated")?.judged
  if (violation !== undefined)
    return ["", violation.report, "", `Repeat with: ${violation.command}`, `The edit is ${conclusions[verdict]}.`]
  const passed = done.filter(({ judged }) => judged.verdict === "holds").map(({ check }) => check)
  return [
    ...done.flatMap(({ judged }) => (judged.verdict === "undecided" ? section(judged.command, judged.report.split("\n").slice(-25)) : [])),
    ...section(
      "These failures are no faults in behaviour that the edit has caused:",
      done.flatMap(({ judged }) => judged.excused),
    ),
    ...section("Not exercised:", gaps),
    "",
    ...(passed.length === 0 ? [] : [`No violation in ${tally(passed)}.`]),
    ...(notRun.length === 0 ? [] : [`Not run: ${tally(notRun)}, which are less near to the edit; --minutes adds more of them.`]),
    `The edit is ${conclusions[verdict]}.`,
  ]
}

export const resultJson = ({ verdict, done, gaps, notRun }: Result, since: string, edits: readonly Edit[]): object => {
  const violation = done.find(({ judged }) => judged.verdict === "violated")?.judged
  return {
    verdict,
    conclusion: conclusions[verdict],
    since,
    edits: edits.map(({ file, kind }) => ({ file, kind })),
    violation: violation === undefined ? null : { command: violation.command, report: violation.report },
    gaps,
    ignored: done.flatMap(({ judged }) => judged.excused),
    checks: done.map(({ check, judged, seconds }) => ({
      command: commandOf(check),
      verdict: judged.verdict,
      seconds: Math.round(seconds),
      reachesEdit: judged.reached.length > 0,
      ...(judged.verdict === "undecided" && { report: judged.report }),
    })),
    notRun: notRun.map(commandOf),
  }
}
