/** Reads the lines of a recorded trace: JSON lines, a JSON array, a trace in ITF, or TLC's JSON. */
import { readSource } from "../src/files.ts"
import { itfStates } from "../src/formats/itf.ts"
import { tlcStates } from "../src/formats/tlc-trace.ts"
import { UsageError } from "./option-table.ts"

/** A line of a trace, with its place for messages, such as `trace.jsonl:3`. */
export type TraceLine = { readonly place: string; readonly data: unknown }

const parsed = (text: string, place: string): unknown => {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new UsageError(`${place}: this is not valid JSON: ${error instanceof Error ? error.message : String(error)}`)
  }
}

/** A complete JSON text with all steps. Null if the text has one JSON value in each line. */
const wholeTrace = (text: string, file: string): readonly TraceLine[] | null => {
  let data: unknown
  try {
    data = JSON.parse(text)
  } catch {
    return null
  }
  const steps = Array.isArray(data) ? data : (itfStates(data) ?? tlcStates(data))
  return steps?.map((step: unknown, index) => ({ place: `${file}, step ${index + 1}`, data: step })) ?? null
}

/**
 * Reads a trace. Blank lines are left out.
 *
 * @throws UsageError for a line that is not JSON
 */
export const readTrace = (path: string): readonly TraceLine[] => {
  const { file, text } = readSource(path)
  const whole = wholeTrace(text, file)
  if (whole !== null) return whole
  return text.split("\n").flatMap((line, index) => {
    const place = `${file}:${index + 1}`
    return line.trim() === "" ? [] : [{ place, data: parsed(line, place) }]
  })
}
