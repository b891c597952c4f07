/** Runs a server of any program as a child process, and follows it until it ends. */
import type { Control } from "node:child_process"
import { closeSync, fstatSync, openSync } from "node:fs"
import { createInterface } from "node:readline"
import { deferred } from "../base/deferred.ts"
import { endWithProcess } from "./cleanup.ts"
import { exitReasonIn, type SpawnOptions, spawnServer } from "./spawn.ts"

/** The exit code of a process, or the signal that has ended it. */
export type Outcome = number | NodeJS.Signals

export type Launched = {
  readonly name: string
  /** Undefined if the program could not be started. */
  readonly pid: number | undefined
  /** Resolves when a server with a `logFile` has opened its ports. */
  readonly listening: Promise<void>
  /** Resolves when the process has ended, and its output is complete. */
  readonly ended: Promise<Outcome>
  /** The result of `ended`; null before. */
  readonly outcome: () => Outcome | null
  /** The complete output; empty with a `logFile`. */
  readonly output: () => string
  /** The lines that explain why the server has ended, or else its last lines. */
  readonly exitReason: () => string
  readonly signal: (signal: NodeJS.Signals) => void
  /** Sends a signal, and waits for the end. */
  readonly end: (signal: NodeJS.Signals) => Promise<Outcome>
  /** Sends SIGTERM, and SIGKILL if the process still runs after this time. */
  readonly stop: (killAfterMs: number) => Promise<Outcome>
  /** True after a call of `end` or `stop`. */
  readonly wasEnded: () => boolean
  /** Lets this process exit while a server with a `logFile` runs. */
  readonly unref: () => void
}

export type LaunchOptions = Omit<SpawnOptions, "stdio"> & {
  /** The name in messages, such as "Apache server 3". */
  readonly name?: string
  /** Gets each line of both outputs, unless there is a `logFile`. */
  readonly onLine?: (line: string) => void
  /** The file to which a zoocheck server appends its output. Unlike a pipe, a file does not need the event loop of this process. */
  readonly logFile?: string
}

/** The exit code that a shell has for a missing program. */
const notStarted = 127

const lastLinesMax = 100

/** Apache's servers log each status query. */
const isStatusQuery = (line: string): boolean => line.includes(" Processing srvr command ")

/** Starts a server with this `zoo.cfg`. Unless it is `detached`, it is killed when this process ends. */
export const launch = (config: string, { name = "the server", onLine, logFile, ...options }: LaunchOptions = {}): Launched => {
  const log = logFile === undefined ? undefined : openSync(logFile, "a")
  const logStart = log === undefined ? 0 : fstatSync(log).size
  const child = spawnServer(config, { ...options, stdio: log === undefined ? ["ignore", "pipe", "pipe"] : ["ignore", log, log, "ipc"] })
  if (options.detached !== true) endWithProcess(child)

  const lines: string[] = []
  const addLine = (line: string): void => {
    lines.push(line)
    onLine?.(line)
  }
  for (const input of [child.stdout, child.stderr]) if (input) createInterface({ input }).on("line", addLine)

  const listening = deferred<void>()
  if (log !== undefined) {
    closeSync(log)
    // Once the server has received a message, it ends when this process ends; see `endWithParent` in src/cli/zk-server/start.ts.
    child.send("end with the parent", () => undefined)
    child.once("message", () => listening.resolve())
  }

  let outcome: Outcome | null = null
  const ended = deferred<Outcome>()
  const settle = (result: Outcome): void => ended.resolve((outcome ??= result))
  child.once("error", (error: NodeJS.ErrnoException) => {
    // This code was bundled, and the package is not installed where the bundle runs.
    const lacksPackage = error.code === "ENOENT" && options.program === undefined
    addLine(lacksPackage ? `${error.message}; install the package zoocheck beside the program` : error.message)
    settle(notStarted)
  })
  child.once(log === undefined ? "close" : "exit", (code: number | null, signal: NodeJS.Signals | null) => settle(code ?? signal ?? 1))

  let wasEnded = false
  const end: Launched["end"] = (signal) => {
    wasEnded = true
    child.ref()
    child.kill(signal)
    // A paused process only reacts to SIGKILL.
    if (signal !== "SIGKILL") child.kill("SIGCONT")
    return ended.promise
  }
  const textOf = (some: readonly string[]): string => some.map((line) => `${line}\n`).join("")
  return {
    name,
    pid: child.pid,
    listening: listening.promise,
    ended: ended.promise,
    outcome: () => outcome,
    output: () => textOf(lines),
    exitReason: () =>
      logFile === undefined || lines.length > 0
        ? textOf(lines.filter((line) => !isStatusQuery(line)).slice(-lastLinesMax))
        : exitReasonIn(logFile, logStart),
    signal: (signal) => void child.kill(signal),
    end,
    stop: (killAfterMs) => {
      const timer = setTimeout(() => child.kill("SIGKILL"), killAfterMs)
      return end("SIGTERM").finally(() => clearTimeout(timer))
    },
    wasEnded: () => wasEnded,
    unref: () => {
      child.unref()
      ;(child.channel as Partial<Control> | null | undefined)?.unref?.()
    },
  }
}
