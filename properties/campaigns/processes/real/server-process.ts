/** A member of a campaign's ensemble as a process, with restarts and faults. */
import { spawnSync } from "node:child_process"
import type { OtherProgram, ServerProcess } from "../../../worlds/rounds/ensemble.ts"
import { launch, type Launched, type Outcome } from "./launch.ts"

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
  readonly onUnexpectedEnd: (code: Outcome) => void
}

export const serverProcess = (options: ServerProcessOptions): ServerProcess => {
  const { config, other, journal, skipsFlushes, onLine, onUnexpectedEnd } = options
  let child: Launched | undefined
  let gone: Promise<Outcome> = Promise.resolve(0)
  /** True if the end of the process is intended. */
  let isExpected = false
  let isLoaded = false

  const end = (signal: NodeJS.Signals): Promise<Outcome> => {
    isExpected = true
    void child?.end(signal)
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
      isExpected = false
      isLoaded = false
      child = launch(config, { program: other(), env: environment }, (line) => {
        isLoaded = true
        onLine(line)
      })
      gone = child.ended.then((outcome) => {
        child = undefined
        if (!isExpected) onUnexpectedEnd(outcome)
        return outcome
      })
    },
    kill: async () => void (await end("SIGKILL")),
    stop: async () => {
      const timer = setTimeout(() => child?.signal("SIGKILL"), stopMaxMs)
      const code = await end("SIGTERM")
      clearTimeout(timer)
      return code
    },
    pause: () => child?.signal("SIGSTOP"),
    resume: () => child?.signal("SIGCONT"),
    limitFiles: (bytes) => {
      if (child?.pid === undefined) return false
      const done = spawnSync("prlimit", ["--pid", String(child.pid), `--fsize=${bytes}:`]).status === 0
      if (done) isExpected = true
      return done
    },
    ended: () => gone,
  }
}
