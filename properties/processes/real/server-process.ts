/** Runs a server in its own process. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process"
import { createInterface } from "node:readline"
import { fileURLToPath } from "node:url"
import { endWithProcess } from "../../../src/testing/cleanup.ts"
import type { OtherProgram, ServerProcess } from "../../rounds/ensemble.ts"

const command = fileURLToPath(new URL("../../../bin/zoocheck", import.meta.url))
/** A URL, because Node.js splits NODE_OPTIONS at spaces, which a path can contain. */
const recorder = new URL("sync-recorder.ts", import.meta.url).href

const stopMaxMs = 60_000

type ServerProcessOptions = {
  readonly config: string
  /** Returns the program for the next start if it is not zoocheck. */
  readonly other: () => OtherProgram | undefined
  /** The file in which sync-recorder.ts records flushes; undefined if the server never loses power. */
  readonly journal: string | undefined
  /** True for a disk that reports a flush without doing it. */
  readonly skipsFlushes: boolean
  readonly environment?: NodeJS.ProcessEnv | undefined
  readonly onLine: (line: string) => void
  readonly onUnexpectedEnd: (code: number | NodeJS.Signals | null) => void
}

export const serverProcess = (options: ServerProcessOptions): ServerProcess => {
  const { config, other, journal, skipsFlushes, onLine, onUnexpectedEnd } = options
  let child: ChildProcess | undefined
  let gone: Promise<number | NodeJS.Signals | null> = Promise.resolve(0)
  /** True if the end of the process is intended. */
  let isExpected = false
  let isLoaded = false

  const end = (signal: NodeJS.Signals): Promise<number | NodeJS.Signals | null> => {
    isExpected = true
    // A paused process only reacts to SIGKILL.
    if (signal !== "SIGKILL") child?.kill("SIGCONT")
    child?.kill(signal)
    return gone
  }
  return {
    isRunning: () => child !== undefined,
    isLoaded: () => child !== undefined && isLoaded,
    start: () => {
      if (child !== undefined) return
      const environment = {
        ...process.env,
        ...options.environment,
        ...(journal === undefined ? {} : { NODE_OPTIONS: `--import=${recorder}`, ZOOCHECK_SYNC_JOURNAL: journal }),
        ...(skipsFlushes ? { ZOOCHECK_LYING_SYNC: "1" } : {}),
      }
      const program = other() ?? { command, arguments: ["server", "start-foreground"] }
      const started = spawn(program.command, [...program.arguments, config], { stdio: ["ignore", "pipe", "pipe"], env: environment })
      child = started
      endWithProcess(started)
      isExpected = false
      isLoaded = false
      for (const stream of [started.stdout, started.stderr])
        createInterface({ input: stream }).on("line", (line) => {
          isLoaded = true
          onLine(line)
        })
      gone = new Promise((resolve) => {
        const over = (code: number | NodeJS.Signals | null): void => {
          if (child === started) child = undefined
          if (!isExpected) onUnexpectedEnd(code)
          resolve(code)
        }
        started.once("error", () => over(null))
        started.once("close", (code, signal) => over(code ?? signal))
      })
    },
    kill: async () => void (await end("SIGKILL")),
    stop: async () => {
      const timer = setTimeout(() => child?.kill("SIGKILL"), stopMaxMs)
      const code = await end("SIGTERM")
      clearTimeout(timer)
      return code
    },
    pause: () => void child?.kill("SIGSTOP"),
    resume: () => void child?.kill("SIGCONT"),
    limitFiles: (bytes) => {
      if (child?.pid === undefined) return false
      const done = spawnSync("prlimit", ["--pid", String(child.pid), `--fsize=${bytes}:`]).status === 0
      if (done) isExpected = true
      return done
    },
    ended: () => gone,
  }
}
