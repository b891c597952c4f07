/** Runs a test server as a child process. Tests can kill it, and it is not affected by fake timers or a blocked event loop of the test. */
import type { ChildProcess, Control } from "node:child_process"
import { closeSync, fstatSync, openSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { deferred } from "../base/deferred.ts"
import { exitReasonIn, spawnServer } from "./spawn.ts"
import { endWithProcess, pidFile } from "./cleanup.ts"

/** A server that can be restarted. */
export type ServerProcess = {
  /** Resolves when the server listens. @throws an error with the reason if the server ends before that */
  readonly start: () => Promise<void>
  /** Sends SIGKILL, and resolves when the process has ended. */
  readonly kill: () => Promise<void>
  /** Suspends the process until `resume`. Connections stay open, but get no answers. */
  readonly pause: () => void
  readonly resume: () => void
  readonly isRunning: () => boolean
  /** True from `kill` until the next `start`. */
  readonly wasKilled: () => boolean
  /** The reason why the server has ended. If its log contains no reason, the last log lines since the last start. */
  readonly exitReason: () => string
}

/** True if there is no program to start: this code was bundled, and the package is not installed where the bundle runs. */
const isMissing = (error: NodeJS.ErrnoException): boolean => error.code === "ENOENT"

/**
 * Returns the functions that start and control the process of a server. The process does not run before `start`. Its log and its process id
 * are stored in `folder`. `traceZab` is the file for the trace of Zab.
 */
export const serverProcess = (name: string, configFile: string, folder: string, traceZab?: string): ServerProcess => {
  const logFile = join(folder, "log")
  const ownPidFile = join(folder, pidFile)
  let child: ChildProcess | undefined
  let ended: Promise<void> = Promise.resolve()
  let wasKilled = false
  /** The size of the log at the last start. */
  let logSize = 0
  const exitReason = (): string => exitReasonIn(logFile, logSize)
  return {
    start: async () => {
      if (child !== undefined) return
      wasKilled = false
      const log = openSync(logFile, "a")
      logSize = fstatSync(log).size
      const started = spawnServer(configFile, { stdio: ["ignore", log, log, "ipc"], traceZab })
      closeSync(log)
      child = started
      endWithProcess(started)
      if (started.pid !== undefined) writeFileSync(ownPidFile, String(started.pid))
      // This message makes the server end when this process ends.
      started.send("end with the parent", () => undefined)
      const listens = deferred<void>()
      started.once("message", () => {
        listens.resolve()
        // A running server must not prevent the end of the tests.
        started.unref()
        ;(started.channel as Partial<Control> | null | undefined)?.unref?.()
      })
      ended = new Promise((resolve) => {
        const end = (reason: string): void => {
          rmSync(ownPidFile, { force: true })
          child = undefined
          listens.reject(new Error(`${name} does not run: ${reason}`))
          resolve()
        }
        started.once("error", (error) =>
          end(isMissing(error) ? `${error.message}; install the package zoocheck beside the program` : error.message),
        )
        started.once("exit", () => end(exitReason()))
      })
      await listens.promise
    },
    kill: async () => {
      wasKilled = true
      child?.ref()
      child?.kill("SIGKILL")
      await ended
    },
    pause: () => void child?.kill("SIGSTOP"),
    resume: () => void child?.kill("SIGCONT"),
    isRunning: () => child !== undefined,
    wasKilled: () => wasKilled,
    exitReason,
  }
}
