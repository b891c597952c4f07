/**
 * The entry point of `npm run report:vacuity`, which shows for each property that it can be violated, and for each action that it is
 * reached.
 */
import { readFileSync, writeFileSync } from "node:fs"
import { relative } from "node:path"
import process from "node:process"
import { fileURLToPath } from "node:url"
import { parseArgs } from "node:util"
import * as Result from "effect/Result"
import { TlaError } from "../../packages/tla/src/index.ts"
import { parseManifest } from "../../src/cli/check-model/manifest.ts"
import { missingActions, tryTaken } from "./actions.ts"
import { countActions, missingEntries, reachTrials, refutationsIn, Specs, type Trial, tryInvariant, tryStep } from "./trial.ts"
import { parsePlan } from "./plan.ts"
import { formatReport, problemsOf } from "./report.ts"

const path = (name: string): string => fileURLToPath(new URL(`../../${name}`, import.meta.url))

const usage = `npm run report:vacuity [-- --stdout]

Checks that every invariant and step property is violated by a mutant's model or by an entry of spec/vacuity.json,
and that every action and antecedent is reached. An antecedent is the condition P in a property P => Q. Writes the
results to spec/vacuity.md.

  --stdout   write the report to standard output instead

Exit code 0: the report is complete; 1: an entry is missing or has another result than expected; 2: the plan or a specification cannot be read.
`

const run = async (): Promise<number> => {
  const { values } = parseArgs({ options: { help: { type: "boolean" }, stdout: { type: "boolean" } } })
  if (values.help === true) {
    process.stdout.write(usage)
    return 0
  }
  const plan = parsePlan("spec/vacuity.json", readFileSync(path("spec/vacuity.json"), "utf8"))
  const manifest = parseManifest("spec/manifest.json", readFileSync(path("spec/manifest.json"), "utf8"))
  if (Result.isFailure(manifest)) throw new Error(manifest.failure.message)
  const specs = new Specs()
  const trials: Trial[] = []
  const total = plan.invariants.length + plan.steps.length + plan.reach.length + plan.taken.length
  const add = (trial: Trial): void => {
    trials.push(trial)
    process.stderr.write(`${trials.length}/${total} ${trial.kind} ${trial.name}${trial.problem === null ? "" : `: ${trial.problem}`}\n`)
  }
  for (const entry of plan.invariants) add(await tryInvariant(specs, entry))
  for (const entry of plan.steps) add(await tryStep(specs, entry))
  const tryReach = reachTrials(specs, plan.reach)
  for (const entry of plan.reach) add(await tryReach(entry))
  for (const entry of plan.taken) add(await tryTaken(specs, entry))
  const { models } = manifest.success
  const missing = [...(await missingEntries(specs, plan, models)), ...(await missingActions(specs, plan, models))]
  const findings = { trials, refutations: refutationsIn(models), counts: await countActions(specs, plan), missing }
  const report = formatReport(findings)
  if (values.stdout === true) process.stdout.write(report)
  else {
    writeFileSync(path("spec/vacuity.md"), report)
    process.stderr.write(`wrote ${relative(process.cwd(), path("spec/vacuity.md"))}\n`)
  }
  const problems = problemsOf(findings)
  for (const problem of problems) process.stderr.write(`problem: ${problem}\n`)
  return problems.length === 0 ? 0 : 1
}

try {
  process.exitCode = await run()
} catch (error) {
  process.stderr.write(`${error instanceof TlaError ? error.format() : error instanceof Error ? error.message : String(error)}\n`)
  process.exitCode = 2
}
