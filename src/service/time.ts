/**
 * The time of the present call of the service. Reading the clock takes as long as a small request,
 * so all frames of a call share one reading. Each entry point discards the former one.
 */
import type { ServiceContext } from "./service-context.ts"

/** Reads the monotonic clock, in ms. */
export const readTime = (context: ServiceContext): number => (context.nowMs = context.dependencies.elapsedMs())

/** A time within the present call. */
export const timeOfCall = (context: ServiceContext): number => context.nowMs ?? readTime(context)

/** Wraps a function that is called from outside of the service. */
export const entryPoint =
  <Args extends readonly unknown[], Result>(context: ServiceContext, call: (...args: Args) => Result) =>
  (...args: Args): Result => {
    context.nowMs = undefined
    return call(...args)
  }

/** Makes each function of a service an entry point. */
export const entryPoints = <Calls extends object>(context: ServiceContext, calls: Calls): Calls =>
  Object.fromEntries(
    Object.entries(calls).map(([name, call]) => [name, typeof call === "function" ? entryPoint(context, call) : call]),
  ) as Calls
