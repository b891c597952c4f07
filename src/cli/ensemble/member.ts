/** One server of the ensemble as a child process, which can be killed and restarted. */
import type { ChildProcess } from "node:child_process"
import { closeSync, fstatSync, openSync } from "node:fs"
import { join } from "node:path"
import { exitReasonIn, spawnServer } from "../../testing/spawn.ts"
import { type ServerLayout } from "../../testing/local-layout.ts"

/** The end of a server's process that was not caused by `stop`. */
export type MemberExit = {
  /**
   * "killed": a signal such as SIGKILL has ended the process. "stopped": the server has shut down with exit code 0, for example after
   * SIGTERM. "failed": any other end.
   */
  readonly how: "killed" | "stopped" | "failed"
  /** If the server has failed, the lines of its output that explain the failure; otherwise empty. */
  readonly reason: string
}

export type Member = {
  readonly start: () => void
  /** Sends SIGKILL. */
  readonly kill: () => void
  /** Stops the process without ending it, until `resume`. */
  readonly pause: () => void
  readonly resume: () => void
  /** Sends SIGTERM. The exit is reported as "stopped". */
  readonly shutDown: () => void
  /** Sends SIGTERM, and waits until the server has ended. */
  readonly stop: () => Promise<void>
}

/** Time between SIGTERM and SIGKILL. */
const killDelayMs = 5000

/**
 * Creates a server, which does not run yet. Calls `onExit` when its process ends, except after `stop`. With `trace`, the server appends its
 * steps to this file.
 */
export const memberOf = (layout: ServerLayout, onExit: (exit: MemberExit) => void, trace?: string): Member => {
  const logFile = join(layout.folder, "log")
  let running: { readonly child: ChildProcess; readonly ended: Promise<void> } | undefined
  let stopping = false

  const start = (): void => {
    if (running !== undefined || stopping) return
    const log = openSync(logFile, "a")
    const { size: logSize } = fstatSync(log)
    // The server has its own process group, so that Ctrl-C reaches only this command, which then stops the servers.
    const child = spawnServer(layout.configFile, { detached: true, stdio: ["ignore", log, log, "ipc"], trace })
    closeSync(log)
    // Once the server has received a message, it ends when this process ends; see `endWithParent` in src/cli/zk-server/start.ts.
    child.send("end with the parent", () => undefined)
    const ended = new Promise<void>((done) => {
      const end = (how: MemberExit["how"], reason: string): void => {
        running = undefined
        done()
        if (!stopping) onExit({ how, reason })
      }
      child.once("error", (error) => end("failed", `${error.message}\n`))
      child.once("exit", (code, signal) => {
        if (signal !== null) return end("killed", "")
        return code === 0 ? end("stopped", "") : end("failed", exitReasonIn(logFile, logSize))
      })
    })
    running = { child, ended }
  }

  return {
    start,
    kill: () => void running?.child.kill("SIGKILL"),
    pause: () => void running?.child.kill("SIGSTOP"),
    resume: () => void running?.child.kill("SIGCONT"),
    shutDown: () => {
      running?.child.kill("SIGTERM")
      running?.child.kill("SIGCONT")
    },
    stop: async () => {
      stopping = true
      if (running === undefined) return
      const { child, ended } = running
      child.kill("SIGTERM")
      // A paused process handles the signal only after it continues.
      child.kill("SIGCONT")
      const killTimer = setTimeout(() => child.kill("SIGKILL"), killDelayMs)
      await ended
      clearTimeout(killTimer)
    },
  }
}
