/** One server of the ensemble as a child process, which can be killed and restarted. */
import type { Outcome } from "../../testing/launch.ts"
import type { ServerLayout } from "./layout.ts"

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
  let stopping = false
  const start = (): void => {
    if (layout.isRunning() || stopping) return
    // The server has its own process group, so that Ctrl-C reaches only this command, which then stops the servers.
    const { ended, exitReason } = layout.start({ logFile: layout.logFile, detached: true, trace })
    const report = (outcome: Outcome): void => {
      if (stopping) return
      if (typeof outcome === "string") onExit({ how: "killed", reason: "" })
      else onExit(outcome === 0 ? { how: "stopped", reason: "" } : { how: "failed", reason: exitReason() })
    }
    void ended.then(report)
  }
  return {
    start,
    kill: () => layout.process()?.signal("SIGKILL"),
    pause: () => layout.process()?.signal("SIGSTOP"),
    resume: () => layout.process()?.signal("SIGCONT"),
    shutDown: () => void layout.process()?.end("SIGTERM"),
    stop: async () => {
      stopping = true
      await layout.process()?.stop(killDelayMs)
    },
  }
}
