/**
 * The terminal of the tools. Reads and writes are synchronous: output, errors and prompts keep their order, and no output waits in memory
 * for a slow reader.
 */
import { readSync, writeSync } from "node:fs"
import type { Environment } from "../../server/config/java-properties.ts"

/** Input and output of a tool. */
export type Console = {
  /** @throws OutputClosed */
  readonly out: (text: string) => void
  readonly err: (text: string) => void
  /** The next line of the input, without its line end; undefined at the end. */
  readonly readLine: () => string | undefined
  readonly environment: Environment
}

/** The error if the program that reads the output, such as `head`, has exited. */
export class OutputClosed extends Error {}

/** Returns a console that ignores a closed output, for tools that also write files. */
export const ignoringClosedOutput = (console: Console): Console => ({
  ...console,
  out: (text) => {
    try {
      console.out(text)
    } catch (error) {
      if (!(error instanceof OutputClosed)) throw error
    }
  },
})

const retryAfterMs = 5

/** Repeats a call while the other end of a pipe or terminal is busy. */
const retryWhileBusy = (call: () => number): number => {
  while (true)
    try {
      return call()
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retryAfterMs)
    }
}

const writeText = (file: number, text: string): void => {
  const bytes = Buffer.from(text)
  for (let at = 0; at < bytes.length;) at += retryWhileBusy(() => writeSync(file, bytes, at))
}

/** Output is written in parts of this many characters. */
const partLength = 65_536

/** The console of this process, and a function that writes the rest of its output. */
export const processConsole = (): { readonly console: Console; readonly flush: () => void } => {
  let buffered = ""
  const flush = (): void => {
    const text = buffered
    buffered = ""
    try {
      writeText(1, text)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EPIPE") throw new OutputClosed()
      throw error
    }
  }

  const part = Buffer.alloc(partLength)
  let read = Buffer.alloc(0)
  const readLine = (): string | undefined => {
    flush()
    while (!read.includes("\n")) {
      const count = retryWhileBusy(() => readSync(0, part))
      if (count === 0) {
        const rest = read.toString()
        read = Buffer.alloc(0)
        return rest === "" ? undefined : rest
      }
      read = Buffer.concat([read, part.subarray(0, count)])
    }
    const end = read.indexOf("\n")
    const line = read.toString("utf8", 0, end).replace(/\r$/, "")
    read = read.subarray(end + 1)
    return line
  }

  const out = (text: string): void => {
    buffered += text
    // `out("")` writes the buffered text.
    if (text === "" || buffered.length >= partLength) flush()
  }
  const err = (text: string): void => {
    ignoringClosedOutput(console).out("")
    writeText(2, text)
  }
  const console: Console = { out, err, readLine, environment: process.env }
  return { console, flush }
}
