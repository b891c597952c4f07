/** The command `zoocheck ensemble` with its flags. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { ensembleDisplay } from "./display.ts"
import { runEnsemble } from "./run.ts"

/**
 * The maximum number of servers. More are not useful on one machine, and the number of election messages grows with the square of the
 * number of servers.
 */
const sizeMax = 20

const parameters = {
  size: Argument.Int("servers").pipe(Argument.withDescription("Number of servers"), Argument.withDefault(3)),
  data: Flag.String("data").pipe(
    Flag.withDescription("Keep configurations, data and logs in this folder, and continue with its existing data"),
    Flag.optional,
  ),
  port: Flag.Int("port").pipe(Flag.withDescription("First port for clients; ports in use are skipped"), Flag.withDefault(2181)),
  killLeaderEvery: Flag.Finite("kill-leader-every").pipe(
    Flag.withDescription("Kill the leader at this interval in seconds, and restart it two seconds later"),
    Flag.optional,
  ),
  view: Flag.Boolean("view").pipe(
    Flag.withDescription("Show elections, roles and writes in a browser, with buttons that kill, restart and pause servers"),
    Flag.withDefault(false),
  ),
  viewPort: Flag.Int("view-port").pipe(Flag.withDescription("Port of this page (default: 8081)"), Flag.optional),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print one JSON object per event"), Flag.withDefault(false)),
}

const refusedCode = 2

/** The longest time that a timer of Node.js can wait. */
const intervalMaxSeconds = Math.floor((2 ** 31 - 1) / 1000)

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const ensembleCommand = (finish: (exitCode: number) => void) =>
  Command.make("ensemble", parameters, ({ size, data, port, killLeaderEvery, view, viewPort, json }) => {
    const err = (text: string): void => void process.stderr.write(text)
    const fail = (line: string): Effect.Effect<void> =>
      Effect.sync(() => {
        err(`${line}\n`)
        finish(refusedCode)
      })
    if (size < 1 || size > sizeMax) return fail(`${size} servers: the number must be from 1 to ${sizeMax}`)
    if (port < 1 || port > 65_535) return fail(`--port ${port}: the port must be from 1 to 65535`)
    const everySeconds = Option.getOrNull(killLeaderEvery)
    if (everySeconds !== null && !(everySeconds > 0 && everySeconds <= intervalMaxSeconds))
      return fail(`--kill-leader-every ${everySeconds}: the interval must be greater than 0, and at most ${intervalMaxSeconds} seconds`)
    const pagePort = Option.getOrElse(viewPort, () => 8081)
    if (pagePort < 1 || pagePort > 65_535) return fail(`--view-port ${pagePort}: the port must be from 1 to 65535`)
    const { stdout } = process
    const screen = { write: (text: string) => void stdout.write(text), live: stdout.isTTY, columns: stdout.columns }
    const options = {
      size,
      data: Option.getOrNull(data),
      port,
      viewPort: view || Option.isSome(viewPort) ? pagePort : null,
      killLeaderEveryMs: everySeconds === null ? null : everySeconds * 1000,
    }
    return Effect.map(runEnsemble(options, ensembleDisplay(screen, json), err), finish)
  }).pipe(Command.withDescription("Runs an ensemble for development on this machine until Ctrl-C"))
