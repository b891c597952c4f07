/** Writes to standard output and standard error. A search is synchronous, so streams of Node.js would show its output only at its end. */
import { writeSync } from "node:fs"
import { isatty } from "node:tty"

/** Thrown when the program that reads the output has ended, for example `head`. */
export class OutputClosed extends Error {
  override readonly name = "OutputClosed"
}

/** The pause before another attempt to write to a full pipe, in milliseconds. */
const pauseMs = 5

const codeOf = (error: unknown): unknown => (error instanceof Error && "code" in error ? error.code : null)

const writeAll = (descriptor: number, text: string): void => {
  let rest: Uint8Array = Buffer.from(text)
  while (rest.length > 0) {
    try {
      rest = rest.subarray(writeSync(descriptor, rest))
    } catch (error) {
      if (codeOf(error) === "EPIPE") throw new OutputClosed()
      if (codeOf(error) !== "EAGAIN") throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs)
    }
  }
}

/** A place for text. */
export type Output = {
  readonly write: (text: string) => void
  /** The width of the terminal, or null for a file or a pipe. */
  readonly columns: number | null
  /** True if the text can contain colours. */
  readonly hasColours: boolean
}

/** Some terminals report a width of 0. */
const usualColumns = 80

const outputTo = (descriptor: 1 | 2): Output => {
  const isTerminal = isatty(descriptor)
  const { NO_COLOR: noColour, TERM: terminal } = process.env
  return {
    write: (text) => writeAll(descriptor, text),
    // A pipe must not be opened as a stream here, because this would change the way in which it is written.
    columns: isTerminal ? (descriptor === 1 ? process.stdout : process.stderr).columns || usualColumns : null,
    hasColours: isTerminal && (noColour === undefined || noColour === "") && terminal !== "dumb",
  }
}

/** Standard output and standard error of this process. */
export const standardOutput = (): Output => outputTo(1)
export const standardError = (): Output => outputTo(2)
