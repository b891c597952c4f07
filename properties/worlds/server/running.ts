/** The parts that all simulated runs share: uncaught errors, signs of life, and the lines of the report. */
import type { LogEntry } from "./checks/judging.ts"
import type { SimulatedServer } from "./ensemble.ts"
import type { Observation } from "./outcome.ts"
import { type SimulatedProcess, worldOf } from "./system/world.ts"
import type { Scenario } from "./scenario.ts"

/** A run, and a counter that increases while the run continues. The memory of the counter is shared between threads. */
export type PlayedRun = Observation & { readonly scenario: Scenario; readonly signs: Int32Array }

/** Called for an error that no callback has caught. */
let failed: (thrower: SimulatedProcess | undefined, error: unknown) => void = (_, error) => {
  throw error
}
let current = (): SimulatedProcess | undefined => undefined
process.on("unhandledRejection", (error) => failed(current(), error))
process.on("uncaughtException", (error) => failed(current(), error))

/** The number of events between two signs of life. */
const eventsPerSign = 10_000

/** Creates the world of this thread's next run. `servers` returns the servers that exist so far. */
export const beginRun = (seed: number, signs: Int32Array, servers: () => readonly { readonly process: SimulatedServer }[]) => {
  let broken: { readonly error: unknown } | undefined
  failed = (thrower, error) => {
    if (thrower?.isAlive === false) return
    const server = servers().find(({ process: { running } }) => thrower !== undefined && running() === thrower)
    // An uncaught error in the process of a server ends that process. Anywhere else, it is an error of the simulation itself.
    if (server === undefined) broken = { error }
    else server.process.crash(error instanceof Error ? (error.stack ?? error.message) : String(error))
  }
  const world = worldOf({ seed, failed })
  ;({ current } = world)
  return {
    world,
    /** Runs events until the condition holds. Rejects after an error of the simulation itself. */
    runUntil: async (isOver: () => boolean): Promise<void> => {
      let signedAtMs = 0
      await world.run(() => {
        // Events without progress of the simulated time are no sign of life.
        if (world.events() % eventsPerSign === 0 && world.now() > signedAtMs) {
          signedAtMs = world.now()
          Atomics.add(signs, 0, 1)
        }
        return broken !== undefined || isOver()
      })
      if (broken !== undefined) throw broken.error
    },
  }
}

/**
 * A line of the report: the simulated time, the server, and the logged text. The time in the logged text and the source in brackets are
 * left out.
 */
export const lineOf = ({ atMs, server, text }: LogEntry): string =>
  `${(atMs / 1000).toFixed(3).padStart(8)} s  ${server === undefined ? "" : `server ${server}: `}${text.replace(/^.* - ([A-Z]+) +\[\S+\] - /, "$1 ")}`
