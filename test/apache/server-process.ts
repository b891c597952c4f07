/** Runs servers as child processes, and records their output. They are killed when the process of the tests ends. */
import { readdirSync, readFileSync } from "node:fs"
import { setTimeout as pause } from "node:timers/promises"
import { launch, type LaunchOptions } from "../../properties/campaigns/processes/real/launch.ts"
import type { ServerFiles } from "./ensemble-files.ts"
import { apacheWith, type Installation } from "../../properties/campaigns/processes/tools/installation.ts"

/** A running process. */
export type ServerProcess = {
  /** The name in messages, such as "Apache server 3". */
  readonly name: string
  /** The complete output. */
  readonly output: () => string
  /** The exit code, or the signal that ended the process; null while it runs. */
  readonly ended: () => number | NodeJS.Signals | null
  /** Sends a signal, and waits until the process has ended. */
  readonly end: (signal: NodeJS.Signals) => Promise<void>
  /** Suspends the process, and waits until all its threads have stopped. */
  readonly pause: () => Promise<void>
}

/**
 * True if all threads of a process are stopped. SIGSTOP stops the thread that receives it first, and the others a little later. On a busy machine,
 * they could otherwise still read data that is sent after `pause`.
 */
const isStopped = (pid: number): boolean => {
  const threads = `/proc/${pid}/task`
  try {
    return readdirSync(threads).every((thread) => readFileSync(`${threads}/${thread}/stat`, "latin1").includes(") T "))
  } catch {
    // A thread has ended meanwhile.
    return false
  }
}

/** Starts a server, by default one of zoocheck. */
export const startProcess = (name: string, config: string, options: LaunchOptions = {}): ServerProcess => {
  let output = ""
  const { pid = 0, outcome, signal, end } = launch(config, options, (line) => void (output += `${line}\n`))
  return {
    name,
    output: () => output,
    ended: outcome,
    end: async (sent) => void (await end(sent)),
    pause: async () => {
      signal("SIGSTOP")
      while (outcome() === null && !isStopped(pid)) await pause(1)
    },
  }
}

/**
 * The pause before a follower tries to connect to its leader again. It tries five times. With the default of 100 ms, it can give up before a leader on
 * a busy machine accepts connections. That leader then waits for followers until initLimit is over.
 */
export const connectPauseMs = 1000

/** Starts Apache's server with these Java system properties. The options of the virtual machine are for a small heap and a fast start. */
export const startApache = (
  installation: Installation,
  { id, config }: Pick<ServerFiles, "id" | "config">,
  properties: readonly string[] = [],
): ServerProcess =>
  startProcess(`Apache server ${id}`, config, {
    program: apacheWith(installation, [
      ...properties.map((property) => `-D${property}`),
      `-Dzookeeper.leaderConnectDelayDuringRetryMs=${connectPauseMs}`,
      "-Xmx128m",
      "-XX:+UseSerialGC",
      "-XX:TieredStopAtLevel=1",
      "-XX:CICompilerCount=1",
      "-Dorg.slf4j.simpleLogger.showDateTime=true",
    ]),
  })

/** Starts zoocheck's server, which appends to the trace. */
export const startZoocheck = ({ id, config }: ServerFiles, trace: string): ServerProcess =>
  startProcess(`zoocheck server ${id}`, config, { trace })
