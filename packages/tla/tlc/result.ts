/** Derives the verdict of a finished TLC run from its messages and exit code. */
import { endedEarly } from "../report/early-end.ts"
import { type Progress, type RunResult, withoutSearch } from "../report/run-result.ts"
import type { Step } from "../report/steps.ts"
import { countsOf, depthOf, initialStateOf, type Message, messageCodes, stepOf, type TlcOutput } from "./output.ts"

type TlcExit = {
  readonly output: TlcOutput
  /** The exit code; null if a signal ended the process. */
  readonly code: number | null
  readonly stderr: string
  readonly seconds: number
}

type Violation = { readonly property: string | null; readonly detail: string; readonly initial?: Step }

/**
 * The name of a violated property. Null for the line number that TLC prints for an unnamed conjunct, because a line number cannot be
 * compared with the property name that spec/manifest.json expects.
 */
const propertyName = (name: string | undefined): string | null => (name === undefined || /^line \d+/.test(name) ? null : name)

const violationOf = (message: Message): Violation | null => {
  const { code, text: detail } = message
  if (code === messageCodes.invariantViolatedInitially || code === messageCodes.propertyViolatedInitially) {
    // The message contains the initial state, and TLC prints no trace.
    const property = propertyName(/(?:Invariant|Property) (.+?) is violated/s.exec(detail)?.[1])
    const initial = initialStateOf(message)
    return { property, detail: detail.split("\n")[0] ?? "", ...(initial === null ? {} : { initial }) }
  }
  if (code === messageCodes.invariantViolated) return { property: propertyName(/Invariant (\S+) is/.exec(detail)?.[1]), detail }
  if (code === messageCodes.actionPropertyViolated)
    return { property: propertyName(/Action property (.+?) is violated/s.exec(detail)?.[1]), detail }
  if (code === messageCodes.deadlock) return { property: "Deadlock", detail }
  if (code === messageCodes.assumptionFalse) return { property: "Assumption", detail }
  // TLC 2.18 and 2.19 do not name the violated temporal property. Later versions do.
  if (code === messageCodes.temporalPropertyViolated)
    return { property: propertyName(/[Pp]roperty (\S+) (?:is|was)/.exec(detail)?.[1]), detail }
  return null
}

/** TLC's exit codes for a violated assumption, a deadlock, a violated safety property and a violated liveness property. */
const violationExits = new Set([10, 11, 12, 13])
const outOfMemory: ReadonlySet<number> = new Set(messageCodes.outOfMemory)

/** The last counts that TLC printed. */
const lastCounts = (messages: readonly Message[]): Progress | null => {
  let counts: Progress | null = null
  for (const message of messages) counts = countsOf(message) ?? counts
  return counts
}

const errorText = ({ output, code, stderr }: TlcExit): string => {
  const errors = output.messages.filter((message) => message.severity === 1 || message.severity === 2)
  const parser = output.otherLines.map((line) => line.trimEnd()).join("\n")
  // An outer message repeats the text of its nested message.
  const texts = errors.map((message) => message.text).filter((text) => text !== "")
  const unique = texts.filter(
    (text, at) => !texts.some((other, index) => index !== at && other.includes(text) && (other !== text || index < at)),
  )
  const all = [...(parser === "" ? [] : [parser]), ...unique, ...(stderr.trim() === "" ? [] : [stderr.trim()])]
  return all.length > 0 ? all.join("\n") : `TLC printed no message; its exit code is ${code ?? "none"}`
}

/** The result of a run that ended by itself. */
export const tlcResult = (exit: TlcExit): RunResult => {
  const { output, code, seconds } = exit
  const counts = lastCounts(output.messages)
  const depth = output.messages.map(depthOf).findLast((found) => found !== null) ?? counts?.depth ?? 0
  const base = {
    ...withoutSearch("error", ""),
    distinct: counts?.distinct ?? 0,
    generated: counts?.generated ?? 0,
    diameter: depth,
    seconds,
  }
  const memory = output.messages.find((message) => outOfMemory.has(message.code))
  if (memory !== undefined || /OutOfMemoryError/.test(exit.stderr))
    return { ...base, verdict: "not finished", detail: "TLC ran out of memory; raise --max-memory" }
  const violation = output.messages.map(violationOf).find((found) => found !== null)
  if (violation !== undefined && code !== null && violationExits.has(code)) {
    const { initial, property, detail } = violation
    const printed = output.messages.map(stepOf).filter((step): step is Step => step !== null)
    const trace = printed.length === 0 && initial !== undefined ? [initial] : printed
    const states = trace.filter((step) => step.loop === undefined).length
    return { ...base, verdict: "violated", property, detail, diameter: states > 0 ? states : depth, trace }
  }
  const succeeded = output.messages.some((message) => message.code === messageCodes.success)
  if (code !== 0 || !succeeded || violation !== undefined) return { ...base, verdict: "error", detail: errorText(exit) }
  return (counts?.queue ?? 0) > 0
    ? { ...base, verdict: "not finished", detail: endedEarly.reason }
    : { ...base, verdict: "holds", detail: null }
}
