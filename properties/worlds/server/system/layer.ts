/** Runs the program of a server with simulated services. This is the counterpart of `nodeLayer` in src/server/system/services.ts. */
import * as EffectClock from "effect/Clock"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import { MixedScheduler } from "effect/Scheduler"
import { layerOf, type Services } from "../../../../src/server/system/services.ts"
import type { System } from "../../../../src/server/system/system.ts"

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

/** Starts a program in the current simulated process. A fiber that yields continues in a simulated turn of the event loop. */
export const runSimulated = <A>(program: Effect.Effect<A, never, Services>, system: System): Fiber.Fiber<A> => {
  const { setImmediate, clearImmediate } = system.clock
  const scheduler = new MixedScheduler("async", (run) => {
    const immediate = setImmediate(run)
    return () => clearImmediate(immediate)
  })
  const layer = Layer.merge(layerOf(system), Layer.succeed(EffectClock.Clock, effectClockOf(system.clock)))
  return Effect.runFork(Effect.provide(program, layer), { scheduler })
}
