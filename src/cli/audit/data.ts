/** The command `zoocheck audit data`. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import { NotAudited } from "../../audit/not-audited.ts"
import { auditData } from "../../audit/data.ts"
import { reportPage } from "../../audit/output/report-page.ts"
import { reportLines } from "../../audit/output/report-text.ts"
import { exitCodeOf } from "../../audit/report.ts"
import { stepDisplay, type Terminal } from "./terminal.ts"

const undecidedCode = 2

/** The outputs of the command. */
export type Outputs = { readonly out: (text: string) => void; readonly err: Terminal }

export type DataOptions = {
  readonly paths: readonly string[]
  readonly logPaths: readonly string[]
  readonly json: boolean
  readonly html: boolean
}

/** Audits directories, prints the report, and returns the exit code. */
export const runDataAudit = async ({ paths, logPaths, json, html }: DataOptions, { out, err }: Outputs): Promise<number> => {
  const steps = stepDisplay(err)
  try {
    const report = await auditData(paths, { logPaths, progress: steps.show })
    steps.end()
    out(json ? `${JSON.stringify(report, undefined, 2)}\n` : html ? reportPage(report) : `${reportLines(report).join("\n")}\n`)
    return exitCodeOf(report)
  } catch (error) {
    steps.end()
    if (!(error instanceof NotAudited)) throw error
    err.write(`${error.message}\n`)
    return undecidedCode
  }
}

const parameters = {
  paths: Argument.String("directory").pipe(
    Argument.withDescription(
      "Data directory (dataDir) or zoo.cfg of a server. For an ensemble, name the directory or zoo.cfg of each server",
    ),
    Argument.variadic({ min: 1 }),
  ),
  logPaths: Flag.String("log").pipe(
    Flag.withDescription(
      "dataLogDir of a server, if it differs from dataDir. For several servers, repeat the flag in the order of the directories",
    ),
    Flag.atLeast(0),
  ),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print the report as JSON"), Flag.withDefault(false)),
  html: Flag.Boolean("html").pipe(Flag.withDescription("Print the report as one HTML page"), Flag.withDefault(false)),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const dataCommand = (finish: (exitCode: number) => void) =>
  Command.make("data", parameters, (options) =>
    Effect.promise(() => runDataAudit(options, { out: (text) => void process.stdout.write(text), err: process.stderr }).then(finish)),
  ).pipe(
    Command.withDescription(
      "Checks the files of running or stopped servers, and predicts the result of the next start. Exit codes: 0 no errors or warnings, 1 errors or warnings, 2 undecided, because files cannot be judged",
    ),
  )
