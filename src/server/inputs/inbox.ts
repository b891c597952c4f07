/** The queue of the state machine's inputs. It exists before all parts of a server, so that each of them can feed inputs and read the state. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { assert } from "../../base/assert.ts"
import { type Driver, driverOf, type DriverOptions, type Prepare } from "../../protocol/server/executor.ts"
import type { Input } from "../../protocol/server/state.ts"

export type Inbox = Pick<Driver, "feed" | "state"> & {
  /** Like `feed`, but before `run` the input precedes those that wait. */
  readonly feedFirst: (input: Input) => void
  /** False before `run`. Inputs wait then, and `state` throws. */
  readonly hasStarted: () => boolean
  /** Takes the first step, and then processes the waiting inputs and all later ones, until the scope closes. */
  readonly run: (options: DriverOptions) => Effect.Effect<void, never, Scope.Scope>
}

/** Creates an empty queue. */
export const newInbox = (): Inbox => {
  const waiting: (Input | Prepare)[] = []
  let driver: Driver | undefined
  const start = (options: DriverOptions): Driver => {
    driver = driverOf(options)
    for (const input of waiting.splice(0)) driver.feed(input)
    driver.start()
    return driver
  }
  return {
    feed: (input) => {
      if (driver === undefined) waiting.push(input)
      else driver.feed(input)
    },
    feedFirst: (input) => {
      if (driver === undefined) waiting.unshift(input)
      else driver.feed(input)
    },
    state: () => {
      assert(driver !== undefined, "a server has a state once it has started")
      return driver.state()
    },
    hasStarted: () => driver !== undefined,
    run: (options) =>
      Effect.acquireRelease(
        Effect.sync(() => start(options)),
        ({ stop }) => Effect.sync(stop),
      ).pipe(Effect.asVoid),
  }
}
