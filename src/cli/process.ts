/** Runs an Effect as the main program: handles signals, closed outputs, errors and exit codes. */
import { spawn } from "node:child_process"
import { existsSync, fstatSync } from "node:fs"
import * as NodeRuntime from "@effect/platform-node-shared/NodeRuntime"
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"

/** Settings for a command that is stopped before it finishes. */
export type StopPolicy = {
  /** Exit code after SIGINT or SIGTERM. It is read when the command has ended, so it can depend on the result. */
  readonly code: number
  /** A message for standard error after SIGINT or SIGTERM; null for none. */
  readonly line: string | null
  /**
   * The reaction when the program that reads the output exits, or the terminal closes. `stop` notices a closed pipe only at the next write,
   * `stop at once` immediately. With `continue`, which servers use, the command runs on.
   */
  readonly onClosedOutput: "stop" | "stop at once" | "continue"
}

const defaultPolicy: StopPolicy = { code: 130, line: "interrupted; nothing is left running", onClosedOutput: "stop" }

/** Exit code of a command whose output was closed before the command had finished. */
const closedOutputCode = 2

/**
 * Calls `closed` when the program that reads standard output exits. Node.js notices the closed pipe only when it writes. GNU `tail -f`
 * notices it at once and exits with SIGPIPE, so this function starts `tail` with the same output. With other implementations of `tail`,
 * Node.js notices the closed pipe only at the next write. Returns a function that ends `tail`.
 */
const watchReader = (closed: () => void): (() => void) => {
  if (!fstatSync(1).isFIFO()) return () => undefined
  const args = [`--pid=${process.pid}`, "-f", "/dev/null"]
  const tail = spawn("tail", args, { stdio: ["ignore", "inherit", "ignore"] })
  tail.on("error", () => undefined).on("exit", (_code, signal) => signal === "SIGPIPE" && closed())
  tail.unref()
  return () => void tail.kill()
}

/**
 * Succeeds with an exit code when the output is closed, for example because `head` exits or the terminal closes. Never completes with the
 * policy `continue`. The listeners are not removed, because a write error or SIGHUP without a listener would end the process during its
 * shutdown.
 */
const outputClosed = (policy: StopPolicy): Effect.Effect<number> =>
  Effect.callback((resume) => {
    const { onClosedOutput } = policy
    const end = (): void => {
      if (onClosedOutput !== "continue") resume(Effect.succeed(policy.code === 0 ? 0 : closedOutputCode))
    }
    for (const stream of [process.stdout, process.stderr]) stream.on("error", end)
    // Without a listener, SIGHUP ends a Node.js process even under `nohup`.
    process.on("SIGHUP", end)
    const stopWatching = onClosedOutput === "stop at once" ? watchReader(end) : (): void => undefined
    return Effect.sync(stopWatching)
  })

/**
 * Calls `done` when both outputs have taken everything that was written. Writes to a pipe are asynchronous, so an exit before that would
 * cut the output off.
 */
const afterOutput = (done: () => void): void => void process.stdout.write("", () => void process.stderr.write("", () => done()))

/**
 * Ends the process without waiting for the name service. At its exit, Node.js waits for the threads of all lookups, which cannot be cancelled.
 * A shell that replaces the process ends these threads, and keeps the exit code. Node.js has the function for this from 22.15 and 23.11 on.
 */
const abandonLookups = (code: number): void => {
  const { execve } = process as { readonly execve?: (file: string, args: readonly string[], environment: object) => never }
  const isWaiting = process.getActiveResourcesInfo().some((kind) => kind === "GetAddrInfoReqWrap" || kind === "GetNameInfoReqWrap")
  if (isWaiting && existsSync("/bin/sh")) execve?.("/bin/sh", ["sh", "-c", `exit ${code}`], {})
}

/**
 * Runs a command, and then ends the process with the command's exit code. Errors, including a wrong command line, give exit code 2. SIGINT
 * and SIGTERM interrupt the command, so that its child processes end as well. A closed output does the same, unless the policy is
 * `continue`.
 */
export const runProcess = <E>(command: Effect.Effect<number, E>, policy: StopPolicy = defaultPolicy): void =>
  NodeRuntime.runMain(Effect.raceFirst(command, outputClosed(policy)), {
    disableErrorReporting: true,
    teardown: (exit, end) => {
      // No listener runs after this one, so it is added last.
      process.once("exit", abandonLookups)
      const done = (code: number): void => afterOutput(() => end(code))
      if (Exit.isSuccess(exit)) return done(Number(exit.value))
      if (Cause.hasInterruptsOnly(exit.cause)) {
        if (policy.line !== null) process.stderr.write(`${policy.line}\n`)
        // Ends at once, even if nobody reads the output.
        return end(policy.code)
      }
      const error = Cause.squash(exit.cause)
      const isHelp = typeof error === "object" && error !== null && "_tag" in error && error._tag === "ShowHelp"
      // An error of the operating system, such as a missing write permission, needs no stack trace.
      const isSystemError = error instanceof Error && "syscall" in error
      if (!isHelp) process.stderr.write(`${isSystemError ? error.message : Cause.pretty(exit.cause)}\n`)
      done(2)
    },
  })
