/** The parts that all tools share: errors, the terminal, and the parser of command lines. */
import { readSync, writeSync } from "node:fs"
import type { Environment } from "../../server/config/java-properties.ts"

/** The error of a tool that cannot continue. */
export class ToolFailure extends Error {
  /** The exit code that Apache's tool has for the same error. */
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.code = code
  }
}

/** Apache's exit codes. (Apache: ExitCode.) */
export const unexpectedError = 1
export const invalidInvocation = 2

// The terminal of the tools. Reads and writes are synchronous: output, errors and prompts keep their order, and no output waits in memory
// for a slow reader.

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

// Parses the command lines of Apache's tools. (Apache: org.apache.commons.cli.DefaultParser.)

/** An option, such as `-l` or `--left`. */
export type Option = { readonly short: string; readonly long: string; readonly hasValue?: boolean; readonly isRequired?: boolean }

type Arguments = {
  /** The given options: their short names, and their values. An option that takes no value has an empty text. */
  readonly options: ReadonlyMap<string, string>
  readonly words: readonly string[]
}

/** Returns the option with the long name `name`. If there is none, returns all options whose long names begin with `name`. */
const longNamed = (known: readonly Option[], name: string): readonly Option[] => {
  const exact = known.find(({ long }) => long === name)
  return exact === undefined ? known.filter(({ long }) => long.startsWith(name)) : [exact]
}

/** The options in one word, such as `-rv`, `--left=FILE` or `-lFILE`. A value is present if the word contains it. */
type OptionsInWord = readonly { readonly option: Option; readonly value?: string }[]

/** Finds the options in a word that begins with a hyphen. Returns an error message if the word is wrong. */
const optionsIn = (known: readonly Option[], word: string): OptionsInWord | string => {
  const [, hyphens = "", name = "", value] = /^(--?)([^=]*)(?:=([^]*))?$/.exec(word) ?? []
  const unknown = `unknown option ${word}`
  const withValue = (option: Option): OptionsInWord | string => {
    if (value === undefined) return [{ option }]
    return option.hasValue === true ? [{ option, value }] : unknown
  }
  const short = hyphens === "-" ? known.find((option) => option.short === name) : undefined
  if (short !== undefined) return withValue(short)
  const named = name.length > 1 || hyphens === "--" ? longNamed(known, name) : []
  if (named.length > 1) return `${word} is ambiguous: it can mean ${named.map(({ long }) => `--${long}`).join(" or ")}`
  if (named[0] !== undefined) return withValue(named[0])
  if (hyphens === "--") return unknown

  const found: { option: Option; value?: string }[] = []
  for (let at = 1; at < word.length; at += 1) {
    const option = known.find((one) => one.short === word[at])
    if (option === undefined) return unknown
    if (option.hasValue === true && at + 1 < word.length) return [...found, { option, value: word.slice(at + 1) }]
    found.push({ option })
  }
  return found
}

/** Separates options from other words. Returns an error message if the command line is wrong. */
export const parseOptions = (known: readonly Option[], all: readonly string[]): Arguments | string => {
  const options = new Map<string, string>()
  const words: string[] = []
  const isOption = (word: string): boolean => /^-./.test(word) && typeof optionsIn(known, word) !== "string"
  for (let at = 0; at < all.length; at += 1) {
    const word = all[at] ?? ""
    if (word === "--") {
      words.push(...all.slice(at + 1))
      break
    }
    if (!/^-./.test(word)) {
      words.push(word)
      continue
    }
    const found = optionsIn(known, word)
    if (typeof found === "string") return found
    for (const { option, value } of found) {
      let given = value
      if (given === undefined && option.hasValue === true) {
        given = all[(at += 1)]
        if (given === undefined || isOption(given)) return `-${option.short} needs a value`
      }
      // If an option is repeated, its first value is used.
      if (!options.has(option.short)) options.set(option.short, given ?? "")
    }
  }
  const missing = known.filter(({ short, isRequired }) => isRequired === true && !options.has(short))
  return missing.length === 0 ? { options, words } : `missing: ${missing.map(({ short, long }) => `-${short} (--${long})`).join(", ")}`
}
