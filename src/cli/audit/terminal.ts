/** The terminal of an audit: its output, its progress, and Ctrl-C. */
import { once } from "node:events"

// Outputs with backpressure: a command waits for a slow reader of its output.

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

// Shows the current step of an audit in one line of a terminal, and replaces it at the next step. Writes nothing to a file or pipe.

/** The required part of a Node.js stream. */
export type Terminal = { readonly isTTY?: boolean; readonly columns?: number; readonly write: (text: string) => unknown }

export type StepDisplay = { readonly show: (step: string) => void; readonly end: () => void }

/** The minimum time between two changes of the line, in ms. */
const intervalMs = 100

/** Creates a display for steps. */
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

// Notices a second Ctrl-C, after the first one has ended an audit.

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
