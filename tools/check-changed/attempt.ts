/** Runs one check in a process of its own. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { delimiter, join } from "node:path"
import { createInterface } from "node:readline"
import { stripVTControlCharacters } from "node:util"
import type { CampaignResult } from "../../properties/engine/campaign.ts"
import { type Verdict, verdictOfExitCode } from "../../src/base/verdict.ts"
import { argumentsOf, type Check } from "./checks.ts"
import { tierOf } from "./plan.ts"
import { eventPrefix, type TestEvent } from "./reporter.ts"

/** A failed test. Without a name, its file has failed outside of a test, or has not ended. */
export type Failure = { readonly file: string; readonly name: string; readonly message: string }

export type Outcome = {
  readonly verdict: Verdict
  readonly output: string
  readonly seconds: number
  /** True if the check was stopped because it made no progress. */
  readonly hangs: boolean
  /** The failed tests, and the test files that have ended. */
  readonly failures: readonly Failure[]
  readonly ended: readonly string[]
  /** The check that repeats the violating run. */
  readonly replay?: Check
}

export type Conditions = {
  readonly root: string
  readonly signal: AbortSignal
  /** Further options of every Node.js process. */
  readonly nodeOptions?: string
  /** Ends the tests early. */
  readonly stopsAt?: (test: Failure, hasFailed: boolean) => boolean
}

export const idOf = ({ file, name }: Pick<Failure, "file" | "name">): string => (name === "" ? file : `${file} > ${name}`)

/** The time after which a silent check counts as hanging. Models and proofs have limits of their own. */
export const silenceSeconds = (check: Check): number => {
  if (check.kind === "tests") return Math.max(...check.files.map((file) => ({ quick: 90, slow: 240 })[tierOf(file)] ?? 3600))
  return check.kind === "models" || check.kind === "proof" ? 86_400 : 300 + 10 * check.seconds
}

const optionsOf = (check: Check): readonly string[] => {
  if (check.kind === "campaign") return check.args.includes("--replay") ? [] : ["--json"]
  if (check.kind !== "tests") return []
  const projects = [...new Set(check.files.map(tierOf))].flatMap((tier) => [`--project=${tier}`, `--project=${tier}-shared`])
  return [...projects, "--maxWorkers=1", "--update=none", `--reporter=${join(import.meta.dirname, "reporter.ts")}`]
}

/** A short campaign misses some of its coverage points. Here it exists for the edited lines, which the probes measure. */
const campaignOutcome = (stdout: string): Partial<Outcome> => {
  try {
    const { violations, summary, runs, gaps } = JSON.parse(stdout) as CampaignResult
    const [first] = violations
    const isOnlyShort = runs !== 0 && gaps.every((gap) => /necessary|required coverage point/.test(gap))
    if (first === undefined) return { verdict: isOnlyShort ? "holds" : "undecided", output: [summary, ...gaps].join("\n") }
    const args = first.again.replace(/^.*? campaign (?:-- )?/, "").split(" ")
    return { verdict: "violated", output: `${first.property}\n${first.again}`, replay: { kind: "campaign", args, seconds: 30 } }
  } catch {
    return {}
  }
}

/** Each line of a violation begins with its file. */
const casesOutcome = (files: readonly string[], output: string): Partial<Outcome> => {
  const args = files.filter((file) => output.includes(`${file}: `))
  return args.length === 0 ? {} : { replay: { kind: "cases", args, seconds: 10 } }
}

export const attempt = async (check: Check, { root, signal, nodeOptions = "", stopsAt }: Conditions): Promise<Outcome> => {
  const began = performance.now()
  const env = {
    ...process.env,
    NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} ${nodeOptions}`.trim(),
    PATH: [join(root, "node_modules/.bin"), process.env["PATH"]].join(delimiter),
  }
  // The check has a process group, so that the servers of a stopped test end with it.
  const child = spawn(process.execPath, [...argumentsOf(check), ...optionsOf(check)], {
    cwd: root,
    env,
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
  })
  const stop = (): void => {
    try {
      process.kill(-child.pid!, "SIGKILL")
    } catch {
      // All processes of the group have ended.
    }
  }
  let hangs = false
  const watchdog = setTimeout(() => ((hangs = true), stop()), 1000 * silenceSeconds(check))
  signal.addEventListener("abort", stop)
  if (signal.aborted) stop()

  const [lines, errorLines, ended, failures]: [string[], string[], string[], Failure[]] = [[], [], [], []]
  let running: string | undefined
  let isStopped = false
  const onEvent = ({ file, name = "", errors }: TestEvent): void => {
    watchdog.refresh()
    if (name === "") running = errors === undefined ? file : undefined
    if (errors === undefined || isStopped) return
    const test = { file, name, message: stripVTControlCharacters(errors.join("\n")) }
    if (name === "") ended.push(file)
    if (errors.length > 0) failures.push(test)
    isStopped = stopsAt?.(test, errors.length > 0) === true
    if (isStopped) stop()
  }
  createInterface(child.stdout).on("line", (line) =>
    line.startsWith(eventPrefix) ? onEvent(JSON.parse(decodeURI(line.slice(eventPrefix.length))) as TestEvent) : lines.push(line),
  )
  createInterface(child.stderr).on("line", (line) => errorLines.push(line))
  child.once("exit", stop)
  const [code] = (await once(child, "close")) as [number | null]
  clearTimeout(watchdog)
  signal.removeEventListener("abort", stop)

  const silence = `makes no progress for ${silenceSeconds(check)} s`
  const output = hangs ? silence : (lines.some(Boolean) ? lines : errorLines).join("\n").trim()
  const outcome = { output, seconds: (performance.now() - began) / 1000, hangs, failures, ended }
  if (check.kind !== "tests") {
    const verdict = hangs ? "violated" : verdictOfExitCode(code)
    return {
      ...outcome,
      verdict,
      ...(check.kind === "campaign" && campaignOutcome(output)),
      ...(check.kind === "cases" && casesOutcome(check.args, output)),
    }
  }
  if (running !== undefined && !isStopped)
    failures.push({ file: running, name: "", message: hangs ? silence : "the test's process has died" })
  return { ...outcome, verdict: failures.length > 0 ? "violated" : code === 0 || isStopped ? "holds" : "undecided" }
}
