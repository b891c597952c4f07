/**
 * Parses the output that TLC prints with its option `-tool`. The output consists of numbered messages, each between two marker lines.
 * Between the messages there are plain lines, such as those of TLC's own parser. The numbers are the constants of TLC's class
 * `tlc2.output.EC`, which are the same from TLC 2.15 to 2.19.
 */
import { type Progress } from "../report/run-result.ts"
import type { Step } from "../report/steps.ts"

/** One message. Severity 0 is information, 1 and 2 are errors, 3 is a warning, 4 is a state. */
export type Message = { readonly code: number; readonly severity: number; readonly text: string }

/** The output of a TLC run. */
export type TlcOutput = {
  readonly messages: readonly Message[]
  /** Lines outside of messages: syntax and semantic errors, and the output of `Print`. Routine lines of TLC's parser are left out. */
  readonly otherLines: readonly string[]
}

/** A parser for output that arrives in pieces of any size. */
type TlcReader = {
  readonly push: (piece: string) => void
  readonly end: () => TlcOutput
}

const opening = /@!@!@STARTMSG (\d+):(\d+) @!@!@/
const closing = /@!@!@ENDMSG \d+ @!@!@/
const routineLine = /^(?:Parsing file |Semantic processing of module )/

/** Creates a reader that calls `onMessage` for each complete message. */
export const tlcReader = (onMessage: (message: Message) => void): TlcReader => {
  const messages: Message[] = []
  const otherLines: string[] = []
  // Messages can be nested: an evaluation error contains the message of its cause.
  const open: { readonly code: number; readonly severity: number; readonly lines: string[] }[] = []
  let rest = ""
  const readLine = (line: string): void => {
    const start = opening.exec(line)
    const current = open.at(-1)
    if (start !== null) {
      const before = line.slice(0, start.index).trim()
      if (before !== "") (current?.lines ?? otherLines).push(before)
      open.push({ code: Number(start[1]), severity: Number(start[2]), lines: [] })
      return
    }
    if (closing.test(line) && current !== undefined) {
      open.pop()
      const text = current.lines.join("\n").trim()
      const outer = open.at(-1)
      if (outer !== undefined) outer.lines.push(text)
      const message = { code: current.code, severity: current.severity, text }
      messages.push(message)
      onMessage(message)
      return
    }
    if (current !== undefined) current.lines.push(line)
    else if (line.trim() !== "" && !routineLine.test(line)) otherLines.push(line)
  }
  return {
    push: (piece) => {
      const lines = (rest + piece).split(/\r?\n/)
      rest = lines.pop() ?? ""
      for (const line of lines) readLine(line)
    },
    end: () => {
      if (rest !== "") readLine(rest)
      rest = ""
      // If TLC was killed while it printed a message, the lines of that message are kept.
      for (const unfinished of open) otherLines.push(...unfinished.lines)
      return { messages, otherLines }
    },
  }
}

const countFrom = (text: string | undefined): number => Number((text ?? "0").replaceAll(",", ""))

/** The numbers of the TLC messages that zoocheck uses. (TLC: tlc2.output.EC.) */
export const messageCodes = {
  outOfMemory: [1001, 1002, 1003],
  assumptionFalse: 2104,
  invariantViolatedInitially: 2107,
  propertyViolatedInitially: 2108,
  invariantViolated: 2110,
  actionPropertyViolated: 2112,
  deadlock: 2114,
  temporalPropertyViolated: 2116,
  backToState: 2122,
  success: 2193,
  state: 2217,
  stuttering: 2218,
} as const

/** The counts in a statistics or progress message; null for other messages. */
export const countsOf = (message: Message): Progress | null => {
  const counts = /([\d,]+) states? generated.*?([\d,]+) distinct states? found.*?([\d,]+) states? left on queue/s.exec(message.text)
  if (counts === null) return null
  const depth = /^Progress\(([\d,]+)\)/.exec(message.text)
  return {
    generated: countFrom(counts[1]),
    distinct: countFrom(counts[2]),
    queue: countFrom(counts[3]),
    depth: countFrom(depth?.[1]),
  }
}

/** The number after "The depth of the complete state graph search is"; null for other messages. */
export const depthOf = (message: Message): number | null => {
  const depth = /depth of the complete state graph search is ([\d,]+)/.exec(message.text)
  return depth === null ? null : countFrom(depth[1])
}

/** The variables of a printed state. A line that does not begin with `/\` continues the value of the previous line. */
const variablesOf = (lines: readonly string[]): Step["state"] => {
  const conjuncts: string[] = []
  for (const line of lines) {
    if (line.startsWith("/\\ ")) conjuncts.push(line.slice(3))
    else if (conjuncts.length === 0 && line.trim() !== "") conjuncts.push(line)
    else if (line.trim() !== "") conjuncts.push(`${conjuncts.pop() ?? ""} ${line.trim()}`)
  }
  return conjuncts.flatMap((conjunct) => {
    const equals = conjunct.indexOf(" = ")
    return equals < 0 ? [] : [[conjunct.slice(0, equals).trim(), conjunct.slice(equals + 3).trim()] as const]
  })
}

/** Parses a message of a printed trace: a state, or the endless repetition at the end of a behaviour. Null for other messages. */
export const stepOf = (message: Message): Step | null => {
  const [head, ...body] = message.text.split("\n")
  if (head === undefined) return null
  if (message.code === messageCodes.stuttering) return { action: null, parameters: [], state: [], loop: "stutters for ever" }
  if (message.code === messageCodes.backToState) {
    const back = /Back to state(?: (\d+))?/.exec(message.text)
    const number = /^(\d+): /.exec(head)?.[1] ?? back?.[1]
    const target = number === undefined ? "an earlier state" : `step ${Number(number) - 1}`
    return { action: null, parameters: [], state: [], loop: `back to ${target}` }
  }
  const title = /^\d+: <(.*)>$/.exec(head)
  if (message.code !== messageCodes.state || title === null) return null
  const name = (title[1] ?? "").replace(/ line \d+, col \d+ to line \d+, col \d+ of module \S+$/, "")
  const action = name === "Initial predicate" || name === "" ? null : name
  const call = action === null ? null : /^([^(]+)\((.*)\)$/.exec(action)
  return {
    action: call?.[1] ?? action,
    parameters: (call?.[2] ?? "")
      .split(",")
      .filter((value) => value.trim() !== "")
      .map((value, index) => ({ name: `#${index + 1}`, value: value.trim() })),
    state: variablesOf(body),
  }
}

/** Parses the state in a message about an initial state. The state begins on the second line. Null if the message contains no state. */
export const initialStateOf = (message: Message): Step | null => {
  const state = variablesOf(message.text.split("\n").slice(1))
  return state.length === 0 ? null : { action: null, parameters: [], state }
}
