/** The command `zoocheck server` with its subcommands. */
import { existsSync } from "node:fs"
import type { ConnectionOptions } from "node:tls"
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { versionText } from "../../server/administration/version.ts"
import { askWord, reachableAddress } from "../../server/administration/word-client.ts"
import { type ClientAddress, findClientAddress } from "../../server/config/client-address.ts"
import { readNamed } from "../../platform/small-files.ts"
import type { Environment } from "../../server/config/java-properties.ts"
import { clientKeysIn } from "../../server/config/tls-keys.ts"
import type { TlsSettings } from "../../server/config/service-settings.ts"
import { nodeLayer } from "../../server/system/services.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { requestContinue } from "./continue.ts"
import { type CommandContext, commandLine, startInBackground, stopInBackground } from "./control.ts"
import { requestHandOver } from "./handover.ts"
import { type Ask, printOkToStop } from "./ok-to-stop.ts"
import { configFileOf } from "./script-paths.ts"
import { startServer } from "./start.ts"

const config = Argument.String("zoo.cfg").pipe(
  Argument.withDescription("Configuration file of the server (default: $ZOOCFG, or else zoo.cfg)"),
  Argument.optional,
)

const foregroundParameters = {
  config,
  trace: Flag.String("trace").pipe(
    Flag.withDescription("Append each step of the elections to this file, as one JSON object per line"),
    Flag.optional,
  ),
  traceZab: Flag.String("trace-zab").pipe(
    Flag.withDescription("Append each step of discovery, synchronization and broadcast to this file, as one JSON object per line"),
    Flag.optional,
  ),
  traceFailOver: Flag.String("trace-failover").pipe(
    Flag.withDescription("Append each step of leases and held connections to this file, as one JSON object per line"),
    Flag.optional,
  ),
}

const successor = Flag.Int("to").pipe(
  Flag.withDescription("Id of the next leader (default: a follower that has the whole log)"),
  Flag.optional,
)

const waitSeconds = Flag.Int("wait").pipe(
  Flag.withDescription("Ask again until the answer is yes, for this many seconds"),
  Flag.withDefault(0),
)

type Run = (file: string, context: CommandContext) => Effect.Effect<number, never, FileSystem.FileSystem>

/** Gives a subcommand the function that returns the server's answer to `srvr`, and the server's address. */
const withAnswers =
  (run: (file: string, ask: () => Promise<string>, context: CommandContext, found: ClientAddress) => Promise<number>): Run =>
  (file, context) =>
    Effect.promise(async () => {
      const found = await findClientAddress(file, context.environment, nodeSystem)
      if ("address" in found) return run(file, () => askServer(found, context.environment), context, found)
      for (const line of [...found, `${file}: names no port for clients`]) context.err(`${line}\n`)
      return failed
    })

/** The subcommands whose only argument is the configuration. */
const controls: readonly { readonly name: string; readonly description: string; readonly run: Run }[] = [
  { name: "start", description: "Starts the server in the background", run: startInBackground },
  {
    name: "stop",
    description: "Stops the server that runs in the background",
    run: (file, context) => Effect.promise(() => stopInBackground(file, context)),
  },
  {
    name: "restart",
    description: "Stops the server and starts it again",
    run: Effect.fnUntraced(function* (file, context) {
      const code = yield* Effect.promise(() => stopInBackground(file, context))
      return code === 0 ? yield* startInBackground(file, context) : code
    }),
  },
  {
    name: "status",
    description: "Prints the last zxid of the server and its mode: standalone, leader, follower or observer",
    run: (file, context) => Effect.promise(() => printStatus(file, context)),
  },
  {
    name: "health",
    description: "Succeeds while the server runs and its disk does not hang, also without a leader",
    run: (file, context) => Effect.promise(() => printHealth(file, context)),
  },
  {
    name: "continue",
    description: "Lets a server continue without the missing voters that its status names. This can lose acknowledged writes",
    run: withAnswers(async (file, ask, context) => requestContinue(file, await ask(), context)),
  },
  {
    name: "print-cmd",
    description: "Prints the command line that the subcommand start runs",
    run: (file, { out, environment }) =>
      Effect.sync(() => {
        out(`${commandLine(file, environment)}\n`)
        return 0
      }),
  },
]

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const serverCommand = (context: CommandContext, finish: (exitCode: number) => void) => {
  const control = (named: Option.Option<string>, run: Run) =>
    Effect.suspend(() => {
      const { environment, err } = context
      const file = configFileOf(Option.getOrUndefined(named), environment, existsSync)
      if (environment["ZOOCFGDIR"] !== undefined) err(`Using config: ${file}\n`)
      return Effect.map(run(file, context), finish)
    })
  const controlCommands = controls.map(({ name, description, run }) =>
    Command.make(name, { config }, ({ config: named }) => control(named, run)).pipe(Command.withDescription(description)),
  )
  const handOver = Command.make("hand-over", { config, to: successor }, ({ config: named, to }) =>
    control(
      named,
      withAnswers((file, ask) => requestHandOver(file, Option.getOrUndefined(to), ask, context)),
    ),
  ).pipe(Command.withDescription("Lets the server pass its role to a follower, if it leads. Its clients stay connected"))
  const okToStop = Command.make("ok-to-stop", { config, wait: waitSeconds }, ({ config: named, wait }) =>
    control(
      named,
      withAnswers((_file, _ask, { environment }, found) => {
        const ask: Ask = (word, address) => askServer({ ...found, address }, environment, word)
        return printOkToStop(found, wait, ask, context)
      }),
    ),
  ).pipe(
    Command.withDescription(
      "Succeeds if the other voters that are intact and up to date are a quorum. Exit codes: 0 yes, 1 no or not yet, 2 unknown",
    ),
  )
  const foreground = Command.make("start-foreground", foregroundParameters, ({ config: named, trace, traceZab, traceFailOver }) =>
    Effect.map(
      startServer(
        {
          config: Option.getOrNull(named),
          trace: Option.getOrNull(trace),
          traceZab: Option.getOrNull(traceZab),
          traceFailOver: Option.getOrNull(traceFailOver),
        },
        context,
        context.environment,
      ).pipe(Effect.provide(nodeLayer)),
      finish,
    ),
  ).pipe(Command.withDescription("Runs the server in the foreground until SIGTERM or SIGINT"))
  const version = Command.make("version", {}, () => Effect.sync(() => context.out(`zoocheck, version ${versionText}\n`))).pipe(
    Command.withDescription("Prints the version"),
  )
  return Command.make("server").pipe(
    Command.withDescription("Runs and controls a server, standalone or in an ensemble"),
    Command.withSubcommands([foreground, version, ...controlCommands, handOver, okToStop]),
  )
}

const failed = 1
const statusTimeoutMs = 5000

/**
 * TLS options for a connection to the server: the certificate that CLIENT_JVMFLAGS names, or else the server's own, or none if this user
 * cannot read it. The server's certificate is not verified, because the address comes from the configuration of that server.
 */
const tlsOptionsOf = async (settings: TlsSettings, environment: Environment): Promise<ConnectionOptions> => {
  const { readTls } = await import("../../server/tls/security.ts")
  const keys = clientKeysIn(environment, readNamed) ?? settings.keys
  const none: Pick<ConnectionOptions, "key" | "cert"> = {}
  const { key, cert } = await Effect.runPromise(readTls({ ...settings, keys }).pipe(Effect.provide(nodeLayer))).catch(() => none)
  return { ...(key === undefined || cert === undefined ? none : { key, cert }), rejectUnauthorized: false }
}

/** Sends a word that a server always allows. The answer is empty if the server cannot be reached. */
const askServer = ({ address, tls }: ClientAddress, environment: Environment, word = "srvr"): Promise<string> =>
  (tls === null ? Promise.resolve(null) : tlsOptionsOf(tls, environment))
    .then((options) => askWord(word, reachableAddress(address), statusTimeoutMs, nodeSystem, options))
    .catch(() => "")

/**
 * Asks a server for its mode, and prints it with the messages and exit codes of ZooKeeper's script. Also prints its last zxid, which shows if it
 * has caught up. (Apache: zkServer.sh status.)
 */
const queryStatus = async ({ address, tls }: ClientAddress, { out, err, environment }: CommandContext): Promise<number> => {
  const isSecure = tls !== null
  const name = address.host === "0.0.0.0" || address.host === "::" ? "localhost" : address.host
  out(`Client port found: ${address.port}. Client address: ${name}. Client SSL: ${isSecure}.\n`)
  const answer = await askServer({ address, tls }, environment)
  // A wrong digest leaves the mode in the last line, and the exit code 0: under a wrong leader, probes would remove the right servers.
  const lines = [/^(?:Wrong digest|Memory|Members): .*$/gm, /^(?:Zxid|Mode|Refused|Disk \w+): .*$/gm].flatMap(
    (pattern) => answer.match(pattern) ?? [],
  )
  if (lines.some((line) => line.startsWith("Mode"))) {
    out(`${lines.join("\n")}\n`)
    return lines.some((line) => line.startsWith("Disk hangs")) ? failed : 0
  }
  // The server runs, and its answer says why it has no mode.
  if (answer !== "") err(answer.endsWith("\n") ? answer : `${answer}\n`)
  else {
    if (isSecure)
      err(
        "The port requires TLS. By default, this command uses the server's own certificate as client certificate. If the server does not trust it, or this user cannot read it, set another one with -Dzookeeper.ssl.keyStore.location in CLIENT_JVMFLAGS.\n",
      )
    out("Error contacting service. It is probably not running.\n")
  }
  return failed
}

/**
 * Prints the mode of a server. The exit code is 0 if the server serves clients, and its disk does not hang. The command needs no permission to read anything except the
 * configuration file.
 */
export const printStatus = async (file: string, context: CommandContext): Promise<number> => {
  const found = await findClientAddress(file, context.environment, nodeSystem)
  if ("address" in found) return queryStatus(found, context)
  for (const line of found) context.err(`${line}\n`)
  context.out("Unable to find either secure or unsecure client port in any configs. Terminating.\n")
  return failed
}

/** Prints `imok` if the server would answer `ruok` like this. That word is disabled by default, so the command reads the same from `srvr`. */
const printHealth = async (file: string, { out, err, environment }: CommandContext): Promise<number> => {
  const found = await findClientAddress(file, environment, nodeSystem)
  const fail = (...lines: readonly string[]): number => {
    for (const line of lines) err(`${line}\n`)
    return failed
  }
  if (!("address" in found)) return fail(...found, `${file}: names no port for clients`)
  const answer = await askServer(found, environment)
  if (answer === "") return fail(`no server answers at port ${found.address.port}`)
  const [hang] = /^Disk hangs: .*/m.exec(answer) ?? []
  if (hang !== undefined) return fail(hang)
  out("imok\n")
  return 0
}
