/** A member of a campaign's ensemble as a process, with restarts and faults. */
import { spawnSync } from "node:child_process"
import type { Outcome } from "../../../../src/testing/launch.ts"
import type { LocalServer } from "../../../../src/testing/launcher.ts"
import type { OtherProgram, ServerProcess } from "../../../rounds/ensemble.ts"

/** A URL, because Node.js splits NODE_OPTIONS at spaces, which a path can contain. */
const recorder = new URL("sync-recorder.ts", import.meta.url).href

const stopMaxMs = 60_000

type ServerProcessOptions = {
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

export const serverProcess = (server: LocalServer, options: ServerProcessOptions): ServerProcess => {
  const { other, journal, skipsFlushes, onLine, onUnexpectedEnd } = options
  const { isRunning, process: child } = server
  /** True if the server may end by itself, because its files cannot grow. */
  let isLimited = false
  let isLoaded = false
  const addLine = (line: string): void => {
    isLoaded = true
    onLine(line)
  }
  return {
    isRunning,
    isLoaded: () => isRunning() && isLoaded,
    start: () => {
      if (isRunning()) return
      const env = {
        ...process.env,
        ...options.environment,
        ...(journal === undefined ? {} : { NODE_OPTIONS: `--import=${recorder}`, ZOOCHECK_SYNC_JOURNAL: journal }),
        ...(skipsFlushes ? { ZOOCHECK_LYING_SYNC: "1" } : {}),
      }
      isLimited = false
      isLoaded = false
      const { ended, wasEnded } = server.start({ program: other(), env, onLine: addLine })
      void ended.then((outcome) => wasEnded() || isLimited || onUnexpectedEnd(outcome))
    },
    kill: async () => void (await child()?.end("SIGKILL")),
    stop: async () => (await child()?.stop(stopMaxMs)) ?? 0,
    pause: () => child()?.signal("SIGSTOP"),
    resume: () => child()?.signal("SIGCONT"),
    limitFiles: (bytes) => {
      if (!isRunning()) return false
      const done = spawnSync("prlimit", ["--pid", String(child()?.pid), `--fsize=${bytes}:`]).status === 0
      isLimited ||= done
      return done
    },
    ended: async () => (await child()?.ended) ?? 0,
  }
}
