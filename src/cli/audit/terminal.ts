/** The terminal of an audit: its output, its progress, and Ctrl-C. */
import { once } from "node:events"
import * as Effect from "effect/Effect"

/** Writes text. The promise resolves when more text can be written. */
export type Output = (text: string) => Promise<void>

/** Writes to standard output. Waits while its buffer is full. If its reader has exited, waits until `runProcess` ends the command. */
export const toStandardOutput: Output = async (text) => {
  if (text === "" || process.stdout.write(text)) return
  await once(process.stdout, "drain").catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== "EPIPE") throw error
    return new Promise(() => undefined)
  })
}

/** The required part of a Node.js stream. */
export type Terminal = { readonly isTTY?: boolean; readonly columns?: number; readonly write: (text: string) => unknown }

export type StepDisplay = { readonly show: (step: string) => void; readonly end: () => void }

/** The minimum time between two changes of the line, in ms. */
const intervalMs = 100

/**
 * Creates a display that shows the current step in one line of a terminal, and replaces it at the next step. Writes nothing to a file or
 * pipe.
 */
export const stepDisplay = (terminal: Terminal, now: () => number = () => performance.now()): StepDisplay => {
  let shownAtMs = Number.NEGATIVE_INFINITY
  const write = (text: string): void => void terminal.write(`\r\u001B[K${text}`)
  return {
    show: (step) => {
      if (terminal.isTTY !== true || now() - shownAtMs < intervalMs) return
      shownAtMs = now()
      write(step.slice(0, Math.max(0, (terminal.columns ?? 80) - 1)))
    },
    end: () => {
      if (terminal.isTTY === true) write("")
    },
  }
}

/** The display in the terminal of this process. */
export const processSteps = (): StepDisplay => stepDisplay(process.stderr)

/** A display that shows nothing. */
export const noSteps: StepDisplay = { show: () => undefined, end: () => undefined }

const signals = ["SIGINT", "SIGTERM"] as const

/** `npx` repeats the signal that the process has already received. So the signals of the first second belong to the first Ctrl-C. */
const repeatedMs = 1000

/** Runs a function with a signal that aborts at the second Ctrl-C. */
export const untilSecondStop = async <A>(run: (signal: AbortSignal) => Promise<A>): Promise<A> => {
  const stopping = new AbortController()
  const stop = (): void => stopping.abort()
  const timer = setTimeout(() => {
    for (const signal of signals) process.on(signal, stop)
  }, repeatedMs)
  try {
    return await run(stopping.signal)
  } finally {
    clearTimeout(timer)
    for (const signal of signals) process.off(signal, stop)
  }
}

/** The outputs of a command. */
export type Outputs = { readonly out: Output; readonly err: (line: string) => void; readonly steps: StepDisplay }

/**
 * Writes to standard output, and waits until its reader has taken the text, or has exited. An interrupted audit must not wait for a reader that
 * has exited.
 */
export const toReader: Output = (text) => new Promise((resolve) => void process.stdout.write(text, () => resolve()))

/**
 * Runs a function until it ends. An interruption aborts its first signal, and then waits for its end, so that it can clean up. A second Ctrl-C
 * aborts the second signal.
 */
export const untilCleaned = (run: (signal: AbortSignal, hurry: AbortSignal) => Promise<void>): Effect.Effect<void> =>
  Effect.suspend(() => {
    const [stopping, hurrying] = [new AbortController(), new AbortController()]
    const running = run(stopping.signal, hurrying.signal)
    return Effect.onInterrupt(
      Effect.promise(() => running),
      () =>
        Effect.promise(() => {
          stopping.abort(new Error("interrupted"))
          return untilSecondStop((second) => {
            second.addEventListener("abort", () => hurrying.abort(new Error("interrupted again")), { once: true })
            return running
          })
        }),
    )
  })
