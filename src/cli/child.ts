/** Runs child processes, such as Maven. Interrupting the Effect ends the child, so that it cannot outlive its caller. */
import { spawn } from "node:child_process"
import * as Effect from "effect/Effect"

/** A program and its arguments. */
export type CommandLine = readonly [program: string, ...args: string[]]

/** The exit of a child and its output. */
type ChildExit = {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
  /** The error if the program could not be started; otherwise null. */
  readonly failedToStart: string | null
}

/** Time between SIGTERM and SIGKILL. */
const killDelayMs = 3000

/** Limit of the characters kept from each stream, because a child may print without end. */
const outputCharactersMax = 1_000_000

/** Runs a command to its end. If `onOutput` is given, it receives the standard output, and `stdout` is empty in the result. */
export const runChild = (
  command: CommandLine,
  options: { readonly cwd?: string; readonly onOutput?: (piece: string) => void } = {},
): Effect.Effect<ChildExit> =>
  Effect.callback((resume) => {
    const [program, ...args] = command
    const child = spawn(program, args, {
      stdio: ["ignore", "pipe", "pipe"],
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    })
    let stdout = ""
    let stderr = ""
    let failedToStart: string | null = null
    child.stdout.setEncoding("utf8").on("data", (piece: string) => {
      if (options.onOutput !== undefined) options.onOutput(piece)
      else if (stdout.length < outputCharactersMax) stdout += piece
    })
    child.stderr.setEncoding("utf8").on("data", (piece: string) => {
      if (stderr.length < outputCharactersMax) stderr += piece
    })
    child.once("error", (error) => {
      failedToStart = error.message
      if (child.pid === undefined) resume(Effect.succeed({ code: null, stdout, stderr, failedToStart }))
    })
    child.once("close", (code) => {
      resume(Effect.succeed({ code, stdout, stderr, failedToStart }))
    })
    return Effect.callback<void>((ended) => {
      if (child.exitCode !== null || child.signalCode !== null || child.pid === undefined) {
        ended(Effect.void)
        return
      }
      const timer = setTimeout(() => child.kill("SIGKILL"), killDelayMs)
      child.once("close", () => {
        clearTimeout(timer)
        ended(Effect.void)
      })
      child.kill("SIGTERM")
    })
  })
