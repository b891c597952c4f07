/** Runs a server in this process until it is stopped, or prints why it cannot run. */
import { writeSync } from "node:fs"
import { memoryUsage, resourceUsage, uptime, version } from "node:process"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { InvariantViolation } from "../../base/assert.ts"
import type { Step } from "../../protocol/server/state.ts"
import { ownVersion } from "../../server/administration/version.ts"
import type { Environment } from "../../server/config/java-properties.ts"
import { loadServerConfig } from "../../server/config/load.ts"
import type { LoggedEvent } from "../../server/log/events.ts"
import { type Log, logTo } from "../../server/log/log.ts"
import { descriptorWriter, type LogWriter } from "../../server/log/log-files.ts"
import { open, type Server } from "../../server/server.ts"
import { errorLine, type ServerError } from "../../server/parts/server-error.ts"
import { openStandalone } from "../../server/standalone.ts"
import { Machine, readSystem, type Services } from "../../server/system/services.ts"
import { nodeSystem, type System } from "../../server/system/system.ts"
import type { StopPolicy } from "../process.ts"
import { openLogOutputs } from "./log-output.ts"
import { configFileOf } from "./script-paths.ts"

/** `err` gets the reasons why a server cannot run. `console` gets the log, or else `out`. */
export type Streams = {
  readonly out: (text: string) => void
  readonly err: (text: string) => void
  readonly console?: LogWriter
  /** The first line of the log, which describes the process. */
  readonly banner?: string
}

/**
 * ZooKeeper's exit codes: a bug, a wrong configuration, unusable files, the AdminServer's port in use, another port in use. (Apache: ExitCode.)
 */
const defectCode = 1
const refusedCode = 2
export const filesCode = 3
const adminPortCode = 4
const portCode = 14

const exitCodeOf = ({ _tag }: ServerError): number => {
  if (_tag === "TraceFileError" || _tag === "KerberosError") return refusedCode
  if (_tag === "HttpPortError") return adminPortCode
  return _tag === "DiskError" ? filesCode : portCode
}

const assertionLine = ({ message }: InvariantViolation): string =>
  `the server stops to protect its data, because this assertion has failed: ${message}; start it again, and report this bug of zoocheck`

/** The options on the command line. */
export type ServerOptions = {
  /** The name of the configuration; null for the default. */
  readonly config: string | null
  /** The file to which each step of the elections is appended; null for none. */
  readonly trace: string | null
  /** The file to which each step of Zab is appended; null for none. */
  readonly traceZab?: string | null
  /** The file to which each step of leases and holds is appended; null for none. */
  readonly traceFailOver?: string | null
}

/** Callbacks for a program that runs a server in its own process. */
export type Observer = {
  readonly onStep?: (step: Step) => void
  readonly onEvent?: (event: LoggedEvent) => void
  /** Called when a member of an ensemble has started. */
  readonly onOpen?: (server: Server) => void
}

/** Once the parent process has sent a message, the server ends when the parent ends. */
const endWithParent = (): void => {
  if (process.connected) process.once("message", () => process.once("disconnect", () => process.kill(process.pid, "SIGTERM")))
}

/** Notifies the parent process that the server listens. */
const notifyParent = (): void => {
  if (process.connected) process.send?.("listens", () => undefined)
}

const limitedTo = (bytes: number | null, machine: System["machine"]): System["machine"] =>
  bytes === null ? machine : { ...machine, memoryBytes: () => Math.min(bytes, machine.memoryBytes()) }

const limitGarbage: Effect.Effect<void, never, Machine | Scope.Scope> = Effect.gen(function* () {
  const machine = yield* Machine
  const stop = machine.limitGarbage(machine.memoryBytes())
  yield* Effect.addFinalizer(() => Effect.sync(stop))
})

/**
 * Runs a server until it is interrupted, which shuts it down cleanly. If the server cannot run, prints one line for each reason and returns
 * the exit code.
 */
export const startServer = Effect.fnUntraced(function* (
  { config: named, trace, traceZab = null, traceFailOver: failOverTraceFile = null }: ServerOptions,
  { out, err, console = { write: out, flush: async () => undefined }, banner }: Streams,
  environment: Environment,
  { onStep = () => undefined, onEvent, onOpen }: Observer = {},
): Effect.fn.Return<number, never, Services> {
  const fail = (code: number, lines: readonly string[]): Effect.Effect<number> =>
    Effect.sync(() => {
      err(lines.map((line) => `${line}\n`).join(""))
      return code
    })
  endWithParent()
  const system = yield* readSystem
  const file = configFileOf(named ?? undefined, environment, system.files.fs.existsSync)
  /** Runs the server once. Returns the exit code, or undefined if the server must restart. */
  const runOnce = (traceFile: string | null, zabTraceFile: string | null): Effect.Effect<number | undefined, never, Services> =>
    loadServerConfig(file, environment).pipe(
      Effect.flatMap((config) =>
        Effect.acquireUseRelease(
          Effect.flatMap(readSystem, (limited) => Effect.promise(() => openLogOutputs(config.settings, console, environment, limited))),
          ({ outputs, audit, warnings, refusals, flush }) => {
            if (refusals.length > 0) return fail(refusedCode, refusals)
            const log = logTo(outputs, config.own?.id ?? null, audit, system.clock, onEvent)
            if (banner !== undefined) log("INFO", banner, "Process")
            for (const warning of [...config.warnings, ...warnings]) log("WARN", warning, "Configuration")
            const stopLogging = logSignals(log, system.machine)
            const server: Effect.Effect<Pick<Server, "defect"> & Partial<Pick<Server, "moved">>, ServerError, Services | Scope.Scope> =
              config.own === null
                ? openStandalone({ config, log })
                : open({ config, log, traceFile, zabTraceFile, failOverTraceFile, onStep }).pipe(
                    Effect.tap((opened) => Effect.sync(() => onOpen?.(opened))),
                  )
            // The reason is the last line, also if the log and the errors go to the same file.
            const failLast = (code: number, line: string) => Effect.andThen(Effect.promise(flush), fail(code, [line]))
            return limitGarbage.pipe(
              Effect.andThen(server),
              Effect.tap(() => Effect.sync(() => void flush().then(notifyParent))),
              Effect.flatMap(({ defect, moved = Effect.never }) => Effect.raceFirst(defect, moved)),
              Effect.scoped,
              Effect.as(undefined),
              Effect.catch((error) => failLast(exitCodeOf(error), errorLine(config, error))),
              Effect.catchDefect((defect) =>
                defect instanceof InvariantViolation ? failLast(defectCode, assertionLine(defect)) : Effect.die(defect),
              ),
              Effect.ensuring(Effect.sync(stopLogging)),
            )
          },
          ({ close }) => Effect.promise(close),
        ).pipe(Effect.provideService(Machine, limitedTo(config.settings.memoryLimitBytes, system.machine))),
      ),
      Effect.catch(({ lines }) => fail(refusedCode, lines)),
    )
  let code = yield* runOnce(trace, traceZab)
  // The server restarts when its addresses have changed. A trace of elections describes one fixed ensemble, so it does not continue then.
  while (code === undefined) code = yield* runOnce(null, traceZab)
  return code
})

const standardOutput = 1

/** Writes to the standard output, unless the reader of a pipe has exited or the disk is full. */
const print = (text: string): void => {
  const bytes = Buffer.from(text)
  try {
    for (let written = 0; written < bytes.length;) written += writeSync(standardOutput, bytes, written)
  } catch {}
}

/** The streams of this process. They do not use `process.stdout`, because that stream writes nothing more after its first error. */
export const processStreams: Streams = {
  out: print,
  console: descriptorWriter(standardOutput, nodeSystem),
  err: (text) => void process.stderr.write(text),
  banner: `zoocheck ${ownVersion} on Node.js ${version}`,
}

/** Shutdown by a signal is success, and a server continues when its output is closed. */
export const serverStopPolicy: StopPolicy = { code: 0, line: null, onClosedOutput: "continue" }

const mebibytes = (bytes: number): number => Math.round(bytes / 2 ** 20)

/** The state of the process, for an operator who sends `kill -3`. Java prints its threads instead. */
const stateText = (): string => {
  const { heapUsed, heapTotal, rss } = memoryUsage()
  const { userCPUTime, systemCPUTime } = resourceUsage()
  const counts = new Map<string, number>()
  for (const kind of process.getActiveResourcesInfo()) counts.set(kind, (counts.get(kind) ?? 0) + 1)
  const resources = Array.from(counts, ([kind, count]) => `${kind} ${count}`).join(", ")
  return (
    `Node.js ${version}, up ${Math.round(uptime())} s, ${Math.round((userCPUTime + systemCPUTime) / 1e6)} s of CPU time; ` +
    `memory in MiB: ${mebibytes(rss)}, heap ${mebibytes(heapUsed)} of ${mebibytes(heapTotal)}, outside the heap ${mebibytes(Math.max(0, rss - heapUsed))}; open: ${resources}`
  )
}

/**
 * Writes a line to the log for each SIGQUIT and SIGHUP, until the returned function is called. These signals end Node.js by default, but not
 * ZooKeeper: Java handles SIGQUIT itself, and zkServer.sh starts the server with `nohup`.
 */
const logSignals = (log: Log, { onSignal }: System["machine"]): (() => void) => {
  const logState = (): void => log("INFO", stateText(), "Process")
  const logHangup = (): void => log("INFO", "SIGHUP: the terminal is closed; the server continues", "Process")
  const handlers = [onSignal("SIGQUIT", logState), onSignal("SIGHUP", logHangup)]
  return () => {
    for (const remove of handlers) remove()
  }
}
