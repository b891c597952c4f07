/** The command `zoocheck audit observe`. */
import { exitCodes } from "../../base/verdict.ts"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import { NotAudited } from "../../audit/not-audited.ts"
import { auditObserve, observeLines, type ObserveOptions } from "../../audit/observer/observe.ts"
import { noSteps, type Output, processSteps, type StepDisplay, toStandardOutput } from "./terminal.ts"

export type ObserveArguments = Pick<ObserveOptions, "seconds" | "intervalSeconds" | "connectWithinMs" | "signal"> & {
  readonly target: string
  readonly json: boolean
}

const verdicts = { equal: "holds", different: "violated", undecided: "undecided" } as const

/** Observes an ensemble, prints the report, and returns the exit code. */
export const runObserve = async (
  { target, json, ...options }: ObserveArguments,
  out: Output,
  err: (text: string) => void,
  steps: StepDisplay = noSteps,
): Promise<number> => {
  try {
    const report = await auditObserve(target, { ...options, progress: steps.show }).finally(steps.end)
    await out(json ? `${JSON.stringify(report, undefined, 2)}\n` : `${observeLines(report).join("\n")}\n`)
    return exitCodes[verdicts[report.verdict]]
  } catch (error) {
    if (!(error instanceof NotAudited)) throw error
    err(`${error.message}\n`)
    return 2
  }
}

const parameters = {
  target: Argument.String("host:port").pipe(
    Argument.withDescription("Client ports of the servers to compare, such as zk1:2181,zk2:2181,zk3:2181"),
  ),
  seconds: Flag.Finite("seconds").pipe(
    Flag.withDescription("Duration of the observation; 0 for a single comparison"),
    Flag.withDefault(60),
  ),
  intervalSeconds: Flag.Finite("interval").pipe(Flag.withDescription("Seconds between two comparisons"), Flag.withDefault(10)),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print the report as JSON"), Flag.withDefault(false)),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const observeCommand = (finish: (exitCode: number) => void) =>
  Command.make("observe", parameters, (given) =>
    // An interruption waits until the sessions are closed.
    Effect.callback<void>((resume) => {
      const controller = new AbortController()
      const done = runObserve(
        { ...given, signal: controller.signal },
        toStandardOutput,
        (text) => void process.stderr.write(text),
        processSteps(),
      ).then(finish)
      done.then(
        () => resume(Effect.void),
        (error: unknown) => resume(Effect.die(error)),
      )
      return Effect.promise(async () => {
        controller.abort()
        await done.catch(() => undefined)
      })
    }),
  ).pipe(
    Command.withDescription(
      "Joins a running ensemble as an observer, and compares the leader's tree with the trees of all servers. Exit codes: 0 equal, 1 different, 2 undecided",
    ),
  )
