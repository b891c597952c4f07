/** The command `zoocheck audit diff`. */
import { exitCodes } from "../../base/verdict.ts"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { auditDiff } from "../../audit/diff.ts"
import { NotAudited } from "../../audit/not-audited.ts"
import { diffPage } from "../../audit/output/diff-page.ts"
import { diffLines } from "../../audit/output/diff-text.ts"
import * as Zxid from "../../base/zxid.ts"
import { noSteps, type Output, processSteps, type StepDisplay, toStandardOutput } from "./terminal.ts"

export type DiffArguments = {
  readonly first: string
  readonly second: string
  readonly at?: string | undefined
  readonly logPaths?: readonly string[]
  readonly json: boolean
  readonly html: boolean
}

/** Prints the comparison, and returns the exit code. */
export const runDiff = async (
  { first, second, at, logPaths = [], json, html }: DiffArguments,
  out: Output,
  err: (text: string) => void,
  steps: StepDisplay = noSteps,
): Promise<number> => {
  const zxid = at === undefined ? undefined : Zxid.parse(at.startsWith("0x") ? at : `0x${at}`)
  if (at !== undefined && zxid === undefined) {
    err(`--at ${at}: expected a zxid such as 0x100000003\n`)
    return 2
  }
  try {
    const report = await auditDiff(first, second, { logPaths, progress: steps.show, ...(zxid === undefined ? {} : { at: zxid }) }).finally(
      steps.end,
    )
    await out(json ? `${JSON.stringify(report, undefined, 2)}\n` : html ? diffPage(report) : `${diffLines(report).join("\n")}\n`)
    return exitCodes[report.verdict]
  } catch (error) {
    if (!(error instanceof NotAudited)) throw error
    err(`${error.message}\n`)
    return 2
  }
}

const target = (name: string) =>
  Argument.String(name).pipe(Argument.withDescription("Data directory, zoo.cfg, snapshot, or connect string such as zk1:2181"))

const parameters = {
  first: target("first"),
  second: target("second"),
  at: Flag.String("at").pipe(
    Flag.withDescription(
      "Compare data directories as they were after this zxid, such as 0x100000003 (default: the last zxid of each directory)",
    ),
    Flag.optional,
  ),
  logPaths: Flag.String("log").pipe(
    Flag.withDescription("dataLogDir of a data directory, if it differs from dataDir. For two directories, repeat the flag in their order"),
    Flag.atLeast(0),
  ),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print the comparison as JSON"), Flag.withDefault(false)),
  html: Flag.Boolean("html").pipe(Flag.withDescription("Print the comparison as one HTML page"), Flag.withDefault(false)),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const diffCommand = (finish: (exitCode: number) => void) =>
  Command.make("diff", parameters, ({ at, ...given }) =>
    Effect.promise(() =>
      runDiff(
        { ...given, at: Option.getOrUndefined(at) },
        toStandardOutput,
        (text) => void process.stderr.write(text),
        processSteps(),
      ).then(finish),
    ),
  ).pipe(
    Command.withDescription(
      "Compares two trees, and names the transactions that caused the differences. Exit codes: 0 equal, 1 different, 2 a tree, or a part of it, cannot be read",
    ),
  )
