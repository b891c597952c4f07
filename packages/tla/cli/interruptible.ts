/** Runs synchronous code that Ctrl-C can end. */
import { Script } from "node:vm"

/** The result of the code, or the fact that Ctrl-C has ended it. */
export type Interruptible<T> = { readonly isInterrupted: false; readonly value: T } | { readonly isInterrupted: true }

const slot = Symbol.for("zoocheck.interruptible")
const script = new Script('globalThis[Symbol.for("zoocheck.interruptible")]()')

/** The time in which a further signal has no effect, in milliseconds. */
const repetitionMs = 500

const ignore = (): void => undefined

/**
 * Calls a synchronous function. A search does not return to the event loop, so a listener for SIGINT would never run. Node.js can end a script
 * instead, even in the middle of an endless evaluation. `catch` and `finally` blocks in the interrupted code do not run.
 *
 * Programs such as npx also pass on the signal that the terminal has already sent. The second signal must not end the process before it has
 * printed the result.
 */
export const interruptible = <T>(run: () => T): Interruptible<T> => {
  let value: { readonly result: T } | null = null
  Reflect.set(globalThis, slot, () => void (value = { result: run() }))
  process.on("SIGINT", ignore)
  let isInterrupted = false
  try {
    script.runInThisContext({ breakOnSigint: true })
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ERR_SCRIPT_EXECUTION_INTERRUPTED") {
      isInterrupted = true
      return { isInterrupted }
    }
    throw error
  } finally {
    Reflect.deleteProperty(globalThis, slot)
    const accept = (): void => void process.off("SIGINT", ignore)
    // The process stays for this time, because Node.js removes its signal handlers while it ends.
    if (isInterrupted) setTimeout(accept, repetitionMs)
    else accept()
  }
  // The compiler does not see the assignment inside the function.
  const finished = value as { readonly result: T } | null
  if (finished === null) throw new Error("the code ended without a result")
  return { isInterrupted: false, value: finished.result }
}
