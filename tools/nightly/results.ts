/** The stored results of the nightly tier, one for each test file, and their summary. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import type { TestCase, TestModule } from "vitest/node"

export type Result = {
  /** The path of the file. A project that repeats the file adds its name. */
  readonly name: string
  readonly commit: string
  readonly seconds: number
  readonly passed: number
  /** The names of failed tests, and errors outside of tests. */
  readonly failed: readonly string[]
  /** The reason of each skipped test. */
  readonly skipped: readonly string[]
}

const pathOf = (folder: string, name: string): string => join(folder, `${name.replaceAll(/[^\w.-]+/g, "_")}.json`)

export const readResult = (folder: string, name: string): Result | undefined =>
  existsSync(pathOf(folder, name)) ? (JSON.parse(readFileSync(pathOf(folder, name), "utf8")) as Result) : undefined

/** Replaces the file at once, so that an interruption leaves no partial result. */
export const writeResult = (folder: string, result: Result): void => {
  const path = pathOf(folder, result.name)
  mkdirSync(folder, { recursive: true })
  writeFileSync(`${path}.new`, JSON.stringify(result))
  renameSync(`${path}.new`, path)
}

export const forgetResult = (folder: string, name: string): void => rmSync(pathOf(folder, name), { force: true })

/** The reason that test/needs.ts has given for a skipped test. */
const skipReason = (test: TestCase): string | undefined => {
  const result = test.result()
  return result.state === "skipped" ? (result.note ?? test.meta().missing) : undefined
}

/** Counts the tests of a file. A test that has not run counts as failed, unless it has a reason. */
export const countTests = (file: TestModule): Pick<Result, "passed" | "failed" | "skipped"> => {
  const tests = [...file.children.allTests()]
  const errors = [file, ...file.children.allSuites()].flatMap((suite) => suite.errors())
  const others = tests.filter((test) => test.result().state !== "passed")
  const failed = others.filter((test) => skipReason(test) === undefined)
  return {
    passed: tests.length - others.length,
    failed: [
      ...errors.map(({ message }) => message.split("\n", 1).join()),
      ...failed.map((test) => (test.result().state === "failed" ? test.fullName : `${test.fullName} (has not run)`)),
    ],
    skipped: others.flatMap((test) => skipReason(test) ?? []),
  }
}

export const hasPassed = (result: Result | undefined): boolean => result?.failed.length === 0

const counted = (count: number, noun: string): string => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`

/** Each distinct value with its number, such as `a (2 tests)`. */
const tally = (values: readonly string[], noun: string): readonly string[] =>
  [...new Set(values)].map((value) => `${value} (${counted(values.filter((one) => one === value).length, noun)})`)

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : ["", title, ...lines.map((line) => `  ${line}`)]

/** Summarizes the stored results of these files. */
export const summarize = (folder: string, names: readonly string[]): string => {
  const results = names.flatMap((name) => readResult(folder, name) ?? [])
  const sum = (count: (result: Result) => number): number => results.reduce((total, result) => total + count(result), 0)
  const failed = results.flatMap(({ name, failed: tests }) => tests.map((test) => `${name}: ${test}`))
  const skipped = results.flatMap(({ name, skipped: reasons }) => tally(reasons, "test").map((reason) => `${name}: ${reason}`))
  const missing = names.filter((name) => !results.some((result) => result.name === name))
  const commits = tally(
    results.map(({ commit }) => commit),
    "file",
  )
  const verdict = failed.length > 0 ? "FAILED" : missing.length > 0 ? "INCOMPLETE" : "PASSED"
  return [
    ...section("Skipped:", skipped),
    ...section("Not run:", missing),
    ...section("Failed:", failed),
    ...section(commits.length > 1 ? "The results come from several commits; --fresh runs all files again:" : "Commit:", commits),
    "",
    `${verdict}: ${counted(
      sum(({ passed }) => passed),
      "test",
    )} passed, ${failed.length} failed, ${sum((result) => result.skipped.length)} skipped, ` +
      `in ${results.length} of ${counted(names.length, "file")} and ${counted(Math.round(sum(({ seconds }) => seconds) / 60), "minute")}`,
  ].join("\n")
}
