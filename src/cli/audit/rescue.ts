/** The command `zoocheck audit rescue`. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import { NotAudited } from "../../audit/not-audited.ts"
import { reportPage } from "../../audit/output/report-page.ts"
import { reportLines } from "../../audit/output/report-text.ts"
import { rescue } from "../../audit/rescue.ts"
import { noSteps, type Output, processSteps, type StepDisplay, toStandardOutput } from "./terminal.ts"

export type RescueArguments = {
  readonly paths: readonly string[]
  readonly logPaths: readonly string[]
  readonly to: string
  readonly json: boolean
  readonly html: boolean
}

/** Writes the new directory, prints its audit, and returns the exit code. */
export const runRescue = async (
  { paths, logPaths, to, json, html }: RescueArguments,
  out: Output,
  err: (text: string) => void,
  steps: StepDisplay = noSteps,
): Promise<number> => {
  try {
    const report = await rescue(paths, to, logPaths, steps.show).finally(steps.end)
    const { audit, missing, summary } = report
    const text = [...reportLines(audit).slice(0, -1), ...missing.map((one) => `missing: ${one}`), summary]
    await out(json ? `${JSON.stringify(report, undefined, 2)}\n` : html ? reportPage({ ...audit, summary }) : `${text.join("\n")}\n`)
    return audit.verdict === "undecided" ? 2 : missing.length > 0 || audit.verdict === "findings" ? 1 : 0
  } catch (error) {
    if (!(error instanceof NotAudited)) throw error
    err(`${error.message}\n`)
    return 2
  }
}

const parameters = {
  paths: Argument.String("directory").pipe(
    Argument.withDescription("Data directory (dataDir) or zoo.cfg of each server that still has files"),
    Argument.variadic({ min: 1 }),
  ),
  logPaths: Flag.String("log").pipe(
    Flag.withDescription(
      "dataLogDir of a server, if it differs from dataDir. For several servers, repeat the flag in the order of the directories",
    ),
    Flag.atLeast(0),
  ),
  to: Flag.String("to").pipe(Flag.withDescription("New data directory, which must be empty or missing")),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print the result as JSON"), Flag.withDefault(false)),
  html: Flag.Boolean("html").pipe(Flag.withDescription("Print the audit of the new directory as one HTML page"), Flag.withDefault(false)),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const rescueCommand = (finish: (exitCode: number) => void) =>
  Command.make("rescue", parameters, (given) =>
    Effect.promise(() => runRescue(given, toStandardOutput, (text) => void process.stderr.write(text), processSteps()).then(finish)),
  ).pipe(
    Command.withDescription(
      "Combines the remaining files of several servers into a new data directory. Exit codes: 0 complete, 1 transactions are missing or the new directory has errors or warnings, 2 nothing can be saved or the new directory cannot be judged",
    ),
  )
