/** Decodes the lines of a trace file one by one, so that a long file needs less memory. */
import { readFileSync } from "node:fs"

/** Writes control characters as JSON does. A name from the file may contain them, and would break the line of a message or command the terminal. */
const escaped = (text: string): string => text.replaceAll(/\p{Cc}/gu, (character) => JSON.stringify(character).slice(1, -1))

/** An unreadable trace. The message has the file, the line, the error, and the expected value. */
export class TraceError extends Error {
  override readonly name = "TraceError"

  constructor(file: string, line: number | null, detail: string) {
    super(line === null ? `${file}: ${detail}` : `${file}:${line}: ${escaped(detail)}`)
  }
}

export type Line = { readonly number: number; readonly text: string; readonly isComplete: boolean }

const newline = 0x0a
const blanks = [newline, 0x0d, 0x09, 0x20]

/** Reads a file. @throws TraceError if that is not possible */
export const readBytes = (file: string): Uint8Array => {
  try {
    return readFileSync(file)
  } catch (error) {
    const code = error instanceof Error && "code" in error ? error.code : undefined
    const reason =
      code === "ENOENT" ? "there is no such file" : code === "EISDIR" ? "this is a folder; name the files in it" : String(error)
    throw new TraceError(file, null, reason)
  }
}

/** Divides bytes into lines. A last line without a line end is incomplete. Empty lines at the end are left out, because editors add them. */
export function* linesOf(bytes: Uint8Array): Generator<Line> {
  const decoder = new TextDecoder()
  let number = 0
  const last = bytes.findLastIndex((byte) => !blanks.includes(byte))
  for (let start = 0; start <= last;) {
    const found = bytes.indexOf(newline, start)
    const end = found < 0 ? bytes.length : found
    number += 1
    yield { number, text: decoder.decode(bytes.subarray(start, end)), isComplete: found >= 0 }
    start = end + 1
  }
}

/** Limit of the nesting depth, because the functions that read the values are recursive. */
const depthMax = 32

const isDeep = (value: unknown, depth: number): boolean =>
  typeof value === "object" && value !== null && (depth === 0 || Object.values(value).some((part) => isDeep(part, depth - 1)))

const keyCount = (value: unknown): number =>
  typeof value === "object" && value !== null
    ? Object.values(value).reduce<number>((sum, part) => sum + keyCount(part), Array.isArray(value) ? 0 : Object.keys(value).length)
    : 0

/** The number of keys in valid JSON: outside strings, each key has one colon. */
const writtenKeyCount = (text: string): number => text.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[^":]+/g, "").length

/** Parses a line of JSON. @throws TraceError for an invalid one */
export const jsonIn = (file: string, { number, text, isComplete }: Line): unknown => {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    if (!isComplete) throw new TraceError(file, number, "the last line is incomplete; remove it, or wait until the file is complete")
    const shown = text.trim() === "" ? "an empty line" : `"${text.slice(0, 40)}${text.length > 40 ? "…" : ""}"`
    throw new TraceError(file, number, `every line must be a JSON object, but this is ${shown}`)
  }
  if (isDeep(value, depthMax)) throw new TraceError(file, number, `lists and objects are nested more than ${depthMax} levels deep`)
  // JSON.parse keeps only the last value of a key, so the others would not be checked.
  if (writtenKeyCount(text) > keyCount(value)) throw new TraceError(file, number, "an object has the same key twice")
  return value
}
