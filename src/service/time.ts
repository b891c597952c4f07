/**
 * The time of the present call of the service. Reading the clock takes as long as a small request,
 * so all frames of a call share one reading. Each entry point discards the former one.
 */
import type { ServiceDependencies } from "./dependencies.ts"

export type Time = {
  /** Undefined until the present call has read the clock. */
  nowMs: number | undefined

  readonly dependencies: ServiceDependencies
}

/** Reads the monotonic clock, in ms. */
export const readTime = (time: Time): number => (time.nowMs = time.dependencies.elapsedMs())

/** A time within the present call. */
export const timeOfCall = (time: Time): number => time.nowMs ?? readTime(time)

/** Wraps a function that is called from outside of the service. */
export const entryPoint =
  <Args extends readonly unknown[], Result>(time: Time, call: (...args: Args) => Result) =>
  (...args: Args): Result => {
    time.nowMs = undefined
    return call(...args)
  }

/** Makes each function of a service an entry point. */
export const entryPoints = <Calls extends object>(time: Time, calls: Calls): Calls =>
  Object.fromEntries(
    Object.entries(calls).map(([name, call]) => [name, typeof call === "function" ? entryPoint(time, call) : call]),
  ) as Calls
