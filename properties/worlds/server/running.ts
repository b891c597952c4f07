/** The parts that all simulated runs share: uncaught errors, signs of life, and the lines of the report. */
import { leveledText, type LogRecord, recordOf } from "./checks/log.ts"
import { timeViolations } from "../../engine/violation.ts"
import type { LogEntry } from "./log-entries.ts"
import type { SimulatedServer } from "./ensemble.ts"
import type { Observation, Outcome } from "./outcome.ts"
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
      timeViolations()
      if (broken !== undefined) throw broken.error
    },
  }
}

const lineOf = (record: LogRecord): string =>
  `${(record.atMs / 1000).toFixed(3).padStart(8)} s  ${record.server === undefined ? "" : `server ${record.server}: `}${leveledText(record)}`

/** The log in the outcome of a run. */
export const logOf = (entries: readonly LogEntry[], isWrong: boolean, isRecorded = false): Pick<Outcome, "log" | "records"> => {
  const records = isWrong || isRecorded ? entries.map(recordOf) : []
  return { log: records.map(lineOf), ...(isRecorded && { records }) }
}
