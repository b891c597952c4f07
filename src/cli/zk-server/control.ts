/**
 * Starts and stops servers in the background, with the messages and exit codes of ZooKeeper's script. (Apache: zkServer.sh.) After a start, that script only sleeps for a second. These functions wait until the server listens or has ended.
 */
import type { ChildProcess } from "node:child_process"
import { closeSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs"
import { dirname, resolve } from "node:path"
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import { nodeFiles, privateMode } from "../../platform/files.ts"
import type { Environment } from "../../server/config/java-properties.ts"
import { readDataFolders } from "../../server/config/data-folders.ts"
import { type ConfigurationRefused, loadServerConfig } from "../../server/config/load.ts"
import { makeFolder } from "../../server/disk/folders.ts"
import { nodeLayer } from "../../server/system/services.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { exitReasonIn, foregroundCommand, spawnServer } from "../../testing/spawn.ts"
import { outputVariable } from "./log-output.ts"
import { outputFileOf, pidFileOf } from "./script-paths.ts"
import { isServer, pidIn, untilEnded } from "./running-process.ts"
import { filesCode, type Streams } from "./start.ts"

/** The output streams and the environment of a command. */
export type CommandContext = Streams & { readonly environment: Environment }

const failed = 1

/** Time limit for a start or a stop. During a start, a server may have to read much data. */
const changeTimeoutMs = 30_000

const message = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/** Waits until the server listens or has ended, or until the time limit. */
const startResult = (child: ChildProcess): Promise<"listens" | "ended" | "timeout"> =>
  new Promise((settle) => {
    const timer = setTimeout(() => settle("timeout"), changeTimeoutMs)
    child
      .once("message", () => settle("listens"))
      .once("error", () => settle("ended"))
      .once("exit", () => settle("ended"))
    child.once("message", () => clearTimeout(timer)).once("exit", () => clearTimeout(timer))
  })

/**
 * Starts a server in the background. Returns 0 when the server listens, or if it is still starting after 30 seconds. Otherwise prints the
 * reason and returns 1.
 */
export const startInBackground = Effect.fnUntraced(function* (
  file: string,
  { out, err, environment }: CommandContext,
): Effect.fn.Return<number, never, FileSystem.FileSystem> {
  out("Starting zookeeper ... ")
  const fail = (reason: string): number => {
    out("FAILED TO START\n")
    err(reason)
    return failed
  }
  const launch = async (dataDir: string): Promise<number> => {
    const pidFile = pidFileOf(dataDir, environment)
    const running = pidIn(pidFile)
    if (running !== undefined && isServer(running)) {
      out(`already running as process ${running}.\n`)
      return failed
    }
    const output = outputFileOf(dataDir, environment)
    for (const path of [pidFile, output]) makeFolder(dirname(path), nodeFiles)
    const log = openSync(output, "a", privateMode)
    const { size } = statSync(output)
    const child = spawnServer(file, {
      detached: true,
      env: { ...environment, [outputVariable]: output },
      stdio: ["ignore", log, log, "ipc"],
    })
    closeSync(log)
    const oldPid = running === undefined ? undefined : readFileSync(pidFile)
    writeFileSync(pidFile, String(child.pid))
    if ((await startResult(child)) === "ended") {
      rmSync(pidFile, { force: true })
      // Restore the old process id: this exit code can mean that another server uses `dataDir`. That server may run in another container
      // with the same volume, and
      // `stop` in that container needs the old process id.
      if (oldPid !== undefined && child.exitCode === filesCode) writeFileSync(pidFile, oldPid)
      return fail(exitReasonIn(output, size))
    }
    if (child.connected) child.disconnect()
    child.unref()
    out("STARTED\n")
    err(`Logging to: ${output}\n`)
    return 0
  }
  return yield* loadServerConfig(file, environment).pipe(
    Effect.provide(nodeLayer),
    Effect.flatMap(({ settings, warnings }) =>
      Effect.promise(async () => {
        const code = await launch(settings.dataDir).catch((error: unknown) => fail(`${message(error)}\n`))
        // The warnings are in the log, too, but few people read the log after a successful start.
        if (code === 0) for (const warning of warnings) err(`${warning}\n`)
        return code
      }),
    ),
    Effect.catch(({ lines }: ConfigurationRefused) => Effect.sync(() => fail(lines.map((line) => `${line}\n`).join("")))),
  )
})

/** Reads `dataDir` without checking the rest of the configuration, so that `print-cmd` works although the file has errors. */
const dataDirIn = (file: string): string | undefined => {
  const found = readDataFolders(file, nodeSystem)
  return "wrong" in found ? undefined : found.dataDir
}

/** Stops a server that runs in the background, and waits until its process has ended. Returns the exit code of the command. */
export const stopInBackground = async (file: string, { out, err, environment }: CommandContext): Promise<number> => {
  out("Stopping zookeeper ... ")
  const fail = (reason: string): number => {
    out("FAILED TO STOP\n")
    err(`${reason}\n`)
    return failed
  }
  const found = readDataFolders(file, nodeSystem)
  const dataDir = "wrong" in found ? undefined : found.dataDir
  if ("wrong" in found && (environment["ZOOPIDFILE"] ?? "") === "")
    return fail(`${file}: ${found.wrong}; name the configuration with which the server was started`)
  const pidFile = pidFileOf(dataDir ?? "", environment)
  const pid = pidIn(pidFile)
  if (pid === undefined) {
    out(`no zookeeper to stop (could not find file ${pidFile})\n`)
    return 0
  }
  if (isServer(pid)) {
    try {
      process.kill(pid, "SIGTERM")
    } catch (error) {
      // The server may have ended in the meantime.
      if (isServer(pid))
        return fail(`process ${pid} cannot be stopped: ${message(error)}; run this command as the user that runs the server`)
    }
    if (!(await untilEnded(pid, changeTimeoutMs))) return fail(`process ${pid} is still running after ${changeTimeoutMs / 1000} seconds`)
  }
  rmSync(pidFile, { force: true })
  out("STOPPED\n")
  return 0
}

/** The command line that `start` runs, quoted for a shell. */
export const commandLine = (file: string, environment: Environment): string => {
  const quoted = (word: string): string => `"${word.replaceAll(/["$`\\]/g, String.raw`\$&`)}"`
  const output = outputFileOf(dataDirIn(file) ?? "", environment)
  return `${foregroundCommand(resolve(file)).map(quoted).join(" ")} >> ${quoted(output)} 2>&1 < /dev/null`
}
