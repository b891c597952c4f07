/** The command `zoocheck audit rescue`. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { NotAudited } from "../../audit/not-audited.ts"
import { reportPage } from "../../audit/output/report-page.ts"
import { reportLines } from "../../audit/output/report-text.ts"
import { rescue } from "../../audit/rescue.ts"
import * as Zxid from "../../base/zxid.ts"
import { noSteps, type Output, processSteps, type StepDisplay, toStandardOutput } from "./terminal.ts"
import { parseTime } from "./time-flag.ts"

export type RescueArguments = {
  readonly paths: readonly string[]
  readonly logPaths: readonly string[]
  readonly to: string
  readonly until?: string | undefined
  readonly json: boolean
  readonly html: boolean
}

/** Parses `--until`. `Date.parse` alone would accept almost any number, such as a zxid without `0x`, and the 30th of February. */
const endIn = (text: string): Zxid.Zxid | Date => {
  const zxid = Zxid.parse(text)
  if (zxid !== undefined) return zxid
  const day = /^(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d/.exec(text)?.[1]
  const time = new Date(parseTime(text))
  if (day !== undefined && !Number.isNaN(time.getTime()) && new Date(day).toISOString().startsWith(day)) return time
  throw new NotAudited(`--until ${text}: expected a zxid such as 0x100000003, or a time such as 2026-11-22T21:24:02Z`)
}

/** Writes the new directory, prints its audit, and returns the exit code. */
export const runRescue = async (
  { paths, logPaths, to, until, json, html }: RescueArguments,
  out: Output,
  err: (text: string) => void,
  steps: StepDisplay = noSteps,
): Promise<number> => {
  try {
    const report = await rescue(paths, to, logPaths, steps.show, until === undefined ? undefined : endIn(until)).finally(steps.end)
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
  until: Flag.String("until").pipe(
    Flag.withDescription("Last zxid to keep, or the latest time, such as 2026-11-22T21:24:02Z. Also writes the tree as one snapshot"),
    Flag.optional,
  ),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print the result as JSON"), Flag.withDefault(false)),
  html: Flag.Boolean("html").pipe(Flag.withDescription("Print the audit of the new directory as one HTML page"), Flag.withDefault(false)),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const rescueCommand = (finish: (exitCode: number) => void) =>
  Command.make("rescue", parameters, ({ until, ...given }) =>
    Effect.promise(() =>
      runRescue(
        { ...given, until: Option.getOrUndefined(until) },
        toStandardOutput,
        (text) => void process.stderr.write(text),
        processSteps(),
      ).then(finish),
    ),
  ).pipe(
    Command.withDescription(
      "Combines the remaining files of several servers into a new data directory, or writes the data as they were earlier. Exit codes: 0 complete, 1 transactions are missing or the new directory has errors or warnings, 2 nothing can be saved or the new directory cannot be judged",
    ),
  )
