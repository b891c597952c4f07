/** The options with which tests launch both implementations. */
import { readdirSync, readFileSync } from "node:fs"
import { setTimeout as pause } from "node:timers/promises"
import type { ServerFiles } from "../../src/testing/ensemble-files.ts"
import { launch, type Launched, type LaunchOptions } from "../../src/testing/launch.ts"
import { apacheWith, type Installation } from "../../src/testing/programs.ts"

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

/** Suspends a server, and waits until all its threads have stopped. */
export const suspend = async ({ pid = 0, outcome, signal }: Launched): Promise<void> => {
  signal("SIGSTOP")
  while (outcome() === null && !isStopped(pid)) await pause(1)
}

/**
 * The pause before a follower tries to connect to its leader again. It tries five times. With the default of 100 ms, it can give up before a leader on
 * a busy machine accepts connections. That leader then waits for followers until initLimit is over.
 */
export const connectPauseMs = 1000

/** Apache's server with these Java system properties. The options of the virtual machine are for a small heap and a fast start. */
export const apacheOptions = (installation: Installation, id: number, properties: readonly string[] = []): LaunchOptions => ({
  name: `Apache server ${id}`,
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

/** zoocheck's server, which appends to the trace. */
export const zoocheckOptions = (id: number, trace: string): LaunchOptions => ({ name: `zoocheck server ${id}`, trace })

type Configured = Pick<ServerFiles, "id" | "config">

export const startApache = (installation: Installation, { id, config }: Configured, properties?: readonly string[]): Launched =>
  launch(config, apacheOptions(installation, id, properties))

export const startZoocheck = ({ id, config }: Configured, trace: string): Launched => launch(config, zoocheckOptions(id, trace))
