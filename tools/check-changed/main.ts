/** `npm run check:changed`: runs the checks that an edit concerns, and says whether it is safe. */
import { existsSync, readFileSync, realpathSync } from "node:fs"
import { availableParallelism } from "node:os"
import { join } from "node:path"
import { hasEditedCopies } from "../../properties/commands/edited-copies.ts"
import { flag, integer, jsonFlag, runCommand, say, text } from "../../properties/engine/options.ts"
import { progressOn } from "../../properties/engine/report/progress.ts"
import { counted } from "../../src/base/plural.ts"
import { exitCodes } from "../../src/base/verdict.ts"
import { refreshCopies } from "../../src/cli/spec/copies.ts"
import { commandOf, nameOf } from "./checks.ts"
import { editsSince } from "./edits.ts"
import { allFiles, commitNamed } from "./git.ts"
import { judgeWith } from "./judge.ts"
import { planFor } from "./plan.ts"
import { doneLine, durationText, resultJson, resultLines } from "./report.ts"
import { runPlan } from "./schedule.ts"
import { concernedBy } from "./specification.ts"
import { openWorkspace } from "./workspace.ts"

const root = realpathSync(join(import.meta.dirname, "../.."))

const command = {
  usage: "npm run check:changed -- [options]",
  about: `Runs the tests, models, proofs, explorations and campaigns that are nearest to your edits, with the cheapest first, until the first
violation. It measures which edited lines they run.`,
  options: {
    since: text("COMMIT", "also checks the commits after this one (default: only uncommitted edits and untracked files)"),
    minutes: integer("estimated CPU time of the tests and simulations; up to twice as much if they hardly reach the edit", 1, 7),
    threads: integer("number of checks that run at the same time", 1, availableParallelism()),
    list: flag("prints the selected checks, and runs none"),
    json: jsonFlag,
  },
  notes: "Exit codes: 0 safe within these bounds; 1 unsafe; 2 not exercised, or invalid usage.",
}

const checkChanged = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ since = "HEAD", minutes, threads, list, json }) => {
    const commit = commitNamed(root, since)
    if (hasEditedCopies()) return exitCodes.undecided
    refreshCopies()
    const edits = editsSince(root, commit)
    const modules = allFiles(root).filter((file) => file.endsWith(".ts") && existsSync(join(root, file)))
    const sources = new Map(modules.map((file) => [file, readFileSync(join(root, file), "utf8")]))
    const isInvalid = edits.some(({ file, kind }) => file.endsWith(".ts") && kind === "unmeasured")
    const valid = isInvalid ? [] : edits
    const plan = await planFor(valid, sources, await concernedBy(valid, commit), 60 * minutes)
    if (list) {
      const commands = [plan.opening ?? [], plan.required].flat().map(commandOf)
      say(json ? JSON.stringify({ verdict: "undecided", notRun: commands }, undefined, 2) : commands.join("\n"))
      return exitCodes.undecided
    }

    const seconds = plan.required.reduce((sum, check) => sum + check.seconds, 0) / threads
    if (!json && plan.required.length > 0)
      say(
        `${counted(edits.length, "edited file")}, ${counted(plan.required.length, "check")}, about ${durationText(seconds)}. A * marks a check that reaches the edit.`,
      )
    const stop = new AbortController()
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => stop.abort())
    const workspace = openWorkspace(root, commit, edits, stop.signal)
    // The checks have process groups of their own, so they would outlive this process.
    process.once("exit", () => (stop.abort(), workspace.close()))
    const progress = progressOn(process.stderr, 1200)
    const judge = judgeWith(workspace.run, edits, (file) => sources.get(file) ?? "")
    const result = await runPlan(plan, edits, judge, {
      threads,
      stop,
      onDone: (done) => (progress.end(), json || say(doneLine(done))),
      onProgress: (running, left) =>
        progress.show(`about ${durationText(left)} left; running ${running.map(nameOf).join("; ")}`, process.uptime()),
    })
    progress.end()
    say(json ? JSON.stringify(resultJson(result, commit, edits), undefined, 2) : resultLines(result).join("\n"))
    return exitCodes[result.verdict]
  })

// Node.js would end with 1, which means "unsafe".
process.on("uncaughtException", (error) => (console.error(error), process.exit(exitCodes.undecided)))
process.exitCode = await checkChanged(process.argv.slice(2))
