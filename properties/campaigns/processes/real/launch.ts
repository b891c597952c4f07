/** Starts a server of any program for a test, a campaign or a benchmark, and follows its output until it ends. */
import { createInterface } from "node:readline"
import { endWithProcess } from "../../../../src/testing/cleanup.ts"
import { type SpawnOptions, spawnServer } from "../../../../src/testing/spawn.ts"

/** The exit code of a process, or the signal that has ended it. */
export type Outcome = number | NodeJS.Signals

export type Launched = {
  /** Undefined if the program could not be started. */
  readonly pid: number | undefined
  /** Resolves when the process has ended, and its output is complete. */
  readonly ended: Promise<Outcome>
  /** The result of `ended`; null before. */
  readonly outcome: () => Outcome | null
  readonly signal: (signal: NodeJS.Signals) => void
  /** Sends a signal, and waits for the end. */
  readonly end: (signal: NodeJS.Signals) => Promise<Outcome>
}

export type LaunchOptions = Pick<SpawnOptions, "program" | "env" | "trace">

/** The exit code that a shell has for a missing program. */
const notStarted = 127

/** Starts a server with this `zoo.cfg`. `onLine` gets the lines of both outputs. The server is killed when this process ends. */
export const launch = (config: string, options: LaunchOptions, onLine: (line: string) => void): Launched => {
  const child = spawnServer(config, { ...options, stdio: ["ignore", "pipe", "pipe"] })
  endWithProcess(child)
  for (const input of [child.stdout, child.stderr]) if (input) createInterface({ input }).on("line", onLine)
  let outcome: Outcome | null = null
  const ended = new Promise<Outcome>((resolve) => {
    child.once("error", (error) => {
      onLine(error.message)
      resolve(notStarted)
    })
    child.once("close", (code, signal) => resolve(code ?? signal ?? 1))
  }).then((result) => (outcome = result))
  return {
    pid: child.pid,
    ended,
    outcome: () => outcome,
    signal: (signal) => void child.kill(signal),
    end: (signal) => {
      // A paused process only reacts to SIGKILL.
      if (signal !== "SIGKILL") child.kill("SIGCONT")
      child.kill(signal)
      return ended
    },
  }
}
