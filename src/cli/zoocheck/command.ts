/** The command `zoocheck` with its subcommands. */
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import { ownVersion } from "../../server/administration/version.ts"
import { runApacheTool } from "../apache-tools/main.ts"
import { auditCommand } from "../audit/command.ts"
import { ensembleCommand } from "../ensemble/command.ts"
import { runMain } from "../platform.ts"
import type { StopPolicy } from "../process.ts"
import { topCommand } from "../top/command.ts"
import { adminCommand } from "../zk-server/admin.ts"
import { serverCommand } from "../zk-server/command.ts"
import { purgeCommand } from "../zk-server/purge.ts"
import { processStreams, serverStopPolicy } from "../zk-server/start.ts"
import { runShell } from "../shell/main.ts"

/** Lists `zoocheck cli` in `zoocheck --help`. `main.ts` starts the shell directly, because it parses its flags itself, like zkCli. */
const shellCommand = (finish: (exitCode: number) => void) =>
  Command.make("cli", {}, () =>
    Effect.map(
      Effect.promise(() => runShell([])),
      finish,
    ),
  ).pipe(Command.withDescription("Runs a shell with the commands of ZooKeeper's zkCli; see `zoocheck cli -h`"))

/** Lists `zoocheck apache-tool` in `zoocheck --help`. `main.ts` starts the tools directly, because they parse their arguments themselves. */
const apacheToolCommand = (finish: (exitCode: number) => void) =>
  Command.make("apache-tool", {}, () =>
    Effect.map(
      Effect.promise(() => runApacheTool([])),
      finish,
    ),
  ).pipe(Command.withDescription("Runs a data tool of ZooKeeper, such as zkTxnLogToolkit.sh; the scripts in bin have the same names"))

/** Only for the help: `bin/zoocheck` starts these as separate programs. */
const checkCommands = Object.entries({
  "check-model": "Model-checks the TLA+ specifications, with TLC or without Java",
  explore: "Runs the protocol code through every state of a small ensemble",
  campaign: "Tests zoocheck or another implementation with random faults",
  "check-trace": "Checks a recorded run against the specification",
  tla: "Checks any TLA+ specification, with the options of TLC",
  "setup-tlc": "Downloads TLC",
  "setup-apache": "Downloads a release of Apache ZooKeeper for comparisons",
}).map(([name, description]) => Command.make(name).pipe(Command.withDescription(description)))

const versionCommand = Command.make("version", {}, () => Effect.sync(() => processStreams.out(`zoocheck v${ownVersion}\n`))).pipe(
  Command.withDescription("Prints the version, and the commit of the build"),
)

/**
 * The stop policy for a command line. The commands `ensemble` and `server start-foreground` run until they are stopped, so a stop is
 * success. Most other commands are unfinished if they are interrupted: after `server stop`, the server may still run, and an audit of data
 * may have found nothing yet.
 */
const stopPolicyOf = ([name, ...rest]: readonly string[], exitCode: () => number): StopPolicy => {
  // `ensemble` ends when the program that reads its output exits. A server continues.
  if (name === "ensemble") return { ...serverStopPolicy, onClosedOutput: "stop at once" }
  if (name === "server" && rest.includes("start-foreground")) return serverStopPolicy
  // `top` runs until it is stopped.
  if (name === "top") return { code: rest.includes("--once") ? 130 : 0, line: null, onClosedOutput: "stop" }
  // These audits have a result even if they are stopped.
  if (name === "audit" && ["wire", "live", "answers"].includes(rest[0] ?? ""))
    return {
      get code() {
        return exitCode()
      },
      line: null,
      onClosedOutput: "stop",
    }
  return { code: 130, line: null, onClosedOutput: name === "audit" ? "stop" : "continue" }
}

/** Runs the command line of this process and exits. */
export const runZoocheck = (): void => {
  let exitCode = 0
  const finish = (code: number): void => {
    exitCode = code
  }
  const context = { ...processStreams, environment: process.env }
  const zoocheck = Command.make("zoocheck").pipe(
    Command.withDescription("A ZooKeeper-compatible server, checked against its own specification. Each command has its own --help"),
    Command.withSubcommands([
      { group: "CHECK", commands: checkCommands },
      { group: "AUDIT", commands: [auditCommand(finish)] },
      {
        group: "RUN",
        commands: [
          ensembleCommand(finish),
          serverCommand(context, finish),
          purgeCommand(context, finish),
          adminCommand(context, finish),
          topCommand(finish),
          shellCommand(finish),
          apacheToolCommand(finish),
          versionCommand,
        ],
      },
    ]),
  )
  runMain(
    Effect.map(Command.run(zoocheck, { version: ownVersion }), () => exitCode),
    stopPolicyOf(process.argv.slice(2), () => exitCode),
  )
}
