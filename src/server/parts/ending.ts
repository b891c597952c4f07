/** The signals that end a member of an ensemble. Any part can give them at any time, also outside an effect. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type { Log } from "../log/log.ts"
import type { DiskError } from "./files.ts"

export type Ending = {
  /** Requests a restart, and completes `moved`. */
  readonly restart: () => void
  /** Requests a restart as a new server. */
  readonly startAnew: (why: string) => void
  /** True after `startAnew`. */
  readonly startsAnew: () => boolean
  /** Reports a failed disk operation, and fails `defect`. */
  readonly fail: (error: DiskError) => void
  /** Reports a bug. `defect` dies, and a shutdown no longer waits for the state machine. */
  readonly die: (error: unknown) => void
  /** Reports that the state machine is ready for the shutdown, and completes `readyToStop`. */
  readonly allowStop: () => void
  readonly defect: Effect.Effect<never, DiskError>
  readonly moved: Effect.Effect<void>
  readonly readyToStop: Effect.Effect<void>
}

/** Creates the signals of a server that has no reason to end yet. */
export const endingOf = (log: Log): Ending => {
  const defect = Deferred.makeUnsafe<never, DiskError>()
  const moved = Deferred.makeUnsafe<void>()
  const readyToStop = Deferred.makeUnsafe<void>()
  let startsAnew = false
  const restart = (): void => void Deferred.doneUnsafe(moved, Effect.void)
  const allowStop = (): void => void Deferred.doneUnsafe(readyToStop, Effect.void)

  return {
    restart,
    startAnew: (why) => {
      log("WARN", `${why}; starting as a new server, and ending all sessions`)
      startsAnew = true
      restart()
    },
    startsAnew: () => startsAnew,
    fail: (error) => void Deferred.doneUnsafe(defect, Effect.fail(error)),
    die: (error) => {
      Deferred.doneUnsafe(defect, Effect.die(error))
      allowStop()
    },
    allowStop,
    defect: Deferred.await(defect),
    moved: Deferred.await(moved),
    readyToStop: Deferred.await(readyToStop),
  }
}
