/** The command `zoocheck audit answers`. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import { cases } from "../../audit/answers/cases.ts"
import { answerLines, compareServers, requestText } from "../../audit/answers/comparison.ts"
import { ensemble } from "../../testing/index.ts"
import { parseAddress } from "../../wire/address.ts"
import { noSteps, type Output, processSteps, type StepDisplay, toStandardOutput } from "./terminal.ts"

/** Compares a server with a new one of zoocheck, prints the table, and returns the exit code. */
export const runAnswers = async (
  { target, json }: { readonly target: string; readonly json: boolean },
  out: Output,
  err: (text: string) => void,
  steps: StepDisplay = noSteps,
): Promise<number> => {
  const address = parseAddress(target)
  if (address === undefined) {
    err(`${target}: name one server, such as 127.0.0.1:2181\n`)
    return 2
  }
  steps.show("starting a server of zoocheck")
  await using own = await ensemble(1, { config: { extendedTypesEnabled: true } })
  try {
    const expected = parseAddress(own.connectString)
    if (expected === undefined) throw new Error(`invalid address ${own.connectString}`)
    const results = await compareServers(cases, address, expected, steps.show).finally(steps.end)
    const rows = results.map(({ tested: { area, name }, verdict, difference }) => ({
      area,
      name,
      verdict,
      ...(difference && { requests: difference.step.requests.map(requestText), here: difference.here, expected: difference.expected }),
    }))
    await out(json ? `${JSON.stringify({ version: 1, rows }, undefined, 2)}\n` : `${answerLines(results).join("\n")}\n`)
    return results.every(({ verdict }) => verdict === "supported") ? 0 : 1
  } catch (error) {
    err(`${error instanceof Error ? error.message : String(error)}\n`)
    return 2
  }
}

const parameters = {
  target: Argument.String("host:port").pipe(Argument.withDescription("The server to compare, such as 127.0.0.1:2181")),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print the table as JSON"), Flag.withDefault(false)),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const answersCommand = (finish: (exitCode: number) => void) =>
  Command.make("answers", parameters, (given) =>
    Effect.promise(() => runAnswers(given, toStandardOutput, (text) => void process.stderr.write(text), processSteps()).then(finish)),
  ).pipe(
    Command.withDescription(
      "Compares the replies of a server with those of zoocheck, request by request. Exit codes: 0 all are equal, 1 differences, 2 no result",
    ),
  )
