/** Runs the program of a server with simulated services. This is the counterpart of `nodeLayer` in src/server/server.ts. */
import * as EffectClock from "effect/Clock"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import { MixedScheduler } from "effect/Scheduler"
import { Clock, Files, Machine, Network, Randomness, type Services, Sizes } from "../../../src/server/server.ts"
import type { System } from "../../../src/server/system/system.ts"

/** The clock of Effect itself, which `Effect.sleep` and `Effect.retry` use. */
const effectClockOf = ({ wallMs, now, setTimeout, clearTimeout }: System["clock"]): EffectClock.Clock => {
  const wallNanos = (): bigint => BigInt(wallMs()) * 1_000_000n
  const monotonicNanos = (): bigint => BigInt(Math.floor(now() * 1e6))
  return {
    currentTimeMillisUnsafe: wallMs,
    currentTimeMillis: Effect.sync(wallMs),
    currentTimeNanosUnsafe: wallNanos,
    currentTimeNanos: Effect.sync(wallNanos),
    monotonicTimeNanosUnsafe: monotonicNanos,
    monotonicTimeNanos: Effect.sync(monotonicNanos),
    sleep: (duration) =>
      Effect.callback<void>((resume) => {
        const timer = setTimeout(() => resume(Effect.void), Duration.toMillis(duration))
        return Effect.sync(() => clearTimeout(timer))
      }),
  }
}

const layerOf = ({ files, network, clock, randomness, machine, sizes }: System): Layer.Layer<Services> =>
  Layer.mergeAll(
    Layer.succeed(Files, files),
    Layer.succeed(Network, network),
    Layer.succeed(Clock, clock),
    Layer.succeed(Randomness, randomness),
    Layer.succeed(Machine, machine),
    Layer.succeed(Sizes, sizes),
    Layer.succeed(EffectClock.Clock, effectClockOf(clock)),
  )

/** Starts a program in the current simulated process. A fiber that yields continues in a simulated turn of the event loop. */
export const runSimulated = <A>(program: Effect.Effect<A, never, Services>, system: System): Fiber.Fiber<A> => {
  const { setImmediate, clearImmediate } = system.clock
  const scheduler = new MixedScheduler("async", (run) => {
    const immediate = setImmediate(run)
    return () => clearImmediate(immediate)
  })
  return Effect.runFork(Effect.provide(program, layerOf(system)), { scheduler })
}
