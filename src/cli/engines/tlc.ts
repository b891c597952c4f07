/** The engine `tlc`: TLC with a local Java, one process per model. */
import * as Effect from "effect/Effect"
import { type Progress, type RunResult, withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { tlcResult } from "../../../packages/tla/tlc/result.ts"
import { type CommandLine, runChild } from "../child.ts"
import type { Engine, Job } from "./engine.ts"
import { findJar, findJava } from "../../../packages/tla/tlc/installation.ts"
import { countsOf, tlcReader } from "../../../packages/tla/tlc/output.ts"
import { shellText, tlcCommand } from "./tlc-command.ts"
import { scratchInShell, withScratch } from "./scratch.ts"

/**
 * Reports a complete search as not finished if it found more states than the limit. TLC reports its counts only once a minute, so a short
 * search can end before `runTlc` notices that it exceeds the limit. With this correction, the limit has the same effect in every engine.
 */
const applyLimit = (result: RunResult, maxStates: number | null): RunResult =>
  result.verdict === "holds" && maxStates !== null && result.distinct > maxStates
    ? { ...result, verdict: "not finished", detail: `more than ${maxStates} distinct states (--max-states)` }
    : result

/** Runs a TLC command and parses its output. Stops TLC when it reports more states than the limit. */
export const runTlc = (job: Job, command: CommandLine, cwd: string, onProgress: (progress: Progress) => void): Effect.Effect<RunResult> =>
  Effect.suspend(() => {
    const since = performance.now()
    const seconds = (): number => (performance.now() - since) / 1000
    const { maxStates } = job.limits
    let stop: (counts: Progress) => void = () => {}
    const overflow = Effect.callback<RunResult>((resume) => {
      stop = ({ distinct, generated, depth }) => {
        const reason = `more than ${maxStates} distinct states (--max-states)`
        const result = withoutSearch("not finished", reason)
        resume(Effect.succeed({ ...result, distinct, generated, diameter: depth, seconds: seconds() }))
      }
    })
    const reader = tlcReader((message) => {
      const counts = countsOf(message)
      if (counts === null) return
      onProgress(counts)
      if (counts.queue > 0 && maxStates !== null && counts.distinct > maxStates) stop(counts)
    })
    const completeRun = Effect.map(runChild(command, { cwd, onOutput: reader.push }), (exit) => {
      if (exit.failedToStart !== null) return withoutSearch("error", `${command[0]}: ${exit.failedToStart}`)
      const output = reader.end()
      return applyLimit(tlcResult({ output, code: exit.code, stderr: exit.stderr, seconds: seconds() }), maxStates)
    })
    return Effect.raceFirst(overflow, completeRun)
  })

/** Creates the engine. If TLC is not installed, `commandLine` contains `tla2tools.jar` in place of the path. */
export const tlcEngine = (environment: Readonly<Record<string, string | undefined>>): Engine => {
  const jar = findJar(environment)
  const java = findJava(environment)
  const path = "jar" in jar ? jar.jar : "tla2tools.jar"
  return {
    name: "tlc",
    readiness:
      "missing" in jar
        ? { _tag: "Missing", install: jar.missing }
        : java === null
          ? { _tag: "Missing", install: "no Java: install a Java runtime of version 11 or later, or set JAVA_HOME" }
          : { _tag: "Ready", description: jar.description },
    commandLine: (job) => {
      const { scratch, prepare } = scratchInShell(job)
      return `${prepare} && ${shellText(tlcCommand(job, java ?? "java", path, scratch))}`
    },
    run: (job, onProgress) =>
      withScratch(job, (scratch) => runTlc(job, tlcCommand(job, java ?? "java", path, scratch), scratch, onProgress)),
  }
}
